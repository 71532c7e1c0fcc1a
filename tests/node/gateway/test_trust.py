"""On a chain of real money a caller is trusted for the token, and not for being on the gateway's machine."""

from typing import Any

import httpx
import pytest

from node.devtools.localnet.demo_genesis import demo_address
from node.gateway.access import Denied
from node.gateway.server import CHALLENGE
from protocol.addresses import HRP_TEST, format_address
from tests.node.gateway.test_read_permissions import proof_of

BO = format_address(demo_address("bo"), HRP_TEST)
TOKEN = {"authorization": "Bearer token"}


def ask_balance(gateway: Any, **headers: str) -> Any:
    params = {"address": BO, "asset": 1}
    body = {"jsonrpc": "2.0", "method": "assets_balance", "params": params, "id": 1}
    return gateway.post(body, headers=headers)


def test_a_program_of_this_machine_reads_what_is_public_and_is_told_of_the_token(real_gateway: Any) -> None:
    assert real_gateway.call("node_getStatus")["height"] == 1
    refusal = ask_balance(real_gateway)["error"]
    assert refusal["data"]["slug"] == "rpc.not_yours"
    assert "gateway.token" in refusal["data"]["fix"] and "--token-file" in refusal["data"]["fix"]
    refusal = ask_balance(real_gateway, **{"accept-language": "zh"})["error"]
    assert "gateway.token" in refusal["data"]["fix"] and "令牌" in refusal["data"]["fix"]
    assert ask_balance(real_gateway, **TOKEN)["result"]["height"] == 1
    ada, bo = (f"Member {proof_of(real_gateway, name)}" for name in ("ada", "bo"))
    assert ask_balance(real_gateway, authorization=bo)["result"]["height"] == 1
    assert ask_balance(real_gateway, authorization=ada)["error"]["data"]["slug"] == "rpc.not_yours"


def test_numbers_of_the_node_are_for_the_token_or_a_port_of_their_own(real_gateway: Any) -> None:
    refused = real_gateway.request("GET", "/metrics")
    assert refused.status_code == 401 and "metrics_port" in refused.json()["error"]["data"]["fix"]
    assert b"coopd_height" in real_gateway.request("GET", "/metrics", headers=TOKEN).content
    real_gateway.app = real_gateway.web.metrics_app()
    assert b"coopd_height" in real_gateway.request("GET", "/metrics").content
    assert real_gateway.request("GET", "/readyz").json()["ready"] is True
    assert real_gateway.request("POST", "/rpc", json={}).status_code == 404, "it shows no books"


def test_the_operator_is_told_once_of_programs_that_lack_the_token(
    real_gateway: Any, logged: list[Any], caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level("WARNING", "httpx")  # The test's own client is heard once an earlier test set up logs.
    real_gateway.call("node_getStatus")
    ask_balance(real_gateway, **TOKEN)
    assert logged == []
    for _ in range(2):
        ask_balance(real_gateway)
        real_gateway.request("GET", "/metrics")
    (told,) = logged
    assert (told["event"], told["asked"]) == ("token.needed", "assets_balance") and "gateway.token" in told[
        "do"
    ]


def test_an_open_demo_shows_its_numbers_to_its_machine_alone(gateway: Any) -> None:
    assert gateway.request("GET", "/metrics").status_code == 200
    assert gateway.request("GET", "/metrics", client="192.0.2.7").status_code == 401


def test_who_is_not_known_is_told_how_to_be(real_gateway: Any) -> None:
    def refuse(method: str, path: str, **headers: str) -> httpx.Response:
        response: httpx.Response = real_gateway.request(method, path, json={}, headers=headers)
        assert response.status_code == 401
        return response

    for shown in ("Bearer wrong", "Basic dTpw", "Member x", f"Member {proof_of(real_gateway, expires=1)}"):
        for method, path in (("POST", "/rpc"), ("GET", "/events?topic=blocks"), ("GET", "/metrics")):
            assert refuse(method, path, authorization=shown).headers["www-authenticate"] == CHALLENGE
    zh = refuse("POST", "/rpc", authorization="Bearer wrong", **{"accept-language": "zh"})
    assert zh.json()["error"]["data"]["why"] == "令牌不对。"


@pytest.mark.parametrize("field", ["why", "do"])
def test_a_refusal_is_a_part_of_a_sentence(field: str) -> None:
    from node.gateway import access

    for denied in (value for value in vars(access).values() if isinstance(value, Denied)):
        assert not getattr(denied, field).endswith(".")
