"""Real daemons in network namespaces, joined by rural links: catching up, joining, and a payment's latency.

Each pair of nodes has a link of its own, with TCP CUBIC. Bytes are those of the Ethernet frames that the
measured node sends and receives until it has the height. It needs root.

The goal for a payment is one round trip more than on perfect links with Raft, and two with BFT.
"""

import argparse
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, closing
from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path
from types import SimpleNamespace

from node.backoffice.founding.programs import call
from node.client.rpc import RpcClient
from node.client.transactions import sign_transaction
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, Peer, render
from node.daemon.consensus.signer import Signer
from node.devtools.localnet.cluster import LocalNode
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, demo_address, demo_key
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.chain.validators import EngineKind
from tests.bench.large_coop import LargeCoop
from tests.bench.measure import serving
from tests.nemesis.cluster import Cluster
from tests.netns.namespaces import Namespaces, missing
from tests.netns.switch import Wire
from tests.node.backoffice.surplus.year_chain import ASSET, YearChain, address_of
from tests.node.operators import make_operators
from tests.node.transfers import build_transfer
from tests.protocol.calls import make_call

RURAL = Wire(delay_ms=100, loss=0.02, rate_kbit=1_000)
ROUND_TRIP_SECONDS = 2 * RURAL.delay_ms / 1_000
MEMBERS, BLOCK_BYTES, PAYMENTS = 2_000, 10_000_000, 30
SECONDS_MAX = 900
CASES = ("snapshot", "validator", "observer", "payments")


class RecentCoop(LargeCoop):
    """A large co-op whose blocks are not in the future of a real clock."""

    def __init__(self, path):
        self.members = range(1, MEMBERS + 1)
        quota = call("registry.set_parameter", "quota_gas_per_day", 20_000_000, 0)
        YearChain.__init__(self, path, str(date.today() - timedelta(2)), members=0, more=(quota,))

    def commit_lists(self, first_payer):
        """Commit a block with three lists of 1,024 payments."""
        payments = tuple((address_of(payee), 1) for payee in self.members[-1_024:])
        payers = range(first_payer, first_payer + 3)
        calls = {n: make_call("assets.pay_list", address_of(n), ASSET, payments, b"list", 0) for n in payers}
        self.run_all([self.sign(n, one) for n, one in calls.items()])


def make_rural(net, count):
    for at in range(count):
        route = subprocess.check_output(net.inside(at, ["ip", "route"]), text=True).split()
        subprocess.run(net.inside(at, ["ip", "route", "change", *route[:3], "congctl", "cubic"]), check=True)
    net.set(RURAL)


def count_bytes(net, at):
    lines = subprocess.check_output(net.inside(at, ["cat", "/proc/net/dev"]), text=True).splitlines()
    [numbers] = [line.split(":")[1].split() for line in lines if "coopdtap" in line]
    return int(numbers[0]) + int(numbers[8])


def list_validators(chain):
    """List the operators in the order of the epoch. The first two have signed all blocks."""
    by_name = {one.name: one for one in chain.operators}
    return [by_name[one.operator] for one in chain.executor.record.validators]


def set_up(chain, folder, net, operators, **settings):
    peers = [Peer(one.name, one.node_key.public_key, net.host(at), 7_000) for at, one in enumerate(operators)]
    height = chain.store.head().height
    for at, one in enumerate(operators):
        others = (*peers[:at], *peers[at + 1 :])
        config = Config(folder / one.name, operator=one.name, peers=others, timers="wan", **settings)
        config = replace(config, listen_host=net.host(at), listen_port=7_000)
        config.home.mkdir()
        (config.home / CONFIG_FILE).write_text(render(config))
        config.genesis_path.write_bytes(chain.genesis.encode())
        Keyring(config.keys_path).save(NODE_KEY, one.node_key, None)
        Keyring(config.keys_path).save(CONSENSUS_KEY, one.consensus_key, None)
        Signer.create(config.guard_path, one.consensus_key.public_key, height if at < 2 else 0)
        yield config


def ask(config):
    """Return the status of a daemon, or None while it does not answer."""
    return LocalNode.status(SimpleNamespace(home=config.home))


def wait_until_up(config, is_ready):
    deadline = time.monotonic() + SECONDS_MAX
    while (status := ask(config)) is None or (is_ready and not status.ready):
        if time.monotonic() > deadline:
            sys.exit(f"{config.operator} has not started after {SECONDS_MAX} s: {status}")
        time.sleep(0.5)


def fetch(what, chain, empty, needed, newcomer, snapshots=None):
    """Let two validators serve the chain to a node that has only the first state."""
    operators, height = (*list_validators(chain)[:2], newcomer), chain.store.head().height
    with tempfile.TemporaryDirectory() as folder, Namespaces(3) as net, ExitStack() as running:
        make_rural(net, 3)
        lag = 1 if snapshots else 1_000_000
        for at, config in enumerate(set_up(chain, Path(folder), net, operators, snapshot_lag_blocks=lag)):
            shutil.copytree(empty if at == 2 else chain.path, config.store_path)
            if snapshots and at < 2:
                shutil.copytree(snapshots.path, config.snapshots_path)
            command = [sys.executable, "-m", "node", "--home", str(config.home), "run", "--no-gateway"]
            running.enter_context(serving(net.inside(at, command), signal.SIGKILL))
            wait_until_up(config, is_ready=at == 1)
        began, ready, samples = time.monotonic(), 0, 0
        while (status := ask(config)) is None or status.height < height:
            if time.monotonic() > began + SECONDS_MAX:
                sys.exit(f"{what}: the node has not arrived after {SECONDS_MAX} s: {status}")
            if status is not None and status.height + 1 < height:
                ready, samples = ready + status.ready, samples + 1
            time.sleep(0.5)
        seconds, moved = time.monotonic() - began, count_bytes(net, 2)
        with closing(Store.open(config.store_path, readonly=True)) as store:
            assert bool(store.base()) is bool(snapshots), "it has taken the other way"
    print(
        f"{what}: {needed / 1e6:.2f} MB needed, {moved / 1e6:.2f} MB moved, {moved / needed:.2f} times "
        f"(goal 1.5), {seconds:.0f} s; ready in {ready} of {samples} samples while it was behind",
        flush=True,
    )


def measure_transfers(cases):
    with tempfile.TemporaryDirectory() as name:
        folder, [observer] = Path(name), make_operators(4)[3:]
        chain = RecentCoop(folder / "full")
        shutil.copytree(chain.path, folder / "empty")
        for _ in range(5):
            chain.commit()
        if "snapshot" in cases:
            snapshots = SnapshotFolder(folder / "snapshots")
            needed = sum(chunk.size_bytes for chunk in create_snapshot(chain.store, snapshots).chunks)
            fetch("an observer joins", chain, folder / "empty", needed, observer, snapshots)
        if {"validator", "observer"} & set(cases):
            needed = sum(sum(map(len, chain.store.served_block(n))) for n in range(1, 6))
            while needed < BLOCK_BYTES:
                chain.commit_lists(3 * chain.store.head().height)
                needed += sum(map(len, chain.store.served_block(chain.store.head().height)))
        if "validator" in cases:
            fetch("a validator catches up", chain, folder / "empty", needed, list_validators(chain)[2])
        if "observer" in cases:
            fetch("an observer catches up", chain, folder / "empty", needed, observer)


class RuralCluster(Cluster):
    def _move_into_namespaces(self):
        super()._move_into_namespaces()
        for at, node in enumerate(self.nodes):
            Path(node.home, CONFIG_FILE).write_text(render(replace(self.config(at), timers="wan")))
        make_rural(self.net, self.count)


def time_payments(net):
    """Pay at each node's gateway in turn. The payer is on that node's side of the links."""
    genesis, clients = net.local.genesis, [RpcClient(node.url) for node in net.nodes]
    for number in range(PAYMENTS):
        tx = build_transfer(genesis, demo_address("ada"), demo_address("bo"), CURRENCY_NUMBER, 1)
        raw = sign_transaction(genesis, tx, demo_key("ada")).raw
        time.sleep(1)
        began = time.monotonic()
        clients[number % net.count].call("tx_submitAndWait", tx="0x" + raw.hex())
        yield time.monotonic() - began


def measure_payments(engine, count):
    """Compare with the same cluster on perfect links, which shows what the machine itself takes."""
    with (
        tempfile.TemporaryDirectory() as folder,
        RuralCluster(Path(folder, "ln"), count, engine=engine) as net,
    ):
        seconds = list(time_payments(net))
        net.net.heal()
        median, own = statistics.median(seconds), statistics.median(time_payments(net))
    print(
        f"a payment on {engine.name}: median {median:.2f} s, and {own:.2f} s on perfect links; the links add "
        f"{(median - own) / ROUND_TRIP_SECONDS:.1f} round trips; slowest of {PAYMENTS} {max(seconds):.2f} s",
        flush=True,
    )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="scripts/bench rural", description=__doc__)
    parser.add_argument("--case", choices=CASES, action="append", help="all if unset")
    cases = parser.parse_args().case or CASES
    if why := missing():
        sys.exit(why)
    if set(cases) != {"payments"}:
        measure_transfers(cases)
    if "payments" in cases:
        measure_payments(EngineKind.RAFT, 3)
        measure_payments(EngineKind.BFT, 4)
