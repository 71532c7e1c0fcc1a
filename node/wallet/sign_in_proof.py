"""The proof with which a member signs in at a gateway; `node/gateway/sign_in.py` checks it."""

import base64

from protocol import codec, crypto
from protocol.crypto import Domain, SecretKey
from protocol.types import Address, Hash32


def sign_proof(secret: SecretKey, genesis_hash: Hash32, host: str, address: Address, expires: int) -> str:
    """Return the text of a proof, as it stands behind `Member`."""
    content = (genesis_hash, host.lower(), address, crypto.public_key_of(secret), expires)
    signature = crypto.sign(secret, crypto.digest(Domain.SIGN_IN, codec.encode(content)))
    return base64.urlsafe_b64encode(codec.encode((content, signature))).decode().rstrip("=")
