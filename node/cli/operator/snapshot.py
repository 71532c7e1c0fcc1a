"""`coopd snapshot`: make, list and check snapshots of the state, and found a node on one."""

import os
from pathlib import Path
from typing import Any

from cyclopts import App

from node.cli.session import session, tr
from node.common.config import load
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.store.bootstrap import load_genesis
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import Verified, check_rows, create_snapshot, open_snapshot, restore_store
from node.store.store import Store
from protocol.sync.snapshot import Manifest

snapshot_app = App(
    name="snapshot", help="Manage state snapshots, which let a new node start without replaying every block."
)


@snapshot_app.command
def create(*, height: int | None = None) -> None:
    """Create a snapshot of a running or stopped node; the latest two are kept.

    Args:
        height: Block height of the snapshot. Default: the latest.
    """
    os.nice(10)  # the node comes first
    config = load(session.home)
    folder = SnapshotFolder(config.snapshots_path)
    store = Store.open(config.store_path, readonly=True)
    try:
        manifest = create_snapshot(store, folder, height)
    finally:
        store.close()
    _show(manifest, folder.place(manifest.height), tr("Created"))


@snapshot_app.command(name="ls")
def list_() -> None:
    """List this node's snapshots."""
    folder = SnapshotFolder(load(session.home).snapshots_path)
    manifests = [folder.load_manifest(height) for height in folder.heights()]
    session.terminal.show(
        [_form(manifest, folder.place(manifest.height)) for manifest in manifests],
        "\n".join(_line(manifest) for manifest in manifests) or tr("no snapshots yet: coopd snapshot create"),
    )


@snapshot_app.command
def verify(height: int | None = None, /, *, source: Path | None = None, block: str = "") -> None:
    """Verify every chunk of a snapshot, and the epochs from genesis up to it.

    Args:
        height: Height of the snapshot to use. Default: the latest.
        source: Snapshot directory. Default: this node's.
        block: Block ID that the snapshot must have, obtained from a source that you trust.
    """
    folder, verified = _open(height, source, block)
    check_rows(verified, folder)
    _show(verified.manifest, folder.place(verified.manifest.height), tr("Snapshot verified:"))


@snapshot_app.command
def restore(height: int | None = None, /, *, source: Path | None = None, block: str = "") -> None:
    """Create this node's database from a snapshot; the data directory must not already have one.

    Args:
        height: Height of the snapshot to use. Default: the latest.
        source: Snapshot directory. Default: this node's.
        block: Block ID that the snapshot must have, obtained from a source that you trust.
    """
    config = load(session.home)
    folder, verified = _open(height, source, block)
    restore_store(verified, folder, config.store_path)
    _show(
        verified.manifest,
        config.store_path,
        tr("Restored"),
        tr("The node will fetch later blocks from its peers: coopd run"),
    )


def _open(height: int | None, source: Path | None, block: str) -> tuple[SnapshotFolder, Verified]:
    config = load(session.home)
    genesis = load_genesis(config.genesis_path)
    folder = SnapshotFolder(config.snapshots_path if source is None else source)
    newest = max(folder.heights(), default=0)
    verified = open_snapshot(folder, newest if height is None else height, genesis, config.restarts)
    block_id = verified.manifest.block_id.hex()
    check_trusted(verified.manifest.height, verified.manifest.block_id, block)
    if not block:
        session.terminal.note(
            tr(
                "This does not prove that the other operators have the same chain. Ask one of them for the "
                "ID\nof block {height:,}: it must be 0x{block}. To compare it, add --block ID.",
                height=verified.manifest.height,
                block=block_id,
            )
        )
    return folder, verified


def check_trusted(height: int, block_id: bytes, trusted: str) -> None:
    """Check that the block of a snapshot has the ID that was typed, if one was.

    Raises:
        OperationError: snapshot.other.
    """
    if trusted and trusted.removeprefix("0x") != block_id.hex():
        raise OperationError(
            "snapshot.other",
            _("This is not the snapshot that you trust."),
            _("its block at height {height:,} is {block_id}.", height=height, block_id=block_id.hex()),
            _("use another copy, and ask other operators for the ID of that block"),
        )


def _show(manifest: Manifest, place: Path, what: str, then: str = "") -> None:
    session.terminal.show(_form(manifest, place), f"{what} {_line(manifest)}\n  {place}\n{then}")


def _form(manifest: Manifest, place: Path) -> dict[str, Any]:
    return {
        "height": manifest.height,
        "block": "0x" + manifest.block_id.hex(),
        "stateRoot": "0x" + manifest.state_root.hex(),
        "epoch": manifest.epoch,
        "rows": manifest.rows,
        "chunks": len(manifest.chunks),
        "sizeBytes": manifest.size_bytes,
        "place": str(place),
    }


def _line(manifest: Manifest) -> str:
    return tr(
        "height {height:,}   {rows:,} rows   {chunks:,} chunks   {size:,} bytes   epoch {epoch}  "
        " state {root}...",
        height=manifest.height,
        rows=manifest.rows,
        chunks=len(manifest.chunks),
        size=manifest.size_bytes,
        epoch=manifest.epoch,
        root=manifest.state_root.hex()[:16],
    )
