"""Signers: anything that has a public key and signs a digest, such as a key file or a hardware module."""

import base64
import time
from collections.abc import Callable
from typing import Final, Protocol

from node.wallet.keyring import Keyring
from protocol import codec, crypto
from protocol.crypto import Domain, SecretKey
from protocol.types import Address, Hash32

SIGNED_IN_SECONDS: Final = 3_600
"""How long the proof is valid with which a client signs in at a gateway."""


class Signer(Protocol):
    """A key that signs. A `protocol.crypto.SecretKey` is accepted wherever a signer is."""

    @property
    def public_key(self) -> bytes:
        """Return the compressed secp256k1 public key, 33 bytes."""

    def sign(self, digest: bytes, /) -> bytes:
        """Return the ECDSA signature of a 32-byte digest: r and s, 64 bytes, with s in the lower half."""


class KeySigner:
    """Signs with a secret key that is in memory."""

    def __init__(self, secret: SecretKey) -> None:
        self.public_key = secret.public_key
        self._secret = secret

    def sign(self, digest: bytes, /) -> bytes:
        """Sign a digest."""
        return crypto.sign(self._secret, Hash32(digest))


class KeyringSigner:
    """Signs with a key of a keyring, which is opened when the first signature is needed.

    Args:
        open_key: Returns the key of a name. It may ask for a passphrase.
    """

    def __init__(self, keyring: Keyring, name: str, open_key: Callable[[str], SecretKey]) -> None:
        self.name = name
        self.public_key = keyring.entry(name).public_key
        self._open_key = open_key
        self._secret: SecretKey | None = None

    def open(self) -> SecretKey:
        """Open the key, unless it is open already."""
        self._secret = self._secret or self._open_key(self.name)
        return self._secret

    def sign(self, digest: bytes, /) -> bytes:
        """Sign a digest."""
        return crypto.sign(self.open(), Hash32(digest))


def as_signer(key: Signer | SecretKey) -> Signer:
    """Return a signer as it is, and a secret key as a signer."""
    return KeySigner(key) if isinstance(key, SecretKey) else key


def sign_proof(
    key: Signer | SecretKey, genesis_hash: Hash32, host: str, address: Address, expires: int | None = None
) -> str:
    """Return the proof with which a key signs in at a gateway; `node/gateway/sign_in.py` checks it.

    Args:
        expires: Unix seconds. Default: `SIGNED_IN_SECONDS` from now.
    """
    signer = as_signer(key)
    expires = int(time.time()) + SIGNED_IN_SECONDS if expires is None else expires
    content = (genesis_hash, host.lower(), address, signer.public_key, expires)
    signature = signer.sign(crypto.digest(Domain.SIGN_IN, codec.encode(content)))
    return base64.urlsafe_b64encode(codec.encode((content, signature))).decode().rstrip("=")
