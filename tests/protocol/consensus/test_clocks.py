"""The rule that judges a clock, against every arrangement of correct, wrong and lying clocks."""

from itertools import combinations_with_replacement, product

import pytest

from protocol.chain.validators import EngineKind
from protocol.consensus.clocks import (
    CLOCK_TOLERANCE_MS,
    Judgement,
    Reading,
    Standing,
    judge_observer_clock,
    judge_validator_clock,
)
from tests.simulation.ledger import EpochPlan, FakeSigner

RAFT, BFT = EngineKind.RAFT, EngineKind.BFT
HOUR = 3_600_000
ERRORS = (
    -HOUR,
    -CLOCK_TOLERANCE_MS - 1,
    -CLOCK_TOLERANCE_MS,
    CLOCK_TOLERANCE_MS,
    2 * CLOCK_TOLERANCE_MS,
    HOUR,
)


def make_record(engine, count):
    return EpochPlan([FakeSigner(one) for one in range(count)], list(range(count)), [], engine).records[0]


def judge_all(record, clocks):
    """Yield the error and the judgement of each clock, given as its error and whether it is trusted."""
    for place, (error, is_trusted) in enumerate(clocks):
        others = [Reading(theirs - error, trust) for theirs, trust in clocks[:place] + clocks[place + 1 :]]
        yield error, judge_validator_clock(record, others, is_trusted=is_trusted)


@pytest.mark.parametrize("count", [3, 4, 5, 7])
def test_no_raft_validator_builds_ahead_while_the_wrong_clocks_are_a_minority(count):
    record = make_record(RAFT, count)
    for wrong_count in range((count - 1) // 2 + 1):
        for wrong in combinations_with_replacement(ERRORS, wrong_count):
            for correct, is_trusted in product(range(count - wrong_count + 1), (False, True)):
                clocks = [(0, is_trusted)] * correct + [(error, False) for error in wrong]
                judged = list(judge_all(record, clocks))
                times = [error + one.correction_ms for error, one in judged if one.may_build]
                assert all(time <= CLOCK_TOLERANCE_MS for time in times), clocks
                assert bool(times) == (len(clocks) >= record.quorum), clocks
                if correct >= record.quorum:
                    assert {one for _, one in judged[:correct]} == {Judgement(Standing.AGREED)}, clocks


@pytest.mark.parametrize(("count", "liars"), [(4, 1), (7, 2), (10, 3)])
def test_liars_neither_stop_nor_steer_a_correct_bft_validator(count, liars):
    record = make_record(BFT, count)
    for lies in combinations_with_replacement(list(product(ERRORS, (False, True))), liars):
        for heard in range(record.quorum - liars - 1, count - liars):
            for trusted, is_trusted in product(range(heard + 1), (False, True)):
                others = [Reading(0, place < trusted) for place in range(heard)]
                others += [Reading(*lie) for lie in lies]
                judgement = judge_validator_clock(record, others, is_trusted=is_trusted)
                assert judgement.may_build and not judgement.correction_ms, others


@pytest.mark.parametrize("sign", [1, -1])
def test_the_tolerance(sign):
    record, edge = make_record(RAFT, 3), sign * CLOCK_TOLERANCE_MS
    assert judge_validator_clock(record, [Reading(edge)] * 2, is_trusted=False) == Judgement(Standing.AGREED)
    outvoted = Judgement(Standing.OUTVOTED, edge + sign)
    assert judge_validator_clock(record, [Reading(edge + sign)] * 2, is_trusted=True) == outvoted
    assert judge_observer_clock(record, [Reading(edge + sign)] * 2) == outvoted
    assert judge_observer_clock(record, [Reading(HOUR, True)]).correction_ms == 0


def test_of_two_trusted_clocks_that_differ_the_earlier_one_builds():
    judged = judge_all(make_record(RAFT, 3), [(0, True), (HOUR, True)])
    assert [one.standing for _, one in judged] == [Standing.UNOPPOSED, Standing.DISPUTED]


def test_a_sole_validator_is_no_majority():
    record = make_record(RAFT, 1)
    assert judge_validator_clock(record, [], is_trusted=False).standing is Standing.UNOPPOSED
    assert judge_validator_clock(record, [], is_trusted=True).standing is Standing.AGREED


def test_a_validator_of_an_older_release_completes_the_quorum_and_has_no_say():
    record = make_record(RAFT, 3)
    assert not judge_validator_clock(record, [], is_trusted=True).may_build
    assert judge_validator_clock(record, [], is_trusted=False, clockless=1).may_build
    assert not judge_validator_clock(record, [Reading(-HOUR)], is_trusted=False, clockless=1).may_build
