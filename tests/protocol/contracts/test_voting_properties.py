"""voting, what holds for any ballots in any order: an early end is the true one; what passed runs once."""

from hypothesis import given, settings
from hypothesis import strategies as st

from protocol.codec import Value
from protocol.contracts.voting import records as v
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ProposalState, Vote, Weight
from protocol.contracts.voting.weights import find_weight, is_eligible
from protocol.vm.view import View
from tests.protocol.calls import assets, shares, voting
from tests.protocol.contracts.voting_world import (
    NO,
    PEOPLE,
    TYPE,
    YES,
    Hall,
    delegate,
    set_policy,
    stored,
    vote,
)
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, Person, person

Ballot = tuple[Person, int]


@st.composite
def votes(draw: st.DrawFn) -> tuple[tuple[Ballot, ...], dict[Person, Person]]:
    """Draw ballots in their order, and who delegates: mostly to who votes first, so it can be taken back."""
    order = draw(st.permutations(PEOPLE))
    to = st.sampled_from((order[0], order[0], order[0], order[1]))
    handed = draw(st.dictionaries(st.sampled_from(order[1:]), to, max_size=4))
    majority = draw(st.sampled_from((YES, NO)))
    choice = st.sampled_from((majority, YES, NO, Vote.ABSTAIN))
    count = draw(st.sampled_from((1, 2, 3, 4, 5, 5, 5)))
    return tuple([(who, draw(choice)) for who in order[:count]]), handed


basis_points = st.sampled_from((0, 0, 2_000, 4_000, 5_000, 6_670))
steps = st.lists(st.sampled_from(("close", "execute", "wait", "retry", "mend")), max_size=12)


def hold(
    cast: tuple[Ballot, ...], handed: dict[Person, Person], rule: tuple[int, int, int], *, early: bool
) -> tuple[Hall, int, int]:
    """Hold a vote; returns the hall, the proposal, and how many ballots it took."""
    quorum, approval, least = rule
    hall = Hall(
        early=early, replace=False, quorum_bp=quorum, approval_bp=approval, least_yes_bp=least, timelock=0
    )
    for who, to in handed.items():
        if who != to:
            hall.do(who, delegate(who, to))
    hall.run()
    number, taken = hall.propose(), 0
    for who, choice in cast:
        if hall.code(who, vote(who, number, choice)) == VotingError.STATE:
            break
        taken += 1
    hall.run(seconds=1_001)
    return hall, number, taken


@settings(max_examples=100, deadline=None)
@given(votes(), st.tuples(basis_points, basis_points, basis_points))
def test_an_early_end_is_the_end_that_would_have_come(
    drawn: tuple[tuple[Ballot, ...], dict[Person, Person]], rule: tuple[int, int, int]
) -> None:
    cast, handed = drawn
    early, number, taken = hold(cast, handed, rule, early=True)
    late, other, whole = hold(cast, handed, rule, early=False)
    assert taken <= whole == len(cast)
    passed = early.state_of(number) == ProposalState.EXECUTED
    assert passed == (late.state_of(other) == ProposalState.EXECUTED)
    assert early.has_role() is late.has_role() is passed


SECOND_TYPE = 2
LATER_ASSET = 3
"""What the program needs beside; the hall mends that at some time, or never."""


@settings(max_examples=40, deadline=None)
@given(steps)
def test_what_passed_runs_once_at_most_whoever_calls_and_however_often(taken: list[str]) -> None:
    """Each run of the program would add one to the version of a policy."""
    hall = Hall(methods=(voting.set_policy.key, assets.set_status.key), timelock=0)
    program = stored(set_policy(SECOND_TYPE, methods=()), assets.set_status(LATER_ASSET, status=1))
    number = hall.propose(program=program)
    hall.vote(number, (ALICE, YES), (BOB, YES), (CAROL, YES))
    is_mended = False
    for step in taken:
        if step in ("close", "execute"):
            hall.run(hall.tx(getattr(voting, step)(number), actors=(BOB,)))
        elif step == "mend" and not is_mended:
            for at in range(COOP, LATER_ASSET):
                hall.gov(assets.create(f"LATER{at}", "Later", decimals=2, kind=1, cap=1_000))
            is_mended = True
        else:
            hall.run(seconds=1_000 if step == "wait" else 3_600)
        runs = version_of(hall, SECOND_TYPE)
        assert runs == (hall.state_of(number) == ProposalState.EXECUTED)
    assert version_of(hall, TYPE) == 1


def version_of(hall: Hall, proposal_type: int) -> Value:
    row = hall.ask("voting", "policy", proposal_type)
    return row.version if isinstance(row, tuple) else 0


CROWD = (*PEOPLE, person("frank"), person("gina"))
counts = st.integers(0, 40)
pairs = st.tuples(st.sampled_from(CROWD), st.sampled_from(CROWD))


@settings(max_examples=30, deadline=None)
@given(
    st.sampled_from((Weight.A_MEMBER_ONE_VOTE, Weight.SHARES)),
    st.sampled_from((0, 1, 1_000, 2_500, 10_000)),
    st.lists(counts, min_size=len(CROWD), max_size=len(CROWD)),
    st.lists(pairs, max_size=8),
    st.lists(st.tuples(st.sampled_from(CROWD), st.integers(1, 40)), max_size=4),
    st.lists(st.tuples(st.sampled_from(CROWD), st.sampled_from((YES, NO, Vote.ABSTAIN))), max_size=12),
)
def test_all_weights_together_are_within_the_electorate(
    weight: int,
    cap: int,
    held: list[int],
    handed: list[tuple[Person, Person]],
    bought: list[tuple[Person, int]],
    cast: list[Ballot],
) -> None:
    """Whoever holds, delegates, buys after the snapshot, is suspended since, and votes in whatever order."""
    hall = Hall(methods=())
    for who in CROWD[len(PEOPLE) :]:
        hall.numbers[who] = hall.join(who, 1_000)
    hall.gov(
        shares.create_class(
            "Member share",
            COOP,
            par=10,
            membership=False,
            minimum=0,
            maximum=1_000,
            redeem_after_days=0,
            yearly_cap_bp=10_000,
            solvency_bp=0,
            dividend_cap_ppm=60_000,
        )
    )
    for who, count in zip(CROWD, held, strict=True):
        if count:
            hall.do(who, shares.buy(who, class_=1, shares=count))
    share_class = 1 if weight == Weight.SHARES else 0
    hall.gov(set_policy(weight=weight, share_class=share_class, cap_bp=cap, methods=()))
    for who, to in handed:
        if who != to:
            hall.do(who, delegate(who, to))
    hall.run()
    number = hall.propose(program=b"")
    most = max(1, sum(held) * cap // 10_000)
    capped = [min(count, most) for count in held if count]
    electorate = hall.proposal(number).electorate
    assert electorate == (len(CROWD) if weight == Weight.A_MEMBER_ONE_VOTE else sum(capped))
    for who, count in bought:
        hall.code(who, shares.buy(who, class_=1, shares=count))
    weights = []
    for who, choice in cast:
        hall.code(who, vote(who, number, choice))
        tally = hall.tally(number)
        assert isinstance(tally, tuple) and sum(tally) <= electorate  # type: ignore[operator,arg-type]
    view = View(hall.state)
    row, policy = v.get_proposal(view, number), v.get_frozen(view, number)
    for who in CROWD:
        if is_eligible(view, policy, row, hall.numbers[who]):
            weights.append(find_weight(view, policy, row, hall.numbers[who]))
    assert sum(weights) <= electorate  # type: ignore[operator]
    if weight == Weight.SHARES:
        assert weights == capped
