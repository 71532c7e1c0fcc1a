"""Canonical values as JSON and back, guided by the kinds of a contract's schema.

Amounts are decimal strings of minor units, addresses bech32m text, bytes 0x-hex, records objects; other whole
numbers are JSON numbers below 2^53 and strings above.
"""

import re
from typing import Any, Final, assert_never, cast

from node.common.i18n.message import _
from node.common.i18n.shared_messages import HEX_NEEDED
from protocol.addresses import format_address, parse_address
from protocol.codec import Value
from protocol.errors import Code, Rejected
from protocol.types import Address
from protocol.vm.kinds import (
    Anything,
    Choice,
    Data,
    Field,
    Fields,
    Flag,
    Integer,
    Kind,
    Many,
    Maybe,
    Named,
    Text,
)
from protocol.vm.records import Record, shape_of, to_value

JSON_INTEGER_MAX: Final = (1 << 53) - 1
AMOUNT_NAMES: Final = frozenset({"amount", "amount > 0", "balance"})
_AMOUNT: Final = re.compile(r"-?(0|[1-9][0-9]{0,18})", re.ASCII)


def to_hex(data: bytes) -> str:
    """Write bytes as 0x-hex."""
    return "0x" + data.hex()


def from_hex(text: str, what: str = "bytes") -> bytes:
    """Read 0x-hex.

    Raises:
        Rejected: MALFORMED.
    """
    lower = text.lower()
    if not lower.startswith("0x"):
        raise Rejected(Code.MALFORMED, HEX_NEEDED(path=what))
    try:
        # `fromhex` also skips spaces, which would make one value many texts.
        data = bytes.fromhex(lower[2:])
    except ValueError:
        raise Rejected(Code.MALFORMED, HEX_NEEDED(path=what)) from None
    if 2 * len(data) != len(lower) - 2:
        raise Rejected(Code.MALFORMED, HEX_NEEDED(path=what))
    return data


def plain_json(value: Value) -> Any:
    """Write a value of unknown meaning."""
    match value:
        case bytes():
            return to_hex(value)
        case tuple():
            return [plain_json(item) for item in value]
        case bool() | None | str():
            return value
        case int():
            return value if abs(value) <= JSON_INTEGER_MAX else str(value)
        case _:
            assert_never(value)


def kind_json(kind: Kind, value: Value, hrp: str, *, in_words: bool = False) -> Any:
    """Write a value of a kind.

    Args:
        in_words: named numbers are their words, as of modules; the builtins were released with numbers.
    """
    if value is None:
        return None
    match kind:
        case Named() if in_words and type(value) is int and value in kind.words:
            return choice_json(kind.choice, value)
        case Maybe(kind=inner):
            return kind_json(inner, value, hrp, in_words=in_words)
        case Many(kind=inner) if isinstance(value, tuple):
            return [kind_json(inner, item, hrp, in_words=in_words) for item in value]
        case Fields(fields=fields) if isinstance(value, tuple):
            return {
                camel(field.name): kind_json(field.kind, item, hrp, in_words=in_words)
                for field, item in zip(fields, value, strict=False)
            }
        case Integer(name=name) if name in AMOUNT_NAMES:
            return str(value)
        case Data(name="address") if isinstance(value, bytes) and len(value) == 20:
            return format_address(Address(value), hrp)
        case _:
            return plain_json(value)


def record_json(record: Record | None, hrp: str) -> Any:
    """Write a record as its query does."""
    return None if record is None else kind_json(shape_of(type(record)).kind, to_value(record), hrp)


def choice_json(choice: type[Choice], number: int) -> str:
    """Write a named number: `no_quorum`."""
    return choice.words()[number].replace(" ", "_")


def kind_value(kind: Kind, given: Any, hrp: str, name: str) -> Value:
    """Read a value of a kind from JSON.

    Raises:
        Rejected: TYPE or BAD_ADDRESS, naming the parameter.
    """
    value = _read(kind, given, hrp, name)
    if not kind.holds(value):
        raise Rejected(
            Code.TYPE,
            _("{name}: not of kind {kind}", name=name, kind=kind.name),
        )
    return value


def _read(kind: Kind, given: Any, hrp: str, name: str) -> Value:
    match kind:
        case Maybe(kind=inner):
            return None if given is None else kind_value(inner, given, hrp, name)
        case Many(kind=inner) if isinstance(given, list):
            return tuple(kind_value(inner, item, hrp, f"{name}[{at}]") for at, item in enumerate(given))
        case Fields(fields=fields) if isinstance(given, dict):
            return tuple(
                kind_value(f.kind, given.get(camel(f.name)), hrp, f"{name}.{f.name}") for f in fields
            )
        case Named() if isinstance(given, str) and given.replace("_", " ") in kind.words.values():
            return next(
                number for number in kind.words if choice_json(kind.choice, number) == given.replace(" ", "_")
            )
        case Integer(name=kind_name) if kind_name in AMOUNT_NAMES or isinstance(given, str):
            if not isinstance(given, str) or not _AMOUNT.fullmatch(given):
                raise Rejected(
                    Code.TYPE,
                    _("{name}: an amount must be a decimal string of minor units", name=name),
                )
            return int(given)
        case Data(name="address") if isinstance(given, str) and not given.startswith("0x"):
            return parse_network_address(given, hrp)
        case Data() if isinstance(given, str):
            return from_hex(given, name)
        case Anything() if isinstance(given, str) and given.startswith("0x"):
            return from_hex(given, name)
        case _:
            return cast(Value, given) if isinstance(given, int | str | bool | None) else None


def kind_schema(kind: Kind, *, in_words: bool = False) -> dict[str, Any]:
    """Describe a kind as JSON Schema; `in_words` as `kind_json` has it."""
    match kind:
        case Named() if in_words:
            return {"type": "string", "enum": [choice_json(kind.choice, number) for number in kind.words]}
        case Named(low=low, high=high) if high <= JSON_INTEGER_MAX:
            words = ", ".join([f"{number}: {word}" for number, word in kind.words.items()])
            return {"type": "integer", "minimum": low, "maximum": high, "description": words}
        case Maybe(kind=inner):
            return {"anyOf": [kind_schema(inner, in_words=in_words), {"type": "null"}]}
        case Many(kind=inner, low=low, high=high):
            return {
                "type": "array",
                "items": kind_schema(inner, in_words=in_words),
                "minItems": low,
                "maxItems": high,
            }
        case Fields(fields=fields):
            return {
                "type": "object",
                "properties": {camel(f.name): field_schema(f, in_words=in_words) for f in fields},
                "required": [camel(f.name) for f in fields if not isinstance(f.kind, Maybe)],
            }
        case Integer(name=name) if name in AMOUNT_NAMES:
            return {"type": "string", "pattern": "^-?[0-9]{1,19}$", "description": "minor units"}
        case Integer(low=low, high=high) if high <= JSON_INTEGER_MAX:
            return {"type": "integer", "minimum": low, "maximum": high}
        case Integer():
            return {"anyOf": [{"type": "integer"}, {"type": "string", "pattern": "^-?[0-9]{1,19}$"}]}
        case Data(name="address"):
            return {"type": "string", "description": "address, bech32m"}
        case Data(low=low, high=high):
            return {"type": "string", "pattern": f"^0x([0-9a-fA-F]{{2}}){{{low},{high}}}$"}
        case Text(high=high):
            return {"type": "string", "maxLength": high}
        case Flag():
            return {"type": "boolean"}
        case _:
            plain = [{"type": one} for one in ("string", "integer", "boolean", "null")]
            return {"anyOf": [*plain, {"type": "array", "items": {}}], "description": kind.name}


def field_schema(field: Field, *, in_words: bool = False) -> dict[str, Any]:
    """Describe a field as JSON Schema, with its own text before that of its kind."""
    schema = kind_schema(field.kind, in_words=in_words)
    if field.doc:
        of_kind = schema.get("description")
        schema["description"] = f"{field.doc} ({of_kind})" if of_kind else field.doc
    return schema


def parse_network_address(text: str, hrp: str) -> Address:
    """Read an address of this network.

    Raises:
        Rejected: BAD_ADDRESS; also for the address of another network.
    """
    found, address = parse_address(text)
    if found != hrp:
        raise Rejected(
            Code.BAD_ADDRESS,
            _("an address on this network begins with {hrp}1", hrp=hrp),
        )
    return address


def camel(name: str) -> str:
    """Turn a name with underscores into camelCase, as JSON-RPC names are written."""
    first, *rest = name.split("_")
    return first + "".join(part[:1].upper() + part[1:] for part in rest)


def read_plain(value: Any) -> Value:
    """Return a value of JSON as one of a program: lists become tuples, 0x-hex bytes."""
    if isinstance(value, float | dict):
        raise ValueError("a whole number")
    if isinstance(value, list):
        return tuple([read_plain(item) for item in value])
    return from_hex(value) if isinstance(value, str) and value.startswith("0x") else value
