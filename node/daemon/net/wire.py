"""The wire format of frames between nodes: one byte of kind, then the payload.

The kind says who reads the rest: the driver (consensus), the intake (transactions) or the sync. Decoding
returns a value or raises `Rejected`.

A proposal travels as an *outline*: whole but for its transactions, which are named by the digests under the
`tx_root` of the header. Those digests cover the signatures, so a copy that is signed differently is another
one, and a list of them that is not the header's is refused before anything is fetched.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import Final

from protocol import codec, crypto
from protocol.chain.block import decode_bare, read_raw_tx
from protocol.chain.certificate import UNSIGNED
from protocol.codec import Reader, Value
from protocol.consensus.messages import MESSAGE_BYTES_MAX, Proposal, decode_message, encode_message
from protocol.crypto import Domain
from protocol.errors import Code, Rejected
from protocol.merkle.proof import list_root_of
from protocol.params import BLOCK_BYTES_MAX, BLOCK_TXS_MAX, INT64_MAX
from protocol.types import BlockId, EpochNumber, Hash32, Height, Signature, TxId

BATCH_BYTES_MAX: Final = 512 * 1024
"""One batch of transactions on the wire; docs/internals/network-and-storage.md#links."""
BATCH_FLUSH_BYTES: Final = 64 * 1024
BATCH_TXS_MAX: Final = 4_096

DIGEST_BYTES: Final = 32
OPEN_MAX: Final = 8
"""Transactions that one validator attests at once. All that can become due fits the smallest block."""

STARVE_BYTES_MAX: Final = OPEN_MAX * (DIGEST_BYTES + 2) + 128
FAULTED_VERSION: Final = 3
FAULTED_IDS_MAX: Final = 64
FAULTED_BYTES_MAX: Final = FAULTED_IDS_MAX * (DIGEST_BYTES + 2) + 16
QUIET_VERSION: Final = 5
"""From this version of the messages on, a node announces its height and knows resting heartbeats."""
CLOCK_VERSION: Final = 5
CLOCK_BYTES_MAX: Final = 64
CLOCK_MS_MAX: Final = 1 << 47
"""In the year 6429, so that every time that a peer can report has a date."""
OUTLINE_BYTES_MAX: Final = MESSAGE_BYTES_MAX
BITMAP_BYTES_MAX: Final = BLOCK_TXS_MAX // 8
GET_TXS_BYTES_MAX: Final = BITMAP_BYTES_MAX + 64
"""One bit for each transaction that a block may have."""


class FrameKind(IntEnum):
    """First byte of a frame."""

    CONSENSUS = 1
    TRANSACTIONS = 2
    SYNC = 3
    OUTLINE = 4
    GET_TXS = 5
    TXS = 6
    STARVE = 7
    EVIDENCE = 8
    SNAPSHOT = 9
    JOURNAL = 10
    """From version 2 of the messages on."""
    FAULTED = 11
    """From version 3 of the messages on."""
    DIRECTORY = 12
    """From version 4 of the messages on."""
    BALLOTS = 13
    """From version 5 of the messages on."""
    CLOCK = 14
    """From version 5 of the messages on."""


UNKNOWN_KIND: Final = 0


def kind_of(data: bytes) -> int:
    """Return the kind of a frame; `UNKNOWN_KIND` when this program does not know it."""
    return data[0] if data and data[0] in _KINDS else UNKNOWN_KIND


def frame(kind: FrameKind, payload: bytes) -> bytes:
    """Put the kind before a payload."""
    return bytes((kind,)) + payload


def split(data: bytes) -> tuple[FrameKind, bytes]:
    """Take kind and payload apart.

    Raises:
        Rejected: `MALFORMED`.
    """
    if not data or data[0] not in _KINDS:
        raise Rejected(Code.MALFORMED, "frame of unknown kind")
    return FrameKind(data[0]), data[1:]


def encode_batch(raws: Iterable[bytes]) -> bytes:
    """Encode signed transactions for the wire."""
    return frame(FrameKind.TRANSACTIONS, codec.encode(tuple(raws)))


def decode_batch(payload: bytes) -> tuple[bytes, ...]:
    """Decode the signed transactions of a batch; each is still undecoded bytes.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    fields = Reader((codec.decode(payload, BATCH_BYTES_MAX, 1 + BATCH_TXS_MAX),), "batch", 1)
    return fields.records(BATCH_TXS_MAX, read_raw_tx)


@dataclass(frozen=True, slots=True)
class CompactBlock:
    """A proposal whose block lacks its transactions, and the hashes of these in their order."""

    proposal: Proposal
    leaves: tuple[Hash32, ...]


@dataclass(frozen=True, slots=True)
class GetTxs:
    """Ask for transactions of a proposed block.

    Args:
        wanted: bit i for the transaction at place i.
    """

    block_id: BlockId
    wanted: int


@dataclass(frozen=True, slots=True)
class Txs:
    """Answer `GetTxs` with the signed transactions that were wanted, in their order."""

    block_id: BlockId
    raws: tuple[bytes, ...]


def encode_outline(proposal: Proposal, leaves: Sequence[bytes]) -> bytes:
    """Encode a proposal as an outline, with the digests of its transactions."""
    bare = replace(proposal, block=replace(proposal.block, transactions=()))
    return frame(FrameKind.OUTLINE, codec.encode((encode_message(bare), b"".join(leaves))))


def decode_outline(payload: bytes) -> CompactBlock:
    """Decode an outline and check that its digests are those of the header.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`, `INVALID_BLOCK`.
    """
    fields = Reader(codec.decode(payload, OUTLINE_BYTES_MAX, 3), "outline", 2)
    proposal = decode_message(fields.data_up_to(MESSAGE_BYTES_MAX), decode_bare)
    joined = fields.data_up_to(BLOCK_TXS_MAX * DIGEST_BYTES)
    if not isinstance(proposal, Proposal):
        raise Rejected(Code.MALFORMED, "outline: not of a proposal")
    header = proposal.block.header
    leaves = tuple([Hash32(joined[at : at + DIGEST_BYTES]) for at in range(0, len(joined), DIGEST_BYTES)])
    if len(joined) != header.tx_count * DIGEST_BYTES or list_root_of(leaves) != header.tx_root:
        raise Rejected(Code.INVALID_BLOCK, "outline: transactions are not those of the header")
    return CompactBlock(proposal, leaves)


def encode_get_txs(ask: GetTxs) -> bytes:
    """Encode a question for transactions."""
    wanted = ask.wanted.to_bytes(-(-ask.wanted.bit_length() // 8), "little")
    return frame(FrameKind.GET_TXS, codec.encode((ask.block_id, wanted)))


def decode_get_txs(payload: bytes) -> GetTxs:
    """Decode a question for transactions.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    fields = Reader(codec.decode(payload, GET_TXS_BYTES_MAX), "question for transactions", 2)
    block_id, wanted = BlockId(fields.data(DIGEST_BYTES)), fields.data_up_to(BITMAP_BYTES_MAX)
    if not wanted or not wanted[-1]:
        raise Rejected(Code.NOT_CANONICAL, "question for transactions: its bitmap ends in zeros")
    return GetTxs(block_id, int.from_bytes(wanted, "little"))


def encode_txs(answer: Txs) -> bytes:
    """Encode transactions that were asked for."""
    return frame(FrameKind.TXS, codec.encode((answer.block_id, answer.raws)))


def decode_txs(payload: bytes) -> Txs:
    """Decode transactions that were asked for; each is still undecoded bytes.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    fields = Reader(codec.decode(payload, BLOCK_BYTES_MAX, 3 + BLOCK_TXS_MAX), "transactions", 2)
    return Txs(BlockId(fields.data(DIGEST_BYTES)), fields.records(BLOCK_TXS_MAX, read_raw_tx))


@dataclass(frozen=True, slots=True)
class Starve:
    """A validator says in public that transactions starve (`starvation.py`).

    Args:
        height: the undecided one, where it says so.
        ids: all that starve now; an empty list takes back what it said before.
    """

    epoch: EpochNumber
    height: Height
    ids: tuple[TxId, ...]
    signature: Signature = UNSIGNED

    def compute_digest(self, genesis_hash: Hash32) -> Hash32:
        """Compute what its author signs."""
        return crypto.digest(Domain.STARVE, genesis_hash, codec.encode((self.epoch, self.height, self.ids)))


def encode_starve(starve: Starve) -> bytes:
    """Encode an attestation."""
    fields = (starve.epoch, starve.height, starve.ids, starve.signature)
    return frame(FrameKind.STARVE, codec.encode(fields))


def decode_starve(payload: bytes) -> Starve:
    """Decode an attestation; its signature is not verified.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    fields = Reader(codec.decode(payload, STARVE_BYTES_MAX), "attestation", 4)
    return Starve(
        EpochNumber(fields.uint(32)),
        Height(fields.integer(1, INT64_MAX)),
        fields.records(OPEN_MAX, _read_id),
        Signature(fields.data(64)),
    )


@dataclass(frozen=True, slots=True)
class FaultedIds:
    """A node says that transactions fault (`fault_screen.py`). Nobody believes it, so it is not signed.

    Args:
        height: of its head.
    """

    height: Height
    ids: tuple[TxId, ...]


def encode_faulted(notice: FaultedIds) -> bytes:
    """Encode a notice of faulting transactions."""
    return frame(FrameKind.FAULTED, codec.encode((notice.height, notice.ids)))


def decode_faulted(payload: bytes) -> FaultedIds:
    """Decode a notice of faulting transactions.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    fields = Reader(codec.decode(payload, FAULTED_BYTES_MAX), "faulting transactions", 2)
    return FaultedIds(Height(fields.integer(0, INT64_MAX)), fields.records(FAULTED_IDS_MAX, _read_id))


@dataclass(frozen=True, slots=True)
class ClockReport:
    """A node tells a peer what its wall clock shows.

    Args:
        is_trusted: a time service or the operator vouches for that clock.
        question: the sender's monotonic time, if it asks for a report in return.
        echo: the question that this report answers, if any.
    """

    wall_ms: int
    is_trusted: bool
    question: int | None
    echo: int | None


def encode_clock(report: ClockReport) -> bytes:
    """Encode the report of a clock."""
    times = [-1 if one is None else one for one in (report.question, report.echo)]
    return frame(FrameKind.CLOCK, codec.encode((report.wall_ms, int(report.is_trusted), *times)))


def decode_clock(payload: bytes) -> ClockReport:
    """Decode the report of a clock.

    Raises:
        Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
    """
    fields = Reader(codec.decode(payload, CLOCK_BYTES_MAX), "clock", 4)
    wall_ms, is_trusted = fields.integer(0, CLOCK_MS_MAX), bool(fields.integer(0, 1))
    question, echo = fields.integer(-1, CLOCK_MS_MAX), fields.integer(-1, CLOCK_MS_MAX)
    return ClockReport(wall_ms, is_trusted, None if question < 0 else question, None if echo < 0 else echo)


def _read_id(value: Value) -> TxId:
    return TxId(Reader((value,), "id", 1).data(DIGEST_BYTES))


_KINDS: Final = frozenset(int(kind) for kind in FrameKind)
