"""Incremental backup of a running node.

Committed blocks never change, so no long read transaction is needed: each block is read alone, and verified
against its certificate before it is written.
"""

from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Final, NamedTuple

from node.common.errors import OperationError, disk_errors
from node.common.files import write_whole
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.progress import track
from node.store.backup.folder import GENESIS, BackupFolder, BlockRange, StoredBlock
from node.store.snapshots import create_snapshot
from node.store.store import Store
from protocol import codec
from protocol.types import Height

PRUNED_MEANWHILE: Final = 16
"""So many old states may be given up by the running node while a snapshot of the oldest one is made."""

BLOCKS_AFTER_SNAPSHOT_MAX: Final = 10_000
"""With more blocks after its newest snapshot, a backup gets a new one. A restore executes them in minutes."""

_WRITING: Final = _("blocks written: {done:,} of {total:,}")


class Written(NamedTuple):
    """What a backup has now.

    Args:
        first: height of its first block.
        last: height of its last block.
        added: blocks that were written now.
    """

    first: int
    last: int
    added: int


def write_backup(store: Store, folder: BackupFolder) -> Written:
    """Write every block that a backup lacks, up to the head of this moment.

    Raises:
        OperationError: backup.other, backup.gap, backup.unsound, backup.disk.
    """
    head = store.head().height
    _write_founding(store, folder)
    first = _find_first(store, folder)
    _check_same_chain(store, folder, head)
    added = 0
    for gap in find_gaps(folder.stretches(), first, head):
        if gap.first <= store.base():
            raise _gap(gap.first, store.base())
        count = gap.last - gap.first + 1
        folder.save(Height(gap.first), track(_WRITING, read_blocks(store, gap), count))
        added += count
    return Written(first, max(head, folder.last_height()), added)


def save_recent_snapshot(store: Store, folder: BackupFolder) -> None:
    """Add a snapshot of the newest block that `write_backup` has just written or compared, if one is due.

    Raises:
        OperationError: backup.disk, snapshot.unavailable.
    """
    height = min(store.head().height, folder.last_height())
    newest = max((0, *folder.snapshots.heights(), *folder.recent.heights()))
    with disk_errors("backup.disk", _("write the backup")):
        folder.recent.clear_drafts()
        if height - newest > BLOCKS_AFTER_SNAPSHOT_MAX:
            create_snapshot(store, folder.recent, height)


def find_gaps(stretches: Sequence[BlockRange], first: int, last: int) -> list[BlockRange]:
    """List which heights of a range no stretch has."""
    gaps, at = [], first
    for stretch in (*stretches, BlockRange(last + 1, last + 1)):
        if at < stretch.first and at <= last:
            gaps.append(BlockRange(at, min(stretch.first - 1, last)))
        at = max(at, stretch.last + 1)
    return gaps


def _write_founding(store: Store, folder: BackupFolder) -> None:
    """Write the founding document, or check that it is the one that is there."""
    founding, path = store.genesis().encode(), folder.path / GENESIS
    with disk_errors("backup.disk", _("write the backup")):
        folder.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not path.exists():
            write_whole(path, founding)
        is_same = path.read_bytes() == founding
    if not is_same:
        raise _other(folder, _("its genesis file is different"))


def _find_first(store: Store, folder: BackupFolder) -> int:
    """Return the first height of a backup; where this node lacks the first blocks, begin with a snapshot."""
    snapshots = folder.snapshots
    if not (snapshots.heights() or folder.stretches() or not store.base()):
        height = min(store.head().height, store.oldest_state() + PRUNED_MEANWHILE)
        with disk_errors("backup.disk", _("write the backup")):
            create_snapshot(store, snapshots, height)
    return max(snapshots.heights(), default=0) + 1


def _check_same_chain(store: Store, folder: BackupFolder, head: Height) -> None:
    """Check that a backup and this node agree on the newest block that both have."""
    stretch = max((one for one in folder.stretches() if one.first <= head), default=None)
    if stretch is None or (height := min(stretch.last, head)) <= store.base():
        return
    stored = next(islice(folder.read(stretch), height - stretch.first, None))
    if stored.block != store.block_bytes(height):
        raise _other(folder, _("its block {last:,} is different", last=height))


def read_blocks(store: Store, stretch: BlockRange) -> Iterator[StoredBlock]:
    """Read some blocks of a node as a backup has them.

    Raises:
        OperationError: backup.unsound.
    """
    for height in range(stretch.first, stretch.last + 1):
        found = store.served_block(height)
        if found is None:
            raise OperationError(
                "backup.unsound",
                _("The backup was not completed: a block on this node's disk is damaged."),
                _("block {height:,} does not match the block that was committed.", height=height),
                _(
                    "leave the node running so that it fetches the block again from its peers, then repeat "
                    "this command"
                ),
            )
        record = store.epoch_at(height)
        begins = record.number > 0 and record.first_height == height
        yield StoredBlock(*found, codec.encode(record.to_value()) if begins else b"")


def _other(folder: BackupFolder, why: Message) -> OperationError:
    return OperationError(
        "backup.other",
        _("Nothing was written: the folder contains a backup of a different chain."),
        SENTENCE_ABOUT(subject=folder.path, text=why),
        _("choose a different folder"),
    )


def _gap(height: int, base: int) -> OperationError:
    return OperationError(
        "backup.gap",
        _("Nothing was written: this node does not have the blocks that are missing from the backup."),
        _(
            "the backup needs block {height:,}, but this node only has blocks above {base:,}.",
            height=height,
            base=base,
        ),
        _("run the backup on a node that has those blocks, or start a new backup in another folder"),
    )
