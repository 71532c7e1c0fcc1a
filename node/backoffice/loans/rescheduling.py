"""The preview of a new schedule for a running loan."""

from collections.abc import Iterator
from contextlib import contextmanager

from node.backoffice.reminders.reminder import StateAtTime
from protocol.contracts.lending.records import ID, INSTALMENTS, Instalment, get_loan
from protocol.contracts.lending.rescheduling import ask_plan, reschedule
from protocol.contracts.members.records import get_member
from protocol.types import Height, Seconds
from protocol.vm.context import Context, Environment
from protocol.vm.contract import GOV


def preview_schedule(at: StateAtTime, number: int, rows: int) -> list[Instalment]:
    """Return the schedule that a loan would get today, from the code that grants it. The state is unchanged.

    Raises:
        CallFailed: NO_LOAN, STATUS, TERMS, TOO_MUCH.
    """
    with requesting_plan(at, number, rows) as by_vote:
        reschedule(by_vote, number)
        return [row for _, row in INSTALMENTS.scan(at.view, number)]


@contextmanager
def requesting_plan(at: StateAtTime, number: int, rows: int) -> Iterator[Context]:
    """Have the borrower ask for a new schedule, yield the context of a vote, and take all changes back."""
    view, lending = at.view, at.registry.by_id[ID]
    borrower = get_member(view, get_loan(view, number).member).account
    environment = Environment(
        Seconds(at.now), at.today, Height(0), 0, bytes(32), (), GOV.name, (), at.utc_offset_seconds
    )
    mark = view.mark()
    try:
        ask_plan(Context(view, at.registry, environment, lending, borrower), borrower, number, rows)
        yield Context(view, at.registry, environment, lending, None)
    finally:
        view.rewind(mark)
