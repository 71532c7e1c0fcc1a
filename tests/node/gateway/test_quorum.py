"""Whether a page is told that transactions can be confirmed."""

import re
from dataclasses import replace

from node.common.ipc.messages import MICRO, Sample
from node.daemon.app import WAN_KEEPALIVE
from node.daemon.consensus.adaptive_timeouts import EXTRA_SECONDS_MAX
from node.gateway.methods.members import SILENCE_SECONDS_MAX, sees_quorum
from node.gateway.page_files import FOLDER
from protocol.consensus.timeouts import REST_MS, WAN
from tests.node.common.ipc.test_messages import STATUS


def report(age_ms, **samples):
    measured = [Sample(name, value * MICRO) for name, value in samples.items()]
    return replace(STATUS, samples=(*STATUS.samples, *measured), clock_ms=STATUS.time_ms + age_ms)


def test_a_validator_reports_what_it_sees_however_old_its_last_block_is():
    assert sees_quorum(report(10**9, signing=1, quorum=1))
    assert not sees_quorum(report(0, signing=1, quorum=0))


def test_an_observer_goes_by_the_validators_that_it_has_lost_and_by_the_age_of_its_last_block():
    limit_ms = SILENCE_SECONDS_MAX * 1_000
    assert sees_quorum(report(limit_ms, quorum=1))
    assert not sees_quorum(report(limit_ms + 1, quorum=1))
    assert not sees_quorum(report(0, quorum=0))


def test_the_settings_let_a_page_show_a_lost_quorum_within_a_minute():
    page = dict(re.findall(r"const (\w+)_MS = ([\d_]+);", (FOLDER / "quorum.js").read_text(encoding="utf-8")))
    page_seconds = (int(page["CHECK"]) + int(page["GRACE"]) + int(page["RECHECK"])) / 1_000
    link_seconds = WAN_KEEPALIVE.interval_s + WAN_KEEPALIVE.silence_s
    leader_seconds = (REST_MS + WAN.election_ms_min + WAN.election_ms_max) / 1_000 + EXTRA_SECONDS_MAX
    assert page_seconds + max(link_seconds, leader_seconds) <= 60
