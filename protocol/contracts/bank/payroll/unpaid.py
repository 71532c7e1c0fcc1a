"""Tells loans what a schedule has deducted for them and the employer has not paid (version 2).

A job walks the rows of a schedule when it is on record, and again if it is closed. In between, a row is
reported whenever it is paid or its payment is reversed.
"""

from functools import partial

from protocol.contracts.allocation import Target
from protocol.contracts.bank.payroll.steps import attempt_row
from protocol.contracts.bank.payroll_records import (
    LIST_ROWS,
    NOTICES,
    OPEN_NOTICES,
    SCHEDULE_ROWS,
    SCHEDULES,
    UNPAID,
    Notice,
    ScheduleRow,
    get_list,
    get_schedule,
)
from protocol.contracts.bank.rules import counts_from_pay_day
from protocol.contracts.lending.deduction_changes import set_deduction
from protocol.contracts.lending.deductions import UnpaidDeduction
from protocol.vm.context import Context
from protocol.vm.records import replace


def note_closing(ctx: Context, employer: int, month: int, batch: int) -> None:
    """Have the job tell the loans of a schedule that its deductions cover nothing from today on."""
    key = NOTICES.key(employer, batch)
    if counts_from_pay_day(ctx) and NOTICES.get(ctx.view, key) is not None:
        NOTICES.put(ctx.view, key, Notice(month, end_day=ctx.environment.day))


def report_schedules(ctx: Context, employer: int, gas_end: int) -> bool:
    """Report the next rows of an employer's new and closed schedules; returns whether all are reported.

    It also finds the unpaid schedules that were approved before the upgrade.
    """
    view = ctx.view
    if not counts_from_pay_day(ctx):
        return True
    for _, _, month in SCHEDULES.scan_index(view, UNPAID, employer):
        schedule = get_schedule(view, employer, month)
        key = NOTICES.key(employer, schedule.batch)
        if schedule.entered == schedule.total and NOTICES.get(view, key) is None:
            NOTICES.put(view, key, Notice(month))
    batches = [batch for _, _, batch in NOTICES.scan_index(view, OPEN_NOTICES, employer)]
    with view.touching_nobody():
        is_done = all(_report_some(ctx, employer, batch, gas_end) for batch in batches)
    return is_done


def _report_some(ctx: Context, employer: int, batch: int, gas_end: int) -> bool:
    view, key = ctx.view, NOTICES.key(employer, batch)
    notice = NOTICES.get(view, key)
    assert notice is not None, "the index names it"
    for row_key, row in SCHEDULE_ROWS.scan(view, batch, start=SCHEDULE_ROWS.key(batch, notice.position)):
        if view.gas_used >= gas_end:
            NOTICES.put(view, key, replace(notice, position=SCHEDULE_ROWS.parts(row_key)[1]))
            return False
        attempt_row(ctx, partial(_report, ctx, employer, notice, row))
    NOTICES.put(view, key, replace(notice, is_done=True))
    return True


def report_row(ctx: Context, employer: int, month: int, row: ScheduleRow) -> None:
    """Report a row that has been paid, or whose payment is reversed."""
    if counts_from_pay_day(ctx):
        schedule = get_schedule(ctx.view, employer, month)
        notice = NOTICES.get(ctx.view, NOTICES.key(employer, schedule.batch))
        if notice is not None or not schedule.is_closed:
            attempt_row(ctx, partial(_report, ctx, employer, notice or Notice(month), row))


def _report(ctx: Context, employer: int, notice: Notice, row: ScheduleRow) -> None:
    """Divide what a row lacks over the loans of its list, as the employer's payment will."""
    made = get_list(ctx.view, employer, notice.month)
    listed = LIST_ROWS.get(ctx.view, LIST_ROWS.key(employer, notice.month, made.day, row.member))
    unpaid = row.amount - row.paid
    for part, left in () if listed is None else zip(listed.asked, listed.left, strict=True):
        if part.target == Target.LOAN:
            deduction = UnpaidDeduction(min(left, unpaid), made.pay_day, notice.end_day)
            set_deduction(ctx, part.number, employer, notice.month, deduction)
            unpaid -= deduction.amount
