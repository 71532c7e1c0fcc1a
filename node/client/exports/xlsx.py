"""Workbooks (xlsx): headings in the first row, amounts as numbers, days as dates, and never a formula."""

import io
from collections.abc import Sequence
from decimal import Decimal
from typing import Any, Final

from openpyxl import Workbook
from openpyxl.cell import WriteOnlyCell
from openpyxl.styles import Font
from openpyxl.utils import get_column_letter

from node.client.exports.bank_xml import clean_text
from node.client.exports.report_table import Cell, Figure, Table, safe_text, tabulate_account
from node.common.journal.model import AccountExport, ExportContext

DIGITS_MAX: Final = 15
"""That a spreadsheet keeps of a number; a longer one is written as text."""
SHEET_ROWS_MAX: Final = 1_048_575
"""Below the headings; a longer table goes on in further sheets."""
_CELL_CHARS: Final = 32_767
_WIDE: Final = ("name", "description", "memo", "account", "contra", "party", "member", "product", "line")


def write_table(table: Table, place: ExportContext, about: Sequence[tuple[str, Cell]] = ()) -> bytes:
    """Write a table, and a last sheet that says where it is from.

    Args:
        about: further lines of that sheet.
    """
    book, tr = Workbook(write_only=True), place.tr
    sheet = _add_sheet(book, table, place)
    for at, row in enumerate(table.rows):
        if at and not at % SHEET_ROWS_MAX:
            sheet = _add_sheet(book, table, place)
        cells = [_make_cell(sheet, value) for value in row]
        if table.styles and table.styles[at] in ("heading", "total"):
            for cell in filter(None, cells):
                cell.font = Font(bold=True)
        sheet.append(cells)
    sheet = book.create_sheet(tr("About"))
    sheet.column_dimensions["A"].width = sheet.column_dimensions["B"].width = 28
    lines: list[tuple[str, Cell]] = [
        (tr("chain", "xlsx"), place.name),
        (tr("height"), place.height),
    ]
    for line in (*lines, (tr("as of"), place.timestamp(place.time)), *about):
        sheet.append([_make_cell(sheet, value) for value in line])
    data = io.BytesIO()
    book.save(data)
    return data.getvalue()


def write_account(export: AccountExport, place: ExportContext) -> bytes:
    """Write the postings of one account with their running balance."""
    about = [(place.tr("account"), place.account(export.account))]
    return write_table(tabulate_account(export, place), place, about)


def _add_sheet(book: Any, table: Table, place: ExportContext) -> Any:
    sheet = book.create_sheet(f"{table.title} {len(book.worksheets) + 1}" if book.worksheets else table.title)
    sheet.freeze_panes = "A2"
    for number, column in enumerate(table.columns, 1):
        sheet.column_dimensions[get_column_letter(number)].width = 34 if column.key in _WIDE else 18
    headings = [_make_cell(sheet, place.tr(one.heading)) for one in table.columns]
    for heading in headings:
        heading.font = Font(bold=True)
    sheet.append(headings)
    return sheet


def _make_cell(sheet: Any, value: Cell) -> Any:
    digits = value.minor if isinstance(value, Figure) else value
    if isinstance(digits, int) and abs(digits) >= 10**DIGITS_MAX:
        value = str(value)
    if isinstance(value, Figure):
        cell = WriteOnlyCell(sheet, Decimal(str(value)))
        cell.number_format = "#,##0" + ("." + "0" * value.decimals if value.decimals else "")
    elif isinstance(value, str):
        cell = WriteOnlyCell(sheet, clean_text(value, _CELL_CHARS))
        cell.data_type = "s"  # Otherwise `=1+1` would be a formula, and `#N/A` an error.
        if safe_text(value) != value:
            cell.quotePrefix = True  # It also stays text when somebody edits the cell.
    else:
        return value
    return cell
