"""A leader that is slow keeps its office; one that is gone does not. Time moves only when a test moves it."""

import pytest
import trio

from node.daemon.consensus.adaptive_timeouts import (
    BACKLOG_SECONDS,
    BACKLOG_TXS,
    EXTRA_SECONDS_MAX,
    MEMORY_SECONDS,
    AdaptiveTimeouts,
)
from protocol.consensus.messages import Heartbeat
from protocol.consensus.timeouts import LOCAL
from tests.node.daemon.consensus.test_driver import EPOCH, running


@pytest.mark.parametrize(
    ("blocks_took", "extra"),
    [
        ([0.1] * 5, 0),
        ([9, 0.1, 0.1, 0.1, 9], 0),
        ([1] * 3, 1.75),
        ([5.125] * 3, EXTRA_SECONDS_MAX),
        ([6] * 3, EXTRA_SECONDS_MAX),
    ],
)
def test_waits_follow_what_blocks_usually_take(blocks_took, extra):
    patience, now = AdaptiveTimeouts(LOCAL), 0.0
    for seconds in blocks_took:
        patience.on_work(now := now + 30, leader=0)
        patience.on_block(now := now + seconds, leader=0)
    assert patience.compute_extra_seconds(now + MEMORY_SECONDS, 0) == extra
    assert patience.compute_extra_seconds(now + MEMORY_SECONDS + 1, 0) == 0


@pytest.mark.parametrize(("heard", "extra"), [((1, 2), 0), ((0, 1, 2), 1.75)])
def test_a_replaced_leader_lengthens_the_waits_only_if_it_was_alive(heard, extra):
    patience, now = AdaptiveTimeouts(LOCAL), 0.0
    for _ in range(5):
        patience.on_work(now := now + 30, leader=0)
        patience.on_work(now + 0.5, leader=1)
        for sender in heard:
            patience.on_message(sender)
        patience.on_block(now := now + 1, leader=1)
    assert patience.compute_extra_seconds(now, 0) == extra


@pytest.mark.parametrize(
    ("backlog", "is_lost", "is_left"),
    [(BACKLOG_TXS, False, False), (BACKLOG_TXS - 1, False, True), (BACKLOG_TXS, True, True)],
)
async def test_a_flooded_leader_may_be_silent_for_longer(tmp_path, mock_clock, backlog, is_lost, is_left):
    async def wait(seconds):
        for _ in range(round(seconds * 100)):
            mock_clock.jump(0.01)
            await trio.testing.wait_all_tasks_blocked()

    def is_campaigning():
        return stage.driver.machine.leader is None

    async with running(tmp_path) as stage:
        for _ in range(backlog):
            signed = stage.chain.pay("ada", "bo", 1)
            stage.mempool.add(signed, signed.tx.actors[0], 1)
        stage.driver.on_work()
        stage.hear(1, Heartbeat(EPOCH, 1, 1, 1, False))
        await wait(0.3)
        stage.driver.on_peers_lost(frozenset([stage.peer(1)] * is_lost))
        await wait(1.5)
        assert is_campaigning() is is_left
        await wait(3 * BACKLOG_SECONDS)
        assert is_campaigning(), "not for ever"
