"""Find the period that the title rows of a table state."""

import re
from datetime import date, timedelta
from typing import Final

from node.client.statements.checks import Refusal
from node.client.statements.headings import PIVOT_YEAR, Layout, name_row
from node.client.statements.table_rows import Line
from node.common.i18n.message import _
from node.common.spreadsheets.dates import CERTAIN, DAY_FIRST, MONTH_FIRST, find_days
from node.common.spreadsheets.sheets import Sheet, read_cell

_LABEL: Final = re.compile(
    r"(?i)(?:^\W*|\t)(?:statement |time |transaction |查询|交易|账单)?"
    r"(?:(?:(?:for the )?period|date range|from|to|start date|end date)\b|起始|起止|终止|开始|结束|期间)"
)
_MIDNIGHT: Final = re.compile(r" 00:00(?::00)?\W*$")


def find_period(
    sheet: Sheet, layout: Layout, lines: list[Line], order: str | None
) -> tuple[date | None, date | None]:
    """Return the first and the last day, if two days are stated, are clear, and enclose all lines.

    Args:
        order: of day and month in the table's own dates, if they have one.

    Raises:
        Refusal: an entry of M-Pesa lies outside them.
    """
    titles = ("\t".join(map(read_cell, row)).strip()[:300] for row in sheet.rows[: layout.top])
    text = " ".join(title[found.start() :] for title in titles if (found := _LABEL.search(title)))
    stated = [days for __, days in find_days(text, PIVOT_YEAR)]
    if len(stated) != 2:
        return None, None
    periods = set()
    for one in [DAY_FIRST] if layout.format == "mpesa" else [order] if order else [DAY_FIRST, MONTH_FIRST]:
        first, last = (days.get(CERTAIN) or days.get(one) for days in stated)
        if first and last and layout.format == "mpesa":
            _check_inside(sheet, lines, first, last)
            return first, last
        if first and last and first <= last and all(first <= line.day <= last for line in lines):
            is_excluded = _MIDNIGHT.search(text) and first < last and all(line.day < last for line in lines)
            periods.add((first, last - timedelta(1) if is_excluded else last))
    return periods.pop() if len(periods) == 1 else (None, None)


def _check_inside(sheet: Sheet, lines: list[Line], first: date, last: date) -> None:
    """Notice dates whose day and month a spreadsheet has swapped, since it leaves the period's text alone."""
    for line in lines:
        # A payment that was begun just before midnight is completed on the next day.
        if line.day < first or (line.day - last).days > 1:
            text = _(
                "{day} is outside the period of the statement, so a spreadsheet may have swapped day and "
                "month. Use the file as it was downloaded.",
                day=line.day.isoformat(),
            )
            raise Refusal("dates", name_row(sheet, line.at), text)
