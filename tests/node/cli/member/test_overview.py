"""`coop me` lists what waits for a member, until it is done."""

from tests.node.cli.member.member_shell import Village

DAY = 86_400


def list_kinds(typed: Village) -> list[str]:
    return [one["kind"] for one in typed.json("--as ada me")["waiting"]]


def test_votes_wait_until_they_are_cast_and_sealed_ballots_until_they_are_opened(typed: Village) -> None:
    typed.advance(200 * DAY)
    recall = (
        f"recall Gus 'members.revoke_role {typed.address('gus')} board' --text 0x{'11' * 32} --hearing +60h"
    )
    typed.ok(f"--as bo -y propose {recall}")
    assert list_kinds(typed) == []
    typed.advance(4 * DAY)
    assert list_kinds(typed) == ["vote"] and "“Gus”等您投票" in typed.ok("--as ada --lang zh me")
    typed.ok("--as ada -y vote seal 1 yes")
    assert list_kinds(typed) == ["ballot"] and "coop vote reveal 1" in typed.ok("--as ada me")


def test_the_next_instalment_is_shown_and_then_what_is_due(typed: Village) -> None:
    typed.advance(200 * DAY)
    for line in ("savings open 1 300", "loan apply 1 600 12 480000 shed", "loan accept 1"):
        assert list_kinds(typed) == []
        typed.ok(f"--as ada -y {line}")
    assert "Loan 1: next instalment" in typed.ok("--as ada me")
    typed.spend_all("ada")
    typed.advance(33 * DAY)
    assert "due since 2040-08-19" in typed.ok("--as ada me")
