"""Who causes much work gets his share of the time, and keeps nobody waiting."""

import math

from node.daemon.net.peer_scheduler import BURST_SECONDS, SHARE_PARTS, Turns


def test_a_sender_has_a_burst_and_then_its_share_and_loses_nothing() -> None:
    turns, now, cost = Turns[str, int](), 0.0, BURST_SECONDS / 4
    for number in range(100):
        turns.put("greedy", number)
    for number in range(100):
        now = max(now, turns.next_at)
        assert now == max(number * cost - BURST_SECONDS, 0) * SHARE_PARTS
        assert turns.take(now) == number
        turns.shares["greedy"].charge(cost, now)
        if now:
            turns.put("modest", -1)
            assert [turns.take(now), turns.take(now)] == [-1, None]
    assert turns.next_at == math.inf
