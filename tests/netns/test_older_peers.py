"""Nodes of this checkout and of 5fc1b821, each with its own default timers, form one network."""

import subprocess

import pytest

from protocol.chain.validators import EngineKind
from tests.cluster.transcript import ROOT
from tests.nemesis.cluster import Cluster
from tests.netns.namespaces import missing
from tests.netns.test_wireguard import order_by_key, pay
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import find_tool

pytestmark = [
    pytest.mark.cluster,
    pytest.mark.slow,
    pytest.mark.skipif(missing() is not None, reason=missing() or ""),
]

RELEASE = "5fc1b821"
NO_OPEN_PORT = "table ip f { chain in { type filter hook input priority 0; tcp flags syn / syn,ack drop; }; }"


@pytest.mark.parametrize(("engine", "nodes"), [(EngineKind.RAFT, 3), (EngineKind.BFT, 4)])
def test_a_rolling_upgrade_that_begins_with_the_greatest_key_and_no_open_port(tmp_path, engine, nodes):
    find_tool("nft", "nftables")
    if subprocess.run(["git", "cat-file", "-e", RELEASE], cwd=ROOT, capture_output=True).returncode:
        pytest.skip(f"this checkout lacks the commit {RELEASE}")
    with Cluster(tmp_path / "net", nodes, engine=engine, timers="auto", release=RELEASE) as cluster:

        def is_whole():
            statuses = [cluster.status(at) for at in range(nodes)]
            return all(status and status.ready and status.peers == nodes - 1 for status in statuses)

        order = order_by_key(cluster)[::-1]
        subprocess.run(cluster.net.inside(order[0], ["nft", NO_OPEN_PORT]), check=True)
        for upgraded in order:
            cluster.upgrade(upgraded)
            cluster.wait(is_whole, "all links", PATIENCE_SECONDS)
            for at in range(nodes):
                pay(cluster, at, 1 + nodes * upgraded + at)
        assert not any("peer.refused" in cluster.log_text(at) for at in range(nodes))
