"""Cancelling a loan that was paid out by mistake, as if it never had been (version 4).

*Source*: docs/internals/ledger.md#lending.
"""

from typing import Annotated, Final, NamedTuple

from protocol.contracts.acts import Act, Control, DutyKind, Step, is_gated
from protocol.contracts.charging.records import Item, sum_items
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.lending import cover, year_end
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.clearing import check_deposits_cleared
from protocol.contracts.lending.disbursement_charges import include_charges, list_charges
from protocol.contracts.lending.errors import CancellationError
from protocol.contracts.lending.events import ReasonGiven
from protocol.contracts.lending.posting import catch_up_year, load_book, save_state
from protocol.contracts.lending.product_records import ledger_key
from protocol.contracts.lending.records import (
    BY_OFFICER,
    EVENTS,
    ID,
    LENT,
    LoanId,
    LoanStatus,
    State,
    check_not_own,
    get_loan,
    put_instalment,
    put_origin,
)
from protocol.contracts.lending.replay import recall
from protocol.contracts.lending.rescheduling import reschedule
from protocol.contracts.lending.terms import compute_fee, compute_terms_hash
from protocol.contracts.member_claims import count_collectable
from protocol.contracts.members.records import MemberId, get_member
from protocol.contracts.security import api as security
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.paid_charges import refund_charges
from protocol.errors import Code
from protocol.money import check_amount
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Hash, Uint32
from protocol.vm.view import View

CANCEL_DAYS_MAX: Final = 31
"""Days after its disbursement on which a loan can still be cancelled."""


class Cancellation(Record):
    """The closed loans that were cancelled, and not repaid."""

    day: Uint32


CANCELLATIONS: Final = Table(ID, 120, "cancellation", (uint_key("loan", 32),), Cancellation)


@event(ID, 120, zh="{loan}的放款已撤销，收回{amount}")
class DisbursementCancelled(EventRecord):
    """A loan was cancelled, and what the borrower had received was taken back."""

    loan: LoanId
    member: MemberId
    amount: Amount


def is_cancelled(view: View, loan: int) -> bool:
    """Return whether a loan was closed by its cancellation."""
    return CANCELLATIONS.get(view, CANCELLATIONS.key(loan)) is not None


class _Disbursement(NamedTuple):
    book: Book
    stored: State
    fee: int
    charges: tuple[Item, ...]

    @property
    def net(self) -> int:
        return self.book.loan.principal - self.fee - sum_items(self.charges)


def _read(ctx: Context, number: int) -> _Disbursement:
    """Return what was paid out, if the caller may cancel it.

    The hash of the accepted terms proves the fee and the charges. It fits no top-up and no imported loan.
    """
    view, loan = ctx.view, get_loan(ctx.view, number, LoanStatus.ACTIVE)
    book, stored = load_book(ctx, number, loan)
    check_not_own(ctx, number, loan)
    if ctx.environment.day - loan.start > CANCEL_DAYS_MAX:
        fail(
            CancellationError.NOT_CANCELLABLE,
            "lending.cancel_days",
            CANCEL_DAYS_MAX,
            ctx.environment.day - loan.start,
        )
    if any(not entry.is_reversed for _, entry in EVENTS.scan(view, number)):
        fail(CancellationError.NOT_CANCELLABLE, "lending.has_payments", None, number)
    charged, rows = (
        include_charges(view, book.product, loan.principal),
        tuple(map(book.row, range(loan.rows))),
    )
    if compute_terms_hash(number, charged, loan.principal, loan.start, rows) != loan.terms_hash:
        fail(CancellationError.NOT_CANCELLABLE, "lending.other_terms", None, number)
    fee = compute_fee(book.product, loan.principal)
    return _Disbursement(book, stored, fee, list_charges(view, book.product, loan.principal))


def _describe(ctx: Context, loan: int, _reason: bytes) -> Act:
    """Count what the borrower is spared as a waiver, since officers could otherwise lend for nothing."""
    paid = _read(ctx, loan)
    borrower, product = get_member(ctx.view, paid.book.loan.member).account, paid.book.product
    spared = check_amount(paid.book.count_payoff() - paid.net)
    return Act(DutyKind.WAIVER, (borrower,), spared, product.asset, borrower, Step.TWO)


@method(
    ID,
    120,
    *BY_OFFICER,
    gas=2_000,
    control=Control(DutyKind.WAIVER, _describe),
    voted_like=reschedule,
    zh="撤销{loan}的放款，退还手续费和收费",
)
def cancel_disbursement(ctx: Context, loan: LoanId, reason: Annotated[Hash, "of its text"]) -> Amount:
    """Cancel a loan without repayments whose money is still there; returns what is taken back.

    Rules: 1. the fee, the charges and the interest are undone, and the security is released. 2. a loan
        officer calls it with a second officer. Without `controls`, only a vote can.

    Raises:
        CallFailed: COMMITTEE, ROLE, NOT_CANCELLABLE, MONEY_GONE; NOT_CLEARED if a secured loan would be
            repaid with money that may still bounce.
    """
    view, paid = ctx.view, _read(ctx, loan)
    record, product = paid.book.loan, paid.book.product
    if ctx.environment.system != GOV.name and (ctx.environment.system or not is_gated(ctx.registry)):
        fail(Code.ROLE, "lending.cancel_by_vote", GOV.name, ctx.actor)
    owner = get_member(view, record.member).account
    if (available := count_collectable(view, owner, product.asset)) < paid.net:
        fail(CancellationError.MONEY_GONE, "lending.cancel_funds", available, paid.net)
    if cover.has_security(view, loan, record):
        check_deposits_cleared(ctx, loan, owner, product.asset, available - paid.net)
    as_borrower = Context(view, ctx.registry, ctx.environment, ctx.contract, owner, ctx.depth)
    current, code = account_key(owner, Chart.FREE_BALANCE, product.asset), PostingCode.LOAN_FEE_REFUNDED
    with cut_off.dated(ctx, record.start, code, PostingCode.CHARGE_REFUNDED, PostingCode.CHARGE_TAX):
        refund_charges(ctx, owner, paid.charges)
        if paid.fee:
            income = ledger_key(Chart.FEE_INCOME, product, record.product)
            leg(ctx, income, current, paid.fee, code, loan.to_bytes(5, "big"))
    with cut_off.stamped(ctx, record.start, PostingCode.LOAN_MOVED):
        _erase(as_borrower, loan, paid.book, paid.stored, current)
    cut_off.note_if_closed(ctx, record.start, product.asset, record.principal, record.member)
    CANCELLATIONS.put(view, CANCELLATIONS.key(loan), Cancellation(ctx.environment.day))
    ctx.emit(ReasonGiven(loan, record.member, reason))
    ctx.emit(DisbursementCancelled(loan, record.member, paid.net))
    return paid.net


def _erase(ctx: Context, number: int, book: Book, stored: State, current: bytes) -> None:
    """Close a loan with empty instalments, so that it earns neither its borrower nor a guarantor a score."""
    view, loan, today = ctx.view, book.loan, ctx.environment.day
    rows = [replace(book.row(n), principal=0, interest=0, deferred=0) for n in range(loan.rows)]
    nothing = State(
        0, due_n=loan.rows, unpaid_n=loan.rows, late_n=loan.rows, events=stored.events, sealed=stored.events
    )

    def open_empty(day: int) -> Book:
        return Book(book.rules, book.product, loan, replace(nothing, as_of=day), rows.__getitem__)

    catch_up_year(ctx, number, loan, stored)
    for last_day in year_end.list_last_days(ctx, book.product.asset, loan.start):
        if ended := recall(view, book.rules, number, last_day, today):
            year_end.note_change(ctx, number, ended.state, open_empty(last_day), current)
    for n, row in enumerate(rows):
        put_instalment(view, number, n, row)
    put_origin(view, number, replace(nothing, as_of=today))
    LENT.delete(view, LENT.key(loan.member, loan.start, number))
    security.end_guarantees(ctx, number)
    save_state(ctx, number, open_empty(today), stored, current, loan.principal)
