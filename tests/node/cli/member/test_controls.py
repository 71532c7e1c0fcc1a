"""The table of powers, the exceptions report and the urgent notices, as people read them at home."""

import re
import shutil
import time

import pytest

from node.backoffice.annual_report.publish import write_annual_report
from node.backoffice.controls.officer_methods import list_officers_methods
from node.backoffice.controls.power_texts import TITLE, WORDINGS
from node.backoffice.controls.powers import (
    ADMIT_VERIFIED,
    NEVER_ALONE,
)
from node.backoffice.controls.risks import ACT_BY_LETTER
from node.client.known_contracts import INSTALLED
from node.common.config import Config
from node.common.failure import Exit
from node.gateway.methods import approvals, control_reviews
from protocol.contracts.controls.duties import get_duty, get_limits
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.policies import LeafTag
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import Town, found, open_town
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of


def list_urgent(town: Town, name: str) -> list[str]:
    return [one["kind"] for one in town.json(name, "due") if one["isUrgent"]]


def this_month(town: Town) -> str:
    return time.strftime("%Y-%m", time.gmtime(town.coop.today * DAY))


@pytest.fixture
def old_town(tmp_path, monkeypatch):
    """A co-op of the first founding form, which does not run `controls`."""
    yield from open_town(found(tmp_path / "old", is_staffed=False, form=1), tmp_path, monkeypatch)


# --- the table of powers


def test_every_method_that_one_officer_can_call_has_its_text(town: Town) -> None:
    alone = set()
    for coop, registry in (
        (town.coop, INSTALLED.load_registry()),
        (staffed(form=2), staffed(form=2).running),
    ):
        for name, number, _ in list_officers_methods(registry):
            duty = get_duty(ControlsRules.of(registry), number)
            alone |= {name} if get_limits(View(coop.state), duty, int(duty.is_money)).one else set()
    assert alone - set(NEVER_ALONE) == WORDINGS.keys() - {ACT_BY_LETTER, ADMIT_VERIFIED}


def test_the_table_follows_the_holders_and_the_limits(town: Town) -> None:
    row = next(row for row in town.json("m6", "controls")["offices"] if row["role"] == "treasurer")
    assert (row["holders"], row["loss"]) == (3, "1,000.00 KES in payments, journal entries or waivers")
    board = next(row for row in town.json("m6", "controls")["offices"] if row["role"] == "board")
    assert (board["holders"], board["loss"]) == (5, row["loss"])
    text = town.ok("m6", "controls")
    assert "of till cash" in text and "cannot see relatives" in text
    assert "Two who keep the books: 550,000.00 KES in all" in text
    assert not re.search("[a-z]+ [a-z]+", re.sub("coop [a-z ]+", "", town.ok("m6", "--lang zh controls")))
    assert "rpc.not_yours" in town.run("stranger", "controls").text


def test_a_new_coop_is_told_what_is_waived_and_how_to_end_it(new_town: Town) -> None:
    waived = {one["kind"]: one["remedy"] for one in new_town.json("m6", "controls")["waived"]}
    assert list(waived) == ["founders", "no_supervisors", "no_spare", "one_operator"]
    assert (waived["founders"], waived["no_supervisors"]) == ("Elect a board.", "Elect supervisors.")


def test_the_waivers_name_officers_without_a_spare_key_or_confirmed_keys(town: Town) -> None:
    coop, service, treasurer = town.coop, town.gateway.service, person("m1")
    coop.checked(treasurer, c("controls.change_keys", treasurer, any_of(treasurer, person("spare"))))
    coop.do(person("m2"), c("auth.rotate", person("m2"), person("new key").key))
    waived = {one["kind"]: one["officers"] for one in town.json("m6", "controls")["waived"]}
    assert waived["unconfirmed_keys"] == [town.address("m2")] and "browser_keys" not in waived
    assert town.address("m3") in waived["no_spare"] and town.address("m1") not in waived["no_spare"]
    service.site = service.site._replace(staff_browser_keys=True)
    text = town.ok("m6", "controls")
    assert "suspended from duty.\n    member 8\n" in text and "as its keeper is honest" in text
    assert "One operator serves all officers, and can act as all of them." in text


def test_a_chain_without_controls_says_so(old_town: Town) -> None:
    assert "has not adopted internal control" in old_town.ok("m6", "controls")
    assert old_town.json("d0", "approvals") == [] and "registrar" in old_town.ok("m6", "officers")


# --- the exceptions report


def test_a_supervisor_reads_the_exceptions_of_a_month(town: Town, monkeypatch: pytest.MonkeyPatch) -> None:
    coop, month = town.coop, this_month(town)
    town.ok("till", f"-y cash in {town.address('m1')} 100 own")
    town.ok("till", f"-y cash in {town.address('m6')} 200 other")
    town.ok("m1", f"-y treasury journal 5020 {town.address('m5')} 30")
    town.ok("m2", "-y approvals approve journal-1")
    town.ok("m1", "-y officers dismiss 7 treasurer")
    town.ok("m0", f"-y officers stop {town.address('till2')}")
    coop.checked(coop.registrar, c("members.report_death", 10, DOC))
    coop.do(person("m5"), c("auth.rotate", person("m5"), person("new key").key))
    coop.wait(31 * DAY)
    items = town.json("m0", f"controls exceptions {month}")["items"]
    assert {"own_accounts", "journal_entries", "appointments", "stops", "status", "keys"} == {
        one["heading"] for one in items
    }
    own = [one["event"]["fields"]["member"] for one in items if one["heading"] == "own_accounts"]
    assert own == [town.address("m1")]  # Also after resigning; and no ordinary member's deposit.
    text = town.ok("m0", f"controls exceptions {month}")
    assert "Manual journal entries: 1" in text and "30.00 KES" in text and "signed by member 8" in text
    assert "members concerned: 7" in text
    assert not town.json("m0", f"controls exceptions {this_month(town)}")["items"]
    monkeypatch.setattr(control_reviews, "EXCEPTIONS_MAX", 2)
    assert town.json("m0", f"controls exceptions {month}")["items"] == items
    for reader in ("d0", "m2", "m6", "stranger"):
        assert "rpc.not_yours" in town.run(reader, f"controls exceptions {month}").text
    for typed in ("2026-13", "2999-01", "1969-12", "March"):
        assert town.run("m0", f"controls exceptions {typed}").code == Exit.USAGE


def test_a_long_queue_comes_in_pages(town: Town, monkeypatch: pytest.MonkeyPatch) -> None:
    numbers = [str(town.file("d0", f"officers appoint {member} loan_officer")) for member in (10, 11, 12)]
    monkeypatch.setattr(approvals, "ITEMS_MAX", 2)
    assert [one["item"] for one in town.json("d1", "approvals")] == numbers


# --- urgent notices


def test_a_report_of_death_is_urgent_for_the_member_and_the_supervisors(town: Town) -> None:
    number = town.file("reg", "report-death 10")
    assert f"coop approvals reject {number}" in town.ok("m4", "me")
    assert (list_urgent(town, "m4"), list_urgent(town, "m0")) == (["death_report"], ["veto"])
    assert not list_urgent(town, "m5") and f"Request {number} is awaiting your approval" in town.ok(
        "d0", "due"
    )
    town.ok("d0", f"-y approvals approve {number}")
    assert list_urgent(town, "m4") == ["death"] and "refute_death" in town.ok("m4", "me")
    town.ok("m4", "-y call members refute_death")
    assert not list_urgent(town, "m4")


def test_a_member_is_warned_of_a_suspension_and_an_officer_of_a_stop(town: Town) -> None:
    number = town.file("d0", "call members suspend 10 -")
    assert list_urgent(town, "m4") == ["request"]
    for director in ("d1", "d2"):
        town.ok(director, f"-y approvals approve {number}")
    town.ok("m0", f"-y officers stop {town.address('till')}")
    assert (list_urgent(town, "m4"), list_urgent(town, "till")) == (["suspension"], ["stop"])


def test_the_notifier_learns_of_a_recorded_death(old_town: Town) -> None:
    before = old_town.coop.height
    old_town.ok("reg", "-y report-death 10")
    body = {"jsonrpc": "2.0", "id": 1, "method": "notify_getChanges", "params": {"after": before}}
    changes = old_town.gateway.post(body, headers={"authorization": "Bearer token"})["result"]
    assert old_town.address("m4") in changes["accounts"] and list_urgent(old_town, "m4") == ["death"]


def test_every_signer_is_warned_of_the_recovery_of_a_shared_account(old_town: Town) -> None:
    town, coop = old_town, old_town.coop
    coop.elect("board", coop.directors)
    coop.do(person("d0"), c("recovery.attest", coop.board, (1, ((LeafTag.KEY, person("d0").key, 1),)), DOC))
    assert [list_urgent(town, f"d{n}") for n in range(5)] == [["shared_recovery"]] * 5
    assert not list_urgent(town, "m0")
    (notice,) = [one for one in town.json("d4", "due") if one["isUrgent"]]
    town.ok("d4", "-y " + notice["command"].removeprefix("coop "))
    assert not list_urgent(town, "d1")


def test_a_marked_account_is_not_asked_to_sign_for_its_first_key(new_town: Town) -> None:
    town, coop = new_town, new_town.coop
    board = town.open_home("d0").format_address(coop.board)
    town.ok("d0", f"-y multisig propose {board} 'registry.pause assets transfer 1d'")
    coop.do(person("d4"), c("auth.rotate", person("d4"), person("other key").key))
    assert town.address("d4") in town.json("d1", "approvals show program-1")["eligible"]
    assert coop.by_founders(c("controls.mark", person("d4"))) == 0
    assert town.address("d4") not in town.json("d1", "approvals show program-1")["eligible"]


# --- the annual report


def test_the_annual_report_has_the_table_and_verifies(town: Town, tmp_path) -> None:
    town.coop.wait(300 * DAY)
    home = tmp_path / "node"
    config = Config(home=home)
    shutil.copytree(town.chain.path, config.store_path)
    write_annual_report(config, 2026, tmp_path / "report.html", "", language="en", is_private=True)
    page = (tmp_path / "report.html").read_text()
    assert TITLE in page and "of till cash" in page
    assert "J1" in town.json("m6", "verify report report.html")["stated"]
    (tmp_path / "report.html").write_text(page.replace("of till cash", "nothing"))
    assert town.run("m6", "verify report report.html").code == Exit.REFUSED
    sections = town.gateway.call("report_get")["report"]["sections"]
    assert sections and TITLE not in [section["title"] for section in sections]  # Strangers see no waivers.
