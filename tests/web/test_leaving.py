"""Nominees and leaving on the page: its file is one that `coop` accepts, and a member settles."""

import pytest

from node.client.nominees import NomineeList
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.records import EntryKind
from protocol.vm.view import View
from tests.node.gateway.filled_directory import adopt_directory, fill_directory
from tests.protocol.contracts.settlement.leavers import DEPOSITS, balance
from tests.protocol.founded import c
from tests.protocol.ledger_world import person
from tests.web.looking import look_at, need_axe
from tests.web.test_oversight import let_in, town  # noqa: F401

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_a_member_names_nominees_and_leaves(town, laptop):  # noqa: F811
    need_axe()
    coop, who = town.coop, person("m4")
    coop.do(who, c("savings.open", who, DEPOSITS, 1_000_00))
    member = let_in(town, laptop(), "m4")
    member.open(f"{town.page}#savings")
    member.see("paid out 60 days after you resign")
    member.click("Nominees and leaving")
    for name, share, account in (("Amina Otieno", "66.5", town.address("m5")), ("王小梅", "33.5", "")):
        member.click("Add a nominee")
        member.fill("Full name", name)
        member.fill("Share, in per cent", share)
        member.fill("Their account address, if they have one", account)
        member.click("Continue")
    look_at(member, "leaving", ["en"])
    member.click("Sign the list")
    member.sign("You name these nominees")
    saved = member.download("Save the file again", "nominees.json")
    signed = coop.ask("settlement", "nomination", 10).digest
    assert NomineeList.load(saved).compute_digest() == signed

    member.click("Resign")
    member.sign("You resign for good")
    coop.wait(60 * 86_400)
    member.reload()
    member.click("Settle now")
    member.sign("Your savings repay your debts")
    assert balance(coop, who) == 5_008_22


def test_the_directory_keeps_a_members_nominees(town, laptop):  # noqa: F811
    adopt_directory(town.coop)
    fill_directory(town.gateway, town.coop, {person("m4"): "Tumaini Wambiro"})
    member = let_in(town, laptop(), "m4")
    member.go("leaving")
    member.click("Add a nominee")
    member.fill("Full name", "Amina Otieno")
    member.fill("Share, in per cent", "100")
    member.click("Continue", "Sign the list")
    member.sign("You name these nominees", "The co-op keeps this list for you")
    member.reload()
    member.see("Amina Otieno", "Save a copy")
    kept = town.gateway.daemon.directory.vault
    with town.chain.store.view() as state:
        entry = find_entry(View(state), person("m4").address, EntryKind.NOMINEES)
    listed = NomineeList.from_json(kept.find(entry.account, entry.commitment).data.decode())
    assert listed.compute_digest() == town.coop.ask("settlement", "nomination", 10).digest
    member.click("Withdraw the list")
    member.sign("The list is removed from your file")
    with town.chain.store.view() as state:
        assert find_entry(View(state), person("m4").address, EntryKind.NOMINEES) is None
