"""A step for one member in a payroll job. Its failure does not stop the other members' steps."""

from collections.abc import Callable

from protocol.contracts.bank.payroll_records import ROW_GAS_MAX
from protocol.contracts.deferrals import isolate
from protocol.vm.context import Context


def attempt_row(ctx: Context, step: Callable[[], None]) -> bool:
    """Do a step for one member; returns whether it succeeded.

    It may start the daily job of a product or the collection of a claim. Those jobs do not multiply, so they
    do not count as the one job that a run may schedule.
    """
    failure = isolate(ctx, ROW_GAS_MAX, step)
    if ctx.environment.job is not None:
        ctx.environment.job.has_scheduled = False
    return failure is None
