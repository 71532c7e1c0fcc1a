"""The OpenRPC document, generated from the table of methods; nothing is written twice.

Its schemas are JSON Schema draft 7. The examples are in `openrpc_examples.json`, which
`tests/node/gateway/test_openrpc_examples.py` records and replays.

*Source*: OpenRPC 1.3.2.
"""

from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

import msgspec

from node.client.json_values import camel, field_schema
from node.common.config import VERSION
from node.common.error_catalog import by_slug
from node.gateway.dispatch import PARAM_ALIASES, Method
from node.gateway.param_texts import PARAM_TEXTS
from node.gateway.redaction import OwnReceipt
from node.gateway.schemas import ReceiptForm
from protocol.plugin.v2 import Module
from protocol.vm.contract import Contract, Registry

OPENRPC_VERSION: Final = "1.3.2"
EXAMPLES: Final = Path(__file__).with_name("openrpc_examples.json")
INTEGRATION: Final = {
    "name": "integration",
    "description": "What a program needs to pay, follow an account and verify receipts. Each has an example, "
    "in whose result long bytes are cut short.",
}
_SCHEMAS: Final = "#/components/schemas/"
_HIDDEN: Final = {"type": "string", "description": "why figures of small groups are withheld, if they are"}
_SHARED_ERRORS: Final = ("rpc.bad_params", "rpc.internal", "node.not_ready")
_RELEASED_NAMES: Final = {
    "node.gateway.methods.books.RowForm": "node.rpc.methods.books.RowForm",
    "node.gateway.methods.loan.RowForm": "node.rpc.methods.loan.RowForm",
}
"""msgspec names two classes of one name after their modules. These two were released under older paths."""


def describe(methods: Sequence[Method[Any]], registry: Registry | None = None) -> dict[str, Any]:
    """Describe methods as an OpenRPC document, and in `x-contracts` what a transaction can call."""
    ordered = sorted(methods, key=lambda method: method.name)
    types = [part for method in ordered for part in (method.params, method.result)]
    types += [ReceiptForm, OwnReceipt]
    schemas, components = msgspec.json.schema_components(types, ref_template=_SCHEMAS + "{name}")
    schemas, components = _restore_released_names(schemas, components)
    # msgspec cannot describe a union of two forms, and a receipt may be either.
    components["ReceiptForm"]["properties"]["legs"] = components["OwnReceipt"]["properties"]["legs"]
    examples = msgspec.json.decode(EXAMPLES.read_bytes())
    described = [
        _method(method, components, *schemas[2 * at : 2 * at + 2]) | _tag(method, examples.get(method.name))
        for at, method in enumerate(ordered)
    ]
    of_methods = {method.name.replace("_", "").lower() for method in ordered}
    for name, schema in components.items():
        # Classes of one name are listed with their modules; generators name their types by the title.
        if "." in name:
            module, title = name.split(".")[-2:]
            schema["title"] = module.title() + title
        elif name.lower() in of_methods:
            schema["title"] = f"{name}Form"
    _mend_arrays([*schemas, components])
    used = {slug for method in ordered for slug in (*method.errors, *_SHARED_ERRORS)}
    return {
        "openrpc": OPENRPC_VERSION,
        "info": {
            "title": "coopd",
            "version": VERSION,
            "description": "Ledger of a financial co-operative. Amounts are decimal strings of minor units.",
        },
        "methods": described,
        "x-contracts": [_contract(one, registry) for one in registry.list_newest()] if registry else [],
        "components": {
            "schemas": components,
            "errors": {slug: _error(slug) for slug in sorted(used)},
            "tags": {INTEGRATION["name"]: INTEGRATION},
        },
    }


def describe_for_generators(methods: Sequence[Method[Any]], registry: Registry) -> dict[str, Any]:
    """Describe methods as they can stand in a program: no reserved word or dot, optional params last."""
    document = describe([method for method in methods if method.name.isidentifier()], registry)
    for method in document["methods"]:
        # With "either", JavaScript looks for `at` in the array of params, and finds its method of that name.
        method["paramStructure"] = "by-position"
        is_required = False
        for param in reversed(method["params"]):
            param["required"] = is_required = is_required or param["required"]
            param["name"] = PARAM_ALIASES.get(param["name"], param["name"])
    return document


def _restore_released_names(*parts: Any) -> Any:
    """Return schemas in which components, and the references to them, have their released names."""
    text = msgspec.json.encode(parts).decode()
    for name, released in _RELEASED_NAMES.items():
        text = text.replace(name, released)
    return msgspec.json.decode(text)


def _mend_arrays(value: Any) -> None:
    """Write tuples as draft 7 does, and give `items` to arrays of anything: generators fail without."""
    if isinstance(value, dict):
        if value.get("type") == "array":
            value["items"] = value.pop("prefixItems", None) or value.get("items") or {}
        value = list(value.values())
    for item in value if isinstance(value, list) else ():
        _mend_arrays(item)


def _method(
    method: Method[Any], components: dict[str, Any], params: dict[str, Any], result: dict[str, Any]
) -> dict[str, Any]:
    schema = components[params["$ref"].rpartition("/")[2]]
    required = set(schema.get("required", ()))
    return {
        "name": method.name,
        "summary": method.summary,
        "paramStructure": "either",
        "params": [
            {
                "name": name,
                "description": _explain(method, name, shape),
                "required": name in required,
                "schema": shape,
            }
            for name, shape in schema["properties"].items()
        ],
        "result": {"name": "result", "schema": _result(method, components, result)},
        "errors": [{"$ref": f"#/components/errors/{slug}"} for slug in (*method.errors, *_SHARED_ERRORS)],
    }


def _result(method: Method[Any], components: dict[str, Any], result: dict[str, Any]) -> dict[str, Any]:
    """Return the schema of a result. That of a query becomes a component of its own."""
    if method.describe_value is not None:
        value, read = method.describe_value(), components["Read"]
        if method.access.small_groups and {"type": "null"} not in value.get("anyOf", ()):
            value = {"anyOf": [value, {"type": "null"}]}
        name = camel(f"_{method.name}_result")
        assert name not in components, name
        components[name] = read | {"title": name, "properties": read["properties"] | {"value": value}}
        del components[name]["description"]
        result = {"$ref": _SCHEMAS + name}
    if method.access.small_groups:
        components[result["$ref"].removeprefix(_SCHEMAS)]["properties"]["hidden"] = _HIDDEN
    return result


def _tag(method: Method[Any], example: dict[str, Any] | None) -> dict[str, Any]:
    """Return a method's tags and examples. Its first tag is the beginning of its name."""
    area = {"name": method.name.replace(".", "_").partition("_")[0]}
    if example is None:
        return {"tags": [area]}
    pairing = {
        "name": example["name"],
        "params": [{"name": name, "value": value} for name, value in example["params"].items()],
        "result": {"name": "result", "value": example["result"]},
    }
    return {"tags": [area, {"$ref": f"#/components/tags/{INTEGRATION['name']}"}], "examples": [pairing]}


def _contract(contract: Contract, registry: Registry) -> dict[str, Any]:
    """Describe the methods of a contract, each with the first version that has it."""
    in_words = isinstance(contract, Module)
    versions = [one for one in (*registry.contracts, *registry.newer) if one.id == contract.id]
    methods = [
        {
            "name": camel(method.name),
            "number": method.id,
            "since": min(one.version for one in versions if any(m.id == method.id for m in one.methods)),
            "summary": method.doc,
            "arguments": [
                {"name": camel(f.name), "kind": f.kind.name, "schema": field_schema(f, in_words=in_words)}
                for f in method.arguments
            ],
            "result": method.result.name,
        }
        for method in contract.methods
    ]
    return {
        "name": contract.name,
        "number": contract.id,
        "version": contract.version,
        "summary": contract.doc,
        "methods": methods,
    }


def _explain(method: Method[Any], param: str, shape: dict[str, Any]) -> str:
    own = method.param_texts.get(param) or PARAM_TEXTS.get(f"{method.name}.{param}")
    return own or PARAM_TEXTS.get(param) or str(shape.get("description", ""))


def _error(slug: str) -> dict[str, Any]:
    entry = by_slug(slug)
    return {"code": entry.number, "message": str(entry.what), "data": {"slug": slug, "fix": str(entry.fix)}}
