"""What the maker and the approver of a reversal read, and the warning of a repeated deposit."""

from collections.abc import Iterator
from typing import Any, Final

from node.cli.member.actor import Actor
from node.cli.member.formatting import name_of
from node.cli.member.member_session import session, tr
from node.client.instructions import list_calls, name_call
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from protocol.types import Address

_ACCOUNTS: Final = {
    "current": _("current account"),
    "savings": _("savings account {n}"),
    "shares": _("shares of class {n}"),
    "loan": _("loan {n}"),
    "claim": _("owed for a reversal"),
    "charges": _("charges paid"),
}


def _fetch_preview(actor: Actor, method: str, **params: Any) -> dict[str, Any] | None:
    """Return None if the gateway is older than this command, or the officer may not read the member."""
    try:
        return dict(actor.client.call(method, **params))
    except Failure as failure:
        if slug_of(failure) not in ("rpc.not_yours", "rpc.no_method", "rpc.bad_params"):
            raise
        return None


def warn_of_repeats(actor: Actor, member: int, asset: int, amount: int, day: str | None) -> None:
    """Warn of each deposit of the same amount that the member has had since a day, by default today."""
    preview = _fetch_preview(
        actor,
        "staff_previewDeposit",
        officer=actor.account,
        member=member,
        asset=asset,
        amount=str(amount),
        day=day,
    )
    for one in preview["repeats"] if preview else ():
        session.terminal.warn(
            tr(
                "Receipt {n} of {teller} is for the same member and amount. Check that this deposit is not "
                "posted twice.",
                n=one["receipt"],
                teller=name_of(session.home.find_address(one["teller"])),
            )
        )


def describe_reversal(actor: Actor, teller: str, asset: int, receipt: int) -> list[str]:
    """List the balances that a reversal would leave, and what it cannot take back."""
    preview = _fetch_preview(actor, "staff_previewReversal", teller=teller, asset=asset, receipt=receipt)
    if preview is None:
        return []

    def name(one: dict[str, Any]) -> str:
        return tr(_ACCOUNTS[one["kind"]], n=one["number"])

    def money(minor: str) -> str:
        return actor.words.format_amount(int(minor), asset)

    lines = [
        tr(
            "{account}: {before} now, {after} afterwards",
            account=name(one),
            before=money(one["before"]),
            after=money(one["after"]),
        )
        for one in preview["balances"]
    ]
    lines += [
        tr("{account}: {sum} cannot be reversed", account=name(one), sum=money(one["amount"]))
        for one in preview["unreversed"]
    ]
    if preview["payee"] and int(preview["owed"]):
        lines.append(tr("The payee will owe {sum}, which cannot be taken back.", sum=money(preview["owed"])))
    return [f"  {line}" for line in lines]


def describe_reversals_in(actor: Actor, program: bytes) -> Iterator[str]:
    """Describe what each reversal in a request would leave."""
    for call in filter(None, map(name_call, list_calls(program) if program else ())):
        match call.name, call.arguments:
            case "teller.reverse", {"teller": bytes(teller), "asset": int(asset), "receipt": int(number)}:
                yield from describe_reversal(
                    actor, session.home.format_address(Address(teller)), asset, number
                )
