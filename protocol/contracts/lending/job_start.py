"""Starting the daily job of a product, which the job's own steps must also be able to do."""

from protocol.codec import Value
from protocol.contracts import sched
from protocol.contracts.lending.outages import note_run
from protocol.contracts.lending.posting import read_total
from protocol.contracts.lending.records import ID, TOTALS
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.periods import Unit
from protocol.money import compute_midnight
from protocol.vm.context import Context
from protocol.vm.declare import DeclaredMethod
from protocol.vm.records import replace


def make_daily(ctx: Context, number: int) -> Value:
    """Return the program of a product's daily job. Importing its method here would make a cycle."""
    (run_day,) = [one for one in ctx.registry.by_id[ID].methods if one.name == "run_day"]
    assert isinstance(run_day, DeclaredMethod), "built-in methods are declared from functions"
    return ((), (run_day.instruction(number),))


def start_daily_job(ctx: Context, number: int) -> None:
    """Schedule the daily job of a product, unless it is running."""
    total = read_total(ctx, number)
    if total.job:
        return
    midnight = compute_midnight(ctx.environment.day + 1, ctx.environment.utc_offset_seconds)
    job = sched.schedule(ctx, make_daily(ctx, number), (), midnight + 120, (Unit.DAYS, 1), catches_up=False)
    TOTALS.put(ctx.view, TOTALS.key(number), replace(total, job=job))
    if LendingRules.of(ctx).outages:
        note_run(ctx, number)
