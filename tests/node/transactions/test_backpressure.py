"""While too much waits, answers are held: for a bounded time, a bounded number, and let go in their order."""

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from node.ipc.client import ANSWER_TIMEOUT_SECONDS
from node.ipc.listener import REQUESTS_RUNNING_MAX
from node.transactions.backpressure import (
    BACKLOG_TXS_MAX,
    HELD_MAX,
    HOLD_SECONDS_EACH,
    HOLD_SECONDS_MAX,
    Backpressure,
)


@pytest.mark.parametrize(
    ("txs", "above", "seconds"),
    [(100, 0, 0), (1, 1, HOLD_SECONDS_EACH), (100, 1, HOLD_SECONDS_MAX), (101, 1, HOLD_SECONDS_MAX)],
)
async def test_who_sends_more_waits_longer(autojump_clock, txs, above, seconds):
    await Backpressure().hold(txs, BACKLOG_TXS_MAX + above)
    assert trio.current_time() == seconds < ANSWER_TIMEOUT_SECONDS


async def test_as_many_go_as_there_is_room_for(mock_clock, nursery):
    pressure, answered = Backpressure(), set()

    async def submit(number):
        await pressure.hold(100, BACKLOG_TXS_MAX + 1)
        answered.add(number)

    for number in range(HELD_MAX + 1):
        nursery.start_soon(submit, number)
        await wait_all_tasks_blocked()
    for room, gone in ((-1, ()), (199, (0, 1)), (0, (0, 1, 2))):
        pressure.release(BACKLOG_TXS_MAX - room)
        await wait_all_tasks_blocked()
        assert answered == {HELD_MAX, *gone}
    assert HELD_MAX < REQUESTS_RUNNING_MAX
