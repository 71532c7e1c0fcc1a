"""Signed transfers on Raft and BFT beside puts of etcd and inserts of PostgreSQL, in turns.

./scripts/bench peers
"""

from functools import partial
from statistics import median

from node.devtools.localnet.load.run import run_load
from tests.bench import peer_etcd, peer_postgres
from tests.bench.measure import LOW_RATE, SECONDS, Result, local_cluster

ROUNDS = 3
OUTSTANDING = 4_000
BATCH = 100


def measure(engine):
    with local_cluster(engine) as net:
        low = run_load(net, SECONDS / 2, LOW_RATE, 1, 1, lambda _: None)
        full = run_load(net, SECONDS, 0, OUTSTANDING, BATCH, lambda _: None)
    assert not full.lost and not full.refused, full.to_text()
    return Result(full.tps, sum(node.daemon_us + node.gateway_us for node in full.nodes), low.p50_ms)


CLUSTERS = {
    "etcd 3": peer_etcd.measure,
    "Raft 3": partial(measure, "--raft"),
    "PostgreSQL 3": peer_postgres.measure,
    "BFT 4": partial(measure, "--bft"),
}


def show(name, result, more=""):
    print(
        f"{name:<14}{result.rate:>10,.0f}{result.cpu_us:>20,.0f}{result.latency_ms:>14.1f}{more}", flush=True
    )


def main():
    print(f"{'':<14}{'a second':>10}{'CPU us, all nodes':>20}{'ms, low load':>14}")
    results = {name: [] for name in CLUSTERS}
    for _ in range(ROUNDS):
        for name, run in CLUSTERS.items():
            results[name].append(run())
            show(name, results[name][-1])
    medians = {name: Result(*map(median, zip(*runs, strict=True))) for name, runs in results.items()}
    print("medians")
    for name, own in medians.items():
        ratios = [
            f"   to {peer}: rate {own.rate / other.rate:.2f}, CPU {own.cpu_us / other.cpu_us:.2f}"
            for peer, other in medians.items()
            if peer in ("etcd 3", "PostgreSQL 3")
        ]
        show(name, own, "".join(ratios))


if __name__ == "__main__":
    main()
