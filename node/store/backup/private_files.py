"""Back up and restore what the chain cannot rebuild: a node's private files, and the registers."""

import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing, suppress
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
    UNOPENED,
    Treatment,
    find_treatment,
    list_private_files,
)
from node.store.backup.erasures import is_erased
from node.store.backup.folder import BackupFolder
from node.store.backup.sealed_folder import SealedFolder, copy_whole
from node.store.store import Store
from node.wallet.home import find_vault
from node.wallet.keyring import Keyring
from node.wallet.recovery_key import PUBLIC_FILE, compute_fingerprint, find_public_half, format_public_half
from node.wallet.sealed_file import Header, PrivateFile, read_header, read_sealed, unreadable, write_sealed
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.types import Address, Hash32, PublicKey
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


def save_private_files(config: Config, backup: BackupFolder, genesis_hash: Hash32) -> PublicKey | None:
    """Seal the node's private files, copy the registers, and delete what has expired.

    Returns:
        The recovery key, or None if the node's files were not sealed.

    Raises:
        OperationError: backup.disk, backup.recovery_key.
    """
    registers = SealedFolder(config.home / REGISTERS)
    # The files of a restored node are not back yet, and a newer sealed file would hide them.
    key = None if (config.home / UNOPENED).exists() else find_public_half(config.home)
    with disk_errors("backup.disk", _("write the backup")):
        if key is not None:
            header = Header(genesis_hash, find_own_address(config), key)
            write_sealed(backup.sealed.locate_today("node", header.owner), header, _read_files(config))
        registers.delete_expired()
        for file in registers.find_newest("register").values():
            backup.sealed.add_copy(file)
        backup.sealed.delete_expired()
    return key


def fetch_sealed_files(config: Config, backup: BackupFolder) -> str:
    """Put the registers back, and this node's newest sealed file where `unseal` looks for it.

    Returns:
        The fingerprint of the recovery key that opens that file; empty if the backup has none.

    Raises:
        OperationError: backup.disk.
    """
    registers = SealedFolder(config.home / REGISTERS)
    with disk_errors("backup.disk", _RESTORE):
        present = registers.find_newest("register")
        for owner, file in backup.sealed.find_newest("register").items():
            if owner not in present:
                registers.add_copy(file)
        if (own := backup.sealed.find_newest("node").get(find_own_address(config))) is None:
            return ""
        copy_whole(own.path, config.home / UNOPENED)
    with suppress(OperationError):  # `unseal` reports the damage, which must not hold up the ledger.
        return compute_fingerprint(read_header(own.path).recovery_key)
    return ""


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
        (config.home / UNOPENED).unlink(missing_ok=True)
    records = {PurePosixPath(name).stem for name in erased}
    return Unsealed(len(names) - len(erased) - len(kept), len(records), kept)


def find_own_address(config: Config) -> Address:
    """Return the account of this node's key."""
    return address_of_key(Keyring(config.keys_path).entry(NODE_KEY).public_key)


def _read_files(config: Config) -> Iterator[PrivateFile]:
    for path in list_private_files(config):
        with suppress(FileNotFoundError):  # The running node has deleted it meanwhile.
            if path.stat().st_size <= PRIVATE_FILE_BYTES_MAX:
                content = _read_database(path) if path.suffix == ".sqlite" else path.read_bytes()
                yield PrivateFile(path.relative_to(config.home).as_posix(), content)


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
