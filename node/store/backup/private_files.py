"""Back up and restore what the chain cannot rebuild: a node's private files, and the registers."""

import filecmp
import os
import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing, suppress
from datetime import date
from pathlib import Path, PurePosixPath
from typing import Final, NamedTuple

from node.common.config import NODE_KEY, Config
from node.common.errors import OperationError, disk_errors
from node.common.files import wipe, write_whole
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.store.backup.data_directory import (
    REGISTERS,
    SET_ASIDE,
    UNOPENED,
    Treatment,
    find_treatment,
    list_private_files,
)
from node.store.backup.erasures import is_erased
from node.store.backup.folder import BackupFolder
from node.store.backup.last_backup import load_last_backup
from node.store.backup.sealed_folder import SealedFolder, copy_whole
from node.store.store import Store
from node.wallet.home import find_vault
from node.wallet.keyring import Keyring
from node.wallet.recovery_key import PUBLIC_FILE, compute_fingerprint, find_public_half, format_public_half
from node.wallet.sealed_file import (
    Header,
    PrivateFile,
    check_intact,
    read_header,
    read_sealed,
    unreadable,
    write_sealed,
)
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.types import Address, Hash32
from protocol.vm.view import View

PRIVATE_FILE_BYTES_MAX: Final = 256 << 20
"""A larger file is left out, and reported as missing."""

_VAULT_FILE: Final = re.compile(r"([0-9a-f]{64})\.(key|box)")
_RESTORE: Final = _("restore the files")


class Unsealed(NamedTuple):
    """What became of the files in a node's sealed file.

    Args:
        restored: How many are in the data directory now.
        erased: How many KYC records were left out, because the ledger has recorded their erasure.
        kept: The files that were there already with other content, and were left as they are.
    """

    restored: int
    erased: int
    kept: list[str]


class Sealed(NamedTuple):
    """The values for `sealed_to`, `sealed_since` and `taken_until` of `LastBackup`."""

    fingerprint: str
    since: date
    taken_until: date


def save_private_files(config: Config, backup: BackupFolder, genesis_hash: Hash32) -> Sealed:
    """Seal the node's private files, copy the registers, and delete the expired files that they supersede.

    Raises:
        OperationError: backup.disk, backup.recovery_key.
    """
    fetched, registers = fetch_sealed_files(config, backup), SealedFolder(config.home / REGISTERS)
    with disk_errors("backup.disk", _("write the backup")):
        registers.delete_drafts()
        backup.sealed.delete_drafts()
        for file in registers.find_newest("register").values():
            if _is_intact(file.path):
                backup.sealed.add_copy(file)
                backup.sealed.delete_expired(file)
        # The files of a restored node are not back yet, and a newer sealed file would hide them.
        if (config.home / UNOPENED).exists() or (key := find_public_half(config.home)) is None:
            return fetched._replace(fingerprint="")
        header, too_large = Header(genesis_hash, find_own_address(config), key), list[bytes]()
        draft = backup.sealed.locate_draft("node", header.owner)
        write_sealed(draft, header, _read_files(config, too_large))
        since = min(fetched.since, backup.sealed.publish(draft, too_large).day)
        return Sealed(compute_fingerprint(key), since, fetched.taken_until)


def fetch_sealed_files(config: Config, backup: BackupFolder) -> Sealed:
    """Take over what a backup has from an earlier data directory of this node.

    The registers are put back, and the newest of the node's files goes where `unseal` looks for it. A backup
    run does this too, because a node that was rebuilt from its peers has never been restored.

    Raises:
        OperationError: backup.disk.
    """
    last, registers = load_last_backup(config), SealedFolder(config.home / REGISTERS)
    taken, since = (date.min, date.max) if last is None else (last.taken_until, last.sealed_since)
    fingerprint = ""
    with disk_errors("backup.disk", _RESTORE):
        present = registers.find_newest("register")
        for owner, file in backup.sealed.find_newest("register").items():
            if taken < file.day < since and (owner not in present or present[owner].day < file.day):
                registers.add_copy(file)
        earlier = [
            file
            for file in backup.sealed.list_files()
            if file.kind == "node" and taken < file.day < since and file.owner == find_own_address(config)
        ]
        if not earlier:
            return Sealed("", since, taken)
        copy_whole(earlier[-1].path, config.home / UNOPENED)
    with suppress(OperationError):  # `unseal` reports the damage, which must not hold up the ledger.
        fingerprint = compute_fingerprint(read_header(earlier[-1].path).recovery_key)
    return Sealed(fingerprint, since, earlier[-1].day)


def unseal(config: Config, store: Store, path: Path, secret: SecretKey) -> Unsealed:
    """Restore the private files from a sealed file, except for erased records. No file is overwritten.

    Raises:
        OperationError: backup.other, backup.wrong_key, backup.sealed; nothing has changed then. backup.disk.
    """
    genesis_hash = store.genesis().compute_hash()
    names = [file.path for file in _read_checked(path, genesis_hash, secret)]
    with store.view() as state:
        erased = {name for name in names if _is_erased_file(View(state), config.home / name)}
    kept = []
    with disk_errors("backup.disk", _RESTORE):
        for target in filter(Path.exists, [config.home / name for name in erased]):
            wipe(target)
        for file in _read_checked(path, genesis_hash, secret):
            if file.path not in erased and not _restore_file(config.home, file):
                kept.append(file.path)
        if not (config.home / PUBLIC_FILE).exists():
            write_whole(config.home / PUBLIC_FILE, format_public_half(secret.public_key))
        if _stands_for(path, config.home / UNOPENED):
            _set_aside(config.home, path, secret, kept)
            (config.home / UNOPENED).unlink()
    records = {PurePosixPath(name).stem for name in erased}
    return Unsealed(len(names) - len(erased) - len(kept), len(records), kept)


def find_own_address(config: Config) -> Address:
    """Return the account of this node's key."""
    return address_of_key(Keyring(config.keys_path).entry(NODE_KEY).public_key)


def _is_intact(path: Path) -> bool:
    with suppress(OperationError):
        check_intact(path)
        return True
    return False


def _stands_for(opened: Path, unopened: Path) -> bool:
    """Return whether nothing more can be restored from the file that was waiting to be unsealed."""
    return unopened.exists() and (filecmp.cmp(opened, unopened, shallow=False) or not _is_intact(unopened))


def _set_aside(home: Path, path: Path, secret: SecretKey, kept: list[str]) -> None:
    """Seal the backup's versions of some files again, so that they outlast the file that they came from."""
    # An empty file stands for a secret that was erased.
    if names := {name for name in kept if (home / name).stat().st_size}:
        header = read_header(path)
        files = (one for one in _read_checked(path, header.genesis_hash, secret) if one.path in names)
        write_sealed(home / SET_ASIDE.replace("*", os.urandom(4).hex()), header, files)


def _read_files(config: Config, too_large: list[bytes]) -> Iterator[PrivateFile]:
    for path in list_private_files(config):
        with suppress(FileNotFoundError):  # The running node has deleted it meanwhile.
            if path.stat().st_size <= PRIVATE_FILE_BYTES_MAX:
                content = _read_database(path) if path.suffix == ".sqlite" else path.read_bytes()
                yield PrivateFile(path.relative_to(config.home).as_posix(), content)
            else:
                too_large.append(bytes(path))


def _read_database(path: Path) -> bytes:
    """Read an SQLite database as it is between two transactions of the process that writes it."""
    try:
        with closing(sqlite3.connect(path)) as database, closing(sqlite3.connect(":memory:")) as copy:
            database.backup(copy)
            return copy.serialize()
    except sqlite3.Error as failure:
        raise OperationError(
            "backup.disk",
            _("Could not {action}.", action=_("write the backup")),
            SENTENCE_ABOUT(subject=path, text=as_message(failure)),
            _("check its status: coopd notify status"),
        ) from failure


def _read_checked(path: Path, genesis_hash: Hash32, secret: SecretKey) -> Iterator[PrivateFile]:
    """Anybody can seal a file to a public key, so its paths must not reach the keys or other directories."""
    for entry in read_sealed(path, genesis_hash, secret):
        if not isinstance(entry, PrivateFile):
            why = _("it is a register, which a registrar restores with coop kyc restore")
            raise unreadable(path, why)
        parts = entry.path.split("/")
        is_inside = not {"", ".", ".."} & set(parts) and "\0" not in entry.path
        if not is_inside or find_treatment(parts[0]) not in (Treatment.SEALED, None):
            why = _("it contains {name!r}, which no backup writes", name=entry.path[:80])
            raise unreadable(path, why)
        yield entry


def _is_erased_file(view: View, path: Path) -> bool:
    """Return whether a file is a part of an erased record in a founder's vault."""
    match, vault = _VAULT_FILE.fullmatch(path.name), path.parent
    return match is not None and is_erased(
        view, bytes.fromhex(match[1]), lambda owner: find_vault(vault.parent, owner) == vault
    )


def _restore_file(home: Path, file: PrivateFile) -> bool:
    """Write a file unless one is there, and return whether it has the content of the backup now."""
    target = home / file.path
    if target.exists():
        return target.is_file() and target.read_bytes() == file.content
    for parent in reversed(PurePosixPath(file.path).parents):
        (home / parent).mkdir(mode=0o700, exist_ok=True)
    write_whole(target, file.content)
    return True
