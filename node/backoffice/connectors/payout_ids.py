"""The ID under which a provider and the connector's own records know a pay-out.

Its number is not enough, because a ledger that is restored from a backup gives the lost numbers out again.
"""

from typing import Final

from protocol import codec, crypto
from protocol.contracts.bank.payout_records import Payout

NEW_CLAIM_BYTES: Final = 12
_FORMER_CLAIM_BYTES: Final = 16
"""A claim of this length shows that release 0.2.0 has sent the pay-out, whichever records are lost since."""
_ID_BYTES: Final = 10


def compute_former_prefix(chain: bytes) -> str:
    """Compute what release 0.2.0 put before the number of a pay-out."""
    return f"{chain[:5].hex()}-P"


def compute_payout_id(chain: bytes, number: int, payout: Payout, claim: bytes) -> str:
    """Compute the ID from what the requesting transaction has fixed. It is the same on every machine."""
    if len(claim) == _FORMER_CLAIM_BYTES:
        return f"{compute_former_prefix(chain)}{number}"
    request = (number, payout.owner, payout.asset, payout.amount, payout.destination, payout.requested)
    return crypto.sha256(codec.encode(("pay-out", chain, *request)))[:_ID_BYTES].hex()
