"""Keep the index of rare events and the lookups in step with the chain, and read them only when they are.

Both are optional tables, so the previous release still opens the database. It does not write them, and so a
row of `META` says up to which block they are complete. A writer that opens the database indexes the blocks
after that one, in transactions that each move the mark: a stop at any moment loses only the last of them.
"""

import time
from collections.abc import Collection, Iterable, Iterator, Sequence
from heapq import merge
from itertools import groupby
from struct import Struct
from struct import error as StructError
from typing import Final, NamedTuple
from zlib import crc32

from node.common.log import get_logger
from node.store import blocks, history, jobs, lookups
from node.store.environment import Environment, Peek, Txn
from node.store.rare_events import Kind, Place, find_kind, find_subject, save_events
from node.store.records import BlockCommit, decode_head
from node.store.tables import EVENT_RUNS, FILTERS, LOOKUPS, META
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import SignedTransaction, decode_signed
from protocol.errors import Rejected
from protocol.types import Address, Hash32

INDEX_VERSION: Final = 1
"""A database whose mark has another version is indexed anew."""
STEPS_A_WRITE: Final = 20_000
"""Blocks and receipts after which a transaction ends while the index catches up."""
TOLD_SECONDS: Final = 10.0
"""How often the log tells how far the index is."""
PLACES_A_READ: Final = 64

MARK_KEY: Final = b"indexed"
_MARK: Final = Struct(">BQQ?")
_TABLES: Final = (EVENT_RUNS, FILTERS[EVENT_RUNS], LOOKUPS)


class IndexBehind(Exception):
    """The index does not reach the newest block, so an answer from it could be incomplete."""


class Mark(NamedTuple):
    """How far the index is.

    Args:
        base: of the chain. It differs after the previous release has taken a snapshot in the chain's place.
        has_gaps: a damaged block was left out, so the next start begins anew.
    """

    version: int
    base: int
    height: int
    has_gaps: bool = False


def _save_mark(txn: Txn, mark: Mark) -> None:
    row = _MARK.pack(*mark)
    txn.put(META, MARK_KEY, row + crc32(row).to_bytes(4, "big"))


def _load_mark(txn: Txn | Peek) -> Mark | None:
    """Read the mark, unless it is damaged, of another version or of another chain of blocks."""
    row, base = (bytes(txn.get(META, key) or b"") for key in (MARK_KEY, blocks.BASE_KEY))
    if row[_MARK.size :] != crc32(row[: _MARK.size]).to_bytes(4, "big") or not all(map(txn.has, _TABLES)):
        return None
    mark = Mark(*_MARK.unpack_from(row))
    return mark if (mark.version, mark.base) == (INDEX_VERSION, int.from_bytes(base, "big")) else None


def is_current(txn: Txn | Peek) -> bool:
    """Return whether the index reaches the newest block."""
    mark = _load_mark(txn)
    return mark is not None and mark.height == _load_height(txn)


def _load_height(txn: Txn | Peek) -> int:
    return decode_head(bytes(txn.get(META, blocks.HEAD_KEY) or b"")).height


def begin_index(txn: Txn) -> None:
    """Empty the index, and begin it above the first state of the chain."""
    for table in _TABLES:
        txn.clear(table)
    base = blocks.load_base(txn)
    _move_mark(txn, Mark(INDEX_VERSION, base, base))


def _move_mark(txn: Txn, mark: Mark) -> None:
    if mark.height == _load_height(txn):
        lookups.rebuild_lookups(txn)
    _save_mark(txn, mark)


def index_commit(txn: Txn, commit: BlockCommit, changed: Sequence[bytes]) -> None:
    """Index the block that has just been written, given its changed keys in ascending order."""
    mark, height = _load_mark(txn), commit.block.height
    if mark is not None and mark.height == height - 1:
        save_events(txn, height, commit.block.transactions, commit.receipts)
        lookups.save_lookups(txn, changed)
        _save_mark(txn, mark._replace(height=height))


def catch_up(environment: Environment) -> None:
    """Index the blocks that another release has written, and tell the log how far that is.

    Raises:
        OperationError: `store.disk_low`; what is done stays.
    """
    log, began = get_logger("store"), time.monotonic()
    with environment.read() as txn:
        mark, head = _load_mark(txn), _load_height(txn)
    if mark is None or mark.has_gaps:
        environment.write(begin_index)
    with environment.read() as txn:
        if is_current(txn):
            return
        chain, told = blocks.load_genesis(txn).compute_hash(), began
    log.warning("store.indexing", of_height=head, do="wait; after a stop it goes on where it was")
    while (height := environment.write(lambda txn: _index_next(txn, chain))) < head:
        if time.monotonic() - told >= TOLD_SECONDS:
            told = time.monotonic()
            log.warning("store.indexing", height=height, of_height=head)
    log.warning("store.indexed", height=head, seconds=round(time.monotonic() - began, 1))


def _index_next(txn: Txn, chain: Hash32) -> int:
    """Index the next stored blocks, and return the height of the last."""
    mark = _load_mark(txn)
    assert mark is not None, "the index has been begun"
    head, steps = _load_height(txn), 0
    while mark.height < head and steps < STEPS_A_WRITE:
        mark, steps = mark._replace(height=mark.height + 1), steps + 1
        if (found := _read_block(txn, chain, mark.height)) is None:
            get_logger("store").error("store.not_indexed", height=mark.height, do="run coopd check")
            mark = mark._replace(has_gaps=True)
        else:
            save_events(txn, mark.height, *found)
            steps += len(found[1])
    _move_mark(txn, mark)
    return mark.height


def _read_block(txn: Txn, chain: Hash32, height: int) -> tuple[list[SignedTransaction], list[Receipt]] | None:
    """Read the transactions of a block, and their receipts with those of its jobs; None if it is damaged."""
    try:
        raws = history.load_receipts(txn, height)
        signed = [
            decode_signed(raw, chain) for raw in (blocks.load_transactions(txn, height) if raws else ())
        ]
        receipts = list(map(decode_receipt, (*raws, *jobs.load_run_receipts(txn, height))))
    except (Rejected, StructError):
        return None
    is_sound = len(signed) == len(raws) and all(one.height == height for one in receipts)
    return (signed, receipts) if is_sound else None


class Index:
    """Read the index at the newest block. No read transaction stays open between two results.

    Raises:
        IndexBehind: from every method, while the node has not indexed all its blocks.
    """

    def __init__(self, environment: Environment) -> None:
        self._environment = environment
        environment.find_optional(_TABLES)

    def walk(self, kinds: Iterable[Kind], heights: range, actor: Address | None = None) -> Iterator[Place]:
        """Walk the places that hold one of some kinds, newest first; perhaps only what an account signed."""
        walks = [self._walk_kind(kind, heights, actor) for kind in kinds]
        return (place for place, _ in groupby(merge(*walks, reverse=True)))

    def _walk_kind(self, kind: Kind, heights: range, actor: Address | None) -> Iterator[Place]:
        below = Place(heights.stop, 0)
        while True:
            with self._environment.peek() as peek:
                _check_current(peek)
                places = find_kind(peek, kind, actor, below, heights.start, PLACES_A_READ)
            yield from places
            if len(places) < PLACES_A_READ:
                return
            below = places[-1]

    def find_about(
        self, contract: int, subject: int | bytes, heights: range, kinds: Collection[Kind] | None = None
    ) -> set[Place]:
        """Find the places at which a contract's events and calls name a subject; `kinds` narrows them."""
        with self._environment.peek() as peek:
            _check_current(peek)
            return find_subject(peek, contract, subject, kinds, heights)

    def list_applications(self) -> list[int]:
        """List the loans that are applied for, oldest first."""
        return self._look_up(lookups.APPLICATIONS)

    def list_applicants(self) -> list[int]:
        """List the member numbers of those who have applied for membership, oldest first."""
        return self._look_up(lookups.APPLICANTS)

    def list_loans(self, member: int) -> list[int]:
        """List all loans and applications that a member has ever had, oldest first."""
        return self._look_up(lookups.LOANS_OF + lookups.encode_number(member))

    def list_memberships(self, account: Address) -> list[int]:
        """List all member numbers that an account has ever had."""
        return self._look_up(lookups.MEMBERSHIPS_OF + account)

    def _look_up(self, prefix: bytes) -> list[int]:
        with self._environment.read() as txn:
            _check_current(txn)
            return lookups.find_numbers(txn, prefix)


def _check_current(txn: Txn | Peek) -> None:
    if not is_current(txn):
        raise IndexBehind
