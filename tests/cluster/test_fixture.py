"""The public fixture: its permissions, faults and reset, and that no process outlives a test."""

import json
import os
import signal
import subprocess
import sys

import pytest

from node.client import Failure
from node.common.errors import OperationError
from node.common.failure import slug_of
from node.devtools.localnet import time_travel
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.processes import Started, _began, _stat, is_alive, kill_all
from node.testing import Cluster
from protocol.contracts.assets import payments
from protocol.params import HEARTBEAT_BLOCK_SECONDS
from tests.cluster.real_cluster import coopd, wait_until
from tests.patience import PATIENCE_SECONDS

pytestmark = pytest.mark.cluster

OPENING = 5_000_000


def pay(payer, payee, amount):
    return payer.prepare(
        payments.transfer.instruction(payer.address, payee.address, 1, amount, None)
    ).submit()


def read_balance(reader, owner):
    return int(reader.query("assets_balance", address=owner.address, asset=1)["posted"])


def test_records_are_private_and_a_reset_forgets_money_time_and_faults(start_cluster):
    cluster = start_cluster(nodes=1)
    ada, bo, urls = cluster.account("ada"), cluster.account("bo"), cluster.urls
    other_child = subprocess.Popen(["sh", "-c", "exit 7"])
    cluster.advance(days=2)
    pay(ada, bo, 2_500)
    assert read_balance(bo, bo) == read_balance(cluster.client(operator=True), bo) == OPENING + 2_500
    for stranger in (ada, cluster.client()):
        with pytest.raises(Failure) as refused:
            read_balance(stranger, bo)
        assert slug_of(refused.value) == "rpc.not_yours"
    with pytest.raises(OperationError, match="equivocate, lie, silent, snapshot, junk"):
        cluster.misbehave("n1", "cheat")
    moved_ms, before = cluster.client().call("chain_getHeader")["time"], LocalNet.open(cluster.home).processes
    assert len(before) == 2, "a refusal ends no process"
    cluster.kill("n1")

    cluster.reset()
    assert cluster.urls == urls and not any(map(is_alive, before))
    assert cluster.client().call("chain_getHeader")["time"] < moved_ms - 86_400_000
    pay(cluster.account("ada"), bo, 100)
    assert read_balance(cluster.account("bo"), bo) == OPENING + 100
    assert other_child.wait() == 7, "the exit code of the test's own child was taken"


def test_a_directory_with_files_is_refused(tmp_path):
    (tmp_path / "notes.txt").touch()
    with pytest.raises(FileExistsError), Cluster(tmp_path):
        pass
    assert os.listdir(tmp_path) == ["notes.txt"]


@pytest.mark.slow
def test_the_village_moves_to_bft_and_goes_on_through_faults(start_cluster, monkeypatch):
    # An idle chain makes a block by itself in the end, which `advance` must not wait for.
    monkeypatch.setattr(time_travel, "READY_SECONDS", HEARTBEAT_BLOCK_SECONDS / 2)
    cluster = start_cluster(nodes=3, spare=1, scenario="village")
    with pytest.raises(Failure) as refused:
        cluster.migrate("bft")
    assert refused.value.label == "registry.too_few"
    cluster.migrate("bft", add=["n4"])
    ada, bo, cut_off = cluster.account("ada", "n2"), cluster.account("bo", "n2"), cluster.client("n1")
    cluster.partition("n1")
    cluster.advance(hours=1)
    receipt = pay(ada, bo, 100)
    assert sorted(receipt.signers) == ["n2", "n3", "n4"]
    assert cut_off.call("chain_getHeader")["height"] < receipt.height
    cluster.heal()
    cluster.wait_until(lambda: cut_off.call("chain_getHeader")["height"] >= receipt.height)
    for kind in ("silent", "junk"):
        cluster.misbehave("n4", kind)
        for _ in range(4):  # One of these blocks is for n4 to propose.
            cluster.advance(seconds=10)
        assert "n4" not in pay(ada, bo, 100).signers or kind == "junk"
    cluster.wait_until(lambda: "peer.banned" in (cluster.home / "n1" / "node.log").read_text())
    cluster.kill("n4")
    assert read_balance(bo, bo) == OPENING + 300


def test_the_load_generator_shows_the_operators_token(start_cluster):
    cluster = start_cluster(nodes=1, load_members=10)
    command = ("bench", "run", "--seconds", "1", "--tps", "50", "--batch", "50", "--json")
    report = json.loads(coopd(*command, home=cluster.home).stdout)
    assert report["committed"] == report["sent"] > 0


SAMPLE = """
import signal
import sys
from node.devtools.localnet import faults
from node.devtools.localnet.cluster import LocalNet

pytest_plugins = ["node.testing"]
signal.signal(signal.SIGINT, signal.default_int_handler)  # A run in the background inherits an ignored one.

def test_it(start_cluster):
    cluster = start_cluster(nodes=1)
    faults.pause(LocalNet.open(cluster.home).node("n1"))
    print("home:", cluster.home, flush=True)
    assert not sys.stdin.readline()
"""


def list_descendants(pid):
    with os.scandir("/proc") as entries:
        parents = {
            int(one.name): stat[1] for one in entries if one.name.isdigit() and (stat := _stat(one.name))
        }
    found = [child for child, parent in parents.items() if parent == str(pid)]
    return found + [one for child in found for one in list_descendants(child)]


@pytest.mark.parametrize(
    "ending", [pytest.param(name, marks=pytest.mark.slow) for name in ("failure", "SIGINT")] + ["SIGKILL"]
)
def test_no_process_outlives_pytest(tmp_path_factory, ending):
    folder = tmp_path_factory.mktemp("own")
    (folder / "test_it.py").write_text(SAMPLE)
    command = [sys.executable, "-m", "pytest", "-s", "--basetemp", folder / "t", "test_it.py"]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    environment = os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTEST_ADDOPTS": ""}
    with subprocess.Popen(command, cwd=folder, env=environment, start_new_session=True, **pipes) as run:
        assert any("home:" in line for line in run.stdout)
        started = [Started(pid, _began(pid)) for pid in list_descendants(run.pid)]
        try:
            assert len(started) == 3, "the supervisor, a node and its gateway"
            if ending != "failure":
                os.killpg(run.pid, signal.Signals[ending])
            run.communicate("fail\n" if ending == "failure" else None, PATIENCE_SECONDS)
            assert run.returncode == {"failure": 1, "SIGINT": 2, "SIGKILL": -9}[ending]
            if ending == "SIGKILL":
                wait_until(lambda: not any(map(is_alive, started)), "the supervisor to end the nodes")
            assert not any(map(is_alive, started))
        finally:
            kill_all(started)


def test_a_run_that_does_not_name_the_plugin_loads_nothing_of_coopd(tmp_path):
    (tmp_path / "test_it.py").write_text("import sys\ndef test_it(): assert 'node' not in sys.modules\n")
    done = subprocess.run([sys.executable, "-m", "pytest"], cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 0 and "1 passed" in done.stdout, done.stdout
