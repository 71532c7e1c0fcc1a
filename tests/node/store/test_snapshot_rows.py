"""A snapshot sorts its rows on the disk, which gives the same chunks in bounded memory."""

import tracemalloc
from contextlib import closing

import pytest

from node.store import snapshot_rows
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshot_rows import HELD_WEIGHT_MAX, SortedRows
from node.store.snapshots import check_rows, create_snapshot, open_snapshot
from protocol.merkle.proof import PAGE_ENTRIES_MAX
from protocol.sync.snapshot import CHUNK_WEIGHT_MAX, ROW_WEIGHT, cut_rows, make_row
from tests.node.store.test_snapshots import chain_of, files_of

SCALE = 256
"""Chunks and memory are smaller by this factor, so that small states need several levels of files."""


def make_rows(count, weight=128):
    return (make_row(b"%08d" % number, bytes(weight - ROW_WEIGHT - 8)) for number in range(count))


@pytest.fixture
def held(monkeypatch):
    """The number of rows and the depth of each subtree that was in memory."""
    seen = []

    def cut(rows, bits, depth):
        seen.append((len(rows), depth))
        return cut_rows(rows, bits, depth=depth)

    monkeypatch.setattr(snapshot_rows, "cut_rows", cut)
    return seen


def shrink(monkeypatch, scale=SCALE):
    monkeypatch.setattr(cut_rows, "__defaults__", (CHUNK_WEIGHT_MAX // scale,))
    monkeypatch.setattr(snapshot_rows, "HELD_WEIGHT_MAX", HELD_WEIGHT_MAX // scale)


@pytest.mark.parametrize("bits", [0, 4, 16])
@pytest.mark.parametrize(
    ("count", "weight"),
    [(0, 128), (40, 128), (3_000, 128), (PAGE_ENTRIES_MAX, 9_000), (PAGE_ENTRIES_MAX + 1, 9_000)],
)
def test_the_chunks_are_those_of_the_whole_state(bits, count, weight, tmp_path, monkeypatch):
    shrink(monkeypatch)
    with closing(SortedRows(make_rows(count, weight), tmp_path)) as rows:
        assert not any(tmp_path.iterdir())
        assert list(rows.cut(bits)) == list(cut_rows(sorted(make_rows(count, weight)), bits))
        assert rows.count == count


@pytest.mark.parametrize(("more", "depths"), [(0, [0]), (1, [1] * 16)])
def test_one_row_more_than_the_memory_holds_goes_to_the_disk(more, depths, tmp_path, held):
    count = HELD_WEIGHT_MAX // 1_024 + more
    with closing(SortedRows(make_rows(count, 1_024), tmp_path)) as rows:
        assert list(rows.cut(16)) == list(cut_rows(sorted(make_rows(count, 1_024)), 16))
    assert [depth for __, depth in held] == depths


def test_sixteen_times_the_state_takes_little_more_memory(tmp_path, monkeypatch):
    shrink(monkeypatch, 4)

    def measure(count):
        tracemalloc.start()
        try:
            with closing(SortedRows(make_rows(count, 2_048), tmp_path)) as rows:
                assert sum(len(data) for __, data in rows.cut(8)) > count * 1_900
            return tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()

    assert measure(6_400) <= 1.5 * measure(400)


def test_a_snapshot_of_a_store_holds_few_rows_and_has_the_same_files(tmp_path, monkeypatch, held):
    chain = chain_of(tmp_path / "store", load_members=300)
    whole, spilled = SnapshotFolder(tmp_path / "whole"), SnapshotFolder(tmp_path / "spilled")
    monkeypatch.setattr(cut_rows, "__defaults__", (CHUNK_WEIGHT_MAX // SCALE,))
    manifest = create_snapshot(chain.store, whole)
    assert held.pop() == (manifest.rows, 0)
    shrink(monkeypatch)
    assert create_snapshot(chain.store, spilled) == manifest
    assert max(held)[0] < manifest.rows // 4
    assert files_of(spilled.place(4)) == files_of(whole.place(4))
    check_rows(open_snapshot(spilled, 4, chain.genesis), spilled)
