"""Sorted runs: find history by hash or address, written in order of time.

A B-tree row per transaction id, touched account and journal row would dirty a page of 4 KiB each: some 40 us
and 20 KB written per transfer on a large chain. Instead a block appends its entries to an index as one row,
sorted: a *run*. When `RUNS_MERGED` runs of one size class stand at the end, they are merged into one, so an
entry is rewritten once per factor of 8 until its run has `RUN_BYTES_DONE`. Lookups go from the newest run to
the oldest and bisect each, except the finished runs whose filter rules them out (`run_filters.py`).

The key of a run is `height u64 | size u32 | digest`, height of its newest entry and size in bytes: no header
covers an index, so the digest is all that tells a flipped bit (`is_run_sound`).

An entry is fixed-width bytes: what is searched first, then what is found. Runs cover ascending stretches of
heights without overlap, so where entries ascend with time behind their prefix, walking back is newest first.

Cost: adding, about 0.6 us an entry, merges included; finding, about 15 us for a run that is bisected and 1 us
for one that is skipped. 10^7 journal rows make some 400 runs.

`history.py` and `rare_events.py` define the entries.
"""

from bisect import bisect_left
from collections.abc import Iterator
from itertools import chain, dropwhile, takewhile
from struct import iter_unpack
from typing import Final, NamedTuple
from zlib import crc32

from node.store.environment import Peek, Txn
from node.store.run_filters import build_filter, may_contain
from node.store.tables import FILTERS
from protocol import crypto

RUNS_MERGED: Final = 8
RUN_DIGEST_BYTES: Final = 8
"""Enough against chance: who can write to the disk can write anything."""

RUN_BYTES_DONE: Final = 256 * 1024
"""A run of this size is not merged again: merging must never hold up a block for more than a few ms."""


class RunIndex(NamedTuple):
    """A table of runs, with the width of what is searched in it and the width of a whole entry."""

    table: str
    prefix_bytes: int
    entry_bytes: int


def append_run(txn: Txn, index: RunIndex, height: int, entries: list[bytes]) -> None:
    """Add the entries of a block to an index.

    Args:
        height: above that of every run before.
        entries: unique, in any order.
    """
    if not entries:
        return
    table, _, entry_bytes = index
    size = entry_bytes * len(entries)
    merged, peers, peers_bytes = list[bytes](), list[bytes](), 0
    for key in txn.descend_keys(table):
        older_bytes = _size_of(key)
        if max(older_bytes, size) >= RUN_BYTES_DONE or _class_of(older_bytes) > _class_of(size):
            break
        peers.append(key)
        peers_bytes += older_bytes
        if len(peers) == RUNS_MERGED - 1:
            merged += peers
            size += peers_bytes
            peers, peers_bytes = [], 0
    form = f"{entry_bytes}s"
    for key in merged:
        run = txn.get(table, key)
        assert run is not None
        entries += [entry for (entry,) in iter_unpack(form, run)]
        txn.delete(table, key)
    entries.sort()
    run = b"".join(entries)
    txn.append(table, _name_run(height.to_bytes(8, "big"), run), run)
    if len(run) >= RUN_BYTES_DONE:
        add_filters(txn, index)


def add_filters(txn: Txn, index: RunIndex) -> None:
    """Give a filter to each run that lacks one and is never merged again: a finished run, or one below it."""
    filters = FILTERS[index.table]
    newest = next(txn.descend_keys(filters), b"")
    unfiltered = takewhile(lambda key: key > newest, txn.descend_keys(index.table))
    for key in reversed(list(dropwhile(lambda key: _size_of(key) < RUN_BYTES_DONE, unfiltered))):
        run = txn.get(index.table, key)
        assert run is not None
        txn.append(filters, key, build_filter(key, run, index.prefix_bytes, index.entry_bytes))


def is_run_sound(key: bytes, run: bytes) -> bool:
    """Return whether a run and its key are what was written. Cost: 1 us a KiB."""
    return _name_run(key[:8], run) == key


def find_entries(
    peek: Peek, index: RunIndex, prefix: bytes, below: bytes | None = None, lowest: int = 0
) -> Iterator[bytes]:
    """Walk the entries with a prefix, newest run first and descending inside a run.

    Args:
        below: yield entries under this one only; must begin with the prefix.
        lowest: the runs that end below this height are left out. The last run may still have older entries.
    """
    assert len(prefix) == index.prefix_bytes
    entry_bytes = index.entry_bytes
    limit = below or prefix + b"\xff" * (entry_bytes - len(prefix) + 1)
    for run in _walk_candidates(peek, index.table, crc32(prefix), lowest.to_bytes(8, "big")):

        def entry_at(at: int, run: memoryview = run) -> bytes:
            return bytes(run[at * entry_bytes : (at + 1) * entry_bytes])

        at = bisect_left(range(len(run) // entry_bytes), limit, key=entry_at)
        while at > 0:
            at -= 1
            entry = entry_at(at)
            if not entry.startswith(prefix):
                break
            yield entry


def _walk_candidates(peek: Peek, table: str, mark: int, lowest: bytes) -> Iterator[memoryview]:
    """Walk the runs that may have entries with a prefix, newest first."""
    filters = peek.descend(FILTERS[table]) if peek.has(FILTERS[table]) else iter(())
    newest = next(filters, None)
    for key, run in peek.descend(table):
        if newest is not None and bytes(key) <= bytes(newest[0]):
            break
        if bytes(key) < lowest:
            return
        yield run
    for key, row in () if newest is None else chain((newest,), filters):
        if bytes(key) < lowest:
            return
        # An older program that took a snapshot has deleted runs and left their filters.
        if may_contain(row, mark) and (found := peek.get(table, bytes(key))) is not None:
            yield found


def find_runs(peek: Peek, table: str, heights: range) -> list[memoryview]:
    """Find the runs that can hold entries of some heights. The first and last may also hold others."""
    found: list[memoryview] = []
    for key, run in peek.descend(table) if heights else ():
        newest = int.from_bytes(key[:8], "big")
        if newest < heights.start:
            break
        if newest >= heights[-1]:
            found.clear()  # the runs after this one begin above the heights
        found.append(run)
    return found


def _name_run(height: bytes, run: bytes) -> bytes:
    name = height + len(run).to_bytes(4, "big")
    return name + crypto.sha256(name + crypto.sha256(run))[:RUN_DIGEST_BYTES]


def _size_of(key: bytes) -> int:
    return int.from_bytes(key[8:12], "big")


def _class_of(size_bytes: int) -> int:
    return size_bytes.bit_length() // 3
