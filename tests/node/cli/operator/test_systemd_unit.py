"""The systemd unit that `coopd service` prints, read by systemd itself."""

import subprocess
from pathlib import Path

import pytest

from node.cli.operator.systemd_unit import HOMES, make_unit
from node.common.config import Config
from tests.system_tools import find_tool

EXPOSURE_MAX = 15
"""In tenths, as systemd-analyze rates a unit; below 20 is called OK."""


@pytest.fixture
def analyze() -> str:
    return find_tool("systemd-analyze", "systemd")


@pytest.fixture
def program(tmp_path: Path) -> Path:
    """Return a program whose path holds what systemd reads in a way of its own."""
    program = tmp_path / "a b%h $HOME" / "coopd"
    program.parent.mkdir()
    program.write_text("#!/bin/sh\n")
    program.chmod(0o755)
    return program


def test_systemd_takes_the_unit_and_rates_it_well(analyze: str, program: Path, tmp_path: Path) -> None:
    config = Config(program.parent / "data", operator="Salt\n100% of us")
    unit = tmp_path / "coopd.service"
    unit.write_text(make_unit(config, [str(program)], "daemon"))
    assert run(analyze, "verify", str(unit)) == ""
    run(analyze, "security", "--offline=true", f"--threshold={EXPOSURE_MAX}", str(unit))
    program.unlink()
    assert "is not executable" in run(analyze, "verify", str(unit), code=1)


@pytest.mark.parametrize(
    ("home", "passphrase_file", "seen"),
    [
        (HOMES[0] / "ada" / "node", "", "read-only"),
        (Path("/srv/node"), f"{HOMES[1]}/word", "read-only"),
        (Path("/srv/home"), "", "yes"),
    ],
)
def test_homes_of_people_are_hidden_unless_the_node_lives_in_one(
    home: Path, passphrase_file: str, seen: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("sys.prefix", "/opt/coopd")
    monkeypatch.setattr("sys.base_prefix", "/usr")
    config = Config(home, passphrase_file=passphrase_file)
    assert f"\nProtectHome={seen}\n" in make_unit(config, ["/opt/coopd/bin/coopd"], "coopd")


def run(*command: str, code: int = 0) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stderr
