"""A node is upgraded, killed, restored from its backup and rejoined while payments go on: nothing is lost.

No statement becomes shorter, though every node has snapshots with which another one could begin.
"""

import json
import shutil
from pathlib import Path

import pytest

from node.daemon.sync.snapshot_sync import EMPTY_BLOCKS_MAX
from node.devtools.localnet import faults
from node.devtools.localnet.cluster import LocalNet, LocalNode
from node.devtools.localnet.processes import spawn, stop_all
from node.store.environment import Environment
from node.store.previous_database import former_path
from node.store.tables import SCHEMA
from tests.cluster.real_cluster import (
    Payers,
    assert_same_chain,
    coopd,
    wait_equal,
    wait_ready,
    wait_until,
)

pytestmark = pytest.mark.cluster

SETTINGS = {"snapshot_every_blocks": 50, "snapshot_lag_blocks": 15}


@pytest.fixture
def net(start_net) -> LocalNet:
    return start_net(scenario="plain", load_members=50, settings=SETTINGS)


def start_next_version(net: LocalNet, node: LocalNode) -> None:
    """Start node and gateway as the next version of the program."""
    home, program = Path(node.home), "tests.released.next_version"
    node.daemon = spawn(["run", "--home", node.home, "--no-gateway"], home / "node.log", program)
    node.gateway = spawn(["gateway", "--home", node.home], home / "gateway.log", program)
    net.save()


def stop(node: LocalNode) -> None:
    stop_all([process for process in (node.daemon, node.gateway) if process is not None])


def export(node: LocalNode, out: Path) -> str:
    coopd("export", "csv", "--out", str(out), home=Path(node.home))
    return out.read_text()


def test_a_node_is_looked_after_while_payments_go_on(net: LocalNet, tmp_path: Path) -> None:
    node, home, backup = net.node("n3"), Path(net.node("n3").home), tmp_path / "backup"
    store = home / "store"
    with Payers(net, threads=1) as payers:
        payers.wait_for_more(20)
        coopd("backup", "run", str(backup), home=home)
        wait_until(
            lambda: (status := node.status()) is not None and status.height > EMPTY_BLOCKS_MAX,
            "more blocks than a node that counts as empty",
        )

        stop(node)
        start_next_version(net, node)
        wait_ready(net, "n3")
        assert Environment.read_version(store) == SCHEMA.version + 1
        payers.wait_for_more()

        faults.kill(node)
        stop(node)
        start_next_version(net, node)
        wait_ready(net, "n3")
        payers.wait_for_more()

        faults.kill(node)
        stop(node)
        shutil.rmtree(store)
        shutil.rmtree(former_path(store), ignore_errors=True)
        restored = json.loads(coopd("backup", "restore", str(backup), "--json", home=home).stdout)
        assert restored["height"] >= 20
        net.restart(node)
        wait_ready(net, "n3")
        payers.wait_for_more()

        stop(node)
        node.daemon = spawn(["rejoin", "--home", node.home, "--yes", "--quiet"], home / "node.log")
        net.save()
        wait_until(lambda: former_path(store).exists(), "the old database to be moved away")
        wait_until(lambda: not former_path(store).exists(), "the new database to pass the old one")
        wait_ready(net, "n3")
        net.restart(node)
    assert_same_chain(net, payers.acknowledged)
    wait_equal(net)
    assert export(node, tmp_path / "n3.csv") == export(net.node("n1"), tmp_path / "n1.csv")
    assert "snapshot.fetched" not in (home / "node.log").read_text()

    net.stop()
    refused = coopd("rejoin", "--yes", home=home, check=False)
    assert refused.returncode == 1 and "n1 no answer, n2 no answer" in refused.stderr
    assert not former_path(store).exists()
    checked = json.loads(coopd("db", "check", "--books", "--json", home=home).stdout)
    assert checked["sound"] and checked["base"] == 0
