"""The code of a letter, its key, and the claim: the transaction by which letter and desk let a new key sign.

The key of a letter counts only together with a teller (the role `desk`) (docs/staff/enrol.md).
`node/gateway/web/letter.js` is the twin of the codes.
"""

import secrets
import unicodedata
from typing import Final, NamedTuple

from protocol import crypto
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.letters import letter_policy as letter_policy
from protocol.contracts.letters import list_letter_keys as list_letter_keys
from protocol.contracts.members.records import DESK as DESK
from protocol.contracts.policies import LeafTag
from protocol.crypto import SecretKey
from protocol.types import Address, PublicKey
from protocol.vm.program import acted_by

CLAIM_LANE: Final = 0
"""Ordered, so that a claim can wait for a day, and one alone runs of those for several officers."""

_SIGNS: Final = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"
_CODE_SIGNS: Final = 20


def generate_code() -> str:
    """Draw the 100 bits of a code."""
    return "".join([secrets.choice(_SIGNS) for _ in range(_CODE_SIGNS)])


def format_code(chain: str, code: str) -> str:
    """Write a code as it is printed: with four signs that check it, in groups."""
    check = int.from_bytes(crypto.sha256(f"coopd claim check {chain} {code}".encode())[:3], "big")
    signs = code + "".join([_SIGNS[check >> shift & 31] for shift in (19, 14, 9, 4)])
    return "-".join([signs[at : at + 4] for at in range(0, len(signs), 4)])


def parse_code(chain: str, typed: str) -> str | None:
    """Read a code as people type it; None after a typing error."""
    signs = "".join(filter(str.isalnum, unicodedata.normalize("NFKC", typed).upper()))
    code = signs[:_CODE_SIGNS]
    return code if format_code(chain, code).replace("-", "") == signs else None


def derive_letter_key(chain: str, code: str) -> SecretKey:
    """Derive the key of a code."""
    return SecretKey(crypto.sha256(f"coopd claim key {chain} {code}".encode()))


def compute_check_number(public_key: bytes) -> str:
    """Compute six digits by which two people see that they speak of the same key."""
    return f"{int.from_bytes(crypto.sha256(public_key)[:4], 'big') % 1_000_000:06}"


class Claim(NamedTuple):
    """A new key for an account, in the place of all that it has.

    Args:
        keeps_letter: whether letter and desk can do it again, when the phone is lost.
    """

    account: Address
    letter_key: PublicKey
    new_key: PublicKey
    keeps_letter: bool

    def make_call(self, actor: int) -> Value:
        """Return the one instruction of its transaction."""
        if not self.keeps_letter:
            return acted_by(actor, auth.rotate.instruction(self.account, self.new_key))
        policy = (1, ((LeafTag.KEY, self.new_key, 1), (LeafTag.TREE, *letter_policy(self.letter_key), 1)))
        return acted_by(actor, auth.set_policy.instruction(self.account, policy))


def read_claim(signed: SignedTransaction) -> tuple[Claim, Address] | None:
    """Return the claim in a half-signed transaction, and the officer whose signature it lacks.

    None unless it is exactly a claim: an officer's signature must let nothing else happen.
    """
    tx, (signature, *further) = signed.tx, signed.signatures
    own = signature.actor
    if further or len(tx.actors) != 2 or (tx.payer, tx.lane, tx.memo) != (own, CLAIM_LANE, b""):
        return None
    match tx.program:
        case (_, ((_, _, _, (_, bytes(key))),)):
            keeps_letter = False
        case (_, ((_, _, _, (_, (_, _, (_, (_, _, bytes(key), _), _)))),)):
            keeps_letter = True
        case _:
            return None
    claim = Claim(tx.actors[own], signature.public_key, PublicKey(key), keeps_letter)
    if tx.program != ((), (claim.make_call(own),)) or not crypto.has_scheme(key):
        return None
    return (
        (claim, tx.actors[1 - own])
        if crypto.verify(claim.letter_key, signed.id, signature.signature)
        else None
    )
