"""Books that a release stored open whole, run again to the same roots, keep their reports, and go on."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from node.backoffice.accounting.invariants import find_money_faults
from node.cli.operator.export import write_books
from node.client.rpc import RpcClient
from node.client.transactions import read_clock, send
from node.common.config import load
from node.common.failure import Failure
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_genesis import demo_address
from node.devtools.localnet.time_travel import send_clock_offset
from node.store.bootstrap import found_store, open_store
from node.store.executor import Executor
from node.store.integrity import check_store
from node.store.store import Store
from protocol.chain.block import decode_block
from protocol.chain.transaction import decode_signed
from protocol.transition import answer_query
from protocol.types import Seconds
from tests.cluster.real_cluster import coop, coopd, own_port, wait_equal, wait_ready, wait_until
from tests.node.transfers import build_transfer
from tests.protocol.browser_keys import PASSKEY
from tests.released.next_version import raise_version
from tests.released.stored_books import ARCHIVES, REPORT_NAMES, read_report, unpack_books

CURRENCY = 1

pytestmark = pytest.mark.parametrize("archive", ARCHIVES, ids=lambda archive: archive.name.split(".")[0])


@pytest.fixture
def net(archive: Path, tmp_path: Path) -> Iterator[LocalNet]:
    found = unpack_books(archive, tmp_path / "ln", own_port())
    try:
        yield found
    finally:
        LocalNet.open(found.home).stop()


def assert_whole(net: LocalNet) -> None:
    """Check every database from its first block on, and that its journal adds up to its books."""
    for node in net.state.nodes:
        store = Store.open(Path(node.home) / "store")
        report = check_store(store, find_money_faults, books=True)
        store.close()
        assert report.is_sound and not report.base, report.findings


def test_stored_books_open_whole_with_their_report(archive: Path, net: LocalNet) -> None:
    assert_whole(net)
    store = Store.open(Path(net.state.nodes[0].home) / "store")
    with store.view() as state:
        now = Seconds(state.head.time_ms // 1_000)
        found = answer_query(state, now, "treasury", "report", (CURRENCY,), None)
    store.close()
    assert isinstance(found, tuple) and found[: len(REPORT_NAMES)] == read_report(archive)


def test_an_export_has_the_chinese_words_of_its_co_op(
    net: LocalNet, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("COOPD_CHINESE_WORDS", "mutual")
    coopd("--lang", "zh", "export", "csv", "--out", str(tmp_path / "out"), home=Path(net.node("n1").home))
    assert "利息" not in (text := (tmp_path / "out").read_text()) and "股" in text


def test_the_history_runs_again_to_the_same_roots(archive: Path, net: LocalNet, tmp_path: Path) -> None:
    """Each block is executed from the founding on: a changed rule of a chain that runs shows itself here."""
    stored = Store.open(Path(net.state.nodes[0].home) / "store")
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
    assert executor.head == stored.head() and executor.head.height > 100
    again.close()
    stored.close()


def test_the_next_version_of_the_database_has_the_same_books(
    archive: Path, net: LocalNet, monkeypatch: pytest.MonkeyPatch
) -> None:
    config = load(Path(net.state.nodes[0].home), environ={})
    store = open_store(config)
    before = store.head(), write_books(store, "csv")
    store.close()
    raise_version(monkeypatch)
    store = open_store(config)
    assert (store.head(), write_books(store, "csv")) == before
    assert check_store(store, find_money_faults, books=True).is_sound
    store.close()


@pytest.mark.cluster
def test_the_chain_goes_on(archive: Path, net: LocalNet, monkeypatch: pytest.MonkeyPatch) -> None:
    """With real nodes; those of the village on BFT convert their databases first."""
    store = Store.open(Path(net.node("n1").home) / "store", readonly=True)
    stored = store.head().height
    store.close()
    if archive.name.startswith("bft"):
        raise_version(monkeypatch)
    net.start()
    for node in net.state.nodes:
        wait_until(lambda node=node: node.status() is not None, f"{node.name} answers")
        send_clock_offset(net, node)
        wait_ready(net, node.name)
    coop("--as", "ada", "--yes", "pay", "bo", "25", home=net.member_home)
    assert min(status.height for status in wait_equal(net)) > stored
    client = RpcClient(net.node("n1").url)
    kept = client.call("treasury_report", asset=CURRENCY, at=stored)["value"]
    assert tuple(int(kept[name]) for name in REPORT_NAMES) == read_report(archive)
    assert client.call("treasury_report", asset=CURRENCY)["value"]["isBalanced"]
    let_passkeys_sign(net, client)
    client.close()
    net.stop()
    assert_whole(net)


def let_passkeys_sign(net: LocalNet, client: RpcClient) -> None:
    """Take version 2 of auth by the commands of docs/operators.md."""

    def pay() -> bool:
        now = read_clock(client, net.genesis)
        tx = build_transfer(net.genesis, demo_address("ada"), demo_address("bo"), CURRENCY, 1, now=now)
        return bool(send(client, PASSKEY.sign_transaction(net.genesis, tx), 30_000)["ok"])

    def is_in_force() -> bool:
        coop("--as", "ada", "--yes", "pay", "bo", "1", home=net.member_home)
        return bool(client.call("page_getSetup")["browserKeys"])

    coop("--as", "ada", "--yes", "device", "add", "0x" + PASSKEY.public_key.hex(), home=net.member_home)
    with pytest.raises(Failure, match="too early"):
        pay()
    assert "auth" in coopd("contract", "ls", "--builtin", home=net.home).stdout
    coopd("--yes", "contract", "decide", "2", "2", home=net.home)
    wait_equal(net)
    coopd("contract", "installed", "2", "2", home=net.home)
    coopd("localnet", "advance", "25h", home=net.home)
    wait_until(is_in_force, "version 2 runs")
    assert pay()
