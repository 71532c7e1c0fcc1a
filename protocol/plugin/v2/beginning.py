"""The first block of a module's version: it schedules the version's `begin`.

The block that puts a version in force cannot: a node that lacks the version must still come to its state.
"""

from collections.abc import Callable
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


def begin_modules(view: View, registry: Registry, make_environment: Callable[[], Environment]) -> None:
    """Schedule `begin` for each module that has one and runs in its version for the first time."""
    for module in registry.contracts:
        _, begin = registry.methods.get((module.id, BEGIN), (None, None))
        if isinstance(module, Module) and isinstance(begin, DeclaredMethod):
            ctx = Ctx(Context(view, registry, make_environment(), module, module.address), module, BEGIN)
            if ctx.get(module.kept.counts, BEGUN) != Count(module.version):
                ctx.save(module.kept.counts, BEGUN, Count(module.version))
                ctx.at(ctx.time, begin, b"")
                view.events.pop()  # no receipt is there to carry it
