"""While too much waits, submissions are held: for a bounded time, a bounded number, and in their order."""

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from node.daemon.ipc.listener import REQUESTS_RUNNING_MAX
from node.daemon.mempool.backpressure import (
    BACKLOG_TXS_MAX,
    HELD_MAX,
    HOLD_SECONDS_EACH,
    HOLD_SECONDS_MAX,
    Backpressure,
)
from node.gateway.daemon_client import ANSWER_TIMEOUT_SECONDS


@pytest.mark.parametrize(
    ("txs", "above", "seconds"),
    [(100, 0, 0), (1, 1, HOLD_SECONDS_EACH), (100, 1, HOLD_SECONDS_MAX), (101, 1, HOLD_SECONDS_MAX)],
)
async def test_who_sends_more_waits_longer(autojump_clock, txs, above, seconds):
    async with Backpressure(lambda: BACKLOG_TXS_MAX + above).enter(txs):
        assert trio.current_time() == seconds < ANSWER_TIMEOUT_SECONDS


async def test_as_many_enter_as_there_is_room_for(mock_clock, nursery):
    waiting, inside = BACKLOG_TXS_MAX + 1, set()
    pressure = Backpressure(lambda: waiting)

    async def submit(number):
        async with pressure.enter(100):
            inside.add(number)
            await trio.sleep_forever()

    for number in range(HELD_MAX + 1):
        nursery.start_soon(submit, number)
        await wait_all_tasks_blocked()
    for room, entered in ((99, ()), (299, (0, 1)), (299, (0, 1)), (300, (0, 1, 2))):
        waiting = BACKLOG_TXS_MAX - room
        pressure.release()
        await wait_all_tasks_blocked()
        assert inside == {HELD_MAX, *entered}
    assert HELD_MAX < REQUESTS_RUNNING_MAX


async def test_one_payment_passes_batches_that_came_at_once(autojump_clock):
    pressure, order = Backpressure(lambda: 0), []

    async def submit(txs):
        async with pressure.enter(txs):
            order.append(txs)
            await trio.sleep(1)  # all of them are refused, which makes room, too

    async with trio.open_nursery() as nursery:
        for txs in (BACKLOG_TXS_MAX + 1, 100, 1):
            nursery.start_soon(submit, txs)
            await wait_all_tasks_blocked()
    assert order == [BACKLOG_TXS_MAX + 1, 1, 100] and trio.current_time() < HOLD_SECONDS_MAX
