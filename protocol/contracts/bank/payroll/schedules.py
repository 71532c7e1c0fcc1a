"""Remittance schedules: two officers approve one by its root, and anybody then puts its rows on record."""

from typing import Annotated, Any

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.batches import get_batch, open_batch, post_part, replace_batch
from protocol.contracts.bank.duties import describe_credit
from protocol.contracts.bank.lists import PART_ROWS, Part, Proof
from protocol.contracts.bank.own_rows import Share, add_own_rows, sum_own
from protocol.contracts.bank.payroll.unpaid import note_closing
from protocol.contracts.bank.payroll_errors import PayrollError
from protocol.contracts.bank.payroll_payments import start_job
from protocol.contracts.bank.payroll_records import (
    RANKED_ROWS_MAX,
    SCHEDULE_ROWS,
    SCHEDULE_ROWS_MAX,
    SCHEDULES,
    Deduction,
    Month,
    Schedule,
    ScheduleRow,
    get_employer,
    get_list,
    get_schedule,
)
from protocol.contracts.bank.records import ID, BatchId, BatchKind, BatchState, Listing
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.mandates import EmployerId
from protocol.contracts.members.records import find_member
from protocol.contracts.treasury.records import TREASURER
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Signed
from protocol.vm.declare import method, query
from protocol.vm.records import AtMost, Inline, replace
from protocol.vm.values import Amount, Positive, Uint32


def _describe_schedule(ctx: Context, employer: int, _month: int, total: int, *_listing: Any) -> Act:
    """Name no party: being one of the employees is no interest."""
    asset = get_employer(ctx.view, employer).terms.asset
    if ControlsRules.of(ctx).bank_duties:
        return describe_credit(asset, total)
    return Act(DutyKind.REVIEW, (), total, asset, checkers=(TREASURER,))


@method(
    ID,
    52,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_schedule),
    zh="确认{employer}{month}的代扣明细，共{rows}行",
)
def accept_schedule(
    ctx: Context, employer: EmployerId, month: Month, total: Positive, listing: Inline[Listing]
) -> BatchId:
    """Vouch for what an employer has deducted in a month, with a second officer; returns its batch.

    *Rule*: nobody is credited until the employer's payment is on a statement.
    """
    view, key = ctx.view, SCHEDULES.key(employer, month)
    check_preparer(ctx)
    get_list(view, employer, month)
    earlier = SCHEDULES.get(view, key)
    if earlier is not None and (earlier.paid or not earlier.is_closed):
        fail(PayrollError.SCHEDULE_TAKEN, "bank.schedule_taken", None, month)
    most = SCHEDULE_ROWS_MAX if get_rules(ctx).large_schedules else RANKED_ROWS_MAX
    if not 0 < listing.rows <= most:
        fail(PayrollError.SCHEDULE_ROWS, "bank.schedule_rows", most, listing.rows)
    batch = open_batch(ctx, BatchKind.PAYROLL, employer, listing)
    SCHEDULES.put(view, key, Schedule(batch, total))
    return batch


@method(ID, 53, Signed(), gas=400, zh="登记{employer}{month}代扣明细的第{part}部分")
def enter_schedule(
    ctx: Context,
    employer: EmployerId,
    month: Month,
    part: Uint32,
    rows: Annotated[tuple[Deduction, ...], AtMost(PART_ROWS, 1)],
    proof: Proof,
) -> Uint32:
    """Put the next part of an approved schedule on record; returns how many rows are done. Open to all."""
    view, schedule = ctx.view, get_schedule(ctx.view, employer, month)
    before, entered = get_batch(ctx, schedule.batch, BatchKind.PAYROLL), list[int]()

    def enter(row: Deduction) -> None:
        key = SCHEDULE_ROWS.key(schedule.batch, before.done + len(entered))
        SCHEDULE_ROWS.put(view, key, ScheduleRow(row.member, row.amount))
        if get_rules(ctx).own_rows_wait and (member := find_member(view, row.member)):
            own = sum_own(view, before.signers, [Share(member.account, row.amount)])
            add_own_rows(view, schedule.batch, own)
        entered.append(row.amount)

    batch = post_part(ctx, schedule.batch, BatchKind.PAYROLL, Part(part, rows, proof), enter)
    total = schedule.entered + sum(entered)
    is_finished = batch.state == BatchState.FINISHED
    if total > schedule.total or (total == schedule.total) != is_finished:
        fail(PayrollError.SCHEDULE_ROWS, "bank.schedule_total", schedule.total, None)
    SCHEDULES.put(view, SCHEDULES.key(employer, month), replace(schedule, entered=total))
    if is_finished:
        start_job(ctx, employer)
    return batch.done


def _describe_closing(ctx: Context, employer: int, month: int) -> Act:
    owed, asset = get_schedule(ctx.view, employer, month).owed, get_employer(ctx.view, employer).terms.asset
    return Act(DutyKind.REVIEW, (), owed, asset, checkers=(TREASURER,))


@method(
    ID,
    54,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_closing),
    zh="关闭{employer}{month}的代扣明细，不再等待其余款项",
)
def close_schedule(ctx: Context, employer: EmployerId, month: Month) -> Amount:
    """Close a schedule that is wrong or will not be paid, with a second officer; returns what was unpaid."""
    check_preparer(ctx)
    schedule = get_schedule(ctx.view, employer, month)
    if not schedule.owed:
        fail(PayrollError.NO_SCHEDULE, "bank.schedule", None, month)
    replace_batch(ctx, schedule.batch)
    SCHEDULES.put(ctx.view, SCHEDULES.key(employer, month), replace(schedule, is_closed=True))
    note_closing(ctx, employer, month, schedule.batch)
    start_job(ctx, employer)
    return schedule.owed


@query(ID)
def query_schedule(ctx: QueryContext, employer: EmployerId, month: Month) -> Schedule | None:
    """Return the total of a schedule, and how much of it has been paid."""
    return SCHEDULES.get(ctx.view, SCHEDULES.key(employer, month))
