"""Track which validators signed the last blocks, from certificates and from the votes received here.

A certificate holds the votes that were there when the block became final. Under Raft that is often a bare
majority, so an operator may sign everything and stand in no certificate. The leader hears all votes and
so knows more than a follower does.
"""

from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from node.daemon.net.transport import PeerId
from node.store.store import Store
from protocol.chain.block import Header
from protocol.chain.certificate import Certificate
from protocol.chain.validators import EpochRecord
from protocol.types import Height, TimeMs

BLOCKS_KEPT: Final = 64
"""Newest blocks whose signers are remembered."""


@dataclass(frozen=True, slots=True)
class Signed:
    """The operators that proposed and certified a block."""

    height: Height
    time_ms: TimeMs
    transactions: int
    proposer: str
    signers: tuple[str, ...]


class Signatures:
    """Remember who signed.

    Args:
        votes: newest height of which a vote of each peer was heard.
    """

    __slots__ = ("_newest", "_votes", "blocks")

    def __init__(self, store: Store, votes: Mapping[PeerId, Height]) -> None:
        self._votes = votes
        self._newest: dict[PeerId, Height] = {}
        self.blocks: deque[Signed] = deque(maxlen=BLOCKS_KEPT)
        head = store.head().height
        for height in range(max(store.base(), head - BLOCKS_KEPT) + 1, head + 1):
            header, certificate = store.header(height), store.certificate(height)
            if header is not None and certificate is not None:
                self.note(header, certificate, store.epoch_at(height))

    def note(self, header: Header, certificate: Certificate, record: EpochRecord) -> None:
        """Take note of a block that was committed under a record."""
        validators = record.validators
        signers = [validators[index] for index in certificate.signer_indexes() if index < len(validators)]
        proposer = record.index_of(header.proposer)
        for validator in signers:
            self._newest[PeerId(validator.node_key)] = header.height
        self.blocks.append(
            Signed(
                header.height,
                header.time_ms,
                header.tx_count,
                "" if proposer is None else validators[proposer].operator,
                tuple(validator.operator for validator in signers),
            )
        )

    def newest_of(self, node: PeerId) -> Height:
        """Return the newest height that a node is known to have signed; 0 when none is known."""
        return max(self._newest.get(node, Height(0)), self._votes.get(node, Height(0)))
