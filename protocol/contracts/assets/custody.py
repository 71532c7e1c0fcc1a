"""Custody: cash that goes to a bank and comes back, and attestations of the balance there.

The receiver signs: a custodian for what a teller brings, a teller for what he draws. An attestation
below the books, less the tolerance, stops issuing at once, on the custodian's own word; one that is enough
lets it go on only when an auditor has seen the statement.

From version 3 on, a statement is compared with the books at the end of its own day, and the cash of a linked
custodian passes through class 1030 (`bank_accounts.py`).
"""

from dataclasses import dataclass
from typing import Annotated, Final

from protocol.contracts import auth
from protocol.contracts.assets.bank_accounts import (
    compute_books_on,
    is_linked,
    list_days_after,
    note_posting,
    post_in_transit,
)
from protocol.contracts.assets.cash import check_float, compute_float, use_ref
from protocol.contracts.assets.errors import AssetsError, CustodyError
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
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.bank_links import find_link
from protocol.contracts.ledger.accounts import account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.errors import Code
from protocol.money import compute_day
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Role
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Hash, Positive, Time
from protocol.vm.view import View


@dataclass(frozen=True, slots=True)
class Attestation:
    """A statement's balance, hash and time, with the books that it is compared with."""

    amount: int
    statement: bytes
    as_of: int
    books: int


class Compared(Record):
    """The books with which each custodian's newest attestation was compared (version 3)."""

    books: Amount


COMPARED: Final = Table(ID, 51, "compared", (uint_key("asset", 32), data_key("custodian", 20)), Compared)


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
    _move_cash(ctx, kept, account_key(cashier, Chart.CASH, asset), amount, PostingCode.CASH_TO_BANK, ref)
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
    _move_cash(
        ctx, floating, account_key(custodian, Chart.BANK, asset), amount, PostingCode.CASH_FROM_BANK, ref
    )
    ctx.emit(Drawn(custodian, cashier, asset, amount))
    return amount


def _move_cash(ctx: Context, debit: bytes, credit: bytes, amount: int, code: int, ref: bytes) -> None:
    """Post cash between a till and a bank account, for the owner of the debited one."""
    if is_linked(ctx.view, debit) or is_linked(ctx.view, credit):
        post_in_transit(ctx, debit, credit, amount, code, ref)
        ctx.spend(debit[:20], int.from_bytes(debit[22:26], "big"), amount, credit[:20])
        ctx.view.touched[Address(credit[:20])] = None
    else:
        leg(ctx, debit, credit, amount, code, ref)
        note_posting(ctx, debit, credit, amount, is_journal_entry=False)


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
    if find_link(view, custodian, asset) is not None:
        fail(CustodyError.LINKED, "assets.linked", None, custodian)
    if not row.as_of < as_of <= now:
        fail(AssetsError.NOT_NEWER, "assets.as_of", now if as_of > now else row.as_of + 1, as_of)
    books = _compute_expected(ctx, custodian, asset, as_of)
    return record_attestation(ctx, custodian, asset, Attestation(amount, statement, as_of, books))


def record_attestation(ctx: Context, custodian: Address, asset: int, attestation: Attestation) -> bool:
    """Record an attestation, and stop issuance if it falls short; returns whether it is sufficient."""
    view, key, amount, books = (
        ctx.view,
        CUSTODIANS.key(asset, custodian),
        attestation.amount,
        attestation.books,
    )
    row = CUSTODIANS.peek(view, key)
    assert row is not None, "the caller has found the custodian"
    is_short = amount < books - row.tolerance
    new = Custodian(row.tolerance, amount, attestation.statement, attestation.as_of, is_short or row.is_short)
    CUSTODIANS.put(view, key, new)
    if AssetsRules.of(ctx).books_by_day:
        COMPARED.put(view, COMPARED.key(asset, custodian), Compared(books))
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
    books = _compute_confirmed(ctx, custodian, asset, row)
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


def _compute_expected(ctx: Context, custodian: Address, asset: int, as_of: int) -> int:
    """Compute the least that a correct statement of a time can show.

    That is the books at the end of its day, less what later journal entries have taken out: a bank's charge
    is only booked after the statement that reports it. Earlier versions take today's books.
    """
    view = ctx.view
    if not AssetsRules.of(ctx).books_by_day:
        return compute_books(view, custodian, asset)
    day = max(0, compute_day(as_of, ctx.environment.utc_offset_seconds))
    booked_later = sum([row.booked_out for _, row in list_days_after(view, asset, custodian, day)])
    return min(max(0, compute_books_on(view, asset, custodian, day) - booked_later), AMOUNT_MAX)


def _compute_confirmed(ctx: Context, custodian: Address, asset: int, row: Custodian) -> int:
    """Compute the books for an auditor. Cash that was banked after the attestation does not count."""
    view = ctx.view
    has_days = AssetsRules.of(ctx).books_by_day
    compared = COMPARED.get(view, COMPARED.key(asset, custodian)) if has_days else None
    if compared is not None and find_link(view, custodian, asset) is not None:
        return compared.books
    books = _compute_expected(ctx, custodian, asset, row.as_of)
    return books if compared is None else min(books, compared.books)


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
