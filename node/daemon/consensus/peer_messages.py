"""Consensus messages of peers: decoded, verified, completed and queued for the driver.

This is the only way from a peer to consensus: the sender is a validator, the signatures are valid, and a
proposal has all its transactions. Frames of the next epoch wait until this node has entered it.
"""

from collections.abc import Callable
from typing import Final, Protocol

import trio

from node.common.log import get_logger
from node.daemon.consensus.compact_blocks import Ask, BlockAssembler, Bodies, Deliver
from node.daemon.consensus.inbox import Inbox
from node.daemon.consensus.next_epoch_frames import NextEpochFrames, Read
from node.daemon.mempool.fairness import Fairness
from node.daemon.mempool.intake import Intake
from node.daemon.net.transport import Channel, PeerId
from node.daemon.net.wire import decode_get_txs, decode_outline, decode_txs, encode_get_txs, encode_txs
from node.store.executor import Executor
from protocol import crypto
from protocol.chain.block import Block
from protocol.chain.certificate import Vote
from protocol.consensus.engine import BUFFER_HEIGHTS, Consensus
from protocol.consensus.inputs import Received
from protocol.consensus.messages import (
    Message,
    Proposal,
    decode_message,
    epoch_of,
    height_of,
    list_signature_checks,
)
from protocol.errors import Code, Rejected
from protocol.params import BLOCK_BYTES_MAX
from protocol.types import Hash32, Height

GATHER_SECONDS: Final = 0.05
"""How often proposals that lack transactions are looked at."""


class Network(Protocol):
    """What consensus asks of the network."""

    def send(self, peer: PeerId, channel: Channel, data: bytes) -> bool:
        """Queue one frame for one peer."""
        ...

    def is_backed_up(self, peer: PeerId) -> bool:
        """Return whether the link to a peer still holds earlier frames."""
        ...


class PeerMessages:
    """Take the frames of other validators.

    Args:
        inbox: where what was heard waits for the machine.
        decode_block: decodes a block of this chain.
    """

    def __init__(
        self,
        machine: Consensus,
        executor: Executor,
        intake: Intake,
        fairness: Fairness,
        network: Network,
        inbox: Inbox,
        decode_block: Callable[[bytes], Block],
    ) -> None:
        self._machine = machine
        self._executor = executor
        self._fairness = fairness
        self._network = network
        self._inbox = inbox
        self._decode_block = decode_block
        self._genesis_hash: Hash32 = executor.rules.genesis_hash
        self._held = NextEpochFrames()
        self.assembler = BlockAssembler(intake.find, intake.decode)
        self._gathering_begun = trio.Event()
        self.bodies = Bodies()
        self.votes: dict[PeerId, Height] = {}
        """Newest height of which a vote of each peer was heard."""
        self._log = get_logger("driver")

    def on_frame(self, peer: PeerId, payload: bytes) -> None:
        """Queue a consensus message of a peer, if it decodes and every signature in it holds.

        Raises:
            Rejected: it does not; the peer is at fault.
        """
        self._check_sender(peer)
        if not self._inbox.has_room(peer, len(payload)):
            return
        message = decode_message(payload, self._decode_block)
        if (sender := self._recognise(peer, message, payload, self.on_frame)) is None:
            return
        self._verify(message)
        if isinstance(message, Vote) and message.height <= self._machine.height:
            self.votes[peer] = max(message.height, self.votes.get(peer, Height(0)))
        if isinstance(message, Vote) and message.block_id is not None:
            self.assembler.on_vote(peer, message.block_id)
        elif isinstance(message, Proposal):
            self.bodies.keep(message.block)
        self._inbox.put(Received(sender, message, self._machine.record.number), peer, len(payload))

    def on_outline(self, peer: PeerId, payload: bytes) -> None:
        """Take a proposal without its transactions; consensus hears of it when they are together.

        Raises:
            Rejected: it does not decode, or is not signed; the peer is at fault.
        """
        self._check_sender(peer)
        if not self._inbox.has_room(peer, len(payload)):
            return
        outline = decode_outline(payload)
        proposal, number = outline.proposal, self._machine.record.number
        if (sender := self._recognise(peer, proposal, payload, self.on_outline)) is None:
            return
        self._verify(proposal)
        if proposal.epoch != number:
            # Consensus never looks into it: it only shows where its sender is.
            self._inbox.put(Received(sender, proposal, number), peer, len(payload))
        elif self._machine.height <= proposal.height <= self._machine.height + BUFFER_HEIGHTS:
            self._gather(*self.assembler.take(peer, outline, trio.current_time()))

    def on_get_txs(self, peer: PeerId, payload: bytes) -> None:
        """Serve transactions of a proposed block to a validator that lacks them.

        Raises:
            Rejected: it does not decode, or asks for what cannot be; the peer is at fault.
        """
        self._check_sender(peer)
        ask = decode_get_txs(payload)
        if self.bodies.has_answered(peer, ask.block_id) and self._network.is_backed_up(peer):
            return
        answer = self.bodies.answer(peer, ask)
        if answer is not None:
            self._network.send(peer, Channel.BULK, encode_txs(answer))

    def on_txs(self, peer: PeerId, payload: bytes) -> None:
        """Take transactions that a proposal lacked.

        Raises:
            Rejected: it does not decode, or is not what was asked for; the peer is at fault.
        """
        answer = decode_txs(payload)
        if self.assembler.is_asked(peer):
            self._gather(self.assembler.add(peer, answer), [])

    def on_starve(self, peer: PeerId, payload: bytes) -> None:
        """Take what another validator says of transactions that starve.

        Raises:
            Rejected: it does not decode, or is not signed; the peer is at fault.
        """
        self._check_sender(peer)
        self._fairness.on_frame(peer, payload)

    def _place_of(self, peer: PeerId) -> int | None:
        validators = self._machine.record.validators
        return next((i for i, v in enumerate(validators) if PeerId(v.node_key) == peer), None)

    def _check_sender(self, peer: PeerId) -> None:
        """Refuse who is no validator; while an epoch ends the next one's may be others."""
        if self._place_of(peer) is None and not self._executor.is_epoch_ending():
            raise Rejected(Code.ROLE, "consensus message from a node that is no validator")

    def _recognise(self, peer: PeerId, message: Message, payload: bytes, read: Read) -> int | None:
        """Return the sender's place in the epoch; a frame of the next epoch waits for the crossing too."""
        if epoch_of(message) == self._machine.record.number + 1:
            self._held.put(self._machine.height, height_of(message), peer, payload, read)
        return self._place_of(peer)

    def cross(self) -> None:
        """Read again what came before this node had crossed into the epoch."""
        for peer, payload, read in self._held.take():
            try:
                read(peer, payload)
            except Rejected as refusal:
                self._log.warning("frame.refused", peer=peer.hex(), why=str(refusal))

    def _verify(self, message: Message) -> None:
        record = self._machine.record
        if epoch_of(message) == record.number:
            for public_key, digest, signature in list_signature_checks(message, record, self._genesis_hash):
                if not crypto.verify(public_key, digest, signature):
                    raise Rejected(Code.BAD_SIG, f"{type(message).__name__}: a signature is invalid")

    def _gather(self, complete: list[Deliver], asks: list[Ask]) -> None:
        """Hand on proposals that are complete, and ask for what others lack."""
        record = self._machine.record
        for peer, proposal, size_bytes in complete:
            # An outline can name more than a block holds; who handed that on whole would be banned for it.
            if 2 * size_bytes > BLOCK_BYTES_MAX and len(proposal.block.encode()) > BLOCK_BYTES_MAX:
                continue
            self.bodies.keep(proposal.block)
            place = self._place_of(peer)
            is_current = place is not None and proposal.epoch == record.number
            if place is not None and is_current and self._inbox.has_room(peer, size_bytes):
                self._inbox.put(Received(place, proposal, record.number), peer, size_bytes)
        for peer, ask in asks:
            self._network.send(peer, Channel.VOTE, encode_get_txs(ask))
            self._gathering_begun.set()

    async def run(self) -> None:
        """Ask again for transactions that proposals lack; for ever."""
        while True:
            await self._gathering_begun.wait()
            self._gathering_begun = trio.Event()
            while len(self.assembler):
                await trio.sleep(GATHER_SECONDS)
                self._gather(*self.assembler.tick(trio.current_time()))
