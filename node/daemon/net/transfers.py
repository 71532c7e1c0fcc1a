"""Time the requests on the bulk lane by their progress, so that a large answer may cross a narrow link.

Rules:
    1. A request has *stalled* when no part of a large frame has moved to or from its peer for
       `STALL_SECONDS`. Small frames do not count, or a peer's other messages would hide a lost request.
    2. It is *slow* when the bytes move at less than `SLOW_BYTES_A_SECOND`, or when it has used up its peer's
       allowance of time. It stays open, and another peer may be asked too.
    3. Waiting uses up the allowance, and only verified answers refill it. A peer that keeps sending anything
       else therefore holds a node up once, and not with every request.
    4. An answer is taken whenever it comes.

*Source*: docs/internals/network-and-storage.md#transfers.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final, Generic, TypeVar

import trio

from node.daemon.net.transport import PeerId, Transport

STALL_SECONDS: Final = 20.0
"""Bytes arrive in records of 64 KiB, and one of them takes half of this on a link of 50 kbit/s."""

SLOW_BYTES_A_SECOND: Final = 4 * 1024

PROMPT_SECONDS: Final = 1.0
"""What an answer may take without using any allowance."""

ALLOWANCE_SECONDS_MAX: Final = 1_024.0
"""What the largest answer, 4 MiB, takes at the slowest rate. Every peer begins with this."""

REQUESTS_KEPT_MAX: Final = 8
"""Unanswered requests to one peer that are remembered."""

LOOK_SECONDS: Final = 0.5

_T = TypeVar("_T")


class Transfer:
    """The progress on a peer's bulk lane since a request was sent."""

    def __init__(self, network: Transport, peer: PeerId) -> None:
        self._network, self._peer = network, peer
        self._first_count = self._count = network.count_streamed_bytes(peer)
        self.began_at = self._moved_at = trio.current_time()

    def has_stalled(self, seconds: float = STALL_SECONDS) -> bool:
        """Return whether the peer is gone or nothing has moved for so long. Call it every so often."""
        now, count = trio.current_time(), self._network.count_streamed_bytes(self._peer)
        if count != self._count:
            self._count, self._moved_at = count, now
        return now - self._moved_at >= seconds or self._peer not in self._network.peers()

    def is_slow(self, allowance_seconds: float = ALLOWANCE_SECONDS_MAX) -> bool:
        """Return whether the request has taken longer than its bytes, or the peer's allowance, justify."""
        earned_seconds = STALL_SECONDS + (self._count - self._first_count) / SLOW_BYTES_A_SECOND
        return trio.current_time() - self.began_at > min(earned_seconds, PROMPT_SECONDS + allowance_seconds)


async def wait_for_answer(
    network: Transport,
    peer: PeerId,
    answers: trio.MemoryReceiveChannel[_T],
    has_other_peer: Callable[[], bool] = lambda: False,
    stall_seconds: float = STALL_SECONDS,
) -> _T:
    """Wait for the answer to a request that has just been sent.

    Raises:
        trio.EndOfChannel: it has stalled, or is slow while another peer could be asked, or was given up.
    """
    transfer = Transfer(network, peer)
    while True:
        with trio.move_on_after(LOOK_SECONDS) as looking:
            answer = await answers.receive()
        if not looking.cancelled_caught:
            return answer
        is_over = transfer.has_stalled(stall_seconds) or (transfer.is_slow() and has_other_peer())
        if is_over and not answers.statistics().current_buffer_used:
            raise trio.EndOfChannel


@dataclass(slots=True, eq=False)
class Pending(Generic[_T]):
    """A request without an answer, under the number that its planner gave it, if any."""

    number: int | None
    asked: _T
    transfer: Transfer
    is_slow: bool = False
    has_stalled: bool = False


class Requests(Generic[_T]):
    """The unanswered requests of a planner that asks several peers at once, and those peers' allowances."""

    def __init__(self, network: Transport) -> None:
        self._network = network
        self._pending: dict[PeerId, list[Pending[_T]]] = {}
        self._allowances: dict[PeerId, float] = {}
        self._charged_at: dict[PeerId, float] = {}

    def add(self, peer: PeerId, number: int | None, asked: _T) -> None:
        """Begin to time a request."""
        pending = self._pending.setdefault(peer, [])
        if len(pending) == REQUESTS_KEPT_MAX:
            pending.remove(max(pending, key=lambda one: one.has_stalled))
        pending.append(Pending(number, asked, Transfer(self._network, peer)))

    def list_pending(self, peer: PeerId) -> list[Pending[_T]]:
        """List what a peer may still answer, oldest first, with the stalled requests last."""
        return sorted(self._pending.get(peer, ()), key=lambda one: one.has_stalled)

    def close(self, peer: PeerId, one: Pending[_T]) -> None:
        """End a request, and take the time that it took from its peer's allowance."""
        self._pending[peer].remove(one)
        now = trio.current_time()
        # Requests that were open together have waited together.
        waited = now - max(one.transfer.began_at, self._charged_at.get(peer, one.transfer.began_at))
        left = self._allowances.get(peer, ALLOWANCE_SECONDS_MAX) - max(waited - PROMPT_SECONDS, 0)
        self._allowances[peer], self._charged_at[peer] = max(left, 0), now

    def reward(self, peer: PeerId, verified_bytes: int) -> None:
        """Refill a peer's allowance for an answer that has been verified."""
        left = self._allowances.get(peer, ALLOWANCE_SECONDS_MAX) + verified_bytes / SLOW_BYTES_A_SECOND
        self._allowances[peer] = min(left, ALLOWANCE_SECONDS_MAX)

    def distrust(self, peer: PeerId) -> None:
        """Take away a peer's allowance."""
        self._allowances[peer] = 0.0

    def lose(self, peer: PeerId) -> None:
        """End the requests to a peer that is gone. A new link does not renew its allowance."""
        for one in list(self._pending.get(peer, ())):
            self.close(peer, one)

    def find_changes(self, is_unread: Callable[[PeerId], bool] = lambda peer: False) -> Iterator[Pending[_T]]:
        """Yield each request that has just stalled or become slow.

        Args:
            is_unread: tells that an answer of a peer waits to be read, so that the peer is not late.
        """
        for peer, pending in self._pending.items():
            for one in pending:
                if one.has_stalled or is_unread(peer):
                    continue
                allowance = self._allowances.get(peer, ALLOWANCE_SECONDS_MAX)
                if one.transfer.has_stalled():
                    one.has_stalled = True
                    self.distrust(peer)
                    yield one
                elif not one.is_slow and one.transfer.is_slow(allowance):
                    one.is_slow = True
                    yield one
