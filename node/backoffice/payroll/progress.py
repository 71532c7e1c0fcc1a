"""Schedules that wait for approval, and those whose rows are not all on record."""

from collections.abc import Iterator
from typing import NamedTuple

from node.backoffice.bank.list_files import ListFiles
from node.backoffice.controls.queue import read_request
from node.client.instructions import list_calls, unwrap
from protocol.codec import Value
from protocol.contracts.bank.lists import PART_ROWS
from protocol.contracts.bank.payroll.schedules import accept_schedule, enter_schedule
from protocol.contracts.bank.payroll_records import SCHEDULES, UNPAID, Deduction, get_schedule
from protocol.contracts.bank.records import BATCHES, ID, Batch, BatchState, Listing
from protocol.contracts.controls.records import REQUESTS
from protocol.vm.view import View


class Filed(NamedTuple):
    """What a request for a schedule vouches for."""

    employer: int
    month: int
    total: int
    listing: Listing


def read_filed(program: bytes) -> Filed | None:
    """Return the schedule of a request that accepts one and does nothing else."""
    match list_calls(program):
        case ((contract, method, _, tuple(arguments)),) if (contract, method) == (ID, accept_schedule.id):
            match tuple(map(unwrap, arguments)):
                case (int(employer), int(month), int(total), bytes(root), int(rows)):
                    return Filed(employer, month, total, Listing(root, rows))
    return None


def map_pending(view: View) -> dict[int, Filed]:
    """Return the schedules that wait for approval, by the number of their request."""
    requests = {REQUESTS.parts(key)[0]: row for key, row in REQUESTS.scan(view)}
    filed = {number: read_filed(read_request(view, number, row).program) for number, row in requests.items()}
    return {number: one for number, one in filed.items() if one is not None}


class Unfinished(NamedTuple):
    """An approved schedule whose rows are not all on record."""

    employer: int
    month: int
    number: int
    batch: Batch

    def make_next_call(self, lists: ListFiles) -> "Value | None":
        """Return the call that enters the next part, or None if the list is not here."""
        part = lists.find_part(self.batch.listing, self.batch.done // PART_ROWS, Deduction)
        if part is None:
            return None
        return enter_schedule.instruction(self.employer, self.month, part.number, part.rows, part.proof)


def walk_unfinished(view: View) -> Iterator[Unfinished]:
    """Walk the approved schedules whose rows are not all on record."""
    for _, employer, month in list(SCHEDULES.scan_index(view, UNPAID)):
        number = get_schedule(view, employer, month).batch
        batch = BATCHES.get(view, BATCHES.key(number))
        if batch is not None and batch.state == BatchState.POSTING:
            yield Unfinished(employer, month, number, batch)
