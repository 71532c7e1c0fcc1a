"""The queue of peers' transaction batches that await signature checks, served fairly between senders.

Each sender has a share of its own and its turn; a sender over its share loses only the excess, which the node
of origin sends again. Work on what is refused counts against the sender's share of the time; what is admitted
counts nothing.

What waits can be found by its digest: a proposal may name it before its signatures are checked here. Digests
are worked out when somebody asks, so a node that keeps up works out none.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Final

import trio

from node.daemon.net.peer_scheduler import Turns
from node.daemon.net.transport import PeerId
from protocol.merkle.proof import hash_leaf
from protocol.types import Hash32

WAITING_BYTES_MAX: Final = 4 * 1024 * 1024
"""What may wait of one sender: some seconds of checking."""

RAW_BYTES: Final = 200
"""What a transaction costs here beside its bytes."""

REFUSED_BYTE_SECONDS: Final = 0.5e-6
"""What a byte of a transaction costs until it is refused: 100 of them can be a signature."""


class SignatureQueue:
    """Queue batches a sender, and take them out in turn. `None` sends what came by gossip."""

    __slots__ = ("_arrived", "_by_leaf", "_held_bytes", "_leaves", "_turns", "_unnamed")

    def __init__(self) -> None:
        self._turns = Turns[PeerId | None, tuple[PeerId | None, tuple[bytes, ...]]]()
        self._held_bytes = Counter[PeerId | None]()
        self._unnamed: dict[bytes, None] = {}
        self._leaves: dict[bytes, Hash32] = {}
        self._by_leaf: dict[Hash32, bytes] = {}
        self._arrived = trio.Event()

    def put(self, sender: PeerId | None, raws: tuple[bytes, ...]) -> bool:
        """Add a batch; False when there is no room for it."""
        held_bytes = self._held_bytes[sender] + _size_of(raws)
        if held_bytes > WAITING_BYTES_MAX:
            return False
        self._turns.put(sender, (sender, raws))
        self._unnamed.update(dict.fromkeys(raws))
        self._held_bytes[sender] = held_bytes
        self._arrived.set()
        return True

    def __contains__(self, raw: bytes) -> bool:
        return raw in self._unnamed or raw in self._leaves

    def find(self, leaf: Hash32) -> bytes | None:
        """Return the bytes with a digest, if they wait or are being checked."""
        for raw in self._unnamed:
            self._leaves[raw] = named = hash_leaf(raw)
            self._by_leaf[named] = raw
        self._unnamed.clear()
        return self._by_leaf.get(leaf)

    def release(self, raws: Iterable[bytes]) -> None:
        """Let go of what is checked or committed: where it still stands in a batch, it is skipped."""
        for raw in raws:
            self._unnamed.pop(raw, None)
            if (leaf := self._leaves.pop(raw, None)) is not None:
                del self._by_leaf[leaf]

    async def take(self) -> tuple[PeerId | None, tuple[bytes, ...]]:
        """Wait for the next batch of the sender that waits longest for a turn; to be released when it is
        checked."""
        while (taken := self._turns.take(trio.current_time())) is None:
            self._arrived = trio.Event()
            with trio.move_on_at(self._turns.next_at):
                await self._arrived.wait()
        sender, raws = taken
        self._held_bytes[sender] -= _size_of(raws)
        return taken

    def drop(self, sender: PeerId) -> None:
        """Let go of everything that waits of a sender."""
        del self._held_bytes[sender]
        for _, raws in self._turns.take_all(sender):
            self.release(raws)

    def charge(self, sender: PeerId | None, refused_bytes: int) -> None:
        """Count work that was done for nothing."""
        self._turns.shares[sender].charge(REFUSED_BYTE_SECONDS * refused_bytes, trio.current_time())


def _size_of(raws: tuple[bytes, ...]) -> int:
    """Return the bytes that a batch holds, empty transactions counted too."""
    return sum(len(raw) + RAW_BYTES for raw in raws) + RAW_BYTES
