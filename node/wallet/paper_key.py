"""Seal a file under a key that a person copies to paper: 100 random bits, written like a letter's code.

    sealed = nonce (12) | AES-256-GCM ciphertext | tag (16),  under sha256 of the 24 signs without hyphens

A drawn key needs no stretching, and a browser or any library of cryptography can do this much.
"""

import secrets
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from node.wallet.activation import format_code, generate_code, parse_code
from protocol import crypto

NONCE_BYTES: Final = 12
_PURPOSE: Final = "paper key"
"""Stands for the name of a chain in the check signs; no chain has such a name."""


def generate_paper_key() -> str:
    """Draw a key, as it is written down."""
    return format_code(_PURPOSE, generate_code())


def parse_paper_key(typed: str) -> str | None:
    """Return a typed key as it was written down; None after a typing error."""
    code = parse_code(_PURPOSE, typed)
    return None if code is None else format_code(_PURPOSE, code)


def seal(key: str, data: bytes) -> bytes:
    """Encrypt and authenticate data."""
    nonce = secrets.token_bytes(NONCE_BYTES)
    return nonce + _cipher(key).encrypt(nonce, data, None)


def unseal(key: str, sealed: bytes) -> bytes | None:
    """Return what was sealed; None if the key is another one or a byte was changed."""
    try:
        return _cipher(key).decrypt(sealed[:NONCE_BYTES], sealed[NONCE_BYTES:], None)
    except (InvalidTag, ValueError):
        return None


def _cipher(key: str) -> AESGCM:
    return AESGCM(crypto.sha256(key.replace("-", "").encode()))
