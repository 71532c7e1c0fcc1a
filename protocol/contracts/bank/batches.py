"""Batches: lists that officers approve by their root, and that anybody then posts in parts, each row once."""

from collections.abc import Callable
from functools import partial
from typing import Final, TypeVar

from protocol.contracts import auth
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.lists import PART_ROWS, Part, verify_part
from protocol.contracts.bank.records import BATCHES, COUNTER, Batch, BatchState, Listing
from protocol.contracts.controls.gate import Attempt
from protocol.errors import Code
from protocol.params import EVENTS_PER_TX_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.records import Record, replace

R = TypeVar("R", bound=Record)

SPARE_GAS: Final = 40_000
"""What a part leaves of its transaction's gas, for recording its progress and for finishing the batch."""
_EVENTS_MAX: Final = EVENTS_PER_TX_MAX // 2
"""A part stops after so many events, so that its last row still has room for its own."""


def list_signers(ctx: Context) -> tuple[Address, ...]:
    """List who has signed the running call: its maker first, then the approvers or the other actors."""
    attempt = ctx.environment.attempt
    if isinstance(attempt, Attempt):
        return attempt.signers
    return () if ctx.actor is None else tuple(dict.fromkeys((ctx.actor, *ctx.environment.actors)))


def open_batch(ctx: Context, kind: int, subject: int, listing: Listing) -> int:
    """Record an approved list; returns its batch. One without rows is finished at once."""
    number = COUNTER.count_up(ctx.view, "batches")
    state = BatchState.POSTING if listing.rows else BatchState.FINISHED
    batch = Batch(kind, subject, listing, list_signers(ctx), ctx.environment.day, state=state)
    BATCHES.put(ctx.view, BATCHES.key(number), batch)
    return number


def replace_batch(ctx: Context, number: int) -> None:
    """End a batch that is still being posted, because a later one takes its place."""
    batch = BATCHES.get(ctx.view, BATCHES.key(number))
    if batch is not None and batch.state == BatchState.POSTING:
        BATCHES.put(ctx.view, BATCHES.key(number), replace(batch, state=BatchState.REPLACED))


def get_batch(ctx: Context, number: int, kind: int) -> Batch:
    """Return a batch of a kind, or fail with NO_BATCH."""
    batch = BATCHES.get(ctx.view, BATCHES.key(number))
    if batch is None or batch.kind != kind:
        fail(BankError.NO_BATCH, "bank.batch", None, number)
    return batch


def post_part(ctx: Context, number: int, kind: int, part: Part[R], post_row: Callable[[R], None]) -> Batch:
    """Post the rows of a batch's next part, as many as the gas allows; returns the batch as it is then.

    The sender gets the gas back, since officers have approved this work.

    Raises:
        CallFailed: NO_BATCH, REPLACED, POSTED, ORDER, ROOT, or what `post_row` raises.
    """
    view, batch = ctx.view, get_batch(ctx, number, kind)
    next_part, first = divmod(batch.done, PART_ROWS)
    if batch.state == BatchState.REPLACED:
        fail(BankError.REPLACED, "bank.replaced", None, number)
    if batch.state == BatchState.FINISHED or part.number < next_part:
        fail(BankError.POSTED, "bank.part", None, part.number)
    if part.number > next_part:
        fail(BankError.ORDER, "bank.part_order", next_part, part.number)
    if not verify_part(batch.listing, part):
        fail(BankError.ROOT, "bank.proof", None, part.number)
    gas_before = view.gas_used
    with view.touching_nobody():
        done = batch.done + _post_rows(ctx, part.rows[first:], post_row)
    state = BatchState.FINISHED if done == batch.listing.rows else BatchState.POSTING
    batch = replace(batch, done=done, state=state)
    BATCHES.put(view, BATCHES.key(number), batch)
    if ctx.actor is not None and ctx.environment.job is None:
        auth.refund_gas(view, ctx.actor, view.gas_used - gas_before)
    return batch


def _post_rows(ctx: Context, rows: tuple[R, ...], post_row: Callable[[R], None]) -> int:
    """Post the first row, and further ones until one runs out of gas and is taken back; returns how many."""
    view = ctx.view
    post_row(rows[0])
    for done, row in enumerate(rows[1:], 1):
        gas = view.gas_limit - view.gas_used - SPARE_GAS
        if gas <= 0 or len(view.events) > _EVENTS_MAX:
            return done
        failure = ctx.attempt(gas, partial(post_row, row))
        if failure is not None:
            if failure.code != Code.GAS:
                raise failure
            return done
    return len(rows)
