"""Real daemons with a clock that stays wrong: no block is from the future, and payments continue."""

import pytest

from protocol.chain.validators import EngineKind
from tests.nemesis.bank import Bank
from tests.nemesis.cluster import Cluster
from tests.nemesis.run import judge_block_times
from tests.nemesis.witness import HeightWatch
from tests.netns.namespaces import missing
from tests.patience import PATIENCE_SECONDS

pytestmark = [
    pytest.mark.cluster,
    pytest.mark.slow,
    pytest.mark.skipif(missing() is not None, reason=missing() or ""),
]

HOUR_MS = 3_600_000
RAFT, BFT = EngineKind.RAFT, EngineKind.BFT


@pytest.mark.parametrize(
    ("engine", "nodes", "is_one_off", "error_ms"),
    [
        (RAFT, 3, False, 3 * HOUR_MS),
        (RAFT, 3, False, -3 * HOUR_MS),
        (RAFT, 3, True, 3 * HOUR_MS),
        (RAFT, 5, True, -3 * HOUR_MS),
        (BFT, 4, False, -3 * HOUR_MS),
        (BFT, 4, True, 3 * HOUR_MS),
    ],
    ids=lambda value: getattr(value, "name", None),
)
def test_the_leader_of_an_idle_chain_gets_a_wrong_clock(tmp_path, engine, nodes, is_one_off, error_ms):
    with Cluster(tmp_path / "ln", nodes, engine=engine) as cluster:
        wrong = cluster.wait_leader()
        running = [at for at in range(nodes) if not (is_one_off and at == (wrong + 1) % nodes)]
        # Without a majority, the node with the fast clock is not ready, and cannot tell what has expired.
        has_majority = len(running) - 1 > nodes // 2
        serving = [at for at in running if at != wrong or has_majority]
        with HeightWatch(cluster) as watch:
            if is_one_off:
                cluster.kill((wrong + 1) % nodes)
            cluster.clock(wrong).set(error_ms)
            pay_through(cluster, serving, watch, seed=1)
            # A start with the wrong clock, to which an empty block may seem overdue, and a new election.
            cluster.kill_all(running)
            for at in running:
                cluster.start(at)
            cluster.wait_leader()
            pay_through(cluster, serving, watch, seed=2)
            cluster.clock(wrong).set()
            cluster.wait(lambda: all(map(cluster.is_following, running)), "readiness", PATIENCE_SECONDS)
            pay_through(cluster, running, watch, seed=3)
        assert not judge_block_times(watch)


def pay_through(cluster, nodes, watch, seed):
    """Wait until the gateway of each of these nodes has acknowledged a payment."""
    urls = [cluster.nodes[at].url for at in nodes]
    with Bank(cluster.local.genesis, urls, cluster.local.state.load_members, seed, threads=2) as bank:

        def has_paid():
            assert not judge_block_times(watch)
            return len(bank.last_by_gateway) == len(nodes)

        cluster.wait(has_paid, "a payment through every gateway", PATIENCE_SECONDS)
