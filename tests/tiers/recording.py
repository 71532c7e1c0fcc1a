"""Measures each test during a run, and updates the file of durations at the end."""

import os
import re
import time
from collections.abc import Generator, Mapping
from pathlib import Path

import pytest

from tests.tiers.durations import Duration, Tier, add_up, get_file, merge, read_durations, write_durations
from tests.tiers.units import find_earliest_tier, name_unit

SCHEDULER_STATISTICS = Path("/proc/thread-self/schedstat")


def read_clocks() -> tuple[float, float]:
    """Return the CPU time of this process, and a clock that stops while this thread is queued for a core."""
    queued_ns = int(SCHEDULER_STATISTICS.read_text().split()[1]) if SCHEDULER_STATISTICS.exists() else 0
    return time.process_time(), time.perf_counter() - queued_ns / 1e9


def is_measured(item: pytest.Function) -> bool:
    """Return whether a test's duration has any effect on its tier."""
    is_fixed = find_earliest_tier(item) in (Tier.TIDY, Tier.SLEEPING)
    return not is_fixed and item.get_closest_marker("smoke") is None


def drop_deleted(root: Path, durations: Mapping[str, Duration]) -> dict[str, Duration]:
    """Leave out the lines whose file or test function no longer exists."""

    def exists(name: str) -> bool:
        path, function = root / get_file(name), re.search(r"::(test\w*)", name)
        return path.exists() and (not function or f"def {function[1]}(" in path.read_text(encoding="utf-8"))

    return {name: one for name, one in durations.items() if exists(name)}


class Recorder:
    """A pytest plugin. Workers attach times to their reports, and the main process adds them up.

    A test costs its own CPU time, plus the time that it waits for other processes or for timers. The waiting
    counts with the share of a core that one worker has, so the sum does not depend on the number of workers.
    """

    def __init__(self, path: Path, workers: int) -> None:
        self.path = path
        self.share = min(1, len(os.sched_getaffinity(0)) / workers)
        self.began = read_clocks()
        self.parts: dict[str, list[Duration]] = {}
        self.unfinished: set[str] = set()

    def pytest_runtest_logstart(self) -> None:
        self.began = read_clocks()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(
        self, item: pytest.Function
    ) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        if report.when == "teardown" and is_measured(item):
            cpu, elapsed = (now - then for now, then in zip(read_clocks(), self.began, strict=True))
            report.measured = name_unit(item), find_earliest_tier(item).value, cpu, max(0, elapsed - cpu)
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if not report.passed:
            self.unfinished.add(report.nodeid)
        if hasattr(report, "measured") and report.nodeid not in self.unfinished:
            unit, earliest, cpu, waited = report.measured
            self.parts.setdefault(unit, []).append(Duration(cpu + waited * self.share, 1, Tier(earliest)))

    def pytest_terminal_summary(
        self, terminalreporter: pytest.TerminalReporter, config: pytest.Config
    ) -> None:
        if not hasattr(config, "workerinput"):
            measured = {unit: add_up(parts) for unit, parts in self.parts.items()}
            old = drop_deleted(config.rootpath, read_durations(self.path))
            write_durations(self.path, merge(old, measured))
            terminalreporter.write_line(f"Recorded the durations of {len(measured)} units in {self.path}.")
