"""Taking a payment back out of its loan (version 4), because the money behind it never came.

*Source*: docs/internals/loan-history.md#reversals.
"""

from collections.abc import Iterable
from typing import Final

from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.lending import checkpoints, cover, recoveries
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.debts import find_current_account
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.events import Reversed
from protocol.contracts.lending.history import act_for, reopen, revise
from protocol.contracts.lending.payments import (
    PAYMENTS,
    Payment,
    Source,
    get_entry,
    get_payment,
    locate,
    reduce_entry,
)
from protocol.contracts.lending.posting import Split, load_book, save_book
from protocol.contracts.lending.records import DAY_NEVER, Entry, LoanStatus, get_loan, get_origin
from protocol.contracts.lending.replay import History
from protocol.contracts.members.records import OPEN_STATUSES, get_member
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.value_dates import MovedDate, Reason, note_moved
from protocol.vm.context import Context, fail
from protocol.vm.records import replace
from protocol.vm.view import View

REPLAY_GAS: Final = 300_000
"""The most that the replay of a reversal may use, which leaves enough for putting the amount back."""


def take_out(ctx: Context, loan: int, event: int, amount: int) -> None:
    """Return so much of a payment to the borrower's current account, as far as the loan still has it.

    *Rule*: the loan of a former member stays closed.
    """
    history, entry = History(ctx.view, loan), get_entry(ctx.view, loan, event)
    borrower, amount = get_member(ctx.view, history.loan.member), min(amount, entry.amount)
    if entry.is_reversed or borrower.status not in OPEN_STATUSES:
        return
    ctx = act_for(ctx, borrower.account)
    if history.loan.status in (LoanStatus.CHARGED_OFF, LoanStatus.RECOVERED):
        reduce_entry(ctx.view, loan, event, entry, amount)
        recoveries.raise_claim(ctx, loan, amount)
        _note_running_years(ctx, history, event, entry, amount)
    elif ctx.attempt(REPLAY_GAS, lambda: _replay_without(ctx, history, event, entry, amount)) is not None:
        _put_back(ctx, history, event, entry, amount)
    ctx.emit(Reversed(loan, history.loan.member, event, amount))


def reverse_payment(ctx: Context, loan: int, event: int, entry: Entry) -> Book:
    """Return a whole payment to its payer on the word of officers; returns today's book.

    *Rule*: the payer keeps the money, so there is no fallback, and released security forbids it.

    Raises:
        CallFailed: NOT_REVERSIBLE.
    """
    view, history = ctx.view, History(ctx.view, loan)
    check_security_held(ctx, loan)
    revision = revise(ctx, history, locate(event, entry.day, get_payment(view, loan, event)))
    reduce_entry(view, loan, event, entry, entry.amount)
    book = revision.post(-entry.amount, entry.payer)
    ctx.emit(Reversed(loan, history.loan.member, event, entry.amount))
    return book


def check_security_held(ctx: Context, loan: int) -> None:
    """Check that a payment may go back to its payer, which released security forbids: NOT_REVERSIBLE."""
    if cover.is_released(ctx.view, loan, get_loan(ctx.view, loan), ctx.environment.day):
        fail(LendingError.NOT_REVERSIBLE, "lending.replay", None, loan)


def find_first_reversible_day(view: View, number: int, book: Book) -> int:
    """Return the first value date of the payments that `reverse_payment` reaches in today's book."""
    if not (book.rules.value_dates and book.state.events):
        return 0
    start = History(view, number).find_earlier_start(0)
    if start is None or cover.is_released(view, number, book.loan, book.state.as_of):
        return DAY_NEVER
    return start.first_day


def _replay_without(ctx: Context, history: History, event: int, entry: Entry, amount: int) -> None:
    view, number, stored = ctx.view, history.number, history.stored
    payment = get_payment(view, number, event)
    position = locate(event, entry.day, payment)
    if history.loan.status == LoanStatus.CLOSED and payment is None and event == stored.events:
        stored.sealed = get_origin(
            view, number
        ).sealed  # earlier versions sealed a secured loan at its payoff
    is_released = cover.is_released(view, number, history.loan, ctx.environment.day)
    revision = revise(ctx, history, position)
    reduce_entry(view, number, event, entry, amount)
    book = revision.post(-amount, refunded_max=amount)
    is_covered = cover.MISSING_COVER.get(view, cover.MISSING_COVER.key(number)) is None
    is_safe = event == stored.events and (amount == entry.amount or is_covered)
    if is_released and not is_safe and book.state.advance > stored.advance:
        # The payoff has become an advance, which could be refunded although the security is gone.
        fail(LendingError.NOT_REVERSIBLE, "lending.replay", None, number)


def _put_back(ctx: Context, history: History, event: int, entry: Entry, amount: int) -> None:
    """Let what a payment paid be owed again from today on."""
    view, number, today = ctx.view, history.number, ctx.environment.day
    book, before = load_book(ctx, number, history.loan)
    payment = get_payment(view, number, event) or Payment(Source.TRANSFER, entry.day)
    old = replace(book.state)
    book.put_back(amount, payment.interest, payment.penalty)
    split = Split.between(book.state, old)
    left = replace(
        payment,
        interest=max(payment.interest - split.interest, 0),
        penalty=max(payment.penalty - split.penalty, 0),
    )
    PAYMENTS.put(view, PAYMENTS.key(number, event), left)
    reduce_entry(view, number, event, entry, amount)
    reopen(ctx, number, book)
    current = find_current_account(view, book.loan.member, book.product.asset)
    with cut_off.stamped(ctx, entry.day, PostingCode.LOAN_MOVED):
        save_book(ctx, number, book, before, current, -sum(split))
    checkpoints.store_barrier(ctx, number, book)
    _note_owed_again(ctx, history, cut_off.list_years(ctx, book.product.asset, entry.day), split)
    note_moved(
        ctx,
        MovedDate(
            book.product.asset, amount, entry.day, today, Reason.LOAN_HISTORY, book.loan.member, number
        ),
    )


def _note_running_years(ctx: Context, history: History, event: int, entry: Entry, amount: int) -> None:
    """Let a payment be owed at the end of the years in which its loan was not charged off yet."""
    asset, payment = history.product.asset, get_payment(ctx.view, history.number, event)
    later = cut_off.list_years(ctx, asset, history.stored.as_of)
    years = [year for year in cut_off.list_years(ctx, asset, entry.day) if year not in later]
    penalty = min(payment.penalty, amount) if payment else 0
    interest = min(payment.interest, amount - penalty) if payment else 0
    _note_owed_again(ctx, history, years, Split(penalty, interest, amount - penalty - interest))


def _note_owed_again(ctx: Context, history: History, years: Iterable[int], split: Split) -> None:
    current = find_current_account(ctx.view, history.loan.member, history.product.asset)
    for year in years:
        cut_off.note_for_year(ctx, year, current, -sum(split))
        for account, part in split.list_accounts(history.product, history.loan.product):
            cut_off.note_for_year(ctx, year, account, part, history.number)
