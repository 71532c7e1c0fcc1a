"""What a web page needs: other origins, a proof by cookie or message since it gives no headers, streams."""

import asyncio
import json
import logging
from contextlib import asynccontextmanager
from typing import Any

import pytest
import websockets

from node.devtools.localnet.demo_genesis import demo_address
from node.gateway import server
from node.gateway.dispatch import ANONYMOUS_LIMITS
from node.gateway.server import COOKIE
from protocol.addresses import HRP_TEST, format_address
from tests.node.gateway.conftest import APP
from tests.node.gateway.test_live import ask, live
from tests.node.gateway.test_read_permissions import proof_of

ADA, BO = (format_address(demo_address(name), HRP_TEST) for name in ("ada", "bo"))
PREFLIGHT = {
    "access-control-request-method": "POST",
    "access-control-request-headers": "content-type,authorization",
}


def test_a_page_of_a_listed_origin_may_call_and_no_other(gateway: Any) -> None:
    asked = gateway.request("OPTIONS", "/rpc", headers={"origin": APP, **PREFLIGHT})
    assert asked.status_code == 200 and asked.headers["access-control-allow-origin"] == APP
    assert "Authorization" in asked.headers["access-control-allow-headers"]
    for method, path in (("POST", "/rpc"), ("GET", "/version"), ("GET", "/events?topic=weather")):
        assert (
            gateway.request(method, path, headers={"origin": APP}).headers["access-control-allow-origin"]
            == APP
        )
    other = {"origin": "https://evil.example"}
    for method in ("OPTIONS", "POST"):
        refused = gateway.request(method, "/rpc", headers={**other, **PREFLIGHT})
        assert refused.status_code >= 400 and "access-control-allow-origin" not in refused.headers


@asynccontextmanager
async def stream(port: int, path: str, **headers: str) -> Any:
    """Open a stream of events and yield a function that reads until some text came."""
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    lines = "".join(f"{name.replace('_', '-')}: {value}\r\n" for name, value in headers.items())
    writer.write(f"GET {path} HTTP/1.1\r\nHost: localhost\r\n{lines}\r\n".encode())
    seen = b""

    async def read_until(text: str) -> str:
        nonlocal seen
        while text.encode() not in seen:
            more = await reader.read(65_536)
            assert more, f"the stream ended after {seen!r}"
            seen += more
        return seen.decode()

    try:
        yield read_until
    finally:
        writer.close()


def test_who_is_cut_off_before_the_first_event_misses_nothing(gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        async with stream(port, "/events?topic=blocks") as read_until:
            text = await read_until("id: 3.4294967295\n\n")
            assert "data:" not in text and "X-Accel-Buffering: no" in text.replace("x-accel-b", "X-Accel-B")
        gateway.daemon.commit(gateway.chain.pay("ada", "bo", 1))
        async with stream(port, "/events?topic=blocks", Last_Event_ID="3.4294967295") as read_until:
            assert "id: 4.0\ndata: " in await read_until('"height":4')

    live(gateway, use)


def test_a_stream_that_tells_nothing_says_that_it_is_there(
    gateway: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(server, "QUIET_SECONDS", 0.2)

    async def use(host: str, port: int) -> None:
        async with stream(port, "/events?topic=blocks") as read_until:
            await read_until(": nothing new\nid: 3.4294967295\n\n")

        # Blocks come all the time, and none is of this topic.
        async def commit() -> None:
            while True:
                gateway.daemon.commit()
                await asyncio.sleep(0.05)

        busy = asyncio.create_task(commit())
        async with stream(port, "/events?topic=evidence") as read_until:
            text = await read_until(": nothing new\n")
        busy.cancel()
        assert "data:" not in text

    live(gateway, use)


def test_an_event_source_signs_in_by_its_cookie(gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        cookie = f"other=1; {COOKIE}={proof_of(gateway)}"
        elsewhere = {"X_Forwarded_For": "192.0.2.7"}
        async with stream(
            port, f"/events?topic=account:{ADA}&from=1.0", Cookie=cookie, **elsewhere
        ) as read_until:
            assert "id: 2." in await read_until("data:")
        for path, cookies in ((f"account:{BO}", {"Cookie": cookie}), (f"account:{ADA}", {})):
            async with stream(port, f"/events?topic={path}", **cookies, **elsewhere) as read_until:
                assert "400 Bad Request" in await read_until("rpc.not_yours")

    live(gateway, use)
    headers = {"cookie": f"{COOKIE}={proof_of(gateway)}", "content-type": "application/json"}
    body = {"jsonrpc": "2.0", "method": "assets_balance", "params": {"address": ADA, "asset": 1}, "id": 1}
    answer = gateway.post(body, headers=headers, client="192.0.2.7")
    assert answer["error"]["data"]["slug"] == "rpc.not_yours", "a cookie counts for streams alone"


def test_a_member_signs_in_by_the_first_message_of_a_socket(real_gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        async with websockets.connect(f"ws://{host}/ws") as socket:
            topic = f"account:{ADA}"
            assert (await ask(socket, "coop_subscribe", topic=topic))["data"]["slug"] == "rpc.not_yours"
            wrong = await ask(socket, "coop_signIn", proof=proof_of(real_gateway, host="coop.example"))
            assert wrong["data"]["slug"] == "signin.other_host"
            # A page sends both at once.
            for method, params in (
                ("coop_signIn", {"proof": proof_of(real_gateway, host="127.0.0.1")}),
                ("coop_subscribe", {"topic": topic, "from": "0.0"}),
            ):
                await socket.send(
                    json.dumps({"jsonrpc": "2.0", "method": method, "params": params, "id": method})
                )
            answers = [json.loads(await socket.recv()) for _ in range(3)]
            assert [answer.get("id") for answer in answers] == ["coop_signIn", "coop_subscribe", None]
            assert answers[2]["params"]["cursor"] == "1.0"
            # Who signs in as somebody else is told where the first one's events ended.
            assert await ask(socket, "coop_signIn", proof=proof_of(real_gateway, "bo", host="127.0.0.1"))
            real_gateway.daemon.commit()
            ended = json.loads(await socket.recv())
            assert ended["method"] == "coop_ended" and ended["params"] == {"sub": "s1", "cursor": "1.0"}

    live(real_gateway, use)


def test_a_refused_socket_says_why(real_gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        for headers, status in (
            ({"Authorization": "Bearer wrong"}, 401),
            ({"Authorization": "Member x"}, 401),
            ({"Origin": "https://evil.example"}, 403),
        ):
            with pytest.raises(websockets.InvalidStatus) as refused:
                await websockets.connect(f"ws://{host}/ws", additional_headers=headers)
            response = refused.value.response
            assert response.status_code == status and b'"fix"' in response.body
            assert ("WWW-Authenticate" in response.headers) == (status == 401)

    live(real_gateway, use)


def test_a_text_that_is_too_long_for_a_stranger_is_answered_as_over_http(real_gateway: Any) -> None:
    async def use(host: str, port: int) -> None:
        text = json.dumps({"jsonrpc": "2.0", "method": "node_getInfo", "id": 1})
        async with websockets.connect(f"ws://{host}/ws") as socket:
            for more in (0, 1):
                await socket.send(text.ljust(ANONYMOUS_LIMITS.body_bytes_max + more))
                answer = json.loads(await socket.recv())
                assert ("result" in answer) == (not more)
            assert "height" in await ask(socket, "node_getStatus"), "the socket goes on"

    live(real_gateway, use)


def test_a_gateway_that_ends_under_open_streams_logs_no_error(
    gateway: Any, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO)
    kept: list[Any] = []

    async def use(host: str, port: int) -> None:
        socket = await websockets.connect(f"ws://{host}/ws")
        await ask(socket, "coop_subscribe", topic="blocks")
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        writer.write(b"GET /events?topic=blocks HTTP/1.1\r\nHost: localhost\r\n\r\n")
        await reader.readuntil(b"id: ")
        kept.extend((socket, writer))  # they stay open until the gateway ends

    live(gateway, use)
    assert any("Finished server process" in record.getMessage() for record in caplog.records)
    assert [record.getMessage() for record in caplog.records if record.levelno >= logging.WARNING] == []
