"""Freezing orders: nothing leaves a free balance for a while, by a document, and it ends by itself.

The role `compliance` may order at most 30 days, and not again within 30 days after; longer is for the members
to decide.
Money still comes in. The ledger keeps a flag of its own for it, so an estate that is frozen too stays frozen.
"""

from typing import Annotated, Final

from protocol.contracts import sched
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import FREEZE_SECONDS_MAX, FROZEN, ID, Freeze, get_asset
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    COMPLIANCE,
    FROZEN_BY_ORDER,
    account_key,
    get_account,
    open_account,
)
from protocol.contracts.ledger.chart import Chart
from protocol.params import JOB_AHEAD_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role, System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import AssetId, Hash, Time
from protocol.vm.view import View

LIFT_GAS: Final = 20_000


@event(ID, 13, zh="{account}的冻结状态已改变。冻结期限：{until}")
class Frozen(EventRecord):
    """A free balance was frozen by an order, or is free again."""

    account: Address
    asset: AssetId
    document: Hash
    until: Annotated[Time, "0: nothing is frozen any more"]


@method(ID, 17, Role(COMPLIANCE), GOV, gas=20, zh="冻结{account}的{asset}余额，直到{until}")
def freeze(
    ctx: Context, account: Address, asset: AssetId, document: Annotated[Hash, "the order"], until: Time
) -> bool:
    """Temporarily freeze debits from a current account, on the basis of a document."""
    view, now = ctx.view, ctx.environment.time
    get_asset(view, asset)
    by_members = ctx.environment.system == "gov"
    most = now + (JOB_AHEAD_SECONDS_MAX if by_members else FREEZE_SECONDS_MAX)
    if not now < until <= most:
        fail(AssetsError.TERMS, "assets.freeze_until", most, until)
    key = FROZEN.key(account, asset)
    old = FROZEN.get(view, key)
    if old is not None and not by_members and now < old.until + FREEZE_SECONDS_MAX:
        fail(AssetsError.TERMS, "assets.freeze_again", old.until + FREEZE_SECONDS_MAX, now)
    FROZEN.put(view, key, Freeze(document, until))
    _flag(view, account, asset, on=True)
    program = ((), (lift_freeze.instruction(account, asset),))
    sched.schedule(ctx, program, (), until, gas=LIFT_GAS)
    ctx.emit(Frozen(account, asset, document, until))
    return True


@method(ID, 18, System("sched:assets"), GOV, gas=20, pause_seconds_max=0, zh="解冻{account}的{asset}余额")
def lift_freeze(ctx: Context, account: Address, asset: AssetId) -> bool:
    """Lift a freeze order when it has expired or the members have decided to lift it."""
    view = ctx.view
    row = FROZEN.need(view, FROZEN.key(account, asset), AssetsError.NOT_FROZEN, "assets.frozen", account)
    is_resolved = ControlsRules.of(ctx).counted_freezes and ctx.environment.system is None
    if ctx.environment.system != "gov" and not is_resolved and ctx.environment.time < row.until:
        return False  # another order came after the one that ends now
    _flag(view, account, asset, on=False)
    ctx.emit(Frozen(account, asset, row.document, until=0))
    return True


def _flag(view: View, account: Address, asset: int, on: bool) -> None:
    name = account_key(account, Chart.FREE_BALANCE, asset)
    open_account(view, name)
    row = get_account(view, name)
    assert row is not None, "it was opened above"
    flags = row.flags | FROZEN_BY_ORDER if on else row.flags & ~FROZEN_BY_ORDER
    ACCOUNT.put(view, ACCOUNT.prefix + name, replace(row, flags=flags))
