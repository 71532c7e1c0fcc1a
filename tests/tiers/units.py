"""What a test's marks, fixtures and code say about it without running it."""

import inspect
from collections.abc import Callable, Iterator
from functools import cache
from types import CodeType

import pytest

from tests.tiers.durations import Tier, get_file

SLEEPING_TEST = "tests/cluster/test_proxies.py::test_streams_last_an_hour"
"""The start of the names of the tests that wait for an hour and use almost no CPU time."""
SLEEPING_TESTS = 2

PROCESS_NAMES = {"subprocess", "multiprocessing", "run_process", "open_process", "find_tool", "leave_out"}
"""Code that uses one of these names starts a process, or needs a Debian or npm package."""


def is_sleeping(nodeid: str) -> bool:
    return nodeid.startswith(SLEEPING_TEST)


def is_test_code(function: object) -> bool:
    return inspect.isfunction(function) and function.__module__.rpartition(".")[0].startswith("tests")


def list_names(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for inner in filter(inspect.iscode, code.co_consts):
        yield from list_names(inner)


@cache
def starts_processes(function: Callable[..., object]) -> bool:
    """Return whether a function, or a function of the tests that it calls, uses one of `PROCESS_NAMES`."""
    seen, waiting = set(), [function]
    while waiting:
        current = inspect.unwrap(waiting.pop())
        if is_test_code(current) and current not in seen:
            seen.add(current)
            names = set(list_names(current.__code__))
            if names & PROCESS_NAMES:
                return True
            waiting += filter(inspect.isfunction, map(current.__globals__.get, names))
    return False


def list_fixtures(item: pytest.Function) -> list[pytest.FixtureDef]:
    """List the project's own fixtures that a test uses, directly or through other fixtures."""
    definitions = item._fixtureinfo.name2fixturedefs.values()
    return [one for overrides in definitions for one in overrides if is_test_code(one.func)]


def find_earliest_tier(item: pytest.Function) -> Tier:
    """Return the earliest tier that a test may run in, however little time it takes."""
    marks = {mark.name for mark in item.iter_markers()}
    if item.nodeid.startswith("tests/tidy/"):
        return Tier.TIDY
    if is_sleeping(item.nodeid):
        return Tier.SLEEPING
    if "smoke" in marks:
        return Tier.FAST
    if "essential" in marks:
        return Tier.ESSENTIAL
    if marks & {"slow", "nightly"}:
        return Tier.LONG
    functions = [item.function, *(fixture.func for fixture in list_fixtures(item))]
    return Tier.SYSTEM if "cluster" in marks or any(map(starts_processes, functions)) else Tier.FAST


def shares_fixture(item: pytest.Function) -> bool:
    return any(fixture.scope != "function" and not fixture._autouse for fixture in list_fixtures(item))


def name_unit(item: pytest.Function) -> str:
    """Return the name under which a test is measured and placed.

    The tests of a file that share a fixture form one unit: they share its cost, and may build on each other.
    """
    if shares_fixture(item):
        return f"{get_file(item.nodeid)}::(shared, {find_earliest_tier(item)})"
    return item.nodeid
