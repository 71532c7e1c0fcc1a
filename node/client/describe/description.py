"""A module as JSON, in one language: what the members' page draws its screens from and signs by."""

from collections.abc import Callable, Iterable
from typing import Any, Protocol, TypeAlias

from node.client.describe.module_formatter import AMOUNTS, ModuleTexts
from node.client.describe.schema import (
    find_own_argument,
    is_for_anybody,
    is_for_signers,
    list_actions,
    list_answer_fields,
    list_commands,
)
from protocol.plugin.v2 import ContractError, Module, Money, Number, Object, Retry
from protocol.plugin.v2.values import SECRET
from protocol.vm.contract import Method, Query, Role
from protocol.vm.kinds import HASH, Data, Field, Fields, Flag, Integer, Kind, Many, Maybe, Named, Text

Display: TypeAlias = Callable[[Field], dict[str, Any]]
"""Returns what to add to the description of a field, or of each item if it is a list."""


class Wording(Protocol):
    """What fields and named numbers are called."""

    def name(self, name: str, /) -> str: ...

    def state(self, word: str, /) -> str: ...


def describe_module(module: Module, language: str, running: Iterable[Module]) -> dict[str, Any]:
    """Describe a module; `objects` has its own ones, then those of the running modules that it needs."""
    wording = ModuleTexts(module, language)
    keepers = [module, *[one for one in running if one.name in module.needs]]
    codes = [error.code for error in module.errors]
    return {
        "name": module.name,
        "contract": module.id,
        "version": module.version,
        "title": wording.pick(module.words.title),
        "purpose": wording.pick(module.words.purpose),
        "objects": [
            _describe_object(ModuleTexts(one, language), kind) for one in keepers for kind in one.objects
        ],
        "methods": [_describe_method(wording, one) for one in list_commands(module) if _is_for_page(one)],
        "events": {
            one.name: {
                "sentence": wording.pick(module.words.events[one.name]),
                "fields": describe_fields(wording, one.fields),
            }
            for one in module.events
            if one.name in module.words.events
        },
        "finalErrors": [
            int(one) for one in codes if isinstance(one, ContractError) and one.retry is Retry.NEVER
        ],
    }


def _is_for_page(method: Method) -> bool:
    """Leave out what only votes call, and what takes proofs or other bytes that programs alone can give."""
    return is_for_signers(method) and all(_can_be_typed(field.kind) for field in method.arguments)


def _can_be_typed(kind: Kind) -> bool:
    match kind:
        case Maybe(kind=inner) | Many(kind=inner):
            return _can_be_typed(inner)
        case Fields(fields=fields):
            return all(_can_be_typed(field.kind) for field in fields)
        case Data(high=high):
            return high <= HASH.high
    return isinstance(kind, Integer | Text | Flag)


def _describe_object(wording: ModuleTexts, kind: Object) -> dict[str, Any]:
    fields, module = list_answer_fields(kind.one), wording.module
    state = next((field.kind for field in fields if field.name == kind.state), None)
    states: dict[Any, str] = dict(state.words) if isinstance(state, Named) else {None: ""}
    return {
        "name": kind.name,
        "module": module.name,
        "label": wording.name(kind.name),
        "warning": wording.pick(module.words.warning),
        **{part: getattr(kind, part) for part in ("title", "state", "asset", "next", "hidden")},
        "one": _describe_query(wording, kind.one),
        "listed": _describe_query(wording, kind.listed),
        "mine": None if kind.mine is None else _describe_query(wording, kind.mine),
        "states": {
            word.replace(" ", "_"): {
                "next": wording.pick(module.words.next.get(word, ("", ""))),
                "actions": [method.name for method in list_actions(module, kind, number)],
            }
            for number, word in states.items()
        },
    }


def _describe_query(wording: ModuleTexts, query: Query) -> dict[str, Any]:
    return {
        "name": query.name,
        "arguments": [field.name for field in query.arguments],
        "fields": describe_fields(wording, list_answer_fields(query)),
        "page": query.result.high if isinstance(query.result, Many) else 0,
    }


def _describe_method(wording: ModuleTexts, method: Method) -> dict[str, Any]:
    offices = [one.name for one in method.capabilities if isinstance(one, Role)]
    return {
        "name": method.name,
        "id": method.id,
        "sentence": wording.sentence(method),
        "own": find_own_argument(wording.module, method),
        "offices": [] if is_for_anybody(method) else offices,
        "fields": describe_fields(wording, method.arguments),
    }


def describe_fields(
    wording: Wording, fields: Iterable[Field], display: Display = lambda _: {}
) -> list[dict[str, Any]]:
    """Describe the arguments of a method, or the fields of a record."""
    described = []
    for field in fields:
        kind = _describe_kind(wording, field.kind, display)
        kind.get("item", kind).update(display(field))
        described.append({"name": field.name, "label": wording.name(field.name), **kind})
    return described


def _describe_kind(wording: Wording, kind: Kind, display: Display) -> dict[str, Any]:
    """Describe a kind by its `form`; bounds of numbers are text, since JSON has none that large."""
    match kind:
        case Maybe(kind=inner):
            return {**_describe_kind(wording, inner, display), "isOptional": True}
        case Many(kind=inner, low=low, high=high):
            return {"form": "list", "item": _describe_kind(wording, inner, display), "low": low, "high": high}
        case Fields(fields=fields):
            return {"form": "record", "fields": describe_fields(wording, fields, display)}
        case Integer():
            return {
                "kind": kind.name,
                "low": str(kind.low),
                "high": str(kind.high),
                **_name_form(wording, kind),
            }
        case Data(name="seal"):
            return {"form": "seal", "high": SECRET.high}
        case Data(name=name, low=low, high=high):
            return {"form": name if name == "address" else "bytes", "low": low, "high": high}
        case Text(high=high):
            return {"form": "text", "high": high}
    return {"form": "flag" if isinstance(kind, Flag) else "other"}


def _name_form(wording: Wording, kind: Integer) -> dict[str, Any]:
    if kind.name in AMOUNTS:
        of, asset = (kind.of, kind.asset) if isinstance(kind, Money) else ("asset", "")
        return {"form": "money", "of": of, "asset": asset}
    if isinstance(kind, Named):
        options = [[n, word.replace(" ", "_"), wording.state(word)] for n, word in kind.words.items()]
        return {"form": "choice", "options": options}
    return {"form": "object" if isinstance(kind, Number) else "number"}
