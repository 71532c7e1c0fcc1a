"""Queries of lending, and their answers."""

from typing import Annotated, TypeAlias

from protocol.contracts.lending.applications import check_range
from protocol.contracts.lending.disbursement_charges import include_charges
from protocol.contracts.lending.pay_days import apply_loan_pay_day
from protocol.contracts.lending.posting import open_book
from protocol.contracts.lending.product_options import ProductOptions, get_options, has_set_off
from protocol.contracts.lending.product_records import PRODUCTS, StoredProduct, get_product, get_terms
from protocol.contracts.lending.records import (
    BY_MEMBER,
    CLAIMS,
    DAY_NEVER,
    DECISIONS,
    EVENTS,
    ID,
    INSTALMENTS,
    LOANS,
    LOANS_OPEN_MAX,
    STATES,
    TOTALS,
    Claim,
    Decision,
    Entry,
    Instalment,
    Loan,
    LoanId,
    ProductId,
    Rows,
    State,
    Total,
    get_loan,
    get_state,
)
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import (
    compute_fee,
    compute_rate,
    compute_service,
    compute_terms_hash,
    make_rows,
)
from protocol.contracts.lending.top_ups import TopUpTerms, quote_top_up
from protocol.contracts.members.records import MemberId
from protocol.contracts.security.replaced_loans import list_replaced
from protocol.errors import Code
from protocol.finance.schedule import ROWS_MAX
from protocol.money import check_amount
from protocol.vm.context import QueryContext, fail
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import Amount, Hash, Page, Positive, Uint32

PayoutDay: TypeAlias = Annotated[Uint32, "of the disbursement"]


class ProductAnswer(Record):
    """A product with its number."""

    product: ProductId
    record: Inline[StoredProduct]


class LoanAnswer(Record):
    """A loan with its number."""

    loan: LoanId
    record: Inline[Loan]


class EntryAnswer(Record):
    """An entry of a loan's history with its number."""

    event: Uint32
    record: Inline[Entry]


class StateAnswer(Record):
    """The state of a loan brought up to today, with what it owes."""

    days_late: Uint32
    due: Annotated[Amount, "and not paid"]
    payoff: Annotated[Amount, "that pays it off today"]
    record: Inline[State]


class PlannedRow(Record):
    """A row of a schedule that is not agreed yet."""

    due_day: Uint32
    principal: Amount
    interest: Amount


class Quote(Record):
    """What a loan would cost."""

    interest: Amount
    fee: Amount
    service: Annotated[Amount, "due in the first year"]
    rate_ppm: Annotated[Uint32 | None, "of all that it costs a year, as the European Union says"]
    rows: Annotated[tuple[PlannedRow, ...], AtMost(ROWS_MAX)]


class Offer(Record):
    """The exact terms of an application on a day."""

    terms_hash: Hash
    fee: Amount
    annual_ppm: Annotated[Uint32 | None, "of all that it costs a year; checked as it is accepted"]
    rows: Annotated[tuple[PlannedRow, ...], AtMost(ROWS_MAX)]


@query(ID)
def query_product(ctx: QueryContext, product: ProductId) -> StoredProduct | None:
    """Return a product."""
    return PRODUCTS.get(ctx.view, PRODUCTS.key(product))


@query(ID)
def query_products(ctx: QueryContext) -> Page[ProductAnswer]:
    """List the products."""
    return tuple([ProductAnswer(number, record) for (number,), record in PRODUCTS.page_rows(ctx.view)])


@query(ID)
def query_options(ctx: QueryContext, product: ProductId) -> ProductOptions:
    """Return a product's terms for due days, top-ups and deposits."""
    get_product(ctx.view, product)
    return get_options(ctx.view, product)


@query(ID)
def query_set_off(ctx: QueryContext, product: ProductId) -> bool:
    """Return whether a product's arrears are taken from the current account when the grace ends."""
    get_product(ctx.view, product)
    return has_set_off(ctx.view, product)


@query(ID)
def query_quote(
    ctx: QueryContext, product: ProductId, principal: Positive, rows: Rows, day: PayoutDay
) -> Quote:
    """Return a quote of what a loan would cost."""
    terms = get_product(ctx.view, product)
    check_range(terms, principal, rows)
    terms = include_charges(ctx.view, terms, principal)
    made = make_rows(terms, principal, rows, day, LendingRules.after(ctx.view))
    return Quote(
        interest=sum([row.interest for row in made]),
        fee=compute_fee(terms, principal),
        service=compute_service(made, day),
        rate_ppm=compute_rate(terms, principal, made, day),
        rows=_list_planned(made),
    )


@query(ID)
def query_offer(ctx: QueryContext, loan: LoanId, day: PayoutDay) -> Offer:
    """Return the exact terms of an application, and the hash that accepts them on that day."""
    record = get_loan(ctx.view, loan)
    terms = apply_loan_pay_day(ctx.view, loan, get_terms(ctx.view, record))
    top_up = quote_top_up(ctx.view, terms, list_replaced(ctx.view, loan), day, LendingRules.after(ctx.view))
    terms = include_charges(ctx.view, top_up.include_fee(terms), record.principal)
    made = make_rows(terms, record.principal, record.rows, day, LendingRules.after(ctx.view))
    return Offer(
        terms_hash=compute_terms_hash(loan, terms, record.principal, day, made, top_up.payoff),
        fee=compute_fee(terms, record.principal),
        annual_ppm=compute_rate(terms, record.principal, made, day),
        rows=_list_planned(made),
    )


@query(ID)
def query_top_up(ctx: QueryContext, loan: LoanId, day: PayoutDay) -> TopUpTerms:
    """Return what an application would pay off on a day, and its top-up fee."""
    terms = get_terms(ctx.view, get_loan(ctx.view, loan))
    return quote_top_up(ctx.view, terms, list_replaced(ctx.view, loan), day, LendingRules.after(ctx.view))


@query(ID)
def query_loan(ctx: QueryContext, loan: LoanId) -> LoanAnswer | None:
    """Return a loan."""
    record = LOANS.get(ctx.view, LOANS.key(loan))
    return None if record is None else LoanAnswer(loan, record)


@query(ID)
def query_loans(
    ctx: QueryContext, member: MemberId
) -> Annotated[tuple[LoanAnswer, ...], AtMost(LOANS_OPEN_MAX)]:
    """List a member's open applications and loans."""
    return tuple(
        [LoanAnswer(number, record) for (number,), record in LOANS.page(ctx.view, BY_MEMBER, member)]
    )


@query(ID)
def query_decision(ctx: QueryContext, loan: LoanId) -> Decision | None:
    """Return the data on which an application was decided."""
    return DECISIONS.get(ctx.view, DECISIONS.key(loan))


@query(ID)
def query_rows(ctx: QueryContext, loan: LoanId) -> Annotated[tuple[Instalment, ...], AtMost(ROWS_MAX)]:
    """List the instalments of a loan."""
    return tuple([row for _, row in INSTALMENTS.scan(ctx.view, loan)])


@query(ID)
def query_events(
    ctx: QueryContext, loan: LoanId, after: Annotated[Uint32, "0: from the first"]
) -> Page[EntryAnswer]:
    """List the payments made on a loan."""
    page = EVENTS.page_rows(ctx.view, loan, after=(after,))
    return tuple([EntryAnswer(event, entry) for (_, event), entry in page])


@query(ID)
def query_state(ctx: QueryContext, loan: LoanId) -> StateAnswer | None:
    """Return the status of a loan as of today."""
    view = ctx.view
    if STATES.get(view, STATES.key(loan)) is None:
        return None
    record = get_loan(view, loan)
    product, state = get_product(view, record.product), get_state(view, loan)
    book = open_book(view, loan, record, product, state, ctx.day, LendingRules.after(view))
    return StateAnswer(
        book.days_late(), check_amount(book.count_due()), check_amount(book.count_payoff()), book.state
    )


@query(ID)
def query_claim(ctx: QueryContext, loan: LoanId) -> Claim | None:
    """Return the amount owed on a charged-off loan."""
    return CLAIMS.get(ctx.view, CLAIMS.key(loan))


@query(ID)
def query_total(ctx: QueryContext, product: ProductId) -> Total | None:
    """Return the totals of a product."""
    return TOTALS.get(ctx.view, TOTALS.key(product))


def _list_planned(rows: tuple[Instalment, ...]) -> tuple[PlannedRow, ...]:
    if rows[-1].due_day > DAY_NEVER:
        fail(Code.LIMIT, "lending.due_day", DAY_NEVER, rows[-1].due_day)
    return tuple([PlannedRow(row.due_day, row.principal, row.interest) for row in rows])
