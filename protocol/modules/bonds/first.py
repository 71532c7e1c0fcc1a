"""Bonds, version 1: an organisation, or the co-op, borrows from many members and pays them coupons.

Members ask for whole units and pay for them at once. Each payment of the issuer is a round: as its day begins
the chain writes what each holder is due, then collects all that is owed or nothing, then pays it out. The
record day of a coupon is the last day of its period. One job at a time carries a bond from step to step.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.bonds.words import WORDS, Error, Why

from protocol.plugin.v2 import (  # isort: skip
    BOARD, CHAIN, MEMBERS, OWN, PPM, SECONDS_PER_DAY, VOTE, Address, After, AssetId, AtMost, Choice,
    ContractId, Ctx, Day, EventRecord, Hash, Inline, Integer, JobId, Lookup, Mandate, MemberKind, Money,
    Number, Object, Owner, Page, Purse, QueryCtx, Rate, Record, Role, Rounding, Signed, Table, Time, Title,
    Uint8, Uint16, Uint32, add_months, address_key, event, method, module, mul_div, query, replace, require,
    split, uint_key,
)  # fmt: skip

ID: Final = ContractId(1_042)
HOLDERS_MAX: Final = 1_000
OF_AN_ISSUER_MAX: Final = 20
ASKED_MAX: Final = 10**6
TOTAL_MAX: Final = 10**16
"""Minor units of one issue, so that 30 years of interest are still an amount."""
YEARS_MAX: Final = 30
CLOSES_DAYS_MAX: Final = 366
PAID_A_RUN: Final = 200
RETRY_DAYS: Final = 30
"""For so long a missed payment is tried by the mandate each day; later with each coupon."""
ROUNDS: Final = 12 * YEARS_MAX + 3
PAGE: Final = 50
OFFERS_SHOWN: Final = 10

BondId: TypeAlias = Annotated[int, Number("bond")]
Sum: TypeAlias = Annotated[int, Money(of="asset")]
InBond: TypeAlias = Annotated[int, Money(of="bond")]
Price: TypeAlias = Annotated[int, Money(of="bond", low=1, high=10**12), "of one unit"]
Units: TypeAlias = Annotated[int, Integer("units", 0, 10**9)]
SomeUnits: TypeAlias = Annotated[int, Integer("units", 1, ASKED_MAX)]


class State(Choice):
    """How far a bond has come."""

    PROPOSED: Final = 1
    OPEN: Final = 2
    ISSUED: Final = 3
    LATE: Final = 4
    REPAID: Final = 5
    FAILED: Final = 6


class Reason(Choice):
    """Why something is due."""

    BACK: Final = 1
    PROCEEDS: Final = 2
    COUPON: Final = 3
    PRINCIPAL: Final = 4


class Terms(Record):
    """What is fixed when a bond opens."""

    title: Title
    asset: AssetId
    nominal: Annotated[int, Money(of="asset", low=1), "of one unit"]
    least: Annotated[SomeUnits, "below which nothing is issued"]
    most: SomeUnits
    rate: Rate
    months: Annotated[int, Integer("months", 1, 12), "between coupons"]
    closes: Annotated[Time, "until when members ask for units"]
    matures: Day
    document: Annotated[Hash, "that the law asks of an issue"]


class Bond(Record):
    """Bonds."""

    issuer: Annotated[Address, "of the co-op's own bond: the module"]
    terms: Inline[Terms]
    state: Annotated[Uint8, State]
    by_coop: bool = False
    next: Annotated[Time, "of the issue, the next record day, or the end"] = 0
    units: Annotated[Units, "asked for, then issued and not redeemed"] = 0
    holders: Uint16 = 0
    places: Annotated[Uint32, "holders who ever came"] = 0
    issued: Day = 0
    paid_until: Annotated[Day, "first day for which no coupon is written"] = 0
    rounds: Annotated[Uint16, "coupons, and the end, that are written"] = 0
    funded: Annotated[Uint16, "rounds that the issuer has paid"] = 0
    owed: Annotated[Sum, "for the other rounds"] = 0
    late_since: Day = 0
    held: Sum = 0
    ahead: Annotated[Sum, "that the issuer has paid in for his next payment"] = 0
    allowed: Annotated[Sum, "interest that the vote still covers"] = 0
    mandate: Mandate = 0
    job: JobId = 0


class Holding(Record):
    """Units that members have asked for, or hold."""

    units: SomeUnits
    place: Annotated[Uint32, "in the order in which holders came"]


class Due(Record):
    """What somebody is due from a round; round 0 is the issue."""

    amount: InBond
    reason: Annotated[Uint8, Reason]


class DueKey(Record):
    """Names a due of a bond."""

    round: Uint16
    member: Address


class Offer(Record):
    """Units that their holder would sell."""

    units: Units
    price: Price


KEY: Final = uint_key("bond", 32)
MEMBER: Final = address_key("member")
NEWEST: Final = Lookup(2, "newest", newest=True)
BY_ISSUER: Final = Lookup(3, "by_issuer", ("issuer",), where=lambda bond: bond.state < State.REPAID)
CHEAPEST: Final = Lookup(5, "cheapest", ("bond", "price"))
DUE_TO: Final = Lookup(7, "due_to", ("member", "bond"))
BONDS: Final = Table(ID, 1, "bond", (KEY,), Bond, lookups=(NEWEST, BY_ISSUER), purses=(Purse(),))
HOLDINGS: Final = Table(ID, 4, "holding", (KEY, MEMBER), Holding)
DUES: Final = Table(ID, 6, "due", (KEY, uint_key("round", 16), MEMBER), Due, lookups=(DUE_TO,))
OFFERS: Final = Table(ID, 8, "offer", (KEY, MEMBER), Offer, lookups=(CHEAPEST,))


@event(ID, 1)
class Changed(EventRecord):
    """A bond is in another state."""

    bond: BondId
    state: Annotated[Uint8, State]


@event(ID, 2)
class Paid(EventRecord):
    """Somebody has got what he was due."""

    bond: BondId
    member: Address
    due: Inline[Due]


@event(ID, 3)
class Moved(EventRecord):
    """Units have another holder."""

    bond: BondId
    member: Address
    to: Address
    units: SomeUnits


# --- the issue


@method(ID, 1, Owner("issuer"), gas=300)
def open_(ctx: Ctx, issuer: Address, terms: Inline[Terms], mandate: bool) -> BondId:
    """Propose your organisation's bond to the board; with a mandate, payments are collected for you."""
    ctx.need_member(issuer)
    standing = ctx.standing(issuer)
    require(standing is not None and standing.kind == MemberKind.ORGANISATION, Error.ISSUER)
    bond = _open(ctx, Bond(issuer, terms, State.PROPOSED))
    if mandate:
        most = terms.nominal * terms.most + _bound_interest(ctx, terms)
        ctx.change(BONDS, bond, mandate=ctx.mandate(issuer, terms.asset, most, most, 0, fund.id))
    return bond


@method(ID, 2, VOTE, gas=300)
def open_for_coop(ctx: Ctx, terms: Inline[Terms]) -> BondId:
    """Issue a bond for the co-op; its coupons are an expense of the year they fall in."""
    bond = _open(ctx, Bond(ctx.address, terms, State.OPEN, by_coop=True))
    allowed = _bound_interest(ctx, terms)
    ctx.allow_interest(terms.asset, allowed)
    ctx.change(BONDS, bond, allowed=allowed)
    return bond


def _open(ctx: Ctx, new: Bond) -> int:
    terms, others = new.terms, ctx.found(BONDS, BY_ISSUER, new.issuer)
    require(all(one.state != State.LATE for _, one in others), Error.ISSUER_LATE)
    require(len(others) < OF_AN_ISSUER_MAX, Error.BONDS, OF_AN_ISSUER_MAX)
    require(any(terms.document), Error.DOCUMENT)
    is_sound = terms.least <= terms.most and terms.nominal * terms.most <= TOTAL_MAX
    require(is_sound, Error.SIZE, TOTAL_MAX, asset=terms.asset)
    is_in_order = ctx.time < terms.closes <= ctx.midnight(terms.matures) - 2 * SECONDS_PER_DAY
    is_near = terms.closes <= ctx.time + CLOSES_DAYS_MAX * SECONDS_PER_DAY
    require(is_in_order and is_near and terms.matures <= add_months(ctx.day, 12 * YEARS_MAX), Error.DATES)
    bond = ctx.add(BONDS, new)
    ctx.open(terms.asset, bond)
    ctx.change(BONDS, bond, next=terms.closes, job=ctx.at(terms.closes, issue, bond))
    ctx.emit(Changed(bond, new.state))
    return bond


def _interest(terms: Terms, units: int, days: int) -> int:
    return mul_div(terms.nominal * units, terms.rate * days, PPM * 365, Rounding.HALF_EVEN)


def _bound_interest(ctx: Ctx, terms: Terms) -> int:
    """Return what all coupons are at most, each rounded up."""
    days = terms.matures - ctx.day
    return _interest(terms, terms.most, days) + days // 28 + 2


@method(ID, 3, Role(BOARD), VOTE, gas=100)
def approve(ctx: Ctx, bond: BondId) -> bool:
    """Approve a bond that an organisation has proposed, so that members can subscribe to it."""
    known = _need(ctx, bond, State.PROPOSED)
    require(ctx.actor != known.issuer, Error.OWN_BOND)
    ctx.save(BONDS, bond, _turn(ctx, bond, known, State.OPEN))
    return True


@method(ID, 4, Owner("member"), gas=200)
def ask(ctx: Ctx, member: Address, bond: BondId, units: SomeUnits) -> bool:
    """Subscribe and pay for units; payment for units that are not allotted is refunded."""
    ctx.need_member(member)
    known = _need(ctx, bond, State.OPEN)
    require(ctx.time < known.terms.closes, Error.STATE)
    require(member != known.issuer, Error.OWN_BOND)
    mine = _units(ctx, bond, member) + units
    require(mine <= ASKED_MAX, Error.UNITS, ASKED_MAX, mine)
    cost = units * known.terms.nominal
    ctx.collect(member, known.terms.asset, cost, bond, Why.ASKED)
    known = _hold(ctx, bond, known, member, mine)
    ctx.save(BONDS, bond, replace(known, units=known.units + units, held=known.held + cost))
    return True


@method(ID, 5, CHAIN, gas=20_000, pause=0)
def issue(ctx: Ctx, bond: BondId) -> Units:
    """Allot whole units, pay the issuer and refund the rest; returns the units, or 0 if it fails."""
    known = ctx.need(BONDS, Error.NO_BOND, bond)
    terms, asked = known.terms, _list_holders(ctx, bond)
    units = min(known.units, terms.most) if known.units >= terms.least else 0
    allotted = split(units, tuple([one.units for _, one in asked])) if asked else ()
    for (member, one), mine in zip(asked, allotted, strict=True):
        if mine < one.units:
            known = _hold(ctx, bond, known, member, mine)
            ctx.save(DUES, (bond, 0, member), Due((one.units - mine) * terms.nominal, Reason.BACK))
    proceeds = units * terms.nominal
    if known.by_coop:
        ctx.to_coop(terms.asset, proceeds, bond, Why.PROCEEDS)
        known = replace(known, held=known.held - proceeds)
    elif proceeds:
        ctx.save(DUES, (bond, 0, known.issuer), Due(proceeds, Reason.PROCEEDS))
    known = replace(known, units=units, issued=ctx.day, paid_until=ctx.day)
    _pay_out(ctx, bond, _turn(ctx, bond, known, State.ISSUED if units else State.FAILED), None)
    return units


# --- coupons and the end


@method(ID, 6, CHAIN, gas=20_000, pause=0)
def coupon(ctx: Ctx, bond: BondId) -> InBond:
    """Record and collect each holder's coupon for the period ending today; returns the total."""
    known = ctx.need(BONDS, Error.NO_BOND, bond)
    total, holders = _next_coupon(known), _list_holders(ctx, bond)
    shares = split(total, tuple([one.units for _, one in holders]))
    _write_round(ctx, bond, replace(known, paid_until=_period_end(known)), holders, shares, Reason.COUPON)
    return total


@method(ID, 7, CHAIN, gas=20_000, pause=0)
def redeem(ctx: Ctx, bond: BondId) -> InBond:
    """Record and collect the principal due to each holder for their units; returns the total."""
    known = ctx.need(BONDS, Error.NO_BOND, bond)
    holders = _list_holders(ctx, bond)
    for member, _ in holders:
        known = _hold(ctx, bond, known, member, 0)
    shares = tuple([one.units * known.terms.nominal for _, one in holders])
    _write_round(ctx, bond, replace(known, units=0), holders, shares, Reason.PRINCIPAL)
    return sum(shares)


def _write_round(
    ctx: Ctx,
    bond: int,
    known: Bond,
    holders: list[tuple[Address, Holding]],
    shares: tuple[int, ...],
    why: int,
) -> None:
    known = replace(known, rounds=known.rounds + 1, owed=known.owed + sum(shares))
    for (member, _), share in zip(holders, shares, strict=True):
        if share:
            ctx.save(DUES, (bond, known.rounds, member), Due(share, why))
    if known.by_coop:
        principal, interest = (sum(shares), 0) if why == Reason.PRINCIPAL else (0, sum(shares))
        ctx.from_coop(known.terms.asset, principal, interest, bond, Why.FUNDED)
        known = _note_funded(ctx, bond, replace(known, allowed=known.allowed - interest))
    else:
        known = _collect(ctx, bond, known)
    _pay_out(ctx, bond, known, None)


def _collect(ctx: Ctx, bond: int, known: Bond) -> Bond:
    """Take all that is owed from what was paid ahead, or by the mandate, or note that the issuer is late."""
    if known.owed <= known.ahead:
        rest = replace(known, held=known.held - known.owed, ahead=known.ahead - known.owed)
        return _note_funded(ctx, bond, rest)
    if ctx.try_collect(known.mandate, known.terms.asset, known.owed, bond, Why.FUNDED):
        return _note_funded(ctx, bond, known)
    return _turn(ctx, bond, replace(known, late_since=known.late_since or ctx.day), State.LATE)


def _note_funded(ctx: Ctx, bond: int, known: Bond) -> Bond:
    funded = replace(known, held=known.held + known.owed, owed=0, funded=known.rounds, late_since=0)
    return _turn(ctx, bond, funded, State.ISSUED if known.units else State.REPAID)


@method(ID, 8, Owner("payer"), gas=300, pause=0)
def fund(ctx: Ctx, payer: Address, bond: BondId) -> InBond:
    """Pay all of an issuer's arrears or, as the issuer, prepay the next payment; returns the amount."""
    known = _need(ctx, bond, State.ISSUED, State.LATE)
    amount = known.owed or _next_payment(known) - known.ahead
    require(known.owed > 0 or (amount > 0 and payer == known.issuer), Error.NOT_OWED)
    ctx.collect(payer, known.terms.asset, amount, bond, Why.FUNDED)
    if known.owed:
        ctx.cancel(known.job)
        ctx.save(BONDS, bond, replace(_note_funded(ctx, bond, known), job=ctx.at(ctx.time, pay, bond, None)))
    else:
        ctx.change(BONDS, bond, held=known.held + amount, ahead=known.ahead + amount)
    return amount


@method(ID, 9, CHAIN, gas=2_000, pause=0)
def pay(ctx: Ctx, bond: BondId, after: DueKey | None) -> Uint16:
    """Retry an overdue issuer's mandate and make the next 200 payments; returns how many succeeded."""
    known = ctx.need(BONDS, Error.NO_BOND, bond)
    is_retry = known.state == State.LATE and after is None
    return _pay_out(ctx, bond, _collect(ctx, bond, known) if is_retry else known, after)


def _pay_out(ctx: Ctx, bond: int, known: Bond, after: DueKey | None) -> int:
    """Pay a page of what is funded, schedule the next step and save the bond; returns how many were paid."""
    start = None if after is None else (after.round, after.member)
    page = [
        one for one in ctx.list(DUES, bond, after=start, limit=PAID_A_RUN + 1) if one[0][1] <= known.funded
    ]
    count = 0
    for (_, number, member), due in page[:PAID_A_RUN]:
        if ctx.try_pay(member, known.terms.asset, due.amount, bond, _movement(due)):
            known, count = _note_paid(ctx, bond, known, DueKey(number, member), due), count + 1
    step = ctx.midnight(_step_day(known)) if known.units else 0
    tomorrow = ctx.midnight(ctx.day + 1)
    is_retried = known.state == State.LATE and known.mandate > 0 and ctx.day < known.late_since + RETRY_DAYS
    job = 0
    if len(page) > PAID_A_RUN:
        _, number, member = page[PAID_A_RUN - 1][0]
        job = ctx.at(ctx.time, pay, bond, DueKey(number, member))
    elif is_retried and (not step or tomorrow < step):
        job = ctx.at(tomorrow, pay, bond, None)
    elif step and known.paid_until == known.terms.matures:
        job = ctx.at(step, redeem, bond)
    elif step:
        job = ctx.at(step, coupon, bond)
    ctx.save(BONDS, bond, replace(known, next=step, job=job))
    return count


@method(ID, 10, Signed(), gas=200, pause=0)
def claim(ctx: Ctx, bond: BondId, member: Address) -> InBond:
    """Pay a holder what their account could not receive before; returns the total. Open to anyone."""
    known = before = ctx.need(BONDS, Error.NO_BOND, bond)
    dues = [one for one in ctx.found(DUES, DUE_TO, member, bond, limit=PAGE) if one[0][1] <= known.funded]
    require(len(dues) > 0, Error.NOTHING_DUE)
    for (_, number, _), due in dues:
        ctx.pay(member, known.terms.asset, due.amount, bond, _movement(due))
        known = _note_paid(ctx, bond, known, DueKey(number, member), due)
    return before.held - ctx.save(BONDS, bond, known).held


def _note_paid(ctx: Ctx, bond: int, known: Bond, key: DueKey, due: Due) -> Bond:
    ctx.delete(DUES, bond, key.round, key.member)
    ctx.emit(Paid(bond, key.member, due))
    return replace(known, held=known.held - due.amount)


def _movement(due: Due) -> Why:
    return (Why.BACK, Why.PROCEEDS, Why.COUPON, Why.PRINCIPAL)[due.reason - Reason.BACK]


def _next_coupon(known: Bond) -> int:
    return _interest(known.terms, known.units, max(_period_end(known) - known.paid_until, 0))


def _next_payment(known: Bond) -> int:
    """Return the next coupon; with the last one, the principal too."""
    is_last = _period_end(known) == known.terms.matures
    return _next_coupon(known) + (known.units * known.terms.nominal if is_last else 0) if known.issued else 0


def _period_end(known: Bond) -> int:
    return min(add_months(known.issued, known.terms.months * (known.rounds + 1)), known.terms.matures)


def _step_day(known: Bond) -> int:
    """Return the next record day, or the day of the end."""
    return known.terms.matures if known.paid_until == known.terms.matures else _period_end(known) - 1


def _turn(ctx: Ctx, bond: int, known: Bond, state: int) -> Bond:
    if state != known.state:
        ctx.emit(Changed(bond, state))
    if state in (State.REPAID, State.FAILED):
        ctx.end_mandate(known.mandate)
        if known.by_coop:
            ctx.allow_interest(known.terms.asset, -known.allowed)
        known = replace(known, mandate=0, allowed=0)
    return replace(known, state=state)


# --- units


@method(ID, 11, Owner("member"), gas=200)
def send(ctx: Ctx, member: Address, bond: BondId, to: Address, units: SomeUnits) -> Units:
    """Transfer units to another member; returns how many you still hold."""
    _move(ctx, bond, member, to, units)
    return _units(ctx, bond, member)


@method(ID, 12, Owner("member"), gas=100, pause=0)
def offer(ctx: Ctx, member: Address, bond: BondId, units: Units, price: Price) -> bool:
    """Offer units at a price, replacing your earlier offer; offering 0 units withdraws it."""
    _need(ctx, bond, State.ISSUED, State.LATE)
    require(units <= _units(ctx, bond, member), Error.UNITS, _units(ctx, bond, member), units)
    _offer(ctx, bond, member, Offer(units, price))
    return True


@method(ID, 13, Owner("member"), gas=300)
def buy(ctx: Ctx, member: Address, bond: BondId, seller: Address, units: SomeUnits, price: Price) -> InBond:
    """Buy units that are on offer; returns their cost."""
    known, offered = _need(ctx, bond), ctx.need(OFFERS, Error.NO_OFFER, bond, seller)
    require(price == offered.price, Error.PRICE, offered.price, price, asset=known.terms.asset)
    require(units <= offered.units, Error.UNITS, offered.units, units)
    _offer(ctx, bond, seller, Offer(offered.units - units, price))
    _move(ctx, bond, seller, member, units)
    ctx.collect(member, known.terms.asset, units * price, bond, Why.TRADE)
    ctx.pay(seller, known.terms.asset, units * price, bond, Why.TRADE)
    return units * price


def _move(ctx: Ctx, bond: int, giver: Address, taker: Address, units: int) -> None:
    known, has = _need(ctx, bond, State.ISSUED, State.LATE), _units(ctx, bond, giver)
    require(ctx.time < known.next, Error.RECORD_DAY)
    require(taker != giver and ctx.is_member(taker), Error.TAKER)
    require(units <= has, Error.UNITS, has, units)
    known = _hold(ctx, bond, known, giver, has - units)
    ctx.save(BONDS, bond, _hold(ctx, bond, known, taker, _units(ctx, bond, taker) + units))
    ctx.emit(Moved(bond, giver, taker, units))


def _hold(ctx: Ctx, bond: int, known: Bond, member: Address, units: int) -> Bond:
    """Let a member hold so many units, and offer no more than that; returns the bond with its new counts."""
    before, offered = ctx.get(HOLDINGS, bond, member), ctx.get(OFFERS, bond, member)
    if offered is not None and offered.units > units:
        _offer(ctx, bond, member, Offer(units, offered.price))
    if not units:
        ctx.delete(HOLDINGS, bond, member)
        return replace(known, holders=known.holders - 1)
    if before is None:
        require(known.holders < HOLDERS_MAX, Error.HOLDERS, HOLDERS_MAX)
        known = replace(known, holders=known.holders + 1, places=known.places + 1)
    ctx.save(HOLDINGS, (bond, member), Holding(units, known.places if before is None else before.place))
    return known


def _offer(ctx: Ctx, bond: int, member: Address, offered: Offer) -> None:
    if offered.units:
        ctx.save(OFFERS, (bond, member), offered)
    else:
        ctx.delete(OFFERS, bond, member)


def _need(ctx: Ctx, bond: int, *states: int) -> Bond:
    known = ctx.need(BONDS, Error.NO_BOND, bond)
    require(not states or known.state in states, Error.STATE)
    return known


def _units(ctx: QueryCtx, bond: int, member: Address) -> int:
    found = ctx.get(HOLDINGS, bond, member)
    return 0 if found is None else found.units


def _list_holders(ctx: Ctx, bond: int) -> list[tuple[Address, Holding]]:
    """List who holds units, in the order in which they came."""
    found = [(member, one) for (_, member), one in ctx.list(HOLDINGS, bond, limit=HOLDERS_MAX)]
    return sorted(found, key=lambda holder: holder[1].place)


# --- queries


class OfferAnswer(Record):
    """An offer with its seller."""

    seller: Address
    record: Inline[Offer]


class BondAnswer(Record):
    """A bond with its number."""

    bond: BondId
    record: Inline[Bond]
    issuer_owes: Annotated[Sum, "in all his bonds in this currency, without coupons to come"]
    free_reserves: Annotated[Sum, "of the co-op, when it is the issuer"]
    next_payment: Sum
    offers: Annotated[tuple[OfferAnswer, ...], AtMost(OFFERS_SHOWN), "the cheapest ones"]


class HoldingAnswer(Record):
    """What a member has in a bond."""

    bond: BondId
    units: Units
    due: Annotated[InBond, "and not paid"]
    offer: Offer | None


def _answer(ctx: QueryCtx, bond: int, known: Bond) -> BondAnswer:
    others = [one for _, one in ctx.found(BONDS, BY_ISSUER, known.issuer, limit=OF_AN_ISSUER_MAX)]
    running = [one for one in others if one.issued and one.terms.asset == known.terms.asset]
    owes = sum([one.units * one.terms.nominal + one.owed for one in running])
    reserves = ctx.free_reserves(known.terms.asset) if known.by_coop else 0
    offers = [OfferAnswer(key[1], one) for key, one in ctx.found(OFFERS, CHEAPEST, bond, limit=OFFERS_SHOWN)]
    return BondAnswer(bond, known, owes, reserves, _next_payment(known), tuple(offers))


@query(ID, reads=MEMBERS)
def query_bond(ctx: QueryCtx, bond: BondId) -> BondAnswer | None:
    """Return a bond, with what its issuer owes across all its bonds, and the cheapest offers."""
    known = ctx.get(BONDS, bond)
    return None if known is None else _answer(ctx, bond, known)


@query(ID, reads=MEMBERS, pages=PAGE)
def query_bonds(ctx: QueryCtx, after: After[BondId]) -> Page[BondAnswer]:
    """List the bonds, newest first."""
    return tuple([_answer(ctx, bond, known) for (bond,), known in ctx.found(BONDS, NEWEST, after=after)])


@query(ID, reads=OWN("member"))
def query_holding(ctx: QueryCtx, bond: BondId, member: Address) -> HoldingAnswer | None:
    """Return a member's units in a bond, and any unpaid amount due to the member."""
    due = sum([one.amount for _, one in ctx.found(DUES, DUE_TO, member, bond, limit=ROUNDS)])
    units = _units(ctx, bond, member)
    return HoldingAnswer(bond, units, due, ctx.get(OFFERS, bond, member)) if units or due else None


ACTIONS: Final = (
    (State.PROPOSED, (approve,)),
    (State.OPEN, (ask,)),
    (State.ISSUED, (buy, offer, send, claim, fund)),
    (State.LATE, (fund, buy, offer, send, claim)),
    (State.REPAID, (claim,)),
    (State.FAILED, (claim,)),
)
HIDDEN: Final = ("places", "paid_until", "rounds", "funded", "allowed")

MODULE: Final = module(
    ID,
    "bonds",
    1,
    WORDS,
    tables=(BONDS, HOLDINGS, DUES, OFFERS),
    methods=(open_, open_for_coop, approve, ask, issue, coupon, redeem, fund, pay, claim, send, offer, buy),
    queries=(query_bond, query_bonds, query_holding),
    events=(Changed, Paid, Moved),
    errors=Error,
    movements=Why,
    objects=(Object("bond", query_bond, query_bonds, query_holding, ACTIONS, hidden=HIDDEN),),
    unsettled=((BONDS, BY_ISSUER),),
)
