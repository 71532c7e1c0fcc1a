"""Sort the rows of a table into data, totals, doubles and footers; compare totals with what they sum."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from node.backoffice.importer.parsing.account_classes import AccountClasses
from node.backoffice.importer.parsing.column_fields import (
    AMOUNTS,
    CONTACTS,
    IGNORE,
    MONEY,
    OPEN,
    Column,
    Kind,
)
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.typed_table import Table
from node.common.i18n.message import _
from node.common.spreadsheets.headings import fold
from node.common.spreadsheets.numbers import is_damaged, is_number
from node.common.spreadsheets.sheets import UNCALCULATED, Row, format_row, get_cell, name_cell, show
from node.common.spreadsheets.totals import TOTAL_LABELS, Sums, is_sum

_NUMBERS: Final = ("member.number", "loan.number", "account.code")
_LABELS: Final = (
    *_NUMBERS,
    "member.name",
    "member.last",
    "member.first",
    "account.name",
    "line.name",
    "fund.name",
)
_NOT_SUMMED: Final = ("loan.instalment", "collateral.value")
_SIGNED: Final = re.compile(r"[:：]|^(?:page \d|第.*页)", re.IGNORECASE)
_SUBTOTAL_ROWS: Final = 1_000
"""Rows that an amount without any label is tried as the sum of."""


@dataclass(slots=True)
class SortedRows:
    """What stood between the data of a table; positions count rows of data.

    Args:
        totals: by their number on the sheet, how many rows of data stood above.
        twice: rows that were left out as doubles, likewise.
        headings: texts in one cell, likewise; in a trial balance they name its sections.
        remarks: row, label and column of amounts that are no data, such as cash that was counted.
    """

    totals: dict[int, int] = field(default_factory=dict)
    twice: dict[int, int] = field(default_factory=dict)
    headings: list[tuple[int, str]] = field(default_factory=list)
    remarks: list[tuple[int, str, int]] = field(default_factory=list)


def sort_rows(table: Table) -> SortedRows:
    """Put the rows of a table's layout into its data or aside, and list what is skipped."""
    sorter = _Sorter(table)
    for at in table.layout.body:
        sorter.add(at)
    sorter.ask_last_row()
    sorter.tell()
    return sorter.sorted


def compare_totals(table: Table, rows: SortedRows, parents: Sequence[int] = ()) -> None:
    """Compare rows and columns of totals with what they sum.

    Args:
        parents: positions of accounts that hold the sum of others.
    """
    for column in table.columns if rows.totals else ():
        if column.field in AMOUNTS and column.field not in _NOT_SUMMED:
            _compare_column(table, rows, column, parents)
    ageing, principal = list_ageing(table), table.find("loan.principal")
    if ageing and principal:
        _compare_across(table, principal, [ageing])
    for total in () if table.list_columns(OPEN) else table.list_columns("total"):
        parts = [
            one for one in table.columns if one.field in MONEY - {"total", "loan.granted", "loan.ageing"}
        ]
        left = [one for one in parts if one.index < total.index]
        groups = [
            [one for one in parts if one.field.startswith(start)]
            for start in ("savings.b", "savings", "s", "loan")
        ]
        runs = [left[at:] for at in range(len(left))]
        _compare_across(table, total, [one for one in (parts, *runs, *groups, ageing) if one] or [[]])


def list_ageing(table: Table) -> list[Column]:
    """Return the ageing columns of a table if they hold whole balances, so also those that are not late."""
    ageing = table.list_columns("loan.ageing")
    is_whole = any(not re.search(r"\d", one.heading) or one.heading.startswith("0") for one in ageing)
    return ageing if is_whole and len(ageing) > 1 else []


class _Sorter:
    def __init__(self, table: Table) -> None:
        self.sorted = SortedRows()
        self._table, self._inquiry, self._sheet = table, table.inquiry, table.sheet
        layout = table.layout
        self._read = [one.index for one in table.columns if one.field not in (IGNORE, "serial", *CONTACTS)]
        self._keys = [one.index for one in table.list_columns(*_NUMBERS)]
        self._labels = [one.index for one in table.list_columns(*_LABELS)]
        self._money = [one for one in table.columns if one.field in AMOUNTS or one.field == OPEN]
        self._serials = {one.index for one in table.list_columns("serial")}
        self._security = {
            one.index for one in table.columns if one.field.startswith(("guarantor", "collateral"))
        }
        self._summed = {one.index for one in self._money} - self._security
        self._reach = max(self._labels, default=0) + 3
        self._fields = max(self._sheet.fields[layout.heading : layout.body.start], default=0)
        self._width = max((one.index + 1 for one in table.columns), default=0)
        self._headings = self._sheet.rows[layout.heading : layout.body.start]
        words = "|".join(
            r"[-\s]*".join(map(re.escape, one.replace(" ", "")))
            for one in (*TOTAL_LABELS, *self._inquiry.vocabulary.words["total"])
        )
        self._is_total = re.compile(rf"(?i)\W*(?:{words})\W*").fullmatch
        self._has_total = re.compile(
            rf"(?i)^\W*(?:{words})(?![a-z\xc0-\u024f])|(?<![a-z])(?:{words})\W*$"
        ).search
        self._seen: dict[tuple[object, ...], int] = {}
        self._footers: list[int] = []
        self._classes = AccountClasses(self._inquiry.vocabulary, self._inquiry.given)

    def add(self, at: int) -> None:
        table, row, number = self._table, self._sheet.rows[at], self._sheet.numbers[at]
        filled = [index for index in self._read if index < len(row) and row[index] is not None]
        if self._fields and len(row) > max(self._fields, self._width):
            text = _(
                "it has more fields than there are headings; put quotation marks around text that contains a "
                "separator"
            )
            self._inquiry.refuse("row.fields", self._sheet.place(rows=(number,)), text, format_row(row))
            table.doubt()
            self._inquiry.has_gaps = True
        elif self._is_empty(row, filled):
            self._footers.append(number)
            table.units = row if at == table.layout.body.start else table.units
        elif self._is_total_row(row, filled, is_last=at + 1 == table.layout.body.stop):
            self.sorted.totals[number], table.aside[number] = len(table.rows), row
        elif self._is_footer(row, filled):
            self._footers.append(number)
            self.sorted.headings += [(len(table.rows), str(row[index])) for index in filled[:1]]
        elif remark := self._find_remark(row, filled):
            self.sorted.remarks.append((number, *remark))
            table.aside[number] = row
        elif (first := self._find_double(row, number)) != number:
            self.sorted.twice[number], table.aside[number] = len(table.rows), row
            text = _("a duplicate of row {first}; it is counted once", first=first)
            self._inquiry.note("row.twice", self._sheet.place(rows=(number,)), text, same_as=first)
        else:
            table.rows.append(row)
            table.numbers.append(number)

    def ask_last_row(self) -> None:
        """Ask about a last row whose amounts are the sums of all others, under a word that is not known."""
        table = self._table
        if len(table.rows) < 3 or len(table.rows) in self.sorted.totals.values():
            return
        last, others = table.rows[-1], table.rows[:-1]
        filled = [one.index for one in self._money if is_number(get_cell(last, one.index))]
        is_thinner = any(
            get_cell(last, at) is None and get_cell(others[-1], at) is not None for at in self._read
        )
        is_unnumbered = not any(re.search(r"\d", show(get_cell(last, at))) for at in self._keys)
        if (
            not filled
            or not (is_thinner or is_unnumbered)
            or (table.kind is Kind.ACCOUNTS and len(filled) < 2)
        ):
            return
        if not all(is_sum(last, others, at) for at in filled):
            return
        number = table.numbers[-1]
        text = _("its amounts are the totals of the rows above; what is this row?")
        choices = [
            Choice("total", _("their total")),
            Choice("member", _("an ordinary data row")),
        ]
        label = [show(cell) for cell in last if cell is not None and not is_number(cell)]
        finding = Finding("row.total", self._sheet.place(rows=(number,)), text, format_row(last))
        if self._inquiry.ask(finding, choices, label) != "member":
            table.aside[table.numbers.pop()] = table.rows.pop()
            self.sorted.totals[number] = len(table.rows)

    def tell(self) -> None:
        """List the rows that are no data."""
        for why, numbers, text in (
            ("total", self.sorted.totals, _("a total")),
            ("footer", self._footers, _("text that is not data")),
            (
                "remark",
                [one[0] for one in self.sorted.remarks],
                _("an amount that belongs to no row"),
            ),
        ):
            if numbers:
                self._inquiry.skip(why, self._sheet.place(rows=tuple(numbers)), text)

    def _is_empty(self, row: Row, filled: list[int]) -> bool:
        """Return whether a row has neither a label nor a digit, as rules and rows of units have."""
        is_label = (at in self._labels or at in self._security for at in filled if str(row[at]).strip("-=_ "))
        if not self._labels or any(is_label):
            return False
        return not any(re.search(r"\d", str(row[at])) or is_damaged(row[at]) for at in filled)

    def _is_total_row(self, row: Row, filled: list[int], *, is_last: bool) -> bool:
        texts = [cell for cell in row[: self._reach] if isinstance(cell, str) and self._has_total(cell[:80])]
        if not texts:
            is_bare = bool(self._labels and filled) and self._summed.issuperset(filled)
            return is_bare and self._may_be_sum(row, filled, is_last)
        has_key = any(re.search(r"\d", show(get_cell(row, at))) and row[at] not in texts for at in self._keys)
        if self._table.kind is Kind.ACCOUNTS:
            return True
        labels = [get_cell(row, at) for at in self._labels]
        if any(self._is_total(text) for text in texts):
            return not has_key or any(text in labels for text in texts)
        others = {*filled} - {one.index for one in self._money} - {*self._labels}
        return (
            not has_key
            and not others
            and not any(isinstance(one, str) and one not in texts for one in labels)
        )

    def _may_be_sum(self, row: Row, filled: list[int], is_last: bool) -> bool:
        """Return whether amounts without any label are a total: at the end, or where they are the sums."""
        if not all(is_number(row[at]) or row[at] == UNCALCULATED for at in filled):
            return False
        rows, first = self._table.rows, self._count_above_total()
        is_near = 1 < len(rows) - first <= _SUBTOTAL_ROWS
        return is_last or len(filled) > 1 or (is_near and is_sum(row, rows[first:], filled[0]))

    def _count_above_total(self) -> int:
        """Return how many rows of data stand above the newest total."""
        return next(reversed(self.sorted.totals.values()), 0)

    def _is_footer(self, row: Row, filled: list[int]) -> bool:
        if not filled or row in self._headings:
            return True
        if len(filled) == 1:
            is_key = filled[0] in self._keys and re.fullmatch(r"\S*\d", show(row[filled[0]]))
            return filled[0] not in self._security and not is_key and not is_number(row[filled[0]])
        first = row[filled[0]]
        if not isinstance(first, str) or not (_SIGNED.search(first) or first.startswith(("--", "==", "__"))):
            return False
        return not any(is_number(row[at]) and show(row[at]).strip("-") for at in filled)

    def _find_remark(self, row: Row, filled: list[int]) -> tuple[str, int] | None:
        """Return label and column of an amount that stands below a table of members or loans."""
        if len(filled) > 2 or self._table.kind in (Kind.ACCOUNTS, Kind.FUNDS, Kind.BUDGET, Kind.SECURITY):
            return None
        places = filled if len(filled) == 2 else [at for at, cell in enumerate(row) if cell is not None]
        places = sorted((at for at in places if at not in self._serials), key=lambda at: is_number(row[at]))
        cells = [row[at] for at in places]
        if len(cells) != 2 or not isinstance(cells[0], str) or is_number(cells[0]) or not is_number(cells[1]):
            return None
        is_below = 0 < len(self._table.rows) == self._count_above_total() and not re.fullmatch(
            r"\S*\d", show(cells[0])
        )
        is_fund = any(fold(name) in fold(cells[0]) for name in self._inquiry.given.funds)
        is_money = self._classes.find_money(cells[0]) and (
            is_below or len(cells[0].split()) != 2
        )  # No Jo Cash.
        if (is_below and (self._keys or is_fund)) or is_money:
            return show(cells[0]), places[1]
        return None

    def _find_double(self, row: Row, number: int) -> int:
        """Return the number of the first row that is the same as this one."""
        if self._table.kind is Kind.ENTRIES or not any(get_cell(row, at) is not None for at in self._labels):
            return number
        cells = (one for at, one in enumerate(row) if at not in self._serials) if self._serials else row
        key = tuple([one.strip().casefold() if isinstance(one, str) else one for one in cells])
        return self._seen.setdefault(key, number)


def _compare_column(table: Table, rows: SortedRows, column: Column, parents: Sequence[int]) -> None:
    amounts, aside = table.amounts(column), table.amounts_aside(column)
    if not table.is_read(column):
        return
    for at in parents:
        amounts[at] = 0
    starts = {*rows.totals.values(), *parents, *(at for at, _ in rows.headings)}
    once, before = Sums(0, (amount or 0 for amount in amounts), starts), 0
    for number, at in rows.twice.items():
        amounts[at - 1] = (amounts[at - 1] or 0) + (aside[number] or 0)
    twice = Sums(0, (amount or 0 for amount in amounts), starts)
    for number, above in rows.totals.items():
        end, total = above or len(amounts), aside[number]
        previous, before = before if before < end else 0, above
        if total is None or once.is_total(total, previous, end):
            continue
        place = table.sheet.place(cells=(name_cell(column.index, number),))
        money = str if column.field == "shares.count" else table.inquiry.money
        if rows.twice and twice.is_total(total, previous, end):
            text = _("this total counts a row twice")
            row, facts = (
                table.sheet.place(rows=(number,)),
                {"column": name_cell(column.index), "because": "row.twice"},
            )
            table.inquiry.note("sum.differs", row, text, money(total), **facts)
        else:
            rest = once.compute_page(previous, end)
            text = _(
                "the stated total is {total}, but its rows add up to {rows}",
                total=money(total),
                rows=money(rest),
            )
            table.inquiry.refuse("sum.differs", place, text, total=total, sum=rest, difference=rest - total)


def _compare_across(table: Table, total: Column, candidates: list[list[Column]]) -> None:
    """Compare a column with the sum of others in each row; of several sets, the one that fits best."""
    totals = table.amounts(total)
    best: list[tuple[int, int]] | None = None
    for parts in candidates:
        sums = [
            sum(filter(None, row))
            for row in zip(table.amounts(None), *map(table.amounts, parts), strict=True)
        ]
        if not all(map(table.is_read, (total, *parts))):
            return
        wrong = [(at, sums[at]) for at, one in enumerate(totals) if one is not None and sums[at] != one]
        best = wrong if best is None or len(wrong) < len(best) else best
        if not best:
            return
    if best and len(best) == len(totals) > 2:
        text = _(
            "this column is not the total of the adjacent columns in any row; define it in headings.toml, or "
            "remove it"
        )
        table.inquiry.refuse("sum.differs", table.place_heading(total), text, total.heading)
        return
    for at, found in best or ():
        text = _("the adjacent amounts total {sum}", sum=table.inquiry.money(found))
        table.inquiry.refuse(
            "sum.differs",
            table.place(total, at),
            text,
            table.format_cell(total, at),
            total=totals[at],
            sum=found,
        )
