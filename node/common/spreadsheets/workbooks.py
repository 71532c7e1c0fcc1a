"""Read the values of an xlsx workbook. Formulas never run; macros, links and pictures are not opened.

The cells are read with expat, since openpyxl takes over twice as long for them and gives a formula that
was never computed as an empty cell.
"""

import posixpath
import zipfile
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import replace
from typing import Final
from xml.parsers import expat

from node.common.i18n.message import _
from node.common.spreadsheets.archives import DAMAGE, open_archive
from node.common.spreadsheets.cell_formats import (
    STANDARD_FORMATS,
    Style,
    clean_text,
    convert_number,
    convert_text,
    read_style,
)
from node.common.spreadsheets.sheets import (
    COLUMNS_MAX,
    ROWS_MAX,
    UNCALCULATED,
    Budget,
    Cell,
    Row,
    Sheet,
    Unreadable,
    list_filled,
    name_cell,
    too_many_cells,
)

UNPACKED_BYTES_MAX: Final = 400_000_000
INDEX_BYTES_MAX: Final = 4_000_000
"""Of each part that holds no cells: the list of sheets, the links between parts, and the styles."""
TOKEN_BYTES_MAX: Final = 1_000_000
"""Of one text or tag in a sheet; a spreadsheet allows 32,767 characters in a cell."""
DEPTH_MAX: Final = 100
"""Of the elements in a sheet."""

_COLUMNS: Final = {name_cell(column): column for column in range(COLUMNS_MAX)}
_READ: Final = frozenset((
    "Relationship", "workbookPr", "calcPr", "sheet", "numFmt", "cellXfs", "cellStyleXfs", "cellStyles",
    "dxfs", "xf", "alignment",
))  # fmt: skip
"""The elements that matter in the parts that hold no cells."""
_CHUNK_BYTES: Final = 1 << 16

Attributes = dict[str, str]


class _Enough(Exception):
    """End parsing: the rows that were asked for are there."""


def read_workbook(file: str, data: bytes, head: int | None, budget: Budget) -> list[Sheet]:
    """Return the sheets of a workbook.

    Args:
        head: read only so many rows of each.

    Raises:
        Unreadable: it is damaged, too large, or has entities in its XML.
    """
    try:
        with open_archive(data) as archive:
            if sum(entry.file_size for entry in archive.infolist()) > UNPACKED_BYTES_MAX:
                raise Unreadable(
                    "file.size",
                    _(
                        "it unpacks to more than {most:,} bytes; save its sheets as CSV",
                        most=UNPACKED_BYTES_MAX,
                    ),
                )
            return _read_sheets(file, archive, head, budget)
    except (*DAMAGE, expat.ExpatError):
        raise Unreadable(
            "file.kind",
            _("this is not an xlsx workbook, or it is damaged; open it and save it again as .xlsx or .csv"),
        ) from None


def _read_sheets(file: str, archive: zipfile.ZipFile, head: int | None, budget: Budget) -> list[Sheet]:
    book = dict(_read_links(archive, "").values())["officeDocument"]
    links = _read_links(archive, book)
    parts = {kind: path for kind, path in links.values() if _find_part(archive, path)}
    elements = _list_elements(archive, book)
    is_1904 = any(one.get("date1904") in ("1", "true") for _, one in elements)
    calculation = next((one for name, one in elements if name == "calcPr"), {})
    styles = _read_styles(_list_elements(archive, parts["styles"])) if "styles" in parts else {}
    entries: dict[str, Attributes] = {}
    for entry in (one for name, one in elements if name == "sheet"):
        kind, path = links[next(value for key, value in entry.items() if key.endswith(":id"))]
        if kind == "worksheet":
            entries.setdefault(path.lower(), entry)
    if head is None:
        _check_size(archive, entries, replace(budget))
    strings, sheets = _Cells(Sheet(file), [], {}, None, {}), []
    if "sharedStrings" in parts:
        strings.read(archive, parts["sharedStrings"])
    for path, entry in entries.items():
        is_hidden = entry.get("state", "visible") != "visible"
        sheet = Sheet(file, entry["name"], is_hidden=is_hidden, is_1904=is_1904, budget=budget)
        _Cells(sheet, strings.strings, styles, head, calculation).read(archive, path)
        sheets.append(sheet)
    return list_filled(sheets)


def _check_size(archive: zipfile.ZipFile, paths: Iterable[str], budget: Budget) -> None:
    """Refuse too many values or rows before anything is parsed, which takes fifty times as long."""
    for path in paths:
        with archive.open(_find_part(archive, path) or path) as part:
            rows, is_filled, begun = 0, False, b""
            while chunk := part.read(_CHUNK_BYTES):
                # The beginning of a closing tag waits for its end in the next chunk.
                whole, end, begun = (begun[-len(b"</row") :] + chunk).rpartition(b">")
                chunk = (whole + end).replace(b"</is>", b"</v>")
                budget.spend(chunk.count(b"</v>"), 0)
                *ended, rest = chunk.split(b"</row>")
                for row in ended:
                    rows, is_filled = rows + (is_filled or b"</v>" in row), False
                is_filled = is_filled or b"</v>" in rest
                if rows > ROWS_MAX:
                    raise too_many_cells()


def _find_part(archive: zipfile.ZipFile, path: str) -> zipfile.ZipInfo | None:
    """Return a part by its name, in which case does not count."""
    with suppress(KeyError):
        return archive.getinfo(path)
    return next((one for one in archive.infolist() if one.filename.lower() == path.lower()), None)


def _make_parser(start: Callable[[str, Attributes], None]) -> "expat.XMLParserType":
    def refuse(*__: object) -> None:
        raise Unreadable(
            "file.kind",
            _(
                "its XML declares entities, which spreadsheets never do; export it again from the previous "
                "system"
            ),
        )

    parser = expat.ParserCreate()
    parser.buffer_text = True
    parser.StartDoctypeDeclHandler = refuse
    parser.StartElementHandler = start
    return parser


def _list_elements(archive: zipfile.ZipFile, path: str) -> list[tuple[str, Attributes]]:
    elements: list[tuple[str, Attributes]] = []

    def start(name: str, attributes: Attributes) -> None:
        if (local := name.rpartition(":")[2]) in _READ:
            elements.append((local, attributes))

    entry = _find_part(archive, path)
    if entry and entry.file_size > INDEX_BYTES_MAX:
        raise Unreadable(
            "file.size",
            _(
                "its styles or its list of sheets take more than {most:,} bytes; save its sheets as CSV",
                most=INDEX_BYTES_MAX,
            ),
        )
    with archive.open(entry or path) as part:
        _make_parser(start).ParseFile(part)
    return elements


def _read_links(archive: zipfile.ZipFile, path: str) -> dict[str, tuple[str, str]]:
    """Return kind and path of the parts that one refers to, by their ids."""
    folder, name = posixpath.split(path)
    return {
        one["Id"]: (
            one["Type"].rpartition("/")[2],
            posixpath.normpath(posixpath.join(folder, one["Target"])).lstrip("/"),
        )
        for element, one in _list_elements(archive, posixpath.join(folder, "_rels", f"{name}.rels"))
        if element == "Relationship"
    }


def _read_styles(elements: list[tuple[str, Attributes]]) -> dict[str, Style]:
    """Return the styles that change what a cell says, by their number."""
    formats = dict(STANDARD_FORMATS)
    styles: list[Style] = []
    section = ""
    for name, one in elements:
        if name in ("cellXfs", "cellStyleXfs", "cellStyles", "dxfs"):
            section = name
        elif name == "numFmt" and not section:
            formats[int(one["numFmtId"])] = one.get("formatCode", "")
        elif name == "xf" and section == "cellXfs":
            styles.append(read_style(formats.get(int(one.get("numFmtId", 0)), "")))
        elif name == "alignment" and section == "cellXfs":
            styles[-1] = styles[-1].indented(int(one.get("indent", 0)))
    return {str(number): style for number, style in enumerate(styles) if any(style)}


class _Cells:
    """The parser of one sheet, or of the strings that all sheets share.

    Args:
        calculation: the workbook's settings. With manual calculation, any stored result may be out of date.
            Programs that do not calculate ask for a calculation on opening, and store 0 as a placeholder.
    """

    def __init__(
        self,
        sheet: Sheet,
        strings: list[str],
        styles: dict[str, Style],
        head: int | None,
        calculation: Attributes,
    ) -> None:
        self.strings = strings
        self._is_manual = calculation.get("calcMode") == "manual"
        self._has_placeholders = calculation.get("fullCalcOnLoad") in ("1", "true")
        self._sheet, self._styles, self._head = sheet, styles, head
        self._number, self._column, self._depth = 0, -1, 0
        self._row: Row = []
        self._cell: Attributes = {}
        self._text: list[str] = []
        self._value: list[str] = []
        self._is_formula = self._is_phonetic = self._is_hidden = False

    def read(self, archive: zipfile.ZipFile, path: str) -> None:
        parser = _make_parser(self._start)
        parser.EndElementHandler = self._end
        parser.CharacterDataHandler = self._text.append
        with archive.open(_find_part(archive, path) or path) as part, suppress(_Enough):
            while chunk := part.read(_CHUNK_BYTES):
                parser.Parse(chunk)
                pending = sum(map(len, (*self._text, *self._value))) + len(self._value)
                if max(pending, part.tell() - parser.CurrentByteIndex) > TOKEN_BYTES_MAX:
                    raise ValueError("a text or a tag is too long")
            parser.Parse(b"", True)

    def _start(self, name: str, attributes: Attributes) -> None:
        self._text.clear()
        self._depth += 1
        if self._depth > DEPTH_MAX:
            raise ValueError("the elements are nested too deeply")
        if name == "c":
            self._cell, self._is_formula = attributes, False
        elif name == "row":
            self._number, self._column, self._row = int(attributes.get("r", self._number + 1)), -1, []
            self._is_hidden = attributes.get("hidden") in ("1", "true") or attributes.get("ht") == "0"
        elif name == "rPh":
            self._is_phonetic = True
        elif ":" in name:
            self._depth -= 1
            self._start(name.rpartition(":")[2], attributes)

    def _end(self, name: str) -> None:
        self._depth -= 1
        if name == "v" or (name == "t" and not self._is_phonetic):
            self._value += self._text
        elif name == "c":
            self._end_cell()
        elif name == "row" and self._row:
            self._sheet.add(self._number, self._row, is_hidden=self._is_hidden)
            if len(self._sheet.rows) == self._head:
                raise _Enough
        elif name == "si":
            self.strings.append(clean_text("".join(self._value)))
            self._sheet.budget.spend(1, len(self.strings[-1]))
            self._value.clear()
        elif name == "f":
            self._is_formula = True
        elif name == "rPh":
            self._is_phonetic = False
        elif ":" in name:
            self._depth += 1
            self._end(name.rpartition(":")[2])

    def _end_cell(self) -> None:
        place = self._cell.get("r")
        self._column = _COLUMNS.get(place.rstrip("0123456789"), COLUMNS_MAX) if place else self._column + 1
        cell = self._convert("".join(self._value))
        self._value.clear()
        if cell is not None:
            gap = self._column - len(self._row)
            if self._column >= COLUMNS_MAX:
                raise self._sheet.refuse_wide(place or name_cell(self._column, self._number))
            if gap < 0:
                raise ValueError("cells out of order")
            self._row += [None] * gap
            self._row.append(cell)

    def _convert(self, text: str) -> Cell:
        kind, style = self._cell.get("t", "n"), self._styles.get(self._cell.get("s", "0"))
        if self._is_formula:
            if self._is_manual or (self._has_placeholders and text == "0") or not (text or kind == "str"):
                self._sheet.formulas.uncalculated += 1
                return UNCALCULATED
            self._sheet.formulas.count(is_blank=text in ("", "0"))
        if not text:
            return None
        if kind == "b":
            return "TRUE" if text == "1" else "FALSE"
        if kind != "n":
            return convert_text(self.strings[int(text)] if kind == "s" else clean_text(text), style)
        return convert_number(float(text), style, self._sheet.is_1904)
