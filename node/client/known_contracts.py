"""The contracts that a command can type and show. Loading all takes longer than most commands run, so a
builtin is loaded alone, when it is named.
"""

from functools import cache
from importlib import import_module
from importlib.util import find_spec
from pkgutil import iter_modules
from typing import TYPE_CHECKING, Final

from node.cli.member.member_session import session
from protocol.types import Address

if TYPE_CHECKING:
    from protocol.vm.contract import Contract, Method

BUILTIN_NAMES: Final = {
    1: "ledger", 2: "auth", 3: "sched", 4: "registry", 6: "grants", 16: "assets", 17: "members",
    20: "treasury", 21: "multisig", 22: "voting", 23: "shares", 24: "surplus", 25: "recovery",
    30: "savings", 31: "lending", 32: "credit", 33: "security", 49: "opening", 50: "audit", 51: "docs",
}  # fmt: skip
"""By number; a test holds it to `protocol/builtins.py`."""


def get_contract(key: int | str) -> "Contract | None":
    """Return the contract of a number or a name; None when there is none."""
    name = BUILTIN_NAMES.get(key) if isinstance(key, int) else key
    if name in BUILTIN_NAMES.values() and not session.has_plugins:
        return _load_builtin(name)
    every = session.contracts()
    return every.by_id.get(key) if isinstance(key, int) else every.by_name.get(key)


def get_method(contract: int, number: int) -> "tuple[Contract, Method] | None":
    """Return the method of two numbers with its contract; None when there is none."""
    found = get_contract(contract)
    return next(((found, one) for one in found.methods if one.id == number), None) if found else None


def name_contract(address: Address) -> str | None:
    """Return the name of the contract whose account an address is; None for anybody else's."""
    if session.has_plugins:
        return next((one.name for one in session.contracts().contracts if one.address == address), None)
    return _name_addresses().get(address)


@cache
def _load_builtin(name: str) -> "Contract":
    """Load the newest version of a builtin."""
    from protocol.vm.contract import Contract

    module = import_module(f"protocol.contracts.{'documents' if name == 'docs' else name}")
    if hasattr(module, "__path__"):
        module = import_module(".contract", module.__name__)
    versions = [one for one in vars(module).values() if isinstance(one, Contract) and one.name == name]
    return max(versions, key=lambda one: one.version)


@cache
def _name_addresses() -> dict[Address, str]:
    """Name the accounts of builtins and modules; a module is called as its folder."""
    from protocol.vm.contract import compute_contract_address

    package = find_spec("protocol.modules")
    assert package is not None, "it ships with this file"
    modules = [found.name for found in iter_modules(package.submodule_search_locations)]
    return {compute_contract_address(name): name for name in (*BUILTIN_NAMES.values(), *modules)}
