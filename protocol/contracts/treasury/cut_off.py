"""The cut-off of a business year: what is posted after its end and belongs to it, by ledger account.

A journal row knows only the day of its posting. The reports of a year's last day add this table to the
journal's balances, so that the lists of members and loans agree with the balance sheet.

*Source*: docs/internals/ledger.md#treasury.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Final

from protocol import codec
from protocol.contracts.ledger.accounts import AccountName, Side
from protocol.contracts.treasury.records import ID
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import (
    Late,
    add_late,
    find_newest_closed,
    find_year,
    get_calendar,
    note_late,
    note_late_class,
)
from protocol.vm.context import Context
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
    asset, account_class = int.from_bytes(account[22:26], "big"), int.from_bytes(account[20:22], "big")
    for year in list_years(ctx, asset, day) if debit else ():
        note_late_class(ctx, asset, year, account_class, debit)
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


@contextmanager
def dated(ctx: Context, day: int, *codes: int) -> Iterator[None]:
    """Count the legs that the block posts with one of these posting codes for the year of an earlier day.

    Other legs keep today's date, because the same call may also accrue this year's interest. Nested blocks
    must name different codes, or a leg counts twice.
    """
    first = len(ctx.view.journal)
    yield
    for row in ctx.view.journal[first:] if day < ctx.environment.day else ():
        fields: Any = codec.decode_own(row.raw)
        contra, side, amount, code = fields[3:7]
        if side == Side.DEBIT and code in codes:
            note_leg(ctx, day, row.account, contra, amount)
