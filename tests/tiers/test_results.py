"""`scripts/test --all --continue` runs only what has not passed, and says which code the rest ran on."""

import os
import shutil
import signal
import subprocess
import sys

import pytest

from tests.tiers.commit import ROOT, derive_seed
from tests.tiers.results import RESULTS

TESTS = """
import os, pytest
def visit(name):
    with open("log", "a") as log: print(name, file=log)
    if os.environ["KILL"] == name: os.killpg(0, 9)
    assert os.environ["FAIL"] != name
@pytest.fixture(scope="module")
def shared():
    yield
    assert os.environ["FAIL"] != "teardown"
def test_alone(): visit("alone")
def test_first(shared): visit("first")
def test_second(shared): visit("second")
def test_last(): visit("last")
"""
STEP = '#!/bin/sh\necho "$0 $*" >> log\ntest "$FAIL" != "$0"'


@pytest.fixture
def start(tmp_path):
    """Return a function that runs a sample project, and returns its status, what ran, and its output."""
    ignored = shutil.ignore_patterns("test_*", "durations.txt")
    shutil.copytree(ROOT / "tests/tiers", tmp_path / "tests/tiers", ignore=ignored)
    files = {f"scripts/{name}": STEP for name in ("sim", "programs", "histories", "fuzz", "mutants")}
    files |= {"pytest.ini": "[pytest]\naddopts = --import-mode=importlib -p xdist"}
    for name, text in (files | {"tests/test_sample.py": TESTS, "node/code.py": ""}).items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)

    def start(arguments, fail="", kill=""):
        (tmp_path / "log").write_text("")
        done = subprocess.run(
            [sys.executable, "-m", "tests.tiers.run", "--all", "-n0", *arguments.split()],
            cwd=tmp_path,
            env=os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "FAIL": fail, "KILL": kill},
            capture_output=True,
            text=True,
            start_new_session=True,
        )
        return done.returncode, (tmp_path / "log").read_text().splitlines(), done.stdout + done.stderr

    return start


@pytest.mark.parametrize("workers", [0, 1])
def test_a_killed_run_continues_and_tests_that_share_a_fixture_repeat_together(start, tmp_path, workers):
    again = f"--pytest-only --continue -n{workers}"
    assert start(again, kill="last")[:2] == (-signal.SIGKILL, ["alone", "first", "second", "last"])
    with (tmp_path / RESULTS).open("a") as file:
        file.write('\n{"results": {"cut off')
    assert start(again, fail="second")[:2] == (1, ["first", "second", "last"])
    assert start(again)[:2] == (0, ["first", "second"])
    status, ran, output = start(again)
    assert (status, ran, output.count("in an earlier run, on the present code")) == (0, [], 3)


def test_a_failed_teardown_repeats_its_file_and_a_failure_that_is_left_out_is_named(start):
    assert start("--pytest-only", fail="teardown")[0] == 1
    status, ran, output = start("--pytest-only --continue --deselect tests/test_sample.py::test_last")
    assert (status, ran) == (0, ["alone", "first", "second"])
    assert "Failed earlier and was not repeated: tests/test_sample.py::test_last" in output
    assert start("--pytest-only --continue -k misspelt")[0] == pytest.ExitCode.NO_TESTS_COLLECTED


def test_a_failed_step_repeats_with_its_seed_after_a_fix_and_older_passes_are_called_so(start, tmp_path):
    seed = derive_seed(tmp_path)
    assert start("", fail="scripts/histories")[0] == 1
    (tmp_path / "node/code.py").write_text("fixed")
    assert derive_seed(tmp_path) != seed
    status, ran, output = start("--continue")
    assert (status, ran) == (0, [f"scripts/histories --count 60 --seed {seed}"])
    assert "9 passed in an earlier run, on OTHER CODE" in output
    status, ran, output = start("")
    assert (status, len(ran)) == (0, 10) and "10 passed in this run, on the present code" in output
