"""Verify a backup or restore a database from it, trusting only the genesis document.

Each header is verified against the certificate of its quorum, each quorum against the seal of the epoch
before, each body against its header. Making a database executes every block again and compares the roots of
the state: that is the proof of everything, and needs every version of a contract that the chain ever ran. A
database that begins with a snapshot takes the state on the word of the quorum that signed its root.

Cost: about 0.5 ms a block to check, 2 ms to execute, and as much again for ten transactions.
"""

import shutil
from collections.abc import Iterable, Iterator
from contextlib import closing
from itertools import pairwise
from pathlib import Path
from typing import Final, NamedTuple

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.progress import BLOCKS_CHECKED, report, track
from node.store.backup.folder import BackupFolder, StoredBlock, damaged, missing
from node.store.bootstrap import found_store
from node.store.executor import Ahead, Executor
from node.store.restart import begin_epoch, check_accepted
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import check_rows, open_snapshot, restore_store
from node.store.store import Store
from protocol import codec
from protocol.chain.block import Block, Header, decode_block
from protocol.chain.certificate import Certificate, decode_certificate
from protocol.chain.genesis import Genesis
from protocol.chain.restart import check_restart, is_restart
from protocol.chain.transaction import decode_signed
from protocol.chain.validators import EPOCH_BYTES_MAX, EpochRecord, read_epoch
from protocol.errors import Rejected
from protocol.light import Trust, cross_epoch, trust_genesis, verify_header
from protocol.types import Hash32, Height

BLOCKS_A_WRITE_MAX: Final = 64
"""Blocks that are executed one after another and written together: each write waits for the disk."""

_EXECUTING: Final = _("blocks executed: {done:,} of {total:,}")


class ProvedBlock(NamedTuple):
    """A block of a backup that a quorum signed.

    Args:
        restart: the record by which people restarted the chain right below this block, if they did.
    """

    block: Block
    certificate: Certificate
    restart: EpochRecord | None


class Start(NamedTuple):
    """What the first block of a backup stands on: the founding, or a snapshot.

    Args:
        trust: in the epoch of `header`.
        unconfirmed: as for `open_backup`.
        snapshot: its folder, if there is one.
    """

    trust: Trust
    height: Height
    header: Header | None = None
    certificate: Certificate | None = None
    unconfirmed: tuple[Hash32, ...] = ()
    snapshot: SnapshotFolder | None = None


def open_backup(
    folder: BackupFolder,
    genesis: Genesis,
    accepted: tuple[Hash32, ...] = (),
    unconfirmed: tuple[Hash32, ...] = (),
) -> Start:
    """Find and prove what the first block of a backup stands on.

    Args:
        accepted: restarts of the chain that the operator accepted by hand.
        unconfirmed: those of them that only the backup itself lists. Whoever can write to a backup could
            forge a restart with new keys, so they count only if they keep to the validators before them.

    Raises:
        OperationError: backup.missing, snapshot.damaged, restart.not_accepted.
    """
    height = max(folder.snapshots.heights(), default=Height(0))
    if not height:
        if not folder.stretches():
            raise missing(folder)
        return Start(trust_genesis(genesis, accepted), height, unconfirmed=unconfirmed)
    return _open_at(folder.snapshots, height, genesis, accepted, unconfirmed)


def open_recent(
    folder: BackupFolder, genesis: Genesis, start: Start, until: int | None = None
) -> Start | None:
    """Find and prove the newest snapshot from which a restore can begin instead; None if there is none.

    Args:
        until: the restore's last block.

    Raises:
        OperationError: backup.damaged, snapshot.damaged, restart.not_accepted.
    """
    last = folder.last_height() if until is None else min(until, folder.last_height())
    height = max((one for one in folder.recent.heights() if start.height < one <= last), default=None)
    if height is None:
        return None
    recent = _open_at(folder.recent, height, genesis, start.trust.accepted, start.unconfirmed)
    assert recent.header is not None, "a snapshot has a header"
    if not folder.has_block(height, recent.header.compute_id()):
        raise damaged(_("it lacks the block of its snapshot {path}", path=folder.recent.place(height)))
    return recent


def rests_on_one_key(genesis: Genesis, start: Start) -> bool:
    """Return whether one validator could have certified a snapshot alone, in its epoch or an earlier one.

    Whoever once had that power can still sign other epochs, and a snapshot of any books at their end.
    """
    seals = () if start.snapshot is None else start.snapshot.load_anchor(start.height).seals
    return any(record.quorum == 1 for record in (genesis.epoch, *[seal.record for seal in seals]))


def _open_at(
    snapshots: SnapshotFolder,
    height: Height,
    genesis: Genesis,
    accepted: tuple[Hash32, ...],
    unconfirmed: tuple[Hash32, ...],
) -> Start:
    verified = open_snapshot(snapshots, height, genesis, accepted)
    check_rows(verified, snapshots)
    anchor = verified.anchor
    records = [genesis.epoch, *[seal.record for seal in anchor.seals]]
    for previous, record in pairwise(records):
        _check_confirmed(previous, record, unconfirmed)
    trust = Trust(genesis.compute_hash(), records[anchor.header.epoch], accepted)
    return Start(trust, height, anchor.header, anchor.certificate, unconfirmed, snapshots)


def _check_confirmed(previous: EpochRecord, record: EpochRecord, unconfirmed: tuple[Hash32, ...]) -> None:
    if record.compute_hash() in unconfirmed and not set(record.validators) <= set(previous.validators):
        check_accepted(record, ())


def walk_blocks(
    folder: BackupFolder, start: Start, above: int = 0, until: int | None = None
) -> Iterator[ProvedBlock]:
    """Walk the blocks of a backup, each proved, up to the last one before a gap.

    Args:
        above: blocks up to this height are proved, but not yielded.
        until: the walk ends at this height.

    Raises:
        OperationError: backup.damaged, restart.not_accepted.
    """
    proved = prove_blocks(start, folder.walk(start.height, until))
    return (one for one in proved if one.block.height > above)


def prove_blocks(start: Start, blocks: Iterable[StoredBlock]) -> Iterator[ProvedBlock]:
    """Prove the blocks that follow a start, one by one.

    Raises:
        OperationError: backup.damaged, restart.not_accepted.
    """
    trust, header, certificate = start.trust, start.header, start.certificate
    for at, stored in enumerate(blocks, start.height + 1):
        try:
            trust, restart = _cross(trust, header, certificate, stored, start.unconfirmed)
            block = decode_block(stored.block, lambda data: decode_signed(data, start.trust.genesis_hash))
            certificate = decode_certificate(stored.certificate)
            parent = start.trust.genesis_hash if header is None else header.compute_id()
            if (block.height, block.header.parent_id) != (at, parent):
                raise damaged(_("block {at:,} does not follow the previous block", at=at))
            verify_header(trust, block.header, certificate)
        except Rejected as refusal:
            raise damaged(_("block {at:,}: {refusal}", at=at, refusal=as_message(refusal))) from refusal
        header = block.header
        yield ProvedBlock(block, certificate, restart)


def check_blocks(folder: BackupFolder, start: Start, until: int | None = None) -> int:
    """Verify the blocks as `walk_blocks` does, and return the height of the last one."""
    count = (until or folder.last_height()) - start.height
    return start.height + sum(
        1 for __ in track(BLOCKS_CHECKED, walk_blocks(folder, start, until=until), count)
    )


def check_reaches(folder: BackupFolder, start: Start, until: int | None) -> None:
    """Verify the blocks of a backup, and check that a restore can end at a height, if one is given.

    Raises:
        OperationError: backup.height, and those of `walk_blocks`.
    """
    first = max(1, start.height)
    end = until if until is not None and until >= first else None
    last = check_blocks(folder, start, end)
    if until is not None and not first <= until <= last:
        raise OperationError(
            "backup.height",
            _("Nothing was restored: the backup cannot end at block {height:,}.", height=until),
            _("it can end at a block from {first:,} to {last:,}.", first=first, last=last),
            _("choose one of those, or another backup"),
        )


def _cross(
    trust: Trust,
    header: Header | None,
    certificate: Certificate | None,
    stored: StoredBlock,
    unconfirmed: tuple[Hash32, ...],
) -> tuple[Trust, EpochRecord | None]:
    """Go on to the epoch that begins with a block, if one does; return whether people began it."""
    if not stored.record or header is None or certificate is None:
        return trust, None
    record = read_epoch(codec.decode(stored.record, EPOCH_BYTES_MAX))
    restart = record if is_restart(header, record) else None
    if restart is not None:
        check_restart(header, trust.record, restart)
        check_accepted(restart, trust.accepted)
        _check_confirmed(trust.record, restart, unconfirmed)
    return cross_epoch(trust, header, certificate, record), restart


def make_store(
    folder: BackupFolder,
    genesis: Genesis,
    start: Start,
    path: Path,
    *,
    limit_bytes: int | None = None,
    until: int | None = None,
) -> Height:
    """Make a database of a backup, or go on with one that was not finished; return its height.

    Args:
        limit_bytes: as for `Store.open`.
        until: its last block, which `check_reaches` has found; None for the backup's last.

    Raises:
        OperationError: backup.damaged, restart.not_accepted, store.*, upgrade.missing.
    """
    if path.exists() and not _is_begun(folder, start, path, limit_bytes, until):
        shutil.rmtree(path)
    if not path.exists():
        begin_store(genesis, start, path)
    store = Store.open(path, limit_bytes=limit_bytes)
    try:
        execute(store, walk_blocks(folder, start, store.head().height, until), until or folder.last_height())
        return store.head().height
    finally:
        store.close()


def begin_store(genesis: Genesis, start: Start, path: Path) -> None:
    """Create the database on which the first block after a start is executed."""
    if start.snapshot is None:
        found_store(path, genesis)
    else:
        verified = open_snapshot(start.snapshot, start.height, genesis, start.trust.accepted)
        restore_store(verified, start.snapshot, path)


def _is_begun(
    folder: BackupFolder, start: Start, path: Path, limit_bytes: int | None, until: int | None
) -> bool:
    """Return whether an unfinished database ends with a block that this restore would write too."""
    with closing(Store.open(path, limit_bytes=limit_bytes)) as store:
        head = store.head()
    if head.height <= start.height:
        return head.height == start.height
    found = next(walk_blocks(folder, start, head.height - 1, until), None)
    return found is not None and found.block.id == head.block_id


def execute(store: Store, blocks: Iterable[ProvedBlock], last: int) -> None:
    """Execute blocks that follow the head of a store, and write them.

    Args:
        last: the height at which they are expected to end, for the report of progress.

    Raises:
        OperationError: backup.rules: this program makes other books of them than the quorum did.
    """
    executor, ahead, first = Executor(store), Ahead(), store.head().height

    def write() -> None:
        nonlocal ahead
        if ahead.blocks:
            executor.write(ahead.blocks)
            executor.advance(ahead.blocks[-1][0])
            report(_EXECUTING, executor.head.height - first, last - first)
            ahead = Ahead()

    for block, certificate, restart in blocks:
        if restart is not None:
            write()
            begin_epoch(store, restart)
            executor = Executor(store)
        try:
            ahead.add(executor.check(block, ahead), certificate)
        except Rejected as refusal:
            raise OperationError(
                "backup.rules",
                _(
                    "Executing block {height:,} gave a different result from the one that the operators "
                    "signed.",
                    height=block.height,
                ),
                SENTENCE(text=as_message(refusal)),
                _("use the same version of coopd as the other operators, with the same plugins"),
            ) from refusal
        if block.header.is_seal or len(ahead.blocks) == BLOCKS_A_WRITE_MAX:
            write()
    write()
