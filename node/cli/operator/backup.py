"""`coopd backup`: the books of a running node in a folder elsewhere, checked, and a node made of them."""

import os
import time
from pathlib import Path
from tempfile import TemporaryDirectory

from cyclopts import App

from node.cli.operator.target_node import read_passphrase
from node.cli.session import session, tr
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, load
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.plugins.loading import install_plugins
from node.daemon.admin.rejoin import find_own
from node.store.backup.create import OnHeight, write_backup
from node.store.backup.folder import GENESIS, SETTINGS, BackupFolder, missing
from node.store.backup.key_backup import read_passphrase_file, restore_keys, save_keys
from node.store.backup.last_backup import LastBackup, save_last_backup
from node.store.backup.restore import make_store, open_backup, walk_blocks
from node.store.bootstrap import load_genesis
from node.store.environment import locked
from node.store.previous_database import PreviousDatabase, replace_store
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.chain.genesis import Genesis

backup_app = App(name="backup", help="Create, verify and restore off-site backups of the ledger.")

NOTE_SECONDS = 5.0
"""How often progress is told."""


@backup_app.command
def run(folder: Path, /, *, keys_passphrase: Path | None = None) -> None:
    """Update a backup with all blocks since the last run. The node can keep running.

    Args:
        folder: Backup location: an off-site disk, or a directory that is copied off site.
        keys_passphrase: Also back up this node's keys, encrypted with the passphrase in this file.
    """
    os.nice(10)  # the node comes first
    config, backup = load(session.home), BackupFolder(folder.expanduser().absolute())
    passphrase = None if keys_passphrase is None else read_passphrase_file(keys_passphrase)
    store = Store.open(config.store_path, readonly=True)
    try:
        written = write_backup(store, backup, _progress(tr("written")))
    finally:
        store.close()
    settings = config.home / CONFIG_FILE
    if settings.exists():
        with disk_errors("backup.disk", _("write the settings into the backup")):
            write_whole(backup.path / SETTINGS, settings.read_bytes())
    if passphrase is not None:
        save_keys(backup, config, read_passphrase(config), passphrase)
    save_last_backup(config, LastBackup(time.time_ns() // 1_000_000, written.last, str(backup.path)))
    if backup.path.stat().st_dev == config.home.stat().st_dev:
        session.terminal.note(tr("This folder is on the same disk as the node: copy it to another location."))
    session.terminal.show(
        {"first": written.first, "last": written.last, "added": written.added, "folder": str(backup.path)},
        tr(
            "{added:,} blocks added; the backup now has blocks {first:,} to {last:,}\n  {folder}",
            added=written.added,
            first=written.first,
            last=written.last,
            folder=backup.path,
        ),
    )


@backup_app.command
def verify(folder: Path, /, *, books: bool = False) -> None:
    """Verify every block in a backup against the operators' signatures, starting from the genesis file.

    Args:
        folder: Backup directory.
        books: Also re-execute every block and compare the resulting state; this takes as long as a restore.
    """
    config, backup = load(session.home), BackupFolder(folder.expanduser().absolute())
    genesis = _load_founding(config, backup)
    start, height = open_backup(backup, genesis, config.restarts), 0
    if books:
        install_plugins(config.plugins)
        with TemporaryDirectory(prefix="coopd-verify-") as place:
            height = make_store(backup, genesis, start, Path(place) / "store", _progress(tr("executed")))
    else:
        note = _progress(tr("checked"))
        for proved in walk_blocks(backup, start):
            height = proved.block.height
            note(height)
    newest = max([stretch.last for stretch in backup.stretches()], default=height)
    if height < newest:
        raise _has_gap(height, newest)
    founding = genesis.compute_hash().hex()
    session.terminal.show(
        {"first": start.height + 1, "last": height, "genesis": founding, "books": books},
        tr(
            "Backup verified: blocks {first:,} to {last:,} of {name}\n  genesis fingerprint {founding}",
            first=start.height + 1,
            last=height,
            name=genesis.name,
            founding=founding,
        )
        + (tr("\n  The books match those that the operators signed.") if books else ""),
    )


@backup_app.command
def restore(folder: Path, /, *, keys_passphrase: Path | None = None) -> None:
    """Restore this node's database from a backup, using the keys in its data directory or in the backup.

    Any existing database is kept until the new one has overtaken it. You can interrupt the restore and run it
    again.

    Args:
        folder: Backup directory.
        keys_passphrase: Also restore the keys from the backup, decrypting them with the passphrase in this
            file.
    """
    from node.daemon.consensus.consensus_keys import read_kept_passphrase

    config, backup = load(session.home), BackupFolder(folder.expanduser().absolute())
    genesis = _load_founding(config, backup)
    config.home.mkdir(mode=0o700, parents=True, exist_ok=True)
    start = open_backup(backup, genesis, config.restarts)
    has_keys = {NODE_KEY, CONSENSUS_KEY} <= set(Keyring(config.keys_path).names())
    if keys_passphrase is None and not has_keys:
        raise _no_keys(config)
    own = find_own(config)
    if own.is_there:
        session.terminal.confirm(
            _("Replace the database, which is at height {height:,}, with the backup?", height=own.height)
        )
    for name, path in ((GENESIS, config.genesis_path), (SETTINGS, config.home / CONFIG_FILE)):
        if not path.exists() and (backup.path / name).exists():
            write_whole(path, (backup.path / name).read_bytes())
    config = load(config.home)
    if keys_passphrase is not None and not has_keys:
        passphrase = read_passphrase_file(keys_passphrase)
        restore_keys(backup, config, passphrase, read_kept_passphrase(config))
    install_plugins(config.plugins)
    draft = config.store_path.with_name("store.restored")
    height = make_store(backup, genesis, start, draft, _progress(tr("executed")))
    with locked(config.store_path):
        replace_store(
            config.store_path, draft, PreviousDatabase(max(own.height, height), wants_all_blocks=True)
        )
    following = _describe_next(config)
    session.terminal.show(
        {"height": height, "home": str(config.home)},
        tr("Restored up to block {height:,}\n{following}", height=height, following=following),
    )


def _describe_next(config: Config) -> str:
    """Say what follows a restore."""
    following = tr("Next: coopd run; the node will fetch newer blocks from its peers.")
    if not config.guard_path.exists():
        following += tr(
            "\nThe node's key has no signing state here, so the node will follow the chain without signing. "
            "Give the\nvalidator a new key (coopd validator rotate) or, if no other copy of the key is in "
            "use anywhere, run\ncoopd keys adopt --after HEIGHT, with the greatest height that the network "
            "has ever reached."
        )
    return following


def _load_founding(config: Config, backup: BackupFolder) -> Genesis:
    """Return the founding document of this node, or that of the backup where there is none.

    Raises:
        OperationError: genesis.*; Failure: the two differ.
    """
    place = backup.path / GENESIS
    if not place.exists():
        raise missing(backup)
    if not config.genesis_path.exists():
        return load_genesis(place)
    own = load_genesis(config.genesis_path)
    if load_genesis(place) != own:
        raise Failure(
            _("This backup belongs to a different co-op."),
            _("{place} does not match {genesis_path}.", place=place, genesis_path=config.genesis_path),
            _("choose another backup, or specify another node's directory with --home"),
            "backup.other",
        )
    return own


def _progress(what: str) -> OnHeight:
    told = time.monotonic()

    def note(height: int) -> None:
        nonlocal told
        if time.monotonic() - told >= NOTE_SECONDS:
            told = time.monotonic()
            session.terminal.note(tr("{what} up to block {height:,}", what=what, height=height))

    return note


def _has_gap(height: int, newest: int) -> Failure:
    return Failure(
        _("The backup is incomplete."),
        _(
            "it has blocks up to {height:,}, but some are missing between there and {newest:,}.",
            height=height,
            newest=newest,
        ),
        _("add the missing blocks from a node: coopd backup run"),
        "backup.damaged",
    )


def _no_keys(config: Config) -> Failure:
    return Failure(
        _("Nothing was restored: this node has no keys."),
        _("{keys_path} contains no keys.", keys_path=config.keys_path),
        _(
            "put copies of the keys there, restore them from the backup with --keys-passphrase, or create "
            "new ones: coopd init"
        ),
        "backup.keys",
    )
