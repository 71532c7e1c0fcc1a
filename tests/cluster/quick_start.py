"""Reads the commands that the README and the manual give a new user, and runs them in a shell."""

import os
import re
import signal
import subprocess
from contextlib import suppress
from pathlib import Path
from textwrap import dedent

from tests.patience import PATIENCE_SECONDS

ROOT = Path(__file__).parents[2]


def read_blocks(page: str) -> list[str]:
    text = (ROOT / page).read_text(encoding="utf-8")
    blocks = re.findall(r"^ *```(?:console|sh)\n(.*?)^ *```$", text, re.DOTALL | re.MULTILINE)
    return [dedent(block) for block in blocks]


def read_quick_start() -> tuple[str, str]:
    """Return all commands of the README: those for the first terminal, and those for the second."""
    first, second = read_blocks("README.md")
    return first, second


def find_block(page: str, start: str) -> str:
    """Return the one block of a page that starts with this text."""
    (block,) = (block for block in read_blocks(page) if block.startswith(start))
    return block


def run_in_shell(script: str, folder: Path, environment: dict[str, str]) -> str:
    """Run commands that must all succeed, and return what they print."""
    done = subprocess.run(
        ["/bin/sh", "-ec", script],
        cwd=folder,
        env=environment,
        capture_output=True,
        text=True,
        timeout=PATIENCE_SECONDS,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def pay_and_verify(start: str, second_terminal: str, folder: Path, environment: dict[str, str]) -> None:
    """Start the demo in one terminal, pay and verify in a second, and stop the demo with Ctrl-C."""
    with subprocess.Popen(
        ["/bin/sh", "-c", f"exec {start}"],
        cwd=folder,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as demo:
        try:
            screen = ""
            while "Ctrl-C" not in screen:
                line = demo.stdout.readline()
                assert line, f"the demo ended: {screen}"
                screen += line
            assert re.search(r"http://[\w.]+:\d+/?(\s|$)", screen), f"no address of the web app: {screen}"
            assert re.findall(r"^  (n\d) ", screen, re.MULTILINE) == ["n1", "n2", "n3"]
            shown = run_in_shell(second_terminal, folder, environment)
        finally:
            with suppress(ProcessLookupError):
                os.killpg(demo.pid, signal.SIGINT)
            rest = demo.communicate(timeout=PATIENCE_SECONDS)[0]
    assert shown.count("committed tx1") == 1 and "The receipt is valid." in shown
    assert demo.returncode == 0, rest
