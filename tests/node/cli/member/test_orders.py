"""Standing orders: one that always fails waits in quarantine, is shown so, and is sent on by its owner."""

import time
from pathlib import Path

import pytest

from node.cli.member.cash import list_orders, retry_order
from node.common.failure import Failure
from protocol.params import JOB_RETRY_SECONDS
from tests.node.cli.member.in_process import open_session
from tests.node.cli.member.member_shell import Village
from tests.node.job_chain import allow_self, order
from tests.node.small_chain import SmallChain


def test_an_order_in_quarantine_is_shown_and_runs_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    began = int(time.time()) - 60 - sum(JOB_RETRY_SECONDS)
    chain = SmallChain(tmp_path / "store", began * 1_000)
    monkeypatch.setattr("time.time", lambda: float(chain.executor.head.time_ms // 1_000))
    chain.commit(allow_self(chain, "ada"))
    chain.commit(order(chain, "ada", "cy", 1 << 50, 2))
    for _ in open_session(chain, tmp_path / "home", monkeypatch):
        list_orders()
        assert "order 1" in capsys.readouterr().out
        with pytest.raises(Failure) as refused:
            retry_order(1)
        assert "not in quarantine" in refused.value.what, refused.value
        for seconds in (2, *JOB_RETRY_SECONDS):
            chain.commit_later(seconds)
        list_orders()
        assert "quarantined   8 runs" in capsys.readouterr().out
        retry_order(1)
        list_orders()
        assert "waits   8 runs" in capsys.readouterr().out


def list_grants(typed: Village) -> list[int]:
    return list(typed.json("--as bo query grants by_grantor bo")["value"])


def test_an_order_that_is_refused_or_tried_leaves_no_grant(typed: Village) -> None:
    for rest, why in (
        ("2039-01-01", "is in the past"),
        ("2141-01-01", "too far ahead"),
        ("2041-02-30", "no day 30"),
        ("01/04/2041", "can mean"),
        ("2041-02-03 --until 2041-02-02", "before it begins"),
    ):
        code, text = typed(f"--as bo -y standing-order create cy 5 {rest}")
        assert code == 2 and why in text
    for day in ("2040-1-2", "2040/01/02", "2.1.2040", "tomorrow", "２０４０年1月2日"):
        assert "first on 2040-01-02 00:00" in typed.ok(f"--as bo standing-order create cy 5 {day} --dry-run")
    assert not typed.daemon.submitted


def test_grant_and_order_come_and_go_together_when_somebody_takes_the_number(typed: Village) -> None:
    others = ["ada"]

    def come_between(method: str) -> bool:
        if method == "node_getStatus" and others:
            typed.daemon.commit(allow_self(typed.chain, others.pop()))
        return False

    typed.is_lost = come_between
    first, second = (
        typed.json(f"--as bo -y standing-order create cy {amount} tomorrow") for amount in (5, 6)
    )
    assert len(typed.daemon.submitted) == 3 and list_grants(typed) == [first["grant"], second["grant"]]
    typed.ok(f"--as bo -y standing-order cancel {first['job']}")
    assert list_grants(typed) == [second["grant"]]


def test_the_last_day_of_an_order_is_paid(typed: Village) -> None:
    before = typed.balance("cy")
    for amount, until in ((5, "2040-01-03"), (1, "2040-01-03T07:00")):
        typed.ok(f"--as bo -y standing-order create cy {amount} 2040-01-02T07:00 --every day --until {until}")
    for _ in range(3):
        typed.advance(86_400)
    assert typed.balance("cy") == before + 1_200
