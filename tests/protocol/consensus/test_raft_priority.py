"""A Raft validator whose clock is suspect leaves the lead to others, unless nobody else can take it."""

from protocol.consensus.election import Role
from protocol.consensus.inputs import PriorityChanged
from protocol.consensus.raft import LOW_PRIORITY_TIMEOUTS
from protocol.consensus.timeouts import TimerKind
from tests.protocol.consensus.stage import Stage


def lower(stage, *indices):
    for index in indices:
        stage.step(stage.nodes[index], PriorityChanged(True))


def led_by_0():
    stage = Stage(3)
    stage.elect(0)
    stage.deliver_all()
    return stage


def test_a_leader_hands_over():
    stage = led_by_0()
    lower(stage, 0)
    stage.deliver_all()
    assert stage.nodes[0].role is Role.FOLLOWER and stage.nodes[0].term == 2


def test_it_takes_no_lead_that_is_handed_over_and_a_leader_that_finds_no_successor_steps_down():
    stage = led_by_0()
    lower(stage, 1, 2, 0)
    stage.deliver_all()
    assert [node.term for node in stage.nodes] == [1, 1, 1]
    stage.fire(0, TimerKind.QUORUM)
    assert stage.nodes[0].role is Role.FOLLOWER


def test_it_campaigns_only_as_a_last_resort():
    stage = Stage(3)
    lower(stage, 0)
    for _ in range(LOW_PRIORITY_TIMEOUTS):
        stage.fire(0)
        stage.deliver_all()
        assert stage.leaders() == []
    stage.fire(0)
    stage.deliver_all()
    assert stage.leaders() == [0]


def test_it_campaigns_as_before_once_its_clock_is_right():
    stage = Stage(3)
    lower(stage, 0)
    stage.step(stage.nodes[0], PriorityChanged(False))
    stage.fire(0)
    stage.deliver_all()
    assert stage.leaders() == [0]
