"""The real `Transport`: a link of two framed lanes to every node of the roster, kept up for ever.

The connections come from `host.py`; the interface is in `transport.py`.

Rules:
    1. A link is one connection with two streams, `/coopd/vote/1` and `/coopd/bulk/1`. It is up when both are
       open; when either ends, the connection is cut and dialled anew.
    2. `send` never waits. A peer that lets the vote queue fill up is cut; bulk that finds no room is refused.
    3. What a peer may leave unread here is bounded per lane; beyond that its lane is no longer read.
    4. What finds a lane empty is written at once; the rest waits for the one task that writes the lane.
    5. The dialler says hello first (`hello.py`); two programs with no version in common have no link.
    6. Peers are received in turn, and a lane rests when it has had its share of the time
       (`peer_scheduler.py`).
    7. Both sides dial while there is no connection, since either may be behind NAT or have a new address.
"""

import logging
import math
import random
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import nullcontext
from functools import partial

import trio
from trio.lowlevel import ParkingLot, checkpoint, checkpoint_if_cancelled

from node.common.errors import OperationError, first_of
from node.daemon.net.connection import Connection, Keepalive, Pipe
from node.daemon.net.frames import FRAME_BYTES_MAX, LENGTH, FrameSplitter, join_frames
from node.daemon.net.hello import (
    HELLO_BYTES_MAX,
    HELLO_PROTOCOL,
    OURS,
    UNSPOKEN,
    Hello,
    decode_hello,
    explain_refusal,
)
from node.daemon.net.host import DialFailed, Host, NotServed, Started
from node.daemon.net.mux import StreamClosed, StreamReset
from node.daemon.net.peer_scheduler import Turns
from node.daemon.net.transport import (
    Address,
    Channel,
    Frame,
    PeerDown,
    PeerEntry,
    PeerFault,
    PeerId,
    PeerUp,
    Received,
)
from protocol.errors import Rejected

PROTOCOLS = {Channel.VOTE: "/coopd/vote/1", Channel.BULK: "/coopd/bulk/1"}

QUEUE_BYTES_MAX = {Channel.VOTE: 4 << 20, Channel.BULK: 64 << 20}
"""What may wait to be sent to one peer."""

INBOX_BYTES_MAX = {Channel.VOTE: 4 << 20, Channel.BULK: 16 << 20}
"""Frames of one peer that may wait for `receive`; at least one frame always may."""

FRAME_COST_BYTES = 256
"""What an empty frame costs us in memory."""

VOTES_IN_A_ROW_MAX = 64
"""After so many votes and events a waiting bulk frame has its turn."""

TURN_FRAMES = 32
TURN_S = 0.002
"""Other tasks run after so many frames, or so much work on them. With one frame for each turn of a busy loop,
a leader's beats would wait until it is taken for dead."""

PACKET_BYTES = 1_400
"""So much may be on its way on a link that has drained: heartbeats and votes nearly always are."""

READ_BYTES = 256 << 10
LANES_S = 10.0
"""From the first lane of a connection to the second."""

FIRST_BACKOFF_S = 0.2
LAST_BACKOFF_S = 1.0
"""A dial to a node that is away costs one packet, and a longer wait is one that members feel."""

HEAD_START_S = 0.5
"""The greater ID waits so long before its first dial, so that two dials rarely cross."""

LONG_UNLINKED_S = 600.0
LONG_BACKOFF_S = 15.0
"""A peer that has had no link for the first time is dialled only once in the second. It dials too."""

STRANGERS_MAX = 100
"""Nodes that are named in the log because they want to connect and may not."""

log = logging.getLogger("coopd.net")


class Counters:
    """Count what the links did since the start; read by the metrics page."""

    __slots__ = (
        "dials",
        "peers_up",
        "received_bytes",
        "received_frames",
        "refused_frames",
        "sent_bytes",
        "sent_frames",
    )

    def __init__(self) -> None:
        self.sent_frames = 0
        self.sent_bytes = 0
        self.received_frames = 0
        self.received_bytes = 0
        self.refused_frames = 0
        self.dials = 0
        self.peers_up = 0


class _Lane:
    """Hold one channel of a link: frames to send, and how much of the inbox is this lane's."""

    __slots__ = ("drained", "filled", "inbox_bytes", "pipe", "queue", "queued_bytes", "streamed_bytes")

    def __init__(self) -> None:
        self.pipe: Pipe | None = None
        self.queue: deque[bytes] = deque()
        self.queued_bytes = 0
        self.filled = ParkingLot()
        self.inbox_bytes = 0
        self.streamed_bytes = 0
        """Bytes of the reads that have left a frame unfinished."""
        self.drained = ParkingLot()


class _Link:
    """Hold one connection that is, or is about to be, a link."""

    __slots__ = ("connection", "is_up", "lanes", "settled")

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self.lanes = {channel: _Lane() for channel in Channel}
        self.is_up = False
        self.settled = trio.Event()


class Links:
    """Keep a link to every node of the roster, and carry frames over it.

    Args:
        secret: private key of the node's network identity, 32 bytes.
        listen: where to accept connections.
        peer_set: every node that may connect; this node's own entry says whether it can be dialled.
        hello: what this program speaks.
        takes: sees each frame when it arrives; what it refuses is dropped.

    Attributes:
        refused: why a peer has no link although it answers: its program is too old or too new.
    """

    def __init__(
        self,
        secret: bytes,
        listen: Sequence[Address],
        peer_set: Sequence[PeerEntry],
        *,
        keepalive: Keepalive | None = None,
        hello: Hello = OURS,
        takes: Callable[[PeerId, bytes], bool] = lambda peer, data: True,
    ) -> None:
        self._takes = takes
        self.refused: dict[PeerId, str] = {}
        self.hello = hello
        self._hellos: dict[PeerId, tuple[Connection, Hello]] = {}
        self.counters = Counters()
        self._listen = tuple(listen)
        self._host = Host(secret, self._admits, keepalive=keepalive)
        self._strangers: set[PeerId] = set()
        self._peer_set: dict[PeerId, PeerEntry] = {}
        self._banned: set[PeerId] = set()
        self._dialers: dict[PeerId, trio.CancelScope] = {}
        self._links: dict[PeerId, _Link] = {}
        self._unlinked_since: dict[PeerId, float] = {}
        self._nursery: trio.Nursery | None = None
        self._inboxes = {channel: Turns[PeerId, tuple[_Lane | None, Received]]() for channel in Channel}
        self._turn_frames = 0
        self._turn_s = 0.0
        self._urgent_in_a_row = 0
        self._arrived = ParkingLot()
        for channel, protocol in PROTOCOLS.items():
            self._host.handle(protocol, partial(self._serve, channel))
        self._host.handle(HELLO_PROTOCOL, self._answer_hello)
        self.update_peer_set(peer_set)

    # ---- the port

    @property
    def me(self) -> PeerId:
        """Name this node."""
        return self._host.me

    @property
    def host(self) -> Host:
        """Lend the host, for gossip towards observers."""
        return self._host

    def peers(self) -> tuple[PeerId, ...]:
        """List the peers that are up, in byte order."""
        return tuple(sorted(peer for peer, link in self._links.items() if link.is_up))

    def connection_to(self, peer: PeerId) -> Connection | None:
        """Lend the connection under a link that is up, to read its figures."""
        link = self._links.get(peer)
        return link.connection if link is not None and link.is_up else None

    def measure_unlinked_s(self, peer: PeerId) -> float:
        """Return for how long this running node has had no link to a peer of the roster."""
        now = trio.current_time()
        return now - self._unlinked_since.get(peer, now)

    def hello_of(self, peer: PeerId) -> Hello:
        """Return what the program of a peer speaks, as it said on its connection."""
        link = self._links.get(peer)
        return UNSPOKEN if link is None else self._find_hello(link.connection)

    def is_newer(self, peer: PeerId) -> bool:
        """Return whether a peer speaks a newer version than this node."""
        return self.hello_of(peer).newest > self.hello.newest

    def send(self, peer: PeerId, channel: Channel, data: bytes) -> bool:
        """Queue one frame for a peer without waiting; False means it was not queued."""
        assert len(data) <= FRAME_BYTES_MAX[channel], f"a frame of {len(data)} bytes is too large to be taken"
        link = self._links.get(peer)
        if link is None or not link.is_up:
            return False
        lane = link.lanes[channel]
        if lane.queued_bytes + len(data) > QUEUE_BYTES_MAX[channel]:
            self.counters.refused_frames += 1
            if channel is Channel.VOTE:
                self._drop(link, "the peer does not take its votes")
            return False
        size = LENGTH.size + len(data)
        pipe = None if lane.queued_bytes else lane.pipe
        if pipe is not None and pipe.write_now(LENGTH.pack(len(data)) + data):
            self.counters.sent_frames += 1
            self.counters.sent_bytes += size
            return True
        lane.queue.append(data)
        lane.queued_bytes += size
        lane.filled.unpark_all()
        return True

    def broadcast(self, channel: Channel, data: bytes) -> int:
        """Queue one frame for every validator that is up; return how many took it."""
        validators = [peer for peer in self.peers() if self._peer_set[peer].validator]
        return sum(self.send(peer, channel, data) for peer in validators)

    def count_streamed_bytes(self, peer: PeerId) -> int:
        """Count the bulk bytes that have moved to or from a peer while more of them were to follow."""
        link = self._links.get(peer)
        if link is None:
            return 0
        lane = link.lanes[Channel.BULK]
        return lane.streamed_bytes + (0 if lane.pipe is None else lane.pipe.streamed_bytes)

    def is_backed_up(self, peer: PeerId) -> bool:
        """Return whether more than a packet is on its way to a peer, here or in the kernel."""
        link = self._links.get(peer)
        if link is None:
            return False
        queued_bytes = sum(lane.queued_bytes for lane in link.lanes.values())
        return queued_bytes + link.connection.measure_backlog_bytes() > PACKET_BYTES

    async def receive(self) -> Received:
        """Wait for the next frame or event; votes and events go before bulk."""
        if self._turn_frames < TURN_FRAMES and self._turn_s < TURN_S:
            await checkpoint_if_cancelled()
        else:
            self._turn_frames, self._turn_s = 0, 0.0
            await checkpoint()
        while (taken := self._take()) is None:
            self._turn_frames, self._turn_s = 0, 0.0
            next_at = min([inbox.next_at for inbox in self._inboxes.values()])
            with nullcontext() if next_at == math.inf else trio.move_on_at(next_at):
                await self._arrived.park()
        self._turn_frames += 1
        lane, received = taken
        if lane is not None and isinstance(received, Frame):
            lane.inbox_bytes -= FRAME_COST_BYTES + len(received.data)
            lane.drained.unpark_all()
        return received

    def charge(self, frame: Frame, seconds: float) -> None:
        """Count the CPU time that a frame has cost."""
        self._turn_s += seconds
        self._inboxes[frame.channel].shares[frame.peer].charge(seconds, trio.current_time())

    def _take(self) -> tuple[_Lane | None, Received] | None:
        now, order = trio.current_time(), (Channel.VOTE, Channel.BULK)
        for channel in order if self._urgent_in_a_row < VOTES_IN_A_ROW_MAX else order[::-1]:
            if taken := self._inboxes[channel].take(now):
                self._urgent_in_a_row = self._urgent_in_a_row + 1 if channel is Channel.VOTE else 0
                return taken
        return None

    # ---- the roster

    def update_peer_set(self, peer_set: Sequence[PeerEntry]) -> None:
        """Take over a new roster: who left it is cut, who came is dialled, every other link stays."""
        self._peer_set = {entry.peer: entry for entry in peer_set}
        self.refused = {peer: why for peer, why in self.refused.items() if peer in self._peer_set}
        self._hellos = {peer: said for peer, said in self._hellos.items() if peer in self._peer_set}
        for peer, link in list(self._links.items()):
            if not self._is_allowed(peer):
                self._drop(link, "the peer left the roster")
        self._unlinked_since = {p: since for p, since in self._unlinked_since.items() if p in self._peer_set}
        for connection in self._host.connections:
            if not self._is_allowed(connection.peer):
                connection.abort("the peer left the roster")
        for peer, scope in self._dialers.items():
            if not self._dials(peer):
                scope.cancel()
        for peer in self._peer_set:
            self._begin_dialling(peer)

    def ban(self, peer: PeerId, seconds: float, reason: str) -> None:
        """Cut a peer off and let it back after a while; nothing when that is under way."""
        if self._nursery is None or peer in self._banned:
            return
        self._banned.add(peer)
        self._nursery.start_soon(self._pardon, peer, seconds)
        link = self._links.get(peer)
        if link is not None:
            self._drop(link, reason)
        for inbox in self._inboxes.values():
            inbox.shares.pop(peer, None)  # its PeerDown shall not wait
        for connection in self._host.connections:
            if connection.peer == peer:
                connection.abort(reason)

    async def _pardon(self, peer: PeerId, seconds: float) -> None:
        await trio.sleep(seconds)
        self._banned.discard(peer)
        self._begin_dialling(peer)

    def _admits(self, peer: PeerId) -> bool:
        """Return whether a peer may connect; name each stranger once, in the log."""
        if (
            peer not in self._peer_set
            and peer not in self._strangers
            and len(self._strangers) < STRANGERS_MAX
        ):
            self._strangers.add(peer)
            log.warning("a node that is in no [[peers]] of the settings wants to connect: %s", peer.hex())
        return self._is_allowed(peer)

    def _is_allowed(self, peer: PeerId) -> bool:
        return peer in self._peer_set and peer != self.me and peer not in self._banned

    def _dials(self, peer: PeerId) -> bool:
        return self._is_allowed(peer) and bool(self._peer_set[peer].addresses)

    def _begin_dialling(self, peer: PeerId) -> None:
        if self._nursery is None:
            return
        if self._is_allowed(peer) and self.connection_to(peer) is None:
            self._unlinked_since.setdefault(peer, trio.current_time())
        if peer not in self._dialers and self._dials(peer):
            scope = self._dialers[peer] = trio.CancelScope()
            self._nursery.start_soon(self._redial, peer, scope)

    # ---- the life of the links

    async def run(self, *, task_status: Started = trio.TASK_STATUS_IGNORED) -> None:
        """Listen, dial and serve until cancelled; reports the real addresses when ready. Runs once.

        Raises:
            OperationError: an address cannot be listened on (net.listen).
        """
        failure: Exception | None = None
        try:
            async with trio.open_nursery() as nursery:
                addresses = await nursery.start(self._host.run, self._listen)
                self._nursery = nursery
                for peer in self._peer_set:
                    self._begin_dialling(peer)
                task_status.started(addresses)
        except* OperationError as group:
            failure = first_of(group)
        finally:
            self._nursery = None
            for link in list(self._links.values()):
                self._drop(link, "the node stops")
        if failure is not None:
            raise failure

    async def _redial(self, peer: PeerId, scope: trio.CancelScope) -> None:
        backoff_s = FIRST_BACKOFF_S
        with scope:
            await self._give_head_start(peer)
            while self._dials(peer):
                began = trio.current_time()
                for address in self._peer_set[peer].addresses:
                    while connection := self._host.find_connection(peer):
                        await connection.closed.wait()
                        backoff_s = FIRST_BACKOFF_S
                        await self._give_head_start(peer)
                    began = trio.current_time()
                    if await self._link_once(peer, address):
                        await self._give_head_start(peer)
                        backoff_s, began = FIRST_BACKOFF_S, trio.current_time()
                        break
                # An unanswered dial was a wait already: the wire may be whole again by now.
                await trio.sleep_until(began + backoff_s * random.uniform(0.5, 1.5))
                is_long = self.measure_unlinked_s(peer) >= LONG_UNLINKED_S
                backoff_s = LONG_BACKOFF_S if is_long else min(backoff_s * 2, LAST_BACKOFF_S)
        del self._dialers[peer]
        self._begin_dialling(peer)  # it may have come back into the roster meanwhile

    async def _give_head_start(self, peer: PeerId) -> None:
        if self.me > peer:
            await trio.sleep(HEAD_START_S)

    async def _link_once(self, peer: PeerId, address: Address) -> bool:
        """Dial and serve one link until it ends; return whether its lanes were opened."""
        self.counters.dials += 1
        try:
            connection = await self._host.dial(peer, address)
        except DialFailed as error:
            log.debug("%s", error)
            return False
        try:
            await self._exchange_hellos(connection)
            if self._is_foreign(connection):
                return False
            pipes = [await self._host.open_stream(connection, PROTOCOLS[channel]) for channel in Channel]
            async with trio.open_nursery() as nursery:
                for channel, pipe in zip(Channel, pipes, strict=True):
                    nursery.start_soon(self._serve, channel, pipe)
        except DialFailed as error:
            log.debug("%s", error)
            return False
        finally:
            connection.abort("the link ended")
        return True

    async def _exchange_hellos(self, connection: Connection) -> None:
        """Exchange hellos with the node that was dialled; one that does not know the protocol is UNSPOKEN."""
        try:
            pipe = await self._host.open_stream(connection, HELLO_PROTOCOL)
        except NotServed:
            return
        try:
            await pipe.write(self.hello.encode())
            pipe.close()
            await self._read_hello(pipe)
        except (StreamReset, StreamClosed, PeerFault) as error:
            raise DialFailed(f"the peer said no hello: {error}") from None

    async def _answer_hello(self, pipe: Pipe) -> None:
        try:
            await self._read_hello(pipe)
        except PeerFault as error:
            pipe.connection.abort(str(error))
            return
        await pipe.write(self.hello.encode())
        self._is_foreign(pipe.connection)

    async def _read_hello(self, pipe: Pipe) -> None:
        """Read what the peer speaks, up to the end of its side."""
        data = b""
        with trio.move_on_after(LANES_S):
            while len(data) <= HELLO_BYTES_MAX and (more := await pipe.read(HELLO_BYTES_MAX + 1)):
                data += more
        try:
            self._hellos[pipe.connection.peer] = pipe.connection, decode_hello(data)
        except Rejected as refusal:
            raise PeerFault(str(refusal)) from None

    def _find_hello(self, connection: Connection) -> Hello:
        said = self._hellos.get(connection.peer)
        return said[1] if said is not None and said[0] is connection else UNSPOKEN

    def _is_foreign(self, connection: Connection) -> bool:
        """Return whether a peer speaks no version that we speak; say why, once."""
        peer, theirs = connection.peer, self._find_hello(connection)
        if self.hello.agree(theirs) is not None:
            self.refused.pop(peer, None)
            return False
        why = explain_refusal(self.hello, theirs)
        if self.refused.get(peer) != why:
            log.warning("no link to peer %s: %s", peer.hex(), why)
        self.refused[peer] = why
        return True

    async def _serve(self, channel: Channel, pipe: Pipe) -> None:
        """Serve one lane until its connection ends."""
        connection = pipe.connection
        if connection.closed.is_set() or not self._is_allowed(connection.peer):
            connection.abort("the peer is not in the roster")
            return
        if self._is_foreign(connection):
            connection.abort(self.refused[connection.peer])
            return
        link = self._link_of(connection)
        lane = link.lanes[channel]
        if lane.pipe is not None:
            self._drop(link, f"the {channel.name} lane was opened twice")
            return
        lane.pipe = pipe
        if all(lane.pipe for lane in link.lanes.values()):
            self._raise(link)
        try:
            with trio.move_on_after(LANES_S):
                await link.settled.wait()
            if link.is_up:
                await self._pump(channel, link, pipe)
        finally:
            self._drop(link, "a lane was not opened in time" if not link.settled.is_set() else "a lane ended")

    async def _pump(self, channel: Channel, link: _Link, pipe: Pipe) -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._read, channel, link, pipe)
            nursery.start_soon(self._write, channel, link, pipe)
            await link.connection.closed.wait()
            nursery.cancel_scope.cancel()

    async def _read(self, channel: Channel, link: _Link, pipe: Pipe) -> None:
        splitter = FrameSplitter(FRAME_BYTES_MAX[channel])
        lane, peer = link.lanes[channel], link.connection.peer
        inbox = self._inboxes[channel]
        try:
            while data := await pipe.read(READ_BYTES):
                frames = splitter.feed(data)
                if splitter.held_bytes:
                    lane.streamed_bytes += len(data)
                for frame in frames:
                    if not link.is_up:
                        return
                    if self._takes(peer, frame):
                        lane.inbox_bytes += FRAME_COST_BYTES + len(frame)
                        inbox.put(peer, (lane, Frame(peer, channel, frame)))
                self.counters.received_frames += len(frames)
                self.counters.received_bytes += len(data)
                if frames:
                    self._arrived.unpark_all()
                while lane.inbox_bytes > INBOX_BYTES_MAX[channel]:
                    await lane.drained.park()
            self._drop(link, f"the peer closed its {channel.name} lane")
        except (PeerFault, StreamReset) as error:
            self._drop(link, str(error))

    async def _write(self, channel: Channel, link: _Link, pipe: Pipe) -> None:
        lane = link.lanes[channel]
        try:
            while True:
                while not lane.queue:
                    await lane.filled.park()
                waiting = len(lane.queue)
                data = join_frames(lane.queue)
                self.counters.sent_frames += waiting - len(lane.queue)
                self.counters.sent_bytes += len(data)
                await pipe.write(data)
                lane.queued_bytes -= len(data)
        except (StreamReset, StreamClosed) as error:
            self._drop(link, str(error))

    # ---- the table of links

    def _link_of(self, connection: Connection) -> _Link:
        """Find the link of this connection, or begin it; an older connection of the peer gives way."""
        link = self._links.get(connection.peer)
        if link is not None and link.connection is connection:
            return link
        if link is not None:
            self._drop(link, "replaced by a newer connection")
        link = self._links[connection.peer] = _Link(connection)
        return link

    def _raise(self, link: _Link) -> None:
        link.is_up = True
        self._unlinked_since.pop(link.connection.peer, None)
        link.settled.set()
        self.counters.peers_up += 1
        self._tell(PeerUp(link.connection.peer))
        log.debug("peer %s is up", link.connection.peer.hex())

    def _drop(self, link: _Link, reason: str) -> None:
        """Cut the connection and forget the link, once."""
        link.connection.abort(reason)
        peer = link.connection.peer
        if self._links.get(peer) is not link:
            return
        del self._links[peer]
        for inbox in self._inboxes.values():
            # Or each new connection would add an inbox to what waits.
            if peer in self._banned or inbox.shares[peer].rests_until > trio.current_time():
                for waiting in inbox.take_all(peer):
                    if not isinstance(waiting[1], Frame):
                        inbox.put(peer, waiting)
        link.settled.set()
        if link.is_up:
            link.is_up = False
            self._unlinked_since[peer] = trio.current_time()
            self._tell(PeerDown(peer, link.connection.reason))
            log.debug("peer %s is down: %s", peer.hex(), link.connection.reason)

    def _tell(self, event: PeerUp | PeerDown) -> None:
        self._inboxes[Channel.VOTE].put(event.peer, (None, event))
        self._arrived.unpark_all()
