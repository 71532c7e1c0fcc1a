"""The items of one node on its disk, each sealed under a key of its own.

    directory/files/<account>/  the items that the chain names in that account's file
    directory/uploads/          items that no transaction has named yet
    directory/index/<revision>  the gateway's search index
    directory/time              the time of the newest block that the folder has followed
    directory/dismissed         the time of the block at which the node found its role ended
    directory/restarts          the restarts of the chain that the folder has followed

Each folder of items is a `Vault`. The gateway adds uploads and reads; only the daemon moves and wipes items.
"""

import errno
import os
import shutil
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from node.backoffice.directory.items import Item
from node.common.config import VERSION
from node.common.errors import OperationError
from node.common.files import wipe, write_unsynced, write_whole
from node.store.backup.data_directory import MEMBER_DIRECTORY
from node.store.environment import DISK_FREE_BYTES_MIN, free_disk_bytes
from node.wallet.kyc_vault import SALT_BYTES, KycRecord, Vault
from protocol import crypto
from protocol.crypto import Domain, SecretKey
from protocol.types import Address, Hash32

DISK_RESERVE_BYTES: Final = 2 * DISK_FREE_BYTES_MIN
SYNCED_SINGLY_MAX: Final = 8
"""So many items are brought to the disk one by one; for more, the disk is waited for once."""


def derive_vault_key(node_key: SecretKey) -> SecretKey:
    """Derive the key of a node's vault. The gateway gets it, and cannot sign for the node with it."""
    return SecretKey(crypto.digest(Domain.DIRECTORY_VAULT, node_key.reveal()))


def list_stored(home: Path) -> set[Hash32]:
    """List the commitments of a node's items. This needs no key, and so does not notice damage."""
    folder = home / MEMBER_DIRECTORY
    # Uploads come first, because the daemon may move one into its file meanwhile.
    paths = [*folder.glob("uploads/*.key"), *folder.glob("files/*/*.key")]
    return {Hash32(bytes.fromhex(path.stem)) for path in paths}


class DirectoryVault:
    """The folder `directory` of a node. What the disk refuses raises `OSError` or `OperationError`."""

    def __init__(self, home: Path, key: SecretKey) -> None:
        self.folder, self._key = home / MEMBER_DIRECTORY, key
        self._files = self.folder / "files"
        self._uploads = Vault(self.folder / "uploads", key)
        self._indexes = self.folder / "index"

    def _open_file(self, account: Address) -> Vault:
        return Vault(self._files / account.hex(), self._key)

    # --- reading

    def find(self, account: Address, commitment: bytes) -> Item | None:
        """Return an item of an account, or None if it is missing or damaged."""
        file = self._open_file(account)
        # The file is tried again, because the daemon may have moved the upload there meanwhile.
        for place in (file, self._uploads, file):
            if (item := _open(place, commitment)) is not None:
                return item if item.account == account else None
        return None

    def find_upload(self, commitment: bytes) -> Item | None:
        """Return an item that waits to be named, or None."""
        return _open(self._uploads, commitment)

    def list_accounts(self) -> list[Address]:
        """List the accounts that have a folder."""
        found = []
        for name in os.listdir(self._files) if self._files.exists() else ():
            with suppress(ValueError):
                found.append(Address(bytes.fromhex(name)))
        return found

    def list_filed(self, account: Address) -> set[Hash32]:
        """List the commitments in the folder of an account."""
        return set(self._open_file(account).commitments())

    def list_uploads(self) -> dict[Hash32, int]:
        """List the uploads, each with the time on the chain at which it arrived."""
        return {one: int(self._uploads.locate(one).stat().st_mtime) for one in self._uploads.commitments()}

    # --- writing

    def check_room(self, items: Sequence[Item]) -> None:
        """Refuse uploads that would leave the node too little of its disk: `OSError`."""
        self._check_free(sum(len(item.raw) for item in items))

    def _check_free(self, size_bytes: int) -> None:
        if free_disk_bytes(self.folder.parent) - size_bytes < DISK_RESERVE_BYTES:
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    def add_uploads(self, items: Sequence[Item], now: int) -> None:
        """Keep items until a transaction names them; on disk when it returns."""
        self._make_folders()
        records = [KycRecord(0, "", item.raw[:SALT_BYTES], item.raw[SALT_BYTES:]) for item in items]
        if len(records) > SYNCED_SINGLY_MAX:
            self._uploads.save_all(records)
        else:
            for record in records:
                self._uploads.keep(record)
        for item in items:
            with suppress(FileNotFoundError):  # It was named already, and has been moved.
                os.utime(self._uploads.locate(item.compute_commitment()), (now, now))

    def store(self, items: Sequence[Item], now: int = 0) -> None:
        """Put items that the chain names into their files, in the place of damaged copies."""
        self.add_uploads(items, now)
        for item in items:
            self.file_upload(item.account, item.compute_commitment())

    def file_upload(self, account: Address, commitment: bytes) -> None:
        """Move an upload into the folder of its account."""
        self._uploads.move(commitment, self._open_file(account))

    def _make_folders(self) -> None:
        for folder in (self.folder, self._files):
            folder.mkdir(mode=0o700, exist_ok=True)

    # --- wiping

    def wipe_filed(self, account: Address, commitments: Iterable[bytes]) -> None:
        """Destroy items of an account, and its folder if that leaves no item."""
        file = self._open_file(account)
        for commitment in commitments:
            file.erase(commitment)
        if not file.commitments() and (folder := self._files / account.hex()).exists():
            shutil.rmtree(folder)

    def wipe_upload(self, commitment: bytes) -> None:
        """Destroy an upload."""
        self._uploads.erase(commitment)

    def wipe_all(self) -> None:
        """Destroy all keys, and then the whole folder."""
        self.wipe_indexes()
        for path in self.folder.rglob("*.key"):
            with path.open("r+b") as file:
                file.write(bytes(path.stat().st_size))
        os.sync()
        shutil.rmtree(self.folder)

    # --- the search index

    def list_indexes(self) -> list[int]:
        """List the revisions of the saved search indexes, of which there is normally one."""
        with suppress(FileNotFoundError):
            return sorted(int(name) for name in os.listdir(self._indexes) if name.isdecimal())
        return []

    def load_index(self) -> bytes | None:
        """Return the content of the newest saved index, or None if there is none that is intact."""
        with suppress(OSError, OperationError):
            for revision in self.list_indexes()[-1:]:
                return self._uploads.unseal_file(self._indexes / str(revision), _bind_index(revision))
        return None

    def save_index(self, revision: int, content: bytes) -> None:
        """Replace the saved index. It has no draft, which an erasure might miss; half a file is damaged."""
        self.wipe_indexes()
        self._check_free(len(content))
        self._indexes.mkdir(mode=0o700, exist_ok=True)
        write_unsynced(self._indexes / str(revision), self._uploads.seal(content, _bind_index(revision)))

    def wipe_indexes(self, below: int | None = None) -> None:
        """Destroy the saved indexes, or those that are older than a revision."""
        for revision in self.list_indexes():
            if below is None or revision < below:
                with suppress(FileNotFoundError):  # Both the daemon and the gateway wipe them.
                    wipe(self._indexes / str(revision))

    # --- how far the chain was followed

    def load_time_ms(self) -> int:
        """Return the time of the newest block that the folder has followed, or 0 if that is unknown."""
        try:
            return int((self.folder / "time").read_bytes())
        except (FileNotFoundError, ValueError):
            return 0

    def save_time_ms(self, time_ms: int) -> None:
        """Record the time of a block before following it."""
        self._make_folders()
        write_whole(self.folder / "time", b"%d" % time_ms)

    def follow_restarts(self, restarts: Iterable[Hash32], time_ms: int) -> None:
        """Forget all times after the newest block, if a restart that is new here may have given them up."""
        path = self.folder / "restarts"
        known = set(path.read_bytes().split()) if path.exists() else set()
        if not (new := {one.hex().encode() for one in restarts} - known):
            return
        self.save_time_ms(min(self.load_time_ms(), time_ms))
        self.forget_dismissal()
        now = time_ms // 1_000
        for commitment, time in self.list_uploads().items():
            if time > now:
                os.utime(self._uploads.locate(commitment), (now, now))
        write_whole(path, b"\n".join(sorted(known | new)))

    def note_dismissal(self, time_ms: int) -> int:
        """Record the time of a block after the role has ended, unless one is recorded; returns the first."""
        with suppress(FileNotFoundError, ValueError):
            return int((self.folder / "dismissed").read_bytes())
        write_whole(self.folder / "dismissed", b"%d" % time_ms)
        return time_ms

    def forget_dismissal(self) -> None:
        """Record that the node holds the role."""
        (self.folder / "dismissed").unlink(missing_ok=True)


def _bind_index(revision: int) -> bytes:
    """Another release may index a name differently, so it must not be able to open the file."""
    return f"search index {VERSION} {revision}".encode()


def _open(place: Vault, commitment: bytes) -> Item | None:
    try:
        record = place.open(commitment)
    except OperationError:
        return None
    return Item(record.salt + record.content)
