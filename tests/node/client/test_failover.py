"""A member's program knows several gateways: it asks the next one, and never pays twice."""

import json
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import msgspec
import pytest

from node.cli.member.connection import connect, show_nodes
from node.cli.member.member_session import session
from node.cli.terminal import Terminal
from node.client import failover as gateways
from node.client.failover import Gateways
from node.client.profile import Connection, Profile
from node.client.rpc import RpcClient
from node.common.failure import Exit, Failure
from protocol.chain.genesis import decode_genesis
from tests.fuzz.corpus import build

GENESIS = build().genesis[0]
CHAIN = "0x" + decode_genesis(GENESIS).compute_hash().hex()


class Gateway(ThreadingHTTPServer):
    """Answers like a gateway; what it was asked to submit is kept."""

    daemon_threads = True

    def __init__(self, *, is_ready: bool = True, chain: str = CHAIN, takes: Any = "receipt") -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.is_ready, self.chain, self.takes = is_ready, chain, takes
        self.asked: list[str] = []
        self.submitted: list[str] = []
        self.url = f"http://127.0.0.1:{self.server_port}"

    def answer(self, method: str, params: dict[str, Any]) -> Any:
        self.asked.append(method)
        if method == "chain_getGenesis":
            return {"result": {"raw": "0x" + GENESIS.hex()}}
        if method == "node_getInfo":
            return {"result": {"genesisHash": self.chain}}
        if method == "node_getStatus":
            return {"result": {"operator": "n", "version": "1", "height": 7, "ready": self.is_ready}}
        if method == "tx_submitAndWait":
            self.submitted.append(params["tx"])
            return None if self.takes is None else self.takes
        return {"result": self.url}


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Gateway

    def do_POST(self) -> None:
        asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        answer = self.server.answer(asked["method"], asked["params"])
        if answer is None:  # it has taken the call, and dies before it answers
            self.close_connection = True
            return
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def serving(*gateways: Gateway) -> Iterator[None]:
    for gateway in gateways:
        threading.Thread(target=gateway.serve_forever, args=(0.05,), daemon=True).start()
    try:
        yield
    finally:
        for gateway in gateways:
            gateway.shutdown()
            gateway.server_close()


def client_of(*gateways: Gateway) -> RpcClient:
    return Gateways([gateway.url for gateway in gateways], RpcClient, CHAIN).client()


def stopped() -> Gateway:
    gateway = Gateway()
    gateway.server_close()
    return gateway


RECEIPT = {"result": {"height": 8}}


@pytest.mark.parametrize(
    "bad",
    [stopped, lambda: Gateway(is_ready=False), lambda: Gateway(chain="0x00")],
    ids=["down", "late", "other"],
)
def test_a_gateway_that_is_of_no_use_is_passed_over(bad: Callable[[], Gateway]) -> None:
    first, second, third = bad(), Gateway(), Gateway()
    live = [one for one in (first, second, third) if one.socket.fileno() >= 0]
    with serving(*live):
        assert client_of(first, second, third).call("any") == second.url
        assert third.asked == [] and "any" not in first.asked


def test_one_that_says_nothing_is_not_waited_for_long(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(gateways, "LOOK_SECONDS", 0.2)
    silent, second = Gateway(), Gateway()
    with serving(second):
        assert client_of(silent, second).call("any") == second.url
    silent.server_close()


def test_one_that_is_late_is_better_than_none() -> None:
    late = Gateway(is_ready=False)
    with serving(late):
        assert client_of(stopped(), late).call("any") == late.url


def test_the_only_gateway_is_not_asked_how_it_is() -> None:
    only = Gateway(is_ready=False, chain="0x00")
    with serving(only):
        assert client_of(only).call("any") == only.url
        assert only.asked == ["any"]


def test_the_same_payment_goes_to_the_next_one() -> None:
    dying, second = Gateway(takes=None), Gateway(takes=RECEIPT)
    with serving(dying, second):
        client = client_of(dying, second)
        assert client.call("tx_submitAndWait", tx="0x01", timeoutMs=1) == RECEIPT["result"]
        assert dying.submitted == second.submitted == ["0x01"]
        assert client.call("any") == second.url, "what follows is asked there, too"
        assert dying.asked.count("any") == 0


def test_a_refusal_after_a_lost_answer_does_not_say_that_nothing_was_paid() -> None:
    refusal = {"error": {"code": 1130, "message": "no", "data": {"slug": "auth.bad_address"}}}
    dying, second = Gateway(takes=None), Gateway(takes=refusal)
    with serving(dying, second):
        with pytest.raises(Failure) as refused:
            client_of(dying, second).call("tx_submitAndWait", tx="0x01")
        assert refused.value.is_applied_unknown and refused.value.exit_code is Exit.UNKNOWN
        with pytest.raises(Failure) as refused:
            client_of(second, dying).call("tx_submitAndWait", tx="0x02")
        assert not refused.value.is_applied_unknown and "0x02" not in dying.submitted


def test_when_all_fail_the_failure_is_said() -> None:
    with pytest.raises(Failure) as refused:
        client_of(stopped(), stopped())
    assert refused.value.exit_code is Exit.UNREACHABLE
    known = Gateways([stopped().url, stopped().url], RpcClient, CHAIN)
    for _ in range(2):
        with pytest.raises(Failure) as refused:
            known.client()
        assert refused.value.exit_code is Exit.UNREACHABLE, "asked again it says the same"
    one, two = Gateway(takes=None), Gateway(takes=None)
    with serving(one, two), pytest.raises(Failure) as refused:
        client_of(one, two).call("tx_submitAndWait", tx="0x01")
    assert refused.value.is_applied_unknown and one.submitted == two.submitted


def test_connect_remembers_all_and_nodes_shows_them(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(session, "home", Profile(tmp_path))
    monkeypatch.setattr(session, "terminal", Terminal())
    down, late, good, foreign = stopped(), Gateway(is_ready=False), Gateway(), Gateway(chain="0x00")
    with serving(late, good, foreign):
        with pytest.raises(Failure) as refused:
            connect(late.url, good.url, foreign.url)
        assert refused.value.label == "member.other_chain" and foreign.url in refused.value.why
        with pytest.raises(Failure) as refused:
            connect(late.url, "ftp://wrong")
        assert refused.value.label == "cli.bad_url" and not (tmp_path / "connection.json").exists()
        connect(down.url, late.url, good.url, late.url)
        assert Profile(tmp_path).connection() == Connection(down.url, None, (late.url, good.url))
        good.asked.clear()
        assert session.client().call("any") == good.url
        capsys.readouterr()
        show_nodes()
        lines = capsys.readouterr().out.splitlines()
        assert [line[:2] for line in lines] == ["  ", "  ", "->"]
        assert lines[0].endswith("does not answer") and lines[1].endswith("not ready")
        late.chain = good.chain = "0x00"
        with pytest.raises(SystemExit) as ended:
            show_nodes()
        assert ended.value.code == Exit.UNREACHABLE
        assert capsys.readouterr().out.count("serves another chain") == 2


def test_a_connection_of_the_first_release_is_read() -> None:
    old = b'{"url":"http://127.0.0.1:9500","token":null}'
    assert msgspec.json.decode(old, type=Connection) == Connection("http://127.0.0.1:9500")


def test_a_client_returns_to_the_first_gateway_after_all_have_failed() -> None:
    first, second = Gateway(takes=None), Gateway(takes=None)
    with serving(first, second):
        client = client_of(first, second)
        with pytest.raises(Failure):
            client.call("tx_submitAndWait", tx="0x01")
        first.takes = RECEIPT
        assert client.call("tx_submitAndWait", tx="0x01") == RECEIPT["result"]
        first.takes, second.takes = None, RECEIPT
        assert client.call("tx_submitAndWait", tx="0x01") == RECEIPT["result"]
