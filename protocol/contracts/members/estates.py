"""The days on which a report of death kept a member's current account frozen (version 3).

`lending` charges no penalties for them, since the co-op itself prevented payment.
"""

from typing import Annotated, Final

from protocol.contracts.members.records import ID
from protocol.contracts.members.rules import MembersRules
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View

FROZEN_PERIODS_KEPT: Final = 8
"""A member has more than one only after mistaken reports."""


class FrozenPeriod(Record):
    """From a report of death to the opening of the estate, or to the report's refutation."""

    first_day: Uint32
    last_day: Annotated[Uint32, "0: the account is still frozen"] = 0


class FrozenPeriods(Record):
    """When the current account of a member was frozen after a report of death."""

    periods: Annotated[tuple[FrozenPeriod, ...], AtMost(FROZEN_PERIODS_KEPT), "oldest first"]


FROZEN_PERIODS: Final = Table(ID, 30, "frozen_periods", (uint_key("member", 32),), FrozenPeriods)


def list_frozen_periods(view: View, member: int) -> tuple[FrozenPeriod, ...]:
    """List the periods of a member, oldest first. It counts no gas."""
    row = FROZEN_PERIODS.peek(view, FROZEN_PERIODS.key(member))
    return () if row is None else row.periods


def begin_frozen_period(ctx: Context, member: int) -> None:
    """Record that a member's account is frozen from today on."""
    if MembersRules.of(ctx).records_frozen_estates:
        periods = (*list_frozen_periods(ctx.view, member), FrozenPeriod(ctx.environment.day))
        _put(ctx.view, member, periods[-FROZEN_PERIODS_KEPT:])


def end_frozen_period(ctx: Context, member: int) -> None:
    """Record that a member's account is free again, if its freezing was recorded."""
    periods = list_frozen_periods(ctx.view, member)
    if periods and not periods[-1].last_day:
        _put(ctx.view, member, (*periods[:-1], replace(periods[-1], last_day=ctx.environment.day)))


def _put(view: View, member: int, periods: tuple[FrozenPeriod, ...]) -> None:
    FROZEN_PERIODS.put(view, FROZEN_PERIODS.key(member), FrozenPeriods(periods))
