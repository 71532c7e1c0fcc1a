"""The keys by which the chain knows entries, and the digests by which it knows accounts. Reads no state.

Every program that posts an entry must derive the same key for it, whichever file or service reported it.
"""

from collections.abc import Iterator
from itertools import count

from protocol import codec, crypto
from protocol.codec import Value
from protocol.contracts.bank.references import keep_alphanumeric
from protocol.contracts.bank_links import KEY_BYTES


def digest_number(number: str) -> bytes:
    """Return the digest of one of the co-op's own account numbers, whatever its case and separators."""
    return crypto.sha256(codec.encode(("bank account", keep_alphanumeric(number))))


def key_by_position(day: int, amount: int, n: int) -> bytes:
    """Return the key of a bank's n-th entry of a signed amount on a booking day, counting from 1.

    Banks' own references are missing, repeated or different between formats, so they are not used.
    """
    return _derive("position", day, amount, n)


def key_by_receipt(receipt: str, amount: int) -> bytes:
    """Return the key of an entry that has a receipt. A debit's includes its amount, as a charge may share
    the receipt of its payment.
    """
    return _derive("receipt", receipt.strip().upper().encode(), min(amount, 0))


def key_of_withdrawal(key: bytes) -> bytes:
    """Return the key of the reversal by which officers withdraw an entry."""
    return _derive("withdrawal", key)


def walk_positions(day: int, amount: int) -> Iterator[bytes]:
    """Yield the keys of a bank's equal entries of a day, without end."""
    return (key_by_position(day, amount, n) for n in count(1))


def walk_successors(key: bytes) -> Iterator[bytes]:
    """Yield the key of a receipt, and then those under which it is posted again after each withdrawal."""
    while True:
        yield key
        key = _derive("successor", key)


def _derive(*parts: Value) -> bytes:
    return crypto.sha256(codec.encode(parts))[:KEY_BYTES]
