"""`coopd backup`: the books of a running node in a folder elsewhere, checked, and a node made of them."""

import os
import shutil
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Annotated

from cyclopts import App, Parameter

from node.backoffice.directory.backup import (
    Saved,
    count_missing,
    expire_attachments,
    list_directory_files,
    restore_directory,
    save_directory,
)
from node.backoffice.restore_check import list_still_missing
from node.cli.operator.directory_vault import holds_directory, open_directory_vault
from node.cli.operator.finding import Finding, Level
from node.cli.operator.init import make_token
from node.cli.operator.restart_outlook import judge_restart, read_signers
from node.cli.operator.snapshot import check_trusted
from node.cli.operator.target_node import find_place, read_passphrase
from node.cli.session import session, tr
from node.common.config import (
    CONFIG_FILE,
    CONSENSUS_KEY,
    NODE_KEY,
    Config,
    load,
    merge,
    parse_file,
    read_file,
)
from node.common.config_editor import edit_settings
from node.common.errors import OperationError, disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.fingerprint import compute_founding_number
from node.common.i18n.message import _
from node.common.i18n.shared_messages import MISSING_FILE
from node.common.plugins.loading import install_plugins
from node.common.progress import track
from node.daemon.admin.rejoin import find_own
from node.store.backup import private_files
from node.store.backup.create import save_recent_snapshot, write_backup
from node.store.backup.data_directory import UNOPENED
from node.store.backup.folder import GENESIS, KEYS, SETTINGS, BackupFolder, missing
from node.store.backup.history import History, restore_history
from node.store.backup.key_backup import read_passphrase_file, restore_keys, save_keys
from node.store.backup.last_backup import LastBackup, load_last_backup, save_last_backup
from node.store.backup.omissions import Omission, list_omissions
from node.store.backup.restore import (
    Start,
    check_blocks,
    check_reaches,
    make_store,
    open_backup,
    open_recent,
    rests_on_one_key,
)
from node.store.backup.sealed_attachments import SealedAttachments
from node.store.bootstrap import load_genesis
from node.store.environment import locked
from node.store.previous_database import PreviousDatabase, replace_store
from node.store.snapshot_files import SnapshotFolder
from node.store.store import Store
from node.wallet.keyring import Keyring
from node.wallet.recovery_key import (
    PUBLIC_FILE,
    compute_fingerprint,
    derive_recovery_key,
    find_public_half,
    format_public_half,
    read_public_half,
)
from node.wallet.sealed_file import Header, check_intact
from protocol.chain.genesis import Genesis

backup_app = App(name="backup", help="Create, verify and restore off-site backups of the ledger.")

_Hashes = Annotated[tuple[str, ...], Parameter(negative=())]


@backup_app.command
def run(folder: Path, /, *, keys_passphrase: Path | None = None) -> None:
    """Update a backup with the new blocks and the private files, and say what it lacks. The node can keep
    running.

    Args:
        folder: Backup location: an off-site disk, or a directory that is copied off site.
        keys_passphrase: Also back up this node's keys, encrypted with the passphrase in this file.
    """
    os.nice(10)  # the node comes first
    config, backup = load(session.home), BackupFolder(folder.expanduser().absolute())
    passphrase = None if keys_passphrase is None else read_passphrase_file(keys_passphrase)
    with closing(Store.open(config.store_path, readonly=True)) as store:
        added = write_backup(store, backup).added
        _save_settings(config, backup)
        if passphrase is not None:
            save_keys(backup, config, read_passphrase(config), passphrase)
        directory = _save_directory(config, store, backup)
        sealed = private_files.save_private_files(config, backup, store.genesis().compute_hash())
        # The private files must not refer to a block that the backup lacks.
        written = write_backup(store, backup)
        added += written.added
        signers = read_signers(store, written.last)
        last = _record_backup(
            config, backup, time.time_ns() // 1_000_000, written.last, sealed, directory, signers
        )
        expire_attachments(store, backup)
        save_recent_snapshot(store, backup)
    omissions = list_omissions(config, last)
    for omission in () if session.terminal.json else omissions:
        session.terminal.warn(_describe_omission(omission))
    if backup.path.stat().st_dev == config.home.stat().st_dev:
        session.terminal.note(tr("This folder is on the same disk as the node: copy it to another location."))
    session.terminal.show(
        {
            "first": written.first,
            "last": written.last,
            "added": added,
            "folder": str(backup.path),
            "missing": [omission._asdict() for omission in omissions],
        },
        tr(
            "{added:,} blocks added; the backup now has blocks {first:,} to {last:,}\n  {folder}",
            added=added,
            first=written.first,
            last=written.last,
            folder=backup.path,
        ),
    )


def _describe_omission(omission: Omission | Finding) -> str:
    lines = omission.what, _("Why: {why}", why=omission.why), _("Do:  {do}", do=omission.do)
    return "\n  ".join(map(session.terminal.translate, lines))


def _show_restored(
    config: Config, result: dict[str, object], lines: list[str], backup: BackupFolder | None = None
) -> None:
    """Show the result of a restore or an `unseal`, and end with what is still missing."""
    with closing(Store.open(config.store_path, readonly=True)) as store:
        if not holds_directory(config, store) and count_missing(store, config.home):
            lines = [
                *lines,
                tr("The member directory was not restored, because this is not a directory node."),
            ]
    lacking = list_still_missing(config, backup)
    ending = [*map(_describe_omission, lacking)] or [tr("Compared with the ledger, this node lacks nothing.")]
    session.terminal.show(result | {"missing": [one._asdict() for one in lacking]}, "\n".join(lines + ending))


def _save_settings(config: Config, backup: BackupFolder) -> None:
    """Copy the settings. The first backup of a new data directory keeps those that it finds there."""
    own, saved = config.home / CONFIG_FILE, backup.path / SETTINGS
    if own.exists():
        with disk_errors("backup.disk", _("write the settings into the backup")):
            if load_last_backup(config) is None and saved.exists() and saved.read_bytes() != own.read_bytes():
                backup.set_aside(SETTINGS)
            write_whole(saved, own.read_bytes())


def _save_directory(config: Config, store: Store, backup: BackupFolder) -> Saved:
    """Seal the member directory if this node holds it."""
    key = find_public_half(config.home)
    if key is None or not holds_directory(config, store):
        return Saved()
    header = Header(store.genesis().compute_hash(), private_files.find_own_address(config), key)
    return save_directory(store, open_directory_vault(config), backup, header, load_last_backup(config))


@backup_app.command(name="key")
def install_key(file: Path | None = None, /) -> None:
    """Install the public half of the board's recovery key, or show the fingerprint of the installed one.

    Args:
        file: The file that a director wrote with coop recovery-key new.
    """
    config = find_place().configs[0]
    key = read_public_half(file or config.home / PUBLIC_FILE)
    if file is not None:
        installed = find_public_half(config.home)
        if installed not in (None, key):
            session.terminal.confirm(
                _(
                    "Replace the recovery key? Earlier backups still need the old one, and every registrar "
                    "must confirm the new one."
                )
            )
        with disk_errors("backup.disk", _("save the file")):
            write_whole(config.home / PUBLIC_FILE, format_public_half(key))
    fingerprint = compute_fingerprint(key)
    session.terminal.show(
        {"fingerprint": fingerprint},
        tr("Private files are encrypted to the recovery key {fingerprint}", fingerprint=fingerprint),
    )


@backup_app.command
def verify(folder: Path, /, *, books: bool = False, accept_restart: _Hashes = ()) -> None:
    """Verify every block in a backup against the operators' signatures, starting from the genesis file.

    It also says whether today's board could restart the co-op from this backup.

    Args:
        folder: Backup directory.
        books: Also re-execute every block and compare the resulting state; this takes as long as a restore.
        accept_restart: Hash of a restart of the chain, as the board published it; repeat for each restart.
    """
    config, backup = load(session.home), BackupFolder(folder.expanduser().absolute())
    genesis = _load_founding(config, backup)
    start, signers = _open(config, backup, genesis, accept_restart), None
    height: int
    if books:
        height, signers = _execute_backup(config, backup, genesis, start)
    else:
        height = check_blocks(backup, start)
    if height < backup.last_height():
        raise _has_gap(height, backup.last_height())
    for recent in backup.recent.heights():
        open_recent(backup, genesis, start, recent)
    files = [file.path for file in backup.sealed.list_files()]
    files += [file.path for file in SealedAttachments(backup.sealed.path).list_files()]
    for path in track(_("sealed files checked: {done:,} of {total:,}"), files, len(files)):
        check_intact(path)
    outlook = judge_restart(config, height, signers)
    shown = {"first": start.height + 1, "last": height, "genesis": genesis.compute_hash().hex()}
    session.terminal.show(
        shown | {"books": books, "restart": outlook.to_json()},
        tr(
            "Backup verified: blocks {first:,} to {last:,} of {name}\n  genesis fingerprint {founding}",
            first=start.height + 1,
            last=height,
            name=genesis.name,
            founding=compute_founding_number(genesis.compute_hash()),
        )
        + (tr("\n  The books match those that the operators signed.") if books else "")
        + (f"\n  {tr(outlook.what)}" if outlook.level is Level.FINE else f"\n{_describe_omission(outlook)}"),
    )


def _execute_backup(
    config: Config, backup: BackupFolder, genesis: Genesis, start: Start
) -> tuple[int, bytes]:
    """Execute a backup in a temporary database; returns its height, and who ratifies a restart there."""
    install_plugins(config.plugins)
    with TemporaryDirectory(prefix="coopd-verify-") as place:
        path = Path(place) / "store"
        height = make_store(backup, genesis, start, path, limit_bytes=config.database_limit_bytes)
        with closing(Store.open(path, readonly=True, limit_bytes=config.database_limit_bytes)) as store:
            return height, read_signers(store)


@backup_app.command
def restore(
    folder: Path,
    /,
    *,
    keys_passphrase: Path | None = None,
    new_keys: bool = False,
    until: int | None = None,
    accept_restart: _Hashes = (),
    from_snapshot: bool = False,
    block: str = "",
) -> None:
    """Restore this node's database from a backup, using the keys in its data directory or in the backup.

    Any existing database is kept until the new one has overtaken it. You can interrupt the restore and run it
    again. The node gets a fresh consensus key, which a restart record or a key rotation puts to use.

    Args:
        folder: Backup directory.
        keys_passphrase: Also restore the keys from the backup, decrypting them with the passphrase in this
            file.
        new_keys: If the data directory has no keys, create a new node key, and so a new account.
        until: Last block to restore. Later ones are given up by a restart, or fetched from other nodes.
        accept_restart: Hash of a restart of the chain, as the board published it; repeat for each restart.
        from_snapshot: Begin with the backup's newest snapshot, so that the counter can open sooner. The
            command restore-history adds the earlier blocks afterwards.
        block: Block ID that the snapshot must have, from a source that you trust. It implies --from-snapshot.
    """
    config, backup = load(session.home), BackupFolder(folder.expanduser().absolute())
    genesis = _load_founding(config, backup)
    config.home.mkdir(mode=0o700, parents=True, exist_ok=True)
    first = _open(config, backup, genesis, accept_restart)
    start = _choose_start(backup, genesis, first, until, block, from_snapshot=from_snapshot or bool(block))
    if start.unconfirmed or until is not None:  # Once copied, the backup's settings count as the node's own.
        check_reaches(backup, start, until)
    has_keys = NODE_KEY in Keyring(config.keys_path).names()
    if keys_passphrase is None and not has_keys and not new_keys:
        raise _no_keys(config)
    own = find_own(config)
    if own.is_there:
        session.terminal.confirm(
            _("Replace the database, which is at height {height:,}, with the backup?", height=own.height)
        )
    config = _copy_settings(config, backup)
    if not has_keys:
        _provide_keys(config, backup, keys_passphrase)
    install_plugins(config.plugins)
    recent_draft = config.store_path.with_name("store.recent")
    draft = config.restored_path if start is first else recent_draft
    height = make_store(backup, genesis, start, draft, limit_bytes=config.database_limit_bytes, until=until)
    if accept_restart:
        edit_settings(config.home, {"accepted_restarts": ["0x" + one.hex() for one in start.trust.accepted]})
    with locked(config.store_path):
        replace_store(
            config.store_path, draft, PreviousDatabase(max(own.height, height), wants_all_blocks=True)
        )
        SnapshotFolder(config.snapshots_path).drop_above(height)
        shutil.rmtree(recent_draft, ignore_errors=True)
    following = _complete_directory(config, backup)
    _show_restored(
        config,
        {"height": height, "home": str(config.home), "isSealed": (config.home / UNOPENED).exists()},
        [tr("Restored up to block {height:,}\n{following}", height=height, following=following)],
        backup,
    )


def _choose_start(
    backup: BackupFolder,
    genesis: Genesis,
    first: Start,
    until: int | None,
    block: str,
    *,
    from_snapshot: bool,
) -> Start:
    """Return the newest snapshot if the operator asks for it, and otherwise the backup's first state."""
    recent = open_recent(backup, genesis, first, until) if from_snapshot else None
    if from_snapshot and recent is None:
        session.terminal.note(
            tr("The backup has no recent snapshot to begin with, so all its blocks are executed.")
        )
    elif not from_snapshot and backup.recent.heights():
        session.terminal.note(
            tr("All blocks are executed. To open the counter sooner, interrupt this and add --from-snapshot.")
        )
    start = recent or first
    if start.header is not None:
        check_trusted(start.height, start.header.compute_id(), block)
    if recent is not None and not block and rests_on_one_key(genesis, recent):
        raise OperationError(
            "backup.one_signer",
            _("Nothing was restored: one operator could have forged the snapshot."),
            _("the ledger has had a single validator, whose key can certify any books."),
            _(
                "get the ID of block {height:,} from somebody who could not write to this backup, and add "
                "--block ID; or restore without --from-snapshot",
                height=recent.height,
            ),
        )
    return start


@backup_app.command(name="restore-history")
def add_history(folder: Path, /) -> None:
    """Add the earlier blocks, receipts and journals to a node that began with a snapshot.

    The node can keep running, and you can interrupt the command. At the end, stop the node and run the
    command once more.

    Args:
        folder: Backup directory.
    """
    os.nice(10)  # the node comes first
    config, backup = load(session.home), BackupFolder(folder.expanduser().absolute())
    _load_founding(config, backup)
    install_plugins(config.plugins)
    history = restore_history(config, backup)
    texts = {
        History.PRESENT: _("This node already has all the history that the backup has."),
        History.READY: _(
            "The history is verified, but not in use yet. Stop the node, run this command again, and start "
            "the node."
        ),
        History.RESTORED: _(
            "The history is restored. Start the node, and restart its gateway if that runs separately."
        ),
    }
    session.terminal.show({"state": history.name.lower()}, tr(texts[history]))


def _copy_settings(config: Config, backup: BackupFolder) -> Config:
    """Give a data directory the backup's genesis file and settings, unless it has its own."""
    for name, path in ((GENESIS, config.genesis_path), (SETTINGS, config.home / CONFIG_FILE)):
        if not path.exists() and (backup.path / name).exists():
            write_whole(path, (backup.path / name).read_bytes())
    return load(config.home)


def _provide_keys(config: Config, backup: BackupFolder, passphrase_file: Path | None) -> None:
    """Give a node without keys those of the backup, or else a new node key."""
    from node.daemon.consensus.consensus_keys import read_kept_passphrase

    kept = read_kept_passphrase(config)
    if passphrase_file is not None:
        restore_keys(backup, config, read_passphrase_file(passphrase_file), kept)
    else:
        Keyring(config.keys_path).create(NODE_KEY, kept)


@backup_app.command
def unseal(file: Path | None = None, /) -> None:
    """Restore the private files and the member directory from a backup. A director enters the recovery key.

    Whatever the ledger has recorded as erased is left out, and no existing file is overwritten.

    Args:
        file: A file from the directory `sealed` of a backup; or the whole backup, for the member directory
            alone. Default: what the restore found.
    """
    config = load(session.home)
    private, of_directory = _find_sealed(config, file)
    with closing(Store.open(config.store_path, readonly=True)) as store:
        secret = derive_recovery_key(session.terminal.read_secret(_("recovery key")))
        done = private and private_files.unseal(config, store, private, secret)
        items = (
            restore_directory(store, open_directory_vault(config), of_directory, secret)
            if of_directory
            else None
        )
    of_items = _(
        "Items of the member directory restored: {restored:,}. Left out because they were erased or "
        "replaced: {left_out:,}."
    )
    lines = [tr(of_items, restored=items.restored, left_out=items.left_out)] if items else []
    if done:
        for name in done.kept:
            session.terminal.note(
                tr("{name} is here already with other content, and was left as it is.", name=name)
            )
        text = _(
            "Private files restored: {restored:,}. KYC records left out because they were erased: {erased:,}."
        )
        lines.insert(0, tr(text, restored=done.restored, erased=done.erased))
    shown = (done or private_files.Unsealed(0, 0, []))._asdict()
    _show_restored(config, shown | ({"directory": items._asdict()} if items else {}), lines)


def _find_sealed(config: Config, file: Path | None) -> tuple[Path | None, list[Path]]:
    """Return the node's sealed file and those of the member directory, of which there is at least one."""
    private, of_directory, last = None, list[Path](), load_last_backup(config)
    if file is None:
        private = config.home / UNOPENED if (config.home / UNOPENED).exists() else None
        of_directory = list_directory_files(BackupFolder(Path(last.place))) if last else []
    elif file.is_dir():
        of_directory = list_directory_files(BackupFolder(file))
    elif "-directory-" in file.name:
        of_directory = [file]
    else:
        private = file
    if of_directory:
        with closing(Store.open(config.store_path, readonly=True)) as store:
            of_directory = of_directory if holds_directory(config, store) else []
    if private is not None or of_directory:
        return private, of_directory
    if file is None:
        why = MISSING_FILE(path=config.home / UNOPENED)
        do = _("run coopd backup restore first, or name a file from the directory `sealed` of the backup")
    else:
        why = _("the backup has no member directory, or this node does not hold the role directory.")
        do = _(
            "use the backup of a directory node, on a node that the board has named: coop directory appoint"
        )
    raise Failure(_("There is nothing to unseal."), why, do, "cli.nothing", Exit.USAGE)


def _open(config: Config, backup: BackupFolder, genesis: Genesis, typed: tuple[str, ...]) -> Start:
    """Open a backup with the restarts that the operator accepts, in the settings or on the command line.

    A data directory without settings also uses those in the backup, which a restore copies into it.
    """
    confirmed = config.restarts + merge(config, {"accepted_restarts": typed}, "--accept-restart").restarts
    unconfirmed = []
    if not (config.home / CONFIG_FILE).exists():
        path = backup.path / SETTINGS
        listed = parse_file(path, read_file(path)).get("accepted_restarts", ())
        saved = merge(config, {"accepted_restarts": listed}, str(path)).restarts
        unconfirmed = [one for one in saved if one not in confirmed]
    for one in unconfirmed:
        session.terminal.warn(
            tr(
                "The settings in the backup accept the restart 0x{hash}. Check that the board published "
                "this hash.",
                hash=one.hex(),
            )
        )
    return open_backup(backup, genesis, tuple(dict.fromkeys([*unconfirmed, *confirmed])), tuple(unconfirmed))


def _record_backup(
    config: Config,
    backup: BackupFolder,
    made_ms: int,
    height: int,
    sealed: private_files.Sealed,
    directory: Saved,
    signers: bytes,
) -> LastBackup:
    has_keys = (backup.path / KEYS).exists()
    last = LastBackup(
        made_ms,
        height,
        str(backup.path),
        has_keys,
        sealed.fingerprint,
        directory.missing,
        sealed.since,
        sealed.taken_until,
        directory.never_received,
        signers,
    )
    save_last_backup(config, last)
    return last


def _complete_directory(config: Config, backup: BackupFolder) -> str:
    """Add what a new data directory lacks besides the database, and say what follows."""
    from node.daemon.consensus.consensus_keys import OwnKeys

    keys = OwnKeys(config, lambda: read_passphrase(config))
    if keys.find_fresh() is None:
        keys.create()
    with closing(Store.open(config.store_path, readonly=True)) as store:
        head = store.head()
        record, signers = store.epoch_at(head.height + 1), read_signers(store)
    first, *others = record.validators
    if not config.token_path.exists():
        make_token(config)
    is_new = not config.last_backup_path.exists()  # The directory that was backed up still has its files.
    sealed, is_sealed = private_files.fetch_sealed_files(config, backup), (config.home / UNOPENED).exists()
    if is_new or sealed.fingerprint:
        _record_backup(config, backup, head.time_ms, head.height, sealed, Saved(), signers)
    steps = []
    if is_sealed:
        steps.append(
            tr("Next, a director enters the recovery key for the private files: coopd backup unseal")
        )
    elif is_new:
        steps.append(
            tr("The backup has no private files of this node, such as audit findings or a founder's keys.")
        )
    node_key = Keyring(config.keys_path).entry(NODE_KEY).public_key
    if not others and (first.node_key == node_key or first.operator == config.operator):
        key = keys.find_in(record)
        can_adopt = key is not None and key.name == CONSENSUS_KEY and not key.may_sign
        return "\n".join([*steps, *_describe_start_alone(head.height, first.operator, can_adopt=can_adopt)])
    return "\n".join([*steps, _describe_start(config)])


def _describe_start_alone(height: int, operator: str, *, can_adopt: bool) -> Iterator[str]:
    """Tell a sole validator how to start without signing the lost heights a second time."""
    yield tr(
        "This is the only validator, so anything recorded after block {height:,} is lost.", height=height
    )
    yield tr(
        "Do not start the node yet. First give up those blocks with a restart record, which the board signs:"
    )
    yield f"  coopd consensus restart propose restart.bin --engine raft --keep {operator}"
    if can_adopt:
        yield tr("Only if the node never ran after the backup, you can let its key sign again instead:")
        yield f"  coopd keys adopt --after {height}"
    yield tr("Then start the node: coopd run")


def _describe_start(config: Config) -> str:
    following = tr("Next: coopd run; the node will fetch newer blocks from its peers.")
    if not config.guard_path.exists():
        following += tr(
            "\nThe node's key has no signing state here, so the node will follow the chain without signing. "
            "Give the\nvalidator a new key (coopd validator rotate) or, if no other copy of the key is in "
            "use anywhere, run\ncoopd keys adopt --after HEIGHT, with the greatest height that the network "
            "has ever reached."
        )
    return following + tr("\nIf every node was lost, do not start it yet: see coopd consensus restart --help")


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
            "new ones with --new-keys"
        ),
        "backup.keys",
    )
