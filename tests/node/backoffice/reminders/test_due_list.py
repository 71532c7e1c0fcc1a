"""Each row of the list of what is due comes on its day, for whom it concerns, and goes when it is done."""

from pathlib import Path

import pytest

from node.backoffice.reminders.reminder import ACCOUNTS_MAX, OPERATORS
from node.common.ipc.messages import AskPeers, Peers, PeerState
from protocol.crypto import public_key_of
from tests.node.cli.member.member_shell import Village

DAY = 86_400


@pytest.fixture
def village(typed_at_node: Village) -> Village:
    typed_at_node.advance(200 * DAY)
    return typed_at_node


def stages(village: Village, name: str) -> dict[str, str]:
    items = village.gateway.call("member_getDue", address=village.address(name))["items"]
    return {item["kind"]: item["stage"] for item in items}


def test_an_instalment_is_told_three_days_before_on_its_day_and_with_each_notice(village: Village) -> None:
    for line in ("savings open 1 300", "loan apply 1 600 12 480000 shed", "loan accept 1"):
        village.ok(f"--as ada -y {line}")
    village.spend_all("ada")
    seen = []
    for days in (27, 1, 2, 1, 1, 13, 1):
        village.advance(days * DAY)
        seen += stages(village, "ada").items()
    late = [("late", f"notice {notice}") for notice in (1, 1, 2)]
    assert seen == [*[("instalment", stage) for stage in ("", "near", "near", "due")], *late]
    assert "due since 2040-08-19: coop loan repay 1 AMOUNT" in village.ok("--as ada due")
    assert " 元，2040年8月19日 已到期：coop loan repay 1 金额" in village.ok("--as ada --lang zh due")
    village.ok("--as dan -y pay ada 60")
    assert stages(village, "ada") == {"late": "notice 2", "lien": ""}
    village.ok("--as ada -y loan repay 1 60")
    assert stages(village, "ada") == {"instalment": ""} and stages(village, "bo") == {}


def test_a_term_and_a_notice_are_told_seven_days_before(village: Village) -> None:
    for line in ("savings open 2 500", "savings notice 1 200", "savings open 3 1000"):
        village.ok(f"--as ada -y {line}")
    seen = []
    for days in (22, 1, 14, 1, 319, 1):
        village.advance(days * DAY)
        seen.append(list(stages(village, "ada")))
    assert seen == [[], ["notice"], ["notice"], [], [], ["term"]]


def test_a_vote_calls_those_who_have_not_voted(village: Village) -> None:
    Path("why").write_text("Dan missed every meeting.")
    village.ok("--as bo -y propose Recall Dan 'members.revoke_role dan board' --text @why --hearing +60h")
    assert stages(village, "ada") == {}
    village.advance(3 * DAY)
    assert stages(village, "ada") == {"vote": "begun"} and stages(village, "till") == {}
    village.ok("--as bo -y vote seal 1 yes")
    village.advance(4 * DAY)
    assert stages(village, "ada") == {"vote": "begun", "quorum": "missing"}
    quorum = int(village.gateway.call("gov_getTally", proposal=1)["quorum"])
    assert f"{quorum - 1} more must vote: coop vote show 1" in village.ok("--as ada due")
    village.advance(DAY)
    assert stages(village, "ada")["vote"] == "ends soon" and stages(village, "bo") == {"ballot": ""}
    village.advance(2 * DAY)
    assert stages(village, "ada") == {} and stages(village, "bo") == {"ballot": "open"}


def test_a_change_of_keys_is_shown_once_and_a_list_to_its_owner_alone(typed: Village) -> None:
    assert "Nothing is due." in typed.ok("--as ada due")
    typed.ok("key new fresh --plain")
    typed.ok("--as ada -y key rotate fresh")
    assert "keys of this account were changed" in typed.ok("--as fresh due")
    assert "Nothing is due." in typed.ok("--as fresh due")
    refusal = typed.gateway.call("member_getDue", address=typed.address("ada"))
    assert refusal["data"]["slug"] == "rpc.not_yours"


def test_operators_learn_of_a_missing_node(village: Village, monkeypatch: pytest.MonkeyPatch) -> None:
    def ask() -> list[str]:
        address = village.home.format_address(OPERATORS)
        return [item["text"] for item in village.gateway.call("member_getDue", address=address)["items"]]

    async def answer(request: AskPeers) -> Peers:
        key = public_key_of(village.chain.operators[1].node_key)
        return Peers((PeerState("n2", key, "", False), PeerState("observer", bytes(33), "", False)))

    assert ask() == []
    monkeypatch.setattr(village.daemon, "query", answer)
    assert ask() == ["The node of n2 is unreachable"] and stages(village, "ada") == {}


def test_one_call_lists_for_200_accounts(village: Village) -> None:
    readers = [{"address": village.address("ada")}] * ACCOUNTS_MAX
    assert len(village.gateway.call("notify_listDue", readers=readers)) == ACCOUNTS_MAX
    refusal = village.gateway.call("notify_listDue", readers=[*readers, readers[0]])
    assert refusal["data"]["slug"] == "rpc.bad_params"
