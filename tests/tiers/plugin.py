"""The pytest plugin of `scripts/test`: it selects the tests of some tiers and starts the longest first."""

import math
from collections import Counter
from pathlib import Path

import pytest

from tests.tiers.durations import Plan, Tier, get_file, read_durations
from tests.tiers.keeping import Keeper
from tests.tiers.recording import Recorder
from tests.tiers.results import Results
from tests.tiers.units import SLEEPING_TESTS, find_earliest_tier, is_sleeping, name_unit

DURATIONS = Path("tests/tiers/durations.txt")
PLAN = pytest.StashKey[Plan]()
UNMEASURED_SECONDS = {Tier.ESSENTIAL: 60, Tier.SYSTEM: 10, Tier.LONG: 60, Tier.SLEEPING: math.inf}
"""What is assumed of a test that is not listed, for the order of starting alone."""


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("tiers")
    tiers = [tier.value for tier in Tier]
    group.addoption("--tier", action="append", choices=tiers, default=[], help="run this tier; repeatable")
    group.addoption("--turn", type=int, help="of the long tier, run only the shard whose turn this is")
    group.addoption("--record-durations", action="store_true", help=f"update {DURATIONS}")
    group.addoption("--kept-run", type=int, help="keep the results as those of the run with this number")


def count_extra_workers(config: pytest.Config) -> int:
    return SLEEPING_TESTS if Tier.SLEEPING in config.option.tier else 0


def pytest_configure(config: pytest.Config) -> None:
    path = config.rootpath / DURATIONS
    config.stash[PLAN] = Plan(read_durations(path))
    if config.option.record_durations:
        config.pluginmanager.register(Recorder(path, workers=len(config.option.tx) or 1))
    if config.option.kept_run is not None:
        config.pluginmanager.register(Keeper(Results(config.rootpath, config.option.kept_run)), "keeper")
    if config.option.tx:
        config.option.tx += ["popen"] * count_extra_workers(config)


def pytest_report_header(config: pytest.Config) -> str:
    header, shards = f"tiers: {', '.join(config.option.tier)}", len(config.stash[PLAN].shard_seconds)
    if config.option.turn is None:
        return header
    return f"{header} (shard {config.option.turn % shards} of 0 to {shards - 1})"


def is_selected(config: pytest.Config, item: pytest.Function) -> bool:
    plan, unit, turn = config.stash[PLAN], name_unit(item), config.option.turn
    tier = plan.get_tier(unit, find_earliest_tier(item))
    if tier is Tier.LONG and turn is not None and plan.get_shard(unit) != turn % len(plan.shard_seconds):
        return False
    return tier in config.option.tier


def name_batch(plan: Plan, nodeid: str) -> str:
    """Name what one worker runs in one piece: a long test that is a unit by itself, or the rest of a file."""
    return nodeid if nodeid in plan.durations or is_sleeping(nodeid) else get_file(nodeid)


def estimate_seconds(plan: Plan, item: pytest.Function) -> float:
    earliest = find_earliest_tier(item)
    measured = plan.durations.get(name_unit(item))
    if measured is None and earliest is Tier.FAST:
        measured = plan.durations.get(get_file(item.nodeid))
    if measured is not None:
        return measured.mean
    is_smoke = item.get_closest_marker("smoke") is not None
    return UNMEASURED_SECONDS.get(Tier.SYSTEM if is_smoke else earliest, 0)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Function]) -> None:
    plan, selected, others = config.stash[PLAN], [], []
    for item in items:
        (selected if is_selected(config, item) else others).append(item)
    if keeper := config.pluginmanager.get_plugin("keeper"):
        passed = keeper.find_passed(selected)
        others += [item for item in selected if item.nodeid in passed]
        selected = [item for item in selected if item.nodeid not in passed]
    config.hook.pytest_deselected(items=others)
    seconds = Counter[str]()
    for item in selected:
        seconds[name_batch(plan, item.nodeid)] += estimate_seconds(plan, item)
    items[:] = sorted(selected, key=lambda item: -seconds[name_batch(plan, item.nodeid)])


def pytest_xdist_make_scheduler(config: pytest.Config, log: object) -> object:
    from tests.tiers.scheduler import Scheduler  # pytest wants to be the first to import xdist

    plan = config.stash[PLAN]
    return Scheduler(config, log, lambda nodeid: name_batch(plan, nodeid), count_extra_workers(config))
