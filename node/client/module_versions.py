"""The versions of the modules that are installed. Importing this file loads all contracts."""

from protocol.builtins import REGISTRY
from protocol.plugin.v2 import Module


def list_versions() -> list[Module]:
    """List every version of every module here, the older one first; a plugin hides one of its number."""
    hidden = {one.id for one in REGISTRY.newer if one.code_hash}
    modules = [one for one in REGISTRY.newer if isinstance(one, Module)]
    return sorted(
        [one for one in modules if one.code_hash or one.id not in hidden], key=lambda one: one.version
    )


def list_newest() -> dict[str, Module]:
    """Return the newest version of each module, by name."""
    return {module.name: module for module in list_versions()}
