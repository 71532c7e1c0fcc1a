"""How far statements and assignments have come: the requests that wait, and the next part to post."""

from collections.abc import Iterator
from typing import NamedTuple

from node.backoffice.bank.list_files import ListFiles
from node.client.instructions import list_calls, unwrap
from protocol.codec import Value
from protocol.contracts.bank.assignments import assign
from protocol.contracts.bank.lists import PART_ROWS
from protocol.contracts.bank.records import BATCHES, ID, Batch, BatchState, LinkedAccount, Row, Statement
from protocol.contracts.bank.statements import import_statement, post
from protocol.contracts.controls.records import PROGRAMS, REQUESTS, Request
from protocol.contracts.stored import load_program
from protocol.vm.records import from_value
from protocol.vm.view import View


class PendingStatement(NamedTuple):
    """A request that imports a statement and does nothing else."""

    number: int
    request: Request
    account: int
    statement: Statement


def _walk_requests(view: View) -> Iterator[tuple[int, Request, tuple[Value, ...]]]:
    for key, row in REQUESTS.scan(view):
        (number,) = REQUESTS.parts(key)
        yield number, row, list_calls(load_program(view, PROGRAMS, number))


def _read_arguments(call: Value, method: int) -> tuple[Value, ...]:
    match call:
        case (contract, called, _, tuple(arguments)) if (contract, called) == (ID, method):
            return tuple(map(unwrap, arguments))
    return ()


def read_import(calls: tuple[Value, ...]) -> tuple[int, Statement] | None:
    """Return the account and the statement of calls that import one and do nothing else."""
    values = _read_arguments(calls[0], import_statement.id) if len(calls) == 1 else ()
    fields = import_statement.arguments
    if len(values) != len(fields) or not all(
        one.kind.holds(v) for one, v in zip(fields, values, strict=True)
    ):
        return None
    return int(str(values[0])), from_value(Statement, values[1:])


def list_pending_statements(view: View) -> list[PendingStatement]:
    """List the statements that wait for approval."""
    found = [(number, row, read_import(calls)) for number, row, calls in _walk_requests(view)]
    return [PendingStatement(number, row, *read) for number, row, read in found if read is not None]


def map_pending_assignments(view: View) -> dict[Value, int]:
    """Return the request that would assign each item."""
    return {
        values[0]: number
        for number, _, calls in _walk_requests(view)
        for call in calls
        if (values := _read_arguments(call, assign.id))
    }


def find_unfinished(view: View, linked: LinkedAccount) -> Batch | None:
    """Return the approved batch of an account that has rows left to post."""
    batch = BATCHES.get(view, BATCHES.key(linked.batch))
    return batch if batch is not None and batch.state == BatchState.POSTING else None


def make_next_post(lists: ListFiles, number: int, batch: Batch) -> tuple[Value, ...] | None:
    """Return the call that posts the next part of a batch, or None if its list is not here."""
    part = lists.find_part(batch.listing, batch.done // PART_ROWS, Row)
    return None if part is None else post.instruction(number, part.number, part.rows, part.proof)
