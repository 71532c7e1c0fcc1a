"""Invoices, version 1: a seller has most of an invoice now, and its funder is paid when the buyer pays.

The buyer accepts the invoice first and pays it here. Another member, or a fund of the co-op, advances a part
of it less a discount. Each late day costs the seller what a day of the discount did. When the buyer has not
paid 45 days after the day, the funder's claim is taken from the seller, and what is missing is his debt.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.invoices.words import WORDS, Error, Why
from protocol.plugin.v2 import (
    CHAIN,
    MEMBERS,
    OWN,
    PPM,
    PUBLIC,
    VOTE,
    WHOLE_BP,
    Address,
    After,
    AssetId,
    Choice,
    ContractId,
    Ctx,
    Day,
    EventRecord,
    FundId,
    Hash,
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
    Parameter,
    Purse,
    QueryCtx,
    Rate,
    Record,
    Rounding,
    Signed,
    Table,
    Text,
    Time,
    Uint8,
    Uint32,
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

ID: Final = ContractId(1_043)
RECOURSE_DAYS: Final = 45
DUE_DAYS_MAX: Final = 365
PAGE: Final = 50
BUYER_MOST: Final = Parameter(
    1, "buyer_most", "minor units", 1, 10**15, 10**8, "Most that is advanced on the invoices to one buyer."
)
COUNTED: Final = (
    "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"
    "0123456789abcdefghijklmnopqrstuvwxyz"
    "０１２３４５６７８９ＡＢＣＤＥＦＧＨＩＪＫＬＭＮＯＰＱＲＳＴＵＶＷＸＹＺ"
    "０１２３４５６７８９ａｂｃｄｅｆｇｈｉｊｋｌｍｎｏｐｑｒｓｔｕｖｗｘｙｚ"
)
"""What counts in the number of an invoice: four ways to write the same 36 signs."""

InvoiceId: TypeAlias = Annotated[int, Number("invoice")]
InvoiceNumber: TypeAlias = Annotated[str, Text("title", 64), "as the seller has written it"]
Sum: TypeAlias = Annotated[int, Money(of="asset")]
InInvoice: TypeAlias = Annotated[int, Money(of="invoice")]


class State(Choice):
    """How far an invoice has come."""

    REGISTERED: Final = 1
    ACCEPTED: Final = 2
    OFFERED: Final = 3
    FINANCED: Final = 4
    DEBT: Final = 5
    TAKEN_BACK: Final = 6
    PAID: Final = 7


class Bill(Record):
    """What the paper says."""

    buyer: Address
    number: InvoiceNumber
    asset: AssetId
    amount: Annotated[int, Money(of="asset", low=1, high=10**15)]
    due: Day
    document: Hash


class Terms(Record):
    """At which an invoice is financed."""

    advance_bp: Annotated[int, Integer("basis points", 1, WHOLE_BP), "of the amount"]
    rate: Rate


class Invoice(Record):
    """Invoices."""

    seller: Address
    bill: Inline[Bill]
    identity: Annotated[Hash, "digest of seller, buyer and number"]
    state: Annotated[Uint8, State] = State.REGISTERED
    next: Annotated[Time, "of the next try of the buyer's mandate, or of the recourse"] = 0
    terms: Terms | None = None
    funder: Annotated[Address | None, "none: nobody, or a fund"] = None
    fund: FundId = 0
    debt: Annotated[Sum, "of the seller to the funder"] = 0
    held: Annotated[Sum, "for a funder or a seller whose account took no money"] = 0
    for_funder: Annotated[Sum, "of what is held"] = 0
    buyer_mandate: Mandate = 0
    seller_mandate: Mandate = 0
    job: JobId = 0


class Conduct(Record):
    """What funders are shown of a member, in one currency."""

    advanced: Annotated[Sum, "on invoices that he has to pay"] = 0
    paid: Annotated[Uint32, "invoices that he has paid"] = 0
    paid_late: Uint32 = 0
    amount_late: Annotated[Sum, "of the invoices that he has paid late, or not in 45 days"] = 0
    recourses: Annotated[Uint32, "invoices from or to him that were 45 days late"] = 0
    debt: Annotated[Sum, "as a seller"] = 0


class Party(Record):
    """The seller, buyer and funder of each invoice."""


KEY: Final = uint_key("invoice", 32)
MEMBER: Final = address_key("member")
BY_IDENTITY: Final = Lookup(2, "by_identity", ("identity",))
OFFERED: Final = Lookup(3, "offered", newest=True, where=lambda one: one.state == State.OFFERED)
IN_DEBT: Final = Lookup(4, "in_debt", ("seller",), where=lambda one: one.debt > 0)
BY_MEMBER: Final = Lookup(6, "by_member", ("member",), newest=True)
INVOICES: Final = Table(
    ID, 1, "invoice", (KEY,), Invoice, lookups=(BY_IDENTITY, OFFERED, IN_DEBT), purses=(Purse(),)
)
PARTIES: Final = Table(ID, 5, "party", (KEY, MEMBER), Party, lookups=(BY_MEMBER,))
CONDUCT: Final = Table(ID, 7, "conduct", (MEMBER, uint_key("asset", 32)), Conduct)


@event(ID, 1)
class Changed(EventRecord):
    """An invoice is in another state."""

    invoice: InvoiceId
    state: Annotated[Uint8, State]


@event(ID, 2)
class Accepted(EventRecord):
    """A buyer owes an invoice."""

    invoice: InvoiceId
    seller: Address
    amount: InInvoice
    due: Day


@event(ID, 3)
class Offered(EventRecord):
    """A seller looks for a funder."""

    invoice: InvoiceId
    price: Annotated[InInvoice, "advance less discount, today"]


# --- before money moves


@method(ID, 1, Owner("seller"), gas=400)
def register(ctx: Ctx, seller: Address, bill: Inline[Bill]) -> InvoiceId:
    """Register one of your invoices for its buyer to accept; returns its number on the ledger."""
    ctx.need_member(seller)
    require(bill.buyer != seller and ctx.is_member(bill.buyer), Error.BUYER)
    require(ctx.day <= bill.due <= ctx.day + DUE_DAYS_MAX, Error.DUE, ctx.day + DUE_DAYS_MAX, bill.due)
    signs = tuple([COUNTED.index(sign) % 36 for sign in bill.number if sign in COUNTED])
    require(len(signs) > 0, Error.NUMBER)
    identity = ctx.digest(seller, bill.buyer, signs)
    for (other,), _ in ctx.found(INVOICES, BY_IDENTITY, identity):
        fail(Error.TWICE, None, other)
    ctx.open(bill.asset, 0)  # fails when there is no such asset
    invoice = ctx.add(INVOICES, Invoice(seller, bill, identity))
    for member in (seller, bill.buyer):
        ctx.save(PARTIES, (invoice, member), Party())
    ctx.emit(Changed(invoice, State.REGISTERED))
    return invoice


@method(ID, 2, Owner("member"), gas=200, pause=0)
def withdraw(ctx: Ctx, member: Address, invoice: InvoiceId) -> bool:
    """Withdraw your offer or an unfinanced invoice; the buyer may also do so before accepting it."""
    known = _need(ctx, invoice, State.REGISTERED, State.ACCEPTED, State.OFFERED)
    is_new = known.state == State.REGISTERED
    require(member == known.seller or (member == known.bill.buyer and is_new), Error.NOT_YOURS)
    if known.state == State.OFFERED:
        _end_offer(ctx, invoice, known)
    else:
        ctx.cancel(known.job)
        ctx.end_mandate(known.buyer_mandate)
        ctx.delete(INVOICES, invoice)
        ctx.delete(PARTIES, invoice, known.seller)
        ctx.delete(PARTIES, invoice, known.bill.buyer)
    return True


def _end_offer(ctx: Ctx, invoice: int, known: Invoice) -> None:
    ctx.end_mandate(known.seller_mandate)
    _turn(ctx, invoice, replace(known, terms=None, seller_mandate=0), State.ACCEPTED)


@method(ID, 3, Owner("buyer"), gas=300)
def accept(ctx: Ctx, buyer: Address, invoice: InvoiceId, mandate: bool) -> bool:
    """Accept an invoice and agree to pay it here; with a mandate, it is collected on its due date."""
    known = _need(ctx, invoice, State.REGISTERED)
    require(buyer == known.bill.buyer, Error.NOT_YOURS)
    ctx.emit(Accepted(invoice, known.seller, known.bill.amount, known.bill.due))
    given = _mandate(ctx, buyer, known.bill, pay.id) if mandate else 0
    _turn(ctx, invoice, replace(known, buyer_mandate=given), State.ACCEPTED)
    return True


@method(ID, 4, Owner("seller"), gas=300)
def offer(ctx: Ctx, seller: Address, invoice: InvoiceId, terms: Inline[Terms], mandate: bool) -> InInvoice:
    """Offer an accepted invoice to funders, with a mandate for the recourse; returns today's price."""
    known = _need(ctx, invoice, State.ACCEPTED)
    require(seller == known.seller, Error.NOT_YOURS)
    _check_fundable(ctx, known, terms)
    ctx.emit(Offered(invoice, _price(ctx, known.bill, terms)))
    given = _mandate(ctx, seller, known.bill, repay.id) if mandate else 0
    _turn(ctx, invoice, replace(known, terms=terms, seller_mandate=given), State.OFFERED)
    return _price(ctx, known.bill, terms)


def _mandate(ctx: Ctx, owner: Address, bill: Bill, work: int) -> int:
    until = ctx.midnight(max(bill.due, ctx.day) + 2 * RECOURSE_DAYS)
    return ctx.mandate(owner, bill.asset, bill.amount, bill.amount, until, work)


def _check_fundable(ctx: Ctx, known: Invoice, terms: Terms) -> None:
    bill, most = known.bill, ctx.parameter(BUYER_MOST)
    require(ctx.day < bill.due, Error.OVERDUE, bill.due)
    require(not ctx.found(INVOICES, IN_DEBT, known.seller, limit=1), Error.SELLER_DEBT)
    room, advance = max(most - _conduct(ctx, bill.buyer, bill).advanced, 0), _advance(bill, terms)
    require(advance <= room, Error.BUYER_MOST, room, advance, asset=bill.asset)


# --- the advance


@method(ID, 5, Owner("funder"), gas=400)
def buy(ctx: Ctx, funder: Address, invoice: InvoiceId, terms: Inline[Terms]) -> InInvoice:
    """Advance money on an invoice on the terms offered; returns the amount you paid."""
    ctx.need_member(funder)
    known = _need(ctx, invoice, State.OFFERED)
    require(funder not in (known.seller, known.bill.buyer), Error.FUNDER)
    price = _agree(ctx, known, terms)
    ctx.collect(funder, known.bill.asset, price, invoice, Why.ADVANCE)
    ctx.save(PARTIES, (invoice, funder), Party())
    return _finance(ctx, invoice, replace(known, funder=funder), terms)


@method(ID, 6, VOTE, gas=400)
def buy_for_coop(ctx: Ctx, fund: FundId, invoice: InvoiceId, terms: Inline[Terms]) -> InInvoice:
    """Advance money on an invoice from a fund, on the terms offered; returns the amount paid."""
    known = _need(ctx, invoice, State.OFFERED)
    ctx.from_fund(fund, known.bill.asset, _agree(ctx, known, terms), invoice, Why.ADVANCE)
    return _finance(ctx, invoice, replace(known, fund=fund), terms)


def _agree(ctx: Ctx, known: Invoice, terms: Terms) -> int:
    require(terms == known.terms, Error.TERMS)
    _check_fundable(ctx, known, terms)
    return _price(ctx, known.bill, terms)


def _finance(ctx: Ctx, invoice: int, known: Invoice, terms: Terms) -> int:
    bill, price = known.bill, _price(ctx, known.bill, terms)
    ctx.pay(known.seller, bill.asset, price, invoice, Why.ADVANCE)
    _note(ctx, bill.buyer, bill, Conduct(advanced=_advance(bill, terms)))
    _turn(ctx, invoice, known, State.FINANCED)
    return price


def _advance(bill: Bill, terms: Terms) -> int:
    return mul_div(bill.amount, terms.advance_bp, WHOLE_BP, Rounding.FLOOR)


def _cost(bill: Bill, terms: Terms, days: int) -> int:
    return mul_div(_advance(bill, terms), terms.rate * max(days, 0), PPM * 365, Rounding.HALF_EVEN)


def _price(ctx: QueryCtx, bill: Bill, terms: Terms) -> int:
    return _advance(bill, terms) - _cost(bill, terms, bill.due - ctx.day)


def _claim(ctx: Ctx, known: Invoice) -> int:
    """Return what the funder is due today: the advance and the late days, at most the whole invoice."""
    if known.state != State.FINANCED or known.terms is None:
        return known.debt
    late = _cost(known.bill, known.terms, min(ctx.day - known.bill.due, RECOURSE_DAYS))
    return min(_advance(known.bill, known.terms) + late, known.bill.amount)


# --- payment and recourse


@method(ID, 7, Owner("buyer"), gas=400, pause=0)
def pay(ctx: Ctx, buyer: Address, invoice: InvoiceId) -> InInvoice:
    """Pay an invoice that you have accepted; returns the amount that goes to its seller."""
    known = _need(ctx, invoice, State.ACCEPTED, State.OFFERED, State.FINANCED, State.DEBT, State.TAKEN_BACK)
    require(buyer == known.bill.buyer, Error.NOT_YOURS)
    ctx.collect(buyer, known.bill.asset, known.bill.amount, invoice, Why.PAYMENT)
    return _settle(ctx, invoice, known)


def _settle(ctx: Ctx, invoice: int, known: Invoice) -> int:
    bill, claim = known.bill, _claim(ctx, known)
    late = 1 if ctx.day > bill.due and known.state <= State.FINANCED else 0  # a recourse has counted
    _note(ctx, bill.buyer, bill, Conduct(-_advanced(known), 1, late, late * bill.amount))
    _note(ctx, known.seller, bill, Conduct(debt=-known.debt))
    known = replace(known, debt=0, held=known.held + bill.amount, for_funder=known.for_funder + claim)
    _turn(ctx, invoice, _pass_on(ctx, invoice, known), State.PAID)
    return bill.amount - claim


@method(ID, 8, CHAIN, gas=400, pause=0)
def collect(ctx: Ctx, invoice: InvoiceId) -> bool:
    """Collect by mandate, end an offer or take recourse at 45 days; returns whether the buyer paid."""
    known = ctx.need(INVOICES, Error.NO_INVOICE, invoice)
    bill = known.bill
    if ctx.try_collect(known.buyer_mandate, bill.asset, bill.amount, invoice, Why.PAYMENT):
        _settle(ctx, invoice, known)
        return True
    if known.state == State.FINANCED and ctx.day >= bill.due + RECOURSE_DAYS:
        claim = _claim(ctx, known)
        _note(ctx, bill.buyer, bill, Conduct(-_advanced(known), amount_late=bill.amount, recourses=1))
        _note(ctx, known.seller, bill, Conduct(recourses=1, debt=claim))
        got = ctx.collect_up_to(known.seller_mandate, bill.asset, claim, invoice, Why.RECOURSE)
        _lower_debt(ctx, invoice, replace(known, debt=claim), got, got)
    elif known.state == State.OFFERED:
        _end_offer(ctx, invoice, known)
    else:
        _turn(ctx, invoice, known, known.state)
    return False


@method(ID, 9, Owner("seller"), gas=300, pause=0)
def repay(
    ctx: Ctx, seller: Address, invoice: InvoiceId, amount: Annotated[int, Money(of="invoice", low=1)]
) -> InInvoice:
    """Repay all or part of your debt to the funder; returns the amount still owed."""
    known = _need(ctx, invoice, State.DEBT)
    require(seller == known.seller, Error.NOT_YOURS)
    require(amount <= known.debt, Error.ABOVE_DEBT, known.debt, amount, asset=known.bill.asset)
    ctx.collect(seller, known.bill.asset, amount, invoice, Why.RECOURSE)
    _lower_debt(ctx, invoice, known, amount, amount)
    return known.debt - amount


@method(ID, 10, Signed(), VOTE, gas=200, pause=0)
def forgive(ctx: Ctx, invoice: InvoiceId) -> InInvoice:
    """Waive the seller's debt, as the funder or by a vote for a fund; returns the amount."""
    known = _need(ctx, invoice, State.DEBT)
    require(ctx.is_vote if known.funder is None else ctx.actor == known.funder, Error.NOT_YOURS)
    _lower_debt(ctx, invoice, known, known.debt, 0)
    return known.debt


def _lower_debt(ctx: Ctx, invoice: int, known: Invoice, by: int, paid: int) -> None:
    _note(ctx, known.seller, known.bill, Conduct(debt=-by))
    known = replace(known, debt=known.debt - by, held=known.held + paid, for_funder=known.for_funder + paid)
    _turn(ctx, invoice, _pass_on(ctx, invoice, known), State.DEBT if known.debt else State.TAKEN_BACK)


@method(ID, 11, Signed(), gas=200, pause=0)
def pass_on(ctx: Ctx, invoice: InvoiceId) -> InInvoice:
    """Pay the funder and seller what they could not receive before; returns the sum. Open to anyone."""
    known = ctx.need(INVOICES, Error.NO_INVOICE, invoice)
    paid = known.held - ctx.save(INVOICES, invoice, _pass_on(ctx, invoice, known)).held
    require(paid > 0, Error.NOTHING_PASSED)
    return paid


def _pass_on(ctx: Ctx, invoice: int, known: Invoice) -> Invoice:
    """Pay out what is held, to each of the two who can take it."""
    asset, for_funder, for_seller = known.bill.asset, known.for_funder, known.held - known.for_funder
    if known.funder is None:
        ctx.to_fund(known.fund, asset, for_funder, invoice, Why.TO_FUNDER)
    if known.funder is None or ctx.try_pay(known.funder, asset, for_funder, invoice, Why.TO_FUNDER):
        for_funder = 0
    if ctx.try_pay(known.seller, asset, for_seller, invoice, Why.TO_SELLER):
        for_seller = 0
    return replace(known, held=for_funder + for_seller, for_funder=for_funder)


def _turn(ctx: Ctx, invoice: int, known: Invoice, state: int) -> None:
    """Save an invoice in a state, with the job and the mandates that this state needs."""
    if state != known.state:
        ctx.emit(Changed(invoice, state))
    ctx.cancel(known.job)
    due, last, day = known.bill.due, known.bill.due + RECOURSE_DAYS, 0
    if state > State.FINANCED or (state != State.FINANCED and ctx.day >= last):
        ctx.end_mandate(known.buyer_mandate)
        ctx.end_mandate(known.seller_mandate)
        known = replace(known, buyer_mandate=0, seller_mandate=0)
    elif known.buyer_mandate:
        day = max(due, ctx.day + 1 if state == known.state else ctx.day)
    elif state != State.ACCEPTED:
        day = last if state == State.FINANCED else due
    time = max(ctx.midnight(day), ctx.time + 1) if day else 0
    job = ctx.at(time, collect, invoice) if time else 0
    ctx.save(INVOICES, invoice, replace(known, state=state, next=time, job=job))


def _need(ctx: Ctx, invoice: int, *states: int) -> Invoice:
    known = ctx.need(INVOICES, Error.NO_INVOICE, invoice)
    require(known.state in states, Error.NOT_ACCEPTED if known.state == State.REGISTERED else Error.STATE)
    return known


def _advanced(known: Invoice) -> int:
    return _advance(known.bill, known.terms) if known.state == State.FINANCED and known.terms else 0


def _conduct(ctx: QueryCtx, member: Address, bill: Bill) -> Conduct:
    return ctx.get(CONDUCT, member, bill.asset) or Conduct()


def _note(ctx: Ctx, member: Address, bill: Bill, more: Conduct) -> None:
    old = _conduct(ctx, member, bill)
    paid = (old.paid + more.paid, old.paid_late + more.paid_late, old.amount_late + more.amount_late)
    new = Conduct(old.advanced + more.advanced, *paid, old.recourses + more.recourses, old.debt + more.debt)
    ctx.save(CONDUCT, (member, bill.asset), new)


# --- queries


class OfferAnswer(Record):
    """What a funder decides by."""

    seller: Address
    buyer: Address
    due: Day
    document: Hash
    identity: Annotated[Hash, "by which other co-ops say whether they know it"]
    terms: Inline[Terms]
    price: Annotated[Sum, "advance less discount, today"]
    of_seller: Conduct
    of_buyer: Conduct


class InvoiceAnswer(Record):
    """What members see of an invoice: others its parties and its amount only while it is offered."""

    invoice: InvoiceId
    number: InvoiceNumber
    asset: AssetId
    amount: Annotated[Sum, "0: not shown"]
    state: Annotated[Uint8, State]
    next: Time
    offer: OfferAnswer | None


class OfferRow(Record):
    """An offer in a list."""

    invoice: InvoiceId
    seller: Address
    buyer: Address
    asset: AssetId
    amount: Sum
    due: Day
    terms: Inline[Terms]
    price: Sum
    seller_late: Annotated[Uint32, "invoices that he has paid late, and recourses"]
    buyer_late: Uint32


class OwnAnswer(Record):
    """An invoice, for its seller, buyer and funder."""

    invoice: InvoiceId
    record: Inline[Invoice]


def _answer(ctx: QueryCtx, invoice: int, known: Invoice, is_party: bool) -> InvoiceAnswer:
    bill, terms, offered = known.bill, known.terms, None
    if known.state == State.OFFERED and terms is not None:
        conduct = (_conduct(ctx, known.seller, bill), _conduct(ctx, bill.buyer, bill))
        paper = (known.seller, bill.buyer, bill.due, bill.document, known.identity)
        offered = OfferAnswer(*paper, terms, _price(ctx, bill, terms), *conduct)
    amount = bill.amount if offered or is_party else 0
    return InvoiceAnswer(invoice, bill.number, bill.asset, amount, known.state, known.next, offered)


@query(ID, reads=MEMBERS)
def query_invoice(ctx: QueryCtx, invoice: InvoiceId) -> InvoiceAnswer | None:
    """Return the status of an invoice, and its offer."""
    known = ctx.get(INVOICES, invoice)
    return None if known is None else _answer(ctx, invoice, known, False)


@query(ID, reads=OWN("member"), pages=PAGE)
def query_invoices(ctx: QueryCtx, member: Address, after: After[InvoiceId]) -> Page[InvoiceAnswer]:
    """List a member's invoices and those offered to the member, newest first."""
    own = ctx.found(PARTIES, BY_MEMBER, member, after=None if after is None else (after, member))
    numbers = [key[0] for key, _ in own]
    if ctx.is_member(member):
        numbers += [key[0] for key, _ in ctx.found(INVOICES, OFFERED, after=after) if key[0] not in numbers]
    newest = sorted(numbers, reverse=True)[:PAGE]
    return tuple([_answer(ctx, one, ctx.need(INVOICES, Error.NO_INVOICE, one), True) for one in newest])


@query(ID, reads=MEMBERS, pages=PAGE)
def query_offers(ctx: QueryCtx, after: After[InvoiceId]) -> Page[OfferRow]:
    """List the invoices awaiting a funder, with how often the seller and buyer have been overdue."""
    page = ctx.found(INVOICES, OFFERED, after=after)
    return tuple(
        [_list_offer(ctx, key[0], one.seller, one.bill, one.terms) for key, one in page if one.terms]
    )


def _list_offer(ctx: QueryCtx, invoice: int, seller: Address, bill: Bill, terms: Terms) -> OfferRow:
    late = [
        one.paid_late + one.recourses for one in [_conduct(ctx, who, bill) for who in (seller, bill.buyer)]
    ]
    paper = (seller, bill.buyer, bill.asset, bill.amount, bill.due)
    return OfferRow(invoice, *paper, terms, _price(ctx, bill, terms), *late)


@query(ID, reads=OWN("member"))
def query_own(ctx: QueryCtx, invoice: InvoiceId, member: Address) -> OwnAnswer | None:
    """Return the full details of an invoice to its seller, buyer or funder."""
    known = ctx.get(INVOICES, invoice)
    return None if known is None or ctx.get(PARTIES, invoice, member) is None else OwnAnswer(invoice, known)


@query(ID, reads=PUBLIC)
def query_known(ctx: QueryCtx, identity: Hash) -> bool:
    """Return whether an invoice is registered here, so that it is not funded again elsewhere."""
    return len(ctx.found(INVOICES, BY_IDENTITY, identity, limit=1)) > 0


ACTIONS: Final = (
    (State.REGISTERED, (accept, withdraw)),
    (State.ACCEPTED, (offer, pay, withdraw)),
    (State.OFFERED, (buy, withdraw, pay)),
    (State.FINANCED, (pay,)),
    (State.DEBT, (repay, pay, forgive, pass_on)),
    (State.TAKEN_BACK, (pay, pass_on)),
    (State.PAID, (pass_on,)),
)

MODULE: Final = module(
    ID,
    "invoices",
    1,
    WORDS,
    tables=(INVOICES, PARTIES, CONDUCT),
    methods=(register, withdraw, accept, offer, buy, buy_for_coop, pay, collect, repay, forgive, pass_on),
    queries=(query_invoice, query_invoices, query_offers, query_own, query_known),
    events=(Changed, Accepted, Offered),
    errors=Error,
    movements=Why,
    objects=(Object("invoice", query_invoice, query_invoices, query_own, ACTIONS, title="number"),),
    parameters=(BUYER_MOST,),
    unsettled=((INVOICES, IN_DEBT),),
)
