"""The examples of the OpenRPC document are what a gateway answers.

After a deliberate change, run this file with WRITE_TRANSCRIPTS=1 and review the difference.
"""

import json
import os
import re

from node.client.json_values import to_hex
from node.devtools.localnet.demo_genesis import demo_address
from node.gateway.openrpc import EXAMPLES
from protocol.addresses import HRP_TEST, format_address
from tests.node.gateway.answer_schemas import find_mismatch

ADA, BO = (format_address(demo_address(name), HRP_TEST) for name in ("ada", "bo"))
SHOWN_CHARS = 140
VARYING_KEYS = {"version", "commit", "time", "validUntil", "sequence", "gas", "features", "operator"}
VARYING_TEXT = re.compile("0x|tx1|coop:")


def list_calls(chain):
    paid, other = chain.pay("ada", "bo", 2_500, "Invoice 17"), chain.pay("ada", "cy", 100)
    body, raw, tx_id = to_hex(paid.tx.encode()), to_hex(paid.raw), to_hex(paid.id)
    return {
        "node_getInfo": ("Identify the chain", {}),
        "chain_getGenesis": ("Fetch the genesis document, to compare it with a trusted hash", {}),
        "assets_bySymbol": ("Find a currency's number and decimals", {"symbol": "CNY"}),
        "member_getPayee": ("Check a payee", {"address": BO}),
        "assets_balance": ("Read a balance", {"address": ADA, "asset": 1}),
        "tx_getSignBytes": ("Check an encoder", {"tx": body}),
        "tx_simulate": ("Try a payment before signing it", {"tx": body}),
        "tx_submitAndWait": ("Pay 25.00", {"tx": raw}),
        "tx_get": ("Look up the payment", {"id": tx_id}),
        "tx_getReceipt": ("Fetch its receipt with the proof", {"id": tx_id, "prove": True}),
        "member_getStatement": ("Read the payee's statement", {"address": BO}),
        "coop_getEvents": (
            "Poll the payee's events",
            {"topic": f"account:{BO}", "filter": None, "cursor": "1.0"},
        ),
        "tx_submit": ("Pay without waiting", {"tx": to_hex(other.raw)}),
    }


def shorten(result):
    text = re.sub(rf'"(0x[0-9a-f]{{32}})[0-9a-f]{{{SHOWN_CHARS},}}"', r'"\1..."', json.dumps(result))
    return json.loads(text)


def list_differences(shown, actual, path):
    """List where an example is untrue. An answer may have more fields, and other hashes, times and gas."""
    if isinstance(shown, dict) and isinstance(actual, dict):
        for key, part in shown.items():
            if key not in actual:
                yield f"{path}.{key} is gone"
            elif key not in VARYING_KEYS:
                yield from list_differences(part, actual[key], f"{path}.{key}")
    elif isinstance(shown, list) and isinstance(actual, list) and len(shown) == len(actual):
        for at, part in enumerate(shown):
            yield from list_differences(part, actual[at], f"{path}.{at}")
    elif shown != actual and not (VARYING_TEXT.match(str(shown)) and VARYING_TEXT.match(str(actual))):
        yield f"{path} is {actual!r}, not {shown!r}"


def test_the_examples_are_true(spare_gateway):
    gateway = spare_gateway
    recorded = {
        method: {"name": name, "params": params, "result": shorten(gateway.call(method, **params))}
        for method, (name, params) in list_calls(gateway.chain).items()
    }
    assert [method for method, one in recorded.items() if "message" in one["result"]] == []
    if os.environ.get("WRITE_TRANSCRIPTS"):
        EXAMPLES.write_text(json.dumps(recorded, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
    document = gateway.call("rpc.discover")
    tagged = [one for one in document["methods"] if {"$ref": "#/components/tags/integration"} in one["tags"]]
    assert {one["name"] for one in tagged} == recorded.keys()
    for method in tagged:
        (example,) = method["examples"]
        params, result = {one["name"]: one["value"] for one in example["params"]}, example["result"]["value"]
        # Tools take an example's params by position.
        assert list(params) == [one["name"] for one in method["params"]][: len(params)]
        assert not find_mismatch(result, method["result"]["schema"], document["components"]["schemas"])
        shown = {"params": params, "result": result}
        assert list(list_differences(shown, recorded[method["name"]], method["name"])) == []
