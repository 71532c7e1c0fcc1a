"""Installed by pip outside the checkout, from a wheel or a git URL, coopd runs the README's quick start."""

import json
import platform
import re
import runpy
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from node.common.commit import read_commit
from tests.cluster.quick_start import pay_and_verify, read_quick_start, run_in_shell
from tests.cluster.real_cluster import own_port
from tests.packaging.conftest import ROOT
from tests.system_tools import find_tool
from tests.tidy.conftest import list_tracked

pytestmark = pytest.mark.cluster


def fetch_build_wheels() -> Path:
    """Return a folder with the locked build backend, which pip needs to build coopd from its source."""
    package = runpy.run_path(str(ROOT / "scripts/package"))
    required = tomllib.loads((ROOT / "pyproject.toml").read_text())["build-system"]["requires"]
    lock, python = package["pick"](required), "{}.{}".format(*sys.version_info)
    return package["fetch_wheels"](lock, python, platform.machine(), package["fetch_tools"](lock))


def make_repository(folder: Path) -> Path:
    """Commit the project to a new repository, so that uncommitted changes are tested as well."""
    for name in list_tracked(ROOT):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, folder / name)
    git = [find_tool("git", "git"), "-c", "user.name=Test", "-c", "user.email=test@example.org"]
    for command in (["init"], ["add", "--all"], ["commit", "--no-gpg-sign", "--message", "Test"]):
        subprocess.run([*git, *command], cwd=folder, capture_output=True, check=True)
    return folder


def install(home: Path, wheels: Path, *wanted: str | Path) -> dict[str, str]:
    """Install into a new virtual environment; returns the variables of a shell that uses it."""
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", home / ".venv"], check=True)
    pip = [sys.executable, "-m", "pip", "--python", home / ".venv/bin/python", "install", "--no-compile"]
    done = subprocess.run(
        [*pip, "--no-index", "--find-links", wheels, *wanted], cwd=home, capture_output=True, text=True
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return {"HOME": str(home), "PATH": str(home / ".venv/bin"), "LANG": "C.UTF-8"}


@pytest.mark.slow
def test_the_manuals_cluster_tests_pass_with_the_installed_wheel(release: Path, tmp_path_factory) -> None:
    wheels, home = release.with_name("wheels"), tmp_path_factory.mktemp("home")
    package = runpy.run_path(str(ROOT / "scripts/package"))
    lock, python = package["pick"](["pytest"]), "{}.{}".format(*sys.version_info)
    more = package["fetch_wheels"](lock, python, platform.machine(), package["fetch_tools"](lock))
    environment = install(home, wheels, "--find-links", more, "pytest", next(wheels.glob("coopd-*.whl")))
    (example,) = re.findall(r"(?s)```python\n(.*?)```", (ROOT / "docs/developers/testing.md").read_text())
    assert len(example.splitlines()) <= 25
    (home / "test_coop.py").write_text(example)
    assert " 2 passed" in run_in_shell("pytest --basetemp t", home, environment)


@pytest.mark.parametrize("source", ["wheel", "git"])
def test_the_quick_start_runs_from_an_installation_by_pip(
    release: Path, tmp_path_factory: pytest.TempPathFactory, source: str
) -> None:
    # The home is short, because the path of a socket has at most 107 bytes.
    wheels, home = release.with_name("wheels"), tmp_path_factory.mktemp("home")
    checkout = ROOT if source == "wheel" else make_repository(tmp_path_factory.mktemp("repository"))
    if source == "wheel":
        wanted, origin = [next(wheels.glob("coopd-*.whl"))], "archive_info"
    else:
        url = f"git+{checkout.as_uri()}"
        wanted, origin = ["--find-links", fetch_build_wheels(), url], "vcs_info"
    environment = install(home, wheels, *wanted)
    (installed,) = home.glob(".venv/lib/python*/site-packages/coopd-*/direct_url.json")
    assert origin in json.loads(installed.read_text())

    imported = run_in_shell("python -c 'import node.cli; print(node.cli.__file__)'", home, environment)
    assert Path(imported.strip()).is_relative_to(home)
    version = run_in_shell("coopd --version 2>&1", home, environment)
    assert version.startswith(f"commit {read_commit(checkout) or 'unknown'}\n")
    pay_and_verify(f"coopd localnet up --port {own_port()}", read_quick_start()[1], home, environment)
