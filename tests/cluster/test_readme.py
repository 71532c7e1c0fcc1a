"""Every command of the README, run as it stands there, on a cluster of its own."""

import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from node.devtools.localnet.cluster import LocalNet
from tests.cluster.test_found_alone import PASSPHRASE, environ_of, read_status
from tests.cluster.typist import Typist
from tests.patience import PATIENCE_SECONDS

pytestmark = pytest.mark.cluster

ROOT = Path(__file__).parents[2]
DEFAULT_HOME = "~/.local/share/coopd/localnet"


def _blocks() -> list[str]:
    text = (ROOT / "README.md").read_text(encoding="utf-8")
    return re.findall(r"```console\n(.*?)```", text, re.DOTALL)


def test_the_commands_of_the_readme(net: LocalNet) -> None:
    """What stands between the doors runs on a cluster that is up; tests/packaging runs the first block."""
    _, _, first, *blocks, last = _blocks()
    assert first == "./scripts/localnet\n" and last == "./scripts/test\n"
    script = "set -e\n" + "".join(blocks).replace(DEFAULT_HOME, str(net.home))
    assert str(net.member_home) in script
    script = script.replace(".venv/bin/", f"{Path(sys.executable).parent}/")
    done = subprocess.run(
        ["sh", "-c", script],
        cwd=ROOT,
        env={**os.environ, "COOPD_LOCALNET": str(net.home), "NO_COLOR": "1", "LANG": "C.UTF-8"},
        capture_output=True,
        text=True,
        timeout=PATIENCE_SECONDS,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "The receipt is valid. No node was trusted for this." in done.stdout
    assert done.stdout.count("committed tx1") == 2
    assert done.stdout.splitlines()[-3].startswith("n1")


def _sign(member: Typist, who: str) -> None:
    member.answer("Sign and send? [y/N] ", "y")
    member.answer(f"passphrase of {who}: ", PASSPHRASE)


def _found(founder: Typist) -> None:
    """Answer what `coopd found` asks, mostly with Enter."""
    for question, answer in {
        "Name of the co-operative: ": "Lakeside SACCO",
        "producers' co-op [2]: ": "",
        "Currency (three letters)": "KES",
        "Digits after the point [2]: ": "",
        "Time zone [Africa/Nairobi]: ": "",
        "Price of one share, KES [500]: ": "",
        "Who are you (one word)": "wema",
        "until there are others): ": PASSPHRASE,
        "The same once more: ": PASSPHRASE,
        "Found it like this? [y/N] ": "y",
    }.items():
        founder.answer(question, answer)
    words = dict(re.findall(r"(\d+) ([a-z]+)", founder.answer("two of them are asked for: ", "")))
    for place in ("3", "9"):
        founder.answer(f"Word {place} of them: ", words[place])


def test_a_newcomer_founds_a_co_op_with_the_readme_alone(tmp_path: Path) -> None:
    """Two terminals, an empty home folder, and the commands as they stand."""
    lines = _blocks()[1].splitlines()
    assert lines[:2] == ["coopd found", "coopd run"]
    environ = {
        **environ_of(tmp_path),
        "HOME": str(tmp_path),
        "XDG_DATA_HOME": str(tmp_path / "data"),
        "COOPD_HOME": str(tmp_path / "data/coopd"),
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
    }
    first = Typist("\n".join(lines[:2]), environ=environ, program=("sh", "-ec"))
    try:
        _found(first)
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (status := read_status(tmp_path / "data/coopd")) is None or not status.ready:
            assert time.monotonic() < deadline and first.process.poll() is None, "the node does not start"
            time.sleep(0.2)
        second = Typist("\n".join(lines[2:]), environ=environ, program=("sh", "-ec"))
        for _ in ("cash in", "apply", "join"):
            _sign(second, "wema")
        for question in ("new passphrase: ", "again: "):
            second.answer(question, PASSPHRASE)
        for who in ("wema", "omari", "omari", "wema"):
            _sign(second, who)
        assert second.wait() == 0, second.seen
        assert second.seen.count("to active") == 2 and "Pay 250.00 KES to omari" in second.seen
        assert "committed tx1" in second.seen
    finally:
        os.killpg(first.process.pid, signal.SIGINT)
        first.wait()
