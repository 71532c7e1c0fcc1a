"""Loan applications and disbursement.

*Source*: docs/internals/ledger.md#lending.
"""

from typing import Annotated

from protocol.contracts.charging.actions import take_charges
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.lending.debts import grant_lien
from protocol.contracts.lending.decisions import check_decision, check_eligible, price
from protocol.contracts.lending.disbursement_charges import include_charges, list_charges
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.events import Asked, Disbursed
from protocol.contracts.lending.expired_offers import end_application, is_lapsed
from protocol.contracts.lending.job_start import start_daily_job
from protocol.contracts.lending.notify import report_change
from protocol.contracts.lending.pay_days import apply_loan_pay_day, apply_member_pay_day, fix_pay_day
from protocol.contracts.lending.posting import begin_book, count_loan, post_change
from protocol.contracts.lending.privacy import check_concerned
from protocol.contracts.lending.product_options import get_options
from protocol.contracts.lending.product_records import PRODUCTS, Product, add_options, get_terms, ledger_key
from protocol.contracts.lending.records import (
    BY_MEMBER,
    COUNTER,
    ID,
    LENT,
    LOANS,
    LOANS_OPEN_MAX,
    OFFER_DAYS,
    Instalment,
    Loan,
    LoanId,
    LoanStatus,
    Payout,
    ProductId,
    Purpose,
    Rows,
    State,
    Status,
    get_loan,
    put_instalment,
    put_loan,
    put_origin,
    put_state,
)
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import check_rate, compute_fee, compute_terms_hash, make_rows_for_gas
from protocol.contracts.lending.top_ups import check_replaceable, check_top_up, pay_off_replaced, put_top_up
from protocol.contracts.members.records import get_by_account, get_member
from protocol.contracts.members.status import bind
from protocol.contracts.savings import records as savings
from protocol.contracts.savings.exits import compute_budget, compute_lendable, get_queue
from protocol.contracts.security import api as security
from protocol.contracts.security.replaced_loans import Replaced
from protocol.money import check_amount
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.records import replace
from protocol.vm.values import Amount, Hash, Positive, Uint32

# --- applications


@method(ID, 3, Owner("from"), gas=2_000, zh="申请{product}{principal}，分{rows}期归还。申报年收入{income}")
def apply(
    ctx: Context,
    from_: Address,
    product: ProductId,
    principal: Positive,
    rows: Rows,
    income: Annotated[Amount, "of a year"],
    purpose: Purpose,
) -> LoanId:
    """Apply for a loan; returns its number.

    Raises:
        CallFailed: NOT_ELIGIBLE, with the rule, its limit and what was found; TERMS outside the product.
    """
    return _apply(ctx, from_, product, principal, rows, income, purpose)


@method(
    ID,
    43,
    Owner("from"),
    gas=2_000,
    zh="申请{product}{principal}，用于结清{replaces}，分{rows}期归还。申报年收入{income}",
)
def apply_for_top_up(
    ctx: Context,
    from_: Address,
    product: ProductId,
    principal: Positive,
    rows: Rows,
    income: Annotated[Amount, "of a year"],
    purpose: Purpose,
    replaces: Replaced,
) -> LoanId:
    """Apply for a loan that pays off running loans and pays out the rest; returns its number.

    Raises:
        CallFailed: what `apply` raises; NO_TOP_UPS, OVERDUE, TOO_LITTLE_REPAID, TOO_SMALL or BEING_REPLACED.
    """
    return _apply(ctx, from_, product, principal, rows, income, purpose, replaces)


def _apply(
    ctx: Context,
    from_: Address,
    product: int,
    principal: int,
    rows: int,
    income: int,
    purpose: str,
    replaces: tuple[int, ...] = (),
) -> int:
    view, today = ctx.view, ctx.environment.day
    found = PRODUCTS.get(view, PRODUCTS.key(product))
    if found is None or not found.is_open:
        fail(LendingError.NO_PRODUCT, "lending.open_product", None, product)
    terms = add_options(found.terms, get_options(view, product))
    check_range(terms, principal, rows)
    member, borrower = get_by_account(view, from_)
    loan = Loan(
        member,
        product,
        LoanStatus.APPLIED,
        principal,
        rows,
        interest=0,
        income=income,
        service=0,
        purpose=purpose,
        applied=today,
    )
    loan = price(ctx, apply_member_pay_day(view, member, terms), loan)
    if replaces:
        check_replaceable(view, member, terms, replaces)
    else:
        check_eligible(ctx, 0, terms, loan, borrower)
    if sum([1 for _ in LOANS.scan_index(view, BY_MEMBER, member)]) >= LOANS_OPEN_MAX:
        fail(LendingError.NOT_ELIGIBLE, "lending.open", LOANS_OPEN_MAX, LOANS_OPEN_MAX + 1)
    number = COUNTER.count_up(view, "loans")
    put_loan(view, number, loan)
    fix_pay_day(view, number, member, terms)
    security.register(ctx, number, member, terms.asset, terms.guarantors_max, terms.collateral)
    if replaces:
        put_top_up(view, number, replaces)
        check_eligible(ctx, number, terms, loan, borrower)
    ctx.emit(Asked(number, member, principal))
    return number


def check_range(product: Product, principal: int, rows: int) -> None:
    """Check that a product lends so much in so many rows.

    Raises:
        CallFailed: TERMS.
    """
    for rule, least, actual, most in (
        ("lending.principal", product.principal_min, principal, product.principal_max),
        ("lending.rows", product.rows_min, rows, product.rows_max),
    ):
        if not least <= actual <= most:
            fail(LendingError.TERMS, rule, most if actual > most else least, actual)


def get_own(ctx: Context, owner: Address, number: int, *status: int) -> Loan:
    """Return a loan of the member of an account.

    Raises:
        CallFailed: NO_LOAN, STATUS.
    """
    check_concerned(ctx, number)
    loan = get_loan(ctx.view, number, *status)
    if get_member(ctx.view, loan.member).account != owner:
        fail(LendingError.NO_LOAN, "lending.loan_of_member", None, number)
    return loan


@method(ID, 7, Owner("from"), gas=60, zh="撤回{loan}的申请")
def withdraw(ctx: Context, from_: Address, loan: LoanId) -> Status:
    """Withdraw a loan application; returns its status."""
    record = get_own(ctx, from_, loan, LoanStatus.APPLIED, LoanStatus.APPROVED)
    return end_application(ctx, loan, record, LoanStatus.WITHDRAWN)


# --- acceptance and disbursement


@method(ID, 8, Owner("from"), gas=2_000, zh="接受{loan}的条款并领款。贷款年化利率{annual_ppm}，已含全部费用")
def accept(
    ctx: Context,
    from_: Address,
    loan: LoanId,
    terms_hash: Hash,
    annual_ppm: Annotated[Uint32, "as the offer says"],
) -> Amount:
    """Accept today's exact terms and annual cost, and receive the loan; returns the net amount.

    Rules: 1. the loan was approved within `OFFER_DAYS`. 2. what refuses an application still does, and what
        was approved is what stands there. 3. enough stays liquid, and no withdrawal of savings is queued.

    Raises:
        CallFailed: TERMS_CHANGED when the hash is that of other terms, or of another day; TERMS when the
            loan does not cost that much a year.
    """
    view, today = ctx.view, ctx.environment.day
    record = get_own(ctx, from_, loan, LoanStatus.APPROVED)
    product = apply_loan_pay_day(view, loan, get_terms(view, record))
    if is_lapsed(record, today):
        fail(LendingError.STATUS, "lending.offer_days", OFFER_DAYS, today - record.decided)
    found = check_eligible(ctx, loan, product, record, get_member(view, record.member))
    check_decision(ctx, loan, product, record, found)
    rows = make_rows_for_gas(ctx, product, record.principal, record.rows, today)
    top_up = check_top_up(ctx, loan, product, record.principal)
    product = top_up.include_fee(product)
    charged = include_charges(view, product, record.principal)
    if compute_terms_hash(loan, charged, record.principal, today, rows, top_up.payoff) != terms_hash:
        fail(LendingError.TERMS_CHANGED, "lending.terms_hash", None, terms_hash)
    check_rate(view, charged, record.principal, rows, today, annual_ppm)
    _check_funds(ctx, product, record.principal - top_up.payoff)
    interest = check_amount(sum([row.interest for row in rows]))
    record = replace(
        record,
        status=LoanStatus.ACTIVE,
        start=today,
        interest=interest,
        terms_hash=terms_hash,
        annual_ppm=annual_ppm,
    )
    put_loan(view, loan, record)
    bind(view, record.member, ID)
    security.bind(ctx, loan)
    grant_lien(ctx, loan, record.product)
    net = _disburse(ctx, loan, product, record, rows, from_) - top_up.payoff
    pay_off_replaced(ctx, loan, record, from_, top_up)
    return net - take_charges(ctx, from_, list_charges(view, product, record.principal))


def _check_funds(ctx: Context, product: Product, amount: int) -> None:
    view, waiting = ctx.view, 0
    if LendingRules.of(ctx).lends_beyond_queue:
        waiting = get_queue(view, product.asset).total
        if waiting and amount > (lendable := compute_lendable(view, product.asset, waiting)):
            fail(LendingError.NO_FUNDS, "lending.exit_queue", lendable, amount)
    elif any(True for _ in savings.EXITS.scan(view, product.asset)):
        fail(LendingError.NO_FUNDS, "lending.exit_queue", 0, 1)
    budget = max(0, compute_budget(view, product.asset, product.reserve_bp) - waiting)
    if amount > budget:
        fail(LendingError.NO_FUNDS, "lending.liquid", budget, amount)


def _disburse(
    ctx: Context, number: int, product: Product, loan: Loan, rows: tuple[Instalment, ...], owner: Address
) -> int:
    view, fee = ctx.view, compute_fee(product, loan.principal)
    for n, row in enumerate(rows):
        put_instalment(view, number, n, row)
    nothing = State(principal_out=0, as_of=ctx.environment.day)
    book = begin_book(ctx, number, product, loan, replace(nothing, principal_out=loan.principal), rows)
    book.state.fee_left = fee if product.spreads_fee else 0
    put_state(view, number, loan.product, book.state)
    put_origin(view, number, book.state)
    free = account_key(owner, Chart.FREE_BALANCE, product.asset)
    open_account(view, free)
    LENT.put(view, LENT.key(loan.member, ctx.environment.day, number), Payout(loan.principal))
    count_loan(ctx, loan.product, 1)
    start_daily_job(ctx, loan.product)
    post_change(ctx, loan.product, product, nothing, book.state, free, -loan.principal, number)
    if fee:
        income = ledger_key(Chart.FEE_INCOME, product, loan.product)
        open_account(view, income)
        leg(ctx, free, income, fee, PostingCode.LOAN_FEE, number.to_bytes(5, "big"), past_lien=True)
    report_change(ctx, number, book, nothing)
    ctx.emit(Disbursed(number, loan.member, loan.principal, fee, loan.terms_hash))
    return loan.principal - fee
