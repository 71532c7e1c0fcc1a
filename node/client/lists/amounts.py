"""Read a column of amounts, whose cells together tell which mark stands for the decimals."""

from collections import Counter
from collections.abc import Iterable

from node.client.transactions import Asset
from node.common.i18n.message import Message, _
from node.common.spreadsheets import numbers
from node.common.spreadsheets.cell_refs import printable
from node.common.spreadsheets.sheets import Cell, show
from protocol.params import AMOUNT_MAX


class Amounts:
    """The amounts of one column.

    Args:
        separator: of a text file; empty for a workbook.
    """

    def __init__(self, cells: Iterable[Cell], asset: Asset, separator: str) -> None:
        self._asset = asset
        written = (numbers.split_number(cell.strip()) for cell in cells if isinstance(cell, str))
        marks = Counter(one.mark for one in written if one and one.mark)
        self._mark = max(marks, key=marks.__getitem__, default="")
        self._reads_comma_as_thousands = separator != ";" and asset.decimals < 3

    def read(self, cell: Cell) -> int | Message:
        """Return a cell in minor units, or why it is no amount that can be paid."""
        text = repr(printable(show(cell)[:40]))
        if cell is None:
            return _("the amount is missing")
        if numbers.is_damaged(cell):
            return _(
                "{text} is an error, a formula without a result, or shown with an exponent; save it as a "
                "number",
                text=text,
            )
        if isinstance(cell, int | float):
            units: int | Message | None = numbers.convert_float(cell, self._asset.decimals)
        elif written := isinstance(cell, str) and numbers.split_number(cell.strip()):
            units = self._convert(written, text)
        else:
            return _("{text} is not an amount", text=text)
        if units is None:
            return _(
                "{text} has more than the {decimals} decimals of the currency",
                text=text,
                decimals=self._asset.decimals,
            )
        if isinstance(units, int) and not 0 < units <= AMOUNT_MAX:
            return _("{text} cannot be paid: an amount must be above zero, and fit the books", text=text)
        return units

    def _convert(self, written: numbers.Written, text: str) -> int | Message | None:
        if not numbers.fits_currency(written.currency, self._asset.symbol):
            return _("{text} is not in {currency}", text=text, currency=self._asset.symbol)
        is_plain_thousands = "," in written.digits and self._reads_comma_as_thousands
        is_unclear = written.is_open and not self._mark and not is_plain_thousands
        if is_unclear or written.mark not in ("", self._mark):
            return _(
                "the decimal mark of {text} is unclear; write all amounts alike, such as 1234.50", text=text
            )
        return numbers.compute_units(written, self._mark, self._asset.decimals)
