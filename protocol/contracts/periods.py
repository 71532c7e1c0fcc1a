"""Calendar periods: every n days, weeks or months from an anchor day, for grants and jobs.

A month's day is clamped to the month's end, always from the anchor: 31 Jan, 29 Feb, 31 Mar.
A day is a number of the co-op's calendar.

*Source*: docs/developers/transactions.md#limits, #authority, #jobs.
"""

from typing import Annotated, Final, TypeAlias

from protocol.money import add_months, date_from_days
from protocol.params import PERIOD_EVERY_MAX
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import Record
from protocol.vm.values import Uint32

DAY_MAX: Final = (1 << 32) - 1


class Unit(Choice):
    """The unit of a period; `once` is one period that never ends."""

    ONCE: Final = 0
    DAYS: Final = 1
    WEEKS: Final = 2
    MONTHS: Final = 3


PeriodUnit: TypeAlias = Annotated[int, Integer("unit", Unit.ONCE, Unit.MONTHS), Unit]
Every: TypeAlias = Annotated[int, Integer("every", 1, PERIOD_EVERY_MAX)]


class Period(Record):
    """A series of periods of `every` units each."""

    unit: PeriodUnit
    every: Every
    anchor_day: Annotated[Uint32, "first day of the first period, days since 1970-01-01"]

    def first_day(self, index: int) -> int:
        """Compute the first day of a period."""
        match self.unit:
            case Unit.ONCE:
                return self.anchor_day if index == 0 else DAY_MAX
            case Unit.DAYS:
                return self.anchor_day + index * self.every
            case Unit.WEEKS:
                return self.anchor_day + index * self.every * 7
            case Unit.MONTHS:
                return add_months(self.anchor_day, index * self.every)
            case _:
                raise AssertionError(f"no unit {self.unit}")

    def index_of(self, day: int) -> int:
        """Compute the period in which a day lies; negative before the anchor."""
        if self.unit == Unit.ONCE or day < self.anchor_day:
            return 0 if day >= self.anchor_day else -1
        if self.unit != Unit.MONTHS:
            return (day - self.anchor_day) // (self.every * (7 if self.unit == Unit.WEEKS else 1))
        (year, month, _), (first_year, first_month, _) = date_from_days(day), date_from_days(self.anchor_day)
        months = (year - first_year) * 12 + month - first_month
        if add_months(self.anchor_day, months) > day:
            months -= 1
        return months // self.every
