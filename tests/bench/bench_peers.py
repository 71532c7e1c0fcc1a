"""The same work on coopd, etcd and PostgreSQL, in turns: single writes, and payments in lists.

./scripts/bench peers [ROUNDS [SECONDS]]

A payment in a list is a balance and a journal row. etcd writes them unchecked, 100 puts a transaction.
PostgreSQL adds to 1,000 balances in one statement, and coopd executes signed lists of 1,024 on every node.
Then come a burst of the largest lists on each engine, and the cost of a single daemon in signature checks.

The goals on Raft: single transfers at 0.4 times etcd's rate, and lists at twice its rate and 0.6 times its
CPU. A payment in a list may take 3.7 times the CPU of one in PostgreSQL's lists, and 0.14 times that of its
single transfer. One daemon may spend 0.45 signature checks on it, 4.6 on a transfer and 6.5 on a savings
deposit.
"""

import sys
from statistics import median

from tests.bench import peer_coopd, peer_etcd, peer_postgres
from tests.bench.measure import ACCOUNTS, Result, local_cluster

WORKS = ("singly", "in lists")
RAFT, BFT, ETCD, POSTGRES = "Raft 3", "BFT 4", "etcd 3", "PostgreSQL 3"


def measure_coopd(engine, seconds, bursts):
    with local_cluster(engine, members=ACCOUNTS) as net:
        results = peer_coopd.measure(net, seconds)
        bursts.setdefault(engine, []).append(peer_coopd.measure_burst(net))
    return results


def show(name, work, result, more=""):
    latency = f"{result.latency_ms:.1f}" if result.latency_ms else ""
    print(f"{name:<14}{work:<10}{result.rate:>10,.0f}{result.cpu_us:>20,.0f}{latency:>14}{more}", flush=True)


def compare(own, other):
    return f"rate {own.rate / other.rate:.2f}, CPU {own.cpu_us / other.cpu_us:.2f}"


def main(rounds=3, seconds=6):
    bursts, results = {}, {}
    clusters = {
        ETCD: lambda: peer_etcd.measure(seconds),
        RAFT: lambda: measure_coopd("--raft", seconds, bursts),
        POSTGRES: lambda: peer_postgres.measure(seconds),
        BFT: lambda: measure_coopd("--bft", seconds, bursts),
    }
    print(f"{'':<24}{'a second':>10}{'CPU us, all nodes':>20}{'ms, low load':>14}")
    for name in [ETCD, RAFT, POSTGRES] * rounds + [BFT]:
        for work, result in zip(WORKS, clusters[name](), strict=True):
            results.setdefault((name, work), []).append(result)
            show(name, work, result)
    medians = {key: Result(*map(median, zip(*runs, strict=True))) for key, runs in results.items()}
    print("medians")
    for (name, work), own in medians.items():
        show(
            name,
            work,
            own,
            "".join(f"   to {peer}: {compare(own, medians[peer, work])}" for peer in (ETCD, POSTGRES)),
        )
    print(
        f"{RAFT} in lists to {POSTGRES} singly: "
        f"{compare(medians[RAFT, WORKS[1]], medians[POSTGRES, WORKS[0]])}"
    )
    for engine, runs in bursts.items():
        print(
            f"bursts of {peer_coopd.BURST} largest lists, {engine}: largest block "
            f"{max(one.gas for one in runs):,} "
            f"gas; elections or round changes: {sum(one.changes for one in runs)}",
            flush=True,
        )
    show_checks(rounds, seconds)


def show_checks(rounds, seconds):
    runs = []
    for _ in range(rounds):
        with local_cluster("--nodes", "1", members=ACCOUNTS) as net:
            runs.append(peer_coopd.measure_checks(net, seconds))
    for work in runs[0]:
        each = ", ".join(f"{run[work]:.2f}" for run in runs)
        print(f"one daemon, {work}: {median(run[work] for run in runs):.2f} checks, the median of {each}")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
