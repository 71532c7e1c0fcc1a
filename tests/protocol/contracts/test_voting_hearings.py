"""voting, hearings: where a type asks for a document and a time, nobody is recalled unheard."""

from typing import Any

import pytest

from protocol.codec import Value
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ProposalState
from protocol.errors import Code
from tests.protocol.calls import auth, members, voting
from tests.protocol.contracts.coop_world import HASH
from tests.protocol.contracts.test_elections import TERM
from tests.protocol.contracts.voting_world import (
    TYPE,
    YES,
    Hall,
    make_auditor,
    propose,
    set_policy,
    stored,
    vote,
)
from tests.protocol.ledger_world import ALICE, BOB, CAROL

NOTICE, DISCUSSION = 60, 100
NO_PAPER = bytes(32)


def make_hall(**changes: Any) -> Hall:
    return Hall(notice=NOTICE, discussion=DISCUSSION, **changes)


def accuse(hearing: int, document: bytes = HASH, proposal_type: int = TYPE) -> Value:
    terms = (ALICE.address, proposal_type, "a recall", document, make_auditor(), hearing)
    return voting.call_hearing(*terms)


@pytest.mark.parametrize(
    ("ahead", "is_in_time"),
    [(NOTICE - 1, False), (NOTICE, True), (DISCUSSION, True), (DISCUSSION + 1, False)],
)
def test_a_hearing_has_its_notice_and_lies_in_the_discussion(ahead: int, is_in_time: bool) -> None:
    hall = make_hall()
    code = hall.code(ALICE, accuse(int(hall.time) + ahead))
    assert code == (Code.OK if is_in_time else VotingError.HEARING_TERMS)


def test_a_hearing_is_kept_and_the_vote_comes_after_it() -> None:
    hall = make_hall()
    time = int(hall.time) + NOTICE + 10
    (number,) = hall.do(ALICE, accuse(time))
    assert type(number) is int and hall.ask("voting", "hearing", number) == time
    assert hall.proposal(number).document == HASH, "the document stands with the proposal"
    starts = hall.proposal(number).starts
    assert type(starts) is int and starts >= time
    assert hall.code(BOB, vote(BOB, number, YES)) == VotingError.TOO_EARLY
    hall.run(seconds=DISCUSSION)
    hall.vote(number, (ALICE, YES), (BOB, YES), (CAROL, YES))
    hall.run(seconds=1_000)
    hall.run(seconds=101)
    assert hall.state_of(number) == ProposalState.EXECUTED


def test_a_type_that_asks_for_a_hearing_takes_no_proposal_without_document_or_time() -> None:
    hall = make_hall(methods=(auth.grant_role.key, members.grant_role.key))
    time = int(hall.time) + NOTICE + 10
    assert hall.code(ALICE, propose(ALICE, make_auditor())) == VotingError.HEARING_TERMS
    assert hall.code(ALICE, accuse(0)) == VotingError.HEARING_TERMS
    assert hall.code(ALICE, accuse(time, NO_PAPER)) == VotingError.HEARING_TERMS
    election = voting.call_election(ALICE, TYPE, "an election", HASH, "auditor", seats=1, term=TERM, method=1)
    assert hall.code(ALICE, election) == VotingError.HEARING_TERMS, "nor is an election a way around it"
    ranking = voting.call_priorities(
        ALICE, TYPE, "what first", HASH, options=(0, "roof", "well"), credits=100
    )
    assert hall.code(ALICE, ranking) == VotingError.HEARING_TERMS
    assert hall.code(ALICE, accuse(time)) == Code.OK


def test_a_type_without_hearings_takes_none() -> None:
    hall = Hall()
    assert hall.code(ALICE, accuse(int(hall.time) + 10)) == VotingError.HEARING_TERMS
    assert hall.ask("voting", "hearing", 1) is None


@pytest.mark.parametrize(
    ("terms", "code"),
    [
        ({"notice": DISCUSSION, "discussion": DISCUSSION}, Code.OK),
        ({"notice": DISCUSSION + 1, "discussion": DISCUSSION}, VotingError.POLICY),
        ({"notice": NOTICE, "discussion": DISCUSSION, "sponsors": 1}, VotingError.POLICY),
    ],
)
def test_a_policy_has_room_for_the_hearing(terms: dict[str, Any], code: int) -> None:
    assert Hall().gov_outcome(set_policy(2, **terms)).code == code


def test_no_vote_shortens_the_notice_that_binds_it() -> None:
    hall = make_hall(methods=(voting.set_policy.key,))
    for notice, code in ((NOTICE - 1, VotingError.WEAKENS_ITSELF), (NOTICE, Code.OK)):
        own = set_policy(notice=notice, discussion=DISCUSSION, methods=(voting.set_policy.key,))
        terms = (ALICE.address, TYPE, "a rule", HASH, stored(own), int(hall.time) + NOTICE + 5)
        (number,) = hall.do(ALICE, voting.call_hearing(*terms))
        assert type(number) is int
        hall.run(seconds=DISCUSSION)
        hall.vote(number, (ALICE, YES), (BOB, YES))
        hall.run(seconds=1_000)
        hall.run(seconds=200)
        assert hall.proposal(number).code == code
