"""Cover, version 1: many pay a premium, a feed measures the season, and the chain pays.

The first value that is read after the season counts, unless a later one corrects it within three days. Below
the trigger each unit gets the benefit, or its part of the pool when that is less. Without a value in 30 days
the premiums go back. What is left goes to the next season or to a fund.

Always: until it is settled, the pool can pay the least for every unit that is sold.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.cover.words import WORDS, Error, Why
from protocol.modules.feeds.first import FeedId, is_reporter, query_feed, query_values
from protocol.plugin.v2 import (
    BOARD,
    CHAIN,
    MEMBERS,
    OWN,
    SECONDS_PER_DAY,
    VOTE,
    Address,
    After,
    AssetId,
    Choice,
    ContractId,
    Ctx,
    EventRecord,
    FundId,
    Inline,
    Integer,
    Lookup,
    Money,
    Number,
    Object,
    Owner,
    Page,
    Purse,
    QueryCtx,
    Record,
    Role,
    Signed,
    Table,
    Text,
    Time,
    Title,
    Uint8,
    Uint16,
    Uint48,
    address_key,
    event,
    fail,
    method,
    module,
    query,
    replace,
    require,
    uint_key,
)

ID: Final = ContractId(1_041)
CORRECTING_SECONDS: Final = 3 * SECONDS_PER_DAY
WAITING_SECONDS: Final = 30 * SECONDS_PER_DAY
AHEAD_SECONDS_MAX: Final = 2 * 366 * SECONDS_PER_DAY
PAID_A_RUN: Final = 200
PAGE: Final = 50

CoverId: TypeAlias = Annotated[int, Number("cover")]
Sum: TypeAlias = Annotated[int, Money(of="asset")]
OfUnit: TypeAlias = Annotated[int, Money(of="asset", low=1, high=1 << 40)]
InCover: TypeAlias = Annotated[int, Money(of="cover")]
Given: TypeAlias = Annotated[int, Money(of="cover", low=1)]


class State(Choice):
    """How far a cover has come."""

    SELLING: Final = 1
    SEASON: Final = 2
    SETTLED: Final = 3


class Terms(Record):
    """What is fixed when a cover opens."""

    title: Title
    asset: AssetId
    premium: Annotated[OfUnit, "of a unit"]
    benefit: Annotated[OfUnit, "of a unit, when the value is below the trigger"]
    least: Annotated[OfUnit, "of the benefit, when the pool is short"]
    feed: FeedId
    trigger: Uint48
    begins: Annotated[Time, "of the season: no unit is sold from then on"]
    ends: Annotated[Time, "of the season: readings count from then on"]


class Cover(Record):
    """Covers."""

    terms: Inline[Terms]
    unit: Annotated[str, Text("unit", 24), "of the feed"]
    state: Annotated[Uint8, State] = State.SELLING
    next: Annotated[Time, "at which the season begins, or the feed is looked at"] = 0
    held: Sum = 0
    units: Annotated[Uint48, "that are sold and not paid"] = 0
    reading: Uint48 | None = None
    each: Annotated[Sum, "that a unit gets"] = 0


class Holding(Record):
    """Units of members."""

    units: Uint48
    is_paid: bool = False


def _is_backed(cover: Cover) -> bool:
    return cover.units * (cover.each if cover.state == State.SETTLED else cover.terms.least) <= cover.held


KEY: Final = uint_key("cover", 32)
NEWEST: Final = Lookup(2, "newest", newest=True)
COVERS: Final = Table(ID, 1, "cover", (KEY,), Cover, lookups=(NEWEST,), purses=(Purse(),), always=_is_backed)
HOLDINGS: Final = Table(ID, 3, "holding", (KEY, address_key("member")), Holding)


@event(ID, 1)
class Bought(EventRecord):
    """A member has bought units."""

    cover: CoverId
    member: Address
    units: Uint48
    amount: InCover


@event(ID, 2)
class Settled(EventRecord):
    """It is known what a unit gets."""

    cover: CoverId
    reading: Annotated[Uint48 | None, "none: no value came"]
    each: InCover


@event(ID, 3)
class Paid(EventRecord):
    """A member was paid."""

    cover: CoverId
    member: Address
    amount: InCover


@event(ID, 4)
class Filled(EventRecord):
    """A pool has got more than premiums."""

    cover: CoverId
    amount: InCover
    held: InCover


# --- selling


@method(ID, 1, Role(BOARD), VOTE, gas=200)
def open_(ctx: Ctx, terms: Inline[Terms]) -> CoverId:
    """Offer a cover for one season; returns its number."""
    latest = ctx.time + AHEAD_SECONDS_MAX
    require(max(terms.premium, terms.least) <= terms.benefit, Error.BENEFIT, terms.benefit, asset=terms.asset)
    require(ctx.time < terms.begins < terms.ends <= latest, Error.SEASON, latest)
    feed = ctx.ask(query_feed, terms.feed)
    if feed is None:
        fail(Error.NO_FEED)
    cover = ctx.add(COVERS, Cover(terms, feed.terms.unit, next=terms.begins))
    ctx.open(terms.asset, cover)
    ctx.at(terms.begins, settle, cover)
    return cover


@method(ID, 2, Owner("member"), gas=200)
def give(ctx: Ctx, member: Address, cover: CoverId, amount: Given) -> InCover:
    """Donate money to the pool, with no refund; returns the pool's balance."""
    ctx.need_member(member)
    known = _unsettled(ctx, cover)
    ctx.collect(member, known.terms.asset, amount, cover, Why.GIFT)
    return _add_to_pool(ctx, cover, known, amount)


@method(ID, 3, VOTE, gas=200)
def fill(ctx: Ctx, cover: CoverId, fund: FundId, amount: Given) -> InCover:
    """Transfer money to the pool from one of the co-op's funds; returns the pool's balance."""
    known = _unsettled(ctx, cover)
    require(ctx.fund_asset(fund) == known.terms.asset, Error.OTHER_ASSET)
    ctx.from_fund(fund, known.terms.asset, amount, cover, Why.GIFT)
    return _add_to_pool(ctx, cover, known, amount)


def _add_to_pool(ctx: Ctx, cover: int, known: Cover, amount: int) -> int:
    ctx.emit(Filled(cover, amount, known.held + amount))
    return ctx.change(COVERS, cover, held=known.held + amount).held


@method(ID, 4, Owner("member"), gas=200)
def join(
    ctx: Ctx, member: Address, cover: CoverId, units: Annotated[int, Integer("units", 1, 1_000_000)]
) -> InCover:
    """Buy units before the season; they pay on an index, not your actual loss. Returns their cost."""
    ctx.need_member(member)
    known = ctx.need(COVERS, Error.NO_COVER, cover)
    terms, feed = known.terms, ctx.ask(query_feed, known.terms.feed)
    require(ctx.time < terms.begins, Error.BEGUN, terms.begins)
    require(feed is not None and not is_reporter(feed, member), Error.REPORTER)
    cost = terms.premium * units
    pool, needed = known.held + cost, terms.least * (known.units + units)
    require(needed <= pool, Error.SHORT, pool, needed, asset=terms.asset)
    ctx.collect(member, terms.asset, cost, cover, Why.PREMIUM)
    ctx.save(
        HOLDINGS, (cover, member), Holding((ctx.get(HOLDINGS, cover, member) or Holding(0)).units + units)
    )
    ctx.change(COVERS, cover, held=pool, units=known.units + units)
    ctx.emit(Bought(cover, member, units, cost))
    return cost


def _unsettled(ctx: Ctx, cover: int) -> Cover:
    known = ctx.need(COVERS, Error.NO_COVER, cover)
    require(known.state != State.SETTLED, Error.SETTLED)
    return known


# --- paying


@method(ID, 5, CHAIN, gas=500, pause=0)
def settle(ctx: Ctx, cover: CoverId) -> bool:
    """Set the payout per unit, or check the feed again later; returns whether it was set."""
    known = _unsettled(ctx, cover)
    terms, last_day = known.terms, known.terms.ends + WAITING_SECONDS
    values = ctx.ask(query_values, terms.feed, terms.ends - 1) if ctx.can_ask(query_values) else ()
    due = values[0].time + CORRECTING_SECONDS if values else last_day
    if ctx.time <= due:  # A round that ends at that very second still counts.
        again = due + 1 if values else min(max(terms.ends, ctx.time + SECONDS_PER_DAY), due + 1)
        ctx.change(COVERS, cover, state=State.SEASON, next=again)
        ctx.at(again, settle, cover)
        return False
    reading = [one.value for one in values if one.time <= due][-1] if values else None
    owed = terms.premium if reading is None else terms.benefit if reading < terms.trigger else 0
    each = min(owed, known.held // known.units) if known.units else 0
    ctx.change(COVERS, cover, state=State.SETTLED, next=0, reading=reading, each=each)
    ctx.emit(Settled(cover, reading, each))
    if each:
        ctx.at(ctx.time, pay, cover, None)
    return True


@method(ID, 6, CHAIN, gas=2_000, pause=0)
def pay(ctx: Ctx, cover: CoverId, after: After[Address]) -> Uint16:
    """Pay the next 200 members of a settled cover; returns how many could be paid."""
    known, count = ctx.need(COVERS, Error.NO_COVER, cover), 0
    page = ctx.list(HOLDINGS, cover, after=after, limit=PAID_A_RUN + 1)
    for (_, member), one in page[:PAID_A_RUN]:
        amount = one.units * known.each
        if not one.is_paid and ctx.try_pay(member, known.terms.asset, amount, cover, Why.PAID):
            known, count = _note_paid(ctx, cover, known, member, one.units), count + 1
    ctx.save(COVERS, cover, known)
    if len(page) > PAID_A_RUN:
        ctx.at(ctx.time, pay, cover, page[PAID_A_RUN - 1][0][1])
    return count


@method(ID, 7, Signed(), gas=200, pause=0)
def claim(ctx: Ctx, cover: CoverId, member: Address) -> InCover:
    """Pay a member whose account could not receive money before; returns the amount. Open to anyone."""
    known = ctx.need(COVERS, Error.NO_COVER, cover)
    one = ctx.need(HOLDINGS, Error.NOTHING_DUE, cover, member)
    require(known.each > 0 and not one.is_paid, Error.NOTHING_DUE)
    ctx.pay(member, known.terms.asset, one.units * known.each, cover, Why.PAID)
    ctx.save(COVERS, cover, _note_paid(ctx, cover, known, member, one.units))
    return one.units * known.each


def _note_paid(ctx: Ctx, cover: int, known: Cover, member: Address, units: int) -> Cover:
    ctx.save(HOLDINGS, (cover, member), Holding(units, is_paid=True))
    ctx.emit(Paid(cover, member, units * known.each))
    return replace(known, held=known.held - units * known.each, units=known.units - units)


# --- what is left


@method(ID, 8, Role(BOARD), VOTE, gas=200)
def carry(ctx: Ctx, cover: CoverId, to: CoverId) -> InCover:
    """Move a settled cover's remaining balance to another season's pool; returns the amount."""
    other = _unsettled(ctx, to)
    left = _take_rest(ctx, cover, other.terms.asset)
    ctx.move(other.terms.asset, left, cover, to, Why.LEFT)
    _add_to_pool(ctx, to, other, left)
    return left


@method(ID, 9, VOTE, gas=200, pause=0)
def release(ctx: Ctx, cover: CoverId, fund: FundId) -> InCover:
    """Move a settled cover's remaining balance to one of the co-op's funds; returns the amount."""
    left = _take_rest(ctx, cover, ctx.fund_asset(fund))
    ctx.to_fund(fund, ctx.fund_asset(fund), left, cover, Why.LEFT)
    return left


def _take_rest(ctx: Ctx, cover: int, asset: int) -> int:
    """Leave in a cover only what its members are still due; returns the rest."""
    known = ctx.need(COVERS, Error.NO_COVER, cover)
    require(known.state == State.SETTLED, Error.NOT_SETTLED)
    require(known.terms.asset == asset, Error.OTHER_ASSET)
    return known.held - ctx.change(COVERS, cover, held=known.units * known.each).held


# --- queries


class CoverAnswer(Record):
    """A cover with its number."""

    cover: CoverId
    record: Inline[Cover]


class HoldingAnswer(Record):
    """Units with their cover."""

    cover: CoverId
    record: Inline[Holding]
    amount: Annotated[InCover, "that they get, once it is settled"]


@query(ID, reads=MEMBERS)
def query_cover(ctx: QueryCtx, cover: CoverId) -> CoverAnswer | None:
    """Return a cover."""
    known = ctx.get(COVERS, cover)
    return None if known is None else CoverAnswer(cover, known)


@query(ID, reads=MEMBERS, pages=PAGE)
def query_covers(ctx: QueryCtx, after: After[CoverId]) -> Page[CoverAnswer]:
    """List the covers, newest first."""
    return tuple([CoverAnswer(cover, known) for (cover,), known in ctx.found(COVERS, NEWEST, after=after)])


@query(ID, reads=OWN("member"))
def query_holding(ctx: QueryCtx, cover: CoverId, member: Address) -> HoldingAnswer | None:
    """Return a member's units in a cover."""
    known, one = ctx.get(COVERS, cover), ctx.get(HOLDINGS, cover, member)
    return None if known is None or one is None else HoldingAnswer(cover, one, one.units * known.each)


ACTIONS: Final = ((State.SELLING, (join, give)), (State.SEASON, (give,)), (State.SETTLED, (claim, carry)))

MODULE: Final = module(
    ID,
    "cover",
    1,
    WORDS,
    tables=(COVERS, HOLDINGS),
    methods=(open_, give, fill, join, settle, pay, claim, carry, release),
    queries=(query_cover, query_covers, query_holding),
    events=(Bought, Settled, Paid, Filled),
    errors=Error,
    movements=Why,
    objects=(Object("cover", query_cover, query_covers, query_holding, ACTIONS, hidden=("unit",)),),
    needs=("feeds",),
    layer=5,
)
