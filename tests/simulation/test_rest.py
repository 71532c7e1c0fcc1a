"""An idle chain is quiet and still answers at once. All times are simulated, so a seed decides a test."""

from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from protocol.chain.validators import EngineKind
from protocol.consensus.election import Role
from protocol.consensus.inputs import HandOverAsked, PriorityChanged, WorkWaiting
from protocol.consensus.timeouts import IDLE_BEATS, LOCAL, REST_MS, WAN
from tests.simulation.faults import Faults, Plan, draw_faults
from tests.simulation.world import World

HOUR_MS = 3_600_000
ENGINES = [(EngineKind.RAFT, 3), (EngineKind.BFT, 4)]


class IdleWorld(World):
    """Validators 100 ms apart, which never notice a lost link. After two blocks nothing waits."""

    def __init__(self, seed=0, engine=EngineKind.RAFT, nodes=3, older=()):
        none = dict.fromkeys(("loss", "duplicate", "never_build", "crash_step", "crash", "pause", "cut"), 0)
        none |= dict.fromkeys(("cut_one_way", "hand_over", "clock_ppm", "bad_block", "seals", "storm_ms"), 0)
        faults = Faults(
            nodes=nodes,
            timeouts=WAN,
            delay_ms=(100, 110),
            is_ordered=True,
            build_ms=(1, 100),
            work_ms=20,
            bad_builders=frozenset(),
            with_codec=True,
            with_replay=False,
            engines=(engine,),
            idle=1.0,
            older=frozenset(older),
            **none,
        )
        super().__init__(seed, faults=faults)
        self.sent = Counter()
        self.idle_until_ms |= {1: 0, 2: 0, 3: HOUR_MS, 4: HOUR_MS}
        for node in self.nodes:
            self._begin(node)
            self._poll_later(node)
        self.wait(30_000 + self.random.randrange(REST_MS))
        assert [len(node.chain) for node in self.nodes] == [2] * nodes
        self.sent.clear()

    def _transmit(self, node, target, parcel):
        self.sent[node.index, target.index] += 1
        super()._transmit(node, target, parcel)

    def wait(self, ms):
        self._run_until(self.now_ms + ms, lambda: False)

    @property
    def leader(self):
        machine = self.nodes[0].machine
        return self.nodes[self._nodes_of[0][machine.leader]]

    def list_others(self, node):
        return [other for other in self.nodes if other is not node]

    def cut_off(self, node, others):
        pairs = {(node.index, other.index) for other in others}
        return self.network.cut(0, frozenset(pairs | {pair[::-1] for pair in pairs}))

    def pay(self, nodes):
        """Let a transaction reach some nodes."""
        self.idle_until_ms[3] = 0
        for node in nodes:
            self._push(self.random.randint(0, 100), node, WorkWaiting())
            if wanted := node.build_wanted:
                self._push(100, node, lambda node=node, wanted=wanted: self._build(node, wanted))


@pytest.mark.parametrize(("engine", "nodes"), ENGINES)
def test_an_idle_validator_sends_each_other_one_message_in_fifteen_seconds(engine, nodes):
    world = IdleWorld(0, engine, nodes)
    terms = [node.machine.term for node in world.nodes]
    world.wait(150_000)
    assert max(world.sent.values()) == 10
    assert [node.machine.term for node in world.nodes] == terms


@pytest.mark.parametrize(("engine", "nodes"), ENGINES)
def test_a_payment_after_the_silent_death_of_an_idle_leader_needs_one_election(engine, nodes):
    for seed in range(40):
        world = IdleWorld(seed, engine, nodes)
        term, others = world.leader.machine.term, world.list_others(world.leader)
        world.cut_off(world.leader, others)
        world.pay(others)
        world.wait(3_500)
        assert {node.chain[2][1].view for node in others if len(node.chain) == 3} == {term + 1}, seed


def test_a_dead_leader_is_replaced_even_if_nobody_pays():
    world = IdleWorld()
    dead, others = world.leader, world.list_others(world.leader)
    world.cut_off(dead, others)
    world.wait(REST_MS + 3 * WAN.election_ms_max)
    assert [node.machine.engine.role for node in others].count(Role.LEADER) == 1
    assert dead.machine.leader is None, "it must not report that it is ready"


def test_one_follower_that_cannot_reach_the_leader_does_not_depose_it():
    world = IdleWorld()
    leader, (cut, other) = world.leader, world.list_others(world.leader)
    term = leader.machine.term
    world.cut_off(leader, [cut])
    world.wait(10 * REST_MS)
    assert leader.machine.engine.role is Role.LEADER and other.machine.term == term


def test_a_leader_that_has_not_yet_received_a_transaction_keeps_its_office():
    world = IdleWorld()
    leader, term = world.leader, world.leader.machine.term
    world.pay(world.list_others(leader))
    world.wait(3 * WAN.election_ms_max)
    assert {(node.machine.term, node.machine.leader) for node in world.nodes} == {
        (term, leader.machine.leader)
    }


@pytest.mark.parametrize("event", [HandOverAsked(), PriorityChanged(True)])
def test_a_resting_leader_hands_over_within_three_round_trips(event):
    world = IdleWorld()
    former = world.leader
    world.step(former, event)
    world.wait(3 * 220)
    assert world.leader is not former and world.leader.machine.engine.role is Role.LEADER


def test_a_follower_of_an_older_release_gets_the_heartbeats_that_its_default_timers_need():
    world = IdleWorld()
    old = world.list_others(world.leader)[0]
    world.faults = replace(world.faults, older=frozenset({old.index}))
    for node in world.nodes:
        world._tell_pace(node)
    world.wait(1_000)
    world.sent.clear()
    world.wait(100 * IDLE_BEATS * LOCAL.heartbeat_ms)
    assert world.sent[world.leader.index, old.index] == 100


def test_a_bft_validator_of_an_older_release_gets_statuses_as_before():
    world = IdleWorld(0, EngineKind.BFT, 4, older=[3])
    world.wait(10 * WAN.status_idle_ms)
    assert world.sent[0, 3] == 10


def test_storms_strike_nodes_at_rest():
    seeds = [seed for seed in range(12) if draw_faults(seed, Random(seed), None, Plan.IDLE).crash]
    counts = Counter()
    for seed in seeds:
        world = World(seed, plan=Plan.IDLE)
        world.run()
        counts += world.counts
    assert min(counts[kind] for kind in ("idle period", "resting heartbeat", "crash")) > 10
