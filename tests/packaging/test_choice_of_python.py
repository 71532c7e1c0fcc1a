"""`scripts/setup` and the installer find a suitable Python; the interpreters are stand-ins."""

import json
import platform
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

from tests.cluster.quick_start import find_block
from tests.packaging.conftest import ROOT

OWN = ".local/lib/coopd/python/bin"
TOOLS = ("cat", "cut", "dirname", "rm", "sha256sum", "tr")

STAND_IN = """#!/bin/sh
case "$*" in
    *"version_info[:3]"*) echo {version}.1 ;;
    *"version_info[:2]"*) echo {version} ;;
    *ensurepip*) [ {kind} != without-venv ] ;;
    *sysconfig*) echo {kind} ;;
    *) echo "chosen: $0"; exit 9 ;;
esac
"""


def run_among(pythons: dict[str, str], command: list[str | Path], home: Path) -> str:
    """Run a command with these interpreters, of which those in a/ and b/ are on PATH; returns its output."""
    for name, description in pythons.items():
        version, kind = description.split()
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text(
            "#!/bin/sh\nexit 127" if kind == "shim" else STAND_IN.format(version=version, kind=kind)
        )
        (home / name).chmod(0o755)
    (home / "tools").mkdir()
    for tool in TOOLS:
        (home / "tools" / tool).symlink_to(shutil.which(tool))
    environment = {"HOME": str(home), "PATH": f"{home}/a:{home}/b:{home}/tools"}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    return (done.stdout + done.stderr).replace(f"{home}/", "")


@pytest.mark.parametrize(
    ("pythons", "said"),
    [
        ({"a/python3.13": "3.13 plain", "b/python3": "3.11 optimised"}, "chosen: b/python3\n"),
        ({"a/python3.11": "3.11 plain", "b/python3.11": "3.11 optimised"}, "chosen: b/python3.11"),
        ({"a/python3.11": "3.11 plain", "b/python3.12": "3.12 plain"}, "chosen: b/python3.12"),
        ({"a/python3.13": "3.13 without-venv", "b/python3.11": "3.11 plain"}, "chosen: b/python3.11"),
        ({"a/python3.13": "3.13 free-threaded", "b/python3": "3.11 plain"}, "chosen: b/python3\n"),
        ({"a/python3": "3.14 optimised", f"{OWN}/python3": "3.13 optimised"}, f"chosen: {OWN}/python3"),
        ({"a/python3.12": "3.12 shim", ".pyenv/versions/3.12.1/bin/python3": "3.12 plain"}, "chosen: .pyenv"),
        ({"a/python3": "3.10 optimised"}, "Why: a/python3 is 3.10.1."),
        ({}, "Why: there is no python3."),
    ],
)
def test_setup_prefers_an_optimised_python_that_works(
    tmp_path: Path, pythons: dict[str, str], said: str
) -> None:
    (tmp_path / "checkout/scripts").mkdir(parents=True)
    for name in ("scripts/setup", "pyproject.toml", "requirements.lock"):
        shutil.copy(ROOT / name, tmp_path / "checkout" / name)
    assert said in run_among(pythons, [tmp_path / "checkout/scripts/setup"], tmp_path)


def run_installer(pythons: dict[str, str], home: Path) -> str:
    """Run an installer that has wheels only for Python 3.7 and 3.8."""
    release = {"version": "0.2.0", "platform": f"linux-{platform.machine()}", "pythons": "3.7 3.8"}
    with zipfile.ZipFile(home / "coopd.pyz", "w") as archive:
        archive.write(ROOT / "scripts/installer.py", "__main__.py")
        archive.writestr("release.json", json.dumps(release))
    return run_among(pythons, [sys.executable, home / "coopd.pyz", "--prefix", home / ".local"], home)


@pytest.mark.parametrize(
    ("pythons", "chosen"),
    [
        ({"a/python3.8": "3.8 shim", "b/python3.7": "3.7 plain"}, "b/python3.7"),
        ({"a/python3.8": "3.8 plain", f"{OWN}/python3.7": "3.7 plain"}, f"{OWN}/python3.7"),
    ],
)
def test_the_installer_runs_again_under_a_python_that_fits(
    tmp_path: Path, pythons: dict[str, str], chosen: str
) -> None:
    assert run_installer(pythons, tmp_path) == f"chosen: {chosen}\n"


def test_without_one_the_installer_gives_the_command_of_the_guide(tmp_path: Path) -> None:
    command = find_block("docs/operators/install.md", "micromamba").strip()
    assert command.replace("~/", "").replace("3.13", "3.8") in run_installer({}, tmp_path)


@pytest.mark.parametrize("minor", [10, 14])
def test_a_release_is_built_by_the_checkouts_python_if_the_systems_does_not_fit(
    tmp_path: Path, minor: int
) -> None:
    (tmp_path / "scripts").mkdir()
    shutil.copy(ROOT / "scripts/package", tmp_path / "scripts")
    (tmp_path / "scripts/setup").symlink_to(shutil.which("true"))
    pretend = (
        f"import runpy, sys; sys.version_info = (3, {minor}); runpy.run_path(sys.argv[1], None, '__main__')"
    )
    command = [sys.executable, "-c", pretend, tmp_path / "scripts/package"]
    assert run_among({".venv/bin/python": "3.13 plain"}, command, tmp_path) == "chosen: .venv/bin/python\n"
