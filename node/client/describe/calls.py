"""Calls and events in words: in English by the names of their schemas, in translations as whole sentences.

A call shows all its arguments, since it is read before a signature. What has no sentence in the reader's
language, as the calls of a plugin, is written by its schema. What loads all contracts is imported where it
is used.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import reduce
from typing import Any, Final

from node.client.describe.display_kinds import DAY_FIELDS
from node.client.describe.formatter import ValueFormatter
from node.client.describe.labels import (
    FIELD_AND_VALUE,
    NAME_AND_TITLE,
    NUMBERED,
    find_sentence,
    say_field,
    say_role,
    say_span,
    say_text,
)
from node.client.describe.values import (
    SPAN_SECONDS_MAX,
    find_word,
    format_field,
    format_value,
    say_title,
)
from node.client.instructions import list_calls, name_call, unwrap
from node.client.json_values import camel, from_hex, kind_json, kind_value, plain_json
from node.client.known_contracts import BUILTIN_NAMES
from node.client.lookups import find_title, try_asking
from node.common.amounts import format_amount
from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _, computed, join_messages, verbatim
from node.common.i18n.percent import PPM, write_percent
from node.common.i18n.sentences import fill_gaps, list_gaps
from node.common.i18n.shared_messages import SENTENCE, TWO_SENTENCES
from node.common.journal.memo_text import format_line
from protocol.addresses import parse_address
from protocol.codec import Value
from protocol.contracts.policies import LeafTag
from protocol.contracts.voting.records import ProposalState, Vote
from protocol.errors import Rejected
from protocol.types import Address
from protocol.vm.contract import Contract, EventType, Method
from protocol.vm.kinds import Data, Field, Fields, Integer, Many, Text, bare
from protocol.vm.program import TAG_RESULT

PROGRAM_DEPTH_MAX: Final = 2
"""Programs inside of programs that are put into words; a deeper one is shown as bytes."""

_PPM_PER_BP: Final = 100
_FULL_STOP: Final = _(".", "end of a sentence")
_WITH_WEIGHT: Final = _("{signer} with weight {n}", "in a policy")
_ON_BEHALF: Final = _("On behalf of {who}: {action}")
_NOTHING: Final = (None, "", "0x", "0x" + "00" * 32)
_OF_AUTHORITY: Final = (
    "registry.propose",
    "registry.return_to_raft",
    "auth.set_policy",
    "controls.change_keys",
    "controls.confirm_keys",
)
_SUMS: Final = {
    ("members", "feePaid"): ("amount", _("The entry fee is {sum}.")),
    ("charges", "charged"): (
        "amount",
        _("A charge of {sum} applies, before any tax."),
    ),
    ("shares", "bought"): ("paid", _("The shares cost {sum}.")),
    ("savings", "moved"): ("paidOut", _("You receive {sum}.")),
}


@dataclass(frozen=True, slots=True)
class _Piped:
    """An argument that is known only when the program runs, such as the result of an earlier call."""

    reference: Any


def describe_call(call: Value, words: ValueFormatter, signer: Address | None = None, depth: int = 0) -> str:
    """Write a call on one line; what is not known here is written as plain values.

    Args:
        signer: who reads it; a sentence names the account that acts only when it is another.
        depth: how many programs stand around it.
    """
    match call:
        case (0, _, _, terms):
            return words.tr(_describe_condition(plain_json(terms)))
        case (int(contract_id), int(method_id), _, tuple(arguments)):
            if (found := name_call(call, words.contracts)) is None:
                return f"{contract_id}.{method_id} {plain_json(arguments)}"
        case _:
            return str(plain_json(call))
    contract, method = found.contract, found.method
    values, hrp = dict[str, Any](), words.home.chain().hrp
    for field, argument in zip(method.arguments, arguments, strict=True):
        value = unwrap(argument)
        is_literal = field.kind.holds(value) and not (isinstance(argument, tuple) and value is argument)
        values[camel(field.name)] = (
            kind_json(field.kind, value, hrp) if is_literal else _Piped(plain_json(value))
        )
    return _describe(contract, method, values, words, signer, depth)


def describe_told_call(call: dict[str, Any], words: ValueFormatter) -> str:
    """Write a call that JSON-RPC has told by name."""
    if (call["contract"], call["method"]) == ("kernel", "assert"):
        return words.tr(_describe_condition(call["arguments"]))
    contract, given = words.contracts.get(call["contract"]), call["arguments"]
    method = (
        next((m for m in contract.methods if camel(m.name) == call["method"]), None) if contract else None
    )
    if contract is None or method is None or not isinstance(given, dict):
        return f"{call['contract']}.{call['method']} {given}"
    values = dict(given)
    for field in method.arguments:
        key = camel(field.name)
        try:
            kind_value(field.kind, given[key], words.home.chain().hrp, key)
        except (Rejected, KeyError):
            values[key] = _Piped(given.get(key))
    return _describe(contract, method, values, words, None, 0)


def _describe_condition(terms: Any) -> Message:
    return _("kernel.assert {terms}", terms=terms)


def _describe(
    contract: Contract,
    method: Method,
    values: dict[str, Any],
    words: ValueFormatter,
    signer: Address | None,
    depth: int,
) -> str:
    if spoken := _describe_in_module(contract.name, method, values, words, signer):
        return spoken
    if (name := f"{contract.name}.{method.name}") in _OF_AUTHORITY:
        from node.client.describe.authority import describe_authority

        if spoken := describe_authority(name, values, words):
            return spoken
    record = _Record(values, words, words.find_currency(method.arguments, values), depth)
    sentence = find_sentence(contract.name, method, words.language)
    if not sentence:
        return f"{contract.name}.{method.name}: {record.list_fields(method.arguments)}"
    told, said = list_gaps(sentence), record.fill(sentence, method.arguments)
    name = method.arguments[method.owner_at].name if method.owner_at >= 0 else ""
    if name not in told and isinstance(address := values.get(camel(name)), str):
        if (owner := parse_address(address)[1]) != signer:
            said = fill_gaps(words.tr(_ON_BEHALF), {"who": words.name_of(owner), "action": said})
        told.append(name)
    if not words.has_currencies():
        told.append("asset")
    rest = [f for f in method.arguments if f.name not in told and values[camel(f.name)] not in _NOTHING]
    first = SENTENCE(text=said)
    return words.tr(
        TWO_SENTENCES(first=first, second=SENTENCE(text=record.list_fields(rest))) if rest else first
    )


def _describe_in_module(
    name: str,
    what: Method | EventType,
    values: dict[str, Any],
    words: ValueFormatter,
    signer: Address | None = None,
) -> str | None:
    """Say a call or an event in its module's words; None for a builtin, or when a value is not known."""
    if name in BUILTIN_NAMES.values():
        return None
    from node.client.describe.module_context import find_wording, open_speaker

    wording = find_wording(name, words)
    if wording is None or any(isinstance(value, _Piped) for value in values.values()):
        return None
    fields = what.arguments if isinstance(what, Method) else what.fields
    try:
        plain: Any = kind_value(Fields(fields), values, words.home.chain().hrp, "")
    except Rejected:
        return None
    speaker = open_speaker(wording.module, words)
    return speaker.call(what, plain, signer) if isinstance(what, Method) else speaker.event(what, plain)


def describe_event(event: dict[str, Any], words: ValueFormatter, time: int | None = None) -> str:
    """Write an event on one line, with names for addresses and amounts as people read them.

    Args:
        time: when it happened, Unix seconds; just now without it.
    """
    declared, values = _find_event(event, words), event["fields"]
    if declared is None or not isinstance(values, dict):
        return f"{event['contract']}.{event['event']} {values}"
    if spoken := _describe_in_module(event["contract"], declared, values, words):
        return spoken
    name = f"{event['contract']}.{declared.name}"
    if name == "voting.cast" and (ballot := _describe_ballot(values, words, time or words.now)):
        return ballot
    asset = words.find_currency(declared.fields, values)
    if sentence := find_sentence(event["contract"], declared, words.language):
        case = _find_case(name, values)
        said = _Record(values, words, asset).fill(words.tr(case) if case else sentence, declared.fields)
        return words.tr(SENTENCE(text=said.removesuffix(words.tr(_FULL_STOP))))
    shown = [
        format_field(f, values, words, asset) for f in declared.fields if values[camel(f.name)] is not None
    ]
    return f"{name}: {', '.join(shown)}"


def _find_case(event: str, values: dict[str, Any]) -> Message | None:
    """Return the text for a usual case of an event, where it has a sentence of its own."""
    match event, values:
        case "savings.moved", {"paidIn": "0"}:
            return _("{paid_out} was withdrawn from {account}")
        case "savings.moved", {"paidOut": "0"}:
            return _("{paid_in} was deposited in {account}")
        case "voting.changed", {"state": state} if state == ProposalState.OPEN:
            return _("{proposal} is open for discussion; voting begins at {time}")
    return None


def _describe_ballot(cast: dict[str, Any], words: ValueFormatter, time: int) -> str | None:
    """Write what is no choice: the contract books a sealed ballot as abstain, and a ranking as yes."""
    proposal = (
        {} if cast["choice"] == Vote.NO else try_asking(words.client, "gov_get", proposal=cast["proposal"])
    )
    if proposal and proposal["kind"] != "program":
        return words.tr("voting.cast: proposal {proposal}, member {member}, a ranked ballot", **cast)
    if (
        proposal
        and proposal["policy"]["sealed"]
        and cast["choice"] == Vote.ABSTAIN
        and time < proposal["ends"]
    ):
        return words.tr("voting.cast: proposal {proposal}, member {member}, sealed, weight {weight}", **cast)
    return None


def describe_sums(events: list[dict[str, Any]], words: ValueFormatter) -> Iterator[str]:
    """Say from a trial what the call does not: what is paid for shares, what follows in a module."""
    for event in events:
        if (declared := _find_event(event, words)) is None:
            continue
        if spoken := _describe_in_module(event["contract"], declared, event["fields"], words):
            yield words.tr("Expected result: {result}", result=spoken)
        elif found := _SUMS.get((event["contract"], event["event"])):
            key, text = found
            if minor := int(event["fields"][key]):
                asset = words.find_currency(declared.fields, event["fields"])
                yield words.tr(text, sum=words.format_amount(minor, asset))


def _find_event(event: dict[str, Any], words: ValueFormatter) -> EventType | None:
    contract = words.contracts.get(event["contract"])
    return next((e for e in contract.events if camel(e.name) == event["event"]), None) if contract else None


def describe_code(code: int) -> Message:
    """Return the sentence for the code of a failure, with its number."""
    from node.common.error_catalog import by_code, fill

    what = computed(lambda language: fill(by_code(code), language, {}).what).without_stop()
    return _("{what} (code {code})", what=what, code=code)


def describe_method(contract: Contract, method: Method, language: str) -> str:
    """Say what a method does: its text, or its translated sentence with the names of the arguments."""
    from node.client.describe.module_formatter import ModuleTexts
    from protocol.plugin.v2 import Module

    if language != ENGLISH and isinstance(contract, Module):
        return ModuleTexts(contract, language).purpose(method)
    sentence = find_sentence(contract.name, method, language)
    return fill_gaps(sentence, {gap: gap.upper() for gap in list_gaps(sentence)}) if sentence else method.doc


@dataclass(frozen=True, slots=True)
class _Record:
    """The values of one call or event, as JSON-RPC writes them, and the asset that its amounts are of."""

    values: dict[str, Any]
    words: ValueFormatter
    asset: int | None
    depth: int = 0

    @property
    def is_translated(self) -> bool:
        """Return whether values are put into words, where English shows them as their schema has them."""
        return self.words.language != ENGLISH

    def fill(self, sentence: str, fields: Sequence[Field]) -> str:
        """Put the fields that a sentence names into it."""
        gaps = list_gaps(sentence)
        shown = {field.name: self._show(field) for field in fields if field.name in gaps}
        if "code" in shown:
            shown["code"] = self.words.tr(describe_code(self.values["code"]))
        return fill_gaps(sentence, shown)

    def list_fields(self, fields: Sequence[Field]) -> str:
        """Write fields, each after its name."""
        named = [FIELD_AND_VALUE(name=say_field(field.name), value=self._show(field)) for field in fields]
        return self.words.tr(join_messages(named, _(", ", "between clauses")))

    def _show(self, field: Field) -> str:
        kind, key, tr = bare(field.kind), camel(field.name), self.words.tr
        match kind, value := self.values[key]:
            case _, _Piped(reference):
                return tr(self._say_reference(kind.name, reference))
            case Many(kind=inner), list():
                items = [replace(self, values={**self.values, key: item}) for item in value]
                shown = [item._show(Field(field.name, inner)) for item in items]
                listed = _("[{items}]", "list in a call", items=join_messages(shown))
                return tr(listed if shown else _("[]", "empty list in a call"))
            case Fields(fields=fields), dict():
                inside = replace(self, values=value, asset=value.get("asset", self.asset))
                return tr("({fields})", fields=inside.list_fields(fields))
            case Integer(), str() if field.name == "cap" and {"symbol", "decimals"} <= self.values.keys():
                return format_amount(int(value), self.values["decimals"], format_line(self.values["symbol"]))
            case Integer() as integer, int():
                said = find_word(field, self.values, self.words) or self._format_number(
                    field.name, integer.name, value
                )
            case Data(name=name), str() if name.startswith("program"):
                said = self._format_program(from_hex(value))
            case Data(name="public key"), str():
                said = value  # Whole: another key with the same beginning is quickly made.
            case Text(name=name), str():
                said = tr(say_role(value) if name == "role" else say_text(value))
            case _, list() if kind.name == "policy" and self.is_translated:
                said = _describe_policy(value, self.words)
            case _:
                said = None
        return said or format_value(kind, value, self.words, self.asset)

    def _say_reference(self, kind: str, reference: Any) -> Message:
        if self.is_translated:
            return _("this loan") if kind == "loan" else _("the result of an earlier call")
        match reference:
            case [tag, int(step)] if tag == TAG_RESULT:
                return verbatim(f"the result of call {step + 1}")
        return verbatim(str(reference))

    def _format_number(self, name: str, kind: str, number: int) -> str | None:
        if name.endswith("_bp"):
            return self.words.tr(write_percent(number * _PPM_PER_BP, PPM))
        if name.endswith("_ppm") or "ppm" in kind:
            return self.words.tr(write_percent(number, PPM))
        if kind == "day" or (name in DAY_FIELDS and kind == "u32"):
            return self.words.tr(say_day(number)) if number else self.words.tr("-")
        if (name, number) == ("year", 0):
            return self.words.tr("this one")
        if name in ("year", "class") and kind != "share class":
            return str(number)
        if kind == "seconds" and number <= SPAN_SECONDS_MAX and self.is_translated:
            return self.words.tr(say_span(number) if number else _("none"))
        called = self.words.tr(NUMBERED[kind], n=number) if kind in NUMBERED else str(number)
        if title := find_title(self.words.client, kind, number):
            return self.words.tr(NAME_AND_TITLE, name=called, title=say_title(title))
        return None if called == str(number) else called

    def _format_program(self, raw: bytes) -> str | None:
        if not raw:
            return self.words.tr("-")
        try:
            calls = list_calls(raw) if self.depth < PROGRAM_DEPTH_MAX else ()
        except Rejected:
            return None
        said = [describe_call(call, self.words, depth=self.depth + 1) for call in calls]
        tr = self.words.tr
        if self.is_translated and said and all(one.endswith(tr(_FULL_STOP)) for one in said):
            joined = reduce(lambda first, second: tr(TWO_SENTENCES, first=first, second=second), said)
            return joined.removesuffix(tr(_FULL_STOP))
        return f"({'; '.join(said)})" if said else None


def _describe_policy(tree: Any, words: ValueFormatter) -> str:
    """Say who signs by a policy, or by one of its leaves; see `contracts/policies.py`."""
    tr = words.tr
    match tree:
        case [1, [[LeafTag.KEY, str(key), 1]]]:
            return tr("only the key {key}", key=format_line(key))
        case [int(threshold), list(leaves)]:
            signers = join_messages(_describe_policy(leaf, words) for leaf in leaves)
            return tr("signatures of weight {n} ({signers})", n=threshold, signers=signers)
        case [LeafTag.KEY, str(key), int(weight)]:
            signer = tr("the key {key}", "in a policy", key=format_line(key))
        case [LeafTag.ACCOUNT, str(address), int(weight)] if re.fullmatch("0x[0-9a-f]{40}", address):
            signer = words.name_of(Address(from_hex(address)))
        case [LeafTag.ROLE, str(role), int(weight)]:
            signer = tr(say_role(role))
        case [LeafTag.TREE, threshold, leaves, int(weight)]:
            signer = _describe_policy([threshold, leaves], words)
        case _:
            return repr(tree)
    return fill_gaps(tr(_WITH_WEIGHT), {"signer": signer, "n": str(weight)})
