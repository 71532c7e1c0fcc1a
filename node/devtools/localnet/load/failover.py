"""Measure failover: remove the leader or proposer repeatedly, and time the gap in commits.

A steady trickle of transfers goes to the gateways that stay. Under Raft, the time from the fault to the first
block that a client of a surviving node sees is what a member would have waited. Under BFT everybody proposes
in turn, so it is the longest wait while each has had its turn. Faults: kill -9, pause, cut, hand-over.
"""

import asyncio
import itertools
import secrets
import time
from collections.abc import Callable
from typing import Any, Final

import msgspec
import uvloop
import websockets

from node.common.errors import OperationError
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import SEE_LOCALNET_STATUS
from node.devtools.localnet import faults
from node.devtools.localnet.cluster import LocalNet, LocalNode
from node.devtools.localnet.load.http_client import Connection
from node.devtools.localnet.load.run import need_members
from node.devtools.localnet.load.transfers import Transfers
from node.devtools.localnet.time_travel import compute_now_ms, send_clock_offset

TRICKLE_TPS: Final = 50
ROUND_TIMEOUT_SECONDS: Final = 20.0
_ROUND: Final = _("round {number}: {leader} {how}, next commit after {gap:,} ms")


class FailoverReport(msgspec.Struct, rename="camel"):
    """How long nothing was committed, in milliseconds, round by round."""

    how: str
    gaps_ms: list[int]
    p50_ms: int
    max_ms: int

    def to_text(self) -> Message:
        """Write the report for people."""
        return _(
            "{it.how}: fault to next commit p50 {it.p50_ms:,} ms, max {it.max_ms:,} ms "
            "over {rounds} rounds: {gaps}",
            it=self,
            rounds=len(self.gaps_ms),
            gaps=join_messages(map(str, self.gaps_ms)),
        )


def run_failover(net: LocalNet, how: str, rounds: int, note: Callable[[str], None]) -> FailoverReport:
    """Measure so many rounds of one fault.

    Raises:
        OperationError: load.no_members, load.stalled.
    """
    members = need_members(net)
    count = int(rounds * (ROUND_TIMEOUT_SECONDS + 5) * TRICKLE_TPS)
    now = compute_now_ms(net) // 1_000
    transfers = Transfers(net.genesis, now, members, count, secrets.token_bytes(16), lambda done: None)
    calls = iter(transfers.calls)
    gaps = []
    for number in range(1, rounds + 1):
        leader, turns = _leader(net)
        with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
            gap = runner.run(_measure(net, leader, how, calls, turns))
        gaps.append(round(1_000 * gap))
        note(_ROUND(number=number, leader=leader.name, how=how, gap=gaps[-1]))
        _mend(net, leader, how)
    ordered = sorted(gaps)
    return FailoverReport(how, gaps, ordered[len(ordered) // 2], ordered[-1])


async def _measure(net: LocalNet, leader: LocalNode, how: str, calls: Any, turns: int) -> float:
    others = [node for node in net.state.nodes if node.name != leader.name]
    async with websockets.connect(f"ws://127.0.0.1:{others[0].gateway_port}/ws") as socket:
        await socket.send('{"jsonrpc":"2.0","method":"coop_subscribe","params":{"topic":"blocks"},"id":1}')
        await socket.recv()
        trickle = asyncio.create_task(_trickle(others, calls))
        try:
            async with asyncio.timeout(ROUND_TIMEOUT_SECONDS):
                for __ in range(3):
                    await socket.recv()
                began = time.perf_counter()
                await asyncio.to_thread(_break, net, leader, how)
                done = time.perf_counter()
                waits: list[float] = []
                while len(waits) < turns:
                    # What was on its way before the fault may still arrive; the first block after it counts.
                    await socket.recv()
                    now = time.perf_counter()
                    if how == "handover" or now - done > 0.02:
                        waits.append(now - began)
                        began = now
                return max(waits)
        except TimeoutError:
            raise OperationError(
                "load.stalled",
                _("The chain stalled after a fault on {name}: {how}.", name=leader.name, how=how),
                _("no block was produced in {seconds:.0f} s.", seconds=ROUND_TIMEOUT_SECONDS),
                SEE_LOCALNET_STATUS,
            ) from None
        finally:
            trickle.cancel()


async def _trickle(nodes: list[LocalNode], calls: Any) -> None:
    """Send one transfer every few milliseconds, to one gateway after the other."""
    connections = [Connection(node.gateway_port, node.token) for node in nodes]
    try:
        for connection in itertools.cycle(connections):
            await connection.post(next(calls))
            await asyncio.sleep(1 / TRICKLE_TPS)
    finally:
        for connection in connections:
            connection.close()


def _break(net: LocalNet, leader: LocalNode, how: str) -> None:
    match how:
        case "kill":
            faults.kill(leader)
        case "pause":
            faults.pause(leader)
        case "cut":
            faults.cut(net, [leader])
        case _:
            faults.hand_over(leader)


def _mend(net: LocalNet, leader: LocalNode, how: str) -> None:
    match how:
        case "kill":
            net.restart(leader)
        case "pause":
            faults.resume(leader)
        case "cut":
            faults.heal(net)
    net.wait(
        lambda all_: (
            all(s is not None and s.ready for s in all_)
            and len({s.height for s in all_ if s is not None}) == 1
        )
    )
    send_clock_offset(net, leader)


def _leader(net: LocalNet) -> tuple[LocalNode, int]:
    """Return who leads or proposes, and how many blocks show what its loss costs."""
    found: list[LocalNode] = []
    turns = 1

    def look(statuses: list[Any]) -> bool:
        nonlocal turns
        roles = [(node, s) for node, s in zip(net.state.nodes, statuses, strict=True) if s is not None]
        found[:] = [node for node, s in roles if s.role in ("leader", "proposer")]
        is_bft = any(s.role == "proposer" for _, s in roles)
        turns = sum(s.role != "observer" for _, s in roles) if is_bft else 1
        return len(found) == 1 or (is_bft and bool(found))

    if not net.wait(look):
        raise OperationError(
            "load.stalled",
            _("There is no leader."),
            _("no single leader or proposer emerged in time."),
            SEE_LOCALNET_STATUS,
        )
    return found[0], turns
