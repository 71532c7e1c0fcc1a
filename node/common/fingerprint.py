"""The founding number: the identity of a chain as people read it to each other on the phone.

Digits, since letters are misheard and unknown in many languages; 132 bits, since the author of a document
could prepare two that share a shorter number. No words: people must not get used to reading out what looks
like a recovery phrase.
"""

import re
import unicodedata
from typing import Final

from protocol.types import Hash32

DIGITS: Final = 40
GROUP_DIGITS: Final = 5


def compute_founding_number(genesis_hash: Hash32) -> str:
    """Compute the founding number of a chain: eight groups of five digits."""
    digits = f"{int.from_bytes(genesis_hash, 'big') % 10**DIGITS:0{DIGITS}d}"
    return " ".join(digits[at : at + GROUP_DIGITS] for at in range(0, DIGITS, GROUP_DIGITS))


def is_same_number(typed: str, number: str) -> bool:
    """Return whether somebody typed a founding number; spaces, hyphens and full-width digits do not count."""
    plain = re.sub(r"[\s.,-]", "", unicodedata.normalize("NFKC", typed))
    return plain == number.replace(" ", "")
