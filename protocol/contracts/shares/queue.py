"""Leaving with share capital: requests in order of time, and their payment within cap and solvency.

Buying is `methods.py`.
"""

from functools import partial
from itertools import islice
from typing import Annotated, Final, NamedTuple

from protocol.contracts import deferrals, sched
from protocol.contracts.ledger.accounts import (
    CLOSED,
    FROZEN_IN,
    account_key,
    get_account,
    open_account,
)
from protocol.contracts.ledger.books import compute_equity, find_balance, list_balances
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.ledger.liens import LENDING_ID
from protocol.contracts.loan_debts import count_ended_debts
from protocol.contracts.members.records import (
    TIES,
    Member,
    MemberId,
    MemberStatus,
    get_by_account,
    get_member,
)
from protocol.contracts.members.status import bind, set_shares_paid, unbind
from protocol.contracts.shares.errors import SharesError, TransferError
from protocol.contracts.shares.records import (
    ADDRESS_OF,
    BASIS_POINTS,
    BY_MEMBER,
    COUNTER,
    HOLDINGS,
    ID,
    QUEUE_JOBS,
    REDEEM_ITEMS_MAX,
    REQUESTS,
    YEARS,
    ClassId,
    Holding,
    QueueJob,
    Request,
    ShareClass,
    Shares,
    SomeShares,
    Year,
    capital_key,
    get_class,
    get_holding,
    put_holding,
)
from protocol.contracts.shares.rules import SharesRules
from protocol.money import SECONDS_PER_DAY, date_from_days
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Signed, System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Integer
from protocol.vm.records import replace
from protocol.vm.values import Amount, AssetId, Uint48
from protocol.vm.view import View

DAILY_ITEMS: Final = 50
"""Requests that one run looks at. From version 4 on, the next block continues with the rest."""


DAILY_GAS: Final = 800_000
REQUEST_GAS_MAX: Final = 100_000
"""The daily run takes no further request once it has used the first, and one request may use the second."""

STAYING: Final = (MemberStatus.PROBATION, MemberStatus.ACTIVE, MemberStatus.SUSPENDED)
"""Members of these statuses must keep the minimum of shares."""
DEPOSITS: Final = (Chart.FREE_BALANCE, Chart.SAVINGS, Chart.TERM_DEPOSITS)


@event(ID, 5, zh="{member}已申请退股{shares}股（{request}号申请）")
class RedemptionRequested(EventRecord):
    """A member waits to redeem shares."""

    member: MemberId
    class_: ClassId
    request: Uint48
    shares: Shares


@event(ID, 6, zh="{member}已退股{shares}股，退款{paid}")
class Redeemed(EventRecord):
    """Shares were paid back."""

    member: MemberId
    class_: ClassId
    shares: Shares
    paid: Amount


class Price(NamedTuple):
    """So many shares are worth an amount."""

    amount: int
    shares: int = 1

    def compute_worth(self, count: int) -> int:
        """Compute what is paid for shares; a part of a minor unit stays with those who stay."""
        return count * self.amount // self.shares


@method(ID, 8, Owner("from"), gas=40, zh="申请退股{shares}股（{class}）")
def request(ctx: Context, from_: Address, class_: ClassId, shares: SomeShares) -> Uint48:
    """Request the redemption of shares; returns the request number."""
    view, day = ctx.view, ctx.environment.day
    member, record = get_by_account(view, from_)
    row, holding = get_class(view, class_), get_holding(view, member, class_)
    check_disposal(record, row, holding, shares)
    _check_no_loan(ctx, member)
    earliest = holding.since_day + row.terms.redeem_after_days
    if record.status in STAYING and day < earliest:
        fail(SharesError.TOO_SOON, "shares.redeem_after", earliest, day)
    return enqueue(ctx, member, class_, holding, shares)


def _is_leaving_with_loan(ctx: Context, member: int) -> bool:
    """Return whether a member's shares wait for a running loan. They do not wait for a charged-off one."""
    view = ctx.view
    if not SharesRules.of(ctx).waits_for_loans or get_member(view, member).status in STAYING:
        return False
    loans = TIES.get(view, TIES.key(member, LENDING_ID))
    return loans is not None and loans.count > count_ended_debts(view, member)


def _check_no_loan(ctx: Context, member: int) -> None:
    if _is_leaving_with_loan(ctx, member):
        fail(TransferError.IN_DEBT, "shares.debt", None, member)


def _list_payable(ctx: Context, number: int, most: int) -> list[tuple[bytes, Request]]:
    """List the first requests of a class. Those that wait for a loan keep their place and hold up nobody."""
    rows = REQUESTS.scan(ctx.view, number)
    return list(islice(((key, row) for key, row in rows if not _is_leaving_with_loan(ctx, row.member)), most))


def enqueue(ctx: Context, member: int, class_: int, holding: Holding, shares: int) -> int:
    """Put free shares of a holding in the redemption queue; returns the request number."""
    view, day = ctx.view, ctx.environment.day
    newest = COUNTER.count_up(view, "requests")
    REQUESTS.put(view, REQUESTS.key(class_, newest), Request(member, shares, day))
    put_holding(ctx, member, class_, holding, replace(holding, queued=holding.queued + shares))
    ctx.emit(RedemptionRequested(member, class_, newest, shares))
    _run_tomorrow(ctx, class_)
    return newest


def check_disposal(record: Member, share: ShareClass, holding: Holding, shares: int) -> None:
    """Check that a member may part with shares: STANDING, TOO_FEW, BELOW_MINIMUM."""
    if record.status == MemberStatus.APPLICANT or (record.status == MemberStatus.DECEASED and record.until):
        fail(SharesError.STANDING, "shares.request", None, record.status)
    if shares > holding.free:
        fail(SharesError.TOO_FEW, "shares.free", holding.free, shares)
    left = holding.count - holding.queued - shares
    if record.status in STAYING and left < share.terms.minimum:
        fail(SharesError.BELOW_MINIMUM, "shares.minimum", share.terms.minimum, left)


@method(ID, 9, Owner("from"), gas=40, zh="撤回{request}号退股申请（{class}）")
def cancel_request(ctx: Context, from_: Address, class_: ClassId, request: Uint48) -> Shares:
    """Cancel a redemption request; returns the number of shares released."""
    view = ctx.view
    member, _ = get_by_account(view, from_)
    key = REQUESTS.key(class_, request)
    row = REQUESTS.get(view, key)
    if row is None or row.member != member:
        fail(SharesError.NO_REQUEST, "shares.request_of_member", None, request)
    _delete_request(view, key)
    holding = get_holding(view, member, class_)
    put_holding(ctx, member, class_, holding, replace(holding, queued=holding.queued - row.shares))
    return row.shares


@method(ID, 10, Signed(), GOV, gas=100, zh="按顺序办理最多{items}项退股申请（{class}）")
def redeem(
    ctx: Context,
    class_: ClassId,
    items: Annotated[int, Integer("requests", 1, REDEEM_ITEMS_MAX), "most that are looked at"],
) -> Amount:
    """Pay requests in order, within cap and solvency limits; returns shares redeemed. Open to all.

    Rules: 1. the first request is paid as far as the limits allow before the second is looked at. 2. when
        not one share can be paid, the call fails with the limit that forbids it. Anybody may call it.
    """
    get_class(ctx.view, class_)
    total, limit = _redeem_waiting(ctx, class_, items)
    if not total:
        code, rule, wanted = limit
        fail(code, rule, 0, wanted)
    return total


@method(ID, 13, System("sched:shares"), gas=100, zh="办理今天的退股（{class}）")
def redeem_daily(ctx: Context, class_: ClassId) -> Amount:
    """Pay queued requests once a day, as far as the limits allow; returns the shares redeemed."""
    if SharesRules.of(ctx).continues_at_once:
        return redeem_rest(ctx, class_, 0)
    QUEUE_JOBS.delete(ctx.view, QUEUE_JOBS.key(class_))
    if SharesRules.of(ctx).defers_failures:
        total, _ = _redeem_each(ctx, class_, _list_payable(ctx, class_, DAILY_ITEMS))
    else:
        total, _ = _redeem_waiting(ctx, class_, DAILY_ITEMS)
    _end_day(ctx, class_)
    return total


@method(ID, 24, System("sched:shares"), gas=100, zh="继续办理今天的退股（{class}），从{after}号申请之后开始")
def redeem_rest(
    ctx: Context, class_: ClassId, after: Annotated[Uint48, "number of the last request that was looked at"]
) -> Amount:
    """Continue the day's payment of queued requests, run by the chain; returns the shares redeemed."""
    view, job_key = ctx.view, QUEUE_JOBS.key(class_)
    QUEUE_JOBS.delete(view, job_key)
    rows = list(islice(REQUESTS.scan(view, class_, start=REQUESTS.key(class_, after + 1)), DAILY_ITEMS + 1))
    payable = [(key, row) for key, row in rows[:DAILY_ITEMS] if not _is_leaving_with_loan(ctx, row.member)]
    total, done = _redeem_each(ctx, class_, payable)
    left = [] if done is None else [*payable[done:], *rows[DAILY_ITEMS:]]
    if left:
        rest = redeem_rest.instruction(class_, REQUESTS.parts(left[0][0])[1] - 1)
        QUEUE_JOBS.put(view, job_key, QueueJob(sched.schedule_continuation(ctx, ((), (rest,)))))
    else:
        _end_day(ctx, class_)
    return total


def _end_day(ctx: Context, number: int) -> None:
    if any(True for _ in REQUESTS.scan(ctx.view, number)):
        _run_tomorrow(ctx, number)


def _run_tomorrow(ctx: Context, number: int) -> None:
    """Let the chain pay the queue of a class tomorrow, unless it will already."""
    key = QUEUE_JOBS.key(number)
    if QUEUE_JOBS.get(ctx.view, key) is not None:
        return
    due = int(ctx.environment.time) + SECONDS_PER_DAY
    job = sched.schedule(ctx, ((), (redeem_daily.instruction(number),)), (), due)
    QUEUE_JOBS.put(ctx.view, key, QueueJob(job))


def _redeem_waiting(ctx: Context, number: int, items: int) -> tuple[int, tuple[int, str, int]]:
    """Pay requests in their order: how many shares, and the limit that stopped it."""
    total, limit = 0, (int(SharesError.NO_REQUEST), "shares.queue", number)
    for key, row in _list_payable(ctx, number, items):
        paid, code, rule = _redeem_some(ctx, number, key, row)
        total += paid
        if paid < row.shares:
            limit = (code, rule, row.shares)
            break
    return total, limit


def _redeem_each(ctx: Context, number: int, rows: list[tuple[bytes, Request]]) -> tuple[int, int | None]:
    """Pay requests in their order. One that fails is deferred and keeps its place.

    Returns: the shares redeemed, and how many requests the gas allowed, or None if a limit has stopped one.
    """
    view, begun, total = ctx.view, ctx.view.gas_used, 0
    paid: dict[bytes, int] = {}

    def pay(key: bytes, row: Request) -> None:
        paid[key], _, _ = _redeem_some(ctx, number, key, row)

    for done, (key, row) in enumerate(rows):
        if view.gas_used - begun >= DAILY_GAS:
            return total, done
        step = (REQUEST_GAS_MAX, partial(pay, key, row))
        if deferrals.REDEMPTION.process(ctx, number, REQUESTS.parts(key)[1], step) is None:
            total += paid[key]
            if paid[key] < row.shares:
                return total, None
    return total, len(rows)


def _delete_request(view: View, key: bytes) -> None:
    REQUESTS.delete(view, key)
    deferrals.REDEMPTION.forget(view, *REQUESTS.parts(key))


def _redeem_some(ctx: Context, number: int, key: bytes, row: Request) -> tuple[int, int, str]:
    """Pay as much of one request as the limits allow: how much, and what forbids more."""
    view = ctx.view
    share = get_class(view, number)
    price = _find_price(ctx, share)
    year_key, year = _get_year(ctx, number, share)
    cap = year.capital * share.terms.yearly_cap_bp // BASIS_POINTS
    if share.terms.yearly_cap_bp and SharesRules.of(ctx).cap_allows_one_share:
        cap = max(cap, share.par)
    count = min(row.shares, max(0, cap - year.redeemed) // share.par)
    if not count:
        return 0, SharesError.YEARLY_CAP, "shares.yearly_cap"
    if not price.amount or not _is_solvent(view, share, price, count):
        return 0, SharesError.SOLVENCY, "shares.solvency"
    YEARS.put(view, year_key, replace(year, redeemed=year.redeemed + count * share.par))
    if count == row.shares:
        _delete_request(view, key)
    else:
        REQUESTS.put(view, key, replace(row, shares=row.shares - count))
    _pay(ctx, row.member, number, share, price, count)
    return count, SharesError.YEARLY_CAP, "shares.yearly_cap"


def _get_year(ctx: Context, number: int, share: ShareClass) -> tuple[bytes, Year]:
    key = YEARS.key(number, date_from_days(ctx.environment.day)[0])
    return key, YEARS.get(ctx.view, key) or Year(capital=share.count * share.par, redeemed=0)


def compute_price(view: View, share: ShareClass) -> Price:
    """Compute exactly what shares are worth: par, or less when equity is less than share capital."""
    balances = list_balances(view, share.asset)
    equity, capital = compute_equity(balances), find_balance(balances, Chart.SHARE_CAPITAL)
    if equity >= capital:
        return Price(share.par)
    return Price(share.par * equity, capital) if equity > 0 else Price(0)


def _find_price(ctx: Context, share: ShareClass) -> Price:
    exact = compute_price(ctx.view, share)
    return exact if SharesRules.of(ctx).rounds_once else Price(exact.compute_worth(1))


def _is_solvent(view: View, share: ShareClass, price: Price, count: int) -> bool:
    """Return whether net assets cover deposits and capital before and after a payment leaves the co-op."""
    balances = list_balances(view, share.asset)
    deposits = sum([find_balance(balances, account_class) for account_class in DEPOSITS])
    net = deposits + compute_equity(balances)
    owed = deposits + find_balance(balances, Chart.SHARE_CAPITAL)
    return all(
        (net - price.compute_worth(paid)) * BASIS_POINTS
        >= share.terms.solvency_bp * (owed - share.par * paid)
        for paid in (0, count)
    )


def _pay(ctx: Context, member: int, number: int, share: ShareClass, price: Price, count: int) -> None:
    view, asset, par = ctx.view, share.asset, share.par
    record = get_member(view, member)
    capital = capital_key(member, asset)
    paid = price.compute_worth(count)
    if paid:
        leg(ctx, capital, _find_payee(view, member, record, asset), paid, PostingCode.SHARES_REDEEMED)
    if paid < par * count:
        surplus = account_key(ADDRESS_OF, Chart.SURPLUS, asset)
        open_account(view, surplus)
        leg(ctx, capital, surplus, par * count - paid, PostingCode.SHARES_LOSS)
    holding = get_holding(view, member, number)
    new = replace(holding, count=holding.count - count, queued=holding.queued - count)
    put_holding(ctx, member, number, holding, new)
    if share.membership:
        set_shares_paid(ctx, member, record.shares_paid - count * par)
    ctx.emit(Redeemed(member, number, count, paid))


@method(ID, 14, GOV, gas=200, zh="立即退还{member}的全部股金，不用排队")
def redeem_all(ctx: Context, member: MemberId) -> Shares:
    """Redeem all of a member's shares at once, bypassing the queue and its cap; returns how many."""
    view = ctx.view
    _check_no_loan(ctx, member)
    waiting = [key for key, _ in REQUESTS.page(view, BY_MEMBER, member)]
    total = 0
    for (_, number), holding in HOLDINGS.page_rows(view, member):
        count = holding.count - holding.pledged
        if not count:
            continue
        share = get_class(view, number)
        price = _find_price(ctx, share)
        if not price.amount or not _is_solvent(view, share, price, count):
            fail(SharesError.SOLVENCY, "shares.solvency", 0, count)
        for class_, place in waiting:
            if class_ == number:
                _delete_request(view, REQUESTS.key(class_, place))
        put_holding(ctx, member, number, holding, replace(holding, queued=count))
        _pay(ctx, member, number, share, price, count)
        total += count
    if not total:
        fail(SharesError.NOTHING, "shares.redeem_all", 0, 0)
    return total


def _find_payee(view: View, member: int, record: Member, asset: int) -> bytes:
    """Return the member's free balance, or a payable when that takes nothing: nobody holds up the queue."""
    free = account_key(record.account, Chart.FREE_BALANCE, asset)
    open_account(view, free)
    row = get_account(view, free)
    assert row is not None, "it was opened above"
    if not row.flags & (FROZEN_IN | CLOSED):
        return free
    payable = account_key(ADDRESS_OF, Chart.DUE_TO_MEMBERS, asset, member)
    open_account(view, payable)
    waiting = get_account(view, payable)
    assert waiting is not None, "it was opened above"
    if not waiting.credit_balance:
        bind(view, member, ID)  # nobody leaves who is still owed
    return payable


@method(ID, 12, Owner("from"), gas=40, zh="领取还没到账的{asset}退股款")
def claim(ctx: Context, from_: Address, asset: AssetId) -> Amount:
    """Collect redemption proceeds that could not be credited at the time; returns the amount."""
    view = ctx.view
    member, _ = get_by_account(view, from_)
    payable = account_key(ADDRESS_OF, Chart.DUE_TO_MEMBERS, asset, member)
    row = get_account(view, payable)
    amount = 0 if row is None else row.credit_balance
    if not amount:
        fail(SharesError.NOTHING, "shares.claim", 0, 0)
    leg(ctx, payable, account_key(from_, Chart.FREE_BALANCE, asset), amount, PostingCode.SHARES_CLAIMED)
    unbind(view, member, ID)
    return amount


@method(ID, 11, Owner("from"), gas=40, zh="取回申请入社时缴的股金（{class}）")
def refund(ctx: Context, from_: Address, class_: ClassId) -> Amount:
    """Refund one's own share capital, as an applicant; returns the amount."""
    view = ctx.view
    member, record = get_by_account(view, from_)
    share, holding = get_class(view, class_), get_holding(view, member, class_)
    if record.status != MemberStatus.APPLICANT:
        fail(SharesError.STANDING, "shares.refund", MemberStatus.APPLICANT, record.status)
    count = holding.count - holding.pledged
    if not count:
        fail(SharesError.NOTHING, "shares.refund", 0, 0)
    amount = count * share.par
    payee = account_key(from_, Chart.FREE_BALANCE, share.asset)
    leg(ctx, capital_key(member, share.asset), payee, amount, PostingCode.SHARES_REFUNDED)
    put_holding(ctx, member, class_, holding, replace(holding, count=holding.pledged))
    if share.membership:
        set_shares_paid(ctx, member, record.shares_paid - amount)
    ctx.emit(Redeemed(member, class_, count, amount))
    return amount
