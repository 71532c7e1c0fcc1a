"""Books that a release stored open whole, replay to the same roots and keep their treasury reports."""

from pathlib import Path

import pytest

from node.backoffice.accounting.invariants import find_money_faults
from node.cli.operator.export import write_books
from node.common.config import load
from node.store.bootstrap import found_store, open_store
from node.store.executor import Executor
from node.store.integrity import check_store
from node.store.store import Store
from protocol.chain.block import decode_block
from protocol.chain.transaction import decode_signed
from protocol.transition import answer_query
from protocol.types import Seconds
from tests.cluster.real_cluster import coopd, own_port
from tests.released.next_version import raise_version
from tests.released.stored_books import (
    ARCHIVES,
    CURRENCY,
    REPORT_NAMES,
    assert_whole,
    list_nodes,
    name_of,
    read_report,
    unpack,
)

HEIGHTS = {
    "bft-votes": 263,
    "raft-books": 193,
    "moved-in": 13,
    "year-modules": 113,
    "daily-work": 68,
    "upgraded": 135,
}

pytestmark = pytest.mark.parametrize("archive", ARCHIVES, ids=name_of)


@pytest.fixture
def node(archive: Path, tmp_path: Path) -> Path:
    """Return the data folder of the co-op's first node."""
    unpack(archive, tmp_path / "stored", own_port())
    return list_nodes(tmp_path / "stored")[0]


def test_stored_books_open_whole_with_their_report(archive: Path, node: Path) -> None:
    assert_whole(node.parent)
    store = Store.open(node / "store")
    with store.view() as state:
        now = Seconds(state.head.time_ms // 1_000)
        found = answer_query(state, now, "treasury", "report", (CURRENCY,), None)
    store.close()
    assert isinstance(found, tuple) and found[: len(REPORT_NAMES)] == read_report(archive)


def test_an_export_has_the_chinese_words_of_its_co_op(
    node: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("COOPD_CHINESE_WORDS", "mutual")
    coopd("--lang", "zh", "export", "csv", "--out", str(tmp_path / "out"), home=node)
    assert "利息" not in (text := (tmp_path / "out").read_text()) and "股" in text


def test_the_history_runs_again_to_the_same_roots(archive: Path, node: Path, tmp_path: Path) -> None:
    """Each block is executed from the founding on: a changed rule of a chain that runs shows itself here."""
    stored = Store.open(node / "store")
    genesis = stored.genesis()
    genesis_hash = genesis.compute_hash()
    found_store(tmp_path / "again", genesis)
    again = Store.open(tmp_path / "again")
    executor = Executor(again)
    for height in range(1, stored.head().height + 1):
        raw, certificate = stored.block_bytes(height), stored.certificate(height)
        assert raw is not None and certificate is not None
        prepared = executor.check(decode_block(raw, lambda data: decode_signed(data, genesis_hash)))
        executor.write([(prepared, certificate)])
        executor.advance(prepared)
    assert executor.head == stored.head() and executor.head.height == HEIGHTS[name_of(archive)]
    again.close()
    stored.close()


def test_the_next_version_of_the_database_has_the_same_books(
    node: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    config = load(node, environ={})
    store = open_store(config)
    before = store.head(), write_books(store, "csv")
    store.close()
    raise_version(monkeypatch)
    store = open_store(config)
    assert (store.head(), write_books(store, "csv")) == before
    assert check_store(store, find_money_faults, books=True).is_sound
    store.close()
