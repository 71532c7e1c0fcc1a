"""The limit on value dates, and the record of each date that the ledger could not honour.

*Source*: docs/internals/ledger.md#treasury.
"""

from typing import Annotated, Final

from protocol.contracts.treasury.records import ID
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Uint8, Uint32

VALUE_DAYS_MAX: Final = 180
"""A value date lies at most this many days before the day of posting."""


class Reason(Choice):
    """Why an entry does not count from its value date."""

    TOO_OLD: Final = 1
    BEFORE_OPENING: Final = 2
    LOAN_HISTORY: Final = 3
    INTEREST_LIMIT: Final = 4
    YEAR_CLOSED: Final = 5


class MovedDate(Record):
    """An entry that counts from a later day than its value date."""

    asset: AssetId
    amount: Amount
    value_day: Uint32
    effective_day: Annotated[Uint32, "from which the entry counts instead"]
    reason: Annotated[Uint8, Reason]
    member: Annotated[Uint32, "0: the entry concerns no member"] = 0
    loan: Annotated[Uint32, "0: the entry concerns no loan"] = 0


class MovedDateCounter(Record):
    """How many dates have been moved."""

    moved: Uint32 = 0


MOVED_DATES: Final = Table(ID, 20, "moved_date", (uint_key("posted", 32), uint_key("number", 32)), MovedDate)
MOVED_DATE_COUNTER: Final = Table(ID, 21, "moved_date_counter", (), MovedDateCounter)


def note_moved(ctx: Context, moved: MovedDate) -> None:
    """Record an entry for the exceptions report, if it counts from a later day than its value date."""
    if moved.amount and moved.value_day < moved.effective_day and TreasuryRules.of(ctx).cut_off:
        number = MOVED_DATE_COUNTER.count_up(ctx.view, "moved")
        MOVED_DATES.put(ctx.view, MOVED_DATES.key(ctx.environment.day, number), moved)
