"""Resources of one request: its slot, its memory, its turns in the loop, and its cancellation.

A visit is one request, WebSocket or stream of events. A work is one body or subscription of a visit.
"""

import asyncio
from collections.abc import Awaitable, Iterable
from typing import Final, Self, TypeVar, cast

import msgspec

from node.gateway.fair_queue import Share, Turns
from node.gateway.json_text import write_json
from node.gateway.quotas import Places
from protocol.types import TxId

HELD_BYTES_MAX: Final = 24 * 1024 * 1024
"""Bodies and answers of all visits together."""
WORK_BYTES: Final = 8 * 1024
"""Memory is counted in such steps, rounded up: the first is for the task and its frames."""

T = TypeVar("T")


class ActiveRequest:
    """One request, WebSocket or stream; a `places.Holder`.

    Attributes:
        is_spared: it waits for a transaction that came through this gateway.
        submitted: the last transaction that it passed to the daemon.
    """

    def __init__(self, caller: str, turns: Turns, memory: Places) -> None:
        self.caller = caller
        self.turns = turns
        self.share = Share(turns.share_of(caller))
        self.is_spared = False
        self.is_over = False
        self.submitted: TxId | None = None
        self._memory = memory
        self._held_bytes = 0
        self._scope: asyncio.Timeout | None = None

    async def stay(
        self, places: Places, limit: int, gone: asyncio.Future[None], serving: Awaitable[None]
    ) -> bool:
        """Hold a place while the caller is served; False when he left, or gave way, before the end."""
        scope = asyncio.timeout(None)
        try:
            async with scope:
                self._scope = scope
                gone.add_done_callback(self.give_way)
                places.hold(self, 1, limit)
                await serving
        except TimeoutError:
            if not scope.expired():
                raise
            return False
        finally:
            self.is_over = True
            gone.remove_done_callback(self.give_way)
            places.release(self)
            self._memory.release(self)
        return True

    def pass_to(self, caller: str, places: Places, limit: int) -> None:
        """Count the rest of a stay as another caller's."""
        if self.is_over or caller == self.caller:
            return
        places.release(self)
        self._memory.release(self)
        self.caller, self.share = caller, Share(self.turns.share_of(caller))
        places.hold(self, 1, limit)
        self.count_bytes(0)

    def give_way(self, _: object = None) -> None:
        """End the stay at its next wait."""
        if not self.is_over and self._scope is not None:
            self.is_over = True
            self._scope.reschedule(0)

    def count_bytes(self, more: int) -> None:
        """Count memory that was taken, or given back."""
        self._held_bytes += more
        if not self.is_over:
            self._memory.hold(self, self._held_bytes, HELD_BYTES_MAX)


class Work:
    """One body or subscription, done by one task. As a context it gives back what it held.

    Args:
        visit: None outside a gateway, where it competes with nobody.
    """

    def __init__(self, visit: ActiveRequest | None = None) -> None:
        self.visit = visit or ActiveRequest("", Turns(), Places())
        self.share = Share(self.visit.share)
        self.held_bytes = 0
        self._counted_bytes = 0

    def __enter__(self) -> Self:
        self.hold(0)
        return self

    def __exit__(self, *_: object) -> None:
        self.visit.count_bytes(-self._counted_bytes)

    async def turn(self) -> None:
        """Let others work if it is their turn. No reader of the store may be open."""
        if self.visit.is_over:
            await asyncio.Future()  # its cancellation is on the way
        if not self.visit.turns.is_turn_of(self.share):
            await self.visit.turns.take(self.share)

    def hold(self, size_bytes: int) -> None:
        """Say how much memory this work holds now."""
        self.held_bytes = size_bytes
        counted = (size_bytes // WORK_BYTES + 1) * WORK_BYTES
        if counted != self._counted_bytes:
            # Never as all there is: the largest block is given to who alone asks for so much.
            counted = min(counted, HELD_BYTES_MAX * 3 // 4)
            self.visit.count_bytes(counted - self._counted_bytes)
            self._counted_bytes = counted

    async def collect(self, rows: Iterable[T]) -> list[T]:
        """Make the rows of an answer in turns. They come back as JSON, fit for the answer alone."""
        written = []
        for row in rows:
            written.append(msgspec.Raw(write_json(row)))
            self.hold(self.held_bytes + len(written[-1]))
            await self.turn()
        return cast(list[T], written)
