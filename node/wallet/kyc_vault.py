"""The papers of members, as a registrar keeps them: each sealed under a key of its own, to be erased with it.

    pepper        the secret of registrars by which a national number becomes a tag, sealed
    <digest>.key  key of one record, sealed
    <digest>.box  salt and papers of one record, sealed under that key

What the chain has of them is a commitment, sha256(salt || content), which names the record here; and a tag,
which is the same for the same number and tells nothing to whoever lacks the pepper. To erase is to destroy
the key and then the rest: a copy of the box that somebody made opens no more. A copy of the key file does,
together with the registrar's own key; so backups keep it only in sealed files, which expire.

This file knows no node and no chain: whether a record may be erased yet is the contract docs' to say.

*Source*: docs/internals/ledger.md#members, #privacy, #d21; SP 800-38D, RFC 2104.
"""

import hashlib
import hmac
import os
import secrets
import unicodedata
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from node.common.errors import OperationError, disk_errors
from node.common.files import wipe, write_unsynced, write_whole
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import KEEP_THE_PAPERS, MISSING_FILE, SENTENCE
from protocol import codec, crypto
from protocol.codec import Reader
from protocol.crypto import Domain, SecretKey
from protocol.errors import Rejected
from protocol.params import UINT32_MAX
from protocol.types import Hash32

PAPERS_BYTES_MAX: Final = 16 * 1024 * 1024
SALT_BYTES: Final = 32
PEPPER_BYTES: Final = 32
KEY_BYTES: Final = 32
NAME_BYTES_MAX: Final = 200
_LENGTH_BYTES: Final = 4
_NONCE_BYTES: Final = 12
_FILE_BYTES_MAX: Final = PAPERS_BYTES_MAX + 4_096


@dataclass(frozen=True, slots=True)
class KycRecord:
    """The ID documents of a member that a registrar has seen.

    Args:
        name: of the file that was brought.
        salt: of the commitment; empty: there is none.
    """

    member: int
    name: str
    salt: bytes
    content: bytes

    def compute_commitment(self) -> Hash32:
        """Compute what the chain has of them."""
        return compute_commitment(self.salt, self.content)


def shape_name(text: str, bytes_max: int = NAME_BYTES_MAX) -> str:
    """Return the name of a file as a record holds it: what can be shown, composed, and cut to size."""
    shown = "".join([char for char in text if char.isprintable()])
    composed = unicodedata.ucd_3_2_0.normalize("NFC", shown)  # as the codec compares
    return composed.encode()[:bytes_max].decode(errors="ignore")


def compute_commitment(salt: bytes, content: bytes) -> Hash32:
    """Compute the commitment to papers: the digest of salt and content."""
    return Hash32(crypto.sha256(salt + content))


def compute_tombstone(commitment: bytes) -> Hash32:
    """Compute what a registrar marks as erased when another account has put the commitment on record."""
    return compute_commitment(b"erased", commitment)


def check_size(papers: KycRecord) -> None:
    """Refuse documents that are too large: papers.too_large."""
    if len(papers.content) > PAPERS_BYTES_MAX:
        why = _(
            "they have {count:,} bytes; the limit is {most:,}.",
            count=len(papers.content),
            most=PAPERS_BYTES_MAX,
        )
        raise _refused(
            "too_large",
            _("The ID documents were not stored."),
            why,
            _("scan them at a lower resolution"),
        )


def plain_number(number: str) -> str:
    """Return the digits and letters of a national number, in one width and case."""
    return "".join(c for c in unicodedata.normalize("NFKC", number).upper() if c.isalnum())


class Vault:
    """Open the folder of one registrar; it is made by the first record.

    Args:
        secret: the registrar's own key, under which all keys here are sealed.
        load_earlier: gives the keys that he had before; asked only for what this one does not open.
    """

    __slots__ = ("_folder", "_key", "_load_earlier")

    def __init__(
        self, folder: Path, secret: SecretKey, load_earlier: Callable[[], Iterable[SecretKey]] = tuple
    ) -> None:
        self._folder = folder
        self._load_earlier = load_earlier
        self._key = crypto.digest(Domain.PAPERS, secret.reveal())

    # --- tags

    def compute_tag(self, number: str) -> Hash32:
        """Compute the tag of a national number; spaces, dashes, width and case do not count.

        Raises:
            OperationError: papers.number, or the pepper cannot be read.
        """
        plain = plain_number(number)
        if not plain:
            raise _refused(
                "number",
                _("No ID hash was created."),
                _("the number has neither digits nor letters."),
                _("enter it as it appears on the ID document"),
            )
        return self.make_tagger()(number)

    def make_tagger(self) -> Callable[[str], Hash32]:
        """Return what computes the tags of many numbers; the pepper is read once, and only when needed."""
        pepper = cache(self.pepper)
        return lambda number: Hash32(hmac.digest(pepper(), plain_number(number).encode(), hashlib.sha256))

    def pepper(self) -> bytes:
        """Return the secret of the registrars; one is drawn when there is none yet."""
        path = self._folder / "pepper"
        if not path.exists():
            self.set_pepper(secrets.token_bytes(PEPPER_BYTES))
        return self._unseal_own(path, b"pepper")

    def has_pepper(self) -> bool:
        """Return whether the secret of the registrars has been drawn or taken over."""
        return (self._folder / "pepper").exists()

    def set_pepper(self, pepper: bytes) -> None:
        """Take over the secret of another registrar, so that both make the same tags.

        Raises:
            OperationError: papers.pepper: it is none, or there is another one already.
        """
        path = self._folder / "pepper"
        if len(pepper) != PEPPER_BYTES:
            why = _(
                "it must have {pepper_bytes} bytes; this one has {count}.",
                pepper_bytes=PEPPER_BYTES,
                count=len(pepper),
            )
            raise _refused(
                "pepper",
                _("This is not an ID hashing secret."),
                why,
                _("copy it again: coop kyc secret"),
            )
        if path.exists() and self._unseal_own(path, b"pepper") != pepper:
            why = _(
                "{path} contains a different one: the ID hashes made with it would no longer match.",
                path=path,
            )
            do = _("keep it, or move that file away manually")
            raise _refused("pepper", _("The ID hashing secret was not replaced."), why, do)
        self._write(path, _seal(self._key, pepper, b"pepper"))

    # --- records

    def keep(self, papers: KycRecord) -> Hash32:
        """Seal papers under a fresh key; returns their commitment, by which they are found.

        Raises:
            OperationError: papers.too_large, papers.disk.
        """
        check_size(papers)
        for path, data in self._seal_record(papers):
            self._write(path, data)
        return papers.compute_commitment()

    def save_all(self, records: Iterable[KycRecord]) -> None:
        """Seal many short records, and wait for the disk once. Repeat it after an interruption.

        Raises:
            OperationError: papers.disk.
        """
        with disk_errors("papers.disk", KEEP_THE_PAPERS):
            self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            for papers in records:
                with suppress(OperationError):
                    if self.open(papers.compute_commitment()) == papers:
                        continue
                for path, data in self._seal_record(papers):
                    write_unsynced(path, data)
            os.sync()

    def _seal_record(self, papers: KycRecord) -> tuple[tuple[Path, bytes], ...]:
        found, key = papers.compute_commitment(), secrets.token_bytes(KEY_BYTES)
        head = codec.encode((papers.member, papers.name, papers.salt))
        record = len(head).to_bytes(_LENGTH_BYTES, "big") + head + papers.content
        return (
            (self._path(found, "box"), _seal(key, record, found)),
            (self._path(found, "key"), _seal(self._key, key, found)),
        )

    def open(self, commitment: bytes) -> KycRecord:
        """Open a record.

        Raises:
            OperationError: papers.missing, papers.damaged, papers.disk.
        """
        stem = f"{self._folder}/{commitment.hex()}"  # Making two `Path`s would cost as much as opening them.
        key = self._unseal_own(f"{stem}.key", commitment)
        record = self._unseal(key, f"{stem}.box", commitment)
        end = _LENGTH_BYTES + int.from_bytes(record[:_LENGTH_BYTES], "big")
        try:
            fields = Reader(codec.decode(record[_LENGTH_BYTES:end], end), "papers", 3)
            member, name = fields.integer(0, UINT32_MAX), fields.text(NAME_BYTES_MAX)
            papers = KycRecord(member, name, fields.data_up_to(SALT_BYTES), record[end:])
        except Rejected:
            raise _damaged(_("its fields cannot be read")) from None
        if papers.compute_commitment() != commitment:
            raise _damaged(_("it belongs to another commitment"))
        return papers

    def has(self, commitment: bytes) -> bool:
        """Return whether a record can still be opened."""
        return self._path(commitment, "key").exists()

    def locate(self, commitment: bytes) -> Path:
        """Return the file that has the key of a record."""
        return self._path(commitment, "key")

    def move(self, commitment: bytes, target: "Vault") -> None:
        """Move a record to another vault of the same key. At any moment one of the two has it whole.

        Raises:
            OperationError: papers.disk.
        """
        with disk_errors("papers.disk", KEEP_THE_PAPERS):
            target._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            for suffix in ("box", "key"):
                target._path(commitment, suffix).unlink(missing_ok=True)
                os.link(self._path(commitment, suffix), target._path(commitment, suffix))
            for suffix in ("key", "box"):
                self._path(commitment, suffix).unlink()

    def commitments(self) -> tuple[Hash32, ...]:
        """List the commitments of all records, ascending."""
        names = sorted(os.listdir(self._folder)) if self._folder.is_dir() else []
        return tuple([Hash32(bytes.fromhex(name[:-4])) for name in names if name.endswith(".key")])

    def erase(self, commitment: bytes) -> None:
        """Destroy the key of a record, then its papers; nothing when there are none.

        Raises:
            OperationError: papers.disk.
        """
        with disk_errors("papers.disk", _("erase the ID documents")):
            for suffix in ("key", "box"):
                path = self._path(commitment, suffix)
                if path.exists():
                    wipe(path)

    # --- files

    def seal(self, data: bytes, bound: bytes) -> bytes:
        """Seal data for a file outside the vault; it opens only together with `bound`."""
        return _seal(self._key, data, bound)

    def unseal_file(self, path: Path, bound: bytes) -> bytes:
        """Open a file of any size that holds what `seal` returned.

        Raises:
            OperationError: papers.missing, papers.damaged, papers.disk.
        """
        return self._unseal_own(path, bound, any_size=True)

    def _path(self, commitment: bytes, suffix: str) -> Path:
        return self._folder / f"{commitment.hex()}.{suffix}"

    def _write(self, path: Path, data: bytes) -> None:
        with disk_errors("papers.disk", KEEP_THE_PAPERS):
            self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_whole(path, data)

    def _unseal_own(self, path: Path | str, bound: bytes, *, any_size: bool = False) -> bytes:
        try:
            return self._unseal(self._key, path, bound, any_size=any_size)
        except OperationError:
            for secret in self._load_earlier() if os.path.exists(path) else ():
                with suppress(OperationError):
                    return self._unseal(
                        crypto.digest(Domain.PAPERS, secret.reveal()), path, bound, any_size=any_size
                    )
            raise

    def _unseal(self, key: bytes, path: Path | str, bound: bytes, *, any_size: bool = False) -> bytes:
        try:
            with open(path, "rb", buffering=0) as file:
                is_too_large = not any_size and os.fstat(file.fileno()).st_size > _FILE_BYTES_MAX
                data = b"" if is_too_large else file.readall()
        except FileNotFoundError:
            do = _("specify other documents, or look on the machine where they were handed in: coop kyc list")
            what = _("There are no such ID documents here.")
            raise _refused("missing", what, MISSING_FILE(path=path), do) from None
        except OSError:
            with disk_errors("papers.disk", _("read the ID documents")):
                raise
        try:
            return AESGCM(key).decrypt(data[:_NONCE_BYTES], data[_NONCE_BYTES:], bound)
        except (InvalidTag, ValueError):
            raise _damaged(_("{path} was modified, or was encrypted with another key", path=path)) from None


def _seal(key: bytes, data: bytes, bound: bytes) -> bytes:
    nonce = secrets.token_bytes(_NONCE_BYTES)
    return nonce + AESGCM(key).encrypt(nonce, data, bound)


def _damaged(why: Message) -> OperationError:
    do = _("restore the directory, or ask the member for the ID documents again")
    return _refused(
        "damaged",
        _("The ID documents cannot be decrypted."),
        SENTENCE(text=why),
        do,
    )


def _refused(kind: str, what: Message, why: Message, do: Message) -> OperationError:
    return OperationError(f"papers.{kind}", what, why, do)
