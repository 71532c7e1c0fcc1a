"""The market, version 1: at fixed times all orders between two currencies meet at one price.

An order pays in all that it can cost, or all that it sells. The price is the one at which most lots change
hands; of these the one that leaves least over; then the nearest to the last price; then the lower one. A thin
market's last price is easy to push, so no other module may read it.

Always: lots bought = lots sold; nobody pays more or gets less than his limit; the purse holds the orders.
"""

from collections.abc import Sequence
from typing import Annotated, Final, TypeAlias

from protocol.modules.market.words import WORDS, Error, Why
from protocol.plugin.v2 import (
    CHAIN,
    MEMBERS,
    OWN,
    SECONDS_PER_DAY,
    VOTE,
    Address,
    After,
    AssetId,
    BlockHeight,
    Choice,
    ContractId,
    Ctx,
    EventRecord,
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
    event,
    method,
    module,
    query,
    replace,
    require,
    split,
    uint_key,
)

ID: Final = ContractId(1_044)
MEMBER_ORDERS_MAX: Final = 20
PAIR_ORDERS_MAX: Final = 500
STANDING_SECONDS_MAX: Final = 90 * SECONDS_PER_DAY
CLOSED_SECONDS: Final = 300
PAID_A_RUN: Final = 100
"""Orders, each of which may be paid in both currencies."""
PAGE: Final = 50

PairId: TypeAlias = Annotated[int, Number("pair")]
OrderId: TypeAlias = Annotated[int, Integer("order", 1, (1 << 32) - 1)]
Lots: TypeAlias = Annotated[int, Integer("lots", 0, 1_000_000)]
Price: TypeAlias = Annotated[int, Money(of="pair", asset="quote", low=1, high=1 << 40), "for a lot"]
InBase: TypeAlias = Annotated[int, Money(of="pair", asset="base")]
InQuote: TypeAlias = Annotated[int, Money(of="pair", asset="quote")]


class State(Choice):
    """Whether an auction is ahead."""

    EMPTY: Final = 1
    OPEN: Final = 2


class Side(Choice):
    """What an order does with lots."""

    BUY: Final = 1
    SELL: Final = 2


OrderSide: TypeAlias = Annotated[int, Integer("side", 1, 2), Side]


class Terms(Record):
    """What is fixed when a pair opens."""

    title: Title
    base: Annotated[AssetId, "that is bought and sold"]
    quote: Annotated[AssetId, "in which prices are"]
    lot: Annotated[int, Money(of="base", low=1, high=1 << 40)]
    every: Annotated[int, Integer("seconds", 3_600, 31 * SECONDS_PER_DAY), "between two auctions"]


class Pair(Record):
    """Pairs of currencies."""

    terms: Inline[Terms]
    opened: Time
    last: Annotated[int, Money(of="quote"), "price of a lot; 0: none yet"] = 0
    orders: Annotated[Uint16, "that are open"] = 0
    next: Annotated[Time, "of the next auction; 0: no order waits"] = 0
    base_held: Annotated[int, Money(of="base")] = 0
    quote_held: Annotated[int, Money(of="quote")] = 0
    job: JobId = 0


class Order(Record):
    """Orders that are open, or whose member has not been paid yet."""

    pair: PairId
    member: Address
    side: OrderSide
    limit: Price
    lots: Annotated[Lots, "that are still open"]
    until: Time
    height: BlockHeight
    base_due: InBase = 0
    quote_due: InQuote = 0


def _is_open(order: Order) -> bool:
    return order.lots > 0


def _is_due(order: Order) -> bool:
    return order.base_due + order.quote_due > 0


NEWEST: Final = Lookup(2, "newest", newest=True)
BOOK: Final = Lookup(4, "book", ("pair",), where=_is_open)
DUE: Final = Lookup(5, "due", ("pair",), where=_is_due)
BY_MEMBER: Final = Lookup(6, "by_member", ("member",))
PURSES: Final = (Purse("base", "base_held"), Purse("quote", "quote_held"))
PAIRS: Final = Table(ID, 1, "pair", (uint_key("pair", 32),), Pair, lookups=(NEWEST,), purses=PURSES)
ORDERS: Final = Table(ID, 3, "order", (uint_key("order", 32),), Order, lookups=(BOOK, DUE, BY_MEMBER))


@event(ID, 1)
class Placed(EventRecord):
    """A member has placed an order."""

    pair: PairId
    order: OrderId
    next: Time


@event(ID, 2)
class Cleared(EventRecord):
    """Lots have changed hands."""

    pair: PairId
    price: Price
    lots: Uint48


@event(ID, 3)
class Filled(EventRecord):
    """An order has bought or sold lots."""

    pair: PairId
    order: OrderId
    lots: Lots


@event(ID, 4)
class Cancelled(EventRecord):
    """An order was taken back."""

    pair: PairId
    order: OrderId
    lots: Lots


# --- orders


@method(ID, 1, VOTE, gas=200)
def open_(ctx: Ctx, terms: Inline[Terms]) -> PairId:
    """Open a market between two currencies; returns its number."""
    require(terms.base != terms.quote, Error.SAME_ASSET)
    pair = ctx.add(PAIRS, Pair(terms, ctx.time - ctx.time % 60))  # People read and type whole minutes.
    ctx.open(terms.base, pair)
    ctx.open(terms.quote, pair)
    return pair


@method(ID, 2, Owner("member"), gas=300)
def place(
    ctx: Ctx,
    member: Address,
    pair: PairId,
    side: OrderSide,
    limit: Price,
    lots: Annotated[int, Integer("lots", 1, 1_000_000)],
    until: Annotated[Time | None, "none: for the next auction alone"],
) -> OrderId:
    """Place and fund an order for all auctions up to a given time; returns its number."""
    ctx.need_member(member)
    known, own = (
        ctx.need(PAIRS, Error.NO_PAIR, pair),
        [one for _, one in ctx.found(ORDERS, BY_MEMBER, member)],
    )
    first, latest = known.next or _find_auction(known, ctx.time), ctx.time + STANDING_SECONDS_MAX
    until = first if until is None else until
    require(first <= until <= latest, Error.UNTIL, first, latest)
    require(len(own) < MEMBER_ORDERS_MAX, Error.MEMBER_ORDERS, MEMBER_ORDERS_MAX)
    require(known.orders < PAIR_ORDERS_MAX, Error.PAIR_ORDERS, PAIR_ORDERS_MAX)
    new = Order(pair, member, side, limit, lots, until, ctx.height)
    require(not any(_could_meet(new, one) for one in own), Error.BOTH_SIDES)
    base, quote = _compute_stake(known.terms, new)
    ctx.collect(member, known.terms.base, base, pair, Why.ORDER)
    ctx.collect(member, known.terms.quote, quote, pair, Why.ORDER)
    known = replace(known, base_held=known.base_held + base, quote_held=known.quote_held + quote)
    job = known.job or ctx.at(first, auction, pair)
    ctx.save(PAIRS, pair, replace(known, orders=known.orders + 1, next=first, job=job))
    order = ctx.add(ORDERS, new)
    ctx.emit(Placed(pair, order, first))
    return order


def _find_auction(known: Pair, time: int) -> int:
    """Return the time of the first auction after a time."""
    return time + known.terms.every - (time - known.opened) % known.terms.every


def _could_meet(one: Order, other: Order) -> bool:
    """Return whether one auction could fill both of two orders, on opposite sides."""
    buy, sell = (one, other) if one.side == Side.BUY else (other, one)
    return other.lots > 0 and one.pair == other.pair and one.side != other.side and buy.limit >= sell.limit


def _compute_stake(terms: Terms, order: Order) -> tuple[int, int]:
    """Compute what the open lots of an order keep in the purse, in base and quote."""
    return (0, order.lots * order.limit) if order.side == Side.BUY else (order.lots * terms.lot, 0)


def _withdraw(terms: Terms, order: Order) -> Order:
    base, quote = _compute_stake(terms, order)
    return replace(order, lots=0, base_due=order.base_due + base, quote_due=order.quote_due + quote)


@method(ID, 3, Owner("member"), gas=200, pause=0)
def cancel(ctx: Ctx, member: Address, order: OrderId) -> Lots:
    """Cancel an order, except in the last five minutes before an auction; returns its open lots."""
    one = ctx.need(ORDERS, Error.NO_ORDER, order)
    require(one.member == member and one.lots > 0, Error.NO_ORDER)
    known = ctx.need(PAIRS, Error.NO_PAIR, one.pair)
    require(ctx.time < known.next - CLOSED_SECONDS, Error.CLOSED, known.next)
    known = _pay_order(ctx, replace(known, orders=known.orders - 1), order, _withdraw(known.terms, one))
    ctx.save(PAIRS, one.pair, known)
    ctx.emit(Cancelled(one.pair, order, one.lots))
    return one.lots


# --- the auction


def find_price(orders: Sequence[Order], last: int) -> tuple[int, int]:
    """Return the price of an auction and the lots that change hands at it.

    Demand and supply change only at limits, so the best price is the last one, a limit, or next to a limit.
    """
    # At each price: (lots that are no longer wanted from there on, lots that are offered from there on).
    steps = [(last, 0, 0)]
    for one in orders:
        wanted, offered = (one.lots, 0) if one.side == Side.BUY else (0, one.lots)
        steps.extend([(one.limit - 1, 0, 0), (one.limit, 0, offered), (one.limit + 1, wanted, 0)])
    steps = sorted(steps)
    demand, supply, ranks = sum([wanted for _, wanted, _ in steps]), 0, []
    for at, (price, wanted, offered) in enumerate(steps):
        demand, supply = demand - wanted, supply + offered
        if at + 1 == len(steps) or steps[at + 1][0] != price:
            ranks.append((-min(demand, supply), abs(demand - supply), abs(price - last), price))
    lots, _, _, price = min(ranks)
    return price, -lots


def find_fills(orders: Sequence[Order], lots: int) -> list[int]:
    """Return how many lots each order gets: better limits first, and the level that does not fit is split.

    Of equal remainders the earlier block wins; within a block the address decides, not the leader.
    """
    fills = [0 for _ in orders]
    for side, sign in ((Side.BUY, -1), (Side.SELL, 1)):
        levels: dict[int, list[tuple[int, Address, int, int]]] = {}
        for at, one in enumerate(orders):
            if one.side == side:
                levels.setdefault(sign * one.limit, []).append((one.height, one.member, one.lots, at))
        left = lots
        for limit in sorted(levels):
            level = sorted(levels[limit])
            wanted = tuple([asked for _, _, asked, _ in level])
            given = min(left, sum(wanted))
            left -= given
            for (_, _, _, at), part in zip(level, split(given, wanted), strict=True):
                fills[at] = part
    return fills


@method(ID, 4, CHAIN, gas=50_000, pause=0)
def auction(ctx: Ctx, pair: PairId) -> Uint48:
    """Match all orders and end those that expire before the next auction; returns the lots traded."""
    known, book = ctx.need(PAIRS, Error.NO_PAIR, pair), ctx.found(ORDERS, BOOK, pair, limit=PAIR_ORDERS_MAX)
    orders, following, count = [one for _, one in book], _find_auction(known, ctx.time), 0
    price, lots = find_price(orders, known.last)
    if lots:
        ctx.emit(Cleared(pair, price, lots))
    for ((order,), before), filled in zip(book, find_fills(orders, lots), strict=True):
        one = _fill(known.terms, before, filled, price)
        one = _withdraw(known.terms, one) if one.until < following else one
        if filled:
            ctx.emit(Filled(pair, order, filled))
        if one != before:
            ctx.save(ORDERS, order, one)
        count += 1 if one.lots else 0
    ctx.change(PAIRS, pair, last=price if lots else known.last, orders=count, next=following)
    pay(ctx, pair, None)
    return lots


def _fill(terms: Terms, one: Order, lots: int, price: int) -> Order:
    base, quote = (
        (lots * terms.lot, lots * (one.limit - price)) if one.side == Side.BUY else (0, lots * price)
    )
    return replace(one, lots=one.lots - lots, base_due=one.base_due + base, quote_due=one.quote_due + quote)


@method(ID, 5, CHAIN, gas=2_000, pause=0)
def pay(ctx: Ctx, pair: PairId, after: After[OrderId]) -> Uint16:
    """Pay what is due on the next 100 orders; after the last of them, wait for the next auction."""
    known = ctx.need(PAIRS, Error.NO_PAIR, pair)
    page = ctx.found(ORDERS, DUE, pair, after=after, limit=PAID_A_RUN + 1)
    for (order,), one in page[:PAID_A_RUN]:
        known = _pay_order(ctx, known, order, one)
    if len(page) > PAID_A_RUN:
        known = replace(known, job=ctx.at(ctx.time, pay, pair, page[PAID_A_RUN - 1][0][0]))
    elif known.orders:
        known = replace(known, job=ctx.at(known.next, auction, pair))
    else:
        known = replace(known, next=0, job=0)
    ctx.save(PAIRS, pair, known)
    return len(page[:PAID_A_RUN])


@method(ID, 6, Signed(), gas=200, pause=0)
def claim(ctx: Ctx, order: OrderId) -> bool:
    """Pay what is due on an order if the member's account could not receive it. Open to anyone."""
    one = ctx.need(ORDERS, Error.NO_ORDER, order)
    known = ctx.need(PAIRS, Error.NO_PAIR, one.pair)
    require(ctx.save(PAIRS, one.pair, _pay_order(ctx, known, order, one)) != known, Error.NOT_PAID)
    return True


def _pay_order(ctx: Ctx, known: Pair, order: int, one: Order) -> Pair:
    """Pay what an order is due, as far as its member can take it; returns the pair without that money."""
    terms = known.terms
    if one.base_due and ctx.try_pay(one.member, terms.base, one.base_due, one.pair, Why.PAID):
        known, one = replace(known, base_held=known.base_held - one.base_due), replace(one, base_due=0)
    if one.quote_due and ctx.try_pay(one.member, terms.quote, one.quote_due, one.pair, Why.PAID):
        known, one = replace(known, quote_held=known.quote_held - one.quote_due), replace(one, quote_due=0)
    if _is_open(one) or _is_due(one):
        ctx.save(ORDERS, order, one)
    else:
        ctx.delete(ORDERS, order)
    return known


# --- queries


class PairAnswer(Record):
    """A pair with its number."""

    pair: PairId
    record: Inline[Pair]
    state: Annotated[Uint8, State]


class OrderAnswer(Record):
    """An order with its number."""

    order: OrderId
    side: OrderSide
    limit: Price
    lots: Annotated[Lots, "that are still open"]
    until: Time
    base_due: InBase
    quote_due: InQuote


def _answer(pair: int, known: Pair) -> PairAnswer:
    return PairAnswer(pair, known, State.OPEN if known.orders else State.EMPTY)


@query(ID, reads=MEMBERS)
def query_pair(ctx: QueryCtx, pair: PairId) -> PairAnswer | None:
    """Return a currency pair with its last price."""
    known = ctx.get(PAIRS, pair)
    return None if known is None else _answer(pair, known)


@query(ID, reads=MEMBERS, pages=PAGE)
def query_pairs(ctx: QueryCtx, after: After[PairId]) -> Page[PairAnswer]:
    """List the currency pairs, newest first."""
    return tuple([_answer(pair, known) for (pair,), known in ctx.found(PAIRS, NEWEST, after=after)])


@query(ID, reads=OWN("member"))
def query_orders(ctx: QueryCtx, pair: PairId, member: Address) -> Page[OrderAnswer]:
    """List a member's orders in a currency pair."""
    own = [(order, one) for (order,), one in ctx.found(ORDERS, BY_MEMBER, member) if one.pair == pair]
    return tuple([OrderAnswer(n, o.side, o.limit, o.lots, o.until, o.base_due, o.quote_due) for n, o in own])


ACTIONS: Final = ((State.EMPTY, (place,)), (State.OPEN, (place, cancel)))

MODULE: Final = module(
    ID,
    "market",
    1,
    WORDS,
    tables=(PAIRS, ORDERS),
    methods=(open_, place, cancel, auction, pay, claim),
    queries=(query_pair, query_pairs, query_orders),
    events=(Placed, Cleared, Filled, Cancelled),
    errors=Error,
    movements=Why,
    objects=(
        Object("pair", query_pair, query_pairs, query_orders, ACTIONS, asset="quote", hidden=("opened",)),
    ),
    layer=9,  # The highest, so that no module can ask it.
)
