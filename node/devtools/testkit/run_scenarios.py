"""Run the stories of one version of a module, then programs that are drawn from them.

A program of its own, so that interpreter and hash seed can differ between runs (`conformance.py` compares):

    PYTHONHASHSEED=1 python -m node.devtools.testkit.run_scenarios FOLDER_OR_NAME VERSION PROGRAMS

A plugin has its stories in `stories.py`, beside the file of its contract; the rules for sources do not hold
there. They are those of its newest version.
"""

import json
import sys
from typing import Any

from node.common.plugins.loading import find_file, find_shipped, load
from node.devtools.testkit.coverage import list_missing_words, list_needed, list_untold, load_scenarios, tell
from node.devtools.testkit.fuzz import open_source
from node.devtools.testkit.kit import ScenarioFailed
from node.devtools.testkit.random_scenarios import History
from protocol.builtins import REGISTRY
from protocol.modules import MODULES
from protocol.plugin.v2 import Module
from protocol.vm.contract import Contract


def load_versions(place: str) -> tuple[Contract, ...]:
    """Load the versions of a shipped module or a plugin that are to be tried."""
    if find_shipped(place):
        contracts: tuple[Contract, ...] = tuple([one for one in MODULES if one.name == place])
    else:
        source = open_source(place)
        sys.path.insert(0, str(source.root))
        contracts = load(source)
    newest = {one.id: one for one in sorted(contracts, key=lambda one: one.version)}
    return tuple([one for one in contracts if not isinstance(one, Module) or newest[one.id] is one])


def try_module(place: str, version: int, programs: int) -> dict[str, Any]:
    """Run the trial; returns a digest of each block, lines for people, and problems."""
    module = next(one for one in load_versions(place) if isinstance(one, Module) and one.version == version)
    where = ""
    if module.code_hash:
        REGISTRY.install((module,))
        source = open_source(place)
        where = ".".join([*source.entries[0][0].split(".")[:-1], "stories"])
        if not find_file(source, where).is_file():
            return {"roots": [], "lines": [], "problems": [f"it has no stories: {find_file(source, where)}"]}
    told = load_scenarios(module, where)
    try:
        coops = tell(module, told)
        history = History(0, list_needed(module), coops, [told.check])
        history.run(programs)
    except ScenarioFailed as failed:
        return {
            "roots": [],
            "lines": [],
            "problems": [", ".join([str(failed), *getattr(failed, "__notes__", ())])],
        }
    lines = [f"story: {story.title}" for story in told.stories]
    lines.append(f"{history.tried.total()} drawn calls, {history.done.total()} succeeded")
    missing = list_missing_words(module)
    lines += [f"no words in both languages for: {', '.join(missing)}"] if missing else []
    roots = [digest.hex() for coop in (*coops, history.coop) for digest in coop.digests]
    return {"roots": roots, "lines": lines, "problems": list_untold(module, coops)}


if __name__ == "__main__":
    print(json.dumps(try_module(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))))
