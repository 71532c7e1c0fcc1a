"""What a node's latest backup does not contain, for `coopd backup run` and `coopd check`."""

from collections.abc import Iterator
from contextlib import closing, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Final, NamedTuple

from node.common.config import Config
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.store.backup import private_files
from node.store.backup.data_directory import (
    MEMBER_DIRECTORY,
    REGISTERS,
    SET_ASIDE,
    UNOPENED,
    list_private_files,
    list_unknown,
)
from node.store.backup.folder import BackupFolder
from node.store.backup.last_backup import LastBackup
from node.store.backup.sealed_folder import SEALED_DAYS_MAX, DatedFile, SealedFolder
from node.store.store import Store
from node.wallet.home import FOUNDER_FOLDER, find_account, find_vault
from node.wallet.keyring import Keyring
from node.wallet.recovery_key import compute_fingerprint, find_public_half
from node.wallet.sealed_file import check_intact, read_header
from protocol.addresses import choose_hrp, format_address
from protocol.contracts import auth
from protocol.contracts.directory.entries import walk_changed
from protocol.types import Address, PublicKey
from protocol.vm.view import View

REGISTER_AGE_DAYS_MAX: Final = 7
"""An older register is reported."""

_PRIVATE_FILES: Final = _(
    "The backup lacks the private files, such as audit findings, the founding files and notification data."
)
_SEND_REGISTER: Final = _("ask the registrar to run: coop kyc backup")


class Omission(NamedTuple):
    """Something that would be lost with this machine, why the backup lacks it, and what to do.

    Args:
        kind: A stable name for scripts.
    """

    kind: str
    what: Message
    why: Message
    do: Message


def list_omissions(config: Config, last: LastBackup) -> list[Omission]:
    """List what the latest backup lacks. A file that is too damaged to tell is listed too."""
    found = list[Omission]()
    try:
        key = find_public_half(config.home)
        found += _find_unsealed(config, key, last)
        found += find_registers(config, key)
        found += _find_directory(config, key, last)
    except OperationError as failure:
        found.append(Omission("unreadable", failure.what, failure.why, failure.do))
    if not last.has_keys:
        found.append(
            Omission(
                "keys",
                _("The backup lacks the node's keys."),
                _("they are written only on request."),
                _("run this once: coopd backup run FOLDER --keys-passphrase FILE"),
            )
        )
    return [*found, *_find_files(config, Path(last.place)), *find_set_aside(config), *_find_overdue(last)]


def find_set_aside(config: Config) -> Iterator[Omission]:
    """Report the private files that an `unseal` could not restore."""
    for path in sorted(config.home.glob(SET_ASIDE)):
        yield Omission(
            "set_aside",
            _("Some private files were not restored, and are kept in {path}.", path=path),
            _("the data directory already had other files with their names."),
            _(
                "to restore them, move the other files away and run coopd backup unseal with that file; "
                "delete it when you no longer need it"
            ),
        )


def _find_overdue(last: LastBackup) -> Iterator[Omission]:
    """Report the files that the latest backup could not let expire, because they delay erasures."""
    today, files = datetime.fromtimestamp(last.made_ms / 1_000, UTC).date(), list[DatedFile]()
    with suppress(OSError):  # The backup's disk need not be available between backups.
        files = BackupFolder(Path(last.place)).sealed.list_files()
    if overdue := [file for file in files if file.age_days < 0 or (today - file.day).days >= SEALED_DAYS_MAX]:
        yield Omission(
            "successor",
            _(
                "Sealed files that are kept for more than {limit} days: {count:,}, beginning with {path}.",
                limit=SEALED_DAYS_MAX,
                count=len(overdue),
                path=overdue[0].path,
            ),
            _("no complete file of a later date replaces them. They may contain erased records."),
            _(
                "complete the backup; only if their content is no longer needed, delete them here, off site "
                "and in the node's directory `registers`"
            ),
        )


def _find_unsealed(config: Config, key: PublicKey | None, last: LastBackup) -> Iterator[Omission]:
    if (config.home / UNOPENED).exists():
        yield Omission(
            "unopened",
            _PRIVATE_FILES,
            _("they are still sealed after the restore."),
            _("ask a director to enter the recovery key: coopd backup unseal"),
        )
    elif key is None:
        yield Omission(
            "recovery_key",
            _PRIVATE_FILES,
            _("this node has no recovery key to encrypt them to."),
            _(
                "get the file from a director, who creates it with coop recovery-key new, and run: coopd "
                "backup key FILE"
            ),
        )
    elif last.sealed_to != compute_fingerprint(key):
        yield Omission(
            "not_sealed",
            _PRIVATE_FILES,
            _("no backup has been made with the current recovery key."),
            _("run the backup again: coopd backup run FOLDER"),
        )


def _find_directory(config: Config, key: PublicKey | None, last: LastBackup) -> Iterator[Omission]:
    what = _("The backup lacks the member directory, or a part of it.")
    if key is None and (config.home / MEMBER_DIRECTORY).exists():
        why = _("this node has no recovery key to encrypt it to.")
        yield Omission("directory", what, why, _("install one: coopd backup key FILE"))
    elif last.directory_missing:
        why = _("this node lacked {count:,} of its items.", count=last.directory_missing)
        do = _("start the other directory nodes, or restore the items: coopd backup unseal FOLDER")
        yield Omission("directory", what, why, do)


def find_registers(config: Config, key: PublicKey | None) -> Iterator[Omission]:
    """Report each registrar on the ledger of whose register this node has no current copy."""
    if not config.store_path.exists():
        return
    with closing(Store.open(config.store_path, readonly=True)) as store, store.view() as state:
        held = [auth.ROLES.parts(row_key) for row_key, __ in auth.ROLES.scan(View(state))]
        has_directory = any(walk_changed(View(state), 0))
        hrp = choose_hrp(store.genesis().is_dev)
    copies = SealedFolder(config.home / REGISTERS).find_newest("register")
    for registrar in [Address(holder) for holder, role in held if role == auth.REGISTRAR]:
        if key is not None and _works_here(config, registrar):
            continue
        if has_directory and registrar not in copies:  # The records are on the directory nodes.
            continue
        if why := _find_fault(copies.get(registrar), key):
            what = _(
                "The backup lacks the current names and KYC records of the registrar {address}.",
                address=format_address(registrar, hrp),
            )
            yield Omission("register", what, why, _SEND_REGISTER)


def _works_here(config: Config, registrar: Address) -> bool:
    """Return whether a registrar keeps the register in the data directory, as a single founder does."""
    wallet = config.home / FOUNDER_FOLDER
    ring = Keyring(wallet / "keys")
    accounts = [find_account(wallet, ring.entry(name).public_key) for name in ring.names()]
    return registrar in accounts or find_vault(wallet, registrar).exists()


def _find_fault(copy: DatedFile | None, key: PublicKey | None) -> Message | None:
    if copy is None:
        return _("this node has no copy of that register.")
    try:
        check_intact(copy.path)
    except OperationError as failure:
        return failure.why
    if key is not None and read_header(copy.path).recovery_key != key:
        return _("its copy is sealed to an earlier recovery key.")
    if copy.age_days > REGISTER_AGE_DAYS_MAX:
        return _("its copy is {age} days old.", age=copy.age_days)
    return None


def _find_files(config: Config, backup: Path) -> Iterator[Omission]:
    limit = private_files.PRIVATE_FILE_BYTES_MAX
    unknown = _("coopd does not use it.")
    large = _("it is larger than {limit} MiB.", limit=limit >> 20)
    left_out = dict.fromkeys(list_unknown(config, backup), unknown)
    for path in list_private_files(config):
        with suppress(FileNotFoundError):
            left_out |= {path: large} if path.stat().st_size > limit else {}
    for path, why in left_out.items():
        yield Omission(
            "file",
            _("The backup lacks {path}.", path=path),
            why,
            _("copy it yourself, or move it out of the data directory"),
        )
