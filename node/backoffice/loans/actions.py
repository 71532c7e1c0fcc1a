"""What an officer may do with a loan. Each action is tried on the contract, and taken back."""

from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Final

from node.backoffice.loans.rescheduling import requesting_plan
from node.backoffice.reminders.reminder import StateAtTime
from node.backoffice.reminders.standing import run_program
from protocol import codec
from protocol.codec import Value
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.lending import decisions, repayments
from protocol.contracts.lending.cancellation import cancel_disbursement
from protocol.contracts.lending.claim_release import release_claim
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import get_loan
from protocol.contracts.lending.rescheduling import reschedule
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.write_off import write_off
from protocol.errors import CallFailed, Code
from protocol.types import Address

_ANY_REASON: Final = bytes(32)


def list_actions(at: StateAtTime, loan: int, officer: Address) -> list[str]:
    """List what the contract would let an officer do now, given the approvals that it needs."""
    run = partial(_try_calls, at, officer)
    takes_reason = LendingRules.of(at.registry).override_reasons
    reason = [decisions.give_reason.instruction(loan, _ANY_REASON)] if takes_reason else []
    decides = run(decisions.reject.instruction(loan)) == Code.OK
    allowed = {
        "reject": decides,
        "approve": decides and run(*reason, decisions.approve.instruction(loan)) == Code.OK,
        # The officer chooses the payment and the amount later, and the contract checks these last.
        "reverse": run(repayments.reverse.instruction(loan, 0)) == LendingError.NO_EVENT,
        "waive": run(repayments.waive.instruction(loan, False, 1)) in (Code.OK, LendingError.TOO_MUCH),
        "reschedule": _may_reschedule(at, loan, run),
        "cancel_disbursement": run(cancel_disbursement.instruction(loan, _ANY_REASON)) == Code.OK,
        "release_claim": run(release_claim.instruction(loan, 1)) == Code.OK,
        "write_off": run(write_off.instruction(loan, _ANY_REASON)) == Code.OK,
    }
    return [action for action, is_allowed in allowed.items() if is_allowed]


def _may_reschedule(at: StateAtTime, loan: int, run: Callable[[Value], int]) -> bool:
    record = get_loan(at.view, loan)
    product = get_product(at.view, record.product)
    rows = min(max(record.rows, product.rows_min), product.rows_max)
    with suppress(CallFailed), requesting_plan(at, loan, rows):
        return run(reschedule.instruction(loan)) == Code.OK
    return False


def _try_calls(at: StateAtTime, officer: Address, *calls: Value) -> int:
    """Return the code with which some calls end. In an attempt, `controls` asks for no approvals."""
    assert at.make_block is not None, "a gateway shows the loan"
    block, mark = at.make_block(at), at.view.mark()
    environment = block.enter(block.program_id, (officer,))
    environment.attempt = Attempt((officer,), 0, is_for_board=False)
    try:
        return run_program(at, environment, codec.encode(((), calls))).code
    finally:
        at.view.rewind(mark)
