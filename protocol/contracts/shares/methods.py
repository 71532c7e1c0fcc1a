"""Classes, buying, instalments and pledges: all that makes a holding larger or binds it.

What makes it smaller is `queue.py`.
"""

from collections.abc import Callable

from protocol.contracts import auth
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import Member, MemberId, MemberStatus, get_by_account, get_member
from protocol.contracts.members.status import set_shares_paid
from protocol.contracts.shares.errors import SharesError
from protocol.contracts.shares.records import (
    ADDRESS_OF,
    CLASSES,
    COUNTER,
    ID,
    PLEDGES,
    ClassId,
    Holding,
    NewClass,
    Pledge,
    ShareClass,
    Shares,
    SomeShares,
    Terms,
    capital_key,
    get_class,
    get_holding,
    put_holding,
)
from protocol.errors import Code
from protocol.money import check_amount
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Inline, replace
from protocol.vm.values import Amount, Positive
from protocol.vm.view import View


@event(ID, 1, zh="已新设{class}")
class ClassCreated(EventRecord):
    """A class of shares exists."""

    class_: ClassId


@event(ID, 2, zh="{member}已入股{shares}股，缴款{paid}")
class Bought(EventRecord):
    """A member has paid shares."""

    member: MemberId
    class_: ClassId
    shares: Shares
    paid: Amount


@event(ID, 3, zh="{member}已分期缴纳股金{amount}")
class Instalment(EventRecord):
    """A member has paid towards a share."""

    member: MemberId
    class_: ClassId
    amount: Amount


@event(ID, 4, zh="{member}现有{shares}股质押给{keeper}")
class Pledged(EventRecord):
    """So many shares of a member are pledged to a keeper now."""

    member: MemberId
    class_: ClassId
    keeper: Address
    shares: Shares


@method(ID, 1, GOV, gas=20, zh="新设股金{name}，每股{par}，每位社员持有{minimum}至{maximum}股")
def create_class(ctx: Context, new: Inline[NewClass]) -> ClassId:
    """Create a class of shares; returns its number."""
    _check_terms(new.terms)
    number = COUNTER.count_up(ctx.view, "classes")
    CLASSES.put(
        ctx.view, CLASSES.key(number), ShareClass(new.name, new.asset, new.par, new.membership, new.terms)
    )
    ctx.emit(ClassCreated(number))
    return number


@method(ID, 2, GOV, gas=20, zh="修改{class}：每位社员持有{minimum}至{maximum}股")
def set_terms(ctx: Context, class_: ClassId, terms: Inline[Terms]) -> bool:
    """Change the limits of a share class; its asset and par value stay the same."""
    row = get_class(ctx.view, class_)
    _check_terms(terms)
    CLASSES.put(ctx.view, CLASSES.key(class_), replace(row, terms=terms))
    return True


def _check_terms(terms: Terms) -> None:
    if terms.minimum > terms.maximum:
        fail(SharesError.TERMS, "shares.minimum", terms.maximum, terms.minimum)


@method(ID, 3, Owner("from"), gas=40, zh="用可用余额入股{shares}股（{class}）")
def buy(ctx: Context, from_: Address, class_: ClassId, shares: SomeShares) -> Shares:
    """Buy shares from the current account; returns how many the member holds."""
    view = ctx.view
    member, record, row, holding = _find(view, from_, class_)
    check_buyer(record, row, holding, shares)
    amount = check_amount(shares * row.par)
    capital = capital_key(member, row.asset)
    open_account(view, capital)
    leg(ctx, account_key(from_, Chart.FREE_BALANCE, row.asset), capital, amount, PostingCode.SHARES_BOUGHT)
    _add(ctx, member, record, class_, row, holding, shares, holding.instalment)
    return holding.count + shares


@method(ID, 4, Owner("from"), gas=40, zh="从可用余额分期缴纳股金{amount}（{class}）")
def pay_instalment(ctx: Context, from_: Address, class_: ClassId, amount: Positive) -> Shares:
    """Pay an instalment towards shares; returns how many became fully paid."""
    view = ctx.view
    member, record, row, holding = _find(view, from_, class_)
    check_buyer(record, row, holding, -(-(holding.instalment + amount) // row.par))
    waiting = account_key(ADDRESS_OF, Chart.ESCROW, row.asset, member)
    open_account(view, waiting)
    leg(
        ctx, account_key(from_, Chart.FREE_BALANCE, row.asset), waiting, amount, PostingCode.SHARES_INSTALMENT
    )
    return _add_instalment(ctx, member, record, class_, row, holding, amount)


def take_in(
    ctx: Context, member: int, class_: int, amount: int, pay: Callable[[bytes], None], is_kept: bool = False
) -> None:
    """Take an instalment that a higher contract pays for a member.

    Args:
        pay: posts the amount to the account that it is given.
        is_kept: members have decided it, so it is taken for one who is suspended, too.
    """
    view = ctx.view
    record, row, holding = (
        get_member(view, member),
        get_class(view, class_),
        get_holding(view, member, class_),
    )
    check_buyer(record, row, holding, -(-(holding.instalment + amount) // row.par), is_kept)
    waiting = account_key(ADDRESS_OF, Chart.ESCROW, row.asset, member)
    open_account(view, waiting)
    pay(waiting)
    _add_instalment(ctx.enter(ID), member, record, class_, row, holding, amount)


def _add_instalment(
    ctx: Context, member: int, record: Member, class_: int, row: ShareClass, holding: Holding, amount: int
) -> int:
    """Make whole shares of an amount that has come into class 2040; returns how many."""
    view, waiting = ctx.view, account_key(ADDRESS_OF, Chart.ESCROW, row.asset, member)
    count, rest = divmod(holding.instalment + amount, row.par)
    ctx.emit(Instalment(member, class_, amount))
    if count:
        capital = capital_key(member, row.asset)
        open_account(view, capital)
        leg(ctx, waiting, capital, check_amount(count * row.par), PostingCode.SHARES_BOUGHT)
    _add(ctx, member, record, class_, row, holding, count, rest)
    return count


@method(ID, 5, Owner("from"), gas=40, zh="取回不满一股的股金（{class}）")
def return_instalment(ctx: Context, from_: Address, class_: ClassId) -> Amount:
    """Refund the instalments paid towards a share; returns the amount."""
    view = ctx.view
    member, _, row, holding = _find(view, from_, class_)
    amount = holding.instalment
    if not amount:
        fail(SharesError.NOTHING, "shares.instalment", 0, 0)
    waiting = account_key(ADDRESS_OF, Chart.ESCROW, row.asset, member)
    leg(
        ctx,
        waiting,
        account_key(from_, Chart.FREE_BALANCE, row.asset),
        amount,
        PostingCode.SHARES_INSTALMENT_BACK,
    )
    put_holding(ctx, member, class_, holding, replace(holding, instalment=0))
    return amount


def _find(view: View, account: Address, number: int) -> tuple[int, Member, ShareClass, Holding]:
    member, record = get_by_account(view, account)
    return member, record, get_class(view, number), get_holding(view, member, number)


def may_buy(record: Member, is_kept: bool = False) -> bool:
    """Return whether the standing of a member allows new shares."""
    is_in = record.status in (MemberStatus.APPLICANT, MemberStatus.PROBATION, MemberStatus.ACTIVE)
    return is_in or (is_kept and record.status == MemberStatus.SUSPENDED)


def check_buyer(record: Member, row: ShareClass, holding: Holding, count: int, is_kept: bool = False) -> None:
    """Check that a member may hold so many more shares: STANDING, MAX_HOLDING."""
    if not may_buy(record, is_kept):
        fail(SharesError.STANDING, "shares.buy", None, record.status)
    if holding.count + count > row.terms.maximum:
        fail(SharesError.MAX_HOLDING, "shares.maximum", row.terms.maximum, holding.count + count)


def _add(
    ctx: Context,
    member: int,
    record: Member,
    number: int,
    row: ShareClass,
    holding: Holding,
    count: int,
    rest: int,
) -> None:
    since = ctx.environment.day if count else holding.since_day
    new = replace(holding, count=holding.count + count, instalment=rest, since_day=since)
    put_holding(ctx, member, number, holding, new)
    if count:
        ctx.emit(Bought(member, number, count, count * row.par))
        if row.membership:
            set_shares_paid(ctx, member, check_amount(record.shares_paid + count * row.par))


@method(ID, 6, Owner("from"), gas=40, zh="把{shares}股质押给{keeper}（{class}）")
def pledge(ctx: Context, from_: Address, class_: ClassId, shares: SomeShares, keeper: Address) -> Shares:
    """Pledge shares to a pledgee until it releases them; returns how many are pledged to it."""
    view = ctx.view
    member, _, _, holding = _find(view, from_, class_)
    if not auth.is_open(view, keeper):
        fail(Code.NO_ACCOUNT, "shares.keeper", None, keeper)
    if shares > holding.free:
        fail(SharesError.TOO_FEW, "shares.free", holding.free, shares)
    new = replace(holding, pledged=holding.pledged + shares)
    put_holding(ctx, member, class_, holding, new)
    key = PLEDGES.key(member, class_, keeper)
    old = PLEDGES.get(view, key)
    total = shares if old is None else old.shares + shares
    PLEDGES.put(view, key, Pledge(total))
    ctx.emit(Pledged(member, class_, keeper, total))
    return total


@method(ID, 7, Owner("keeper"), gas=40, zh="解除{member}的{shares}股质押（{class}）")
def release_pledge(
    ctx: Context, keeper: Address, member: MemberId, class_: ClassId, shares: SomeShares
) -> Shares:
    """Release pledged shares; returns how many remain pledged."""
    view = ctx.view
    key = PLEDGES.key(member, class_, keeper)
    old = PLEDGES.get(view, key)
    held = 0 if old is None else old.shares
    if shares > held:
        fail(SharesError.NO_PLEDGE, "shares.pledge", held, shares)
    if shares == held:
        PLEDGES.delete(view, key)
    else:
        PLEDGES.put(view, key, Pledge(held - shares))
    holding = get_holding(view, member, class_)
    new = replace(holding, pledged=holding.pledged - shares)
    put_holding(ctx, member, class_, holding, new)
    ctx.emit(Pledged(member, class_, keeper, held - shares))
    return held - shares
