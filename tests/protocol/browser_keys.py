"""Keys that sign as browsers do, for tests without a browser."""

import base64
from hashlib import sha256

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, utils

from protocol.chain.transaction import TxSignature, assemble, compute_tx_id
from protocol.p256 import ORDER, SCHEME_DEVICE, SCHEME_PASSKEY


class BrowserKey:
    def __init__(self, scheme, secret=0xC0FFEE):
        self.scheme = scheme
        self._secret = ec.derive_private_key(secret, ec.SECP256R1())
        point = self._secret.public_key().public_numbers()
        self.public_key = bytes([scheme << 4 | 2 | point.y & 1]) + point.x.to_bytes(32, "big")

    def sign(self, digest, *, flags=0x05, kind="webauthn.get", rest=b'https://pay.example"}'):
        tail = b""
        if self.scheme == SCHEME_PASSKEY:
            data = bytes(32) + bytes([flags]) + bytes(4)
            challenge = base64.urlsafe_b64encode(digest).decode().rstrip("=")
            client = f'{{"type":"{kind}","challenge":"{challenge}","origin":"'.encode() + rest
            digest, tail = sha256(data + sha256(client).digest()).digest(), data + rest
        how = ec.ECDSA(utils.Prehashed(hashes.SHA256()), deterministic_signing=True)
        r, s = utils.decode_dss_signature(self._secret.sign(digest, how))
        return r.to_bytes(32, "big") + min(s, ORDER - s).to_bytes(32, "big") + tail

    def sign_transaction(self, genesis, tx):
        signature = self.sign(compute_tx_id(tx.encode(), genesis.compute_hash()))
        return assemble(
            tx, genesis.compute_hash(), (TxSignature(0, self.public_key, self.scheme, signature),)
        )


DEVICE, PASSKEY = BrowserKey(SCHEME_DEVICE), BrowserKey(SCHEME_PASSKEY)
"""The same point of the curve under both schemes."""
