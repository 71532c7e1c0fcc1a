"""A gateway behind a proxy that is not on its loopback, and behind one that serves the passkeys' domain."""

import http.client
import io
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest

from node.cli.operator import check_public
from node.cli.operator.finding import Level
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import load
from node.common.errors import OperationError
from node.gateway import app, server
from node.gateway.pages import RELATED_ORIGINS
from tests.node.gateway import conftest
from tests.node.gateway.conftest import Caller, open_gateway
from tests.node.small_chain import SmallChain

SOUTH = "https://south.example"


@pytest.fixture
def north(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Caller]:
    """A gateway that is made from its settings."""
    (tmp_path / "coopd.toml").write_text(
        'gateway_open = true\ngateway_names = ["north.pay.example"]\ngateway_proxies = ["192.0.2.0/30"]\n'
        f'page_domain = "pay.example"\npage_origins = ["{SOUTH}"]\n'
    )
    config = load(tmp_path, environ={})
    monkeypatch.setattr(conftest, "AccessPolicy", lambda *_: app.load_access_policy(config))
    monkeypatch.setattr(conftest, "Site", lambda: app._read_site(config))
    monkeypatch.setattr(session, "home", tmp_path)
    monkeypatch.setattr(session, "terminal", Terminal())
    yield from open_gateway(SmallChain(tmp_path / "store", 1_790_000_000_000))


@pytest.mark.parametrize(
    ("peer", "caller"),
    [("192.0.2.1", "198.51.100.7"), ("::ffff:192.0.2.1", "198.51.100.7"), ("192.0.2.4", "192.0.2.4")],
)
def test_only_a_listed_proxy_says_who_calls_and_it_gains_no_access(
    north: Caller, monkeypatch: pytest.MonkeyPatch, peer: str, caller: str
) -> None:
    names, begin = [], server.ActiveRequest
    monkeypatch.setattr(server, "ActiveRequest", lambda name, *more: names.append(name) or begin(name, *more))
    body = {"jsonrpc": "2.0", "id": 1, "method": "members_members", "params": {"after": 0}}
    headers = {"x-forwarded-for": "203.0.113.9, 198.51.100.7"}
    answer = north.request("POST", "/rpc", json=body, client=peer, headers=headers)
    assert names == [caller] and "rpc.not_yours" in answer.text


@pytest.mark.parametrize("wrong", ["proxy.example", "192.0.2.1/24", ""])
def test_a_proxy_is_named_by_its_address(tmp_path: Path, wrong: str) -> None:
    with pytest.raises(OperationError) as refused:
        load(tmp_path, {"gateway_proxies": [wrong]}, {})
    assert "IP addresses or networks" in refused.value.why


def test_the_domain_of_the_passkeys_gets_the_related_origins_and_nothing_else(north: Caller) -> None:
    assert north.request("GET", RELATED_ORIGINS, headers={"host": "pay.example"}).json() == {
        "origins": [SOUTH]
    }
    for host, path in (("pay.example", "/"), ("other.example", RELATED_ORIGINS)):
        assert north.request("GET", path, headers={"host": host}).status_code == 403


@pytest.mark.parametrize(
    ("url", "is_served", "found"),
    [
        (SOUTH, True, [Level.FINE]),
        (SOUTH, False, [Level.REFUSED]),
        ("https://west.example", True, [Level.REFUSED]),
        ("https://north.pay.example", False, []),
    ],
)
def test_an_address_outside_the_domain_is_checked_as_a_browser_would(
    north: Caller, monkeypatch: pytest.MonkeyPatch, url: str, is_served: bool, found: list[Level]
) -> None:
    class Connection(http.client.HTTPConnection):
        """Carries a request to the gateway in this process."""

        def request(self, method: str, path: str) -> None:
            if not is_served:
                raise ConnectionRefusedError
            self.answer = north.request(method, path, headers={"host": self.host})

        def getresponse(self) -> SimpleNamespace:
            headers = http.client.HTTPMessage()
            headers["Content-Type"] = self.answer.headers["content-type"]
            read = io.BytesIO(self.answer.content).read
            return SimpleNamespace(status=self.answer.status_code, headers=headers, read=read)

    monkeypatch.setattr(check_public.Address, "open", lambda address: Connection(address.host))
    monkeypatch.setattr(check_public, "_call", lambda _, method: north.call(method))
    for other in ("encryption", "books", "metrics", "events"):
        monkeypatch.setattr(check_public, f"_check_{other}", lambda *_: ())
    assert [one.level for one in check_public.check_public(url, None)] == found
