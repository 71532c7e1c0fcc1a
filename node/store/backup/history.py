"""Give a node that began with a snapshot the blocks, receipts and journals from before it.

A second database executes the backup's blocks and then the node's own, while the node keeps running. Every
state root is compared on the way, so this also proves the snapshot. The second database replaces the first
only when the node is stopped and both have the same newest block.
"""

import shutil
from contextlib import ExitStack, closing
from enum import Enum, auto
from itertools import chain

from node.common.config import Config
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.store.backup.create import find_gaps, read_blocks
from node.store.backup.folder import BackupFolder, BlockRange, damaged
from node.store.backup.restore import Start, begin_store, execute, open_backup, prove_blocks
from node.store.environment import locked
from node.store.previous_database import PreviousDatabase, replace_store
from node.store.restart import begin_epoch
from node.store.store import Store
from protocol.light import Trust
from protocol.types import Height


class History(Enum):
    """How far a restore of the history has come."""

    PRESENT = auto()
    """The node already had all that the backup has."""
    READY = auto()
    """The second database is up to date, but the node is running."""
    RESTORED = auto()


def lacks_history(store: Store, folder: BackupFolder) -> bool:
    """Return whether a backup has blocks from before the snapshot with which a database began."""
    return any(stretch.first <= store.base() for stretch in folder.stretches())


def restore_history(config: Config, folder: BackupFolder) -> History:
    """Bring the second database up to date, and put it into use unless the node is running.

    Raises:
        OperationError: backup.damaged, backup.other, backup.rules, backup.unsound, store.*.
    """
    with closing(_open_own(config)) as own:
        if not lacks_history(own, folder):
            return History.PRESENT
        # The node's own chain decides which restarts count, and the last block must be the node's.
        records = [own.epoch(number) for number in range(own.head().epoch + 1)]
        start = open_backup(folder, own.genesis(), tuple(one.compute_hash() for one in records if one))
        if start.height >= own.base():
            return History.PRESENT
        with closing(_open_draft(config, folder, start, own)) as draft:
            _catch_up(draft, folder, start, own)
    with ExitStack() as stack:
        try:
            stack.enter_context(locked(config.store_path))
        except OperationError:
            return History.READY
        # The database is opened anew, because another command may have replaced it meanwhile.
        with closing(_open_own(config)) as own, closing(_open_draft(config, folder, start, own)) as draft:
            _catch_up(draft, folder, start, own)
            height = _take_over(draft, own)
        replace_store(
            config.store_path, config.restored_path, PreviousDatabase(height, wants_all_blocks=True)
        )
    return History.RESTORED


def _open_own(config: Config) -> Store:
    return Store.open(config.store_path, readonly=True, limit_bytes=config.database_limit_bytes)


def _open_draft(config: Config, folder: BackupFolder, start: Start, own: Store) -> Store:
    """Open the second database. One that an earlier run has left is kept if it is of the node's chain."""
    path, limit_bytes = config.restored_path, config.database_limit_bytes
    _check_leads_to(folder, start, own)
    if path.exists():
        with closing(Store.open(path, limit_bytes=limit_bytes)) as draft:
            base, head = draft.base(), draft.head()
        if head.height < own.base():
            is_ours = folder.has_block(head.height, head.block_id)
        else:
            is_ours = (header := own.header(head.height)) is not None and header.compute_id() == head.block_id
        if base != start.height or not is_ours:
            shutil.rmtree(path)
    if not path.exists():
        begin_store(own.genesis(), start, path)
    return Store.open(path, past_blocks=config.past_blocks, limit_bytes=limit_bytes)


def _check_leads_to(folder: BackupFolder, start: Start, own: Store) -> None:
    """Check before the long work that a backup reaches the block with which a node began."""
    base = own.base()
    if gaps := find_gaps(folder.stretches(), start.height + 1, base):
        raise damaged(_("it lacks blocks {first:,} to {last:,}", first=gaps[0].first, last=gaps[0].last))
    if (header := own.header(base)) is not None and not folder.has_block(base, header.compute_id()):
        raise OperationError(
            "backup.other",
            _("The history was not restored: the backup is of a different chain."),
            _("its block {height:,} is not the one with which this node began.", height=base),
            _("choose another backup"),
        )


def _catch_up(draft: Store, folder: BackupFolder, start: Start, own: Store) -> None:
    height, base, last = draft.head().height, own.base(), own.head().height
    if height == last:
        return
    if (header := draft.header(height)) is not None:  # What it has executed needs no second proof.
        record = draft.epoch(header.epoch)
        assert record is not None, "a database has the epoch of its newest block"
        trust = Trust(start.trust.genesis_hash, record, start.trust.accepted)
        start = start._replace(
            trust=trust, height=height, header=header, certificate=draft.certificate(height)
        )
    stored = chain(folder.walk(height, base), read_blocks(own, BlockRange(max(height, base) + 1, last)))
    execute(draft, prove_blocks(start, stored), last)


def _take_over(draft: Store, own: Store) -> Height:
    """Copy what no block contains: a restart that has no block yet, and the validator's promises."""
    height = own.head().height
    record = own.epoch_at(height + 1)
    begin_epoch(draft, record)
    assert (draft.head(), draft.epoch_at(height + 1)) == (own.head(), record), "both have the same chain"
    if (safety := own.load_safety()) is not None:
        draft.save_safety(safety)
    return height
