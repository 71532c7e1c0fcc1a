"""Cash deposits (version 3): posted to the till at once, with a receipt, and never lost while they wait.

A deposit that needs a second count is credited to class 2180, with a hold from there to the member that never
expires. It stays so until it is confirmed or refunded. `cash_in` and `confirm_cash` replace those of
`cash.py`, and the contract `teller` builds its split deposits on the same functions.

*Source*: docs/internals/ledger.md#teller.
"""

import dataclasses
from collections.abc import Callable
from functools import partial
from typing import Annotated, Final

from protocol.contracts import auth
from protocol.contracts.activity import note_payment_in
from protocol.contracts.acts import ANY, Act, Control, DutyKind, Limits, Step, is_gated
from protocol.contracts.assets import cash
from protocol.contracts.assets.errors import AssetsError, DepositError
from protocol.contracts.assets.receipts import (
    BY_SLIP,
    RECEIPTS,
    Receipt,
    ReceiptId,
    ReceiptNumber,
    ReceiptState,
    Slip,
    find_pending,
    fold_slip,
    get_receipt,
    list_indexed,
    take_number,
)
from protocol.contracts.assets.records import (
    CASHIERS,
    ID,
    CashRef,
    get_asset,
    get_cashier,
    get_issuing,
    get_moving,
)
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.member_claims import repay_claim
from protocol.params import PAUSE_EXIT_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Signed, compute_contract_address
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount, AssetId, HoldId, Positive
from protocol.vm.view import View

CASHIER: Final = "cashier"
"""The name by which internal control knows those who have a till."""
_CHECKERS: Final = (CASHIER, "treasurer")
_ADDRESS: Final = compute_contract_address("assets")


@event(ID, 20, zh="出纳{teller}已开出{receipt}号收据")
class ReceiptIssued(EventRecord):
    """A till has received cash under its next receipt number."""

    teller: Address
    receipt: ReceiptNumber


@event(ID, 21, zh="单据号{slip}已被另一名出纳{teller}用过")
class SlipUsedElsewhere(EventRecord):
    """Another teller has used the same slip number, so the deposit may be posted twice."""

    slip: Slip
    teller: Address


@event(ID, 22, zh="出纳{teller}的{receipt}号收据未入账，现金{amount}已退还{member}")
class CashRefunded(EventRecord):
    """Cash that waited for a second count was handed back."""

    teller: Address
    receipt: ReceiptNumber
    member: Address
    asset: AssetId
    amount: Amount


@dataclasses.dataclass(frozen=True, slots=True)
class Deposit:
    """Cash that a teller has in hand for an account. It `is_counted` if a second officer has confirmed it."""

    teller: Address
    member: Address
    asset: int
    amount: int
    slip: bytes
    is_split: bool = False
    is_counted: bool = False


# --- methods


@method(ID, 4, Owner("cashier"), GOV, gas=20, zh="收现金{amount}，记入{member}的账户，单据号{ref}")
def cash_in(
    ctx: Context,
    cashier: Address,
    member: Address,
    asset: AssetId,
    amount: Positive,
    ref: Annotated[CashRef, "of the receipt; each only once"],
) -> HoldId:
    """Credit a member with cash received. Returns 0, or the hold that a second cashier must confirm."""
    return _take_plainly(ctx, Deposit(cashier, member, asset, amount, ref), must_wait=False)


def _take_plainly(ctx: Context, deposit: Deposit, must_wait: bool) -> int:
    """Receive cash for the current account alone; returns 0, or the hold under which it is pending."""
    _, row = receive(ctx, deposit, must_wait)
    if not row.hold:
        repay_claim(ctx, deposit.member, deposit.asset, deposit.amount)
    return row.hold


@method(ID, 6, Signed(), gas=20, pause_seconds_max=PAUSE_EXIT_SECONDS_MAX, zh="确认{hold}号现金已点清")
def confirm_cash(ctx: Context, hold: HoldId) -> Amount:
    """Confirm a cash deposit (second cashier) or withdrawal (paying cashier); returns the amount."""
    receipt = find_pending(ctx.view, hold)
    if receipt is None:
        return cash.confirm_cash(ctx, hold)  # a withdrawal, or a deposit that an earlier version put on hold
    row = credit_pending(ctx, receipt)
    if row.is_split:
        fail(DepositError.SPLIT, "assets.split", None, hold)
    repay_claim(ctx, row.member, receipt.asset, row.amount)
    return row.amount


def _describe_refund(ctx: Context, hold: int) -> Act | None:
    receipt = find_pending(ctx.view, hold)
    if receipt is None:
        return None
    row = get_receipt(ctx.view, receipt)
    if ctx.actor == row.member == receipt.teller:
        return Act(
            DutyKind.ROUTINE
        )  # the teller takes back their own cash, which nobody has been credited with
    return Act(DutyKind.REVIEW, (row.member,), row.amount, receipt.asset, checkers=_CHECKERS)


@method(
    ID,
    28,
    Signed(),
    gas=20,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    control=Control(DutyKind.REVIEW, _describe_refund, (CASHIER,)),
    zh="退还待复点的{hold}号现金",
)
def refund_cash(ctx: Context, hold: HoldId) -> Amount:
    """Hand back the cash of a pending deposit, as a teller with a second officer; returns the amount."""
    view, receipt = ctx.view, find_pending(ctx.view, hold)
    if receipt is None:
        fail(DepositError.NOT_PENDING, "assets.pending", None, hold)
    _check_second_teller(ctx, receipt)
    row = get_receipt(view, receipt)
    holds.release(ctx, hold)
    till, ref = void(ctx, receipt, row, ReceiptState.REFUNDED), compute_ref(receipt, row)
    post(view, ctx.environment, pending_key(receipt.asset), till, row.amount, PostingCode.CASH_REFUNDED, ref)
    view.touched[row.member] = None
    ctx.emit(CashRefunded(receipt.teller, receipt.receipt, row.member, receipt.asset, row.amount))
    return row.amount


# --- what a deposit puts at risk


def describe_deposit(ctx: Context, deposit: Deposit, keep_pending: Callable[[], int] | None) -> Act:
    """Return the act of a deposit. One that lacks a second signature becomes pending, and is not refused."""
    member, alone = deposit.member, get_cashier(ctx.view, deposit.teller, deposit.asset).four_eyes_limit
    if deposit.amount > alone:
        return Act(DutyKind.ROUTINE)  # it is pending in any case, and its confirmation is judged
    return _describe_within(member, deposit.asset, deposit.amount, alone, keep_pending)


def _describe_within(
    member: Address, asset: int, amount: int, alone: int, instead: Callable[[], int] | None = None
) -> Act:
    limits = Limits(alone, ANY, 0, 0)
    return Act(DutyKind.CASH_IN, (member,), amount, asset, member, defaults=limits, instead=instead)


def describe_cash_in(
    ctx: Context, cashier: Address, member: Address, asset: int, amount: int, ref: bytes
) -> Act:
    """Return the act of `cash_in`, in any version. Only from this one on can a small deposit be pending."""
    deposit = Deposit(cashier, member, asset, amount, ref)
    can_wait = AssetsRules.of(ctx).receipts
    return describe_deposit(
        ctx, deposit, partial(_take_plainly, ctx, deposit, must_wait=True) if can_wait else None
    )


def describe_pending(view: View, hold: int) -> Act | None:
    """Return the act of confirming the deposit that is pending under a hold, or None if none is."""
    receipt = find_pending(view, hold)
    if receipt is None:
        return None
    row = get_receipt(view, receipt)
    if row.member == receipt.teller and not row.is_by_grant:
        return describe_own_pending(view, receipt, row)
    act = describe_confirmation(receipt.teller, row.member, receipt.asset, row.amount)
    # The holder of a grant could otherwise give both signatures.
    return dataclasses.replace(act, signed=()) if row.is_by_grant else act


def describe_own_pending(view: View, receipt: ReceiptId, row: Receipt) -> Act:
    """Return the act of confirming a teller's own deposit. One officer suffices within the teller's limit."""
    till = CASHIERS.get(view, CASHIERS.key(receipt.teller, receipt.asset))
    return _describe_within(row.member, receipt.asset, row.amount, till.four_eyes_limit if till else 0)


def describe_confirmation(teller: Address, member: Address, asset: int, amount: int) -> Act:
    """Return the act of a second count, for which the teller who took the cash has signed already."""
    both = Limits(0, ANY, 0, 0)
    return Act(DutyKind.CASH_IN, (member,), amount, asset, member, Step.TWO, signed=(teller,), defaults=both)


# --- the steps of a deposit, also for the contract `teller`


def pending_key(asset: int) -> bytes:
    """Return the account of the cash that waits for a second count."""
    return account_key(_ADDRESS, Chart.UNIDENTIFIED_RECEIPTS, asset)


def compute_ref(receipt: ReceiptId, row: Receipt) -> bytes:
    """Compute the reference of a receipt's postings: its slip number, or else its own number."""
    return row.slip or b"#%d" % receipt.receipt


def receive(ctx: Context, deposit: Deposit, must_wait: bool) -> tuple[ReceiptId, Receipt]:
    """Post cash to a till and issue its receipt. The current account gets it unless it is pending.

    Args:
        must_wait: it needs a second count even if it is within the teller's own limit.
    """
    view, day = ctx.view, ctx.environment.day
    teller, member, asset, amount = deposit.teller, deposit.member, deposit.asset, deposit.amount
    asset_row, limits = get_issuing(view, asset), get_cashier(view, teller, asset)
    if deposit.slip:
        use_slip(ctx, teller, deposit.slip)
    cash.use_daily_limit(ctx, teller, asset, limits, amount)
    till, current = account_key(teller, Chart.CASH, asset), account_key(member, Chart.FREE_BALANCE, asset)
    cash.check_float(cash.compute_float(view, till), limits.float_limit, amount)
    cash.add_issued(view, asset, asset_row, amount)
    auth.open_account(view, member)
    open_account(view, current)
    receipt = take_number(view, teller, asset)
    row = Receipt(
        member,
        amount,
        deposit.slip,
        day,
        ReceiptState.CREDITED,
        day,
        is_split=deposit.is_split,
        is_by_grant=bool(ctx.grant),
    )
    ref = compute_ref(receipt, row)
    ctx.emit(ReceiptIssued(teller, receipt.receipt))
    if must_wait or (amount > limits.four_eyes_limit and not deposit.is_counted):
        open_account(view, pending_key(asset))
        post(view, ctx.environment, till, pending_key(asset), amount, PostingCode.CASH_PENDING, ref)
        hold = holds.hold(ctx.enter(ID), pending_key(asset), current, amount, 0, PostingCode.CASH_IN, ref)
        row = replace(row, state=ReceiptState.PENDING, hold=hold)
        ctx.emit(cash.CashWaits(hold, teller, member, asset, amount))
    else:
        post(view, ctx.environment, till, current, amount, PostingCode.CASH_IN, ref)
        ctx.emit(cash.CashedIn(teller, member, asset, amount))
    ctx.spend(teller, asset, amount, member)
    note_payment_in(view, ctx.environment, member)
    RECEIPTS.put(view, receipt.key, row)
    return receipt, row


def use_slip(ctx: Context, teller: Address, slip: bytes) -> None:
    """Refuse a slip number that the teller has used in any case, and report one that another teller has."""
    view, folded = ctx.view, fold_slip(slip)
    if any(list_indexed(view, BY_SLIP, folded, teller)):
        fail(AssetsError.REF_USED, "assets.ref_used", None, slip)
    cash.use_ref(view, teller, slip)  # for the numbers of bank slips, and those from before this version
    for other in list_indexed(view, BY_SLIP, folded):
        ctx.emit(SlipUsedElsewhere(slip, other.teller))
        break


def credit_pending(ctx: Context, receipt: ReceiptId) -> Receipt:
    """Credit pending cash to the current account, as the officer who has counted it again."""
    view = ctx.view
    if not is_caller_checked(ctx):
        _check_second_teller(ctx, receipt)
    get_moving(view, receipt.asset)
    row = replace(get_receipt(view, receipt), state=ReceiptState.CREDITED, changed=ctx.environment.day)
    holds.capture(ctx.enter(ID), row.hold, None)
    RECEIPTS.put(view, receipt.key, row)
    view.touched[receipt.teller] = None
    ctx.emit(cash.CashedIn(receipt.teller, row.member, receipt.asset, row.amount))
    return row


def is_caller_checked(ctx: Context) -> bool:
    """Return whether `controls` has checked who counts or moves cash. It admits second officers too."""
    return ControlsRules.of(ctx).checked_deposits and ctx.environment.system is None


def _check_second_teller(ctx: Context, receipt: ReceiptId) -> None:
    """Check that a teller acts. Where no gate asks for a second signature, it must be another one."""
    assert ctx.actor is not None, "the capability asks for an actor"
    if ctx.actor == receipt.teller and not is_gated(ctx.registry):
        fail(AssetsError.SECOND_CASHIER, "assets.second_cashier", None, ctx.actor)
    get_cashier(ctx.view, ctx.actor, receipt.asset)


def void(ctx: Context, receipt: ReceiptId, row: Receipt, state: int) -> bytes:
    """End a receipt as refunded or reversed; returns its till, which the caller credits with the amount.

    Raises:
        CallFailed: TILL_SHORT.
    """
    view, till = ctx.view, account_key(receipt.teller, Chart.CASH, receipt.asset)
    account = get_account(view, till)
    assert account is not None, "the deposit was posted to it"
    if account.owed < row.amount:
        fail(DepositError.TILL_SHORT, "assets.till_short", account.owed, row.amount)
    cash.add_issued(view, receipt.asset, get_asset(view, receipt.asset), -row.amount)
    _restore_daily_limit(view, receipt, row)
    RECEIPTS.put(view, receipt.key, replace(row, state=state, changed=ctx.environment.day))
    return till


def _restore_daily_limit(view: View, receipt: ReceiptId, row: Receipt) -> None:
    """Keep a mistyped amount from closing the counter for the rest of its day."""
    key = CASHIERS.key(receipt.teller, receipt.asset)
    limits = CASHIERS.get(view, key)
    if limits is not None and limits.day == row.day:
        CASHIERS.put(view, key, replace(limits, cashed_in=limits.cashed_in - row.amount))
