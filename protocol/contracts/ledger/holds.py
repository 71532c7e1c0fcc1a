"""Holds: legs that are pending until they are captured, released or expire.

Only the contract whose code made a hold can resolve it. Posting is `legs.py`.
"""

from typing import Annotated

from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    CLOSE_CREDIT,
    CLOSE_DEBIT,
    CLOSED,
    COUNTER,
    HOLDS,
    ID,
    Account,
    AccountKey,
    Hold,
    HoldState,
    get_account,
)
from protocol.contracts.ledger.legs import (
    LEG_GAS,
    add_totals,
    check_credit,
    check_debit,
    find_pair,
    limit_amount,
    post,
)
from protocol.contracts.ledger.liens import check_lien_discreetly
from protocol.errors import Code
from protocol.params import HOLD_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount, HoldId, Uint8
from protocol.vm.view import View


@event(ID, 1, zh="已预留{amount}（{hold}号预留款）")
class Held(EventRecord):
    """A leg is pending."""

    hold: HoldId
    debit: AccountKey
    credit: AccountKey
    amount: Amount


@event(ID, 2, zh="{hold}号预留款{state}：{amount}")
class Resolved(EventRecord):
    """A hold was captured (with the amount posted), released or has expired."""

    hold: HoldId
    state: Annotated[Uint8, HoldState]
    amount: Amount


def hold(
    ctx: Context,
    debit: bytes,
    credit: bytes,
    amount: int,
    expires: int,
    code: int,
    ref: bytes = b"",
    at_most: int = 0,
    closing: int = 0,
) -> int:
    """Reserve an amount on both accounts; returns the number of the hold.

    Rules: 1. those of `leg`; what a hold gives back later still counts as spent. 2. the contract whose code
        runs keeps the hold. 3. at `expires` (seconds; 0: never)
        it is given back. 4. while it is pending, the accounts named by `closing` are closed.

    Raises:
        CallFailed: what `leg` raises; LIMIT when it would expire at once or too late.
    """
    view, now = ctx.view, ctx.environment.time
    if not ctx.may_debit(debit[:20]):
        fail(Code.POLICY_UNMET, "ledger.authority", None, debit[:20])
    if expires and not now < expires <= now + HOLD_SECONDS_MAX:
        fail(Code.LIMIT, "ledger.hold_seconds", HOLD_SECONDS_MAX, expires - now)
    view.charge(LEG_GAS)
    dr, cr = find_pair(view, debit, credit)
    if at_most:
        amount = limit_amount(dr, cr, amount, at_most)
    if ctx.grant:
        check_lien_discreetly(view, debit, amount)
    check_debit(view, debit, dr, amount)
    check_credit(cr, amount)
    if ctx.grant or ctx.takes:
        ctx.spend(debit[:20], int.from_bytes(debit[22:26], "big"), amount, credit[:20])
    _put(view, debit, replace(dr, debits_pending=dr.debits_pending + amount), close=closing & CLOSE_DEBIT)
    _put(view, credit, replace(cr, credits_pending=cr.credits_pending + amount), close=closing & CLOSE_CREDIT)
    add_totals(view, debit, credit, amount, 0)
    number = COUNTER.count_up(view, "holds")
    keeper = ctx.contract.id
    row = Hold(keeper, debit, credit, amount, closing, HoldState.PENDING, expires, code, ref)
    HOLDS.put(view, HOLDS.key(number), row)
    ctx.emit(Held(number, debit, credit, amount))
    return number


@method(ID, 4, GOV, gas=20, zh="把{hold}号预留款入账")
def capture(ctx: Context, hold: HoldId, amount: Annotated[Amount | None, "nil: all of it"]) -> Amount:
    """Post all or part of a hold placed by this contract; returns the amount posted.

    Raises:
        CallFailed: HOLD_STATE (unknown, resolved, or another contract's), HOLD_EXPIRED, EXCEEDS_HOLD, CLOSED.
    """
    view, environment = ctx.view, ctx.environment
    row = _find_pending(ctx, hold)
    if amount is None:
        amount = row.amount
    if amount > row.amount:
        fail(Code.EXCEEDS_HOLD, "ledger.exceeds_hold", row.amount, amount)
    find_pair(view, row.debit, row.credit)  # a closed account takes no posting
    _release_pending(view, row)
    # What the hold had reserved is free again, so the leg cannot lack funds; a freeze in between stops it.
    # A lien does not, since it never covered money that was already on hold.
    post(view, environment, row.debit, row.credit, amount, row.code, row.ref, past_lien=True)
    _resolve(ctx.view, hold, row, HoldState.CAPTURED)
    ctx.emit(Resolved(hold, state=HoldState.CAPTURED, amount=amount))
    return amount


@method(ID, 5, GOV, gas=20, zh="退回{hold}号预留款")
def release(ctx: Context, hold: HoldId) -> Amount:
    """Release a hold placed by this contract; returns its amount.

    Raises:
        CallFailed: HOLD_STATE, HOLD_EXPIRED.
    """
    row = _find_pending(ctx, hold)
    ctx.view.charge(LEG_GAS)
    _release_pending(ctx.view, row)
    _resolve(ctx.view, hold, row, HoldState.RELEASED)
    ctx.emit(Resolved(hold, state=HoldState.RELEASED, amount=0))
    return row.amount


def expire_hold(view: View, number: int) -> None:
    """Give back a hold whose time has come, as a block starts."""
    row = HOLDS.get(view, HOLDS.key(number))
    assert row is not None, "the index follows the table"
    _release_pending(view, row)
    _resolve(view, number, row, HoldState.EXPIRED)


def get_hold(view: View, number: int) -> Hold | None:
    """Return a hold's record, or None."""
    return HOLDS.get(view, HOLDS.key(number))


def _find_pending(ctx: Context, number: int) -> Hold:
    row = get_hold(ctx.view, number)
    if row is None:
        fail(Code.HOLD_STATE, "ledger.hold_unknown", None, number)
    if row.keeper != ctx.contract.id:
        fail(Code.HOLD_STATE, "ledger.hold_keeper", row.keeper, ctx.contract.id)
    if row.state == HoldState.EXPIRED:
        fail(Code.HOLD_EXPIRED, "ledger.hold_expired", row.expires, ctx.environment.time)
    if not row.is_pending:
        fail(Code.HOLD_STATE, "ledger.hold_resolved", HoldState.PENDING, row.state)
    if row.expires and ctx.environment.time >= row.expires:
        fail(Code.HOLD_EXPIRED, "ledger.hold_expired", row.expires, ctx.environment.time)
    return row


def _put(view: View, account: bytes, row: Account, *, close: int = 0, reopen: int = 0) -> None:
    flags = row.flags | CLOSED if close else row.flags & ~CLOSED if reopen else row.flags
    view.put(ACCOUNT.prefix + account, ACCOUNT.write(replace(row, flags=flags)))


def _release_pending(view: View, row: Hold) -> None:
    for account, debits, credits, reopen in (
        (row.debit, row.amount, 0, row.closing & CLOSE_DEBIT),
        (row.credit, 0, row.amount, row.closing & CLOSE_CREDIT),
    ):
        old = get_account(view, account)
        assert old is not None, "an account with a hold exists"
        new = replace(
            old, debits_pending=old.debits_pending - debits, credits_pending=old.credits_pending - credits
        )
        _put(view, account, new, reopen=reopen)
        view.touched[Address(account[:20])] = None
    add_totals(view, row.debit, row.credit, -row.amount, 0)


def _resolve(view: View, number: int, row: Hold, state: int) -> None:
    HOLDS.put(view, HOLDS.key(number), replace(row, state=state))
