"""Cash in and cash out: floats, limits, references, and confirmation by a second teller."""

from typing import Annotated

from protocol.contracts import activity, auth
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import (
    ASSETS,
    CASH_REFS,
    CASHIERS,
    ID,
    Asset,
    CashRef,
    UsedRef,
    get_asset,
    get_cashier,
    get_issuing,
)
from protocol.contracts.charging.actions import (
    check_accepted,
    quote_charges,
    release_charges,
    reserve_charges,
    take_charges,
)
from protocol.contracts.charging.records import Occasion
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import (
    AccountName,
    account_key,
    get_account,
    open_account,
)
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.tills import Cashier
from protocol.errors import Code
from protocol.params import CASH_CONFIRM_SECONDS, PAUSE_EXIT_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, check_not_paused, fail
from protocol.vm.contract import GOV, Owner, Signed
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount, AssetId, HoldId, Positive
from protocol.vm.view import View


@event(ID, 3, zh="出纳{cashier}已收现金{amount}，记入{member}的账户")
class CashedIn(EventRecord):
    """Cash came in."""

    cashier: Address
    member: Address
    asset: AssetId
    amount: Amount


@event(ID, 4, zh="出纳{cashier}已付给{member}现金{amount}")
class CashedOut(EventRecord):
    """Cash went out."""

    cashier: Address
    member: Address
    asset: AssetId
    amount: Amount


@event(ID, 5, zh="{member}的现金{amount}等待出纳确认（{hold}号，经办人{cashier}）")
class CashWaits(EventRecord):
    """Cash in or out waits for a teller."""

    hold: HoldId
    cashier: Address
    member: Address
    asset: AssetId
    amount: Amount


@method(ID, 4, Owner("cashier"), GOV, gas=20, zh="收现金{amount}，记入{member}的账户，单据号{ref}")
def cash_in(
    ctx: Context,
    cashier: Address,
    member: Address,
    asset: AssetId,
    amount: Positive,
    ref: Annotated[CashRef, "of the receipt; each only once"],
) -> HoldId:
    """Credit a member with cash received. Returns 0, or the hold that a second teller must confirm."""
    view = ctx.view
    asset_row = get_issuing(view, asset)
    limits = get_cashier(view, cashier, asset)
    use_ref(view, cashier, ref)
    use_daily_limit(ctx, cashier, asset, limits, amount)
    floating = account_key(cashier, Chart.CASH, asset)
    check_float(compute_float(view, floating), limits.float_limit, amount)
    auth.open_account(view, member)
    claim = account_key(member, Chart.FREE_BALANCE, asset)
    open_account(view, claim)
    activity.note_payment_in(view, ctx.environment, member)
    if amount > limits.four_eyes_limit:
        expires = ctx.environment.time + CASH_CONFIRM_SECONDS
        number = holds.hold(ctx, floating, claim, amount, expires, PostingCode.CASH_IN, ref)
        ctx.emit(CashWaits(number, cashier, member, asset, amount))
        return number
    add_issued(view, asset, asset_row, amount)
    leg(ctx, floating, claim, amount, PostingCode.CASH_IN, ref)
    ctx.emit(CashedIn(cashier, member, asset, amount))
    return 0


def use_ref(view: View, cashier: Address, ref: bytes) -> None:
    """Use a reference, for once.

    Raises:
        CallFailed: REF_USED.
    """
    key = CASH_REFS.key(cashier, ref.ljust(16, b"\0"))
    if CASH_REFS.get(view, key) is not None:
        fail(AssetsError.REF_USED, "assets.ref_used", None, ref)
    CASH_REFS.put(view, key, UsedRef())


def use_daily_limit(ctx: Context, cashier: Address, asset: int, row: Cashier, amount: int) -> None:
    """Count cash against what a teller may take in today: DAILY_LIMIT."""
    today = ctx.environment.day
    used = row.cashed_in if row.day == today else 0
    if used + amount > row.daily_limit:
        fail(AssetsError.DAILY_LIMIT, "assets.daily_limit", row.daily_limit - used, amount)
    CASHIERS.put(ctx.view, CASHIERS.key(cashier, asset), replace(row, day=today, cashed_in=used + amount))


def check_float(held: int, limit: int, amount: int) -> None:
    """Check that a teller may hold so much more.

    Raises:
        CallFailed: FLOAT_LIMIT.
    """
    if held + amount > limit:
        fail(AssetsError.FLOAT_LIMIT, "assets.float_limit", max(0, limit - held), amount)


def compute_float(view: View, floating: bytes) -> int:
    """Compute the cash that a teller holds or is about to receive, minor units."""
    row = get_account(view, floating)
    assert row is not None, "set_cashier has opened it"
    return row.debit_balance + row.debits_pending


@method(
    ID,
    5,
    Owner("member"),
    gas=20,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    zh="向出纳{cashier}取现金{amount}，单据号{ref}",
)
def cash_out(
    ctx: Context, member: Address, cashier: Address, asset: AssetId, amount: Positive, ref: CashRef
) -> HoldId:
    """Request a cash withdrawal; the amount is on hold until it is confirmed. Returns the hold."""
    return _request_cash(ctx, member, cashier, asset, amount, ref, charges=0)


@method(
    ID,
    26,
    Owner("member"),
    gas=20,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    zh="向出纳{cashier}取现金{amount}，另付收费{charges}，单据号{ref}",
)
def cash_out_with_charges(
    ctx: Context,
    member: Address,
    cashier: Address,
    asset: AssetId,
    amount: Positive,
    ref: CashRef,
    charges: Annotated[Amount, "tax included, as `charges.quote` says"],
) -> HoldId:
    """Request a cash withdrawal and accept its charges, which `cash_out` does not. Returns the hold."""
    check_not_paused(ctx, ID, cash_out)
    return _request_cash(ctx, member, cashier, asset, amount, ref, charges)


def _request_cash(
    ctx: Context, member: Address, cashier: Address, asset: int, amount: int, ref: bytes, charges: int
) -> int:
    view = ctx.view
    items = quote_charges(view, Occasion.CASH_OUT, asset, amount)
    check_accepted(items, charges)
    get_asset(view, asset)
    get_cashier(view, cashier, asset)
    claim = account_key(member, Chart.FREE_BALANCE, asset)
    floating = account_key(cashier, Chart.CASH, asset)
    expires = ctx.environment.time + CASH_CONFIRM_SECONDS
    number = holds.hold(ctx, claim, floating, amount, expires, PostingCode.CASH_OUT, ref)
    reserve_charges(ctx, number, items)
    ctx.emit(CashWaits(number, cashier, member, asset, amount))
    return number


@method(ID, 6, Signed(), gas=20, pause_seconds_max=PAUSE_EXIT_SECONDS_MAX, zh="确认{hold}号现金已点清")
def confirm_cash(ctx: Context, hold: HoldId) -> Amount:
    """Confirm a cash deposit (second teller) or withdrawal (paying teller); returns the amount."""
    view = ctx.view
    row = holds.get_hold(view, hold)
    if (
        row is None
        or row.keeper != ID
        or not row.is_pending
        or row.code not in (PostingCode.CASH_IN, PostingCode.CASH_OUT)
    ):
        fail(Code.HOLD_STATE, "assets.cash_hold", None, hold)
    amount = row.amount
    debit, credit = AccountName.from_key(row.debit), AccountName.from_key(row.credit)
    debtor, creditor, asset = debit.owner, credit.owner, debit.asset
    actor = ctx.actor
    assert actor is not None, "the capability asks for an actor"
    if debit.class_ == Chart.CASH:
        if actor == debtor:
            fail(AssetsError.SECOND_CASHIER, "assets.second_cashier", None, actor)
        get_cashier(view, actor, asset)
        add_issued(view, asset, get_issuing(view, asset), amount)
        holds.capture(ctx, hold, None)
        ctx.emit(CashedIn(cashier=debtor, member=creditor, asset=asset, amount=amount))
        return amount
    if actor != creditor:
        fail(Code.ROLE, "assets.cashier", asset, actor)
    add_issued(view, asset, get_asset(view, asset), -amount)
    holds.capture(ctx, hold, None)
    ctx.emit(CashedOut(cashier=creditor, member=debtor, asset=asset, amount=amount))
    take_charges(ctx, debtor, release_charges(ctx, hold))
    return amount


def add_issued(view: View, asset: int, row: Asset, amount: int) -> None:
    """Count cash that comes into the books, or leaves them if the amount is negative: SUPPLY_CAP."""
    if row.issued + amount > row.cap:
        fail(AssetsError.SUPPLY_CAP, "assets.cap", row.cap - row.issued, amount)
    ASSETS.put(view, ASSETS.key(asset), replace(row, issued=row.issued + amount))
