"""Block sync: fetch and commit missing blocks, and serve blocks to peers that lag.

`protocol/sync/planner.py` decides what to request and what to accept. This file sends the requests over the
bulk lane, times them, avoids dropped peers for a while, and hands runs of verified blocks to the
driver, which alone commits. A node takes no part in consensus at heights that it has not reached.

It also finds out how far the chain is, and fetches again what was found damaged on this node's own disk
(`Store.damaged`).
"""

import math
from collections import deque
from collections.abc import Callable
from itertools import pairwise
from typing import Final, assert_never

import trio

from node.common.errors import OperationError
from node.common.log import get_logger
from node.daemon.consensus.driver import Driver
from node.daemon.net.transfers import Pending, Requests
from node.daemon.net.transport import Channel, PeerId, Transport
from node.daemon.net.wire import QUIET_VERSION, FrameKind, frame
from node.store.executor import Executor
from node.store.store import Store
from protocol.chain.block import Block
from protocol.chain.certificate import Certificate, decode_certificate
from protocol.errors import Code, Rejected
from protocol.light import Trust, verify_header
from protocol.sync.messages import (
    RANGE_BYTES_MAX,
    Blocks,
    ChainStatus,
    GetBlocks,
    GetStatus,
    SyncMessage,
    decode_sync,
    encode_sync,
)
from protocol.sync.planner import (
    Applied,
    ApplyRun,
    BlocksArrived,
    CaughtUp,
    EpochClaimed,
    NonsenseArrived,
    PeerFails,
    PeerGone,
    PeerIsBad,
    PeerStatus,
    Request,
    RequestFailed,
    RequestSlow,
    SyncEffect,
    SyncInput,
    SyncPlanner,
)
from protocol.types import BlockId, Hash32, Height, PublicKey

TICK_SECONDS: Final = 0.5

STATUS_SECONDS: Final = 2.0
"""How often a changed height is announced, and a peer of an older release is asked for its height."""

PROOF_SECONDS: Final = 10.0
"""How often a peer that claims to be ahead is asked for its newest block, whose certificate proves it."""

LAG_SECONDS: Final = 1.0
"""A lag of one block is fetched only when it lasts this long: usually that block is on its way already."""

FAILING_SECONDS: Final = 2.0
FAILING_SECONDS_MAX: Final = 60.0
"""How long a peer is not listened to that did not bring what it claims: at first, and at most, as the time
doubles with each repetition. An honest peer may be slow for a while."""

LYING_SECONDS: Final = 60.0
LYING_SECONDS_MAX: Final = 960.0
"""The same for one that sent what no correct peer sends."""

INPUTS_WAITING_MAX: Final = 1_024
"""Inputs that may wait before what peers say of themselves is dropped."""

SERVED_BYTES_A_TICK_MAX: Final = 8 * 1024 * 1024
"""Above this, what a peer asks for in one tick waits for the next: more than it can execute meanwhile."""

SERVED_WAITING_MAX: Final = 4
"""Requests of one peer that may wait to be served; a correct one has two at a time, and one for a repair."""

UNASKED_BYTES_MAX: Final = 1_024
"""What a message may have of a peer that was asked for nothing: only blocks are larger."""

_Raw = tuple[bytes, bytes]
"""Encoded block, encoded certificate."""


class BlockSync:
    """Keep one planner informed and do what it says."""

    def __init__(
        self,
        store: Store,
        executor: Executor,
        driver: Driver,
        network: Transport,
        is_held: Callable[[Height], bool] = lambda target: False,
        on_claim: Callable[[PeerId, Height, Hash32], None] = lambda peer, height, epoch_hash: None,
        on_liar: Callable[[PeerId], None] = lambda peer: None,
        version_of: Callable[[PeerId], int] = lambda peer: QUIET_VERSION,
    ) -> None:
        """Join the parts.

        Args:
            is_held: tells that blocks up to a height are not to be fetched for now.
            on_claim: is told that a peer shows a restart of the chain.
            on_liar: is told that a peer sent what is wrong; who is only slow is no liar.
            version_of: returns the newest version of the messages that a connected peer speaks.
        """
        self._version_of = version_of
        self._is_held = is_held
        self._on_claim = on_claim
        self._on_liar = on_liar
        self._store = store
        self._executor = executor
        self._driver = driver
        self._network = network
        head = executor.head
        # A store that takes a snapshot is opened anew.
        self._own_lowest = Height(store.base() + 1)
        self._planner = SyncPlanner(executor.rules.genesis_hash, executor.record, head.height, head.block_id)
        self._inputs: deque[SyncInput] = deque()
        self._answers: deque[tuple[PeerId, tuple[_Raw, ...]]] = deque()
        self._arrived = trio.Event()
        self._requests = Requests[GetBlocks](network)
        self._certified = Height(0)
        self._proofs_asked: dict[PeerId, tuple[Height, float]] = {}
        self._lowest: dict[PeerId, Height] = {}
        self.heights: dict[PeerId, Height] = {}
        """How far each peer says that it is."""
        self._announced: dict[PeerId, Height] = {}
        self._ahead_by_one: dict[PeerId, float] = {}
        self._left_out: dict[PeerId, tuple[float, float]] = {}
        self._to_serve: dict[PeerId, deque[GetBlocks]] = {}
        self._serving_due = trio.Event()
        self._served_bytes: dict[PeerId, int] = {}
        self._repair_turn = 0
        self.repaired = 0
        self._log = get_logger("sync")

    @property
    def target(self) -> Height:
        """Return the height that the chain is known to have reached, whether or not a peer delivers it.

        A node that takes no part in consensus also believes a claim that no other peer contradicts.
        """
        is_validating = self._driver.machine.is_validating
        undisputed = Height(0) if is_validating else min(self.heights.values(), default=Height(0))
        return max(self._find_proven_height(), undisputed)

    @property
    def claimed_height(self) -> Height:
        """Return the greater of `target` and the height that is being fetched, which may be a lie."""
        return max(self.target, self._planner.target)

    @property
    def is_stranded(self) -> bool:
        """Return whether the chain is ahead and no peer has the block that this node needs next."""
        return self._planner.is_stranded and self.target > self._executor.head.height

    @property
    def is_unaware(self) -> bool:
        """Return whether no peer that is connected has said yet how far it is."""
        return not self._lowest

    @property
    def is_behind(self) -> bool:
        """Return whether several blocks are missing."""
        return self.target > self._executor.head.height + 1

    def on_height_seen(self, peer: PeerId, height: Height) -> None:
        """Take note that a validator shows a height by its messages, once it has said which blocks it has."""
        if peer in self._lowest:
            self.heights[peer] = max(height, self.heights[peer])
            self._record_height(peer, height)

    def greet(self, peer: PeerId) -> None:
        """Ask a new peer how far it is."""
        self._send(peer, GetStatus())

    def lose(self, peer: PeerId) -> None:
        """Take note of a peer that is gone. Why it was left out is remembered: it may come back at once."""
        self._requests.lose(peer)
        for kept in (
            self._proofs_asked,
            self._lowest,
            self.heights,
            self._announced,
            self._ahead_by_one,
            self._served_bytes,
            self._to_serve,
        ):
            kept.pop(peer, None)
        self._answers = deque(answer for answer in self._answers if answer[0] != peer)
        self._feed(PeerGone(PublicKey(peer)))

    def advance(self, block: Block) -> None:
        """Take note of a block that was committed."""
        following = self._executor.record if block.header.is_seal else None
        self._notify_observers(block)
        self._feed(Applied(block.height, block.id, following))

    def on_frame(self, peer: PeerId, payload: bytes) -> None:
        """Queue a request, or an answer.

        Raises:
            Rejected: it does not decode, or is larger than requested; the peer is at fault.
        """
        if len(payload) > UNASKED_BYTES_MAX and not self._has_room(peer):
            # They may have been asked for on the link before this one.
            raise Rejected(Code.TOO_LARGE, "blocks that nobody asked for", retry=True)
        message = decode_sync(payload)
        match message:
            case GetStatus():
                self._announce(peer, self._executor.head.height, self._executor.head.block_id)
            case ChainStatus(height, _, lowest):
                self._lowest[peer], self.heights[peer] = lowest, height
                self._record_height(peer, height)
            case GetBlocks():
                waiting = self._to_serve.setdefault(peer, deque())
                if len(waiting) < SERVED_WAITING_MAX:
                    waiting.append(message)
                    self._serving_due.set()
            case Blocks(blocks):
                if self._has_room(peer):
                    self._answers.append((peer, blocks))
                    self._arrived.set()
            case _:
                assert_never(message)

    async def run(self) -> None:
        """Step the planner and carry out its effects; for ever."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._watch)
            nursery.start_soon(self._serve)
            while True:
                while self._inputs or self._answers:
                    while self._inputs:
                        for effect in self._planner.step(self._inputs.popleft()):
                            await self._perform(effect)
                    if self._answers:
                        await self._read_answer(*self._answers.popleft())
                self._arrived = trio.Event()
                await self._arrived.wait()

    # --- asking

    async def _perform(self, effect: SyncEffect) -> None:
        match effect:
            case Request(request, peer, first, count):
                self._request(PeerId(peer), request, first, count)
            case ApplyRun(blocks):
                await self._driver.commit_run(blocks)
            case PeerIsBad(peer, reason):
                self._record_faulty_peer(PeerId(peer), reason)
            case PeerFails(peer):
                self._log.info("peer.fails", peer=peer.hex())
                self._leave_out(PeerId(peer), FAILING_SECONDS)
            case EpochClaimed(peer, height, epoch_hash):
                self._leave_out(PeerId(peer), FAILING_SECONDS)
                self._on_claim(PeerId(peer), height, epoch_hash)
            case CaughtUp(height):
                self._log.debug("caught_up", height=height)
            case _:
                assert_never(effect)

    def _request(self, peer: PeerId, request: int | None, first: Height, count: int) -> None:
        """Ask for blocks. A request without a number is for a repair or a proof."""
        ask = GetBlocks(first, count)
        self._requests.add(peer, request, ask)
        self._send(peer, ask)

    def _is_asked_aside(self, peer: PeerId) -> bool:
        """Return whether a peer is working on a request that is not the planner's."""
        return any(one.number is None and not one.has_stalled for one in self._requests.list_pending(peer))

    def _count_unread(self, peer: PeerId) -> int:
        return sum(1 for name, _ in self._answers if name == peer)

    def _has_room(self, peer: PeerId) -> bool:
        """Return whether a peer owes us more answers than wait to be read."""
        return self._count_unread(peer) < len(self._requests.list_pending(peer))

    async def _read_answer(self, peer: PeerId, raws: tuple[_Raw, ...]) -> None:
        """Decode blocks, letting others run between them, and find what they answer."""
        blocks: list[tuple[Block, Certificate]] = []
        fault = ""
        try:
            for data, proof in raws:
                blocks.append((self._driver.decode_block(data), decode_certificate(proof)))
                await trio.lowlevel.checkpoint()
        except Rejected as refusal:
            fault = f"a block does not decode: {refusal}"
        # Any answer may be lost on the way, so the order does not tell what it belongs to.
        matching = self._requests.list_pending(peer)
        if blocks and not fault:
            matching = [one for one in matching if one.asked.first == blocks[0][0].height]
            matching.sort(key=lambda one: _rank(one, len(blocks)))
        if not matching:
            return
        one = matching[0]
        self._requests.close(peer, one)
        if blocks and not fault and self._is_certified(blocks):
            self._certified = max(self._certified, blocks[-1][0].height)
            self._requests.reward(peer, sum(len(data) for data, _ in raws))
        if one.number is None:
            if fault:
                self._record_faulty_peer(peer, fault)
                self._feed(PeerGone(PublicKey(peer)))
            elif blocks:
                await self._repair(peer, one.asked.first, raws[0])
        elif fault:
            self._feed(NonsenseArrived(one.number, fault))
        else:
            self._feed(BlocksArrived(one.number, tuple(blocks), PublicKey(peer)))

    def _record_faulty_peer(self, peer: PeerId, why: str) -> None:
        self._log.warning("peer.bad", peer=peer.hex(), why=why)
        self._leave_out(peer, LYING_SECONDS)
        self._requests.distrust(peer)
        self._on_liar(peer)

    def _leave_out(self, peer: PeerId, seconds: float) -> None:
        """Do not listen to what a peer claims for a while; longer when it was left out not long ago."""
        now = trio.current_time()
        if peer in self._left_out:
            most = LYING_SECONDS_MAX if seconds >= LYING_SECONDS else FAILING_SECONDS_MAX
            seconds = max(seconds, min(2 * self._left_out[peer][1], most))
        self._left_out[peer] = now + seconds, seconds

    async def _watch(self) -> None:
        """Exchange heights, and notice what was not answered."""
        asked_at = -STATUS_SECONDS
        while True:
            now = trio.current_time()
            self._served_bytes.clear()
            self._serving_due.set()
            if now - asked_at >= STATUS_SECONDS:
                asked_at = now
                for peer in self._network.peers():
                    self._exchange_heights(peer)
            for peer, (until, seconds) in list(self._left_out.items()):
                if now > until + max(seconds, LYING_SECONDS):
                    del self._left_out[peer]
            self._look_at_requests()
            self._request_repairs()
            await trio.sleep(TICK_SECONDS)

    def _exchange_heights(self, peer: PeerId) -> None:
        """Tell a peer our height if it has changed. Its last claim stands until it announces another, and is
        considered again, because it may have been put off or dropped."""
        head = self._executor.head
        if self._version_of(peer) < QUIET_VERSION or peer not in self.heights:
            self._send(peer, GetStatus())
            return
        if self._announced.get(peer) != head.height:
            self._announce(peer, head.height, head.block_id)
        self._record_height(peer, self.heights[peer])

    def _announce(self, peer: PeerId, height: Height, block_id: BlockId) -> None:
        self._announced[peer] = height
        self._send(peer, ChainStatus(height, block_id, self._own_lowest))

    def _look_at_requests(self) -> None:
        for one in self._requests.find_changes(lambda peer: self._count_unread(peer) > 0):
            if one.number is not None:
                self._feed(RequestFailed(one.number) if one.has_stalled else RequestSlow(one.number))

    def _record_height(self, peer: PeerId, height: Height) -> None:
        if self._is_held(height):
            return
        own = self._executor.head.height
        now = trio.current_time()
        if now < self._left_out.get(peer, (0.0, 0.0))[0]:
            return
        self._request_proof(peer, height)
        if height != own + 1 or not self._driver.machine.is_validating:
            self._ahead_by_one.pop(peer, None)
        elif now - self._ahead_by_one.setdefault(peer, now) < LAG_SECONDS:
            return
        self._feed(PeerStatus(PublicKey(peer), height, self._lowest[peer]))

    def _notify_observers(self, block: Block) -> None:
        """Announce a block to peers that take no part in consensus and so hear of it nowhere else."""
        validators = {PeerId(validator.node_key) for validator in self._driver.machine.record.validators}
        if self._network.me not in validators:
            return
        for peer in self._network.peers():
            if peer not in validators:
                self._announce(peer, block.height, block.id)

    def _feed(self, event: SyncInput) -> None:
        """Queue an input; what a peer says of itself may be dropped, as it is considered again."""
        if isinstance(event, PeerStatus) and len(self._inputs) >= INPUTS_WAITING_MAX:
            return
        self._inputs.append(event)
        self._arrived.set()

    def _send(self, peer: PeerId, message: SyncMessage) -> None:
        self._network.send(peer, Channel.BULK, frame(FrameKind.SYNC, encode_sync(message)))

    # --- finding out how far the chain is

    def _find_proven_height(self) -> Height:
        """Return the highest height that has a certificate, or that more validators claim than may lie."""
        record = self._executor.record
        claims = sorted(self.heights.get(PeerId(one.node_key), Height(0)) for one in record.validators)
        witnesses = max(len(claims) - record.quorum, 1) + 1
        witnessed = claims[-witnesses] if witnesses <= len(claims) else Height(0)
        return max(self._executor.head.height, self._certified, witnessed)

    def _request_proof(self, peer: PeerId, height: Height) -> None:
        """Ask a peer for its newest block, ahead of the ranges, if only its word says that we are behind."""
        if not self._find_proven_height() <= self._executor.head.height + 1 < height:
            return
        now, (asked, asked_at) = trio.current_time(), self._proofs_asked.get(peer, (0, -math.inf))
        if height != asked and now >= asked_at + PROOF_SECONDS and not self._is_asked_aside(peer):
            self._proofs_asked[peer] = height, now
            self._request(peer, None, height, 1)

    def _is_certified(self, blocks: list[tuple[Block, Certificate]]) -> bool:
        """Return whether blocks lead to one that is final in this epoch. Later epochs cannot be judged."""
        last, certificate = blocks[-1]
        trust = Trust(self._executor.rules.genesis_hash, self._executor.record)
        try:
            verify_header(trust, last.header, certificate)
        except Rejected:
            return False
        return all(upper.header.parent_id == lower.id for (lower, _), (upper, _) in pairwise(blocks))

    # --- repairing

    def _request_repairs(self) -> None:
        """Ask one peer after another for what is damaged here, one block at a time from each."""
        everybody = self._network.peers()
        for height in sorted(self._store.damaged)[: len(everybody)]:
            peers = [peer for peer in everybody if self._lowest.get(peer, height) <= height]
            if not peers:
                continue
            self._repair_turn += 1
            peer = peers[self._repair_turn % len(peers)]
            if not self._is_asked_aside(peer):
                self._request(peer, None, height, 1)

    async def _repair(self, peer: PeerId, height: Height, raw: _Raw) -> None:
        """Put a certified block in the place of a damaged one."""
        if height not in self._store.damaged:
            return
        try:
            await trio.to_thread.run_sync(self._store.repair_block, height, *raw)
        except Rejected as refusal:
            self._record_faulty_peer(peer, str(refusal))
        except OperationError as failure:
            if failure.slug != "store.disk_low":
                raise
        else:
            self.repaired += 1
            self._log.warning("block.repaired", height=height, peer=peer.hex())

    # --- serving

    async def _serve(self) -> None:
        """Serve those who ask, in turn; who had its share of a tick waits for the next."""
        while True:
            peer = next((name for name in self._to_serve if self._may_serve(name)), None)
            if peer is None:
                self._serving_due = trio.Event()
                await self._serving_due.wait()
                continue
            waiting = self._to_serve.pop(peer)
            ask = waiting.popleft()
            if waiting:
                self._to_serve[peer] = waiting
            self._send(peer, Blocks(await self._read_range(peer, ask)))

    def _may_serve(self, peer: PeerId) -> bool:
        return self._served_bytes.get(peer, 0) < SERVED_BYTES_A_TICK_MAX

    async def _read_range(self, peer: PeerId, ask: GetBlocks) -> tuple[_Raw, ...]:
        """Read consecutive certified blocks as they are stored; what is damaged here is not served."""
        found: list[_Raw] = []
        size = 0
        for height in range(ask.first, min(ask.first + ask.count, self._executor.head.height + 1)):
            raw = self._store.served_block(height)
            await trio.lowlevel.checkpoint()
            if raw is None or (found and size + len(raw[0]) > RANGE_BYTES_MAX):
                break
            found.append(raw)
            size += len(raw[0])
        self._served_bytes[peer] = self._served_bytes.get(peer, 0) + size
        return tuple(found)


def _rank(one: Pending[GetBlocks], count: int) -> tuple[bool, ...]:
    """Order the requests that so many blocks may answer. A late answer must not seem to be a wrong one."""
    return one.asked.count != count, one.asked.count < count, one.has_stalled, one.number is None
