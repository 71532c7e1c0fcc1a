"""The job that collects debts while members owe for reversed payments (version 4).

The daily job of any loan product does the same work. This one is there for a co-op in which none is running.

*Source*: docs/internals/ledger.md#collection.
"""

from typing import Final

from protocol.codec import Value
from protocol.contracts import sched
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import CLAIM_ALLOWANCES, ClaimAllowance, plan_set_off
from protocol.contracts.lending.claims import list_credited
from protocol.contracts.lending.debtors import DEBTOR_GAS_MAX, collect_from_debtor
from protocol.contracts.lending.records import ID
from protocol.contracts.periods import Unit
from protocol.money import compute_midnight
from protocol.params import JOB_GAS_MAX
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.contract import System
from protocol.vm.declare import method
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint48

START_SECONDS: Final = 180
"""After midnight, so that the products have found their arrears."""
RUN_GAS: Final = JOB_GAS_MAX - DEBTOR_GAS_MAX - 20_000
"""A run takes no further debtor once it has used so much."""


class DebtorsJob(Record):
    """The job that runs while members owe for reversed payments."""

    job: Uint48


DEBTORS_JOB: Final = Table(ID, 99, "debtors_job", (), DebtorsJob)


def watch_claim(ctx: Context, owner: Address, asset: int) -> None:
    """Collect what somebody owes in class 1630 with their other debts, from the next night on."""
    view, tomorrow, key = ctx.view, ctx.environment.day + 1, CLAIM_ALLOWANCES.key(owner, asset)
    if CLAIM_ALLOWANCES.get(view, key) is None:
        CLAIM_ALLOWANCES.put(view, key, ClaimAllowance())
    plan_set_off(view, account_key(owner, Chart.FREE_BALANCE, asset), tomorrow)
    if DEBTORS_JOB.get(view, DEBTORS_JOB.key()) is None:
        due = compute_midnight(tomorrow, ctx.environment.utc_offset_seconds) + START_SECONDS
        job = sched.schedule(ctx, _make_daily(), (), due, (Unit.DAYS, 1), catches_up=False)
        DEBTORS_JOB.put(view, DEBTORS_JOB.key(), DebtorsJob(job))


@method(ID, 99, System("sched:lending"), gas=200, zh="扣收今天到期的欠款")
def collect_debts(ctx: Context) -> bool:
    """Set off the money of the debtors who have received some or are due for review; run by the chain."""
    view = ctx.view
    gas_end = view.gas_used + RUN_GAS
    while keys := list_credited(view, ctx.environment.day, 1):
        if view.gas_used >= gas_end:
            sched.schedule_continuation(ctx, _make_daily())
            return True
        collect_from_debtor(ctx, keys[0])
    running = DEBTORS_JOB.get(view, DEBTORS_JOB.key())
    if running is not None and not any(True for _ in CLAIM_ALLOWANCES.scan(view)):
        sched.unschedule(ctx, running.job)
        DEBTORS_JOB.delete(view, DEBTORS_JOB.key())
    return True


def _make_daily() -> Value:
    return ((), (collect_debts.instruction(),))
