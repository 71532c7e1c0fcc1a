"""Runs the README's quick start and a single founder's first commands exactly as they are written."""

import os
import re
import signal
import sys
import time
from pathlib import Path

import pytest

from tests.cluster.quick_start import ROOT, find_block, pay_and_verify, read_quick_start
from tests.cluster.test_found_alone import PASSPHRASE, environ_of, is_serving
from tests.cluster.typist import Typist
from tests.patience import PATIENCE_SECONDS

pytestmark = pytest.mark.cluster


def build_environment(home: Path) -> dict[str, str]:
    """Return the environment of a new user, which has none of this machine's settings for coopd."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("COOP", "XDG_"))}
    return kept | {"HOME": str(home), "NO_COLOR": "1", "LANG": "C.UTF-8", "LC_ALL": "C.UTF-8"}


@pytest.mark.smoke
def test_the_quick_start_of_the_readme(tmp_path_factory: pytest.TempPathFactory) -> None:
    start, second_terminal = read_quick_start()
    home = tmp_path_factory.mktemp("home")  # Short, because the path of a socket has at most 107 bytes.
    pay_and_verify(start, second_terminal, ROOT, build_environment(home))


def _sign(member: Typist, who: str) -> None:
    member.answer("Sign and send? [y/N] ", "y")
    member.answer(f"passphrase of {who}: ", PASSPHRASE)


def _found(founder: Typist) -> None:
    """Answer what `coopd found` asks, mostly with Enter."""
    for question, answer in {
        "Name of the co-operative: ": "Lakeside SACCO",
        "producers' co-op [2]: ": "",
        "Currency (three letters)": "KES",
        "Decimal places [2]: ": "",
        "Time zone [Africa/Nairobi]: ": "",
        "Price of one share, KES [500]: ": "",
        **{f"{name} limit, KES": "" for name in ("Petty", "Counter", "Payment", "Till", "Review")},
        "Your name (one word)": "wema",
        "until others join the board): ": PASSPHRASE,
        "Repeat the passphrase: ": PASSPHRASE,
        "Found the co-op with these settings? [y/N] ": "y",
    }.items():
        founder.answer(question, answer)
    words = dict(re.findall(r"(\d+) ([a-z]+)", founder.answer("two of them: ", "")))
    for place in ("3", "9"):
        founder.answer(f"Word number {place}: ", words[place])
    shown = founder.answer("written it down.", "")
    founder.answer("spare code: ", re.search(r"(?:\w{4}-){5}\w{4}", shown)[0])


def test_a_newcomer_founds_a_co_op_with_the_guide_alone(tmp_path: Path) -> None:
    """Two terminals, an empty home folder, and the commands as they stand."""
    lines = find_block("docs/operators/found.md", "coopd found\n").splitlines()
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
        while not is_serving(tmp_path / "data/coopd", int(environ["COOPD_GATEWAY_PORT"])):
            assert time.monotonic() < deadline and first.process.poll() is None, "the node does not start"
            time.sleep(0.2)
        second = Typist("\n".join(lines[2:]), environ=environ, program=("sh", "-ec"))
        for question in ("new passphrase: ", "again: "):
            second.answer(question, PASSPHRASE)
        for who in ("wema", "omari"):
            _sign(second, who)
        for question in ("national ID number: ", "again: "):
            second.answer(question, "12345678")
        second.answer("passphrase of wema: ", PASSPHRASE)
        second.answer("Sign and send? [y/N] ", "y")
        for who in ("omari", "omari"):
            _sign(second, who)
        assert second.wait() == 0, second.seen
        assert second.seen.count("to active") == 1 and "Pay 250.00 KES to wema" in second.seen
        assert "committed tx1" in second.seen
    finally:
        os.killpg(first.process.pid, signal.SIGINT)
        first.wait()
