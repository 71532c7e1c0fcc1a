"""A test run of a waiting item, as if it had all its approvals, with the authority that will run it."""

from collections.abc import Callable, Iterator
from typing import Final, TypeAlias

from node.backoffice.controls.queue import JOURNAL, LOAN, PAYMENT, PROGRAM, REQUEST, Item, encode_call
from node.backoffice.controls.worklist import get_pending
from node.backoffice.reminders.reminder import StateAtTime
from protocol.codec import Value
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.controls.records import REQUESTS
from protocol.contracts.lending import decisions
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.multisig.records import get_settings
from protocol.contracts.multisig.signers import find_rule
from protocol.contracts.treasury import bookings, spending
from protocol.errors import Code, Reason
from protocol.params import TX_GAS_MAX
from protocol.types import Address
from protocol.vm.context import Environment
from protocol.vm.execute import Outcome, run_stored
from protocol.vm.faults import FAULT_RULE, is_fault

_Run: TypeAlias = tuple[Environment, bytes]

_APPROVALS: Final[dict[str, Callable[[int], Value]]] = {
    PAYMENT: spending.approve.instruction,
    JOURNAL: bookings.approve_booking.instruction,
    LOAN: decisions.approve.instruction,
}


def rehearse(at: StateAtTime, block: Environment, item: Item, reader: Address) -> Outcome | None:
    """Run an item on a state and take the run back; returns None if nobody could approve it.

    Args:
        block: the environment of the next block, without actors.
        reader: approves first, if they may.
    """
    view, outcome = at.view, None
    mark, limit = view.mark(), view.gas_limit
    try:
        for environment, program in _list_runs(at, block, item, reader):
            view.gas_used, view.gas_limit = 0, TX_GAS_MAX
            must_pin = item.source in (REQUEST, PROGRAM)
            outcome = run_stored(view, at.registry, environment, program, must_pin)
            view.gas_limit = limit
            if outcome.code != Code.OK:
                break
    except Exception as error:  # As in a block. The item must still open, so that it can be rejected.
        if not is_fault(view, error):
            raise
        outcome = Outcome(int(Code.FAULT), (), None, Reason(FAULT_RULE))
    finally:
        view.rewind(mark)
        view.gas_limit = limit
    return outcome


def _list_runs(at: StateAtTime, block: Environment, item: Item, reader: Address) -> Iterator[_Run]:
    """List the programs that complete an item. In an attempt, `controls` asks for no approvals."""
    view = at.view
    if item.source == PROGRAM:
        pending = get_pending(view, item.number)
        rule = find_rule(view, item.number, pending.account)
        waited = at.now - pending.created + (rule or get_settings(view, pending.account)).delay
        yield block.enter(block.program_id, (pending.account,), waited=waited), item.program
    elif item.source == REQUEST:
        request = REQUESTS.get(view, REQUESTS.key(item.number))
        assert request is not None, "it was read from this state"
        environment = block.enter(block.program_id, (request.account,), waited=request.waited)
        environment.attempt = Attempt((item.maker, *item.approvals), 0, request.account != item.maker)
        yield environment, item.program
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
