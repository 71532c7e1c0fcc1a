"""The handler of each kind of target. A reversal has none, since it works through its original's."""

from typing import Final

from protocol.contracts import allocation
from protocol.contracts.allocation import Move
from protocol.contracts.bank import payout_entries
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.movements import (
    Handler,
    Movement,
    Placed,
    credit_member,
    debit_member,
    note_dated,
    post_against,
    suspense_key,
)
from protocol.contracts.bank.payroll_cut_off import note_claim_on_employer
from protocol.contracts.bank.payroll_payments import FOR_EMPLOYERS
from protocol.contracts.bank.records import ITEMS, MOVES, Allocation, Item, Target, TargetKind, get_item
from protocol.contracts.bank_links import waiting_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.records import LOANS
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import find_member
from protocol.contracts.savings.records import ACCOUNTS as SAVINGS_ACCOUNTS
from protocol.contracts.shares.records import CLASSES
from protocol.contracts.treasury.bookings import EQUITY
from protocol.contracts.treasury.general import GENERAL_CLASSES, general_key, open_general
from protocol.contracts.treasury.records import ID as TREASURY_ID
from protocol.contracts.treasury.records import get_fund, get_line
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.spending import spend_at_once, undo_spending
from protocol.params import UINT32_MAX
from protocol.vm.context import Context, fail
from protocol.vm.records import replace
from protocol.vm.view import View

BOOKABLE_CLASSES: Final = tuple([one for one in GENERAL_CLASSES if one not in EQUITY])
"""Reserves and surplus are for the members to decide."""


def _post_to_suspense(ctx: Context, movement: Movement, _target: Target) -> Placed:
    post_against(ctx, movement, suspense_key(movement.asset, movement.amount))
    return Placed()


# --- class 1030


def _post_to_transit(ctx: Context, movement: Movement, target: Target) -> Placed:
    """Open an item in transit, or clear some or all of the one that the target names."""
    view, amount = ctx.view, abs(movement.amount)
    if target.number:
        other = get_item(view, target.number)
        if not other.is_open or other.open_class != Chart.IN_TRANSIT or other.asset != movement.asset:
            fail(BankError.NOT_OPEN, "bank.in_transit", None, target.number)
        if (other.amount > 0) == (movement.amount > 0):
            fail(BankError.SIDE, "bank.clearing", None, target.number)
        if amount > abs(other.left):
            fail(BankError.TOO_MUCH, "bank.left", abs(other.left), amount)
        ITEMS.put(view, ITEMS.key(target.number), replace(other, settled=other.settled + amount))
    post_against(ctx, movement, waiting_key(Chart.IN_TRANSIT, movement.asset))
    return Placed(other=target.number)


def _undo_clearing(ctx: Context, movement: Movement, item: Item) -> None:
    other = get_item(ctx.view, item.other)
    ITEMS.put(ctx.view, ITEMS.key(item.other), replace(other, settled=other.settled - abs(movement.amount)))
    post_against(ctx, movement, waiting_key(Chart.IN_TRANSIT, movement.asset))


# --- the general ledger and the budget


def _post_to_general(ctx: Context, movement: Movement, target: Target) -> Placed:
    if target.number not in BOOKABLE_CLASSES:
        fail(BankError.TARGET, "bank.class", None, target.number)
    account = general_key(target.number, movement.asset, target.sub)
    open_general(ctx.view, account)
    post_against(ctx, movement, account)
    return Placed()


def _undo_general(ctx: Context, movement: Movement, item: Item) -> None:
    _post_to_general(ctx, movement, item.target)


def _post_to_budget(ctx: Context, movement: Movement, target: Target) -> Placed:
    view, line = ctx.view, target.number
    if movement.amount > 0:
        fail(BankError.SIDE, "bank.budget_credit", None, line)
    if line > UINT32_MAX or get_fund(view, get_line(view, line).fund).asset != movement.asset:
        fail(BankError.TARGET, "bank.budget_line", None, line)
    treasury = ctx.enter(TREASURY_ID)
    spend_at_once(
        treasury, line, movement.source, -movement.amount, PostingCode.BANK_DEBIT, movement.ref, movement.day
    )
    return Placed()


def _undo_budget(ctx: Context, movement: Movement, item: Item) -> None:
    if not TreasuryRules.of(ctx).whole_reversals:
        fail(BankError.FINAL, "bank.final", TargetKind.words()[item.target.kind], movement.item)
    cost = undo_spending(ctx.enter(TREASURY_ID), item.target.number, movement.amount, movement.day)
    post_against(ctx, movement, cost)


# --- members


def _find_payee(view: View, target: Target) -> int:
    """Return the member whom a reference of a member, shares, a loan or a savings account names, or 0."""
    number = target.number
    if number > UINT32_MAX:
        return 0
    if target.kind == TargetKind.LOAN:
        loan = LOANS.get(view, LOANS.key(number))
        return 0 if loan is None else loan.member
    if target.kind == TargetKind.SAVINGS:
        account = SAVINGS_ACCOUNTS.get(view, SAVINGS_ACCOUNTS.key(number))
        return 0 if account is None else account.member
    return 0 if find_member(view, number) is None else number


def _find_share_class(view: View, asset: int) -> int:
    """Return the first class of membership shares in a currency, or 0, which takes no money."""
    found = [key for key, row in CLASSES.scan(view) if row.membership and row.asset == asset]
    return int(CLASSES.parts(found[0])[0]) if found else 0


def _post_to_member(ctx: Context, movement: Movement, target: Target) -> Placed:
    member, amount, parts = _find_payee(ctx.view, target), abs(movement.amount), movement.parts
    if not member:
        fail(BankError.TARGET, "bank.reference", TargetKind.words()[target.kind], target.number)
    match target.kind:
        case TargetKind.LOAN:
            parts = (allocation.Part(allocation.Target.LOAN, target.number, amount),)
        case TargetKind.SAVINGS:
            parts = (allocation.Part(allocation.Target.SAVINGS, target.number, amount),)
        case TargetKind.SHARES:
            class_ = _find_share_class(ctx.view, movement.asset)
            parts = (allocation.Part(allocation.Target.SHARES, class_, amount),)
    return credit_member(ctx, movement, member, parts)


def _undo_member(ctx: Context, movement: Movement, item: Item) -> None:
    key = MOVES.key(movement.item)
    stored = MOVES.get(ctx.view, key)
    kept, undone = _split_moves(ctx, () if stored is None else stored.moves, -movement.amount)
    note_claim_on_employer(ctx, movement.item, undone, -1)
    debit_member(ctx, movement, item, undone)
    if kept:
        MOVES.put(ctx.view, key, Allocation(kept))
    else:
        MOVES.delete(ctx.view, key)


def _split_moves(
    ctx: Context, moves: tuple[Move, ...], amount: int
) -> tuple[tuple[Move, ...], tuple[Move, ...]]:
    """Return the moves that stay and those that are undone to take an amount back, the last ones first.

    Before `lending` 4, a loan payment is reversed as a whole, and the rest stays in the current account.
    """
    kept, undone = list(moves), list[Move]()
    while amount and kept:
        move = kept.pop()
        taken = min(amount, move.amount)
        amount -= taken
        undone.insert(0, replace(move, amount=taken))
        if rest := move.amount - taken:
            stays = Move(allocation.Target.CURRENT_ACCOUNT, 0, rest)
            is_whole = (
                move.target == allocation.Target.LOAN and move.event and not LendingRules.of(ctx).value_dates
            )
            kept.append(stays if is_whole else replace(move, amount=rest))
    return tuple(kept), tuple(undone)


_FOR_MEMBERS: Final = Handler(_post_to_member, _undo_member, _find_payee)

HANDLERS: Final[dict[int, Handler]] = {
    TargetKind.SUSPENSE: Handler(_post_to_suspense),
    TargetKind.TRANSIT: Handler(_post_to_transit, _undo_clearing),
    TargetKind.GENERAL: Handler(_post_to_general, _undo_general),
    TargetKind.BUDGET_LINE: Handler(_post_to_budget, _undo_budget),
    TargetKind.MEMBER: _FOR_MEMBERS,
    TargetKind.SHARES: _FOR_MEMBERS,
    TargetKind.LOAN: _FOR_MEMBERS,
    TargetKind.SAVINGS: _FOR_MEMBERS,
    TargetKind.PAYOUT: payout_entries.HANDLER,
    TargetKind.PAYOUT_BATCH: payout_entries.HANDLER,
    TargetKind.EMPLOYER: FOR_EMPLOYERS,
}


def get_handler(target: Target) -> Handler:
    """Return the handler of a target, or fail with TARGET."""
    if target.kind not in HANDLERS:
        fail(BankError.TARGET, "bank.target_kind", None, target.kind)
    return HANDLERS[target.kind]


def record(ctx: Context, movement: Movement, target: Target, placed: Placed) -> None:
    """Store the item of a movement that has been posted."""
    item = Item(
        movement.account,
        movement.key,
        movement.asset,
        movement.day,
        movement.amount,
        target,
        posted=ctx.environment.day,
        member=placed.member,
        other=placed.other,
    )
    ITEMS.put(ctx.view, ITEMS.key(movement.item), item)
    note_dated(ctx, movement, placed.member)
    if any(move.target != allocation.Target.CURRENT_ACCOUNT for move in placed.moves):
        MOVES.put(ctx.view, MOVES.key(movement.item), Allocation(placed.moves))
