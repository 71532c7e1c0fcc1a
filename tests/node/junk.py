"""What a faulty validator sends without end, for the tests of the daemon and for `scripts/bench liar`."""

from collections.abc import Iterator
from itertools import count, repeat

from node.daemon.net.wire import FrameKind, encode_batch, frame
from protocol import codec, crypto
from protocol.chain.transaction import SCHEME_ECDSA, UNORDERED, Transaction, TxSignature, assemble
from protocol.consensus.messages import BftStatus, Phase, encode_message


def make_arrays(kind: FrameKind = FrameKind.CONSENSUS) -> Iterator[bytes]:
    """3.9 MiB of empty arrays behind the head of a proposal, never twice the same.

    One row is encoded and repeated: to encode all would stall the liar for 0.4 s, and a chain waits for
    its proposer, which a benchmark would take for the cost of the junk.
    """
    arrays = codec.encode((0,) * 63)[:-63] + codec.encode(((),) * 65_000) * 63
    return (frame(kind, b"\x94\1\1" + codec.encode(number) + arrays) for number in count())


def make_forgeries() -> Iterator[bytes]:
    """Batches of transactions that carry the signature of something else."""
    key = crypto.SecretKey(b"\1" * 32)
    signature = TxSignature(0, key.public_key, SCHEME_ECDSA, crypto.sign(key, bytes(32)))
    for first in count(0, 100):
        txs = [
            Transaction("x", (bytes(20),), 0, UNORDERED, first + at, 0, 0, 0, ((), ())) for at in range(100)
        ]
        yield encode_batch(assemble(tx, bytes(32), (signature,)).raw for tx in txs)


def make_repeats() -> Iterator[bytes]:
    """A valid status, which asks for the first block."""
    status = BftStatus(0, 1, 0, Phase.PROPOSE, 0, 0, False, None, 0)
    return repeat(frame(FrameKind.CONSENSUS, encode_message(status)))


JUNK = {"arrays": make_arrays, "forgeries": make_forgeries, "repeats": make_repeats}
