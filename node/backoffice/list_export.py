"""A list that a screen of the back office shows, read into a table that can be exported."""

import datetime
import re
from collections.abc import Sequence
from typing import Final, Literal, TypeAlias

from node.client.exports.report_table import Cell, Column, Figure, Table
from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.common.rpc_errors import RpcFailure

ColumnKind: TypeAlias = Literal["text", "number", "decimal", "day", "member"]
Columns: TypeAlias = Sequence[tuple[str, ColumnKind]]

EXPORT_ROWS_MAX: Final = 10_000
_SHEET_NAME_CHARS: Final = 31
_NOT_IN_SHEET_NAMES: Final = re.compile(r"[\\/*?:\[\]'\x00-\x1f]")
_NUMBER: Final = re.compile(r"(-?[0-9]{1,30})(?:\.([0-9]{1,20}))?")


def read_list(title: str, columns: Columns, text: str) -> Table:
    """Read lines of cells between tabs. A cell that is not of its column's kind stays text.

    Raises:
        RpcFailure: rpc.too_large, rpc.bad_params.
    """
    lines = text.removesuffix("\n").split("\n") if text else []
    if len(lines) > EXPORT_ROWS_MAX:
        raise RpcFailure("rpc.too_large", asked=len(lines), unit="rows", limit=EXPORT_ROWS_MAX)
    rows = []
    for number, line in enumerate(lines, 1):
        cells = line.split("\t")
        if len(cells) != len(columns):
            detail = _("row {row} does not have one cell for each column", row=number)
            raise RpcFailure("rpc.bad_params", detail=detail)
        rows.append([_read_cell(kind, cell) for (_heading, kind), cell in zip(columns, cells, strict=True)])
    name = _NOT_IN_SHEET_NAMES.sub(" ", title)[:_SHEET_NAME_CHARS].strip() or "1"
    # The key only sets a column's width.
    headings = [Column("name" if kind == "text" else kind, as_message(heading)) for heading, kind in columns]
    return Table(name, headings, rows)


def list_members(columns: Columns, table: Table) -> list[int]:
    """List the member numbers in a table that `read_list` has made."""
    places = [at for at, (_heading, kind) in enumerate(columns) if kind == "member"]
    return [cell for row in table.rows for at in places if isinstance(cell := row[at], int)]


def _read_cell(kind: ColumnKind, text: str) -> Cell:
    if kind == "text" or not text:
        return text or None
    if kind == "day":
        try:
            return datetime.date.fromisoformat(text)
        except ValueError:
            return text
    if (found := _NUMBER.fullmatch(text)) is None:
        return text
    fraction = found[2] or ""
    digits = int(found[1] + fraction)
    return Figure(digits, len(fraction)) if fraction or kind == "decimal" else digits
