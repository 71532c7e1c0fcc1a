"""The schedule of a loan of old books: where its rows stand in the product's calendar, and what has arisen.

Old books say what each row asks for, and not how much of the next interest has arisen by the cut-over.
"""

from bisect import bisect_left
from functools import partial
from itertools import dropwhile, pairwise
from typing import Final

from protocol.contracts.lending.due_days import find_due_day
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.records import Instalment
from protocol.contracts.open_book import Day, OpeningError
from protocol.finance.day_count import ACCRUAL_UNIT, DayCount, count_parts
from protocol.finance.schedule import ROWS_MAX, Method, round_interest
from protocol.vm.context import fail
from protocol.vm.records import Record
from protocol.vm.values import Amount

DUE_DAYS_MAX: Final = 100 * 366
"""Days after the cut-over by which the last row is due."""


class OldRow(Record):
    """What a row of the old schedule still asks for: its amounts less what was paid on them."""

    due_day: Day
    principal: Amount
    interest: Amount


class OldSchedule:
    """Rows from the first that asks for something; the last one when only penalties are owed.

    Args:
        product: with the rate of the loan.
        start: day on which the loan was paid out.
        day: of the cut-over.

    Raises:
        CallFailed: ROW, when the due days do not ascend from the start.
    """

    def __init__(self, product: Product, start: int, rows: tuple[OldRow, ...], day: int) -> None:
        for before, due_day in pairwise([start - 1, *[row.due_day for row in rows], day + DUE_DAYS_MAX + 1]):
            if due_day <= before:
                fail(OpeningError.ROW, "opening.due_days", before, due_day)
        self._product, self._start, self._day = product, start, day
        self._rows = list(dropwhile(lambda row: not (row.principal or row.interest), rows)) or [rows[-1]]
        self.due_n = len([row for row in self._rows if row.due_day <= day])
        self.first_day = max(self._find_period_start(0), 1)  # 0 stands for rows that were made here
        self._next = next((n for n, row in enumerate(self._rows) if row.interest and n >= self.due_n), None)

    def list_rows(self) -> tuple[Instalment, ...]:
        """Return the rows as a loan keeps them; those ahead of the next interest carry what has arisen."""
        ahead = range(self.due_n, self._next or 0)
        deferred = {n: round_interest(self._compute_arisen(self._rows[n].due_day)) for n in ahead}
        return tuple(
            [
                Instalment.agreed(row.due_day, row.principal, row.interest, deferred.get(n, 0))
                for n, row in enumerate(self._rows)
            ]
        )

    def compute_undue(self) -> int:
        """Compute exactly the interest that had arisen by the cut-over and was not due."""
        undue = self._compute_arisen(self._day)
        if self._product.is_daily and 0 < self.due_n < len(self._rows):
            overdue = sum([row.principal for row in self._rows[: self.due_n]])
            last_due = self._rows[self.due_n - 1].due_day
            undue += overdue * self._product.rate_ppm * self._count_parts(last_due, self._day)
        return undue

    def _compute_arisen(self, day: int) -> int:
        """Compute exactly what has arisen by a day of the next interest that falls due."""
        if self._next is None:
            return 0
        product, row = self._product, self._rows[self._next]
        exact = row.interest * ACCRUAL_UNIT
        is_first = row.due_day <= find_due_day(product, self._start, product.grace_interest + 1)
        if is_first and product.grace_interest and product.method not in (Method.FLAT, Method.BULLET):
            return max(exact - self._compute_coming(day, self._next), 0)
        since = (
            self._start
            if is_first or product.method == Method.BULLET
            else self._find_period_start(self._next)
        )
        whole = self._count_parts(since, row.due_day)
        return exact * self._count_parts(since, day) // whole if whole else 0

    def _compute_coming(self, day: int, last: int) -> int:
        """Compute exactly what the principal of the rows earns from a day until one of them is due."""
        until = self._rows[last].due_day
        weights = [row.principal * self._count_parts(day, min(row.due_day, until)) for row in self._rows]
        return sum(weights) * self._product.rate_ppm

    def _count_parts(self, first_day: int, end_day: int) -> int:
        """Count the parts of a year between two days in which interest arises."""
        first_day = max(first_day, find_due_day(self._product, self._start, self._product.interest_free))
        return count_parts(min(first_day, end_day), end_day, DayCount(self._product.day_count))

    def _find_period_start(self, n: int) -> int:
        """Return the day on which the row before one fell due; the start for the first row of the loan."""
        due_day, of_row = self._rows[n].due_day, partial(find_due_day, self._product, self._start)
        if n:
            return self._rows[n - 1].due_day
        count = bisect_left(range(1, ROWS_MAX + 1), due_day, key=of_row)
        if not count or of_row(count + 1) == due_day:
            return of_row(count)
        return max(find_due_day(self._product, due_day, -1), self._start)
