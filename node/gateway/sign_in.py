"""Sign-in: a short record, signed with a key of the account, that authenticates a member.

proof = [[genesis hash, host name, address, public key, expiry in seconds], signature]

It is bound to one chain, one gateway and a time, so that a gateway that was shown it cannot use it
at another; no gateway keeps a session.
Its digest has a domain of its own: it is never a transaction or a vote. It travels as
`Authorization: Member <base64url>`. What a member may read with it is in `permissions/`.

At the counter, a proof by a member's activation letter is followed by a dot and the proof of a teller. The
two together read what the member reads, so that the teller can fill in the member's forms.

*Source*: docs/internals/ledger.md#privacy.
"""

import base64
import binascii
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final

from node.common.rpc_errors import RpcFailure
from node.wallet.activation import DESK, letter_policy, list_letter_keys
from protocol import codec, crypto
from protocol.codec import Reader as Fields
from protocol.contracts.auth import find_policy, has_role
from protocol.contracts.controls.barred_letters import find_letter_stop, is_reported_dead
from protocol.contracts.controls.officers import Officers
from protocol.contracts.policies import address_of_key, compute_address, list_keys
from protocol.crypto import Domain
from protocol.errors import Rejected
from protocol.types import Address, Hash32, PublicKey
from protocol.vm.view import View

SCHEME: Final = "member"
SIGN_IN_SECONDS_MAX: Final = 12 * 3_600
"""How far ahead the expiry of a proof may lie."""
COUNTER_SECONDS_MAX: Final = 3_600
HOST_BYTES_MAX: Final = 253
PROOF_BYTES_MAX: Final = 1_024
_PROOFS_KEPT: Final = 4_096
_SECONDS_BITS: Final = 48


@dataclass(frozen=True, slots=True)
class Proof:
    """What a member signed.

    Args:
        host: name of the gateway, in lower case, without port.
        expires: seconds since 1970.
        teller: beside whom an activation letter has signed.
    """

    genesis_hash: Hash32
    host: str
    address: Address
    public_key: PublicKey
    expires: int
    teller: "Proof | None" = None


@lru_cache(_PROOFS_KEPT)
def parse_proof(text: str) -> Proof:
    """Read a proof and check its signature.

    Raises:
        RpcFailure: signin.malformed, signin.signature.
    """
    own, dot, of_teller = text.partition(".")
    return replace(_parse_one(own), teller=_parse_one(of_teller)) if dot else _parse_one(own)


def _parse_one(text: str) -> Proof:
    try:
        raw = base64.b64decode(text + "=" * (-len(text) % 4), altchars=b"-_", validate=True)
        outer = Fields(codec.decode(raw, PROOF_BYTES_MAX), "sign-in", 2)
        content, signature = outer.any(), outer.data_up_to(PROOF_BYTES_MAX)
        inner = Fields(content, "sign-in", 5)
        proof = Proof(
            Hash32(inner.data(32)),
            inner.text(HOST_BYTES_MAX),
            Address(inner.data(20)),
            PublicKey(inner.data(33)),
            inner.uint(_SECONDS_BITS),
        )
    except (binascii.Error, ValueError, Rejected):
        raise RpcFailure("signin.malformed") from None
    if not crypto.verify_request(
        proof.public_key, crypto.digest(Domain.SIGN_IN, codec.encode(content)), signature
    ):
        raise RpcFailure("signin.signature")
    return proof


def check_place(proof: Proof, genesis_hash: Hash32, host: str) -> None:
    """Refuse a proof that was made for another chain or another gateway.

    Raises:
        RpcFailure: signin.other_chain, signin.other_host.
    """
    if proof.teller is not None:
        check_place(proof.teller, genesis_hash, host)
    if proof.genesis_hash != genesis_hash:
        raise RpcFailure("signin.other_chain")
    if proof.host != host:
        raise RpcFailure("signin.other_host", signed=proof.host[:64], host=host[:64])


def check_now(proof: Proof, view: View, now: int) -> None:
    """Refuse a proof whose time is over, or whose key is none of the account's in this state.

    Args:
        now: seconds since 1970.

    Raises:
        RpcFailure: signin.expired, signin.too_long, signin.wrong_key.
    """
    if now >= proof.expires:
        raise RpcFailure("signin.expired", expires=proof.expires, now=now)
    limit = SIGN_IN_SECONDS_MAX if proof.teller is None else COUNTER_SECONDS_MAX
    if proof.expires - now > limit:
        raise RpcFailure("signin.too_long", limit=limit, asked=proof.expires - now)
    key, policy = proof.public_key, find_policy(view, proof.address)
    if proof.teller is not None:
        check_now(proof.teller, view, now)
        is_own = has_role(view, proof.teller.address, DESK) and _may_be_served(view, proof.address, key)
    elif policy is None:
        is_own = address_of_key(key) == proof.address
    else:
        # A stolen letter reads nothing.
        is_own = key in list_keys(policy) and key not in list_letter_keys(policy)
    if not is_own:
        raise RpcFailure("signin.wrong_key")


def is_letter_of(view: View, account: Address, key: PublicKey) -> bool:
    """Return whether a key is that of an account's activation letter."""
    policy = find_policy(view, account)
    return key in list_letter_keys(policy) if policy else compute_address(letter_policy(key)) == account


def _may_be_served(view: View, account: Address, key: PublicKey) -> bool:
    """Return whether a letter opens its member's records. An officer's would open those of others too."""
    is_barred = find_letter_stop(view, account) is not None or is_reported_dead(view, account)
    return is_letter_of(view, account, key) and not is_barred and not Officers(view).is_officer(account)
