"""A transaction with one transfer."""

from node.client.transactions import build_transaction
from protocol.chain.genesis import Genesis
from protocol.chain.transaction import Transaction
from protocol.types import Address
from tests.protocol.calls import assets


def build_transfer(
    genesis: Genesis,
    payer: Address,
    payee: Address,
    asset: int,
    amount: int,
    memo: bytes = b"",
    now: int | None = None,
) -> Transaction:
    """Build the transaction that pays another account."""
    call = assets.transfer(payer, payee, asset, amount, memo or None)
    return build_transaction(genesis, payer, (call,), now=now)
