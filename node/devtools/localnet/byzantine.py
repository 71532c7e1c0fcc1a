"""A validator that breaks the rules on purpose: the real daemon, but for what leaves it.

`misbehaviour.py` lists the kinds. The node reads, executes and commits as any other does, so it can be asked
how the chain looks. Parts of the daemon are replaced in this process only, so the daemon itself has no switch
that makes it dishonest.
"""

from dataclasses import replace
from typing import Final

import trio

from node.common.clock import Clock
from node.common.config import Config
from node.daemon import app
from node.daemon.consensus.driver import Driver
from node.daemon.net.partitions import PartitionableTransport
from node.daemon.net.transport import Channel, PeerId
from node.daemon.net.wire import FrameKind, frame
from node.daemon.sync import snapshot_sync
from node.devtools.localnet.junk import JUNK
from node.devtools.localnet.misbehaviour import check_misbehaviour
from protocol import crypto
from protocol.chain.block import assemble_block
from protocol.chain.certificate import COMMIT_KIND, Certificate, Vote
from protocol.chain.evidence import Evidence, EvidenceKind
from protocol.consensus.inputs import Received
from protocol.consensus.messages import (
    Decided,
    Message,
    Proposal,
    attach_signature,
    compute_sign_digest,
    encode_message,
    statement_of,
)
from protocol.crypto import SecretKey
from protocol.sync.snapshot_messages import GetChunk, GetEpochs, GetOffer, Offer, SnapshotMessage
from protocol.types import BlockId, Hash32, Signature, TimeMs, View

FORGED: Final = Signature(bytes([1]) * 64)


class _Liar(Driver):
    """A driver that signs what it likes, and tells its own machine what that wanted to say."""

    @property
    def _secret(self) -> SecretKey:
        return self._keys.signer(self._machine.record.number)._secret

    def sign(self, message: Message) -> Message:
        digest = compute_sign_digest(message, self._genesis_hash)
        if digest is None:
            return message
        return attach_signature(message, crypto.sign(self._secret, digest))

    async def _say(self, message: Message, receivers: tuple[int, ...] | None) -> None:
        await trio.lowlevel.checkpoint()
        record, me = self._machine.record, self._machine.own_index
        said = self.sign(message)
        others = range(len(record.validators)) if receivers is None else receivers
        for turn, index in enumerate(index for index in others if index != me):
            for data in self.twist(said, turn):
                self._send(record, index, data)
        if me is not None and (receivers is None or me in receivers):
            self.feed(Received(me, said, record.number))

    def twist(self, said: Message, turn: int) -> tuple[bytes, ...]:
        """Return what the next receiver of a message gets."""
        raise NotImplementedError


class _Equivocator(_Liar):
    """Say one thing here and another there."""

    def twist(self, said: Message, turn: int) -> tuple[bytes, ...]:
        """Return one content, the other, or both."""
        match said:
            case Vote():
                other: Message = replace(said, block_id=_other_id(said), valid_view=None)
            case Proposal():
                header = replace(said.block.header, time_ms=TimeMs(said.block.header.time_ms + 1))
                block = said.block
                changed = assemble_block(header, block.transactions, block.evidence, block.last_certificate)
                other = replace(said, block=changed)
            case _:
                return (_frame(said),)
        one, another = _frame(said), _frame(self.sign(other))
        return ((one,), (another,), (one, another))[min(turn, 2)]


class _Forger(_Liar):
    """Say what is not so, to everybody alike."""

    def twist(self, said: Message, turn: int) -> tuple[bytes, ...]:
        """Return a lie, and things that nobody signed."""
        match said:
            case Vote():
                return (_frame(self.sign(replace(said, block_id=_other_id(said), valid_view=None))),)
            case Proposal():
                header = replace(said.block.header, state_root=Hash32(bytes(32)))
                block = said.block
                wrong = assemble_block(header, block.transactions, block.evidence, block.last_certificate)
                forged = Decided(wrong, self._forge(said, wrong.id))
                lie = self.sign(replace(said, block=wrong))
                return (_frame(lie), _frame(forged), self._slander(said))
            case _:
                return (_frame(said),)

    def _forge(self, proposal: Proposal, block_id: BlockId) -> Certificate:
        record = self._machine.record
        kind, quorum = COMMIT_KIND[record.engine], record.quorum
        place = (record.number, kind, proposal.height, proposal.view, block_id)
        return Certificate(*place, (1 << quorum) - 1, (FORGED,) * quorum)

    def _slander(self, proposal: Proposal) -> bytes:
        record = self._machine.record
        accused = next(v for v in record.validators if v.consensus_key != self._secret.public_key)
        statements = [
            replace(statement_of(replace(proposal, valid_view=view)), signature=FORGED)
            for view in (None, View(0))
        ]
        kind, height = EvidenceKind.DUPLICATE_PROPOSAL, proposal.height
        evidence = Evidence(kind, record.number, height, accused.consensus_key, *statements)
        return frame(FrameKind.EVIDENCE, evidence.encode())


class _Mute(PartitionableTransport):
    """Everything comes in, nothing goes out."""

    def send(self, peer: PeerId, channel: Channel, data: bytes) -> bool:
        return True

    def broadcast(self, channel: Channel, data: bytes) -> int:
        return 0


class _Spoiler(snapshot_sync.SnapshotServer):
    """Offer snapshots with a chunk that is almost right."""

    def _find(self, ask: GetOffer | GetEpochs | GetChunk) -> SnapshotMessage:
        answer = super()._find(ask)
        if not isinstance(answer, Offer):
            return answer
        first, *others = answer.manifest.chunks
        wrong = replace(first, digest=Hash32(crypto.sha256(first.digest)))
        return replace(answer, manifest=replace(answer.manifest, chunks=(wrong, *others)))


class _Flooder(app.Daemon):
    """Take part as any node does, and keep the bulk lanes full of junk.

    A benchmark names another key of `JUNK` in the file `junk`, and leaves it empty until the flood is due.
    """

    async def _listen(self) -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(super()._listen)
            await self._flood()

    async def _flood(self) -> None:
        order = trio.Path(self.config.home / "junk")
        while await order.exists() and not await order.read_text():  # noqa: ASYNC110
            await trio.sleep(0.05)
        kind = await order.read_text() if await order.exists() else "forgeries"
        for number, data in enumerate(JUNK[kind]()):
            if len(data) > 1_000 or not number % 100:
                await trio.lowlevel.checkpoint()
            while not self.network.broadcast(Channel.BULK, data):  # noqa: ASYNC110
                await trio.sleep(0.01)


def _other_id(vote: Vote) -> BlockId:
    return BlockId(crypto.sha256(b"nobody made it" + (vote.block_id or b"")))


def _frame(message: Message) -> bytes:
    return frame(FrameKind.CONSENSUS, encode_message(message))


_REPLACEMENTS: Final = {
    "equivocate": (app, "Driver", _Equivocator),
    "lie": (app, "Driver", _Forger),
    "silent": (app, "PartitionableTransport", _Mute),
    "snapshot": (snapshot_sync, "SnapshotServer", _Spoiler),
    "junk": (app, "Daemon", _Flooder),
}


async def run_byzantine(kind: str, config: Config, clock: Clock) -> None:
    """Run a node that misbehaves in this process, as `run_node` runs an honest one.

    Raises:
        OperationError: those of `check_misbehaviour` and of `run_node`.
    """
    check_misbehaviour(config.home, kind)
    module, name, replacement = _REPLACEMENTS[kind]
    vars(module)[name] = replacement
    await app.run_node(config, clock)
