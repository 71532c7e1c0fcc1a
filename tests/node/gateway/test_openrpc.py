"""What generators of clients, and clients of other people, need of a gateway."""

import re
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest
import websockets

from node.client.json_values import kind_json, kind_schema, kind_value
from node.gateway.methods import contracts, table
from node.gateway.methods.table import build_methods
from node.gateway.openrpc import describe
from node.gateway.param_texts import PARAM_TEXTS
from protocol.builtins import REGISTRY
from protocol.plugin.v2 import Module
from protocol.vm.kinds import HASH, Data, Fields, Flag, Integer, Many, Maybe, Named, Text
from tests.node.gateway.answer_schemas import find_mismatch
from tests.node.gateway.conftest import APP, open_gateway
from tests.node.gateway.test_live import ask, live, next_event
from tests.node.small_chain import SmallChain

DOCUMENT = describe(build_methods(REGISTRY), REGISTRY)
SCHEMAS = DOCUMENT["components"]["schemas"]
PARAMS = {f"{one['name']}.{param['name']}": param for one in DOCUMENT["methods"] for param in one["params"]}


def walk(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    for item in value if isinstance(value, list) else ():
        yield from walk(item)


def test_every_param_has_a_type_and_a_text() -> None:
    assert [
        name for name, one in PARAMS.items() if not {"type", "anyOf", "$ref", "enum"} & set(one["schema"])
    ] == []
    assert [name for name, one in PARAMS.items() if not one.get("description")] == [], "add to PARAM_TEXTS"
    assert set(PARAM_TEXTS) <= {*PARAMS, *(one["name"] for one in PARAMS.values())}
    assert PARAMS["assets_statement.limit"]["schema"] == {"type": "integer", "minimum": 0, "maximum": 255}
    assert PARAMS["ledger_account.account"]["schema"]["required"] == ["owner", "class", "asset", "sub"]


def test_bytes_are_described_as_they_are_read() -> None:
    text = "0x" + "aB" * 32
    assert kind_value(HASH, text, "", "") and re.match(kind_schema(HASH)["pattern"], text)


def test_every_array_says_what_it_holds() -> None:
    assert [one for one in walk(DOCUMENT) if one.get("type") == "array" and "items" not in one] == []


def test_a_tuple_is_written_as_draft_7_reads_it() -> None:
    assert [one for one in walk(DOCUMENT) if "prefixItems" in one or one.get("items") is False] == []
    pair = SCHEMAS["TermsEntry"]["properties"]["options"]["anyOf"][0]["items"]
    assert pair == {"type": "array", "items": [{"type": "string"}, {}], "minItems": 2, "maxItems": 2}


def make_largest(kind: Any) -> Any:
    match kind:
        case Named():
            return max(kind.words)
        case Maybe():
            return make_largest(kind.kind)
        case Many():
            return (make_largest(kind.kind),) * max(kind.low, 1)
        case Fields():
            return tuple(make_largest(field.kind) for field in kind.fields)
        case Integer():
            return int(kind.high)
        case Data():
            return bytes(kind.high)
        case Text():
            return "a" * kind.high
    return True if isinstance(kind, Flag) else (1, ((0, bytes(33), 1),))


def test_the_result_of_every_query_is_typed_as_it_is_written() -> None:
    results = {one["name"]: one["result"]["schema"] for one in DOCUMENT["methods"]}
    queries = [(one, query) for one in REGISTRY.list_newest() for query in one.queries]
    for method, (contract, query) in zip(contracts.query_methods(REGISTRY), queries, strict=True):
        value = kind_json(
            query.result, make_largest(query.result), "coop", in_words=isinstance(contract, Module)
        )
        assert not find_mismatch({"height": 1, "value": value}, results[method.name], SCHEMAS), method.name
        assert find_mismatch({"height": 1, "value": 0.5}, results[method.name], SCHEMAS), method.name


def test_an_answer_that_departs_from_its_schema_is_noticed(
    gateway: Any, answers_match_their_schemas: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    asset = gateway.call("assets_asset", asset=1)["value"]
    for change in ({"decimals": "2"}, {"decimals": -1}, {"colour": "red"}):
        monkeypatch.setattr(contracts, "kind_json", lambda *_, change=change, **__: asset | change)
        gateway.call("assets_asset", asset=1)
        assert answers_match_their_schemas.pop().startswith(f"assets_asset.value.{next(iter(change))}: ")


def test_contract_methods_have_their_numbers_and_arguments_in_order() -> None:
    described = {one["name"]: one for one in DOCUMENT["x-contracts"]}
    transfer = next(one for one in described["assets"]["methods"] if one["name"] == "transfer")
    assert (described["assets"]["number"], transfer["number"], transfer["since"]) == (16, 7, 1)
    assert [one["kind"] for one in transfer["arguments"]][:4] == ["address", "address", "asset", "amount > 0"]
    assert {one["since"] for one in described["controls"]["methods"]} == {1, 2}
    assert described.keys() == {one.name for one in (*REGISTRY.contracts, *REGISTRY.newer)}


def test_the_document_is_written_once_and_only_when_asked_for(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    written = []
    monkeypatch.setattr(table, "describe", lambda *given: written.append(given) or {})
    gateway = request.getfixturevalue("gateway")
    assert not written
    assert gateway.call("rpc.discover") == gateway.call("rpc.discover") == {} and len(written) == 1


@pytest.mark.parametrize("has_controls", [False, True])
def test_the_features_are_the_contracts_that_the_chain_runs(tmp_path: Any, has_controls: bool) -> None:
    for gateway in open_gateway(SmallChain(tmp_path / "store", 1_790_000_000_000, has_controls=has_controls)):
        features = gateway.call("node_getInfo")["features"]
        assert features[: len(REGISTRY.contracts)] == [one.name for one in REGISTRY.contracts]
        assert ("controls" in features) == has_controls and "bank" in features


def test_no_two_schemas_or_methods_have_one_title() -> None:
    titles = Counter(one["title"].lower() for one in DOCUMENT["components"]["schemas"].values())
    titles.update(one["name"].replace("_", "").lower() for one in DOCUMENT["methods"])
    assert [title for title, count in titles.items() if count > 1] == []


def test_subscriptions_are_described_and_take_null_for_what_is_left_out(gateway: Any) -> None:
    assert {"coop_subscribe.filter", "coop_unsubscribe.sub", "coop_signIn.proof"} <= set(PARAMS)
    assert gateway.call("coop_getEvents", topic="blocks", filter=None)["isEnd"]
    refused = gateway.call("coop_subscribe", topic="blocks")
    assert refused["code"] == -32601 and "/ws" in refused["data"]["fix"]

    async def use(host: str, port: int) -> None:
        async with websockets.connect(f"ws://{host}/ws") as socket:
            sub = await ask(socket, "coop_subscribe", topic="blocks", filter=None, **{"from": None})
            gateway.daemon.commit()
            assert (await next_event(socket))["sub"] == sub

    live(gateway, use)


@pytest.mark.parametrize("origin", [{}, {"origin": APP}])
def test_json_has_several_names_and_none_that_a_form_can_send(gateway: Any, origin: dict[str, str]) -> None:
    body = {"jsonrpc": "2.0", "method": "node_getInfo", "id": 1}
    for kind in ("application/json-rpc", "application/jsonrequest", "Application/JSON; charset=utf-8"):
        assert "result" in gateway.post(body, headers={"content-type": kind, **origin})
    for kind in ("", "text/plain", "application/x-www-form-urlencoded", "multipart/form-data"):
        refused = gateway.post(body, headers={"content-type": kind, **origin})
        assert "Content-Type: application/json" in refused["error"]["data"]["fix"]


def test_a_notification_gets_the_status_that_its_client_takes(gateway: Any) -> None:
    body = {"jsonrpc": "2.0", "method": "node_getInfo"}
    for kind, status in (("application/json", 204), ("application/json-rpc", 200)):
        answer = gateway.request("POST", "/rpc", json=body, headers={"content-type": kind})
        assert (answer.status_code, answer.content) == (status, b"")


def test_optional_params_come_last_and_positions_are_true(gateway: Any) -> None:
    taken = {method.name: method.params.__struct_encode_fields__ for method in build_methods(REGISTRY)}
    for method in gateway.request("GET", "/openrpc.json").json()["methods"]:
        assert method["paramStructure"] == "by-position"
        required = [param["required"] for param in method["params"]]
        assert required == sorted(required, reverse=True), method["name"]
        assert tuple(param["name"].rstrip("_") for param in method["params"]) == taken[method["name"]]


def test_generators_get_names_that_can_stand_in_a_program(gateway: Any) -> None:
    methods = gateway.request("GET", "/openrpc.json").json()["methods"]
    assert {one["name"] for one in DOCUMENT["methods"]} - {one["name"] for one in methods} == {"rpc.discover"}
    reserved = {
        "case",
        "class",
        "default",
        "delete",
        "export",
        "for",
        "function",
        "in",
        "new",
        "public",
        "with",
    }
    assert not reserved & {param["name"] for method in methods for param in method["params"]}
    by_alias = gateway.call("shares_class", class_=1)
    assert "value" in by_alias and by_alias == gateway.call("shares_class", **{"class": 1})
    assert gateway.call("shares_class", class_=1, **{"class": 2})["code"] == -32602
