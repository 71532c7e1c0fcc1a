"""Products are written, proposed and refused as their transcript shows."""

import shlex
import time
from contextlib import redirect_stderr, redirect_stdout
from io import StringIO
from pathlib import Path

import pytest

from node.cli.coop import app
from node.cli.member.member_session import session
from node.cli.terminal import QUIET, render_failure
from node.common.failure import Failure
from node.devtools.localnet.demo_coop import board_policy
from node.devtools.localnet.demo_genesis import demo_phrase
from protocol.addresses import format_address
from protocol.contracts.policies import compute_address
from tests.cluster.transcript import TRANSCRIPTS, Step, check_page, read_steps
from tests.node.cli.member.in_process import open_session
from tests.node.small_chain import SmallChain

PAGE = TRANSCRIPTS / "products.txt"


def run(step: Step, monkeypatch: pytest.MonkeyPatch) -> str:
    """Run a command of the page; `> FILE` writes what it prints."""
    command, _, file = step.command.partition(" > ")
    words = shlex.split(command)[1:]
    who = words[1] if words[0] == "--as" else "ada"
    monkeypatch.setattr(session, "acts_as", who)
    with redirect_stdout(StringIO()) as out, redirect_stderr(out):
        try:
            app(words[2:] if words[0] == "--as" else words, **QUIET)
        except Failure as failure:
            out.write(render_failure(failure, "en"))
    if file:
        Path(file).write_text(out.getvalue())
    return "" if file else out.getvalue()


def test_the_transcript_shows_what_its_commands_show(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    chain = SmallChain(tmp_path / "store", (int(time.time()) - 60) * 1_000, is_village=True)
    chain.commit()
    monkeypatch.chdir(tmp_path)
    for _ in open_session(chain, tmp_path / "home", monkeypatch):
        session.home.keyring.recover("dan", demo_phrase("dan"), None)
        board = format_address(compute_address(board_policy()), session.home.chain().hrp)
        session.home.save_contacts({"board": board})
        steps = read_steps(PAGE.read_text(encoding="utf-8"))
        assert len(steps) > 15
        check_page(PAGE, {step.line: run(step, monkeypatch) for step in steps})
