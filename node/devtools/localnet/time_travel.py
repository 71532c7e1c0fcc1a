"""Let time pass on a local cluster: every node's clock is moved ahead, in steps that end where a job is due.

Block times follow the clocks, so what comes due runs, in order and at its time. What is due is asked by the
caller; a node refuses to move its clock on any chain but one of development (`handlers.py`).

Rules:
    1. a clock never goes back. 2. the next proposer is told last, so that no node finds its block early. 3. a
       step waits until every node has a block of that time, except those that are cut off or misbehave, and
       goes on by a second as long as what ran leaves more for the next one, so nothing is half done when it
       ends. 4. at most `steps_max` steps, so years pass in minutes; then what is due within one step runs at
       the end of it, still in order.
"""

import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any, Final

from node.client.rpc import RpcClient
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SEE_LOCALNET_STATUS
from node.common.ipc.messages import Admin
from node.common.ipc.request import send_request
from node.devtools.localnet.cluster import READY_SECONDS, LocalNet, LocalNode
from node.devtools.localnet.processes import is_alive, is_paused
from protocol.contracts.lending.outages import MISSED_DAYS_MIN, WAITING_DAYS
from protocol.contracts.lending.rules import LendingRules
from protocol.money import SECONDS_PER_DAY

DAY_MS: Final = SECONDS_PER_DAY * 1_000
STEPS_MAX: Final = 400
FOLLOWS_MS: Final = 1_000
"""So much later is due what a run leaves for another one."""
FIRST_ROLES: Final = ("leader", "proposer")


def compute_now_ms(net: LocalNet) -> int:
    """Return the time on the clocks of the nodes, Unix milliseconds."""
    return time.time_ns() // 1_000_000 + net.state.ahead_ms


def advance_to(net: LocalNet, target_ms: int, steps: int = 0) -> tuple[int, dict[str, Any]]:
    """Do `advance`, and ask a node what is due; returns the number of steps and the newest header."""
    nodes = net.list_connected() or [node for node in net.state.nodes if is_alive(node.daemon)]
    with closing((nodes or net.state.nodes)[0].connect()) as client:

        def find_due() -> int | None:
            due = client.call("sched_due")["value"]
            return int(due[0]["due"]) if due else None

        taken = advance(net, target_ms, find_due, steps, _has_loans_with_outages(client))
        return taken, client.call("chain_getHeader", block="latest")


def _has_loans_with_outages(client: RpcClient) -> bool:
    """Return whether loans are running under a version of lending that waits after an outage."""
    versions = {one["contract"]: one["version"] for one in client.call("registry_versions")["value"]}
    if not LendingRules.among(versions).outages:
        return False
    products = [one["product"] for one in client.call("lending_products")["value"]]
    return any(client.call("lending_total", product=one)["value"]["loans"] for one in products)


def advance(
    net: LocalNet, target_ms: int, find_due: Callable[[], int | None], steps: int = 0, has_loans: bool = False
) -> int:
    """Move all clocks to a time; returns in how many steps.

    Args:
        steps: in so many at most; 0, or more than `STEPS_MAX`, is as many as there may be.
        find_due: asks for the time, Unix seconds, at which the next job is due; None when none waits.
        has_loans: up to three further steps are made, as `find_stop_for_loans` says.

    Raises:
        OperationError: localnet.not_running, localnet.stuck, ipc.unreachable.
    """
    began_ms = compute_now_ms(net)
    target_ms = max(target_ms, began_ms)
    for node in net.state.nodes:
        if is_alive(node.daemon) and is_paused(node.daemon):
            raise OperationError(
                "localnet.not_running",
                _("The clocks were not advanced."),
                _("{name} is paused and would not notice the change.", name=node.name),
                _("resume it: coopd localnet resume {name}", name=node.name),
            )
    shortest_ms = -(-(target_ms - began_ms) // (steps if 0 < steps < STEPS_MAX else STEPS_MAX))
    taken, now_ms = 0, began_ms
    while taken == 0 or now_ms < target_ms:
        due = find_due()
        due_ms = target_ms if due is None else due * 1_000
        end_ms = min(target_ms, max(due_ms, now_ms + shortest_ms, compute_now_ms(net)))
        now_ms = min(end_ms, find_stop_for_loans(now_ms, target_ms)) if has_loans else end_ms
        _move(net, now_ms)
        _await_jobs(now_ms, find_due)
        while (due := find_due()) is not None and due * 1_000 <= compute_now_ms(net) + FOLLOWS_MS:
            now_ms = max(due * 1_000, compute_now_ms(net))
            _move(net, now_ms)
            _await_jobs(now_ms, find_due)
        taken += 1
    return taken


def find_stop_for_loans(now_ms: int, target_ms: int) -> int:
    """Return how far the next step may go, so that no loan still waits after an outage at the target.

    A long step is an outage to `lending`, so the last week is crossed in steps that are short enough.
    """
    return min(target_ms, max(target_ms - WAITING_DAYS * DAY_MS, now_ms + MISSED_DAYS_MIN * DAY_MS))


def send_clock_offset(net: LocalNet, node: LocalNode) -> None:
    """Tell a node that was started anew how far the clocks are ahead."""
    if net.state.ahead_ms:
        send_request(Path(node.home) / "daemon.sock", Admin("clock", (str(net.state.ahead_ms),)))


def _move(net: LocalNet, to_ms: int) -> None:
    net.state.ahead_ms = max(net.state.ahead_ms, to_ms - time.time_ns() // 1_000_000)
    net.save()
    answers = [(node, node.status()) for node in net.state.nodes if is_alive(node.daemon)]
    for node, __ in sorted(answers, key=lambda one: one[1] is not None and one[1].role in FIRST_ROLES):
        send_clock_offset(net, node)
    awaited = net.list_connected() or [node for node, _ in answers]
    if len(awaited) < len(net.state.nodes):  # Idle validators would wait minutes for a proposer that is gone.
        for node in awaited:
            send_request(Path(node.home) / "daemon.sock", Admin("expect-block"))
    deadline = time.monotonic() + READY_SECONDS
    while not all((found := node.status()) is not None and found.time_ms >= to_ms for node in awaited):
        if time.monotonic() > deadline:
            raise _stuck(_("not every node has a block for that time"))
        time.sleep(0.01)


def _await_jobs(to_ms: int, find_due: Callable[[], int | None]) -> None:
    """Wait until all that was due has run; more than one block can take it."""
    deadline = time.monotonic() + READY_SECONDS
    while (due := find_due()) is not None and due * 1_000 <= to_ms:
        if time.monotonic() > deadline:
            raise _stuck(_("scheduled jobs are still pending"))
        time.sleep(0.01)


def _stuck(why: Message) -> OperationError:
    return OperationError(
        "localnet.stuck",
        _("The clocks were advanced, but the chain has not caught up."),
        _("{why}; waited {seconds:.0f} s.", why=why, seconds=READY_SECONDS),
        SEE_LOCALNET_STATUS,
    )
