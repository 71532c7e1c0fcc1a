"""The state of the chain at the end of a day: from undo records, or by executing the blocks again."""

from bisect import bisect_right
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import date
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

from node.common.errors import OperationError, disk_errors
from node.common.i18n.message import _
from node.store.backup.restore import ProvedBlock, execute
from node.store.bootstrap import found_store
from node.store.state import StateAhead
from node.store.store import Store
from protocol.chain.block import decode_block
from protocol.chain.certificate import decode_certificate
from protocol.chain.restart import is_restart
from protocol.chain.transaction import decode_signed
from protocol.money import compute_day, date_from_days
from protocol.vm.view import StateReader

NOT_COMPARED: Final = _("Nothing was reconciled.")


def find_today(store: Store) -> date:
    """Return the co-op's day of the newest block."""
    return _date_of(store.head().time_ms, store.genesis().utc_offset_seconds)


def find_last_height(store: Store, day: date) -> int:
    """Return the height of the last block of a day or before it.

    Raises:
        OperationError: compare.day: the node has not reached the day, or began with a later snapshot.
    """
    offset, base, today = store.genesis().utc_offset_seconds, store.base(), find_today(store)

    def day_of(height: int) -> date:
        header = store.header(height)
        return date.min if header is None else _date_of(header.time_ms, offset)

    if day > today:
        raise OperationError(
            "compare.day",
            NOT_COMPARED,
            _("the latest block on this node is dated {today}, which is before {day}.", today=today, day=day),
            _("check the date, and that the node is running: coopd status"),
        )
    if day < day_of(base):
        raise _not_kept(day)
    return base + bisect_right(range(base + 1, store.head().height + 1), day, key=day_of)


@contextmanager
def open_day_end(store: Store, day: date, scratch: Path) -> Iterator[StateReader]:
    """Open the state after the last block of a day; of today, that of now.

    Args:
        scratch: folder for a second database, needed when the day lies more than `past_blocks` back.

    Raises:
        OperationError: compare.day, compare.disk.
    """
    height = find_last_height(store, day)
    with store.view() as head:
        if height >= head.oldest():
            # `Store.view_at` looks each key up in every later block; here all keys are read.
            replaced: dict[bytes, bytes | None] = {}
            for later in range(head.height, height, -1):
                replaced.update(head.undo(later) or {})
            yield StateAhead(head, replaced)
            return
    if store.base():
        raise _not_kept(day)
    with disk_errors("compare.disk", _("replay the blocks")):
        folder = TemporaryDirectory(prefix="compare-", dir=scratch)
    with folder:
        found_store(Path(folder.name, "store"), store.genesis())
        limit_bytes = store.environment.map_bytes()
        with closing(Store.open(Path(folder.name, "store"), limit_bytes=limit_bytes)) as replayed:
            execute(replayed, _walk_blocks(store, height), height)
            with replayed.view() as state:
                yield state


def _walk_blocks(store: Store, last: int) -> Iterator[ProvedBlock]:
    genesis_hash = store.genesis().compute_hash()
    for height in range(1, last + 1):
        stored = store.served_block(height)
        if stored is None:
            raise OperationError(
                "store.block_damaged",
                NOT_COMPARED,
                _("block {height:,} is damaged.", height=height),
                _("see: coopd db check"),
            )
        block = decode_block(stored[0], lambda data: decode_signed(data, genesis_hash))
        parent, record = store.header(height - 1), store.epoch_at(block.height)
        is_first = parent is not None and record.first_height == height and is_restart(parent, record)
        yield ProvedBlock(block, decode_certificate(stored[1]), record if is_first else None)


def _date_of(time_ms: int, utc_offset_seconds: int) -> date:
    return date(*date_from_days(compute_day(time_ms // 1_000, utc_offset_seconds)))


def _not_kept(day: date) -> OperationError:
    return OperationError(
        "compare.day",
        NOT_COMPARED,
        _("this node started from a snapshot and no longer has the records for {day}.", day=day),
        _("reconcile that day on a node that has all blocks"),
    )
