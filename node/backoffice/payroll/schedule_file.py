"""Read an employer's remittance schedule from a CSV file or a workbook: staff numbers and amounts.

A row with an amount is a deduction, a correct total or a problem, so none is dropped. Titles, repeated
headings and remarks have no amount.
"""

import re
from collections.abc import Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from node.backoffice.payroll.staff_numbers import fold_staff_number, is_staff_number
from node.client.transactions import Asset
from node.common.amounts import format_amount
from node.common.i18n.message import Message, _
from node.common.spreadsheets import lists
from node.common.spreadsheets.cell_refs import quote
from node.common.spreadsheets.headings import (
    HEAD_ROWS_MAX,
    NO_HEAD,
    Head,
    Ranks,
    fold,
    fold_label,
    is_text,
    name_columns,
    split_heading,
)
from node.common.spreadsheets.lists import Layout, ListRows
from node.common.spreadsheets.numbers import is_damaged, is_number
from node.common.spreadsheets.sheets import Cell, Row, Sheet, Unreadable, get_cell, read_cell
from node.common.spreadsheets.totals import Sums, is_total_label
from protocol.contracts.bank.payroll_records import SCHEDULE_ROWS_MAX

COLUMN_NAMES: Final = ("staff", "name", "amount", "currency")
"""What `--columns` may call a column."""

_WHOSE: Final = ("staff", "payroll", "employee", "personal", "personnel", "pf", "p", "emp", "tsc")
_STAFF: Final[Ranks] = (
    (
        *[f"{whose}{word}" for whose in _WHOSE for word in ("number", "no", "num", "id", "code")],
        *("工号", "职工号", "员工号", "职工编号", "员工编号", "人员编号"),
    ),
)
_AMOUNT: Final[Ranks] = (
    ("amountdeducted", "deducted", "amountremitted", "remitted", "实扣金额", "实扣"),
    (
        *("total", "totalamount", "totaldeduction", "totaldeductions", "合计", "总计", "代扣合计"),
        *("amount", "deduction", "deductions", "deductionamount", "金额", "代扣金额", "扣款金额"),
    ),
)
"""A column that says what was deducted comes first. Between a total and an amount only the employer knows."""
_PARTS: Final = (
    "loan", "loans", "loanrepayment", "interest", "savings", "deposits", "shares", "sharecapital",
    "贷款", "还款", "利息", "存款", "股金",
)  # fmt: skip
_SERIAL: Final = ("no", "sn", "sno", "srno", "serial", "serialno", "slno", "line", "row", "序号")
_NO_MONEY: Final = re.compile(
    r".*(?:no|number|(?<!a)id|code|(?<!per)(?:month|year|period)|date|号|月份|日期)|sn|serial"
)
_KIND_HEADINGS: Final = ("deduction", "deductions")
_TOTAL_WORD: Final = re.compile(r"(?i)\b(?:sub)?totals?\b|[合小总]计")


class Deduction(NamedTuple):
    """What an employer has deducted from one employee, with their first row in the file."""

    row: int
    staff_number: str
    name: str
    amount: int


def read_schedule(
    name: str, data: bytes, asset: Asset, columns: Sequence[str] = ()
) -> tuple[list[Deduction], list[tuple[int, Message]]]:
    """Return the deductions of a file that are above zero, and its bad rows, each with the reason.

    Args:
        columns: what each column holds, from the left. Without them, the headings say it.

    Raises:
        Unreadable: the file as a whole cannot be read as a schedule.
    """
    lacking = _(
        "it needs a row of headings with `staff number` and `amount`. Otherwise name its columns from the "
        "left, for example with --columns staff,name,skip,amount,amount"
    )
    given = name_columns(columns, COLUMN_NAMES, ("name", "amount"))
    if columns and not {"staff", "amount"} <= given.keys():
        raise Unreadable("file.columns", lacking)
    sheets = lists.load_sheets(name, data, (*_STAFF, *_AMOUNT, _PARTS))
    found = (
        (sheet, _apply_given(sheet, given, len(columns)) if columns else _find_layout(sheet))
        for sheet in sheets
    )
    rows = ListRows(*lists.choose_sheet(found, lacking), asset.symbol, asset.decimals)
    rows.check_headings(is_code_checked=not columns)
    schedule = _Schedule(rows, asset.decimals)
    deductions = schedule.read()
    if not deductions and not schedule.problems:
        raise Unreadable("file.kind", _("it has headings, but no deductions"))
    return deductions, schedule.problems


def _apply_given(sheet: Sheet, given: dict[str, list[int]], width: int) -> Layout | None:
    """Return the layout that begins with the first row that can be a deduction."""
    (staff,), amounts = given["staff"], tuple(given["amount"])
    for at, row in enumerate(sheet.rows[:HEAD_ROWS_MAX]):
        cells = [get_cell(row, column) for column in amounts]
        is_numbered = _has_digit(get_cell(row, staff)) and any(map(_has_digit, cells))
        if is_numbered or any(is_number(cell) or is_damaged(cell) for cell in cells):
            names, (currency,) = tuple(given.get("name", ())), given.get("currency", [None])
            head = Head(at - 1, at, sheet.rows[at - 1]) if at else NO_HEAD
            return Layout(head, staff, amounts, names, currency, max(width, len(row)))
    return None


def _find_layout(sheet: Sheet) -> Layout | None:
    """Return the layout with a column of amounts, or else with one for each kind of deduction."""
    if (head := lists.find_list_head(sheet, _STAFF, (*_AMOUNT, _PARTS))) is None:
        return None
    if (amount := lists.find_amount_column(head, _rank_amounts(sheet, head))) is not None:
        # A heading may span several columns, whose own headings in the next row are not known.
        below = sheet.rows[head.first] if head.first < len(sheet.rows) else []
        if is_text(below) and get_cell(below, amount) and not get_cell(head.cells, amount + 1):
            _check_no_deduction(sheet, head, amount + 1, get_cell(below, amount + 1))
        return lists.make_layout(head, _STAFF, (amount,))
    headings = list(map(split_heading, head.cells))
    parts = tuple(column for column, one in enumerate(headings) if one.bare in _PARTS)
    if not parts:
        return None
    layout = lists.make_layout(head, _STAFF, parts)
    for column, heading in enumerate(headings):
        if column not in (layout.person, *parts) and not _NO_MONEY.fullmatch(heading.name):
            _check_no_deduction(sheet, head, column, head.cells[column])
    return layout


def _check_no_deduction(sheet: Sheet, head: Head, column: int, heading: Cell) -> None:
    """Refuse a column with an unknown heading that holds numbers."""
    cells = (get_cell(row, column) for row in sheet.rows[head.first :])
    if any(is_number(cell) and _has_digit(cell) for cell in cells):
        text = _(
            "it has no total, and the column {heading} may be a deduction too. Name the columns from "
            "the left, for example with --columns staff,name,skip,amount,amount",
            heading=quote(read_cell(heading)),
        )
        raise Unreadable("file.columns", text)


def _rank_amounts(sheet: Sheet, head: Head) -> Ranks:
    """Return the headings of amounts, without Deduction if that column has only words, such as Loan."""
    for column in (column for column, cell in enumerate(head.cells) if fold_label(cell) in _KIND_HEADINGS):
        cells = [get_cell(one, column) for one in sheet.rows[head.first :]]
        if any(cells) and not any(map(is_number, cells)):
            return tuple(tuple(one for one in rank if one not in _KIND_HEADINGS) for rank in _AMOUNT)
    return _AMOUNT


class _Schedule:
    """Adds up the rows of each employee, and collects the problems."""

    def __init__(self, rows: ListRows, decimals: int) -> None:
        self._rows, self._layout, self._decimals = rows, rows.layout, decimals
        self._found: dict[str, Deduction] = {}
        self._seen: dict[tuple[str, str], int] = {}
        self._kinds: dict[str, int] = {}
        self._not_telling = {
            rows.layout.person,
            *rows.layout.amounts,
            *rows.layout.names,
            *self._list_serials(),
        }
        self._sums, self._previous_total = Sums(0), 0
        self._is_summed, self._deducted = False, 0
        self.problems: list[tuple[int, Message]] = []

    def read(self) -> list[Deduction]:
        """Return a deduction for each employee who has any."""
        for at, number, row in self._rows.walk():
            staff = self._rows.read_person(row)
            if self._is_remark(row, staff):
                continue
            amount = self._rows.check_row(number, row) or self._read_amount(at, row)
            if isinstance(amount, Message):
                problem: Message | None = amount
            elif (whose := self._find_total(row, staff, amount)) is not None:
                problem = self._check_total(amount, whose)
            else:
                problem = self._add(number, row, staff, amount)
            if problem:
                self.problems.append((number, problem))
            if self._deducted > SCHEDULE_ROWS_MAX:
                text = _("a schedule has at most {n:,} rows, and a total that fits the books")
                raise Unreadable("file.size", text(n=SCHEDULE_ROWS_MAX))
        return [one for one in self._found.values() if one.amount]

    def _list_serials(self) -> list[int]:
        """List the columns that only count the rows, and so do not tell two deductions apart."""
        rows = [row for __, __, row in self._rows.walk() if _has_digit(self._rows.read_person(row))]

        def counts(column: int) -> bool:
            texts = (read_cell(get_cell(row, column)).rstrip(".")[:9] for row in rows)
            return all(a.isdecimal() and b.isdecimal() and int(b) == int(a) + 1 for a, b in pairwise(texts))

        columns = range(max(map(len, rows), default=0))
        return [
            one
            for one in columns
            if fold(read_cell(get_cell(self._rows.head, one))) in _SERIAL or counts(one)
        ]

    def _is_remark(self, row: Row, staff: str) -> bool:
        """Return whether a row is a title or a remark, such as who prepared the schedule."""
        if any(
            is_number(cell) or is_damaged(cell) or _has_digit(cell) for cell in self._rows.list_amounts(row)
        ):
            return False
        is_sentence = len(row) == self._layout.person + 1 and " " in staff and not staff[-1].isdigit()
        return self._is_summed or is_sentence or not _has_digit(staff)

    def _read_amount(self, at: int, row: Row) -> int | Message:
        """Return the amount of a row. An empty cell is 0, unless its content may have been lost."""
        sheet, columns = self._rows.sheet, self._layout.amounts
        if len(self._rows.list_amounts(row)) < len(columns):
            if sheet.may_lack_results:
                return _("an amount is empty, and may be a formula without a result; enter it, or 0")
            if sheet.fields and sheet.fields[at] <= min(columns):
                return _("the amount is missing")
        return self._rows.read_amount(row, 0)

    def _find_total(self, row: Row, staff: str, amount: int) -> str | None:
        """Return the folded staff number whose total a row is: empty for all, and None if it is no total."""
        number, __, last_word = staff.rpartition(" ")
        if is_total_label(last_word) and fold_staff_number(number) in self._found:
            return fold_staff_number(number)
        if _has_digit(staff) and fold_staff_number(staff) not in self._found:
            return None  # This is the usual row, whose other cells need not be looked at.
        words = [cell for cell in row if cell is not None and not is_number(cell)]
        is_labelled = any(is_total_label(cell) or fold_label(cell) == "totalamount" for cell in words)
        if _has_digit(staff):
            is_labelled = is_labelled or any(_TOTAL_WORD.search(read_cell(cell)) for cell in words)
            return fold_staff_number(staff) if is_labelled else None
        if is_labelled or not words:
            return ""
        # Under any other label, the sum decides. A name belongs to somebody whose staff number is missing.
        is_sum = len(self._seen) > 1 and amount == self._sums.whole and not self._rows.read_name(row)
        return "" if is_sum and all(map(_has_digit, self._found)) else None

    def _check_total(self, amount: int, whose: str) -> Message | None:
        if whose:
            expected = self._found[whose].amount
            is_right = amount == expected
        else:
            expected, end = self._sums.whole, self._sums.end
            is_right = self._sums.is_total(amount, self._previous_total, end)
            self._is_summed, self._previous_total = amount == expected, end
        if is_right or self.problems:
            return None
        said, total = (format_amount(one, self._decimals) for one in (amount, expected))
        if whose:
            return _(
                "{said} is not the total of this employee's rows, which is {total}", said=said, total=total
            )
        why = _("it has no staff number, and {said} is not the total of the rows above, which is {total}")
        return why(said=said, total=total)

    def _add(self, number: int, row: Row, staff: str, amount: int) -> Message | None:
        self._sums.add(amount)
        self._is_summed = False
        if not staff:
            return _("the staff number is missing")
        if is_damaged(staff) or not is_staff_number(staff):
            why = _("{text} is not a staff number; format the column as text, and type it again")
            return why(text=quote(staff))
        key, name = fold_staff_number(staff), self._rows.read_name(row)
        known = self._found.setdefault(key, Deduction(number, staff, name, 0))
        if name and known.name and fold(name) != fold(known.name):
            why = _("the staff number {text} is also in row {first}, with another name")
            return why(text=quote(staff), first=known.row)
        kind = "\t".join(
            read_cell(one).casefold() for at, one in enumerate(row) if at not in self._not_telling
        )
        if (first := self._seen.setdefault((key, kind.rstrip("\t")), number)) != number:
            why = _("the staff number {text} is also in row {first}, and no column tells the two apart")
            return why(text=quote(staff), first=first)
        if amount and amount == known.amount and self._count_kinds(row) < self._kinds[key]:
            return _("it may be the total of this employee's rows; if it is, label it Total")
        self._deducted += bool(amount) and not known.amount
        self._found[key] = known._replace(amount=known.amount + amount)
        self._kinds[key] = self._count_kinds(row)
        return None

    def _count_kinds(self, row: Row) -> int:
        """Count the cells that may say which deduction a row is."""
        return sum(cell is not None for at, cell in enumerate(row) if at not in self._not_telling)


def _has_digit(cell: Cell) -> bool:
    return any(map(str.isdigit, read_cell(cell)))
