"""One secret key under a passphrase: Web3 Secret Storage, version 3.

Bytes in, bytes out; where the document lies is `keyring.py`. Wallets that read this format can import our
keys, and the other way round. `address` is that of the key on Ethereum: geth passes over a file without it.
It tells nothing new, since the chain shows the public key.

Source: Ethereum wiki, Web3 Secret Storage Definition; RFC 7914 (scrypt); FIPS 197 (AES).
Only AES-128-CTR, a 32-byte derived key and a 32-byte secret are read, and the cost has an upper
bound.

The primitives are PyCryptodome's: OpenSSL lacks Keccak-256 in the versions in use, and refuses scrypt with
r = 1, which an official vector needs.
"""

import hashlib
import hmac
import secrets
import unicodedata
import uuid
from collections.abc import Iterator
from typing import Final, Literal

import msgspec
from Crypto.Cipher import AES
from Crypto.Protocol.KDF import scrypt

from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE
from node.common.parsing import BadInput, decode_text
from node.wallet.ethereum import compute_address, keccak256
from protocol.crypto import SecretKey
from protocol.errors import Rejected

DOCUMENT_BYTES_MAX: Final = 65_536
SCRYPT_MEMORY_BYTES_MAX: Final = 1 << 29
SCRYPT_LANES_MAX: Final = 16
PBKDF2_ROUNDS_MAX: Final = 4_000_000
SALT_BYTES_MAX: Final = 1_024
"""What a document from elsewhere may ask for: a few seconds on a small machine, and no more."""

_SCRYPT_N: Final = 1 << 17
_SCRYPT_N_DEMO: Final = 1 << 12
_SCRYPT_R: Final = 8
_SCRYPT_P: Final = 1
_DERIVED_BYTES: Final = 32
_SECRET_BYTES: Final = 32
_IV_BYTES: Final = 16


class _Scrypt(msgspec.Struct, frozen=True):
    n: int
    r: int
    p: int
    dklen: Literal[32]
    salt: str


class _Pbkdf2(msgspec.Struct, frozen=True):
    c: int
    prf: Literal["hmac-sha256"]
    dklen: Literal[32]
    salt: str


class _CipherParams(msgspec.Struct, frozen=True):
    iv: str


class _Crypto(msgspec.Struct, frozen=True):
    cipher: Literal["aes-128-ctr"]
    cipherparams: _CipherParams
    ciphertext: str
    kdf: Literal["scrypt", "pbkdf2"]
    kdfparams: dict[str, int | str]
    mac: str


class _Document(msgspec.Struct, frozen=True):
    version: Literal[3]
    crypto: _Crypto


def encrypt(secret: SecretKey, passphrase: str, *, demo: bool = False) -> dict[str, object]:
    """Seal a secret key; returns the document as plain values, ready for JSON.

    Args:
        demo: a scrypt 32 times cheaper, for keys of local test networks.

    Cost: about 0.4 s and 128 MiB; for demo keys 15 ms and 4 MiB.
    """
    salt, iv = secrets.token_bytes(32), secrets.token_bytes(_IV_BYTES)
    n = _SCRYPT_N_DEMO if demo else _SCRYPT_N
    key = _run_scrypt(next(_forms_of(passphrase)), salt, n, _SCRYPT_R, _SCRYPT_P)
    ciphertext = _aes_ctr(key, iv, secret.reveal())
    return {
        "version": 3,
        "id": str(uuid.uuid4()),
        "address": compute_address(secret.public_key).hex(),
        "crypto": {
            "cipher": "aes-128-ctr",
            "cipherparams": {"iv": iv.hex()},
            "ciphertext": ciphertext.hex(),
            "kdf": "scrypt",
            "kdfparams": {
                "n": n,
                "r": _SCRYPT_R,
                "p": _SCRYPT_P,
                "dklen": _DERIVED_BYTES,
                "salt": salt.hex(),
            },
            "mac": _mac(key, ciphertext).hex(),
        },
    }


def decrypt(document: bytes, passphrase: str) -> SecretKey:
    """Open a sealed key.

    Raises:
        OperationError: key.malformed, or key.wrong_passphrase.
    Cost: as the document says, at most `SCRYPT_MEMORY_BYTES_MAX`; for each form of the passphrase.
    """
    crypto = _read(document)
    iv = _hex(crypto.cipherparams.iv, _IV_BYTES)
    ciphertext = _hex(crypto.ciphertext, _SECRET_BYTES)
    mac = _hex(crypto.mac, 32)
    for form in _forms_of(passphrase):
        key = _derive(crypto, form)
        if hmac.compare_digest(_mac(key, ciphertext), mac):
            break
    else:
        raise OperationError(
            "key.wrong_passphrase",
            _("The key was not opened."),
            _("the passphrase is wrong for this key, or the file was modified."),
            _("try again; without the passphrase, recover the key from its phrase"),
        )
    try:
        return SecretKey(_aes_ctr(key, iv, ciphertext))
    except Rejected:
        raise _malformed(_("it does not contain a secret key")) from None


def _read(document: bytes) -> _Crypto:
    if len(document) > DOCUMENT_BYTES_MAX:
        raise _malformed(_("it is longer than {most:,} bytes", most=DOCUMENT_BYTES_MAX))
    try:
        return msgspec.json.decode(decode_text(document, "key"), type=_Document).crypto
    except (msgspec.MsgspecError, BadInput):
        raise _malformed(_("it is not a version 3 Web3 Secret Storage document with aes-128-ctr")) from None


def _derive(crypto: _Crypto, passphrase: bytes) -> bytes:
    try:
        if crypto.kdf == "scrypt":
            return _derive_scrypt(msgspec.convert(crypto.kdfparams, _Scrypt), passphrase)
        return _derive_pbkdf2(msgspec.convert(crypto.kdfparams, _Pbkdf2), passphrase)
    except msgspec.ValidationError:
        raise _malformed(
            _("the parameters of {kdf} are incomplete or not supported", kdf=crypto.kdf)
        ) from None


def _derive_scrypt(params: _Scrypt, passphrase: bytes) -> bytes:
    n, r, p = params.n, params.r, params.p
    if n < 2 or n & (n - 1) or r < 1 or p < 1:
        raise _malformed(_("scrypt requires n to be a power of two above 1, and r and p to be at least 1"))
    if 128 * n * r > SCRYPT_MEMORY_BYTES_MAX or p > SCRYPT_LANES_MAX:
        raise _malformed(
            _(
                "scrypt asks for more than {most} MiB or {scrypt_lanes_max} lanes",
                most=SCRYPT_MEMORY_BYTES_MAX >> 20,
                scrypt_lanes_max=SCRYPT_LANES_MAX,
            )
        )
    return _run_scrypt(passphrase, _hex(params.salt), n, r, p)


def _derive_pbkdf2(params: _Pbkdf2, passphrase: bytes) -> bytes:
    if not 1 <= params.c <= PBKDF2_ROUNDS_MAX:
        raise _malformed(
            _("pbkdf2 asks for {c} rounds; 1 to {most:,} are allowed", c=params.c, most=PBKDF2_ROUNDS_MAX)
        )
    return hashlib.pbkdf2_hmac("sha256", passphrase, _hex(params.salt), params.c, _DERIVED_BYTES)


def _run_scrypt(passphrase: bytes, salt: bytes, n: int, r: int, p: int) -> bytes:
    return bytes(scrypt(passphrase, salt, _DERIVED_BYTES, n, r, p))


def _forms_of(passphrase: str) -> Iterator[bytes]:
    """Yield what a passphrase is hashed as, each form once: ours first, then those of other wallets.

    Keyboards write the same characters in several Unicode forms. We hash NFC, ethers NFKC, and geth the text
    as typed. What a terminal could not decode is kept apart, and raises nothing. Release 0.1.0 took the
    byte-order mark of a file for part of the passphrase.
    """
    composed = unicodedata.normalize("NFC", passphrase)
    forms = (composed, unicodedata.normalize("NFKC", passphrase), passphrase, "\ufeff" + composed)
    yield from dict.fromkeys(form.encode(errors="surrogatepass") for form in forms)


def _aes_ctr(key: bytes, iv: bytes, data: bytes) -> bytes:
    return AES.new(key[:16], AES.MODE_CTR, nonce=b"", initial_value=iv).encrypt(data)


def _mac(key: bytes, ciphertext: bytes) -> bytes:
    return keccak256(key[16:32] + ciphertext)


def _hex(text: str, size_bytes: int | None = None) -> bytes:
    try:
        data = bytes.fromhex(text)
    except ValueError:
        raise _malformed(_("a field is not hexadecimal")) from None
    if len(data) > SALT_BYTES_MAX or size_bytes not in (None, len(data)):
        raise _malformed(_("a field has the wrong length"))
    return data


def _malformed(why: Message) -> OperationError:
    return OperationError(
        "key.malformed",
        _("The key file cannot be read."),
        SENTENCE(text=why),
        _("restore the file, or recover the key"),
    )
