"""RPC methods about this node: its identity, status, peers and limits."""

from typing import Any

from node.client.json_values import to_hex
from node.common.config import VERSION
from node.common.ipc.messages import AskPeers, AskStatus, Peers, Status
from node.gateway.dispatch import (
    ANONYMOUS_LIMITS,
    BATCH_ANSWER_BYTES_MAX,
    BATCH_WORK_MS_MAX,
    BODY_VALUES_MAX,
    TRUSTED_LIMITS,
    Method,
    NoParams,
)
from node.gateway.events import EVENTS_MAX, RETENTION_BLOCKS, SUBSCRIPTIONS_MAX
from node.gateway.permissions.common import MANAGEMENT, PUBLIC
from node.gateway.schemas import Form, ValidatorForm, epoch_form
from node.gateway.service import Call
from protocol.contracts.registry.upgrades import get_versions
from protocol.params import BLOCK_BYTES_MAX, BLOCK_TXS_MAX, TX_SIGNED_BYTES_MAX
from protocol.vm.contract import RETIRED
from protocol.vm.view import View


class NodeInfo(Form):
    """What this node and its chain are.

    `features` names the contracts and modules that the chain runs. `commit` is that of the gateway's source,
    or null if unknown.
    """

    version: str
    chain_id: str
    network_name: str
    genesis_hash: str
    protocol: str
    since_height: int
    operators: list[ValidatorForm]
    address_prefix: str
    is_dev: bool
    features: list[str]
    commit: str | None


class NodeStatus(Form):
    """How this node is now; `time` is that of its newest block, `clock` its own, both in milliseconds."""

    operator: str
    version: str
    height: int
    time: int
    target_height: int
    syncing: bool
    role: str
    leader: str
    view: int
    peers: int
    peers_known: int
    mempool: int
    last_commit_ms: int
    ready: bool
    warnings: list[str]
    epoch: int
    protocol: str
    clock: int


class NodeLimits(Form):
    """What one caller may ask."""

    batch: int
    body_bytes: int
    anonymous_batch: int
    anonymous_body_bytes: int
    subscriptions: int
    events_per_page: int
    retention_blocks: int
    tx_bytes: int
    block_bytes: int
    block_txs: int
    body_values: int
    batch_answer_bytes: int
    batch_work_ms: int


class PeerForm(Form):
    """One node of the roster."""

    operator: str
    node_key: str
    address: str
    connected: bool
    direction: str
    rtt_us: int
    bytes_in: int
    bytes_out: int


class EndpointForm(Form):
    """Where a validator's node accepts other nodes; `host` is empty for the node of this gateway."""

    operator: str
    node_key: str
    host: str
    port: int


class MempoolForm(Form):
    """How much waits."""

    transactions: int
    bytes: int
    oldest_ms: int


async def get_info(call: Call, params: NoParams) -> NodeInfo:
    """Say what this node and its chain are."""
    record = epoch_form(call.store.epoch_at(call.height + 1))
    facts = call.facts
    return NodeInfo(
        VERSION,
        facts.chain_id,
        facts.genesis.name,
        to_hex(facts.genesis_hash),
        record.protocol,
        record.since_height,
        record.validators,
        facts.hrp,
        facts.genesis.is_dev,
        _list_features(call),
        call.service.commit or None,
    )


def _list_features(call: Call) -> list[str]:
    """Name the running contracts. One that is not installed here has no name, and must not fail the call."""
    registry = call.facts.registry
    with call.store.view() as state:
        versions = {one.id: one.version for one in registry.contracts} | dict(get_versions(View(state)))
    running = [registry.find(number, version) for number, version in versions.items() if version != RETIRED]
    return [contract.name for contract in running if contract is not None]


async def get_status(call: Call, params: NoParams) -> NodeStatus:
    """Say how this node is now."""
    status = await fetch_status(call)
    return NodeStatus(
        status.operator,
        status.version,
        max(status.height, call.height),
        status.time_ms,
        status.target_height,
        status.target_height > status.height,
        status.role,
        status.leader,
        status.view,
        status.peers,
        status.peers_known,
        status.mempool_txs,
        status.last_commit_ms,
        status.ready,
        list(map(str, status.warnings)),
        status.epoch,
        status.protocol,
        status.clock_ms,
    )


async def get_limits(call: Call, params: NoParams) -> NodeLimits:
    """Say what one caller may ask."""
    return NodeLimits(
        TRUSTED_LIMITS.batch_max,
        TRUSTED_LIMITS.body_bytes_max,
        ANONYMOUS_LIMITS.batch_max,
        ANONYMOUS_LIMITS.body_bytes_max,
        SUBSCRIPTIONS_MAX,
        EVENTS_MAX,
        RETENTION_BLOCKS,
        TX_SIGNED_BYTES_MAX,
        BLOCK_BYTES_MAX,
        BLOCK_TXS_MAX,
        BODY_VALUES_MAX,
        BATCH_ANSWER_BYTES_MAX,
        BATCH_WORK_MS_MAX,
    )


async def get_peers(call: Call, params: NoParams) -> list[PeerForm]:
    """List the nodes of the roster."""
    answer = await call.service.query(AskPeers())
    assert isinstance(answer, Peers)
    return [
        PeerForm(
            peer.operator,
            to_hex(peer.node_key),
            peer.address,
            peer.connected,
            "in" if peer.inbound else "out",
            peer.rtt_us,
            peer.bytes_in,
            peer.bytes_out,
        )
        for peer in answer.peers
    ]


async def get_endpoints(call: Call, params: NoParams) -> list[EndpointForm]:
    """List the validators whose address this node knows. Observers are not listed."""
    answer = await call.service.query(AskPeers())
    assert isinstance(answer, Peers)
    others = {peer.node_key: peer.address for peer in answer.peers}
    found = []
    for one in call.store.epoch_at(call.height + 1).validators:
        # The daemon lists every validator but itself.
        host, _, port = others.get(one.node_key, f":{call.service.listen_port}").rpartition(":")
        if port:
            found.append(EndpointForm(one.operator, to_hex(one.node_key), host, int(port)))
    return found


async def get_mempool(call: Call, params: NoParams) -> MempoolForm:
    """Say how much waits."""
    status = await fetch_status(call)
    return MempoolForm(status.mempool_txs, status.mempool_bytes, status.mempool_oldest_ms)


async def fetch_status(call: Call) -> Status:
    """Ask the daemon how it is."""
    answer = await call.service.query(AskStatus())
    assert isinstance(answer, Status)
    return answer


METHODS: tuple[Method[Any], ...] = (
    Method("node_getInfo", NoParams, NodeInfo, "What this node and its chain are.", get_info, access=PUBLIC),
    Method("node_getStatus", NoParams, NodeStatus, "How this node is now.", get_status, access=PUBLIC),
    Method("node_getLimits", NoParams, NodeLimits, "What one caller may ask.", get_limits, access=PUBLIC),
    Method(
        "net_getPeers", NoParams, list[PeerForm], "The nodes of the roster.", get_peers, access=MANAGEMENT
    ),
    Method(
        "net_getEndpoints",
        NoParams,
        list[EndpointForm],
        "Where a new node reaches the validators.",
        get_endpoints,
        access=PUBLIC,
    ),
    Method(
        "mempool_getStatus", NoParams, MempoolForm, "How many transactions wait.", get_mempool, access=PUBLIC
    ),
)
