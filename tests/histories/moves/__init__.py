"""The moves of all contracts. Each file is named after its contract or topic, and declares `moves`.

A method of a built-in contract must be called by a move, or be left out with a reason, unless only its own
contract's jobs can call it. The module `bridge` needs a second chain, which `scripts/programs --modules` has.
"""

from functools import partial
from importlib import import_module
from pkgutil import iter_modules

from node.devtools.testkit.coverage import load_scenarios
from protocol.modules import MODULES
from tests.histories.world import KitReader

ALL_MOVES = tuple(import_module(f"{__name__}.{file.name}").moves for file in iter_modules(__path__))


def _check_module(module, world):
    reader = KitReader(world.coop.state)
    reader.check_books()
    load_scenarios(module).check(reader)


INVARIANTS = (
    *[invariant for moves in ALL_MOVES for invariant in moves.invariants],
    *[(module.name, partial(_check_module, module)) for module in MODULES],
)
