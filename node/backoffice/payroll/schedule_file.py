"""Read an employer's remittance schedule from a CSV file or a workbook: a staff number and an amount a row.

A row with an amount is a deduction, a correct total or a problem, so none is dropped. Titles, repeated
headings and remarks have no amount.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.backoffice.payroll.staff_numbers import fold_staff_number, is_staff_number
from node.client.lists.amounts import Amounts
from node.client.lists.headings import Ranks, find_column, load_sheets, names_currency, split_heading
from node.client.lists.list_file import HEAD_ROWS, check_amount_heading
from node.client.transactions import Asset
from node.common.amounts import format_amount
from node.common.i18n.message import Message, _
from node.common.spreadsheets import numbers
from node.common.spreadsheets.cell_refs import printable
from node.common.spreadsheets.sheets import Cell, Row, Sheet, Unreadable, get_cell, show

_WHOSE: Final = ("staff", "payroll", "employee", "personal", "personnel", "pf", "p/", "p/f", "emp", "tsc")
_STAFF: Final[Ranks] = (
    (
        *[f"{whose}{word}" for whose in _WHOSE for word in ("number", "no", "num", "id", "#", "code")],
        *("工号", "职工号", "员工号", "职工编号", "员工编号", "人员编号"),
    ),
)
_AMOUNT: Final[Ranks] = (
    ("amountdeducted", "deducted", "amountremitted", "remitted", "实扣金额", "实扣"),
    ("total", "totalamount", "totaldeduction", "totaldeductions", "合计", "总计", "代扣合计"),
    ("amount", "deduction", "deductions", "deductionamount", "金额", "代扣金额", "扣款金额"),
)
_NAME: Final[Ranks] = (
    ("employeename", "staffname", "员工姓名", "职工姓名"),
    ("name", "names", "fullname", "姓名"),
)
_CURRENCY: Final[Ranks] = (("currency", "币种", "货币"),)
_TOTAL: Final = ("total", "totals", "grandtotal", "totalamount", "sum", "合计", "总计")
_SUBTOTAL: Final = ("subtotal", "pagetotal", "小计", "本页合计")


class Deduction(NamedTuple):
    """What an employer has deducted from one employee, with its row in the file."""

    row: int
    staff_number: str
    name: str
    amount: int


class _Layout(NamedTuple):
    """The place of the headings among a sheet's rows, and the columns."""

    head: int
    staff: int
    amount: int
    name: int | None
    currency: int | None


def read_schedule(name: str, data: bytes, asset: Asset) -> tuple[list[Deduction], list[tuple[int, Message]]]:
    """Return the deductions of a file that are above zero, and its bad rows, each with the reason.

    Raises:
        Unreadable: the file as a whole cannot be read as a schedule.
    """
    sheets = load_sheets(name, data, (*_STAFF, *_AMOUNT, *_NAME))
    found = [(sheet, layout) for sheet in sheets if (layout := _find_layout(sheet, asset))]
    if len(found) > 1:
        raise Unreadable("file.kind", _("several sheets have deductions; save each in a file of its own"))
    if not found:
        raise Unreadable("file.kind", _("it needs a row of headings with `staff number` and `amount`"))
    rows = _Rows(*found[0], asset)
    deductions = list(rows.read())
    if not deductions and not rows.problems:
        raise Unreadable("file.kind", _("it has headings, but no deductions"))
    return deductions, rows.problems


def _find_layout(sheet: Sheet, asset: Asset) -> _Layout | None:
    for at, row in enumerate(sheet.rows[:HEAD_ROWS]):
        names = [split_heading(show(cell))[0] for cell in row]
        staff = find_column(names, _STAFF)
        if staff is None or (amount := _find_amounts(names)) is None:
            continue
        check_amount_heading(show(row[amount]), asset)
        return _Layout(at, staff, amount, find_column(names, _NAME), find_column(names, _CURRENCY))
    return None


def _find_amounts(names: list[str]) -> int | None:
    """Prefer a column that says what was deducted. Between a total and an amount, only the employer knows."""
    deducted, total, amount = _AMOUNT
    return find_column(names, (deducted, (*total, *amount)))


class _Rows:
    """Reads the rows of one sheet, and collects their problems."""

    def __init__(self, sheet: Sheet, layout: _Layout, asset: Asset) -> None:
        self._sheet, self._layout, self._asset = sheet, layout, asset
        self._head, self._rows = sheet.rows[layout.head], sheet.rows[layout.head + 1 :]
        self._amounts = Amounts([get_cell(row, layout.amount) for row in self._rows], asset, sheet.separator)
        self._seen: dict[str, int] = {}
        self._total = self._subtotal = 0
        self._is_summed = False
        self.problems: list[tuple[int, Message]] = []

    def read(self) -> Iterator[Deduction]:
        """Yield the deductions."""
        layout = self._layout
        for number, row in zip(self._sheet.numbers[layout.head + 1 :], self._rows, strict=True):
            staff, cell = numbers.unwrap(show(get_cell(row, layout.staff))), get_cell(row, layout.amount)
            if row == self._head or self._is_remark(row, staff, cell):
                continue
            amount = 0 if _is_zero(cell) else self._amounts.read(cell)
            if problem := self._check_cells(row):
                self.problems.append((number, problem))
            elif isinstance(amount, Message):
                self.problems.append((number, amount))
            elif not _has_digit(staff) and (label := _find_label(row, staff)):
                self._check_total(number, amount, is_subtotal=label in _SUBTOTAL)
            else:
                self._total, self._subtotal = self._total + amount, self._subtotal + amount
                if problem := self._check_staff_number(number, staff):
                    self.problems.append((number, problem))
                elif amount:
                    name = "" if layout.name is None else show(get_cell(row, layout.name))
                    yield Deduction(number, staff, printable(name[:100]), amount)

    def _is_remark(self, row: Row, staff: str, cell: Cell) -> bool:
        """Return whether a row is a title or a remark, such as who prepared the schedule."""
        if numbers.is_number(cell) or numbers.is_damaged(cell):
            return False
        is_sentence = len(row) == self._layout.staff + 1 and " " in staff and not staff[-1].isdigit()
        has_digits = _has_digit(show(cell))
        return not has_digits and (self._is_summed or is_sentence or not _has_digit(staff))

    def _check_cells(self, row: Row) -> Message | None:
        if self._sheet.separator and len(row) > len(self._head):
            return _("it has more cells than the headings; put an amount with a comma in quotation marks")
        currency = "" if self._layout.currency is None else show(get_cell(row, self._layout.currency))
        if not names_currency(currency, self._asset):
            text = repr(printable(currency[:40]))
            return _("{text} is not in {currency}", text=text, currency=self._asset.symbol)
        return None

    def _check_total(self, number: int, amount: int, *, is_subtotal: bool) -> None:
        expected = self._subtotal if is_subtotal else self._total
        if amount != expected and not self.problems:
            said, summed = (format_amount(one, self._asset.decimals) for one in (amount, expected))
            text = _(
                "it has no staff number, and {said} is not the total of the rows above, which is {total}",
                said=said,
                total=summed,
            )
            self.problems.append((number, text))
        self._subtotal, self._is_summed = 0, not is_subtotal

    def _check_staff_number(self, number: int, staff: str) -> Message | None:
        self._is_summed, text = False, repr(printable(staff[:40]))
        if not staff:
            return _("the staff number is missing")
        if numbers.is_damaged(staff) or not is_staff_number(staff):
            return _("{text} is not a staff number; format the column as text, and type it again", text=text)
        first = self._seen.setdefault(fold_staff_number(staff), number)
        if first != number:
            return _("the staff number {text} is also in row {first}", text=text, first=first)
        return None


def _has_digit(text: str) -> bool:
    return any(map(str.isdigit, text))


def _is_zero(cell: Cell) -> bool:
    if isinstance(cell, str):
        written = numbers.split_number(cell.strip())
        return written is not None and not written.digits.strip("0.,")
    return cell == 0


def _find_label(row: Row, staff: str) -> str:
    """Return the word that makes a row a total, or an empty text. A row of numbers alone is a total too."""
    words = [split_heading(show(cell))[0] for cell in row if cell is not None and not numbers.is_number(cell)]
    if not staff and not words:
        return _TOTAL[0]
    return next((word for word in words if word in (*_TOTAL, *_SUBTOTAL)), "")
