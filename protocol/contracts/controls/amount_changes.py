"""Changes of the five amounts. The board lowers them, and a vote raises them within the cash ceiling."""

from protocol.codec import Value
from protocol.contracts.acts import DutyKind
from protocol.contracts.assets.issue import CashierSet
from protocol.contracts.assets.records import get_asset
from protocol.contracts.controls.amounts import apply_bylaws, apply_tiers, get_amounts, get_tiers
from protocol.contracts.controls.bylaws import get_cash_ceiling
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import AmountsSet, Waived
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import AMOUNTS, CASH_CEILINGS, ID, Amounts
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import BOARD
from protocol.contracts.tills import CASHIERS
from protocol.contracts.treasury.funds import set_tiers
from protocol.contracts.treasury.records import Tiers
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role
from protocol.vm.declare import method
from protocol.vm.records import Inline, replace
from protocol.vm.values import AssetId


@method(
    ID,
    14,
    Role(BOARD),
    GOV,
    gas=200,
    pause_seconds_max=0,
    voted_like=set_tiers,
    zh="设定限额：小额{petty}，柜台{counter}，付款{payment}，现金箱{till}，复核{review}",
)
def set_amounts(ctx: Context, asset: AssetId, amounts: Inline[Amounts]) -> bool:
    """Set the five limits on officers. The board can lower them, and a budget vote can raise them.

    Tellers who have the full counter limit or till limit follow it. A lower personal limit is never raised.
    """
    view = ctx.view
    get_asset(view, asset)
    old = get_amounts(view, asset)
    for lower, higher in ((amounts.petty, amounts.payment), (amounts.payment, amounts.review)):
        if lower > higher:
            fail(ControlsError.TERMS, "controls.amounts_order", higher, lower)
    if old.till and not amounts.till:
        fail(ControlsError.TERMS, "controls.no_till")  # It would dismiss every teller.
    _change(ctx, asset, old, amounts)
    for key, row in list(CASHIERS.scan(view)):
        teller, of_till = CASHIERS.parts(key)
        held = _follow(row.float_limit, old.till, amounts.till)
        alone = _follow(row.four_eyes_limit, old.counter, amounts.counter)
        if of_till == asset and row.float_limit and (held, alone) != (row.float_limit, row.four_eyes_limit):
            CASHIERS.put(view, key, replace(row, float_limit=held, four_eyes_limit=alone))
            ctx.emit(CashierSet(teller, asset))
    return True


def _follow(own: int, old: int, new: int) -> int:
    return new if own == old else min(own, new)


def follow_teller(ctx: Context, asset: int, held: int, alone: int) -> None:
    """Treat a teller's limits above the till limit or the counter limit as a rise of that amount."""
    old = get_amounts(ctx.view, asset)
    new = replace(old, till=max(old.till, held), counter=max(old.counter, alone)) if held else old
    if old.till and ctx.environment.system is None:  # The first teller is bound by the cash ceiling alone.
        _check_board_may_set(ctx, old, new)
    _store(ctx, asset, old, new)


def follow_tiers(ctx: Context, asset: int, first: int, second: int, _delay: int) -> None:
    """Set the three amounts that derive from the payment tiers, before these change."""
    if ControlsRules.of(ctx).imprest_limits and first <= second:
        old = get_amounts(ctx.view, asset)
        _change(ctx, asset, old, apply_tiers(old, Tiers(first, second)))


def follow_bylaw(ctx: Context, _result: Value, duty: int, asset: int, *_: Value) -> None:
    """Set the amounts that a bylaw has named as the limits of a duty."""
    if _sets_amounts(ctx, duty):
        old = get_amounts(ctx.view, asset)
        _store_for_duty(ctx, duty, asset, old, apply_bylaws(ctx.view, asset, old))


def follow_repeal(ctx: Context, _result: Value, duty: int, asset: int) -> None:
    """Return to the amounts of the payment tiers and of the remaining bylaws."""
    if _sets_amounts(ctx, duty):
        view, old = ctx.view, get_amounts(ctx.view, asset)
        new = apply_bylaws(view, asset, apply_tiers(old, get_tiers(view, asset)))
        _store_for_duty(ctx, duty, asset, old, new)


def _store_for_duty(ctx: Context, duty: int, asset: int, old: Amounts, new: Amounts) -> None:
    """Keep a vote on pay-outs from changing the petty limit or the payment limit."""
    _store(ctx, asset, old, replace(old, review=new.review) if duty == DutyKind.PAY_OUT else new)


def _sets_amounts(ctx: Context, duty: int) -> bool:
    duties = (DutyKind.PAYMENT, DutyKind.JOURNAL_ENTRY, DutyKind.PAY_OUT)
    return ControlsRules.of(ctx).imprest_limits and duty in duties


def _change(ctx: Context, asset: int, old: Amounts, new: Amounts) -> None:
    if ctx.environment.system is None:
        _check_board_may_set(ctx, old, new)
    ceiling = get_cash_ceiling(ctx.view, asset)
    if ctx.environment.height and ceiling.held:  # The first amounts of an asset determine its ceiling.
        CASH_CEILINGS.put(ctx.view, CASH_CEILINGS.key(asset), ceiling)
        for _, raised in _list_rises(old, new):
            if raised > ceiling.held:
                fail(ControlsError.CASH_CEILING, "controls.amount_ceiling", ceiling.held, raised)
    _store(ctx, asset, old, new)


def _check_board_may_set(ctx: Context, old: Amounts, new: Amounts) -> None:
    if rises := _list_rises(old, new):
        if ctx.actor is None or not Officers(ctx.view).is_waived(ctx.actor, ()):
            fail(ControlsError.FOR_MEMBERS, "controls.amount_raised", *rises[0])
        ctx.emit(Waived(ctx.actor, DutyKind.RESOLUTION))


def _list_rises(old: Amounts, new: Amounts) -> list[tuple[int, int]]:
    before, after = [(one.petty, one.counter, one.payment, one.till, one.review) for one in (old, new)]
    return [(was, now) for was, now in zip(before, after, strict=True) if now > was]


def _store(ctx: Context, asset: int, old: Amounts, new: Amounts) -> None:
    AMOUNTS.put(ctx.view, AMOUNTS.key(asset), new)
    if new != old:
        ctx.emit(AmountsSet(asset, new))
