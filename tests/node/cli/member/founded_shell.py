"""A founded co-op behind a real gateway. Everybody has their own home, and nobody has the token."""

import json
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.backoffice.founding.sections import FORM
from node.client.profile import Connection, Profile
from node.client.rpc import RpcClient
from node.client.signers import sign_proof
from node.daemon.admin.readiness import make_declaration
from node.devtools.localnet.demo_genesis import Operator
from node.store.bootstrap import found_store
from node.store.executor import Executor
from node.store.store import Store
from protocol import crypto
from protocol.crypto import SecretKey
from tests.node.cli.member.member_shell import Ran, Village
from tests.node.gateway.conftest import Caller, open_gateway
from tests.node.small_chain import SmallChain
from tests.protocol.founded import DAY, TERM, Founded, c
from tests.protocol.ledger_world import person


def key_of(name: str) -> SecretKey:
    return SecretKey(crypto.sha256(name.encode()))


class MirroredChain(SmallChain):
    """The store of a `StoredCoop`, which learns every block, whoever has sent its transactions."""

    def __init__(self, path: Path, coop: "StoredCoop") -> None:
        self.home, self.path, self.coop, self.genesis = path.parent, path, coop, coop.genesis
        self.operators = (Operator("north", key_of("node"), key_of("validator")),)
        self.genesis_hash = self.genesis.compute_hash()
        self.store = Store.open(path)
        self.executor = Executor(self.store)
        self._by_key = {key_of("validator").public_key: key_of("validator")}

    def _write(self, block):
        self.execution = self.executor.prepared(block.id).execution
        super()._write(block)
        self.coop.state.apply(self.execution.writes)
        self.coop.height, self.coop.time_ms = block.height, self.executor.head.time_ms
        return block


class StoredCoop(Founded):
    """A `Founded` whose blocks are in a real store."""

    def __init__(self, path: Path, **founding) -> None:
        self.path, self.chain, self.on_block = path, None, lambda height: None
        super().__init__(**founding)

    def run(self, *transactions, seconds=1):
        if self.chain is None:
            found_store(self.path, self.genesis)
            self.chain = MirroredChain(self.path, self)
        block = self.chain._write(self.chain.build(*transactions, time_ms=self.time_ms + seconds * 1_000))
        self.on_block(block.height)
        return self.chain.execution

    def copy_to(self, path: Path) -> "StoredCoop":
        """Return a co-op with the same past, which a test may change."""
        other = self.fork()
        other.chain = MirroredChain(shutil.copytree(self.path, path), other)
        return other


def found(path: Path, *, is_staffed: bool, form: int = FORM, **founding) -> StoredCoop:
    """Found a SACCO of 12 members, of whom d0 to d4 are the founders; its staff are till, till2, bank and
    reg.

    If it is staffed, the founders are elected, m0 is a supervisor, m1 to m3 are treasurers, and a budget line
    has 50 shares. m4 to m6 hold no role.
    """
    coop = StoredCoop(path, members=12, form=form, **founding)
    if is_staffed:
        coop.elect("board", coop.directors)
        coop.elect("supervisors", [person("m0")])
        for one in coop.members[5:]:
            coop.do(one, c("treasury.contribute", one, 1, 10 * coop.share))
        treasurers = [c("members.grant_role", person(f"m{n}"), "treasurer", TERM) for n in (1, 2, 3)]
        line = c("treasury.allot", 1, "office", 50 * coop.share, 2026, True, "", False)
        coop.checked(coop.directors[-1], *treasurers, line)
        coop.wait(31 * DAY)
    coop.chain.store.close()
    return coop


def declare_ready(coop: Founded, operator: str, node: str, consensus: str) -> None:
    """Declare a node ready as `coopd validator ready` does; its two keys follow from the names."""
    contract, method, _, arguments = make_declaration(key_of(node), key_of(consensus), operator, coop.height)
    coop.do(person(node), (contract, method, 0, arguments))


class Town(Village):
    """Runs what a person types at home: `town.ok("d0", "approvals")`. Nobody has contacts."""

    def __init__(self, gateway: Caller, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.gateway, self.chain, self.daemon, self.folder = gateway, gateway.chain, gateway.daemon, folder
        self.coop = gateway.chain.coop
        self.coop.on_block = gateway.service.on_committed
        self.is_lost = lambda method: False
        monkeypatch.setattr("time.time", lambda: self.chain.executor.head.time_ms / 1_000)
        monkeypatch.setattr(RpcClient, "_request", lambda *given, **_: self._carry(*given))
        monkeypatch.setenv("COOPD_HOME", str(folder / "no-node"))
        monkeypatch.setenv("COOP_LANG", "en")
        monkeypatch.setattr("getpass.getpass", input)

    def open_home(self, name: str) -> Profile:
        home = Profile(self.folder / name)
        if not home.is_connected():
            home.pin(Connection("http://localhost:1"), self.chain.genesis)
            home.keyring.save(name, key_of(name), None)
        return home

    def run(self, name: str, line: str, stdin: bytes = b"", *, is_terminal: bool = False) -> Ran:
        return self(f"--home {self.open_home(name).path} {line}", stdin, is_terminal=is_terminal)

    def ok(self, name: str, line: str, stdin: bytes = b"") -> str:
        code, text = self.run(name, line, stdin)
        assert code == 0, text
        return text

    def json(self, name: str, line: str):
        return json.loads(self.ok(name, f"--json {line}"))

    def file(self, name: str, line: str) -> int:
        """Run a command that must end in a request; returns its number."""
        code, text = self.run(name, f"--json --yes {line}")
        assert code == 5 and json.loads(text).get("status") == "pending", text
        return json.loads(text)["request"]

    def sign_in(self, name: str) -> RpcClient:
        """Return a client that is signed in as a person, as their members' page is."""
        key, address = key_of(name), person(name).address
        return RpcClient(
            "http://localhost:1", sign_in=lambda host: sign_proof(key, self.chain.genesis_hash, host, address)
        )

    def address(self, name: str) -> str:
        return self.open_home(name).format_address(person(name).address)


def open_town(coop: StoredCoop, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Town]:
    monkeypatch.chdir(folder)
    for gateway in open_gateway(coop.copy_to(folder / "store").chain, trusts_machine=False):
        yield Town(gateway, folder, monkeypatch)
