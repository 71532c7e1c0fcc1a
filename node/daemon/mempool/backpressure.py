"""Backpressure: let a submission wait outside while too many transactions wait inside.

Who sends more waits longer, so a member who pays once passes the batches and finds about one block ahead of
him. Nothing is refused: that would bring the sender back at once.
"""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from typing import Final

import trio

BACKLOG_TXS_MAX: Final = 2_000
"""Transactions given to this node that may wait before submissions are held: about a block."""

HOLD_SECONDS_EACH: Final = 0.05
"""Longest hold for each transaction of a submission: who pays once hardly notices."""

HOLD_SECONDS_MAX: Final = 5.0
"""Half of what a gateway waits for an answer."""

HELD_MAX: Final = 48
"""Submissions held at once: of a gateway's 64 running requests, the rest stays free for other questions."""


class Backpressure:
    """Hold submissions, and let them in in their order as room comes.

    Args:
        count_waiting: how many transactions that were given to this node are in its mempool.
    """

    def __init__(self, count_waiting: Callable[[], int]) -> None:
        self._count_waiting = count_waiting
        self._entering_txs = 0
        self._held: dict[trio.Event, int] = {}

    @asynccontextmanager
    async def enter(self, txs: int) -> AsyncIterator[None]:
        """Wait for room for so many transactions, and keep it while they are admitted."""
        if self._count_backlog() > BACKLOG_TXS_MAX and len(self._held) < HELD_MAX:
            room = trio.Event()
            self._held[room] = txs
            try:
                with trio.move_on_after(min(txs * HOLD_SECONDS_EACH, HOLD_SECONDS_MAX)):
                    await room.wait()
            finally:
                del self._held[room]
        self._entering_txs += txs
        try:
            yield
        finally:
            self._entering_txs -= txs
            self.release()

    def release(self) -> None:
        """Let as many in as will fill the room."""
        backlog_txs = self._count_backlog()
        for room, txs in self._held.items():
            if backlog_txs > BACKLOG_TXS_MAX:
                break
            room.set()
            backlog_txs += txs

    def _count_backlog(self) -> int:
        return self._count_waiting() + self._entering_txs
