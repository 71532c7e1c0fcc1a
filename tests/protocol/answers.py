"""Answers of queries with the field names of their schema. They equal plain tuples, but refuse `[n]`."""

import sys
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
    plain = namedtuple("Answer", [f"{name}_" if iskeyword(name) else name for name in names], rename=True)
    return type("Answer", (plain,), {"__getitem__": _refuse_position})


def _refuse_position(answer: Any, at: Any) -> Any:
    if sys._getframe(1).f_globals["__name__"].startswith("_pytest."):  # it shows where two tuples differ
        return tuple(answer)[at]
    raise TypeError(f"read an answer by name: {answer._fields[at]}")
