"""The collection that the nights since a value date would have made, had the money been posted in time.

*Source*: docs/internals/loan-history.md#replay.
"""

from functools import partial
from typing import Final, NamedTuple

from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.ledger.liens import count_owed
from protocol.contracts.lending import collection, recoveries
from protocol.contracts.lending.autopay import has_autopay
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.clearing import CLEARING_DAYS
from protocol.contracts.lending.debts import count_recourse, find_current_account, is_account_held
from protocol.contracts.lending.events import SetOff
from protocol.contracts.lending.history import act_for, pay_as_of
from protocol.contracts.lending.outside_payments import (
    STEP_GAS_MAX,
    attempt,
    find_loan_day,
    list_payable,
    note_later_day,
    recover_as_of,
)
from protocol.contracts.lending.payments import Source, count_late_tomorrow, walk_posted_since
from protocol.contracts.lending.posting import load_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import ID, LoanStatus, get_loan, get_state
from protocol.contracts.lending.set_off import note_set_off
from protocol.contracts.lending.taken_holdings import list_taken, return_holding
from protocol.contracts.loan_debts import DEBTS
from protocol.contracts.member_claims import count_collectable
from protocol.contracts.members.records import get_member
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.value_dates import VALUE_DAYS_MAX, note_refused
from protocol.vm.context import Context
from protocol.vm.view import View

CATCH_UP_GAS: Final = 200_000
"""No further missed set-off is begun once those of one deposit have used this much."""
_ARREARS, _CLAIM, _GUARANTORS = range(3)
"""The order of a night's debts, as in `debtors.py`."""


class _Missed(NamedTuple):
    """A debt that the night after a day would have collected."""

    day: int
    rank: int
    loan: int


def catch_up(ctx: Context, member: int, asset: int, kept: int, value_day: int, last_night: int) -> None:
    """Make the set-offs that the nights since a value date would have made with money that is posted today.

    What those nights took from savings and advances in its place is given back.

    Args:
        kept: the part of the current account that is other money.
        last_night: the last day whose nightly run could have used the account.
    """
    view, begun, account = ctx.view, ctx.view.gas_used, get_member(ctx.view, member).account
    if count_collectable(view, account, asset) <= kept:
        return
    missed = _list_missed_claims(ctx, member, asset, value_day, last_night)
    for number in list_payable(ctx, member, asset, value_day):
        is_held = is_account_held(view, get_loan(view, number).product, number, value_day)
        if is_held or has_autopay(view, number):
            missed += _list_missed_arrears(ctx, number, value_day, last_night)
    while missed and (left := count_collectable(view, account, asset) - kept) > 0:
        step = min(missed)
        missed.remove(step)
        if view.gas_used - begun > CATCH_UP_GAS:
            note_later_day(ctx, step.loan, get_loan(view, step.loan), left, step.day, ctx.environment.day)
            return
        if step.rank != _ARREARS:
            attempt(ctx, partial(_collect_claim, ctx, step, left, value_day))
        elif attempt(ctx, partial(_collect_arrears, ctx, step, left)):
            # Later instalments are unpaid again if this has undone the enforcement that paid them.
            missed = [one for one in missed if (one.rank, one.loan) != (_ARREARS, step.loan)]
            again = _list_missed_arrears(ctx, step.loan, value_day, last_night)
            missed += [one for one in again if one >= step]
    for holding, amount in list_taken(ctx, member, asset, value_day):
        spare = min(amount, count_collectable(view, account, asset) - kept - count_owed(view, account, asset))
        if spare <= 0:
            return
        is_affordable = view.gas_used - begun <= CATCH_UP_GAS
        if not is_affordable or ctx.attempt(STEP_GAS_MAX, partial(return_holding, ctx, holding, spare)):
            note_refused(ctx, asset, spare, holding.day, member)


def _list_missed_arrears(ctx: Context, number: int, value_day: int, last_night: int) -> list[_Missed]:
    """List the days, from a value date on, for which a mandate or a set-off would have paid instalments."""
    book, _ = load_book(ctx.enter(ID), number, get_loan(ctx.view, number))
    first, days = find_loan_day(ctx, number, value_day), []
    is_ordered = has_autopay(ctx.view, number)
    for n in reversed(range(book.state.due_n)):
        row = book.row(n)
        if 0 < row.paid_day <= first:
            break
        day = max(row.due_day if is_ordered else book.find_deadline(row.due_day).last_day, first)
        if day < last_night + is_ordered and (day < row.paid_day or not row.is_paid):
            days.append(day)
    return [_Missed(day, _ARREARS, number) for day in dict.fromkeys(days)]


def _collect_arrears(ctx: Context, step: _Missed, at_most: int) -> int:
    if has_autopay(ctx.view, step.loan):
        return pay_as_of(ctx, step.loan, at_most, step.day, Book.count_collectable, Source.STANDING_ORDER)[0]
    amount, _ = pay_as_of(ctx, step.loan, at_most, step.day, count_late_tomorrow, Source.SET_OFF)
    _report_set_off(ctx, step.loan, amount)
    return amount


def _report_set_off(ctx: Context, number: int, amount: int) -> None:
    if amount:
        loan = get_loan(ctx.view, number)
        note_set_off(ctx, loan.member, get_product(ctx.view, loan.product).asset, amount)
        ctx.emit(SetOff(number, loan.member, amount))


def _list_missed_claims(
    ctx: Context, member: int, asset: int, value_day: int, last_night: int
) -> list[_Missed]:
    """List a member's charged-off claims, and the debts to guarantors once the money has cleared."""
    view, today, found = ctx.view, ctx.environment.day, []
    for key, debt in DEBTS.scan(view, member):
        number, first = DEBTS.parts(key)[1], max(value_day, today - VALUE_DAYS_MAX)
        if debt.asset != asset:
            continue
        if debt.is_charged_off:
            first = max(first, get_state(view, number).as_of - 1)
            found.append(_Missed(first, _CLAIM, number))
        if count_recourse(view, number):
            found.append(_Missed(max(first, value_day + CLEARING_DAYS - 1), _GUARANTORS, number))
    return [one for one in found if one.day < last_night]


def _collect_claim(ctx: Context, step: _Missed, at_most: int, value_day: int) -> None:
    number, night = step.loan, step.day + 1
    with recoveries.noting_own(ctx, number, night):
        amount = (recover_as_of if step.rank == _CLAIM else _repay_guarantors)(ctx, number, at_most, night)
    if step.rank == _CLAIM and step.day > value_day:
        note_later_day(ctx, number, get_loan(ctx.view, number), amount, value_day, night)
    _report_set_off(ctx, number, amount)


def _repay_guarantors(ctx: Context, number: int, at_most: int, day: int) -> int:
    """Repay from the borrower's current account what guarantors had paid before a day; returns the amount."""
    view, loan = ctx.view, get_loan(ctx.view, number)
    is_charged_off = loan.status == LoanStatus.CHARGED_OFF
    if is_charged_off and recoveries.get_claim(view, number).left:
        return 0  # The co-op comes first.
    called_later = 0 if is_charged_off else _sum_called_since(view, number, day)
    amount = max(min(at_most, count_recourse(view, number) - called_later), 0)
    if amount:
        source = find_current_account(view, loan.member, get_product(view, loan.product).asset)
        with cut_off.dated(ctx, day, PostingCode.GUARANTOR_REPAID):
            inside = act_for(ctx, get_member(view, loan.member).account)
            collection.pay_claim(inside, number, loan, source, amount)
    return amount


def _sum_called_since(view: View, number: int, day: int) -> int:
    """Return what guarantors have paid on a loan from a day on."""
    payments = walk_posted_since(view, number, get_state(view, number).events, day)
    return sum([entry.amount for _, entry, payment in payments if payment.source == Source.GUARANTORS])
