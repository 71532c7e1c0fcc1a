"""Whether a page is told that transactions can be confirmed."""

from dataclasses import replace

from node.common.ipc.messages import MICRO, Sample
from node.gateway.methods.members import SILENCE_SECONDS_MAX, sees_quorum
from tests.node.common.ipc.test_messages import STATUS


def test_a_validator_reports_what_it_sees_however_old_its_last_block_is():
    for has_quorum, age_ms in ((True, 10**9), (False, 0)):
        samples = (*STATUS.samples, Sample("quorum", has_quorum * MICRO))
        assert sees_quorum(replace(STATUS, samples=samples, clock_ms=STATUS.time_ms + age_ms)) is has_quorum


def test_a_follower_goes_by_the_age_of_its_last_block():
    limit_ms = STATUS.time_ms + SILENCE_SECONDS_MAX * 1_000
    assert sees_quorum(replace(STATUS, clock_ms=limit_ms))
    assert not sees_quorum(replace(STATUS, clock_ms=limit_ms + 1))
