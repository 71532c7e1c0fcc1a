"""Whole nodes whose clocks are wrong for good: no block is from the future, and payments go on."""

import time
from contextlib import asynccontextmanager
from itertools import count

import pytest
import trio

from node.daemon.net.hello import Hello
from protocol.chain.validators import EngineKind
from protocol.errors import Rejected
from tests.node.daemon.monitoring.test_health import Seen
from tests.node.daemon.test_app import CASHIER, cash_in_for_ada, cluster

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS
RAFT, BFT = EngineKind.RAFT, EngineKind.BFT
OLDER = Hello(1, 4, "0.2.0")
_NUMBERS = count(1)


class WrongClock:
    def __init__(self):
        self.error_ms, self.has_service = 0, False

    def wall_ms(self):
        return read_true_ms() + self.error_ms

    def monotonic_ms(self):
        return time.monotonic_ns() // 1_000_000

    def is_synchronised(self):
        return self.has_service


def read_true_ms():
    return time.time_ns() // 1_000_000


@asynccontextmanager
async def idle_chain(folder, validators=3, engine=RAFT, observers=0):
    clocks = {index: WrongClock() for index in range(validators + observers)}
    async with cluster(folder, observers, validators, engine, clocks, is_dev=False) as net:
        await net.until(lambda: all(node.executor.head.height for node in net.nodes.values()))
        await net.until(
            lambda: all(len(one.network.peers()) == len(clocks) - 1 for one in net.nodes.values())
        )
        yield net


async def pay(net, at):
    """Pay through a node, and check that the block has the true time."""
    number, began_ms = next(_NUMBERS), read_true_ms()
    cash = net.sign(CASHIER, cash_in_for_ada(10, b"r%d" % number), sequence=number)
    [outcome] = await net.nodes[at].intake.submit([cash.raw])
    assert outcome.refusal is None
    await net.committed(cash.id)
    assert began_ms - 8_500 <= net.nodes[at].executor.head.time_ms <= read_true_ms() + 8_500


async def expect(net, at, *kinds):
    await net.until(lambda: Seen(net, at).kinds - {"backup_old"} == set(kinds))
    return Seen(net, at)


def show_hour(time_ms):
    return time.strftime("%Y-%m-%d %H:", time.gmtime(time_ms // 1_000))


@pytest.mark.parametrize("error_ms", [3 * HOUR_MS, -3 * HOUR_MS])
async def test_a_leader_with_a_wrong_clock_hands_over_and_goes_by_the_majority(tmp_path, error_ms):
    async with idle_chain(tmp_path) as net:
        wrong = await net.has_leader()
        net.clocks[wrong].error_ms = error_ms
        await pay(net, (wrong + 1) % 3)
        await pay(net, wrong)
        await net.until(lambda: net.leader() not in (wrong, None))
        assert not (await expect(net, wrong, "clock_wrong")).is_ready
        other = await expect(net, (wrong + 1) % 3, "clock_differs")
        assert other.is_ready and f"the clock of n{wrong} shows" in other.text
        net.clocks[wrong].error_ms = 0
        for at in net.nodes:
            await expect(net, at)
        await net.kill(await net.has_leader())
        await pay(net, next(iter(net.nodes)))


async def test_of_two_clocks_that_differ_the_later_one_makes_no_block(tmp_path):
    async with idle_chain(tmp_path) as net:
        fast = await net.has_leader()
        await net.kill((fast + 1) % 3)
        net.clocks[fast].error_ms = 3 * HOUR_MS
        net.nodes[fast].builder.show_clock()  # An idle chain's empty block is due.
        await net.until(lambda: net.leader() == (fast + 2) % 3)
        await pay(net, (fast + 2) % 3)
        assert not (await expect(net, fast, "clock_unconfirmed")).is_ready


@pytest.mark.parametrize("by", ["time service", "operator"])
async def test_of_two_clocks_that_differ_the_trusted_one_counts(tmp_path, by):
    async with idle_chain(tmp_path) as net:
        slow = await net.has_leader()
        right = (slow + 2) % 3
        await net.kill((slow + 1) % 3)
        net.clocks[slow].error_ms = -3 * HOUR_MS
        await expect(net, right, "clock_unconfirmed")
        if by == "operator":
            await net.nodes[right].handlers.admin("confirm-clock", (str(read_true_ms()),))
        else:
            net.clocks[right].has_service = True
        await expect(net, slow, "clock_wrong")
        await pay(net, slow)


@pytest.mark.parametrize(("error_ms", "is_one_off"), [(DAY_MS, False), (-DAY_MS, False), (-DAY_MS, True)])
async def test_a_wrong_clock_under_bft(tmp_path, error_ms, is_one_off):
    async with idle_chain(tmp_path, 4, BFT) as net:
        if is_one_off:
            await net.kill(3)
            net.clocks[1].has_service = net.clocks[2].has_service = True
        net.clocks[0].error_ms = error_ms
        await expect(net, 0, "clock_wrong")
        for at in (0, 1, 2, 0):  # Each validator has its turn to propose.
            await pay(net, at)


@pytest.mark.parametrize("error_ms", [3 * HOUR_MS, -3 * HOUR_MS])
async def test_an_observer_goes_by_the_validators(tmp_path, error_ms):
    async with idle_chain(tmp_path, 1, observers=1) as net:
        net.clocks[1].error_ms = error_ms
        await expect(net, 1, "clock_wrong")
        await pay(net, 1)
        await expect(net, 0)


async def test_followers_replace_a_slow_leader_that_compares_no_clocks(tmp_path):
    """The leader is of an older release, and the newest block is as old as its clock."""
    async with idle_chain(tmp_path) as net:
        for at in range(3):
            await net.kill(at)
        for at in range(3):
            await net.start(at, OLDER)
        slow = await net.has_leader()
        for at in set(net.nodes) - {slow}:
            net.clocks[at].error_ms = 3 * HOUR_MS
        head, right = net.nodes[slow].executor.head, net.nodes[(slow + 1) % 3]
        with pytest.MonkeyPatch.context() as client:
            client.setattr("tests.node.daemon.test_app.SystemClock", lambda: net.clocks[(slow + 1) % 3])
            cash = net.sign(CASHIER, cash_in_for_ada(10, b"r"), sequence=0)
        await right.intake.submit([cash.raw])
        await net.committed(cash.id)
        assert right.executor.head.time_ms > head.time_ms + 3 * HOUR_MS


async def test_an_upgraded_node_leads_beside_one_that_tells_no_time(tmp_path):
    async with idle_chain(tmp_path) as net:
        await net.kill(0)
        await net.kill(1)
        await net.start(1, OLDER)
        await net.until(lambda: net.nodes[2].agreed_clock.may_build())
        assert not net.nodes[2].agreed_clock.list_readings()
        await pay(net, 2)


async def test_a_sole_validator_waits_for_the_operator_after_45_days(tmp_path):
    async with idle_chain(tmp_path, 1) as net:
        clock, head = net.clocks[0], net.nodes[0].executor.head
        await net.kill(0)
        clock.error_ms = 45 * DAY_MS + 1_000
        node = await net.start(0)
        seen = await expect(net, 0, "clock_unconfirmed")
        assert not seen.is_ready and show_hour(head.time_ms) in seen.text
        with pytest.raises(Rejected):
            await node.handlers.admin("confirm-clock", (str(read_true_ms()),))
        await trio.sleep(0.3)
        assert node.executor.head == head

        await node.handlers.admin("confirm-clock", (str(clock.wall_ms()),))
        await net.until(lambda: node.executor.head.time_ms > head.time_ms + 45 * DAY_MS)
        await expect(net, 0)
        clock.error_ms += 46 * DAY_MS
        await expect(net, 0, "clock_unconfirmed")  # The confirmation was for the clock as it stood.
        clock.has_service = True
        await expect(net, 0)

        clock.error_ms = 0
        seen = await expect(net, 0, "ledger_ahead")
        assert not seen.is_ready and show_hour(node.executor.head.time_ms) in seen.text
