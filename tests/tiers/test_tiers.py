"""Every test is in exactly one tier, the tiers keep their budgets, and the commit chooses shard and seed."""

import os
import subprocess
from collections import Counter
from pathlib import Path

import pytest

from tests.simulation import mutants
from tests.tiers import run
from tests.tiers.commit import ROOT, derive_seed, derive_turn, list_changed
from tests.tiers.durations import (
    FAST_TIER_SECONDS,
    SHARD_SECONDS,
    SYSTEM_TIER_SECONDS,
    UNIT_SECONDS_MAX,
    Duration,
    Plan,
    Tier,
    get_file,
    merge,
    read_durations,
    write_durations,
)
from tests.tiers.plugin import DURATIONS
from tests.tiers.units import SLEEPING_TEST

SAMPLE = {
    "pytest.ini": "[pytest]\nmarkers = cluster\n essential\n slow\n smoke\naddopts = --import-mode=importlib",
    "tests/tidy/test_rules.py": "def test_tidy(): pass",
    "tests/test_sample.py": """
import subprocess, time, pytest
def start(): return subprocess
@pytest.fixture
def program(): return start()
@pytest.fixture(scope="module")
def shared(): pass
def test_new(): pass
def test_measured(): pass
def test_too_long(): pass
@pytest.mark.slow
def test_long(): pass
def test_process(program): pass
def test_first_sharing(shared): pass
def test_second_sharing(shared): pass
@pytest.mark.cluster
def test_cluster(): pass
@pytest.mark.cluster
@pytest.mark.smoke
def test_smoke(): pass
@pytest.mark.slow
def test_slow(): pass
""",
    "tests/cluster/test_proxies.py": """
import pytest
@pytest.mark.parametrize("proxy", "ab")
def test_streams_last_an_hour(proxy): pass
""",
}
MEASURED = {
    "tests/test_sample.py::test_measured": Duration(2, 1, Tier.SYSTEM),
    "tests/test_sample.py::(shared, fast)": Duration(5, 2, Tier.SYSTEM),
    "tests/test_sample.py::test_too_long": Duration(SYSTEM_TIER_SECONDS + 1, 1, Tier.SYSTEM),
    "tests/test_sample.py::test_long": Duration(UNIT_SECONDS_MAX, 1, Tier.LONG),
    "tests/test_sample.py::test_slow": Duration(SHARD_SECONDS, 1, Tier.LONG),
}


@pytest.fixture
def project(tmp_path: Path) -> Path:
    for name, text in SAMPLE.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    (tmp_path / DURATIONS).parent.mkdir()
    write_durations(tmp_path / DURATIONS, MEASURED)
    return tmp_path


def run_sample(project: Path, *arguments: str) -> list[tuple[str, str]]:
    """Run the sample project as `scripts/test` would; return each test that passed, with its worker."""
    command = run.build_pytest_command(*run.parse(list(arguments)))
    command = [word for word in command if not word.startswith("--hypothesis")]
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    done = subprocess.run(
        [*command, "-p", "xdist", "-v"], cwd=project, env=environment, capture_output=True, text=True
    )
    assert done.returncode == 0, done.stdout + done.stderr
    lines = [line for line in done.stdout.splitlines() if "PASSED" in line]
    return [(line.partition("::test_")[2].split()[0], line.split()[0]) for line in lines]


def test_every_test_is_in_exactly_one_tier_and_the_longest_start_first(project: Path) -> None:
    def names(*arguments: str) -> list[str]:
        return [name for name, _ in run_sample(project, *arguments, "-n0")]

    fast, system, shards = names(), names("--system"), [names("--shard", turn) for turn in "01"]
    assert fast == ["new", "smoke"]
    assert system == ["process", "first_sharing", "second_sharing", "cluster", "measured"]
    assert shards == [["long"], ["slow"]] and names("--shard", "2") == shards[0]
    sleeping = ["streams_last_an_hour[a]", "streams_last_an_hour[b]"]
    everything = names("--all")
    assert Counter(everything) == Counter(
        [*fast, *system, *shards[0], *shards[1], *sleeping, "too_long", "tidy"]
    )
    assert everything[:5] == [*sleeping, "too_long", "long", "slow"]
    assert names("tests") == everything[2:]
    assert names(SLEEPING_TEST) == sleeping


@pytest.mark.parametrize(("selection", "sleeping"), [("test", 2), ("not an_hour", 0)])
def test_each_sleeping_test_has_an_extra_worker_to_itself(
    project: Path, selection: str, sleeping: int
) -> None:
    passed = run_sample(project, "--all", "-n1", "-k", selection)
    workers = Counter(worker for _, worker in passed)
    assert [workers[worker] for name, worker in passed if "an_hour" in name] == [1] * sleeping
    assert sorted(workers.values()) == [1] * sleeping + [11]


def test_recording_replaces_what_ran_and_forgets_deleted_tests(project: Path) -> None:
    deleted = {
        name: Duration(9, 1, Tier.SYSTEM) for name in ("tests/test_sample.py::test_gone", "tests/a.py")
    }
    write_durations(project / DURATIONS, MEASURED | deleted)
    run_sample(project, "--all", "-n1", "--record-durations", "-k", "cluster or slow or smoke or tidy")
    recorded = read_durations(project / DURATIONS)
    assert recorded.keys() == {*MEASURED, "tests/test_sample.py::test_cluster"}
    assert [name for name in MEASURED if recorded[name] != MEASURED[name]] == [
        "tests/test_sample.py::test_long",
        "tests/test_sample.py::test_slow",
    ]


def test_an_essential_test_always_runs_and_uses_up_the_budget_whichever_files_are_collected(project):
    marked = "import pytest\n@pytest.mark.slow\n@pytest.mark.essential\ndef test_marked(): pass"
    (project / "tests/test_marked.py").write_text(marked)
    unit = "tests/test_marked.py::test_marked"

    def names(*arguments):
        return {name for name, _ in run_sample(project, "--system", "-n0", *arguments)}

    assert {"marked", "measured"} <= names()
    run_sample(project, "--record-durations", "tests/test_marked.py")
    assert read_durations(project / DURATIONS)[unit].earliest is Tier.ESSENTIAL
    too_long = Duration(SYSTEM_TIER_SECONDS + 1, 1, Tier.ESSENTIAL)
    write_durations(project / DURATIONS, MEASURED | {unit: too_long})
    assert names() == {"marked", "process", "cluster"}
    assert names("tests/test_sample.py") == {"process", "cluster"}


def test_the_essential_tests_of_this_project_are_in_the_system_tier_and_count_against_its_budget():
    files = [str(path) for path in ROOT.glob("tests/**/test_*.py") if b"mark.essential" in path.read_bytes()]

    def collect(tier):
        command = run.build_pytest_command(*run.parse([tier, "-n0", "--co", "-q", "-m", "essential", *files]))
        done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
        return {line for line in done.stdout.splitlines() if "::" in line}

    marked = collect("--all")
    assert marked and marked == collect("--system")
    listed = {
        name for name, one in read_durations(ROOT / DURATIONS).items() if one.earliest is Tier.ESSENTIAL
    }
    missing = {
        get_file(name) for name in marked if not {name, f"{get_file(name)}::(shared, essential)"} & listed
    }
    assert not missing, f"Run scripts/test --record-durations {' '.join(sorted(missing))}"


def test_only_what_is_not_fast_is_listed() -> None:
    measured = {
        "a.py::quick": Duration(0.5, 1, Tier.FAST),
        "a.py::(shared, fast)": Duration(3, 10, Tier.FAST),
        "a.py::second": Duration(1, 1, Tier.FAST),
        "b.py::quick": Duration(0.1, 1, Tier.FAST),
        "b.py::process": Duration(0.1, 1, Tier.SYSTEM),
    }
    assert merge({"a.py::quick": Duration(5, 1, Tier.SYSTEM)}, measured) == {
        "a.py": Duration(3.5, 11, Tier.FAST),
        "a.py::second": Duration(1, 1, Tier.SYSTEM),
        "b.py::process": Duration(0.1, 1, Tier.SYSTEM),
    }


def test_the_longest_fast_tests_leave_a_full_fast_tier() -> None:
    old = {"a.py": Duration(FAST_TIER_SECONDS - 1, 5_000, Tier.FAST)}
    measured = {f"b.py::{seconds}": Duration(seconds, 1, Tier.FAST) for seconds in (0.9, 0.25, 0.5)}
    assert merge(old, measured) == old | {"b.py::0.9": Duration(0.9, 1, Tier.SYSTEM)}


def test_what_exceeds_the_system_tier_is_spread_evenly_over_shards() -> None:
    durations = {f"a.py::{seconds}": Duration(seconds, 1, Tier.SYSTEM) for seconds in range(1, 100)}
    plan = Plan(durations)
    assert (
        SYSTEM_TIER_SECONDS - 50 < sum(durations[name].seconds for name in plan.system) <= SYSTEM_TIER_SECONDS
    )
    assert sorted([*plan.system, *plan.shards]) == sorted(durations)
    assert max(plan.shard_seconds) - min(plan.shard_seconds) < 60
    assert plan.get_shard("a.py::unmeasured") in range(len(plan.shard_seconds))


def test_a_unit_that_is_far_longer_than_a_shard_is_in_none() -> None:
    plan = Plan({name: Duration(UNIT_SECONDS_MAX + more, 1, Tier.LONG) for more, name in enumerate("ab")})
    assert (plan.get_shard("a"), plan.get_shard("b"), plan.get_tier("b", Tier.LONG)) == (0, None, Tier.LONG)


def test_the_sleeping_tests_exist() -> None:
    file, _, name = SLEEPING_TEST.partition("::")
    assert f"def {name}" in (ROOT / file).read_text(encoding="utf-8")


def test_every_mutant_is_in_one_shard_and_runs_when_its_file_changes() -> None:
    shards = [mutants.choose([], set(), turn) for turn in range(7, 7 + mutants.SHARDS)]
    assert Counter(one for shard in shards for one in shard) == Counter(mutants.choose([], None, None))
    first = mutants.PLANTED[0]
    assert mutants.choose([], {first.file}, None) == [m for m in mutants.PLANTED if m.file == first.file]
    assert mutants.choose([], set(), None) == []


def test_random_tests_get_the_seed_of_the_commit_unless_only_pytest_is_wanted() -> None:
    for option, commands in (("--all", 5), ("--shard", 4)):
        beside, (fuzz, _) = run.list_other_commands(run.parse([option])[0], derive_seed())
        assert [command[-2:] for command in (*beside, fuzz)] == [["--seed", str(derive_seed())]] * commands
        assert run.list_other_commands(run.parse([option, "--pytest-only"])[0], 7) == ([], [])


def test_an_ignored_path_does_not_name_tests_to_run() -> None:
    assert run.list_paths(["--ignore", "tests/web", "-k", "codec", "./tests/a.py::b"]) == ["./tests/a.py::b"]


def test_shard_and_seed_follow_the_commit_with_and_without_history(tmp_path: Path) -> None:
    full, shallow, source = tmp_path / "full", tmp_path / "shallow", tmp_path / "full/node/a.py"
    source.parent.mkdir(parents=True)

    def git(*arguments: str) -> None:
        author = ["-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
        subprocess.run(["git", *author, *arguments], cwd=full, capture_output=True, check=True)

    exported = []
    for text in ("one", "two", "one"):
        source.write_text(text)
        exported.append(derive_seed(full))
    assert exported[0] == exported[2] != exported[1]
    assert (derive_turn(full), list_changed(full)) == (exported[0], set())
    git("init")
    seeds = set()
    for count in (1, 2):
        source.write_text(str(count))
        git("add", "--all")
        git("commit", "--message", "Change")
        seeds.add(derive_seed(full))
        assert derive_turn(full) == count
    assert len(seeds) == 2 and list_changed(full) == {"node/a.py"}
    git("clone", "--depth", "1", full.as_uri(), str(shallow))
    assert (derive_turn(shallow), list_changed(shallow)) == (derive_seed(full), set())
