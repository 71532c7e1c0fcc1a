"""The arithmetic of instalments: rows from terms, and what payments leave of them. All in minor units."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from functools import lru_cache
from typing import Final, NamedTuple

from node.backoffice.importer.source_data import OldRow, RepaymentMethod
from node.common.spreadsheets.dates import add_months

_MILLION: Final = 1_000_000
_YEAR_DAYS: Final = 365
_YEAR_WEEKS: Final = 52
_MONTH_DAYS: Final = 30
_SHIFT_DAYS: Final = 3
"""A due day may be moved so far, for a weekend or the end of a month."""
_CRUMB: Final = 100
"""Less than one part in so many of an instalment is what rounding left."""


class Period(NamedTuple):
    """The time between two instalments."""

    months: int = 1
    days: int = 0

    def add(self, day: date, count: int) -> date:
        """Return the day so many periods later."""
        return day + timedelta(self.days * count) if self.days else add_months(day, self.months * count)

    def times(self, count: int) -> "Period":
        """Return a period that is so many times as long."""
        return Period(self.months * count, self.days * count)

    def measure(self, first: date, last: date) -> float:
        """Return about how many periods lie between two days."""
        return (last - first).days / (self.days or self.months * 365.25 / 12)

    def is_near(self, one: date, other: date) -> bool:
        """Return whether two days can be those of the same instalment."""
        return abs((one - other).days) <= (min(_SHIFT_DAYS, self.days // 2) if self.days else _SHIFT_DAYS)

    def count_in(self, length: "Period") -> int | None:
        """Return how many periods make a length, if a whole number does; a month may have 30 days."""
        (parts, whole), (all_parts, all_whole) = self.share_of_year, length.share_of_year
        ratios = [(all_parts * whole, all_whole * parts)]
        if length.days:
            ratios.insert(0, (length.days, self.days or self.months * _MONTH_DAYS))
        return next((above // below for above, below in ratios if not above % below), None)

    def annualise(self, rate_ppm: int) -> int:
        """Return the yearly rate of a rate for this period."""
        parts, whole = self.share_of_year
        return _divide(rate_ppm * whole, parts)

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


def build_rows(terms: Terms, balance: int, days: Sequence[date], payment: int | None = None) -> list[OldRow]:
    """Return rows that repay a balance on some days; the last takes what rounding leaves.

    Args:
        payment: the amount of each instalment with its interest, if it is not to be calculated.
    """
    count, method = len(days), terms.method
    is_level = method is RepaymentMethod.EQUAL_INSTALMENT
    level = payment or (_compute_level(terms, balance, count) if is_level else 0)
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


def count_payments(terms: Terms, balance: int, payment: int, most: int) -> int:
    """Return how many instalments with interest repay a balance; more than `most` if so many do not."""
    for count in range(1, most + 1):
        balance -= payment - terms.compute_interest(balance)
        if balance * _CRUMB < payment:
            return count
    return most + 1


def is_crumb(row: OldRow) -> bool:
    """Return whether only a rounding difference is left of a row's principal."""
    return (row.principal - row.principal_paid) * _CRUMB < row.principal


def is_barely_paid(row: OldRow) -> bool:
    """Return whether only a rounding difference was paid of a row's principal."""
    return 0 < row.principal_paid * _CRUMB < row.principal


def defer_interest(rows: Sequence[OldRow], amount: int, day: date) -> list[OldRow]:
    """Return rows whose first one after a day asks for more interest; without one, the next day does."""
    due, coming = [row for row in rows if row.due <= day], [row for row in rows if row.due > day]
    first = coming[0] if coming else OldRow(day + timedelta(1), 0, 0)
    return [*due, first._replace(interest=first.interest + amount), *coming[1:]]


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
