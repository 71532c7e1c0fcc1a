"""A gateway over a small chain, with a daemon that is a few lines of test; called through ASGI."""

import asyncio
import json
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import httpx
import pytest

from node.common.ipc.directory_messages import AskDirectory, DirectoryState
from node.common.ipc.messages import (
    Accuse,
    Answer,
    AskNetwork,
    AskPeers,
    AskStatus,
    Done,
    KeepBallot,
    Network,
    NodeState,
    Peers,
    PeerState,
    Prove,
    Proved,
    Request,
    Status,
    Verdict,
)
from node.daemon.consensus.evidence_pool import EvidencePool
from node.gateway.access import LOCAL_NAMES, AccessPolicy
from node.gateway.daemon_client import DaemonUnreachable
from node.gateway.methods.table import build_methods
from node.gateway.metrics_page import Exposition
from node.gateway.page_files import Site
from node.gateway.server import Web
from node.gateway.service import BlockNotifier, Service, facts_of
from protocol.builtins import REGISTRY
from protocol.chain.evidence import decode_evidence
from protocol.errors import Code, Rejected
from protocol.types import Height
from tests.node.gateway.answer_schemas import watch_answers
from tests.node.small_chain import SmallChain

APP = "https://app.example"
"""A web page elsewhere that may call."""


class FakeDaemon:
    """Commits what is submitted as a block of its own, at once."""

    def __init__(self, chain: SmallChain) -> None:
        self.chain = chain
        self.is_up = True
        self.commits = True
        self.verdict = Verdict(0)
        self.service: Service | None = None
        self.submitted: list[bytes] = []
        self.ballots: Any = None
        self.directory = lambda request: DirectoryState(bytes(20))
        self.evidence = EvidencePool(
            Path("/nowhere/evidence.bin"), chain.executor.check_accusation, lambda data: 0, lambda: None
        )

    def _check(self) -> None:
        if not self.is_up:
            raise DaemonUnreachable("down", sent=False)

    async def submit(self, raw: bytes) -> Verdict:
        self._check()
        self.submitted.append(raw)
        if self.verdict.code == 0 and self.commits:
            from protocol.chain.transaction import decode_signed

            signed = decode_signed(raw, self.chain.genesis_hash)
            if self.chain.store.place_of(signed.id) is not None:
                return Verdict(Code.EXISTS)
            if signed.tx.valid_until < self.chain.executor.head.time_ms // 1_000:
                return Verdict(Code.EXPIRED)
            self.commit(signed)
        return self.verdict

    def commit(self, *transactions: Any) -> None:
        block = self.chain.commit(*transactions, evidence=self.evidence.take())
        if self.service is not None:
            self.service.on_committed(block.height)

    async def query(self, request: Request) -> Answer:
        self._check()
        head = self.chain.executor.head
        match request:
            case AskStatus():
                height = Height(head.height)
                status = (
                    "n1",
                    "0.1.0",
                    height,
                    head.time_ms,
                    height,
                    "leader",
                    "n1",
                    3,
                    2,
                    2,
                    0,
                    0,
                    0,
                    41,
                    True,
                )
                return Status(*status)
            case AskNetwork():
                key = self.chain.operators[0].node_key.public_key
                own = NodeState("n1", key, True, True, "leader", "0.1.0", head.height, head.height, 0)
                return Network((own,), ())
            case AskPeers():
                return Peers((PeerState("n2", bytes(33), "127.0.0.1:9402", True),))
            case Prove(key):
                with self.chain.store.view() as state:
                    value = state.get(key)
                return Proved(head.height, value, self.chain.executor.tree.prove(key, value))
            case KeepBallot(ballot):
                self.ballots.add(ballot, head.time_ms // 1_000)
                return Done()
            case AskDirectory():
                return self.directory(request)
            case Accuse(evidence):
                self.evidence.add(decode_evidence(evidence))
                return Done()
        raise Rejected(Code.UNKNOWN_METHOD, "not in this test")


class Caller:
    """Calls the gateway as a client would."""

    def __init__(self, web: Web, chain: SmallChain, daemon: FakeDaemon, service: Service) -> None:
        self.web = web
        self.app = web.app()
        self.chain = chain
        self.daemon = daemon
        self.service = service
        # While the gateway listens in another thread, its locks and queues belong to that thread's loop.
        self.loop: asyncio.AbstractEventLoop | None = None

    def request(self, method: str, path: str, **options: Any) -> httpx.Response:
        client = options.pop("client", "127.0.0.1")

        async def go() -> httpx.Response:
            transport = httpx.ASGITransport(self.app, client=(client, 1))
            async with httpx.AsyncClient(transport=transport, base_url="http://localhost") as http:
                return await http.request(method, path, **options)

        return asyncio.run_coroutine_threadsafe(go(), self.loop).result() if self.loop else asyncio.run(go())

    def post(self, body: Any, **options: Any) -> Any:
        headers = {"content-type": "application/json", **options.pop("headers", {})}
        response = self.request("POST", "/rpc", content=json.dumps(body), headers=headers, **options)
        return response.json() if response.content else None

    def call(self, method: str, **params: Any) -> Any:
        answer = self.post({"jsonrpc": "2.0", "method": method, "params": params, "id": 1})
        return answer["result"] if "result" in answer else answer["error"]


@pytest.fixture(autouse=True)
def answers_match_their_schemas(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[str]]:
    """Fail a test of this folder in which a gateway's result departs from the OpenRPC document."""
    mismatches = watch_answers(monkeypatch)
    yield mismatches
    assert not mismatches, "\n".join(sorted(set(mismatches)))


@pytest.fixture
def gateway(tmp_path: Path) -> Iterator[Caller]:
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000)
    chain.commit()
    chain.commit(chain.pay("ada", "bo", 2_500, "七月"), chain.pay("bo", "cy", 100))
    chain.commit(chain.nonsense("cy"))
    yield from open_gateway(chain)


@pytest.fixture
def spare_gateway(tmp_path: Path) -> Iterator[Caller]:
    """A gateway over a chain of three validators and a spare operator, at its first block."""
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000, spare=1)
    chain.commit(chain.pay("ada", "bo", 100))
    yield from open_gateway(chain)


@pytest.fixture
def real_gateway(tmp_path: Path) -> Iterator[Caller]:
    """A gateway as on a chain of real money: nobody is trusted for being on its machine."""
    chain = SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000)
    chain.commit(chain.pay("ada", "bo", 2_500))
    yield from open_gateway(chain, is_open=False, trusts_machine=False)


def open_gateway(chain: SmallChain, *, is_open: bool = True, trusts_machine: bool = True) -> Iterator[Caller]:
    daemon = FakeDaemon(chain)
    facts = facts_of(chain.genesis, REGISTRY)
    service = Service(
        chain.store, facts, daemon, BlockNotifier(), Site(), chain.lists, home=chain.home, listen_port=9400
    )
    daemon.service = service
    policy = AccessPolicy(LOCAL_NAMES, frozenset({APP}), "token", is_open, trusts_machine)
    bugs: list[BaseException] = []
    web = Web(service, build_methods(REGISTRY), policy, Exposition(), lambda name, bug: bugs.append(bug))
    yield Caller(web, chain, daemon, service)
    service.report_worker.close()
    chain.store.close()
    assert not bugs, bugs
