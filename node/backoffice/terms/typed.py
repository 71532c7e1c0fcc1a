"""A table of terms as the fields of a form on a screen: each value as text, and the text read back."""

import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, NamedTuple, TypeAlias

from node.backoffice.terms.context import Coop
from node.backoffice.terms.decision import Decision, decide
from node.backoffice.terms.form import (
    CHANGES,
    CURRENCY,
    LIKE,
    Form,
    Key,
    choose_like,
    find_like,
    find_method,
    write_terms,
)
from node.backoffice.terms.notation import (
    Choice,
    Each,
    MethodName,
    Named,
    Notation,
    Range,
    Steps,
    Switch,
    Unreadable,
    YesNo,
)
from node.backoffice.terms.templates import list_templates
from node.common.parsing import normalise
from protocol.codec import Value
from protocol.vm.contract import GOV

Typed: TypeAlias = str | list[str]


class Entry(NamedTuple):
    """A key with its present value.

    Args:
        value: a list if several of the options are chosen.
        options: what can be chosen, as it is written and as the contract takes it; None: the value is typed.
    """

    key: Key
    value: Typed
    options: dict[str, Value] | None


def choose_template(form: Form, like: str, coop: Coop) -> str:
    """Return the template from which a new item starts: the one that is asked for, or the usual one."""
    return like if like in list_templates(form.name) else choose_like(form, {}, coop)


def list_entries(form: Form, coop: Coop, changes: str | None, like: str = "") -> list[Entry] | None:
    """List what can be set of a new item, or changed of one that exists; None if that does not exist."""
    keys = [key for key in form.list_keys(coop) if not _is_decided(key, coop)]
    if changes is None:
        table = {
            CURRENCY: coop.currency.symbol,
            **(find_like(form, choose_template(form, like, coop), coop) or {}),
        }
        table["name"] = ""
    elif (existing := coop.find_existing(form.name, changes)) is None:
        return None
    else:
        table = write_terms(form, existing.arguments, coop)
        keys = [key for key in keys if _can_change(form, key, coop)]
    return [_make_entry(key, table.get(key.name, key.off), coop) for key in keys]


def decide_typed(
    form: Form, coop: Coop, changes: str | None, like: str, typed: Mapping[str, Typed]
) -> Decision:
    """Return what the edited values of a form decide.

    Raises:
        BadTerms: with all problems at once.
    """
    table = {name: _read(form.find_key(name), text) for name, text in typed.items()}
    if changes is not None:
        return decide(form, {**table, CHANGES: changes}, coop)
    unnamed = {"name": ""} if form.find_key("name") else {}
    return decide(form, {**unnamed, **table, LIKE: choose_template(form, like, coop)}, coop)


def _is_decided(key: Key, coop: Coop) -> bool:
    """Return whether a key leaves no choice: the next free number, or the only currency."""
    return key.name == "number" or (key.fields == ("asset",) and len(coop.currencies) == 1)


def _can_change(form: Form, key: Key, coop: Coop) -> bool:
    if not form.set_by:
        return key.name != form.known_by
    return any(field.name in key.fields for field in find_method(form.set_by, coop)[1].arguments[1:])


def _make_entry(key: Key, written: Any, coop: Coop) -> Entry:
    with suppress(Unreadable):  # A template counts in shares, or names what this co-op does not have.
        written = key.notation.write(key.notation.read(written, coop), coop)
    options = _list_options(key.notation, coop)
    return Entry(
        key, written if options is not None and isinstance(written, list) else _write(key, written), options
    )


def _list_options(notation: Notation, coop: Coop) -> dict[str, Value] | None:
    match notation:
        case Each(item=item):
            return _list_options(item, coop)
        case Choice(words=words):
            return {word: int(number) for word, number in words.items()}
        case Switch(no=no, yes=yes):
            return {no: False, yes: True}
        case YesNo():
            return {"no": False, "yes": True}
        case Named(numbers=numbers, nothing=nothing):
            return {**({} if nothing is None else {nothing: 0}), **getattr(coop, numbers)}
        case MethodName():
            return {
                f"{contract.name}.{method.name}": (contract.id, method.id)
                for contract in coop.registry.contracts
                for method in contract.methods
                if GOV in method.capabilities
            }
    return None


def _write(key: Key, written: Any) -> str:
    match written:
        case None:
            return ""
        case bool():
            return "yes" if written else "no"
        case list():
            return (" - " if isinstance(key.notation, Range) else ", ").join(map(str, written))
        case dict():
            return "; ".join([f"{begins}: {counts}" for begins, counts in written.items()])
    return str(written)


def _read(key: Key | None, typed: Typed) -> Any:
    """Turn bands that were typed as `0: 2 %; 10,000: 3 %` into a table. All else is read as it stands."""
    if key is None or not isinstance(key.notation, Steps) or not isinstance(typed, str):
        return typed
    pairs = [re.split(" *: *", part.strip()) for part in normalise(typed).split(";") if part.strip()]
    return {pair[0]: pair[1] for pair in pairs} if all(len(pair) == 2 for pair in pairs) else typed
