"""The secrets of secret ballots: a voter's token with its blinding, and a clerk's key."""

import secrets
from collections.abc import Sequence
from typing import Self

import msgspec
from cryptography.hazmat.primitives.asymmetric import rsa

from protocol.contracts.voting.secret_records import KEY_BYTES, SecretBallot, encode_ballot
from protocol.elections import blind_rsa
from protocol.types import Hash32


class BlindedBallot(msgspec.Struct, frozen=True):
    """What a voter keeps from asking on. Who reads it knows the vote.

    Args:
        factors: of the blinding, one for each clerk.
    """

    proposal: int
    member: int
    token: bytes
    marks: tuple[int, ...]
    factors: tuple[bytes, ...]

    @classmethod
    def draw(cls, proposal: int, member: int, marks: tuple[int, ...], moduli: Sequence[int]) -> Self:
        """Draw a token, and a factor for the key of each clerk."""
        factors = [(1 + secrets.randbelow(modulus - 1)).to_bytes(KEY_BYTES) for modulus in moduli]
        return cls(proposal, member, secrets.token_bytes(32), marks, tuple(factors))

    def blind(self, genesis_hash: Hash32, moduli: Sequence[int]) -> tuple[bytes, ...]:
        """Return what each clerk shall sign.

        Raises:
            ValueError: a modulus is no honest one.
        """
        message = encode_ballot(genesis_hash, self.proposal, self.token, self.marks)
        return tuple(
            blind_rsa.blind(
                modulus, message, secrets.token_bytes(blind_rsa.SALT_BYTES), int.from_bytes(factor)
            )
            for modulus, factor in zip(moduli, self.factors, strict=True)
        )

    def unblind(
        self, genesis_hash: Hash32, moduli: Sequence[int], signed: Sequence[bytes]
    ) -> SecretBallot | None:
        """Return the ballot to hand in; None when the clerks have signed something else."""
        message, signatures = encode_ballot(genesis_hash, self.proposal, self.token, self.marks), []
        try:
            for modulus, factor, number in zip(moduli, self.factors, signed, strict=True):
                signatures.append(blind_rsa.unblind(modulus, number, int.from_bytes(factor)))
                if not blind_rsa.verify(modulus, message, signatures[-1]):
                    return None
        except ValueError:
            return None
        return SecretBallot(self.token, self.marks, tuple(signatures))


class ClerkKey(msgspec.Struct, frozen=True):
    """The two primes of a key that a clerk has made for one vote."""

    p: bytes
    q: bytes

    @classmethod
    def draw(cls) -> Self:
        """Make a key."""
        numbers = rsa.generate_private_key(blind_rsa.EXPONENT, 8 * KEY_BYTES).private_numbers()
        return cls(numbers.p.to_bytes(KEY_BYTES), numbers.q.to_bytes(KEY_BYTES))

    @property
    def modulus(self) -> int:
        """Return the public key."""
        return int.from_bytes(self.p) * int.from_bytes(self.q)

    def sign(self, blinded: bytes) -> bytes:
        """Sign a blinded token."""
        return blind_rsa.sign_blinded(int.from_bytes(self.p), int.from_bytes(self.q), blinded)
