"""Read the amounts of a table, whose cells together tell which mark stands for the decimals."""

from collections import Counter
from collections.abc import Iterable, Iterator
from itertools import islice
from typing import Final

from node.common.i18n.message import Message, _
from node.common.spreadsheets.cell_refs import quote
from node.common.spreadsheets.numbers import Written, is_damaged, split_cell
from node.common.spreadsheets.sheets import Cell, read_cell

_DECIDING_CELLS: Final = 1_000
"""Most of the first cells that prove a decimal mark decide which of two is the mistake."""


def walk_marks(numbers: Iterable[tuple[Cell, Written | None]]) -> Iterator[tuple[str, Cell]]:
    """Yield the texts whose number proves a decimal mark, each after that mark."""
    return (
        (number.mark, cell) for cell, number in numbers if isinstance(cell, str) and number and number.mark
    )


class Amounts:
    """The amounts of some columns.

    Args:
        is_comma_grouping: whether 1,200 has thousands if no other amount proves a decimal mark.

    Attributes:
        signs: the codes and signs of currencies that stood beside the amounts that have been read.
    """

    def __init__(self, cells: Iterable[Cell], *, is_comma_grouping: bool) -> None:
        numbers = ((cell, split_cell(cell)) for cell in cells if isinstance(cell, str))
        marks = Counter(mark for mark, __ in islice(walk_marks(numbers), _DECIDING_CELLS))
        self._mark = max(marks, key=marks.__getitem__, default="")
        self._is_comma_grouping = is_comma_grouping
        self.signs: set[str] = set()

    def read(self, cell: Cell) -> Written | Message:
        """Return the number in a filled cell with its decimal mark, or why it cannot be read."""
        number = split_cell(cell)
        if number is None and is_damaged(cell):
            why = _(
                "{text} is an error, a formula without a result, or shown with an exponent; save it as a "
                "number"
            )
        elif number is None:
            why = _("{text} is not an amount")
        elif isinstance(cell, str) and number.mark and number.mark != (self._mark or number.mark):
            why = _("{text} has another decimal mark than the other amounts; write them all alike")
        elif number.is_open and not self._mark and not (self._is_comma_grouping and "," in number.digits):
            why = _("{text} has a mark for thousands or a decimal mark; save the amounts with two decimals")
        else:
            if number.currency:
                self.signs.add(number.currency)
            return number if number.mark else number._replace(mark=self._mark or ".")
        return why(text=quote(read_cell(cell)))
