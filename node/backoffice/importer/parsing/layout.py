"""Find the tables on a sheet: their headings, and the day and unit that the rows above them name."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from typing import Final

from node.backoffice.importer.parsing.synonyms import Vocabulary
from node.common.spreadsheets.dates import find_days, read_day
from node.common.spreadsheets.numbers import is_number
from node.common.spreadsheets.sheets import Row, Sheet, get_cell, show

HEAD_ROWS: Final = 30
"""The headings stand among so many first rows."""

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
    found = _find_headings(rows[:HEAD_ROWS], vocabulary)
    while found:
        heading, height, headings = found
        first = top + heading + height
        later = ((at, _find_next(sheet, at, headings, vocabulary)) for at in range(first, len(rows)))
        end, found = next((one for one in later if one[1]), (len(rows), None))
        title = end
        while found and title > first and _count_filled(rows[title - 1]) == 1:
            title -= 1
        yield Layout(sheet, headings, top, top + heading, range(first, title))
        top, found = title, found and (end - title, *found[1:])


def _find_next(
    sheet: Sheet, at: int, headings: tuple[str, ...], vocabulary: Vocabulary
) -> tuple[int, int, tuple[str, ...]] | None:
    """Return the headings of another table, if they stand at this position after a gap or a title."""
    rows = sheet.rows
    if sheet.numbers[at] == sheet.numbers[at - 1] + 1 and any(rows[at - 1][:-1]):
        return None
    if any(map(is_number, rows[at])):
        return None
    texts = _get_texts(rows[at])
    known = _count_known(texts, vocabulary)
    is_new = known > 1 and known * 2 >= _count_filled(rows[at]) and texts != headings
    return (0, 1, texts) if is_new else None


def _find_headings(rows: list[Row], vocabulary: Vocabulary) -> tuple[int, int, tuple[str, ...]] | None:
    """Return position, number of rows and texts of the headings."""
    best, most = None, 0
    for at, row in enumerate(rows):
        texts, below = _get_texts(row), rows[at + 1 :]
        known = _count_known(texts, vocabulary)
        is_narrow = _count_filled(row) * 2 <= max(map(_count_filled, below), default=0)
        is_title = bool(below) and _count_filled(below[0]) > _count_filled(row) and _is_text(below[0])
        if _count_filled(row) < 2 or (known < 3 and any(map(is_number, row))):
            continue
        if known > most and (known > 1 or not (is_narrow or is_title)):
            best, most = (at, 1, texts), known
        if below and (joined := _join(row, below[0], vocabulary)) and _count_known(joined, vocabulary) > most:
            best, most = (at, 2, joined), _count_known(joined, vocabulary)
    return best or _find_unknown_headings(rows)


def _find_unknown_headings(rows: list[Row]) -> tuple[int, int, tuple[str, ...]] | None:
    """Return the row of text above the first amounts; a table may also have no headings."""
    filled = list(map(_count_filled, rows))
    for at, row in enumerate(rows):
        if filled[at] > 1 and filled[at] * 2 > max(filled) and any(map(is_number, row)):
            above = [one for one in range(at) if filled[one] * 2 > filled[at] and _is_text(rows[one])]
            widest = max(reversed(above), key=filled.__getitem__, default=None)
            return (at, 0, ()) if widest is None else (widest, 1, _get_texts(rows[widest]))
    return None


def _join(upper: Row, lower: Row, vocabulary: Vocabulary) -> tuple[str, ...] | None:
    """Return two rows of headings as one; None if the lower one is data, or the upper one a title."""
    has_gap = any(cell is not None and get_cell(upper, at) is None for at, cell in enumerate(lower))
    if not has_gap or not _is_text(lower):
        return None
    joined, over, gained, kept = [], "", 0, 0
    for at in range(max(len(upper), len(lower))):
        own, under = show(get_cell(upper, at)), show(get_cell(lower, at))
        over = own or (over if under else "")
        both = (f"{over} {under}".strip(), f"{under} {over}".strip())
        text = next((one for one in (*both, under) if vocabulary.find_meanings(one)), both[0])
        is_known = bool(vocabulary.find_meanings(text))
        gained += is_known and bool(under)
        kept += is_known and text != under
        joined.append(text)
    return tuple(joined) if gained and kept else None


def _get_texts(row: Row) -> tuple[str, ...]:
    return tuple(show(cell)[:200] for cell in row)


def _is_text(row: Row) -> bool:
    return not any(cell is not None and (is_number(cell) or read_day(cell, 2000)) for cell in row)


def _count_filled(row: Row) -> int:
    return len(row) - row.count(None)


def _count_known(texts: tuple[str, ...], vocabulary: Vocabulary) -> int:
    return sum(bool(text and vocabulary.find_meanings(text)) for text in texts)
