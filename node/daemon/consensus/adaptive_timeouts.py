"""Adaptive timeouts: wait longer for other validators while blocks are slow.

A new leader or round does not make a slow chain faster; it adds work. Pure: the time is handed in. Timers
decide nothing that safety stands on, so nodes need not agree on this.

Rules:
    1. A wait is longer by what `PACE_TIMES` usual blocks take above the profile's shortest election timeout.
       Usual is the median of the last `BLOCKS_KEPT`: one failure, or one liar of four, stretches nothing.
    2. A flood comes before its first block. So under Raft, which assumes no liars, a leader has
       `BACKLOG_SECONDS` more while `BACKLOG_TXS` wait.
    3. A block does not count if it waited for a leader that stayed silent and was replaced. That leader was
       gone, not slow, and counting the wait would make each further failure last longer than the one before.
"""

import math
from collections import deque
from typing import Final

from protocol.consensus.timeouts import Timeouts

BLOCKS_KEPT: Final = 5
PACE_TIMES: Final = 2
EXTRA_SECONDS_MAX: Final = 10.0
MEMORY_SECONDS: Final = 60.0
"""After so long without a block, how slow the last ones were says nothing."""

BACKLOG_TXS: Final = 256
BACKLOG_SECONDS: Final = 2.0


class AdaptiveTimeouts:
    """Learn how long blocks take, from when something waits for one to its commit."""

    __slots__ = ("_committed_at", "_profile_seconds", "_silent_leader", "_took_seconds", "_work_since")

    def __init__(self, timeouts: Timeouts) -> None:
        self._profile_seconds = timeouts.election_ms_min / 1_000
        self._took_seconds = deque([0.0] * BLOCKS_KEPT, maxlen=BLOCKS_KEPT)
        self._work_since = math.inf
        self._committed_at = -math.inf
        self._silent_leader: int | None = None

    def on_work(self, now: float, leader: int | None) -> None:
        """Take note that something waits for the next block, which `leader` should make."""
        if now < self._work_since:
            self._work_since, self._silent_leader = now, leader

    def on_message(self, sender: int) -> None:
        """Take note that a validator is alive."""
        if sender == self._silent_leader:
            self._silent_leader = None

    def on_block(self, now: float, leader: int | None) -> None:
        """Take note of a commit under `leader`."""
        if self._silent_leader in (None, leader):
            self._took_seconds.append(max(now - self._work_since, 0.0))
        self._work_since, self._committed_at, self._silent_leader = math.inf, now, None

    def compute_extra_seconds(self, now: float, leaders_backlog_txs: int) -> float:
        """Compute what is added to a wait that has run out.

        Args:
            leaders_backlog_txs: what waits for a Raft leader; 0 while there is none.
        """
        is_flooded = leaders_backlog_txs >= BACKLOG_TXS and self._work_since <= now
        least = BACKLOG_SECONDS if is_flooded else 0.0
        if now > self._committed_at + MEMORY_SECONDS:
            return least
        usual = sorted(self._took_seconds)[BLOCKS_KEPT // 2]
        return min(max(PACE_TIMES * usual - self._profile_seconds, least), EXTRA_SECONDS_MAX)
