"""Payments with their approvals, and streams: what leaves the co-op's equity.

Funds and lines are `funds.py`.
"""

from collections.abc import Callable
from functools import partial
from typing import Annotated, Final

from protocol.contracts import auth, sched
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import BOARD
from protocol.contracts.members.roles import is_active
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import (
    ADDRESS_OF,
    BY_ANYBODY,
    BY_BOARD,
    COUNTER,
    FUNDS,
    ID,
    LINES,
    PAYMENTS,
    STREAMS,
    TIERS,
    TREASURER,
    Line,
    LineId,
    Payment,
    PaymentId,
    PaymentState,
    RatePart,
    State,
    Stream,
    StreamId,
    Tiers,
    get_fund,
    get_line,
    holds_any,
    reserve_key,
    surplus_key,
)
from protocol.contracts.treasury.years import find_year, note_released
from protocol.errors import Code
from protocol.money import check_amount
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Signed, System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount, Hash, Positive, Time
from protocol.vm.view import View

PAY_DUE_GAS: Final = 100_000


@event(ID, 5, zh="已申请从{line}付给{payee} {amount}（{payment}号付款）")
class Requested(EventRecord):
    """Somebody asks for a payment."""

    payment: PaymentId
    line: LineId
    payee: Address
    amount: Amount


@event(ID, 6, zh="{payment}号付款：{state}")
class Decided(EventRecord):
    """A payment is in another state."""

    payment: PaymentId
    state: State


@event(ID, 7, zh="{stream}号持续付款已付出{paid}")
class Streamed(EventRecord):
    """A stream has paid so much more."""

    stream: StreamId
    paid: Amount


# --- payments


@method(ID, 8, Signed(), gas=40, zh="申请从{line}付给{payee} {amount}")
def request(
    ctx: Context, line: LineId, payee: Address, amount: Positive, document: Annotated[Hash, "the invoice"]
) -> PaymentId:
    """Request a payment; returns its number."""
    return store_payment(ctx, line, payee, amount, document, is_preparer=False)


def store_payment(
    ctx: Context, line: int, payee: Address, amount: int, document: bytes, is_preparer: bool
) -> int:
    """Store a payment. An officer whom `controls` lets prepare payments needs no further role."""
    view, actor = ctx.view, ctx.actor
    row = get_line(view, line)
    assert actor is not None, "the capability asks for an actor"
    may = holds_any(ctx, row.owner) if row.owner else is_active(view, actor)
    if not may and not is_preparer and not holds_any(ctx, TREASURER, BOARD):
        fail(Code.ROLE, "treasury.requester", row.owner or "member", actor)
    _check_payee(view, payee)
    _check_line(ctx, row, amount)
    number = COUNTER.count_up(view, "payments")
    PAYMENTS.put(view, PAYMENTS.key(number), Payment(line, payee, amount, document, requester=actor))
    ctx.emit(Requested(number, line, payee, amount))
    return number


def _check_payee(view: View, payee: Address) -> None:
    if not auth.is_open(view, payee):
        fail(Code.NO_ACCOUNT, "treasury.payee", None, payee)


def _check_line(ctx: Context, row: Line, amount: int, year: int = 0) -> None:
    year = year or find_year(ctx)
    if year < row.year or (year > row.year and not row.carry):
        fail(TreasuryError.LINE_YEAR, "treasury.line_year", row.year, year)
    if amount > row.left:
        fail(TreasuryError.BUDGET, "treasury.budget", row.left, amount)


def count_approvals_needed(amount: int, first: int, second: int) -> int:
    """Return how many approve a payment, by the two tiers of its asset."""
    return 1 if amount <= first else 2 if amount <= second else 3


@method(ID, 9, *BY_ANYBODY, gas=60, zh="同意{payment}号付款")
def approve(ctx: Context, payment: PaymentId) -> State:
    """Approve a payment; the last approval pays it unless it has a delay. Returns the state.

    Rules: 1. neither who asked nor who is paid approves, and nobody twice. 2. one approval up to the first
        tier, by a treasurer or the line's owner; two treasurers up to the second; above it three and the
        delay. 3. gov's approval is enough, the delay stays. 4. from version 2 of `controls` on, that
        contract counts the approvals in place of rules 1 and 2.
    """
    view, actor = ctx.view, ctx.actor
    row = get_payment(view, payment)
    if row.state != PaymentState.REQUESTED:
        fail(TreasuryError.STATE, "treasury.approve", PaymentState.REQUESTED, row.state)
    line = get_line(view, row.line)
    asset = get_fund(view, line.fund).asset
    tiers = TIERS.get(view, TIERS.key(asset)) or Tiers()
    amount = row.amount
    needed = count_approvals_needed(amount, tiers.first, tiers.second)
    is_gov = ctx.environment.system == GOV.name
    approvals = row.approvals
    if not is_gov:
        if not holds_any(ctx, TREASURER, line.owner if needed == 1 else ""):
            fail(Code.ROLE, "treasury.approver", TREASURER, actor)
        assert actor is not None, "who holds a role is somebody"
        if actor in (row.requester, row.payee) or actor in approvals:
            fail(TreasuryError.SECOND_PERSON, "treasury.second_person", None, actor)
        approvals = (*approvals, actor)
    if not is_gov and len(approvals) < needed:
        PAYMENTS.put(view, PAYMENTS.key(payment), replace(row, approvals=approvals))
        return PaymentState.REQUESTED
    delay = tiers.delay_seconds if amount > tiers.second else 0
    return commit_payment(ctx, payment, replace(row, approvals=approvals), line, delay)


def commit_payment(ctx: Context, payment: int, row: Payment, line: Line, delay: int) -> int:
    """Commit the budget for an approved payment, and pay it now or after a delay; returns its state."""
    view, amount = ctx.view, row.amount
    _check_line(ctx, line, amount)
    LINES.put(view, LINES.key(row.line), replace(line, committed=line.committed + amount))
    due = int(ctx.environment.time) + delay
    PAYMENTS.put(view, PAYMENTS.key(payment), replace(row, state=PaymentState.APPROVED, due=due))
    ctx.emit(Decided(payment, PaymentState.APPROVED))
    if due <= ctx.environment.time:
        return pay(ctx, payment)
    program = ((), (pay_due.instruction(payment),))
    sched.schedule(ctx, program, (), due, gas=PAY_DUE_GAS)
    return PaymentState.APPROVED


@method(ID, 10, *BY_ANYBODY, gas=40, pause_seconds_max=0, zh="终止{payment}号付款申请")
def reject(ctx: Context, payment: PaymentId) -> State:
    """Reject a payment, or withdraw one's own request; returns the state."""
    view = ctx.view
    row = get_payment(view, payment)
    if not row.is_open:
        fail(TreasuryError.STATE, "treasury.reject", PaymentState.APPROVED, row.state)
    is_own = ctx.actor == row.requester and not ctx.grant
    if not is_own and not holds_any(ctx, TREASURER, BOARD):
        fail(Code.ROLE, "treasury.reject", TREASURER, ctx.actor)
    return end_payment(ctx, payment, row)


def end_payment(ctx: Context, payment: int, row: Payment) -> int:
    """Reject an open payment, and free its part of the budget."""
    view = ctx.view
    if row.state == PaymentState.APPROVED:
        line = get_line(view, row.line)
        LINES.put(view, LINES.key(row.line), replace(line, committed=line.committed - row.amount))
    PAYMENTS.put(view, PAYMENTS.key(payment), replace(row, state=PaymentState.REJECTED))
    ctx.emit(Decided(payment, PaymentState.REJECTED))
    return PaymentState.REJECTED


@method(ID, 11, *BY_ANYBODY, gas=40, zh="付出已批准的{payment}号付款")
def pay(ctx: Context, payment: PaymentId) -> State:
    """Execute an approved payment that is due; returns the state. Open to all."""
    view, now = ctx.view, int(ctx.environment.time)
    row = get_payment(view, payment)
    if row.state != PaymentState.APPROVED:
        fail(TreasuryError.STATE, "treasury.pay", PaymentState.APPROVED, row.state)
    if now < row.due:
        fail(TreasuryError.TOO_EARLY, "treasury.due", row.due, now)
    PAYMENTS.put(view, PAYMENTS.key(payment), replace(row, state=PaymentState.PAID))
    _spend(ctx, row.line, row.payee, row.amount)
    ctx.emit(Decided(payment, PaymentState.PAID))
    return PaymentState.PAID


@method(ID, 16, System("sched:treasury"), gas=40, zh="付出到期的{payment}号付款")
def pay_due(ctx: Context, payment: PaymentId) -> State:
    """Execute a payment that is due, run by the chain; returns the state."""
    state = get_payment(ctx.view, payment).state
    return pay(ctx, payment) if state == PaymentState.APPROVED else state


def spend_at_once(
    ctx: Context, number: int, credit: bytes, amount: int, code: int, ref: bytes, day: int
) -> None:
    """Charge a budget line with money that has already left an account, for a contract that has approved it.

    Raises:
        CallFailed: LINE_YEAR, BUDGET.
    """
    line, year = get_line(ctx.view, number), _find_cost_year(ctx, int.from_bytes(credit[22:26], "big"), day)
    _check_line(ctx, line, amount, year)
    LINES.put(ctx.view, LINES.key(number), replace(line, committed=line.committed + amount))
    with cut_off.dated(ctx, day, code, PostingCode.FUND_USED):
        _book_cost(ctx, number, lambda _asset: credit, amount, code, ref, year)


def undo_spending(ctx: Context, number: int, amount: int, day: int) -> bytes:
    """Give a line and its fund an amount back; returns the expense account, which the caller credits."""
    view, line = ctx.view, get_line(ctx.view, number)
    fund = get_fund(view, line.fund)
    with cut_off.dated(ctx, day, PostingCode.FUND_USED):
        leg(ctx, surplus_key(fund.asset), reserve_key(line.fund, fund.asset), amount, PostingCode.FUND_USED)
    note_released(ctx, fund.asset, -amount, _find_cost_year(ctx, fund.asset, day))
    LINES.put(view, LINES.key(number), replace(line, spent=line.spent - amount))
    FUNDS.put(view, FUNDS.key(line.fund), replace(fund, allotted=check_amount(fund.allotted + amount)))
    return account_key(ADDRESS_OF, Chart.EXPENSES, fund.asset, number)


def _find_cost_year(ctx: Context, asset: int, day: int) -> int:
    return min(cut_off.list_years(ctx, asset, day), default=find_year(ctx))


def _spend(ctx: Context, number: int, payee: Address, amount: int) -> None:
    """Pay a committed cost into a current account."""
    _book_cost(ctx, number, partial(account_key, payee, Chart.FREE_BALANCE), amount, PostingCode.COOP_PAID)


def _book_cost(
    ctx: Context,
    number: int,
    find_credit: Callable[[int], bytes],
    amount: int,
    code: int,
    ref: bytes = b"",
    year: int = 0,
) -> None:
    """Book a committed cost against the account for the line's asset, and free the fund's reserve for it."""
    view = ctx.view
    line = get_line(view, number)
    fund = get_fund(view, line.fund)
    asset = fund.asset
    cost = account_key(ADDRESS_OF, Chart.EXPENSES, asset, number)
    claim = find_credit(asset)
    open_account(view, cost)
    open_account(view, claim)
    leg(ctx, reserve_key(line.fund, asset), surplus_key(asset), amount, PostingCode.FUND_USED)
    note_released(ctx, asset, amount, year)
    leg(ctx, cost, claim, amount, code, ref)
    LINES.put(
        view, LINES.key(number), replace(line, spent=line.spent + amount, committed=line.committed - amount)
    )
    FUNDS.put(view, FUNDS.key(line.fund), replace(fund, allotted=fund.allotted - amount))


def get_payment(view: View, number: int) -> Payment:
    """Return a payment, or fail with UNKNOWN_PAYMENT."""
    return PAYMENTS.need(
        view, PAYMENTS.key(number), TreasuryError.UNKNOWN_PAYMENT, "treasury.payment", number
    )


# --- streams


@method(
    ID,
    12,
    *BY_BOARD,
    gas=40,
    zh="从{line}持续付款给{payee}，自{from_time}至{until}；每{rate_denominator}秒付{rate_numerator}个最小单位",
)
def open_stream(
    ctx: Context,
    line: LineId,
    payee: Address,
    rate_numerator: RatePart,
    rate_denominator: Annotated[RatePart, "seconds"],
    from_time: Time,
    until: Time,
) -> StreamId:
    """Open a payment stream that accrues every second; returns its number."""
    view = ctx.view
    if from_time >= until or from_time < ctx.environment.time:
        fail(TreasuryError.TERMS, "treasury.stream_time", until, from_time)
    row = get_line(view, line)
    _check_payee(view, payee)
    new = Stream(line, payee, rate_numerator, rate_denominator, from_time, until)
    whole = check_amount(new.compute_due(until))
    _check_line(ctx, row, whole)
    LINES.put(view, LINES.key(line), replace(row, committed=row.committed + whole))
    number = COUNTER.count_up(view, "streams")
    STREAMS.put(view, STREAMS.key(number), new)
    return number


@method(ID, 13, *BY_ANYBODY, gas=40, zh="付出{stream}号持续付款已产生的部分")
def claim_stream(ctx: Context, stream: StreamId) -> Amount:
    """Pay the amount that a stream has accrued; returns the amount. Open to all."""
    row = _get_stream(ctx.view, stream)
    due = row.compute_due(int(ctx.environment.time))
    if not due:
        fail(TreasuryError.NOTHING, "treasury.stream", 0, 0)
    _pay_stream(ctx, stream, row, due)
    return due


@method(ID, 14, *BY_BOARD, gas=40, pause_seconds_max=0, zh="结清并停止{stream}号持续付款")
def stop_stream(ctx: Context, stream: StreamId) -> Amount:
    """Stop a stream and pay what it has accrued so far; returns the amount."""
    view = ctx.view
    row = _get_stream(view, stream)
    if not row.is_open:
        fail(TreasuryError.STATE, "treasury.stream_open", None, stream)
    due = row.compute_due(int(ctx.environment.time))
    if due:
        row = _pay_stream(ctx, stream, row, due)
    rest = row.compute_due(row.until)
    line = get_line(view, row.line)
    LINES.put(view, LINES.key(row.line), replace(line, committed=line.committed - rest))
    STREAMS.put(view, STREAMS.key(stream), replace(row, is_open=False))
    return due


def _pay_stream(ctx: Context, number: int, row: Stream, due: int) -> Stream:
    new = replace(row, paid=row.paid + due)
    STREAMS.put(ctx.view, STREAMS.key(number), new)
    _spend(ctx, row.line, row.payee, due)
    ctx.emit(Streamed(number, due))
    return new


def _get_stream(view: View, number: int) -> Stream:
    return STREAMS.need(
        view, STREAMS.key(number), TreasuryError.UNKNOWN_STREAM, "treasury.stream_number", number
    )
