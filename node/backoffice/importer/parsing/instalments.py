"""The arithmetic of instalments: rows from terms, and what payments leave of them. All in minor units."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from functools import lru_cache
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.dates import add_months
from node.backoffice.importer.source_data import OldRow, RepaymentMethod

_MILLION: Final = 1_000_000
_YEAR_DAYS: Final = 365
_YEAR_WEEKS: Final = 52


class Period(NamedTuple):
    """The time between two instalments."""

    months: int = 1
    days: int = 0

    def add(self, day: date, count: int) -> date:
        """Return the day so many periods later."""
        return day + timedelta(self.days * count) if self.days else add_months(day, self.months * count)

    @property
    def share_of_year(self) -> tuple[int, int]:
        """Return numerator and denominator."""
        if not self.days:
            return self.months, 12
        return (self.days, _YEAR_DAYS) if self.days % 7 else (self.days // 7, _YEAR_WEEKS)


@dataclass(frozen=True, slots=True)
class Terms:
    """What a loan costs; the rate is of a year."""

    granted: int
    rate_ppm: int
    method: RepaymentMethod
    period: Period = Period()

    def compute_interest(self, balance: int, periods: int = 1) -> int:
        """Return the interest of some periods, rounded half up."""
        parts, whole = self.period.share_of_year
        lent = self.granted if self.method is RepaymentMethod.FLAT else balance
        return _divide(lent * self.rate_ppm * parts * periods, whole * _MILLION)


@lru_cache(maxsize=8_192)
def list_due_days(anchor: date, period: Period, first: int, count: int) -> tuple[date, ...]:
    """Return so many due days, from so many periods after a day on."""
    return tuple(period.add(anchor, n) for n in range(first, first + count))


def build_rows(terms: Terms, balance: int, days: Sequence[date]) -> list[OldRow]:
    """Return rows that repay a balance on some days; the last takes what rounding leaves."""
    count, method = len(days), terms.method
    level = _compute_level(terms, balance, count) if method is RepaymentMethod.EQUAL_INSTALMENT else 0
    part = 0 if method in (RepaymentMethod.INTEREST_ONLY, RepaymentMethod.BULLET) else _divide(balance, count)
    rows = []
    for n, day in enumerate(days, 1):
        interest = terms.compute_interest(balance)
        if method is RepaymentMethod.FLAT and n == count:
            interest = max(terms.compute_interest(balance, count) - interest * (count - 1), 0)
        principal = balance if n == count else min(max(level - interest, 0) if level else part, balance)
        rows.append(OldRow(day, principal, interest))
        balance -= principal
    return rows


def count_down(terms: Terms, balance: int, instalment: int, first: date) -> list[OldRow]:
    """Return rows that each repay so much principal, until the balance is used up."""
    rows = []
    for day in list_due_days(first, terms.period, 0, -(-balance // instalment)):
        rows.append(OldRow(day, min(instalment, balance), terms.compute_interest(balance)))
        balance -= instalment
    return rows


def compute_simple_interest(balance: int, rate_ppm: int, days: int) -> int:
    """Return the interest of so many days."""
    return _divide(balance * rate_ppm * days, _YEAR_DAYS * _MILLION)


def pay_amount(rows: Sequence[OldRow], amount: int) -> list[OldRow]:
    """Return the rows that a sum of payments leaves: oldest first, in each row interest first."""
    for at, row in enumerate(rows):
        if amount < row.principal + row.interest:
            on_interest = min(amount, row.interest)
            return [
                row._replace(principal_paid=amount - on_interest, interest_paid=on_interest),
                *rows[at + 1 :],
            ]
        amount -= row.principal + row.interest
    return []


def pay_principal(rows: Sequence[OldRow], amount: int, day: date) -> list[OldRow]:
    """Return the rows that repaid principal leaves. Rows without principal count as paid until a day."""
    for at, row in enumerate(rows):
        if amount < row.principal or (not row.principal and not amount and row.due > day):
            paid = row._replace(principal_paid=amount, interest_paid=row.interest if amount else 0)
            return [paid, *rows[at + 1 :]]
        amount -= row.principal
    return []


def sum_principal(rows: Sequence[OldRow]) -> int:
    """Return the principal that rows still ask for."""
    return sum(row.principal - row.principal_paid for row in rows)


def sum_interest_due(rows: Sequence[OldRow], day: date) -> int:
    """Return the interest that rows due by a day still ask for."""
    return sum(row.interest - row.interest_paid for row in rows if row.due <= day)


def fit_interest(rows: Sequence[OldRow], owed: int, day: date) -> tuple[list[OldRow], int]:
    """Return rows that ask for so much interest by a day, and the part of it that is not due yet.

    Less than the rows say was paid, oldest first. More lies on the last row that is due; where none is, it
    has arisen for the next one.
    """
    fitted, more = list(rows), owed - sum_interest_due(rows, day)
    due = sum(row.due <= day for row in rows)
    if more > 0 and due:
        fitted[due - 1] = rows[due - 1]._replace(interest=rows[due - 1].interest + more)
    elif more > 0:
        first = rows[0]
        fitted[0] = first._replace(interest=max(first.interest, first.interest_paid + more))
        return fitted, more
    for at in range(due if more < 0 else 0):
        paid = min(-more, rows[at].interest - rows[at].interest_paid)
        fitted[at], more = rows[at]._replace(interest_paid=rows[at].interest_paid + paid), more + paid
    return [row for row in fitted if is_open(row)] or fitted[-1:], 0


def is_open(row: OldRow) -> bool:
    """Return whether a row still asks for something."""
    return row.principal > row.principal_paid or row.interest > row.interest_paid


def _compute_level(terms: Terms, balance: int, count: int) -> int:
    parts, whole = terms.period.share_of_year
    rate, unit = terms.rate_ppm * parts, whole * _MILLION
    if not rate:
        return _divide(balance, count)
    grown: int = (unit + rate) ** count
    return _divide(balance * rate * grown, unit * (grown - unit**count))


def _divide(numerator: int, denominator: int) -> int:
    return (2 * numerator + denominator) // (2 * denominator)
