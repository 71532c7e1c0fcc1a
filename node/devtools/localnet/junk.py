"""What a faulty validator sends without end, as `byzantine.py` does."""

from collections.abc import Callable, Iterator
from itertools import count, repeat
from typing import Final

from node.daemon.net.wire import FrameKind, encode_batch, frame
from protocol import codec, crypto
from protocol.chain.transaction import SCHEME_ECDSA, UNORDERED, Transaction, TxSignature, assemble
from protocol.consensus.messages import BftStatus, Phase, encode_message
from protocol.types import Address, EpochNumber, Gas, Hash32, Height, Seconds, View


def make_arrays(kind: FrameKind = FrameKind.CONSENSUS) -> Iterator[bytes]:
    """3.9 MiB of empty arrays behind the head of a proposal, never twice the same.

    One row is encoded and repeated: to encode all would stall the liar for 0.4 s, and a chain waits for
    its proposer, which a benchmark would take for the cost of the junk.
    """
    arrays = codec.encode((0,) * 63)[:-63] + codec.encode(((),) * 65_000) * 63
    return (frame(kind, b"\x94\1\1" + codec.encode(number) + arrays) for number in count())


def make_forgeries() -> Iterator[bytes]:
    """Batches of transactions that carry the signature of something else."""
    key, nothing, payer = crypto.SecretKey(b"\1" * 32), Hash32(bytes(32)), Address(bytes(20))
    signature = TxSignature(0, key.public_key, SCHEME_ECDSA, crypto.sign(key, nothing))
    for first in count(0, 100):
        txs = [
            Transaction("x", (payer,), 0, UNORDERED, first + at, Seconds(0), Gas(0), 0, ((), ()))
            for at in range(100)
        ]
        yield encode_batch(assemble(tx, nothing, (signature,)).raw for tx in txs)


def make_repeats() -> Iterator[bytes]:
    """A valid status, which asks for the first block."""
    status = BftStatus(EpochNumber(0), Height(1), View(0), Phase.PROPOSE, 0, 0, False, None, 0)
    return repeat(frame(FrameKind.CONSENSUS, encode_message(status)))


JUNK: Final[dict[str, Callable[[], Iterator[bytes]]]] = {
    "arrays": make_arrays,
    "forgeries": make_forgeries,
    "repeats": make_repeats,
}
