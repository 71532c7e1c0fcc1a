"""The results that `scripts/test --all` keeps, so that `--continue` runs only what has not passed.

Each result is appended to one file as soon as it is known, and so survives a run that is killed.
"""

import json
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from tests.tiers.commit import ask_git, derive_seed, hash_files

RESULTS = ".test-results"


class Run(NamedTuple):
    """One start of `scripts/test --all`. `code` is a hash of the project's files at that moment."""

    number: int
    seed: int
    code: str
    description: str


class Result(NamedTuple):
    """The outcome of a test or a command in the run `ran_in`. `used_in` is the last run that selected it."""

    outcome: str
    ran_in: int
    used_in: int


def append(root: Path, entry: dict) -> None:
    """Write an entry in one piece. It begins a new line, in case the previous one was cut off."""
    with (root / RESULTS).open("ab", buffering=0) as file:
        file.write(b"\n" + json.dumps(entry).encode())


def read(root: Path) -> tuple[list[Run], list[tuple[str, Result]]]:
    """Return all runs and all named results, oldest first."""
    path, runs, results = root / RESULTS, [], []
    for line in path.read_bytes().splitlines() if path.exists() else []:
        with suppress(ValueError):
            entry = json.loads(line)
            runs += [Run(*entry["run"])] if "run" in entry else []
            results += [(name, Result(*one)) for name, one in entry.get("results", {}).items()]
    return runs, results


def begin_run(root: Path, is_continued: bool) -> Run:
    """Begin a run. A continued one has the seed of the first; any other sets the old results aside."""
    if not is_continued and (root / RESULTS).exists():
        (root / RESULTS).replace(root / f"{RESULTS}.old")
    runs, _ = read(root)
    commit = ask_git(root, "describe", "--always", "--dirty") or "an export"
    seed = runs[0].seed if runs else derive_seed(root)
    run = Run(len(runs), seed, hash_files(root), f"{commit}, started {time.strftime('%Y-%m-%d %H:%M')}")
    append(root, {"run": run})
    return run


class Results:
    """The file of results, as one run uses it."""

    def __init__(self, root: Path, run: int) -> None:
        self.root, self.run = root, run
        # A worker that replaces a crashed one must select the same tests, so this run's results are left out.
        self.earlier = {name: one for name, one in read(root)[1] if one.used_in < run}

    def record(self, outcomes: dict[str, str]) -> None:
        results = {name: Result(outcome, self.run, self.run) for name, outcome in outcomes.items()}
        append(self.root, {"results": results})

    def keep_passed(self, groups: list[list[str]]) -> set[str]:
        """Take over the results of each group that passed as a whole in one run, and return their names."""
        kept = {}
        for names in groups:
            found = [self.earlier.get(name) for name in names]
            if all(one and one.outcome == "passed" and one.ran_in == found[0].ran_in for one in found):
                kept |= dict.fromkeys(names, found[0]._replace(used_in=self.run))
        append(self.root, {"results": kept})
        return set(kept)

    def count_passed(self) -> Counter[int]:
        """Count what this run has selected and is known to pass, by the run in which it ran."""
        latest = dict(read(self.root)[1]).values()
        return Counter(one.ran_in for one in latest if one.used_in == self.run and one.outcome == "passed")

    def summarise(self) -> str:
        """Say which code the passes are of, and which earlier failures this run did not repeat."""
        (runs, results), code, lines = read(self.root), hash_files(self.root), []
        for number, count in sorted(self.count_passed().items()):
            when = "this run" if number == self.run else "an earlier run"
            what = "the present code" if runs[number].code == code else "OTHER CODE than the present"
            lines.append(f"{count} passed in {when}, on {what} ({runs[number].description}).")
        for name, one in dict(results).items():
            if one.outcome == "failed" and one.ran_in != self.run:
                lines.append(f"Failed earlier and was not repeated: {name}")
        return "\n".join([*lines, "With --continue, the same command runs only what has not passed."])
