"""The conformance check of a plugin: its source keeps the rules, and it runs deterministically.

Each version runs the same random programs in processes of their own, under two hash seeds, plainly and with
`-O`, on each interpreter that is named; every block must end with the same root. Nothing but a failed program
may come out of a method, no invariant may break, the books must balance, every method must be seen to
succeed, and its gas must be near that of a transfer. A module of version 2 of the interface runs its stories
and programs drawn from them instead (`run_scenarios.py`). What it cannot see is in
docs/developers/modules.md.
"""

import json
import os
import statistics
import subprocess
import sys
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path
from typing import Any, Final

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.plugins.lint import lint
from node.common.plugins.loading import find_shipped, read_modules, read_shipped
from node.devtools.testkit.fuzz import open_source
from node.devtools.testkit.run_scenarios import load_versions
from protocol.plugin.v2 import Module

PROGRAMS: Final = 800
SEEDS: Final = ("0", "4294967295")
GAS_BAND: Final = 3.0
GAS_SAMPLES_MIN: Final = 5
"""Fewer successes say nothing about time."""
RUN_TIMEOUT_SECONDS: Final = 600.0


@dataclass(frozen=True, slots=True)
class Report:
    """What was found.

    Args:
        lines: for people.
        problems: none: the plugin conforms.
    """

    lines: tuple[str, ...]
    problems: tuple[str, ...]


def check(place: str, programs: int = PROGRAMS, pythons: tuple[str, ...] = ()) -> Report:
    """Check a plugin by the folder of its project or as name==version, or a shipped module by its name.

    Args:
        programs: random programs of each run.
        pythons: interpreters that have what the core needs; this one is always tried.

    Raises:
        OperationError: plugin.missing, plugin.version, plugin.malformed.
    """
    shipped = find_shipped(place)
    source, read = shipped or open_source(place), read_shipped if shipped else read_modules
    breaches = [str(breach) for module, _ in source.entries for breach in lint(read(source, module))]
    package = source.package.strip()
    if breaches:
        return Report((f"{package}: the source breaks rules",), tuple(dict.fromkeys(breaches)))
    lines, problems = [f"{package}: the source keeps the rules"], list[str]()
    for contract in load_versions(place):
        title = f"contract {contract.id} {contract.name} version {contract.version}"
        lines += [title, f"  fingerprint {contract.compute_fingerprint().hex()}"]
        compare = _compare_stories if isinstance(contract, Module) else _compare
        told, found = compare(place, contract.version, programs, pythons)
        lines += [f"  {line}" for line in told]
        problems += [f"{title}: {problem}" for problem in found]
    return Report(tuple(lines), tuple(problems))


def _run_everywhere(
    trial: str, place: str, version: int, programs: int, pythons: tuple[str, ...]
) -> tuple[list[dict[str, Any]], list[str], list[str]]:
    """Run the same trial in different processes; returns what each found, what to tell, and the problems."""
    runs: list[dict[str, Any]] = []
    lines, problems = [], list[str]()
    for python in dict.fromkeys((sys.executable, *pythons)):
        for seed in SEEDS:
            for flags in ((), ("-O",)):
                name = f"{Path(python).name if python != sys.executable else 'this Python'}, seed {seed}"
                name += " -O" if flags else ""
                runs.append(_run(python, (*flags, "-m", trial, place, str(version), str(programs)), seed))
                pairs = zip_longest(runs[0]["roots"], runs[-1]["roots"])
                same = next((n for n, (one, other) in enumerate(pairs) if one != other), None)
                if same is not None:
                    problems.append(f"{name}: block {same + 1} has another root")
                problems += runs[-1]["problems"]
        lines.append(f"{python}: {len(runs[0]['roots'])} blocks, {len(SEEDS)} hash seeds, plain and -O")
    return runs, lines, problems


def _compare_stories(
    place: str, version: int, programs: int, pythons: tuple[str, ...]
) -> tuple[list[str], list[str]]:
    """Compare the runs of a module's stories; returns what to tell, and the problems."""
    runs, lines, problems = _run_everywhere(
        "node.devtools.testkit.run_scenarios", place, version, programs, pythons
    )
    return [*runs[0]["lines"], *lines], list(dict.fromkeys(problems))


def _compare(
    place: str, version: int, programs: int, pythons: tuple[str, ...]
) -> tuple[list[str], list[str]]:
    """Compare the runs of random programs; returns what to tell, and the problems."""
    runs, lines, problems = _run_everywhere("node.devtools.testkit.fuzz", place, version, programs, pythons)
    for name, told in runs[0]["methods"].items():
        # What else the machine does makes one run of several slow, so it is their median that counts.
        ratios = [run["methods"][name]["ratio"] for run in runs if run["methods"][name]["ratio"] is not None]
        ratio: float | None = statistics.median(ratios) if ratios else None
        failed = sum(told["codes"].values())
        gas = "no gas measured" if ratio is None else f"gas x {ratio:.2f} of a transfer"
        lines.append(f"{name:<20} {told['ok']:>6} succeeded {failed:>6} failed   {gas}")
        if not told["ok"]:
            problems.append(f"{name} never succeeded: nothing is known about it; try more programs")
        is_measured = told["ok"] >= GAS_SAMPLES_MIN
        if ratio is not None and is_measured and not 1 / GAS_BAND <= ratio <= GAS_BAND:
            problems.append(
                f"{name}: one gas takes {ratio:.2f} times that of a transfer; change its base gas"
            )
    return lines, list(dict.fromkeys(problems))


def _run(python: str, arguments: tuple[str, ...], seed: str) -> dict[str, Any]:
    here = Path(__file__).resolve().parents[3]
    paths = [str(here), *[path for path in os.environ.get("PYTHONPATH", "").split(os.pathsep) if path]]
    done = subprocess.run(
        [python, *arguments],
        capture_output=True,
        text=True,
        timeout=RUN_TIMEOUT_SECONDS,
        env={**os.environ, "PYTHONHASHSEED": seed, "PYTHONPATH": os.pathsep.join(paths)},
    )
    if done.returncode:
        last = done.stderr.strip().splitlines()[-1:] or ["no word"]
        raise OperationError(
            "plugin.malformed",
            _(
                "The plugin was not tested: {python} exited with status {returncode}.",
                python=python,
                returncode=done.returncode,
            ),
            SENTENCE(text=last[0]),
            _("specify an interpreter that has coincurve and msgpack, or correct the plugin"),
        )
    found: dict[str, Any] = json.loads(done.stdout)
    return found
