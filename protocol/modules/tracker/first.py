"""Tracker notes, version 1: a note costs and pays the value of a feed, against a reserve of the co-op.

An order is carried out at the first value all of whose reports came after it, so it is no use to know one
early. Notes are sold while the reserve is 150 % of their worth. Below 105 % all are settled at once, and so
they are after 30 days without a value. Notes cannot be handed on.

Always: nobody leaves before the others with more than his part of the reserve.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.feeds.first import FeedId, is_reporter, query_feed, query_values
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
    Rounding,
    Signed,
    Table,
    Time,
    Title,
    Uint8,
    Uint16,
    Uint48,
    Uint63,
    address_key,
    event,
    fail,
    method,
    module,
    mul_div,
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
ORDERS_A_RUN: Final = 100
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


class Reason(Choice):
    """Why an order was not carried out."""

    TOO_DEAR: Final = 1
    SOLD_OUT: Final = 2
    STALE: Final = 3
    SETTLED: Final = 4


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
    orders: Annotated[Uint48, "that wait for a value"] = 0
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
QUEUE: Final = Lookup(6, "queue", ("tracker", "place"))
TRACKERS: Final = Table(ID, 1, "tracker", (KEY,), Tracker, lookups=(NEWEST, RUNNING), purses=(Purse(),))
ORDERS: Final = Table(ID, 4, "order", (KEY, address_key("member")), Order, lookups=(QUEUE,))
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
    reason: Annotated[Uint8, Reason]


@event(ID, 4)
class Settled(EventRecord):
    """All notes are settled."""

    tracker: TrackerId
    each: InTracker
    left: InTracker


@event(ID, 5)
class Ordered(EventRecord):
    """An order waits for the next value."""

    tracker: TrackerId
    member: Address
    next: Time


# --- orders


@method(ID, 1, VOTE, gas=300)
def open_(ctx: Ctx, terms: Inline[Terms], reserve: Annotated[int, Money(of="asset", low=1)]) -> TrackerId:
    """Offer notes, with a reserve taken from a fund; returns the number of the tracker."""
    feed = ctx.ask(query_feed, terms.feed)
    if feed is None:
        fail(Error.NO_VALUE)
    require(ctx.fund_asset(terms.fund) == terms.asset, Error.OTHER_ASSET)
    require(len(ctx.found(TRACKERS, RUNNING)) < TRACKERS_MAX, Error.TRACKERS, TRACKERS_MAX)
    tracker = ctx.add(
        TRACKERS, Tracker(terms, ctx.time, ctx.time - 1, reserve, reserve, price=feed.value or 0)
    )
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
    """Order notes at the next value; returns the time at which the feed is next checked."""
    ctx.need_member(member)
    known = _place(ctx, member, tracker, notes, most)
    room = _find_room(ctx, tracker, known.terms.asset)
    require(_can_sell(known, notes, room), Error.SOLD_OUT, _count_for_sale(known, room), notes)
    ctx.collect(member, known.terms.asset, most, tracker, Why.ORDER)
    return known.next


@method(ID, 3, Owner("member"), gas=300, pause=0)
def burn(ctx: Ctx, member: Address, tracker: TrackerId, notes: Notes) -> Time:
    """Redeem notes at the next value; returns the time at which the feed is next checked."""
    known, own = _place(ctx, member, tracker, notes, 0), _holding(ctx, tracker, member).notes
    require(notes <= own, Error.NOTES, own, notes)
    return known.next


def _place(ctx: Ctx, member: Address, tracker: int, notes: int, most: int) -> Tracker:
    known = _running(ctx, tracker)
    feed = ctx.ask(query_feed, known.terms.feed)
    if feed is None or feed.state != FeedState.GOOD:
        fail(Error.NO_VALUE)
    require(most == 0 or not is_reporter(feed, member), Error.REPORTER)
    require(ctx.get(ORDERS, tracker, member) is None, Error.WAITING, known.next)
    ctx.save(ORDERS, (tracker, member), Order(notes, most, ctx.time, known.places))
    ctx.emit(Ordered(tracker, member, known.next))
    return ctx.change(
        TRACKERS, tracker, held=known.held + most, orders=known.orders + 1, places=known.places + 1
    )


def _running(ctx: Ctx, tracker: int) -> Tracker:
    known = ctx.need(TRACKERS, Error.NO_TRACKER, tracker)
    require(_is_running(known), Error.SETTLED)
    return known


def _holding(ctx: QueryCtx, tracker: int, member: Address) -> Holding:
    return ctx.get(HOLDINGS, tracker, member) or Holding()


def _covers(known: Tracker, percent: int) -> bool:
    return known.reserve * 100 >= known.sold * known.price * percent


def _sell(known: Tracker, notes: int) -> Tracker:
    cost = mul_div(notes * known.price, WHOLE_BP + known.terms.spread, WHOLE_BP, Rounding.CEIL)
    return replace(known, sold=known.sold + notes, reserve=known.reserve + cost)


def _can_sell(known: Tracker, notes: int, room: int) -> bool:
    return 0 < (known.sold + notes) * known.price <= room and _covers(_sell(known, notes), SELLING_PERCENT)


def _count_for_sale(known: Tracker, room: int) -> int:
    """Return how many more notes the reserve and the room bear at the present value."""
    if not _is_running(known) or not known.price:
        return 0
    spare = known.reserve * 100 - known.sold * known.price * SELLING_PERCENT
    each = known.price * (SELLING_PERCENT * WHOLE_BP - 100 * (WHOLE_BP + known.terms.spread))
    return max(0, min(spare * WHOLE_BP // each, room // known.price - known.sold))


def _find_room(ctx: QueryCtx, tracker: int, asset: int) -> int:
    """Return what the notes of one tracker may be worth beside the others in its currency."""
    others = [
        one for (key,), one in ctx.found(TRACKERS, RUNNING) if key != tracker and one.terms.asset == asset
    ]
    return ctx.free_reserves(asset) // RESERVES_PARTS - sum([one.sold * one.price for one in others])


# --- following the feed


@method(ID, 4, CHAIN, gas=2_000, pause=0)
def follow(ctx: Ctx, tracker: TrackerId) -> Annotated[Uint8, State]:
    """Apply the feed's next value and execute 100 orders placed before it; returns the status."""
    known = _running(ctx, tracker)
    feed = ctx.ask(query_feed, known.terms.feed) if ctx.can_ask(query_feed) else None
    values = () if feed is None else ctx.ask(query_values, known.terms.feed, known.seen)
    if values:
        known = replace(known, price=values[0].value, heard=values[0].time)
    if feed is None or not _covers(known, SETTLING_PERCENT) or ctx.time - known.heard > SILENCE_SECONDS:
        return _settle(ctx, tracker, known).state
    is_done = True
    if values:
        due = [(member, one) for member, one in _list_orders(ctx, tracker) if one.time < values[0].since]
        known, is_done = _carry_out(ctx, tracker, known, due), len(due) < ORDERS_A_RUN
        known = replace(known, seen=values[0].since) if is_done else known
    elif feed.state == FeedState.STALE:
        known = _drop_some(ctx, tracker, known, Reason.STALE)
        is_done = not known.orders
    state = State.OPEN if _covers(known, OPEN_PERCENT) else State.BURN_ONLY
    again = feed.ends + 1 if is_done and len(values) <= 1 else ctx.time + 1
    ctx.save(TRACKERS, tracker, replace(known, state=state, next=again, job=ctx.at(again, follow, tracker)))
    return state


def _list_orders(ctx: Ctx, tracker: int) -> list[tuple[Address, Order]]:
    """List the orders of one run, the oldest first."""
    return [(member, one) for (_, member), one in ctx.found(ORDERS, QUEUE, tracker, limit=ORDERS_A_RUN)]


def _carry_out(ctx: Ctx, tracker: int, known: Tracker, orders: list[tuple[Address, Order]]) -> Tracker:
    room = _find_room(ctx, tracker, known.terms.asset) if orders else 0
    for member, one in orders:
        if one.most == 0:
            amount = one.notes * known.price * (WHOLE_BP - known.terms.spread) // WHOLE_BP
            known = replace(known, sold=known.sold - one.notes, reserve=known.reserve - amount)
            known = _end_order(ctx, tracker, known, member, -one.notes, amount, Why.PAID)
            ctx.emit(Burned(tracker, member, one.notes, amount))
        elif not _can_sell(known, one.notes, room):
            known = _drop(ctx, tracker, known, member, one, Reason.SOLD_OUT)
        else:
            grown = _sell(known, one.notes)
            cost = grown.reserve - known.reserve
            if cost > one.most:
                known = _drop(ctx, tracker, known, member, one, Reason.TOO_DEAR)
            else:
                known = _end_order(ctx, tracker, grown, member, one.notes, one.most - cost, Why.REST)
                ctx.emit(Minted(tracker, member, one.notes, cost))
    return known


def _drop_some(ctx: Ctx, tracker: int, known: Tracker, reason: int) -> Tracker:
    for member, one in _list_orders(ctx, tracker):
        known = _drop(ctx, tracker, known, member, one, reason)
    return known


def _drop(ctx: Ctx, tracker: int, known: Tracker, member: Address, one: Order, reason: int) -> Tracker:
    ctx.emit(Dropped(tracker, member, reason))
    why = Why.DROPPED if _is_running(known) else Why.PAID  # Settled notes are paid with it.
    return _end_order(ctx, tracker, known, member, 0, one.most, why)


def _end_order(
    ctx: Ctx, tracker: int, known: Tracker, member: Address, notes: int, amount: int, why: Why
) -> Tracker:
    """End the order of a member, who gets so many notes and so much money."""
    ctx.delete(ORDERS, tracker, member)
    own = _holding(ctx, tracker, member)
    own = Holding(own.notes + notes, own.due + amount)
    return _pay_member(ctx, tracker, replace(known, orders=known.orders - 1), member, own, why)


def _pay_member(ctx: Ctx, tracker: int, known: Tracker, member: Address, own: Holding, why: Why) -> Tracker:
    """Save a holding, and pay what it is due if the member can take it; settled notes become money."""
    if not _is_running(known):
        own = Holding(0, own.due + own.notes * known.price)
    if ctx.try_pay(member, known.terms.asset, own.due, tracker, why):
        known, own = replace(known, held=known.held - own.due), replace(own, due=0)
    if own.notes or own.due:
        ctx.save(HOLDINGS, (tracker, member), own)
    else:
        ctx.delete(HOLDINGS, tracker, member)
    return known


# --- the end


@method(ID, 5, VOTE, gas=2_000, pause=0)
def close(ctx: Ctx, tracker: TrackerId) -> InTracker:
    """Settle all notes at the last value; returns the payout per note."""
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
    """Cancel 100 orders of a settled tracker, or else pay 200 holders; returns how many were tried."""
    known = ctx.need(TRACKERS, Error.NO_TRACKER, tracker)
    if known.orders:
        ctx.save(TRACKERS, tracker, _drop_some(ctx, tracker, known, Reason.SETTLED))
        ctx.at(ctx.time, pay, tracker, None)
        return min(known.orders, ORDERS_A_RUN)
    page = ctx.list(HOLDINGS, tracker, after=after, limit=PAID_A_RUN + 1)
    for (_, member), own in page[:PAID_A_RUN]:
        known = _pay_member(ctx, tracker, known, member, own, Why.PAID)
    ctx.save(TRACKERS, tracker, known)
    if len(page) > PAID_A_RUN:
        ctx.at(ctx.time, pay, tracker, page[PAID_A_RUN - 1][0][1])
    return len(page[:PAID_A_RUN])


@method(ID, 7, Signed(), gas=200, pause=0)
def claim(ctx: Ctx, tracker: TrackerId, member: Address) -> InTracker:
    """Pay a member what their account could not receive before; returns the amount. Open to anyone."""
    known = ctx.need(TRACKERS, Error.NO_TRACKER, tracker)
    paid = ctx.save(
        TRACKERS, tracker, _pay_member(ctx, tracker, known, member, _holding(ctx, tracker, member), Why.PAID)
    )
    require(paid.held < known.held, Error.NOT_PAID)
    return known.held - paid.held


# --- queries


class TrackerAnswer(Record):
    """A tracker with its number."""

    tracker: TrackerId
    record: Inline[Tracker]
    for_sale: Annotated[Uint63, "notes that can still be bought at the present value"]


class HoldingAnswer(Record):
    """The notes of a member, and his order."""

    tracker: TrackerId
    record: Inline[Holding]
    buying: Annotated[Uint48, "notes of the order that waits"]
    most: InTracker
    giving_back: Annotated[Uint48, "notes of the order that waits"]


def _answer(ctx: QueryCtx, tracker: int, known: Tracker) -> TrackerAnswer:
    room = _find_room(ctx, tracker, known.terms.asset) if _is_running(known) else 0
    return TrackerAnswer(tracker, known, _count_for_sale(known, room))


@query(ID, reads=MEMBERS)
def query_tracker(ctx: QueryCtx, tracker: TrackerId) -> TrackerAnswer | None:
    """Return a tracker."""
    known = ctx.get(TRACKERS, tracker)
    return None if known is None else _answer(ctx, tracker, known)


@query(ID, reads=MEMBERS, pages=PAGE)
def query_trackers(ctx: QueryCtx, after: After[TrackerId]) -> Page[TrackerAnswer]:
    """List the trackers, newest first."""
    return tuple([_answer(ctx, key, known) for (key,), known in ctx.found(TRACKERS, NEWEST, after=after)])


@query(ID, reads=OWN("member"))
def query_holding(ctx: QueryCtx, tracker: TrackerId, member: Address) -> HoldingAnswer | None:
    """Return a member's notes and pending order."""
    own, order = _holding(ctx, tracker, member), ctx.get(ORDERS, tracker, member)
    notes, most = (0, 0) if order is None else (order.notes, order.most)
    found = HoldingAnswer(tracker, own, notes if most else 0, most, 0 if most else notes)
    return found if notes or own != Holding() else None


ACTIONS: Final = ((State.OPEN, (mint, burn)), (State.BURN_ONLY, (burn,)), (State.SETTLED, (claim,)))

MODULE: Final = module(
    ID,
    "tracker",
    1,
    WORDS,
    tables=(TRACKERS, ORDERS, HOLDINGS),
    methods=(open_, mint, burn, follow, close, pay, claim),
    queries=(query_tracker, query_trackers, query_holding),
    events=(Minted, Burned, Dropped, Settled, Ordered),
    errors=Error,
    movements=Why,
    objects=(
        Object(
            "tracker",
            query_tracker,
            query_trackers,
            query_holding,
            ACTIONS,
            hidden=("seen", "places", "held"),
        ),
    ),
    needs=("feeds",),
    layer=5,
)
