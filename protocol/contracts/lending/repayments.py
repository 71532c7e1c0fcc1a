"""Repayments: taken from whoever pays, given back when too much, reversed, or counted from an earlier day.

*Source*: docs/internals/ledger.md#lending, #d10, #d20.
"""

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from protocol.codec import Value
from protocol.contracts.ledger.accounts import MEMBER_FREE, account_key, get_account, open_account
from protocol.contracts.lending.applications import get_own
from protocol.contracts.lending.book import Book, reset
from protocol.contracts.lending.book_2 import Book2
from protocol.contracts.lending.daily_job import wake
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.notify import tell
from protocol.contracts.lending.posting import (
    add_event,
    count_loan,
    load_book,
    post_change,
    save_book,
    save_state,
    write_rows,
)
from protocol.contracts.lending.product_records import Product, get_terms, ledger_key
from protocol.contracts.lending.records import (
    ACTIVE,
    BACKDATE_DAYS_MAX,
    CLOSED,
    EVENTS,
    FORGIVEN,
    ID,
    INTEREST_INCOME,
    LOAN,
    PAID,
    PENALTY_INCOME,
    REFUNDED,
    REPLAY_EVENTS_MAX,
    TAKEN,
    WAIVED,
    EventRow,
    Instalment,
    Loan,
    State,
    get_instalment,
    get_loan,
    get_origin,
    get_sequel,
    get_state,
    get_version,
    put_loan,
    put_state,
)
from protocol.contracts.lending.terms import find_due_day
from protocol.contracts.members.records import MEMBER, get_member
from protocol.contracts.members.status import bind
from protocol.contracts.security import api as security
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import EventType
from protocol.vm.kinds import AMOUNT, U32, Field
from protocol.vm.view import View

_OF_LOAN: Final = (Field("loan", LOAN), Field("member", MEMBER))
REPAID: Final = EventType(
    ID,
    5,
    "repaid",
    (*_OF_LOAN, Field("event", U32), Field("amount", AMOUNT), Field("left", AMOUNT, "that pays it off")),
    "Somebody paid on a loan.",
)
GAVE_BACK: Final = EventType(
    ID, 6, "gave_back", (*_OF_LOAN, Field("amount", AMOUNT)), "What was paid too much went back."
)
REVERSED: Final = EventType(
    ID,
    7,
    "reversed",
    (*_OF_LOAN, Field("event", U32), Field("amount", AMOUNT)),
    "A payment was reversed, and what came after it was done over.",
)
FORGAVE: Final = EventType(
    ID, 8, "forgave", (*_OF_LOAN, Field("amount", AMOUNT)), "Penalties or interest were forgiven."
)
BACKDATED: Final = EventType(
    ID,
    19,
    "backdated",
    (*_OF_LOAN, Field("event", U32), Field("days", U32, "by which it counts earlier than it did")),
    "A payment counts from the day on which the money was taken, and what came after it was done over.",
)


def repay(ctx: Context, payer: Address, number: int, amount: int) -> Value:
    """Pay on a loan, from one's own free balance; returns what still pays it off."""
    loan = get_loan(ctx.view, number, ACTIVE)
    return _pay(ctx, payer, number, loan, amount)


def pay_due(ctx: Context, payer: Address, number: int, at_most: int) -> Value:
    """Pay what is due today, at most so much and at most what the payer has; returns what was paid.

    *Rule*: made for standing orders, so that nothing due, or a loan that is paid off, is no failure.
    """
    loan = get_loan(ctx.view, number)
    if loan.status != ACTIVE:
        return 0
    book, _ = load_book(ctx, number, loan)
    row = get_account(ctx.view, account_key(payer, MEMBER_FREE, book.product.asset))
    free = 0 if row is None else max(row[5] - row[3] - row[2], 0)
    amount = min(book.count_due(), at_most, free)
    if amount:
        _pay(ctx, payer, number, loan, amount)
    return amount


def _pay(ctx: Context, payer: Address, number: int, loan: Loan, amount: int) -> int:
    book, before = load_book(ctx, number, loan)
    book.pay(amount)
    event = add_event(ctx, number, book.state, PAID, amount, payer)
    source = account_key(payer, MEMBER_FREE, book.product.asset)
    save_book(ctx, number, book, before, source, amount)
    left = book.count_payoff()
    ctx.emit(REPAID, number, loan.member, event, amount, left)
    return left


def refund(ctx: Context, owner: Address, number: int) -> Value:
    """Give the borrower back what is kept in advance of his loan; returns it."""
    loan = get_own(ctx, owner, number, ACTIVE, CLOSED)
    book, before = load_book(ctx, number, loan)
    amount = book.state.advance
    if not amount:
        fail(LendingError.NOTHING, "lending.advance", 1, 0)
    book.state.advance = 0
    add_event(ctx, number, book.state, REFUNDED, amount, owner)
    save_book(ctx, number, book, before, account_key(owner, MEMBER_FREE, book.product.asset), -amount)
    ctx.emit(GAVE_BACK, number, loan.member, amount)
    return amount


def waive(ctx: Context, number: int, of_interest: bool, amount: int) -> Value:
    """Forgive penalties or interest that are due; returns what is owed of them still.

    *Rule*: what is forgiven is income no more; the product says how much of it one decision forgives.
    """
    loan = get_loan(ctx.view, number, ACTIVE)
    book, before = load_book(ctx, number, loan)
    kind, rule, most = WAIVED, "lending.waive_max", book.product.waive_max
    owed, forgive, income = book.count_penalty, book.waive, PENALTY_INCOME
    if of_interest:
        kind, rule, most = FORGIVEN, "lending.forgive_max", book.product.forgive_max
        owed, forgive, income = book.count_interest, book.forgive, INTEREST_INCOME
    limit = min(most, owed())
    if amount > limit:
        fail(LendingError.TOO_MUCH, rule, limit, amount)
    forgive(amount)
    add_event(ctx, number, book.state, kind, amount, get_member(ctx.view, loan.member).account)
    save_book(ctx, number, book, before, ledger_key(income, book.product, loan.product), amount)
    ctx.emit(FORGAVE, number, loan.member, amount)
    return owed()


# --- doing a history over


def reverse(ctx: Context, number: int, event: int) -> Value:
    """Reverse a payment: its money goes back to who paid, and all that came after it is done over in the
    order of the days; returns what now pays the loan off.

    *Rule*: who was released stays released. Guarantees and collateral that were freed as principal was paid
        are not bound again, and a loan that was closed with any of them is not opened again.

    Raises:
        CallFailed: NO_EVENT; NOT_REVERSIBLE when the loan was rescheduled since or closed with security, too
            much has happened, or a refund or a waiver after it would have had no ground.
    """
    view, loan = ctx.view, get_loan(ctx.view, number, ACTIVE, CLOSED)
    before = get_state(view, number)
    row = _get_payment(view, number, event, before)
    EVENTS.put(view, EVENTS.key(number, event), (*row[:5], True))
    book = _do_over(ctx, number, loan, before)
    target = account_key(Address(row[4]), MEMBER_FREE, book.product.asset)
    open_account(view, target)
    if isinstance(book, Book2):
        _check_paid(number, before, book.state, -row[3])
        save_state(ctx, number, book, before, target, -row[3])
    else:
        put_state(view, number, loan.product, book.state)
        _check_paid(number, before, book.state, -row[3])  # after the gas that version 1 has always taken
        post_change(ctx, loan.product, book.product, before, book.state, target, -row[3], number)
        tell(ctx, number, book, before)
    ctx.emit(REVERSED, number, loan.member, event, row[3])
    return book.count_payoff()


def backdate(ctx: Context, number: int, event: int, day: int) -> Value:
    """Let a payment count from the earlier day on which its money was taken; returns what now pays off.

    Rules: 1. the difference is posted today: no day of the ledger changes. 2. nobody dates his own loan.

    Raises:
        CallFailed: VALUE_DAY; COMMITTEE; what `reverse` raises.
    """
    view, today = ctx.view, ctx.environment.day
    loan = get_loan(view, number, ACTIVE, CLOSED)
    if ctx.actor == get_member(view, loan.member).account:
        fail(LendingError.COMMITTEE, "lending.own_loan", None, number)
    before = get_state(view, number)
    event = event or before.events
    row = _get_payment(view, number, event, before)
    most = min(BACKDATE_DAYS_MAX, today - get_origin(view, number).as_of)
    if today - day > most:
        fail(LendingError.VALUE_DAY, "lending.days_back", most, today - day)
    if day > row[2]:
        fail(LendingError.VALUE_DAY, "lending.days_later", 0, day - row[2])
    EVENTS.put(view, EVENTS.key(number, event), (*row[:2], day, *row[3:]))
    book = _do_over(ctx, number, loan, before)
    _check_paid(number, before, book.state, 0)
    save_state(ctx, number, book, before, b"", 0)
    ctx.emit(BACKDATED, number, loan.member, event, row[2] - day)
    return book.count_payoff()


def _get_payment(view: View, number: int, event: int, state: State) -> EventRow:
    """Return a payment after which all can be done over."""
    row = EVENTS.get(view, EVENTS.key(number, event))
    if row is None or row[1] != PAID or row[5]:
        fail(LendingError.NO_EVENT, "lending.event", None, event)
    count = state.events - state.sealed
    if event <= state.sealed or count > REPLAY_EVENTS_MAX:
        fail(LendingError.NOT_REVERSIBLE, "lending.replay", REPLAY_EVENTS_MAX, count)
    return row


def _do_over(ctx: Context, number: int, loan: Loan, before: State) -> Book:
    """Write the rows of a loan as its events are now; open it again if it owes."""
    view = ctx.view
    product = get_terms(view, loan)
    book = _replay(ctx, number, product, loan, before)
    write_rows(ctx, number, book, range(loan.rows))
    if loan.status == CLOSED and not book.is_settled():
        loan = book.loan = replace(loan, status=ACTIVE)
        put_loan(view, number, loan)
        bind(view, loan.member, ID)
        wake(ctx, loan.product)
        count_loan(ctx, loan.product, 1)
        security.register(ctx, number, loan.member, product.asset, product.guarantors_max, product.collateral)
        security.bind(ctx, number)
    return book


def _check_paid(number: int, before: State, after: State, more: int) -> None:
    """Refuse a history that lacks payments: calling a loan in seals them and leaves the origin."""
    if _count_paid(after) != _count_paid(before) + more:
        fail(LendingError.NOT_REVERSIBLE, "lending.called_in", None, number)


def _count_paid(state: State) -> int:
    return state.interest_paid + state.penalty_paid + state.advance - state.principal_out


def _replay(ctx: Context, number: int, product: Product, loan: Loan, stored: State) -> Book:
    """Do over everything since the rows were made that still counts."""
    view = ctx.view

    def load(n: int) -> Instalment:
        return reset(get_instalment(view, number, n))

    state = get_origin(view, number)
    book, events = Book(product, loan, state, load), _read_events(view, number, stored)
    if get_version(ctx) > 1:
        if any(book.row(n).due_day != find_due_day(product, state.as_of, n + 1) for n in range(loan.rows)):
            fail(LendingError.NOT_REVERSIBLE, "lending.called_in", None, number)
        # Each version does over the days that were its own.
        old_until = get_sequel(view, number, stored)[:2]
        events = sorted(events)
        _replay_events(book, [one for one in events if one[:2] <= old_until], old_until[0])
        events = [one for one in events if one[:2] > old_until]
        book = Book2(product, loan, state, book.row, old_until[0] > 0)
    _replay_events(book, events, ctx.environment.day)
    state.events, state.sealed, state.notices = stored.events, stored.sealed, stored.notices
    return book


def _read_events(view: View, number: int, stored: State) -> Iterable[tuple[int, int, int, int]]:
    """Read (day, event, kind, amount) of what still counts, each as it is needed."""
    for event in range(stored.sealed + 1, stored.events + 1):
        row = EVENTS.get(view, EVENTS.key(number, event))
        assert row is not None, "events have no gaps"
        _, kind, day, amount, _, is_reversed = row
        if not is_reversed:
            yield day, event, kind, amount


def _replay_events(book: Book, events: Iterable[tuple[int, int, int, int]], last_day: int) -> None:
    for day, event, kind, amount in events:
        book.settle(day)
        if kind in (PAID, TAKEN):
            book.pay(amount)
        else:
            _replay_gift(book, event, kind, amount)
    book.settle(last_day)


def _replay_gift(book: Book, event: int, kind: int, amount: int) -> None:
    """Give back or forgive once more what was, when there still is as much."""
    owed = {REFUNDED: book.state.advance, WAIVED: book.count_penalty(), FORGIVEN: book.count_interest()}[kind]
    if amount > owed:
        fail(LendingError.NOT_REVERSIBLE, "lending.replay_event", None, event)
    if kind == REFUNDED:
        book.state.advance -= amount
    elif kind == WAIVED:
        book.waive(amount)
    else:
        book.forgive(amount)
