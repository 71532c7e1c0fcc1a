"""A release, made once from this checkout by the door that makes every release."""

import fcntl
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


@pytest.fixture(scope="session")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the file that operators install, for this Python alone and packed fast; workers share it."""
    base = tmp_path_factory.getbasetemp()
    out = (base.parent if base.name.startswith("popen-gw") else base) / "release"
    python = ".".join(map(str, sys.version_info[:2]))
    command = [sys.executable, str(ROOT / "scripts/package"), "--python", python, "--level", "0"]
    with out.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not any(out.glob("coopd-*.pyz")):
            made = subprocess.run([*command, "--out", str(out)], capture_output=True, text=True, check=False)
            assert made.returncode == 0, made.stdout + made.stderr
    return next(out.glob("coopd-*.pyz"))
