"""What money from a bank, a counter or an employer does to a member's loans, and how that is undone.

`allocation.py` calls these functions after it has credited the current account. None of them fails: money
that a loan refuses stays in that account.

*Source*: docs/internals/ledger.md#lending.
"""

from collections.abc import Callable
from functools import partial
from typing import Final, TypeVar

from protocol.contracts.lending import collection, repayments
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.posting import load_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.members.records import get_member
from protocol.contracts.shares.queue import STAYING
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.view import View

STEP_GAS_MAX: Final = 400_000
"""A step that needs more gas counts as refused."""

T = TypeVar("T")


def _attempt(ctx: Context, step: Callable[[], T]) -> T | None:
    """Return the result of a step, or None if it is refused, which leaves nothing of it."""
    results: list[T] = []
    ctx.attempt(STEP_GAS_MAX, lambda: results.append(step()))
    return results[0] if results else None


def list_running_loans(view: View, member: int, asset: int) -> list[int]:
    """List a member's running loans in a currency, by the day of their first unpaid instalment."""
    found = []
    for _, number in loans.LOANS.scan_index(view, loans.BY_MEMBER, member):
        loan = loans.get_loan(view, number)
        if loan.status == loans.LoanStatus.ACTIVE and get_product(view, loan.product).asset == asset:
            first_unpaid = min(loans.get_state(view, number).unpaid_n, loan.rows - 1)
            found.append((loans.get_instalment(view, number, first_unpaid).due_day, number))
    return [number for _, number in sorted(found)]


def count_loan_room(ctx: Context, number: int, asked: int, value_day: int) -> int:
    """Return what to offer a loan: what is asked, up to its payoff, or what was due on a day if more."""
    inside, loan = ctx.enter(loans.ID), loans.get_loan(ctx.view, number)
    books, day = [load_book(inside, number, loan)[0]], _find_value_day(ctx, number, value_day)
    if day < ctx.environment.day and books[0].count_due() > asked:
        _attempt(ctx, lambda: books.append(repayments.recall(inside, number, loan, day)))
    due, payoff = min([book.count_due() for book in books]), min([book.count_payoff() for book in books])
    return max(min(asked, payoff), due)


def _find_value_day(ctx: Context, number: int, day: int) -> int:
    """Return the nearest day to which a payment on a loan can be backdated."""
    return max(day, ctx.environment.day - loans.BACKDATE_DAYS_MAX, loans.get_origin(ctx.view, number).as_of)


def pay(
    ctx: Context, account: Address, number: int, at_most: int, value_day: int, is_only_due: bool
) -> tuple[int, int]:
    """Pay on a loan from its borrower's account; returns the amount and its event, or 0 for a recovery."""
    today = ctx.environment.day
    if loans.get_loan(ctx.view, number).status == loans.LoanStatus.CHARGED_OFF:
        amount = _attempt(ctx, partial(collection.recover.call_as, ctx, account, number, at_most)) or 0
        assert type(amount) is int, "it returns what it took"
        return amount, 0
    day = _find_value_day(ctx, number, value_day)
    step = partial(_repay_and_backdate, ctx, account, number, at_most, is_only_due)
    paid = _attempt(ctx, partial(step, day)) if day < today else None
    return paid or _attempt(ctx, partial(step, today)) or (0, 0)


def _repay_and_backdate(
    ctx: Context, account: Address, number: int, at_most: int, is_only_due: bool, day: int
) -> tuple[int, int]:
    inside, today = ctx.enter(loans.ID), ctx.environment.day
    loan = loans.get_loan(inside.view, number)
    books = [load_book(inside, number, loan)[0]]
    if day < today:
        books.append(repayments.recall(inside, number, loan, day))
    amount = min(at_most, *[book.count_due() if is_only_due else book.count_payoff() for book in books])
    if not amount:
        return 0, 0
    repayments.repay.call_as(ctx, account, number, amount)
    event = loans.get_state(inside.view, number).events
    if day < today:
        repayments.backdate(inside, number, event, day)
    return amount, event


def undo(ctx: Context, number: int, event: int) -> None:
    """Return a payment to the borrower's current account."""
    if event and _may_reopen(ctx.view, number, event):
        _attempt(ctx, partial(repayments.reverse, ctx.enter(loans.ID), number, event))


def _may_reopen(view: View, number: int, event: int) -> bool:
    """Return whether a payment's loan is running, or was closed by that payment for a member who stays.

    Otherwise a later payoff would become an advance that the borrower can have refunded, after the savings
    that secured the loan were released.
    """
    loan = loans.get_loan(view, number)
    if loan.status != loans.LoanStatus.CLOSED:
        return True
    is_payoff = loans.get_state(view, number).events == event
    return is_payoff and get_member(view, loan.member).status in STAYING
