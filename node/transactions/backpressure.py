"""Backpressure: delay the answer to a submission while too many transactions wait.

What was submitted is in the mempool by then, where it gets its fair turn. A refusal would cost the node a
signature check for nothing, and bring the sender back at once.
"""

from typing import Final

import trio

BACKLOG_TXS_MAX: Final = 2_000
"""Transactions given to this node that may wait before answers are held: about a block."""

HOLD_SECONDS_EACH: Final = 0.05
"""Longest hold for each transaction of a submission: who pays once hardly notices."""

HOLD_SECONDS_MAX: Final = 5.0
"""Half of what a gateway waits for an answer."""

HELD_MAX: Final = 48
"""Answers held at once: of a gateway's 64 running requests, the rest stays free for other questions."""


class Backpressure:
    """Hold answers, and let them go in their order as room comes."""

    def __init__(self) -> None:
        self._held: dict[trio.Event, int] = {}

    async def hold(self, txs: int, backlog_txs: int) -> None:
        """Wait before a submission of so many transactions is answered."""
        if backlog_txs <= BACKLOG_TXS_MAX or len(self._held) >= HELD_MAX:
            return
        room = trio.Event()
        self._held[room] = txs
        try:
            with trio.move_on_after(min(txs * HOLD_SECONDS_EACH, HOLD_SECONDS_MAX)):
                await room.wait()
        finally:
            del self._held[room]

    def release(self, backlog_txs: int) -> None:
        """Let as many go as will fill the room, when each sends as much again."""
        for room, txs in self._held.items():
            if backlog_txs > BACKLOG_TXS_MAX:
                break
            room.set()
            backlog_txs += txs
