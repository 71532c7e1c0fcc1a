"""How a member proves that an address from which tokens arrive is theirs.

The owner of the address signs a sentence that names the co-op and the member. The ledger keeps only a digest
of the address and that signature under a mask, since a signature would reveal its address. Whoever sees a
transfer knows the address, and so can find the claims to it, take off the mask and check them.

*Source*: docs/operators/token-deposits.md.
"""

import hashlib
from typing import NamedTuple

from node.wallet.ethereum import format_address, recover_signer
from protocol import crypto
from protocol.contracts.bank.tokens import SENDER_BYTES
from protocol.crypto import Domain


def digest_sender(chain: bytes, address: bytes) -> bytes:
    """Compute the digest by which the ledger of a co-op knows an address."""
    return crypto.digest(Domain.TOKEN_SENDER, chain, address)[:SENDER_BYTES]


class SenderClaim(NamedTuple):
    """The claim that an address pays for a member of the co-op whose genesis hash is `chain`."""

    chain: bytes
    member: int
    address: bytes

    @property
    def message(self) -> str:
        """Return what the owner of the address signs. It is the same in every language."""
        return (
            f"Credit deposits from {format_address(self.address)} to member {self.member} "
            f"of the co-operative 0x{self.chain.hex()}"
        )

    def make_proof(self, signature: bytes) -> bytes | None:
        """Return what the ledger keeps of a signature; None if the address has not signed this claim."""
        return self._mask(signature) if recover_signer(self.message, signature) == self.address else None

    def is_proven(self, proof: bytes) -> bool:
        """Return whether what the ledger keeps is the address's signature of this claim."""
        return recover_signer(self.message, self._mask(proof)) == self.address

    def _mask(self, data: bytes) -> bytes:
        seed = crypto.digest(Domain.TOKEN_PROOF, self.chain, self.member.to_bytes(4, "big"), self.address)
        mask = hashlib.shake_256(seed).digest(len(data))
        return bytes(one ^ other for one, other in zip(data, mask, strict=True))
