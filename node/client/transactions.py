"""Build, sign and send a transaction; find the currency of a typed amount.

A payment uses the unordered lane: a random number instead of a counter, remembered by the chain until the
expiry, so that two programs of one member never wait for each other, and sending twice pays once.
"""

import secrets
import time
from collections.abc import Collection
from typing import Any, Final

import msgspec

from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NONE
from node.common.parsing import fits_currency, normalise, parse_amount
from protocol.addresses import format_tx_id
from protocol.chain.genesis import Genesis
from protocol.chain.transaction import (
    UNORDERED,
    SignedTransaction,
    Transaction,
    assemble,
    compute_tx_id,
    make_signature,
)
from protocol.codec import Value
from protocol.crypto import SecretKey
from protocol.params import HEARTBEAT_BLOCK_SECONDS, SEQUENCE_BITS
from protocol.types import Address, Gas, Seconds

EXPIRY_SECONDS: Final = 120
GAS_LIMIT: Final = 20_000
"""Above what a transfer takes, about 7,000."""
WAIT_MS: Final = 15_000


class Asset(msgspec.Struct, frozen=True):
    """What is paid: number, symbol, decimals."""

    number: int
    symbol: str
    decimals: int


def find_asset(client: RpcClient, symbol: str | None, amount: str = "") -> Asset:
    """Return the asset with a symbol; without one, the first that a typed amount can be of.

    Raises:
        Failure: there is none.
    """
    rows = client.call("assets_assets", after=0)["value"]
    assets = [Asset(int(row["asset"]), str(row["symbol"]), int(row["decimals"])) for row in rows]
    return choose_asset(assets, symbol, amount)


def choose_asset(assets: Collection[Asset], symbol: str | None, amount: str = "") -> Asset:
    """As `find_asset`, among assets that are known already."""
    for asset in sorted(assets, key=lambda asset: not fits_currency(amount, asset.symbol)):
        if not symbol or asset.symbol == normalise(symbol).upper():
            return asset
    names = ", ".join(asset.symbol for asset in assets) or NONE
    raise Failure(
        _("There is no currency{named} here.", named=f" {symbol}" if symbol else ""),
        _("this chain has: {names}.", names=names),
        _("use one of them"),
        "E1233 ledger.asset",
    )


def parse_typed_amount(client: RpcClient, text: str, symbol: str | None) -> tuple[int, Asset]:
    """Read an amount in display units, with or without its currency.

    Raises:
        BadInput: not an amount.
        Failure: no asset has the symbol.
    """
    asset = find_asset(client, symbol, text)
    return parse_amount(text, asset.decimals, asset.symbol), asset


def read_time(client: RpcClient, genesis: Genesis) -> int:
    """Return what time it is on the chain, Unix seconds.

    That of this machine, which no node can change; but on a chain of development, whose clocks can be moved
    ahead, that of the newest block.
    """
    now = int(time.time())
    if not genesis.is_dev:
        return now
    return max(now, int(client.call("chain_getHeader", block="latest")["time"]) // 1_000)


def read_clock(client: RpcClient, genesis: Genesis) -> int:
    """Return the time, Unix seconds, from which a transaction's life counts.

    On a chain of development it is the clock of the node: after a stop the newest block is of any age.
    """
    if genesis.is_dev and (clock_ms := client.call("node_getStatus").get("clock")):
        return max(int(clock_ms) // 1_000, read_time(client, genesis))
    # An older node tells no clock, and its newest block may be as old as the chain idles.
    now = read_time(client, genesis)
    is_moved = now > time.time() + EXPIRY_SECONDS
    return now + HEARTBEAT_BLOCK_SECONDS if is_moved else now


def build_transaction(
    genesis: Genesis,
    actor: Address,
    instructions: tuple[Value, ...],
    gas_limit: int = GAS_LIMIT,
    now: int | None = None,
) -> Transaction:
    """Build an unordered transaction of one actor that expires soon.

    Args:
        now: as `read_clock` says; the time of this machine without it.
    """
    return Transaction(
        genesis.name,
        (actor,),
        0,
        UNORDERED,
        secrets.randbits(SEQUENCE_BITS),
        Seconds((int(time.time()) if now is None else now) + EXPIRY_SECONDS),
        Gas(gas_limit),
        0,
        ((), instructions),
    )


def sign_transaction(genesis: Genesis, tx: Transaction, secret: SecretKey) -> SignedTransaction:
    """Sign with the key of its only actor."""
    assert len(tx.actors) == 1, "one key signs for one actor"
    genesis_hash = genesis.compute_hash()
    digest = compute_tx_id(tx.encode(), genesis_hash)
    signature = make_signature(secret, digest)
    return assemble(tx, genesis_hash, (signature,))


def send(client: RpcClient, signed: SignedTransaction, wait_ms: int = WAIT_MS) -> dict[str, Any]:
    """Submit and wait; returns the receipt.

    Raises:
        Failure: refused, or the outcome is unknown.
    """
    receipt: dict[str, Any] = client.call("tx_submitAndWait", tx="0x" + signed.raw.hex(), timeoutMs=wait_ms)
    return receipt


def fetch_or_send(client: RpcClient, signed: SignedTransaction, wait_ms: int = WAIT_MS) -> dict[str, Any]:
    """Return the receipt of a transaction that was sent before. Another signer's copy may have been executed.

    Raises:
        Failure: as `send`.
    """
    try:
        return dict(client.call("tx_getReceipt", id=format_tx_id(signed.id))["receipt"])
    except Failure as failure:
        if failure.exit_code is Exit.UNREACHABLE:
            raise
    return send(client, signed, wait_ms)
