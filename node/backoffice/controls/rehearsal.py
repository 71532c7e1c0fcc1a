"""A test run of a waiting item, as if it had all its approvals, with the authority that will run it."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Final, TypeAlias

from node.backoffice.controls.queue import JOURNAL, LOAN, PAYMENT, PROGRAM, REQUEST, SOURCE_NUMBERS, Item
from node.backoffice.controls.worklist import get_pending
from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.reminders.standing import (
    Standing,
    encode_call,
    judge_request,
    judge_spending,
    rehearse_request,
    rehearse_spending,
    run_program,
)
from node.client.instructions import list_calls, name_call
from protocol.codec import Value
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.controls.records import REQUESTS, Source
from protocol.contracts.controls.treasury_items import TreasuryItem
from protocol.contracts.lending import decisions
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.multisig.records import get_settings
from protocol.contracts.multisig.signers import find_rule
from protocol.contracts.treasury import bookings, spending
from protocol.errors import Code, Rejected
from protocol.types import Address
from protocol.vm.context import Environment
from protocol.vm.execute import Outcome

_Run: TypeAlias = tuple[Environment, bytes]

_APPROVALS: Final[dict[str, Callable[[int], Value]]] = {
    PAYMENT: spending.approve.instruction,
    JOURNAL: bookings.approve_booking.instruction,
    LOAN: decisions.approve.instruction,
}
_FILINGS: Final = {
    "controls.request": Source.REQUEST,
    "treasury.request": Source.PAYMENT,
    "treasury.book": Source.JOURNAL_ENTRY,
    "treasury.book_dated": Source.JOURNAL_ENTRY,
}


def rehearse(at: StateAtTime, block: Environment, item: Item, reader: Address) -> Outcome | None:
    """Run an item on a state and take the run back; returns None if nobody could approve it.

    Args:
        block: the environment of the next block, without actors.
        reader: approves first, if they may.
    """
    if item.source == REQUEST:
        request = REQUESTS.get(at.view, REQUESTS.key(item.number))
        assert request is not None, "it was read from this state"
        return rehearse_request(at, item.number, request)[0]
    if item.source in (PAYMENT, JOURNAL) and at.signers.rules.one_queue:
        if item.ready_at or item.standing.is_for_members:
            return None
        attempt = Attempt((*item.standing.signed, *item.eligible), 0, is_for_board=False)
        return rehearse_spending(at, TreasuryItem(SOURCE_NUMBERS[item.source], item.number), attempt)
    mark, outcome = at.view.mark(), None
    try:
        for environment, program in _list_runs(at, block, item, reader):
            outcome = run_program(at, environment, program, must_pin=item.source == PROGRAM)
            if outcome.code != Code.OK:
                break
    finally:
        at.view.rewind(mark)
    return outcome


def preview_filing(at: StateAtTime, block: Environment, maker: Address, program: bytes) -> Standing | None:
    """File an item on a state and take that back; returns what it would need, if it would wait."""
    try:
        calls = list(map(name_call, list_calls(program)))
    except Rejected:
        return None
    source = _FILINGS.get(calls[0].name) if len(calls) == 1 and calls[0] else None
    if source is None:
        return None
    at, mark = replace(at, standings={}), at.view.mark()
    try:
        outcome = run_program(at, block.enter(block.program_id, (maker,)), program)
        if outcome.code != Code.OK or not isinstance(number := outcome.results[0], int):
            return None
        if source == Source.REQUEST:
            row = REQUESTS.get(at.view, REQUESTS.key(number))
            return None if row is None else judge_request(at, number, row)
        item = TreasuryItem(source, number)
        return judge_spending(at, item) if item.read(at.view).is_open else None
    finally:
        at.view.rewind(mark)


def _list_runs(at: StateAtTime, block: Environment, item: Item, reader: Address) -> Iterator[_Run]:
    """List the programs that complete an item. In an attempt, `controls` asks for no approvals."""
    view = at.view
    if item.source == PROGRAM:
        pending = get_pending(view, item.number)
        rule = find_rule(view, item.number, pending.account)
        waited = at.now - pending.created + (rule or get_settings(view, pending.account)).delay
        yield block.enter(block.program_id, (pending.account,), waited=waited), item.program
    else:
        for signer in sorted(item.eligible, key=lambda one: one != reader)[: item.missing]:
            environment = block.enter(block.program_id, (signer,))
            environment.attempt = Attempt((signer,), 0, is_for_board=False)
            yield from ((environment, program) for program in _list_approving(at, item))


def _list_approving(at: StateAtTime, item: Item) -> Iterator[bytes]:
    """List what one approver signs. A missing reason for a loan's exceptions is no failure."""
    if item.source == LOAN and LendingRules.of(at.registry).override_reasons:
        yield encode_call(decisions.give_reason.instruction(item.number, bytes(32)))
    approve = _APPROVALS.get(item.source)
    yield item.program if approve is None else encode_call(approve(item.number))
