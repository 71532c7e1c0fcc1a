"""Make a snapshot of a store, verify one, and create a store from one.

Making reads one moment of the database: the node goes on meanwhile, and the pages it replaces are kept alive
until the walk ends (some seconds). The state of an earlier height is put together from what later blocks
replaced, so that all nodes make a snapshot of the same height whenever they come to it.

Cost: about 10 us a row to make, 5 to check, 10 to found a store. Making sorts the rows on the disk, so its
memory does not grow with the state.
"""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.common.progress import track
from node.store.restart import check_accepted
from node.store.snapshot_anchor import load_anchor
from node.store.snapshot_files import SnapshotFolder, damaged
from node.store.snapshot_rows import SortedRows
from node.store.store import Store
from protocol.chain.genesis import Genesis
from protocol.chain.restart import is_restart
from protocol.errors import Rejected
from protocol.merkle.salts import SALTING_KEY, decode_salting
from protocol.sync.snapshot import (
    Anchor,
    Manifest,
    check_anchor,
    check_chunk,
    check_manifest,
    make_row,
)
from protocol.types import Hash32, Height

_READING: Final = _("records read for the snapshot: {done:,} of {total:,}")
_CHECKING: Final = _("chunks of the snapshot checked: {done:,} of {total:,}")


def create_snapshot(store: Store, folder: SnapshotFolder, height: int | None = None) -> Manifest:
    """Make a snapshot of a height; None is the head.

    Raises:
        OperationError: snapshot.unavailable.
    """
    genesis = store.genesis()
    height = store.head().height if height is None else height
    with store.snapshot() as (txn, view), store.view_at(height) as state:
        anchor = load_anchor(txn, height) if 0 < height <= view.height else None
        if state is None or anchor is None:
            raise OperationError(
                "snapshot.unavailable",
                _("No snapshot was created at height {height:,}.", height=height),
                _(
                    "the chain ends at {height:,}, and states are kept from height {oldest:,} on; genesis "
                    "needs no snapshot.",
                    height=view.height,
                    oldest=view.oldest(),
                ),
                _("choose a height in that range, or omit it to use the latest"),
            )
        salting = decode_salting(state.get(SALTING_KEY))
        pairs = track(_READING, state.scan(b""), view.count())
        folder.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        rows = SortedRows((make_row(key, value, salting) for key, value in pairs), folder.path)
    with closing(rows):
        manifest = folder.save(anchor, rows.count, rows.cut(genesis.tree_bits), salting)
    try:
        check_manifest(manifest, anchor.header)
    except Rejected as refusal:
        raise AssertionError(f"the state of height {height} has another root: {refusal}") from refusal
    return manifest


@dataclass(frozen=True, slots=True)
class Verified:
    """A snapshot whose anchor and manifest hold; its chunks are checked as they are read.

    Args:
        paths: of the chunks, in order.
    """

    genesis: Genesis
    manifest: Manifest
    anchor: Anchor
    paths: tuple[bytes, ...]

    def read(self, folder: SnapshotFolder) -> Iterator[tuple[tuple[bytes, bytes], ...]]:
        """Read the keys and values of each chunk, checked.

        Raises:
            OperationError: snapshot.missing, snapshot.damaged.
        """
        height, chunks = self.manifest.height, self.manifest.chunks
        for at, (entry, path) in enumerate(
            zip(track(_CHECKING, chunks, len(chunks)), self.paths, strict=True), 1
        ):
            data = folder.load_chunk(height, entry.digest)
            try:
                pairs = check_chunk(data, path, entry.digest, self.genesis.tree_bits, self.manifest.salting)
            except Rejected as refusal:
                raise damaged(
                    height,
                    _(
                        "chunk {at} of {count}: {refusal}",
                        at=at,
                        count=len(chunks),
                        refusal=as_message(refusal),
                    ),
                ) from refusal
            if len(data) != entry.size_bytes:
                raise damaged(
                    height,
                    _(
                        "chunk {at} has {count} bytes, which does not match the manifest",
                        at=at,
                        count=len(data),
                    ),
                )
            yield pairs


def open_snapshot(
    folder: SnapshotFolder, height: int, genesis: Genesis, accepted: tuple[Hash32, ...] = ()
) -> Verified:
    """Check anchor and manifest of a snapshot; trusts the genesis document alone.

    Args:
        accepted: restarts of the chain that the operator accepted by hand.

    Raises:
        OperationError: snapshot.missing, snapshot.damaged, restart.not_accepted.
    """
    manifest, anchor = folder.load_manifest(height), folder.load_anchor(height)
    restarts = [seal.record for seal in anchor.seals if is_restart(seal.header, seal.record)]
    try:
        if anchor.header.height != height:
            raise damaged(
                height,
                _("its height is {height:,}", height=anchor.header.height),
            )
        # Damage is ruled out first, so that nobody is asked to accept a record that is not valid.
        check_anchor(genesis, anchor, accepted=tuple(record.compute_hash() for record in restarts))
        for record in restarts:
            check_accepted(record, accepted)
        return Verified(genesis, manifest, anchor, check_manifest(manifest, anchor.header))
    except Rejected as refusal:
        raise damaged(height, as_message(refusal)) from refusal


def check_rows(verified: Verified, folder: SnapshotFolder) -> None:
    """Check every chunk of a snapshot.

    Raises:
        OperationError: snapshot.missing, snapshot.damaged.
    """
    rows = sum(len(pairs) for pairs in verified.read(folder))
    if rows != verified.manifest.rows:
        raise damaged(
            verified.manifest.height,
            _("it has {rows:,} rows, which does not match the manifest", rows=rows),
        )


def adopt_snapshot(store: Store, folder: SnapshotFolder, manifest: Manifest, anchor: Anchor) -> None:
    """Put a snapshot that was fetched in the place of a shorter chain, and forget what was fetched.

    Raises:
        OperationError: snapshot.damaged: a chunk changed on disk; it is to be fetched again. store.disk_low.
    """
    bits = store.genesis().tree_bits
    chunks = list(zip(manifest.chunks, check_manifest(manifest, anchor.header), strict=True))

    def read() -> Iterator[tuple[tuple[bytes, bytes], ...]]:
        for entry, path in chunks:
            try:
                data = folder.load_incoming(entry.digest) or b""
                yield check_chunk(data, path, entry.digest, bits, manifest.salting)
            except Rejected as refusal:
                folder.drop_incoming(entry.digest)
                raise damaged(
                    manifest.height,
                    _("a downloaded chunk: {refusal}", refusal=as_message(refusal)),
                ) from refusal

    store.adopt(anchor, read)
    folder.clear_incoming()


def restore_store(verified: Verified, folder: SnapshotFolder, path: Path) -> Height:
    """Found a store on a snapshot, whole or not at all; return its height.

    Raises:
        OperationError: snapshot.missing, snapshot.damaged, store.exists, store.locked, store.disk_low.
    """
    Store.restore(path, verified.genesis, verified.anchor, verified.read(folder))
    return verified.manifest.height
