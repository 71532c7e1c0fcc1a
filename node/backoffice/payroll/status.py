"""What each employer was asked for, has deducted and has paid, month by month. None of it is booked."""

from typing import Literal, NamedTuple, TypeAlias

from node.backoffice.payroll.progress import Filed
from protocol.contracts.bank.payroll_records import LISTS, SCHEDULES, WAITING, DeductionList, Schedule
from protocol.contracts.bank.records import BATCHES, ITEMS, TargetKind
from protocol.contracts.bank.rules import get_rules_after
from protocol.contracts.lending.rules import LendingRules
from protocol.vm.view import View

MonthState: TypeAlias = Literal["listing", "listed", "pending", "entering", "owed", "paid", "closed"]


class MonthStatus(NamedTuple):
    """A month of an employer.

    Args:
        request: of a schedule which waits for approval.
        may_repeat: its list may ask for instalments that the employer has deducted in an earlier month.
    """

    month: int
    state: MonthState
    made: DeductionList
    schedule: Schedule | None
    request: int | None
    may_repeat: bool


def list_months(view: View, employer: int, pending: dict[int, Filed]) -> list[MonthStatus]:
    """List the months that have a deduction list, the newest first."""
    requests = {one.month: number for number, one in pending.items() if one.employer == employer}
    found: list[MonthStatus] = []
    for key, made in LISTS.scan(view, employer):
        month = LISTS.parts(key)[1]
        schedule, request = SCHEDULES.get(view, SCHEDULES.key(employer, month)), requests.get(month)
        state = _find_state(made, schedule, request)
        may_repeat = state == "listed" and _may_repeat(view, made, found)
        found.append(MonthStatus(month, state, made, schedule, request, may_repeat))
    return found[::-1]


def _may_repeat(view: View, made: DeductionList, earlier: list[MonthStatus]) -> bool:
    """Return whether a list was made without knowing all that the employer has deducted and not paid."""
    if not (get_rules_after(view).pay_days and LendingRules.after(view).payroll_deductions):
        return any(one.schedule and one.schedule.owed for one in earlier)
    if not earlier or not earlier[-1].made.total:
        return False
    schedule = earlier[-1].schedule
    batch = None if schedule is None else BATCHES.get(view, BATCHES.key(schedule.batch))
    return batch is None or batch.day > made.day or earlier[-1].state == "entering"


def _find_state(made: DeductionList, schedule: Schedule | None, request: int | None) -> MonthState:
    if schedule is None or schedule.is_closed:
        if request is not None:
            return "pending"
        return "closed" if schedule else "listed" if made.is_complete else "listing"
    if schedule.entered < schedule.total:
        return "entering"
    return "owed" if schedule.owed else "paid"


def sum_waiting(view: View, employer: int) -> int:
    """Return the money of an employer that has not been paid out to a schedule yet."""
    items = [ITEMS.get(view, ITEMS.key(WAITING.parts(key)[2])) for key, _ in WAITING.scan(view, employer, 1)]
    wanted = (TargetKind.EMPLOYER, employer)
    return sum(item.left for item in items if item and (item.target.kind, item.target.number) == wanted)
