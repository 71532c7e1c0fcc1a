"""`coopd status` and `coopd health`: the state of the node on this machine."""

from collections.abc import Sequence
from typing import Any, Final

from node.cli.operator.node_roles import name_role
from node.cli.operator.target_node import client_of
from node.cli.session import session, tr
from node.common.config import load
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.i18n.columns import width_of
from node.common.i18n.message import _
from node.common.i18n.translation import translate
from node.common.ipc.messages import AskCommits, AskNetwork, AskStatus, Commits, Network, NodeState, Status
from node.common.ipc.request import send_request
from protocol.errors import Rejected

_ALARMS_SECONDS: Final = 3


def status() -> None:
    """Show this node's status and the software that the other nodes run."""
    answer = fetch_status()
    try:
        nodes = fetch_network().nodes
    except Failure:
        nodes = ()
    watch, commits = _fetch_watch(), _fetch_commits()
    commit = next((commits.get(node.node_key) for node in nodes if node.is_self), None)
    alarms = None if watch is None else watch["alarms"]
    lines = [
        status_text(answer),
        tr("software: {release}", release=_format_release(answer.version, commit)),
        *([_format_programs(nodes, commits)] if len(nodes) > 1 else []),
        *_format_alarms(watch),
    ]
    shown = [node_json(node) | {"commit": commits.get(node.node_key)} for node in nodes]
    session.terminal.show(
        {**status_json(answer), "commit": commit, "nodes": shown, "limits_crossed": alarms},
        "\n".join(lines),
    )


def health() -> None:
    """Check the node's health: exit with 0 if it is ready, 1 if it is not, and 3 if it does not respond.

    A validator is ready when it signs blocks and sees a quorum; any other node is ready when it follows the
    chain.
    """
    answer = fetch_status()
    ready, not_ready = tr("ready"), tr("not ready: ")
    session.terminal.show(
        {"ready": answer.ready, "warnings": list(answer.warnings)},
        ready if answer.ready else not_ready + "; ".join(list_warnings(answer, session.terminal.language)),
    )
    if not answer.ready:
        raise SystemExit(Exit.REFUSED)


def fetch_status() -> Status:
    """Ask the node on this machine how it is.

    Raises:
        OperationError: ipc.unreachable.
    """
    answer = send_request(load(session.home).socket_path, AskStatus())
    assert isinstance(answer, Status)
    return answer


def fetch_network() -> Network:
    """Ask the node on this machine what it knows of the others; to be called when it has answered before.

    Raises:
        Failure: it is of an older release.
    """
    try:
        answer = send_request(load(session.home).socket_path, AskNetwork())
    except (OperationError, Rejected):
        raise Failure(
            _("The node did not report on the other nodes."),
            _("it is running an older release than this command, or is shutting down."),
            _("restart the node so that it runs the installed version of coopd"),
            "cli.older_node",
            Exit.UNREACHABLE,
        ) from None
    assert isinstance(answer, Network)
    return answer


def _fetch_commits() -> dict[bytes, str]:
    """Return the commits that are known, by node key. A node of an older release knows none."""
    try:
        answer = send_request(load(session.home).socket_path, AskCommits())
    except (OperationError, Rejected):
        return {}
    assert isinstance(answer, Commits)
    return {key: commit for key, commit in answer.nodes if commit}


def _fetch_watch() -> dict[str, Any] | None:
    """Ask the gateway which limits of the books are crossed; None when it does not say so soon."""
    client = client_of(load(session.home))
    client.timeout = _ALARMS_SECONDS
    try:
        return dict(client.call("watch_get"))
    except Failure:
        return None


def _format_alarms(watch: dict[str, Any] | None) -> list[str]:
    if watch is None:
        return [tr("limits: not reported by the gateway; see coopd indicators")]
    alarms = [] if watch.get("isYoung") else watch["alarms"]
    return [tr("limit breached, {currency}: {text}", **one) for one in alarms]


def list_warnings(status: Status, language: str) -> list[str]:
    """Return the warnings of a node in a language, `zh` or any other for English."""
    return [translate(text, language) for text in status.warnings]


def node_json(node: NodeState) -> dict[str, Any]:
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


def _format_release(version: str, commit: str | None) -> str:
    if not version:
        return tr("older release")
    if commit is None:
        return tr("{version} (commit unknown)", version=version)
    return tr("{version} (commit {commit})", version=version, commit=commit)


def _format_programs(nodes: Sequence[NodeState], commits: dict[bytes, str]) -> str:
    """Write which program each other node runs; one of the first release does not tell."""
    return tr("nodes: ") + ", ".join(
        f"{node.operator or node.node_key.hex()[:12]} "
        + (
            _format_release(node.program, commits.get(node.node_key))
            if node.is_connected
            else tr("disconnected")
        )
        for node in nodes
        if not node.is_self
    )


def status_json(status: Status) -> dict[str, Any]:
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


def status_text(status: Status) -> str:
    """Write how a node is on one screen."""
    synced = (
        tr("synced")
        if status.target_height <= status.height
        else tr("catching up to {height:,}", height=status.target_height)
    )
    is_bft = status.protocol == "bft"
    place = (
        tr("round {view}, proposer {leader}", view=status.view, leader=status.leader or tr("unknown"))
        if is_bft
        else tr("term {view}, leader {leader}", view=status.view, leader=status.leader or tr("unknown"))
    )
    lines = [
        tr(
            "{operator}   {role} under {engine}, epoch {epoch}, {place}",
            operator=status.operator or "node",
            role=name_role(status.role),
            engine=status.protocol.upper(),
            epoch=status.epoch,
            place=place,
        ),
        tr(
            "height {height:,}   {synced}   peers {peers}/{known}   mempool {waiting:,}   last "
            "commit {ms} ms",
            height=status.height,
            synced=synced,
            peers=status.peers,
            known=status.peers_known,
            waiting=status.mempool_txs,
            ms=status.last_commit_ms,
        ),
    ]
    if status.warnings:
        label = tr("warnings: ")
        below = "\n" + " " * width_of(label)
        lines.append(label + below.join(list_warnings(status, session.terminal.language)))
    return "\n".join(lines)
