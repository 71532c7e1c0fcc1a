"""The settlement of a member who leaves: savings less debts go to the free balance.

Loans and shares are handled by the member's own methods, so their rules, pauses and events are the usual
ones. The order is: end what is only offered, refund overpaid loans, draw from savings what the debts need,
pay the debts, pay out the rest, and queue the shares.
"""

from typing import Annotated

from protocol.contracts.charging.actions import check_accepted, take_charges
from protocol.contracts.charging.owed import collect_owed
from protocol.contracts.charging.records import sum_items
from protocol.contracts.lending import applications, collection, repayments
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.overpayments import OVERPAYMENTS
from protocol.contracts.lending.own_savings import release_lock
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.member_claims import repay_claim
from protocol.contracts.members import records as members
from protocol.contracts.members.records import Member, MemberId, MemberStatus, get_by_account, get_member
from protocol.contracts.members.status import STEPS, change
from protocol.contracts.savings import leaving as savings
from protocol.contracts.savings import methods as savings_methods
from protocol.contracts.security import guarantees
from protocol.contracts.security.records import GuaranteeState, list_given
from protocol.contracts.settlement.errors import SettlementError
from protocol.contracts.settlement.plan import Position, count_current, find_notice_end, list_positions
from protocol.contracts.settlement.records import ID, SETTLED, Settled
from protocol.contracts.shares.leaving import redeem_on_exit
from protocol.errors import Code
from protocol.money import check_amount
from protocol.params import PAUSE_EXIT_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, check_not_paused, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Record
from protocol.vm.values import Amount, AssetId, Page


@event(ID, 1, zh="{member}已退社结算：存款{savings}，扣除欠款{debts}，仍锁定{locked}，排队{queued}")
class MemberSettled(EventRecord):
    """A member's savings were released and their debts paid."""

    member: MemberId
    asset: AssetId
    savings: Annotated[Amount, "with interest"]
    debts: Annotated[Amount, "loans, reversed payments and charges"]
    locked: Annotated[Amount, "of the savings, for guarantees"]
    queued: Annotated[Amount, "of the savings, until enough is liquid"]


class AcceptedCharge(Record):
    """The exit charge in one currency, with its tax."""

    asset: AssetId
    amount: Amount


@method(
    ID,
    1,
    Owner("account"),
    gas=500,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    zh="办理退社结算：用存款还清欠款，余款转入可用余额，并申请退股。退社手续费：{charges}",
)
def settle(
    ctx: Context, account: Address, charges: Annotated[Page[AcceptedCharge], "as the plan shows them"]
) -> Annotated[bool, "the membership has ended"]:
    """Settle one's exit: pay debts from savings, receive the rest, and queue all shares for redemption.

    Rules: 1. the member has resigned or was expelled, and the notice has run; or an executor acts for the
        estate. 2. it can be repeated to receive what has become free since.
    """
    check_signed(ctx, account)
    member, record = get_by_account(ctx.view, account)
    is_estate = record.status == MemberStatus.DECEASED and not record.until
    if not is_estate and record.status not in (MemberStatus.EXITING, MemberStatus.EXPELLED):
        fail(SettlementError.STANDING, "settlement.leaving", MemberStatus.EXITING, record.status)
    positions, today = find_positions(ctx, member, record), ctx.environment.day
    from_day = find_notice_end(ctx.view, member, record, positions, today)
    if today < from_day:
        fail(SettlementError.NOTICE, "settlement.notice_days", 0, from_day - today)
    for position in positions:
        accepted = sum([one.amount for one in charges if one.asset == position.asset])
        check_accepted(position.exit_charges, check_amount(accepted))
    return run_settlement(ctx, member, record, positions)


def check_signed(ctx: Context, account: Address) -> None:
    """Refuse a call under a grant: only the member's own keys decide on leaving and on nominees."""
    if ctx.grant:
        fail(Code.POLICY_UNMET, "settlement.signs_itself", None, account)


def find_positions(ctx: Context, member: int, record: Member) -> list[Position]:
    """List a member's positions under the rules of this block."""
    return list_positions(ctx.view, member, record, ctx.environment.day, LendingRules.of(ctx))


def run_settlement(ctx: Context, member: int, record: Member, positions: list[Position]) -> bool:
    """Settle every currency, and end the membership if nothing is left; returns whether it has ended.

    Raises:
        CallFailed: SHORTFALL, or what the member's own calls raise.
    """
    view, account = ctx.view, record.account
    if any(position.accounts for position in positions):
        check_not_paused(ctx, savings_methods.close.contract, savings_methods.close)
    for (number,), loan in lending.LOANS.page(view, lending.BY_MEMBER, member):
        if loan.status in (lending.LoanStatus.APPLIED, lending.LoanStatus.APPROVED):
            applications.withdraw.call_as(ctx, account, number)
    for number, guarantee in list_given(view, member):
        if guarantee.state == GuaranteeState.OFFERED:
            guarantees.withdraw_guarantee.call_as(ctx, account, number)
    for (_, number), _ in OVERPAYMENTS.page_rows(view, member):
        repayments.refund.call_as(ctx, account, number)
    for position in positions:
        _settle_currency(ctx, member, record, position)
    redeem_on_exit(ctx, member)
    allowed, ended = STEPS["leave"]
    if record.status not in allowed or any(True for _ in members.TIES.scan(view, member)):
        return False
    change(ctx.enter(members.ID), member, get_member(view, member), ended)
    return True


def _settle_currency(ctx: Context, member: int, record: Member, position: Position) -> None:
    view, asset = ctx.view, position.asset
    numbers = [one.number for one in position.accounts if one.is_released]
    for debt in position.debts:
        release_lock(ctx, debt.loan)
    saved = check_amount(sum([savings.prepare(ctx, number) for number in numbers]))
    missing = max(position.owed - count_current(view, record, asset), 0)
    for number in numbers:
        missing -= savings.draw(ctx, number, missing)
    if missing:
        fail(SettlementError.SHORTFALL, "settlement.shortfall", position.owed, position.owed - missing)
    _pay_debts(ctx, record.account, position)
    left = [savings.pay_rest(ctx, number) for number in numbers]
    key = SETTLED.key(member, asset)
    if SETTLED.get(view, key) is None:
        SETTLED.put(view, key, Settled(ctx.environment.day))
    if saved or position.owed:
        locked, queued = sum([one for one, _ in left]), sum([one for _, one in left])
        ctx.emit(MemberSettled(member, asset, saved, position.owed, locked, queued))


def _pay_debts(ctx: Context, account: Address, position: Position) -> None:
    """Pay all debts from the free balance, which covers them. Loans come first, which lifts any lien."""
    for debt in position.debts:
        if debt.amount:
            pay = collection.recover if debt.is_charged_off else repayments.repay
            pay.call_as(ctx, account, debt.loan, debt.amount)
    for debt in position.recourse:
        collection.set_off_claim(ctx.enter(lending.ID), debt.loan, from_savings=False)
    paid = repay_claim(ctx, account, position.asset, position.claim)
    paid += collect_owed(ctx, account, position.asset, position.owed_charges)
    if paid < position.claim + position.owed_charges:
        fail(Code.FROZEN, "ledger.frozen_by_order")  # nothing else keeps them from a balance that is there
    if sum_items(position.exit_charges):
        take_charges(ctx, account, position.exit_charges)
