"""What the journal cannot tell of a loan at a year's end: its days overdue and its accrued interest.

A later reversal rewrites the instalments from which these follow, so they are recorded before the loan first
changes in the next year. Late entries correct the days until the year is closed, and never afterwards.

*Source*: docs/internals/ledger.md#lending.
"""

from typing import Annotated, Final

from protocol.contracts.lending.book import Book
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.records import ID, State
from protocol.contracts.treasury.years import get_calendar
from protocol.finance.day_count import ACCRUAL_UNIT, DayCount, position
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View


class YearPosition(Record):
    """A loan at the end of a business year. One that has not changed since has no record."""

    days_overdue: Annotated[Uint32, "0 within the grace"]
    interest: Annotated[Amount, "in class 1120, without the cut-off"]
    is_rescheduled: bool


YEAR_POSITIONS: Final = Table(
    ID, 150, "year_position", (uint_key("year", 16), uint_key("loan", 32)), YearPosition
)


def compute_accrued(product: Product, state: State, day: int) -> int:
    """Compute a loan's part of class 1120 at the start of a day, as its product accrues it."""
    convention = DayCount(product.day_count)
    parts = position(day, convention) - position(state.as_of, convention)
    return (state.accrued + state.earning_slope * parts) // ACCRUAL_UNIT


def restate_position(view: View, number: int, book: Book) -> None:
    """Correct a loan's days overdue by its book of the last day of an open year."""
    key = YEAR_POSITIONS.key(get_calendar(view).compute_year(book.state.as_of), number)
    row = YEAR_POSITIONS.get(view, key)
    if row is not None and row.days_overdue != book.days_late():
        YEAR_POSITIONS.put(view, key, replace(row, days_overdue=book.days_late()))
