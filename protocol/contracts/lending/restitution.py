"""Giving back what a late payment has made needless (version 4): set-offs, calls on guarantors and waivers.

*Source*: docs/internals/loan-history.md#replay.
"""

from typing import Final, NamedTuple

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.cover import keep_guarantee
from protocol.contracts.lending.events import GaveBack, PaidBack
from protocol.contracts.lending.own_savings import note_given_back
from protocol.contracts.lending.payments import PAYMENTS, Payment, Source, get_payment
from protocol.contracts.lending.posting import Split
from protocol.contracts.lending.product_records import clearing_key, guarantors_key, ledger_key
from protocol.contracts.lending.records import EntryKind
from protocol.contracts.lending.replay import Step
from protocol.contracts.members.records import get_member
from protocol.contracts.savings.back_value import back_value
from protocol.contracts.savings.methods import take_in
from protocol.contracts.security.records import list_collateral, list_guarantees, put_guarantee
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.value_dates import note_refused
from protocol.money import split_by_weight
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.view import View

DEPOSIT_GAS: Final = 60_000
"""The most that putting money back into one savings account may use."""


class Spare(NamedTuple):
    """The part of an event that a loan turns out not to have needed, and the account that gets it back."""

    step: Step
    account: bytes
    split: Split

    @property
    def amount(self) -> int:
        """Return the part, which is negative for a refund."""
        return sum(self.split)


def find_source(view: View, number: int, step: Step) -> int:
    """Return where the money of an event came from. Earlier versions did not record which security paid."""
    if step.payment is not None:
        return step.payment.source
    if step.entry.kind != EntryKind.TAKEN_FROM_SECURITY:
        return Source.TRANSFER
    return Source.COLLATERAL if list_collateral(view, number) else Source.GUARANTORS


def make_spare(book: Book, step: Step, now: Payment | None, amount: int) -> Spare:
    """Describe an amount by which an event has shrunk. `now` is its record as a payment afterwards."""
    product, account = book.product, account_key(step.entry.payer, Chart.FREE_BALANCE, book.product.asset)
    match step.entry.kind:
        case EntryKind.REFUNDED:
            return Spare(step, account, Split(advance=-amount))
        case EntryKind.PENALTIES_WAIVED:
            return Spare(
                step, ledger_key(Chart.PENALTY_INCOME, product, book.loan.product), Split(penalty=amount)
            )
        case EntryKind.INTEREST_FORGIVEN:
            return Spare(
                step, ledger_key(Chart.INTEREST_INCOME, product, book.loan.product), Split(interest=amount)
            )
        case EntryKind.TAKEN_FROM_SECURITY:
            is_apart = step.payment is not None and step.payment.source == Source.GUARANTORS
            account = guarantors_key(product) if is_apart else clearing_key(product)
    penalty = interest = 0
    if step.payment is not None and now is not None:
        penalty = min(max(step.payment.penalty - now.penalty, 0), amount)
        interest = min(max(step.payment.interest - now.interest, 0), amount - penalty)
    return Spare(step, account, Split(penalty, interest, amount - penalty - interest))


def give_back(ctx: Context, number: int, book: Book, spare: Spare, payer: bytes) -> None:
    """Date a spare amount that the loan has paid to its account, and pass on what enforcement had taken.

    Args:
        payer: the account against which the cut-off has counted the loan's whole difference.
    """
    for year in cut_off.list_years(ctx, book.product.asset, spare.step.entry.day):
        cut_off.note_for_year(ctx, year, payer, spare.amount)
        cut_off.note_for_year(ctx, year, spare.account, -spare.amount)
    if spare.step.entry.kind != EntryKind.TAKEN_FROM_SECURITY:
        return
    with ctx.view.touching_nobody():
        left = spare.amount
        if find_source(ctx.view, number, spare.step) == Source.GUARANTORS:
            left -= _repay_guarantors(ctx, number, book, spare)
        if left:
            _repay_borrower(ctx, number, book, spare, left)


def _repay_guarantors(ctx: Context, number: int, book: Book, spare: Spare) -> int:
    """Repay the guarantors as far as the borrower has not done so; returns the sum."""
    called = [(guarantor, one) for guarantor, one in list_guarantees(ctx.view, number) if one.called]
    weights = tuple([one.called for _, one in called])
    amount = min(spare.amount, sum(weights))
    if amount:
        for (guarantor, one), part in zip(called, split_by_weight(amount, weights), strict=True):
            _credit(ctx, number, spare, guarantor, one.account, part, PostingCode.GUARANTOR_REPAID)
            keep_guarantee(ctx.view, number, guarantor, one)
            put_guarantee(ctx.view, number, guarantor, replace(one, called=one.called - part))
        ctx.emit(PaidBack(number, book.loan.member, amount))
    return amount


def _repay_borrower(ctx: Context, number: int, book: Book, spare: Spare, amount: int) -> None:
    view, member, event, left = ctx.view, book.loan.member, spare.step.position.event, amount
    payment = get_payment(view, number, event)
    if payment is not None and payment.savings:
        parts = []
        for part in payment.savings:
            given = min(left, part.amount)
            _credit(ctx, number, spare, member, part.account, given, PostingCode.LOAN_SET_OFF_RETURNED)
            parts.append(replace(part, amount=part.amount - given))
            left -= given
        PAYMENTS.put(view, PAYMENTS.key(number, event), replace(payment, savings=tuple(parts)))
        note_given_back(view, number, amount - left)
    _credit(ctx, number, spare, member, 0, left, PostingCode.LOAN_SET_OFF_RETURNED)
    ctx.emit(GaveBack(number, member, amount))


def _credit(
    ctx: Context, number: int, spare: Spare, member: int, savings: int, amount: int, code: int
) -> None:
    """Pay into a savings account with the lost interest, or into the current account if that refuses."""
    view, day, asset = ctx.view, spare.step.entry.day, int.from_bytes(spare.account[22:26], "big")

    def pay(target: bytes) -> None:
        with cut_off.dated(ctx, day, code):
            post(view, ctx.environment, spare.account, target, amount, code, number.to_bytes(5, "big"))

    def deposit() -> None:
        take_in(ctx, member, savings, amount, pay)
        back_value(ctx, savings, amount, day)

    if amount and (not savings or ctx.attempt(DEPOSIT_GAS, deposit) is not None):
        current = account_key(get_member(view, member).account, Chart.FREE_BALANCE, asset)
        open_account(view, current)
        pay(current)
        if savings:
            note_refused(ctx, asset, amount, day, member)
