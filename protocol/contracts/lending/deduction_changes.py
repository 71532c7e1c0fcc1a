"""Changing what an employer still has to pay on a loan (version 4). Payroll check-off calls these functions.

*Source*: docs/internals/bank.md#payroll.
"""

from functools import partial

from protocol.contracts.lending.deductions import DEDUCTIONS, UnpaidDeduction
from protocol.contracts.lending.history import restate
from protocol.contracts.lending.records import DAY_NEVER, LoanStatus, get_instalment, get_loan, get_state
from protocol.contracts.treasury.value_dates import VALUE_DAYS_MAX
from protocol.contracts.treasury.years import find_year, get_calendar
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.view import View


def set_deduction(ctx: Context, loan: int, employer: int, month: int, new: UnpaidDeduction) -> None:
    """Record what a month's schedule has left unpaid, and correct the loan's penalties and lien."""
    key = DEDUCTIONS.key(loan, employer, month)
    old = DEDUCTIONS.get(ctx.view, key)
    if new != old and (new.amount or (old is not None and old.end_day == DAY_NEVER)):
        _write_and_replay(ctx, loan, key, new)


def prepare_payment(ctx: Context, loan: int, employer: int, month: int, amount: int) -> None:
    """Reduce a deduction just before the employer's money pays the loan, so that it does not count twice.

    The payment replays the loan. Only the cut-off of a year needs to see the two changes separately.
    """
    key, earliest = DEDUCTIONS.key(loan, employer, month), ctx.environment.day - VALUE_DAYS_MAX
    old = DEDUCTIONS.get(ctx.view, key)
    if old is None or not amount:
        return
    new = replace(old, amount=max(old.amount - amount, 0))
    if old.first_day < earliest and not new.amount:
        new = replace(old, end_day=earliest)  # It covers the days that no value date reaches.
    if get_calendar(ctx.view).compute_year(old.first_day) < find_year(ctx):
        _write_and_replay(ctx, loan, key, new)
    else:
        _write(ctx.view, key, new)


def _write_and_replay(ctx: Context, loan: int, key: bytes, deduction: UnpaidDeduction) -> None:
    if _was_overdue(ctx, loan, deduction.first_day):
        restate(
            ctx,
            loan,
            min(deduction.first_day, ctx.environment.day),
            partial(_write, ctx.view, key, deduction),
        )
    else:
        _write(ctx.view, key, deduction)


def _write(view: View, key: bytes, deduction: UnpaidDeduction) -> None:
    if deduction.amount:
        DEDUCTIONS.put(view, key, deduction)
    else:
        DEDUCTIONS.delete(view, key)


def _was_overdue(ctx: Context, loan: int, since: int) -> bool:
    """Return whether a running loan has had an overdue instalment on or after a day."""
    if get_loan(ctx.view, loan).status != LoanStatus.ACTIVE:
        return False
    for n in reversed(range(get_state(ctx.view, loan).late_n)):
        row = get_instalment(ctx.view, loan, n)
        if not row.is_paid or row.paid_day > max(since, row.due_day):
            return True
        if 0 < row.paid_day <= since:
            break
    return False
