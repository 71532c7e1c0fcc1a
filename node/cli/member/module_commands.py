"""`coop NAME ...`: the commands of a module, made from its schema.

A method is a command. What it needs is typed in its order, and any argument as `--name value`. One that only
a vote may call is proposed to the members. A query is a command too, unless a method has its name.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from node.cli.member.actions import act, describe_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.formatting import format_role, open_contracts
from node.cli.member.member_session import session, tr
from node.cli.member.module_pages import format_rows, list_required, row_json, show_object, show_objects
from node.cli.member.module_votes import check_on, propose_call
from node.client.describe.module_context import list_rows
from node.client.describe.module_formatter import ModuleTexts
from node.client.describe.schema import (
    AFTER,
    ASSET,
    Given,
    Scope,
    find_own_argument,
    is_for_signers,
    is_optional,
    list_commands,
    name_values,
)
from node.client.json_values import from_hex
from node.client.module_arguments import ArgumentReader, explain_argument, refuse
from node.client.module_versions import list_newest
from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from protocol.chain.receipt import decode_receipt
from protocol.plugin.v2 import VOTE, Module
from protocol.plugin.v2.declare import ModuleQuery
from protocol.plugin.v2.words import INTERFACE_WORDS
from protocol.vm.contract import Method, Query, Role
from protocol.vm.kinds import ADDRESS, Field, Flag, bare
from protocol.vm.program import literal

DRY_RUN: Final = "dry_run"
PROPOSE: Final = "propose"


class Typed(NamedTuple):
    """A command line: texts by argument, and the switches that were set."""

    texts: dict[str, str]
    switches: set[str]


def run_module(name: str, tokens: Sequence[str]) -> None:
    """Run a command of a module.

    Raises:
        Failure: the module is off, or the command cannot be read; or what `act` raises.
    """
    word, *rest = tokens or ("list",)
    if "--help" in tokens or word == "help":
        _show_help(list_newest()[name], word.replace("-", "_"))
        return
    module, actor = open_contracts().load_registry().by_name[name], open_actor()
    assert isinstance(module, Module), "it has the name of one"
    methods, queries = {one.name: one for one in list_commands(module)}, _list_queries(module)
    word = word.replace("-", "_")
    if not check_on(module, may_be_retired=word not in methods):
        module = replace(module, methods=())
    if word in methods:
        _call(actor, module, methods[word], rest)
    elif word in ("list", "ls") and not rest:
        show_objects(actor, module)
    elif word == "show" and module.objects:
        _show(actor, module, rest)
    elif word in queries:
        _run_query(actor, module, queries[word], rest)
    else:
        why = _("{name} has no command {word}", name=name, word=word[:40])
        raise refuse(why, _("see: coop {name} help", name=name))


def _list_queries(module: Module) -> dict[str, Query]:
    """Return the queries that no other command stands for."""
    shown = {query.name for kind in module.objects for query in (kind.one, kind.listed)}
    shown |= {method.name for method in list_commands(module)}
    return {query.name: query for query in module.queries if query.name not in shown}


def _call(actor: Actor, module: Module, method: Method, tokens: list[str]) -> None:
    switches = (DRY_RUN, PROPOSE) if VOTE in method.capabilities else (DRY_RUN,)
    own = find_own_argument(module, method)
    typed = _split(
        f"{module.name} {method.name}", method.arguments, list_required(module, method), tokens, switches
    )
    known = _fill_in(actor, method.arguments, own)
    reader = ArgumentReader(module, actor.words, method)
    values = reader.read_all(method.arguments, typed.texts, known)
    if PROPOSE in typed.switches or not is_for_signers(method):
        propose_call(actor, module, method, values, dry_run=DRY_RUN in typed.switches)
        return
    call = (module.id, method.id, 0, tuple(map(literal, values)))
    receipt = act(actor, (call,), dry_run=DRY_RUN in typed.switches)
    lines = describe_receipt({**receipt, "results": []}, actor.words)
    (result,) = decode_receipt(from_hex(receipt["raw"])).results
    told = {event["event"] for event in receipt["events"] if event["contract"] == module.name}
    if told <= INTERFACE_WORDS.events.keys() and not isinstance(result, bool | None):
        said = reader.speaker.show(Given(bare(method.result), result), name_values(method.arguments, values))
        lines.insert(-1, tr("Result: ") + said)
    session.terminal.show(receipt, "\n".join(lines))


def _run_query(actor: Actor, module: Module, query: Query, tokens: list[str]) -> None:
    fields, own = [field for field in query.arguments if field.name != AFTER], _find_reader(query)
    typed = _split(f"{module.name} {query.name}", fields, _list_asked(query), tokens)
    reader = ArgumentReader(module, actor.words)
    values = reader.read_all(fields, typed.texts, _fill_in(actor, fields, own))
    rows, asked = list_rows(actor.words, module, query, *values), name_values(fields, values)
    session.terminal.show(list(map(row_json, rows)), lambda: format_rows(reader.speaker, rows, asked))


def _find_reader(query: Query) -> str:
    return str(query.reads.argument) if isinstance(query, ModuleQuery) else ""


def _list_asked(query: Query) -> list[Field]:
    known = (_find_reader(query), ASSET)
    return [field for field in query.arguments if field.name not in known and not is_optional(field.kind)]


def _show(actor: Actor, module: Module, tokens: list[str]) -> None:
    """Show an object; where there are several kinds, a word ahead of its title says which."""
    kinds = {kind.name: kind for kind in module.objects}
    kind = kinds[tokens.pop(0)] if len(tokens) > 1 and tokens[0] in kinds else module.objects[0]
    reader, fields = ArgumentReader(module, actor.words), kind.one.arguments
    own, asked = _find_reader(kind.one), _list_asked(kind.one)
    texts = _split(f"{module.name} show", fields, asked, tokens).texts
    values = reader.read_all(fields, texts, _fill_in(actor, fields, own))
    rows = list_rows(actor.words, module, kind.one, *values)
    if not rows:
        called, number = reader.speaker.name(kind.name), values[0]
        why = _("there is no {called} {n}", called=called, n=number)
        raise refuse(why, _("see: coop {name}", name=module.name))
    show_object(actor, module, kind, rows[0])


def _fill_in(actor: Actor, fields: Sequence[Field], own: str) -> Scope:
    """Return the arguments that need not be typed: who acts, and the co-op's first currency."""
    usual = {
        field.name: Given(field.kind, actor.words.asset().number) for field in fields if field.name == ASSET
    }
    return usual | ({own: Given(ADDRESS, actor.address)} if own else {})


def _split(
    command: str,
    fields: Sequence[Field],
    required: list[Field],
    tokens: list[str],
    switches: Sequence[str] = (),
) -> Typed:
    """Sort the words of a command line.

    Raises:
        Failure: an option is unknown, given twice or without a value; or there are too few or too many words.
    """
    kinds, typed, bare_words = {field.name: field.kind for field in fields}, Typed({}, set()), []
    usage = " ".join(["coop", command.replace("_", "-"), *[field.name.upper() for field in required]])
    how = _("usage: {usage}; for details, add --help", usage=usage)
    waiting = list(tokens)
    while waiting:
        token = waiting.pop(0)
        option, has_value, value = token.removeprefix("--").partition("=")
        name = option.replace("-", "_")
        if not token.startswith("--"):
            bare_words.append(token)
        elif name in switches and not has_value:
            typed.switches.add(name)
        elif (
            name not in kinds
            or name in typed.texts
            or not (has_value or waiting or isinstance(kinds[name], Flag))
        ):
            why = _("{token} is unknown, appears twice, or is missing its value", token=token[:40])
            raise refuse(why, how)
        elif isinstance(kinds[name], Flag) and not has_value:
            typed.texts[name] = "yes"
        else:
            typed.texts[name] = value if has_value else waiting.pop(0)
    names = [field.name for field in required if field.name not in typed.texts]
    if len(names) != len(bare_words):
        why = _("it takes {count} arguments, but {typed} were given", count=len(names), typed=len(bare_words))
        raise refuse(why, how)
    typed.texts.update(zip(names, bare_words, strict=True))
    return typed


def list_help(wording: ModuleTexts, wanted: str = "") -> list[str]:
    """Return the lines that say all commands of a module, or the arguments of one."""
    module, lines = wording.module, []

    def add(word: str, fields: Sequence[Field], required: list[Field], does: str) -> None:
        options = [f"[--{field.name.replace('_', '-')}]" for field in fields if field not in required]
        usage = ["coop", module.name, word.replace("_", "-"), *[f.name.upper() for f in required], *options]
        if wanted in ("", word):
            lines.extend([" ".join(usage), f"    {does}"])
        if wanted == word and fields:
            lines.append(line_up([explain_field(wording, field) for field in fields]))

    add("list", (), [], tr("List the existing records."))
    for at, kind in enumerate(module.objects):
        asked = _list_asked(kind.one)
        does = tr("Show the details, your part, what you can do and what comes next.")
        add(f"show {kind.name}" if at else "show", asked, asked, does)
    for method in list_commands(module):
        fields = [field for at, field in enumerate(method.arguments) if at != method.owner_at]
        add(
            method.name,
            fields,
            list_required(module, method),
            wording.purpose(method) + _describe_who(method),
        )
    for query in _list_queries(module).values():
        does = wording.pick((query.doc, module.words.queries.get(query.name, query.doc)))
        add(query.name, [field for field in query.arguments if field.name != AFTER], _list_asked(query), does)
    return lines


def _describe_who(method: Method) -> str:
    if not is_for_signers(method):
        return tr(" It is put to the vote.")
    offices = tr(" or ", "module commands").join(
        format_role(one.name) for one in method.capabilities if isinstance(one, Role)
    )
    said = tr(" For the {offices}.", offices=offices) if offices else ""
    return said + (tr(" Add --propose to put it to the vote.") if VOTE in method.capabilities else "")


def explain_field(wording: ModuleTexts, field: Field) -> tuple[str, str, str]:
    """Return the name of an argument, how it is typed, and what it means."""
    meaning = field.doc if wording.language == ENGLISH else wording.name(field.name)
    return f"    {field.name.upper()}", explain_argument(wording, field.kind), meaning


def _show_help(module: Module, wanted: str) -> None:
    wording = ModuleTexts(module, session.terminal.language)
    lines = list_help(wording, wanted) or [wording.heading(), *list_help(wording)]
    session.terminal.show(lines, "\n".join(lines))
