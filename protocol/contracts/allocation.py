"""The allocation of money that has come in for a member, and its reversal.

The caller credits the member's current account and allocates the amount in the same call. It first repays the
member's claim in class 1630, and then the parts that name a target, in their order. What no part names pays
what is due on the member's loans, oldest first. Owed charges come last. The rest stays in the current
account, and so does whatever a target refuses. If that money is late, it enters the exceptions report.

Each step runs with the member's authority but without the member's signature, so the steps together never
move more than the amount. Nothing is stored here: the caller keeps the moves if it may have to reverse them.

*Source*: docs/internals/ledger.md#teller.
"""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Annotated, Final, TypeAlias

from protocol.contracts import dated_moves
from protocol.contracts.acts import Reclaim
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import outside_payments
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.catch_up import catch_up
from protocol.contracts.lending.clearing import note_deposit
from protocol.contracts.lending.debts import keeping_proceeds
from protocol.contracts.lending.estates import find_freeze_day, reaching_estate
from protocol.contracts.lending.outside_payments import (
    STEP_GAS_MAX,
    CreditDays,
    list_closed_since,
    list_payable,
)
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.member_claims import count_claim, count_collectable, take_back
from protocol.contracts.members.records import find_by_account, get_by_account
from protocol.contracts.savings import records as savings_records
from protocol.contracts.savings.reversals import reverse_deposit
from protocol.contracts.shares.records import CLASSES
from protocol.contracts.shares.rules import SharesRules
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.paid_charges import pay_charges, reverse_charges
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.value_dates import note_refused
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import AtMost, Record
from protocol.vm.values import Positive, Uint32
from protocol.vm.view import View

PARTS_MAX: Final = 16
"""Parts of one amount."""
MOVES_MAX: Final = PARTS_MAX + loans.LOANS_OPEN_MAX + 3
"""One for each part and each loan, and one each for the claim, charges and the current account."""


class Target(Choice):
    """Where money goes. A part names one of the first four."""

    LOAN: Final = 1
    SAVINGS: Final = 2
    SHARES: Final = 3
    CURRENT_ACCOUNT: Final = 4
    CLAIM: Final = 5
    CHARGES: Final = 6


AnyTarget: TypeAlias = Annotated[int, Integer("target", Target.LOAN, Target.CHARGES), Target]
TargetNumber: TypeAlias = Annotated[Uint32, "of the loan, savings account or class of shares; else 0"]


class Part(Record):
    """What the payer wants done with some of the money."""

    target: Annotated[int, Integer("target", Target.LOAN, Target.CURRENT_ACCOUNT), Target]
    number: TargetNumber
    amount: Positive


class Move(Record):
    """What was done with some of the money."""

    target: AnyTarget
    number: TargetNumber
    amount: Positive
    event: Annotated[
        Uint32,
        "a loan payment's number in its history; the number of a payment of charges; "
        "else the day from which it counts, if that is not its value date; 0: none",
    ] = 0


Parts: TypeAlias = Annotated[tuple[Part, ...], AtMost(PARTS_MAX)]
Moves: TypeAlias = Annotated[tuple[Move, ...], AtMost(MOVES_MAX)]


def is_target(view: View, member: int, asset: int, part: Part) -> bool:
    """Return whether a part names something of this member, in this currency, that money can go to."""
    match part.target:
        case Target.LOAN:
            loan = loans.LOANS.get(view, loans.LOANS.key(part.number))
            owing = (loans.LoanStatus.ACTIVE, loans.LoanStatus.CHARGED_OFF)
            if loan is None or loan.member != member or loan.status not in owing:
                return False
            return get_product(view, loan.product).asset == asset
        case Target.SAVINGS:
            account = savings_records.ACCOUNTS.get(view, savings_records.ACCOUNTS.key(part.number))
            if account is None or account.member != member:
                return False
            product = savings_records.get_product(view, account.product)
            return product.asset == asset and product.kind != savings_records.ProductKind.FOR_A_TERM
        case Target.SHARES:
            return any(
                CLASSES.parts(key) == (part.number,) and row.asset == asset for key, row in CLASSES.scan(view)
            )
    return part.number == 0


def was_target(ctx: Context, member: int, asset: int, part: Part, day: int) -> bool:
    """Return whether a part names a target, or a loan that was one on a value date."""
    return is_target(ctx.view, member, asset, part) or (
        part.target == Target.LOAN and part.number in list_closed_since(ctx, member, asset, day)
    )


def allocate(
    ctx: Context,
    account: Address,
    asset: int,
    amount: int,
    parts: tuple[Part, ...],
    value_day: int,
    loan_day: int = 0,
) -> tuple[Move, ...]:
    """Move on an amount that was just credited to a member's current account; the moves sum to the amount.

    Args:
        parts: where the money falls short, the last ones get less or nothing.
        value_day: from which the moves count, as far as each target allows. The caller dates its own leg.
        loan_day: from which loan payments count instead; 0: the value day.
    """
    allocation = _Allocation(ctx, account, asset, amount, value_day, loan_day or value_day)
    member = allocation.member
    frozen_since = find_freeze_day(ctx, member)
    with reaching_estate(ctx, member, asset, when=allocation.loan_day < frozen_since):
        is_late = value_day < ctx.environment.day and LendingRules.of(ctx).value_dates
        other_money = max(count_collectable(ctx.view, account, asset) - amount, 0) if is_late else 0
        note_deposit(ctx, account, asset, amount, value_day)
        allocation.distribute(parts)
        note_deposit(ctx, account, asset, -_sum_repaid(allocation.moves), value_day)
        if is_late:
            catch_up(ctx, member, asset, other_money, value_day, frozen_since or ctx.environment.day)
        outside_payments.refund_overpayments(ctx, member, asset, allocation.loan_day)
    return tuple(allocation.moves)


def _sum_repaid(moves: Iterable[Move]) -> int:
    return sum([move.amount for move in moves if move.target == Target.LOAN])


class _Allocation:
    """The moves of one amount so far, and what is left of it."""

    def __init__(
        self, ctx: Context, account: Address, asset: int, amount: int, value_day: int, loan_day: int
    ) -> None:
        self.ctx, self.account, self.asset, self.left, self.value_day = ctx, account, asset, amount, value_day
        self.loan_day = loan_day
        self.member, _ = get_by_account(ctx.view, account)
        self.moves: list[Move] = []

    def distribute(self, parts: tuple[Part, ...]) -> None:
        """Make all moves, in their order."""
        ctx, account, asset, day = self.ctx, self.account, self.asset, self.value_day
        self.note_dated(Target.CLAIM, 0, *dated_moves.pay_claim(ctx, account, asset, self.left, day))
        unnamed = self.left
        for part in parts:
            share = min(part.amount, unnamed)
            unnamed -= share
            if share and was_target(ctx, self.member, asset, part, self.loan_day):
                self.serve(part, share)
            elif part.target != Target.LOAN:
                note_refused(ctx, asset, share, day, self.member)
        self.pay_due(unnamed)
        self.note(Target.CHARGES, 0, *pay_charges(ctx, account, asset, self.left, day))
        self.note(Target.CURRENT_ACCOUNT, 0, self.left)

    def note(self, target: int, number: int, amount: int, event: int = 0) -> None:
        """Record a move, as the last thing that a step does."""
        assert amount <= self.left, "no step takes more than it is offered"
        if amount:
            self.left -= amount
            self.moves.append(Move(target, number, amount, event))

    def note_dated(self, target: int, number: int, amount: int, day: int) -> None:
        """Record a move with the day that it was given, unless that is the value day."""
        is_moved = day != self.value_day and cut_off.is_backdated(self.ctx, self.value_day)
        self.note(target, number, amount, day if is_moved else 0)

    def serve(self, part: Part, amount: int) -> None:
        """Offer an amount to the target of a part."""
        if part.target == Target.LOAN:
            with reaching_estate(self.ctx, self.member, self.asset):
                self._pay_loan(part.number, amount, is_only_due=False)
        elif part.target != Target.CURRENT_ACCOUNT:
            is_taken = _succeeds(self.ctx, partial(self._put_aside, part, amount))
            if not is_taken:
                note_refused(self.ctx, self.asset, amount, self.value_day, self.member)

    def _put_aside(self, part: Part, amount: int) -> None:
        if part.target == Target.SAVINGS:
            day = dated_moves.pay_savings(self.ctx, self.account, part.number, amount, self.value_day)
        else:
            day = dated_moves.pay_shares(
                self.ctx, self.account, self.asset, part.number, amount, self.value_day
            )
        self.note_dated(part.target, part.number, amount, day)

    def pay_due(self, amount: int) -> None:
        """Pay what is due, beginning with the loan whose oldest unpaid instalment is the oldest.

        Loans for which no move is left are paid by set-off. Two moves are kept for charges and the rest.
        """
        kept = self.left - amount
        for number in list_payable(self.ctx, self.member, self.asset, self.loan_day) if amount else ():
            if self.left > kept and len(self.moves) < MOVES_MAX - 2:
                self._pay_loan(number, self.left - kept, is_only_due=True)

    def _pay_loan(self, number: int, at_most: int, is_only_due: bool) -> None:
        paid = outside_payments.pay(self.ctx, self.account, number, at_most, self.loan_day, is_only_due)
        self.note(Target.LOAN, number, *paid)


def _succeeds(ctx: Context, step: Callable[[], object]) -> bool:
    """Do a step, of which nothing is left if it is refused."""

    def run() -> None:
        step()

    return ctx.attempt(STEP_GAS_MAX, run) is None


def reverse_allocation(
    ctx: Context,
    account: Address,
    moves: tuple[Move, ...],
    amount: int,
    source: bytes,
    code: int,
    ref: bytes,
    days: CreditDays,
) -> int:
    """Take an allocated amount back to the account that it came from; returns what the member now owes of it.

    It always posts. The moves are undone, and the current account is then debited as far as it goes. Money
    that never came is no part of an estate, so a death does not stop this. The caller dates the legs that
    have its code.
    """
    asset, rules = int.from_bytes(source[22:26], "big"), LendingRules.of(ctx)
    member = find_by_account(ctx.view, account) if rules.estate_pause_ends else None
    # Loan payments are undone newest first, so those that the current account has made since go before these.
    last = tuple([move for move in moves if move.target == Target.LOAN and rules.value_dates])
    first = tuple([move for move in moves if move not in last])
    with (
        reaching_estate(ctx, member or 0, asset, when=member is not None),
        keeping_proceeds(ctx, account, asset),
    ):
        owed = undo_moves(ctx, account, asset, first, days.value_day)
        kept = amount - sum([move.amount for move in moves if move.target != Target.CURRENT_ACCOUNT])
        outside_payments.follow_money(ctx, account, asset, amount - _sum_repaid(last), days, kept)
        if last:
            undo_moves(ctx, account, asset, last, days.value_day)
            outside_payments.follow_money(ctx, account, asset, amount, days)
        note_deposit(ctx, account, asset, _sum_repaid(moves) - amount, days.value_day)
        return owed + take_back(ctx, account, source, amount, code, ref)


def undo_moves(ctx: Context, account: Address, asset: int, moves: tuple[Move, ...], value_day: int) -> int:
    """Return the money of moves to the current account, as of the days that they had.

    What is withdrawn, locked or pledged stays where it is. Returns by how much the member's claim has grown,
    because it was restored or because interest could not be taken back.
    """
    has_inverses = TreasuryRules.of(ctx).whole_reversals
    before = count_claim(ctx.view, account, asset) if has_inverses else 0
    for move in reversed(moves):
        if move.target == Target.LOAN:
            outside_payments.undo(ctx, move.number, move.event, move.amount, value_day)
        elif move.target == Target.SAVINGS or _comes_back(ctx, move):
            _succeeds(ctx, partial(_undo, ctx, account, asset, move, value_day))
    return max(count_claim(ctx.view, account, asset) - before, 0) if has_inverses else 0


def _comes_back(ctx: Context, move: Move) -> bool:
    """Return whether a move is taken back from somewhere other than savings or the current account."""
    match move.target:
        case Target.LOAN:
            return bool(move.event) or LendingRules.of(ctx).value_dates
        case Target.CHARGES:
            return bool(move.event)
        case Target.SHARES:
            return SharesRules.of(ctx).reversals
    return move.target == Target.CLAIM and TreasuryRules.of(ctx).whole_reversals


def _undo(ctx: Context, account: Address, asset: int, move: Move, value_day: int) -> None:
    day = move.event or value_day
    match move.target:
        case Target.SAVINGS:
            reverse_deposit(
                ctx, move.number, move.amount, day, account_key(account, Chart.FREE_BALANCE, asset)
            )
        case Target.SHARES:
            dated_moves.take_shares(ctx, account, move.number, move.amount, day)
        case Target.CLAIM:
            dated_moves.restore_claim(ctx, account, asset, move.amount, day)
        case Target.CHARGES:
            reverse_charges(ctx, account, asset, move.event, move.amount, value_day)


def describe_reclaim(
    ctx: Context, credit: bytes, account: Address, asset: int, moves: tuple[Move, ...], amount: int, code: int
) -> Reclaim:
    """Return what `reverse_allocation` would take from a member's savings and current account."""
    elsewhere = sum([move.amount for move in moves if _comes_back(ctx, move)])
    saved = tuple([(move.number, move.amount) for move in moves if move.target == Target.SAVINGS])
    return Reclaim(credit, account, asset, amount - elsewhere, saved, code)
