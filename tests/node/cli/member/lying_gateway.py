"""A gateway for tests that changes one field of its answers at a time."""

import json
from contextlib import contextmanager

from protocol.chain.transaction import decode_signed


def list_fields(value, path=()):
    """Yield the path of each value and each list. Of the levels of a proof, the last stands for all."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from list_fields(inner, (*path, key))
        return
    yield path
    if isinstance(value, list):
        for at, inner in list(enumerate(value))[-1 if path[-1:] == ("siblings",) else 0 :]:
            yield from list_fields(inner, (*path, at))


def falsify(value, other_address):
    """Return another value of the same form."""
    match value:
        case bool():
            return not value
        case int():
            return value + 1
        case list():
            return value[:-1]
        case str() if value.isdigit():
            return value + "0"
        case str() if value.startswith("0x") and len(value) > 2:
            return value[:-1] + ("1" if value[-1] == "0" else "0")
        case str() if len(value) == len(other_address) and value[:4] == other_address[:4]:
            return other_address
        case str():
            return {"payment": "journal", "journal": "payment", "made": "sent"}.get(value, value + "X")
    return value


def change_field(value, path, change):
    if not path:
        return change(value)
    value[path[0]] = change_field(value[path[0]], path[1:], change)
    return value


@contextmanager
def lying(town, change, signed=None):
    """Pass each result through `change(method, result)`. With `signed`, programs end up there unsent."""
    carry = town._carry

    def carry_changed(client, verb, path, body):
        asked = json.loads(body)
        if signed is not None and "submit" in asked["method"]:
            raw = bytes.fromhex(asked["params"]["tx"][2:])
            signed.append(decode_signed(raw, town.chain.genesis_hash).tx.program)
            return 200, json.dumps({"error": {"code": -32602, "message": "Kept by the test."}}).encode()
        status, content = carry(client, verb, path, body)
        answer = json.loads(content)
        if "result" in answer:
            answer["result"] = change(asked["method"], answer["result"])
        return status, json.dumps(answer).encode()

    town._carry = carry_changed
    try:
        yield
    finally:
        del town._carry


def changing(method, path, change):
    """Return the lie that changes one field in the answers of one method."""

    def lie(asked, result):
        is_meant = asked == method and (not path or path in list_fields(result))
        return change_field(result, path, change) if is_meant else result

    return lie
