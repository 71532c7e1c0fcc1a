"""The light client: trust a genesis document, then check what any node shows, offline.

The checks are those of `chain/proofs.py`, which lies below both agreement and the ledger: a contract checks
the chain of another co-op with them, too.
"""

from protocol.chain.genesis import Genesis
from protocol.chain.proofs import (
    Trust,
    cross_epoch,
    needs_acceptance,
    verify_header,
    verify_receipt,
    verify_state,
)
from protocol.types import Hash32

__all__ = [
    "Trust",
    "cross_epoch",
    "needs_acceptance",
    "trust_genesis",
    "verify_header",
    "verify_receipt",
    "verify_state",
]


def trust_genesis(genesis: Genesis, accepted: tuple[Hash32, ...] = ()) -> Trust:
    """Trust a genesis document: it names the first validators, and its hash is the chain.

    Args:
        accepted: restarts that the owner accepted by hand.
    """
    return Trust(genesis.compute_hash(), genesis.epoch, accepted)
