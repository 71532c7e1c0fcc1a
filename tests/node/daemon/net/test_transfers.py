"""A peer's allowance of time, which waiting uses up and verified answers refill."""

from types import SimpleNamespace

import trio

from node.daemon.net.transfers import (
    ALLOWANCE_SECONDS_MAX,
    PROMPT_SECONDS,
    SLOW_BYTES_A_SECOND,
    STALL_SECONDS,
    Requests,
)

PEER = bytes(33)


def connect(bytes_a_second):
    def count_streamed_bytes(_):
        return int(trio.current_time() * bytes_a_second)

    return Requests(SimpleNamespace(peers=lambda: (PEER,), count_streamed_bytes=count_streamed_bytes))


async def wait(requests):
    """Return after how many seconds a new request changes, and whether it has stalled then."""
    requests.add(PEER, 1, None)
    seconds = 0
    while not (changed := list(requests.find_changes())):
        assert seconds < 2 * ALLOWANCE_SECONDS_MAX, "the request would wait for ever"
        await trio.sleep(1)
        seconds += 1
    requests.close(PEER, changed[0])
    return seconds, changed[0].has_stalled


async def test_only_verified_bytes_buy_more_time(autojump_clock):
    requests = connect(SLOW_BYTES_A_SECOND)
    assert await wait(requests) == (ALLOWANCE_SECONDS_MAX + PROMPT_SECONDS + 1, False)
    assert await wait(requests) == (PROMPT_SECONDS + 1, False)
    requests.reward(PEER, 30 * SLOW_BYTES_A_SECOND)
    assert await wait(requests) == (30 + PROMPT_SECONDS + 1, False)
    requests.reward(PEER, 1 << 40)
    assert await wait(requests) == (ALLOWANCE_SECONDS_MAX + PROMPT_SECONDS + 1, False)


async def test_a_trickle_is_slow_and_only_silence_stalls(autojump_clock):
    assert await wait(connect(SLOW_BYTES_A_SECOND // 2)) == (2 * STALL_SECONDS + 1, False)
    silent = connect(0)
    assert await wait(silent) == (STALL_SECONDS, True)
    assert await wait(silent) == (PROMPT_SECONDS + 1, False)
