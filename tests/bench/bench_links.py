"""Real nodes with their default settings on rural links: what they send at rest, and how fast they wake."""

import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path

from node.client.rpc import RpcClient
from node.client.transactions import build_transaction, send, sign_transaction
from node.common.failure import Failure
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, load_key
from protocol.chain.validators import EngineKind
from protocol.contracts.assets.pay_list import pay_list
from protocol.contracts.assets.payments import Payment
from protocol.contracts.policies import address_of_key
from protocol.params import HEARTBEAT_BLOCK_SECONDS
from tests.nemesis.cluster import LOAD_MEMBERS, Cluster
from tests.netns.namespaces import missing
from tests.netns.switch import Wire
from tests.node.transfers import build_transfer

RURAL = Wire(delay_ms=100, loss=0.02, rate_kbit=1_000)
ENGINES = {"raft": (EngineKind.RAFT, 3), "bft": (EngineKind.BFT, 4)}
MONTH_SECONDS = 30 * 86_400
ETHERNET_HEADER_BYTES = 14
SETTLE_SECONDS = 20
DEATHS = 10
PAYERS, PARTS, PAYMENTS = 4, 3, 1_000


@contextmanager
def rural_cluster(name):
    engine, nodes = ENGINES[name]
    with (
        tempfile.TemporaryDirectory() as folder,
        Cluster(Path(folder) / "net", nodes, engine=engine, timers="auto") as cluster,
    ):
        cluster.net.set(RURAL)
        time.sleep(SETTLE_SECONDS)
        yield cluster


def count_ip_bytes(cluster):
    """Return what each node's network device has sent and received, without Ethernet's headers."""
    totals = []
    for name, pid in cluster.processes():
        if name.endswith("-node"):
            [line] = [
                one for one in Path(f"/proc/{pid}/net/dev").read_text().splitlines() if "coopdtap" in one
            ]
            numbers = list(map(int, line.partition(":")[2].split()))
            totals.append(numbers[0] + numbers[8] - ETHERNET_HEADER_BYTES * (numbers[1] + numbers[9]))
    return totals


def address_of(number):
    return address_of_key(load_key(number).public_key)


def submit(cluster, at, payer, tx):
    """Return the seconds until the receipt, or None if it has not come within half a minute."""
    signed, began = sign_transaction(cluster.local.genesis, tx, load_key(payer)), time.monotonic()
    with closing(RpcClient(cluster.nodes[at].url, timeout=60)) as client:
        try:
            receipt = send(client, signed, wait_ms=30_000)
        except Failure:
            return None
    assert receipt["ok"], receipt
    return time.monotonic() - began


def measure_idle(name):
    """Count for two periods of the empty blocks and of the comparison of clocks."""
    with rural_cluster(name) as cluster:
        before, height, began = count_ip_bytes(cluster), cluster.height(0), time.monotonic()
        term, unready = cluster.status(0, 5).view, 0
        while time.monotonic() < began + 2 * HEARTBEAT_BLOCK_SECONDS:
            time.sleep(5)
            unready += sum(not cluster.status(at, 5).ready for at in range(cluster.count))
        scale = MONTH_SECONDS / (time.monotonic() - began) / 1e6
        for at, (first, last) in enumerate(zip(before, count_ip_bytes(cluster), strict=True)):
            print(f"{name}, idle {cluster.status(at, 5).role}: {(last - first) * scale:.0f} MB in 30 days")
        blocks, elections = cluster.height(0) - height, cluster.status(0, 5).view - term
        print(f"{name}: {blocks} blocks, {elections} elections, {unready} times a node was not ready")


def measure_death(name):
    """Cut off the leader or next proposer without a word, as a power cut does, and pay at once."""
    with rural_cluster(name) as cluster:
        everybody, waits = range(cluster.count), []

        def pay(at, payer):
            tx = build_transfer(cluster.local.genesis, address_of(payer), address_of(199), CURRENCY_NUMBER, 1)
            return submit(cluster, at, payer, tx) or 30.0

        for number in range(DEATHS):
            dead = cluster.wait_leader()
            cluster.net.cut([dead], everybody)
            waits.append(pay((dead + 1 + number % 2) % cluster.count, number))
            cluster.net.set(RURAL)
            time.sleep(SETTLE_SECONDS + number)
        print(
            f"{name}, a payment after an idle leader's death: median {statistics.median(waits):.1f} s; "
            f"all: {', '.join(f'{wait:.1f}' for wait in waits)}"
        )


def measure_lists(name):
    """Several payers each send the parts of a list through one node that does not lead."""
    with rural_cluster(name) as cluster:
        cluster.net.set(replace(RURAL, rate_kbit=256))
        at, genesis = (cluster.wait_leader() + 1) % cluster.count, cluster.local.genesis
        payees = [address_of(number) for number in range(PAYERS, LOAD_MEMBERS)]
        payments = tuple(Payment(payees[number % len(payees)], 1) for number in range(PAYMENTS))
        before, term, sizes, waits = count_ip_bytes(cluster)[at], cluster.status(at, 5).view, [], []

        def pay(payer):
            for part in range(PARTS):
                call = pay_list.instruction(address_of(payer), CURRENCY_NUMBER, payments, b"%d" % part, 0)
                tx = build_transaction(genesis, address_of(payer), (call,), gas_limit=250_000)
                sizes.append(len(sign_transaction(genesis, tx, load_key(payer)).raw))
                waits.append(submit(cluster, at, payer, tx))

        with ThreadPoolExecutor(PAYERS) as pool:
            list(pool.map(pay, range(PAYERS)))
        moved, rise = count_ip_bytes(cluster)[at] - before, cluster.status(at, 5).view - term
        print(
            f"{name}, {sum(sizes) / 1e6:.2f} MB of lists at 256 kbit/s: their node moved "
            f"{moved / 1e6:.1f} MB; {waits.count(None)} of {len(waits)} parts had no receipt in 30 s, "
            f"the others took at most {max(filter(None, waits), default=0):.1f} s; the term rose by {rise}"
        )


CASES = {"idle": measure_idle, "death": measure_death, "lists": measure_lists}

if __name__ == "__main__":
    if reason := missing():
        sys.exit(reason)
    for case in sys.argv[1:2] or CASES:
        for engine in sys.argv[2:3] or ENGINES:
            CASES[case](engine)
