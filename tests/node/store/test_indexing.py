"""The index of rare events reaches a database of any release, and finds what reading all blocks finds."""

import shutil
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest
from structlog.testing import capture_logs

from node.backoffice.controls.trail import Trail
from node.backoffice.controls.trail_search import TrailSearch, read_place
from node.common.failure import Failure, slug_of
from node.gateway import exception_scan
from node.gateway.exception_suspects import NAMING_OTHERS
from node.gateway.page_files import Site
from node.gateway.service import BlockNotifier, Service, facts_of
from node.store import indexing
from node.store.blocks import height_key
from node.store.derived_data import find_lookup_fault
from node.store.environment import Environment
from node.store.indexing import MARK_KEY, IndexBehind
from node.store.integrity import check_store
from node.store.rare_events import Place, list_kinds
from node.store.snapshot_anchor import load_anchor
from node.store.store import Store
from node.store.tables import EVENT_RUNS, LOOKUPS, META, RECEIPTS, SCHEMA, Schema
from protocol.builtins import REGISTRY
from protocol.contracts.lending.events import Asked
from protocol.params import JOB_INDEX_FIRST
from tests.node.cli.member.founded_shell import open_town
from tests.node.gateway.test_staff_approvals import NEW_LETTER, ask, book
from tests.node.loan_book import apply, lend, repay
from tests.node.staffed_office import found_office, who
from tests.protocol.founded import DAY, DOC, c
from tests.released.stored_books import ARCHIVES, DAILY_WORK, list_nodes, name_of, unpack


@pytest.fixture(scope="module")
def worked(tmp_path_factory):
    """An office that has decided an item of nearly every source, and whose officers save and borrow."""
    folder = tmp_path_factory.mktemp("office")
    coop, teller = found_office(folder / "founded").copy_to(folder / "store"), who("teller")
    coop.path = folder / "store"
    repay(coop, lend(coop, "xiuying", 3_000_00), 100_00)
    coop.checked(who("director"), c("members.grant_role", who("xiuying"), "valuer", 0))
    carried = apply(coop, "treasurer", 1_000_00)
    coop.do(who("committee"), c("lending.give_reason", carried, DOC), c("lending.approve", carried))
    coop.file(who("committee2"), (who("director"), who("director2")), c("lending.approve", carried))
    holds = [
        coop.do(teller, c("assets.cash_in", teller, who("subira"), 1, 30_000_00, ref)) for ref in (b"a", b"b")
    ]
    coop.do(who("teller2"), c("teller.confirm", holds[0]))
    coop.file(teller, (who("treasurer"),), c("assets.refund_cash", holds[1]))
    payment = coop.do(who("treasurer"), c("treasury.request", 1, who("faraji"), 4_000_00, DOC))
    coop.do(who("treasurer2"), c("treasury.approve", payment))
    coop.do(who("director"), c("treasury.reject_booking", book(coop, 200_00)))
    coop.file(who("director"), (), c("members.grant_role", who("subira"), "valuer", 0))
    for handle in ("tumaini", "rehema"):
        coop.do(who("director"), c("recovery.attest", who(handle), NEW_LETTER, DOC))
    coop.do(who("director2"), c("recovery.confirm", who("tumaini")))
    saver = who("manager")
    coop.do(saver, c("savings.open", saver, 1, 2_000_00))
    coop.wait(40 * DAY)
    apply(coop, "faraji", 1_000_00)
    coop.chain.store.close()
    return coop


@pytest.fixture
def coop(worked, tmp_path):
    copy = worked.copy_to(tmp_path / "store")
    yield copy
    copy.chain.store.close()


def read_index(store):
    with store.environment.read() as txn:
        assert indexing.is_current(txn) and find_lookup_fault(txn) is None
        return dict(txn.ascend(EVENT_RUNS)), list(txn.ascend_keys(LOOKUPS))


def list_places(store, heights):
    for height in heights:
        yield from (Place(height, JOB_INDEX_FIRST + at) for at in range(len(store.run_receipts(height))))
        yield from (Place(height, at) for at in range(len(store.receipts(height))))


def compare_with_all_blocks(store, home, monkeypatch):
    """Returns the sources of the decided items."""
    chain, heights, whole = store.genesis().compute_hash(), range(1, store.head().height + 1), Trail()
    for place in list_places(store, heights):
        if found := read_place(store, chain, place):
            whole.note(*found, store.header(place.height).time_ms // 1_000)
    search, decided = (
        TrailSearch(store, chain, heights[-1]),
        [one for one in whole.records.values() if one.decision],
    )
    assert {name: search.find(name) for name in whole.records} == whole.records
    for signer in (None, *{signer for one in decided for signer in (*one.signed, one.decision.by)}):
        listed = {one.name for one in search.walk_decided(heights.stop, signer) if one}
        assert listed >= {one.name for one in decided if signer is None or one.involves(signer)}
    service = Service(
        store, facts_of(store.genesis(), REGISTRY), None, BlockNotifier(), Site(), home=home, listen_port=1
    )

    def list_exceptions():
        return list(filter(None, exception_scan.ExceptionScan(service.open_call(None), heights).walk()))

    found = list_exceptions()
    monkeypatch.setattr(exception_scan, "walk_suspects", lambda *_: [list_places(store, heights)])
    assert found == list_exceptions() != []
    return {one.source for one in decided}


def test_the_index_finds_what_reading_every_block_finds(coop, tmp_path, monkeypatch):
    sources = compare_with_all_blocks(coop.chain.store, tmp_path, monkeypatch)
    assert sources >= {"request", "payment", "journal", "loan", "count", "recovery"}


def unpack_store(archive: Path, folder: Path) -> Path:
    unpack(archive, folder / "ln", 27_600)
    return list_nodes(folder / "ln")[0] / "store"


@pytest.mark.parametrize(
    "archive",
    [pytest.param(one, marks=() if one == DAILY_WORK else pytest.mark.slow) for one in ARCHIVES],
    ids=name_of,
)
def test_a_released_database_gains_the_index(archive, tmp_path, monkeypatch):
    path = unpack_store(archive, tmp_path)
    with closing(Store.open(path)) as store:
        read_index(store)
        compare_with_all_blocks(store, tmp_path, monkeypatch)
    assert Environment.read_version(path) == 3, "the release still opens it"


KILLED = """
import os, signal, sys
from pathlib import Path
from node.store import indexing
from node.store.store import Store

save = indexing.save_events

def save_or_die(txn, height, *rest):
    save(txn, height, *rest)
    if height == 60:
        os.kill(os.getpid(), signal.SIGKILL)

indexing.STEPS_A_WRITE, indexing.save_events = 20, save_or_die
Store.open(Path(sys.argv[1]))
"""


def test_indexing_goes_on_after_a_kill_and_a_reader_refuses_meanwhile(tmp_path, monkeypatch):
    path = unpack_store(DAILY_WORK, tmp_path)
    with closing(Store.open(shutil.copytree(path, tmp_path / "uninterrupted"))) as store:
        expected = read_index(store)
    with closing(Store.open(path, readonly=True)) as reader:
        with pytest.raises(IndexBehind):
            reader.index.list_applications()
        assert subprocess.run([sys.executable, "-c", KILLED, str(path)], check=False).returncode == -9
        with pytest.raises(IndexBehind):
            reader.index.list_applications()
        with reader.environment.read() as txn:
            assert txn.count(EVENT_RUNS), "a reader finds the tables that were made after it opened"
    monkeypatch.setattr(indexing, "STEPS_A_WRITE", 1)
    monkeypatch.setattr(indexing, "TOLD_SECONDS", 0)
    with capture_logs() as logs, closing(Store.open(path)) as store:
        assert read_index(store) == expected
        told = [one["height"] for one in logs if "height" in one]
        assert 1 < told[0] <= 60 and told == list(range(told[0], store.head().height + 1))


def test_the_blocks_of_a_return_to_the_previous_release_are_indexed_afterwards(worked, tmp_path, monkeypatch):
    for town in open_town(worked, tmp_path, monkeypatch):
        before = town.chain.store.index.list_applications()
        with monkeypatch.context() as previous_release:
            previous_release.setattr(indexing, "index_commit", lambda *_: None)
            loan = apply(town.coop, "subira", 1_000_00)
        town.coop.run()
        with pytest.raises(Failure) as refused:
            ask(town, "committee", "staff_countApprovals")
        assert slug_of(refused.value) == "node.not_ready"
    with closing(Store.open(tmp_path / "store")) as store:
        head = store.head().height
        assert store.index.list_applications() == [*before, loan]
        assert next(store.index.walk(list_kinds(Asked), range(head + 1))) == (head - 1, 0)


@pytest.mark.parametrize("way", ["restore", "adopt", "adopted by the previous release"])
def test_a_node_that_begins_with_a_snapshot_has_the_lookups(coop, tmp_path, monkeypatch, way):
    path = shutil.copytree(tmp_path / "store", tmp_path / "other")
    loan, source = apply(coop, "subira", 1_000_00), coop.chain.store
    with source.snapshot() as (txn, state):
        anchor, rows = load_anchor(txn, state.height), [list(state.items())]
    if way == "restore":
        Store.restore(path := tmp_path / "restored", source.genesis(), anchor, rows)
    else:
        with closing(Store.open(path)) as store, monkeypatch.context() as patch:
            if way != "adopt":
                patch.setattr(indexing, "begin_index", lambda _: None)
                patch.setattr("node.store.store.SCHEMA", Schema(SCHEMA.version, SCHEMA.tables))
            store.adopt(anchor, lambda: rows)
    with closing(Store.open(path, readonly=way != "adopted by the previous release")) as store:
        assert read_index(store) == ({}, read_index(source)[1])
        assert store.index.list_applications()[-1] == loan


def test_a_damaged_mark_or_block_does_not_stop_the_node_and_damaged_lookups_are_found(coop, tmp_path):
    store, path = coop.chain.store, tmp_path / "store"
    expected, key = read_index(store), height_key(coop.height)
    with store.environment.read() as txn:
        mark, receipts = txn.get(META, MARK_KEY), txn.get(RECEIPTS, key)
    store.environment.write(lambda txn: txn.delete(LOOKUPS, expected[1][0]))
    assert "lookups: they differ from the state" in [one.what for one in check_store(store).findings]
    store.environment.write(
        lambda txn: txn.put(META, MARK_KEY, mark[:16] + bytes([mark[16] ^ 1]) + mark[17:])
    )
    store.environment.write(lambda txn: txn.put(RECEIPTS, key, receipts[:-9]))
    store.close()
    with capture_logs() as logs, closing(Store.open(path)) as store:
        assert [one["height"] for one in logs if one["event"] == "store.not_indexed"] == [coop.height]
        store.environment.write(lambda txn: txn.put(RECEIPTS, key, receipts))
    coop.chain.store = Store.open(path)
    assert read_index(coop.chain.store) == expected


@pytest.mark.parametrize("limit", [1, 2, 3, 4])
def test_a_walk_goes_on_after_each_read(coop, monkeypatch, limit):
    heights = range(coop.height + 1)
    places = list(coop.chain.store.index.walk(list_kinds(Asked), heights))
    monkeypatch.setattr(indexing, "PLACES_A_READ", limit)
    assert list(coop.chain.store.index.walk(list_kinds(Asked), heights)) == places and len(places) == 3
    within = range(places[1].height, places[0].height)
    assert list(coop.chain.store.index.walk(list_kinds(Asked), within)) == places[1:2]


def test_payments_and_deposits_add_nothing_to_the_index(coop):
    payer, payee, teller = who("subira"), who("faraji"), who("teller")
    before = read_index(coop.chain.store)
    coop.do(payer, c("assets.transfer", payer, payee, 1, 1_00, None))
    coop.do(payer, c("assets.pay_list", payer, 1, ((payee.address, 1_00),), b"wages", 0))
    coop.do(teller, c("teller.deposit", teller, payee, 1, 1_00, b"", ()))
    assert read_index(coop.chain.store) == before


def test_every_event_of_loans_savings_and_shares_is_found_by_whom_it_names():
    """The exceptions report finds them by their first fields, or else by their kind."""
    for contract in (*REGISTRY.contracts, *REGISTRY.newer):
        first = {"lending": 2, "savings": 2, "shares": 1}.get(contract.name)
        for event in contract.events if first else ():
            names = [field.kind.name for field in event.fields]
            later = [name for name in names[first:] if name in ("address", "member", "savings account")]
            if later or "address" in names:
                assert (contract.id, event.id) in NAMING_OTHERS, event.name
