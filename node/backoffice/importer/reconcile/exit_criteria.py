"""Since when a difference is open, whether it is accepted, and when the old system can go."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, timedelta
from typing import Final, NamedTuple

import msgspec

from node.backoffice.importer.reconcile.balances import Crediting, Item
from node.backoffice.importer.reconcile.differences import Difference, Total

DAYS_NEEDED: Final = 30
CLEAN_DAYS_NEEDED: Final = 10


class Acceptance(msgspec.Struct, frozen=True):
    """Somebody's word that a difference is understood; it holds up to the amount that it had then."""

    difference: Difference
    by: str
    reason: str


class ComparedDay(msgspec.Struct, frozen=True):
    """The comparison of one day, as it is kept.

    Args:
        faults: problems and open questions of the export; with any, the day is not clean.
        acceptances: those given on this day.
    """

    day: date
    differences: list[Difference]
    totals: dict[Item, Total]
    faults: int = 0
    crediting: Crediting | None = None
    acceptances: list[Acceptance] = []


class Line(NamedTuple):
    """A difference with its history: it was there on every compared day from `since` on."""

    difference: Difference
    since: date
    acceptance: Acceptance | None


class DaySummary(NamedTuple):
    """A day in figures."""

    day: date
    open: int
    accepted: int
    open_since: date | None
    faults: int
    totals: dict[Item, Total]
    crediting: Crediting | None
    acceptances: list[Acceptance]

    @property
    def is_clean(self) -> bool:
        """Return whether the export was sound and no difference is open."""
        return not (self.open or self.faults)


class Verdict(NamedTuple):
    """What is missing before the old system can go.

    Args:
        days: compared days that are missing; `clean_days` likewise.
        month_end: the one that must be among the days, unless one was; `crediting` likewise.
    """

    days: int
    clean_days: int
    month_end: date | None
    crediting: date | None

    @property
    def is_ready(self) -> bool:
        """Return whether nothing is missing."""
        return not any(self)


def follow_days(days: Iterable[ComparedDay]) -> Iterator[tuple[DaySummary, list[Line]]]:
    """Walk compared days in their order. An acceptance ends when its difference grows, turns or closes."""
    before: dict[tuple[str, ...], Line] = {}
    for compared in days:
        given = {one.difference.key: one for one in compared.acceptances}
        lines = {}
        for difference in compared.differences:
            key = difference.key
            last, acceptance = before.get(key), given.get(key)
            if acceptance is None or _has_grown(acceptance.difference, difference):
                acceptance = (
                    None if last is None or _has_grown(last.difference, difference) else last.acceptance
                )
            lines[key] = Line(difference, compared.day if last is None else last.since, acceptance)
        before = lines
        since = [line.since for line in lines.values() if line.acceptance is None]
        summary = DaySummary(
            compared.day,
            len(since),
            len(lines) - len(since),
            min(since, default=None),
            compared.faults,
            compared.totals,
            compared.crediting,
            compared.acceptances,
        )
        yield summary, list(lines.values())


def compute_verdict(days: Sequence[DaySummary]) -> Verdict:
    """Judge one compared day or more. A month's end or a crediting counts with a day on both sides of it."""
    first, last = days[0], days[-1]
    clean = next((count for count, one in enumerate(reversed(days)) if not one.is_clean), len(days))
    next_month = (first.day.replace(day=1) + timedelta(days=31)).replace(day=1)
    crediting = last.crediting
    return Verdict(
        max(DAYS_NEEDED - len(days), 0),
        max(CLEAN_DAYS_NEEDED - clean, 0),
        None if last.day >= next_month else next_month - timedelta(days=1),
        None if crediting is None or crediting.last > first.day else crediting.next,
    )


def list_skipped(days: Sequence[DaySummary]) -> list[date]:
    """List the days between the first and the last that were not compared; they do not count."""
    compared, first = {one.day for one in days}, days[0].day
    between = (first + timedelta(days=count) for count in range((days[-1].day - first).days))
    return [day for day in between if day not in compared]


def _has_grown(before: Difference, now: Difference) -> bool:
    return not min(before.amount, 0) <= now.amount <= max(before.amount, 0)
