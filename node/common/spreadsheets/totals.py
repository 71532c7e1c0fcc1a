"""Recognise the rows of totals in a table, by their label or by their sum, and check what they state."""

from collections.abc import Iterable, Sequence
from decimal import Decimal
from itertools import accumulate
from typing import Final, Generic, TypeVar

from node.common.spreadsheets.headings import fold_label
from node.common.spreadsheets.numbers import compute_units, split_cell
from node.common.spreadsheets.sheets import Cell, Row, get_cell

TOTAL_LABELS: Final = (
    "total", "totals", "grandtotal", "subtotal", "pagetotal", "sum", "合计", "总计", "小计", "本页合计",
)  # fmt: skip
"""Folded."""
_EXACT_DECIMALS: Final = 20

Amount = TypeVar("Amount", int, Decimal)


class Sums(Generic[Amount]):
    """The running sum of a column. A position counts the amounts above it.

    Args:
        sections: the positions at which a total may begin, beside the top and the previous total.
    """

    def __init__(self, zero: Amount, amounts: Iterable[Amount] = (), sections: Iterable[int] = ()) -> None:
        self._sums: list[Amount] = list(accumulate(amounts, initial=zero))
        self._starts: set[Amount] = {self._sums[at] for at in (0, *sections)}

    @property
    def end(self) -> int:
        """Return the position below the last amount."""
        return len(self._sums) - 1

    @property
    def whole(self) -> Amount:
        """Return the sum of all amounts."""
        return self._sums[-1]

    def add(self, amount: Amount) -> None:
        """Add an amount below the others."""
        self._sums.append(self.whole + amount)

    def compute_page(self, previous: int, at: int) -> Amount:
        """Compute the sum between two positions."""
        return self._sums[at] - self._sums[previous]

    def is_total(self, stated: Amount, previous: int, at: int) -> bool:
        """Return whether a figure is the sum since the previous total, the top, or the start of a section."""
        if stated in (self.compute_page(previous, at), self._sums[at]):
            return True
        return bool(stated) and self._sums[at] - stated in self._starts


def is_total_label(cell: Cell) -> bool:
    """Return whether a cell is a usual word for a total."""
    return isinstance(cell, str) and fold_label(cell) in TOTAL_LABELS


def is_sum(row: Row, others: Sequence[Row], column: int) -> bool:
    """Return whether a cell is the sum of those in other rows, whichever mark stands for the decimals."""
    numbers = [split_cell(get_cell(one, column)) for one in (row, *others)]
    for mark in ".,":
        total, *parts = (
            (one and compute_units(one, one.mark or mark, _EXACT_DECIMALS)) or 0 for one in numbers
        )
        if total and total == sum(parts):
            return True
    return False
