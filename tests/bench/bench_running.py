"""What people meet on a small cluster: rest, a warm start, a reset, one payment, far too many payments.

./scripts/bench running

The goals: an idle process takes 1 % of a core (2 % with local timers) and 100 MB. A payment takes 3 s after a
warm start and 50 ms on an idle chain, `coop pay` takes 0.6 s, and `coop me` 0.35 s of CPU. Overload keeps 90
% of the best rate.
"""

import os
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.load.run import run_load
from node.devtools.localnet.processes import cpu_seconds, resident_bytes
from node.testing import Cluster
from tests.bench.measure import LOW_RATE, SECONDS, local_cluster, read_cpu_seconds
from tests.bench.peer_coopd import BATCH, OUTSTANDING
from tests.cluster.real_cluster import coop, coopd, leader_of, wait_served

REST_SECONDS = 20
TOO_MUCH = 5


def time_it(work):
    began = time.perf_counter()
    work()
    return time.perf_counter() - began


def count_cpu(net, *words):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    command = [Path(sys.executable).with_name("coop"), "--home", net.member_home, "--as", "ada", "--yes"]
    subprocess.run([*command, *words], check=True, capture_output=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def show_rest(net, timers):
    time.sleep(5)
    processes = [(node.daemon, node.gateway) for node in net.state.nodes]
    before = {process: cpu_seconds(process) for pair in processes for process in pair}
    time.sleep(REST_SECONDS)
    for node, pair in zip(net.state.nodes, processes, strict=True):
        daemon, gateway = (
            f"{(cpu_seconds(one) - before[one]) / REST_SECONDS:.1%}, {resident_bytes(one) / 1e6:.0f} MB"
            for one in pair
        )
        print(f"idle, {timers} timers, {node.status().role}: {daemon}; its gateway {gateway}")


def show_calm():
    with local_cluster() as net:
        show_rest(net, "local")
        print(f"a payment on an idle chain: {run_load(net, SECONDS, LOW_RATE, 1, 1, len).p50_ms:.0f} ms")

        def pay():
            coop("--as", "ada", "--yes", "pay", "bo", "1", home=net.member_home)

        def start():
            coopd("localnet", "up", "--detach", home=net.home)
            run_load(LocalNet.open(net.home), 1, 1, 1, 1, len)

        print(f"coop pay as a whole: {median(time_it(pay) for _ in range(9)):.2f} s")
        for command in ("--help", "me", "pay bo 1", "shares buy 1"):
            print(
                f"CPU of coop {command}: {median(count_cpu(net, *command.split()) for _ in range(9)):.2f} s"
            )
        net.stop()
        print(f"warm start to the first new block: {time_it(start):.1f} s")
        LocalNet.open(net.home).stop()
        for node in net.state.nodes:
            file = Path(node.home, "coopd.toml")
            others = [line for line in file.read_text().splitlines() if not line.startswith("timers")]
            file.write_text("\n".join(['timers = "wan"', *others]))
            net.restart(node)  # By `coopd run`, as operators do: a forked node counts less memory.
        wait_served(net.state.nodes[0])
        time.sleep(REST_SECONDS)
        show_rest(net, "wan")


def show_reset():
    """Compare in turns, and count the CPU time of every process that takes part."""

    def count_all_cpu():
        return read_cpu_seconds(os.getpid()) + sum(map(cpu_seconds, LocalNet.open(home).processes))

    def measure(work):
        before = count_all_cpu()
        return time_it(work), count_all_cpu() - before

    for scenario in ("plain", "village"):
        with (
            tempfile.TemporaryDirectory() as folder,
            Cluster(home := Path(folder), scenario=scenario) as cluster,
        ):
            up = [sys.executable, "-m", "node", "localnet", "up", "--detach", "--home", home]
            found = {"warm start": [], "reset": []}
            for _ in range(3):
                LocalNet.open(home).stop()
                time.sleep(1)  # The supervisor reaps the nodes, whose CPU time then counts as its own.
                found["warm start"].append(
                    measure(lambda: subprocess.run(up, check=True, capture_output=True))
                )
                stopped = sum(map(cpu_seconds, LocalNet.open(home).processes))
                seconds, cpu = measure(cluster.reset)
                found["reset"].append((seconds, cpu + stopped))
        for name, runs in found.items():
            seconds, cpu = map(median, zip(*runs, strict=True))
            print(f"{name} of four nodes, {scenario}: {seconds:.1f} s, CPU {cpu:.1f} s")


def show_overload():
    with local_cluster() as net:
        best = run_load(net, 2 * SECONDS, 0, OUTSTANDING, BATCH, len).tps
    with local_cluster() as net:
        term = leader_of(net).status().view
        run = run_load(net, 2 * SECONDS, round(TOO_MUCH * best), 10**9, BATCH, len)
        print(
            f"wanting {TOO_MUCH} times its {best:,.0f} a second: {run.tps / best:.0%} of it committed, "
            f"{run.sent / (2 * SECONDS):,.0f} a second read, {run.refused:,} refused, {run.lost:,} lost, "
            f"p99 {run.p99_ms:,.0f} ms, elections {leader_of(net).status().view - term}"
        )


if __name__ == "__main__":
    show_calm()
    show_reset()
    show_overload()
