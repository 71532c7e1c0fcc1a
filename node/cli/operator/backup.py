"""`coopd backup`: the books of a running node in a folder elsewhere, checked, and a node made of them."""

import os
import time
from pathlib import Path
from tempfile import TemporaryDirectory

from cyclopts import App

from node.cli.operator.rejoin import find_own
from node.cli.operator.target_node import read_passphrase
from node.cli.session import say, session
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, load
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_whole
from node.common.i18n.message import Bilingual
from node.common.plugins.loading import install_plugins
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
        written = write_backup(store, backup, _progress(say("written", "已写入")))
    finally:
        store.close()
    settings = config.home / CONFIG_FILE
    if settings.exists():
        with disk_errors("backup.disk", Bilingual("write the settings into the backup", "把设置写入备份")):
            write_whole(backup.path / SETTINGS, settings.read_bytes())
    if passphrase is not None:
        save_keys(backup, config, read_passphrase(config), passphrase)
    save_last_backup(config, LastBackup(time.time_ns() // 1_000_000, written.last, str(backup.path)))
    if backup.path.stat().st_dev == config.home.stat().st_dev:
        session.terminal.note(
            say(
                "This folder is on the same disk as the node: copy it to another location.",
                "这个文件夹与节点在同一块磁盘上，请再复制到别处。",
            )
        )
    session.terminal.show(
        {"first": written.first, "last": written.last, "added": written.added, "folder": str(backup.path)},
        say(
            "{added:,} blocks added; the backup now has blocks {first:,} to {last:,}\n  {folder}",
            "已添加 {added:,} 个区块；现有区块 {first:,} 至 {last:,}\n  {folder}",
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
            height = make_store(
                backup, genesis, start, Path(place) / "store", _progress(say("executed", "已执行"))
            )
    else:
        note = _progress(say("checked", "已核对"))
        for proved in walk_blocks(backup, start):
            height = proved.block.height
            note(height)
    newest = max([stretch.last for stretch in backup.stretches()], default=height)
    if height < newest:
        raise _has_gap(height, newest)
    founding = genesis.compute_hash().hex()
    session.terminal.show(
        {"first": start.height + 1, "last": height, "genesis": founding, "books": books},
        say(
            "Backup verified: blocks {first:,} to {last:,} of {name}\n  genesis fingerprint {founding}",
            "核对无误：{name} 的区块 {first:,} 至 {last:,}\n  创立文件的哈希值 {founding}",
            first=start.height + 1,
            last=height,
            name=genesis.name,
            founding=founding,
        )
        + (
            say("\n  The books match those that the operators signed.", "\n  账目与运营方签名确认的一致。")
            if books
            else ""
        ),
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
            Bilingual(
                "Replace the database, which is at height {height:,}, with the backup?",
                "用备份替换高度为 {height:,} 的数据库吗？",
                height=own.height,
            )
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
    height = make_store(backup, genesis, start, draft, _progress(say("executed", "已执行")))
    with locked(config.store_path):
        replace_store(
            config.store_path, draft, PreviousDatabase(max(own.height, height), wants_all_blocks=True)
        )
    following = _describe_next(config)
    session.terminal.show(
        {"height": height, "home": str(config.home)},
        say(
            "Restored up to block {height:,}\n{following}",
            "已恢复到区块 {height:,}\n{following}",
            height=height,
            following=following,
        ),
    )


def _describe_next(config: Config) -> str:
    """Say what follows a restore."""
    following = say(
        "Next: coopd run; the node will fetch newer blocks from its peers.",
        "较新的区块会从其他节点获取。下一步：coopd run",
    )
    if not config.guard_path.exists():
        following += say(
            "\nThe node's key has no signing state here, so the node will follow the chain without signing. "
            "Give the\nvalidator a new key (coopd validator rotate) or, if no other copy of the key is in "
            "use anywhere, run\ncoopd keys adopt --after HEIGHT, with the greatest height that the network "
            "has ever reached.",
            "\n"
            "这里没有这把密钥的签名记录：节点只跟随，不签名。请换新密钥：coopd validator rotate\n"
            "如果这把密钥没有在别处使用，也可以填入全网有过的最高高度：coopd keys adopt --after "
            "HEIGHT",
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
            Bilingual("This backup belongs to a different co-op.", "这是另一家合作社的备份。"),
            Bilingual(
                "{place} does not match {genesis_path}.",
                "{place} 与 {genesis_path} 不同。",
                place=place,
                genesis_path=config.genesis_path,
            ),
            Bilingual(
                "choose another backup, or specify another node's directory with --home",
                "请指定另一份备份，或另一节点的文件夹：--home",
            ),
            "backup.other",
        )
    return own


def _progress(what: str) -> OnHeight:
    told = time.monotonic()

    def note(height: int) -> None:
        nonlocal told
        if time.monotonic() - told >= NOTE_SECONDS:
            told = time.monotonic()
            session.terminal.note(
                say("{what} up to block {height:,}", "{what}到区块 {height:,}", what=what, height=height)
            )

    return note


def _has_gap(height: int, newest: int) -> Failure:
    return Failure(
        Bilingual("The backup is incomplete.", "备份不完整。"),
        Bilingual(
            "it has blocks up to {height:,}, but some are missing between there and {newest:,}.",
            "有到 {height:,} 为止的区块，之后到 {newest:,} 之前有缺少。",
            height=height,
            newest=newest,
        ),
        Bilingual("add the missing blocks from a node: coopd backup run", "请让节点补上：coopd backup run"),
        "backup.damaged",
    )


def _no_keys(config: Config) -> Failure:
    return Failure(
        Bilingual("Nothing was restored: this node has no keys.", "没有恢复：本节点没有密钥。"),
        Bilingual("{keys_path} contains no keys.", "{keys_path} 中没有。", keys_path=config.keys_path),
        Bilingual(
            "put copies of the keys there, restore them from the backup with --keys-passphrase, or create "
            "new ones: coopd init",
            "请把密钥副本放入该处，或用 --keys-passphrase 取备份中的密钥，或新建：coopd init",
        ),
        "backup.keys",
    )
