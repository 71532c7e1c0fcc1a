"""The list of a module's objects, and the page of one: state, my part, what I can do, what comes next."""

from typing import Any

from node.cli.member.actor import Actor, find_gas_terms, simulate_calls
from node.cli.member.member_session import session, tr
from node.client.describe.module_context import list_objects, list_rows, open_speaker
from node.client.describe.module_formatter import AMOUNTS, ModuleFormatter
from node.client.describe.schema import (
    ASSET,
    MANDATE,
    Scope,
    find_own_argument,
    find_subject,
    flatten,
    is_for_anybody,
    is_for_signers,
    is_optional,
    leave_out,
    list_actions,
    list_facts,
)
from node.client.gas import GasTerms
from node.client.json_values import camel, kind_json
from node.client.lookups import try_asking
from node.common.i18n.columns import line_up
from protocol.codec import Value
from protocol.errors import Code
from protocol.plugin.v2 import ContractError, Module, Object, Retry
from protocol.vm.contract import Method
from protocol.vm.kinds import Data, Field, Integer, Kind, Named
from protocol.vm.program import literal


def list_required(module: Module, method: Method) -> list[Field]:
    """List the arguments that must be typed, in their order."""
    known = (find_own_argument(module, method), ASSET)
    return [field for field in method.arguments if field.name not in known and not is_optional(field.kind)]


def format_rows(speaker: ModuleFormatter, rows: list[Scope], asked: Scope) -> str:
    """Write what a query has answered to some arguments: one record as lines, several as a table."""
    if not rows:
        return tr("none", "calls")
    told = {name for row in rows for name in list_facts(row)}
    names = [name for name in rows[0] if name in told] or list(rows[0])
    table = [list(map(speaker.name, names))]
    table += [[speaker.show(row[name], asked | row) for name in names] for row in rows]
    return line_up(table if len(rows) > 1 else zip(*table, strict=True))


def show_objects(actor: Actor, module: Module) -> None:
    """List a module's objects of each kind, the newest first."""
    speaker = open_speaker(module, actor.words)
    found = {kind: list_objects(actor.words, module, kind.listed) for kind in module.objects}
    lines = [speaker.heading()]
    for kind, rows in found.items():
        if rows:
            number, *_ = rows[0]
            names = [name for name in (kind.title, kind.state, kind.next) if name in rows[0]]
            names[2:2] = [name for name, (of, _) in rows[0].items() if of.name in AMOUNTS][:1]
            table = [[str(row[number].value), *[speaker.show(row[n], row) for n in names]] for row in rows]
            lines.append(line_up([[speaker.name(name) for name in (kind.name, *names)], *table]))
    if not any(found.values()):
        lines.append(tr("Nothing yet."))
    lines.append(tr("All commands: coop {name} help", name=module.name))
    value = {kind.name: [row_json(row) for row in rows] for kind, rows in found.items()}
    session.terminal.show(value, "\n".join(lines))


def show_object(actor: Actor, module: Module, kind: Object, row: Scope) -> None:
    """Show the page of an object."""
    speaker = open_speaker(module, actor.words)
    (key, number), *_ = row.items()
    state = row.get(kind.state)
    mine = list_rows(actor.words, module, kind.mine, number.value, actor.address) if kind.mine else []
    terms = find_gas_terms(actor)
    actions = [
        method
        for method in list_actions(module, kind, None if state is None else state.value)
        if is_for_signers(method) and _may_do(actor, terms, module, method, kind, number.value)
    ]
    word = state.kind.words.get(state.value, "") if state and isinstance(state.kind, Named) else ""  # type: ignore[arg-type]
    coming = speaker.fill(speaker.pick(module.words.next.get(word, ("", ""))), row)
    lines = [speaker.show(number, row) + (tr(": ") + speaker.state(word) if word else "")]
    lines.insert(0, speaker.pick(module.words.warning))
    told = (key, kind.title, kind.state, *kind.hidden, *([kind.next] if coming else []))
    lines += list_lines(speaker, flatten(row), told)
    for own in mine:
        lines += [
            tr("Yours:"),
            *list_lines(speaker, row | flatten(own), (key, *row.keys() - own.keys())),
        ]
    mandates = _fetch_mandates(actor, [row, *mine])
    lines += [_describe_mandate(actor, one) for one in mandates]
    if coming:
        lines.append(tr("Next: ") + coming)
    commands = [(_format_command(module, one, kind, number.value), speaker.purpose(one)) for one in actions]
    revoke = tr("Revoke the mandate.")
    commands += [(f"coop call grants revoke {one['grant']}", revoke) for one in mandates]
    if commands:
        lines += [tr("You can:"), line_up([(f"  {one}", does) for one, does in commands])]
    value = {kind.name: row_json(row), "mine": [row_json(own) for own in mine], "next": coming or None}
    session.terminal.show({**value, "actions": [one.name for one in actions]}, "\n".join(filter(None, lines)))


def _fetch_mandates(actor: Actor, rows: list[Scope]) -> list[dict[str, Any]]:
    """Return the grants that these records name, which the member has given and not taken back."""
    numbers = {value for row in rows for kind, value in row.values() if kind.name == MANDATE and value}
    found = [try_asking(actor.client, "grants_grant", grant=number).get("value") for number in numbers]
    return [one for one in found if one and one["grantor"] == actor.account]


def _describe_mandate(actor: Actor, grant: dict[str, Any]) -> str:
    (cap,), (spent,) = grant["caps"], grant["spent"]
    each, left = int(cap["perCall"]), int(cap["perPeriod"]) - int(spent)
    return tr(
        "Your mandate {grant}: up to {each} each time; {left} may still be collected.",
        grant=grant["grant"],
        each=actor.words.format_amount(each, cap["asset"]),
        left=actor.words.format_amount(left, cap["asset"]),
    )


def list_lines(speaker: ModuleFormatter, scope: Scope, besides: tuple[str, ...]) -> list[str]:
    """Write the fields that tell something, one a line."""
    facts = list_facts(scope, besides)
    return [line_up([(f"  {speaker.name(name)}", speaker.show(scope[name], scope)) for name in facts])]


def _may_do(
    actor: Actor, terms: GasTerms, module: Module, method: Method, kind: Object, number: Value
) -> bool:
    """Try a method. Where values are still to be typed, the least ones stand in, and only `NEVER` counts."""
    known = {find_own_argument(module, method): actor.address, find_subject(method, kind.name): number}
    open_fields = [field for field in method.arguments if field.name not in known]
    values = [known.get(field.name, _make_least(field.kind, method)) for field in method.arguments]
    if not all(field.kind.holds(value) for field, value in zip(method.arguments, values, strict=True)):
        return True
    trial = simulate_calls(actor, ((module.id, method.id, 0, tuple(map(literal, values))),), terms)
    codes = [error.code for error in module.errors if error.code == trial["code"]]
    is_never = any(isinstance(code, ContractError) and code.retry is Retry.NEVER for code in codes)
    return trial["ok"] or (bool(open_fields) and not is_never and trial["code"] != Code.ROLE)


def _make_least(kind: Kind, method: Method) -> Value:
    """Return a stand-in; for an address or a digest only where the trial is to find the caller's office."""
    if isinstance(kind, Integer):
        return kind.low
    return bytes(kind.low) if isinstance(kind, Data) and not is_for_anybody(method) else leave_out(kind)


def _format_command(module: Module, method: Method, kind: Object, number: Value) -> str:
    subject = find_subject(method, kind.name)
    words = [str(number) if f.name == subject else f.name.upper() for f in list_required(module, method)]
    return " ".join(["coop", module.name, method.name.replace("_", "-"), *words])


def row_json(row: Scope) -> dict[str, Any]:
    """Write a record as the gateway does."""
    hrp = session.home.chain().hrp
    return {camel(name): kind_json(kind, value, hrp, in_words=True) for name, (kind, value) in row.items()}
