"""Loans as a page shows them: one and how it stands, a list, rows, a quote, and the portfolio at risk.
The plain records are there as `lending_*`.

Portfolio at risk is what is out, whole, of loans of which anything is so many days late: PAR30, PAR60, PAR90.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from itertools import islice
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.loan_standing import open_if_disbursed
from node.backoffice.risk.indicators import Ratio
from node.backoffice.risk.portfolio import Portfolio, list_products, read_debt, sum_totals
from node.client.json_values import choice_json, parse_network_address, to_hex
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, PublicCase
from node.gateway.methods.param_types import AddressParam, At, Params
from node.gateway.permissions import engagements, owners, small_groups
from node.gateway.permissions.common import ADDRESS_READERS, LOAN_READERS
from node.gateway.permissions.offices import LENDING, STAFF
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.addresses import format_address
from protocol.builtins import REGISTRY
from protocol.contracts.credit.api import get_table, limit
from protocol.contracts.lending.applications import apply as apply_for
from protocol.contracts.lending.applications import apply_for_top_up, check_range
from protocol.contracts.lending.autopay import has_autopay
from protocol.contracts.lending.debts import is_lien_granted
from protocol.contracts.lending.decisions import decide, is_secured
from protocol.contracts.lending.disbursement_charges import include_charges
from protocol.contracts.lending.early_payments import has_prepayments
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.expired_offers import is_lapsed
from protocol.contracts.lending.pay_days import apply_member_pay_day
from protocol.contracts.lending.product_options import has_set_off
from protocol.contracts.lending.product_records import Product, get_product
from protocol.contracts.lending.records import (
    BY_MEMBER,
    CLAIMS,
    INSTALMENTS,
    LOANS,
    RATE_MAX_PPM,
    STATES,
    Instalment,
    Loan,
    LoanStatus,
    get_loan,
)
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import compute_fee, compute_rate, make_rows
from protocol.contracts.lending.top_ups import list_top_up_products, quote_top_up
from protocol.contracts.members.records import get_by_account, get_member
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.security.collateral import compute_cover
from protocol.contracts.security.records import CASES, get_case, list_guarantees
from protocol.contracts.security.replaced_loans import REPLACED_MAX, list_replaced
from protocol.contracts.security.rules import SecurityRules
from protocol.elections.decision import WHOLE_BP
from protocol.errors import CallFailed, Rejected
from protocol.finance.schedule import ROWS_MAX
from protocol.money import compute_day
from protocol.params import AMOUNT_MAX
from protocol.types import Height, Seconds
from protocol.vm.context import Context, Environment
from protocol.vm.records import replace
from protocol.vm.view import View

LATE_DAYS: Final = (1, 30, 60, 90)
LOANS_WALKED_MAX: Final = 100_000
"""Loans that one answer looks at; `isComplete` says whether there are more."""
LOANS_A_TURN: Final = 20
PAGE_MAX: Final = 100
SECURED: Final = "secured"
"""An application for which all stands that its product asks for: derived, since it can change any day."""

_Number = Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)]
_Amount = Annotated[str, msgspec.Meta(pattern="^[0-9]{1,19}$")]


class LoanParams(Params):
    """A loan."""

    loan: _Number
    at: At = None


class LoansParams(Params):
    """All loans from a number on, or those of a member that are open."""

    address: AddressParam | None = None
    after: _Number = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=PAGE_MAX)] = 30
    at: At = None


class ClosedLoansParams(Params):
    """A member, and `next` of the page before."""

    address: AddressParam
    before: _Number | None = None
    limit: Annotated[int, msgspec.Meta(ge=1, le=PAGE_MAX)] = 30


class QuoteParams(Params):
    """A loan that somebody could ask for; `principal` and `income`, of a year, in minor units. With an
    address the answer says what would be decided if its member asked, and `replaces` can name that member's
    loans that a top-up would pay off."""

    product: Annotated[int, msgspec.Meta(ge=1, lt=1 << 16)]
    principal: _Amount
    rows: Annotated[int, msgspec.Meta(ge=1, le=ROWS_MAX)]
    at: At = None
    address: AddressParam | None = None
    income: _Amount = "0"
    replaces: Annotated[tuple[_Number, ...], msgspec.Meta(max_length=REPLACED_MAX)] = ()

    def __post_init__(self) -> None:
        if self.replaces and self.address is None:
            raise ValueError("replaces needs the borrower's address")


class LoanForm(Form):
    """A loan; `due` and `payoff` are those of the day, `owed` is what is left of one that was charged off.

    An application for which all stands that its product asks for is `secured`, an approval that was not
    accepted in time `lapsed`; `cover` is what guarantors and collateral count for. `replaces` are the loans
    that a top-up pays off, and `topUpProducts` the products whose loans could replace this one today.
    `hasLien` says that accepting the loan has granted, or will grant, the co-op a lien on the current
    account. `hasAutopay` says whether it is repaid automatically, and is null if the co-op's rules lack that.
    """

    loan: int
    member: int
    address: str
    product: int
    product_name: str
    asset: int
    status: str
    purpose: str
    principal: str
    interest: str
    rows: int
    applied_day: int
    start_day: int | None
    terms_hash: str | None
    principal_out: str
    due: str
    payoff: str
    advance: str
    days_late: int
    loan_class: int
    notices: int
    allowance: str
    owed: str | None
    cover: str
    guarantors: int
    has_lien: bool
    has_autopay: bool | None
    can_prepay: bool
    replaces: list[int]
    top_up_products: list[int]


class LoanRead(Form):
    """A loan on a day (of the co-op's calendar, from 1970)."""

    height: int
    as_of: int
    loan: LoanForm


class LoanPage(Form):
    """Loans by number; ask again after `next` unless it is nil."""

    height: int
    as_of: int
    items: list[LoanForm]
    next: int | None


class RowForm(Form):
    """A row of a schedule."""

    row: int
    due_day: int
    principal: str
    interest: str
    principal_paid: str
    interest_paid: str
    is_paid: bool
    is_due: bool


class ScheduleForm(Form):
    """The rows of a loan; none before it is paid out."""

    height: int
    as_of: int
    loan: int
    rows: list[RowForm]


class DecisionForm(Form):
    """What would be decided today: `approved`, `committee` when people would decide, or `refused`; the rule
    that says so with its limit and what was found; what score and savings carry, and the rate of interest."""

    outcome: str
    rule: str | None
    limit: int | str | None
    actual: int | str | None
    carries: str
    score: int
    rate_ppm: int


class QuoteForm(Form):
    """What a loan would cost if it were paid out on the day; `ratePpm` is that of all it costs a year.

    The rate of interest is one of `rateFromPpm` to `rateToPpm`, by the score of whom it is lent to, and what
    is said is said of the lowest; both are one when no score is asked, or the address of a member was given.
    For a top-up, `fee` includes `topUpFee`, and the member receives the principal less `fee` and `payoff`.
    """

    height: int
    as_of: int
    interest: str
    fee: str
    rate_ppm: int | None
    rows: list[RowForm]
    rate_from_ppm: int
    rate_to_ppm: int
    decision: DecisionForm | None = None
    payoff: str = "0"
    top_up_fee: str = "0"


async def get_one(call: Call, params: LoanParams) -> LoanRead:
    """Show a loan and how it stands."""
    with _open(call, params.at) as (view, height, today):
        return LoanRead(height, today, show_loan(call, view, params.loan, today))


async def list_loans(call: Call, params: LoansParams) -> LoanPage:
    """List loans by number."""
    with _open(call, params.at) as (view, height, today):
        numbers = _list_numbers(call, view, params)
        found = [show_loan(call, view, number, today) for number in numbers[: params.limit]]
    return LoanPage(height, today, found, found[-1].loan if len(numbers) > params.limit else None)


async def list_closed(call: Call, params: ClosedLoansParams) -> LoanPage:
    """List the loans that a member has repaid, newest first."""
    with _open(call, None) as (view, height, today):
        numbers = [
            number
            for number in reversed(call.store.index.list_loans(call.member_of(view, params.address)))
            if (params.before is None or number < params.before)
            and (loan := LOANS.get(view, LOANS.key(number)))
            and loan.status in (LoanStatus.CLOSED, LoanStatus.RECOVERED)
        ]
        found = [show_loan(call, view, number, today) for number in numbers[: params.limit]]
    return LoanPage(height, today, found, found[-1].loan if len(numbers) > params.limit else None)


async def get_schedule(call: Call, params: LoanParams) -> ScheduleForm:
    """Show the rows of a loan."""
    with _open(call, params.at) as (view, height, today):
        get_loan(view, params.loan)
        rows = [row for _, row in INSTALMENTS.scan(view, params.loan)]
    return ScheduleForm(height, today, params.loan, show_rows(rows, today))


async def quote(call: Call, params: QuoteParams) -> QuoteForm:
    """Say what a loan would cost."""
    principal = int(params.principal)
    with _open(call, params.at) as (view, height, today):
        product = get_product(view, params.product)
        check_range(product, min(principal, AMOUNT_MAX), params.rows)
        decision = None if params.address is None else _try(call, view, Height(height), params, product)
        if params.address is not None:
            product = apply_member_pay_day(view, call.member_of(view, params.address), product)
        low, high = _find_rates(view, product) if decision is None else (decision.rate_ppm,) * 2
        top_up = quote_top_up(view, product, params.replaces, today, LendingRules.after(view))
        product = include_charges(view, top_up.include_fee(replace(product, rate_ppm=low)), principal)
        rows = make_rows(product, principal, params.rows, today, LendingRules.after(view))
        rate, fee = compute_rate(product, principal, rows, today), compute_fee(product, principal)
    interest, listed = sum([row.interest for row in rows]), show_rows(list(rows), today)
    return QuoteForm(
        height,
        today,
        str(interest),
        str(fee),
        rate,
        listed,
        low,
        high,
        decision,
        str(top_up.payoff),
        str(top_up.fee),
    )


def _find_rates(view: View, product: Product) -> tuple[int, int]:
    """Return the lowest and the highest rate at which a product lends, by whatever score."""
    bands = get_table(view, product.asset).bands
    additions = [band.addon_ppm for band in bands] if product.by_score else [0]
    low, high = (min(product.rate_ppm + addon, RATE_MAX_PPM) for addon in (min(additions), max(additions)))
    return low, high


def _try(call: Call, view: View, height: Height, params: QuoteParams, product: Product) -> DecisionForm:
    """Ask for a loan in a view that nobody keeps, and let the policy decide."""
    assert params.address is not None
    address = parse_network_address(params.address, call.facts.hrp)
    seconds, offset = Seconds(call.time_ms_of(height) // 1_000), call.facts.genesis.utc_offset_seconds
    next_height, today = Height(height + 1), compute_day(seconds, offset)
    world = Environment(seconds, today, next_height, 0, bytes(32), (address,), utc_offset_seconds=offset)
    running = REGISTRY.at(tuple([pair for pair in get_versions(view) if REGISTRY.find(*pair) is not None]))
    assert running is not None, "it names only what is installed"
    ctx = Context(view, running, world, running.by_name["lending"], address)
    member, _ = get_by_account(view, address)
    offer = limit(ctx, member, product.asset, AMOUNT_MAX, AMOUNT_MAX, AMOUNT_MAX)
    rate = min(product.rate_ppm + offer.addon_ppm * product.by_score, RATE_MAX_PPM)
    amount, income = int(params.principal), min(int(params.income), AMOUNT_MAX)
    outcome, reason = "approved", None
    try:
        asked = (address, params.product, amount, params.rows, income, "")
        decide(
            ctx, apply_for_top_up(ctx, *asked, params.replaces) if params.replaces else apply_for(ctx, *asked)
        )
    except CallFailed as failed:
        if failed.code not in (LendingError.NOT_ELIGIBLE, LendingError.COMMITTEE):
            raise
        outcome, reason = (
            "refused" if failed.code == LendingError.NOT_ELIGIBLE else "committee",
            failed.reason,
        )
    bounds = (None, None) if reason is None else (_bound(reason.limit), _bound(reason.actual))
    rule = None if reason is None else reason.rule
    return DecisionForm(outcome, rule, *bounds, str(offer.amount), offer.score, rate)


def _bound(value: int | str | bytes | None) -> int | str | None:
    return to_hex(value) if isinstance(value, bytes) else value


@contextmanager
def _open(call: Call, at: At) -> Iterator[tuple[View, int, int]]:
    """Open a state with its height and the day of the co-op's calendar; what a contract refuses, refuse."""
    height = call.state_height_of(at)
    seconds = Seconds(call.time_ms_of(height) // 1_000)
    with call.state(height) as state:
        try:
            yield View(state), height, compute_day(seconds, call.facts.genesis.utc_offset_seconds)
        except CallFailed as failed:
            raise Rejected(failed.code, failed.reason.rule) from failed


def _list_numbers(call: Call, view: View, params: LoansParams) -> list[int]:
    """List the numbers after one, one more than were asked for when there are more."""
    if params.address is None:
        walk = LOANS.scan(view, start=LOANS.key(params.after) + b"\x00")
        return [LOANS.parts(key)[0] for key, _ in islice(walk, params.limit + 1)]
    member = call.member_of(view, params.address)
    found = [number for _, number in LOANS.scan_index(view, BY_MEMBER, member)]
    return [number for number in found if number > params.after]


def show_loan(call: Call, view: View, number: int, today: int) -> LoanForm:
    """Return a loan as it stands on a day."""
    loan = get_loan(view, number)
    product = get_product(view, loan.product)
    book = open_if_disbursed(view, number, today)
    claim = CLAIMS.get(view, CLAIMS.key(number))
    cover, guarantors = find_security(view, number, today)
    return LoanForm.of(
        loan,
        loan=number,
        address=format_address(get_member(view, loan.member).account, call.facts.hrp),
        product_name=product.name,
        asset=product.asset,
        status=_name_status(loan, product, cover, guarantors, today),
        applied_day=loan.applied,
        start_day=loan.start or None,
        terms_hash=loan.terms_hash if loan.start else None,
        principal_out=book.state.principal_out if book else 0,
        due=book.count_due() if book and claim is None else 0,
        payoff=book.count_payoff() if book and claim is None else 0,
        advance=book.state.advance if book else 0,
        days_late=book.days_late() if book and claim is None else 0,
        loan_class=book.state.loan_class if book else 0,
        notices=book.state.notices if book else 0,
        allowance=book.state.allowance if book else 0,
        owed=None if claim is None else claim.left,
        cover=cover,
        guarantors=guarantors,
        can_prepay=loan.status == LoanStatus.ACTIVE and has_prepayments(product, LendingRules.after(view)),
        replaces=list(list_replaced(view, number)),
        top_up_products=list_top_up_products(view, book) if book else [],
        has_lien=is_lien_granted(view, number)
        if loan.start
        else LendingRules.after(view).liens and has_set_off(view, loan.product),
        has_autopay=has_autopay(view, number) if LendingRules.after(view).autopay else None,
    )


def find_security(view: View, number: int, today: int) -> tuple[int, int]:
    """Return what stands for a loan today, and how many guarantors do."""
    if CASES.get(view, CASES.key(number)) is None:
        return 0, 0
    cover = compute_cover(view, number, get_case(view, number), today, SecurityRules.after(view))
    return cover, len(list_guarantees(view, number))


def _name_status(loan: Loan, product: Product, cover: int, guarantors: int, today: int) -> str:
    if loan.status == LoanStatus.APPLIED and is_secured(product, loan.principal, cover, guarantors):
        return SECURED
    return name_status(loan, today)


def name_status(loan: Loan, today: int) -> str:
    """Return the status of a loan on a day, on which its approval may have lapsed."""
    has_lapsed = loan.status == LoanStatus.APPROVED and is_lapsed(loan, today)
    return choice_json(LoanStatus, LoanStatus.LAPSED if has_lapsed else loan.status)


def show_rows(rows: list[Instalment], today: int) -> list[RowForm]:
    """Write the rows of a schedule as they stand on a day."""
    return [RowForm.of(row, row=number, is_due=row.due_day <= today) for number, row in enumerate(rows, 1)]


class RiskParams(Params):
    """The loans of an asset."""

    asset: int = 1
    at: At = None


class RiskLine(Form):
    """What is out of loans that are more than so many days late, and its part of all that is out.

    `partBp` is rounded down. `atRiskBp` is rounded to the nearest, as on all screens and reports.
    """

    days: int
    loans: int
    principal: str
    part_bp: int
    at_risk_bp: int


class Risk(Form):
    """The portfolio of an asset on a day (of the co-op's calendar, from 1970)."""

    height: int
    as_of: int
    loans: int
    principal: str
    allowance: str
    at_risk: list[RiskLine]
    is_complete: bool


async def get_risk(call: Call, params: RiskParams) -> Risk:
    """Add up what is out by how late it is."""
    portfolio, at, after, left, has_more = Portfolio(), params.at, 0, LOANS_WALKED_MAX, True
    while has_more and left:
        await call.work.turn()
        with _open(call, at) as (view, height, today):
            size, products = min(LOANS_A_TURN, left), list_products(view, params.asset)
            rows = list(islice(STATES.scan(view, start=STATES.key(after) + b"\x00"), size + 1))
            for key, stored in rows[:size]:
                (after,) = STATES.parts(key)
                portfolio.put(after, read_debt(view, after, stored, products))
            allowance = sum_totals(view, params.asset).allowance
        at, left, has_more = height, left - size, len(rows) > size
    whole, lines = portfolio.owed.total(), []
    for days in LATE_DAYS:
        count, part = portfolio.sum_at_risk(today, days + (days > 1))
        lines.append(
            RiskLine(days, count, str(part), part * WHOLE_BP // (whole or 1), Ratio(part, whole).bp or 0)
        )
    return Risk(height, today, len(portfolio.debts), str(whole), str(allowance), lines, not has_more)


_WITHOUT_MEMBER: Final = PublicCase("anyone, without `address`", lambda params: params.address is None)

METHODS: tuple[Method[Any], ...] = (
    Method(
        "loan_get",
        LoanParams,
        LoanRead,
        "A loan, and how it stands.",
        get_one,
        ("lending.no_loan", "chain.pruned"),
        access=LOAN_READERS,
    ),
    Method(
        "loan_list",
        LoansParams,
        LoanPage,
        "Loans by number, or those of a member that are open.",
        list_loans,
        ("members.unknown_member", "chain.pruned"),
        access=Access(
            owner=owners.ADDRESS, offices=STAFF, auditor=engagements.LOANS_OF_ADDRESS, if_books_public=True
        ),
    ),
    Method(
        "loan_listClosed",
        ClosedLoansParams,
        LoanPage,
        "The loans that a member has repaid, newest first.",
        list_closed,
        ("members.unknown_member",),
        access=ADDRESS_READERS,
    ),
    Method(
        "loan_getSchedule",
        LoanParams,
        ScheduleForm,
        "The rows of a loan, with what of them is paid.",
        get_schedule,
        ("lending.no_loan", "chain.pruned"),
        access=LOAN_READERS,
    ),
    Method(
        "loan_quote",
        QuoteParams,
        QuoteForm,
        "What a loan would cost if it were paid out now, and what would be decided for a member.",
        quote,
        (
            "lending.no_product",
            "lending.terms",
            "lending.no_loan",
            "lending.status",
            "lending.no_top_ups",
            "lending.overdue",
            "lending.too_little_repaid",
            "lending.too_small",
            "lending.being_replaced",
            "members.unknown_member",
            "chain.pruned",
        ),
        access=Access(
            public_case=_WITHOUT_MEMBER, owner=owners.ADDRESS, offices=LENDING, if_books_public=True
        ),
    ),
    Method(
        "loan_getRisk",
        RiskParams,
        Risk,
        "What is out on loans, and how much of it is late by more than 0, 30, 60 and 90 days.",
        get_risk,
        ("chain.pruned",),
        access=Access(is_public=True, small_groups=small_groups.hide_in_risk),
    ),
)
