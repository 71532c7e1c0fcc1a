"""Two validators of three measure each other's clocks, over a link that the test holds up."""

from types import SimpleNamespace

import pytest

from node.common.clock import CONFIRMATION_MS_MAX, LEDGER_AHEAD_MS_MAX, UNCONFIRMED_GAP_MS_MAX
from node.daemon.consensus.agreed_clock import REFRESH_MS, RETRY_MS, ROUND_TRIP_MS_MAX, AgreedClock
from node.daemon.monitoring.clock_warnings import find_clock_warnings
from node.daemon.net.wire import CLOCK_BYTES_MAX, CLOCK_MS_MAX, CLOCK_VERSION, ClockReport, encode_clock
from protocol.chain.validators import EngineKind
from protocol.consensus.clocks import Reading
from protocol.errors import Code, Rejected
from tests.node.fake_clock import FakeClock
from tests.protocol.consensus.test_clocks import make_record


class Node:
    def __init__(self, place, validators=3):
        record = make_record(EngineKind.RAFT, validators)
        self.me, self.clock, self.sent = record.validators[place].node_key, FakeClock(), []
        self.executor = SimpleNamespace(
            record=record,
            head=SimpleNamespace(time_ms=self.clock.wall_ms()),
            rules=SimpleNamespace(is_dev=False, utc_offset_seconds=3 * 3_600),
        )
        self.agreed_clock = AgreedClock(self.clock, self.executor, self, lambda _: CLOCK_VERSION)

    def peers(self):
        return ()

    def send(self, peer, channel, data):
        self.sent.append(data)

    def list_readings(self):
        return [reading for _, reading in self.agreed_clock.list_readings()]


def exchange(one, other, delay_ms=0):
    """Deliver all frames, each after a delay; returns how many there were."""
    count = 0
    while sender := next((node for node in (one, other) if node.sent), None):
        for node in (one, other):
            node.clock.advance(delay_ms)
        (other if sender is one else one).agreed_clock.on_frame(sender.me, sender.sent.pop(0)[1:])
        count += 1
    return count


def connect(delay_ms=0):
    one, other = Node(0), Node(1)
    one.agreed_clock.greet(other.me)
    exchange(one, other, delay_ms)
    return one, other


def test_a_slow_link_makes_no_clock_seem_wrong():
    one, other = connect(ROUND_TRIP_MS_MAX // 2)
    assert one.list_readings() == other.list_readings() == [Reading(0)]


def test_an_answer_that_is_too_late_is_asked_for_again():
    one, other = connect(ROUND_TRIP_MS_MAX // 2 + 1)
    assert one.list_readings() == [] and not one.agreed_clock.may_build()
    one.clock.advance(RETRY_MS), other.clock.advance(RETRY_MS)
    one.agreed_clock._look()
    exchange(one, other)
    assert one.agreed_clock.may_build()


def test_a_link_is_quiet_until_a_clock_is_set_and_the_node_knows_at_once():
    one, other = connect()
    for node in (one, other):
        node.clock.advance(REFRESH_MS - 1)
        node.agreed_clock._look()
    assert exchange(one, other) == 0
    one.clock.set_wall(one.clock.wall_ms() + 60_000)
    assert one.list_readings() == [Reading(-60_000)] and not one.agreed_clock.may_build()
    one.agreed_clock._look()
    assert exchange(one, other) == 3 and other.list_readings() == [Reading(60_000)]
    other.agreed_clock.lose(one.me)
    assert other.list_readings() == []


def test_the_latest_time_that_a_peer_can_report_is_shown_and_a_later_one_is_refused():
    one, other = connect()
    one.agreed_clock.on_frame(other.me, encode_clock(ClockReport(CLOCK_MS_MAX, False, None, 0))[1:])
    ((kind, text),) = find_clock_warnings(one)
    assert kind == "clock_differs" and "6429-" in text and "2023-11-15 01:13:20+03:00" in text
    with pytest.raises(Rejected):
        one.agreed_clock.on_frame(other.me, encode_clock(ClockReport(CLOCK_MS_MAX + 1, False, None, 0))[1:])
    with pytest.raises(Rejected) as refused:
        one.agreed_clock.on_frame(other.me, bytes(CLOCK_BYTES_MAX + 1))
    assert refused.value.code == Code.TOO_LARGE


@pytest.mark.parametrize(
    ("error_ms", "kinds"),
    [
        (UNCONFIRMED_GAP_MS_MAX, []),
        (UNCONFIRMED_GAP_MS_MAX + 1, ["clock_unconfirmed"]),
        (-LEDGER_AHEAD_MS_MAX, []),
        (-LEDGER_AHEAD_MS_MAX - 1, ["ledger_ahead"]),
    ],
)
def test_a_sole_validator_compares_its_clock_with_the_newest_block(error_ms, kinds):
    node = Node(0, validators=1)
    node.clock.set_wall(node.clock.wall_ms() + error_ms)
    assert [kind for kind, _ in find_clock_warnings(node)] == kinds
    assert node.agreed_clock.may_build() == (kinds != ["clock_unconfirmed"])


@pytest.mark.parametrize("sign", [1, -1])
def test_the_operator_must_give_the_time_that_the_clock_shows(sign):
    node = Node(0, validators=1)
    assert not node.agreed_clock.confirm(node.clock.wall_ms() + sign * (CONFIRMATION_MS_MAX + 1))
    assert node.agreed_clock.confirm(node.clock.wall_ms() + sign * CONFIRMATION_MS_MAX)
