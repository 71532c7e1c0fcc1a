"""Freezing orders: they count against one sum, and the board lifts any that the members did not decide."""

from typing import Final

from protocol.codec import Value
from protocol.contracts.acts import Act, DutyKind
from protocol.contracts.assets.records import FREEZE_SECONDS_MAX, FROZEN
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.records import ID
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.registry.authority import is_by_members
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Time

_WHOLE_COOP: Final = bytes(20)


class VotedFreeze(Record):
    """The last freeze of an account that the members have decided."""

    until: Time


VOTED_FREEZES: Final = Table(
    ID, 62, "voted_freeze", (data_key("account", 20), uint_key("asset", 32)), VotedFreeze
)


def describe_freeze(ctx: Context, account: Address, *_: Value) -> Act:
    """Return the act of freezing an account."""
    if not ControlsRules.of(ctx).counted_freezes:
        return Act(DutyKind.ROUTINE)
    return Act(DutyKind.FREEZE, (account,), counted_for=_WHOLE_COOP)


def note_freeze(
    ctx: Context, _result: Value, account: Address, asset: int, _order: bytes, until: int
) -> None:
    """Record that the members have decided a freeze."""
    if ControlsRules.of(ctx).counted_freezes and is_by_members(ctx):
        VOTED_FREEZES.put(ctx.view, VOTED_FREEZES.key(account, asset), VotedFreeze(until))


def describe_lifting(ctx: Context, account: Address, asset: int) -> Act:
    """Return the act of lifting a freeze. One that was voted before this rule shows by its length."""
    view, now = ctx.view, ctx.environment.time
    freeze = FROZEN.get(view, FROZEN.key(account, asset))
    voted = VOTED_FREEZES.get(view, VOTED_FREEZES.key(account, asset))
    if (voted and voted.until > now) or (freeze and freeze.until > now + FREEZE_SECONDS_MAX):
        fail(ControlsError.FOR_MEMBERS, "controls.voted_freeze", None, account)
    return Act(DutyKind.RESOLUTION, (account,))
