"""`coop explain`: what a transaction or the run of a job did, in lines a person reads.

The words come from the node and are believed as far as the node is; `coop verify receipt` proves the result.
"""

import json
import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Any, Final

from node.cli.member.actor import open_words
from node.cli.member.formatting import format_role, name_of
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.client.describe.calls import describe_event, describe_told_call
from node.client.describe.error_values import format_bounds
from node.client.describe.failures import describe_bound
from node.client.describe.module_context import NodeBooks
from node.client.exports.descriptions import CODES
from node.client.json_values import from_hex
from node.common.error_catalog import by_code, fill
from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.columns import pad
from node.common.i18n.message import Message, _, verbatim
from node.common.journal.memo_text import format_line
from node.common.parsing import normalise
from node.common.rpc_errors import room_left
from protocol.addresses import parse_address
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Reason, Rejected

_LABEL_CELLS: Final = 12
_INDENT: Final = verbatim("  ")
_SIDES: Final = {
    "debit": _("debit", "label of an explanation"),
    "credit": _("credit", "label of an explanation"),
}


def explain_transaction(tx_id: str, /) -> None:
    """Explain a transaction or job run: who authorised it, which rules applied and what money moved.

    Args:
        tx_id: Transaction ID: tx1... or 0x...
    """
    client = session.client()
    told = client.call("audit_explain", id=normalise(tx_id).lower())
    if not session.home.is_connected():  # With --rpc alone there are no names and no calendar.
        session.terminal.show(told, json.dumps(told, indent=2))
        return
    session.terminal.show(
        told, lambda: "\n".join(describe(told, open_words(client, session.home.chain().genesis)))
    )


def describe(told: dict[str, Any], words: CallParser) -> Iterator[str]:
    """Write an explanation, one line a fact."""
    if told["kind"] == "job":
        yield tr("run of job {job} {ref}", **told)
    else:
        yield tr("transaction {ref}", **told)
    comma = tr(", ")
    certified = comma.join(told["certifiedBy"])
    place = tr("{height:,}, position {index}, certified by {who}", who=certified, **told)
    yield _line(_("block", "label of an explanation"), place)
    keys = [
        tr("{who} with key {key}...", who=_name(one["actor"]), key=one["publicKey"][:12])
        for one in told["signers"]
    ]
    if not told.get("isWhole", True):
        yield _line(
            _("shown", "label of an explanation"),
            tr("only your part: the transaction also involves others"),
        )
    if keys:
        yield _line(_("signed by", "label of an explanation"), comma.join(keys))
    if told["memo"]:
        yield _line(_("memo", "label of an explanation"), format_line(told["memo"]))
    for number, call in enumerate(told["calls"]):
        yield _line(_("call {n}", "label of an explanation", n=number), describe_told_call(call, words))
        yield from _describe_rule(call)
    yield from _describe_result(told, words)
    for leg in told["legs"]:
        yield _line(
            _("moved", "label of an explanation"),
            words.format_amount(int(leg["amount"]), leg["asset"]) + _describe_code(leg["code"]),
        )
        for side, label in _SIDES.items():
            text, balance = _name_account(leg[side]), leg[f"{side}Balance"]
            if balance is not None:
                text += tr(", new balance ") + words.format_amount(int(balance), leg["asset"])
            yield _line(_INDENT + label, text)
    for event in told["events"]:
        yield _line(_("said", "label of an explanation"), describe_event(event, words, told["time"] // 1_000))


def _line(label: Message, text: str) -> str:
    return pad(tr(label), _LABEL_CELLS) + text


def _describe_rule(call: dict[str, Any]) -> Iterator[str]:
    if call["does"] and session.terminal.language == ENGLISH:  # A translated call is that sentence.
        yield _line(_INDENT + "does", call["does"])
    if call["version"] is not None:
        yield _line(_INDENT + _("version", "label of an explanation"), str(call["version"]))
    if call["needs"]:
        yield _line(
            _INDENT + _("needs", "label of an explanation"),
            tr(" or ").join(map(_describe_authority, call["needs"])),
        )
    yield _line(_INDENT + _("authority", "label of an explanation"), _describe_authority(call["authority"]))


def _describe_authority(text: str | None) -> str:
    """Say a capability as `audit_explain` names it."""
    if text is None:
        return tr("cannot be determined")
    if grant := re.fullmatch(r"grant (\d+), used by (\w+)", text):
        return tr("grant {n}, used by {who}", n=grant[1], who=_name(grant[2]))
    match text.split(" ", 1):
        case ["owner", argument]:
            return tr("owner of {argument}", argument=argument.removeprefix("of "))
        case ["role", name]:
            return tr("role {name}", "authority", name=format_role(name))
        case ["system", name]:
            return tr("system {name}", "authority", name=name)
    return tr("any account's signature", "authority")


def _describe_result(told: dict[str, Any], words: CallParser) -> Iterator[str]:
    failure = told["failure"]
    if failure is None:
        yield _line(_("result", "label of an explanation"), tr("applied, {gas:,} gas", **told))
        return
    rule = failure["rule"] or "-"
    limit = describe_bound(rule, room_left(_read_bound(failure["limit"])), words)
    actual = describe_bound(rule, _read_bound(failure["actual"]), words)
    params = {
        **failure,
        "rule": rule,
        "detail": _("rule {rule}", rule=rule),
        "limit": limit,
        "actual": actual,
        "asked": actual,
    }
    reason = Reason(rule, _read_bound(failure["limit"]), _read_bound(failure["actual"]))
    params |= format_bounds(failure["code"], reason, NodeBooks(words), session.terminal.language)
    text = fill(by_code(failure["code"]), session.terminal.language, params)
    place = "" if failure["instruction"] is None else tr(" in call {instruction}", **failure)
    yield _line(
        _("result", "label of an explanation"), tr("failed{place}: {what}", place=place, what=text.what)
    )
    yield _line(
        _INDENT + _("rule", "label of an explanation"), tr("{rule}: limit {limit}, actual {actual}", **params)
    )
    yield _line(_INDENT + _("why", "label of an explanation"), text.why)
    yield _line(_INDENT + _("do", "label of an explanation"), text.fix)


def _read_bound(value: int | str | None) -> int | str | bytes | None:
    """Undo what JSON made of bytes and of large numbers."""
    if not isinstance(value, str):
        return value
    with suppress(Rejected):
        return from_hex(value)
    return int(value) if value.isdecimal() else value


def _name(address: str) -> str:
    return name_of(parse_address(address)[1])


def _describe_code(code: int) -> str:
    """Say what a movement was, where its code alone tells it; the call names the loan or the account."""
    text = CODES.get(code)
    return tr(", ", "between clauses") + tr(text) if text and "{" not in text else ""


def _name_account(account: str) -> str:
    """Write address/class/sub with the name of its owner."""
    address, _, rest = account.partition("/")
    if not rest or rest == f"{Chart.FREE_BALANCE}/0":
        return _name(address) if rest else account
    if rest == f"{Chart.CLEARING}/0":
        return tr("the payment list of {who}", who=_name(address))
    return tr("{who}, account {rest}", who=_name(address), rest=rest)
