"""Before something is put to the members: the proposal types that may decide it, and a test run."""

from protocol import codec
from protocol.contracts.voting.policies import may_call
from protocol.contracts.voting.records import POLICIES, Policy
from protocol.params import TX_GAS_MAX
from protocol.vm.context import Environment
from protocol.vm.contract import GOV, Registry
from protocol.vm.execute import Outcome, run_stored
from protocol.vm.program import Call, parse_template
from protocol.vm.view import View


def list_types(view: View, registry: Registry, program: bytes) -> list[tuple[int, Policy]]:
    """List the proposal types that may run a program; without one, those that are only advisory.

    Raises:
        Rejected, CallFailed: the bytes are no program for the contracts that run now.
    """
    policies = [(POLICIES.parts(key)[0], policy) for key, policy in POLICIES.scan(view)]
    if not program:
        return [(number, policy) for number, policy in policies if not policy.methods]
    template = parse_template(codec.decode_leniently(program), registry, 0, True)
    calls = [step for step in template.program if isinstance(step, Call)]
    return [
        (number, policy)
        for number, policy in policies
        if all(may_call(view, number, policy, call.contract.id, call.method) for call in calls)
    ]


def rehearse_vote(view: View, registry: Registry, block: Environment, program: bytes) -> Outcome:
    """Run a program as a passed proposal would, and take the run back.

    Args:
        block: the environment of the next block, without actors.
    """
    mark, limit = view.mark(), view.gas_limit
    view.gas_used, view.gas_limit = 0, TX_GAS_MAX
    try:
        return run_stored(view, registry, block.enter(block.program_id, (), GOV.name), program)
    finally:
        view.rewind(mark)
        view.gas_limit = limit
