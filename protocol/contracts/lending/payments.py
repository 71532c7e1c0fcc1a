"""Making a payment on a book, and what version 4 records of it: where it came from and what it paid.

*Source*: docs/internals/loan-history.md#replay.
"""

from collections.abc import Iterator
from typing import Annotated, Final

from protocol.contracts.ledger.accounts import ACCOUNT, Side, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending import checkpoints, clearing
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.checkpoints import CHECKPOINT_EVENTS, Position
from protocol.contracts.lending.early_payments import Excess, put_excess
from protocol.contracts.lending.events import GaveBack
from protocol.contracts.lending.own_savings import LockedPart, Parts
from protocol.contracts.lending.posting import add_event, save_book
from protocol.contracts.lending.records import ADDRESS_OF, EVENTS, ID, Entry, EntryKind, State
from protocol.contracts.members.records import get_member
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint8, Uint32
from protocol.vm.view import View

AHEAD_DAYS: Final = 7
"""Money from outside that names no loan also pays the instalments of this many coming days."""


class Source(Choice):
    """Where a payment came from. Those from `CURRENT_ACCOUNT` on were taken by enforcement."""

    TRANSFER: Final = 1
    OUTSIDE: Final = 2
    OUTSIDE_FOR_DUE: Final = 3
    STANDING_ORDER: Final = 4
    SET_OFF: Final = 5
    CURRENT_ACCOUNT: Final = 6
    SAVINGS: Final = 7
    COLLATERAL: Final = 8
    GUARANTORS: Final = 9


FROM_OUTSIDE: Final = (Source.OUTSIDE, Source.OUTSIDE_FOR_DUE)


class Payment(Record):
    """Where a payment came from, and what it pays besides principal."""

    source: Annotated[Uint8, Source]
    posted: Annotated[Uint32, "day; the loan's event has the value date"]
    interest: Annotated[Amount, "including that of the instalments for which it waits"] = 0
    penalty: Amount = 0
    savings: Annotated[Parts, "the borrower's accounts from which it was taken"] = ()
    left: Annotated[Amount, "in the borrower's current account afterwards"] = 0


PAYMENTS: Final = Table(ID, 80, "payment", (uint_key("loan", 32), uint_key("event", 32)), Payment)


def get_payment(view: View, number: int, event: int) -> Payment | None:
    """Return the record of a payment. Other events, payoffs by a top-up and older payments have none."""
    return PAYMENTS.get(view, PAYMENTS.key(number, event))


def count_left(view: View, member: int, asset: int, amount: int = 0) -> int:
    """Return what stays in a member's current account after a payment of an amount."""
    owner = get_member(view, member).account
    row = ACCOUNT.peek(view, ACCOUNT.prefix + account_key(owner, Chart.FREE_BALANCE, asset))
    return 0 if row is None else max(row.available - amount, 0)


def get_entry(view: View, number: int, event: int) -> Entry:
    """Return an event of a loan."""
    entry = EVENTS.get(view, EVENTS.key(number, event))
    assert entry is not None, "events have no gaps"
    return entry


def walk_posted_since(view: View, number: int, events: int, day: int) -> Iterator[tuple[int, Entry, Payment]]:
    """Yield the event, entry and record of each payment that was posted from a day on, the newest first."""
    for event in range(events, 0, -1):
        entry, payment = get_entry(view, number, event), get_payment(view, number, event)
        if (entry.day if payment is None else payment.posted) < day:
            return
        if payment is not None and not entry.is_reversed:
            yield event, entry, payment


def reduce_entry(view: View, number: int, event: int, entry: Entry, amount: int) -> None:
    """Take an amount out of an event. An event of which nothing is left counts as reversed."""
    left = entry.amount - amount
    EVENTS.put(
        view,
        EVENTS.key(number, event),
        replace(entry, amount=left) if left else replace(entry, is_reversed=True),
    )
    clearing.limit_payment(view, number, event, left)


def locate(event: int, day: int, payment: Payment | None) -> Position:
    """Return the place of an event in its loan's history."""
    return Position(
        day, payment is not None and payment.source == Source.SET_OFF and payment.posted > day, event
    )


# --- what a payment asks of a book


def count_due_soon(book: Book) -> int:
    """Return what is due or falls due within `AHEAD_DAYS`, less what is paid ahead or deducted from pay."""
    state, coming = book.state, 0
    for n in range(state.due_n, book.loan.rows):
        if book.row(n).due_day > state.as_of + AHEAD_DAYS:
            break
        coming += book.row(n).owed
    wanted = min(book.count_due() + max(coming - state.advance, 0), book.count_payoff())
    return max(wanted - book.count_deducted(), 0)


def count_late_tomorrow(book: Book) -> int:
    """Return what the coming night sets off: all that can be collected, once some of it is past its grace."""
    state = book.state
    in_grace = [
        n for n in state.unpaid_rows if book.find_deadline(book.row(n).due_day).last_day > state.as_of
    ]
    late = sum([book.row(n).owed for n in state.unpaid_rows if n not in in_grace])
    return book.count_collectable() if late > book.count_deducted() else 0


# --- paying


def pay_and_split(book: Book, amount: int, excess: Excess, payment: Payment) -> Payment:
    """Pay on a book; returns the payment's record with the interest and penalties that it pays."""
    state = book.state
    interest, penalty = state.interest_paid + count_interest_ahead(book), state.penalty_paid
    book.pay(amount, excess)
    penalty = min(state.penalty_paid - penalty, amount)
    interest = max(state.interest_paid + count_interest_ahead(book) - interest, 0)
    return replace(payment, interest=min(interest, amount - penalty), penalty=penalty)


def count_interest_ahead(book: Book) -> int:
    """Return how much of the money that waits for coming instalments will pay their interest."""
    n, left, interest = book.state.due_n, book.state.advance, 0
    while left > 0 and n < book.loan.rows:
        row = book.row(n)
        n, left, interest = n + 1, left - row.owed, interest + min(left, row.interest)
    return interest


def pay_today(
    ctx: Context, number: int, book: Book, amount: int, payer: Address, source: int, excess: Excess
) -> int:
    """Pay on today's book, which the caller then saves; returns the number of the event."""
    view, today, event = ctx.view, ctx.environment.day, book.state.events + 1
    if book.rules.value_dates:
        if event % CHECKPOINT_EVENTS == 0:
            checkpoints.store(ctx, number, book, Position(today, False, event), event)
        note_clearing(ctx, number, book, event, amount, payer, source)
        savings = list_seized(view, amount) if source == Source.SAVINGS else ()
        # Enforcement has already moved its money to a clearing account.
        left = count_left(view, book.loan.member, book.product.asset, amount * (source <= Source.SET_OFF))
        payment = Payment(source, today, savings=savings, left=left)
        PAYMENTS.put(view, PAYMENTS.key(number, event), pay_and_split(book, amount, excess, payment))
    else:
        book.pay(amount, excess)
    kind = EntryKind.TAKEN_FROM_SECURITY if source >= Source.CURRENT_ACCOUNT else EntryKind.PAID
    add_event(ctx, number, book.state, kind, amount, payer)
    put_excess(view, book.product, number, event, excess)
    return event


def pay_out_advance(
    ctx: Context, number: int, book: Book, before: State, owner: Address, amount: int
) -> None:
    """Refund a part of the advance in today's book to the borrower's current account, and save the book."""
    book.state.advance -= amount
    add_event(ctx, number, book.state, EntryKind.REFUNDED, amount, owner)
    save_book(ctx, number, book, before, account_key(owner, Chart.FREE_BALANCE, book.product.asset), -amount)
    ctx.emit(GaveBack(number, book.loan.member, amount))


def note_clearing(
    ctx: Context, number: int, book: Book, event: int, amount: int, payer: Address, source: int
) -> None:
    """Record when a payment clears that is about to be made on a book.

    *Rule*: a payment from a member's own money clears with what that member last received from outside.
    """
    view, today, asset = ctx.view, ctx.environment.day, book.product.asset
    if source in (Source.COLLATERAL, Source.GUARANTORS):
        return
    clears = book.state.as_of + clearing.CLEARING_DAYS
    if source not in FROM_OUTSIDE:
        owner = get_member(view, book.loan.member).account if payer == ADDRESS_OF else payer
        clears = clearing.find_clearing_day(view, owner, asset, today)
        amount = min(amount, clearing.count_uncleared(view, owner, asset, today))
    payment = clearing.UnclearedPayment(book.loan.product, clears, amount, book.state.principal_out)
    clearing.note_payment(ctx, number, event, payment)


def list_seized(view: View, amount: int) -> Parts:
    """List the savings accounts from which this call's newest set-offs took an amount, the last first."""
    taken: dict[int, int] = {}
    codes = (PostingCode.LOAN_SET_OFF, PostingCode.CLAIM_REPAID)
    for row in reversed(view.journal):
        if amount <= 0:
            break
        posting = row.decode()
        if posting.side == Side.DEBIT and posting.code in codes:
            amount -= posting.amount
            if int.from_bytes(row.account[20:22], "big") in (Chart.SAVINGS, Chart.TERM_DEPOSITS):
                account = int.from_bytes(row.account[26:], "big")
                taken[account] = taken.get(account, 0) + posting.amount
    return tuple([LockedPart(account, part) for account, part in taken.items()])
