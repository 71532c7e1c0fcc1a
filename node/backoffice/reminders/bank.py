"""Notices about outside money: what has arrived or was reversed, pay-outs, and new destinations."""

from collections import deque
from collections.abc import Iterator
from typing import Final

from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.dates import say_day
from node.common.i18n.message import _
from protocol.contracts.bank.payout_records import (
    BY_OWNER,
    DESTINATION_WAIT_SECONDS,
    DESTINATIONS,
    PAYOUTS,
    PayoutState,
    get_payout,
)
from protocol.contracts.bank.records import ITEMS, ITEMS_BY_MEMBER, TargetKind, get_item
from protocol.contracts.bank.references import format_reference
from protocol.contracts.members.records import get_member
from protocol.money import compute_day
from protocol.types import Address
from protocol.vm.view import View

PAYMENT_KINDS: Final = ("receipt", "receipt reversal", "payout")
"""The kinds of reminder that report a payment, and ask for nothing."""
NEWS_DAYS: Final = 3
"""For so many days afterwards, a payment that went well is listed."""
WARNING_DAYS: Final = 14
"""For so many days afterwards, a reversal, a failed pay-out or a new destination is listed."""
_NEWEST_ROWS: Final = 64
"""Only so many of a member's items and pay-outs are read, however long the membership has lasted."""
_RECEIPT_TARGETS: Final = (TargetKind.MEMBER, TargetKind.SHARES, TargetKind.LOAN, TargetKind.SAVINGS)
_PAYOUT_TEXTS: Final = {
    PayoutState.PAID: _("Your pay-out {reference} of {sum} has been paid"),
    PayoutState.FAILED: _("Your pay-out {reference} of {sum} has failed. The money is available again"),
    PayoutState.RETURNED: _("Your pay-out {reference} of {sum} was returned. The money is in your account"),
}


def list_bank_notices(at: StateAtTime, account: Address, member: int | None) -> Iterator[Reminder]:
    """List what has lately happened to the outside money of an account."""
    yield from _list_destinations(at, account)
    yield from _list_payouts(at, account)
    if member is not None:
        yield from _list_receipts(at, member)


def find_account_to_tell(view: View, key: bytes) -> Address | None:
    """Return the account for which a change of a state key can be such a notice."""
    if key.startswith(ITEMS.prefix):
        item = ITEMS.get(view, key)
        return get_member(view, item.member).account if item and item.member else None
    if key.startswith(PAYOUTS.prefix):
        payout = PAYOUTS.get(view, key)
        return payout.owner if payout and payout.state in _PAYOUT_TEXTS else None
    return Address(DESTINATIONS.parts(key)[0]) if key.startswith(DESTINATIONS.prefix) else None


def _list_receipts(at: StateAtTime, member: int) -> Iterator[Reminder]:
    for __, number in deque(ITEMS.scan_index(at.view, ITEMS_BY_MEMBER, member), _NEWEST_ROWS):
        item = get_item(at.view, number)
        age, amount = at.today - item.posted, abs(item.left)
        if item.target.kind in _RECEIPT_TARGETS and item.left > 0 and age <= NEWS_DAYS:
            kind, day = "receipt", item.day
            text = _("We have received {sum} for you, paid on {day}")
        elif item.target.kind == TargetKind.REVERSAL and item.left < 0 and age <= WARNING_DAYS:
            kind, day = "receipt reversal", get_item(at.view, item.other).day
            text = _("{sum} that was paid in for you on {day} has been reversed, and taken from your account")
        else:
            continue
        said = text(sum=at.format_amount(amount, item.asset), day=say_day(day))
        yield Reminder(kind, str(number), "posted", said, facts={"amount": str(amount)})


def _list_payouts(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    for __, number in deque(PAYOUTS.scan_index(at.view, BY_OWNER, account), _NEWEST_ROWS):
        payout = get_payout(at.view, number)
        age = at.today - compute_day(payout.changed, at.utc_offset_seconds)
        if payout.state in _PAYOUT_TEXTS and age <= (
            NEWS_DAYS if payout.state == PayoutState.PAID else WARNING_DAYS
        ):
            reference, amount = format_reference("P", number), at.format_amount(payout.amount, payout.asset)
            text = _PAYOUT_TEXTS[payout.state](reference=reference, sum=amount)
            facts: dict[str, int | str] = {"payout": number, "amount": str(payout.amount)}
            yield Reminder("payout", str(number), PayoutState.words()[payout.state], text, facts=facts)


def _list_destinations(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    """Warn of each new destination, since whoever has taken an account would add one first."""
    for key, destination in DESTINATIONS.scan(at.view, account):
        if at.today - compute_day(destination.added, at.utc_offset_seconds) <= WARNING_DAYS:
            text = _(
                "A destination for your pay-outs was added, usable from {time}. "
                "If that was not you, remove it",
                time=at.format_time(destination.added + DESTINATION_WAIT_SECONDS),
            )
            subject = f"{destination.added}.{key[-4:].hex()}"
            yield Reminder("destination", subject, "added", text, "coop bank destination", is_urgent=True)
