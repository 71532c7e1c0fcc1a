"""What the schema of a module says to the shell: versions, objects, and which arguments people give."""

from collections.abc import Iterable
from typing import Any, Final, NamedTuple, TypeAlias

from node.client.module_versions import list_newest, list_versions
from protocol.codec import Value
from protocol.plugin.v2 import VOTE, Module, Number, Object
from protocol.vm.contract import Method, Owner, Query, Signed, System
from protocol.vm.kinds import Field, Fields, Flag, Kind, Many, Maybe, bare

ASSET: Final = "asset"
"""The name of the kind, and of the argument that is the co-op's first currency unless one is named."""
AFTER: Final = "after"
MANDATE: Final = "grant"
"""The name of its kind."""
_BOOKKEEPING: Final = ("job", "cursor", "hold", MANDATE)
"""Kinds whose numbers mean nothing to a member."""


class Given(NamedTuple):
    """A value with its kind."""

    kind: Kind
    value: Value


Scope: TypeAlias = dict[str, Given]
"""The arguments of a call, or the fields of an event or an answer, by name."""


def name_values(fields: Iterable[Field], values: Any) -> Scope:
    """Return values by the names of their fields."""
    return {field.name: Given(bare(field.kind), value) for field, value in zip(fields, values, strict=True)}


def find_module(number: object) -> Module | None:
    """Return the newest version of the module that has a number."""
    return next((module for module in reversed(list_versions()) if module.id == number), None)


def find_object(module: Module, name: str) -> tuple[Module, Object] | None:
    """Return what a `Number` counts, with its module: this one, or one that it needs."""
    newest = list_newest()
    keepers = (module, *[newest[needed] for needed in module.needs if needed in newest])
    return next(((keeper, one) for keeper in keepers for one in keeper.objects if one.name == name), None)


def list_answer_fields(query: Query) -> tuple[Field, ...]:
    """Return the fields of what a query answers, or of each item of its list; a plain value is `value`."""
    kind = bare(query.result)
    kind = kind.kind if isinstance(kind, Many) else kind
    return kind.fields if isinstance(kind, Fields) else (Field("value", kind),)


def name_rows(query: Query, answer: Any) -> list[Scope]:
    """Return the plain answer of a query as records: none, one, or those of its list."""
    kind, fields = bare(query.result), list_answer_fields(query)
    items = () if answer is None else answer if isinstance(kind, Many) else (answer,)
    is_record = isinstance(kind.kind if isinstance(kind, Many) else kind, Fields)
    return [name_values(fields, item if is_record else (item,)) for item in items]


def is_for_signers(method: Method) -> bool:
    """Return whether somebody can call a method by his signature."""
    return not all(isinstance(one, System) for one in method.capabilities)


def list_commands(module: Module) -> list[Method]:
    """List the methods that people call or propose."""
    return [method for method in module.methods if is_for_signers(method) or VOTE in method.capabilities]


def find_own_argument(module: Module, method: Method) -> str:
    """Return the argument that means the signer: its owner, or whose part of an object anybody may settle."""
    if method.owner_at >= 0:
        return method.arguments[method.owner_at].name
    whose = {one.mine.arguments[1].name for one in module.objects if one.mine is not None}
    names = [field.name for field in method.arguments if field.name in whose]
    return names[0] if names and VOTE not in method.capabilities and is_for_anybody(method) else ""


def is_for_anybody(method: Method) -> bool:
    """Return whether a method asks for no office and no vote."""
    return any(isinstance(one, Owner | Signed) for one in method.capabilities)


def find_subject(method: Method, name: str) -> str:
    """Return the first argument of a method that is an object of a name; empty: none."""
    counted = [f.name for f in method.arguments if isinstance(f.kind, Number) and f.kind.name == name]
    return counted[0] if counted else ""


def list_actions(module: Module, kind: Object, state: Value) -> list[Method]:
    """List the methods that may make sense for an object in a state; where none are declared, all on it."""
    declared = [methods for of, methods in kind.actions if of == state or not kind.state]
    wanted = [method.id for methods in declared for method in methods]
    commands = {method.id: method for method in list_commands(module)}
    if not kind.actions:
        return [method for method in commands.values() if find_subject(method, kind.name)]
    return [commands[number] for number in dict.fromkeys(wanted) if number in commands]


def is_optional(kind: Kind) -> bool:
    """Return whether a value may be left out: it is then nil, no, or an empty list."""
    return isinstance(kind, Maybe | Flag) or (isinstance(kind, Many) and not kind.low)


def leave_out(kind: Kind) -> Value:
    """Return the value of what was left out."""
    return False if isinstance(kind, Flag) else () if isinstance(kind, Many) else None


def flatten(scope: Scope) -> Scope:
    """Return the fields of a record, with those of each record in it in its place unless a name is taken."""
    flat: Scope = {}
    for name, (kind, value) in scope.items():
        inner = name_values(kind.fields, value) if isinstance(kind, Fields) and value else {}
        flat |= inner if inner and not inner.keys() & {*scope, *flat} else {name: Given(kind, value)}
    return flat


def list_facts(scope: Scope, besides: Iterable[str] = ()) -> list[str]:
    """List the fields that tell a member something: no zero, no empty one, no number of a job."""
    told = {*besides, ASSET}
    return [
        name
        for name, (kind, value) in scope.items()
        if name not in told and value and kind.name not in _BOOKKEEPING
    ]
