"""Name a place in a file for people."""

import unicodedata
from collections.abc import Sequence
from typing import Final, NamedTuple

from node.common.i18n.message import Message, _, join_messages

_LISTED: Final = 8
"""Cells or rows that a line for people names."""
_SHOWN_CHARACTERS: Final = 40


class CellRef(NamedTuple):
    """A location in a source file; rows count from 1, and only a workbook has sheets."""

    file: str = ""
    sheet: str = ""
    cells: tuple[str, ...] = ()
    rows: tuple[int, ...] = ()

    def describe(self) -> Message:
        """Return the place for people."""
        parts: list[str] = [printable(part) for part in (self.file, self.sheet) if part]
        if self.cells:
            parts.append(list_some(self.cells))
        elif self.rows:
            parts.append(_("row {rows}", rows=list_some(self.rows)))
        return join_messages(parts, _(", ", "between clauses"))


def list_some(items: Sequence[object]) -> Message:
    """Join the first few items, and count the others."""
    first = join_messages(printable(str(item)) for item in items[:_LISTED])
    if len(items) <= _LISTED:
        return first
    return _("{first} and {more:,} more", first=first, more=len(items) - _LISTED)


def quote(text: str) -> str:
    """Return the beginning of a text from a file, safe to show."""
    return repr(printable(text[:_SHOWN_CHARACTERS]))


def printable(text: str) -> str:
    """Return a text of a file without the signs that would steer a terminal."""
    if text.isprintable():
        return text
    return "".join(" " if unicodedata.category(sign)[0] in "CZ" else sign for sign in text)
