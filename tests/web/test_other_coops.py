"""The page outside the demo: on a real chain without cents, just founded; where the board admits."""

import json
from dataclasses import replace

import pytest

from node.devtools.localnet import demo_coop as demo
from node.devtools.localnet import demo_genesis as first_block
from node.devtools.localnet.demo_genesis import demo_address
from protocol.builtins import NEWEST
from tests.cluster.real_cluster import coop, coopd, wait_until
from tests.cluster.test_found_alone import environ_of, running
from tests.web.staff.counter_steps import enter_back_office, take_cash
from tests.web.test_screens import OF_A_MEMBER
from tests.web.test_walks import confirm, show_at_the_counter
from tests.web.village import Village

pytestmark = pytest.mark.cluster


def open_every_screen(device):
    for name in OF_A_MEMBER.split():
        device.go(name)
        assert not device.run("!!document.querySelector('.refusal')"), device.text()


def test_a_founder_serves_the_first_member(phone, laptop, tmp_path, monkeypatch):
    settings = {"COOPD_GATEWAY_OPEN": "true", "COOPD_STAFF_BROWSER_KEYS": "true"}
    for name, value in {**environ_of(tmp_path), **settings}.items():
        monkeypatch.setenv(name, value)
    home = tmp_path / "coopd"
    answers = ("--name", "Lakeside <SACCO>", "--currency", "UGX", "--decimals", "0", "--share-price", "5000")
    coopd("--yes", "found", *answers, "--kind", "sacco", "--who", "wema", "--plain", home=home)

    def founder(*words):
        return json.loads(coop("--yes", "--json", *words, home=home / "coop").stdout)

    with running(home):
        wait_until(lambda: not coop("me", home=home / "coop", check=False).returncode, "the gateway answers")
        wema = laptop().open(founder("device", "link")["link"])
        wema.click("Use this device")
        founder(*wema.text(".ref").split()[1:])
        wema.see("Lakeside <SACCO>", "Available balance 0 UGX")
        open_every_screen(wema)
        nia = phone().open(founder("teller", "enrol", "Nia", str(tmp_path / "letter.html"))["link"])
        founder("kyc", "verify", "1", "--tag", "0x" + "11" * 32)
        confirm(enter_back_office(wema), show_at_the_counter(nia), nia)
        open_every_screen(nia)
        take_cash(wema, 1, "USh 30,000", "30,000 UGX", slip="R-1")
        nia.click("Home", "Pay and join")
        nia.sign("25,000 UGX")
        nia.see("Available balance 5,000 UGX", "Nothing needs your attention")


def test_a_board_admits_where_the_rules_do_not(laptop, tmp_path, monkeypatch):
    founding = demo._village_programs
    rules = ((), (demo.call("members.set_rules", 1, 0, 0, 0, 0, False),))
    monkeypatch.setattr(demo, "_village_programs", lambda *terms: [*founding(*terms), rules])
    dan = laptop()
    village = Village(tmp_path / "ln", nodes=1)
    try:
        member = village.do("ren", "members.apply", 1, demo_address("nia"), bytes(32), None)
        village.let_in(dan, "dan")
        enter_back_office(dan).click("Members", f"Member {member}", "Admit")
        dan.sign(f"Admit Member {member}")
        dan.go("members")
        dan.see("Nothing is waiting")
    finally:
        village.net.stop()


def test_members_read_what_newer_rules_change(phone, tmp_path, monkeypatch):
    monkeypatch.setattr(first_block, "NEWEST", first_block.NEWEST[:1])
    ada = phone()
    village = Village(tmp_path / "ln", nodes=1)
    try:
        village.coop("bo", "upgrades", "propose")
        village.let_in(ada, "ada").go("decide")
        ada.see("Savings: version 3 of the rules", "A term deposit keeps its rate until maturity")
        ada.go("settings")
        ada.click("中文")
        ada.go("decide")
        ada.see("定期存款到期前利率不变")
    finally:
        village.net.stop()


def test_a_borrower_prepays_and_tops_up(phone, tmp_path, monkeypatch):
    keys = {
        "paid_early": "fewer instalments",
        "top_up_after": "0 %",
        "top_up_fee": "2 %",
        "member_for": "0 months",
    }
    keys |= {"savings_multiple": "0 %", "score": 0, "due_day": 25}
    product = demo.decide(demo.LOAN, {**demo.LOANS[0], **keys}, replace(demo.COOP, versions=NEWEST))
    monkeypatch.setattr(demo, "_loans", lambda: ((), (product,)))
    ada = phone()
    village = Village(tmp_path / "ln", nodes=1)
    try:
        village.coop("ada", "loan", "apply", 1, 600, 12, 60_000, "a goat")
        village.coop("ada", "loan", "accept", 1)
        village.let_in(ada, "ada").go("loan")
        ada.see("Outstanding principal 600.00", "12 instalments left")
        ada.click("Prepay principal")
        ada.fill("Amount", "200")
        ada.click("Continue")
        ada.sign("Prepay 200.00 CNY on loan 1")
        ada.see("Outstanding principal 400.00", "8 instalments left")
        ada.click("Top up")
        ada.fill("Amount of the new loan", "1000")
        ada.fill("Number of instalments", "12")
        ada.fill("Annual income", "60,000")
        ada.fill("Purpose (others may see it)", "a roof")
        ada.click("Continue")
        ada.sign("to replace loan 1", "Pays off your old loan 400.00", "You receive 582.00")
        ada.click("View loan offer")
        ada.sign("Accept the terms of loan 2", "Of which top-up fee 8.00", "You receive 582.00")
        ada.see("Outstanding principal 1,000.00")
    finally:
        village.net.stop()
