"""Long commands show their progress on standard error, all in one way."""

import sys
from itertools import count
from types import SimpleNamespace

import pytest

from node.cli import terminal as module
from node.cli.terminal import LOG_SECONDS, Terminal
from node.common.progress import BLOCKS_CHECKED, reporting, track
from tests.node.cli.operator.test_recovery import north  # noqa: F401


def set_pace(monkeypatch, seconds):
    """Let so much time pass between two reports."""
    monkeypatch.setattr(module, "time", SimpleNamespace(monotonic=count(0, seconds).__next__))


def work(terminal, items=4):
    with reporting(terminal.show_progress):
        assert list(track(BLOCKS_CHECKED, range(items), items + 1)) == [*range(items)]
    terminal.show("result", "result")


def test_a_log_gets_a_line_at_intervals_and_a_short_step_gets_none(monkeypatch, capsys):
    set_pace(monkeypatch, LOG_SECONDS / 2)
    work(Terminal(), 2)
    assert capsys.readouterr() == ("result\n", "")
    work(Terminal(), 5)
    assert capsys.readouterr() == ("result\n", "blocks checked: 3 of 6\nblocks checked: 5 of 6\n")
    for silent in (Terminal(quiet=True), Terminal(json=True)):
        work(silent)
        assert capsys.readouterr().err == ""


def test_a_terminal_has_one_line_which_is_erased_before_other_output(monkeypatch, capsys):
    set_pace(monkeypatch, 1)
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    terminal = Terminal()
    for done in range(3):
        terminal.show_progress(BLOCKS_CHECKED, done, 9)
    terminal.warn("warning")
    lines = ["", "blocks checked: 1 of 9", "blocks checked: 2 of 9", "warning\n"]
    assert capsys.readouterr().err.split("\r\x1b[K") == lines


@pytest.mark.parametrize(
    ("command", "steps"),
    [
        ("snapshot create", ["records read", "records written"]),
        ("snapshot verify", ["chunks"]),
        ("backup run another", ["blocks written"]),
        ("backup verify backup", ["blocks checked", "sealed files checked"]),
        ("backup verify --books backup", ["blocks executed"]),
        ("backup restore backup", ["blocks executed"]),
        ("db check --books", ["blocks checked", "journal entries"]),
        ("export csv --out books.csv", ["journal entries"]),
    ],
)
def test_a_long_command_reports_each_step_to_its_end(north, monkeypatch, command, steps):  # noqa: F811
    north.ok("snapshot create")
    north.ok("backup run backup")
    reports = []
    monkeypatch.setattr(Terminal, "show_progress", lambda self, *report: reports.append(report))
    north.ok(command)
    ended = [step.id for step, done, total in reports if done == total]
    assert all(any(one.startswith(step) for one in ended) for step in steps), ended
