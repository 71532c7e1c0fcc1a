"""The OpenRPC document, generated from the table of methods; nothing is written twice.

*Source*: OpenRPC 1.3.2.
"""

from collections.abc import Sequence
from typing import Any, Final

import msgspec

from node.common.config import VERSION
from node.common.error_catalog import by_slug
from node.gateway.dispatch import PARAM_ALIASES, Method
from node.gateway.param_texts import PARAM_TEXTS

OPENRPC_VERSION: Final = "1.3.2"
_SHARED_ERRORS: Final = ("rpc.bad_params", "rpc.internal", "node.not_ready")
_RELEASED_NAMES: Final = {
    "node.gateway.methods.books.RowForm": "node.rpc.methods.books.RowForm",
    "node.gateway.methods.loan.RowForm": "node.rpc.methods.loan.RowForm",
}
"""msgspec names two classes of one name after their modules. These two were released under older paths."""


def describe(methods: Sequence[Method[Any]]) -> dict[str, Any]:
    """Describe methods as an OpenRPC document."""
    ordered = sorted(methods, key=lambda method: method.name)
    types = [part for method in ordered for part in (method.params, method.result)]
    schemas, components = msgspec.json.schema_components(types, ref_template="#/components/schemas/{name}")
    schemas, components = _restore_released_names(schemas, components)
    of_methods = {method.name.replace("_", "").lower() for method in ordered}
    for name, schema in components.items():
        # Classes of one name are listed with their modules; generators name their types by the title.
        if "." in name:
            module, title = name.split(".")[-2:]
            schema["title"] = module.title() + title
        elif name.lower() in of_methods:
            schema["title"] = f"{name}Form"
    _fill_arrays([*schemas, components])
    used = {slug for method in ordered for slug in (*method.errors, *_SHARED_ERRORS)}
    return {
        "openrpc": OPENRPC_VERSION,
        "info": {
            "title": "coopd",
            "version": VERSION,
            "description": "Ledger of a financial co-operative. Amounts are decimal strings of minor units.",
        },
        "methods": [
            _method(method, components, *schemas[2 * at : 2 * at + 2]) for at, method in enumerate(ordered)
        ],
        "components": {
            "schemas": components,
            "errors": {slug: _error(slug) for slug in sorted(used)},
        },
    }


def describe_for_generators(methods: Sequence[Method[Any]]) -> dict[str, Any]:
    """Describe methods as they can stand in a program: no reserved word or dot, optional params last."""
    document = describe([method for method in methods if method.name.isidentifier()])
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


def _fill_arrays(value: Any) -> None:
    """Say of arrays of anything that they are so: generators fail without `items`."""
    if isinstance(value, dict):
        if value.get("type") == "array":
            value.setdefault("items", {})
        value = list(value.values())
    for item in value if isinstance(value, list) else ():
        _fill_arrays(item)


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
        "result": {"name": "result", "schema": result},
        "errors": [{"$ref": f"#/components/errors/{slug}"} for slug in (*method.errors, *_SHARED_ERRORS)],
    }


def _explain(method: Method[Any], param: str, shape: dict[str, Any]) -> str:
    own = method.param_texts.get(param) or PARAM_TEXTS.get(f"{method.name}.{param}")
    return own or PARAM_TEXTS.get(param) or str(shape.get("description", ""))


def _error(slug: str) -> dict[str, Any]:
    entry = by_slug(slug)
    return {"code": entry.number, "message": str(entry.what), "data": {"slug": slug, "fix": str(entry.fix)}}
