"""What internal control adds to the rows of cash work, since `assets` knows no members or officers."""

from collections.abc import Callable
from dataclasses import replace
from typing import Final

from protocol.codec import Value
from protocol.contracts.acts import Act, DutyKind, Step
from protocol.contracts.assets.deposits import describe_own_pending
from protocol.contracts.assets.receipts import find_pending, get_receipt
from protocol.contracts.assets.records import get_cashier
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import find_person
from protocol.contracts.controls.roles import SECOND_OFFICERS
from protocol.contracts.members.records import MemberStatus, find_by_account, get_member
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.view import View


def is_identified(view: View, account: Address) -> bool:
    """Return whether an account is a member's, or that of an applicant whose identity has been verified."""
    if (number := find_by_account(view, account)) is None:
        return False
    member = get_member(view, number)
    return member.status != MemberStatus.APPLICANT or member.kyc_level > 0


def _complete_deposit(ctx: Context, act: Act, *_: Value) -> Act:
    if act.duty != DutyKind.CASH_IN or is_identified(ctx.view, act.parties[0]):
        return act
    return replace(act, least_step=Step.TWO)


def _complete_second_count(ctx: Context, act: Act, hold: int) -> Act:
    """Check who counts, and treat a deposit to the teller's membership as one to the teller's own account."""
    view, receipt = ctx.view, find_pending(ctx.view, hold)
    if receipt is None:
        return act
    assert ctx.actor is not None, "the gate judges only calls that have a maker"
    if ctx.actor not in Officers(view).list_checkers(SECOND_OFFICERS):
        get_cashier(view, ctx.actor, receipt.asset)
    row = get_receipt(view, receipt)
    is_own = find_person(view, receipt.teller) == row.member and not row.is_by_grant
    return describe_own_pending(view, receipt, row) if is_own else act


def _complete_refund(ctx: Context, act: Act, hold: int) -> Act:
    receipt = find_pending(ctx.view, hold)
    if receipt is None or ctx.actor != receipt.teller:
        return act
    return Act(DutyKind.ROUTINE) if find_person(ctx.view, receipt.teller) in act.parties else act


def _complete_hand_over(
    ctx: Context, act: Act, cashier: Address, receiver: Address, asset: int, *_: Value
) -> Act:
    """Let a second officer ask for a hand-over too, as at a dismissal. The receiver still signs."""
    if ctx.actor not in (cashier, receiver, *Officers(ctx.view).list_checkers(SECOND_OFFICERS)):
        fail(Code.ROLE, "assets.cashier", asset, ctx.actor)
    return act


COMPLETIONS: Final[dict[str, Callable[..., Act]]] = {
    "assets.cash_in": _complete_deposit,
    "teller.deposit": _complete_deposit,
    "assets.confirm_cash": _complete_second_count,
    "teller.confirm": _complete_second_count,
    "assets.refund_cash": _complete_refund,
    "assets.hand_over": _complete_hand_over,
}
"""Functions that are given the context, the act that a method's row describes, and the arguments."""
