"""Stored states of a loan from which a replay can start (version 4).

They keep a replay short, however many payments the loan has had. A *barrier* is the checkpoint after a change
that no replay can repeat, such as a call-in.

*Source*: docs/internals/loan-history.md#replay.
"""

from typing import Annotated, Final, NamedTuple

from protocol.contracts.lending.book import Book
from protocol.contracts.lending.records import ID, Exact, Instalment, State, get_instalment
from protocol.contracts.treasury.value_dates import VALUE_DAYS_MAX
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import Inline, Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View

CHECKPOINT_EVENTS: Final = 32
"""A checkpoint is stored before each payment whose number is a multiple of this."""
BARRIER: Final = 0
"""Stands for the event in the key of a barrier."""


class Position(NamedTuple):
    """The place of an event in a loan's history. A set-off of the following night comes last in its day."""

    day: int
    is_overnight: bool
    event: int


class Checkpoint(Record):
    """How a loan stood before one of its events."""

    first_event: Annotated[Uint32, "the lowest number among the events that follow"]
    is_overnight: Annotated[bool, "the event is a set-off of the following night"]
    diverted: Amount
    held_penalties: Exact
    state: Inline[State]


_KEY: Final = (uint_key("loan", 32), uint_key("event", 32))
CHECKPOINTS: Final = Table(ID, 84, "checkpoint", _KEY, Checkpoint)
CHECKPOINT_ROWS: Final = Table(
    ID,
    85,
    "checkpoint_row",
    (*_KEY, uint_key("row", 16)),
    Instalment,
    doc="The unpaid instalments at a checkpoint, where they differ from the agreed schedule.",
)


def as_agreed(row: Instalment) -> Instalment:
    """Return an instalment as it was before any payment."""
    return Instalment.agreed(row.due_day, row.base_principal, row.base_interest, row.base_deferred)


def list_checkpoints(view: View, number: int) -> list[tuple[Position, Checkpoint]]:
    """List the checkpoints of a loan, the oldest first."""
    found = [
        (Position(one.state.as_of, one.is_overnight, CHECKPOINTS.parts(key)[1]), one)
        for key, one in CHECKPOINTS.scan(view, number)
    ]
    return sorted(found, key=lambda pair: pair[0])


def _is_emptied(state: State, n: int, row: Instalment) -> bool:
    """Return whether a due instalment asks for nothing, as after a call-in. It then never changes again."""
    return n < state.due_n and not (row.principal or row.interest)


def load_row(view: View, number: int, event: int, state: State, n: int) -> Instalment:
    """Return an instalment as it was at a checkpoint. Those that were paid by then have not changed since."""
    row = get_instalment(view, number, n)
    if n < state.unpaid_n or _is_emptied(state, n, row):
        return row
    return CHECKPOINT_ROWS.get(view, CHECKPOINT_ROWS.key(number, event, n)) or as_agreed(row)


def store(ctx: Context, number: int, book: Book, position: Position, first_event: int) -> None:
    """Store a book as a checkpoint, and delete those that no value date can need any more."""
    view, oldest_day = ctx.view, ctx.environment.day - VALUE_DAYS_MAX
    checkpoint = Checkpoint(
        first_event, position.is_overnight, book.diverted, book.held_penalties, book.state
    )
    CHECKPOINTS.put(view, CHECKPOINTS.key(number, position.event), checkpoint)
    for n in range(book.state.unpaid_n, book.loan.rows):
        if book.row(n) != as_agreed(book.row(n)) and not _is_emptied(book.state, n, book.row(n)):
            CHECKPOINT_ROWS.put(view, CHECKPOINT_ROWS.key(number, position.event, n), book.row(n))
    old = [at for at, _ in list_checkpoints(view, number) if at.day < oldest_day and at.event != BARRIER]
    for at in old[:-1]:
        _delete(view, number, at.event)


def store_barrier(ctx: Context, number: int, book: Book) -> None:
    """Let every later replay start from a book of today."""
    if book.rules.value_dates:
        delete_all(ctx.view, number)
        store(ctx, number, book, Position(book.state.as_of, False, BARRIER), book.state.events + 1)


def delete_after(view: View, number: int, position: Position) -> None:
    """Delete the checkpoints that a replay from a position will pass."""
    for at, _ in list_checkpoints(view, number):
        if at > position:
            _delete(view, number, at.event)


def delete_all(view: View, number: int) -> None:
    """Delete the checkpoints of a loan."""
    delete_after(view, number, Position(0, False, 0))


def _delete(view: View, number: int, event: int) -> None:
    CHECKPOINTS.delete(view, CHECKPOINTS.key(number, event))
    for key, _ in list(CHECKPOINT_ROWS.scan(view, number, event)):
        CHECKPOINT_ROWS.delete(view, key)
