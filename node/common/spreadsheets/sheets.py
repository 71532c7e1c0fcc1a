"""A sheet of cells, as a text file or a workbook gives it."""

import re
import unicodedata
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Final

from node.common.i18n.message import Message, _
from node.common.spreadsheets.cell_refs import CellRef, printable

Cell = str | int | float | date | None
"""None is empty. Text keeps the spaces before it, which can be an indent."""
Row = list[Cell]

ROWS_MAX: Final = 300_000
"""Rows of a sheet that hold something."""
COLUMNS_MAX: Final = 256
CELLS_MAX: Final = 5_000_000
"""Of all sheets that are read together, with the empty ones between filled ones."""
CHARACTERS_MAX: Final = 64_000_000
"""In those cells. A workbook stores a text once, and can use it in any number of cells."""
SERIAL_END: Final = 100_000
"""From this number on, no number is taken for a day."""
UNCALCULATED: Final = "="
"""Stands for a formula whose result is missing or cannot be trusted."""


class Unreadable(Exception):
    """Say why a file cannot be read, under the code of a problem."""

    def __init__(self, code: str, text: Message) -> None:
        super().__init__(text)
        self.code = code
        self.text = text


@dataclass(slots=True)
class Formulas:
    """How many formulas have no usable result, the result 0 or an empty text, and any other result."""

    uncalculated: int = 0
    blank: int = 0
    filled: int = 0

    def count(self, *, is_blank: bool) -> None:
        """Count a formula that has a result."""
        self.blank += is_blank
        self.filled += not is_blank


@dataclass(slots=True)
class Budget:
    """How much has been read, so that no file can exhaust the memory."""

    cells: int = 0
    characters: int = 0

    def spend(self, cells: int, characters: int) -> None:
        """Count what is about to be kept.

        Raises:
            Unreadable: `file.size`.
        """
        self.cells += cells
        self.characters += characters
        if self.cells > CELLS_MAX or self.characters > CHARACTERS_MAX:
            text = _(
                "it has more than {cells:,} cells or {characters:,} characters; split it, or delete columns "
                "that are not needed",
                cells=CELLS_MAX,
                characters=CHARACTERS_MAX,
            )
            raise Unreadable("file.size", text)


@dataclass(slots=True)
class Sheet:
    """The rows that hold something, each with its number; a row ends with its last filled cell.

    Args:
        name: empty for a text file.
        fields: of a text file: how many each row had, empty ones too.
        hidden: the numbers of the rows that a workbook hides or filters out.
        may_lack_results: the workbook has formulas, and none has a result other than 0 or an empty text.
        is_named: whether people need the name to find the sheet.
    """

    file: str
    name: str = ""
    rows: list[Row] = field(default_factory=list)
    numbers: list[int] = field(default_factory=list)
    fields: list[int] = field(default_factory=list)
    hidden: set[int] = field(default_factory=set)
    may_lack_results: bool = False
    is_named: bool = False
    is_hidden: bool = False
    is_1904: bool = False
    encoding: str = ""
    separator: str = ""
    formulas: Formulas = field(default_factory=Formulas)
    budget: Budget = field(default_factory=Budget)

    def add(self, number: int, row: Row, *, is_hidden: bool = False) -> None:
        """Add a row that holds something.

        Raises:
            Unreadable: `file.size`.
        """
        if len(row) > COLUMNS_MAX:
            raise self.refuse_wide(name_cell(len(row) - 1, number))
        if len(self.rows) >= ROWS_MAX:
            raise too_many_cells()
        characters = 0 if self.separator else sum([len(cell) for cell in row if isinstance(cell, str)])
        self.budget.spend(len(row), characters)
        if is_hidden:
            self.hidden.add(number)
        self.rows.append(row)
        self.numbers.append(number)

    def refuse_wide(self, cell: str) -> Unreadable:
        """Return the refusal of a cell to the right of the last column that is read."""
        text = _(
            "cell {cell} is filled, but at most {columns} columns are read; clear it, or split the sheet",
            cell=printable(f"{self.name}!{cell[:20]}" if self.name else cell),
            columns=COLUMNS_MAX,
        )
        return Unreadable("file.size", text)

    def place(self, *, cells: tuple[str, ...] = (), rows: tuple[int, ...] = ()) -> CellRef:
        """Return a place on this sheet."""
        return CellRef(self.file, self.name if self.is_named else "", cells, rows)


def list_filled(sheets: list[Sheet]) -> list[Sheet]:
    """Return the sheets of a workbook that hold something, and mark those whose name helps to find them."""
    filled = [sheet for sheet in sheets if sheet.rows]
    counts = [sheet.formulas for sheet in sheets]
    may_lack_results = any(one.blank for one in counts) and not any(one.filled for one in counts)
    for sheet in filled:
        sheet.may_lack_results = may_lack_results
        is_default = re.fullmatch(r"(Sheet|工作表) ?\d*", sheet.name)
        sheet.is_named = len(filled) > 1 or not (is_default or sheet.name == sheet.file.rpartition(".")[0])
    return filled


def too_many_cells() -> Unreadable:
    """Return the refusal of a sheet beyond the limits."""
    return Unreadable(
        "file.size",
        _(
            "a sheet has more than {rows:,} rows or {columns} columns; split it",
            rows=ROWS_MAX,
            columns=COLUMNS_MAX,
        ),
    )


def name_cell(column: int, row: int | str = "") -> str:
    """Return the name of a cell, such as `C2`; columns count from 0."""
    letters = ""
    while column >= 0:
        column, rest = divmod(column, 26)
        letters, column = chr(ord("A") + rest) + letters, column - 1
    return f"{letters}{row}"


def from_serial(number: float, is_1904: bool) -> date | None:
    """Return the day that a spreadsheet counts from 1900 or 1904."""
    if not 1 <= number < SERIAL_END:
        return None
    return (date(1904, 1, 1) if is_1904 else date(1899, 12, 30)) + timedelta(int(number))


def get_cell(row: Row, column: int) -> Cell:
    """Return a cell of a row that may end early."""
    return row[column] if column < len(row) else None


def show(cell: Cell) -> str:
    """Return a cell as text, with single spaces; a number with the 15 digits that a spreadsheet keeps."""
    if isinstance(cell, str):
        return " ".join((cell if cell.isascii() else unicodedata.normalize("NFC", cell)).split())
    if isinstance(cell, float):
        return f"{cell:.15G}"
    return "" if cell is None else str(cell)


def unwrap(text: str) -> str:
    """Return a text without what exports put around it to keep a spreadsheet from changing it."""
    return text[2:-1] if text.startswith('="') and text.endswith('"') else text.removeprefix("'")


def read_cell(cell: Cell) -> str:
    """Return a cell as text, without the marks that keep a spreadsheet from taking it for a number."""
    return "" if cell is None else unwrap(show(cell)).removeprefix("`").strip()


def format_row(row: Row) -> str:
    """Return the filled cells of a row as text."""
    return " | ".join(show(cell) for cell in row if cell is not None)
