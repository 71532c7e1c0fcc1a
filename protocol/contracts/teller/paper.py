"""Paper receipts: cash that was taken or paid during an outage, and is entered later with its slip's day.

*Source*: docs/internals/ledger.md#teller.
"""

from typing import Annotated, TypeAlias

from protocol.contracts.activity import is_dormant
from protocol.contracts.acts import Act, Control, DutyKind, Step, is_gated
from protocol.contracts.allocation import Parts
from protocol.contracts.assets import cash
from protocol.contracts.assets.deposits import CASHIER, Deposit, receive, use_slip
from protocol.contracts.assets.receipts import ReceiptId, ReceiptNumber
from protocol.contracts.assets.records import ID as ASSETS_ID
from protocol.contracts.assets.records import CashRef, get_cashier
from protocol.contracts.auth import holds_role
from protocol.contracts.charging.actions import quote_charges
from protocol.contracts.charging.records import Occasion, sum_items
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.member_claims import count_claim
from protocol.contracts.members.records import MemberStatus, get_by_account
from protocol.contracts.savings import methods as savings
from protocol.contracts.savings.back_value import back_value
from protocol.contracts.savings.records import get_product, get_savings
from protocol.contracts.teller.claims import start_collection
from protocol.contracts.teller.debits import record_debit
from protocol.contracts.teller.deposits import (
    allocate_receipt,
    check_deposit,
    check_running,
    note_closed_year,
)
from protocol.contracts.teller.errors import ReceiptError, TellerError
from protocol.contracts.teller.records import ID, PAPER_DAYS_MAX, PAPER_RECEIPTS, PaperReceipt
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.records import TREASURER
from protocol.errors import Code
from protocol.money import check_amount
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, AssetId, Positive, Uint32

PaperSlip: TypeAlias = Annotated[CashRef, "the number of the paper receipt, each only once"]
SlipDay: TypeAlias = Annotated[Uint32, "on which the cash changed hands"]


@event(ID, 120, zh="出纳{teller}已补录{member}在{day}的手工收据，金额{amount}（{receipt}号收据）")
class PaperReceiptEntered(EventRecord):
    """A paper receipt was entered with the day of its slip."""

    teller: Address
    receipt: ReceiptNumber
    member: Address
    asset: AssetId
    amount: Amount
    day: Uint32
    is_withdrawal: bool


def _describe_deposit(
    _ctx: Context, _teller: Address, member: Address, asset: int, amount: int, *_: object
) -> Act:
    return Act(DutyKind.REVIEW, (member,), amount, asset, checkers=(TREASURER,))


@method(
    ID,
    121,
    Owner("teller"),
    gas=100,
    control=Control(DutyKind.REVIEW, _describe_deposit, (CASHIER,)),
    zh="补录{day}的手工收据{slip}：收{member}的现金{amount}，分项：{parts}",
)
def enter_paper_deposit(
    ctx: Context,
    teller: Address,
    member: Address,
    asset: AssetId,
    amount: Positive,
    slip: PaperSlip,
    parts: Annotated[Parts, "as for `deposit`"],
    day: SlipDay,
) -> ReceiptNumber:
    """Enter a deposit that was receipted on paper, as of the slip's day; returns its receipt number.

    *Rule*: a second officer confirms it, so it needs no second count.
    """
    deposit = Deposit(teller, member, asset, amount, slip, is_split=bool(parts), is_counted=True)
    check_deposit(ctx, deposit, parts, day)
    _check_paper(ctx, teller, member, day)
    with cut_off.dated(ctx, day, PostingCode.CASH_IN):
        receipt, row = receive(ctx, deposit, must_wait=False)
    allocate_receipt(ctx, receipt, row, parts, day)
    return _keep(ctx, PaperReceiptEntered(teller, receipt.receipt, member, asset, amount, day, False))


def _describe_withdrawal(
    _ctx: Context, _teller: Address, member: Address, asset: int, amount: int, *_: object
) -> Act:
    """Only the officers' word debits the member, so it joins the sum of payments, which a review restarts."""
    return Act(DutyKind.PAYMENT, (member,), amount, asset, member, Step.TWO)


@method(
    ID,
    122,
    Owner("teller"),
    gas=100,
    control=Control(DutyKind.PAYMENT, _describe_withdrawal, (CASHIER,)),
    zh="补录{day}的手工收据{slip}：付给{member}现金{amount}，取自存款账户{savings_account}（0 指可用余额）",
)
def enter_paper_withdrawal(
    ctx: Context,
    teller: Address,
    member: Address,
    asset: AssetId,
    amount: Positive,
    slip: PaperSlip,
    savings_account: Annotated[Uint32, "on which it draws; 0: the current account"],
    day: SlipDay,
) -> ReceiptNumber:
    """Enter a withdrawal that the member signed on paper, as of the slip's day; returns its receipt number.

    *Rule*: a second officer confirms it. The charges, locks and liens of any withdrawal apply.
    """
    view = ctx.view
    check_running(ctx, cash.confirm_cash)
    get_cashier(view, teller, asset)
    _check_paper(ctx, teller, member, day)
    is_deceased = get_by_account(view, member)[1].status == MemberStatus.DECEASED
    if is_deceased or is_dormant(view, member, ctx.environment.time):
        fail(ReceiptError.ABSENT_MEMBER, "teller.absent_member", None, member)
    use_slip(ctx, teller, slip)
    charges = sum_items(quote_charges(view, Occasion.CASH_OUT, asset, amount))
    if savings_account:
        _draw(ctx, member, asset, savings_account, check_amount(amount + charges), day)
    with cut_off.dated(ctx, day, PostingCode.CASH_OUT, PostingCode.CHARGE, PostingCode.CHARGE_TAX):
        hold = cash.cash_out_with_charges.call_as(ctx, member, teller, asset, amount, slip, charges)
        assert type(hold) is int, "it returns its hold"
        assets = ctx.registry.by_id[ASSETS_ID]
        cash.confirm_cash(Context(view, ctx.registry, ctx.environment, assets, teller, ctx.depth + 1), hold)
    ctx.spend(teller, asset, amount, member)
    receipt = record_debit(ctx, teller, member, asset, slip)
    if savings_account:
        back_value(ctx, savings_account, -amount - charges, day, is_contribution=True)
        if count_claim(view, member, asset):
            start_collection(ctx, member, asset)
    return _keep(ctx, PaperReceiptEntered(teller, receipt.receipt, member, asset, amount, day, True))


def _draw(ctx: Context, member: Address, asset: int, number: int, amount: int, day: int) -> None:
    account = get_savings(ctx.view, number)
    if get_product(ctx.view, account.product).asset != asset or day < account.opened:
        fail(TellerError.TARGET, "teller.target", "savings", number)
    with cut_off.dated(ctx, day, PostingCode.SAVINGS_OUT):
        savings.withdraw.call_as(ctx, member, number, amount)


def _check_paper(ctx: Context, teller: Address, member: Address, day: int) -> None:
    """Check the day. Where no gate asks for the second officer, a treasurer signs the same transaction."""
    environment = ctx.environment
    if not 0 <= environment.day - day <= PAPER_DAYS_MAX:
        fail(ReceiptError.SLIP_DAY, "teller.paper_days", PAPER_DAYS_MAX, environment.day - day)
    if not is_gated(ctx.registry) or environment.system is not None:
        others = [actor for actor in environment.actors if actor not in (teller, member)]
        if ctx.grant or not any(holds_role(ctx.view, actor, TREASURER) for actor in others):
            fail(Code.ROLE, "teller.treasurer", TREASURER, teller)


def _keep(ctx: Context, entered: PaperReceiptEntered) -> int:
    key = ReceiptId(entered.teller, entered.asset, entered.receipt).key_in(PAPER_RECEIPTS)
    PAPER_RECEIPTS.put(ctx.view, key, PaperReceipt(entered.member, entered.day))
    note_closed_year(ctx, entered.member, entered.asset, entered.amount, entered.day)
    ctx.emit(entered)
    return entered.receipt
