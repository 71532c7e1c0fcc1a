"""The methods of the builtins as JSON, without words: what the pages encode, decode and build forms by.

Arguments are described as those of a module are (`description.py`), and named as JSON-RPC names them.
"""

from collections.abc import Iterator
from functools import partial
from typing import Any

from node.client.describe.description import describe_fields
from node.client.describe.display_kinds import EXCEPTIONS, find_display
from node.client.describe.schema import is_for_anybody, is_for_signers
from node.client.json_values import camel
from protocol.builtins import BUILTINS, LATER_VERSIONS, LATEST, REGISTRY
from protocol.contracts.controls.guard import find_control, list_added_roles, list_roles
from protocol.contracts.controls.table import UNGATED
from protocol.contracts.members.records import BOARD
from protocol.contracts.registry.records import COUNCIL
from protocol.plugin.v2 import Module
from protocol.vm.contract import GOV, Contract, Method


class _Keys:
    """Leaves the names of fields and choices as they are; the page looks their words up."""

    def name(self, name: str) -> str:
        return camel(name)

    def state(self, word: str) -> str:
        return word


def list_callable() -> Iterator[tuple[str, Contract, Method]]:
    """List every method that a person or a vote can call, as the newest version that has it declares it."""
    found = {
        f"{contract.name}.{method.name}": (contract, method)
        for contract in (*REGISTRY.contracts, *LATEST.contracts)
        if not isinstance(contract, Module)
        for method in contract.methods
        if is_for_signers(method) or GOV in method.capabilities
    }
    return ((name, *found[name]) for name in sorted(found))


def describe_builtins() -> dict[str, dict[str, Any]]:
    """Describe each method by its name, such as `lending.waive`."""
    exceptions = {name: where for where, names in EXCEPTIONS.items() for name in names}
    return {
        name: {
            "contract": contract.id,
            "id": method.id,
            "since": _find_first_version(contract, method),
            "fields": _rename(describe_fields(_Keys(), method.arguments, partial(find_display, name))),
            "own": camel(method.arguments[method.owner_at].name) if method.owner_at >= 0 else "",
            "offices": _list_offices(name, contract, method),
            "isForAnybody": is_for_anybody(method),
            "isVoted": GOV in method.capabilities,
            "exception": exceptions.get(name, ""),
        }
        for name, contract, method in list_callable()
    }


def _find_first_version(contract: Contract, method: Method) -> int:
    """Return the first version of a contract that has a method."""
    versions = [one for one in (*BUILTINS, *LATER_VERSIONS) if one.id == contract.id]
    return min(one.version for one in versions if any(known.id == method.id for known in one.methods))


def _list_offices(name: str, contract: Contract, method: Method) -> list[str]:
    """List the offices that call a method, also where it checks them itself."""
    control = find_control(contract, method)
    roles = (*list_roles(method), *(control.roles if control else ()), *UNGATED.get(name, ()))
    return sorted(
        {BOARD if role == COUNCIL else role for role in (*roles, *list_added_roles(contract, method))}
    )


def _rename(fields: list[dict[str, Any]]) -> list[dict[str, Any]]:
    for field in fields:
        field["name"] = field["label"]
        _rename(field.get("item", field).get("fields", []))
    return fields
