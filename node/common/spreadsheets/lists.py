"""A list with a person and an amount in each row, such as a payment list or an employer's schedule."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from node.common.i18n.message import Message, _
from node.common.spreadsheets import numbers, text_files, workbook_files
from node.common.spreadsheets.amounts import Amounts
from node.common.spreadsheets.cell_refs import printable, quote
from node.common.spreadsheets.headings import (
    Head,
    Ranks,
    find_column,
    find_head,
    fold_label,
    split_heading,
)
from node.common.spreadsheets.sheets import Cell, Row, Sheet, Unreadable, get_cell, read_cell
from protocol.params import AMOUNT_MAX

NAME_CHARS_MAX: Final = 100
"""Of a longer name, the beginning counts."""
HIDDEN_ROW: Final = _("it is hidden or filtered out; show it, or delete it")

_CURRENCY: Final[Ranks] = (("currency", "币种", "货币"),)
_NAMES: Final = (
    "employeename", "staffname", "membername", "payeename", "fullname", "fullnames", "name", "names",
    "员工姓名", "职工姓名", "社员姓名", "收款人姓名", "姓名",
)  # fmt: skip
_NAME_PARTS: Final = ("firstname", "givenname", "middlename", "othernames", "lastname", "surname")


class Layout(NamedTuple):
    """Where the headings and the columns of a list are.

    Args:
        person: the column that says whose row it is.
        amounts: the columns that add up to a row's amount.
        names: those that hold the person's name, or its parts.
        width: how many cells a row may have, if that is more than the headings.
    """

    head: Head
    person: int
    amounts: tuple[int, ...]
    names: tuple[int, ...] = ()
    currency: int | None = None
    width: int = 0


def load_sheets(name: str, data: bytes, ranks: Ranks) -> list[Sheet]:
    """Return the visible sheets of a workbook, or the one of a text file with some of these headings."""
    if workbook_files.is_workbook(data):
        return [sheet for sheet in workbook_files.open_workbook(name, data) if not sheet.is_hidden]
    is_heading = _know_headings(ranks)
    # Numbers and addresses are the same in all likely encodings, and a misread name matches nobody.
    encoding = text_files.choose_encoding(data, list(text_files.list_encodings(data)), is_heading)
    return [text_files.read_text(name, data, encoding, is_heading, None)]


def _know_headings(ranks: Ranks) -> Callable[[str], bool]:
    known = {*_NAMES, *(heading for rank in ranks for heading in rank)}
    return lambda text: not known.isdisjoint(split_heading(text)[:2])


def find_list_head(sheet: Sheet, person: Ranks, amount: Ranks) -> Head | None:
    """Return the first headings that have one of a person and one of an amount."""
    people, amounts = ({heading for rank in ranks for heading in rank} for ranks in (person, amount))

    def fits(row: Row) -> bool:
        headings = list(map(split_heading, row))
        return any(one.name in people for one in headings) and any(
            one.name in amounts or one.bare in amounts for one in headings
        )

    return find_head(sheet.rows, _know_headings((*person, *amount)), fits)


def find_amount_column(head: Head, amount: Ranks) -> int | None:
    """Return the column with the most telling heading, which may have a currency beside it."""
    headings = list(map(split_heading, head.cells))
    column = find_column([one.name for one in headings], amount)
    return find_column([one.bare for one in headings], amount) if column is None else column


def make_layout(head: Head, person: Ranks, amounts: tuple[int, ...]) -> Layout:
    """Return a layout with the columns of the person, of names and of the currency that headings have."""
    who = find_column([split_heading(cell).name for cell in head.cells], person)
    assert who is not None, "the headings of a list have one of a person"
    currency = find_column(list(map(fold_label, head.cells)), _CURRENCY)
    return Layout(head, who, amounts, find_name_columns(head.cells, who), currency)


def find_name_columns(headings: Row, person: int) -> tuple[int, ...]:
    """Return the columns of a name or of its parts, beside the one that says whose row it is."""
    names = list(map(fold_label, headings))
    parts = [names.index(word) for word in _NAME_PARTS if word in names]
    whole = [names.index(word) for word in _NAMES if word in names and names.index(word) != person]
    return (*whole[:1], *parts)


def choose_sheet(found: Iterable[tuple[Sheet, Layout | None]], lacking: Message) -> tuple[Sheet, Layout]:
    """Return the only sheet that has a layout.

    Raises:
        Unreadable: several have one, or none, for which `lacking` is the reason.
    """
    lists = [(sheet, layout) for sheet, layout in found if layout is not None]
    if len(lists) > 1:
        raise Unreadable("file.kind", _("several sheets have a list; save each in a file of its own"))
    if not lists:
        raise Unreadable("file.columns", lacking)
    return lists[0]


class ListRows:
    """The rows of a list in one currency."""

    def __init__(self, sheet: Sheet, layout: Layout, symbol: str, decimals: int) -> None:
        self.sheet, self.layout, self._symbol, self._decimals = sheet, layout, symbol, decimals
        self.head, self.first = layout.head.cells, layout.head.first
        self._width = max(len(self.head), layout.width)
        cells = (get_cell(row, column) for row in sheet.rows[self.first :] for column in layout.amounts)
        self._amounts = Amounts(cells, is_comma_grouping=sheet.separator != ";" and decimals < 3)

    def check_headings(self, *, is_code_checked: bool = True) -> None:
        """Refuse amounts that are headed with another currency or with thousands.

        Args:
            is_code_checked: whether three capitals beside a heading are taken for a currency.
        """
        for cell in self.list_amounts(self.head):
            heading = split_heading(cell)
            if not all(map(self._is_own, (*heading.units, heading.code if is_code_checked else ""))):
                text = _(
                    "its amounts are headed {heading}, but they must be in {currency}",
                    heading=quote(read_cell(cell)),
                    currency=self._symbol,
                )
                raise Unreadable("file.kind", text)

    def walk(self) -> Iterator[tuple[int, int, Row]]:
        """Yield the place, number and cells of each row below the headings that does not repeat them."""
        headings = self.sheet.rows[self.layout.head.top : self.first]
        for at in range(self.first, len(self.sheet.rows)):
            if self.sheet.rows[at] not in headings:
                yield at, self.sheet.numbers[at], self.sheet.rows[at]

    def read_person(self, row: Row) -> str:
        """Return what says whose row it is. Programs that take a column for numbers write 12 as 12.0."""
        text = read_cell(get_cell(row, self.layout.person))
        return text[:-2] if text.endswith(".0") and text[:-2].isdigit() else text

    def read_name(self, row: Row) -> str:
        """Return the name in a row, or an empty text."""
        return read_name(row, self.layout.names)

    def list_amounts(self, row: Row) -> list[Cell]:
        """List the filled cells of a row that hold its amount."""
        return [cell for column in self.layout.amounts if (cell := get_cell(row, column)) is not None]

    def read_amount(self, row: Row, least: int) -> int | Message:
        """Return the amount of a row in minor units, or why it has none of at least so much."""
        total = 0
        for cell in self.list_amounts(row):
            if isinstance(number := self._amounts.read(cell), Message):
                return number
            units, text = numbers.compute_units(number, number.mark, self._decimals), quote(read_cell(cell))
            if not numbers.fits_currency(number.currency, self._symbol):
                return _("{text} is not in {currency}", text=text, currency=self._symbol)
            if units is None:
                why = _("{text} has more than the {decimals} decimals of the currency")
                return why(text=text, decimals=self._decimals)
            if not least <= units <= AMOUNT_MAX - total:
                return _("{text} cannot be paid: an amount must be above zero, and fit the books", text=text)
            total += units
        return total if total >= least else _("the amount is missing")

    def check_row(self, number: int, row: Row) -> Message | None:
        """Return what is wrong with a row, apart from its person and its amount."""
        if number in self.sheet.hidden:
            return HIDDEN_ROW
        if self.sheet.separator and len(row) > self._width:
            return _("it has more cells than the headings; put an amount with a comma in quotation marks")
        currency = "" if self.layout.currency is None else read_cell(get_cell(row, self.layout.currency))
        if not self._is_own(currency):
            return _("{text} is not in {currency}", text=quote(currency), currency=self._symbol)
        return None

    def _is_own(self, unit: str) -> bool:
        """Return whether a unit is empty or stands for the currency itself, and not for thousands of it."""
        unit = unit.upper()
        if unit in ("", self._symbol):
            return True
        written = numbers.split_number(f"1 {unit}")
        return bool(written and written.currency == unit and numbers.fits_currency(unit, self._symbol))


def read_name(row: Row, columns: Sequence[int]) -> str:
    """Return the name that some columns of a row hold. A number or a dash is none."""
    cells = (get_cell(row, column) for column in columns)
    words = " ".join(read_cell(cell) for cell in cells if not numbers.is_number(cell)).split()
    return printable(" ".join(words if len(columns) < 2 else dict.fromkeys(words))[:NAME_CHARS_MAX])
