"""Payments on a local BFT chain of four, before and while one validator sends junk without pause.

Each kind of junk has a chain of its own. The time before the first ban counts, and so does the liar's return.
The calm chain is measured twice: p99 of a few hundred payments is the fourth worst, and differs by chance.
"""

import argparse
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from msgspec.structs import replace

from node.common.files import write_whole
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.junk import JUNK
from node.devtools.localnet.load.run import run_load
from tests.bench.measure import local_cluster
from tests.cluster.real_cluster import coopd, own_port, wait_ready


def list_bans(node):
    return [line for line in Path(node.home, "node.log").read_text().splitlines() if "peer.banned" in line]


def time_ban(judges, liar, seconds):
    """Say how long it takes until all judges have banned the liar."""
    began = time.monotonic()
    while (took := time.monotonic() - began) < seconds:
        if all(any(liar.node_key in line for line in list_bans(node)) for node in judges):
            return f"banned by all after {took:.1f} s"
        time.sleep(0.05)
    return f"not banned by all within {seconds:g} s"


def show(junk, seconds, tps):
    with local_cluster("--bft", "--scenario", "plain", "--port", str(own_port())) as net:
        *judges, liar = net.state.nodes
        Path(liar.home, "junk").touch()
        coopd("localnet", "misbehave", liar.name, "junk", home=net.home)
        wait_ready(net, liar.name)
        honest = LocalNet(net.home, replace(net.state, nodes=judges))
        run_load(honest, 2, tps, 10**9, 1, len)  # the first blocks of a process are slow
        calm, again = (run_load(honest, seconds, tps, 10**9, 1, len) for _ in range(2))
        with ThreadPoolExecutor(1) as pool:
            bans = []

            def begin(step):
                if step == "sending":
                    write_whole(Path(liar.home, "junk"), junk.encode())
                    bans.append(pool.submit(time_ban, judges, liar, seconds))

            flooded = run_load(honest, seconds, tps, 10**9, 1, begin)
        for name, run in (("ordinary", calm), ("again", again), (junk, flooded)):
            print(
                f"{name:<10} p50 {run.p50_ms:5,.0f} ms, p99 {run.p99_ms:5,.0f} ms, "
                f"{run.committed} of {run.sent} paid"
            )
        wronged = sum(liar.node_key not in line for node in judges for line in list_bans(node))
        print(
            f"{'':<10} p99 {flooded.p99_ms / calm.p99_ms:.2f} times the ordinary (goal 2); "
            f"{bans[0].result()} (goal 10); bans of others: {wronged}"
        )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="scripts/bench liar", description=__doc__)
    parser.add_argument("--junk", choices=JUNK, action="append", help="all kinds if unset")
    parser.add_argument("--seconds", type=float, default=20, help="of each measurement")
    parser.add_argument("--tps", type=int, default=20, help="payments a second")
    options = parser.parse_args()
    for junk in options.junk or JUNK:
        show(junk, options.seconds, options.tps)
