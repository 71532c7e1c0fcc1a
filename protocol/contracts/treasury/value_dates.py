"""Value dates beside the journal, their limit, and the record of each date that could not be honoured.

*Source*: docs/internals/value-dates.md.
"""

from typing import Annotated, Final

from protocol.contracts.bank_links import Day
from protocol.contracts.members.records import MemberId
from protocol.contracts.treasury.records import ID
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.vm.context import Context
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Balance, Uint8, Uint16, Uint32
from protocol.vm.view import View

VALUE_DAYS_MAX: Final = 180
"""A value date lies at most this many days before the day of posting."""


class DatedRow(Record):
    """Journal rows whose value date lies before the day of their posting."""

    value_day: Uint32
    posted: Uint32
    debit: Annotated[Balance, "below 0: a credit"]
    is_year_closed: Annotated[
        bool, "the year of its value date was closed, so no figure of it counts the row"
    ]
    share_class: Annotated[Uint16, "of a payment for shares; else 0"] = 0


class DatedItem(Record):
    """Items of `bank` that reached their target as of a day before that of their posting."""

    value_day: Uint32


class RepaidClaim(Record):
    """The claim in class 1630 that incoming money last repaid. A reversal gives it its age back."""

    since: Uint32


REPAID_CLAIMS: Final = Table(
    ID, 114, "repaid_claim", (uint_key("asset", 32), data_key("member", 20)), RepaidClaim
)
DATED_ROWS: Final = Table(ID, 110, "dated_row", (data_key("account", 30), uint_key("sequence", 48)), DatedRow)
DATED_ITEMS: Final = Table(ID, 111, "dated_item", (uint_key("item", 48),), DatedItem)


def find_value_day(view: View, account: bytes, sequence: int) -> int | None:
    """Return the value date of a journal row; None: it is the day of posting."""
    row = DATED_ROWS.peek(view, DATED_ROWS.key(account, sequence))
    return None if row is None else row.value_day


class Reason(Choice):
    """Why an entry does not count from its value date."""

    TOO_OLD: Final = 1
    BEFORE_OPENING: Final = 2
    LOAN_HISTORY: Final = 3
    INTEREST_LIMIT: Final = 4
    YEAR_CLOSED: Final = 5
    LATER_CLAIM: Final = 6
    REFUSED: Final = 7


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


@event(ID, 110, zh="{amount}的起息日应为{value_day}，现自{effective_day}起算")
class DateMoved(EventRecord):
    """An entry counts from a later day than its value date."""

    asset: AssetId
    amount: Amount
    value_day: Day
    effective_day: Day
    reason: Annotated[Uint8, Reason]
    member: Annotated[MemberId, "0: none"]
    loan: Annotated[Uint32, "0: none"]


def note_moved(ctx: Context, moved: MovedDate) -> None:
    """Record an entry for the exceptions report, if it counts from a later day than its value date."""
    if moved.amount and moved.value_day < moved.effective_day and TreasuryRules.of(ctx).cut_off:
        number = MOVED_DATE_COUNTER.count_up(ctx.view, "moved")
        MOVED_DATES.put(ctx.view, MOVED_DATES.key(ctx.environment.day, number), moved)
        days = (moved.value_day, moved.effective_day)
        ctx.emit(DateMoved(moved.asset, moved.amount, *days, moved.reason, moved.member, moved.loan))


def note_refused(ctx: Context, asset: int, amount: int, value_day: int, member: int, loan: int = 0) -> None:
    """Report late money that stays in a member's current account, because its target refuses it today."""
    note_moved(ctx, MovedDate(asset, amount, value_day, ctx.environment.day, Reason.REFUSED, member, loan))


def find_earliest_day(ctx: Context, day: int, began: int) -> tuple[int, int]:
    """Return the day that an account can give to a value date, and the `Reason` in case they differ."""
    oldest = ctx.environment.day - VALUE_DAYS_MAX
    return max(day, began, oldest), Reason.TOO_OLD if oldest > began else Reason.BEFORE_OPENING
