"""Read the values of an xlsx workbook. Formulas never run; macros, links and pictures are not opened.

The cells are read with expat, since openpyxl takes over twice as long for them and gives a formula that
was never computed as an empty cell. openpyxl says which number formats are dates.
"""

import io
import posixpath
import re
import zipfile
import zlib
from collections.abc import Callable
from contextlib import suppress
from typing import Final, NamedTuple
from xml.parsers import expat

from openpyxl.styles.numbers import BUILTIN_FORMATS, is_date_format

from node.backoffice.importer.parsing.dates import from_serial
from node.backoffice.importer.parsing.sheets import (
    COLUMNS_MAX,
    Cell,
    Row,
    Sheet,
    Unreadable,
    name_cell,
    too_many_cells,
)
from node.common.i18n.message import _

UNPACKED_BYTES_MAX: Final = 400_000_000

_COLUMNS: Final = {name_cell(column): column for column in range(COLUMNS_MAX)}
_ASIAN_DATE_FORMATS: Final = (*range(27, 32), 36, *range(50, 55), 57, 58)
_EXACT: Final = 10**15
"""From here on a spreadsheet has lost digits."""
_ESCAPED: Final = re.compile(r"_x(00[01][0-9A-Fa-f])_|[\ufeff\u200b\u200e\u200f\u202a\u202c\u2060]")
_DAMAGE: Final = (
    zipfile.BadZipFile, zlib.error, expat.ExpatError, EOFError, LookupError, ValueError, RuntimeError,
    OSError,
)  # fmt: skip

Attributes = dict[str, str]


class _Style(NamedTuple):
    is_date: bool = False
    is_percent: bool = False
    zeros: int = 0
    indent: int = 0


class _Enough(Exception):
    """End parsing: the rows that were asked for are there."""


def read_workbook(file: str, data: bytes, head: int | None = None) -> list[Sheet]:
    """Return the sheets of a workbook.

    Args:
        head: read only so many rows of each.

    Raises:
        Unreadable: it is damaged, too large, or has entities in its XML.
    """
    try:
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            if sum(entry.file_size for entry in archive.infolist()) > UNPACKED_BYTES_MAX:
                raise Unreadable(
                    "file.size",
                    _(
                        "it unpacks to more than {most:,} bytes; save its sheets as CSV",
                        most=UNPACKED_BYTES_MAX,
                    ),
                )
            return _read_sheets(file, archive, head)
    except _DAMAGE:
        raise Unreadable(
            "file.kind",
            _("this is not an xlsx workbook, or it is damaged; open it and save it again as .xlsx or .csv"),
        ) from None


def _read_sheets(file: str, archive: zipfile.ZipFile, head: int | None) -> list[Sheet]:
    book = dict(_read_links(archive, "").values())["officeDocument"]
    links = _read_links(archive, book)
    parts, elements = dict(links.values()), _list_elements(archive, book)
    is_1904 = any(one.get("date1904") in ("1", "true") for _, one in elements)
    styles = _read_styles(_list_elements(archive, parts["styles"])) if "styles" in parts else {}
    strings = _Cells(Sheet(file), [], {}, None)
    if "sharedStrings" in parts:
        strings.read(archive, parts["sharedStrings"])
    sheets, seen = [], set()
    for entry in (one for name, one in elements if name == "sheet"):
        kind, path = links[next(value for key, value in entry.items() if key.endswith(":id"))]
        if kind == "worksheet" and path not in seen:
            seen.add(path)
            sheet = Sheet(
                file, entry["name"], is_hidden=entry.get("state", "visible") != "visible", is_1904=is_1904
            )
            _Cells(sheet, strings.strings, styles, head).read(archive, path)
            sheets.append(sheet)
    sheets = [sheet for sheet in sheets if sheet.rows]
    for sheet in sheets:
        says_nothing = sheet.name == file.rpartition(".")[0] or re.fullmatch(
            r"(Sheet|工作表) ?\d*", sheet.name
        )
        sheet.is_named = len(sheets) > 1 or not says_nothing
    return sheets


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
        if attributes or name.endswith(("xf", "Xfs")):
            elements.append((name.rpartition(":")[2], attributes))

    with archive.open(path) as part:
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


def _read_styles(elements: list[tuple[str, Attributes]]) -> dict[str, _Style]:
    """Return the styles that change what a cell says, by their number."""
    formats = dict(BUILTIN_FORMATS) | dict.fromkeys(_ASIAN_DATE_FORMATS, "yyyy-mm-dd")
    styles: list[_Style] = []
    section = ""
    for name, one in elements:
        if name in ("cellXfs", "cellStyleXfs", "cellStyles", "dxfs"):
            section = name
        elif name == "numFmt" and not section:
            formats[int(one["numFmtId"])] = one.get("formatCode", "")
        elif name == "xf" and section == "cellXfs":
            code = formats.get(int(one.get("numFmtId", 0)), "")
            is_percent = "%" in re.sub(r'"[^"]*"|\\.', "", code)
            styles.append(
                _Style(is_date_format(code), is_percent, len(code) if re.fullmatch("0{2,20}", code) else 0)
            )
        elif name == "alignment" and section == "cellXfs":
            styles[-1] = styles[-1]._replace(indent=min(int(one.get("indent", 0)), 20))
    return {str(number): style for number, style in enumerate(styles) if any(style)}


class _Cells:
    """The parser of one sheet, or of the strings that all sheets share."""

    def __init__(self, sheet: Sheet, strings: list[str], styles: dict[str, _Style], head: int | None) -> None:
        self.strings = strings
        self._sheet, self._styles, self._head = sheet, styles, head
        self._number, self._column = 0, -1
        self._row: Row = []
        self._cell: Attributes = {}
        self._text: list[str] = []
        self._value: list[str] = []
        self._is_formula = self._is_phonetic = False

    def read(self, archive: zipfile.ZipFile, path: str) -> None:
        parser = _make_parser(self._start)
        parser.EndElementHandler = self._end
        parser.CharacterDataHandler = self._text.append
        with archive.open(path) as part, suppress(_Enough):
            parser.ParseFile(part)

    def _start(self, name: str, attributes: Attributes) -> None:
        self._text.clear()
        if name == "c":
            self._cell, self._is_formula = attributes, False
        elif name == "row":
            self._number, self._column, self._row = int(attributes.get("r", self._number + 1)), -1, []
        elif name == "rPh":
            self._is_phonetic = True
        elif ":" in name:
            self._start(name.rpartition(":")[2], attributes)

    def _end(self, name: str) -> None:
        if name == "v" or (name == "t" and not self._is_phonetic):
            self._value += self._text
        elif name == "c":
            self._end_cell()
        elif name == "row" and self._row:
            self._sheet.add(self._number, self._row)
            if len(self._sheet.rows) == self._head:
                raise _Enough
        elif name == "si":
            self.strings.append(_clean("".join(self._value)))
            self._value.clear()
        elif name == "f":
            self._is_formula = True
        elif name == "rPh":
            self._is_phonetic = False
        elif ":" in name:
            self._end(name.rpartition(":")[2])

    def _end_cell(self) -> None:
        place = self._cell.get("r")
        self._column = _COLUMNS.get(place.rstrip("0123456789"), COLUMNS_MAX) if place else self._column + 1
        cell = self._convert("".join(self._value))
        self._value.clear()
        if cell is not None:
            gap = self._column - len(self._row)
            if self._column >= COLUMNS_MAX:
                raise too_many_cells()
            if gap < 0:
                raise ValueError("cells out of order")
            self._row += [None] * gap
            self._row.append(cell)

    def _convert(self, text: str) -> Cell:
        kind, style = self._cell.get("t", "n"), self._styles.get(self._cell.get("s", "0"))
        if not text:
            return "=" if self._is_formula and kind != "str" else None
        if kind == "b":
            return "TRUE" if text == "1" else "FALSE"
        if kind != "n":
            text = self.strings[int(text)] if kind == "s" else _clean(text)
            return " " * style.indent + text if style and text else text or None
        number = float(text)
        if not abs(number) < _EXACT:
            return f"{number:.14E}"
        if style and style.is_date:
            return from_serial(number, self._sheet.is_1904) or number
        if style and style.is_percent:
            return f"{number * 100:.15G}%"
        if not number.is_integer():
            return number
        return f"{int(number):0{style.zeros}}" if style and style.zeros else int(number)


def _clean(text: str) -> str:
    return _ESCAPED.sub(lambda found: " " if found[1] else "", text).rstrip()
