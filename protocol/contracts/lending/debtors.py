"""Collecting all debts of one member in their order (version 4).

The order is: reversed payments, arrears, charged-off claims, and what guarantors have paid. Owed charges come
last, since their job takes only what the lien leaves. A debtor is visited in the night after a credit and on
the days planned here, and costs nothing on other nights.

*Source*: docs/internals/ledger.md#collection.
"""

from collections.abc import Callable, Iterator
from functools import partial
from itertools import islice
from typing import Final

from protocol.contracts import deferrals
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import CLAIM_ALLOWANCES, CREDITED, count_owed, plan_set_off
from protocol.contracts.lending.arrears import collect_due, free_advances
from protocol.contracts.lending.claims import CLAIM_GAS
from protocol.contracts.lending.collection import set_off_claim
from protocol.contracts.lending.debts import (
    REVIEW,
    SAVINGS_AFTER_DAYS,
    OldClaims,
    count_recourse,
    find_current_account,
    has_recourse,
    list_recourse,
    note_debt,
    update_lien,
)
from protocol.contracts.lending.estates import is_pause_over, reaching_estate
from protocol.contracts.lending.outside_payments import list_running_loans
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import LOANS, LoanStatus, get_loan, visit_by
from protocol.contracts.lending.set_off import is_frozen, note_set_off, take_from_savings
from protocol.contracts.lending.taken_holdings import note_savings_taken
from protocol.contracts.loan_debts import DEBTS, RECOURSE
from protocol.contracts.member_claims import (
    ALLOWANCE_BANDS,
    DEBTORS,
    claim_key,
    count_claim,
    follow_claim,
    repay_claim,
)
from protocol.contracts.members.records import find_by_account
from protocol.contracts.open_book import OpeningError, check_arrived
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context

DEBTOR_GAS_MAX: Final = 480_000
"""Most that one debtor may use in a night. Debts for which it is not enough wait for the next night."""
REVIEWED_PER_RUN: Final = 200
"""Loans from before version 4 whose debts one daily run looks at."""


def collect_from_debtor(ctx: Context, key: bytes) -> None:
    """Apply a debtor's money to the debts.

    *Rule*: the next night tries again after a failure, and while money in the account is frozen or on hold.
    """
    view, (since, owner, asset) = ctx.view, CREDITED.parts(key)
    CREDITED.delete(view, key)
    account, member = account_key(owner, Chart.FREE_BALANCE, asset), find_by_account(view, owner) or 0
    gas_end = view.gas_used + DEBTOR_GAS_MAX - CLAIM_GAS
    is_estate = bool(member) and is_pause_over(ctx, member)
    with view.touching_nobody(), reaching_estate(ctx, member, asset, when=is_estate):
        is_done = deferrals.isolate(ctx, CLAIM_GAS, partial(_collect_reversed, ctx, owner, asset)) is None
        for number, step in _walk_loans(ctx, member, asset, since) if member else ():
            is_done = is_done and view.gas_used < gas_end and _attempt(ctx, member, number, step)
        row = get_account(view, account)
        is_held_up = row is not None and (row.credit_balance if row.is_frozen else row.debits_pending)
    if not is_done or (is_held_up and count_owed(view, owner, asset)):
        plan_set_off(view, account, ctx.environment.day + 1)


def _collect_reversed(ctx: Context, owner: Address, asset: int) -> None:
    """Repay a claim in class 1630, from savings too once it is old enough, and provide for the rest."""
    view, today = ctx.view, ctx.environment.day
    account, member = account_key(owner, Chart.FREE_BALANCE, asset), find_by_account(view, owner)
    taken, debtor = repay_claim(ctx, owner, asset, AMOUNT_MAX), DEBTORS.get(view, DEBTORS.key(asset, owner))
    if debtor is not None and CLAIM_ALLOWANCES.get(view, CLAIM_ALLOWANCES.key(owner, asset)) is not None:
        if member and today - debtor.since >= SAVINGS_AFTER_DAYS and not is_frozen(view, account):
            check_arrived(view, member)
            free_advances(ctx, member, asset, count_claim(view, owner, asset))
            taken += repay_claim(ctx, owner, asset, AMOUNT_MAX)
            saved = take_from_savings(ctx, member, count_claim(view, owner, asset), claim_key(owner, asset))
            note_savings_taken(ctx, member, asset, saved)
            taken += saved
        follow_claim(ctx, owner, asset)
        days = [debtor.since + age for age, _ in ALLOWANCE_BANDS if debtor.since + age > today]
        if count_claim(view, owner, asset):
            plan_set_off(view, account, min([*days, _find_review_day(debtor.since, today)]))
    if member:
        note_set_off(ctx, member, asset, taken)


def _find_review_day(since: int, today: int) -> int:
    """Return the next day on which a debt looks for savings that have become free."""
    return today + SAVINGS_AFTER_DAYS - (today - since) % SAVINGS_AFTER_DAYS


def _walk_loans(
    ctx: Context, member: int, asset: int, since: int
) -> Iterator[tuple[int, Callable[[], None]]]:
    """Yield a member's loans in the order of their debts, each with the step that collects it."""
    view = ctx.view
    for number in list_running_loans(view, member, asset):
        yield number, partial(collect_due, ctx, number, since)
    for key, debt in list(DEBTS.scan(view, member)):
        if debt.is_charged_off and debt.asset == asset:
            yield DEBTS.parts(key)[1], partial(set_off_claim, ctx, DEBTS.parts(key)[1])
    for number, debt in list_recourse(view, member):
        if debt.asset == asset:
            yield number, partial(_collect_recourse, ctx, number, asset)


def _collect_recourse(ctx: Context, number: int, asset: int) -> None:
    view, loan, today = ctx.view, get_loan(ctx.view, number), ctx.environment.day
    recourse = RECOURSE.get(view, RECOURSE.key(loan.product, number))
    assert recourse is not None, "it was listed just now"
    set_off_claim(ctx, number, from_savings=today - recourse.since >= SAVINGS_AFTER_DAYS)
    if count_recourse(view, number):
        account = find_current_account(view, loan.member, asset)
        plan_set_off(view, account, _find_review_day(recourse.since, today))


def _attempt(ctx: Context, member: int, number: int, step: Callable[[], None]) -> bool:
    """Collect one debt; returns whether that succeeded. A failure is reported as a deferred loan."""

    def run() -> None:
        check_arrived(ctx.view, member)
        step()

    loan, expected = get_loan(ctx.view, number), (OpeningError.BOOK_OPEN,)
    if loan.status == LoanStatus.ACTIVE and deferrals.LOAN.is_deferred(ctx.view, loan.product, number):
        return deferrals.isolate(ctx, CLAIM_GAS, run) is None  # Only its daily visit clears the report.
    if deferrals.LOAN.process(ctx, loan.product, number, (CLAIM_GAS, run), expected=expected) is None:
        return True
    visit_by(ctx.view, number, ctx.environment.day + 1)
    return False


def review_old_debts(ctx: Context) -> bool:
    """Have the next debtors from before version 4 visited tonight; returns whether all of them have been."""
    view = ctx.view
    progress = REVIEW.peek(view, REVIEW.key()) or OldClaims()
    if progress.is_done:
        return True
    rows = list(islice(LOANS.scan(view, start=LOANS.key(progress.after) + b"\x00"), REVIEWED_PER_RUN))
    number = progress.after
    for key, loan in rows:
        (number,) = LOANS.parts(key)
        debt_key = DEBTS.key(loan.member, number)
        if loan.status == LoanStatus.ACTIVE and not has_recourse(view, loan.product, number):
            old = DEBTS.get(view, debt_key)
            note_debt(ctx, number, loan, get_product(view, loan.product).asset, old.amount if old else 0)
        if (debt := DEBTS.get(view, debt_key)) is not None:
            plan_set_off(view, update_lien(ctx, loan.member, debt.asset), ctx.environment.day)
    progress = OldClaims(number, is_done=len(rows) < REVIEWED_PER_RUN)
    REVIEW.put(view, REVIEW.key(), progress)
    return progress.is_done
