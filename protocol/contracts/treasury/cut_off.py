"""The cut-off of a business year: what is posted after its end and belongs to it, by ledger account.

A journal row knows only the day of its posting. The reports of a year's last day add this table to the
journal's balances, so that the lists of members and loans agree with the balance sheet.

*Source*: docs/internals/value-dates.md.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from protocol.contracts.bank_links import find_reconciled_day
from protocol.contracts.ledger.accounts import TOTAL, AccountName, Side, Total
from protocol.contracts.treasury.errors import CutOffError
from protocol.contracts.treasury.records import ID
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.value_dates import DATED_ROWS, DatedRow, MovedDate, Reason, note_moved
from protocol.contracts.treasury.years import (
    Late,
    add_late,
    find_newest_closed,
    find_year,
    get_calendar,
    note_late,
    note_late_class,
)
from protocol.vm.context import Context, fail
from protocol.vm.keys import data_key, uint_key
from protocol.vm.tables import Table

CUT_OFF: Final = Table(
    ID,
    19,
    "cut_off",
    (uint_key("year", 16), data_key("account", 30), uint_key("loan", 32), uint_key("posted", 32)),
    Late,
    doc="What was posted to an account after the end of a year and belongs to that year or an earlier one.",
)


def list_years(ctx: Context, asset: int, day: int) -> range:
    """List the ended years whose balances an entry with this date changes. A closed year never changes."""
    if day >= ctx.environment.day or not TreasuryRules.of(ctx).cut_off:
        return range(0)
    years = range(get_calendar(ctx.view).compute_year(day), find_year(ctx))
    return years if years and find_newest_closed(ctx.view, asset) < years[0] else range(0)


def note(ctx: Context, day: int, account: bytes, debit: int, loan: int = 0) -> None:
    """Count one side of today's posting for the year of an earlier day. The caller notes both sides.

    Args:
        debit: negative for a credit.
    """
    for year in list_years(ctx, int.from_bytes(account[22:26], "big"), day) if debit else ():
        note_for_year(ctx, year, account, debit, loan)


def note_for_year(ctx: Context, year: int, account: bytes, debit: int, loan: int = 0) -> None:
    """Add to an account's balance at the end of one of the years of `list_years`."""
    if debit:
        name = AccountName.from_key(account)
        # Statements list the classes that have totals, and nothing may ever have been posted to this one.
        if TOTAL.peek(ctx.view, TOTAL.key(name.asset, name.class_)) is None:
            TOTAL.put(ctx.view, TOTAL.key(name.asset, name.class_), Total())
        note_late_class(ctx, name.asset, year, name.class_, debit)
        add_late(ctx.view, CUT_OFF, CUT_OFF.key(year, account, loan, ctx.environment.day), debit)


def note_accrued(ctx: Context, debit: bytes, credit: bytes, amount: int, year: int = 0) -> None:
    """Count an accrual of today for an earlier year, by default the last one, even if that is closed.

    Before the rule `cut_off`, only the two classes are noted.
    """
    debited, credited, running = AccountName.from_key(debit), AccountName.from_key(credit), find_year(ctx)
    note_late(ctx, debited.asset, debited.class_, credited.class_, amount, year)
    for ended in range(year or running - 1, running) if amount and TreasuryRules.of(ctx).cut_off else ():
        for account, signed in ((debit, amount), (credit, -amount)):
            add_late(ctx.view, CUT_OFF, CUT_OFF.key(ended, account, 0, ctx.environment.day), signed)


def note_leg(ctx: Context, day: int, debit: bytes, credit: bytes, amount: int) -> None:
    """Count a leg of today for the year of an earlier day."""
    note(ctx, day, debit, amount)
    note(ctx, day, credit, -amount)


def is_closed(ctx: Context, asset: int, day: int) -> bool:
    """Return whether a day lies in a year that is closed."""
    year = get_calendar(ctx.view).compute_year(day)
    return year < find_year(ctx) and year <= find_newest_closed(ctx.view, asset)


def note_if_closed(ctx: Context, day: int, asset: int, amount: int, member: int = 0) -> None:
    """Report an entry that the books count from today, because the year of its date is closed."""
    if is_backdated(ctx, day) and is_closed(ctx, asset, day):
        note_moved(ctx, MovedDate(asset, abs(amount), day, ctx.environment.day, Reason.YEAR_CLOSED, member))


def is_backdated(ctx: Context, day: int) -> bool:
    """Return whether a day lies before today, on a chain whose books follow value dates."""
    return day < ctx.environment.day and TreasuryRules.of(ctx).cut_off


@contextmanager
def dated(ctx: Context, day: int, *codes: int, share_class: int = 0) -> Iterator[None]:
    """Give a value date to the legs that the block posts with these codes, and count them for its year.

    Other legs keep today's date, because the same call may also accrue this year's interest. Where blocks are
    nested, the innermost one that dates a leg decides.
    """
    first = len(ctx.view.journal)
    yield
    date_legs(ctx, first, day, *codes, share_class=share_class)


def date_legs(ctx: Context, first: int, day: int, *codes: int, share_class: int = 0) -> None:
    """Do what `dated` does from a position of `view.journal` on, for a day that is known only afterwards."""
    for debit, credit, amount in _stamp(ctx, first, day, codes, share_class):
        note_leg(ctx, day, debit, credit, amount)


@contextmanager
def stamped(ctx: Context, day: int, *codes: int) -> Iterator[None]:
    """Give legs a value date as `dated` does, for a caller that works out their cut-off itself."""
    first = len(ctx.view.journal)
    yield
    _stamp(ctx, first, day, codes, 0)


def _stamp(
    ctx: Context, first: int, day: int, codes: tuple[int, ...], share_class: int
) -> list[tuple[bytes, bytes, int]]:
    """Store the value date of journal rows from a position on; returns their legs."""
    view, legs = ctx.view, []
    for row in view.journal[first:] if is_backdated(ctx, day) else ():
        posting, key = row.decode(), DATED_ROWS.key(row.account, row.sequence)
        if posting.code in codes and DATED_ROWS.peek(view, key) is None:
            debit = posting.amount if posting.side == Side.DEBIT else -posting.amount
            is_year_closed = is_closed(ctx, int.from_bytes(row.account[22:26], "big"), day)
            DATED_ROWS.put(view, key, DatedRow(day, ctx.environment.day, debit, is_year_closed, share_class))
            if debit > 0:
                legs.append((row.account, posting.contra, debit))
    return legs


def check_reconciled(ctx: Context, asset: int, year: int) -> None:
    """Check that the bank has reported every entry of a year: NOT_RECONCILED."""
    reconciled = find_reconciled_day(ctx, asset) if TreasuryRules.of(ctx).closing_waits else None
    last_day = get_calendar(ctx.view).compute_last_day(year)
    if reconciled is not None and reconciled < last_day:
        fail(CutOffError.NOT_RECONCILED, "treasury.not_reconciled", last_day, reconciled)
