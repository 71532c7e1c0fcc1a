"""A transaction with one transfer."""

from typing import Final

from node.cli.payments import build_transaction
from protocol.chain.genesis import Genesis
from protocol.chain.transaction import Transaction
from protocol.codec import Value
from protocol.contracts.assets import contract as assets
from protocol.types import Address

TRANSFER: Final = next(method.id for method in assets.CONTRACT.methods if method.name == "transfer")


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
    call: Value = (assets.CONTRACT.id, TRANSFER, 0, (payer, payee, asset, amount, memo or None))
    return build_transaction(genesis, payer, (call,), now=now)
