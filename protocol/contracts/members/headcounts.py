"""The number of active members by month (version 2).

`eligible` has it by height, and no proof shows which of those records was the last of a year. These are found
by single keys, so an annual report can prove them.
"""

from typing import Final

from protocol.contracts.members.records import ELIGIBLE, HEIGHT_LAST, ID
from protocol.contracts.members.rules import MembersRules
from protocol.contracts.members.status import count_eligible
from protocol.money import date_from_days
from protocol.vm.contract import Registry
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View


class Headcount(Record):
    """Number of active members after the last block of each month, written 202611, that has a block."""

    count: Uint32


HEADCOUNTS: Final = Table(ID, 21, "headcount", (uint_key("month", 32),), Headcount)


def note_headcount(view: View, registry: Registry, height: int, day: int, is_overdue: bool) -> None:
    """At the end of a block: keep the number, if it has changed or the month is new. Cost: two looks.

    Args:
        is_overdue: earlier blocks skipped this after a fault, so a change may have gone unnoted.
    """
    if MembersRules.of(registry).headcounts:
        year, month, _ = date_from_days(day)
        key = HEADCOUNTS.key(year * 100 + month)
        has_changed = is_overdue or ELIGIBLE.peek(view, ELIGIBLE.key(HEIGHT_LAST - height))
        if has_changed or not HEADCOUNTS.peek(view, key):
            HEADCOUNTS.put(view, key, Headcount(count_eligible(view, height)))
