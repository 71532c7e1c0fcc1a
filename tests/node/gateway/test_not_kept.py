"""A gateway over a store that began with a snapshot: it says what is not kept, and where its blocks begin."""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.common.ipc.messages import Verdict
from node.gateway.methods import contracts as contracts_module
from node.store.executor import Executor
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot, open_snapshot, restore_store
from node.store.store import Store
from protocol.errors import Code
from protocol.params import EXPIRY_SECONDS_MAX
from tests.node.gateway.conftest import Caller, open_gateway
from tests.node.small_chain import SmallChain


@pytest.fixture
def young(tmp_path: Path) -> Iterator[Caller]:
    """A chain of five blocks, of which the last one is kept."""
    chain = SmallChain(tmp_path / "old", int(time.time() * 1_000) - 60_000)
    for number in range(4):
        chain.commit(paid := chain.pay("ada", "bo", 1, f"{number}"))
    folder = SnapshotFolder(tmp_path / "snapshots")
    create_snapshot(chain.store, folder)
    restore_store(open_snapshot(folder, 4, chain.genesis), folder, tmp_path / "new")
    chain.store = Store.open(tmp_path / "new")
    chain.executor = Executor(chain.store)
    chain.commit(chain.pay("bo", "ada", 1))
    for gateway in open_gateway(chain):
        gateway.paid_below = paid.raw
        yield gateway


@pytest.mark.parametrize(
    ("method", "params"),
    [
        ("chain_getHeader", {"block": 3}),
        ("chain_getBlock", {"block": 3}),
        ("chain_getBlock", {"block": 4, "full": True}),
        ("chain_getBlocks", {"first": 2, "last": 5}),
        ("chain_getCertificate", {"height": 3}),
    ],
)
def test_what_lies_below_is_not_kept(young: Caller, method: str, params: dict[str, object]) -> None:
    error = young.call(method, **params)
    assert error["code"] == 1002 and error["data"]["slug"] == "chain.pruned"
    assert error["data"]["params"]["oldest"] == 5


def test_what_lies_above_is_there(young: Caller) -> None:
    assert young.call("chain_getHeader", block=5)["height"] == 5
    assert young.call("chain_getHeader", block=4)["height"] == 4, "the snapshot stands on it"
    assert young.call("chain_getBlock", block=5)["header"]["height"] == 5


def test_a_cursor_from_below_would_miss_events(young: Caller) -> None:
    assert (
        young.call("coop_getEvents", topic="blocks", cursor="3.0")["data"]["slug"] == "chain.cursor_too_old"
    )
    assert "data" not in young.call("coop_getEvents", topic="blocks", cursor="5.0")


def test_a_cursor_from_a_node_that_is_ahead_is_to_be_tried_again(young: Caller) -> None:
    refusal = young.call("coop_getEvents", topic="blocks", cursor="6.0")["data"]
    assert (refusal["slug"], refusal["retry"]) == ("chain.cursor_ahead", "later")
    for _ in range(2):
        young.daemon.commit()
    page = young.call("coop_getEvents", topic="blocks", cursor="6.0")
    assert [item["height"] for item in page["items"]] == [7]


def test_a_payment_below_the_snapshot_is_not_denied(young: Caller) -> None:
    chain, paid = young.chain, young.paid_below
    chain.commit_later(2 * EXPIRY_SECONDS_MAX)
    unsent = chain.pay_until("ada", "bo", chain.executor.head.time_ms // 1_000)
    chain.commit_later(2 * EXPIRY_SECONDS_MAX)
    young.daemon.verdict = Verdict(Code.EXPIRED)
    answers = [young.call("tx_submitAndWait", tx="0x" + raw.hex())["data"] for raw in (paid, unsent.raw)]
    assert [(one["slug"], one["outcome"]) for one in answers] == [
        ("tx.history_missing", "unknown"),
        ("tx.expired", "not_applied"),
    ]


def test_a_gateway_without_a_plugin_says_so(young: Caller, monkeypatch: pytest.MonkeyPatch) -> None:
    """Its node has stopped; it goes on to serve blocks, and no answers of contracts."""
    monkeypatch.setattr(contracts_module, "list_missing_versions", lambda _: ((1_048, 1),))
    error = young.call("assets_assets", after=0)
    assert error["data"]["slug"] == "chain.upgrade_missing" and "1048 in version 1" in error["data"]["why"]
    assert young.call("chain_getHeader", block=5)["height"] == 5
