"""Sorted runs against a plain list: the same entries, newest first, in few rows."""

from collections.abc import Iterator
from contextlib import closing
from itertools import groupby
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from node.store import runs
from node.store.derived_data import find_row_faults
from node.store.environment import Environment, Txn
from node.store.runs import RUNS_MERGED, RunIndex, add_filters, append_run, find_entries, is_run_sound
from node.store.tables import FILTERS, SCHEMA, TX_RUNS, Schema

WIDTH = 4
"""One byte to search for, three that ascend with time."""
INDEX = RunIndex(TX_RUNS, 1, WIDTH)


@pytest.fixture
def env(tmp_path: Path) -> Iterator[Environment]:
    Environment.create(tmp_path / "chain", SCHEMA, lambda txn: None)
    opened = Environment.open(tmp_path / "chain", SCHEMA)
    yield opened
    opened.close()


def add(env: Environment, height: int, keys: list[int]) -> list[bytes]:
    entries = [bytes([key]) + (height * 100 + n).to_bytes(3, "big") for n, key in enumerate(keys)]
    env.write(lambda txn: append_run(txn, INDEX, height, list(entries)))
    return entries


def clear(txn: Txn) -> None:
    txn.clear(TX_RUNS)
    txn.clear(FILTERS[TX_RUNS])


def sizes(env: Environment) -> list[int]:
    """Bytes of the runs, oldest first."""
    with env.read() as txn:
        found = [(key, value) for key, value in txn.ascend(TX_RUNS)]
    assert all(is_run_sound(key, value) for key, value in found)
    return [len(value) for _, value in found]


@pytest.mark.parametrize("done_bytes", [10 * WIDTH, runs.RUN_BYTES_DONE])
@settings(suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.too_slow], max_examples=30)
@given(st.lists(st.lists(st.integers(0, 3), max_size=12), max_size=40), st.integers(0, 4_500))
def test_as_a_plain_list(env, monkeypatch, done_bytes, blocks, below):
    monkeypatch.setattr(runs, "RUN_BYTES_DONE", done_bytes)
    env.write(clear)
    everything: list[bytes] = []
    for height, keys in enumerate(blocks):
        everything += add(env, height, keys)
    with env.peek() as peek:
        for key in range(4):
            prefix = bytes([key])
            expected = sorted((e for e in everything if e.startswith(prefix)), reverse=True)
            assert list(find_entries(peek, INDEX, prefix)) == expected
            limit = prefix + below.to_bytes(3, "big")
            assert list(find_entries(peek, INDEX, prefix, limit)) == [e for e in expected if e < limit]


def test_runs_stay_few_and_entries_are_seldom_rewritten(env: Environment) -> None:
    before: list[int] = []
    written = 0
    for height in range(600):
        add(env, height, [1])
        found = sizes(env)
        written += found[-1] if found != before else 0
        before = found
        assert len(found) <= (RUNS_MERGED - 1) * 4
        assert all(len(list(group)) < RUNS_MERGED for _, group in groupby(found))
    assert sum(sizes(env)) == 600 * WIDTH
    assert written <= 4 * 600 * WIDTH


def test_a_large_run_is_left_alone(env: Environment, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runs, "RUN_BYTES_DONE", 32 * WIDTH)
    for height in range(8 * RUNS_MERGED):
        add(env, height, [1, 2, 3, 4])
    assert sizes(env) == [32 * WIDTH] * 8


def test_runs_far_apart_in_size_do_not_stop_merging(env: Environment) -> None:
    for height in range(64):
        add(env, height, [1] * (50 if height % 5 == 0 else 1))
    assert len(sizes(env)) <= 2 * RUNS_MERGED


@pytest.fixture
def bisections(monkeypatch):
    """Finish a run with every block of ten entries, and collect the runs that are bisected."""
    monkeypatch.setattr(runs, "RUN_BYTES_DONE", 10 * WIDTH)
    done, bisect = [], runs.bisect_left
    monkeypatch.setattr(runs, "bisect_left", lambda *given, key: done.append(1) or bisect(*given, key=key))
    return done


def find(env, key):
    with env.peek() as peek:
        return list(find_entries(peek, INDEX, bytes([key])))


def test_other_accounts_runs_are_not_bisected(env, bisections):
    own = add(env, 1, [7])
    for height in range(2, 50):
        add(env, height, [1] * 10)
    assert find(env, 7) == own
    assert len(bisections) == 1


def test_a_database_without_filters_is_read_and_then_gets_them(tmp_path, bisections, monkeypatch):
    path, released = tmp_path / "chain", Schema(SCHEMA.version, SCHEMA.tables)
    Environment.create(path, released, lambda txn: None)
    with closing(Environment.open(path, released)) as old, monkeypatch.context() as as_released:
        as_released.setattr(runs, "add_filters", lambda *_: None)
        own = add(old, 1, [7])
        for height in range(2, 6):
            add(old, height, [1] * 10)
    with closing(Environment.open(path, SCHEMA, readonly=True)) as reader, reader.read() as txn:
        assert (find(reader, 7), len(bisections), list(find_row_faults(txn))) == (own, 5, [])
    bisections.clear()
    with closing(Environment.open(path, SCHEMA)) as writer:
        writer.write(lambda txn: add_filters(txn, INDEX))
        assert (find(writer, 7), len(bisections)) == (own, 1)
    Environment.open(path, released).close()


def test_filters_of_deleted_runs_hide_nothing(env, bisections):
    add(env, 1, [7] * 10)
    env.write(lambda txn: txn.clear(TX_RUNS))
    own = add(env, 9, [7])
    assert find(env, 7) == own


def test_a_damaged_filter_is_reported(env, bisections):
    add(env, 3, [7] * 10)

    def flip(txn):
        key, row = next(txn.ascend(FILTERS[TX_RUNS]))
        txn.put(FILTERS[TX_RUNS], key, bytes([row[0] ^ 1]) + row[1:])

    env.write(flip)
    with env.read() as txn:
        assert list(find_row_faults(txn)) == ["tx_runs_filters: what was written at height 3 is damaged"]
