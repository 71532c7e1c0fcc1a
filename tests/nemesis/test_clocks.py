"""Real daemons with a clock that stays wrong: no block is from the future, payments continue, and none that a
gateway has denied is in a block."""

import pytest

from node.devtools.localnet.demo_genesis import LOAD_OPENING_MINOR
from protocol.chain.validators import EngineKind
from tests.nemesis.bank import Bank
from tests.nemesis.cluster import Cluster
from tests.nemesis.history import judge
from tests.nemesis.run import judge_block_times, wait_level
from tests.nemesis.witness import HeightWatch, gather
from tests.netns.namespaces import missing
from tests.patience import PATIENCE_SECONDS

pytestmark = [
    pytest.mark.cluster,
    pytest.mark.slow,
    pytest.mark.skipif(missing() is not None, reason=missing() or ""),
]

HOUR_MS = 3_600_000
PAYMENTS_MIN = 30
RAFT, BFT = EngineKind.RAFT, EngineKind.BFT


@pytest.mark.parametrize(
    ("engine", "nodes", "is_one_off", "error_ms"),
    [
        (RAFT, 3, False, 3 * HOUR_MS),
        (RAFT, 3, False, -3 * HOUR_MS),
        (RAFT, 3, True, 3 * HOUR_MS),
        (RAFT, 5, True, 3 * HOUR_MS),
        (RAFT, 5, True, -3 * HOUR_MS),
        (BFT, 4, False, 3 * HOUR_MS),
        (BFT, 4, False, -3 * HOUR_MS),
        (BFT, 4, True, 3 * HOUR_MS),
        (BFT, 7, True, -3 * HOUR_MS),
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
            banks = [pay_through(cluster, running, serving, watch, seed=1)]
            # A start with the wrong clock, to which an empty block may seem overdue, and a new election.
            cluster.kill_all(running)
            for at in running:
                cluster.start(at)
            cluster.wait_leader()
            banks.append(pay_through(cluster, running, serving, watch, seed=2))
            cluster.clock(wrong).set()
            cluster.wait(lambda: all(map(cluster.is_following, running)), "readiness", PATIENCE_SECONDS)
            if is_one_off:
                cluster.start((wrong + 1) % nodes)
            banks.append(pay_through(cluster, running, running, watch, seed=3))
            wait_level(cluster)
        payments = [payment for bank in banks for payment in bank.payments]
        seen = gather(cluster, banks[0], payments, 1)
        assert not judge(payments, seen, watch.heights, LOAD_OPENING_MINOR) + judge_block_times(watch)


def pay_through(cluster, nodes, serving, watch, seed):
    """Pay through the gateways of some nodes, until each serving one has acknowledged a payment."""
    urls = [cluster.nodes[at].url for at in nodes]
    with Bank(cluster.local.genesis, urls, cluster.local.state.load_members, seed, threads=2) as bank:

        def has_paid():
            assert not judge_block_times(watch)
            has_served = all(nodes.index(at) in bank.last_by_gateway for at in serving)
            return has_served and bank.submitted >= PAYMENTS_MIN

        cluster.wait(has_paid, "a payment through every gateway", PATIENCE_SECONDS)
    return bank
