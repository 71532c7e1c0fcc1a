"""Run the tests. Without options this runs the fast tier; with paths, the tests in those paths.

Other arguments go to pytest. docs/internals/contributing.md#test-tiers describes the tiers.
"""

import argparse
import os
import shlex
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise

from tests.tiers.commit import ROOT, derive_seed, derive_turn
from tests.tiers.durations import Tier, get_file
from tests.tiers.results import Results, begin_run

WORKERS_MAX = 20
"""With the two extra workers, as many as `own_port` has ranges of ports for."""
OPTIONS_WITH_PATHS = ("--deselect", "--ignore", "--ignore-glob")

Command = list[str]


def parse(arguments: list[str]) -> tuple[argparse.Namespace, list[str]]:
    """Return this script's options, and the arguments for pytest."""
    parser = argparse.ArgumentParser(prog="scripts/test", description=__doc__, allow_abbrev=False)
    parser.add_argument("--system", action="store_true", help="real processes, browser, proxies, packaging")
    parser.add_argument(
        "--shard",
        nargs="?",
        type=int,
        const=derive_turn(),
        metavar="N",
        help="a share of the long tests and mutants, with fuzzing and simulation; by default this commit's",
    )
    parser.add_argument("--all", action="store_true", help="everything, which takes over an hour")
    parser.add_argument(
        "--continue",
        action="store_true",
        dest="is_continued",
        help="with --all: only what has not passed yet",
    )
    parser.add_argument("--pytest-only", action="store_true", help="no fuzzing, simulation or mutants")
    parser.add_argument("--record-durations", action="store_true", help="update tests/tiers/durations.txt")
    options, rest = parser.parse_known_args(arguments)
    has_tier = options.system or options.shard is not None
    if options.all and has_tier:
        parser.error("--all includes --system and every shard")
    if options.record_durations and (has_tier or not (options.all or list_paths(rest))):
        parser.error("--record-durations measures whole files, so it needs --all or paths")
    if options.is_continued and not options.all:
        parser.error("--continue needs --all, since only that keeps its results")
    if options.is_continued and options.record_durations:
        parser.error("--record-durations measures whole files, so it cannot be combined with --continue")
    return options, rest


def list_paths(arguments: list[str]) -> list[str]:
    """List the arguments that name tests to run."""
    return [
        argument
        for previous, argument in pairwise(["", *arguments])
        if previous not in OPTIONS_WITH_PATHS
        and (ROOT / get_file(argument)).resolve().is_relative_to(ROOT / "tests")
    ]


def build_pytest_command(options: argparse.Namespace, rest: list[str]) -> Command:
    paths = list_paths(rest)
    # One worker more than there are cores uses the time in which tests wait.
    settings = [f"--numprocesses={min(len(os.sched_getaffinity(0)) + 1, WORKERS_MAX)}"]
    if options.all:
        tiers = list(Tier)
    elif options.system or options.shard is not None:
        tiers = [Tier.ESSENTIAL, Tier.SYSTEM] if options.system else []
        if options.shard is not None:
            tiers.append(Tier.LONG)
            settings.append(f"--turn={options.shard}")
    elif paths:
        # Naming a file or a folder does not start the tests that sleep for an hour; naming them does.
        names_tests = all("::" in path for path in paths)
        tiers, settings = [tier for tier in Tier if tier is not Tier.SLEEPING or names_tests], []
    else:
        tiers = [Tier.FAST]
        settings.append("--hypothesis-profile=fast")
    if options.record_durations:
        settings.append("--record-durations")
    plugin = ["-p", "tests.tiers.plugin", *(f"--tier={tier}" for tier in tiers)]
    return [sys.executable, "-m", "pytest", *plugin, *settings, *rest]


def list_other_commands(options: argparse.Namespace, seed: int) -> tuple[list[Command], list[Command]]:
    """Return what runs beside pytest at a low priority, and what has time limits and so runs after it."""
    if options.pytest_only or not (options.all or options.shard is not None):
        return [], []
    histories, programs, calls, inputs = (
        (300, 45_000, 9_000, 1_500_000) if options.all else (100, 15_000, 3_000, 500_000)
    )
    beside = [
        f"scripts/sim --seeds {histories} --heights 200 --seed {seed}",
        f"scripts/programs --count {programs} --seed {seed}",
        f"scripts/programs --modules --count {calls} --seed {seed}",
    ]
    beside += [f"scripts/histories --count 60 --seed {seed}"] if options.all else []
    after = [
        f"scripts/fuzz --inputs {inputs} --seed {seed}",
        "scripts/mutants" if options.all else f"scripts/mutants --changed --shard {options.shard}",
    ]
    return [line.split() for line in beside], [line.split() for line in after]


def run_step(command: Command, in_background: bool = False) -> tuple[bool, str]:
    """Run a command; return whether it passed, and its report with the command that repeats it."""
    began = time.monotonic()
    if in_background:
        niced = ["nice", "-n", "19", *command]
        done = subprocess.run(niced, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    else:
        done = subprocess.run(command, check=False)
    passed = done.returncode == 0
    line = f"{'ok' if passed else 'FAIL':4} {time.monotonic() - began:5.0f} s  {shlex.join(command)}"
    return passed, line if passed else f"{done.stdout or ''}{line}"


def run_unless_passed(
    command: Command, kept: Results | None, in_background: bool = False
) -> tuple[bool, str]:
    name = shlex.join(command)
    if kept and kept.keep_passed([[name]]):
        return True, f"ok   earlier  {name}"
    passed, report = run_step(command, in_background)
    if kept:
        kept.record({name: "passed" if passed else "failed"})
    return passed, report


def main() -> int:
    options, rest = parse(sys.argv[1:])
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # otherwise every worker compiles all tests again
    run = begin_run(ROOT, options.is_continued) if options.all else None
    pytest_command = build_pytest_command(options, [f"--kept-run={run.number}", *rest] if run else rest)
    beside, after = list_other_commands(options, run.seed if run else derive_seed())
    if not beside:
        os.execv(sys.executable, pytest_command)
    print("These run as well:", *map(shlex.join, beside + after), sep="\n  ", flush=True)
    kept = Results(ROOT, run.number) if run else None
    with ThreadPoolExecutor(1) as pool:
        background = pool.map(lambda command: run_unless_passed(command, kept, in_background=True), beside)
        try:
            results = [
                run_step(pytest_command),
                *(run_unless_passed(one, kept) for one in after),
                *background,
            ]
        finally:
            pool.shutdown(cancel_futures=True)  # after Ctrl-C, start nothing more
    print(*(report for _, report in results), sep="\n")
    if kept:
        print(kept.summarise())
    return 0 if all(passed for passed, _ in results) else 1


if __name__ == "__main__":
    sys.exit(main())
