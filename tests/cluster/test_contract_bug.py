"""A bug in a contract on real nodes: senders get an answer, a job is quarantined, and no process ends."""

import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from node.client.rpc import RpcClient
from node.client.transactions import send, sign_transaction
from node.common.failure import Failure, slug_of
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, demo_address, demo_key
from node.devtools.localnet.processes import is_alive
from tests.cluster.buggy_coopd import BAD_AMOUNT
from tests.cluster.real_cluster import assert_sound, coop, coopd, leader_of, own_port, wait_equal, wait_until
from tests.node.transfers import build_transfer
from tests.patience import PATIENCE_SECONDS

pytestmark = pytest.mark.cluster


@pytest.fixture
def buggy_net(tmp_path):
    home = tmp_path / "ln"
    up = ["localnet", "up", "--detach", "--port", str(own_port()), "--home", str(home)]
    try:
        command = [sys.executable, "-m", "tests.cluster.buggy_coopd", *up]
        subprocess.run(command, cwd=Path(__file__).parents[2], check=True, timeout=PATIENCE_SECONDS)
        yield LocalNet.open(home)
    finally:
        LocalNet.open(home).stop()


def test_a_payment_and_a_standing_order_that_meet_a_bug_stop_nothing(buggy_net):
    net, home = buggy_net, buggy_net.home / "coop"
    leader = leader_of(net)
    follower = next(node for node in net.state.nodes if node.name != leader.name)
    tx = build_transfer(net.genesis, demo_address("ada"), demo_address("bo"), CURRENCY_NUMBER, BAD_AMOUNT)
    signed = sign_transaction(net.genesis, tx, demo_key("ada"))
    with closing(RpcClient(follower.url)) as client:
        for _ in range(100):
            with pytest.raises(Failure) as refused:
                send(client, signed)
            assert slug_of(refused.value) == "tx.fault" and refused.value.is_applied_unknown
    wait_until(lambda: not any(node.status().mempool_txs for node in net.state.nodes), "empty mempools")
    assert "tx.fault" in coop("--as", "ada", "-y", "pay", "bo", "777", home=home, check=False).stderr

    def has_reported_the_job(node):
        return any("in: job " in path.read_text() for path in Path(node.home).glob("faults/*.txt"))

    coop("--as", "ada", "-y", "standing-order", "create", "bo", "777", "+1h", home=home)
    coopd("localnet", "advance", "2h", home=net.home)
    wait_until(lambda: all(map(has_reported_the_job, net.state.nodes)), "a report of the job on each node")
    coop("--as", "ada", "-y", "pay", "bo", "1", home=home)
    assert all(is_alive(process) for process in net.processes)
    wait_equal(net)
    assert_sound(net)
