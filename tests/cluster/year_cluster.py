"""Three real operators who take over a co-op that has lived its year in a test, and people who type there."""

import json
import shlex
import shutil
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from node.cli.operator.target_node import client_of
from node.common.config import CONSENSUS_KEY, NODE_KEY, Config, load
from node.daemon.consensus.signer import Signer
from node.devtools.localnet import cluster, time_travel
from node.devtools.localnet.cluster import LocalNet, LocalState
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.vm.view import View
from tests.cluster.real_cluster import coopd, own_port, wait_served, wait_until
from tests.node.backoffice.surplus.year_chain import CLERK, SHOP, TILL, YearChain, key_of
from tests.node.cli.member.member_shell import type_command

NODES = ("n1", "n2", "n3")
LANGUAGES = ("en", "zh")


def check_shown(line: str, code: int, ended: int, result: str, notes: str = "") -> str:
    """Return all that a command has shown, with single spaces; only its result when it is JSON."""
    assert ended == code, f"{line}: exit {ended}\n{result}{notes}"
    return result if "--json" in line else " ".join((result + notes).split())


@dataclass
class Operators:
    """Members' keys are named m1, m2, ...; they ask n1."""

    home: Path
    language: str

    @property
    def net(self) -> LocalNet:
        return LocalNet.open(self.home)

    def config(self, node: str) -> Config:
        return load(self.home / node, environ={})

    def pick(self, english: str, chinese: str) -> str:
        return english if self.language == "en" else chinese

    def in_each_language(self) -> list["Operators"]:
        return [replace(self, language=language) for language in LANGUAGES]

    def read(self, table, *key, node: str = "n1"):
        with closing(Store.open(self.config(node).store_path, readonly=True)) as store, store.view() as state:
            return table.get(View(state), table.key(*key))

    def coopd(self, line: str, node: str = "", code: int = 0) -> str:
        done = coopd(*shlex.split(line), "--lang", self.language, "--yes", home=self.home / node, check=False)
        return check_shown(line, code, done.returncode, done.stdout, done.stderr)

    def as_board(self, line: str, who: int | str = CLERK, code: int = 0) -> str:
        return self.coopd(f"{line} --wallet {self.home / 'coop'} --as {name_key(who)}", "n1", code)

    def coop(self, who: int | str, line: str, node: str = "n1", code: int = 0) -> str:
        """Type in this process, which saves a start of Python for each line."""
        given = f"--lang {self.language} --yes --as {name_key(who)} --rpc {self.net.node(node).url} {line}"
        return check_shown(
            line, code, *type_command(["--home", str(self.home / "coop"), *shlex.split(given)])
        )

    def json(self, who: int | str, line: str, node: str = "n1"):
        return json.loads(self.coop(who, f"--json {line}", node))

    def call(self, method: str, node: str = "n1", **params):
        with closing(client_of(self.config(node))) as client:
            return client.call(method, **params)

    def ask(self, query: str, node: str = "n1", **params):
        return self.call(query, node, **params)["value"]

    def classes(self) -> dict[int, int]:
        return {row["class"]: int(row["balance"]) for row in self.ask("treasury_report", asset=1)["classes"]}

    def settle(self) -> None:
        """Wait until every gateway serves what any node has now."""
        nodes = self.net.state.nodes
        height = max(status.height for node in nodes if (status := node.status()))
        for node in nodes:
            wait_served(node, height)

    def wait_confirmed(self, plan: int) -> None:
        wait_until(lambda: len(self.ask("surplus_confirmations", plan=plan)) == len(NODES), "three lists")
        self.settle()

    def advance(self, hours: int) -> None:
        def find_due() -> int | None:
            return next((int(job["due"]) for job in self.ask("sched_due")), None)

        time_travel.advance(self.net, time_travel.compute_now_ms(self.net) + hours * 3_600_000, find_due, 1)
        self.settle()

    def pass_votes(self, voter: int, *proposals: int) -> None:
        """Let new proposals pass; they run two days later."""
        self.advance(25)
        for proposal in proposals:
            self.coop(voter, f"vote {proposal} yes")
        self.advance(6 * 24)


def name_key(who: int | str) -> str:
    return f"m{who}" if isinstance(who, int) else who


@contextmanager
def hand_over(chain: YearChain, typing, language: str, prepare=lambda _: None) -> Iterator[Operators]:
    """Run a chain on the processes of its operators, from its time on; n3 begins with a snapshot.

    Args:
        typing: the members who get a key on this machine.
        prepare: changes the nodes before they start.
    """
    home, port, snapshots = chain.home / "ln", own_port(), chain.home / "snapshots"
    create_snapshot(chain.store, SnapshotFolder(snapshots))
    chain.store.close()
    nodes = [cluster._local_node(home, one, port, at) for at, one in enumerate(chain.operators, 1)]
    for node, operator in zip(nodes, chain.operators, strict=True):
        ring = Keyring(Path(node.home) / "keys", demo=True)
        ring.save(NODE_KEY, operator.node_key, None)
        ring.save(CONSENSUS_KEY, operator.consensus_key, None)
        cluster._write_node(node, nodes, chain.genesis, {})
        (guard := load(Path(node.home), environ={}).guard_path).unlink()  # The test has signed so far.
        Signer.create(guard, operator.consensus_key.public_key, chain.executor.head.height)
    LocalNet(home, LocalState(port, 0, nodes, ahead_ms=(chain.now + 2 - int(time.time())) * 1_000)).save()
    operators = Operators(home, language)
    for who in (CLERK, TILL, SHOP, *typing):
        Keyring(home / "coop" / "keys").save(name_key(who), key_of(who), None)
    for node in NODES[: min(2, len(nodes))]:
        shutil.copytree(chain.path, operators.config(node).store_path)
    if len(nodes) > 2:
        operators.coopd(f"snapshot restore --source {snapshots}", "n3")
    prepare(operators)
    try:
        operators.coopd("localnet up --detach")
        operators.settle()
        operators.coop(CLERK, f"connect {nodes[0].url}")
        yield operators
    finally:
        operators.net.stop()
