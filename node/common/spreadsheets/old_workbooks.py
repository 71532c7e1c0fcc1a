"""Read the values of an xls workbook, the format of Excel 97 to 2003. Formulas and macros never run."""

import io
import struct
from collections.abc import Iterator
from dataclasses import replace
from typing import Any, Final

import xlrd
from xlrd.compdoc import CompDoc

from node.common.i18n.message import _
from node.common.process.garbage_collection import pause_collector
from node.common.spreadsheets.cell_formats import (
    STANDARD_FORMATS,
    Style,
    clean_text,
    convert_number,
    convert_text,
    read_style,
)
from node.common.spreadsheets.sheets import Budget, Cell, Formulas, Sheet, Unreadable, list_filled

# Records of the format, by their names in its specification [MS-XLS].
_FORMULA: Final = 0x0006
_MULRK: Final = 0x00BD
_VALUES: Final = (_FORMULA, 0x00FD, 0x0203, 0x0204, 0x0205, 0x027E)
"""Formula, LabelSst, Number, Label, BoolErr and RK: one cell each."""
_UNCALCED: Final = 0x005E
_RESULT: Final = slice(6, 14)
_EMPTY_TEXT: Final = (b"\x03", b"\xff\xff")
"""How the result of a formula begins and ends when it is an empty text."""


def read_old_workbook(file: str, data: bytes, head: int | None, budget: Budget) -> list[Sheet]:
    """Return the sheets of a workbook.

    Args:
        head: read only so many rows of each.

    Raises:
        Unreadable: it is encrypted, damaged or too large.
    """
    try:
        formulas = _count_cells(data, replace(budget) if head is None else None)
        with xlrd.open_workbook(
            file_contents=data, logfile=io.StringIO(), formatting_info=True, on_demand=True, ragged_rows=True
        ) as book:
            styles = [_read_style(book, one) for one in book.xf_list]
            read = (
                _read_sheet(Sheet(file, budget=budget), book, at, styles, head) for at in range(book.nsheets)
            )
            sheets = [sheet for sheet in read if sheet.rows]
        if sheets:
            sheets[0].formulas = formulas
    except Unreadable:
        raise
    except Exception:  # On a damaged file xlrd fails with errors of any type, and even with assertions.
        raise Unreadable(
            "file.kind",
            _("it is password-protected or damaged; open it and save it as .xlsx without a password"),
        ) from None
    return list_filled(sheets)


def _read_style(book: Any, style: Any) -> Style:
    code = STANDARD_FORMATS.get(style.format_key, "")
    if own := book.format_map.get(style.format_key):
        code = own.format_str or code
    return read_style(code).indented(style.alignment.indent_level)


@pause_collector()
def _read_sheet(sheet: Sheet, book: Any, index: int, styles: list[Style], head: int | None) -> Sheet:
    """Read a sheet. xlrd makes three objects for each row above its last cell, even for an empty one."""
    source = book.sheet_by_index(index)
    sheet.name, sheet.is_hidden, sheet.is_1904 = source.name, bool(source.visibility), bool(book.datemode)
    for at in filter(source.row_len, range(source.nrows)):
        row = [_convert(cell, styles, sheet.is_1904) for cell in source.row(at)]
        while row and row[-1] is None:
            row.pop()
        if row:
            about = source.rowinfo_map.get(at)
            sheet.add(at + 1, row, is_hidden=bool(about and about.hidden))
        if len(sheet.rows) == head:
            break
    book.unload_sheet(index)
    return sheet


def _convert(cell: Any, styles: list[Style], is_1904: bool) -> Cell:
    if cell.ctype == xlrd.XL_CELL_TEXT:
        return convert_text(clean_text(cell.value), styles[cell.xf_index])
    if cell.ctype in (xlrd.XL_CELL_NUMBER, xlrd.XL_CELL_DATE):
        return convert_number(float(cell.value), styles[cell.xf_index], is_1904)
    if cell.ctype == xlrd.XL_CELL_BOOLEAN:
        return "TRUE" if cell.value else "FALSE"
    if cell.ctype == xlrd.XL_CELL_ERROR:
        return str(xlrd.error_text_from_code[cell.value])
    return None


def _count_cells(data: bytes, budget: Budget | None) -> Formulas:
    """Count the formulas, which xlrd does not tell from other cells, and refuse too many cells at once."""
    formulas, is_stale = Formulas(), False
    for kind, record in _list_records(data):
        if budget and (kind in _VALUES or kind == _MULRK):
            budget.spend(max(len(record) // 6 - 1, 0) if kind == _MULRK else 1, 0)
        is_stale |= kind == _UNCALCED
        if kind == _FORMULA:
            result = record[_RESULT]
            formulas.count(is_blank=not any(result) or (result[:1], result[-2:]) == _EMPTY_TEXT)
    return Formulas(blank=formulas.blank + formulas.filled) if is_stale else formulas


def _list_records(data: bytes) -> Iterator[tuple[int, bytes]]:
    document = CompDoc(data, logfile=io.StringIO())
    stream, at = document.get_named_stream("Workbook") or document.get_named_stream("Book"), 0
    while at + 4 <= len(stream):
        kind, size = struct.unpack_from("<HH", stream, at)
        yield kind, stream[at + 4 : at + 4 + size]
        at += 4 + size
