"""Find the headings of a table, and its columns by them or by the names that somebody has given them."""

import re
import unicodedata
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import lru_cache
from typing import Final, NamedTuple, TypeAlias

from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import quote
from node.common.spreadsheets.dates import read_day
from node.common.spreadsheets.numbers import is_number
from node.common.spreadsheets.sheets import Cell, Row, Unreadable, get_cell, read_cell, show

HEAD_ROWS_MAX: Final = 60
"""The headings must be among so many rows that hold something."""
BRACKETS: Final = re.compile(r"[(\[（【]([^)\]）】]*)[)\]）】]")

Ranks: TypeAlias = tuple[tuple[str, ...], ...]
"""The folded headings of a column, the most telling ones first."""

_CURRENCY: Final = r"(?!FEE|TAX|VAT|FCY|LCY|NET|PAY|DUE|YTD|BAL)([A-Z]{3}|(?i:[KTU]shs?|kes|rmb))\.?"
_BESIDE: Final = re.compile(rf" (?:(?i:in) )?{_CURRENCY}$|^{_CURRENCY} ")
_LONGEST_HEADING: Final = 100


class Heading(NamedTuple):
    """A heading, taken apart.

    Args:
        name: folded, without what stands in brackets.
        bare: that name without the code of a currency beside it, as in "Amount KES".
        units: what stands in brackets.
        code: the word that `bare` leaves out.
    """

    name: str
    bare: str
    units: tuple[str, ...]
    code: str


class Head(NamedTuple):
    """The headings of a table. Its title ends before the row at `top`, and its data begins at `first`."""

    top: int
    first: int
    cells: Row


NO_HEAD: Final = Head(0, 0, [])


@lru_cache(maxsize=4_096)
def fold(text: str) -> str:
    """Return the letters and digits of a text, in lower case and without accents."""
    return re.sub(r"[^\w%]|_", "", unicodedata.normalize("NFKD", text).casefold().replace("#", "no"))


def fold_label(cell: Cell) -> str:
    """Return what counts of a heading or a label: neither brackets, nor the mark of a comment line."""
    return fold(BRACKETS.sub("", read_cell(cell)[:_LONGEST_HEADING]).lstrip("#"))


def split_heading(cell: Cell) -> Heading:
    """Take a heading apart."""
    text = unicodedata.normalize("NFKC", read_cell(cell)[:_LONGEST_HEADING])
    units = tuple(unit.strip(" +-") for unit in BRACKETS.findall(text))
    beside = _BESIDE.search(text)
    code = beside[1] or beside[2] if beside else ""
    return Heading(fold_label(text), fold_label(_BESIDE.sub("", text, 1)), units, code)


def walk_heads(rows: Sequence[Row], is_known: Callable[[str], bool]) -> Iterator[Head]:
    """Yield what may be the headings, from the top: each row, and before it its union with the next row."""
    rows = rows[:HEAD_ROWS_MAX]
    for at, row in enumerate(rows):
        if at + 1 < len(rows) and (joined := _join(row, rows[at + 1], is_known)):
            yield Head(at, at + 2, joined)
        yield Head(at, at + 1, row)


def find_head(
    rows: Sequence[Row], is_known: Callable[[str], bool], fits: Callable[[Row], bool]
) -> Head | None:
    """Return the first headings that fit. A row that fits by itself is never joined to the title above it."""
    for head in walk_heads(rows, is_known):
        if fits(head.cells) and (head.first == head.top + 1 or not fits(rows[head.first - 1])):
            return head
    return None


def _join(upper: Row, lower: Row, is_known: Callable[[str], bool]) -> Row | None:
    """Return two rows of headings as one; None if the lower one is data, or the upper one a title."""
    has_gap = any(cell is not None and get_cell(upper, at) is None for at, cell in enumerate(lower))
    if count_filled(upper) < 2 or not has_gap or not is_text(lower):
        return None
    joined: Row = []
    over, gained, kept, surplus = "", 0, 0, 0
    for at in range(max(len(upper), len(lower))):
        own, under = (show(get_cell(row, at))[:_LONGEST_HEADING] for row in (upper, lower))
        over = own or (over if under else "")
        both = (f"{over} {under}".strip(), f"{under} {over}".strip())
        known = next((one for one in (*both, under) if one and is_known(one)), "")
        gained += bool(known and under)
        kept += known not in ("", under)
        surplus += bool(known) - bool(own and is_known(own))
        joined.append(known or both[0] or None)
    return joined if gained and kept and surplus >= 0 else None


def is_text(row: Row) -> bool:
    """Return whether a row has neither a number nor a date."""
    return not any(cell is not None and (is_number(cell) or read_day(cell, 2000)) for cell in row)


def count_filled(row: Row) -> int:
    """Count the cells of a row that hold something."""
    return len(row) - row.count(None)


def find_column(names: Sequence[str], ranks: Ranks) -> int | None:
    """Return the column with the most telling heading.

    Raises:
        Unreadable: two are equally telling.
    """
    for rank in ranks:
        columns = [at for at, name in enumerate(names) if name in rank]
        if len(columns) > 1:
            text = _(
                "the columns {one} and {other} mean the same; rename the one that is not meant",
                one=repr(names[columns[0]]),
                other=repr(names[columns[1]]),
            )
            raise Unreadable("file.columns", text)
        if columns:
            return columns[0]
    return None


def name_columns(
    given: Sequence[str], known: Collection[str], repeatable: Collection[str]
) -> dict[str, list[int]]:
    """Return the columns of each name, where somebody has named them from the left. `skip` names none.

    Raises:
        Unreadable: a name is unknown, or may stand only once.
    """
    columns: dict[str, list[int]] = {}
    for column, name in enumerate(one.strip().lower() or "skip" for one in given):
        if name == "skip":
            continue
        if name not in known or (name in columns and name not in repeatable):
            text = _(
                "--columns cannot have {name} here. It takes {names}; only {repeatable} may be repeated",
                name=quote(name),
                names=", ".join([*known, "skip"]),
                repeatable=", ".join([*repeatable, "skip"]),
            )
            raise Unreadable("file.columns", text)
        columns.setdefault(name, []).append(column)
    return columns
