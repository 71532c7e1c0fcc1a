"""What money from a bank, a counter or an employer does to a member's loans, and how that is undone.

`allocation.py` calls these functions after it has credited the current account. None of them fails: money
that a loan refuses stays in that account.

*Source*: docs/internals/ledger.md#lending.
"""

from collections.abc import Callable
from functools import partial
from typing import Final, NamedTuple, TypeVar

from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.liens import count_owed
from protocol.contracts.lending import collection, recoveries, repayments
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.arrears import refund_advance
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.cover import ENDED_LOANS
from protocol.contracts.lending.debts import is_account_held, list_recourse
from protocol.contracts.lending.history import act_for, pay_as_of
from protocol.contracts.lending.payments import (
    Source,
    count_due_soon,
    count_late_tomorrow,
    walk_posted_since,
)
from protocol.contracts.lending.posting import load_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.recoveries import OWN_RECOVERIES, THE_COOP
from protocol.contracts.lending.replay import find_first_day, recall
from protocol.contracts.lending.reversals import take_out
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.loan_debts import DEBTS
from protocol.contracts.member_claims import count_collectable
from protocol.contracts.members.records import find_by_account, get_member
from protocol.contracts.shares.queue import STAYING
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.value_dates import (
    VALUE_DAYS_MAX,
    MovedDate,
    Reason,
    note_moved,
    note_refused,
)
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.view import View

STEP_GAS_MAX: Final = 400_000
"""A step that needs more gas counts as refused."""
FOLLOW_GAS: Final = 400_000
"""A reversal undoes no further payment of the current account once it has used this much."""
_FROM_CURRENT_ACCOUNT: Final = (
    Source.TRANSFER,
    Source.STANDING_ORDER,
    Source.SET_OFF,
    Source.CURRENT_ACCOUNT,
)

T = TypeVar("T")


def attempt(ctx: Context, step: Callable[[], T]) -> T | None:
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


def list_closed_since(ctx: Context, member: int, asset: int, day: int) -> list[int]:
    """List a member's loans in a currency that were still running after a day, and have been repaid since."""
    view, found = ctx.view, []
    if day < ctx.environment.day and LendingRules.of(ctx).value_dates:
        for number in _list_ended(view, member, day + 1):
            loan = loans.get_loan(view, number)
            is_closed = loan.status == loans.LoanStatus.CLOSED and loan.start <= day
            if is_closed and get_product(view, loan.product).asset == asset:
                found.append(number)
    return found


def _list_ended(view: View, member: int, since: int) -> list[int]:
    return [ENDED_LOANS.parts(key)[1] for key, ended in ENDED_LOANS.scan(view, member) if ended.day >= since]


def list_payable(ctx: Context, member: int, asset: int, value_day: int) -> list[int]:
    """List the loans that money with a value date can pay."""
    return list_closed_since(ctx, member, asset, value_day) + list_running_loans(ctx.view, member, asset)


def count_loan_room(ctx: Context, number: int, asked: int, value_day: int) -> int:
    """Return what to offer a loan: what is asked, up to its payoff, or what was due on a day if more."""
    inside, loan, today = ctx.enter(loans.ID), loans.get_loan(ctx.view, number), ctx.environment.day
    books = [load_book(inside, number, loan)[0]]
    if LendingRules.of(ctx).value_dates:
        day = find_loan_day(ctx, number, value_day)
        past = attempt(ctx, partial(recall, ctx.view, LendingRules.of(ctx), number, day, today))
        books = books if past is None else [past]
    elif (day := _find_value_day(ctx, number, value_day)) < today and books[0].count_due() > asked:
        attempt(ctx, lambda: books.append(repayments.recall(inside, number, loan, day)))
    due, payoff = min([book.count_due() for book in books]), min([book.count_payoff() for book in books])
    return max(min(asked, payoff), due)


# --- paying


def pay(
    ctx: Context, account: Address, number: int, at_most: int, value_day: int, is_only_due: bool
) -> tuple[int, int]:
    """Pay on a loan from its borrower's account; returns the amount and its event, or 0 for a recovery."""
    today = ctx.environment.day
    if LendingRules.of(ctx).value_dates:
        return _pay_dated(ctx, number, at_most, min(value_day, today), is_only_due)
    if loans.get_loan(ctx.view, number).status == loans.LoanStatus.CHARGED_OFF:
        return _recover(ctx, account, number, at_most), 0
    day = _find_value_day(ctx, number, value_day)
    step = partial(_repay_and_backdate, ctx, account, number, at_most, is_only_due)
    paid = attempt(ctx, partial(step, day)) if day < today else None
    return paid or attempt(ctx, partial(step, today)) or (0, 0)


def _recover(ctx: Context, account: Address, number: int, at_most: int) -> int:
    amount = attempt(ctx, partial(collection.recover.call_as, ctx, account, number, at_most)) or 0
    assert type(amount) is int, "it returns what it took"
    return amount


def _pay_dated(ctx: Context, number: int, at_most: int, value_day: int, is_only_due: bool) -> tuple[int, int]:
    """Pay from the earliest day that the loan's history allows, and report it if that is a later one."""
    view, today, loan = ctx.view, ctx.environment.day, loans.get_loan(ctx.view, number)
    written, asset = loans.get_state(view, number).as_of, get_product(view, loan.product).asset
    if loan.status == loans.LoanStatus.CHARGED_OFF:
        day = max(value_day, today - VALUE_DAYS_MAX, written)
        amount = attempt(ctx, partial(recover_as_of, ctx, number, at_most, day)) or 0
        note_later_day(ctx, number, loan, amount, value_day, day)
        if not amount:
            refused = min(at_most, recoveries.get_claim(view, number).left)
            note_refused(ctx, asset, refused, value_day, loan.member, number)
        return amount, 0
    count: Callable[[Book], int] = count_due_soon if is_only_due else Book.count_payoff
    source, first = (
        Source.OUTSIDE_FOR_DUE if is_only_due else Source.OUTSIDE,
        find_loan_day(ctx, number, value_day),
    )
    for day in dict.fromkeys((first, max(first, written), today)):
        paid = attempt(ctx, partial(pay_as_of, ctx, number, at_most, day, count, source))
        if paid is not None:
            # If nothing is owed on the later day, the money may still have been owed on its own.
            was_owed = not is_only_due or (
                day > value_day and _was_overdue(view, number, loan, value_day, day)
            )
            note_later_day(ctx, number, loan, paid[0] or at_most * was_owed, value_day, day)
            return paid
    note_refused(ctx, asset, at_most, value_day, loan.member, number)
    return 0, 0


def recover_as_of(ctx: Context, number: int, at_most: int, day: int) -> int:
    """Pay the co-op's own claim on a charged-off loan from the current account; returns the amount."""
    view, loan = ctx.view, loans.get_loan(ctx.view, number)
    owner, asset = get_member(view, loan.member).account, get_product(view, loan.product).asset
    amount = min(at_most, recoveries.get_claim(view, number).left, count_collectable(view, owner, asset))
    if amount:
        source = account_key(owner, Chart.FREE_BALANCE, asset)
        with cut_off.stamped(ctx, day, PostingCode.LOAN_RECOVERED):
            collection.pay_claim(act_for(ctx, owner), number, loan, source, amount)
        recoveries.note_cut_off(ctx, number, loan, Chart.RECOVERIES, amount, day)
    return amount


def _was_overdue(view: View, number: int, loan: loans.Loan, value_day: int, day: int) -> bool:
    """Return whether an instalment was due by a day and unpaid on the value date, in any of the schedules."""
    rows = [*loans.ARCHIVE.scan(view, number, loan.reschedules), *loans.INSTALMENTS.scan(view, number)]
    return any(row.due_day <= day and (row.owed or row.paid_day > value_day) for _, row in rows)


def find_loan_day(ctx: Context, number: int, value_day: int) -> int:
    """Return the earliest day, from a value date on, for which a payment on a loan can count."""
    today = ctx.environment.day
    return (
        today
        if value_day >= today
        else find_first_day(ctx.view, number, max(value_day, today - VALUE_DAYS_MAX))
    )


def note_later_day(
    ctx: Context, number: int, loan: loans.Loan, amount: int, value_day: int, day: int
) -> None:
    """Report an amount for a loan if it counts from a later day than its value date."""
    if day > value_day:
        reasons = {ctx.environment.day - VALUE_DAYS_MAX: Reason.TOO_OLD, loan.start: Reason.BEFORE_OPENING}
        asset, reason = get_product(ctx.view, loan.product).asset, reasons.get(day, Reason.LOAN_HISTORY)
        note_moved(ctx, MovedDate(asset, amount, value_day, day, reason, loan.member, number))


def refund_overpayments(ctx: Context, member: int, asset: int, value_day: int) -> None:
    """Refund what a later payoff turns out to have paid too much, now that earlier money is posted."""
    for number in list_closed_since(ctx, member, asset, value_day):
        if loans.get_state(ctx.view, number).advance:
            attempt(ctx, partial(refund_advance, ctx.enter(loans.ID), number, AMOUNT_MAX))


# --- undoing


def undo(ctx: Context, number: int, event: int, amount: int, value_day: int) -> None:
    """Return so much of what `pay` has paid to the current account. Before version 4, all or nothing."""
    if not LendingRules.of(ctx).value_dates:
        if event and _may_reopen(ctx.view, number, event):
            attempt(ctx, partial(repayments.reverse, ctx.enter(loans.ID), number, event))
    elif event:
        attempt(ctx, partial(take_out, ctx, number, event, amount))
    else:
        attempt(ctx, partial(recoveries.reverse_recovery, ctx, number, amount, value_day))


class CreditDays(NamedTuple):
    """When money came in: the day from which it counts, and the one on which it was credited."""

    value_day: int
    posted: int


def follow_money(
    ctx: Context, account: Address, asset: int, amount: int, since: CreditDays, kept: int = 0
) -> None:
    """Undo what a current account has paid for its member's loans since a credit, until it holds an amount.

    A guarantor also gives back what the credit itself paid, and what would have paid the co-op first, had the
    credit not hidden its debts.
    If there are more payments than `FOLLOW_GAS` allows, the rest of the amount enters the exceptions report.

    Args:
        kept: the part of the credit that stayed in the current account.
    """
    view = ctx.view
    if not LendingRules.of(ctx).value_dates:
        return
    if count_collectable(view, account, asset) >= amount + count_owed(view, account, asset):
        return
    member, row = (
        find_by_account(view, account),
        get_account(view, account_key(account, Chart.FREE_BALANCE, asset)),
    )
    if member is None or row is None or row.is_frozen:
        return
    begun = view.gas_used
    payments = attempt(ctx, partial(_list_paid_since, view, member, asset, since)) or []
    for paid in _put_funded_first(payments, kept):
        rest = amount - count_collectable(view, account, asset)
        if view.gas_used - begun > FOLLOW_GAS:
            loan = loans.get_loan(view, paid.loan)
            note_later_day(ctx, paid.loan, loan, max(rest, 0), since.value_day, ctx.environment.day)
            return
        if paid.creditor != THE_COOP:
            rest = paid.amount if paid.is_funded else rest + _count_prior_debts(ctx, member, asset, paid)
        if (part := min(paid.amount, rest)) <= 0:
            continue
        if paid.event:
            undo(ctx, paid.loan, paid.event, part, paid.day)
        else:
            attempt(ctx, partial(recoveries.reverse_own, ctx, paid.loan, paid.day, paid.creditor, part))


class _Paid(NamedTuple):
    """What a current account has paid for a loan: an event, or else a recovery of a creditor."""

    day: int
    loan: int
    creditor: int
    event: int
    amount: int
    left: int
    is_funded: bool = False


def _put_funded_first(payments: list[_Paid], credit: int) -> list[_Paid]:
    """Order payments for undoing: the parts that the account could not have paid without a credit go first.

    Undoing others in their place would let later money count from the day of the credit.
    """
    funded, others = [], []
    for paid in sorted(payments):
        part = max(min(paid.amount, credit - paid.left), 0)
        credit -= part
        funded.append(paid._replace(amount=part, is_funded=True))
        others.append(paid._replace(amount=paid.amount - part))
    return [one for one in (*reversed(funded), *reversed(others)) if one.amount]


def _count_prior_debts(ctx: Context, member: int, asset: int, paid: _Paid) -> int:
    """Return the arrears and charged-off claims that would have ranked before a guarantor's repayment."""
    view, day, owed = ctx.view, paid.day, 0
    for key, debt in DEBTS.scan(view, member):
        number = DEBTS.parts(key)[1]
        loan = loans.get_loan(view, number)
        if debt.asset == asset and loan.status == loans.LoanStatus.ACTIVE:
            if number == paid.loan or is_account_held(view, loan.product, number, day):
                owed += attempt(ctx, partial(_count_arrears_since, ctx, number, day)) or 0
        elif debt.asset == asset and debt.is_charged_off and loans.get_state(view, number).as_of <= day:
            owed += recoveries.get_claim(view, number).left
    return owed


def _count_arrears_since(ctx: Context, number: int, day: int) -> int:
    """Return what was to be set off for a running loan as a day began, and has not been paid since."""
    past = recall(ctx.view, LendingRules.of(ctx), number, day - 1, ctx.environment.day)
    if past is None:
        return 0
    book, _ = load_book(ctx.enter(loans.ID), number, loans.get_loan(ctx.view, number))
    is_unpaid = book.days_in_default() > ctx.environment.day - day
    return min(count_late_tomorrow(past), book.count_collectable()) if is_unpaid else 0


def _list_paid_since(view: View, member: int, asset: int, since: CreditDays) -> list[_Paid]:
    """List what a member has paid for their own loans since a credit."""
    found, payers = [], (get_member(view, member).account, loans.ADDRESS_OF)
    numbers = [number for _, number in loans.LOANS.scan_index(view, loans.BY_MEMBER, member)]
    # A loan that closed long ago is listed only as a debt while its guarantors are repaid in parts.
    numbers += [number for number, _ in list_recourse(view, member)]
    for number in dict.fromkeys((*numbers, *_list_ended(view, member, 0))):
        stored = loans.STATES.get(view, loans.STATES.key(number))
        if stored is None or get_product(view, stored.product).asset != asset:
            continue
        for key, own in OWN_RECOVERIES.scan(view, number, start=OWN_RECOVERIES.key(number, since.value_day)):
            _, day, creditor = OWN_RECOVERIES.parts(key)
            if own.posted >= since.posted:
                found.append(_Paid(day, number, creditor, 0, own.amount, own.left))
        for event, entry, payment in walk_posted_since(view, number, stored.state.events, since.posted):
            is_own = payment.source in _FROM_CURRENT_ACCOUNT and entry.payer in payers
            if is_own and entry.day >= since.value_day:
                found.append(_Paid(entry.day, number, THE_COOP, event, entry.amount, payment.left))
    return found


# --- before version 4


def _find_value_day(ctx: Context, number: int, day: int) -> int:
    """Return the nearest day to which a payment on a loan can be backdated."""
    return max(day, ctx.environment.day - loans.BACKDATE_DAYS_MAX, loans.get_origin(ctx.view, number).as_of)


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
