"""Paying a running loan from its borrower's current account, by set-off or under a mandate (version 4).

*Source*: docs/internals/ledger.md#collection.
"""

from collections.abc import Iterator
from contextlib import contextmanager

from protocol.contracts.ledger.accounts import open_account
from protocol.contracts.ledger.liens import get_lien
from protocol.contracts.lending.autopay import has_autopay
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.debts import find_current_account, is_account_held, release_proceeds
from protocol.contracts.lending.events import SetOff
from protocol.contracts.lending.history import pay_as_of
from protocol.contracts.lending.overpayments import OVERPAYMENTS
from protocol.contracts.lending.payments import Source, pay_out_advance
from protocol.contracts.lending.posting import load_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import (
    BY_MEMBER,
    LOANS,
    LoanStatus,
    get_loan,
    get_state,
    visit_by,
)
from protocol.contracts.lending.set_off import is_frozen, note_set_off
from protocol.contracts.lending.taken_holdings import Holding, note_taken
from protocol.contracts.member_claims import count_claim, count_collectable
from protocol.contracts.members.records import get_member
from protocol.contracts.open_book import check_arrived
from protocol.params import AMOUNT_MAX
from protocol.vm.context import Context
from protocol.vm.view import View


def _count_for_loans(view: View, member: int, asset: int) -> int:
    """Return what a current account has for loans, which rank after reversed payments."""
    owner = get_member(view, member).account
    return max(count_collectable(view, owner, asset) - count_claim(view, owner, asset), 0)


def collect_due(ctx: Context, number: int, since: int) -> None:
    """Take from the current account what a running loan's mandate or lien allows.

    *Rule*: the payment counts for the due day under a mandate, and otherwise for the last day of grace.

    Args:
        since: the money has been there since the end of this day, so the payment counts for no earlier one.
    """
    view, loan = ctx.view, get_loan(ctx.view, number)
    asset, is_ordered = get_product(view, loan.product).asset, has_autopay(view, number)
    if loan.status != LoanStatus.ACTIVE or not _count_for_loans(view, loan.member, asset):
        return
    book, stored = load_book(ctx, number, loan)
    late, today = book.days_in_default(), ctx.environment.day
    if not (late or (is_ordered and book.count_collectable())):
        return
    check_arrived(view, loan.member)
    is_enforced = 0 < book.product.enforce_days <= late and not book.is_collection_waiting()
    is_whole = is_ordered or is_enforced or is_account_held(view, loan.product, number, today)
    left = AMOUNT_MAX if is_whole else get_lien(view, find_current_account(view, loan.member, asset)).proceeds
    due_days = [book.row(n).due_day for n in book.state.unpaid_rows] or [today]
    days = due_days if is_ordered else [book.find_deadline(day).last_day for day in due_days]
    with _keeping_visit(ctx, number):
        for day in dict.fromkeys([max(one, since, stored.as_of) for one in days if one < today + is_ordered]):
            left -= _pay(ctx, number, day, left, is_ordered=is_ordered)
            if book.deductions:  # Paying a deducted instalment uncovers the interest on its delay.
                left -= _pay(ctx, number, day, left, is_ordered=is_ordered)


def _pay(ctx: Context, number: int, day: int, at_most: int, *, is_ordered: bool) -> int:
    """Pay what was due on a day, less what employers have deducted; returns the amount."""
    view, loan = ctx.view, get_loan(ctx.view, number)
    asset = get_product(view, loan.product).asset
    at_most = min(at_most, _count_for_loans(view, loan.member, asset))
    if not at_most or loan.status != LoanStatus.ACTIVE:
        return 0
    account = find_current_account(view, loan.member, asset)
    source = Source.STANDING_ORDER if is_ordered else Source.SET_OFF
    held = get_lien(view, account).proceeds
    with view.touching_nobody():
        amount, _ = pay_as_of(ctx, number, at_most, day, Book.count_collectable, source)
    # The smaller debt may already have lowered what the lien holds of proceeds.
    release_proceeds(view, account, number, max(get_lien(view, account).proceeds - (held - amount), 0))
    if amount and not is_ordered:
        note_set_off(ctx, loan.member, asset, amount)
        ctx.emit(SetOff(number, loan.member, amount))
    return amount


def free_advances(ctx: Context, member: int, asset: int, needed: int) -> None:
    """Refund advances on a member's loans until the current account holds an amount for set-off."""
    view, owner = ctx.view, get_member(ctx.view, member).account
    account = find_current_account(view, member, asset)
    if is_frozen(view, account):
        return
    closed = [
        OVERPAYMENTS.parts(key)[1] for key, row in OVERPAYMENTS.scan(view, member) if row.asset == asset
    ]
    running = [
        number
        for (number,), loan in LOANS.page(view, BY_MEMBER, member)
        if loan.status == LoanStatus.ACTIVE and get_product(view, loan.product).asset == asset
    ]
    for number in (*closed, *running):
        missing = needed - count_collectable(view, owner, asset)
        if missing > 0 and get_state(view, number).advance:
            holding = Holding(member, asset, ctx.environment.day, True, number)
            note_taken(ctx, holding, refund_advance(ctx, number, missing))


def refund_advance(ctx: Context, number: int, at_most: int) -> int:
    """Move what a loan holds in advance to its borrower's current account, up to an amount; returns that."""
    view, loan = ctx.view, get_loan(ctx.view, number)
    book, before = load_book(ctx, number, loan)
    if amount := min(at_most, book.state.advance):
        open_account(view, find_current_account(view, loan.member, book.product.asset))
        with _keeping_visit(ctx, number), view.touching_nobody():
            pay_out_advance(ctx, number, book, before, get_member(view, loan.member).account, amount)
    return amount


@contextmanager
def _keeping_visit(ctx: Context, number: int) -> Iterator[None]:
    """Keep a loan due for today's visit, which a change would otherwise put off with its notice."""
    day = get_state(ctx.view, number).next_day
    yield
    if day <= ctx.environment.day:
        visit_by(ctx.view, number, day)
