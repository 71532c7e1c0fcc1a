"""Tracker notes, version 1: a note costs and pays the value of a feed, against a reserve of the co-op.

An order is carried out at the first value all of whose reports came after it, so it is no use to know one
early. Notes are sold while the reserve is 150 % of their worth. Below 105 % all are settled at once, and so
they are after 30 days without a value. Notes cannot be handed on.

Always: nobody leaves before the others with more than his part of the reserve.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.feeds.first import FeedId, Value, query_feed, query_values
from protocol.modules.feeds.first import State as FeedState
from protocol.modules.tracker.words import WORDS, Error, Why
from protocol.plugin.v2 import (
    CHAIN,
    MEMBERS,
    OWN,
    SECONDS_PER_DAY,
    VOTE,
    WHOLE_BP,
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
    JobId,
    Lookup,
    Money,
    Number,
    Object,
    Owner,
    Page,
    Purse,
    QueryCtx,
    Record,
    Signed,
    Table,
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

ID: Final = ContractId(1_046)
SELLING_PERCENT: Final = 150
OPEN_PERCENT: Final = 120
SETTLING_PERCENT: Final = 105
RESERVES_PARTS: Final = 10
"""All notes in a currency are worth at most one in so many parts of the co-op's free reserves."""
SILENCE_SECONDS: Final = 30 * SECONDS_PER_DAY
TRACKERS_MAX: Final = 20
ORDERS_MAX: Final = 100
PAID_A_RUN: Final = 200
PAGE: Final = 50

TrackerId: TypeAlias = Annotated[int, Number("tracker")]
Notes: TypeAlias = Annotated[int, Integer("notes", 1, 1_000_000)]
Sum: TypeAlias = Annotated[int, Money(of="asset")]
InTracker: TypeAlias = Annotated[int, Money(of="tracker")]
Given: TypeAlias = Annotated[int, Money(of="tracker", low=1)]


class State(Choice):
    """How well the reserve covers the notes."""

    OPEN: Final = 1
    BURN_ONLY: Final = 2
    SETTLED: Final = 3


class Terms(Record):
    """What is fixed when a tracker opens."""

    title: Title
    feed: Annotated[FeedId, "whose value is the worth of a note, in minor units"]
    asset: AssetId
    spread: Annotated[int, Integer("basis points", 0, 1_000), "that a note costs more, and pays less"]
    fund: Annotated[FundId, "that gives the reserve and gets what is left"]


class Tracker(Record):
    """Kinds of notes."""

    terms: Inline[Terms]
    heard: Annotated[Time, "of the last value, or of the opening"]
    seen: Annotated[Time, "of the first report of that value"]
    held: Sum
    reserve: Sum
    state: Annotated[Uint8, State] = State.OPEN
    price: Annotated[Sum, "of a note; once it is settled, what each gets"] = 0
    sold: Uint48 = 0
    orders: Annotated[Uint16, "that wait for a value"] = 0
    places: Annotated[Uint48, "orders that ever came"] = 0
    next: Annotated[Time, "at which the feed is looked at"] = 0
    job: JobId = 0


class Order(Record):
    """Orders that wait for the next value."""

    notes: Notes
    most: Annotated[InTracker, "that was paid in to buy them; 0: they are given back"]
    time: Time
    place: Uint48


class Holding(Record):
    """Notes of members."""

    notes: Uint48 = 0
    due: Annotated[InTracker, "that the member's account could not take"] = 0


def _is_running(known: Tracker) -> bool:
    return known.state != State.SETTLED


KEY: Final = uint_key("tracker", 32)
NEWEST: Final = Lookup(2, "newest", newest=True)
RUNNING: Final = Lookup(3, "running", where=_is_running)
TRACKERS: Final = Table(ID, 1, "tracker", (KEY,), Tracker, lookups=(NEWEST, RUNNING), purses=(Purse(),))
ORDERS: Final = Table(ID, 4, "order", (KEY, address_key("member")), Order)
HOLDINGS: Final = Table(ID, 5, "holding", (KEY, address_key("member")), Holding)


@event(ID, 1)
class Minted(EventRecord):
    """A member has bought notes."""

    tracker: TrackerId
    member: Address
    notes: Notes
    amount: InTracker


@event(ID, 2)
class Burned(EventRecord):
    """A member has given notes back."""

    tracker: TrackerId
    member: Address
    notes: Notes
    amount: InTracker


@event(ID, 3)
class Dropped(EventRecord):
    """An order was not carried out."""

    tracker: TrackerId
    member: Address


@event(ID, 4)
class Settled(EventRecord):
    """All notes are settled."""

    tracker: TrackerId
    each: InTracker
    left: InTracker


# --- orders


@method(ID, 1, VOTE, gas=300)
def open_(ctx: Ctx, terms: Inline[Terms], reserve: Annotated[int, Money(of="asset", low=1)]) -> TrackerId:
    """Offer notes, with a reserve out of a fund; returns the number of the tracker."""
    feed = ctx.ask(query_feed, terms.feed)
    if feed is None:
        fail(Error.NO_VALUE)
    require(ctx.fund_asset(terms.fund) == terms.asset, Error.OTHER_ASSET)
    require(len(ctx.found(TRACKERS, RUNNING)) < TRACKERS_MAX, Error.TRACKERS, TRACKERS_MAX)
    tracker = ctx.add(TRACKERS, Tracker(terms, ctx.time, ctx.time - 1, reserve, reserve))
    ctx.from_fund(terms.fund, terms.asset, reserve, tracker, Why.RESERVE)
    ctx.change(TRACKERS, tracker, next=feed.ends + 1, job=ctx.at(feed.ends + 1, follow, tracker))
    return tracker


@method(ID, 2, Owner("member"), gas=300)
def mint(
    ctx: Ctx,
    member: Address,
    tracker: TrackerId,
    notes: Notes,
    most: Annotated[Given, "that they may cost in all; the rest comes back"],
) -> Time:
    """Order notes at the next value; returns when the feed is looked at."""
    ctx.need_member(member)
    known = _place(ctx, member, tracker, notes, most)
    ctx.collect(member, known.terms.asset, most, tracker, Why.ORDER)
    return known.next


@method(ID, 3, Owner("member"), gas=300, pause=0)
def burn(ctx: Ctx, member: Address, tracker: TrackerId, notes: Notes) -> Time:
    """Give notes back at the next value; returns when the feed is looked at."""
    known, own = _place(ctx, member, tracker, notes, 0), _holding(ctx, tracker, member).notes
    require(notes <= own, Error.NOTES, own, notes)
    return known.next


def _place(ctx: Ctx, member: Address, tracker: int, notes: int, most: int) -> Tracker:
    known = _running(ctx, tracker)
    feed = ctx.ask(query_feed, known.terms.feed)
    if feed is None or feed.state != FeedState.GOOD:
        fail(Error.NO_VALUE)
    require(most == 0 or member not in (*feed.record.reporters, *feed.record.coming), Error.REPORTER)
    require(ctx.get(ORDERS, tracker, member) is None, Error.WAITING, known.next)
    require(known.orders < ORDERS_MAX, Error.ORDERS, ORDERS_MAX)
    ctx.save(ORDERS, (tracker, member), Order(notes, most, ctx.time, known.places))
    return ctx.change(
        TRACKERS, tracker, held=known.held + most, orders=known.orders + 1, places=known.places + 1
    )


def _running(ctx: Ctx, tracker: int) -> Tracker:
    known = ctx.need(TRACKERS, Error.NO_TRACKER, tracker)
    require(_is_running(known), Error.SETTLED)
    return known


def _holding(ctx: QueryCtx, tracker: int, member: Address) -> Holding:
    return ctx.get(HOLDINGS, tracker, member) or Holding()


# --- following the feed


@method(ID, 4, CHAIN, gas=2_000, pause=0)
def follow(ctx: Ctx, tracker: TrackerId) -> Annotated[Uint8, State]:
    """Take the next value of the feed and carry out the orders that came before it; returns the state."""
    known = _running(ctx, tracker)
    feed = ctx.ask(query_feed, known.terms.feed) if ctx.can_ask(query_feed) else None
    values = () if feed is None else ctx.ask(query_values, known.terms.feed, known.seen)
    if values:
        known = replace(known, price=values[0].value, seen=values[0].since, heard=values[0].time)
    if feed is None or not _covers(known, SETTLING_PERCENT) or ctx.time - known.heard > SILENCE_SECONDS:
        return _settle(ctx, tracker, known).state
    if values:
        known = _carry_out(ctx, tracker, known, values[0])
    elif feed.state == FeedState.STALE:
        known = _drop_all(ctx, tracker, known)
    state = State.OPEN if _covers(known, OPEN_PERCENT) else State.BURN_ONLY
    again = ctx.time + 1 if len(values) > 1 else feed.ends + 1
    ctx.save(TRACKERS, tracker, replace(known, state=state, next=again, job=ctx.at(again, follow, tracker)))
    return state


def _covers(known: Tracker, percent: int) -> bool:
    return known.reserve * 100 >= known.sold * known.price * percent


def _carry_out(ctx: Ctx, tracker: int, known: Tracker, value: Value) -> Tracker:
    orders = [
        (one.place, member, one) for (_, member), one in ctx.list(ORDERS, tracker) if one.time < value.since
    ]
    room = _find_room(ctx, tracker, known.terms.asset) if orders else 0
    for _, member, one in sorted(orders):
        worth, spread = one.notes * known.price, known.terms.spread
        cost = (worth * (WHOLE_BP + spread) + WHOLE_BP - 1) // WHOLE_BP
        grown = replace(known, sold=known.sold + one.notes, reserve=known.reserve + cost)
        if one.most == 0:
            amount = worth * (WHOLE_BP - spread) // WHOLE_BP
            known = replace(known, sold=known.sold - one.notes, reserve=known.reserve - amount)
            known = _end_order(ctx, tracker, known, member, -one.notes, amount)
            ctx.emit(Burned(tracker, member, one.notes, amount))
        elif 0 < cost <= one.most and _covers(grown, SELLING_PERCENT) and grown.sold * grown.price <= room:
            known = _end_order(ctx, tracker, grown, member, one.notes, one.most - cost)
            ctx.emit(Minted(tracker, member, one.notes, cost))
        else:
            known = _drop(ctx, tracker, known, member, one)
    return known


def _find_room(ctx: Ctx, tracker: int, asset: int) -> int:
    """Return what the notes of one tracker may be worth beside the others in its currency."""
    others = [
        one for (key,), one in ctx.found(TRACKERS, RUNNING) if key != tracker and one.terms.asset == asset
    ]
    return ctx.free_reserves(asset) // RESERVES_PARTS - sum([one.sold * one.price for one in others])


def _drop_all(ctx: Ctx, tracker: int, known: Tracker) -> Tracker:
    for (_, member), one in ctx.list(ORDERS, tracker):
        known = _drop(ctx, tracker, known, member, one)
    return known


def _drop(ctx: Ctx, tracker: int, known: Tracker, member: Address, one: Order) -> Tracker:
    ctx.emit(Dropped(tracker, member))
    return _end_order(ctx, tracker, known, member, 0, one.most)


def _end_order(ctx: Ctx, tracker: int, known: Tracker, member: Address, notes: int, amount: int) -> Tracker:
    """End the order of a member, who gets so many notes and so much money."""
    ctx.delete(ORDERS, tracker, member)
    own = _holding(ctx, tracker, member)
    own = Holding(own.notes + notes, own.due + amount)
    return _pay_member(ctx, tracker, replace(known, orders=known.orders - 1), member, own)


def _pay_member(ctx: Ctx, tracker: int, known: Tracker, member: Address, own: Holding) -> Tracker:
    """Save a holding, and pay what it is due if the member can take it; settled notes become money."""
    if not _is_running(known):
        own = Holding(0, own.due + own.notes * known.price)
    if ctx.try_pay(member, known.terms.asset, own.due, tracker, Why.PAID):
        known, own = replace(known, held=known.held - own.due), replace(own, due=0)
    if own.notes or own.due:
        ctx.save(HOLDINGS, (tracker, member), own)
    else:
        ctx.delete(HOLDINGS, tracker, member)
    return known


# --- the end


@method(ID, 5, VOTE, gas=2_000, pause=0)
def close(ctx: Ctx, tracker: TrackerId) -> InTracker:
    """Settle all notes at the last value; returns what each gets."""
    known = _running(ctx, tracker)
    ctx.cancel(known.job)
    return _settle(ctx, tracker, known).price


def _settle(ctx: Ctx, tracker: int, known: Tracker) -> Tracker:
    each = min(known.price, known.reserve // known.sold) if known.sold else known.price
    left = known.reserve - each * known.sold
    ctx.to_fund(known.terms.fund, known.terms.asset, left, tracker, Why.RESERVE)
    ctx.emit(Settled(tracker, each, left))
    ctx.at(ctx.time, pay, tracker, None)
    known = replace(known, state=State.SETTLED, price=each, sold=0, reserve=0, next=0, job=0)
    return ctx.save(TRACKERS, tracker, replace(known, held=known.held - left))


@method(ID, 6, CHAIN, gas=2_000, pause=0)
def pay(ctx: Ctx, tracker: TrackerId, after: After[Address]) -> Uint16:
    """Drop the orders of a settled tracker, or else pay its next 200 holders; returns how many were tried."""
    known = ctx.need(TRACKERS, Error.NO_TRACKER, tracker)
    if known.orders:
        ctx.save(TRACKERS, tracker, _drop_all(ctx, tracker, known))
        ctx.at(ctx.time, pay, tracker, None)
        return known.orders
    page = ctx.list(HOLDINGS, tracker, after=after, limit=PAID_A_RUN + 1)
    for (_, member), own in page[:PAID_A_RUN]:
        known = _pay_member(ctx, tracker, known, member, own)
    ctx.save(TRACKERS, tracker, known)
    if len(page) > PAID_A_RUN:
        ctx.at(ctx.time, pay, tracker, page[PAID_A_RUN - 1][0][1])
    return len(page[:PAID_A_RUN])


@method(ID, 7, Signed(), gas=200, pause=0)
def claim(ctx: Ctx, tracker: TrackerId, member: Address) -> InTracker:
    """Pay a member what his account could not take earlier; returns it. For anybody."""
    known = ctx.need(TRACKERS, Error.NO_TRACKER, tracker)
    paid = ctx.save(
        TRACKERS, tracker, _pay_member(ctx, tracker, known, member, _holding(ctx, tracker, member))
    )
    require(paid.held < known.held, Error.NOT_PAID)
    return known.held - paid.held


# --- queries


class TrackerAnswer(Record):
    """A tracker with its number."""

    tracker: TrackerId
    record: Inline[Tracker]


class HoldingAnswer(Record):
    """The notes of a member, and his order."""

    tracker: TrackerId
    record: Inline[Holding]
    order: Order | None


@query(ID, reads=MEMBERS)
def query_tracker(ctx: QueryCtx, tracker: TrackerId) -> TrackerAnswer | None:
    """Return a tracker."""
    known = ctx.get(TRACKERS, tracker)
    return None if known is None else TrackerAnswer(tracker, known)


@query(ID, reads=MEMBERS, pages=PAGE)
def query_trackers(ctx: QueryCtx, after: After[TrackerId]) -> Page[TrackerAnswer]:
    """List the trackers, the newest first."""
    return tuple([TrackerAnswer(key, known) for (key,), known in ctx.found(TRACKERS, NEWEST, after=after)])


@query(ID, reads=OWN("member"))
def query_holding(ctx: QueryCtx, tracker: TrackerId, member: Address) -> HoldingAnswer | None:
    """Return the notes of a member, and his order that waits."""
    own, order = _holding(ctx, tracker, member), ctx.get(ORDERS, tracker, member)
    return None if own == Holding() and order is None else HoldingAnswer(tracker, own, order)


ACTIONS: Final = ((State.OPEN, (mint, burn)), (State.BURN_ONLY, (burn,)), (State.SETTLED, (claim,)))

MODULE: Final = module(
    ID,
    "tracker",
    1,
    WORDS,
    tables=(TRACKERS, ORDERS, HOLDINGS),
    methods=(open_, mint, burn, follow, close, pay, claim),
    queries=(query_tracker, query_trackers, query_holding),
    events=(Minted, Burned, Dropped, Settled),
    errors=Error,
    movements=Why,
    objects=(Object("tracker", query_tracker, query_trackers, query_holding, ACTIONS),),
    needs=("feeds",),
    layer=5,
)
