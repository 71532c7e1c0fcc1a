"""Fault injection for a local cluster: kill, pause, partition, misbehave, and undo each.

A cut is made inside the nodes: each drops the frames to and from the named others (test chains only).
"""

import signal
from collections.abc import Callable, Sequence
from pathlib import Path

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.ipc.messages import Admin
from node.common.ipc.request import send_request
from node.devtools.localnet.cluster import LocalNet, LocalNode
from node.devtools.localnet.misbehaviour import check_misbehaviour
from node.devtools.localnet.processes import Started, is_alive, send_signal, wait_gone
from node.devtools.localnet.startup import await_answer


def kill(node: LocalNode) -> None:
    """End a daemon at once, as a power cut would (kill -9)."""
    process = _running(node)
    send_signal(process, signal.SIGKILL)
    wait_gone([process], 5)


def pause(node: LocalNode) -> None:
    """Stop a daemon in its tracks: it keeps its sockets and says nothing."""
    send_signal(_running(node), signal.SIGSTOP)


def resume(node: LocalNode) -> None:
    """Let a paused daemon go on."""
    send_signal(_running(node), signal.SIGCONT)


def cut(net: LocalNet, side: Sequence[LocalNode]) -> None:
    """Part the nodes of one side from all others, in both directions."""
    names = {node.name for node in side}
    others = [node for node in net.state.nodes if node.name not in names]
    for node in net.state.nodes:
        far = others if node.name in names else list(side)
        if is_alive(node.daemon):
            send_request(_socket(node), Admin("cut", tuple(other.node_key for other in far)))


def heal(net: LocalNet) -> None:
    """Let all nodes talk to each other again."""
    for node in net.state.nodes:
        try:
            send_request(_socket(node), Admin("cut", ()))
        except OperationError as failure:
            if failure.slug != "ipc.unreachable":
                raise


def misbehave(
    net: LocalNet,
    name: str,
    kind: str,
    start: Callable[[LocalNet, Sequence[str], str], None] = LocalNet.start,
) -> None:
    """Replace the daemon of a node with one that breaks the rules, and wait until it answers.

    Args:
        start: does what `LocalNet.start` does, for a caller that must not fork.

    Raises:
        OperationError: localnet.not_running, and those of `check_misbehaviour`.
    """
    check_misbehaviour(Path(net.node(name).home), kind)
    kill(net.node(name))
    start(net, [name], kind)
    await_answer(net, net.node(name))


def hand_over(node: LocalNode) -> None:
    """Ask a leader to let another one lead."""
    send_request(_socket(node), Admin("handover"))


def _running(node: LocalNode) -> Started:
    if node.daemon is None:
        raise OperationError(
            "localnet.not_running",
            _("{name} is not running.", name=node.name),
            _("it was never started, or has already been stopped."),
            _("start it: coopd localnet restart {name}", name=node.name),
        )
    return node.daemon


def _socket(node: LocalNode) -> Path:
    return Path(node.home) / "daemon.sock"
