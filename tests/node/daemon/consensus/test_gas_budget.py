"""The gas budget bounds a block whatever order chance gives it, and keeps the priorities of the mempool."""

import random
from collections import Counter

import pytest

from node.daemon.consensus.gas_budget import LIGHT_GAS, GasBudget
from node.daemon.mempool.mempool import Mempool
from node.daemon.mempool.starvation import SMALL_BLOCK_GAS, STARVE_BLOCKS, Suspicion, payer_of
from protocol.params import BLOCK_BYTES_MAX, BLOCK_GAS_MAX, TX_GAS_MAX
from tests.node.daemon.mempool.test_starvation import block_of, pay

BUDGET, LIST_GAS = 1_000_000, 300_000


def run(budget, ordered, used_of=lambda signed: signed.tx.gas_limit):
    """Return the transactions that run in this order, and the gas that they use."""
    taken, used = [], 0
    for signed in ordered:
        if budget.admits(signed, used):
            taken.append(signed)
            used += used_of(signed)
    return taken, used


@pytest.mark.parametrize(("gas", "runs"), [(LIGHT_GAS, True), (LIGHT_GAS + 1, False)])
def test_a_light_transaction_runs_behind_lists_that_have_used_the_budget(gas, runs):
    lists, payment = [pay(n, gas=LIST_GAS) for n in range(20)], pay(99, gas=gas)
    taken, _ = run(GasBudget(BUDGET, [*lists, payment], ()), [*lists, payment])
    assert taken == lists[:4] + [payment] * runs


def test_a_favoured_transaction_runs_in_the_last_place_of_a_full_block():
    lists = [pay(n, gas=TX_GAS_MAX) for n in range(20)]
    assert run(GasBudget(BUDGET, lists, {lists[-1].id}), lists)[0] == [lists[0], lists[-1]]


def test_generous_gas_limits_do_not_shrink_a_block():
    parts = [pay(1, n, gas=TX_GAS_MAX) for n in range(20)]
    assert run(GasBudget(BUDGET, parts, ()), parts, lambda _: BUDGET // 10)[0] == parts[:10]


@pytest.mark.parametrize("seed", range(40))
def test_any_burst_is_bounded_and_fair_and_nobody_accuses_its_proposer(seed):
    chance, pool, suspicion = random.Random(seed), Mempool(), Suspicion()
    for payer in range(chance.choice((1, 3, 40))):
        for number in range(chance.randint(1, 6)):
            gas = chance.choice((7_000, LIGHT_GAS, LIST_GAS, TX_GAS_MAX))
            signed = pay(payer, number, gas)
            pool.add(signed, payer_of(signed), gas)
    candidates = pool.take(1_000, BLOCK_BYTES_MAX, BLOCK_GAS_MAX)
    gas = chance.choice((SMALL_BLOCK_GAS, BUDGET))
    ordered = sorted(candidates, key=lambda signed: (hash((seed, payer_of(signed)[-1])), signed.tx.sequence))
    taken, used = run(GasBudget(gas, candidates, ()), ordered)
    assert 0 < used <= gas + TX_GAS_MAX
    served = Counter(map(payer_of, taken))
    assert max(served.values()) == 1 or set(served) == set(map(payer_of, candidates))
    waiting = [signed for signed in candidates if payer_of(signed) not in served]
    for second in range(STARVE_BLOCKS + 2):
        assert suspicion.on_block(block_of(*taken), waiting, second, used) == []
