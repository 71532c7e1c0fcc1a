"""Custody: cash that goes to a bank and comes back, and attestations of the balance there.

The receiver signs: a custodian for what a teller brings, a teller for what he draws. An attestation
below the books, less the tolerance, stops issuing at once, on the custodian's own word; one that is enough
lets it go on only when an auditor has seen the statement.
"""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.assets.cash import check_float, compute_float, use_ref
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import (
    AUDITOR,
    CUSTODIANS,
    CUSTODIANS_MAX,
    ID,
    AssetStatus,
    CashRef,
    Custodian,
    Tolerance,
    get_asset,
    get_cashier,
    get_moving,
    put_status,
)
from protocol.contracts.ledger.accounts import account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Role
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount, AssetId, Hash, Positive, Time
from protocol.vm.view import View


@event(ID, 7, zh="{custodian}已收到出纳{cashier}送存的{amount}")
class Settled(EventRecord):
    """A custodian received cash of a teller."""

    custodian: Address
    cashier: Address
    asset: AssetId
    amount: Amount


@event(ID, 8, zh="出纳{cashier}已从{custodian}取回{amount}")
class Drawn(EventRecord):
    """A teller received cash of a custodian."""

    custodian: Address
    cashier: Address
    asset: AssetId
    amount: Amount


@event(ID, 9, zh="{custodian}只存有{attested}，少于账面的{books}；已暂停现金入账")
class ReserveShort(EventRecord):
    """A custodian keeps less than the books say; nothing is issued any more."""

    custodian: Address
    asset: AssetId
    attested: Amount
    books: Amount


@event(ID, 10, zh="已证明{custodian}存有{attested}，账面为{books}。审计员确认：{is_confirmed}")
class Attested(EventRecord):
    """A custodian said, or an auditor confirmed, that enough is kept."""

    custodian: Address
    asset: AssetId
    attested: Amount
    books: Amount
    is_confirmed: Annotated[bool, "by an auditor"]


@method(ID, 9, GOV, gas=20, zh="指定{custodian}为存款银行，允许相差{tolerance}")
def set_custodian(ctx: Context, custodian: Address, asset: AssetId, tolerance: Tolerance) -> bool:
    """Appoint an account, such as a bank's, as a custodian of the co-op's assets."""
    view, key = ctx.view, CUSTODIANS.key(asset, custodian)
    get_asset(view, asset)
    old = CUSTODIANS.get(view, key)
    if old is None:
        count = sum([1 for _ in CUSTODIANS.scan(view, asset)])
        if count >= CUSTODIANS_MAX:
            fail(Code.LIMIT, "assets.custodians", CUSTODIANS_MAX, count + 1)
        old = Custodian(tolerance)
    auth.open_account(view, custodian)
    open_account(view, account_key(custodian, Chart.BANK, asset))
    CUSTODIANS.put(view, key, replace(old, tolerance=tolerance))
    return True


@method(ID, 10, Owner("custodian"), gas=20, zh="确认收到出纳{cashier}送存的{amount}，单据号{ref}")
def settle(
    ctx: Context,
    custodian: Address,
    cashier: Address,
    asset: AssetId,
    amount: Positive,
    ref: Annotated[CashRef, "each only once"],
) -> Amount:
    """Confirm cash that a teller has delivered to a custodian; returns the amount."""
    view = ctx.view
    get_moving(view, asset)
    _get_custodian(view, custodian, asset)
    use_ref(view, custodian, ref)
    kept = account_key(custodian, Chart.BANK, asset)
    leg(ctx, kept, account_key(cashier, Chart.CASH, asset), amount, PostingCode.CASH_TO_BANK, ref)
    ctx.emit(Settled(custodian, cashier, asset, amount))
    return amount


@method(ID, 11, Owner("cashier"), gas=20, zh="确认从{custodian}取回现金{amount}，单据号{ref}")
def draw(
    ctx: Context,
    cashier: Address,
    custodian: Address,
    asset: AssetId,
    amount: Positive,
    ref: Annotated[CashRef, "each only once"],
) -> Amount:
    """Confirm cash that a teller has drawn from a custodian; returns the amount."""
    view = ctx.view
    get_moving(view, asset)
    _get_custodian(view, custodian, asset)
    limits = get_cashier(view, cashier, asset)
    use_ref(view, cashier, ref)
    floating = account_key(cashier, Chart.CASH, asset)
    check_float(compute_float(view, floating), limits.float_limit, amount)
    leg(ctx, floating, account_key(custodian, Chart.BANK, asset), amount, PostingCode.CASH_FROM_BANK, ref)
    ctx.emit(Drawn(custodian, cashier, asset, amount))
    return amount


@method(ID, 12, Owner("custodian"), gas=20, pause_seconds_max=0, zh="出具余额证明：截至{as_of}存有{amount}")
def attest(
    ctx: Context,
    custodian: Address,
    asset: AssetId,
    amount: Amount,
    statement: Annotated[Hash, "of the custodian's statement"],
    as_of: Time,
) -> bool:
    """Attest the amount in custody; returns whether it is sufficient. A shortfall stops issuance."""
    view, now = ctx.view, ctx.environment.time
    row = _get_custodian(view, custodian, asset)
    if not row.as_of < as_of <= now:
        fail(AssetsError.NOT_NEWER, "assets.as_of", now if as_of > now else row.as_of + 1, as_of)
    books = compute_books(view, custodian, asset)
    is_short = amount < books - row.tolerance
    new = Custodian(
        row.tolerance, attested=amount, statement=statement, as_of=as_of, is_short=is_short or row.is_short
    )
    CUSTODIANS.put(view, CUSTODIANS.key(asset, custodian), new)
    if not is_short:
        ctx.emit(Attested(custodian, asset, attested=amount, books=books, is_confirmed=False))
        return True
    asset_row = get_asset(view, asset)
    if asset_row.status == AssetStatus.ACTIVE:
        put_status(view, asset, asset_row, AssetStatus.NOTHING_COMES_IN)
    ctx.emit(ReserveShort(custodian, asset, attested=amount, books=books))
    return False


@method(ID, 13, Role(AUDITOR), gas=20, zh="由审计员{auditor}确认{custodian}的余额证明")
def confirm_attestation(
    ctx: Context,
    auditor: Address,
    custodian: Address,
    asset: AssetId,
    statement: Annotated[Hash, "of the custodian's statement"],
) -> bool:
    """Confirm the latest attestation, as an auditor; returns whether issuance is now allowed.

    Rules: 1. the auditor is not the custodian. 2. issuing goes on when no custodian of the asset is short.
    """
    view = ctx.view
    row = _get_custodian(view, custodian, asset)
    if auditor == custodian:
        fail(AssetsError.NOT_PARTY, "assets.auditor", None, auditor)
    if not row.as_of or row.is_confirmed or statement != row.statement:
        fail(AssetsError.NO_ATTESTATION, "assets.attestation", row.statement, statement)
    books = compute_books(view, custodian, asset)
    is_short = row.attested < books - row.tolerance
    CUSTODIANS.put(view, CUSTODIANS.key(asset, custodian), replace(row, is_short=is_short, is_confirmed=True))
    ctx.emit(Attested(custodian, asset, row.attested, books, is_confirmed=True))
    asset_row = get_asset(view, asset)
    if asset_row.status != AssetStatus.NOTHING_COMES_IN:
        return asset_row.status == AssetStatus.ACTIVE
    if any(other.is_short for _, other in CUSTODIANS.scan(view, asset)):
        return False
    put_status(view, asset, asset_row, AssetStatus.ACTIVE)
    return True


def compute_books(view: View, custodian: Address, asset: int) -> int:
    """Compute what the books say that a custodian keeps, minor units."""
    row = get_account(view, account_key(custodian, Chart.BANK, asset))
    assert row is not None, "set_custodian has opened it"
    return max(0, row.debit_balance)


def _get_custodian(view: View, custodian: Address, asset: int) -> Custodian:
    row = CUSTODIANS.get(view, CUSTODIANS.key(asset, custodian))
    if row is None:
        fail(AssetsError.NO_CUSTODIAN, "assets.custodian", asset, custodian)
    return row
