"""One caller cannot stop a gateway for the others. Each step is a turn here, so counts and order decide."""

import asyncio
import gc
import json
import resource
import tracemalloc
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import pytest
import websockets

from node.gateway import dispatch, events, fair_queue, http_protocol, request_resources, server, service
from node.gateway.access import find_address
from node.gateway.app import allow_open_files
from node.gateway.http_protocol import PIECE_FRAMES_MAX, PIPELINED_MAX
from tests.node.gateway.test_live import CY, live, next_event
from tests.node.gateway.test_read_permissions import proof_of

LIVEZ = b"GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n"
TOKEN = "Authorization: Bearer token"
FAR = "X-Forwarded-For: 192.0.2.7"


def call(method: str, **params: Any) -> dict[str, Any]:
    return {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}


WAIT = call("tx_get", id="0x" + "07" * 32, waitMs=30_000)


def post(body: Any, *headers: str, missing: int = 0) -> bytes:
    text = json.dumps(body)
    head = ("POST /rpc HTTP/1.1", "Host: localhost", "Content-Type: application/json", *headers)
    return "\r\n".join([*head, f"Content-Length: {len(text) + missing}", "", text]).encode()


class Client:
    async def say(self, port: int, said: bytes) -> "Client":
        self.reader, self.writer = await asyncio.open_connection("127.0.0.1", port)
        self.writer.write(said)
        return self

    async def hear(self) -> Any:
        self.head = await self.reader.readuntil(b"\r\n\r\n")
        size = int(self.head.partition(b"content-length: ")[2].split()[0])
        return json.loads(await self.reader.readexactly(size))

    async def refusal(self) -> str:
        slug: str = (await self.hear())["error"]["data"]["slug"]
        assert self.head.startswith(b"HTTP/1.1 429") and b"retry-after" in self.head
        return slug

    async def rest(self) -> bytes:
        """Read until the gateway ends the connection."""
        with suppress(ConnectionError):
            return await self.reader.read()
        return b""


async def say(port: int, said: bytes) -> Client:
    return await Client().say(port, said)


async def until(holds: Callable[[], object], rounds: int = 5_000) -> None:
    """Wait for rounds of the loop: far fewer than a wait of 30 s would take."""
    for _ in range(rounds):
        if holds():
            return
        await asyncio.sleep(0.001)
    raise AssertionError("it did not happen")


def count_waits(gateway: Any) -> int:
    return sum(map(len, gateway.service._receipts.values()))


def count_calls(gateway: Any, method: str) -> float:
    labels = {"method": method, "code": "0"}
    return gateway.web._numbers._registry.get_sample_value("coopd_rpc_requests_total", labels) or 0


def payment(gateway: Any, method: str, amount: int = 1) -> dict[str, Any]:
    return call(method, tx="0x" + gateway.chain.pay("ada", "bo", amount).raw.hex())


@pytest.fixture(autouse=True)
def short_turns(monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture) -> Any:
    monkeypatch.setattr(fair_queue, "TURN_SECONDS", 0)
    monkeypatch.setattr(server, "RETRY_MS", 0)
    yield
    assert not [record for record in caplog.get_records("call") if record.levelname == "ERROR"]


@pytest.mark.parametrize(
    "heavy",
    [
        [call("chain_getGenesis")] * 100,
        call("tx_list", address=CY, limit=200),
        call("member_getActivity", address=CY, limit=100),
        call("chain_getBlock", full=True),
        call("coop_getEvents", topic="txs", cursor="0.0", limit=200),
        call("coop_getEvents", topic="migration", cursor="0.0"),
    ],
)
def test_a_question_is_answered_in_the_middle_of_heavy_work(gateway: Any, heavy: Any) -> None:
    gateway.daemon.commit(*[gateway.chain.pay("ada", "cy", 1 + number) for number in range(60)])

    async def use(host: str, port: int) -> None:
        first = await say(port, post(heavy))
        assert "result" in await (await say(port, post(call("chain_getHeader")))).hear()
        assert gateway.web.requests.used == 1
        assert "'error'" not in str(await first.hear())

    live(gateway, use)


def test_a_batch_ends_with_its_caller(gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        client = await say(port, post([call("tx_list", address=CY)] * 100))
        await until(lambda: count_calls(gateway, "tx_list"))
        client.writer.close()
        await until(lambda: not gateway.web.requests.used)
        assert count_calls(gateway, "tx_list") < 50 and not gateway.web.memory.used

    live(gateway, use)


def test_waits_end_with_their_connection(gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        client = await say(port, post(WAIT))
        async with websockets.connect(f"ws://{host}/ws") as line:
            for _ in range(65):
                await line.send(json.dumps(WAIT))
            await until(lambda: count_waits(gateway) == 65)
        client.writer.close()
        await until(lambda: not count_waits(gateway))
        assert not gateway.web.requests.used and not gateway.web.sockets.used

    live(gateway, use)


def test_calls_beyond_the_budget_of_a_batch_are_not_run(
    gateway: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    def run() -> list[str]:
        answers = gateway.post([call("chain_getGenesis"), payment(gateway, "tx_submit")])
        return [one["error"]["data"]["slug"] if "error" in one else "done" for one in answers]

    size = len(gateway.request("POST", "/rpc", json=call("chain_getGenesis")).content)
    gateway.daemon.commits = False
    gateway.web._turns = fair_queue.Turns(lambda: count_calls(gateway, "chain_getGenesis"))  # a second each
    for less_bytes, less_ms, second in ((1, 0, "rpc.budget"), (0, 1, "rpc.budget"), (0, 0, "done")):
        monkeypatch.setattr(dispatch, "BATCH_ANSWER_BYTES_MAX", size - less_bytes)
        monkeypatch.setattr(dispatch, "BATCH_WORK_MS_MAX", 1_000 - less_ms)
        assert run() == ["done", second]
    assert len(gateway.daemon.submitted) == 1


def test_all_payments_of_a_batch_are_sent_before_any_is_waited_for(gateway: Any) -> None:
    gateway.daemon.commits = False
    signed = [gateway.chain.pay(payer, "cy", 1) for payer in ("ada", "bo")]

    async def use(host: str, port: int) -> None:
        calls = [call("tx_submitAndWait", tx="0x" + one.raw.hex(), timeoutMs=30_000) for one in signed]
        client = await say(port, post(calls))
        await until(lambda: all(gateway.service.recall(one.id) for one in signed))
        for one in reversed(signed):
            gateway.daemon.commit(one)
        assert [answer["result"]["height"] for answer in await client.hear()] == [5, 4]

    live(gateway, use)


def test_a_batch_puts_only_so_much_before_a_members_payment(
    gateway: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    flood, own = payment(gateway, "tx_submit"), payment(gateway, "tx_submit", 2)
    monkeypatch.setattr(service, "UNJUDGED_BYTES_MAX", 3 * (len(flood["params"]["tx"]) // 2 - 1))
    sent: list[str] = []

    async def never_judge(raw: bytes) -> None:
        sent.append("0x" + raw.hex())
        await asyncio.Future()

    async def use(host: str, port: int) -> None:
        clients = [await say(port, post([flood] * 100))]
        await until(lambda: len(sent) >= 4)
        clients.append(await say(port, post(own)))
        await until(lambda: own["params"]["tx"] in sent)
        assert len(sent) == 5
        for client in clients:
            client.writer.close()

    gateway.daemon.submit = never_judge
    live(gateway, use)


@pytest.mark.parametrize("who", ["payer", "elsewhere", "member"])
def test_who_holds_most_places_gives_way(gateway: Any, monkeypatch: pytest.MonkeyPatch, who: str) -> None:
    monkeypatch.setattr(server, "ANSWERS_RUNNING_MAX", 4)
    gateway.daemon.commits = False
    signed = gateway.chain.pay("ada", "bo", 1)
    slow = call("node_getInfo")
    oldest = {
        "payer": post(call("tx_submitAndWait", tx="0x" + signed.raw.hex(), timeoutMs=30_000)),
        "elsewhere": post(slow, TOKEN, FAR, missing=2),
        "member": post(slow, f"Authorization: Member {proof_of(gateway)}", missing=2),
    }[who]

    async def use(host: str, port: int) -> None:
        member = await say(port, oldest)
        flood = [await say(port, post(WAIT)) for _ in range(8)]
        assert [await client.refusal() for client in flood[:5]] == ["rpc.rate"] * 5
        assert gateway.web.requests.used == 4
        gateway.daemon.commit(signed)
        member.writer.write(b"\r\n")
        assert "result" in await member.hear()
        for client in flood:
            client.writer.close()

    live(gateway, use)


def test_a_payment_that_gives_way_is_not_called_refused(
    gateway: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(server, "ANSWERS_RUNNING_MAX", 1)
    gateway.daemon.commits = False

    async def use(host: str, port: int) -> None:
        payer = await say(port, post(payment(gateway, "tx_submitAndWait")))
        await until(lambda: count_waits(gateway))
        assert "result" in await (await say(port, post(call("node_getInfo")))).hear()
        assert await payer.refusal() == "node.timeout"

    live(gateway, use)


@pytest.mark.parametrize(
    ("told", "peer", "address"),
    [
        ("192.0.2.1, 192.0.2.7", "127.0.0.1", "192.0.2.7"),
        ("192.0.2.7", "192.0.2.9", "192.0.2.9"),
        ("2001:db8::1:2", "::1", "2001:db8::"),
        ("", "::ffff:192.0.2.9", "192.0.2.9"),
        ("token at 127.0.0.1", "127.0.0.1", "127.0.0.1"),
    ],
)
def test_only_a_proxy_of_this_machine_tells_the_address(told: str, peer: str, address: str) -> None:
    assert find_address({"x-forwarded-for": told}, peer) == address


def test_the_largest_body_gives_way_when_memory_is_short(
    gateway: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def use(host: str, port: int) -> None:
        step = request_resources.WORK_BYTES
        monkeypatch.setattr(request_resources, "HELD_BYTES_MAX", 5 * step)
        small, large = [await say(port, post("x" * size, missing=step)) for size in (1, 3 * step)]
        await until(lambda: gateway.web.memory.used > 4 * step)
        assert gateway.web.requests.used == 2
        small.writer.write(b" " * step)
        assert await large.refusal() == "rpc.rate"
        assert (await small.hear())["error"]["code"] == -32600

    live(gateway, use)


def test_answers_that_nobody_reads_do_not_pile_up(gateway: Any) -> None:
    gateway.service.genesis_hex = "0" * 6_000_000  # as of 50,000 accounts

    async def use(host: str, port: int) -> None:
        clients = []
        for _ in range(12):
            clients.append(await say(port, post([call("chain_getGenesis")] * 100)))
            await clients[-1].reader.readuntil(b"\r\n\r\n")
        assert tracemalloc.get_traced_memory()[1] < 2.5 * request_resources.HELD_BYTES_MAX
        for client in clients:
            client.writer.transport.abort()

    gc.disable()  # a gateway collects rarely
    tracemalloc.start()
    try:
        live(gateway, use)
    finally:
        tracemalloc.stop()
        gc.enable()


def test_an_idle_connection_gives_way_to_a_new_one(gateway: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(http_protocol, "CONNECTIONS_MAX", 3)

    async def use(host: str, port: int) -> None:
        busy = await say(port, post(call("node_getInfo"), missing=1))
        await until(lambda: gateway.web.requests.used)
        idle = []
        for _ in range(3):
            idle.append(await say(port, LIVEZ))
            assert await idle[-1].hear() == {"live": True}
        for client, said in ((idle[0], LIVEZ), (idle[1], LIVEZ), (busy, b" ")):
            client.writer.write(said)
        assert await idle[0].rest() == b"" and await idle[1].hear() and "result" in await busy.hear()

    live(gateway, use)


def test_there_are_files_for_all_connections() -> None:
    before = resource.getrlimit(resource.RLIMIT_NOFILE)
    try:
        resource.setrlimit(resource.RLIMIT_NOFILE, (1_024, before[1]))
        allow_open_files()
        assert resource.getrlimit(resource.RLIMIT_NOFILE)[0] >= min(before[1], http_protocol.CONNECTIONS_MAX)
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, before)


def test_so_many_requests_may_stand_in_a_row(gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        client = await say(port, LIVEZ * PIPELINED_MAX)
        assert all([await client.hear() for _ in range(PIPELINED_MAX)])
        client.writer.write(LIVEZ * (PIPELINED_MAX + 1))
        assert (await client.rest()).startswith(b"HTTP/1.1 400")

    live(gateway, use)


def test_streams_and_sockets_are_shared_by_caller(gateway: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(server, "STREAMS_MAX", 2)
    monkeypatch.setattr(server, "WEBSOCKETS_MAX", 2)
    upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    upgrade += f"Sec-WebSocket-Key: {'A' * 22}==\r\n"

    async def use(host: str, port: int) -> None:
        for path, more, taken in (("/events?topic=blocks", "", b"200"), ("/ws", upgrade, b"101")):
            clients, statuses = [], []
            for where in ("A: b", "A: b", "A: b", FAR, FAR):
                head = f"GET {path} HTTP/1.1\r\nHost: localhost\r\n{more}{where}\r\n\r\n"
                clients.append(await say(port, head.encode()))
                statuses.append((await clients[-1].reader.readline()).split()[1])
            assert statuses == [taken, taken, b"503", taken, b"503"]
            await clients[0].rest()
            for client in clients:
                client.writer.close()
        await until(lambda: not gateway.web.streams.used and not gateway.web.sockets.used)

    live(gateway, use)


def test_a_socket_ends_by_too_many_frames_or_buffered_bytes(
    gateway: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(http_protocol, "BUFFERED_BYTES_MAX", 5_000)
    text = json.dumps(call("chain_getHeader")).encode()

    def frames(count: int, size: int) -> bytes:
        """Return unasked pongs, and a call in a frame of a size."""
        head = b"\x81\xfe" + (size - 8).to_bytes(2) + bytes(4)
        return b"\x8a\x80\0\0\0\0" * (count - 1) + head + text.ljust(size - 8)

    async def use(host: str, port: int) -> None:
        for taken, above in (
            (frames(PIECE_FRAMES_MAX, 200), frames(PIECE_FRAMES_MAX + 1, 200)),
            (frames(1, 5_000), frames(1, 9_000)[:5_001]),
        ):
            async with websockets.connect(f"ws://{host}/ws") as line:
                assert not line.protocol.extensions, "nothing is packed"
                line.transport.write(taken)
                assert "result" in await line.recv()
                line.transport.write(above)
                with pytest.raises(websockets.ConnectionClosedError, match="no close frame"):
                    await line.recv()

    live(gateway, use)


def test_the_past_is_read_in_turns_and_no_longer_than_it_is_wanted(gateway: Any) -> None:
    gateway.daemon.commit(*[gateway.chain.pay("ada", "cy", 1 + number) for number in range(60)])

    def count_events() -> float:
        return float(gateway.web._numbers._registry.get_sample_value("coopd_ws_events_total"))

    async def use(host: str, port: int) -> None:
        async with websockets.connect(f"ws://{host}/ws", max_queue=None) as line:
            await line.send(json.dumps([call("coop_subscribe", topic="txs", **{"from": "1.0"})] * 32))
            assert len(json.loads(await line.recv())) == 32, "the ids come before the first event"
            await next_event(line)
            assert "result" in await (await say(port, post(call("chain_getHeader")))).hear()
        await until(lambda: not gateway.web.sockets.used)
        assert count_events() < 2 * 60

    live(gateway, use)


@pytest.mark.parametrize("topic", ["txs", f"account:{CY}"])
def test_events_are_the_same_in_whatever_parts_they_are_read(
    gateway: Any, monkeypatch: pytest.MonkeyPatch, topic: str
) -> None:
    for size in (5, 0, 4, 1, 2):
        gateway.daemon.commit(*[gateway.chain.pay("ada", "cy", 10 * size + n) for n in range(size)])
    whole = gateway.call("coop_getEvents", topic=topic, cursor="0.0")["items"]
    assert len(whole) >= 14
    monkeypatch.setattr(events, "RECEIPTS_PAGE", 2)
    monkeypatch.setattr(events, "ACCOUNT_PAGE", 2)
    for at, cursor in enumerate(["0.0", *[item["cursor"] for item in whole]]):
        assert gateway.call("coop_getEvents", topic=topic, cursor=cursor)["items"] == whole[at:]
