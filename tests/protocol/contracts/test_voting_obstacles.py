"""voting 3: neither a frozen proposer nor a paused method defeats a vote."""

import pytest

from protocol.contracts.ledger.accounts import FROZEN_IN
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.voting.deposits import DepositError
from protocol.contracts.voting.proposals import RETRY_SECONDS
from protocol.contracts.voting.records import TRIES_MAX, ProposalState
from protocol.errors import Code
from protocol.vm.program import literal
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import as_vote, assets, ledger, registry, voting
from tests.protocol.contracts.coop_world import DAY, check_books
from tests.protocol.contracts.voting_world import YES, Hall, stored
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT

ALICES_BALANCE = literal((ALICE.address, Chart.FREE_BALANCE, COOP, 0))


def end_vote_of_frozen_proposer(versions=CURRENT) -> tuple[Hall, int]:
    hall = Hall(versions, deposit=100)
    number = hall.propose()
    hall.vote(number, (BOB, YES), (CAROL, YES))
    hall.gov(ledger.freeze(ALICES_BALANCE, FROZEN_IN))
    hall.run(seconds=1_000)
    return hall, number


def test_under_version_2_a_frozen_proposer_keeps_the_vote_undecided() -> None:
    hall, number = end_vote_of_frozen_proposer({"voting": 2})
    assert hall.code(BOB, voting.close(number)) == Code.FROZEN and hall.state_of(number) == ProposalState.OPEN


@pytest.mark.parametrize(("seconds", "state"), [(100, ProposalState.EXECUTED), (DAY, ProposalState.LAPSED)])
def test_a_deposit_that_cannot_be_returned_waits_as_a_claim(seconds: int, state: int) -> None:
    hall, number = end_vote_of_frozen_proposer()
    assert (hall.state_of(number), hall.free(ALICE)) == (ProposalState.PASSED, 900)
    hall.run(seconds=seconds)
    assert hall.state_of(number) == state
    assert hall.code(ALICE, voting.claim_deposit(ALICE, number)) == Code.FROZEN
    hall.gov(ledger.unfreeze(ALICES_BALANCE, FROZEN_IN))
    assert hall.code(BOB, voting.claim_deposit(BOB, number)) == DepositError.NO_CLAIM
    keep_gas_case(hall, by(ALICE, voting.claim_deposit(ALICE, number)))
    assert hall.do(ALICE, voting.claim_deposit(ALICE, number)) == (100,) and hall.free(ALICE) == 1_000
    assert hall.code(ALICE, voting.claim_deposit(ALICE, number)) == DepositError.NO_CLAIM
    check_books(hall)


@pytest.mark.parametrize(
    ("version", "state"),
    [(2, ProposalState.PASSED), (CURRENT["voting"], ProposalState.EXECUTED)],
    ids=("2", "newest"),
)
def test_a_passed_proposal_waits_for_a_paused_method(version, state: int) -> None:
    hall = Hall(versions={"voting": version}, methods=(assets.create.key,), window=DAY)
    number = hall.propose(
        program=stored(*as_vote(assets.create("SEED", "Seed credit", 2, kind=2, cap=1_000)))
    )
    hall.vote(number, (BOB, YES), (CAROL, YES))
    hall.run(seconds=1_000)
    hall.gov(registry.pause(*assets.create.key, seconds=(TRIES_MAX + 1) * RETRY_SECONDS + 60))
    for _ in range(TRIES_MAX + 1):
        hall.run(seconds=RETRY_SECONDS)
    assert hall.state_of(number) == ProposalState.PASSED
    hall.run(seconds=RETRY_SECONDS)
    assert hall.state_of(number) == state
