"""Check a gateway's answers against its OpenRPC document.

It knows the keywords of JSON Schema that the document uses, and fails on any other. It is stricter than the
standard in one respect: an object that lists its properties may have no others.
"""

import operator
import re

import msgspec

from node.gateway.dispatch import Dispatcher
from node.gateway.openrpc import describe

TYPES = {
    "null": (type(None),),
    "boolean": (bool,),
    "integer": (int,),
    "number": (int, float),
    "string": (str,),
    "array": (list,),
    "object": (dict,),
}
RULES = {
    "type": lambda value, name: type(value) in TYPES[name],
    "enum": lambda value, values: value in values,
    "pattern": lambda value, pattern: re.search(pattern, value),
    "minimum": operator.ge,
    "maximum": operator.le,
    "exclusiveMaximum": operator.lt,
    "required": lambda value, names: value.keys() >= set(names),
    **dict.fromkeys(("minLength", "minItems"), lambda value, least: len(value) >= least),
    **dict.fromkeys(("maxLength", "maxItems", "maxProperties"), lambda value, most: len(value) <= most),
}
PARTS = {"$ref", "anyOf", "items", "properties", "additionalProperties"}
NOTES = {"title", "description", "default", "contentEncoding"}

_results = {}
"""The schema of each method's result, with the components that it refers to."""


def find_mismatch(value, schema, components):
    """Say where a value departs from its schema, or return None."""
    if "$ref" in schema:
        return find_mismatch(value, components[schema["$ref"].rpartition("/")[2]], components)
    if "anyOf" in schema:
        found = []
        for choice in schema["anyOf"]:
            found.append(find_mismatch(value, choice, components))
            if found[-1] is None:
                return None
        return " or ".join(found)
    if "type" in schema and not RULES["type"](value, schema["type"]):
        return f": {value!r:.80} is no {schema['type']}"
    for word, bound in schema.items():
        if word not in PARTS and word not in NOTES and not RULES[word](value, bound):
            return f": {value!r:.80} breaks {word} {bound}"
    for key, part, shape in list_parts(value, schema):
        found = ": not in the schema" if shape is False else find_mismatch(part, shape, components)
        if found:
            return f".{key}{found}"
    return None


def list_parts(value, schema):
    if "items" in schema:
        shapes = schema["items"] if isinstance(schema["items"], list) else [schema["items"]] * len(value)
        return zip(range(len(value)), value, shapes, strict=True)
    if schema.get("type") == "object":
        named = schema.get("properties", {})
        other = schema.get("additionalProperties", False if "properties" in schema else {})
        return [(key, part, named.get(key, other)) for key, part in value.items()]
    return ()


def watch_answers(monkeypatch):
    """Return a list that collects the mismatches of all results that gateways write from now on."""
    mismatches, settle = [], Dispatcher._settle

    async def settle_and_check(dispatcher, reply, step, language):
        await settle(dispatcher, reply, step, language)
        is_gateway = "rpc.discover" in dispatcher._methods
        if is_gateway and reply.text and "result" in (answer := msgspec.json.decode(reply.text)):
            if reply.method not in _results:
                document = describe(dispatcher.methods)
                for method in document["methods"]:
                    _results[method["name"]] = method["result"]["schema"], document["components"]["schemas"]
            if found := find_mismatch(answer["result"], *_results[reply.method]):
                mismatches.append(reply.method + found)

    monkeypatch.setattr(Dispatcher, "_settle", settle_and_check)
    return mismatches
