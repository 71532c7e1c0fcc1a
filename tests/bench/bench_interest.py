"""The day of monthly interest on three Raft nodes, while a member keeps paying.

./scripts/bench interest [MEMBERS]

The goals for 100,000 members: all interest is credited within two minutes, each payment takes under two
seconds, and no node uses more than 700 MB.
"""

import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path
from statistics import median

from node.cli.operator.target_node import client_of
from node.client.transactions import send, sign_transaction
from node.devtools.localnet import time_travel
from node.devtools.localnet.processes import cpu_seconds, resident_bytes
from protocol.contracts.savings.records import ACCOUNTS
from protocol.money import compute_midnight
from tests.bench.large_coop import LargeCoop
from tests.cluster.real_cluster import leader_of
from tests.cluster.year_cluster import hand_over
from tests.node.backoffice.surplus.year_chain import ASSET, address_of, day_of, key_of
from tests.node.transfers import build_transfer

INTEREST_DAY = "2040-02-01"
JOB_SECOND = 60
"""The daily job of savings is due this long after midnight."""
LEAD_SECONDS, PAUSE_SECONDS = 5, 0.5


def read_clock(operators):
    return time_travel.compute_now_ms(operators.net) / 1_000


def time_payment(operators, client):
    genesis, now = operators.net.genesis, int(read_clock(operators))
    tx = build_transfer(genesis, address_of(1), address_of(2), ASSET, 1, now=now)
    began = time.perf_counter()
    assert send(client, sign_transaction(genesis, tx, key_of(1)), 30_000)["ok"]
    return time.perf_counter() - began


def measure(operators, members, due):
    daemons = [node.daemon for node in operators.net.state.nodes]
    time_travel.advance(operators.net, (due - LEAD_SECONDS) * 1_000, lambda: None, 1)
    time.sleep(max(0, due - read_clock(operators)))
    term, cpu, payments, peak = leader_of(operators.net).status().view, sum(map(cpu_seconds, daemons)), [], 0
    with closing(client_of(operators.config("n1"))) as client:
        while operators.read(ACCOUNTS, members).as_of < day_of(INTEREST_DAY):
            payments.append(time_payment(operators, client))
            peak = max(peak, *map(resident_bytes, daemons))
            time.sleep(PAUSE_SECONDS)
    seconds, cpu = read_clock(operators) - due, sum(map(cpu_seconds, daemons)) - cpu
    print(
        f"{members:,} accounts in {seconds:.0f} s: {members / seconds:,.0f} a second, {cpu:.0f} s of CPU in "
        f"all"
    )
    print(f"{len(payments)} payments: median {median(payments):.2f} s, slowest {max(payments):.2f} s")
    print(f"largest node: {peak / 1e6:.0f} MB; elections: {leader_of(operators.net).status().view - term}")


def main(members=10_000):
    with tempfile.TemporaryDirectory() as folder:
        coop = LargeCoop(Path(folder, "store"), members)
        coop.go_to("2040-01-31")
        coop.finish_jobs()
        due = compute_midnight(day_of(INTEREST_DAY), coop.genesis.utc_offset_seconds) + JOB_SECOND
        with hand_over(coop, (), "en") as operators:
            measure(operators, members, due)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
