"""Paying one row of a schedule, and undoing what that did to the schedule and the deduction list."""

from protocol.contracts import allocation
from protocol.contracts.allocation import PARTS_MAX, Move, Part
from protocol.contracts.bank.payroll.steps import attempt_row
from protocol.contracts.bank.payroll.unpaid import report_row
from protocol.contracts.bank.payroll_cut_off import note_claim_on_employer
from protocol.contracts.bank.payroll_records import (
    CREDITS,
    LIST_ROWS,
    SCHEDULE_ROWS,
    SCHEDULES,
    Credit,
    ListRow,
    get_list,
    get_schedule,
)
from protocol.contracts.bank.placing import SUSPENSE, assign_item
from protocol.contracts.bank.records import MOVES, Item, Target, TargetKind, get_item
from protocol.contracts.bank.rules import counts_from_pay_day
from protocol.contracts.lending.deduction_changes import prepare_payment
from protocol.contracts.lending.outside_payments import count_loan_room, list_payable
from protocol.contracts.shares.rules import SharesRules
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.view import View


def pay_row(ctx: Context, item: int, employer: int, month: int, row: int, member: int, amount: int) -> None:
    """Pay a row out of an employer's item. Money for nobody, or for a member who has left, stays in 2180."""
    view, credit = ctx.view, Credit(employer, month, row, amount)

    def pay_member() -> None:
        made = get_list(view, employer, month)
        key = LIST_ROWS.key(employer, month, made.day, member)
        listed = LIST_ROWS.get(view, key)
        loan_day = min(made.pay_day, get_item(view, item).day) if counts_from_pay_day(ctx) else 0
        parts = () if listed is None else _list_parts(ctx, member, get_item(view, item), listed, loan_day)
        if loan_day:
            _prepare_loans(ctx, credit, parts)
        paid = assign_item(ctx, item, amount, Target(TargetKind.MEMBER, member), parts, loan_day)
        CREDITS.put(view, CREDITS.key(paid), credit)
        if loan_day:
            note_claim_on_employer(ctx, paid, list_moves(view, paid), 1)
        if listed is not None:
            LIST_ROWS.put(view, key, _note_moves(listed, list_moves(view, paid), -1))

    if not (member and attempt_row(ctx, pay_member)):
        CREDITS.put(view, CREDITS.key(assign_item(ctx, item, amount, SUSPENSE)), credit)


def _prepare_loans(ctx: Context, credit: Credit, parts: tuple[Part, ...]) -> None:
    left = credit.amount
    for part in parts:
        if part.target == allocation.Target.LOAN:
            prepare_payment(ctx, part.number, credit.employer, credit.month, min(part.amount, left))
            left = max(left - part.amount, 0)


def _list_parts(ctx: Context, member: int, item: Item, listed: ListRow, loan_day: int) -> tuple[Part, ...]:
    """Give loans what the list still asks, or what was due on their value date if more; then the rest."""
    left = {
        (part.target, part.number): amount for part, amount in zip(listed.asked, listed.left, strict=True)
    }
    wanted, day = [], loan_day or item.day
    for loan in list_payable(ctx, member, item.asset, day) if listed.pays_loans else ():
        asked = left.get((allocation.Target.LOAN, loan), 0)
        wanted.append((allocation.Target.LOAN, loan, count_loan_room(ctx, loan, asked, day)))
    wanted += [
        (part.target, part.number, left[part.target, part.number])
        for part in listed.asked
        if part.target != allocation.Target.LOAN
    ]
    return tuple([Part(*one) for one in wanted if one[2]][:PARTS_MAX])


def list_moves(view: View, item: int) -> tuple[Move, ...]:
    """List what was done with the money of an item."""
    stored = MOVES.get(view, MOVES.key(item))
    return () if stored is None else stored.moves


def _note_moves(listed: ListRow, moves: tuple[Move, ...], sign: int) -> ListRow:
    left = []
    for part, before in zip(listed.asked, listed.left, strict=True):
        moved = sum([one.amount for one in moves if (one.target, one.number) == (part.target, part.number)])
        left.append(max(0, min(before + sign * moved, part.amount)))
    return replace(listed, left=tuple(left))


def undo_credit(ctx: Context, item: int, credit: Credit, moves: tuple[Move, ...]) -> None:
    """Let a row lack its amount again, and its list ask again for all that was taken back."""
    view, employer, month = ctx.view, credit.employer, credit.month
    schedule = get_schedule(view, employer, month)
    key = SCHEDULE_ROWS.key(schedule.batch, credit.row)
    row = SCHEDULE_ROWS.get(view, key)
    assert row is not None, "a schedule on which something was paid is never replaced"
    row = replace(row, paid=row.paid - credit.amount)
    SCHEDULE_ROWS.put(view, key, row)
    SCHEDULES.put(view, SCHEDULES.key(employer, month), replace(schedule, paid=schedule.paid - credit.amount))
    CREDITS.delete(view, CREDITS.key(item))
    key = LIST_ROWS.key(employer, month, get_list(view, employer, month).day, row.member)
    if (listed := LIST_ROWS.get(view, key)) is not None:
        stays = 0 if SharesRules.of(ctx).reversals else allocation.Target.SHARES
        undone = tuple([move for move in moves if move.target != stays])
        LIST_ROWS.put(view, key, _note_moves(listed, undone, 1))
    report_row(ctx, employer, month, row)
