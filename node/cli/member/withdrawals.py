"""`coop withdraw` and `coop bank destination`: a member's pay-outs to a bank account or a mobile wallet."""

from functools import partial
from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.backoffice.payouts.schemes import find_payout_obstacle
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client import payouts
from node.client.describe.charges import say_withdrawal
from node.client.destinations import Destination
from node.client.json_values import to_hex
from node.client.transactions import parse_typed_amount
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.model import Asset
from protocol.codec import Value
from protocol.contracts.bank import payout_requests
from protocol.types import Address

destination_app = App(name="destination", help="List, add and remove the accounts to which you can withdraw.")

STATES: Final = {
    "requested": _("requested", "state of a pay-out"),
    "approved": _("approved", "state of a pay-out"),
    "sent": _("sent", "state of a pay-out"),
    "unknown": _("sent, outcome unknown", "state of a pay-out"),
    "paid": _("paid", "state of a pay-out"),
    "failed": _("failed", "state of a pay-out"),
    "returned": _("returned", "state of a pay-out"),
    "cancelled": _("cancelled", "state of a pay-out"),
}


def say_destination(details: Destination | None) -> str:
    """Write a destination in full."""
    if details is None:
        return tr("details not available at this node")
    number = "+" * details.is_mobile + details.number
    return f"{details.kind} {number} ({', '.join(filter(None, (details.holder, details.bank)))})"


def format_payout(actor: Actor, row: dict[str, Any]) -> str:
    """Write a pay-out of `payout_list` or `payout_getWork` on one line."""
    amount = actor.words.format_amount(int(row["amount"]), row["asset"])
    destination = say_destination(row["details"] and Destination(**row["details"]))
    return f"{row['reference']}  {amount:>16}  {tr(STATES[row['state']])}  {destination}"


def read_request(
    actor: Actor, owner: Address, chosen: payouts.Signed, asset: int, amount: int
) -> tuple[tuple[Value, ...], str]:
    """Return the call that requests a pay-out at today's charges, and the text that the member signs for."""
    if chosen.details is None:
        why = _("this node cannot show the details that were signed for this destination.")
        raise Failure(NOTHING_SIGNED, why, _("see which nodes hold it: coop directory"), "payout.destination")
    currency = actor.words.asset(asset)
    if obstacle := find_payout_obstacle(chosen.details, Asset(currency.symbol, currency.decimals), amount):
        do = _("choose another amount or another destination")
        raise Failure(NOTHING_SIGNED, obstacle, do, "payout.refused", Exit.REFUSED)
    quote, money = (
        payouts.quote_payout(actor.signer, asset, amount),
        partial(actor.words.format_amount, asset_number=asset),
    )
    lines = [
        tr(
            "Send {amount} to {destination}. The money is on hold until the bank has paid it.",
            amount=money(amount),
            destination=say_destination(chosen.details),
        ),
        *[actor.words.tr(line) for line in say_withdrawal(amount, quote, money)],
    ]
    call = payout_requests.request_payout.instruction(
        owner, asset, amount, chosen.digest, int(quote["total"])
    )
    return call, "\n".join(lines)


def read_loan_payout(actor: Actor, to: str, asset: int, proceeds: int) -> tuple[tuple[Value, ...], str]:
    """Return the request that sends as much of a loan's proceeds as they cover with the pay-out's charges."""
    chosen = payouts.find_destination(actor.signer, actor.address, to)
    unit = 10 ** actor.words.asset(asset).decimals if chosen.kind == "mpesa" else 1
    if not (amount := payouts.fit_amount(actor.signer, asset, proceeds, unit)):
        why = _("the loan leaves nothing to send after the charges.")
        raise Failure(NOTHING_SIGNED, why, _("leave out --to"), "payout.amount", Exit.USAGE)
    return read_request(actor, actor.address, chosen, asset, amount)


def withdraw(
    amount: str = "", /, *, to: str = "", cancel: str = "", currency: str = "", dry_run: bool = False
) -> None:
    """Have money sent to your bank account or mobile wallet. Without an amount, list your pay-outs.

    Args:
        amount: As in 100 or 100.50.
        to: The destination, by the last digits of its number or by its kind; see coop bank destination.
        cancel: Reference or number of a request to cancel, which is possible until it is approved.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if bool(amount) != bool(to) or (cancel and amount):
        why = _("a pay-out needs both an amount and --to, and --cancel takes neither.")
        raise Failure(NOTHING_SIGNED, why, _("see: coop withdraw --help"), "cli.usage", Exit.USAGE)
    actor = open_actor()
    if cancel:
        call = payout_requests.cancel_payout.instruction(actor.address, payouts.read_number(cancel, "P"))
        return show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)
    if not amount:
        rows = actor.signer.call("payout_list", address=actor.address)["payouts"]
        lines = [format_payout(actor, row) for row in rows]
        return session.terminal.show(rows, "\n".join(lines) or tr("You have no pay-outs."))
    minor, asset = parse_typed_amount(actor.client, amount, currency or None)
    chosen = payouts.find_destination(actor.signer, actor.address, to)
    call, said = read_request(actor, actor.address, chosen, asset.number, minor)
    show_receipt(act(actor, (call,), dry_run=dry_run, said=said), actor.words)


@destination_app.default
def list_destinations() -> None:
    """List the accounts to which you can withdraw."""
    actor, lines = open_actor(), []
    found = payouts.list_destinations(actor.signer, actor.address)
    for one in found:
        line = say_destination(one.details) + ("" if one.details else f"  {to_hex(one.digest[:4])}")
        if one.usable_from > actor.words.now:
            line += "  " + tr("works from {time}", time=actor.words.format_time(one.usable_from))
        lines.append(line)
    rows = actor.signer.call("payout_list", address=actor.address)["destinations"]
    session.terminal.show(
        rows, "\n".join(lines) or tr("You have no destinations. Add one: coop bank destination add")
    )


def read_addition(actor: Actor, owner: Address, wanted: Destination) -> tuple[list[Any], str]:
    """Return the calls that add a destination, and the text that the member signs for."""
    added, calls = payouts.make_addition(actor.signer, owner, wanted)
    return calls, tr(
        "Add {destination} for pay-outs. It works after 48 hours.", destination=say_destination(added)
    )


@destination_app.command
def add(
    number: str,
    /,
    *,
    holder: Annotated[str, Parameter(name="--name")],
    kind: str = "bank",
    bank: str = "",
    dry_run: bool = False,
) -> None:
    """Add an account to which you can withdraw. It works after 48 hours.

    Args:
        number: IBAN, account number or mobile number.
        holder: Name of the account's holder.
        kind: bank, mpesa, wechat, alipay or token.
        bank: BIC or national bank code; an account number that is no IBAN needs it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    wanted, actor = Destination.make(kind, number, holder, bank), open_actor()
    calls, said = read_addition(actor, actor.address, wanted)
    show_receipt(act(actor, tuple(calls), dry_run=dry_run, said=said), actor.words)


@destination_app.command
def remove(destination: str, /, *, dry_run: bool = False) -> None:
    """Remove a destination, and cancel the pay-outs to it that have not been sent.

    Args:
        destination: The last digits of its number, or its kind.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    chosen = payouts.find_destination(actor.signer, actor.address, destination)
    said = tr(
        "Remove {destination}, and cancel the pay-outs to it that have not been sent.",
        destination=say_destination(chosen.details),
    )
    calls = payouts.make_removal(actor.signer, actor.address, chosen.digest)
    show_receipt(act(actor, tuple(calls), dry_run=dry_run, said=said), actor.words)
