"""What the state says of plans: which need a list, who computed what, who votes."""

from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from protocol import codec
from protocol.chain.validators import Validator
from protocol.contracts.stored import load_program
from protocol.contracts.surplus.allocation import check_allocation
from protocol.contracts.surplus.notes import find_changed
from protocol.contracts.surplus.plans import compute_digest, declare, read_books
from protocol.contracts.surplus.records import CONFIRMATIONS, DECLARATIONS, PLANS, Plan, PlanState
from protocol.contracts.treasury.years import find_newest_closed
from protocol.contracts.voting import records as voting
from protocol.errors import CallFailed
from protocol.vm.view import View

_UNDECIDED: Final = (
    voting.ProposalState.DRAFT,
    voting.ProposalState.OPEN,
    voting.ProposalState.COUNTING,
    voting.ProposalState.PASSED,
)


class Said(NamedTuple):
    """The operators whose nodes have computed the plan's list, and those who computed another."""

    alike: list[str]
    differing: list[str]


def list_plans(view: View) -> list[tuple[int, Plan]]:
    """List the plans that are declared, or still can be, newest first."""
    found = [(int(PLANS.parts(key)[0]), plan) for key, plan in PLANS.scan(view)]
    return [(number, plan) for number, plan in reversed(found) if _counts(view, number, plan)]


def _counts(view: View, number: int, plan: Plan) -> bool:
    terms = plan.terms
    return plan.state >= PlanState.DECLARED or (
        terms.year == find_newest_closed(view, terms.asset)
        and DECLARATIONS.get(view, DECLARATIONS.key(terms.year, terms.asset)) is None
        and find_changed(view, number, plan) is None
    )


def find_said(view: View, number: int, plan: Plan, validators: Sequence[Validator]) -> Said:
    """Name who agrees with the list of a plan and who does not; nobody while it has none."""
    said = Said([], [])
    for validator in validators:
        row = CONFIRMATIONS.get(view, CONFIRMATIONS.key(number, validator.node_key))
        if row is not None and plan.summary is not None:
            (said.alike if row.digest == compute_digest(plan.summary) else said.differing).append(
                validator.operator
            )
    return Said(sorted(said.alike), sorted(said.differing))


def find_refusal(view: View, plan: Plan) -> int:
    """Return the code of the rule that a confirmed plan breaks as the books stand now; 0: none."""
    try:
        if plan.state == PlanState.CONFIRMED and plan.summary is not None:
            check_allocation(plan.terms, plan.summary.sums, read_books(view, plan.terms))
    except CallFailed as failed:
        return failed.code
    return 0


def find_votes(view: View) -> dict[int, int]:
    """Return, by plan, the undecided proposal that would declare it."""
    found = {}
    for state in _UNDECIDED:
        for _, proposal in voting.PROPOSALS.scan_index(view, voting.BY_STATE, state):
            raw = load_program(view, voting.PROGRAMS, int(proposal))
            calls: Any = codec.decode(raw, len(raw)) if raw else ((), ())
            for call in calls[1]:
                match call:
                    case (declare.contract, declare.id, _, (int(plan), _), *_):
                        found[plan] = int(proposal)
    return found
