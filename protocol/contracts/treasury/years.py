"""Business years (version 2): their days, and what the books say of each.

A year's figures are the class totals at the ends of two months, and what was booked *late*: after the year's
end, for that year. Journal and monthly closings know only the day of a booking, so they never change.

*Source*: docs/internals/ledger.md#treasury.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import TOTAL, account_key, get_account
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.months import Balances, find_closing
from protocol.contracts.treasury.records import (
    ADDRESS_OF,
    CLOSING_SUB,
    ID,
    YEARS,
)
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.money import check_amount, date_from_days, days_from_date
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Balance
from protocol.vm.view import View

MonthOfYear: TypeAlias = Annotated[int, Integer("month of year", 1, 12)]


class Calendar(Record):
    """When business years begin; each has the number of the calendar year in which it ends. No record: in
    January."""

    first_month: MonthOfYear = 1

    def compute_year(self, day: int) -> int:
        """Compute the business year of a day."""
        year, month, _ = date_from_days(day)
        return year + (1 < self.first_month <= month)

    def compute_first_day(self, year: int) -> int:
        """Compute the day on which a business year begins."""
        return days_from_date(year - (self.first_month > 1), self.first_month, 1)

    def compute_last_day(self, year: int) -> int:
        """Compute the day on which a business year ends."""
        return self.compute_first_day(year + 1) - 1

    def compute_last_month(self, year: int) -> int:
        """Compute the month with which a business year ends, as 202612."""
        return year * 100 + (self.first_month - 1 or 12)


class Late(Record):
    """What was booked to a class after the end of a year, for that year or an earlier one."""

    balance: Annotated[Balance, "debits less credits"] = 0


class Released(Record):
    """What funds have freed in a year that is open: it stands in class 3050 against that year's cost."""

    balance: Balance = 0


class ClosedByMonths(Record):
    """Years that version 2 has closed."""

    income: Balance
    cost: Balance


_OF_YEAR: Final = (uint_key("asset", 32), uint_key("year", 16))
CALENDAR: Final = Table(ID, 14, "calendar", (), Calendar)
LATE: Final = Table(ID, 15, "late", (*_OF_YEAR, uint_key("class", 16)), Late)
RELEASED: Final = Table(ID, 16, "released", _OF_YEAR, Released)
CLOSED_BY_MONTHS: Final = Table(ID, 17, "closed_by_months", _OF_YEAR, ClosedByMonths)
LATE_DAYS: Final = Table(
    ID,
    18,
    "late_day",
    (*_OF_YEAR, uint_key("day", 32), uint_key("class", 16)),
    Late,
    doc="The same by the day of booking, for reports of a part of the next year.",
)


def get_calendar(view: View) -> Calendar:
    """Return when years begin. It costs no gas, so version 1 costs what it did."""
    return CALENDAR.peek(view, CALENDAR.prefix) or Calendar()


def find_year(ctx: Context) -> int:
    """Return the business year that is running."""
    return get_calendar(ctx.view).compute_year(ctx.environment.day)


def find_newest_closed(view: View, asset: int) -> int:
    """Return the newest year that is closed; 0: none."""
    return max([int(YEARS.parts(key)[1]) for key, _ in YEARS.scan(view, asset)], default=0)


# --- late bookings


def find_new_year(ctx: Context, asset: int, since: int) -> int | None:
    """Return the first day of the running year, if a day lies before it and last year is still open."""
    if since == ctx.environment.day or not TreasuryRules.of(ctx).business_years:
        return None
    year = find_year(ctx)
    first_day = get_calendar(ctx.view).compute_first_day(year)
    return first_day if since < first_day and find_newest_closed(ctx.view, asset) < year - 1 else None


def note_late(ctx: Context, asset: int, debit: int, credit: int, amount: int, year: int = 0) -> None:
    """Note that a leg of today between two classes belongs to an earlier year, by default the last one.

    Args:
        amount: below 0 when the leg went the other way.
    """
    running = find_year(ctx)
    for ended in range(year or running - 1, running) if amount else ():
        note_late_class(ctx, asset, ended, debit, amount)
        note_late_class(ctx, asset, ended, credit, -amount)


def note_late_class(ctx: Context, asset: int, year: int, account_class: int, debit: int) -> None:
    """Add a debit of today, or a credit if it is negative, to the balance of a class at a year's end."""
    add_late(ctx.view, LATE, LATE.key(asset, year, account_class), debit)
    add_late(ctx.view, LATE_DAYS, LATE_DAYS.key(asset, year, ctx.environment.day, account_class), debit)


def add_late(view: View, table: Table[Late], key: bytes, more: int) -> None:
    """Add to the balance of one record."""
    balance = (table.get(view, key) or Late()).balance + more
    check_amount(abs(balance))
    table.put(view, key, Late(balance))


# --- figures


def find_year_end(view: View, asset: int, account_class: int, year: int) -> int:
    """Return debits less credits of a class at the end of a year, with what was booked late for it."""
    closing = find_closing(view, asset, account_class, get_calendar(view).compute_last_month(year))
    return closing.debit_balance + (LATE.get(view, LATE.key(asset, year, account_class)) or Late()).balance


def list_classes(view: View, asset: int) -> list[int]:
    """List the classes that are in use, ascending."""
    return [TOTAL.parts(key)[1] for key, _ in TOTAL.scan(view, asset)]


def is_income_or_cost(account_class: int) -> bool:
    """Return whether a class counts for the result of a year."""
    return account_class // 1_000 in (4, 5) and account_class not in (Chart.INCOME_CLOSED, Chart.COST_CLOSED)


def list_results(view: View, asset: int, first: int, last: int) -> Balances:
    """Return (class, amount) of income and cost from one year to another, both above 0 as a rule.

    *Rule*: what a closing of version 1 has taken belongs to the year that it closed.
    """
    classes = [one for one in list_classes(view, asset) if is_income_or_cost(one)]
    before, after = (_list_unswept(view, asset, classes, year) for year in (first - 1, last))
    moved = zip(classes, before, after, strict=True)
    return tuple([(one, old - new if one // 1_000 == 4 else new - old) for one, old, new in moved])


def _list_unswept(view: View, asset: int, classes: list[int], year: int) -> list[int]:
    """Return the balances of classes at the end of a year, or nothing if version 1 has closed them since."""
    swept = year < 1970 or any(
        CLOSED_BY_MONTHS.get(view, CLOSED_BY_MONTHS.key(*YEARS.parts(key))) is None
        for key, _ in YEARS.scan(view, asset, start=YEARS.key(asset, year))
    )
    if swept or any(_is_swept_after(view, asset, one, year) for one in classes):
        return [0] * len(classes)
    return [find_year_end(view, asset, one, year) for one in classes]


def _is_swept_after(view: View, asset: int, account_class: int, year: int) -> bool:
    """Return whether version 1, closing an older year, has moved more than a class had at a year's end."""
    swept = get_account(view, account_key(ADDRESS_OF, account_class, asset, CLOSING_SUB))
    if swept is None:
        return False
    closing = find_closing(view, asset, account_class, get_calendar(view).compute_last_month(year))
    return swept.debits_posted > closing.debits or swept.credits_posted > closing.credits


# --- what closed years have left


def note_released(ctx: Context, asset: int, amount: int, year: int = 0) -> None:
    """Note that a fund has freed an amount for a cost; below 0: it has got it back.

    Args:
        year: of the cost; 0: the running one.
    """
    if TreasuryRules.of(ctx).business_years:
        key = RELEASED.key(asset, year or find_year(ctx))
        balance = (RELEASED.get(ctx.view, key) or Released()).balance + amount
        check_amount(abs(balance))
        RELEASED.put(ctx.view, key, Released(balance))


def find_retained(view: View, asset: int) -> int:
    """Return what closed years have left in class 3050; below 0: their losses."""
    released = sum([row.balance for _, row in RELEASED.scan(view, asset)])
    return find_balance(list_balances(view, asset), Chart.SURPLUS) - released
