"""The loans' part in the cut-off of a business year (version 4).

A loan ends a year as it stands on the last day, with the interest up to midnight. When that state changes
afterwards, the difference counts for that year, and the product's general allowance is calculated again.

*Source*: docs/internals/loan-history.md#the-end-of-a-year.
"""

from typing import Final

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.product_records import Product, ledger_key, list_bands
from protocol.contracts.lending.records import ID, State, Total
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.year_positions import compute_accrued, restate_position
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.years import find_year, get_calendar
from protocol.finance.provisioning import compute_top_up
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View

YEAR_TOTALS: Final = Table(
    ID,
    86,
    "year_total",
    (uint_key("product", 16), uint_key("year", 16)),
    Total,
    doc="The sums of a product at the end of a year. Late entries update its classes and its floor.",
)


class ReturnedInterest(Record):
    """Interest that guarantors had paid or that was waived by a year's end, and that a later replay undid."""

    amount: Amount


RETURNED_INTEREST: Final = Table(
    ID, 151, "returned_interest", (uint_key("year", 16), uint_key("loan", 32)), ReturnedInterest
)


class Loading(Record):
    """When an imported loan entered the ledger, which may be a year later than its cut-over."""

    day: Uint32


LOADINGS: Final = Table(ID, 159, "loading", (uint_key("loan", 32),), Loading)


def note_loading(ctx: Context, number: int) -> None:
    """Record that a running loan is imported today."""
    if LendingRules.of(ctx).year_end_figures:
        LOADINGS.put(ctx.view, LOADINGS.key(number), Loading(ctx.environment.day))


def _is_loaded_after(view: View, number: int, day: int) -> bool:
    loading = LOADINGS.get(view, LOADINGS.key(number))
    return loading is not None and loading.day > day


def list_last_days(ctx: Context, asset: int, day: int) -> list[int]:
    """List the last days of the years that have ended since a day and are still open."""
    calendar = get_calendar(ctx.view)
    ended = [calendar.compute_last_day(year) for year in range(calendar.compute_year(day), find_year(ctx))]
    return [last_day for last_day in ended if cut_off.list_years(ctx, asset, last_day)]


def plan_visit(ctx: Context, state: State) -> None:
    """Have the daily job book the penalties of an overdue loan on the year's last day."""
    if state.unpaid_rows:
        last_day = get_calendar(ctx.view).compute_last_day(find_year(ctx))
        if ctx.environment.day < last_day:
            state.next_day = min(state.next_day, last_day)


def note_total(ctx: Context, number: int, product: Product, total: Total, last_day: int) -> None:
    """Store the sums with which a product ends a year, and count the floor that its classes ask for."""
    floor = compute_top_up(
        total.class_principal, sum(total.class_allowance), list_bands(product), product.floor_bp
    )
    for account_class, sign in ((Chart.PROVISIONS, 1), (Chart.LOSS_ALLOWANCE, -1)):
        _note(
            ctx, last_day, ledger_key(account_class, product, number), sign * (floor - total.floor_allowance)
        )
    key = YEAR_TOTALS.key(number, get_calendar(ctx.view).compute_year(last_day))
    YEAR_TOTALS.put(ctx.view, key, replace(total, floor_allowance=floor))


def note_change(ctx: Context, number: int, old: State, book: Book, payer: bytes = b"") -> None:
    """Count for a year that a loan ends it as in a book of its last day, and not in the old state.

    Args:
        payer: the account that has paid the difference, if there is one.
    """
    product, last_day = book.product, book.state.as_of
    restate_position(ctx.view, number, book)
    before, after = (_list_balances(product, state, last_day) for state in (old, book.state))
    total = YEAR_TOTALS.get(
        ctx.view, YEAR_TOTALS.key(book.loan.product, get_calendar(ctx.view).compute_year(last_day))
    )
    if book.is_taken_over and (total is None or _is_loaded_after(ctx.view, number, last_day)):
        # The loan was imported after the year's end, and that year keeps the allowance of the old books.
        total, after = None, after | {one: before[one] for one in (Chart.LOSS_ALLOWANCE, Chart.PROVISIONS)}
    for account_class, debit in after.items():
        _note(
            ctx,
            last_day,
            ledger_key(account_class, product, book.loan.product),
            debit - before[account_class],
            number,
        )
    _note(ctx, last_day, payer, sum(before.values()) - sum(after.values()))
    if total is not None:
        principal, allowance = list(total.class_principal), list(total.class_allowance)
        for state, sign in ((book.state, 1), (old, -1)):
            principal[state.loan_class] = max(principal[state.loan_class] + sign * state.principal_out, 0)
            allowance[state.loan_class] = max(allowance[state.loan_class] + sign * state.allowance, 0)
        total = replace(total, class_principal=tuple(principal), class_allowance=tuple(allowance))
        note_total(ctx, book.loan.product, product, total, last_day)


def note_returned_interest(ctx: Context, number: int, asset: int, day: int, amount: int) -> None:
    """Record the part of a loan's cut-off that is not the borrower's patronage, for an event of a day."""
    for last_day in list_last_days(ctx, asset, day) if amount else ():
        key = RETURNED_INTEREST.key(get_calendar(ctx.view).compute_year(last_day), number)
        row = RETURNED_INTEREST.get(ctx.view, key)
        RETURNED_INTEREST.put(ctx.view, key, ReturnedInterest(amount + (row.amount if row else 0)))


def note_penalties(ctx: Context, number: int, book: Book, amount: int) -> None:
    """Count penalties that are booked today for the year of a book's day."""
    for account_class, debit in ((Chart.PENALTIES_RECEIVABLE, amount), (Chart.PENALTY_INCOME, -amount)):
        cut_off.note(
            ctx, book.state.as_of, ledger_key(account_class, book.product, book.loan.product), debit, number
        )


def _list_balances(product: Product, state: State, last_day: int) -> dict[int, int]:
    """Return what a state contributes to each class at the end of a year, as debits less credits."""
    accrued = compute_accrued(product, state, last_day + 1)
    return {
        Chart.LOANS: state.principal_out,
        Chart.ESCROW: -state.advance,
        Chart.INTEREST_RECEIVABLE: accrued,
        Chart.INTEREST_INCOME: -accrued - state.interest_paid,
        Chart.PENALTIES_RECEIVABLE: state.penalty_booked,
        Chart.PENALTY_INCOME: -state.penalty_booked - state.penalty_paid,
        Chart.UNEARNED_FEES: -state.fee_left,
        Chart.FEE_INCOME: state.fee_left,
        Chart.LOSS_ALLOWANCE: -state.allowance,
        Chart.PROVISIONS: state.allowance,
    }


def _note(ctx: Context, last_day: int, account: bytes, debit: int, loan: int = 0) -> None:
    cut_off.note_for_year(ctx, get_calendar(ctx.view).compute_year(last_day), account, debit, loan)
