"""The closing of a business year by its months (version 2).

Income goes into the surplus against class 4990, cost against 5990. The classes themselves go on, so the ends
of any two months give the income between them.
"""

from typing import Annotated, Final

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.books import find_balance, sum_leading
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.open_book import check_no_open_book
from protocol.contracts.treasury.cut_off import check_reconciled
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.funds import YearClosed
from protocol.contracts.treasury.queries import bound_balance
from protocol.contracts.treasury.records import (
    ADDRESS_OF,
    BY_BOARD,
    ID,
    YEARS,
    ClosedYear,
    Year,
    surplus_key,
)
from protocol.contracts.treasury.years import (
    CALENDAR,
    CLOSED_BY_MONTHS,
    LATE,
    RELEASED,
    Calendar,
    ClosedByMonths,
    MonthOfYear,
    find_newest_closed,
    find_retained,
    find_year,
    find_year_end,
    get_calendar,
    list_classes,
    list_results,
)
from protocol.money import check_amount, compute_midnight
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method, query
from protocol.vm.records import Record
from protocol.vm.values import AssetId, Balance, Page, Uint16, Uint32
from protocol.vm.view import View

CLOSING_WAIT_SECONDS: Final = 600
"""After the last midnight of a year, in which the daily jobs book the interest of its last day."""


@method(ID, 15, *BY_BOARD, gas=400, zh="结清{year}年的账目")
def close_year(ctx: Context, asset: AssetId, year: Year) -> Balance:
    """Close a business year's income and expenses to the surplus; returns the net result.

    Rules: 1. the year is over. 2. years close in their order, once; one without income or cost may be left
        out. 3. what is found afterwards belongs to the running year.
    """
    view, environment = ctx.view, ctx.environment
    check_no_open_book(view)
    if year >= find_year(ctx):
        fail(TreasuryError.TOO_EARLY, "treasury.year", find_year(ctx) - 1, year)
    end = compute_midnight(get_calendar(view).compute_first_day(year + 1), environment.utc_offset_seconds)
    if environment.time < end + CLOSING_WAIT_SECONDS:
        fail(TreasuryError.TOO_EARLY, "treasury.due", end + CLOSING_WAIT_SECONDS, environment.time)
    if year <= find_newest_closed(view, asset):
        fail(TreasuryError.YEAR_CLOSED, "treasury.year_closed", None, year)
    oldest = _find_oldest_open(view, asset, year)
    if oldest < year:
        fail(TreasuryError.YEAR_ORDER, "treasury.oldest_year", oldest, year)
    check_reconciled(ctx, asset, year)
    results = list_results(view, asset, year, year)
    income, cost = sum_leading(results, 4), sum_leading(results, 5)
    check_amount(abs(income - cost))
    post_closed(ctx, asset, Chart.INCOME_CLOSED, income)
    post_closed(ctx, asset, Chart.COST_CLOSED, -cost)
    for key, _ in list(RELEASED.scan(view, asset)):
        if RELEASED.parts(key)[1] <= year:
            RELEASED.delete(view, key)
    YEARS.put(view, YEARS.key(asset, year), ClosedYear(income - cost))
    CLOSED_BY_MONTHS.put(view, CLOSED_BY_MONTHS.key(asset, year), ClosedByMonths(income, cost))
    ctx.emit(YearClosed(asset, year, income - cost))
    return income - cost


def closed_key(asset: int, account_class: int) -> bytes:
    """Return the account of class 4990 or 5990."""
    return account_key(ADDRESS_OF, account_class, asset)


def post_closed(ctx: Context, asset: int, account_class: int, gain: int) -> None:
    """Add to the surplus, or take from it below 0, against class 4990 or 5990."""
    closed, surplus = closed_key(asset, account_class), surplus_key(asset)
    open_account(ctx.view, surplus)
    if gain:
        open_account(ctx.view, closed)
        debit, credit = (closed, surplus) if gain > 0 else (surplus, closed)
        leg(ctx.enter(ID), debit, credit, check_amount(abs(gain)), PostingCode.YEAR_CLOSED)


def _find_oldest_open(view: View, asset: int, year: int) -> int:
    """Return the oldest year up to one that has income or cost and is not closed; that one if none has."""
    first = find_newest_closed(view, asset) + 1
    while year > first and any(amount for _, amount in list_results(view, asset, first, year - 1)):
        year -= 1
    return year


@method(ID, 25, GOV, gas=20, zh="规定会计年度从{month}月开始")
def set_year_month(ctx: Context, month: MonthOfYear) -> bool:
    """Set the first month of the business year; possible until entries are posted by business year."""
    view = ctx.view
    if any(YEARS.scan(view)) or any(LATE.scan(view)) or any(RELEASED.scan(view)):
        fail(TreasuryError.TERMS, "treasury.year_month", get_calendar(view).first_month, month)
    CALENDAR.put(view, CALENDAR.prefix, Calendar(month))
    return True


class YearsAnswer(Record):
    """Where the business years of a currency stand."""

    first_month: MonthOfYear
    running: Year
    closed: Annotated[Year | None, "the newest one"]
    to_close: Annotated[Year | None, "the one that is over and comes next"]
    retained: Annotated[Balance, "what closed years have left in class 3050"]


class ClassOfYear(Record):
    """A class in a business year, with what was booked late for it."""

    class_: Uint16
    closing: Annotated[Balance, "debits less credits at its end"]
    amount: Annotated[Balance, "income or cost of the year; 0 for other classes"]


class YearAnswer(Record):
    """A business year."""

    first_day: Annotated[Uint32, "days since 1970-01-01"]
    last_day: Uint32
    closed_with: Annotated[Balance | None, "the result; nil: it is open"]
    classes: Page[ClassOfYear]


@query(ID)
def query_years(ctx: QueryContext, asset: AssetId) -> YearsAnswer:
    """Return the current business year, the last one closed and the next one to close."""
    view, calendar = ctx.view, get_calendar(ctx.view)
    running, closed = calendar.compute_year(ctx.day), find_newest_closed(view, asset)
    to_close = _find_oldest_open(view, asset, running - 1) if max(closed, 1969) < running - 1 else None
    retained = bound_balance(find_retained(view, asset))
    return YearsAnswer(calendar.first_month, running, closed or None, to_close, retained)


@query(ID)
def query_year(ctx: QueryContext, asset: AssetId, year: Year) -> YearAnswer:
    """Return a business year's figures by general ledger account; closing does not change them."""
    view, calendar = ctx.view, get_calendar(ctx.view)
    results, closed = list_results(view, asset, year, year), YEARS.get(view, YEARS.key(asset, year))
    classes = [
        ClassOfYear(
            one,
            bound_balance(find_year_end(view, asset, one, year)),
            bound_balance(find_balance(results, one)),
        )
        for one in list_classes(view, asset)[:QUERY_ITEMS_MAX]
    ]
    first_day, last_day = max(calendar.compute_first_day(year), 0), calendar.compute_last_day(year)
    return YearAnswer(first_day, last_day, None if closed is None else closed.result, tuple(classes))
