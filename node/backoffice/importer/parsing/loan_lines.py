"""The rows of a loan book and of a schedule, with their cells read."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any, Final

from node.backoffice.importer.parsing.column_fields import Column
from node.backoffice.importer.parsing.instalments import Period, is_open
from node.backoffice.importer.parsing.loan_columns import (
    check_brackets,
    read_beside,
    read_methods,
    read_terms,
)
from node.backoffice.importer.parsing.statuses import read_loan_statuses
from node.backoffice.importer.parsing.table_rows import list_ageing
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldRow, RepaymentMethod
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import CellRef

_AMOUNTS: Final = (
    "granted",
    "principal",
    "interest",
    "penalty",
    "instalment",
    "payment",
    "repaid",
    "principal_paid",
    "repayable",
)
_DAYS: Final = ("start", "first", "due", "end")
YEARS_MAX: Final = 100
"""The longest term, and the longest time overdue."""


@dataclass(slots=True)
class LoanLine:
    """What a row of a loan book says; None where it says nothing.

    Args:
        first, due, end: the days of the first, the next unpaid and the last instalment.
        instalment: the principal of one; `payment` is its amount where that may include interest.
        count: of all instalments.
        has_own_due: `due` is that of the file, and was not derived.
        due_day: the day of the month of all instalments, if it is not that of the disbursement.
        status: a key of the words `loan.*` in headings.toml.
    """

    table: Table
    at: int
    number: str
    status: str
    granted: int | None
    principal: int | None
    interest: int | None
    penalty: int | None
    instalment: int | None
    payment: int | None
    repaid: int | None
    principal_paid: int | None
    repayable: int | None
    start: date | None
    first: date | None
    due: date | None
    end: date | None
    late: int | None
    rate_ppm: int | None
    method: RepaymentMethod | None
    count: int | None
    period: Period
    has_grace: bool
    has_own_due: bool = True
    due_day: int | None = None

    def find_first_unpaid(self) -> date | None:
        """Return the day of the oldest unpaid instalment, if the days overdue or the next due day tell it."""
        if self.late and self.late > 0:
            return self.table.inquiry.given.cut_over - timedelta(min(self.late, YEARS_MAX * 365))
        return self.due

    def find_last_day(self) -> date | None:
        """Return the day on which the term ends, if it has a known beginning."""
        anchor = self.first or self.start
        return self.period.add(anchor, self.count - bool(self.first)) if anchor and self.count else None

    def place(self, *fields: str) -> CellRef:
        """Return the cell of the first of some fields that the table has; else the row."""
        return self.table.place(next(filter(None, map(self.table.find, fields)), None), self.at)


def read_lines(table: Table) -> Iterator[LoanLine]:
    """Yield a line for each row of a loan book."""
    values: dict[str, Sequence[Any]] = {
        name: _read_positive(table, table.find(f"loan.{name}")) for name in _AMOUNTS
    }
    values |= {name: table.days(table.find(f"loan.{name}")) for name in _DAYS}
    if not table.find("loan.principal") and (ageing := list_ageing(table)):
        values["principal"] = [
            sum(filter(None, one)) for one in zip(*map(table.amounts, ageing), strict=True)
        ]
    for name in ("principal", "interest", "late"):  # In these columns an empty cell is nothing, not unknown.
        if column := table.find(f"loan.{name}"):
            values[name] = [one or 0 for one in values.get(name) or table.amounts(column)]
    values.setdefault("late", table.amounts(None))
    rate = table.find("loan.rate")
    values["rate_ppm"] = table.rates(rate, read_beside(table, rate))
    values |= _read_terms(table, values["start"], values["end"])
    values["method"] = read_methods(table)
    check_brackets(table)
    statuses = read_loan_statuses(table)
    graces = [table.amounts(column) for column in table.list_columns("loan.grace")]
    for at, number in enumerate(table.keys(table.find("loan.number"))):
        yield LoanLine(
            *(table, at, number, statuses[at]),
            has_grace=any(grace[at] for grace in graces),
            **{name: column[at] for name, column in values.items()},
        )


class Schedules:
    """The open instalments of all schedules, by the number of their loan.

    Attributes:
        faulty: loans of which a row could not be read.
    """

    def __init__(self, tables: Sequence[Table]) -> None:
        self.faulty: set[str] = set()
        self._rows: dict[str, list[OldRow]] = defaultdict(list)
        self._firsts: dict[str, tuple[Table, int]] = {}
        for table in tables:
            check_brackets(table)
            self._add(table)

    def take(self, number: str) -> list[OldRow] | None:
        """Remove and return the rows of a loan, oldest first and one for each day."""
        self._firsts.pop(spell_loan(number), None)
        rows = self._rows.pop(spell_loan(number), None)
        merged: list[OldRow] = []
        for row in sorted(rows or ()):
            if merged and merged[-1].due == row.due:
                row = OldRow(
                    row.due, *(one + other for one, other in zip(merged.pop()[1:], row[1:], strict=True))
                )
            merged.append(row)
        return None if rows is None else merged

    def list_left(self) -> list[tuple[Table, int]]:
        """Return the first row of each loan that has open rows and was not taken."""
        return [first for key, first in self._firsts.items() if self._rows[key]]

    def _add(self, table: Table) -> None:
        names = ("principal", "interest", "principal_paid", "interest_paid")
        amounts = [_read_positive(table, table.find(f"row.{name}")) for name in names]
        days, statuses = table.days(table.find("row.due")), table.texts(table.find("row.status"))
        paid = {
            text for text in set(statuses) if table.inquiry.vocabulary.find_word("loan", text) == "repaid"
        }
        key, last = "", ""
        for at, (number, day) in enumerate(zip(table.texts(table.find("loan.number")), days, strict=True)):
            if number and number != last:  # Many name the loan in its first row only.
                key, last = spell_loan(number), number
            self._firsts.setdefault(key, (table, at))
            row = OldRow(day or date.min, *(column[at] or 0 for column in amounts))
            if day is None and at not in table.faulty:
                column = table.find("row.due")
                assert column, "it makes the kind"
                table.refuse_cell("cell.date", column, at, _("an instalment needs a due date"))
            if row.principal_paid > row.principal or row.interest_paid > row.interest:
                text = _("the amount paid exceeds this instalment")
                table.inquiry.refuse("loan.rows", table.place(None, at), text, loan=last)
                table.faulty.add(at)
            if at in table.faulty or table.is_provisional:
                self.faulty.add(key)
            self._rows[key] += [row] if is_open(row) and statuses[at] not in paid else []


def spell_loan(number: str) -> str:
    """Return what the spellings of a loan's number share."""
    return number.casefold().lstrip("0") or number


def _read_positive(table: Table, column: Column | None) -> list[int | None]:
    amounts = table.amounts(column)
    for at, amount in enumerate(amounts):
        if column and amount and amount < 0:
            table.refuse_cell("cell.number", column, at, _("this cannot be negative"))
            table.doubt(column)
            amounts[at] = None
    return amounts


def _read_terms(
    table: Table, starts: Sequence[date | None], ends: Sequence[date | None]
) -> dict[str, Sequence[Any]]:
    """Return counts, periods and last days. A term that is no whole number of periods gives a last day."""
    terms, column, ends = read_terms(table), table.find("loan.rows"), list(ends)
    for at, (term, start) in enumerate(zip(terms, starts, strict=True)):
        if column and term.length and not ends[at]:
            parts, whole = term.length.share_of_year
            if start and parts <= YEARS_MAX * whole:
                ends[at] = term.length.add(start, 1)
            else:
                table.refuse_cell("cell.number", column, at, _("this is not a number of instalments"))
    return {
        "count": [one.count_of_rows for one in terms],
        "period": [one.period for one in terms],
        "end": ends,
    }
