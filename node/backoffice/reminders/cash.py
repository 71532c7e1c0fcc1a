"""Reminders about cash deposits: those that wait for a second count, and those that were undone."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.reminders.counter import COUNTER_KIND
from node.backoffice.reminders.reminder import Reminder, SharedReminder, StateAtTime
from node.common.i18n.dates import say_day
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from protocol.contracts.assets import receipts
from protocol.contracts.assets.receipts import Receipt, ReceiptId
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.roles import SECOND_OFFICERS
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.teller.records import (
    PAPER_BY_MEMBER,
    PAPER_RECEIPTS,
    REVERSALS,
    find_debit,
    get_value_day,
)
from protocol.contracts.tills import CASHIERS
from protocol.contracts.treasury.records import TREASURER
from protocol.types import Address
from protocol.vm.view import View

NOTICE_DAYS: Final = 30
"""So long after a deposit was reversed or refunded, its member is reminded of it."""


def list_second_counters(view: View, asset: int) -> list[Address]:
    """List who can give the second count of a deposit with one signature, unless they are a party to it."""
    officers = Officers(view)
    tills = [CASHIERS.parts(key) for key, row in CASHIERS.scan(view) if row.float_limit]
    others = officers.list_checkers(SECOND_OFFICERS) if officers.rules.checked_deposits else []
    return list(dict.fromkeys([*[teller for teller, its in tills if its == asset], *others]))


def list_pending_cash(at: StateAtTime) -> Iterator[SharedReminder]:
    """List each pending deposit for its member and all tellers, and from the next day on for treasurers."""
    view = at.view
    tills = [CASHIERS.parts(key) for key, row in CASHIERS.scan(view) if row.float_limit]
    for receipt in receipts.list_indexed(view, receipts.PENDING):
        row = receipts.get_receipt(view, receipt)
        gaps = {"sum": at.format_amount(row.amount, receipt.asset), "day": say_day(row.day)}
        text = _("Your cash deposit of {sum} on {day} is pending until it has been counted again", **gaps)
        yield SharedReminder(Reminder("pending cash", str(row.hold), "", text), frozenset({row.member}))
        tellers = {receipt.teller, *[teller for teller, asset in tills if asset == receipt.asset]}
        text = _("A cash deposit of {sum} has been pending since {day}", **gaps)
        stage = f"day {at.today}"
        facts: dict[str, int | str] = {"hold": row.hold, "item": f"count-{row.hold}"}
        work = Reminder("cash", str(row.hold), stage, text, f"coop cash confirm {row.hold}", facts=facts)
        yield SharedReminder(work, frozenset(one for one in tellers if not is_stopped(view, one)))
        if row.day < at.today:
            treasurers = at.list_holders(TREASURER) - tellers
            yield SharedReminder(Reminder("cash", str(row.hold), stage, text, facts=facts), treasurers)


def list_undone(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    """List an account's deposits that were reversed or refunded lately."""
    for receipt in receipts.list_indexed(at.view, receipts.UNDONE, account):
        row = receipts.get_receipt(at.view, receipt)
        if at.today - row.changed <= NOTICE_DAYS:
            yield _make_notice(at, receipt, row)


def list_paper_withdrawals(at: StateAtTime, account: Address) -> Iterator[Reminder]:
    """List the withdrawals that officers have lately entered from paper, without the member's key or code."""
    for __, teller, asset, number in PAPER_RECEIPTS.scan_index(at.view, PAPER_BY_MEMBER, account):
        receipt = ReceiptId(teller, asset, number)
        row = receipts.get_receipt(at.view, receipt)
        is_recent = at.today - row.day <= NOTICE_DAYS and row.state == receipts.ReceiptState.CREDITED
        if is_recent and find_debit(at.view, receipt):
            text = _(
                "A cash withdrawal of {sum} on {day} was entered from a paper slip. If you did not sign it, "
                "tell a supervisor",
                sum=at.format_amount(row.amount, asset),
                day=say_day(get_value_day(at.view, receipt, row)),
            )
            yield Reminder(COUNTER_KIND, f"{at.format_address(teller)}.{asset}.{number}", "done", text)


def _make_notice(at: StateAtTime, receipt: ReceiptId, row: Receipt) -> Reminder:
    reversal = REVERSALS.get(at.view, receipt.key_in(REVERSALS))
    gaps = {"sum": at.format_amount(row.amount, receipt.asset), "day": say_day(row.day), "n": receipt.receipt}
    if reversal is None:
        text = _(
            "Your cash deposit of {sum} on {day} (receipt {n}) was not credited, and the teller has handed "
            "the cash back. If you did not get it, tell a supervisor",
            **gaps,
        )
    elif find_debit(at.view, receipt):
        text = _(
            "Your withdrawal or transfer of {sum} on {day} (receipt {n}) was reversed ({reason}). If that is "
            "wrong, tell a supervisor",
            **gaps,
            reason=format_line(reversal.reason),
        )
    else:
        text = _(
            "Your cash deposit of {sum} on {day} (receipt {n}) was reversed ({reason}). If that is wrong, "
            "tell a supervisor",
            **gaps,
            reason=format_line(reversal.reason),
        )
    subject = f"{at.format_address(receipt.teller)}.{receipt.asset}.{receipt.receipt}"
    kind = "refund" if reversal is None else "reversal"
    return Reminder(
        kind, subject, "done", text, facts={"receipt": receipt.receipt, "amount": str(row.amount)}
    )
