"""Saving circles, version 1: everybody pays each round, and each round one of them gets the pot.

A round ends on its day, whoever has paid. What somebody misses is collected by his mandate, else taken from
his deposit; else the pot is smaller, and he owes that to whoever had it. His own pot pays such debts first.

Always: one pot a seat; over all seats, received less paid sums to nothing.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.circles.words import WORDS, Error, Why
from protocol.plugin.v2 import (
    CHAIN,
    MEMBERS,
    OWN,
    SECONDS_PER_DAY,
    WHOLE_BP,
    Address,
    After,
    AssetId,
    AtMost,
    Choice,
    ContractId,
    Ctx,
    EventRecord,
    Inline,
    Integer,
    JobId,
    Lookup,
    Mandate,
    Money,
    Number,
    Object,
    Owner,
    Page,
    Purse,
    QueryCtx,
    Record,
    Seal,
    Secret,
    Signed,
    Table,
    Time,
    Title,
    Uint8,
    event,
    method,
    module,
    query,
    replace,
    require,
    uint_key,
)

ID: Final = ContractId(1_049)
SEATS_MAX: Final = 50
BID_MAX_BP: Final = 3_000
FORMING_SECONDS: Final = 90 * SECONDS_PER_DAY
DRAWING_SECONDS: Final = 3 * SECONDS_PER_DAY
PAGE: Final = 50

CircleId: TypeAlias = Annotated[int, Number("circle")]
Sum: TypeAlias = Annotated[int, Money(of="asset")]
InCircle: TypeAlias = Annotated[int, Money(of="circle")]
ByMandate: TypeAlias = Annotated[bool, "whether each payment is collected from your balance"]


class State(Choice):
    """How far a circle has come."""

    FORMING: Final = 1
    DRAWING: Final = 2
    RUNNING: Final = 3
    ENDED: Final = 4
    LAPSED: Final = 5


class Order(Choice):
    """Who gets the pot when."""

    SEAT: Final = 1
    LOT: Final = 2
    BID: Final = 3


class Terms(Record):
    """What is fixed when a circle opens."""

    title: Title
    asset: AssetId
    payment: Annotated[int, Money(of="asset", low=1, high=1 << 50), "of each seat in each round"]
    seats: Annotated[int, Integer("seats", 2, SEATS_MAX)]
    days: Annotated[int, Integer("days", 1, 366), "of a round"]
    order: Annotated[int, Integer("order", 1, 3), Order]
    deposits: Annotated[Uint8, "payments that each seat leaves as security"]
    members: Annotated[tuple[Address, ...], AtMost(SEATS_MAX), "who may join; none: everybody"]


class Circle(Record):
    """Saving circles."""

    terms: Inline[Terms]
    state: Annotated[Uint8, State] = State.FORMING
    taken: Uint8 = 0
    round: Uint8 = 0
    next: Annotated[Time, "at which it lapses, lots are drawn, or the round ends"] = 0
    held: Sum = 0
    job: JobId = 0


class Seat(Record):
    """Seats of members."""

    member: Address
    turn: Annotated[Uint8, "in which it gets the pot, unless somebody bids"]
    deposit: InCircle
    mandate: Mandate
    seal: Seal | None
    secret: Secret | None = None
    paid: Annotated[Uint8, "the last round that was paid ahead of its end"] = 0
    bid: InCircle = 0
    pot_round: Annotated[Uint8, "0: it has not had the pot"] = 0
    pot: InCircle = 0
    owes: InCircle = 0
    due: Annotated[InCircle, "that the member's account could not take"] = 0
    taker: Annotated[Address | None, "to whom it is offered"] = None
    price: InCircle = 0


class Debt(Record):
    """What a seat has missed in a round, and whose pot was smaller for it."""

    member: Address
    creditor: Uint8
    amount: InCircle


KEY: Final = uint_key("circle", 32)
PLACE: Final = uint_key("seat", 8)
NEWEST: Final = Lookup(2, "newest", newest=True)
SEAT_OF: Final = Lookup(4, "seat_of", ("circle", "member"))
BY_DEBTOR: Final = Lookup(6, "by_debtor", ("member",))
CIRCLES: Final = Table(ID, 1, "circle", (KEY,), Circle, lookups=(NEWEST,), purses=(Purse(),))
SEATS: Final = Table(ID, 3, "seat", (KEY, PLACE), Seat, lookups=(SEAT_OF,))
DEBTS: Final = Table(ID, 5, "debt", (KEY, PLACE, uint_key("round", 8)), Debt, lookups=(BY_DEBTOR,))


@event(ID, 1)
class Changed(EventRecord):
    """A circle is in another state."""

    circle: CircleId
    state: Annotated[Uint8, State]


@event(ID, 2)
class Joined(EventRecord):
    """A member has taken a seat."""

    circle: CircleId
    member: Address
    seat: Uint8
    at_risk: InCircle


@event(ID, 3)
class Missed(EventRecord):
    """A pot is smaller by a payment."""

    circle: CircleId
    member: Address
    round: Uint8


@event(ID, 4)
class PotGiven(EventRecord):
    """A round has ended."""

    circle: CircleId
    round: Uint8
    member: Address
    pot: InCircle
    share: Annotated[InCircle, "of the bid, for each other seat"]


# --- forming


@method(ID, 1, Owner("member"), gas=200)
def open_(ctx: Ctx, member: Address, terms: Inline[Terms]) -> CircleId:
    """Open a circle, which begins when its last seat is taken; returns its number."""
    ctx.need_member(member)
    asked = len([one for at, one in enumerate(terms.members) if one not in terms.members[:at]])
    require(terms.deposits <= terms.seats and not 0 < asked < terms.seats, Error.TERMS, terms.seats)
    circle, until = ctx.add(CIRCLES, Circle(terms)), ctx.time + FORMING_SECONDS
    ctx.open(terms.asset, circle)
    ctx.change(CIRCLES, circle, next=until, job=ctx.at(until, lapse, circle))
    ctx.emit(Changed(circle, State.FORMING))
    return circle


@method(ID, 2, Owner("member"), gas=500)
def join(
    ctx: Ctx,
    member: Address,
    circle: CircleId,
    mandate: ByMandate,
    seal: Annotated[Seal | None, "only where lots are drawn"],
) -> Uint8:
    """Take the first free seat and pay the deposit; returns the seat."""
    known = _need(ctx, circle, State.FORMING)
    terms, place = known.terms, _find_free(ctx, circle)
    require((seal is not None) == (terms.order == Order.LOT), Error.SEAL)
    ctx.emit(Joined(circle, member, place, _compute_risk(terms, place)))
    grant, deposit = _admit(ctx, circle, known, member, mandate), terms.deposits * terms.payment
    ctx.collect(member, terms.asset, deposit, circle, Why.DEPOSIT)
    ctx.save(SEATS, (circle, place), Seat(member, place, deposit, grant, seal))
    known = ctx.change(CIRCLES, circle, taken=known.taken + 1, held=known.held + deposit)
    if known.taken == terms.seats:
        ctx.cancel(known.job)
        if terms.order == Order.LOT:
            until = ctx.time + DRAWING_SECONDS
            _enter(ctx, circle, State.DRAWING, until, ctx.at(until, draw, circle))
        else:
            _begin(ctx, circle, terms)
    return place


def _admit(ctx: Ctx, circle: int, known: Circle, member: Address, mandate: bool) -> int:
    """Check that somebody may take a seat; returns his mandate for the rounds that are left, or 0."""
    terms = known.terms
    ctx.need_member(member)
    require(not ctx.found(SEATS, SEAT_OF, circle, member), Error.SEATED)
    require(not terms.members or member in terms.members, Error.NOT_ASKED)
    require(not ctx.found(DEBTS, BY_DEBTOR, member, limit=1), Error.OWES)
    most = terms.payment * (terms.seats - max(known.round - 1, 0))
    return ctx.mandate(member, terms.asset, terms.payment, most, 0, pay.id) if mandate else 0


def _compute_risk(terms: Terms, place: int) -> int:
    """Compute the most that a seat can lose: deposits fill the first pots, and later pots repay the next."""
    turn = place if terms.order == Order.SEAT else terms.seats
    if turn <= terms.deposits:
        return 0
    return terms.payment * (turn - 1 if turn == terms.deposits + 1 else terms.seats - 1)


def _find_free(ctx: QueryCtx, circle: int) -> int:
    taken = [place for (_, place), _ in ctx.list(SEATS, circle)]
    return min([place for place in range(1, SEATS_MAX + 2) if place not in taken])


@method(ID, 3, Owner("member"), gas=200, pause=0)
def leave(ctx: Ctx, member: Address, circle: CircleId) -> InCircle:
    """Give up your seat before the circle is full; returns the deposit, which is refunded."""
    known = _need(ctx, circle, State.FORMING)
    place, seat = _seat(ctx, circle, member)
    ctx.pay(member, known.terms.asset, seat.deposit, circle, Why.PAID_OUT)
    ctx.end_mandate(seat.mandate)
    ctx.delete(SEATS, circle, place)
    ctx.change(CIRCLES, circle, taken=known.taken - 1, held=known.held - seat.deposit)
    return seat.deposit


@method(ID, 4, CHAIN, gas=500, pause=0)
def lapse(ctx: Ctx, circle: CircleId) -> Uint8:
    """Refund the deposits if a circle is not full after 90 days; returns how many seats were taken."""
    known = _need(ctx, circle, State.FORMING)
    _close(ctx, circle, State.LAPSED)
    return known.taken


@method(ID, 5, Owner("member"), gas=500, pause=0)
def reveal(ctx: Ctx, member: Address, circle: CircleId, secret: Secret) -> bool:
    """Reveal your secret, which is used to draw lots; returns whether it was the last one."""
    known = _need(ctx, circle, State.DRAWING)
    place, seat = _seat(ctx, circle, member)
    require(seat.seal == ctx.digest(member, secret), Error.SECRET)
    ctx.change(SEATS, circle, place, secret=secret)
    is_last = all(one.secret is not None for _, one in ctx.list(SEATS, circle))
    if is_last:
        ctx.cancel(known.job)
        draw(ctx, circle)
    return is_last


@method(ID, 6, CHAIN, gas=1_000, pause=0)
def draw(ctx: Ctx, circle: CircleId) -> Address:
    """Draw the order from the secrets; members who did not reveal come last. Returns who is first."""
    known, seats = _need(ctx, circle, State.DRAWING), ctx.list(SEATS, circle)
    drum = ctx.digest(circle, tuple([seat.secret for _, seat in seats]))
    lots = sorted([(seat.secret is None, ctx.digest(drum, place), place) for (_, place), seat in seats])
    drawn = [ctx.change(SEATS, circle, place, turn=turn) for turn, (_, _, place) in enumerate(lots, 1)]
    _begin(ctx, circle, known.terms)
    return drawn[0].member


def _begin(ctx: Ctx, circle: int, terms: Terms) -> None:
    ends = ctx.time + terms.days * SECONDS_PER_DAY
    ctx.change(CIRCLES, circle, round=1)
    _enter(ctx, circle, State.RUNNING, ends, ctx.at(ends, end, circle))


def _enter(ctx: Ctx, circle: int, state: int, until: int, job: int) -> None:
    ctx.change(CIRCLES, circle, state=state, next=until, job=job)
    ctx.emit(Changed(circle, state))


def _need(ctx: Ctx, circle: int, state: int) -> Circle:
    known = ctx.need(CIRCLES, Error.NO_CIRCLE, circle)
    require(known.state == state, Error.NOT_NOW)
    return known


def _seat(ctx: Ctx, circle: int, member: Address) -> tuple[int, Seat]:
    found = ctx.found(SEATS, SEAT_OF, circle, member)
    require(len(found) == 1, Error.NO_SEAT)
    (_, place), seat = found[0]
    return place, seat


# --- rounds


@method(ID, 7, Owner("member"), gas=200, pause=0)
def pay(ctx: Ctx, member: Address, circle: CircleId) -> InCircle:
    """Pay for the current round; returns the payment."""
    known = _need(ctx, circle, State.RUNNING)
    place, seat = _seat(ctx, circle, member)
    require(seat.paid < known.round, Error.PAID, known.next)
    ctx.collect(member, known.terms.asset, known.terms.payment, circle, Why.PAYMENT)
    ctx.change(SEATS, circle, place, paid=known.round)
    ctx.change(CIRCLES, circle, held=known.held + known.terms.payment)
    return known.terms.payment


@method(ID, 8, Owner("member"), gas=200)
def bid(ctx: Ctx, member: Address, circle: CircleId, amount: InCircle) -> InCircle:
    """Bid part of the pot to receive it in this round; returns what you would get from a full pot."""
    terms = _need(ctx, circle, State.RUNNING).terms
    place, seat = _seat(ctx, circle, member)
    pot = terms.payment * terms.seats
    most = pot * BID_MAX_BP // WHOLE_BP
    require(terms.order == Order.BID and seat.pot_round == 0, Error.NO_BIDDING)
    require(amount <= most, Error.BID, most, amount, asset=terms.asset)
    ctx.change(SEATS, circle, place, bid=amount)
    return pot - amount + amount % (terms.seats - 1)


@method(ID, 9, CHAIN, gas=2_000, pause=0)
def end(ctx: Ctx, circle: CircleId) -> InCircle:
    """End a round: collect missing payments and pay out the pot; returns what its recipient gets."""
    known, seats = _need(ctx, circle, State.RUNNING), ctx.list(SEATS, circle)
    terms = known.terms
    _, _, winner = min([(-seat.bid, seat.turn, place) for (_, place), seat in seats if seat.pot_round == 0])
    pot = sum([_take_payment(ctx, circle, known, place, seat, winner) for (_, place), seat in seats])
    pot = _repay(ctx, circle, winner, pot)
    share = min(ctx.need(SEATS, Error.NO_SEAT, circle, winner).bid, pot) // (terms.seats - 1)
    pot -= share * (terms.seats - 1)
    owner = ctx.change(SEATS, circle, winner, pot_round=known.round, pot=pot).member
    ctx.emit(PotGiven(circle, known.round, owner, pot, share))
    for (_, place), seat in ctx.list(SEATS, circle):
        ctx.save(
            SEATS, (circle, place), replace(seat, bid=0, due=seat.due + (pot if place == winner else share))
        )
    if known.round == terms.seats:
        _close(ctx, circle, State.ENDED)
    else:
        # After a stop of the chain members still have half a day to pay.
        ends = max(known.next + terms.days * SECONDS_PER_DAY, ctx.time + SECONDS_PER_DAY // 2)
        ctx.change(CIRCLES, circle, round=known.round + 1, next=ends, job=ctx.at(ends, end, circle))
        _pay_out(ctx, circle)
    return pot


def _take_payment(ctx: Ctx, circle: int, known: Circle, place: int, seat: Seat, winner: int) -> int:
    """Return what a seat brings to the pot: by hand, by mandate, from its deposit, or nothing."""
    payment = known.terms.payment
    if seat.paid == known.round:
        return payment
    if ctx.try_collect(seat.mandate, known.terms.asset, payment, circle, Why.PAYMENT):
        _hold(ctx, circle, payment)
        return payment
    if seat.deposit >= payment:
        ctx.change(SEATS, circle, place, deposit=seat.deposit - payment)
        return payment
    if place != winner:
        ctx.save(DEBTS, (circle, place, known.round), Debt(seat.member, winner, payment))
        ctx.change(SEATS, circle, place, owes=seat.owes + payment)
        ctx.emit(Missed(circle, seat.member, known.round))
    return 0


def _repay(ctx: Ctx, circle: int, place: int, money: int) -> int:
    """Pay the debts of a seat out of money in the purse, the oldest first; returns what is left of it."""
    left = money
    for key, debt in ctx.list(DEBTS, circle, place):
        part = min(debt.amount, left)
        left -= part
        creditor = ctx.need(SEATS, Error.NO_SEAT, circle, debt.creditor)
        ctx.change(SEATS, circle, debt.creditor, due=creditor.due + part)
        if part == debt.amount:
            ctx.delete(DEBTS, *key)
        else:
            ctx.save(DEBTS, key, replace(debt, amount=debt.amount - part))
    ctx.change(SEATS, circle, place, owes=ctx.need(SEATS, Error.NO_SEAT, circle, place).owes - money + left)
    return left


def _close(ctx: Ctx, circle: int, state: int) -> None:
    for key, seat in ctx.list(SEATS, circle):
        ctx.end_mandate(seat.mandate)
        ctx.save(SEATS, key, replace(seat, deposit=0, due=seat.due + seat.deposit, mandate=0))
    _enter(ctx, circle, state, 0, 0)
    _pay_out(ctx, circle)


def _pay_out(ctx: Ctx, circle: int) -> None:
    """Pay each seat what it is due; what an account cannot take stays due."""
    asset, paid = ctx.need(CIRCLES, Error.NO_CIRCLE, circle).terms.asset, 0
    for key, seat in ctx.list(SEATS, circle):
        if seat.due and ctx.try_pay(seat.member, asset, seat.due, circle, Why.PAID_OUT):
            ctx.save(SEATS, key, replace(seat, due=0))
            paid += seat.due
    _hold(ctx, circle, -paid)


def _hold(ctx: Ctx, circle: int, more: int) -> None:
    ctx.change(CIRCLES, circle, held=ctx.need(CIRCLES, Error.NO_CIRCLE, circle).held + more)


@method(ID, 10, Owner("member"), gas=500, pause=0)
def make_good(
    ctx: Ctx, member: Address, circle: CircleId, amount: Annotated[int, Money(of="circle", low=1)]
) -> InCircle:
    """Pay your arrears to the members whose pots fell short; returns what you still owe."""
    asset = ctx.need(CIRCLES, Error.NO_CIRCLE, circle).terms.asset
    place, seat = _seat(ctx, circle, member)
    require(seat.owes > 0, Error.NO_DEBT)
    require(amount <= seat.owes, Error.NOT_OWED, seat.owes, amount, asset=asset)
    ctx.collect(member, asset, amount, circle, Why.MADE_GOOD)
    _hold(ctx, circle, amount)
    _repay(ctx, circle, place, amount)
    _pay_out(ctx, circle)
    return seat.owes - amount


@method(ID, 14, Owner("member"), gas=200, pause=0)
def forgive(ctx: Ctx, member: Address, circle: CircleId, debtor: Address) -> InCircle:
    """Waive what another seat owes you, for example if it was paid in cash; returns the amount."""
    (place, seat), (_, own) = _seat(ctx, circle, debtor), _seat(ctx, circle, member)
    amount = ctx.need(DEBTS, Error.NO_DEBT, circle, place, own.pot_round).amount
    ctx.delete(DEBTS, circle, place, own.pot_round)
    ctx.change(SEATS, circle, place, owes=seat.owes - amount)
    return amount


@method(ID, 11, Signed(), gas=200, pause=0)
def claim(ctx: Ctx, circle: CircleId, member: Address) -> InCircle:
    """Pay a member what their account could not receive before; returns the amount. Open to anyone."""
    asset = ctx.need(CIRCLES, Error.NO_CIRCLE, circle).terms.asset
    place, seat = _seat(ctx, circle, member)
    require(seat.due > 0, Error.NOTHING_DUE)
    ctx.pay(member, asset, seat.due, circle, Why.PAID_OUT)
    ctx.change(SEATS, circle, place, due=0)
    _hold(ctx, circle, -seat.due)
    return seat.due


# --- handing a seat over


@method(ID, 12, Owner("member"), gas=200, pause=0)
def hand_over(
    ctx: Ctx,
    member: Address,
    circle: CircleId,
    taker: Annotated[Address, "yourself: take the offer back"],
    price: Annotated[InCircle, "that he pays you for your deposit and your payments"],
) -> Uint8:
    """Offer your seat to another member, unless you have had the pot or owe money; returns the seat."""
    _need(ctx, circle, State.RUNNING)
    place, _ = _movable_seat(ctx, circle, member)
    ctx.change(SEATS, circle, place, taker=None if taker == member else taker, price=price)
    return place


@method(ID, 13, Owner("member"), gas=300, pause=0)
def take_over(
    ctx: Ctx, member: Address, circle: CircleId, giver: Address, price: InCircle, mandate: ByMandate
) -> Uint8:
    """Take the seat that was offered to you, with its deposit and its pot; returns the seat."""
    known = _need(ctx, circle, State.RUNNING)
    terms, (place, seat) = known.terms, _movable_seat(ctx, circle, giver)
    require(seat.taker == member and seat.price == price, Error.NOT_OFFERED)
    put_in = seat.deposit + terms.payment * max(known.round - 1, seat.paid)
    ctx.emit(Joined(circle, member, place, _compute_risk(terms, place) + max(price - put_in, 0)))
    grant = _admit(ctx, circle, known, member, mandate)
    ctx.collect(member, terms.asset, price, circle, Why.SEAT)
    ctx.pay(giver, terms.asset, price + seat.due, circle, Why.SEAT)
    _hold(ctx, circle, -seat.due)
    ctx.end_mandate(seat.mandate)
    ctx.change(SEATS, circle, place, member=member, mandate=grant, bid=0, due=0, taker=None, price=0)
    return place


def _movable_seat(ctx: Ctx, circle: int, member: Address) -> tuple[int, Seat]:
    place, seat = _seat(ctx, circle, member)
    require(seat.pot_round == 0 and seat.owes == 0, Error.BOUND)
    return place, seat


# --- queries


class CircleAnswer(Record):
    """A circle with its number."""

    circle: CircleId
    record: Inline[Circle]
    at_risk: Annotated[Sum, "the most that the next free seat can lose"]


class SeatAnswer(Record):
    """A seat with its number."""

    seat: Uint8
    circle: CircleId
    record: Inline[Seat]


def _answer(ctx: QueryCtx, circle: int, known: Circle) -> CircleAnswer:
    is_forming = known.state == State.FORMING
    return CircleAnswer(
        circle, known, _compute_risk(known.terms, _find_free(ctx, circle)) if is_forming else 0
    )


@query(ID, reads=MEMBERS)
def query_circle(ctx: QueryCtx, circle: CircleId) -> CircleAnswer | None:
    """Return a circle."""
    known = ctx.get(CIRCLES, circle)
    return None if known is None else _answer(ctx, circle, known)


@query(ID, reads=MEMBERS, pages=PAGE)
def query_circles(ctx: QueryCtx, after: After[CircleId]) -> Page[CircleAnswer]:
    """List the circles, newest first."""
    return tuple(
        [_answer(ctx, circle, known) for (circle,), known in ctx.found(CIRCLES, NEWEST, after=after)]
    )


@query(ID, reads=OWN("member"))
def query_seat(ctx: QueryCtx, circle: CircleId, member: Address) -> SeatAnswer | None:
    """Return a member's seat in a circle."""
    found = [
        SeatAnswer(place, circle, seat) for (_, place), seat in ctx.found(SEATS, SEAT_OF, circle, member)
    ]
    return found[0] if found else None


@query(ID, reads=OWN("member"))
def query_seats(ctx: QueryCtx, circle: CircleId, member: Address) -> Page[SeatAnswer]:
    """List all the seats in a circle, for a member who holds one of them."""
    seats = ctx.list(SEATS, circle) if ctx.found(SEATS, SEAT_OF, circle, member) else ()
    return tuple([SeatAnswer(place, circle, seat) for (_, place), seat in seats])


ACTIONS: Final = (
    (State.FORMING, (join, leave)),
    (State.DRAWING, (reveal,)),
    (State.RUNNING, (pay, bid, make_good, claim, hand_over, take_over)),
    (State.ENDED, (make_good, forgive, claim)),
    (State.LAPSED, (claim,)),
)
FORMING: Final = (open_, join, leave, lapse, reveal, draw)

MODULE: Final = module(
    ID,
    "circles",
    1,
    WORDS,
    tables=(CIRCLES, SEATS, DEBTS),
    methods=(*FORMING, pay, bid, end, make_good, forgive, claim, hand_over, take_over),
    queries=(query_circle, query_circles, query_seat, query_seats),
    events=(Changed, Joined, Missed, PotGiven),
    errors=Error,
    movements=Why,
    objects=(Object("circle", query_circle, query_circles, query_seat, ACTIONS),),
    unsettled=((DEBTS, BY_DEBTOR),),
)
