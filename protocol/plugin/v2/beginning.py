"""The first block of a module's version: it schedules the version's `begin`.

The block that puts a version in force cannot: a node that lacks the version must still come to its state.
"""

from typing import Final

from protocol.plugin.v2.declare import BEGIN, Module
from protocol.plugin.v2.tables import Count
from protocol.plugin.v2.writing import Ctx
from protocol.vm.context import Context, Environment
from protocol.vm.contract import Registry
from protocol.vm.declare import DeclaredMethod
from protocol.vm.view import View

BEGUN: Final = 0
"""Key among a module's counts, which no table has: the newest version whose `begin` was scheduled."""


def list_beginning(registry: Registry) -> list[int]:
    """List the modules whose running version has a `begin`."""
    return [
        module.id
        for module in registry.contracts
        if isinstance(module, Module) and (module.id, BEGIN) in registry.methods
    ]


def begin_module(view: View, registry: Registry, environment: Environment, number: int) -> None:
    """Schedule the `begin` of a module if its version runs for the first time."""
    module, begin = registry.methods[number, BEGIN]
    if isinstance(module, Module) and isinstance(begin, DeclaredMethod):
        ctx = Ctx(Context(view, registry, environment, module, module.address), module, BEGIN)
        if ctx.get(module.kept.counts, BEGUN) != Count(module.version):
            ctx.save(module.kept.counts, BEGUN, Count(module.version))
            ctx.at(ctx.time, begin, b"")
            view.events.pop()  # no receipt is there to carry it
