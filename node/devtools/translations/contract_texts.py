"""Find the texts of contracts and modules, which `protocol/` declares without marking them."""

from collections.abc import Iterable, Iterator

from node.client.describe.labels import get_sentence, label_field, say_choice, say_field, say_purpose
from node.client.module_versions import list_versions
from node.common.i18n.message import Message
from node.common.i18n.rule_changes import list_changes
from node.common.i18n.sentences import list_gaps
from node.devtools.translations.extract import Text
from protocol.builtins import BUILTINS, LATER_VERSIONS
from protocol.plugin.v2 import ContractError, Module
from protocol.vm.contract import Contract, EventType, Method
from protocol.vm.kinds import Field, Fields, Kind, Many, Maybe, Named


def list_contract_texts() -> Iterator[Text]:
    """List the texts of every version of the builtins and of the modules that are part of this software."""
    for contract in (*BUILTINS, *LATER_VERSIONS):
        yield from _list_sentences(contract)
        yield from _list_declared(contract, _list_error_lines(contract))
        for message in (say_purpose(contract), *_list_field_names(contract), *_list_choices(contract)):
            yield Text(message.id, message.context, contract.name)
        for change in list_changes(contract, contract.version):
            yield Text(change.id, change.context, contract.name)
    for module in list_versions():
        if not module.code_hash:
            yield from _list_declared(module, [*_list_error_lines(module), *_list_module_words(module)])


def _list_declared(contract: Contract, texts: Iterable[str]) -> list[Text]:
    return [Text(text, "", contract.name, has_chinese=True) for text in texts if text]


def _list_error_lines(contract: Contract) -> list[str]:
    return [line for one in contract.errors if isinstance(one.code, ContractError) for line in one.code.en]


def _list_calls_and_events(contract: Contract) -> list[tuple[Method | EventType, tuple[Field, ...]]]:
    return [
        *[(method, method.arguments) for method in contract.methods],
        *[(event, event.fields) for event in contract.events],
    ]


def _list_sentences(contract: Contract) -> Iterator[Text]:
    for what, _ in _list_calls_and_events(contract):
        if sentence := get_sentence(contract.name, what):
            note = f"Write one sentence without a full stop that says: {' '.join(what.doc.split())}"
            yield Text(sentence.id, sentence.context, contract.name, has_chinese=True, note=note)


def _list_field_names(contract: Contract) -> Iterator[Message]:
    """List the names that are shown: of arguments that a sentence leaves out, and of fields in records."""
    for what, fields in _list_calls_and_events(contract):
        told = list_gaps(get_sentence(contract.name, what) or "")
        for field in fields:
            if isinstance(what, Method) and field.name not in told:
                yield say_field(field.name)
            yield from (say_field(inner.name) for inner in _list_inner_fields(field.kind))


def _list_choices(contract: Contract) -> Iterator[Message]:
    fields = [field for _, declared in _list_calls_and_events(contract) for field in declared]
    fields += [field for table in contract.tables for field in table.fields]
    fields += [field for one in contract.queries for field in (*one.arguments, Field("value", one.result))]
    for field in _list_inner_fields(Fields(tuple(fields))):
        if isinstance(kind := _unwrap(field.kind), Named):
            yield from (say_choice(kind.name, word) for word in kind.words.values())


def _list_inner_fields(kind: Kind) -> Iterator[Field]:
    if isinstance(record := _unwrap(kind), Fields):
        for field in record.fields:
            yield field
            yield from _list_inner_fields(field.kind)


def _unwrap(kind: Kind) -> Kind:
    return _unwrap(kind.kind) if isinstance(kind, Maybe | Many) else kind


def _list_module_words(module: Module) -> list[str]:
    words = module.words
    pairs = [words.title, words.purpose, words.warning]
    pairs += [*words.calls.values(), *words.events.values(), *words.next.values()]
    return [
        *[english for english, _ in pairs],
        *[query.doc for query in module.queries if query.name in words.queries],
        *map(label_field, words.names),
        *words.states,
        *[movement.en for movement in module.movements],
    ]
