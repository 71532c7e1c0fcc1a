"""What only a bylaw changes: limits, the cash ceiling, accepted pairs of roles, and the single founder.

Any proposal type that may set the rules of voting may call these methods, so a running co-op needs no new
one.
"""

from typing import Annotated

from protocol import codec, crypto
from protocol.contracts import auth
from protocol.contracts.acts import DutyKind, Limits
from protocol.contracts.controls.amounts import get_tiers, list_tills, multiply
from protocol.contracts.controls.duties import DUTIES, get_duties
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import (
    ACCEPTED_PAIRS,
    AMOUNTS,
    BOARD_STATE,
    CASH_CEILINGS,
    ID,
    LIMITS,
    AcceptedPair,
    CashCeiling,
    DutyAsset,
    DutyNumber,
)
from protocol.contracts.controls.roles import list_incompatible
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.voting.policies import set_policy
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.records import Inline, replace
from protocol.vm.values import AssetId
from protocol.vm.view import View


@method(ID, 9, GOV, gas=40, pause_seconds_max=0, voted_like=set_policy, zh="设定{duty}的审批限额")
def set_limits(ctx: Context, duty: DutyNumber, asset: DutyAsset, limits: Inline[Limits]) -> bool:
    """Set how much one, two or three officers, or the board, may pass in a period of a duty."""
    _check_duty(ctx, duty, asset)
    LIMITS.put(ctx.view, LIMITS.key(duty, asset), limits)
    return True


@method(ID, 10, GOV, gas=40, pause_seconds_max=0, voted_like=set_policy, zh="恢复{duty}的默认审批限额")
def reset_limits(ctx: Context, duty: DutyNumber, asset: DutyAsset) -> bool:
    """Return to the default limits of a duty."""
    _check_duty(ctx, duty, asset)
    LIMITS.delete(ctx.view, LIMITS.key(duty, asset))
    return True


def _check_duty(ctx: Context, number: int, asset: int) -> None:
    duty = DUTIES.get(number) or get_duties(ControlsRules.of(ctx)).get(number)
    is_fixed = number == DutyKind.CONTACT_CHANGE and ControlsRules.of(ctx).imprest_limits
    if duty is None or not duty.is_adjustable or is_fixed:
        fail(ControlsError.TERMS, "controls.duty", None, number)
    if duty.is_money != bool(asset):
        fail(ControlsError.TERMS, "controls.duty_asset", duty.name, asset)


@method(
    ID,
    11,
    GOV,
    gas=40,
    pause_seconds_max=0,
    voted_like=set_policy,
    zh="规定出纳的限额不得超过：保管现金{held}，每天收现{daily}",
)
def set_cash_ceiling(ctx: Context, asset: AssetId, ceiling: Inline[CashCeiling]) -> bool:
    """Set the highest limits that the board or a vote can give a teller."""
    CASH_CEILINGS.put(ctx.view, CASH_CEILINGS.key(asset), ceiling)
    return True


def get_cash_ceiling(view: View, asset: int) -> CashCeiling:
    """Return the cash ceiling. Until one is stored, it follows from the tiers and the highest limits in
    force.
    """
    stored = CASH_CEILINGS.get(view, CASH_CEILINGS.key(asset))
    if stored is not None:
        return stored
    tier = get_tiers(view, asset).second
    tellers = list_tills(view, asset)
    amounts = AMOUNTS.peek(view, AMOUNTS.key(asset))
    return CashCeiling(
        held=max(
            [
                multiply(tier, 250),
                *(() if amounts is None else (amounts.till, amounts.review)),
                *[row.float_limit for row in tellers],
            ]
        ),
        daily=max([multiply(tier, 100), *[row.daily_limit for row in tellers]]),
    )


@method(
    ID,
    12,
    GOV,
    gas=40,
    pause_seconds_max=0,
    voted_like=set_policy,
    zh="是否允许同一人兼任{first}和{second}：{is_accepted}",
)
def accept_pair(ctx: Context, first: auth.RoleName, second: auth.RoleName, is_accepted: bool) -> bool:
    """Allow one person to be appointed to two incompatible roles, or end that exception."""
    pairs = list_incompatible((first, second), ControlsRules.of(ctx))
    if not pairs:
        fail(ControlsError.TERMS, "controls.compatible", first, second)
    if is_accepted:
        ACCEPTED_PAIRS.put(ctx.view, _key_of_pair(pairs[0]), AcceptedPair(*pairs[0]))
    else:
        ACCEPTED_PAIRS.delete(ctx.view, _key_of_pair(pairs[0]))
    return True


def is_pair_accepted(view: View, pair: tuple[str, str]) -> bool:
    """Return whether the bylaws allow one person to hold two roles, given in alphabetical order."""
    return ACCEPTED_PAIRS.get(view, _key_of_pair(pair)) is not None


def _key_of_pair(pair: tuple[str, str]) -> bytes:
    return ACCEPTED_PAIRS.key(crypto.sha256(codec.encode(pair)))


@method(
    ID, 13, GOV, gas=40, pause_seconds_max=0, voted_like=set_policy, zh="允许{founder}在无人复核时独自办理"
)
def set_sole(ctx: Context, founder: Annotated[Address | None, "nil: nobody"]) -> bool:
    """Name a single founder, who acts alone in each duty until somebody else holds a role that could check
    it.
    """
    state = Officers(ctx.view).state
    if state.is_handed_over:
        fail(ControlsError.TERMS, "controls.handed_over")
    BOARD_STATE.put(ctx.view, BOARD_STATE.prefix, replace(state, sole=founder))
    return True
