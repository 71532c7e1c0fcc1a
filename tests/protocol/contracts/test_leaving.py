"""voting, leaving: who voted against takes the shares out in the time lock, and too many end the proposal."""

import pytest

from protocol.codec import Value
from protocol.contracts.ledger.liens import Lien
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.voting.dissent import LEFT_SHARES, Leaving, LeftShares
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.queries import query_leaving
from protocol.contracts.voting.records import ProposalState
from protocol.errors import Code
from protocol.vm.view import View
from tests.protocol.calls import shares, voting
from tests.protocol.contracts.coop_world import check_books
from tests.protocol.contracts.lien_world import plant_lien
from tests.protocol.contracts.test_shares import PAR, create
from tests.protocol.contracts.voting_world import ABSTAIN, NO, PEOPLE, TYPE, YES, Hall, set_policy, stored
from tests.protocol.ledger_world import ALICE, BOB, CAROL, Person

DAN, EVE = PEOPLE[3:]


class Split(Hall):
    """Five members with ten shares each, and terms for leaving."""

    def __init__(self, retention_bp: int = 4_000, cap: int = 10_000) -> None:
        super().__init__()
        self.gov(create(cap=cap), set_retention(retention_bp))
        for who in PEOPLE:
            self.do(who, shares.buy(who, class_=1, shares=10))

    def pass_against(self, *against: tuple[Person, int]) -> int:
        number = self.propose()
        names = dict(against)
        self.vote(number, *[(who, names.get(who, YES)) for who in PEOPLE])
        self.run(seconds=1_000)
        assert self.state_of(number) == ProposalState.PASSED
        return number


def set_retention(retention_bp: int) -> Value:
    return voting.set_retention(TYPE, retention_bp)


def leave(who: Person, number: int) -> Value:
    return voting.leave(who, number)


def test_who_voted_against_leaves_at_once_ahead_of_the_queue_and_its_cap() -> None:
    hall = Split(cap=0)
    hall.do(CAROL, shares.request(CAROL, class_=1, shares=5))  # waits, and the cap lets nobody through
    number = hall.pass_against((ALICE, NO), (BOB, ABSTAIN))
    for who in (ALICE, BOB):
        assert hall.do(who, leave(who, number)) == (ProposalState.PASSED,)
        assert hall.free(who) == 1_000
        assert hall.member(hall.numbers[who]).status == MemberStatus.EXITING
    assert hall.read(query_leaving.question(number)) == Leaving(retention_bp=4_000, members=2)
    assert hall.free(CAROL) == 1_000 - 10 * PAR
    hall.run(seconds=100)
    assert hall.state_of(number) == ProposalState.EXECUTED
    check_books(hall)


def test_a_debtor_who_leaves_over_a_vote_gets_only_what_exceeds_the_debt() -> None:
    hall = Split()
    number = hall.pass_against((ALICE, NO))
    plant_lien(hall.state, ALICE.address, Lien(owed=60))
    hall.do(ALICE, leave(ALICE, number))
    assert hall.ask("assets", "balance", ALICE.address, 1).available == hall.free(ALICE) - 60


def test_one_more_than_the_terms_allow_ends_the_proposal() -> None:
    hall = Split()  # 40 % of five members are two
    number = hall.pass_against((ALICE, NO), (BOB, ABSTAIN), (CAROL, ABSTAIN))
    hall.do(ALICE, leave(ALICE, number))
    hall.do(BOB, leave(BOB, number))
    assert hall.do(CAROL, leave(CAROL, number)) == (ProposalState.REJECTED,)
    hall.run(seconds=200)
    assert hall.state_of(number) == ProposalState.REJECTED and not hall.has_role()
    check_books(hall)


def test_capital_counts_as_well_as_members() -> None:
    hall = Split(retention_bp=2_500)
    hall.do(ALICE, shares.buy(ALICE, class_=1, shares=6))  # 16 of 56 shares are more than a quarter
    number = hall.pass_against((ALICE, NO))
    assert hall.do(ALICE, leave(ALICE, number)) == (ProposalState.REJECTED,)


def test_only_those_against_and_only_in_the_time_lock() -> None:
    hall = Split()
    number = hall.pass_against((ALICE, NO), (BOB, NO))
    assert hall.code(CAROL, leave(CAROL, number)) == VotingError.NOT_ELIGIBLE
    hall.do(ALICE, leave(ALICE, number))
    assert hall.code(ALICE, leave(ALICE, number)) == MembersError.STANDING
    hall.run(seconds=100)
    assert hall.code(BOB, leave(BOB, number)) == VotingError.STATE
    assert hall.code(BOB, leave(BOB, 99)) == VotingError.NO_PROPOSAL


def test_terms_are_those_of_the_day_on_which_it_was_made() -> None:
    hall = Split()
    number = hall.pass_against((ALICE, NO))
    hall.gov(set_retention(0))
    hall.do(ALICE, leave(ALICE, number))
    other = hall.propose(BOB)
    assert hall.ask("voting", "leaving", other) is None
    hall.vote(other, *[(who, YES) for who in (CAROL, DAN, EVE)], (BOB, NO))
    hall.run(seconds=1_000)
    assert hall.code(BOB, leave(BOB, other)) == VotingError.NO_LEAVING


def test_a_second_reading_has_the_terms_of_the_first() -> None:
    hall = Split()
    hall.gov(set_policy(two_readings=True))
    number = hall.pass_against((ALICE, NO))
    hall.gov(set_retention(0))
    hall.run(seconds=101)
    assert hall.read(query_leaving.question(number + 1)) == Leaving(retention_bp=4_000, members=0)


def test_pledged_shares_stay_and_a_queued_request_is_paid_with_the_rest() -> None:
    hall = Split(cap=0)
    hall.do(
        ALICE, shares.pledge(ALICE, class_=1, shares=3, keeper=BOB), shares.request(ALICE, class_=1, shares=4)
    )
    number = hall.pass_against((ALICE, NO))
    hall.do(ALICE, leave(ALICE, number))
    assert hall.free(ALICE) == 1_000 - 3 * PAR
    assert hall.ask("shares", "requests", hall.numbers[ALICE]) == ()
    check_books(hall)
    left = LEFT_SHARES.peek(View(hall.state), LEFT_SHARES.key(number, 1))
    assert left == LeftShares(7), "queued shares count towards the limit, pledged ones do not"


@pytest.mark.parametrize(
    ("asked", "code"),
    [(4_000, 0), (3_999, 0), (4_001, VotingError.WEAKENS_ITSELF), (0, VotingError.WEAKENS_ITSELF)],
)
def test_a_vote_never_lets_more_leave_before_it_fails(asked: int, code: int) -> None:
    hall = Split()
    hall.gov(set_policy(methods=(voting.set_retention.key,)))
    number = hall.propose(ALICE, stored(set_retention(asked)))
    hall.vote(number, *[(who, YES) for who in PEOPLE])
    hall.run(seconds=1_000)
    hall.run(seconds=101)
    assert hall.proposal(number).code == code
    assert (hall.state_of(number) == ProposalState.EXECUTED) == (code == Code.OK)


def test_nobody_leaves_over_what_does_not_wait() -> None:
    hall = Hall(timelock=0)
    assert hall.gov_outcome(set_retention(4_000)).code == VotingError.POLICY
    assert hall.gov_outcome(set_retention(0)).code == Code.OK
