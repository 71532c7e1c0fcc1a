"""Sum a balance over the days or the months of a business year. A day counts with the balance at its end."""

from bisect import bisect_left
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import TypeAlias

from protocol.contracts.surplus.rows import MONTHS
from protocol.money import add_months, compute_midnight, date_from_days

Change: TypeAlias = tuple[int, int]
"""A day, and by how much a balance changed on it."""


@dataclass(frozen=True)
class Year:
    """A business year: twelve months from the first day of a month, in the co-op's calendar.

    Args:
        is_dated: its patronage goes by value dates, and imported balances count from its start.
    """

    first_day: int
    utc_offset_seconds: int
    is_dated: bool = False

    @cached_property
    def month_ends(self) -> tuple[int, ...]:
        """Return the last day of each month."""
        return tuple(add_months(self.first_day, month + 1) - 1 for month in range(MONTHS))

    @property
    def last_day(self) -> int:
        """Return its last day."""
        return self.month_ends[-1]

    @property
    def name(self) -> int:
        """Return the calendar year in which it ends."""
        return date_from_days(self.last_day)[0]

    @property
    def days(self) -> int:
        """Return how many days it has."""
        return self.last_day - self.first_day + 1

    @property
    def times(self) -> range:
        """Return its Unix seconds."""
        first, end = self.first_day, self.last_day + 1
        return range(*[compute_midnight(day, self.utc_offset_seconds) for day in (first, end)])


def sum_days(changes: Iterable[Change], year: Year) -> int:
    """Sum the balance of each day."""
    first, end = year.first_day, year.last_day + 1
    return sum(change * (end - max(day, first)) for day, change in changes if day < end)


def sum_month_ends(changes: Iterable[Change], year: Year) -> int:
    """Sum the balance of each month's last day."""
    return sum(change * (MONTHS - bisect_left(year.month_ends, day)) for day, change in changes)


def sum_month_lows(changes: Iterable[Change], year: Year) -> int:
    """Sum the lowest balance with which a day of each month ended."""
    by_day: dict[int, int] = {}
    for day, change in changes:
        by_day[day] = by_day.get(day, 0) + change
    ahead = sorted(by_day.items(), reverse=True)
    total, balance, first = 0, 0, year.first_day
    for last in year.month_ends:
        while ahead and ahead[-1][0] <= first:
            balance += ahead.pop()[1]
        lowest = balance
        while ahead and ahead[-1][0] <= last:
            balance += ahead.pop()[1]
            lowest = min(lowest, balance)
        total, first = total + lowest, last + 1
    return total
