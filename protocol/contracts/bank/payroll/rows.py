"""Paying one row of a schedule, and undoing what that did to the schedule and the deduction list."""

from collections.abc import Callable

from protocol.contracts import allocation
from protocol.contracts.allocation import PARTS_MAX, Move, Part
from protocol.contracts.bank.payroll_records import (
    CREDITS,
    LIST_ROWS,
    ROW_GAS_MAX,
    SCHEDULE_ROWS,
    SCHEDULES,
    Credit,
    ListRow,
    get_list,
    get_schedule,
)
from protocol.contracts.bank.placing import SUSPENSE, assign_item
from protocol.contracts.bank.records import MOVES, Item, Target, TargetKind, get_item
from protocol.contracts.deferrals import isolate
from protocol.contracts.lending.outside_payments import count_loan_room, list_running_loans
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.view import View


def attempt_row(ctx: Context, step: Callable[[], None]) -> bool:
    """Do a step for one member; returns whether it succeeded.

    It may start the daily job of a product or the collection of a claim. Those jobs do not multiply, so they
    do not count as the one job that a run may schedule.
    """
    failure = isolate(ctx, ROW_GAS_MAX, step)
    if ctx.environment.job is not None:
        ctx.environment.job.has_scheduled = False
    return failure is None


def pay_row(ctx: Context, item: int, employer: int, month: int, row: int, member: int, amount: int) -> None:
    """Pay a row out of an employer's item. Money for nobody, or for a member who has left, stays in 2180."""
    view, credit = ctx.view, Credit(employer, month, row, amount)

    def pay_member() -> None:
        key = LIST_ROWS.key(employer, month, get_list(view, employer, month).day, member)
        listed = LIST_ROWS.get(view, key)
        parts = () if listed is None else _list_parts(ctx, member, get_item(view, item), listed)
        paid = assign_item(ctx, item, amount, Target(TargetKind.MEMBER, member), parts)
        CREDITS.put(view, CREDITS.key(paid), credit)
        if listed is not None:
            LIST_ROWS.put(view, key, _note_moves(listed, list_moves(view, paid), -1))

    if not (member and attempt_row(ctx, pay_member)):
        CREDITS.put(view, CREDITS.key(assign_item(ctx, item, amount, SUSPENSE)), credit)


def _list_parts(ctx: Context, member: int, item: Item, listed: ListRow) -> tuple[Part, ...]:
    """Give loans what the list still asks, or what was due on the entry's day if more; then the rest."""
    left = {
        (part.target, part.number): amount for part, amount in zip(listed.asked, listed.left, strict=True)
    }
    wanted = []
    for loan in list_running_loans(ctx.view, member, item.asset) if listed.pays_loans else ():
        asked = left.get((allocation.Target.LOAN, loan), 0)
        wanted.append((allocation.Target.LOAN, loan, count_loan_room(ctx, loan, asked, item.day)))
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


def undo_credit(view: View, item: int, credit: Credit, moves: tuple[Move, ...]) -> None:
    """Let a row lack its amount again, and its list ask again for all but the shares, which stay."""
    employer, month = credit.employer, credit.month
    schedule = get_schedule(view, employer, month)
    key = SCHEDULE_ROWS.key(schedule.batch, credit.row)
    row = SCHEDULE_ROWS.get(view, key)
    assert row is not None, "a schedule on which something was paid is never replaced"
    SCHEDULE_ROWS.put(view, key, replace(row, paid=row.paid - credit.amount))
    SCHEDULES.put(view, SCHEDULES.key(employer, month), replace(schedule, paid=schedule.paid - credit.amount))
    CREDITS.delete(view, CREDITS.key(item))
    key = LIST_ROWS.key(employer, month, get_list(view, employer, month).day, row.member)
    if (listed := LIST_ROWS.get(view, key)) is not None:
        undone = tuple([move for move in moves if move.target != allocation.Target.SHARES])
        LIST_ROWS.put(view, key, _note_moves(listed, undone, 1))
