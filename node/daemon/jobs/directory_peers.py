"""The messages between directory nodes, in frames of the kind `DIRECTORY`.

What a node reads and sends depends on which end holds the role `directory` at its newest block. Items go only
to a holder, and a node that has lost the role only hands them over.
The links are encrypted, and a peer has proved the key from which its account follows.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress
from enum import Enum, IntEnum
from typing import Final, TypeAlias

import trio

from node.backoffice.directory.items import ITEM_BYTES_MAX, Item
from node.backoffice.directory.replica import collect_items
from node.backoffice.directory.vault import DirectoryVault
from node.common.errors import OperationError
from node.common.ipc.directory_messages import COPY_SECONDS_MAX, DIRECTORY_ITEMS_MAX
from node.daemon.net.peer_scoring import LATE_BYTES_A_POINT
from node.daemon.net.transfers import SLOW_BYTES_A_SECOND, STALL_SECONDS, wait_for_answer
from node.daemon.net.transport import Channel, PeerId, Transport
from node.daemon.net.wire import FrameKind, frame
from protocol import codec
from protocol.codec import Reader, Value
from protocol.errors import Code, Rejected
from protocol.params import INT64_MAX
from protocol.types import Address, Hash32

COPY_SECONDS: Final = 3.0
"""So long may a fellow take to store an upload, beside the time for which it can sit in the socket unseen."""
ANSWER_BYTES: Final = 1024 * 1024
"""An answer ends with the item that passes this size."""
QUESTIONS_WAITING_MAX: Final = 16
DIRECTORY_FRAME_BYTES_MAX: Final = ANSWER_BYTES + 2 * ITEM_BYTES_MAX

_Message: TypeAlias = tuple[int, int, int, Value]


class Kind(IntEnum):
    """What a frame says. Each has a number, which its answer repeats, and a list."""

    GET = 1
    """Asks for items by account and commitment."""
    ITEMS = 2
    """Answers with the items that the node has, and for how many it has looked."""
    PUT = 3
    """Asks to keep uploads."""
    KEPT = 4
    MISSING = 5
    """Says by its number how many items the sender lacks."""
    OFFER = 6
    """Says that the sender has lost the role, and still has a vault."""
    DONE = 7
    """Says by its number up to which revision the sender needs nothing more from that vault."""


class Relation(Enum):
    """What a peer is to this node."""

    FELLOW = "Both hold the role."
    SUCCESSOR = "The peer holds the role, and this node hands over its vault."
    OUTSIDER = "This node holds the role. The peer does not, but may have held it."


_OF_FELLOWS: Final = (Kind.GET, Kind.ITEMS, Kind.PUT, Kind.KEPT, Kind.MISSING)
_SENT: Final = {
    Relation.FELLOW: _OF_FELLOWS,
    Relation.SUCCESSOR: (Kind.OFFER, Kind.ITEMS),
    Relation.OUTSIDER: (Kind.GET, Kind.DONE),
}
_READ: Final = {
    Relation.FELLOW: _OF_FELLOWS,
    Relation.SUCCESSOR: _SENT[Relation.OUTSIDER],
    Relation.OUTSIDER: _SENT[Relation.SUCCESSOR],
}


class DirectoryPeers:
    """Asks the other directory nodes, and answers them.

    Args:
        relate: what a peer is to this node; None if they have nothing to say to each other.
        keep_uploads: stores a peer's uploads; it runs in a worker thread.
        on_news: is told when a peer may have more items than before.

    Attributes:
        missing: how many items each connected fellow has said that it lacks.
        offers: the peers that have offered their vault, until the offer is taken up.
        done_revision: the newest that a successor has reported; None if there is no report.
    """

    def __init__(
        self,
        vault: DirectoryVault,
        network: Transport,
        relate: Callable[[PeerId], Relation | None],
        keep_uploads: Callable[[Sequence[Item]], None],
        on_news: Callable[[], None],
    ) -> None:
        self.missing: dict[PeerId, int] = {}
        self.offers: set[PeerId] = set()
        self.done_revision: int | None = None
        self._vault, self._network, self._relate = vault, network, relate
        self._keep_uploads, self._on_news = keep_uploads, on_news
        self._asked, self._questions = trio.open_memory_channel[tuple[PeerId, Callable[[], _Message]]](
            QUESTIONS_WAITING_MAX
        )
        self._waiting: dict[tuple[PeerId, Kind, int], trio.MemorySendChannel[tuple[int, list[Item]]]] = {}
        self._number = 0
        self._overdue: set[PeerId] = set()
        self._late: dict[PeerId, Sequence[Item]] = {}

    def list_fellows(self) -> list[PeerId]:
        """List the other directory nodes that are connected."""
        return [peer for peer in self._network.peers() if self._relate(peer) is Relation.FELLOW]

    def lose(self, peer: PeerId) -> None:
        """Stop waiting for a peer whose link has ended."""
        self.missing.pop(peer, None)
        self.offers.discard(peer)
        self._give_up(peer, Kind.GET, Kind.PUT)

    def _give_up(self, peer: PeerId, *kinds: Kind) -> None:
        for (asked, kind, _), channel in self._waiting.items():
            if asked == peer and kind in kinds:
                channel.close()

    # --- asking

    def announce(self, missing: int) -> None:
        """Tell the fellows how many items this node lacks."""
        for peer in self.list_fellows():
            self._send(peer, (int(Kind.MISSING), missing, 0, ()))

    def offer(self) -> None:
        """Tell the successors that this node has a vault to hand over."""
        for peer in self._network.peers():
            self._send(peer, (int(Kind.OFFER), 0, 0, ()))

    def report_done(self, peer: PeerId, revision: int) -> None:
        """Tell a peer that has offered its vault that this node needs nothing more from it."""
        self._send(peer, (int(Kind.DONE), revision, 0, ()))

    async def fetch(self, peer: PeerId, wanted: Sequence[tuple[Address, Hash32]]) -> tuple[int, list[Item]]:
        """Return for how many of some items a peer has looked, and those that it has. Nothing is checked."""
        found = await self._ask(peer, Kind.GET, tuple(wanted), lambda: self.list_fellows() != [peer])
        if found is None:
            self._overdue.add(peer)
        return found or (0, [])

    def take_late_items(self) -> list[Item]:
        """Return the items that came after their requests had been given up. Nothing is checked."""
        late, self._late = self._late, {}
        return [item for items in late.values() for item in items]

    async def copy(self, items: Sequence[Item]) -> int:
        """Send uploads to all fellows; returns how many have them on disk.

        An officer waits for this, so it ends after `COPY_SECONDS_MAX`. What is still under way arrives later.
        """
        kept: list[PeerId] = []
        raws = tuple([item.raw for item in items])
        seconds = min(COPY_SECONDS + sum(map(len, raws)) / SLOW_BYTES_A_SECOND, STALL_SECONDS)

        async def send(peer: PeerId) -> None:
            if await self._ask(peer, Kind.PUT, raws, lambda: False, seconds):
                kept.append(peer)

        with trio.move_on_after(COPY_SECONDS_MAX):
            async with trio.open_nursery() as nursery:
                for peer in self.list_fellows():
                    nursery.start_soon(send, peer)
        return len(kept)

    async def _ask(
        self,
        peer: PeerId,
        kind: Kind,
        listed: Value,
        has_other_peer: Callable[[], bool],
        stall_seconds: float = STALL_SECONDS,
    ) -> tuple[int, list[Item]] | None:
        self._number += 1
        place = (peer, kind, self._number)
        self._waiting[place], answers = trio.open_memory_channel[tuple[int, list[Item]]](1)
        try:
            if self._send(peer, (int(kind), self._number, 0, listed)):
                with suppress(trio.EndOfChannel):
                    return await wait_for_answer(self._network, peer, answers, has_other_peer, stall_seconds)
        finally:
            del self._waiting[place]
        return None

    def _send(self, peer: PeerId, message: _Message) -> bool:
        if (relation := self._relate(peer)) is None or message[0] not in _SENT[relation]:
            return False
        return self._network.send(peer, Channel.BULK, frame(FrameKind.DIRECTORY, codec.encode(message)))

    # --- answering

    def on_frame(self, peer: PeerId, payload: bytes) -> None:
        """Take a frame. One that does not fit the roles is dropped: its sender may be at another block.

        Raises:
            Rejected: it does not decode, or is large, unasked and from no fellow; the peer is at fault.
        """
        relation = self._relate(peer)
        is_asked = peer in self._overdue or any(asked == peer for asked, *_ in self._waiting)
        if relation is not Relation.FELLOW and not is_asked and len(payload) > LATE_BYTES_A_POINT:
            raise Rejected(Code.TOO_LARGE, "directory items from a node without the role", retry=True)
        if relation is None:
            return
        fields = Reader(codec.decode(payload, DIRECTORY_FRAME_BYTES_MAX), "directory frame", 4)
        kind, number, looked = fields.uint(8), fields.integer(0, INT64_MAX), fields.uint(32)
        if kind not in list(Kind):
            raise Rejected(Code.MALFORMED, "directory frame of unknown kind")
        if kind not in _READ[relation]:
            return
        match kind:
            case Kind.GET:
                wanted = fields.records(DIRECTORY_ITEMS_MAX, _read_wanted)
                self._queue(peer, lambda: self._answer_get(number, wanted))
            case Kind.PUT:
                items = fields.records(DIRECTORY_ITEMS_MAX, _read_item)
                self._queue(peer, lambda: self._answer_put(number, items))
            case Kind.ITEMS | Kind.KEPT:
                items = fields.records(DIRECTORY_ITEMS_MAX, _read_item)
                question = Kind.GET if kind == Kind.ITEMS else Kind.PUT
                if (channel := self._waiting.get((peer, question, number))) is not None:
                    with suppress(trio.WouldBlock, trio.ClosedResourceError):
                        channel.send_nowait((looked, list(items)))
                elif items and peer in self._overdue:
                    self._overdue.remove(peer)
                    self._late[peer] = items
                    self._on_news()
            case Kind.MISSING:
                if peer not in self.missing:
                    # It may have begun to serve only now, and have dropped what it was asked before.
                    self._give_up(peer, Kind.GET)
                is_news = peer not in self.missing or number < self.missing[peer]
                self.missing[peer] = number
                if is_news:
                    self._on_news()
            case Kind.OFFER:
                self.offers.add(peer)
            case Kind.DONE:
                self.done_revision = max(number, self.done_revision or 0)

    def _queue(self, peer: PeerId, answer: Callable[[], _Message]) -> None:
        with suppress(trio.WouldBlock):
            self._asked.send_nowait((peer, answer))

    async def serve(self) -> None:
        """Answer one question after the other, in a worker thread; for ever."""
        async for peer, answer in self._questions:
            with suppress(OSError, OperationError):  # The asker counts no copy here.
                self._send(peer, await trio.to_thread.run_sync(answer))

    def _answer_get(self, number: int, wanted: Sequence[tuple[Address, bytes]]) -> _Message:
        items, looked = collect_items(self._vault, wanted, ANSWER_BYTES)
        return (int(Kind.ITEMS), number, looked, tuple([item.raw for item in items]))

    def _answer_put(self, number: int, items: Sequence[Item]) -> _Message:
        self._keep_uploads(items)
        return (int(Kind.KEPT), number, 0, ())


def _read_wanted(value: Value) -> tuple[Address, bytes]:
    fields = Reader(value, "wanted item", 2)
    return Address(fields.data(20)), fields.data(32)


def _read_item(value: Value) -> Item:
    item = Item(Reader((value,), "item", 1).data_up_to(ITEM_BYTES_MAX))
    if not item.is_well_formed():
        raise Rejected(Code.MALFORMED, "directory frame: an item has no body")
    return item
