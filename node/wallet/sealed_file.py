"""The sealed file of a backup: personal records and private files, encrypted to the recovery key.

    file    = header | chunk... | SHA-256 of all before (32) | signer (33) | signature (64)
    header  = MAGIC | genesis hash (32) | owner (20) | recovery key (33) | envelope of the file key (81)
    chunk   = is last (1) | length u32 | AES-256-GCM of up to 64 KiB of the content
    content = (length u32 | entry in MessagePack)...

A registrar signs the digest; in a node's file, signer and signature are zero. A chunk's nonce is its number
and its flag, and the header is its associated data, so chunks cannot be reordered, dropped or moved to
another file. A file of any size is written and read one entry at a time.

*Source*: docs/reference/backup-format.md; SP 800-38D.
"""

import hashlib
import secrets
import struct
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import BinaryIO, Final, Literal, NamedTuple, TypeAlias

import msgspec
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from node.common.errors import OperationError, disk_errors
from node.common.files import open_whole
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.wallet.envelopes import OVERHEAD_BYTES, open_envelope, seal_envelope
from node.wallet.kyc_vault import KEY_BYTES, compute_commitment
from node.wallet.recovery_key import compute_fingerprint
from protocol import crypto
from protocol.crypto import HASH_BYTES, PUBLIC_KEY_BYTES, SIGNATURE_BYTES, Domain, SecretKey
from protocol.types import Address, Hash32, PublicKey

MAGIC: Final = b"coopd sealed 1\n"
CHUNK_BYTES: Final = 64 * 1024
REGISTER_BYTES_MAX: Final = 1 << 30
"""The size of a registrar's sealed file."""
REGISTER_PART_BYTES_MAX: Final = 256 * 1024
"""How much of it travels in one request to a gateway."""
REGISTER_LOOKUPS_MAX: Final = 1_000
"""The members or commitments about which one request may ask."""

_HEADER: Final = struct.Struct(f">{len(MAGIC)}s32s20s{PUBLIC_KEY_BYTES}s{OVERHEAD_BYTES + KEY_BYTES}s")
_CHUNK: Final = struct.Struct(">BI")
_LENGTH: Final = struct.Struct(">I")
_TAG_BYTES: Final = 16
_SIGNED_BYTES: Final = PUBLIC_KEY_BYTES + SIGNATURE_BYTES
_TRAILER_BYTES: Final = HASH_BYTES + _SIGNED_BYTES
_MODIFIED: Final = _("it was modified or cut short")
_READ: Final = _("read the sealed file")


class PersonalRecord(msgspec.Struct, frozen=True, tag="personal"):
    """Personal data about one account, with the salt and the commitment by which the ledger names it.

    Args:
        account: None if the ledger does not have the member yet.
        kind: An account has one `record`, and any number of attachments, such as scans.
        name: The file name of an attachment. For a record, it names the layout of the content.
    """

    account: bytes | None
    member: int
    kind: Literal["record", "attachment"]
    name: str
    salt: bytes
    content: bytes
    commitment: bytes


class Pepper(msgspec.Struct, frozen=True, tag="pepper"):
    """The ID hashing secret."""

    secret: bytes


class PrivateFile(msgspec.Struct, frozen=True, tag="file"):
    """A file of a node's data directory, with its path in that directory."""

    path: str
    content: bytes


class DirectoryItem(msgspec.Struct, frozen=True, tag="item"):
    """An item of the member directory. Its SHA-256 is the commitment by which the ledger names it."""

    raw: bytes


SealedEntry: TypeAlias = PersonalRecord | Pepper | PrivateFile | DirectoryItem
_DECODER: Final = msgspec.msgpack.Decoder(SealedEntry)


class Header(NamedTuple):
    """What anybody can read of a sealed file.

    Args:
        owner: The account of the registrar, or the address of the node's key.
    """

    genesis_hash: Hash32
    owner: Address
    recovery_key: PublicKey


def write_sealed(
    path: Path, header: Header, entries: Iterable[SealedEntry], signer: SecretKey | None = None
) -> None:
    """Write a sealed file completely or not at all.

    Raises:
        OperationError: backup.disk.
    """
    key = secrets.token_bytes(KEY_BYTES)
    head = _HEADER.pack(MAGIC, *header, seal_envelope(key, header.recovery_key))
    cipher, digest = AESGCM(key), hashlib.sha256(head)
    with disk_errors("backup.disk", _("write the backup")), open_whole(path) as file:
        file.write(head)
        for number, (is_last, plain) in enumerate(_split(entries)):
            sealed = cipher.encrypt(_make_nonce(number, is_last), plain, head)
            chunk = _CHUNK.pack(is_last, len(sealed)) + sealed
            file.write(chunk)
            digest.update(chunk)
        file.write(digest.digest())
        signed = crypto.digest(Domain.SEALED_FILE, digest.digest())
        file.write(signer.public_key + crypto.sign(signer, signed) if signer else bytes(_SIGNED_BYTES))


def read_header(path: Path) -> Header:
    """Read the header, which is authenticated only by `read_sealed` or a signature.

    Raises:
        OperationError: backup.sealed, backup.disk.
    """
    with disk_errors("backup.disk", _READ), path.open("rb") as file:
        head = file.read(_HEADER.size)
    if len(head) != _HEADER.size or not head.startswith(MAGIC):
        why = _("it is not a sealed file of this version of coopd")
        raise unreadable(path, why)
    return Header(*_HEADER.unpack(head)[1:4])


def check_intact(path: Path) -> PublicKey | None:
    """Check a sealed file against its digest, which needs no key; return the key that signed it, if one did.

    Raises:
        OperationError: backup.sealed, backup.disk.
    """
    read_header(path)
    digest = hashlib.sha256()
    with disk_errors("backup.disk", _READ), path.open("rb") as file:
        size = path.stat().st_size - _TRAILER_BYTES
        for at in range(0, size, CHUNK_BYTES):
            digest.update(file.read(min(CHUNK_BYTES, size - at)))
        stated, key, signature = file.read(HASH_BYTES), PublicKey(file.read(PUBLIC_KEY_BYTES)), file.read()
    if stated != digest.digest():
        raise unreadable(path, _MODIFIED)
    return key if crypto.verify(key, crypto.digest(Domain.SEALED_FILE, stated), signature) else None


def read_sealed(path: Path, genesis_hash: Hash32, secret: SecretKey) -> Iterator[SealedEntry]:
    """Decrypt the entries one at a time. Damage shows only when it is reached, so read twice to be sure.

    Raises:
        OperationError: backup.other, backup.wrong_key, backup.sealed, backup.disk.
    """
    _check_header(path, genesis_hash, secret.public_key)
    waiting = bytearray()
    try:
        with disk_errors("backup.disk", _READ), path.open("rb") as file:
            for plain in _decrypt(file, secret):
                waiting += plain
                yield from _take_entries(waiting)
        if waiting:
            raise ValueError("the last entry is incomplete")
    except (InvalidTag, ValueError, struct.error, msgspec.MsgspecError):
        raise unreadable(path, _MODIFIED) from None


def unreadable(path: Path, why: Message) -> OperationError:
    """Return the error for a sealed file that cannot be used."""
    return OperationError(
        "backup.sealed",
        _("The sealed file cannot be used."),
        SENTENCE_ABOUT(subject=path, text=why),
        _("use the file of an earlier day, from the directory `sealed` of the backup"),
    )


def _check_header(path: Path, genesis_hash: Hash32, key: PublicKey) -> None:
    header = read_header(path)
    if header.genesis_hash != genesis_hash:
        raise OperationError(
            "backup.other",
            _("This backup belongs to a different co-op."),
            _("{path} names another genesis file.", path=path),
            _("choose another file"),
        )
    if header.recovery_key != key:
        raise OperationError(
            "backup.wrong_key",
            _("This recovery key does not open the file."),
            _(
                "its fingerprint is {typed}, but the file is sealed to {wanted}.",
                typed=compute_fingerprint(key),
                wanted=compute_fingerprint(header.recovery_key),
            ),
            _("ask the board for the key with that fingerprint"),
        )


def _split(entries: Iterable[SealedEntry]) -> Iterator[tuple[bool, bytes]]:
    """Yield the content in chunks of equal size, which hides how long each entry is."""
    waiting = bytearray()
    for entry in entries:
        encoded = msgspec.msgpack.encode(entry)
        waiting += _LENGTH.pack(len(encoded)) + encoded
        while len(waiting) > CHUNK_BYTES:
            yield False, bytes(waiting[:CHUNK_BYTES])
            del waiting[:CHUNK_BYTES]
    yield True, bytes(waiting)


def _decrypt(file: BinaryIO, secret: SecretKey) -> Iterator[bytes]:
    head = file.read(_HEADER.size)
    cipher = AESGCM(open_envelope(_HEADER.unpack(head)[-1], secret) or b"")
    number = is_last = 0
    while not is_last:
        is_last, length = _CHUNK.unpack(file.read(_CHUNK.size))
        sealed = file.read(min(length, CHUNK_BYTES + _TAG_BYTES))
        yield cipher.decrypt(_make_nonce(number, is_last), sealed, head)
        number += 1


def _take_entries(waiting: bytearray) -> Iterator[SealedEntry]:
    """Remove the complete entries from the start of the content, and yield them."""
    while len(waiting) >= _LENGTH.size:
        end = _LENGTH.size + _LENGTH.unpack_from(waiting)[0]
        if len(waiting) < end:
            return
        entry: SealedEntry = _DECODER.decode(bytes(waiting[_LENGTH.size : end]))
        del waiting[:end]
        if (
            isinstance(entry, PersonalRecord)
            and compute_commitment(entry.salt, entry.content) != entry.commitment
        ):
            raise ValueError("a record does not match its commitment")
        yield entry


def _make_nonce(number: int, is_last: int) -> bytes:
    return number.to_bytes(11, "big") + bytes([is_last])
