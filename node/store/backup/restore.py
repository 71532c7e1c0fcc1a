"""Verify a backup or restore a database from it, trusting only the genesis document.

Each header is verified against the certificate of its quorum, each quorum against the seal of the epoch
before, each body against its header. Making a database executes every block again and compares the roots of
the state: that is the proof of everything, and needs every version of a contract that the chain ever ran.

Cost: about 0.5 ms a block to check, 2 ms to execute, and as much again for ten transactions.
"""

from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Final, NamedTuple

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.store.backup.create import OnHeight
from node.store.backup.folder import BackupFolder, StoredBlock, damaged, missing
from node.store.bootstrap import found_store
from node.store.executor import Ahead, Executor
from node.store.restart import begin_epoch, check_accepted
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
from protocol.sync.snapshot import check_anchor
from protocol.types import Hash32, Height

BLOCKS_A_WRITE_MAX: Final = 64
"""Blocks that are executed one after another and written together: each write waits for the disk."""


class ProvedBlock(NamedTuple):
    """A block of a backup that a quorum signed.

    Args:
        restart: the record by which people restarted the chain right below this block, if they did.
    """

    block: Block
    certificate: Certificate
    restart: EpochRecord | None


class Start(NamedTuple):
    """What the first block of a backup stands on: the founding, or a snapshot."""

    trust: Trust
    height: Height
    header: Header | None = None
    certificate: Certificate | None = None


def open_backup(folder: BackupFolder, genesis: Genesis, accepted: tuple[Hash32, ...] = ()) -> Start:
    """Find and prove what the first block of a backup stands on.

    Args:
        accepted: restarts of the chain that the operator accepted by hand.

    Raises:
        OperationError: backup.missing, snapshot.damaged, restart.not_accepted.
    """
    height = max(folder.snapshots.heights(), default=Height(0))
    if not height:
        if not folder.stretches():
            raise missing(folder)
        return Start(trust_genesis(genesis, accepted), height)
    verified = open_snapshot(folder.snapshots, height, genesis, accepted)
    check_rows(verified, folder.snapshots)
    anchor = verified.anchor
    trust = Trust(genesis.compute_hash(), check_anchor(genesis, anchor, accepted), accepted)
    return Start(trust, height, anchor.header, anchor.certificate)


def walk_blocks(folder: BackupFolder, start: Start, above: int = 0) -> Iterator[ProvedBlock]:
    """Walk the blocks of a backup, each proved, up to the last one before a gap.

    Args:
        above: blocks up to this height are proved, but not yielded.

    Raises:
        OperationError: backup.damaged, restart.not_accepted.
    """
    trust, height = start.trust, start.height
    header, certificate = start.header, start.certificate
    for stretch in folder.stretches():
        if stretch.first > height + 1:
            return
        for at, stored in enumerate(folder.read(stretch), stretch.first):
            if at <= height:
                continue
            try:
                trust, restart = _cross(trust, header, certificate, stored)
                block = decode_block(stored.block, lambda data: decode_signed(data, start.trust.genesis_hash))
                certificate = decode_certificate(stored.certificate)
                parent = start.trust.genesis_hash if header is None else header.compute_id()
                if (block.height, block.header.parent_id) != (height + 1, parent):
                    raise damaged(_("block {at:,} does not follow the previous block", at=at))
                verify_header(trust, block.header, certificate)
            except Rejected as refusal:
                raise damaged(_("block {at:,}: {refusal}", at=at, refusal=as_message(refusal))) from refusal
            header, height = block.header, block.height
            if height > above:
                yield ProvedBlock(block, certificate, restart)


def _cross(
    trust: Trust, header: Header | None, certificate: Certificate | None, stored: StoredBlock
) -> tuple[Trust, EpochRecord | None]:
    """Go on to the epoch that begins with a block, if one does; return whether people began it."""
    if not stored.record or header is None or certificate is None:
        return trust, None
    record = read_epoch(codec.decode(stored.record, EPOCH_BYTES_MAX))
    if record.number == trust.record.number:
        return trust, None  # a snapshot of a seal knows it already
    restart = record if is_restart(header, record) else None
    if restart is not None:
        check_restart(header, trust.record, restart)
        check_accepted(restart, trust.accepted)
    return cross_epoch(trust, header, certificate, record), restart


def make_store(
    folder: BackupFolder,
    genesis: Genesis,
    start: Start,
    path: Path,
    on_height: OnHeight = lambda height: None,
    limit_bytes: int | None = None,
) -> Height:
    """Make a database of a backup, or go on with one that was not finished; return its height.

    Args:
        limit_bytes: as for `Store.open`.

    Raises:
        OperationError: backup.damaged, restart.not_accepted, store.*, upgrade.missing.
    """
    if not path.exists():
        if start.height:
            verified = open_snapshot(folder.snapshots, start.height, genesis, start.trust.accepted)
            restore_store(verified, folder.snapshots, path)
        else:
            found_store(path, genesis)
    store = Store.open(path, limit_bytes=limit_bytes)
    try:
        execute(store, walk_blocks(folder, start, store.head().height), on_height)
        return store.head().height
    finally:
        store.close()


def execute(store: Store, blocks: Iterable[ProvedBlock], on_height: OnHeight) -> None:
    """Execute blocks that follow the head of a store, and write them.

    Raises:
        OperationError: backup.rules: this program makes other books of them than the quorum did.
    """
    executor, ahead = Executor(store), Ahead()

    def write() -> None:
        nonlocal ahead
        if ahead.blocks:
            executor.write(ahead.blocks)
            executor.advance(ahead.blocks[-1][0])
            on_height(executor.head.height)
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
