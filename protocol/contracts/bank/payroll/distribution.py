"""The job of an employer: it pays waiting money out to the rows of schedules, and takes reversed money back.

It does one thing at a time and stores how far it has come, so a payment may take many blocks. Reversals come
first. Each row gets an item of its own, which officers can assign or correct like any other.
"""

from functools import partial
from typing import Final

from protocol.contracts import sched
from protocol.contracts.assets.records import get_moving
from protocol.contracts.bank.own_rows import OWN_ROWS, must_wait
from protocol.contracts.bank.payroll.rows import pay_row
from protocol.contracts.bank.payroll.taking_back import take_back_some
from protocol.contracts.bank.payroll.unpaid import report_row, report_schedules
from protocol.contracts.bank.payroll_records import (
    PROGRESS,
    RANKED_ROWS_MAX,
    REMITTANCES,
    RUN_GAS,
    SCHEDULE_ROWS,
    SCHEDULES,
    UNPAID,
    WAITING,
    Progress,
    Remittance,
    Split,
    get_employer,
    get_schedule,
)
from protocol.contracts.bank.records import BATCHES, ID, ITEMS, Item, TargetKind, get_item
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.mandates import EmployerId
from protocol.contracts.members.records import find_by_account
from protocol.vm.context import Context
from protocol.vm.contract import System
from protocol.vm.declare import method
from protocol.vm.records import replace
from protocol.vm.view import View

PAUSED_RETRY_SECONDS: Final = 3_600
_SPLIT_ROW_GAS: Final = 10
"""For sorting the remainders. With the walk, `RANKED_ROWS_MAX` rows take less than `RUN_GAS`."""


@method(ID, 65, System("sched:bank"), gas=200, zh="把{employer}汇来的代扣款分配给社员")
def distribute_payroll(ctx: Context, employer: EmployerId) -> bool:
    """Pay an employer's money to members, or take it back; run by the chain. Returns whether it is done."""
    view, key, program = ctx.view, PROGRESS.key(employer), ((), (distribute_payroll.instruction(employer),))
    if ctx.attempt(RUN_GAS, partial(_check_moving, view, employer)) is not None:
        sched.schedule(ctx, program, (), ctx.environment.time + PAUSED_RETRY_SECONDS)
        return False
    gas_end, progress = view.gas_used + RUN_GAS, PROGRESS.get(view, key)
    with view.touching_nobody():
        is_reported = report_schedules(ctx, employer, gas_end)
        while is_reported and progress is not None and view.gas_used < gas_end:
            if not progress.item:
                progress = _find_work(view, employer)
            elif progress.split is None:
                progress = take_back_some(ctx, employer, progress, gas_end)
            else:
                progress = _pay_some(ctx, employer, progress, progress.split, gas_end)
    if progress is None:
        PROGRESS.delete(view, key)
    else:
        PROGRESS.put(view, key, progress)
        sched.schedule_continuation(ctx, program)
    return progress is None


def _check_moving(view: View, employer: int) -> None:
    get_moving(view, get_employer(view, employer).terms.asset)


def _count_waiting(item: Item, employer: int) -> int:
    """Return what an item still holds for an employer. Officers may have assigned it elsewhere."""
    return abs(item.left) if (item.target.kind, item.target.number) == (TargetKind.EMPLOYER, employer) else 0


def _find_work(view: View, employer: int) -> Progress | None:
    """Begin the oldest reversal, or pay the oldest payment to the oldest unpaid schedule; None: neither."""
    key = next((key for key, _ in WAITING.scan(view, employer)), None)
    if key is None:
        return None
    number = WAITING.parts(key)[2]
    item = ITEMS.get(view, ITEMS.key(number))
    if item is None or not _count_waiting(item, employer):
        WAITING.delete(view, key)
        return Progress()
    if item.amount < 0:
        return Progress(number)
    month = next((month for _, _, month in SCHEDULES.scan_index(view, UNPAID, employer)), None)
    schedule = None if month is None else get_schedule(view, employer, month)
    if month is None or schedule is None or schedule.entered < schedule.total:
        return None
    amount = min(item.left, schedule.owed)
    if _is_ranked(view, schedule.batch):
        lacks = [row.amount - row.paid for _, row in SCHEDULE_ROWS.scan(view, schedule.batch)]
        view.charge(_SPLIT_ROW_GAS * len(lacks))
        split = plan_split(month, schedule.batch, amount, lacks)
    else:
        split = Split(month, schedule.batch, amount, schedule.owed, remainder=0, last_row=0)
    if item.key:  # An item that came from class 1030 has no entry which a bank could reverse.
        remitted = REMITTANCES.key(item.account, item.key)
        if REMITTANCES.get(view, remitted) is None:
            REMITTANCES.put(view, remitted, Remittance(employer))
    return Progress(number, split)


def _is_ranked(view: View, batch: int) -> bool:
    """Return whether a schedule is short enough to be divided by largest remainder. It counts no gas."""
    found = BATCHES.peek(view, BATCHES.key(batch))
    return found is None or found.listing.rows <= RANKED_ROWS_MAX


def plan_split(month: int, batch: int, amount: int, lacks: list[int]) -> Split:
    """Find where the largest remainders end, so that each row's share follows from that row alone."""
    lacking = sum(lacks)
    spare = amount - sum([amount * lack // lacking for lack in lacks])
    if not spare:
        return Split(month, batch, amount, lacking, lacking, 0)
    remainder, last_row = sorted([(-(amount * lack % lacking), at) for at, lack in enumerate(lacks)])[
        spare - 1
    ]
    return Split(month, batch, amount, lacking, -remainder, last_row)


def compute_share(split: Split, row: int, lack: int) -> int:
    """Return what a row gets of a payment. Between equal remainders, the earlier row wins."""
    share, remainder = divmod(split.amount * lack, split.lacking)
    return share + ((-remainder, row) <= (-split.remainder, split.last_row))


def carry_share(split: Split, lack: int) -> tuple[int, Split]:
    """Return what the next row of a long schedule gets, and the split that carries its fraction onward.

    Each share is less than one unit from the exact one, and all of them add up to the payment.
    """
    share, remainder = divmod(split.amount * lack + split.remainder, split.lacking)
    return share, replace(split, remainder=remainder)


def list_waiting_signers(view: View, employer: int, batch: int) -> list[int]:
    """List the members whose rows of a schedule wait for other officers, because they have signed it."""
    asset = get_employer(view, employer).terms.asset
    signers = [OWN_ROWS.parts(key)[1] for key, _ in OWN_ROWS.scan(view, batch)]
    members = [find_by_account(view, person) for person in signers if must_wait(view, batch, asset, person)]
    return [member for member in members if member is not None]


def _pay_some(ctx: Context, employer: int, progress: Progress, split: Split, gas_end: int) -> Progress:
    """Pay the next rows. The split ends early if its schedule was closed or its money has gone elsewhere."""
    view, schedule = ctx.view, get_schedule(ctx.view, employer, split.month)
    left, paid = _count_waiting(get_item(view, progress.item), employer), 0
    after, is_ranked = Progress(), _is_ranked(view, split.batch)
    waiting = list_waiting_signers(view, employer, schedule.batch) if get_rules(ctx).own_rows_wait else []
    for key, row in SCHEDULE_ROWS.scan(
        view, schedule.batch, start=SCHEDULE_ROWS.key(schedule.batch, progress.position)
    ):
        at = SCHEDULE_ROWS.parts(key)[1]
        lack = row.amount - row.paid
        share, onward = (compute_share(split, at, lack), split) if is_ranked else carry_share(split, lack)
        if schedule.batch != split.batch or schedule.is_closed or paid + share > left:
            break
        if view.gas_used >= gas_end:
            after = replace(progress, split=split, position=at)
            break
        split = onward
        if share:
            member = 0 if row.member in waiting else row.member
            pay_row(ctx, progress.item, employer, split.month, at, member, share)
            row = replace(row, paid=row.paid + share)
            SCHEDULE_ROWS.put(view, key, row)
            report_row(ctx, employer, split.month, row)
            paid += share
    SCHEDULES.put(view, SCHEDULES.key(employer, split.month), replace(schedule, paid=schedule.paid + paid))
    return after
