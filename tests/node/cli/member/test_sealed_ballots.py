"""A sealed ballot is called so, says when it must be opened, and is opened by whatever is typed then."""

from pathlib import Path

import pytest

from node.client.profile import REMINDERS
from node.devtools.localnet.demo_genesis import demo_key
from tests.node.cli.member.member_shell import Village

DAY = 86_400


@pytest.fixture
def voting(typed: Village) -> Village:
    """A recall that is voted on until 2040-01-11 08:00; ballots are opened for a day."""
    Path("why").write_text("Dan missed every meeting.")
    typed.ok("--as bo -y propose Recall 'Dan, go' 'members.revoke_role dan board' --text @why --hearing +60h")
    typed.advance(3 * DAY)
    return typed


def count_yes(village: Village) -> int:
    return int(village.gateway.call("gov_getTally", proposal=1)["yes"])


def test_a_sealed_yes_is_never_called_an_abstention(voting: Village) -> None:
    sealed = voting.ok("--as ada -y vote seal 1 Yes")
    assert "member 1, sealed" in sealed and "between 2040-01-11 08:00 and 2040-01-12 08:00" in sealed
    receipt = voting.json("--as bo -y vote seal 1 赞成")
    shown = voting.ok("--as ada vote show 1 --prove")
    assert "sealed, 2 ballots of 50, not counted yet" in shown and "more yes" not in shown
    right = voting.ok("--as ada vote eligibility 1")
    assert "has cast a sealed ballot" in right and "until 2040-01-12 08:00" in voting.ok("vote list")
    voting.advance(7 * DAY)
    assert "abstain" not in sealed + shown + right + voting.ok(f"--as bo explain {receipt['ref']}")
    calendar = Path(receipt["calendar"]).read_bytes().decode()
    assert "DTSTART:20400111T0000" in calendar and "DTEND:20400112T0000" in calendar
    assert '"Dan\\, go": coop vote reveal 1\r\n' in calendar and calendar.count("BEGIN:VALARM") == 2


def test_any_command_of_that_day_opens_what_is_left_once(voting: Village) -> None:
    for who, choice in (("ada", "yes"), ("bo", "no")):
        voting.ok(f"--as {who} -y vote seal 1 {choice}")
    assert "Revealed" not in voting.ok("--as ada me")
    voting.advance(7 * DAY)
    for flag in ("--dry-run", "--dry-run=true", "--dry_run"):
        voting.ok(f"--as ada pay bo 1 {flag}")
    assert count_yes(voting) == 0
    assert voting.json("--as cy me")["name"] == "cy"
    assert "yes 1, no 1, not revealed or blank 0 of 50" in voting.ok("vote show 1")
    sent = len(voting.daemon.submitted)
    assert voting.json("--as ada -y vote reveal 1")["ok"] and len(voting.daemon.submitted) == sent


def test_a_ballot_is_opened_by_the_key_that_the_account_has_now(voting: Village) -> None:
    voting.ok("--as ada -y vote seal 1 yes")
    voting.ok("key new fresh --plain")
    voting.ok("--as ada -y key rotate fresh")
    voting.advance(7 * DAY)
    assert "Revealed the sealed ballot of fresh" in voting.ok("--as fresh me") and count_yes(voting) == 1


def test_a_key_with_a_passphrase_is_reminded_and_a_missed_day_is_told_once(
    voting: Village, monkeypatch: pytest.MonkeyPatch
) -> None:
    voting.home.keyring.save("fay", demo_key("fay"), "rain")
    monkeypatch.setattr("getpass.getpass", lambda prompt: "rain")
    voting.ok("--as fay -y vote seal 1 yes")
    voting.advance(7 * DAY)
    assert "before 2040-01-12 08:00: coop --as fay vote reveal 1" in voting.ok("vote list")
    voting.advance(DAY)
    assert "did not reveal the ballot of fay" in voting.ok("vote list")
    assert "fay" not in voting.ok("vote list") and count_yes(voting) == 0


def test_what_keeps_a_ballot_shut_fails_no_command_and_loses_no_ballot(voting: Village) -> None:
    voting.ok("--as ada -y vote seal 1 yes")
    (ballot,) = voting.home.path.glob("ballot-*-1")
    ballot.write_text(ballot.read_text(), encoding="utf-16")
    (voting.home.path / REMINDERS / "a.json").write_text("{")
    voting.advance(7 * DAY)
    voting.is_lost = lambda method: True
    assert voting.ok("key show").count("A sealed ballot is waiting to be revealed") == 2
    voting.is_lost = lambda method: False
    assert "Revealed" in voting.ok("key show") and count_yes(voting) == 1
