"""Bytes that one view key opens: the words of a finding, the reports for a regulator.

envelope = ephemeral public key (33) | AES-GCM of the content, under what ECDH gives with the view key
"""

import secrets
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from protocol import crypto
from protocol.crypto import PUBLIC_KEY_BYTES, Domain, SecretKey
from protocol.errors import Rejected
from protocol.types import PublicKey

OVERHEAD_BYTES: Final = PUBLIC_KEY_BYTES + 16
_NONCE: Final = bytes(12)
"""Each key seals one envelope."""


def seal_envelope(content: bytes, view_key: PublicKey) -> bytes:
    """Seal bytes for the holder of a view key."""
    ephemeral = SecretKey(secrets.token_bytes(32))
    head = ephemeral.public_key
    return head + _make_cipher(ephemeral, view_key).encrypt(_NONCE, content, head)


def open_envelope(envelope: bytes, view_secret: SecretKey) -> bytes | None:
    """Open an envelope; None when it was changed, or is for another key."""
    head = PublicKey(envelope[:PUBLIC_KEY_BYTES])
    try:
        return _make_cipher(view_secret, head).decrypt(_NONCE, envelope[PUBLIC_KEY_BYTES:], head)
    except (InvalidTag, Rejected, ValueError):
        return None


def _make_cipher(secret: SecretKey, public_key: PublicKey) -> AESGCM:
    return AESGCM(crypto.digest(Domain.ENVELOPE, crypto.exchange(secret, public_key)))
