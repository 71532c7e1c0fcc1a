"""Read the days and amounts of a table. The whole table decides the order of a date and the decimal mark."""

import re
from collections.abc import Iterable
from datetime import date
from decimal import Decimal
from typing import Final

from node.client.statements.checks import DECIMALS_MAX, DIGITS_MAX, Refusal, parse_decimal, quote
from node.client.statements.headings import MONEY, Layout, name_row, read_cell_day
from node.common.i18n.message import Message, _
from node.common.spreadsheets import amounts
from node.common.spreadsheets.dates import CERTAIN, DAY_FIRST, MONTH_FIRST
from node.common.spreadsheets.sheets import Cell, Sheet, get_cell, read_cell

_TIME: Final = re.compile(r"(?i)(?<![0-9:])([0-9]{1,2}):([0-9]{2})(?::([0-9]{2}))?(?: ?([ap])m)?")


class Days:
    """The days in one column.

    Raises:
        Refusal: the order of day and month is not clear.
    """

    def __init__(self, sheet: Sheet, layout: Layout, order: str | None) -> None:
        self._sheet = sheet
        known: dict[Cell, dict[str, date]] = {}
        self._readings: list[dict[str, date]] = [{}] * layout.first
        cells = [get_cell(row, layout.columns["day"]) for row in sheet.rows[layout.first :]]
        for cell in cells:
            key = _TIME.sub("0:00", cell) if isinstance(cell, str) else cell
            if key not in known:
                known[key] = read_cell_day(sheet, key)
            self._readings.append(known[key])
        self._check_conversion([cell for cell in cells if isinstance(cell, date)])
        self._order = order or self._find_order(layout.format == "mpesa")

    @property
    def order(self) -> str | None:
        """Return the order of day and month, or None if no date of the column depends on it."""
        return self._order if any(one and CERTAIN not in one for one in self._readings) else None

    def get(self, at: int) -> date | None:
        """Return the day of a row, or None if it has none."""
        reading = self._readings[at]
        day = reading.get(CERTAIN) or reading.get(self._order)
        if reading and not day:
            text = _(
                "This date does not have day and month in the order {order}, which the other dates have or "
                "--dates gives.",
                order=self._order,
            )
            raise Refusal("dates", name_row(self._sheet, at), text)
        return day

    def _find_order(self, is_day_first: bool) -> str:
        for reading in self._readings:
            if len(reading) == 1 and CERTAIN not in reading:
                return next(iter(reading))
        for at, reading in enumerate(self._readings):
            if not is_day_first and len(set(reading.values())) > 1:
                text = _(
                    "This date can be {one} or {other}, and no other date decides it. Give --dates dmy if "
                    "the day comes first, or --dates mdy if the month does.",
                    one=reading[DAY_FIRST].isoformat(),
                    other=reading[MONTH_FIRST].isoformat(),
                )
                raise Refusal("dates", name_row(self._sheet, at), text)
        return DAY_FIRST

    def _check_conversion(self, converted: list[date]) -> None:
        """Refuse a column in which a spreadsheet has converted only the dates that fit its own order."""
        if any(day.day > 12 for day in converted) or all(day.day == day.month for day in converted):
            return
        for at, reading in enumerate(self._readings):
            if len(reading) == 1 and CERTAIN not in reading:
                text = _(
                    "This date is text while others are date cells, so a spreadsheet may have swapped their "
                    "day and month. Use the file as the bank gave it."
                )
                raise Refusal("dates", name_row(self._sheet, at), text)


def read_time(cells: Iterable[Cell]) -> int | None:
    """Return the first time of day in some cells, in seconds."""
    for cell in cells:
        if isinstance(cell, str) and (found := _TIME.search(cell)):
            hour = int(found[1]) % 12 + 12 * (found[4].lower() == "p") if found[4] else int(found[1])
            return hour * 3600 + int(found[2]) * 60 + int(found[3] or 0)
    return None


class Amounts:
    """The amounts of a statement, as decimals.

    Attributes:
        signs: the codes and signs of currencies that stood beside the amounts that have been read.
    """

    def __init__(self, sheet: Sheet, layout: Layout) -> None:
        columns = [layout.columns[name] for name in MONEY if name in layout.columns]
        cells = (get_cell(row, column) for row in sheet.rows[layout.first :] for column in columns)
        # Where commas separate the fields, a comma before three digits is not a decimal mark.
        self._amounts = amounts.Amounts(cells, is_comma_grouping=sheet.separator == ",")
        self._sheet, self.signs = sheet, self._amounts.signs

    def read(self, cell: Cell, at: int) -> Decimal | None:
        """Return the amount in a cell of a row, or None if the cell is empty. One marked DR is negative.

        Raises:
            Refusal: it is no amount, or could be two different ones.
        """
        if not read_cell(cell):
            return None
        if isinstance(number := self._amounts.read(cell), Message):
            raise Refusal("damaged", name_row(self._sheet, at), _("{reason}.", reason=number))
        whole, __, fraction = number.digits.partition(number.mark)
        digits = re.sub("[^0-9]", "", whole) + (f".{fraction}" if fraction else "")
        if (amount := parse_decimal(f"{Decimal(f'0{digits}e{number.scale}'):f}")) is None:
            text = _(
                "{text} has more than {digits} digits or {decimals} decimals, and amounts are never rounded.",
                text=quote(read_cell(cell)),
                digits=DIGITS_MAX,
                decimals=DECIMALS_MAX,
            )
            raise Refusal("damaged", name_row(self._sheet, at), text)
        # The shared reader takes a credit as negative, but on a statement a credit is money in.
        return -amount if number.is_negative != number.has_side else amount
