"""The RPC method of the screen System: what `coopd status` says of this node and of the others."""

from typing import Any

from node.backoffice.jobs.stalled import list_stalled
from node.common.i18n.translation import translate
from node.common.ipc.messages import MICRO, AskNetwork, Network, NodeState, Status
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import Access, Log
from node.gateway.methods.due import open_moment
from node.gateway.methods.node import fetch_status
from node.gateway.permissions.offices import READ_ALL
from node.gateway.schemas import Form
from node.gateway.service import Call


class SystemNode(Form):
    """A node as this one sees it. `version` is empty and `height` is 0 if it does not tell."""

    operator: str
    is_self: bool
    is_connected: bool
    is_validator: bool
    role: str
    version: str
    height: int


class SystemStatus(Form):
    """The condition of the network, as the node behind this gateway sees it.

    `kinds` has the kinds of its `warnings`, the gravest first. `quorum` validators make a block. `backupTime`
    is when this node last made a backup, and is null if it never has.
    """

    nodes: list[SystemNode]
    quorum: int
    height: int
    block_time: int
    kinds: list[str]
    warnings: list[str]
    backup_time: int | None
    disk_free_bytes: int | None
    stalled: list[str]


async def get_system(call: Call, params: NoParams) -> SystemStatus:
    """Ask the daemon how it and the other nodes are."""
    status, network = await fetch_status(call), await call.service.query(AskNetwork())
    assert isinstance(network, Network)
    epoch = call.store.epoch_at(call.height + 1)
    validators = {one.node_key for one in epoch.validators}
    with open_moment(call) as at:
        stalled = [translate(one.text, call.language) for one in list_stalled(at.view, at.registry)]
    age = _find_sample(status, "backup_age_seconds")
    return SystemStatus(
        [_write_node(one, is_validator=one.node_key in validators) for one in network.nodes],
        epoch.quorum,
        status.height,
        call.time_ms_of(call.height) // 1_000,
        [dict(one.labels)["kind"] for one in status.samples if one.name == "warnings" and one.micro],
        [translate(text, call.language) for text in status.warnings],
        None if age is None else status.clock_ms // 1_000 - age,
        _find_sample(status, "disk_free_bytes"),
        stalled,
    )


def _write_node(node: NodeState, *, is_validator: bool) -> SystemNode:
    return SystemNode.of(node, is_validator=is_validator, version=node.program)


def _find_sample(status: Status, name: str) -> int | None:
    return next((one.micro // MICRO for one in status.samples if one.name == name), None)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_getSystem",
        NoParams,
        SystemStatus,
        "This node's warnings and last backup, the other nodes, and stalled work.",
        get_system,
        access=Access(offices=READ_ALL, log=Log.NEVER),
    ),
)
