"""voting by shares: what holders of a class decide on, with what weight, and how members stop them."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol.codec import Value
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.queries import ObjectionsAnswer, query_objections
from protocol.contracts.voting.records import ProposalState, Weight
from protocol.errors import Code
from tests.protocol import calls
from tests.protocol.calls import auth, voting
from tests.protocol.contracts.voting_world import NO, PEOPLE, YES, Hall, propose, set_policy, stored, vote
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, Person, person

DAN, EVE = PEOPLE[3:]
MATTER = 2
HOLDINGS = ((ALICE, 60), (BOB, 30), (CAROL, 10))


class Holders(Hall):
    """Five members, three of whom hold shares of class 1; nobody holds any of class 2."""

    def __init__(
        self,
        holdings: tuple[tuple[Person, int], ...] = HOLDINGS,
        versions: dict[str, int] = CURRENT,
        **changes: Any,
    ) -> None:
        super().__init__(versions=versions)
        terms = (COOP, 10, False, 0, 1_000, 0, 10_000, 0, 60_000)
        self.gov(
            calls.shares.create_class("Member share", *terms),
            calls.shares.create_class("Investor share", *terms),
        )
        for who, count in holdings:
            self.do(who, calls.shares.buy(who, class_=1, shares=count))
        by_shares = {"weight": Weight.SHARES, "share_class": 1, "cap_bp": 4_000, "quorum_bp": 2_000}
        self.gov(set_policy(MATTER, **{**by_shares, "methods": (calls.shares.set_terms.key,), **changes}))
        self.run()

    def ask_for(self, share_class: int = 1, who: Person = ALICE) -> Value:
        return propose(who, new_terms(share_class), MATTER)

    def pass_matter(self) -> int:
        (number,) = self.do(ALICE, self.ask_for())
        assert type(number) is int
        self.vote(number, (ALICE, YES), (CAROL, YES))
        self.run(seconds=1_000)
        assert self.state_of(number) == ProposalState.PASSED
        return number


def new_terms(share_class: int) -> bytes:
    return stored(
        calls.shares.set_terms(
            share_class,
            minimum=0,
            maximum=500,
            redeem_after_days=30,
            yearly_cap_bp=1_000,
            solvency_bp=0,
            dividend_cap_ppm=40_000,
        )
    )


def veto(who: Person, number: int) -> Value:
    return voting.veto(who, number)


def test_shares_vote_as_they_were_at_the_snapshot_and_up_to_the_cap() -> None:
    hall = Holders()
    (number,) = hall.do(ALICE, hall.ask_for())
    assert type(number) is int and hall.proposal(number).electorate == 40 + 30 + 10
    hall.do(CAROL, calls.shares.buy(CAROL, class_=1, shares=90))
    hall.vote(number, (ALICE, YES), (BOB, NO), (CAROL, NO))
    assert hall.tally(number) == (40, 40, 0)
    assert hall.code(DAN, vote(DAN, number, YES)) == VotingError.NOT_ELIGIBLE


def test_holders_of_a_class_decide_on_that_class_and_on_no_other() -> None:
    hall = Holders()
    assert hall.code(ALICE, hall.ask_for(share_class=2)) == VotingError.NOT_ALLOWED
    number = hall.pass_matter()
    hall.run(seconds=101)
    assert hall.state_of(number) == ProposalState.EXECUTED
    most = {row.class_: row.maximum for row in hall.ask("shares", "classes")}  # type: ignore
    assert most == {1: 500, 2: 1_000}


@pytest.mark.parametrize(
    ("methods", "code"),
    [
        ((calls.shares.set_terms.key,), 0),
        ((calls.shares.set_terms.key, auth.grant_role.key), VotingError.POLICY),
        ((calls.shares.create_class.key,), VotingError.POLICY),
        ((), 0),
    ],
)
def test_shares_decide_on_shares_only(methods: tuple[tuple[int, int], ...], code: int) -> None:
    policy = set_policy(MATTER, weight=Weight.SHARES, share_class=1, methods=methods)
    assert Hall().gov_outcome(policy).code == code


def test_no_vote_of_members_makes_itself_one_of_shares() -> None:
    hall = Hall(methods=(voting.set_policy.key, calls.shares.set_terms.key))
    number = hall.propose(
        program=stored(set_policy(weight=Weight.SHARES, share_class=1, methods=(calls.shares.set_terms.key,)))
    )
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    hall.run(seconds=101)
    assert hall.proposal(number).code == VotingError.WEAKENS_ITSELF


def test_enough_members_stop_what_holders_decided_each_with_one_vote() -> None:
    hall = Holders(veto_bp=4_000)
    number = hall.pass_matter()
    assert hall.do(DAN, veto(DAN, number)) == (False,)
    assert hall.code(DAN, veto(DAN, number)) == VotingError.VOTED
    late = person("late")
    hall.join(late)
    assert hall.code(late, veto(late, number)) == VotingError.NOT_ELIGIBLE
    assert hall.read(query_objections.question(number)) == ObjectionsAnswer(members=1, needed=2)
    assert hall.do(EVE, veto(EVE, number)) == (True,)
    hall.run(seconds=101)
    assert hall.state_of(number) == ProposalState.VETOED
    assert hall.code(BOB, hall.ask_for(who=BOB)) == VotingError.COOLDOWN


def test_too_few_objections_stop_nothing() -> None:
    hall = Holders(veto_bp=4_001)
    number = hall.pass_matter()
    assert hall.do(DAN, veto(DAN, number)) == hall.do(EVE, veto(EVE, number)) == (False,)
    hall.run(seconds=101)
    assert hall.state_of(number) == ProposalState.EXECUTED
    assert hall.code(BOB, veto(BOB, number)) == VotingError.STATE


def test_members_object_only_where_the_policy_says_so_and_after_the_vote() -> None:
    hall = Holders()
    assert hall.code(DAN, veto(DAN, hall.pass_matter())) == Code.ROLE
    assert hall.read(query_objections.question(1)) == ObjectionsAnswer(members=0, needed=0)
    hall = Holders(veto_bp=1)
    (number,) = hall.do(ALICE, hall.ask_for())
    assert type(number) is int and hall.code(DAN, veto(DAN, number)) == VotingError.STATE


@pytest.mark.parametrize(
    "changes",
    [
        {"veto_bp": 1, "veto_role": "board"},
        {"veto_bp": 1, "timelock": 0},
        {"veto_role": "board", "timelock": 0},
    ],
)
def test_what_can_be_stopped_names_one_body_and_waits(changes: dict[str, Any]) -> None:
    assert Hall().gov_outcome(set_policy(**changes)).code == VotingError.POLICY


@pytest.mark.parametrize(
    ("asked", "code"),
    [(2_000, 0), (1_999, 0), (2_001, VotingError.WEAKENS_ITSELF), (0, VotingError.WEAKENS_ITSELF)],
)
def test_no_vote_makes_itself_harder_to_stop(asked: int, code: int) -> None:
    hall = Hall(methods=(voting.set_policy.key,), veto_bp=2_000)
    number = hall.propose(program=stored(set_policy(methods=(voting.set_policy.key,), veto_bp=asked)))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    hall.run(seconds=101)
    assert hall.proposal(number).code == code


cast = st.lists(st.tuples(st.sampled_from(PEOPLE), st.integers(YES, 3)), max_size=8)
handed = st.lists(st.tuples(st.sampled_from(PEOPLE), st.sampled_from(PEOPLE)), max_size=4)
counts = st.lists(st.integers(0, 40), min_size=5, max_size=5)


@settings(max_examples=15, deadline=None)
@given(counts, st.integers(1, 10_000), cast, handed)
def test_weights_cast_are_each_within_the_cap_and_together_within_the_electorate(
    shares: list[int], cap_bp: int, votes: list[tuple[Person, int]], to_whom: list[tuple[Person, Person]]
) -> None:
    hall = Holders(cap_bp=cap_bp)
    for who, count in zip(PEOPLE, shares, strict=True):
        if count:
            hall.do(who, calls.shares.buy(who, class_=1, shares=count))
    for who, to in to_whom:
        if who != to:
            hall.do(who, voting.delegate(who, MATTER, to.address))
    hall.run()
    (number,) = hall.do(ALICE, hall.ask_for())
    assert type(number) is int
    electorate = hall.proposal(number).electorate
    held = [dict(HOLDINGS).get(who, 0) + count for who, count in zip(PEOPLE, shares, strict=True)]
    cap = max(1, sum(held) * cap_bp // 10_000)
    assert electorate == sum(min(count, cap) for count in held)
    for who, choice in votes:
        hall.code(who, vote(who, number, choice))
    tally = hall.tally(number)
    assert isinstance(tally, tuple) and sum(tally) <= electorate  # type: ignore[arg-type, operator]
    ballots = [hall.ask("voting", "ballot", number, hall.numbers[who]) for who in PEOPLE]
    cast_by = [row for row in ballots if isinstance(row, tuple)]
    assert all(ballot.own <= cap and ballot.carried <= 4 * cap for ballot in cast_by)
    assert sum([ballot.own + ballot.carried for ballot in cast_by]) == sum(tally)  # type: ignore
