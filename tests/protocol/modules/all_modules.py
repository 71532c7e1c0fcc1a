"""Drawn programs over all modules at once; `scripts/programs --modules` runs many of them."""

from functools import cache

from node.devtools.testkit.coverage import load_scenarios, tell
from node.devtools.testkit.random_scenarios import History
from protocol.modules import MODULES
from tests.protocol.contracts.coop_world import check_books

NEWEST = {module.name: module for module in MODULES}


@cache
def tell_stories(name):
    return tell(NEWEST[name], load_scenarios(NEWEST[name]))


def run_history(seed: int, calls: int) -> History:
    coops = [coop for name in NEWEST for coop in tell_stories(name)]
    checks = [load_scenarios(module).check for module in NEWEST.values()]
    history = History(seed, list(NEWEST.values()), coops, [*checks, check_books])
    history.run(calls)
    return history
