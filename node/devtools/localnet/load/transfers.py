"""Signed transfers between load members, made before the clock starts, as calls ready for a batch."""

import hashlib
from collections.abc import Callable
from typing import Final

from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, load_key
from protocol import codec, crypto
from protocol.chain.genesis import Genesis
from protocol.chain.transaction import SCHEME_ECDSA, UNORDERED, compute_tx_id
from protocol.codec import Value
from protocol.contracts.assets.payments import transfer
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey, public_key_of
from protocol.params import SEQUENCE_BITS, TX_VERSION
from protocol.types import Address, Hash32

EXPIRY_SECONDS: Final = 540
GAS_LIMIT: Final = 12_000
PROGRESS_EVERY: Final = 5_000


def _make_transfer(at: int, payer: Address, addresses: list[Address]) -> Value:
    members = len(addresses)
    payee = addresses[(at + 1 + at // members % max(members - 1, 1)) % members]
    return transfer.instruction(payer, payee, CURRENCY_NUMBER, amount=1 + at % 100, memo=None)


class Transfers:
    """So many signed transfers of load members, round robin.

    Args:
        now: on the clocks of the nodes, Unix seconds: all expire `EXPIRY_SECONDS` later.
        make_call: makes another call than a transfer, from its number, its actor and the addresses of all.
        gas_limit: of each transaction.
        find_key: gives the keys of other members, by their numbers from 0.

    Attributes:
        ids: of the transactions, 0x-hex, in the order of `calls`.
        calls: JSON-RPC calls of `tx_submit`, encoded.
    """

    def __init__(
        self,
        genesis: Genesis,
        now: int,
        members: int,
        count: int,
        seed: bytes,
        note: Callable[[int], None],
        make_call: Callable[[int, Address, list[Address]], Value] = _make_transfer,
        gas_limit: int = GAS_LIMIT,
        find_key: Callable[[int], SecretKey] = load_key,
    ) -> None:
        genesis_hash = genesis.compute_hash()
        secrets = [find_key(number) for number in range(members)]
        keys = [public_key_of(secret) for secret in secrets]
        addresses = [address_of_key(key) for key in keys]
        first = int.from_bytes(hashlib.sha256(seed).digest()[:5], "big") << 8
        until = now + EXPIRY_SECONDS
        self.ids: list[str] = []
        self.calls: list[bytes] = []
        for at in range(count):
            who = at % members
            payer = addresses[who]
            call = make_call(at, payer, addresses)
            body = codec.encode(
                (
                    TX_VERSION,
                    genesis.name,
                    (payer,),
                    0,
                    (UNORDERED, (first + at) % (1 << SEQUENCE_BITS)),
                    until,
                    gas_limit,
                    0,
                    ((), (call,)),
                    b"",
                )
            )
            tx_id = compute_tx_id(body, genesis_hash)
            signature = crypto.sign(secrets[who], Hash32(tx_id))
            raw = codec.encode((body, ((0, keys[who], SCHEME_ECDSA, signature),), ()))
            self.ids.append("0x" + tx_id.hex())
            self.calls.append(
                b'{"jsonrpc":"2.0","method":"tx_submit","params":["0x%s"],"id":%d}' % (raw.hex().encode(), at)
            )
            if at % PROGRESS_EVERY == 0:
                note(at)
