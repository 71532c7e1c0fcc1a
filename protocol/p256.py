"""Signatures of browsers, on the curve P-256: by a device key (WebCrypto), and by a passkey (WebAuthn).

The first byte of a key names its scheme, so no key is taken for one of another kind wherever keys are
compared as bytes. The formats are in docs/developers/transactions.md#signatures.
"""

import base64
from collections.abc import Callable
from functools import lru_cache
from hashlib import sha256
from typing import Final

SCHEME_DEVICE: Final = 1
SCHEME_PASSKEY: Final = 2
SCHEMES: Final = {0x12: SCHEME_DEVICE, 0x13: SCHEME_DEVICE, 0x22: SCHEME_PASSKEY, 0x23: SCHEME_PASSKEY}
"""By the first byte of a key, whose lower half is the parity of y as in SEC 1."""

ORDER: Final = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
_PAIR_END: Final = 64
_AUTHENTICATOR_END: Final = _PAIR_END + 37
PASSKEY_BYTES_MIN: Final = _AUTHENTICATOR_END + 2
PASSKEY_BYTES_MAX: Final = _AUTHENTICATOR_END + 300
"""Of the signature field: r and s, the authenticator's data, and the rest of the client's."""

_PRESENT_AND_VERIFIED: Final = 0x05
_FURTHER_DATA: Final = 0xC0
_BACKUP_ELIGIBLE: Final = 0x08
_BACKED_UP: Final = 0x10
_KEYS_KEPT: Final = 4_096


def verify(public_key: bytes, digest: bytes, signature: bytes) -> bool:
    """Return whether the holder of a browser's key signed a digest; any bytes are allowed."""
    if len(public_key) != 33 or len(digest) != 32 or public_key[0] not in SCHEMES:
        return False
    if SCHEMES[public_key[0]] == SCHEME_DEVICE:
        return len(signature) == _PAIR_END and _verify_pair(public_key, digest, signature)
    if not PASSKEY_BYTES_MIN <= len(signature) <= PASSKEY_BYTES_MAX:
        return False
    authenticator, rest = signature[_PAIR_END:_AUTHENTICATOR_END], signature[_AUTHENTICATOR_END:]
    if authenticator[32] & (_PRESENT_AND_VERIFIED | _FURTHER_DATA) != _PRESENT_AND_VERIFIED:
        return False
    # Written, not parsed: another challenge or type cannot be expressed (WebAuthn 5.8.1.1, 6.3.3).
    challenge = base64.urlsafe_b64encode(digest).rstrip(b"=")
    client = b'{"type":"webauthn.get","challenge":"' + challenge + b'","origin":"' + rest
    return _verify_pair(public_key, sha256(authenticator + sha256(client).digest()).digest(), signature)


def has_sound_context(public_key: bytes, signature: bytes) -> bool:
    """Return False for a passkey assertion made in a cross-origin frame, or whose flags are impossible.

    It is separate from `verify`, because blocks from before version 3 of auth may hold such assertions.
    Signatures of other schemes have no context, and pass.
    """
    if not public_key or SCHEMES.get(public_key[0]) != SCHEME_PASSKEY:
        return True
    if len(signature) < PASSKEY_BYTES_MIN:
        return False
    flags, rest = signature[_PAIR_END + 32], signature[_AUTHENTICATOR_END:]
    if flags & _BACKED_UP and not flags & _BACKUP_ELIGIBLE:
        return False
    # Some browsers omit the member for a top-level page; a quote inside a JSON string is always escaped.
    is_framed = rest.count(b'"crossOrigin"') != rest.count(b'"crossOrigin":false')
    return not is_framed and b'"topOrigin"' not in rest


def read_origin(public_key: bytes, signature: bytes) -> bytes | None:
    """Return the origin of the page that asked for a passkey's signature; None for any other key."""
    if SCHEMES.get(public_key[0]) != SCHEME_PASSKEY:
        return None
    return signature[_AUTHENTICATOR_END:].partition(b'"')[0]


def _verify_pair(public_key: bytes, digest: bytes, signature: bytes) -> bool:
    r, s = int.from_bytes(signature[:32], "big"), int.from_bytes(signature[32:_PAIR_END], "big")
    check = _make_verifier(public_key)
    return check is not None and 0 < r < ORDER and 0 < s <= ORDER // 2 and check(r, s, digest)


@lru_cache(_KEYS_KEPT)
def _make_verifier(public_key: bytes) -> Callable[[int, int, bytes], bool] | None:
    # Loaded on first use: most commands never see a browser's key.
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import ec, utils

    try:
        encoded = bytes([public_key[0] & 0x0F]) + public_key[1:]
        point = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), encoded)
    except ValueError:
        return None
    over_digest = ec.ECDSA(utils.Prehashed(hashes.SHA256()))

    def check(r: int, s: int, digest: bytes) -> bool:
        try:
            point.verify(utils.encode_dss_signature(r, s), digest, over_digest)
        except InvalidSignature:
            return False
        return True

    return check
