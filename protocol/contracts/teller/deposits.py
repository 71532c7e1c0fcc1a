"""Split deposits: cash that a teller credits to loans, savings, shares and the current account at once."""

from functools import partial
from typing import Annotated, Any

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.allocation import (
    AnyTarget,
    Part,
    Parts,
    Target,
    TargetNumber,
    allocate,
    was_target,
)
from protocol.contracts.assets import deposits as assets
from protocol.contracts.assets.deposits import CASHIER, Deposit
from protocol.contracts.assets.errors import DepositError
from protocol.contracts.assets.receipts import (
    Receipt,
    ReceiptId,
    Slip,
    find_pending,
)
from protocol.contracts.assets.records import ID as ASSETS_ID
from protocol.contracts.assets.records import get_cashier
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import find_by_account, get_by_account
from protocol.contracts.teller.errors import TellerError
from protocol.contracts.teller.records import ID, SPLITS, Split
from protocol.contracts.treasury import cut_off
from protocol.money import check_amount
from protocol.params import PAUSE_EXIT_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, check_not_paused, fail
from protocol.vm.contract import Owner, Signed
from protocol.vm.declare import DeclaredMethod, method
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, AssetId, HoldId, Positive


@event(ID, 1, zh="其中{amount}用于{target}（{number}号）")
class Allocated(EventRecord):
    """So much of a deposit went to one target."""

    target: AnyTarget
    number: TargetNumber
    asset: AssetId
    amount: Amount


def _describe_deposit(
    ctx: Context, teller: Address, member: Address, asset: int, amount: int, slip: bytes, parts: Any
) -> Act:
    named = tuple([Part(*part) for part in parts])  # the gate passes plain values
    cash = Deposit(teller, member, asset, amount, slip, is_split=bool(named))
    return assets.describe_deposit(ctx, cash, partial(_take, ctx, cash, named, must_wait=True))


@method(
    ID,
    1,
    Owner("teller"),
    gas=60,
    control=Control(DutyKind.CASH_IN, _describe_deposit, (CASHIER,)),
    zh="收{member}的现金{amount}，分项：{parts}",
)
def deposit(
    ctx: Context,
    teller: Address,
    member: Address,
    asset: AssetId,
    amount: Positive,
    slip: Annotated[Slip, "of the paper slip, each only once; empty: there is none"],
    parts: Annotated[
        Parts, "what they leave pays what is due on loans, and then stays in the current account"
    ],
) -> HoldId:
    """Take a member's cash for loans, savings, shares and the current account. Returns 0, or a pending hold.

    Raises:
        CallFailed: OLD_RULES, PARTS, TARGET; what `assets.cash_in` raises.
    """
    cash = Deposit(teller, member, asset, amount, slip, is_split=bool(parts))
    return _take(ctx, cash, parts, must_wait=False)


def check_deposit(ctx: Context, cash: Deposit, parts: tuple[Part, ...], slip_day: int = 0) -> None:
    """Check that a teller takes cash for a member, and that the parts fit both today or on a slip's day."""
    view = ctx.view
    check_running(ctx, assets.cash_in)
    get_cashier(view, cash.teller, cash.asset)  # first, so that nobody else learns anything about the member
    member, _ = get_by_account(view, cash.member)
    named = check_amount(sum([part.amount for part in parts]))
    if named > cash.amount:
        fail(TellerError.PARTS, "teller.parts", cash.amount, named)
    for part in parts:
        if not was_target(ctx, member, cash.asset, part, slip_day or ctx.environment.day):
            fail(TellerError.TARGET, "teller.target", Target.words()[part.target], part.number)


def _take(ctx: Context, cash: Deposit, parts: tuple[Part, ...], must_wait: bool) -> int:
    check_deposit(ctx, cash, parts)
    receipt, row = assets.receive(ctx, cash, must_wait)
    if not row.hold:
        allocate_receipt(ctx, receipt, row, parts, row.day)
    elif parts:
        SPLITS.put(ctx.view, receipt.key_in(SPLITS), Split(parts, ()))
    return row.hold


def _describe_confirmation(ctx: Context, hold: int) -> Act | None:
    return assets.describe_pending(ctx.view, hold)


@method(
    ID,
    2,
    Signed(),
    gas=60,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    control=Control(DutyKind.ROUTINE, _describe_confirmation, (CASHIER,)),
    zh="确认待复点的{hold}号现金已点清，并予入账",
)
def confirm(ctx: Context, hold: HoldId) -> Amount:
    """Confirm the count of a pending deposit, as a teller, and allocate it; returns the amount.

    *Rule*: loan payments count from the day on which the cash was received.
    """
    view, receipt = ctx.view, find_pending(ctx.view, hold)
    if receipt is None:
        fail(DepositError.NOT_PENDING, "assets.pending", None, hold)
    check_running(ctx, assets.confirm_cash)
    first = len(view.journal)
    row, split = assets.credit_pending(ctx, receipt), SPLITS.get(view, receipt.key_in(SPLITS))
    cut_off.date_legs(ctx, first, row.day, PostingCode.CASH_IN)
    note_closed_year(ctx, row.member, receipt.asset, row.amount, row.day)
    if (
        find_by_account(view, row.member) is not None
    ):  # `assets.cash_in` also serves those who are not members
        allocate_receipt(ctx, receipt, row, () if split is None else split.parts, row.day)
    return row.amount


def allocate_receipt(
    ctx: Context, receipt: ReceiptId, row: Receipt, parts: tuple[Part, ...], day: int
) -> None:
    """Allocate a credited deposit as of a day, and keep where it went."""
    moves = allocate(ctx, row.member, receipt.asset, row.amount, parts, day)
    if parts or any(move.target != Target.CURRENT_ACCOUNT for move in moves):
        SPLITS.put(ctx.view, receipt.key_in(SPLITS), Split(parts, moves))
        for move in moves:
            ctx.emit(Allocated(move.target, move.number, receipt.asset, move.amount))


def note_closed_year(ctx: Context, account: Address, asset: int, amount: int, day: int) -> None:
    """Report a receipt that the books count from today, because the year of its day is closed."""
    if cut_off.is_backdated(ctx, day):
        cut_off.note_if_closed(ctx, day, asset, amount, find_by_account(ctx.view, account) or 0)


def check_running(ctx: Context, plain: DeclaredMethod[..., Any]) -> None:
    """Check that the rules below are new enough, and that the plain method for the same job is not paused."""
    check_versions(ctx)
    check_not_paused(ctx, ASSETS_ID, plain)


def check_versions(ctx: Context) -> None:
    """Check that the contracts below are new enough: OLD_RULES."""
    if not AssetsRules.of(ctx).receipts or not LendingRules.of(ctx).early_money_waits:
        fail(TellerError.OLD_RULES, "teller.versions")
