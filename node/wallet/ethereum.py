"""Addresses and signed messages of Ethereum and of the networks that work like it.

*Source*: EIP-55 (the checksum of an address) and EIP-191 (version 0x45, which wallets call personal_sign).
"""

import re
import unicodedata
from typing import Final

from Crypto.Hash import keccak
from cryptography.hazmat.primitives.asymmetric.ec import SECP256K1, EllipticCurvePublicKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from protocol import crypto
from protocol.types import Hash32

ADDRESS_BYTES: Final = 20
SIGNATURE_BYTES: Final = 65


def keccak256(data: bytes) -> Hash32:
    """Hash with the original Keccak-256, which differs from SHA3-256 in its padding."""
    return Hash32(keccak.new(digest_bits=256, data=data).digest())


def compute_address(public_key: bytes) -> bytes:
    """Compute the address of a secp256k1 key."""
    point = EllipticCurvePublicKey.from_encoded_point(SECP256K1(), public_key)
    return keccak256(point.public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)[1:])[-ADDRESS_BYTES:]


def format_address(address: bytes) -> str:
    """Write an address with its checksum, which lies in the case of its letters."""
    digits = address.hex()
    marks = keccak256(digits.encode()).hex()
    return "0x" + "".join(
        one.upper() if mark >= "8" else one for one, mark in zip(digits, marks, strict=False)
    )


def read_address(text: str) -> bytes | None:
    """Read an address; None if it is none, or if its letters are of mixed case and fail the checksum."""
    found = re.fullmatch("0[xX]([0-9a-fA-F]{40})", unicodedata.normalize("NFKC", text).strip())
    if found is None:
        return None
    digits, address = found[1], bytes.fromhex(found[1])
    return address if digits in (digits.lower(), digits.upper(), format_address(address)[2:]) else None


def recover_signer(message: str, signature: bytes) -> bytes | None:
    """Return the address that signed a message, or None. The last byte may count from 27 or from 0."""
    if len(signature) != SIGNATURE_BYTES:
        return None
    data, last = message.encode(), signature[-1]
    digest = keccak256(b"\x19Ethereum Signed Message:\n%d%b" % (len(data), data))
    key = crypto.recover(digest, signature[:-1], last - 27 if last >= 27 else last)
    return None if key is None else compute_address(key)
