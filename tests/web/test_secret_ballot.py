"""Secret ballots on the members' page: from the choice to the count, beside one of the command line."""

from pathlib import Path

import pytest

from protocol.contracts.voting.secret_records import TOKENS_END_SECONDS
from tests.cluster.real_cluster import wait_until
from tests.node.cli.member.test_secret_voting import make_secret
from tests.web.looking import look_at, need_axe, prefer
from tests.web.village import Village

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture
def village(tmp_path, monkeypatch):
    make_secret(monkeypatch)
    running = Village(tmp_path / "ln")
    yield running
    running.net.stop()


def list_sent(device, method):
    sent = [one["request"] for one in device.heard("Network.requestWillBeSent")]
    return [one for one in sent if method in one.get("postData", "")]


def test_a_recall_and_an_election(village, phone, laptop, tmp_path):
    need_axe()
    (tmp_path / "why").write_text("Dan missed every meeting.")
    hearing = ("--text", f"@{tmp_path / 'why'}", "--hearing", "+60h")
    village.coop("ada", "call-election", "Auditor", "auditor")
    for who in ("bo", "cy"):
        village.coop(who, "vote", "stand", 1)
    village.advance("4d")
    village.coop("bo", "propose", "Recall", "Dan", "members.revoke_role dan board", *hearing)
    for clerk, proposal in (("eve", 1), ("fay", 1), ("eve", 2), ("fay", 2)):
        village.coop(clerk, "vote", "clerk", proposal)
    village.advance("73h")

    ada, bo = village.let_in(phone(), "ada"), village.let_in(laptop(), "bo")
    ada.go("decide/2")
    ada.see("This vote is secret.")
    look_at(ada, "secret")
    ada.click("Yes")
    ada.see("Review and confirm")
    ada.go("home")  # She thinks again before she signs.
    ada.go("decide/2")
    ada.click("No")
    ada.sign("Request a secret ballot for “Dan”", "cannot be changed")
    village.coop("cy", "vote", "secret", 2, "yes")
    village.coop("eve", "vote", "clerk", 2)
    ada.see("Clerks who have signed: 1 of 2")
    village.coop("fay", "vote", "clerk", 2)
    ada.click("Submit my ballot", "Check my ballot")
    ada.see("has not been counted yet")
    ada.click("OK")
    (handed,) = list_sent(ada, "gov_castSecret")
    assert "authorization" not in map(str.lower, handed["headers"])
    village.coop("cy", "vote", "secret", 2)

    village.coop("bo", "vote", "secret", 2, "abstain")
    bo.go("decide/2")
    bo.see("Your ballot is not on this device.")
    bo.go("decide/1")
    bo.click("Member 3", "Member 2", "Continue")
    bo.sign("Member 3 › Member 2")
    for clerk in ("eve", "fay"):
        village.coop(clerk, "vote", "clerk", 1)
    prefer(bo, lang="zh")
    bo.click("投出我的票")
    bo.see("您的票已经投出。", "票数可能暂时不变")

    def is_cast():
        village.advance("1h")
        return not any(list(Path(node.home).glob("ballots/*")) for node in village.net.state.nodes)

    now = village.ask("chain_getHeader")["time"] // 1_000
    village.advance(f"{(village.ask('gov_get', proposal=1)['ends'] - TOKENS_END_SECONDS - now) // 60}m")
    wait_until(is_cast, "the ballots are cast", every_seconds=2)
    counted = village.coop("cy", "vote", "recount", 2)
    assert (counted["askers"], counted["yes"], counted["no"], counted["isSound"]) == (3, 1, 1, True)
    assert village.coop("cy", "vote", "recount", 1)["elected"] == [3]
    ada.click("Check my ballot")
    ada.see("Your ballot was counted as you marked it.")
