"""Members elsewhere come through nginx or Caddy, as `coopd proxy` sets them up, or a careless proxy."""

import asyncio
import json
import os
import signal
import socket
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import httpx
import pytest
import websockets

from node.cli.operator.check_public import check_public
from node.cli.operator.finding import Level
from node.client.transactions import sign_transaction
from node.devtools.localnet.demo_genesis import CURRENCY_NUMBER, demo_address, demo_key
from node.gateway import subscriptions
from node.gateway.page_files import load_page, load_staff_page
from protocol.addresses import HRP_MAIN, format_address
from tests.cluster.proxied import HERE, METRICS_PORT, NAME, PORTS, TOKEN, Proxied, enter, open_proxied
from tests.cluster.real_cluster import wait_until
from tests.netns.namespaces import missing
from tests.node.transfers import build_transfer

pytestmark = [pytest.mark.cluster, pytest.mark.skipif(missing() is not None, reason=missing() or "")]

QUIET_SECONDS, CUT_SECONDS = 1, 6
"""The gateway speaks that often on a quiet stream here, and nginx cuts one that is silent for longer."""
ADA, BO = (format_address(demo_address(name), HRP_MAIN) for name in ("ada", "bo"))
OWN = ["nginx", "caddy"]
"""Proxies that `coopd proxy` sets up."""


@pytest.fixture(scope="module")
def proxied(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Proxied]:
    with open_proxied(tmp_path_factory.mktemp("proxied"), QUIET_SECONDS, CUT_SECONDS) as running:
        yield running


@pytest.mark.parametrize("door", PORTS)
def test_a_stranger_reads_public_things_alone(proxied: Proxied, door: str) -> None:
    assert proxied.call(door, "node_getInfo")["isDev"] is False
    assert proxied.request(door, "GET", "/").content == load_page().files["/"]
    for path, content in load_staff_page().files.items():
        assert proxied.request(door, "GET", path).content == content
    assert proxied.call(door, "ledger_totals", asset=1)["value"]
    for method, params in (
        ("assets_balance", {"address": ADA, "asset": 1}),
        ("members_members", {"after": 0}),
        ("chain_getBlock", {"block": 1, "full": True}),
        ("coop_getEvents", {"topic": "txs", "cursor": "0.0"}),
    ):
        assert proxied.call(door, method, **params) == "rpc.not_yours", method
    assert proxied.request(door, "GET", "/events?topic=txs").status_code == 400
    refused = proxied.request(door, "GET", "/metrics")
    assert refused.status_code in (401, 404) and b"coopd_height" not in refused.content


def test_prometheus_on_the_machine_needs_no_token_and_nobody_else_gets_there(proxied: Proxied) -> None:
    url = f"http://127.0.0.1:{METRICS_PORT}/metrics"
    assert "coopd_height " in enter(proxied.net.path(HERE), lambda: httpx.get(url)).text
    with pytest.raises(httpx.ConnectError):
        proxied.visit(lambda: httpx.get(url.replace("127.0.0.1", proxied.net.host(HERE))))


@pytest.mark.parametrize("door", OWN)
def test_a_member_reads_his_own_rows(proxied: Proxied, door: str) -> None:
    ada = proxied.proof("ada")
    assert proxied.call(door, "assets_balance", ada, address=ADA, asset=1)["value"]["posted"]
    assert proxied.call(door, "assets_balance", ada, address=BO, asset=1) == "rpc.not_yours"


@pytest.mark.parametrize("door", OWN)
def test_a_body_is_as_large_as_the_gateway_takes(proxied: Proxied, door: str) -> None:
    headers = {"authorization": f"Bearer {TOKEN}", "content-type": "application/json"}
    text = json.dumps({"jsonrpc": "2.0", "method": "node_getInfo", "id": 1})
    for more in (0, 1):
        body = text.ljust(5 * 1024 * 1024 + more)
        answer = proxied.request(door, "POST", "/rpc", content=body, headers=headers)
        assert (answer.status_code == 200 and "result" in answer.json()) == (not more)


def pay(proxied: Proxied, door: str) -> None:
    """Pay bo as ada, from elsewhere."""
    genesis = proxied.genesis
    tx = build_transfer(genesis, demo_address("ada"), demo_address("bo"), CURRENCY_NUMBER, 5)
    raw = sign_transaction(genesis, tx, demo_key("ada")).raw
    assert proxied.call(door, "tx_submitAndWait", tx="0x" + raw.hex(), timeoutMs=30_000)["ok"]


@pytest.mark.parametrize("door", OWN)
def test_streams_outlive_the_silence_that_a_proxy_bears(proxied: Proxied, door: str) -> None:
    follow_a_quiet_account(proxied, door, signs_of_life=2 * CUT_SECONDS // QUIET_SECONDS)


@pytest.mark.nightly
@pytest.mark.parametrize("door", OWN)
def test_streams_last_an_hour_with_the_settings_as_shipped(tmp_path: Path, door: str) -> None:
    with open_proxied(tmp_path, subscriptions.QUIET_SECONDS, cut_seconds=120) as proxied:
        follow_a_quiet_account(proxied, door, signs_of_life=3_600 // subscriptions.QUIET_SECONDS + 1)


def follow_a_quiet_account(proxied: Proxied, door: str, signs_of_life: int) -> None:
    """A page follows a member's account by socket and event source; long nothing happens, then he pays."""
    topic, host, port = f"account:{ADA}", proxied.net.host(HERE), PORTS[door]
    cookie = {"host": NAME, "cookie": f"coop_member={proxied.proof('ada')}"}

    async def follow_source() -> str:
        """Return the id of the first event, after so many signs of life that a silent stream would be cut."""
        signs, last = 0, ""
        async with httpx.AsyncClient(verify=proxied.trust, timeout=60) as client:
            url, named = f"{proxied.url(door)}/events?topic={topic}", {"sni_hostname": NAME}
            async with client.stream("GET", url, headers=cookie, extensions=named) as answer:
                async for line in answer.aiter_lines():
                    signs += line.startswith(":")
                    last = line.removeprefix("id: ") if line.startswith("id: ") else last
                    if line.startswith(":") and signs == signs_of_life:
                        await asyncio.to_thread(pay, proxied, door)
                    if line.startswith("data: "):
                        return last
        raise AssertionError(f"cut after {signs} signs of life")

    async def follow_socket(socket: Any) -> str:
        for method, params in (
            ("coop_signIn", {"proof": proxied.proof("ada")}),
            ("coop_subscribe", {"topic": topic}),
        ):
            await socket.send(json.dumps({"jsonrpc": "2.0", "method": method, "params": params, "id": 1}))
            assert "result" in json.loads(await socket.recv())
        return str(json.loads(await socket.recv())["params"]["cursor"])

    async def page() -> None:
        # A browser sends no pings of its own.
        async with websockets.connect(
            f"wss://{NAME}:{port}/ws", host=host, port=port, ssl=proxied.trust, ping_interval=None
        ) as socket:
            ids = await asyncio.gather(follow_source(), follow_socket(socket))
            assert ids[0] == ids[1]
        # What happens while nobody is there is told to who comes back with the last id.
        pay(proxied, door)
        async with httpx.AsyncClient(verify=proxied.trust, timeout=60) as client:
            url, named = f"{proxied.url(door)}/events?topic={topic}", {"sni_hostname": NAME}
            back = {**cookie, "last-event-id": ids[0]}
            async with client.stream("GET", url, headers=back, extensions=named) as answer:
                async for line in answer.aiter_lines():
                    if line.startswith("data: "):
                        break
            assert line.startswith("data: ")

    proxied.visit(lambda: asyncio.run(page()))


def test_the_check_of_a_public_address_sees_what_a_stranger_sees(
    proxied: Proxied, monkeypatch: pytest.MonkeyPatch
) -> None:
    find, here = socket.getaddrinfo, proxied.net.host(HERE)
    monkeypatch.setattr(socket, "getaddrinfo", lambda host, *more, **named: find(here, *more, **named))
    monkeypatch.setenv("SSL_CERT_FILE", str(proxied.home.parents[1] / "certificate.pem"))

    def look(url: str) -> dict[str, Level]:
        return {found.about: found.level for found in proxied.visit(lambda: check_public(url, proxied.home))}

    fine, warning, refused = Level.FINE, Level.WARNING, Level.REFUSED
    good = {"tls": warning, "books": fine, "metrics": fine, "events": fine}  # Two days are left of it.
    assert look(f"https://{NAME}") == look(f"https://{NAME}:{PORTS['caddy']}") == good
    careless = look(f"http://{NAME}:{PORTS['plain']}")
    assert careless == {"tls": refused, "books": fine, "metrics": fine, "events": refused}
    monkeypatch.delenv("SSL_CERT_FILE")
    assert look(f"https://{NAME}") == {"tls": refused}
    assert look(f"https://{NAME}:9") == {"address": refused}


def test_callers_wait_while_the_gateway_starts_anew(proxied: Proxied) -> None:
    """Stands last, since the next gateway speaks every 15 s again."""

    (proxied.home / "gateway.token").write_text("another-token")
    os.kill(proxied.pid, signal.SIGHUP)
    wait_until(lambda: proxied.request("nginx", "GET", "/livez").status_code == 502, "the gateway to end")
    assert proxied.request("caddy", "GET", "/livez").status_code == 200
    headers = {"content-type": "application/json", "authorization": "Bearer another-token"}
    assert proxied.request("caddy", "POST", "/rpc", content=b"[]", headers=headers).status_code == 200
    headers["authorization"] = f"Bearer {TOKEN}"
    assert proxied.request("caddy", "POST", "/rpc", content=b"[]", headers=headers).status_code == 401
