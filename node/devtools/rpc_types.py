"""TypeScript declarations of the results of the JSON-RPC methods, made from the OpenRPC document."""

import json
from typing import Any, Final

_PLAIN: Final = {
    "string": "string",
    "integer": "number",
    "number": "number",
    "boolean": "boolean",
    "null": "null",
}
_GENERIC: Final = """
type RpcMethod = keyof RpcResults;
type RpcUnwrapped<R> = 0 extends 1 & R ? any : R extends { value: infer V } ? V : R;
type RpcResult<M extends RpcMethod> = RpcMethod extends M ? any : RpcUnwrapped<RpcResults[M]>;
type RpcQuestion = readonly [RpcMethod, object?] | false | 0 | '' | null | undefined;
type RpcAnswer<Q> = 0 extends 1 & Q
  ? any
  : Q extends readonly [infer M extends RpcMethod, ...any[]] ? RpcResult<M> : null;
type RpcAnswers<Q> = { -readonly [K in keyof Q as K extends `${infer N}?` ? N : K]: RpcAnswer<Q[K]> };
"""
"""What `call` and `ask` of rpc.js return: they take the `value` out of a read of state."""


def write_declarations(document: dict[str, Any]) -> str:
    """Return global declarations: `RpcResults` by method, and `RpcSchemas` by the name of a schema."""
    schemas = document["components"]["schemas"]
    results = {method["name"]: method["result"]["schema"] for method in document["methods"]}
    return _write_interface("RpcSchemas", schemas) + _write_interface("RpcResults", results) + _GENERIC


def _write_interface(name: str, schemas: dict[str, Any]) -> str:
    lines = [f"  {json.dumps(key)}: {write_type(schema)};\n" for key, schema in schemas.items()]
    return f"interface {name} {{\n{''.join(lines)}}}\n"


def write_type(schema: dict[str, Any]) -> str:
    """Write a JSON schema as a type; what says nothing of its shape is `any`."""
    match schema:
        case {"$ref": path}:
            return f"RpcSchemas[{json.dumps(path.rpartition('/')[2])}]"
        case {"enum": values}:
            return " | ".join(map(json.dumps, values))
        case {"anyOf": choices} | {"oneOf": choices}:
            return " | ".join(map(write_type, choices))
        case {"type": "array", "items": list(items)}:
            return f"[{', '.join(map(write_type, items))}]"
        case {"type": "array"}:
            return f"Array<{write_type(schema.get('items') or {})}>"
        case {"type": "object", "properties": fields}:
            return (
                "{ "
                + " ".join([f"{json.dumps(key)}: {write_type(one)};" for key, one in fields.items()])
                + " }"
            )
        case {"type": "object"}:
            return f"Record<string, {write_type(schema.get('additionalProperties') or {})}>"
    return _PLAIN.get(schema.get("type", ""), "any")
