"""Time travel on real nodes: all of them agree what time it is, also one that was started anew, and what a
step sets in motion is done when it ends.
"""

import pytest

from node.client.rpc import RpcClient
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.time_travel import advance_to, compute_now_ms
from tests.cluster.real_cluster import assert_same_chain, coop, coopd, wait_equal, wait_ready

pytestmark = pytest.mark.cluster

DAY_MS = 86_400_000


@pytest.mark.parametrize(("engine", "nodes"), [("raft", 3), ("bft", 4)], ids=["--raft", "--bft"])
def test_all_nodes_agree_what_time_it_is(start_net, engine: str, nodes: int) -> None:
    village = start_net(nodes=nodes, engine=engine, load_members=0)
    began_ms = max(status.time_ms for status in wait_equal(village))
    coopd("localnet", "pause", "n2", home=village.home)
    refused = coopd("localnet", "advance", "30d", home=village.home, check=False)
    assert refused.returncode and "n2 is paused" in refused.stderr
    coopd("localnet", "resume", "n2", home=village.home)
    coopd("localnet", "advance", "30d", home=village.home)
    times = {status.time_ms for status in wait_equal(village)}
    assert len(times) == 1 and times.pop() >= began_ms + 30 * DAY_MS
    coopd("localnet", "restart", "n2", home=village.home)
    wait_ready(village, "n2")
    coop("--as", "ada", "--yes", "pay", "bo", "25", home=village.member_home)
    for status in wait_equal(village):
        assert status.time_ms >= began_ms + 30 * DAY_MS
        assert any("the clock has been moved" in warning for warning in status.warnings)
    coop("--as", "ada", "--yes", "savings", "open", "1", "10000", home=village.member_home)
    client = RpcClient(village.state.nodes[0].url)
    net = LocalNet.open(village.home)
    advance_to(net, compute_now_ms(net) + 45 * DAY_MS, 1)
    saved = client.call("savings_account", account=1)["value"]
    assert int(saved["balance"]) > 1_000_000, "what the job of the day left for the next second is done"
    wait_equal(village)
    assert_same_chain(village, {})
