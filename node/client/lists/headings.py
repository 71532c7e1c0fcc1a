"""Open a list of people and amounts, and find its columns by their headings."""

import re
from typing import Final, TypeAlias

from node.client.transactions import Asset
from node.common.i18n.message import _
from node.common.parsing import fold_name
from node.common.spreadsheets import numbers, text_files, workbook_files
from node.common.spreadsheets.sheets import Sheet, Unreadable

Ranks: TypeAlias = tuple[tuple[str, ...], ...]
"""The headings of a column as `split_heading` gives them, the most telling ones first."""

_HEADING: Final = re.compile(r"([^(\[]*)(?:[(\[]([^)\]]*)[)\]])?[:*]?")


def load_sheets(name: str, data: bytes, ranks: Ranks) -> list[Sheet]:
    """Return the visible sheets of a workbook, or the one of a text file with some of these headings."""
    if workbook_files.is_workbook(data):
        return [sheet for sheet in workbook_files.open_workbook(name, data) if not sheet.is_hidden]
    # Addresses and amounts are the same in all likely encodings, and a misread name matches no contact.
    encoding = next(iter(text_files.list_encodings(data)), "utf-8")
    known = {heading for rank in ranks for heading in rank}
    return [text_files.read_text(name, data, encoding, lambda text: split_heading(text)[0] in known, None)]


def split_heading(heading: str) -> tuple[str, str]:
    """Return a heading without case, spaces and punctuation, and what it has in brackets."""
    found = _HEADING.fullmatch(fold_name(heading[:100]))
    return (re.sub(r"[\s_.:*-]", "", found[1]), (found[2] or "").strip()) if found else (heading, "")


def names_currency(unit: str, asset: Asset) -> bool:
    """Return whether a unit is empty or stands for a currency itself, and not for thousands of it."""
    unit = unit.upper()
    if unit in ("", asset.symbol):
        return True
    written = numbers.split_number(f"1 {unit}")
    return bool(written and written.currency == unit and numbers.fits_currency(unit, asset.symbol))


def find_column(names: list[str], ranks: Ranks) -> int | None:
    """Return the column with the most telling heading; raise Unreadable if two are equally telling."""
    for rank in ranks:
        columns = [at for at, name in enumerate(names) if name in rank]
        if len(columns) > 1:
            text = _(
                "the columns {one} and {other} mean the same; rename the one that is not meant",
                one=repr(names[columns[0]]),
                other=repr(names[columns[1]]),
            )
            raise Unreadable("file.kind", text)
        if columns:
            return columns[0]
    return None
