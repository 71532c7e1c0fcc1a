"""Rules that hold whoever makes a call, a vote included: the cash ceiling, marks and the hand-over."""

from collections.abc import Callable
from typing import Final

from protocol.codec import Value
from protocol.contracts.acts import DutyKind
from protocol.contracts.controls.amount_changes import (
    follow_bylaw,
    follow_repeal,
    follow_teller,
    follow_tiers,
)
from protocol.contracts.controls.barred_letters import check_refutation
from protocol.contracts.controls.bylaws import get_cash_ceiling, is_pair_accepted
from protocol.contracts.controls.counter_sums import clear_slips
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import StopEnded, Waived
from protocol.contracts.controls.freezes import note_freeze
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import find_person
from protocol.contracts.controls.records import CASH_CEILINGS, CashCeiling
from protocol.contracts.controls.reversal_losses import count_spent_part
from protocol.contracts.controls.roles import CASHIER, ELECTED, list_incompatible
from protocol.contracts.controls.second_operator import check_pending, check_proposal, check_recovery
from protocol.contracts.controls.shortages import add_excess, clear_shortage
from protocol.contracts.controls.signed_contacts import record_signed_contacts
from protocol.contracts.controls.stops import put_mark, put_stop
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import BOARD, OFFICES, get_member
from protocol.contracts.recovery import RECOVERIES, RecoveryError
from protocol.contracts.registry.authority import is_by_members
from protocol.contracts.restrictions import STOPS
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.records import replace


def _check_compatible(ctx: Context, holder: Address, role: str) -> None:
    """Refuse an appointment to a role that conflicts with another. A vote accepts the pair by deciding it."""
    if ctx.environment.system is not None:
        return
    officers = Officers(ctx.view)
    if holder == officers.state.sole:
        return
    appointed = [OFFICES.parts(key)[1] for key, _ in OFFICES.scan(ctx.view, holder)]
    founder = [BOARD] if holder in officers.founders else []
    person = find_person(ctx.view, holder)
    held = [
        name
        for one, names in officers.roles.items()
        if find_person(ctx.view, one) == person
        for name in names
    ]
    for pair in list_incompatible([role, *appointed, *founder, *held], ControlsRules.of(ctx)):
        if role in pair and not is_pair_accepted(ctx.view, pair):
            fail(ControlsError.INCOMPATIBLE, "controls.incompatible", *pair)


def _check_grant(ctx: Context, holder: Address, role: str, _term: int) -> None:
    _check_compatible(ctx, holder, role)


def _check_teller(ctx: Context, cashier: Address, asset: int, held: int, daily: int, four_eyes: int) -> None:
    _check_ceiling(ctx, cashier, asset, held, daily)
    if ControlsRules.of(ctx).imprest_limits:
        follow_teller(ctx, asset, held, four_eyes)


def _check_ceiling(ctx: Context, cashier: Address, asset: int, held: int, daily: int) -> None:
    """Keep a teller's limits within the cash ceiling, which is stored before any of them changes."""
    if ctx.environment.height == 0:
        return
    ceiling = get_cash_ceiling(ctx.view, asset)
    if (
        not ceiling.held
        and is_by_members(ctx)
        and CASH_CEILINGS.get(ctx.view, CASH_CEILINGS.key(asset)) is None
    ):
        ceiling = CashCeiling(held, daily)  # a new asset has no tiers, so its first teller sets the ceiling
    CASH_CEILINGS.put(ctx.view, CASH_CEILINGS.key(asset), ceiling)
    if not held:
        return
    if held > ceiling.held:
        fail(ControlsError.CASH_CEILING, "controls.cash_held", ceiling.held, held)
    if daily > ceiling.daily:
        fail(ControlsError.CASH_CEILING, "controls.cash_daily", ceiling.daily, daily)
    _check_compatible(ctx, cashier, CASHIER)


def _note_election(ctx: Context, _result: Value, holder: Address, role: str, _term: int) -> None:
    if role not in ELECTED or not is_by_members(ctx) or ctx.environment.height == 0:
        return
    stop = STOPS.get(ctx.view, STOPS.key(holder))
    if stop is not None and not stop.until:  # the board cannot keep out whom the members elect
        STOPS.delete(ctx.view, STOPS.key(holder))
        ctx.emit(StopEnded(holder))
    if role == BOARD:
        Officers(ctx.view).hand_over()


def _note_estate(ctx: Context, _result: Value, member: int, *_: Value) -> None:
    account = get_member(ctx.view, member).account
    put_mark(ctx, account)
    if account in Officers(ctx.view).roles:
        put_stop(ctx.enter(STOPS.contract), account, 0)  # an executor inherits money, not a till or a role


def _confirm_for_founders(ctx: Context, _result: Value, account: Address, *_: Value) -> None:
    """Confirm a recovery that the founding account has attested, since its signers are the two people.

    This applies only while no director sits who could confirm it.
    """
    officers = Officers(ctx.view)
    founding = next((one for one in officers.founding if one.address == ctx.actor), None)
    if founding is None or officers.directors or officers.state.is_handed_over:
        return
    if not founding.takes_two_people():
        if not officers.is_waived(founding.address, ()):
            return
        ctx.emit(Waived(founding.address, DutyKind.REVIEW))
    recovery = RECOVERIES.need(
        ctx.view, RECOVERIES.key(account), RecoveryError.NO_RECOVERY, "recovery.recovery", account
    )
    RECOVERIES.put(ctx.view, RECOVERIES.key(account), replace(recovery, confirmed=True))


def _note_count(ctx: Context, result: int, cashier: Address, asset: int, *_: Value) -> None:
    clear_slips(ctx, result, cashier, asset)
    clear_shortage(ctx.view, cashier, asset)
    add_excess(ctx, asset, result)


def _note_recovery(ctx: Context, is_recovered: Value, account: Address) -> None:
    if is_recovered:
        put_mark(ctx, account)


BEFORE: Final[dict[str, Callable[..., None]]] = {
    "assets.set_cashier": _check_teller,
    "members.grant_role": _check_grant,
    "multisig.approve": check_pending,
    "multisig.execute": check_pending,
    "multisig.propose": check_proposal,
    "members.refute_death": check_refutation,
    "treasury.set_tiers": follow_tiers,
}
"""Checks that are given the context and the arguments."""

AFTER: Final[dict[str, Callable[..., None]]] = {
    "assets.freeze": note_freeze,
    "assets.count_cash": _note_count,
    "controls.set_limits": follow_bylaw,
    "controls.reset_limits": follow_repeal,
    "directory.set_contacts": record_signed_contacts,
    "members.grant_role": _note_election,
    "members.open_estate": _note_estate,
    "recovery.attest": _confirm_for_founders,
    "recovery.confirm": check_recovery,
    "recovery.finish": _note_recovery,
    "teller.reverse": count_spent_part,
}
"""Consequences that are given the context, the result and the arguments."""
