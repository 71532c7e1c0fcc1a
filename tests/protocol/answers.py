"""Answers of queries with the field names of their schema. They still equal the plain tuples."""

from collections import namedtuple
from functools import cache
from keyword import iskeyword
from typing import Any

from protocol.vm.kinds import Fields, Kind, Many, Maybe


def name_fields(kind: Kind, value: Any) -> Any:
    """Return a value of a kind with a named tuple for each record in it."""
    match kind:
        case Maybe() if value is not None:
            return name_fields(kind.kind, value)
        case Many():
            return tuple(name_fields(kind.kind, item) for item in value)
        case Fields(fields):
            items = [name_fields(field.kind, item) for field, item in zip(fields, value, strict=True)]
            return _make_type(*[field.name for field in fields])(*items)
    return value


def pick(record: Any, *names: str) -> tuple[Any, ...]:
    """Return some fields of an answer or of a stored record."""
    return tuple(getattr(record, name) for name in names)


@cache
def _make_type(*names: str) -> type:
    return namedtuple("Answer", [f"{name}_" if iskeyword(name) else name for name in names], rename=True)
