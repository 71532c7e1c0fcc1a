"""The recorder works on today's code, which is that of the next release."""

import subprocess
import sys

from tests.released.baseline import HERE, find_differences, read_recordings

SCENARIOS = """
from tests.protocol.calls import auth
from tests.protocol.contracts.coop_world import Coop
from tests.protocol.ledger_world import ALICE, BOB

def test_payment():
    coop = Coop()
    coop.ok(coop.cash_in(ALICE, 500_00))
    coop.gov(auth.grant_role(BOB, "registrar"))
    coop.ok(coop.pay(ALICE, BOB, 25_00))

def test_same_beginning():
    coop = Coop()
    coop.ok(coop.cash_in(ALICE, 500_00))
    coop.failed(coop.pay(ALICE, BOB, 600_00))

def test_patched(monkeypatch):
    coop = Coop()
    monkeypatch.setattr("protocol.contracts.ledger.legs.add_totals", lambda *_: None)
    coop.run(coop.cash_in(ALICE, 700_00))
"""


def record(*arguments):
    command = [sys.executable, HERE / "recorder.py", *arguments]
    return subprocess.run(command, cwd=HERE.parents[1], capture_output=True, text=True)


def test_shared_steps_are_stored_once_and_a_patched_test_is_dropped(tmp_path):
    scenarios, capture, packed = (tmp_path / name for name in ("test_scenarios.py", "capture", "packed"))
    scenarios.write_text(SCENARIOS)
    assert "3 passed" in record("tests", capture, scenarios).stdout
    assert "test_patched" in record("pack", packed, capture).stdout

    first, second = read_recordings(packed)
    assert [step.kind for step in first.steps] == ["genesis", "block", "program", "block"]
    assert [step.parent for step in second.steps] == [first.steps[1]]
    assert list(find_differences([second, first])) == []
    assert "never replaced" in record("pack", packed, capture).stderr
