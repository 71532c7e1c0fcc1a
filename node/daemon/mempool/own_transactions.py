"""Sign the transactions that a node sends by itself, from the account of its node key."""

import secrets
from typing import Final

from protocol.admission import ChainRules
from protocol.chain.transaction import (
    UNORDERED,
    SignedTransaction,
    Transaction,
    assemble,
    compute_tx_id,
    make_signature,
)
from protocol.codec import Value
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.params import SEQUENCE_BITS
from protocol.types import Gas, Seconds

EXPIRY_SECONDS: Final = 120
"""Life of such a transaction."""


def sign_as_node(
    rules: ChainRules, node_key: SecretKey, calls: tuple[Value, ...], gas: int, now: int
) -> SignedTransaction:
    """Sign calls at a time, Unix seconds."""
    actors, until = (address_of_key(node_key.public_key),), Seconds(now + EXPIRY_SECONDS)
    sequence = secrets.randbits(SEQUENCE_BITS)  # Two with one nonce cannot stand in one block.
    tx = Transaction(rules.chain_name, actors, 0, UNORDERED, sequence, until, Gas(gas), 0, ((), calls))
    signature = make_signature(node_key, compute_tx_id(tx.encode(), rules.genesis_hash))
    return assemble(tx, rules.genesis_hash, (signature,))
