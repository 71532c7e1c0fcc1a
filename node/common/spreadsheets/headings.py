"""Find the columns of a table by its headings, or by the names that somebody has given them."""

import re
import unicodedata
from collections.abc import Collection, Sequence
from functools import lru_cache
from typing import Final, NamedTuple, TypeAlias

from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import quote
from node.common.spreadsheets.sheets import Cell, Unreadable, read_cell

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
