"""The schema of a contract as text: all of it that stored bytes, gas and receipts depend on.

`python -m tests.released.schemas` records the versions that no release holds in `later_schemas.txt`.
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from protocol import codec
from protocol.builtins import LATER_VERSIONS
from protocol.codec import Value
from protocol.vm.contract import Contract, Owner, Role, System
from protocol.vm.keys import KeyField, KeyPart
from protocol.vm.kinds import Anything, Data, Field, Fields, Flag, Integer, Kind, Many, Maybe, Text
from protocol.vm.tables import SCHEMA, Table
from protocol.vm.view import MemoryState, View


def describe(contract: Contract) -> str:
    return "".join(f"{line}\n" for line in _describe_contract(contract))


def _describe_contract(contract: Contract) -> Iterator[str]:
    yield f"contract {contract.name} version {contract.version}"
    yield f"  number {contract.id}, layer {contract.layer}, address {contract.address.hex()}"
    yield f"  fingerprint {contract.compute_fingerprint().hex()}"
    if contract.version > 1:
        yield f"  oldest pin {contract.oldest_pin}"
    for table in contract.tables:
        yield from _describe_table(table)
    for method in contract.methods:
        arguments = _show_fields(method.arguments)
        yield f"  method {method.id} {method.name}({arguments}) -> {_show(method.result)}"
        callers = " or ".join(_show_capability(capability) for capability in method.capabilities)
        yield f"    gas {method.call_gas}, paused at most {method.pause_seconds_max} s, for {callers}"
    for query in contract.queries:
        yield f"  query {query.name}({_show_fields(query.arguments)}) -> {_show(query.result)}"
    for event in contract.events:
        fields = _show_fields(event.fields)
        yield f"  event {event.contract}.{event.id} {event.name}({fields}), gas {event.gas}"
    for code, name in sorted((error.code, error.name) for error in contract.errors):
        yield f"  error {code} {name}"
    for invariant in contract.invariants:
        yield f"  invariant {invariant.name} of {invariant.table.name}"
    for p in contract.parameters:
        fixed = ", set at founding" if p.is_founding else ""
        yield f"  parameter {p.id} {p.name} {p.low}..{p.high} {p.unit}, default {p.default}{fixed}"


def _describe_table(table: Table[Any]) -> Iterator[str]:
    yield f"  table {table.number} {table.name}, read gas {table.read_gas}, write gas {table.write_gas}"
    yield f"    key {table.prefix.hex()} ({_show_key(table.key_fields)})"
    yield f"    fields ({_show_fields(table.fields)})"
    for index in table.indexes:
        yield f"    index {index.number} {index.name} ({_show_key(index.fields)})"
    key = table.key(*[_make_key_part(field, n) for n, field in enumerate(table.key_fields, 101)])
    stored = codec.encode((SCHEMA, *[make_value(f.kind, n) for n, f in enumerate(table.fields, 2)]))
    view = View(MemoryState())
    table.put(view, key, table.get(View(MemoryState({key: stored})), key))
    for written, raw in view.collect_writes().items():
        assert raw is not None
        yield f"    sample {written.hex()} = {raw.hex()}"


def _show_capability(capability: object) -> str:
    match capability:
        case Owner():
            return f"owner of {capability.argument}"
        case Role():
            return f"role {capability.name}"
        case System():
            return f"system {capability.name}"
    return "any signer"


def _show_key(fields: tuple[KeyField, ...]) -> str:
    return ", ".join(f"{field.name}: {field.kind} {field.width}" for field in fields)


def _show_fields(fields: tuple[Field, ...]) -> str:
    return ", ".join(f"{field.name}: {_show(field.kind)}" for field in fields)


def _show(kind: Kind) -> str:
    match kind:
        case Integer():
            return f"{kind.name} {_show_bound(kind.low)}..{_show_bound(kind.high)}"
        case Data():
            return f"{kind.name} {kind.low}..{kind.high} bytes"
        case Text():
            return f"{kind.name} 0..{kind.high} bytes of text"
        case Anything():
            return f"{kind.name} 0..{kind.size_bytes_max} bytes of any form"
        case Maybe():
            return f"{_show(kind.kind)} or nil"
        case Many():
            return f"[{_show(kind.kind)}] x {kind.low}..{kind.high}"
        case Fields():
            return f"({_show_fields(kind.fields)})"
    assert isinstance(kind, Flag), kind
    return kind.name


def _show_bound(bound: int) -> str:
    return f"2^{bound.bit_length()}-1" if bound > 255 and bound & (bound + 1) == 0 else str(bound)


def _make_key_part(field: KeyField, n: int) -> KeyPart:
    return n if field.kind == "uint" else chr(n) if field.kind == "text" else bytes([n]) * field.width


def make_value(kind: Kind, n: int) -> Value:
    """Make a value that depends on its place, so that an index of the wrong field shows."""
    match kind:
        case Integer():
            return kind.low + (n - kind.low) % (kind.high - kind.low + 1)
        case Data():
            return bytes([n]) * max(kind.low, 1)
        case Text():
            return str(n)
        case Flag():
            return True
        case Maybe():
            return make_value(kind.kind, n)
        case Many():
            return (make_value(kind.kind, n),) * max(kind.low, 1)
        case Fields():
            return tuple(make_value(field.kind, at) for at, field in enumerate(kind.fields, n))
    return n


if __name__ == "__main__":
    here = Path(__file__).parent
    released = {line for path in here.glob("*/schemas.txt") for line in path.read_text().splitlines()}
    later = [text for text in map(describe, LATER_VERSIONS) if text.partition("\n")[0] not in released]
    (here / "later_schemas.txt").write_text("\n".join(later))
