"""Wait until the nodes of a local cluster have started, and say why if they have not."""

from pathlib import Path
from typing import Final

from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NONE, SEE_LOCALNET_STATUS
from node.common.ipc.messages import Status
from node.devtools.localnet.cluster import LocalNet, LocalNode, is_free
from node.devtools.localnet.processes import is_alive
from node.devtools.localnet.time_travel import compute_now_ms
from protocol.params import HEARTBEAT_BLOCK_SECONDS

LISTEN_SECONDS: Final = 30.0
"""How long a start waits for validators that listen for their own keys before they sign."""


def await_answer(net: LocalNet, node: LocalNode) -> None:
    """Wait until a daemon that has just been started answers.

    Raises:
        OperationError: localnet.not_running.
    """
    at = net.state.nodes.index(node)
    if not net.wait(lambda found: found[at] is not None or not is_alive(node.daemon)) or not is_alive(
        node.daemon
    ):
        raise OperationError(
            "localnet.not_running",
            _("{name} is not running.", name=node.name),
            _("it did not start; its log is {path}.", path=Path(node.home, "node.log")),
            SEE_LOCALNET_STATUS,
        )


def await_first_block(net: LocalNet) -> None:
    """Wait until every node has the first block and every gateway listens, then a while until all go on.

    Raises:
        Failure: no block came, or a node has ended.
    """

    def has_ended() -> bool:
        return not all(is_alive(node.daemon) and is_alive(node.gateway) for node in net.state.nodes)

    def has_begun(found: list[Status | None]) -> bool:
        return all(status is not None and status.height > 0 for status in found) and not any(
            is_free(node.gateway_port) for node in net.state.nodes
        )

    net.wait(lambda found: has_begun(found) or has_ended())
    if has_ended() or not has_begun([node.status() for node in net.state.nodes]):
        raise _not_started(net)
    # After a stop the newest block is old, and `coop` counts from it how long a transaction lives.
    newest_ms = compute_now_ms(net) - HEARTBEAT_BLOCK_SECONDS * 1_000
    net.wait(
        lambda found: all(s is not None and s.ready and s.time_ms > newest_ms for s in found), LISTEN_SECONDS
    )


def _not_started(net: LocalNet) -> Failure:
    said = ""
    for log in [Path(node.home, name) for name in ("gateway.log", "node.log") for node in net.state.nodes]:
        lines = log.read_text(errors="replace").splitlines() if log.exists() else []
        said = next((line.strip(" |") for line in reversed(lines) if "Error" in line), said)
    return Failure(
        _("The cluster did not start."),
        _("no block was produced; the last error in the logs is: {said}.", said=said[:300] or NONE),
        _("check {home}/n1/node.log, then run: coopd localnet clean", home=net.home),
        "localnet.no_block",
    )
