"""voting, version 2: secret ballots by blind tokens."""

from typing import Any

import pytest

from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ProposalState, Weight
from protocol.contracts.voting.secret_ballots import SIGNATURES_MAX, TokenNumber, ask_token, sign_tokens
from protocol.contracts.voting.secret_records import (
    CLERKS_MAX,
    KEY_BYTES,
    MARKS_MAX,
    BallotKind,
    SecretBallot,
    SecretError,
)
from protocol.errors import Code
from protocol.vm.records import replace, shape_of
from tests.protocol.calls import auth, voting
from tests.protocol.contracts.coop_world import DAY, HASH
from tests.protocol.contracts.secret_world import CLERK, SecretHall, be_clerk, cast, key_of
from tests.protocol.contracts.voting_world import DAN, EVE, NO, PEOPLE, TYPE, YES, set_policy, vote
from tests.protocol.ledger_world import ALICE, BOB, CAROL, person


def test_a_ballot_counts_once_as_it_was_signed_and_in_no_other_way() -> None:
    hall = SecretHall(sealed=True, quiet=DAY)
    number, other = hall.seat(hall.propose(), 2), hall.seat(hall.propose(BOB, b""), 2)
    for named in (vote(ALICE, number, YES), voting.commit(ALICE, number, HASH)):
        assert hall.code(ALICE, named) == SecretError.SECRET
    ballots = [hall.make_ballot(number, who, mark) for who, mark in ((ALICE, YES), (BOB, YES), (CAROL, NO))]
    first = ballots[0]
    for wrong in (
        cast(number, replace(first, marks=(NO,))),
        cast(number, replace(first, token=HASH)),
        cast(number, replace(first, signatures=first.signatures[:1])),
        cast(number, replace(first, signatures=first.signatures[:1] * 2)),
        cast(number, first, first),
        cast(number, hall.make_ballot(number, None, 4)),
        cast(other, first),
    ):
        assert hall.code(DAN, wrong) == SecretError.TOKEN
    assert hall.do(DAN, cast(number, first)) == (1,) and hall.do(EVE, cast(number, *ballots)) == (2,)
    late = hall.make_ballot(number, DAN, NO)
    hall.run(seconds=3 * DAY)
    assert hall.code(DAN, cast(number, late)) == VotingError.STATE
    assert hall.tally(number) == (2, 1, 0) and hall.state_of(number) == ProposalState.PASSED


def test_a_member_asks_once_until_a_day_before_the_end_and_a_clerk_signs_what_was_asked() -> None:
    hall = SecretHall()
    number = hall.seat(hall.propose(), 2)
    newcomer = person("newcomer")
    hall.join(newcomer, 1_000)
    _, blinded = hall.draw(number, YES)

    def ask(who: Any, numbers: tuple[bytes, ...] = blinded) -> int:
        return hall.code(who, ask_token.instruction(who.address, number, numbers))

    def sign(who: Any, signature: bytes) -> int:
        told = (TokenNumber(hall.numbers[BOB], signature),)
        return hall.code(who, sign_tokens.instruction(who.address, number, told))

    assert (ask(BOB, blinded * 2), ask(BOB, (b"\xff" * KEY_BYTES,) * 2)) == (
        SecretError.CLERK,
        SecretError.TOKEN,
    )
    assert [ask(BOB), ask(BOB), ask(newcomer)] == [Code.OK, VotingError.VOTED, VotingError.NOT_ELIGIBLE]
    assert hall.code(CAROL, be_clerk(CAROL, number, 2)) == VotingError.STATE
    right = key_of(0).sign(blinded[0])
    assert (sign(CAROL, right), sign(ALICE, blinded[0])) == (SecretError.CLERK, SecretError.TOKEN)
    assert (sign(ALICE, right), sign(ALICE, right)) == (Code.OK, SecretError.TOKEN)
    hall.run(seconds=hall.proposal(number).ends - DAY - int(hall.time) - 1)
    assert (ask(CAROL), ask(DAN)) == (Code.OK, SecretError.TOKENS_ENDED)


@pytest.mark.slow
def test_only_a_secret_vote_has_clerks() -> None:
    hall = SecretHall()
    assert hall.gov_outcome(voting.set_ballot(TYPE, BallotKind.NAMED, CLERK)).code == Code.OK
    assert hall.code(ALICE, be_clerk(ALICE, hall.propose(), 0)) == SecretError.NOT_SECRET


def test_five_clerks_of_the_office_and_sixty_signatures_a_call() -> None:
    hall, sixth = SecretHall(), person("sixth")
    for name in "abcdefgh":
        hall.join(person(name), 1_000)
    hall.join(sixth, 1_000)
    hall.run()
    number = hall.propose()
    assert hall.code(sixth, be_clerk(sixth, number, 0)) == SecretError.CLERK
    assert hall.code(ALICE, voting.be_clerk(ALICE, number, b"\x7f" * KEY_BYTES)) == SecretError.CLERK
    hall.seat(number, CLERKS_MAX)
    hall.gov(auth.grant_role(sixth, CLERK))
    assert hall.code(sixth, be_clerk(sixth, number, 5)) == SecretError.CLERK
    ballots = [hall.make_ballot(number, None, YES) for _ in range(SIGNATURES_MAX // CLERKS_MAX + 1)]
    assert hall.code(DAN, cast(number, *ballots)) == Code.LIMIT
    assert hall.code(DAN, cast(number, *ballots[1:])) == Code.OK
    holds = shape_of(SecretBallot).kind.holds
    assert [holds((HASH, (1,) * n, ballots[0].signatures)) for n in (MARKS_MAX, MARKS_MAX + 1)] == [
        True,
        False,
    ]


def test_ballots_that_clerks_add_beyond_the_askers_fail_the_vote() -> None:
    hall = SecretHall()
    number = hall.seat(hall.propose(), 2)
    honest = [hall.make_ballot(number, who, YES) for who in PEOPLE[:4]]
    hall.do(DAN, cast(number, *honest, hall.make_ballot(number, None, YES)))
    assert hall.code(DAN, cast(number, hall.make_ballot(number, None, YES))) == SecretError.TOKEN
    hall.run(seconds=3 * DAY)
    assert hall.state_of(number) == ProposalState.REJECTED


@pytest.mark.parametrize(
    "unfit",
    [
        {"voting": 2 * DAY - 1},
        {"two_readings": True},
        {"weight": Weight.SHARES, "share_class": 1, "methods": ()},
        {"methods": (voting.set_policy.key,)},
    ],
)
def test_a_type_that_does_not_fit_is_never_secret(unfit: dict[str, Any]) -> None:
    hall, terms = SecretHall(), {"voting": 2 * DAY, **unfit}
    assert hall.gov_outcome(set_policy(**terms)).code == SecretError.NOT_FOR_SECRET
    assert hall.gov_outcome(voting.set_retention(TYPE, 1_000)).code == SecretError.NOT_FOR_SECRET
    hall.gov(set_policy(voting=2 * DAY), voting.set_ballot(TYPE, BallotKind.NAMED, ""), set_policy(**terms))
    assert (
        hall.gov_outcome(voting.set_ballot(TYPE, BallotKind.SECRET, CLERK)).code == SecretError.NOT_FOR_SECRET
    )
