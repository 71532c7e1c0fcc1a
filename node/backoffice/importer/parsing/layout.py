"""Find the tables on a sheet: their headings, and the day and unit that the rows above them name."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from typing import Final

from node.backoffice.importer.parsing.synonyms import Vocabulary
from node.common.spreadsheets.dates import find_days
from node.common.spreadsheets.headings import HEAD_ROWS_MAX, Head, count_filled, is_text, walk_heads
from node.common.spreadsheets.numbers import is_number
from node.common.spreadsheets.sheets import Row, Sheet, show

_TITLE_NUMBERS: Final = 20
"""More rows with numbers than so many are a table, and no title."""
_OTHER_DAY: Final = re.compile(
    r"print|export|generat|creat|\brun\b|prepar|found|regist(?:ered|ration)|since|\best\b|updat|saved|download|"
    r"制表|打印|导出|成立"
)
"""Before a date that says when a report was made, not of which day it is."""
_AS_OF: Final = re.compile(r"(?:as (?:at|of|on)|截至|截止)\W*$")
_SCALES: Final = ((r"万元", 4), (r"千元|['’]000|\b000s|in thousands", 3), (r"[(（:：] ?元", 0))


@dataclass(frozen=True, slots=True)
class Layout:
    """Where a table stands on its sheet; positions count the rows that hold something.

    Args:
        headings: by column; empty where there is none.
        top: position of the first row above the headings, which may be a title.
        heading: position of the first row of headings.
        body: positions of the rows below them.
    """

    sheet: Sheet
    headings: tuple[str, ...]
    top: int
    heading: int
    body: range

    @property
    def title(self) -> list[str]:
        """Return the rows above the headings as text."""
        return [" ".join(filter(None, map(show, row))) for row in self.sheet.rows[self.top : self.heading]]

    def list_days(self, this_year: int) -> set[date]:
        """Return the day of which the table says that it is; two if its date can be read in two ways."""
        for lines in (self.title, [self.sheet.name]):
            dates = [
                (before, set(days.values())) for line in lines for before, days in find_days(line, this_year)
            ]
            said = [days for before, days in dates if _AS_OF.search(before)]
            if named := said or [days for before, days in dates if not _OTHER_DAY.search(before)]:
                return max(named, key=max)
        return set()


def find_scale(text: str) -> int | None:
    """Return the power of ten of a unit that a text names, such as 4 for 万元."""
    return next((scale for words, scale in _SCALES if re.search(words, text)), None)


def find_layouts(sheet: Sheet, vocabulary: Vocabulary) -> Iterator[Layout]:
    """Yield the tables of a sheet, from top to bottom; none if it has neither known headings nor amounts."""
    top, rows = 0, sheet.rows
    head = _choose_head(_cut_beginning(rows), vocabulary)
    while head:
        headings = _get_texts(head.cells)
        later = (at for at in range(head.first, len(rows)) if _begins_table(sheet, at, headings, vocabulary))
        following = next(later, None)
        end = len(rows) if following is None else following
        while following is not None and end > head.first and count_filled(rows[end - 1]) == 1:
            end -= 1
        yield Layout(sheet, headings, top, head.top, range(head.first, end))
        top, head = end, None if following is None else Head(following, following + 1, rows[following])


def _begins_table(sheet: Sheet, at: int, headings: tuple[str, ...], vocabulary: Vocabulary) -> bool:
    """Return whether the headings of another table stand at this position, after a gap or a title."""
    rows = sheet.rows
    if sheet.numbers[at] == sheet.numbers[at - 1] + 1 and any(rows[at - 1][:-1]):
        return False
    if any(map(is_number, rows[at])):
        return False
    known = _count_known(rows[at], vocabulary)
    return known > 1 and known * 2 >= count_filled(rows[at]) and _get_texts(rows[at]) != headings


def _cut_beginning(rows: list[Row]) -> list[Row]:
    """Return the rows that can hold the headings of the first table, and not those of a later one."""
    rows = rows[:HEAD_ROWS_MAX]
    numeric = [at for at, row in enumerate(rows) if any(map(is_number, row))]
    return rows[: numeric[_TITLE_NUMBERS]] if len(numeric) > _TITLE_NUMBERS else rows


def _choose_head(rows: list[Row], vocabulary: Vocabulary) -> Head | None:
    """Return the headings of which most are known, since no column is required of every table."""
    best, most = None, 0
    for head in walk_heads(rows, vocabulary.is_heading):
        row, below = rows[head.top], rows[head.top + 1 :]
        known, filled = _count_known(head.cells, vocabulary), count_filled(row)
        if filled < 2 or (any(map(is_number, row)) and _count_known(row, vocabulary) < 3):
            continue
        is_narrow = filled * 2 <= max(map(count_filled, below), default=0)
        is_title = bool(below) and count_filled(below[0]) > filled and is_text(below[0])
        if known > most and (known > 1 or head.first > head.top + 1 or not (is_narrow or is_title)):
            best, most = head, known
    return best or _find_unknown_head(rows)


def _find_unknown_head(rows: list[Row]) -> Head | None:
    """Return the row of text above the first amounts; a table may also have no headings."""
    filled = list(map(count_filled, rows))
    for at, row in enumerate(rows):
        if filled[at] > 1 and filled[at] * 2 > max(filled) and any(map(is_number, row)):
            above = [one for one in range(at) if filled[one] * 2 > filled[at] and is_text(rows[one])]
            widest = max(reversed(above), key=filled.__getitem__, default=None)
            return Head(at, at, []) if widest is None else Head(widest, widest + 1, rows[widest])
    return None


def _get_texts(row: Row) -> tuple[str, ...]:
    return tuple(show(cell)[:200] for cell in row)


def _count_known(row: Row, vocabulary: Vocabulary) -> int:
    return sum(map(vocabulary.is_heading, filter(None, _get_texts(row))))
