"""Hold the indicators against their limits, and find the day on which each was crossed.

Nothing is written down: the day follows from the books, so all nodes name the same one, also after a restart.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from node.backoffice.risk.day_balances import Books, NoJournal
from node.backoffice.risk.history import BalanceCursor, Reading, Survey, load_limits
from node.backoffice.risk.indicators import Limit, Side
from node.backoffice.risk.portfolio import CurrentLoans, Portfolio
from protocol.money import date_from_days, days_from_date

YOUNG_DAYS: Final = 90
"""For so many days after the founding, breaches are reported to the board but not to the operators."""


@dataclass(frozen=True, slots=True)
class Alarm:
    """A limit that is crossed.

    Args:
        since: the first of the days at whose ends it has been crossed without a break.
        is_older: it may be older: the search ends on 1 January of last year, and with the journal.
    """

    side: Side
    limit_bp: int
    since: int
    is_older: bool = False


@dataclass(frozen=True, slots=True)
class Watch:
    """The indicators of a currency at the end of a day, with their limits and alarms by name."""

    day: int
    reading: Reading
    limits: Mapping[str, Limit]
    alarms: Mapping[str, Alarm]


class Watcher:
    """Watch one currency. It remembers loans and alarms, so another look costs what changed since."""

    def __init__(self, asset: int) -> None:
        self.asset = asset
        self.loans = CurrentLoans(asset)
        self._year_before = BalanceCursor(asset)
        self._last: Watch | None = None

    def look(self, books: Books, day: int) -> Watch:
        """Return how it stands at the end of a day, under the limits of today.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        today, limits = self.loans.catch_up(books), load_limits(books.view)
        reading = Survey(books, self.asset, today, self._year_before).read(day)
        crossed = _find_crossed(reading, limits)
        alarms = {name: Alarm(*end, since=day) for name, end in crossed.items()}
        watch = Watch(day, reading, limits, self._date(books, today, day, limits, alarms))
        if day == books.last_day:
            self._last = watch
        return watch

    def _date(
        self, books: Books, today: Portfolio, day: int, limits: Mapping[str, Limit], alarms: dict[str, Alarm]
    ) -> dict[str, Alarm]:
        """Go back day by day until each limit held, or until what the last look found."""
        survey, undated, last = Survey(books, self.asset, today), dict(alarms), self._last
        floor = days_from_date(date_from_days(day)[0] - 1, 1, 1)
        while True:
            for name, alarm in list(undated.items()):
                alarms[name] = Alarm(alarm.side, alarm.limit_bp, day)
                known = last.alarms.get(name) if last is not None and last.day == day else None
                if (
                    known
                    and (known.side, known.limit_bp) == (alarm.side, alarm.limit_bp)
                    and known.since >= floor
                ):
                    alarms[name] = known
                    del undated[name]
            if not undated or (day == books.first_day and not books.store.base()):
                return alarms
            try:
                before = survey.read(day - 1) if day > floor else None
            except NoJournal:
                before = None
            crossed = {} if before is None else _find_crossed(before, limits)
            for name, alarm in list(undated.items()):
                if crossed.get(name) != (alarm.side, alarm.limit_bp):
                    is_older = before is None or name not in before.ratios
                    alarms[name] = Alarm(alarm.side, alarm.limit_bp, day, is_older)
                    del undated[name]
            day -= 1


def is_young(books: Books) -> bool:
    """Return whether a co-op is too new to meet the limits: it has had no time to lend or build reserves."""
    return books.last_day - books.day_of(books.genesis.time_ms // 1_000) < YOUNG_DAYS


def _find_crossed(reading: Reading, limits: Mapping[str, Limit]) -> dict[str, tuple[Side, int]]:
    ends = {name: limits.get(name, Limit()).find_crossed(ratio) for name, ratio in reading.ratios.items()}
    return {name: end for name, end in ends.items() if end}
