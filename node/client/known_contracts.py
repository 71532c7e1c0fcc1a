"""The contracts that a command can type and show. Loading all takes longer than most commands run, so a
builtin is loaded alone, when it is named.
"""

from collections.abc import Callable
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from typing import TYPE_CHECKING, Final

from protocol.types import Address

if TYPE_CHECKING:
    from node.client.rpc import RpcClient
    from protocol.vm.contract import Contract, Method, Registry

BUILTIN_NAMES: Final = {
    1: "ledger", 2: "auth", 3: "sched", 4: "registry", 6: "grants", 16: "assets", 17: "members",
    20: "treasury", 21: "multisig", 22: "voting", 23: "shares", 24: "surplus", 25: "recovery",
    26: "charges",
    30: "savings", 31: "lending", 32: "credit", 33: "security", 34: "teller", 35: "settlement",
    36: "directory", 37: "bank",
    49: "opening", 50: "audit", 51: "docs", 52: "controls", 53: "privacy",
}  # fmt: skip
"""By number; a test holds it to `protocol/builtins.py`."""
_MODULE_NAMES: Final = {"docs": "documents", "sched": "job_recovery"}
"""The modules that declare a builtin's newest version, where they have another name."""


class KnownContracts:
    """The contracts of one chain, in the versions in which a client types and shows them.

    Args:
        connect: returns a connection to a node, which is asked only when a version is in doubt. Without
            it, every contract is taken in its newest version.
        has_plugins: plugins are installed in this process, so the node decides all versions.
    """

    def __init__(
        self, connect: "Callable[[], RpcClient] | None" = None, *, has_plugins: bool = False
    ) -> None:
        self.has_plugins = has_plugins
        self._connect = connect
        self._registry: Registry | None = None

    def get(self, key: int | str) -> "Contract | None":
        """Return the contract of a number or a name; None when there is none."""
        name = BUILTIN_NAMES.get(key) if isinstance(key, int) else key
        if name in BUILTIN_NAMES.values() and not self.has_plugins:
            return _load_builtin(name)
        every = self.load_registry()
        return every.by_id.get(key) if isinstance(key, int) else every.by_name.get(key)

    def get_method(self, contract: int, number: int) -> "tuple[Contract, Method] | None":
        """Return the method of two numbers with its contract; None when there is none."""
        found = self.get(contract)
        return next(((found, one) for one in found.methods if one.id == number), None) if found else None

    def find_name(self, address: Address) -> str | None:
        """Return the name of the contract whose account an address is; None for anybody else's."""
        if self.has_plugins:
            return next((one.name for one in self.load_registry().contracts if one.address == address), None)
        return _name_addresses().get(address)

    def load_registry(self) -> "Registry":
        """Return the builtins in their newest versions; with plugins, all as the chain runs them.

        A module is there in the version that is on, else in its newest one.

        Raises:
            Failure: the node does not answer; it is asked only with plugins, or two versions of a module.
        """
        from node.client.module_versions import list_newest, list_versions
        from protocol.builtins import NEWEST, REGISTRY

        registry = self._registry
        if registry is None:
            modules = {module.id: module.version for module in list_newest().values()}
            has_choice = self.has_plugins or len(list_versions()) > len(modules)
            running = self.fetch_versions() if has_choice else {}
            others = running if self.has_plugins else dict(NEWEST)
            pairs = sorted((others | {n: running.get(n) or newest for n, newest in modules.items()}).items())
            registry = REGISTRY.at(tuple([pair for pair in pairs if REGISTRY.find(*pair) is not None]))
            assert registry is not None, "every version in it was found"
        if self._connect is not None:  # Otherwise it may outlive the installation of a plugin.
            self._registry = registry
        return registry

    def fetch_versions(self) -> dict[int, int]:
        """Ask which version the chain runs of each contract, apart from the first versions of builtins."""
        rows = self._connect().call("registry_versions")["value"] if self._connect else ()
        return {int(row["contract"]): int(row["version"]) for row in rows}


INSTALLED: Final = KnownContracts()
"""The builtins and modules of this software, for readers that have no node to ask."""


@cache
def _load_builtin(name: str) -> "Contract":
    """Load the newest version of a builtin."""
    from protocol.vm.contract import Contract

    module = import_module(f"protocol.contracts.{_MODULE_NAMES.get(name, name)}")
    if hasattr(module, "__path__"):
        module = import_module(".contract", module.__name__)
    versions = [one for one in vars(module).values() if isinstance(one, Contract) and one.name == name]
    return max(versions, key=lambda one: one.version)


@cache
def _name_addresses() -> dict[Address, str]:
    """Name the accounts of builtins and modules; a module is called as its folder."""
    from pkgutil import iter_modules

    from protocol.vm.contract import compute_contract_address

    package = find_spec("protocol.modules")
    assert package is not None, "it ships with this file"
    modules = [found.name for found in iter_modules(package.submodule_search_locations)]
    return {compute_contract_address(name): name for name in (*BUILTIN_NAMES.values(), *modules)}
