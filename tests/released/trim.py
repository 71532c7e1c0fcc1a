"""Shorten new files of the baseline, so that CI can replay all of it: python -m tests.released.trim FILE...

Each test keeps its beginning, and goes on to the last step that adds a method or a branch of a contract
version to the baseline. Steps that another file already has are kept only where later steps need them.
"""

from tests.released import branch_probes

branch_probes.install()

# ruff: noqa: E402
import gc
import sys
import time
from collections import defaultdict
from pathlib import Path

import msgpack

from protocol.builtins import REGISTRY
from protocol.contracts.registry.upgrades import get_versions
from protocol.vm.view import View
from tests.released.baseline import (
    FILES,
    HERE,
    Recording,
    Replay,
    list_path,
    read_recordings,
    write_recordings,
)

BEGINNING_SECONDS = 0.05
"""The processor time that each test keeps anyway, because amounts and dates matter as well as branches."""
NUMBERS = {contract.name: contract.id for contract in (*REGISTRY.contracts, *REGISTRY.newer)}


def find_repeated(recordings):
    """Return the steps that an earlier step equals, with everything that leads to it."""
    first, originals = {}, {None: None}
    for step in [step for recording in recordings for step in recording.steps]:
        key = originals[step.parent], msgpack.packb((step.planted, step.inputs, step.result))
        originals[step] = first.setdefault(key, step)
    return {step for step, original in originals.items() if original is not step}


def measure(recordings, repeated):
    """Return the seconds of each step, and the methods and branches that it adds to its recording."""
    replay, measured = Replay(), {}
    for recording in recordings:
        seen = defaultdict(set)
        for own in [step for step in recording.steps if step not in repeated]:
            for step in list_path(own, measured):
                versions = get_versions(View(replay.prepare(step)))
                branch_probes.hits.clear()
                began = time.process_time()
                assert replay.execute(step) == step.result, recording.name
                seconds, new = time.process_time() - began, branch_probes.hits - seen[versions]
                seen[versions] |= new
                running = dict(versions)
                branches = [(hit, running.get(NUMBERS.get(branch_probes.owners[hit]), 1)) for hit in new]
                measured[step] = seconds, (*step.reached, *branches)
    return measured


def choose_steps(fixed, recordings, measured, repeated):
    kept, covered = set(), set()

    def keep(last):
        for step in list_path(last, kept):
            kept.add(step)
            covered.update(measured[step][1])

    def list_new(recording):
        return [step for step in recording.steps if step not in repeated]

    for step in [step for recording in fixed for step in list_new(recording)]:
        keep(step)
    for recording in recordings:
        left = BEGINNING_SECONDS
        for step in list_new(recording):
            left -= sum(measured[one][0] for one in list_path(step, kept))
            if left < 0:
                break
            keep(step)
    total = {None: 0}
    for step, (seconds, _) in measured.items():
        total[step] = total[step.parent] + seconds
    for step in sorted(measured, key=total.get):
        if not covered.issuperset(measured[step][1]):
            keep(step)
    return kept


def main(paths):
    gc.disable()  # a collection would count as the time of some step
    others = [path for path in sorted(HERE.resolve().glob(f"*/{FILES}")) if path not in paths]
    files = {path: list(read_recordings(path)) for path in (*others, *paths)}
    fixed, new = ([one for path in group for one in files[path]] for group in (others, paths))
    repeated, measured = find_repeated(fixed + new), {}
    for recordings in files.values():
        measured |= measure(recordings, repeated)
    kept = choose_steps(fixed, new, measured, repeated)
    for path in paths:
        trimmed = [Recording(one.name, [step for step in one.steps if step in kept]) for one in files[path]]
        write_recordings(path, [one for one in trimmed if one.steps])
    print(f"The baseline has {len(kept)} steps that take {sum(measured[step][0] for step in kept):.0f} s.")


if __name__ == "__main__":
    sys.exit(main([Path(name).resolve() for name in sys.argv[1:]]) if sys.argv[1:] else __doc__)
