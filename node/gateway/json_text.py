"""Strict JSON: one text, one value, nothing that two parsers could read differently.

Refused beyond what RFC 8259 refuses: duplicate names, numbers that no 64-bit reader keeps, NaN and
infinities, lone surrogates, other encodings than UTF-8, nesting deeper than the limit.

*Source*: docs/internals/network-and-storage.md#gateway.
"""

import json
from math import isinf
from typing import Any, Final, NoReturn

import msgspec

from node.common.i18n.message import _

JSON_DEPTH_MAX: Final = 16
INTEGER_CHARS_MAX: Final = 20
NUMBER_CHARS_MAX: Final = 128
_SHORT_BYTES: Final = 512


class BadJson(ValueError):
    """The text is not the JSON that is accepted here; the message says why, without repeating it."""


def count_values(data: bytes, enough: int) -> int:
    """Count the values of a text without making any. An empty array or object counts as two.

    Up to `enough` the count may be too high, and far above it too low. Cost: a few ms a MiB.
    """
    if (count := _count_marks(data)) <= enough:
        return count
    if b"\\" in data:
        data = data.replace(b"\\\\", b"").replace(b'\\"', b"")
    # Now every second quote opens a string, and a value has two at most: its name and itself.
    parts = data.split(b'"', 4 * enough + 4)
    return max(len(parts) // 4, _count_marks(b"".join(parts[::2])))


def _count_marks(data: bytes) -> int:
    return 1 + len(data) - len(data.translate(None, b",[{"))


def parse_json(data: bytes, depth_max: int = JSON_DEPTH_MAX) -> Any:
    """Parse a whole text.

    Raises:
        BadJson: and nothing else, whatever the bytes.
    """
    try:
        text = data.decode("utf-8")
        value = _DECODER.decode(text)
    except BadJson:
        raise
    except (ValueError, RecursionError) as failure:
        raise BadJson(_explain(failure)) from None
    if _depth(value) > depth_max:
        raise BadJson(f"nested deeper than {depth_max}")
    if "\\ud" in text or "\\uD" in text:
        _refuse_surrogates(value)
    return value


def write_json(value: Any) -> bytes:
    """Write a text that takes no more memory than its length: msgspec leaves half as much again behind it."""
    text = msgspec.json.encode(value)
    return text if len(text) < _SHORT_BYTES else bytes(memoryview(text))


def _explain(failure: Exception) -> str:
    match failure:
        case RecursionError():
            return "nested far too deep"
        case json.JSONDecodeError(msg=message, pos=position):
            return f"{message} at character {position}"
        case UnicodeDecodeError(start=start):
            return f"not UTF-8 at byte {start}"
        case _:
            return "not JSON"


def _refuse_constant(name: str) -> NoReturn:
    raise BadJson(_("{name} is not valid JSON", name=name))


def _parse_integer(text: str) -> int:
    if len(text) > INTEGER_CHARS_MAX:
        raise BadJson(f"a whole number of more than {INTEGER_CHARS_MAX} characters")
    return int(text)


def _parse_fraction(text: str) -> float:
    if len(text) > NUMBER_CHARS_MAX:
        raise BadJson(f"a number of more than {NUMBER_CHARS_MAX} characters")
    value = float(text)
    if isinf(value):
        raise BadJson("a number beyond every range")
    return value


def _read_object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    value = dict(pairs)
    if len(value) != len(pairs):
        raise BadJson("a name stands twice in one object")
    return value


def _depth(value: Any) -> int:
    """Count the levels of arrays and objects, without recursion."""
    depth = 0
    level = [value]
    while containers := [item for item in level if type(item) is dict or type(item) is list]:
        depth += 1
        level = []
        for item in containers:
            level += item.values() if type(item) is dict else item
    return depth


def _refuse_surrogates(value: Any) -> None:
    try:
        msgspec.json.encode(value)
    except UnicodeEncodeError:
        raise BadJson("a lone surrogate") from None


_DECODER: Final = json.JSONDecoder(
    object_pairs_hook=_read_object,
    parse_constant=_refuse_constant,
    parse_int=_parse_integer,
    parse_float=_parse_fraction,
)
