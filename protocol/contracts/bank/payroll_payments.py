"""An employer's payment, or its reversal, as a statement posts it: it waits in suspense for the job."""

from typing import Final

from protocol.contracts import sched
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.movements import Handler, Movement, Placed, post_against, suspense_key
from protocol.contracts.bank.payroll_records import PROGRESS, REMITTANCES, WAITING, Progress, Waiting
from protocol.contracts.bank.records import ENTRIES, REVERSAL_DAYS_MAX, Target, TargetKind
from protocol.contracts.bank_links import KEY_BYTES
from protocol.contracts.mandates import find_employer
from protocol.vm.context import Context, fail
from protocol.vm.declare import DeclaredMethod
from protocol.vm.records import replace
from protocol.vm.view import View


def start_job(ctx: Context, employer: int) -> None:
    """Have the job of an employer run in the next block, unless it is scheduled."""
    if PROGRESS.get(ctx.view, PROGRESS.key(employer)) is None:
        PROGRESS.put(ctx.view, PROGRESS.key(employer), Progress())
        # The job assigns items, which needs the handler in this file, so it cannot be imported here.
        job = next(one for one in ctx.contract.methods if one.name == "distribute_payroll")
        assert isinstance(job, DeclaredMethod), "no gate wraps a method of the chain's own"
        sched.schedule_continuation(ctx, ((), (job.instruction(employer),)))


def redirect_reversal(view: View, account: int, target: Target) -> Target:
    """Return the employer as the target of a reversal whose original has been paid out to a schedule."""
    if target.sub not in (0, TargetKind.EMPLOYER) or len(target.original) != KEY_BYTES:
        return target
    remittance = REMITTANCES.get(view, REMITTANCES.key(account, target.original))
    return (
        target if remittance is None else Target(TargetKind.EMPLOYER, remittance.employer, 0, target.original)
    )


def _post(ctx: Context, movement: Movement, target: Target) -> Placed:
    view, employer = ctx.view, find_employer(ctx.view, target.number)
    if employer is None or employer.terms.asset != movement.asset:
        fail(BankError.TARGET, "bank.employer", None, target.number)
    if movement.amount < 0:
        _mark_reversed(view, movement, target)
    post_against(ctx, movement, suspense_key(movement.asset, movement.amount))
    WAITING.put(view, WAITING.key(target.number, int(movement.amount > 0), movement.item), Waiting())
    start_job(ctx, target.number)
    return Placed()


def _mark_reversed(view: View, movement: Movement, target: Target) -> None:
    """Check that a debit reverses a payment once, up to its amount, and in time."""
    if len(target.original) != KEY_BYTES:
        fail(BankError.SIDE, "bank.employer_debit", None, target.number)
    key = REMITTANCES.key(movement.account, target.original)
    remittance = REMITTANCES.get(view, key)
    entry = ENTRIES.get(view, ENTRIES.key(movement.account, target.original))
    if (
        remittance is None
        or entry is None
        or remittance.is_reversed
        or remittance.employer != target.number
        or -movement.amount > entry.amount
        or not 0 <= movement.day - entry.day <= REVERSAL_DAYS_MAX
    ):
        fail(BankError.NO_ORIGINAL, "bank.original", None, target.original)
    REMITTANCES.put(view, key, replace(remittance, is_reversed=True))


FOR_EMPLOYERS: Final = Handler(_post)
