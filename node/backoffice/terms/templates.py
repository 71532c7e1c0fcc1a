"""Templates: default values for tables of terms, by name or by the kind of co-op."""

import tomllib
from collections.abc import Container
from functools import cache
from pathlib import Path
from typing import Any, Final

FILE: Final = Path(__file__).with_name("templates.toml")


@cache
def _load() -> dict[str, Any]:
    return tomllib.loads(FILE.read_text(encoding="utf-8"))


def list_templates(form: str) -> tuple[str, ...]:
    """Return the names of a form's templates."""
    return tuple(_load()[form])


def list_usual(form: str, kind: str, has_controls: bool = False) -> tuple[str, ...]:
    """Return the templates that a kind of co-op has of a form; the first counts where none is named."""
    layers = [_load()["usual"], *([_load()["with_controls"]["usual"]] if has_controls else [])]
    found = [kind]
    for layer in layers:
        found = layer.get(kind, {}).get(form, layer.get(form, found))
    return tuple(found)


def number_votes() -> dict[str, int]:
    """Return the number of each type of votes with which a co-op begins, by its name."""
    return {name: number for number, name in enumerate(_load()["usual"]["vote"], 1)}


def find_template(form: str, name: str, has_controls: bool = False) -> dict[str, Any]:
    """Return a template with all its values.

    Args:
        has_controls: the chain runs internal control, so the values under `with_controls` apply too.

    Raises:
        KeyError: there is none of that name.
    """
    changed = _load()["with_controls"].get(form, {}).get(name, {}) if has_controls else {}
    found = {**_load()[form][name], **changed}
    parent = found.pop("like", None)
    return found if parent is None else {**find_template(form, parent, has_controls), **found}


def find_imprest_terms(form: str, name: str) -> dict[str, Any]:
    """Return the values of a template that differ under imprest limits."""
    return dict(_load()["with_imprest"].get(form, {}).get(name, {}))


def find_savings_terms(form: str, name: str, savings: Container[str]) -> dict[str, Any]:
    """Return the values of a template that name savings products, if a co-op has all of those."""
    found: dict[str, Any] = _load()["with_savings"].get(form, {}).get(name, {})
    return found if all(product in savings for product in found.get("multiple_of", ())) else {}
