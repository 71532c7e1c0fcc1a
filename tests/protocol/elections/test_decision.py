"""Decisions: the edges of each rule, and that what is foreseen is what comes."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from protocol.elections.decision import (
    WHOLE_BP,
    Outcome,
    Tally,
    Threshold,
    count_missing_yes,
    decide,
    foresee,
)

ORDINARY = Threshold(1_000, 5_000)
BYLAW = Threshold(3_000, 6_670, 2_500)
PASSED, REJECTED, NO_QUORUM = Outcome


@pytest.mark.parametrize(
    ("tally", "threshold", "outcome"),
    [
        (Tally(10, 0, 0), ORDINARY, PASSED),
        (Tally(9, 0, 0), ORDINARY, NO_QUORUM),
        (Tally(5, 4, 1), ORDINARY, PASSED),
        (Tally(5, 5, 0), ORDINARY, REJECTED),
        (Tally(0, 0, 100), ORDINARY, REJECTED),
        (Tally(0, 0, 0), Threshold(0, 5_000), NO_QUORUM),
        (Tally(1, 0, 0), Threshold(0, 5_000), PASSED),
        (Tally(25, 5, 0), BYLAW, PASSED),
        (Tally(24, 6, 0), BYLAW, REJECTED),
        (Tally(66, 34, 0), BYLAW, REJECTED),
        (Tally(67, 33, 0), BYLAW, PASSED),
    ],
)
def test_each_rule_at_its_edge(tally: Tally, threshold: Threshold, outcome: Outcome) -> None:
    assert decide(tally, 100, threshold) is outcome


thresholds = st.builds(
    Threshold,
    st.integers(0, WHOLE_BP),
    st.integers(0, WHOLE_BP - 1) | st.sampled_from((4_999, 6_666, 6_667)),
    st.integers(0, WHOLE_BP),
    st.booleans(),
)
votes = st.tuples(st.integers(0, 60), st.integers(0, 60), st.integers(0, 60), st.integers(0, 60))


@given(votes, thresholds)
def test_one_more_yes_never_turns_a_pass_into_a_fail(
    vote: tuple[int, int, int, int], threshold: Threshold
) -> None:
    yes, no, abstain, rest = vote
    electorate = yes + no + abstain + rest + 1
    if decide(Tally(yes, no, abstain), electorate, threshold) is PASSED:
        assert decide(Tally(yes + 1, no, abstain), electorate, threshold) is PASSED


@given(votes, thresholds, st.tuples(st.integers(0, 60), st.integers(0, 60), st.integers(0, 60)))
def test_what_is_foreseen_is_what_comes(
    vote: tuple[int, int, int, int], threshold: Threshold, later: tuple[int, int, int]
) -> None:
    yes, no, abstain, undecided = vote
    electorate = yes + no + abstain + undecided
    early = foresee(Tally(yes, no, abstain), electorate, threshold, undecided)
    more_yes = min(later[0], undecided)
    more_no = min(later[1], undecided - more_yes)
    more_abstain = min(later[2], undecided - more_yes - more_no)
    final = decide(Tally(yes + more_yes, no + more_no, abstain + more_abstain), electorate, threshold)
    assert early is None or (early is PASSED) == (final is PASSED)


@given(votes, thresholds)
def test_missing_yes_are_just_enough(vote: tuple[int, int, int, int], threshold: Threshold) -> None:
    yes, no, abstain, rest = vote
    tally, electorate = Tally(yes, no, abstain), yes + no + abstain + rest
    missing = count_missing_yes(tally, electorate, threshold)
    if missing is None:
        assert foresee(tally, electorate, threshold, rest) is REJECTED
        return
    assert decide(Tally(yes + missing, no, abstain), electorate, threshold) is PASSED
    if missing:
        assert decide(Tally(yes + missing - 1, no, abstain), electorate, threshold) is not PASSED


@pytest.mark.parametrize(
    ("bp", "votes", "least"),
    [
        (6_666, 3, 2),
        (6_666, 10_000, 6_667),
        (6_666, 10_001, 6_668),
        (6_667, 3, 3),
        (6_667, 10_000, 6_667),
        (7_499, 1_000_000, 750_000),
        (7_500, 1_000_000, 750_001),
        (5_000, 100, 51),
        (6_670, 10_000, 6_671),
    ],
)
def test_a_majority_is_an_exact_fraction(bp: int, votes: int, least: int) -> None:
    threshold = Threshold(0, bp, is_exact=True)
    assert decide(Tally(least, votes - least), votes, threshold) is Outcome.PASSED
    assert decide(Tally(least - 1, votes - least + 1), votes, threshold) is Outcome.REJECTED
    assert decide(Tally(0, 0, votes), votes, threshold) is Outcome.REJECTED


def test_quorum_and_least_yes_are_exact_fractions() -> None:
    for threshold in (Threshold(3_333, 5_000, 0, True), Threshold(0, 5_000, 3_333, True)):
        assert count_missing_yes(Tally(), 300_000, threshold) == 100_000


def test_version_1_takes_basis_points_literally_and_lets_a_lone_yes_pass() -> None:
    assert decide(Tally(6_667, 3_334), 10_001, Threshold(0, 6_666)) is Outcome.PASSED
    assert decide(Tally(6_667, 3_333), 10_000, Threshold(0, 6_667)) is Outcome.REJECTED
    assert decide(Tally(1, 0, 99), 100, Threshold(1_000, 5_000)) is Outcome.PASSED


def test_yes_is_its_majority_of_the_quorum_however_many_abstain() -> None:
    threshold = Threshold(1_000, 5_000, is_exact=True)
    found = [decide(Tally(yes, 0, 100 - yes), 100, threshold) for yes in (1, 4, 5)]
    assert found == [Outcome.REJECTED, Outcome.REJECTED, Outcome.PASSED]
