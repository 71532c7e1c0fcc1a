"""Top-ups (version 3): a new loan that pays running loans off and pays out the rest.

The application is judged as if those loans were repaid. The product of the new loan says how much of them
must have been repaid, and what the top-up costs. Its conditions are checked at every step up to the
acceptance, so a loan that has become overdue meanwhile stops it.

*Source*: docs/internals/ledger.md#lending.
"""

from collections.abc import Sequence
from typing import Annotated

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import cover
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.clearing import check_cleared
from protocol.contracts.lending.disbursement_charges import include_charges
from protocol.contracts.lending.errors import LendingError, TopUpError
from protocol.contracts.lending.events import Repaid, ToppedUp
from protocol.contracts.lending.own_savings import adjust_lock
from protocol.contracts.lending.posting import BOOK_GAS, add_event, load_book, open_book, save_book
from protocol.contracts.lending.product_options import OPTIONS
from protocol.contracts.lending.product_records import Product, get_product, get_stored, options_of
from protocol.contracts.lending.records import (
    BY_MEMBER,
    LOANS,
    EntryKind,
    Loan,
    LoanId,
    LoanStatus,
    get_loan,
    get_state,
)
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import compute_fee
from protocol.contracts.security import api as security
from protocol.contracts.security.replaced_loans import REPLACED_MAX, TOP_UPS, TopUp, list_replaced
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, check_amount, mul_div
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.values import Amount
from protocol.vm.view import View


class Payoff(Record):
    """What pays a replaced loan off."""

    loan: LoanId
    amount: Amount


class TopUpTerms(Record):
    """What a top-up pays off on a day, and what that costs."""

    payoffs: Annotated[tuple[Payoff, ...], AtMost(REPLACED_MAX), "none: it replaces no running loan"] = ()
    fee: Annotated[Amount, "for the top-up; the fee of the offer includes it"] = 0

    @property
    def payoff(self) -> int:
        """Return what pays all replaced loans off."""
        return sum([one.amount for one in self.payoffs])

    def include_fee(self, product: Product) -> Product:
        """Return a product whose flat fee includes this one, so that rate, hash and postings count it."""
        return replace(product, fee_flat=product.fee_flat + self.fee)


def check_replaceable(view: View, member: int, product: Product, replaces: Sequence[int]) -> None:
    """Check that loans are running loans of a member which no other application replaces.

    Raises:
        CallFailed: NO_TOP_UPS; NO_LOAN, alike for an unknown loan and for another member's; STATUS; TERMS;
            BEING_REPLACED.
    """
    if options_of(product).top_up_after_bp == WHOLE_BP:
        fail(TopUpError.NO_TOP_UPS, "lending.top_up")
    own = [number for _, number in LOANS.scan_index(view, BY_MEMBER, member)]
    waiting = [n for n in own if get_loan(view, n).status in (LoanStatus.APPLIED, LoanStatus.APPROVED)]
    for at, number in enumerate(replaces):
        if number not in own:
            fail(LendingError.NO_LOAN, "lending.loan_of_member", None, number)
        if number in replaces[:at]:
            fail(LendingError.TERMS, "lending.replaced_once", None, number)
        asset = get_product(view, get_loan(view, number, LoanStatus.ACTIVE).product).asset
        if asset != product.asset:
            fail(LendingError.TERMS, "lending.replaced_asset", product.asset, asset)
        for other in waiting:
            if number in list_replaced(view, other):
                fail(TopUpError.BEING_REPLACED, "lending.replaced_by", other, number)


def put_top_up(view: View, number: int, replaces: tuple[int, ...]) -> None:
    """Record which loans an application replaces."""
    TOP_UPS.put(view, TOP_UPS.key(number), TopUp(replaces))


def quote_top_up(
    view: View, product: Product, replaces: Sequence[int], day: int, rules: LendingRules
) -> TopUpTerms:
    """Return what it takes to replace loans on a day. One that has been repaid meanwhile needs nothing."""
    return _sum_up(product, _open_books(view, replaces, day, rules))


def _open_books(view: View, replaces: Sequence[int], day: int, rules: LendingRules) -> list[tuple[int, Book]]:
    books = []
    for number in replaces:
        loan = get_loan(view, number)
        if loan.status not in (LoanStatus.CLOSED, LoanStatus.RECOVERED):
            product, state = get_product(view, loan.product), get_state(view, number)
            books.append((number, open_book(view, number, loan, product, state, day, rules)))
    return books


def _sum_up(product: Product, books: list[tuple[int, Book]]) -> TopUpTerms:
    terms = TopUpTerms(tuple([Payoff(number, check_amount(book.count_payoff())) for number, book in books]))
    rate = options_of(product).top_up_fee_bp
    return replace(terms, fee=mul_div(check_amount(terms.payoff), rate, WHOLE_BP, Rounding.HALF_EVEN))


def _is_current(book: Book) -> bool:
    return book.loan.status == LoanStatus.ACTIVE and not book.days_late()


def _count_repaid_bp(book: Book) -> int:
    return mul_div(
        book.loan.principal - book.state.principal_out, WHOLE_BP, book.loan.principal, Rounding.FLOOR
    )


def list_top_up_products(view: View, book: Book) -> list[int]:
    """List the open products whose loans could replace a loan as it stands."""
    if not _is_current(book):
        return []
    least = [(OPTIONS.parts(key)[0], options.top_up_after_bp) for key, options in OPTIONS.scan(view)]
    reached = [number for number, bp in least if bp < WHOLE_BP and bp <= _count_repaid_bp(book)]
    stored = [(number, get_stored(view, number)) for number in reached]
    return [number for number, one in stored if one.is_open and one.terms.asset == book.product.asset]


def check_top_up(ctx: Context, number: int, product: Product, principal: int) -> TopUpTerms:
    """Check that an application can replace its loans today; returns the terms, empty for an ordinary one.

    Raises:
        CallFailed: OVERDUE, TOO_LITTLE_REPAID, TOO_SMALL.
    """
    view, least_bp = ctx.view, options_of(product).top_up_after_bp
    books = _open_books(view, list_replaced(view, number), ctx.environment.day, LendingRules.of(ctx))
    if not books:
        return TopUpTerms()
    view.charge(BOOK_GAS * len(books))
    for old, book in books:
        if not _is_current(book):
            fail(TopUpError.OVERDUE, "lending.replaced_overdue", None, old)
        if (repaid_bp := _count_repaid_bp(book)) < least_bp:
            fail(TopUpError.TOO_LITTLE_REPAID, "lending.top_up_after_bp", least_bp, repaid_bp)
    terms = _sum_up(product, books)
    needed = terms.payoff + compute_fee(
        terms.include_fee(include_charges(view, product, principal)), principal
    )
    if principal < needed:
        fail(TopUpError.TOO_SMALL, "lending.principal", check_amount(needed), principal)
    return terms


def pay_off_replaced(ctx: Context, number: int, loan: Loan, owner: Address, terms: TopUpTerms) -> None:
    """Pay the replaced loans off with a loan that has just been disbursed, and move what they locked to it.

    Rules: 1. the payoff earns nobody a credit score: its rows count as paid with another loan, and the old
        guarantees end before it. 2. it cannot be reversed, which would hand the borrower more than was lent.
    """
    for payoff in terms.payoffs:
        _end_guarantees(ctx, payoff.loan)
        book, before = load_book(ctx, payoff.loan, get_loan(ctx.view, payoff.loan))
        book.pay(payoff.amount)
        event = add_event(ctx, payoff.loan, book.state, EntryKind.PAID, payoff.amount, owner)
        book.state.sealed = event
        source = account_key(owner, Chart.FREE_BALANCE, book.product.asset)
        save_book(ctx, payoff.loan, book, before, source, payoff.amount)
        ctx.emit(Repaid(payoff.loan, loan.member, event, payoff.amount, left=0))
        ctx.emit(ToppedUp(payoff.loan, loan.member, by=number))
    if list_replaced(ctx.view, number):
        security.lock_promised(ctx, number)
        adjust_lock(ctx, number, loan, get_product(ctx.view, loan.product), loan.principal)


def _end_guarantees(ctx: Context, number: int) -> None:
    """End the guarantees of a replaced loan. A top-up must not free security for money that may bounce."""
    if not LendingRules.of(ctx).clearing_period:
        security.end_guarantees(ctx, number)
        return
    if cover.has_security(ctx.view, number, get_loan(ctx.view, number)):
        check_cleared(ctx, number)
    cover.end_guarantees(ctx, number)
