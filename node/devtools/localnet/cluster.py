"""A local cluster: several nodes with their gateways in one folder, founded and run by one command.

`create` makes folders, keys and genesis; `start` forks the processes after the imports, so that they start
fast and share memory; everything that is known lies in `localnet.json`, so other commands find the processes
again.
"""

import secrets
import shutil
import socket
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final

import msgspec

from node.client.rpc import RpcClient
from node.common.clock import Clock, SystemClock
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, Peer, load, read_token, render
from node.common.errors import OperationError
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NAME_ONE, NO_CLUSTER_MADE
from node.common.ipc.messages import AskStatus, Status
from node.common.ipc.request import send_request
from node.common.process.garbage_collection import calm_collector
from node.daemon.consensus.signer import Signer
from node.devtools.localnet.demo_bank import add_bank
from node.devtools.localnet.demo_directory import add_directory
from node.devtools.localnet.demo_genesis import LOAD_MEMBERS_MAX, Operator, demo_phrase
from node.devtools.localnet.processes import Started, fork_into, is_alive, is_paused, reap, spawn, stop_all
from node.devtools.localnet.scenarios import PLAIN, SCENARIOS, Scenario
from node.wallet.keyring import Keyring
from protocol.addresses import HRP_TEST, format_address
from protocol.chain.genesis import Genesis, decode_genesis
from protocol.chain.validators import EngineKind
from protocol.crypto import public_key_of
from protocol.params import BFT_VALIDATORS_MIN
from protocol.types import PublicKey
from protocol.vm.contract import Versions

STATE_FILE: Final = "localnet.json"
BASE_PORT: Final = 9_400
PORT_STEP: Final = 100
PORT_MAX: Final = 65_535
GATEWAY_OFFSET: Final = 50
PORT_BLOCKS_TRIED: Final = 50
NODES_MAX: Final = 20
READY_SECONDS: Final = 300.0
"""After so long something hangs, however busy the machine is."""


class LocalNode(msgspec.Struct):
    """One node of the cluster, and its processes when they were started."""

    name: str
    home: str
    node_key: str
    listen_port: int
    gateway_port: int
    daemon: Started | None = None
    gateway: Started | None = None
    misbehaviour: str = ""

    @property
    def url(self) -> str:
        """Return the address of its gateway."""
        return f"http://127.0.0.1:{self.gateway_port}"

    @property
    def page(self) -> str:
        """Return the address of the members' page: by name, since passkeys refuse numbers."""
        return f"http://localhost:{self.gateway_port}/"

    @property
    def token(self) -> str | None:
        """Return the operator's token, which only a gateway that asks for credentials has."""
        path = Config(Path(self.home)).token_path
        return read_token(path) if path.exists() else None

    def connect(self) -> RpcClient:
        """Connect to its gateway as the operator."""
        return RpcClient(self.url, self.token)

    def status(self, timeout_seconds: float = 2.0) -> Status | None:
        """Ask the daemon how it is; None when it does not answer."""
        try:
            answer = send_request(Path(self.home) / "daemon.sock", AskStatus(), timeout_seconds)
        except OperationError:
            return None
        assert isinstance(answer, Status)
        return answer


class LocalState(msgspec.Struct):
    """What lies in `localnet.json`."""

    base_port: int
    load_members: int
    nodes: list[LocalNode]
    scenario: str = PLAIN
    ahead_ms: int = 0


class LocalNet:
    """The cluster in one folder."""

    def __init__(self, home: Path, state: LocalState) -> None:
        self.home = home
        self.state = state

    @classmethod
    def create(
        cls,
        home: Path,
        nodes: int = 3,
        base_port: int = BASE_PORT,
        load_members: int = 0,
        settings: dict[str, object] | None = None,
        *,
        spare: int = 0,
        engine: EngineKind = EngineKind.RAFT,
        scenario: str = PLAIN,
        founded_ms: int = 0,
        versions: Versions | None = None,
        has_directory: bool = False,
    ) -> "LocalNet":
        """Make folders, keys, contacts and genesis; the ports may move by blocks of 100.

        Args:
            nodes: validators of the first epoch.
            spare: nodes more that only follow, until a change of epoch takes them in.
            scenario: a key of `scenarios.SCENARIOS`.
            founded_ms: when it is founded, Unix milliseconds, not before now; 0 is now. The clocks go on from
                there.
            versions: of the contracts with which it begins. Default: the newest.
            has_directory: give the village a filled member directory, and a linked bank account.

        Raises:
            OperationError: localnet.exists, localnet.ports, localnet.nodes, localnet.load_members, key.*.
        """
        if (home / STATE_FILE).exists():
            raise OperationError(
                "localnet.exists",
                _("A local cluster already exists."),
                _("{path} exists.", path=home / STATE_FILE),
                _("continue with it: coopd localnet up, or delete it: coopd localnet clean"),
            )
        _check_nodes(nodes, spare, engine)
        if not 0 <= load_members <= LOAD_MEMBERS_MAX:
            raise OperationError(
                "localnet.load_members",
                NO_CLUSTER_MADE,
                _(
                    "you requested {load_members:,} members for load tests; the allowed range is 0 to "
                    "{most:,}.",
                    load_members=load_members,
                    most=LOAD_MEMBERS_MAX,
                ),
                _("choose another number"),
            )
        base = find_ports(base_port, nodes + spare)
        home.mkdir(mode=0o700, parents=True, exist_ok=True)
        names = [f"n{number}" for number in range(1, nodes + spare + 1)]
        operators = tuple(_make_operator(home / name, name) for name in names)
        now_ms = time.time_ns() // 1_000_000
        founded_ms = founded_ms or now_ms
        founded = SCENARIOS[scenario]
        genesis = founded.make_genesis(
            operators[:nodes],
            founded_ms,
            load_members,
            spare=operators[nodes:],
            engine=engine,
            versions=versions,
        )
        genesis = add_bank(home, add_directory(home, genesis, operators)) if has_directory else genesis
        locals_ = [_local_node(home, operator, base, at) for at, operator in enumerate(operators, 1)]
        for node in locals_:
            _write_node(node, locals_, genesis, settings or {})
        _write_members(home / "coop", founded, genesis, locals_[0].url)
        write_board(home / "board", founded)
        net = cls(home, LocalState(base, load_members, locals_, scenario, founded_ms - now_ms))
        net.save()
        return net

    @classmethod
    def open(cls, home: Path) -> "LocalNet":
        """Open the cluster of a folder.

        Raises:
            OperationError: localnet.missing.
        """
        try:
            state = msgspec.json.decode((home / STATE_FILE).read_bytes(), type=LocalState)
        except (FileNotFoundError, msgspec.MsgspecError, UnicodeDecodeError):
            raise OperationError(
                "localnet.missing",
                _("There is no local cluster here."),
                _("{home} does not contain one.", home=home),
                _("create one: coopd localnet up, or specify its directory with --home"),
            ) from None
        return cls(home, state)

    @property
    def member_home(self) -> Path:
        """Return the folder of the demo members, for `coop --home`."""
        return self.home / "coop"

    @property
    def board_home(self) -> Path:
        """Return the folder of the demo board's keys, which decide a change of epoch."""
        return self.home / "board"

    @property
    def genesis(self) -> Genesis:
        """Return the founding document."""
        return decode_genesis((Path(self.state.nodes[0].home) / "genesis.bin").read_bytes())

    @property
    def processes(self) -> list[Started]:
        """List everything that runs."""
        found = [p for node in self.state.nodes for p in (node.daemon, node.gateway) if p is not None]
        return [process for process in found if is_alive(process)]

    def node(self, name: str) -> LocalNode:
        """Return a node by name.

        Raises:
            OperationError: localnet.no_node.
        """
        for node in self.state.nodes:
            if node.name == name:
                return node
        raise OperationError(
            "localnet.no_node",
            _("There is no node {name}.", name=name),
            _("the nodes are: {names}.", names=", ".join(node.name for node in self.state.nodes)),
            NAME_ONE,
        )

    def save(self) -> None:
        """Write what is known, whole."""
        write_whole(self.home / STATE_FILE, msgspec.json.format(msgspec.json.encode(self.state), indent=2))

    def list_connected(self) -> list[LocalNode]:
        """List the honest nodes that answer, and are not cut off from most of those that run."""
        awake = [node for node in self.state.nodes if is_alive(node.daemon) and not is_paused(node.daemon)]
        found = [(node, node.status(READY_SECONDS)) for node in awake if not node.misbehaviour]
        return [node for node, status in found if status is not None and 2 * (status.peers + 1) > len(awake)]

    def start(self, names: Sequence[str] = (), misbehaviour: str = "") -> None:
        """Fork the processes of some nodes, or of all, unless they run; the imports happen once, before."""
        calm_collector()
        from node.gateway.app import run_gateway

        nodes = [self.node(name) for name in names] or self.state.nodes
        configs = [load(Path(node.home), environ={}) for node in nodes]
        for node, config in zip(nodes, configs, strict=True):
            if not is_alive(node.gateway):
                node.gateway = fork_into(config.home / "gateway.log", partial(run_gateway, config))
        # The gateways do without what comes now: libp2p, a second and 50 MiB.
        from node.daemon.app import run_node
        from node.devtools.localnet.byzantine import run_byzantine

        run = partial(run_byzantine, misbehaviour) if misbehaviour else run_node
        calm_collector()  # once, and not in each child, where the walk would also copy every page
        for node, config in zip(nodes, configs, strict=True):
            if not is_alive(node.daemon):
                node.daemon = fork_into(config.home / "node.log", _as_node(config, run, self.state.ahead_ms))
                node.misbehaviour = misbehaviour
        self.save()

    def restart(self, node: LocalNode) -> None:
        """Start the daemon of a node anew, and its gateway when that is gone."""
        home = Path(node.home)
        if not is_alive(node.daemon):
            node.daemon = spawn(["run", "--home", node.home, "--no-gateway"], home / "node.log")
            node.misbehaviour = ""
        if not is_alive(node.gateway):
            node.gateway = spawn(["gateway", "--home", node.home], home / "gateway.log")
        self.save()

    def stop(self) -> None:
        """End all processes."""
        stop_all(self.processes)

    def clean(self) -> None:
        """End all processes and remove the folder."""
        self.stop()
        shutil.rmtree(self.home)

    def wait(self, condition: Callable[[list[Status | None]], bool], seconds: float = READY_SECONDS) -> bool:
        """Ask all nodes again and again until a condition on their answers holds; return whether it did."""
        deadline = time.monotonic() + seconds
        while True:
            if condition([node.status(0.5) for node in self.state.nodes]):
                return True
            reap()
            if time.monotonic() > deadline or not any(is_alive(node.daemon) for node in self.state.nodes):
                return False
            time.sleep(0.02)


def find_ports(base_port: int, nodes: int) -> int:
    """Return the first block of ports, in steps of 100, in which all that are needed are free.

    Raises:
        OperationError: localnet.ports.
    """
    if not 1 <= base_port <= PORT_MAX - PORT_STEP:
        raise OperationError(
            "localnet.ports",
            NO_CLUSTER_MADE,
            _(
                "the first port cannot be {base_port}; it must be between 1 and {port_max}.",
                base_port=base_port,
                port_max=PORT_MAX - PORT_STEP,
            ),
            _("choose other ports: coopd localnet up --port 20000"),
        )
    for block in range(PORT_BLOCKS_TRIED):
        base = base_port + block * PORT_STEP
        if base + PORT_STEP > PORT_MAX:
            break
        needed = [base + offset + n for offset in (0, GATEWAY_OFFSET) for n in range(1, nodes + 1)]
        if all(is_free(port) for port in needed):
            return base
    raise OperationError(
        "localnet.ports",
        _("No cluster was created: there are no free ports."),
        _(
            "each of the {tried} port ranges from {base_port} upwards has a port in use.",
            tried=PORT_BLOCKS_TRIED,
            base_port=base_port,
        ),
        _("choose other ports: coopd localnet up --port 20000"),
    )


def is_free(port: int) -> bool:
    """Return whether a port of this machine can be bound."""
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def _as_node(
    config: Config, run_node: Callable[[Config, Clock], Awaitable[None]], ahead_ms: int
) -> Callable[[], None]:
    def run() -> None:
        import trio

        from node.common.log import set_up

        set_up(config.log_level, config.log_format)
        trio.run(run_node, config, SystemClock(ahead_ms))

    return run


def _make_operator(home: Path, name: str) -> Operator:
    ring = Keyring(home / "keys", demo=True)
    for key in (NODE_KEY, CONSENSUS_KEY):
        ring.create(key, None)
    return Operator(name, ring.load(NODE_KEY, None), ring.load(CONSENSUS_KEY, None))


def _local_node(home: Path, operator: Operator, base: int, at: int) -> LocalNode:
    key = public_key_of(operator.node_key).hex()
    return LocalNode(operator.name, str(home / operator.name), key, base + at, base + GATEWAY_OFFSET + at)


def _write_node(
    node: LocalNode, nodes: list[LocalNode], genesis: Genesis, settings: dict[str, object]
) -> None:
    home = Path(node.home)
    peers = tuple(
        Peer(other.name, public_key_of_hex(other.node_key), "127.0.0.1", other.listen_port)
        for other in nodes
        if other.name != node.name
    )
    config = Config(
        home,
        operator=node.name,
        listen_port=node.listen_port,
        gateway_port=node.gateway_port,
        gateway_with_node=False,
        page_name=genesis.name.replace("-", " ").title(),
        staff_browser_keys=True,
        peers=peers,
    )
    config = replace(config, **settings)  # type: ignore[arg-type]
    write_whole(home / CONFIG_FILE, render(config).encode())
    if config.gateway_require_credentials:
        write_whole(config.token_path, secrets.token_urlsafe(32).encode() + b"\n")
    Signer.create(config.guard_path, Keyring(config.keys_path).entry(CONSENSUS_KEY).public_key)
    (home / "genesis.bin").write_bytes(genesis.encode())


def public_key_of_hex(text: str) -> PublicKey:
    """Return a public key that is written in hex."""
    return PublicKey(bytes.fromhex(text))


def write_board(home: Path, scenario: Scenario = SCENARIOS[PLAIN]) -> None:
    """Make the folder from which the demo board signs: its keys, and how many of them decide."""
    ring = Keyring(home / "keys", demo=True)
    keys = [ring.recover(name, demo_phrase(name), None).public_key.hex() for name in scenario.board]
    account = {"threshold": scenario.board_threshold, "keys": keys}
    (home / "account.json").write_bytes(msgspec.json.format(msgspec.json.encode(account)))


def _write_members(home: Path, scenario: Scenario, genesis: Genesis, url: str) -> None:
    """Make a folder for `coop` with the demo members' keys, contacts, and the chain pinned."""
    ring = Keyring(home / "keys", demo=True)
    for name in scenario.wallets:
        ring.recover(name, demo_phrase(name), None)
    contacts = {name: format_address(found, HRP_TEST) for name, found in scenario.addresses().items()}
    (home / "contacts.json").write_bytes(msgspec.json.format(msgspec.json.encode(contacts)))
    (home / "genesis.bin").write_bytes(genesis.encode())
    (home / "connection.json").write_bytes(msgspec.json.encode({"url": url, "token": None}))


def _check_nodes(nodes: int, spare: int, engine: EngineKind) -> None:
    low = BFT_VALIDATORS_MIN if engine is EngineKind.BFT else 1
    if not (low <= nodes and spare >= 0 and nodes + spare <= NODES_MAX):
        raise OperationError(
            "localnet.nodes",
            NO_CLUSTER_MADE,
            _(
                "you requested {nodes} nodes and {spare} spare; {name} needs {low} to {nodes_max} in total.",
                nodes=nodes,
                spare=spare,
                name=engine.name,
                low=low,
                nodes_max=NODES_MAX,
            ),
            _("choose another number"),
        )
