"""Fair queueing of callers in the gateway's event loop, by the work done for each.

Shares form a tree: the gateway, its callers, their connections, and on each the bodies and subscriptions.

Rules:
    1. One leaf works in each round of the loop, until its first pause after `TURN_SECONDS`. So sockets are
       read and written between any two turns, however much waits.
    2. Siblings that want more get about equal CPU time: more connections give a caller no more.
    3. What has cost less than `LIGHT_SECONDS` goes before its heavy siblings: a payment passes a flood that
       comes from its own address.
    4. Nobody waits while the loop has nothing else to do, and nobody waits for ever.
"""

import asyncio
import itertools
import time
from collections.abc import Callable
from heapq import heappop, heappush
from typing import Final
from weakref import WeakValueDictionary

TURN_SECONDS: Final = 0.004
LIGHT_SECONDS: Final = 0.003
_ROUNDS_BEHIND: Final = 2
"""Heavy work is due so many rounds later. It is served before that, so what is due now finds nobody ahead."""
_FREE_ROUNDS: Final = 32
"""Rounds of the loop without a turn, after a long one: libuv accepts one connection a round."""


class Share:
    """A claim on the time of its parent.

    Attributes:
        spent_seconds: CPU time of all its turns. It is also the clock by which its children are due.
        is_listed: it stands in the queue of its parent, or has the turn.
        waiter: of a leaf that wants a turn.
    """

    __slots__ = ("__weakref__", "due", "is_listed", "parent", "queue", "spent_seconds", "waiter")

    def __init__(self, parent: "Share | None") -> None:
        self.parent = parent
        self.spent_seconds = 0.0
        self.due = 0.0
        self.is_listed = False
        self.queue: list[tuple[float, int, Share]] = []
        self.waiter: asyncio.Future[None] | None = None

    def step_back(self, seconds: float) -> None:
        """Let each sibling that waits work as long as this share did, or is going to."""
        assert self.parent is not None
        self.due = self.parent.spent_seconds + _ROUNDS_BEHIND * seconds * (len(self.parent.queue) + 1)


class Turns:
    """Give the loop to one leaf after the other.

    Args:
        meter: reads the work done so far, in seconds.
    """

    def __init__(self, meter: Callable[[], float] = time.thread_time) -> None:
        self._meter = meter
        self._root = Share(None)
        self._callers: WeakValueDictionary[str, Share] = WeakValueDictionary()
        self._arrivals = itertools.count()
        self._holder: Share | None = None
        self._began: float | None = None
        self._ends = 0.0

    def share_of(self, caller: str) -> Share:
        """Return the share of a caller; it is forgotten with its last child."""
        return self._callers.setdefault(caller, Share(self._root))

    def is_turn_of(self, leaf: Share) -> bool:
        """Return whether a leaf may go on working."""
        return self._holder is leaf and time.perf_counter() < self._ends

    async def take(self, leaf: Share) -> None:
        """Wait for a new turn."""
        if self._holder is None:
            self._give(leaf)
        else:
            leaf.waiter = asyncio.get_running_loop().create_future()
            self._list(leaf)
            await leaf.waiter
        self._began, self._ends = self._meter(), time.perf_counter() + TURN_SECONDS

    def _list(self, share: Share) -> None:
        while (parent := share.parent) is not None and not share.is_listed:
            share.is_listed = True
            heappush(parent.queue, (max(share.due, parent.spent_seconds), next(self._arrivals), share))
            share = parent

    def _give(self, leaf: Share) -> None:
        self._holder, self._began = leaf, None
        share = leaf
        while share.parent is not None:
            share.is_listed, share = True, share.parent
        # Callbacks run in order: this one comes right after the task that was woken.
        asyncio.get_running_loop().call_soon(self._end_turn, leaf)

    def _end_turn(self, leaf: Share) -> None:
        seconds = 0 if self._began is None else self._meter() - self._began
        self._charge(leaf, seconds)
        self._holder, self._ends = self._root, time.perf_counter() + TURN_SECONDS
        self._pass_on(_FREE_ROUNDS if seconds >= LIGHT_SECONDS / 2 else 0)

    def _pass_on(self, free_rounds: int) -> None:
        if not self._root.queue:
            self._holder = None
        elif free_rounds and time.perf_counter() < self._ends:
            asyncio.get_running_loop().call_soon(self._pass_on, free_rounds - 1)
        else:
            share = self._root
            while share.queue:
                share = heappop(share.queue)[2]
            waiter, share.waiter = share.waiter, None
            if waiter is not None and not waiter.cancelled():
                waiter.set_result(None)
            self._give(share)

    def _charge(self, share: Share, seconds: float) -> None:
        share.spent_seconds += seconds
        while (parent := share.parent) is not None:
            parent.spent_seconds += seconds
            if share.spent_seconds >= LIGHT_SECONDS:
                share.step_back(seconds)
            share.is_listed = False
            if share.queue or share.waiter is not None:
                self._list(share)
            share = parent
