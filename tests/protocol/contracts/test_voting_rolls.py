"""voting: the electorate is what can be cast, fractions are exact, open votes keep their rules."""

import pytest

from protocol.codec import encode
from protocol.contracts.members import records as m
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.members.status import change
from protocol.contracts.registry.contract import RETURN_METHODS
from protocol.contracts.registry.records import ID as REGISTRY
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ProposalState
from protocol.contracts.voting.rolls import FIRST_RUN_MEMBERS, RUN_MEMBERS
from protocol.errors import Code
from tests.protocol.calls import auth, voting
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.test_voting_reach import BACK_TERMS
from tests.protocol.contracts.test_voting_shares import HOLDINGS, MATTER, Holders, new_terms, veto
from tests.protocol.contracts.voting_world import ABSTAIN, NO, PEOPLE, YES, Hall, propose, set_policy
from tests.protocol.ledger_world import ALICE, BOB, CAROL, FIRST_RELEASE, Person, person


def open_matter(hall: Holders) -> int:
    return hall.propose(BOB, new_terms(1), MATTER)


def add_applicants(hall: Hall, newest: int) -> None:
    """Let the numbers of members go so far; none of the new ones can vote."""
    with hall.open_context() as ctx:
        m.COUNTER.put(ctx.view, m.COUNTER.key(), m.Counter(members=newest))


@pytest.mark.parametrize(("holdings", "cap_bp"), [(HOLDINGS, 500), (((ALICE, 95), (BOB, 5)), 1_000)])
def test_shares_above_the_cap_do_not_count_but_an_open_vote_keeps_its_rules(
    holdings: tuple[tuple[Person, int], ...], cap_bp: int
) -> None:
    hall = Holders(holdings, versions={"voting": 1}, cap_bp=cap_bp)
    old = open_matter(hall)
    hall.upgrade("voting")
    new = open_matter(hall)
    for number in (old, new):
        hall.vote(number, *[(who, YES) for who, _ in holdings])
        assert hall.tally(number) == (15, 0, 0)
    hall.run(seconds=1_000)
    assert (hall.proposal(old).electorate, hall.state_of(old)) == (100, ProposalState.NO_QUORUM)
    assert (hall.proposal(new).electorate, hall.state_of(new)) == (15, ProposalState.PASSED)


@pytest.mark.parametrize("status", [one for one in m.OPEN_STATUSES if one != MemberStatus.ACTIVE])
def test_shares_of_who_is_not_active_do_not_count(status: int) -> None:
    hall = Holders()
    with hall.open_context() as ctx:
        change(ctx, 1, hall.member(1), status)
    hall.run()
    assert hall.proposal(open_matter(hall)).electorate == 40


def test_who_is_too_new_counts_neither_for_the_quorum_nor_for_a_veto() -> None:
    hall = Hall(member_days=30, quorum_bp=10_000, veto_bp=4_000)
    hall.run(seconds=DAY)
    hall.join(person("a day too new"))
    hall.run(seconds=29 * DAY)
    number = hall.propose()
    hall.vote(number, *[(who, YES) for who in PEOPLE])
    hall.run(seconds=1_000)
    assert (hall.proposal(number).electorate, hall.state_of(number)) == (5, ProposalState.PASSED)
    assert [hall.do(who, veto(who, number)) for who in (BOB, CAROL)] == [(False,), (True,)]


def test_a_vote_without_any_voter_has_no_quorum() -> None:
    hall = Hall(member_days=30)
    number = hall.propose()
    hall.run(seconds=1_000)
    assert (hall.proposal(number).electorate, hall.state_of(number)) == (0, ProposalState.NO_QUORUM)


@pytest.mark.parametrize(("more", "runs"), [(0, 0), (1, 1), (RUN_MEMBERS, 1), (RUN_MEMBERS + 1, 2)])
def test_a_long_roll_is_counted_in_runs_while_members_vote(more: int, runs: int) -> None:
    hall = Holders(cap_bp=500)
    add_applicants(hall, FIRST_RUN_MEMBERS + more)
    number = open_matter(hall)
    for _ in range(runs):
        assert hall.proposal(number).electorate == 100
        hall.vote(number, (ALICE, YES))
    assert hall.proposal(number).electorate == 15
    hall.vote(number, (BOB, YES))
    hall.run(seconds=1_000)
    assert hall.state_of(number) == ProposalState.PASSED


def test_who_votes_and_is_suspended_before_the_roll_reaches_him_still_counts() -> None:
    hall = Holders(cap_bp=500)
    add_applicants(hall, 3 * RUN_MEMBERS)
    number = open_matter(hall)
    hall.vote(number, (ALICE, YES))
    with hall.open_context() as ctx:
        change(ctx, 1, hall.member(1), MemberStatus.SUSPENDED)
    assert hall.proposal(number).electorate == 100
    for seconds in (1, 1, 1_000):
        hall.run(seconds=seconds)
    assert (hall.proposal(number).electorate, hall.state_of(number)) == (15, ProposalState.PASSED)


def test_each_reading_waits_for_its_roll() -> None:
    hall = Holders(cap_bp=500, two_readings=True)
    add_applicants(hall, 3 * RUN_MEMBERS)
    first = open_matter(hall)
    for number in (first, first + 1):
        hall.vote(number, (BOB, YES))
        hall.run(seconds=1_000)
        assert hall.state_of(number) == ProposalState.OPEN
        hall.run()
        assert (hall.proposal(number).electorate, hall.state_of(number)) == (15, ProposalState.PASSED)
        hall.run(seconds=100)


def test_proposals_of_one_block_share_their_roll() -> None:
    hall = Holders(cap_bp=500)
    add_applicants(hall, FIRST_RUN_MEMBERS + 2)
    hall.do(ALICE, hall.ask_for(), hall.ask_for())
    hall.run()
    assert hall.proposal(1).electorate == hall.proposal(2).electorate == 15


def test_a_petition_gets_its_roll_when_it_opens() -> None:
    hall = Holders(versions={"voting": 1}, cap_bp=500, sponsors=1)
    number = hall.propose(BOB, new_terms(1), MATTER)
    hall.upgrade("voting")
    hall.do(BOB, voting.sponsor(BOB, number))
    assert hall.proposal(number).electorate == 15


@pytest.mark.parametrize(
    ("second", "state"),
    [(ABSTAIN, ProposalState.REJECTED), (NO, ProposalState.REJECTED), (YES, ProposalState.PASSED)],
)
def test_abstentions_do_not_carry_a_lone_yes(second: int, state: int) -> None:
    hall = Hall(quorum_bp=6_000)
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (BOB, second), *[(who, ABSTAIN) for who in PEOPLE[2:]])
    hall.run(seconds=1_000)
    assert hall.state_of(number) == state


def test_a_bylaw_may_ask_for_two_thirds_and_no_less() -> None:
    hall = Hall(versions={"voting": 1})
    terms = {**BACK_TERMS, "methods": ((REGISTRY, RETURN_METHODS[0]),)}
    enough, less = (set_policy(2, **{**terms, "approval_bp": bp}) for bp in (6_666, 6_665))
    assert hall.gov_outcome(enough).code == VotingError.POLICY
    hall.upgrade("voting")
    assert [hall.gov_outcome(one).code for one in (enough, less)] == [Code.OK, VotingError.POLICY]


def test_what_was_decided_before_an_upgrade_runs_after_it() -> None:
    hall = Holders(versions=FIRST_RELEASE)
    number = hall.pass_matter()
    hall.upgrade()
    hall.run(seconds=100)
    assert hall.state_of(number) == ProposalState.EXECUTED
    newest = hall.running.by_id[auth.id].version
    for version in (0, 1, newest, newest + 1):
        code = Code.OK if 1 <= version <= newest else Code.VERSION_PIN
        program = encode((((auth.id, version),), (auth.grant_role(BOB, "auditor"),)))
        assert hall.code(ALICE, propose(ALICE, program)) == code
