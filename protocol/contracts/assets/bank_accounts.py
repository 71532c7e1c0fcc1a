"""The co-op's bank accounts from version 3 on: their books by day, and the way of money through class 1030.

A statement is compared with the books at the end of its day, so each account's net movement is kept by day.
Only entries that the bank has reported move the account of a linked custodian. What the co-op itself pays in
or draws waits in class 1030 until such an entry clears it.

*Source*: docs/internals/bank.md#books.
"""

from typing import Annotated, Final

from protocol.contracts.assets.records import ASSETS, ID, get_asset
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.bank_links import find_link, open_transit_item, waiting_key
from protocol.contracts.ledger.accounts import AccountName, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.legs import post
from protocol.money import check_amount
from protocol.vm.context import Context
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Balance
from protocol.vm.view import View

_MONEY_CLASSES: Final = (Chart.BANK, Chart.CASH, Chart.IN_TRANSIT)


class BankDay(Record):
    """What has moved a custodian's bank account on one day; for a linked one, by the bank's booking day."""

    net: Annotated[Balance, "money in less money out"] = 0
    booked_out: Annotated[Amount, "of the money out, what journal entries have recorded"] = 0


BANK_DAYS: Final = Table(
    ID, 50, "bank_day", (uint_key("asset", 32), data_key("custodian", 20), uint_key("day", 32)), BankDay
)


def note_day(view: View, asset: int, custodian: bytes, day: int, amount: int, booked_out: int = 0) -> None:
    """Add a signed amount to the net movement of a bank account on a day."""
    key = BANK_DAYS.key(asset, custodian, day)
    row = BANK_DAYS.get(view, key) or BankDay()
    check_amount(abs(row.net + amount))
    BANK_DAYS.put(view, key, BankDay(row.net + amount, check_amount(row.booked_out + booked_out)))


def note_posting(ctx: Context, debit: bytes, credit: bytes, amount: int, *, is_journal_entry: bool) -> None:
    """Note a leg of today for each side that is the bank account of a custodian who is not linked."""
    if not AssetsRules.of(ctx).books_by_day:
        return
    for account, signed in ((debit, amount), (credit, -amount)):
        name = AccountName.from_key(account)
        if name.class_ == Chart.BANK and not is_linked(ctx.view, account):
            booked_out = amount if is_journal_entry and signed < 0 else 0
            note_day(ctx.view, name.asset, name.owner, ctx.environment.day, signed, booked_out)


def list_days_after(view: View, asset: int, custodian: bytes, day: int) -> list[tuple[int, BankDay]]:
    """List the days after a day on which a bank account has moved."""
    rows = BANK_DAYS.scan(view, asset, custodian, start=BANK_DAYS.key(asset, custodian, day) + b"\0")
    return [(BANK_DAYS.parts(key)[2], row) for key, row in rows]


def compute_books_on(view: View, asset: int, custodian: bytes, day: int) -> int:
    """Compute the balance of a bank account at the end of a day. Below 0 it is overdrawn."""
    account = get_account(view, account_key(custodian, Chart.BANK, asset))
    assert account is not None, "every custodian has one"
    return account.debit_balance - sum([row.net for _, row in list_days_after(view, asset, custodian, day)])


def is_linked(view: View, account: bytes) -> bool:
    """Return whether a ledger account is the bank account of a linked custodian. It counts no gas."""
    name = AccountName.from_key(account)
    return name.class_ == Chart.BANK and find_link(view, name.owner, name.asset) is not None


def post_in_transit(
    ctx: Context, debit: bytes, credit: bytes, amount: int, code: int, ref: bytes, day: int = 0
) -> None:
    """Post a leg, with class 1030 and an open item in the place of each side that is a linked account.

    Args:
        day: of the item, by which a statement's line finds it; 0: today.
    """
    view, asset = ctx.view, AccountName.from_key(debit).asset
    debit, credit = _divert(ctx, debit, -amount, day), _divert(ctx, credit, amount, day)
    if debit != credit:  # between two linked accounts there are only the two items
        before = count_money(view, debit, credit)
        post(view, ctx.environment, debit, credit, amount, code, ref)
        change_issued(view, asset, count_money(view, debit, credit) - before)


def _divert(ctx: Context, account: bytes, credited: int, day: int) -> bytes:
    name = AccountName.from_key(account)
    link = find_link(ctx.view, name.owner, name.asset) if name.class_ == Chart.BANK else None
    if link is None:
        return account
    open_transit_item(ctx.view, link.account, name.asset, day or ctx.environment.day, credited)
    return waiting_key(Chart.IN_TRANSIT, name.asset)


def count_money(view: View, *accounts: bytes) -> int:
    """Count what some accounts add to the issued total: money at a bank, in a till or in transit.

    An overdrawn account adds nothing, so the total is never negative.
    """
    rows = [get_account(view, one) for one in accounts if int.from_bytes(one[20:22], "big") in _MONEY_CLASSES]
    return sum([max(0, row.debit_balance) for row in rows if row is not None])


def change_issued(view: View, asset: int, amount: int) -> None:
    """Let the issued total follow money that a bank has moved, which no supply cap can refuse."""
    if amount:
        row = get_asset(view, asset)
        ASSETS.put(view, ASSETS.key(asset), replace(row, issued=check_amount(max(0, row.issued + amount))))
