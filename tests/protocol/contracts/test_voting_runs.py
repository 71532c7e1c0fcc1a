"""voting, the run of what has passed: its gas, its reason when it fails, the contracts it was made for."""

import pytest

from protocol.contracts.voting import proposals
from protocol.contracts.voting.records import ProposalState
from protocol.errors import Code
from protocol.params import JOB_GAS_MAX
from protocol.vm.contract import Contract
from tests.protocol import calls
from tests.protocol.calls import assets, voting
from tests.protocol.contracts.coop_world import Coop
from tests.protocol.contracts.voting_world import PEOPLE, YES, Hall, stored
from tests.protocol.ledger_world import ALICE, BOB, install_contracts, make_incompatible

EVE = PEOPLE[4]


def put_in_force(hall: Coop, monkeypatch: pytest.MonkeyPatch, newer: Contract) -> None:
    """Let the next blocks run another version of a contract."""
    install_contracts(monkeypatch, newer=(newer,))
    hall.take(newer)


def test_a_program_that_uses_up_the_gas_leaves_its_reason_and_is_tried_again(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    hall = Hall(window=1 << 20)
    roles = [calls.auth.grant_role(BOB, f"role {at}") for at in range(40)]
    number = hall.propose(program=stored(*roles))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    with monkeypatch.context() as patched:
        patched.setattr(proposals, "AFTERWARDS_GAS", JOB_GAS_MAX - 5_000)
        hall.run(seconds=101)
        assert (hall.proposal(number).tries, hall.proposal(number).code) == (1, Code.GAS)
        assert hall.state_of(number) == ProposalState.PASSED and not hall.has_role(role="role 0")
    hall.run(seconds=3_601)
    assert hall.state_of(number) == ProposalState.EXECUTED and hall.has_role(role="role 39")


def test_what_is_kept_back_pays_for_writing_how_a_run_ended() -> None:
    hall = Hall(methods=(assets.set_status.key,), window=1 << 20)
    number = hall.propose(program=stored(assets.set_status(asset=77, status=2)))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    (receipt,) = hall.run(hall.tx(voting.execute(number), actors=(EVE,)), seconds=101).receipts
    assert hall.proposal(number).tries > 0  # type: ignore[operator]
    assert receipt.is_ok and receipt.gas < proposals.AFTERWARDS_GAS


def test_a_program_whose_contract_was_swapped_after_the_vote_does_not_run(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    hall = Hall()
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (BOB, YES))
    put_in_force(hall, monkeypatch, make_incompatible("auth"))
    hall.run(seconds=1_000)
    hall.run(seconds=101)
    assert hall.proposal(number).code == Code.VERSION_PIN
    assert hall.state_of(number) == ProposalState.PASSED and not hall.has_role()
