"""voting: the life of a proposal, every limit, delegation, sealed ballots, and the attacks that are known."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol import crypto
from protocol.codec import Value
from protocol.contracts.members.errors import MembersError
from protocol.contracts.voting import records as v
from protocol.contracts.voting.ballots import compute_commitment
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ProposalState
from protocol.errors import Code
from protocol.types import Hash32
from tests.protocol.calls import assets, auth, ledger, voting
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, check_books
from tests.protocol.contracts.voting_world import (
    ABSTAIN,
    DAN,
    EVE,
    NO,
    PEOPLE,
    SECRET,
    TYPE,
    YES,
    Hall,
    delegate,
    make_auditor,
    propose,
    set_policy,
    stored,
    vote,
)
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, Person, person

# --- the life of a proposal


def test_what_passes_waits_for_its_time_lock_and_runs_by_itself() -> None:
    hall = Hall()
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (BOB, YES), (CAROL, NO))
    hall.run(seconds=1_000)
    assert hall.state_of(number) == ProposalState.PASSED and not hall.has_role()
    hall.run(seconds=98)
    assert hall.state_of(number) == ProposalState.PASSED and not hall.has_role()
    hall.run(seconds=2)
    assert hall.state_of(number) == ProposalState.EXECUTED and hall.has_role()
    assert hall.code(ALICE, voting.execute(number)) == VotingError.STATE


@pytest.mark.parametrize(
    ("votes", "state"),
    [
        (((ALICE, YES),), ProposalState.NO_QUORUM),
        (((ALICE, YES), (BOB, NO)), ProposalState.REJECTED),
        (((ALICE, YES), (BOB, ABSTAIN)), ProposalState.PASSED),
        (tuple((who, ABSTAIN) for who in PEOPLE), ProposalState.REJECTED),
        ((), ProposalState.NO_QUORUM),
    ],
)
def test_what_passing_takes(votes: tuple[tuple[Person, int], ...], state: int) -> None:
    hall = Hall()
    number = hall.propose()
    hall.vote(number, *votes)
    hall.run(seconds=1_000)
    assert hall.state_of(number) == state
    hall.run(seconds=5_000)
    assert hall.has_role() is (state == ProposalState.PASSED)


def test_anybody_closes_and_runs_but_not_before_the_time() -> None:
    hall = Hall()
    number = hall.propose()
    for method in (voting.close, voting.execute):
        assert hall.code(EVE, method(number)) == VotingError.TOO_EARLY


def test_a_program_that_cannot_run_lapses_with_its_window() -> None:
    hall = Hall(methods=(assets.set_status.key,), window=12_000)
    number = hall.propose(program=stored(assets.set_status(asset=77, status=2)))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    tries = []
    for _ in range(4):
        hall.run(seconds=3_601)
        tries.append((hall.proposal(number).tries, hall.proposal(number).code))
    assert [count for count, _ in tries] == [1, 2, 3, 3]
    assert {code for _, code in tries} == {int(Code.ASSET)}
    assert hall.do(EVE, voting.execute(number)) == (ProposalState.LAPSED,)


def test_after_the_chains_own_tries_anybody_may_run_it() -> None:
    hall = Hall(methods=(assets.set_status.key,), window=1 << 20)
    number = hall.propose(program=stored(assets.set_status(asset=2, status=2)))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    for _ in range(4):
        hall.run(seconds=3_601)
    assert hall.proposal(number).tries == v.TRIES_MAX
    hall.gov(assets.create("NEW", "New", decimals=2, kind=1, cap=1_000))
    assert hall.do(EVE, voting.execute(number)) == (ProposalState.EXECUTED,)


def test_a_draft_waits_for_sponsors_and_lapses_without() -> None:
    hall = Hall(sponsors=2, discussion=50)
    number = hall.propose()
    sign = [voting.sponsor(who, number) for who in (BOB, CAROL)]
    assert hall.code(ALICE, vote(ALICE, number, YES)) == VotingError.STATE
    hall.do(BOB, sign[0])
    assert hall.code(BOB, sign[0]) == VotingError.SPONSORED
    assert hall.state_of(number) == ProposalState.DRAFT
    hall.do(CAROL, sign[1])
    assert hall.state_of(number) == ProposalState.OPEN
    assert hall.code(ALICE, vote(ALICE, number, YES)) == VotingError.TOO_EARLY
    lonely = hall.propose(BOB)
    hall.run(seconds=10_001)
    assert hall.state_of(lonely) == ProposalState.LAPSED
    assert hall.code(ALICE, voting.sponsor(ALICE, lonely)) == VotingError.STATE


def test_a_proposal_is_withdrawn_by_its_author_before_the_vote() -> None:
    hall = Hall(discussion=50)
    number = hall.propose()
    assert hall.code(BOB, voting.withdraw(BOB, number)) == VotingError.NOT_ELIGIBLE
    hall.do(ALICE, voting.withdraw(ALICE, number))
    assert hall.state_of(number) == ProposalState.WITHDRAWN
    second = hall.propose()
    hall.run(seconds=50)
    assert hall.code(ALICE, voting.withdraw(ALICE, second)) == VotingError.STATE


def test_a_deposit_comes_back_with_the_quorum_and_is_lost_without() -> None:
    hall = Hall(deposit=100)
    first = hall.propose()
    assert hall.free(ALICE) == 900
    hall.vote(first, (ALICE, NO), (BOB, NO))
    hall.run(seconds=1_000)
    assert hall.free(ALICE) == 1_000
    second = hall.propose(program=b"")
    hall.run(seconds=1_001)
    assert hall.state_of(second) == ProposalState.NO_QUORUM and hall.free(ALICE) == 900
    check_books(hall)


def test_two_readings_are_two_votes_of_those_who_are_members_then() -> None:
    hall = Hall(two_readings=True)
    first = hall.propose()
    hall.vote(first, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    hall.join(person("frank"))
    hall.run(seconds=200)
    assert hall.state_of(first) == ProposalState.EXECUTED and not hall.has_role()
    second = first + 1
    assert hall.proposal(second).reading == 2 and hall.proposal(second).electorate == 6
    hall.vote(second, (ALICE, YES), (person("frank"), YES), (EVE, YES))
    hall.run(seconds=1_000)
    hall.run(seconds=200)
    assert hall.has_role()


def test_a_veto_stops_what_has_passed() -> None:
    hall = Hall(veto_role="council")
    hall.gov(auth.grant_role(CAROL, "council"))
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (BOB, YES))
    stop = [voting.veto(who, number) for who in (CAROL, BOB)]
    assert hall.code(CAROL, stop[0]) == VotingError.STATE
    hall.run(seconds=1_000)
    assert hall.code(BOB, stop[1]) == Code.ROLE
    hall.do(CAROL, stop[0])
    hall.run(seconds=500)
    assert hall.state_of(number) == ProposalState.VETOED and not hall.has_role()


# --- votes


def test_a_vote_may_be_changed_where_the_policy_says_so() -> None:
    hall = Hall()
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (ALICE, NO), (BOB, YES))
    assert hall.tally(number) == (1, 1, 0)
    strict = Hall(replace=False)
    number = strict.propose()
    strict.vote(number, (ALICE, YES))
    assert strict.code(ALICE, vote(ALICE, number, NO)) == VotingError.VOTED


def test_it_ends_early_when_nothing_can_change_it() -> None:
    hall = Hall(early=True, replace=False, timelock=0)
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (BOB, YES))
    assert hall.code(EVE, voting.close(number)) == VotingError.TOO_EARLY
    hall.vote(number, (CAROL, YES))
    assert hall.code(DAN, vote(DAN, number, NO)) == VotingError.STATE
    assert hall.state_of(number) == ProposalState.EXECUTED and hall.has_role(), "nobody has to close it"


def test_the_last_second_brings_more_time_once() -> None:
    hall = Hall(quiet=100)
    number = hall.propose()
    ends = hall.proposal(number).ends
    assert type(ends) is int
    hall.vote(number, (ALICE, NO))
    hall.run(seconds=ends - int(hall.time) - 10)
    hall.vote(number, (BOB, YES), (CAROL, YES))
    assert hall.proposal(number).ends == ends + 100
    hall.run(seconds=80)
    assert hall.state_of(number) == ProposalState.OPEN
    hall.vote(number, (DAN, NO), (EVE, NO))
    assert hall.proposal(number).ends == ends + 100
    hall.run(seconds=100)
    assert hall.state_of(number) == ProposalState.REJECTED


def make_tied_hall() -> tuple[Hall, int, int]:
    """Return a vote at two against two, ten seconds before its end; a delegate has carried the fourth one."""
    hall = Hall(quiet=100)
    hall.do(EVE, delegate(EVE, DAN))
    hall.run()
    number = hall.propose()
    ends = hall.proposal(number).ends
    assert type(ends) is int
    hall.vote(number, (ALICE, YES), (BOB, YES), (DAN, NO))
    hall.run(seconds=ends - int(hall.time) - 10)
    return hall, number, ends


@pytest.mark.parametrize(("who", "tally"), [(DAN, (4, 0, 0)), (EVE, (3, 1, 0))])
def test_a_vote_that_is_changed_or_taken_back_in_the_last_second_brings_more_time(
    who: Person, tally: tuple[int, ...]
) -> None:
    hall, number, ends = make_tied_hall()
    hall.vote(number, (who, YES))
    assert hall.tally(number) == tally and hall.proposal(number).ends == ends + 100


def test_how_many_yes_are_missing() -> None:
    hall = Hall()
    number = hall.propose()
    hall.vote(number, (ALICE, NO))
    row = hall.ask("voting", "tally", number)
    assert (row.electorate, row.missing_yes) == (5, 2)


# --- delegation


def test_a_delegate_carries_and_own_votes_take_back_in_any_order() -> None:
    results = []
    for order in ((BOB, ALICE), (ALICE, BOB)):
        hall = Hall()
        hall.do(BOB, delegate(BOB, ALICE))
        hall.do(CAROL, delegate(CAROL, ALICE))
        hall.run()
        number = hall.propose()
        for who in order:
            hall.vote(number, (who, YES if who == ALICE else NO))
        results.append(hall.ask("voting", "tally", number))
        assert hall.tally(number) == (2, 1, 0)
    assert results[0] == results[1]


def test_a_delegation_counts_for_later_proposals_only() -> None:
    hall = Hall()
    number = hall.propose()
    hall.do(BOB, delegate(BOB, ALICE))
    hall.vote(number, (ALICE, YES))
    assert hall.tally(number) == (1, 0, 0)
    later = hall.propose(CAROL)
    hall.do(BOB, voting.undelegate(BOB, TYPE))
    hall.vote(later, (ALICE, YES))
    assert hall.tally(later) == (2, 0, 0)
    assert hall.code(BOB, voting.undelegate(BOB, TYPE)) == VotingError.NOT_DELEGATED


def test_a_delegate_changes_his_mind_with_all_that_he_carries() -> None:
    hall = Hall()
    hall.do(BOB, delegate(BOB, ALICE))
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (ALICE, NO))
    assert hall.tally(number) == (0, 2, 0)
    hall.vote(number, (BOB, YES))
    assert hall.tally(number) == (1, 1, 0)


def test_delegation_goes_one_step_only() -> None:
    hall = Hall()
    hall.do(CAROL, delegate(CAROL, BOB))
    hall.do(BOB, delegate(BOB, ALICE))
    number = hall.propose()
    hall.vote(number, (ALICE, YES))
    assert hall.tally(number) == (2, 0, 0)


def test_so_many_delegate_to_one_and_not_one_more() -> None:
    hall = Hall()
    crowd = [person(f"crowd {n}") for n in range(v.DELEGATORS_MAX + 1)]
    for who in crowd:
        hall.join(who, 1)
    for who in crowd[:-1]:
        hall.do(who, delegate(who, ALICE))
    assert hall.code(crowd[-1], delegate(crowd[-1], ALICE)) == VotingError.DELEGATES_FULL
    hall.do(crowd[0], delegate(crowd[0], BOB))
    hall.do(crowd[-1], delegate(crowd[-1], ALICE))
    number = hall.propose()
    hall.vote(number, (ALICE, YES), (BOB, NO))
    assert hall.tally(number) == (11, 2, 0)


def test_nobody_delegates_to_himself_or_to_who_is_no_member() -> None:
    hall = Hall()
    assert hall.code(BOB, delegate(BOB, BOB)) == VotingError.NOT_ELIGIBLE
    assert hall.code(BOB, delegate(BOB, person("nobody"))) == MembersError.UNKNOWN_MEMBER


def test_what_a_delegate_cast_does_not_end_a_vote_early() -> None:
    hall = Hall(early=True, replace=False)
    for who in (BOB, CAROL, DAN):
        hall.do(who, delegate(who, ALICE))
    number = hall.propose()
    hall.vote(number, (ALICE, YES))
    assert hall.tally(number) == (4, 0, 0)
    hall.vote(number, (BOB, NO), (CAROL, NO), (DAN, NO))
    assert hall.tally(number) == (1, 3, 0)


# --- sealed ballots


def sealed(hall: Hall, who: Person, number: int, choice: int) -> Value:
    commitment = compute_commitment(hall.rules.genesis_hash, number, hall.numbers[who], choice, SECRET)
    return voting.commit(who, number, commitment)


def opened(who: Person, number: int, choice: int, salt: bytes = SECRET) -> Value:
    return voting.reveal(who, number, choice, salt)


def test_sealed_ballots_take_part_at_once_and_count_when_opened() -> None:
    hall = Hall(sealed=True, quiet=100)
    number = hall.propose()
    assert hall.code(ALICE, vote(ALICE, number, YES)) == VotingError.SEALED
    for who, choice in ((ALICE, YES), (BOB, YES), (CAROL, NO)):
        hall.do(who, sealed(hall, who, number, choice))
    assert hall.tally(number) == (0, 0, 3)
    assert hall.code(ALICE, opened(ALICE, number, YES)) == VotingError.TOO_EARLY
    hall.run(seconds=1_000)
    assert hall.code(ALICE, opened(ALICE, number, NO)) == VotingError.OTHER_BALLOT
    assert hall.code(ALICE, opened(ALICE, number, YES, b"another salt of 16")) == VotingError.OTHER_BALLOT
    for who in (ALICE, BOB):
        hall.do(who, opened(who, number, YES))
    assert hall.code(ALICE, opened(ALICE, number, YES)) == VotingError.OTHER_BALLOT
    assert hall.tally(number) == (2, 0, 1)
    hall.run(seconds=100)
    assert hall.state_of(number) == ProposalState.PASSED
    assert hall.code(CAROL, opened(CAROL, number, NO)) == VotingError.STATE


def test_a_copied_commitment_opens_for_nobody_else() -> None:
    hall = Hall(sealed=True, quiet=100)
    number = hall.propose()
    stolen = sealed(hall, ALICE, number, YES)
    hall.do(ALICE, stolen)
    assert isinstance(stolen, tuple) and isinstance(stolen[3], tuple)
    hall.do(BOB, voting.commit(BOB, number, stolen[3][2]))
    hall.run(seconds=1_000)
    hall.do(ALICE, opened(ALICE, number, YES))
    assert hall.code(BOB, opened(BOB, number, YES)) == VotingError.OTHER_BALLOT


def test_a_commitment_of_another_chain_opens_nothing_here() -> None:
    """Who uses a salt again on a chain of the same members and numbers shows nothing by it."""
    hall = Hall(sealed=True, quiet=100)
    number = hall.propose()
    genesis_hash = hall.rules.genesis_hash
    terms = (number, hall.numbers[ALICE], YES, SECRET)
    other = Hash32(crypto.sha256(genesis_hash))
    assert compute_commitment(other, *terms) != compute_commitment(genesis_hash, *terms)
    hall.do(ALICE, voting.commit(ALICE, number, compute_commitment(other, *terms)))
    hall.run(seconds=1_000)
    assert hall.code(ALICE, opened(ALICE, number, YES)) == VotingError.OTHER_BALLOT


@pytest.mark.parametrize(("size", "is_typed"), [(v.SALT_BYTES_MIN - 1, False), (v.SALT_BYTES_MIN, True)])
def test_a_salt_has_its_least_size(size: int, is_typed: bool) -> None:
    hall = Hall(sealed=True, quiet=100)
    number = hall.propose()
    code = None
    try:
        code = hall.code(ALICE, opened(ALICE, number, YES, b"s" * size))
    except Exception:
        assert not is_typed
    assert (code == VotingError.TOO_EARLY) is is_typed


def test_open_ballots_are_not_sealed() -> None:
    hall = Hall()
    number = hall.propose()
    assert hall.code(ALICE, voting.commit(ALICE, number, HASH)) == VotingError.NOT_SEALED


# --- attacks


def test_who_joins_after_the_snapshot_has_no_vote() -> None:
    hall = Hall()
    number = hall.propose()
    late = person("late")
    hall.join(late)
    assert hall.code(late, vote(late, number, NO)) == VotingError.NOT_ELIGIBLE
    assert hall.ask("voting", "may_vote", number, hall.numbers[ALICE]) is True


def test_a_burst_of_members_before_the_snapshot_has_no_vote_where_days_are_asked() -> None:
    hall = Hall(member_days=2)
    hall.run(seconds=2 * DAY)
    fresh = person("fresh")
    hall.join(fresh)
    hall.run()
    number = hall.propose()
    assert hall.code(fresh, vote(fresh, number, NO)) == VotingError.NOT_ELIGIBLE
    hall.vote(number, (ALICE, YES))


def test_a_program_calls_only_what_its_type_may() -> None:
    hall = Hall()
    free = [(0, who.address, 2010, COOP, 0) for who in (BOB, ALICE)]
    grab = stored(ledger.leg(*free, amount=5, at_most=0, code=1, ref=b""))
    assert hall.code(ALICE, propose(ALICE, grab)) == VotingError.NOT_ALLOWED
    pay = stored(assets.transfer(BOB, ALICE, COOP, amount=5, memo=None))
    assert hall.code(ALICE, propose(ALICE, pay)) != 0


def test_no_type_may_call_voting_itself_but_to_set_policies() -> None:
    hall = Hall()
    for method in range(2, 13):
        outcome = hall.gov_outcome(set_policy(3, methods=((voting.id, method),)))
        assert outcome.code == VotingError.POLICY
    hall.gov(set_policy(3, methods=(voting.set_policy.key,)))


@pytest.mark.parametrize(
    "weaker",
    [
        {"quorum_bp": 3_999},
        {"approval_bp": 4_999},
        {"timelock": 99},
        {"voting": 999},
        {"cooldown": 4_999},
        {"methods": (voting.set_policy.key, auth.grant_role.key)},
    ],
)
def test_no_vote_loosens_what_binds_itself(weaker: dict[str, Any]) -> None:
    hall = Hall(methods=(voting.set_policy.key,))
    own = {"methods": (voting.set_policy.key,), **weaker}
    number = hall.propose(program=stored(set_policy(**own)))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    hall.run(seconds=200)
    assert hall.proposal(number).code == VotingError.WEAKENS_ITSELF
    other = hall.propose(BOB, stored(set_policy(2, **{**own, "methods": (auth.grant_role.key,)})))
    hall.vote(other, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    hall.run(seconds=200)
    assert hall.state_of(other) == ProposalState.EXECUTED


@pytest.mark.parametrize("weaker", [{"quorum_bp": 3_999}, {"timelock": 99}, {}])
def test_no_vote_walks_around_what_binds_it_by_an_easier_type(weaker: dict[str, Any]) -> None:
    hall = Hall(methods=(voting.set_policy.key,))
    detour = {"methods": (voting.set_policy.key, auth.grant_role.key), **weaker}
    number = hall.propose(program=stored(set_policy(2, **detour)))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    hall.run(seconds=200)
    assert hall.proposal(number).code == (VotingError.WEAKENS_ITSELF if weaker else Code.OK)


def test_an_old_defeat_stays_one_when_the_quorum_is_lowered() -> None:
    hall = Hall()
    number = hall.propose()
    hall.vote(number, (ALICE, YES))
    hall.run(seconds=1_000)
    assert hall.state_of(number) == ProposalState.NO_QUORUM
    hall.gov(set_policy(quorum_bp=0))
    for method in (voting.close, voting.execute):
        assert hall.code(EVE, method(number)) == VotingError.STATE
    assert hall.code(BOB, vote(BOB, number, YES)) == VotingError.STATE
    assert hall.state_of(number) == ProposalState.NO_QUORUM and not hall.has_role()


def test_what_proposing_costs_does_not_grow_with_the_members() -> None:
    costs = []
    for more in (0, 30):
        hall = Hall()
        for at in range(more):
            hall.join(person(f"more {at}"), 1)
        hall.run()
        (receipt,) = hall.ok(hall.tx(propose(ALICE, make_auditor()), actors=(ALICE,), gas=400_000))
        costs.append(receipt.gas)
        assert hall.proposal(1).electorate == len(PEOPLE) + more
    assert abs(costs[0] - costs[1]) <= 2, "every read, write and byte costs gas"


def test_a_changed_policy_leaves_open_proposals_alone() -> None:
    hall = Hall()
    number = hall.propose()
    hall.gov(set_policy(quorum_bp=10_000))
    hall.vote(number, (ALICE, YES), (BOB, YES))
    hall.run(seconds=1_000)
    assert hall.state_of(number) == ProposalState.PASSED


def test_nobody_floods_the_hall() -> None:
    hall = Hall()
    for _ in range(v.OPEN_PER_MEMBER_MAX):
        hall.propose(program=b"")
    assert hall.code(ALICE, propose(ALICE, b"")) == VotingError.OPEN_PROPOSALS
    hall.propose(BOB, program=b"")


def test_only_active_members_propose() -> None:
    hall = Hall()
    assert hall.code(BOARD1, propose(BOARD1, b"")) == MembersError.UNKNOWN_MEMBER
    assert hall.code(ALICE, propose(ALICE, b"", 9)) == VotingError.NO_POLICY
    assert hall.code(ALICE, vote(ALICE, 9, YES)) == VotingError.NO_PROPOSAL


def test_the_program_that_runs_is_the_one_that_was_voted_on() -> None:
    hall = Hall()
    number = hall.propose()
    raw = hall.ask("voting", "program", number)
    assert raw == make_auditor()
    assert hall.proposal(number).program_hash == crypto.sha256(make_auditor())


votes = st.lists(st.tuples(st.sampled_from(PEOPLE), st.sampled_from((YES, NO, ABSTAIN))), max_size=8)
delegations = st.lists(st.tuples(st.sampled_from(PEOPLE), st.sampled_from(PEOPLE)), max_size=4)


@settings(max_examples=25, deadline=None)
@given(votes, delegations)
def test_the_tally_is_what_the_ballots_say(
    cast: list[tuple[Person, int]], handed: list[tuple[Person, Person]]
) -> None:
    hall = Hall()
    whom: dict[Person, Person] = {}
    for who, to in handed:
        if who != to:
            hall.do(who, delegate(who, to))
            whom[who] = to
    hall.run()
    number = hall.propose()
    hall.vote(number, *cast)
    own = dict(cast)
    expected = [0, 0, 0]
    for who in PEOPLE:
        choice = own.get(who) or own.get(whom.get(who, who))
        if choice:
            expected[choice - 1] += 1
    assert hall.tally(number) == tuple(expected)
