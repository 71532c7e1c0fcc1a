"""`coopd status` and `coopd health`: the state of the node on this machine."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from node.cli.session import session
from node.cli.terminal import Exit, Failure
from node.config import load
from node.errors import OperationError
from node.messages.message import Bilingual
from node.messages.translation import translate
from protocol.errors import Rejected

if TYPE_CHECKING:
    from node.ipc.messages import Network, NodeState, Status


def status() -> None:
    """Show how the node is, and which programs the others run."""
    answer = ask_status()
    try:
        nodes = ask_network().nodes
    except Failure:
        nodes = ()
    session.terminal.show(
        {**status_json(answer), "nodes": [node_json(node) for node in nodes]},
        lambda: "\n".join([status_text(answer), *([_write_programs(nodes)] if len(nodes) > 1 else [])]),
    )


def health() -> None:
    """Exit with 0 when the node is ready, 1 when not, 3 without an answer.

    A validator is ready when it signs blocks and sees a quorum; any other node when it follows the chain.
    """
    answer = ask_status()
    is_chinese = session.terminal.language == "zh"
    ready, not_ready = ("就绪", "未就绪：") if is_chinese else ("ready", "not ready: ")
    session.terminal.show(
        {"ready": answer.ready, "warnings": list(answer.warnings)},
        ready if answer.ready else not_ready + "; ".join(list_warnings(answer, session.terminal.language)),
    )
    if not answer.ready:
        raise SystemExit(Exit.REFUSED)


def ask_status() -> "Status":
    """Ask the node on this machine how it is.

    Raises:
        OperationError: ipc.unreachable.
    """
    from node.ipc.ask import ask
    from node.ipc.messages import AskStatus, Status

    answer = ask(load(session.home).socket_path, AskStatus())
    assert isinstance(answer, Status)
    return answer


def ask_network() -> "Network":
    """Ask the node on this machine what it knows of the others; to be called when it has answered before.

    Raises:
        Failure: it is of an older release.
    """
    from node.ipc.ask import ask
    from node.ipc.messages import AskNetwork, Network

    try:
        answer = ask(load(session.home).socket_path, AskNetwork())
    except (OperationError, Rejected):
        raise Failure(
            Bilingual("The node does not tell about the others.", "本节点没有告知其他节点的情况。"),
            Bilingual(
                "it is of an older release than this command, or just ends.",
                "它的版本比本命令旧，或正在停止。",
            ),
            Bilingual(
                "start the node again, so that it runs the program that is installed",
                "请重启节点，使其运行已安装的程序",
            ),
            "cli.older_node",
            Exit.UNREACHABLE,
        ) from None
    assert isinstance(answer, Network)
    return answer


def list_warnings(status: "Status", language: str) -> list[str]:
    """Return the warnings of a node in a language, `zh` or any other for English."""
    return [translate(text, language) for text in status.warnings]


def node_json(node: "NodeState") -> dict[str, Any]:
    """Return what is known of one node, as `--json` prints it."""
    return {
        "operator": node.operator,
        "node_key": node.node_key.hex(),
        "self": node.is_self,
        "connected": node.is_connected,
        "role": node.role,
        "version": node.program,
        "height": node.height,
        "signed_height": node.signed_height,
        "rtt_us": node.rtt_us,
    }


def _write_programs(nodes: "Sequence[NodeState]") -> str:
    """Write which program each other node runs; one of the first release does not tell."""
    return "nodes: " + ", ".join(
        f"{node.operator or node.node_key.hex()[:12]} "
        + (node.program or "older release" if node.is_connected else "away")
        for node in nodes
        if not node.is_self
    )


def status_json(status: "Status") -> dict[str, Any]:
    """Return what `coopd status --json` prints."""
    names = (
        "operator",
        "version",
        "height",
        "time_ms",
        "target_height",
        "role",
        "leader",
        "view",
        "peers",
        "peers_known",
        "mempool_txs",
        "mempool_bytes",
        "mempool_oldest_ms",
        "last_commit_ms",
        "ready",
        "epoch",
        "protocol",
    )
    samples = {
        sample.name + "".join(f" {value}" for _, value in sample.labels): sample.micro / 1_000_000
        for sample in status.samples
    }
    return {
        **{name: getattr(status, name) for name in names},
        "warnings": list(status.warnings),
        "samples": samples,
    }


def status_text(status: "Status") -> str:
    """Write how a node is on one screen."""
    synced = "synced" if status.target_height <= status.height else f"catching up to {status.target_height:,}"
    is_bft = status.protocol == "bft"
    place = (
        f"round {status.view}, proposer {status.leader or 'unknown'}"
        if is_bft
        else f"term {status.view}, leader {status.leader or 'unknown'}"
    )
    lines = [
        f"{status.operator or 'node'}   {status.role} under {status.protocol.upper()}, "
        f"epoch {status.epoch}, {place}",
        f"height {status.height:,}   {synced}   peers {status.peers}/{status.peers_known}"
        f"   mempool {status.mempool_txs:,}   last commit {status.last_commit_ms} ms",
    ]
    if status.warnings:
        lines.append("warnings: " + "; ".join(list_warnings(status, session.terminal.language)))
    return "\n".join(lines)
