"""A local cluster as a test sees it: accounts, faults, time and changes of consensus."""

import shutil
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from datetime import timedelta
from functools import partial
from pathlib import Path
from typing import Final, Literal, Self, TypeVar

from node.client.account import Account
from node.client.board import read_council, submit_as_board
from node.client.client import Client, trust_gateway
from node.client.next_epoch import choose_validators, make_change
from node.client.resolutions import fetch_sitting_board, find_voters, submit_resolution
from node.common.config import load
from node.common.failure import Failure
from node.daemon.admin import readiness
from node.devtools.localnet import faults
from node.devtools.localnet.cluster import READY_SECONDS, LocalNet, LocalNode
from node.devtools.localnet.misbehaviour import Misbehaviour
from node.devtools.localnet.processes import is_alive, stop_all
from node.devtools.localnet.scenarios import PLAIN
from node.devtools.localnet.startup import await_answer, await_first_block
from node.devtools.localnet.time_travel import advance_to, compute_now_ms
from node.testing import supervisor
from node.testing.ports import claim_ports
from node.wallet.keyring import Keyring
from protocol.chain.validators import EngineKind
from protocol.codec import Value
from protocol.crypto import SecretKey

T = TypeVar("T")
Engine = Literal["raft", "bft"]

_POLL_SECONDS: Final = 0.05


class Cluster:
    """A demo co-op with a process for each node and gateway. It runs inside a `with` block.

    The nodes are called n1, n2 and so on.

    Args:
        home: An empty directory with a short path, which `coopd --home` takes too.
        nodes: The number of validators.
        spare: The number of further nodes, which only follow until `migrate` adds them.
        scenario: `plain` has three accounts and a teller; `village` has fifty members, a board and products.
        credentials: The gateways ask for credentials, as those of a real co-op do.
        load_members: The number of further accounts, for `coopd bench`.
        settings: Settings of every node, by their names in `coopd.toml`.
    """

    def __init__(
        self,
        home: Path,
        *,
        nodes: int = 4,
        spare: int = 0,
        engine: Engine = "raft",
        scenario: Literal["plain", "village"] = "plain",
        credentials: bool = True,
        load_members: int = 0,
        settings: Mapping[str, object] | None = None,
    ) -> None:
        self.home = home.absolute()
        self._clients = ExitStack()
        self._create = partial(
            LocalNet.create,
            self.home,
            nodes,
            load_members=load_members,
            settings={"gateway_require_credentials": credentials, **(settings or {})},
            spare=spare,
            engine=EngineKind[engine.upper()],
            scenario=scenario,
            has_directory=scenario != PLAIN,
        )

    def __enter__(self) -> Self:
        if any(self.home.glob("*")):
            raise FileExistsError(f"{self.home} is not empty, and a reset would delete what it holds")
        self._start(claim_ports()[0])
        return self

    def __exit__(self, *exception: object) -> None:
        self._stop()

    @property
    def urls(self) -> list[str]:
        """Return the addresses of all gateways, in the order of their nodes."""
        return [node.url for node in self._open().state.nodes]

    def key(self, name: str) -> SecretKey:
        """Return the secret key of one of the scenario's people, such as `ada`."""
        return Keyring(self._open().member_home / "keys").load(name, None)

    def client(self, node: str = "", *, operator: bool = False) -> Client:
        """Connect to one node, or with failover to all.

        Args:
            operator: Show the token of that node, or of n1, which reads everybody's records.
        """
        net = self._open()
        nodes = [net.node(node)] if node else net.state.nodes
        token = nodes[0].token if operator else None
        client = Client.connect([one.url for one in nodes], token=token, genesis=net.genesis)
        return self._clients.enter_context(client)

    def account(self, name: str, node: str = "") -> Account:
        """Return a person's account, with a client of its own for one node, or with failover for all."""
        return self.client(node).account(self.key(name))

    def partition(self, *nodes: str) -> None:
        """Cut some nodes off from the others, in place of any earlier partition. Their gateways answer."""
        net = self._open()
        faults.cut(net, [net.node(name) for name in nodes])

    def heal(self) -> None:
        """End the partition."""
        faults.heal(self._open())

    def kill(self, node: str) -> None:
        """Kill a node as a power cut would. Its gateway goes on answering from the blocks that it has."""
        faults.kill(self._open().node(node))

    def restart(self, node: str) -> None:
        """Start a node again as an honest one, whether it runs, misbehaves or was killed."""
        net = self._open()
        stop_all([daemon] if (daemon := net.node(node).daemon) else [])
        supervisor.start(net, [node])
        await_answer(net, net.node(node))

    def misbehave(self, node: str, kind: Misbehaviour) -> None:
        """Make a node break the rules of consensus, as `coopd localnet misbehave` does."""
        faults.misbehave(self._open(), node, kind, supervisor.start)

    def advance(self, *, days: float = 0, hours: float = 0, seconds: float = 0, steps: int = 0) -> None:
        """Move the clocks of all nodes forward, and wait until what falls due has run.

        Args:
            steps: The most steps to take. Fewer are faster, and run what falls due at the end of each.
        """
        span_ms = timedelta(days, seconds, hours=hours) // timedelta(milliseconds=1)
        if span_ms < 0:
            raise ValueError("the clocks cannot go backwards")
        net = self._open()
        advance_to(net, compute_now_ms(net) + span_ms, steps)

    def migrate(self, engine: Engine, *, add: Sequence[str] = (), remove: Sequence[str] = ()) -> None:
        """Have the board change the engine or the validators, and wait until the new epoch has begun.

        Every validator of the new epoch must be running and connected.

        Raises:
            Failure: the chain refuses the change, for example because BFT would have fewer than four nodes.
        """
        net = self._open()
        with trust_gateway(self.wait_until(net.list_connected)[0].connect(), net.genesis) as client:
            epoch = client.call("chain_getMigration")["epoch"]
            names = {one["operator"] for one in epoch["validators"]}.union(add).difference(remove)
            nodes = [node for node in map(net.node, sorted(names)) if is_alive(node.daemon)]
            height = max([self._declare_ready(node) for node in nodes], default=0)
            self.wait_until(lambda: client.call("chain_getHeader")["height"] >= height)
            answer = client.call("chain_getMigration")
            chosen = choose_validators(answer, engine, tuple(add), tuple(remove))
            _decide_as_board(client, net.board_home, make_change(answer, engine, chosen, 0, 0))
        for node in nodes:
            self.wait_until(partial(_is_ready, node, epoch["number"] + 1))

    def reset(self) -> None:
        """Begin again with a new chain at the same addresses. Earlier clients and accounts are of no use."""
        base_port = self._open().state.base_port
        self._stop()
        shutil.rmtree(self.home)
        self._start(base_port)

    def wait_until(self, find: Callable[[], T], seconds: float = READY_SECONDS) -> T:
        """Call a function until its result is true, and return that result.

        Raises:
            TimeoutError: it was not true within so many seconds.
        """
        deadline = time.monotonic() + seconds
        while not (found := find()):
            if time.monotonic() > deadline:
                raise TimeoutError(f"waited {seconds:g} s for {find}; the nodes' logs are in {self.home}")
            time.sleep(_POLL_SECONDS)
        return found

    def _declare_ready(self, node: LocalNode) -> int:
        """Do what `coopd validator ready` does; returns the height of the declaration."""
        self.wait_until(partial(_is_ready, node))
        with closing(node.connect()) as rpc:
            local = readiness.LocalNode(load(Path(node.home), environ={}), rpc, lambda: None)
            return int(readiness.report_ready(local)["height"])

    def _open(self) -> LocalNet:
        """Read the state each time, because `coopd localnet` may have changed it."""
        return LocalNet.open(self.home)

    def _start(self, base_port: int) -> None:
        self._started = net = self._create(base_port=base_port)
        try:
            supervisor.start(net)
            await_first_block(net)
            for node in net.state.nodes:
                self.wait_until(partial(_is_ready, node))
        except BaseException:
            self._stop()
            raise

    def _stop(self) -> None:
        supervisor.kill_nodes(self._started)
        self._clients.close()


def _is_ready(node: LocalNode, epoch: int = 0) -> bool:
    """Return whether a node is ready in an epoch or a later one, and its gateway knows it."""
    with suppress(Failure), closing(node.connect()) as rpc:
        is_ready = rpc.call("node_getStatus")["ready"]
        return bool(is_ready and rpc.call("chain_getMigration")["epoch"]["number"] >= epoch)
    return False


def _decide_as_board(client: Client, folder: Path, call: Value) -> None:
    board = fetch_sitting_board(client)
    voters = board and find_voters(client, board, folder, None, lambda ring, name: ring.load(name, None))
    if voters:
        submit_resolution(client, voters, call)
    else:
        submit_as_board(client, read_council(folder), call)
