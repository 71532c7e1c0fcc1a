"""Deadlines of votes: the calendar of rest days, and the jobs that close votes and run proposals.

No vote ends on a day on which the co-op rests. The members name weekdays
and holidays; an end that falls on one of them moves on by whole days. A chain whose members name none has no
such days. Ends that are set already stay where they are.

*Source*: docs/internals/ledger.md#voting.
"""

from typing import Annotated, Final

from protocol.codec import Value
from protocol.contracts import sched
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ID
from protocol.money import SECONDS_PER_DAY, compute_day
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method, query
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View

HOLIDAYS_MAX: Final = 64
"""Days that a calendar names beside weekdays; those that are over are left out of the next one."""
WEEKDAYS_MAX: Final = 6
"""One day of the week is left to end on."""


class Calendar(Record):
    """Days on which no vote ends."""

    weekdays: Annotated[
        tuple[Annotated[int, Integer("weekday", 0, 6)], ...], AtMost(WEEKDAYS_MAX), "0 is Monday"
    ]
    holidays: Annotated[tuple[Uint32, ...], AtMost(HOLIDAYS_MAX), "days since 1970-01-01"]


CALENDAR: Final = Table(ID, 26, "calendar", (), Calendar)


@method(ID, 22, GOV, gas=20, zh="设定表决不在哪些日子截止")
def set_calendar(ctx: Context, calendar: Inline[Calendar]) -> bool:
    """Set the days on which no vote may end, replacing the current calendar."""
    for days in (calendar.weekdays, calendar.holidays):
        if tuple(sorted(set(days))) != days:
            fail(VotingError.POLICY, "voting.days_ascend")
    CALENDAR.put(ctx.view, CALENDAR.key(), calendar)
    return True


@query(ID)
def query_calendar(ctx: QueryContext) -> Calendar:
    """Return the co-op's days of rest."""
    return CALENDAR.get(ctx.view, CALENDAR.key()) or Calendar((), ())


def find_end(ctx: Context, end: int) -> int:
    """Return an end, Unix seconds, or the same time of the next day that is not one of rest."""
    day = compute_day(end, ctx.environment.utc_offset_seconds)
    return end + (find_working_day(ctx.view, day) - day) * SECONDS_PER_DAY


def find_working_day(view: View, day: int) -> int:
    """Return a day, or the next one that is not a day of rest."""
    row = CALENDAR.get(view, CALENDAR.key())
    while row is not None and ((day + 3) % 7 in row.weekdays or day in row.holidays):
        day += 1
    return day


def call_later(ctx: Context, instruction: Value, due: int) -> None:
    """Schedule a call of voting as a job; one that is due already is left to the next caller."""
    if due > ctx.environment.time:
        sched.schedule(ctx, ((), (instruction,)), (), due)
