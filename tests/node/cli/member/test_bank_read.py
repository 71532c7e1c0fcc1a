"""`coop bank read` prints a statement or its problems, and needs neither a home nor a node."""

import json

import pytest

from node.cli.member.bank_read import read
from node.cli.member.member_session import session
from node.cli.terminal import Terminal
from tests.node.client.statements.samples import SAMPLES

STATEMENT = SAMPLES / "payroll/bank-04-12.csv"


def test_the_manual_shows_what_is_printed(monkeypatch, capsys):
    monkeypatch.setattr(session, "terminal", Terminal())
    read(STATEMENT, currency="KES")
    manual = (SAMPLES.parents[4] / "docs/reference/statements.md").read_text(encoding="utf-8")
    assert f"--currency KES\n{capsys.readouterr().out}```" in manual


def test_a_problem_gives_exit_code_1_and_is_translated(monkeypatch, capsys):
    monkeypatch.setattr(session, "terminal", Terminal(json=True, language="zh"))
    with pytest.raises(SystemExit, match="1"):
        read(STATEMENT)
    found = json.loads(capsys.readouterr().out)
    assert [(one["code"], one["where"]) for one in found["problems"]] == [("currency", "第 1 份对账单")]
    assert [entry["amount"] for entry in found["statements"][0]["entries"]] == ["15000.00", "8200.00"]


def test_a_payer_cannot_steer_the_terminal(monkeypatch, capsys, tmp_path):
    monkeypatch.setattr(session, "terminal", Terminal())
    (tmp_path / "file").write_text("03/04/2027,Ann\x1b[2J,5.00\n")
    read(tmp_path / "file", currency="KES", dates="mdy", columns="day,text,amount")
    assert "  2027-03-04  5.00  Ann [2J\n" in capsys.readouterr().out
