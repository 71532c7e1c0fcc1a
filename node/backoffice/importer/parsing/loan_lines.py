"""The rows of a loan book and of a schedule, with their cells read."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Final

from node.backoffice.importer.parsing.column_fields import Column
from node.backoffice.importer.parsing.findings import CellRef
from node.backoffice.importer.parsing.instalments import Period, is_open
from node.backoffice.importer.parsing.sheets import get_cell, show
from node.backoffice.importer.parsing.statuses import read_loan_statuses
from node.backoffice.importer.parsing.table_rows import list_ageing
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldRow, RepaymentMethod
from node.common.i18n.message import _

_AMOUNTS: Final = (
    "granted",
    "principal",
    "interest",
    "penalty",
    "instalment",
    "repaid",
    "principal_paid",
    "repayable",
)
_DAYS: Final = ("start", "first", "due", "end")
_UNITS: Final = (
    (r"fortnight|bi-?weekly", Period(0, 14)),
    (r"week|周", Period(0, 7)),
    (r"quarter|季", Period(3)),
    (r"month|月", Period(1)),
    (r"year|annual|年", Period(12)),
    (r"day|daily|天|日", Period(0, 1)),
)


@dataclass(slots=True)
class LoanLine:
    """What a row of a loan book says; None where it says nothing.

    Args:
        first, due, end: the days of the first, the next unpaid and the last instalment.
        count: of all instalments.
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

    def place(self, *fields: str) -> CellRef:
        """Return the cell of the first of some fields that the table has; else the row."""
        return self.table.place(next(filter(None, map(self.table.find, fields)), None), self.at)


def read_lines(table: Table) -> Iterator[LoanLine]:
    """Yield a line for each row of a loan book."""
    vocabulary = table.inquiry.vocabulary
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
    values["rate_ppm"] = table.rates(rate, _read_units(table, rate))
    values["count"], values["period"] = _read_counts(table)
    statuses = read_loan_statuses(table)
    said = map(table.texts, table.list_columns("loan.method"))
    methods = [" ".join(one) for one in zip(table.texts(None), *said, strict=True)]
    method_of = {text: vocabulary.find_word("method", text, anywhere=True) for text in set(methods)}
    graces = [table.amounts(column) for column in table.list_columns("loan.grace")]
    for at, number in enumerate(table.keys(table.find("loan.number"))):
        method = method_of[methods[at]]
        yield LoanLine(
            *(table, at, number, statuses[at]),
            method=RepaymentMethod(method) if method else None,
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


def _read_units(table: Table, column: Column | None) -> list[str]:
    """Return the cells of a column without a heading to the right of one; Fineract has its unit there."""
    headings = table.layout.headings
    if column is None or get_cell(list(headings), column.index + 1):
        return [""] * len(table.rows)
    return [show(get_cell(row, column.index + 1)) for row in table.rows]


def _read_counts(table: Table) -> tuple[list[int | None], list[Period]]:
    """Return the number of instalments of each row, and the time between two."""
    column, every_column = table.find("loan.rows"), table.find("loan.every")
    every = [
        " ".join(one) for one in zip(table.texts(every_column), _read_units(table, every_column), strict=True)
    ]
    texts = list(zip(table.texts(column), every, strict=True))
    known = {pair: _parse_count(*pair, column.heading if column else "") for pair in set(texts)}
    for at, pair in enumerate(texts):
        if column and pair[0].strip("-0") and not known[pair][0]:
            table.refuse_cell("cell.number", column, at, _("this is not a number of instalments"))
    return [known[pair][0] for pair in texts], [known[pair][1] for pair in texts]


def _parse_count(text: str, every: str, heading: str) -> tuple[int | None, Period]:
    """Read a number of instalments, or a term such as "2 years"."""
    step, times = _find_unit(every), int(found[0]) if (found := re.match(r"[1-9]\d{0,2}", every)) else 1
    unit = _find_unit(text) or _find_unit(heading)
    period = step or (unit if unit and unit.days > 1 else Period())
    period = Period(period.months * times, period.days * times)
    found = re.fullmatch(r"(\d{1,5})(?:[.,]0+)? ?[^\W\d]*", text)
    count = int(found[1]) if found else 0
    if unit and unit != period and count:
        count = max(round(count * _count_days(unit) / _count_days(period)), 1)
    return count or None, period


def _find_unit(text: str) -> Period | None:
    return next((period for words, period in _UNITS if re.search(words, text.casefold())), None)


def _count_days(period: Period) -> float:
    return period.days or period.months * 365 / 12
