"""Recognise the rows of totals in a table, by their label or by their sum."""

from collections.abc import Sequence
from typing import Final

from node.common.spreadsheets.headings import fold_label
from node.common.spreadsheets.numbers import compute_units, split_cell
from node.common.spreadsheets.sheets import Cell, Row, get_cell

TOTAL_LABELS: Final = (
    "total", "totals", "grandtotal", "subtotal", "pagetotal", "sum", "合计", "总计", "小计", "本页合计",
)  # fmt: skip
"""Folded."""
_EXACT_DECIMALS: Final = 20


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
