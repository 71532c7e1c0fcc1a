"""The members' page on a co-op with a directory: payees, guarantors, candidates and one's own file."""

import json
from contextlib import closing
from http.client import HTTPConnection
from urllib.parse import urlsplit

import pytest

from node.client.signers import sign_proof
from protocol.contracts.savings.records import ProductKind
from tests.node.cli.member.founded_shell import found, key_of, open_town
from tests.node.cli.member.test_by_number import apply_for_loan
from tests.node.gateway.filled_directory import fill_directory
from tests.node.gateway.test_directory import PEOPLE, TUMAINI, WANG, adopted
from tests.protocol.founded import DOC, TERM, c
from tests.protocol.ledger_world import person
from tests.web.looking import look_at, need_axe
from tests.web.staff.office import STORED, listen
from tests.web.test_oversight import let_in
from tests.web.test_troubles import meddle

pytestmark = [pytest.mark.cluster, pytest.mark.slow]
__all__ = ["adopted"]

TELLERS = {"till": "Amani Kiptavo", "till2": "Eshe Tolobe"}
ON_A_PHONE = ((390, "light"),)


@pytest.fixture
def town(adopted, tmp_path, monkeypatch):
    need_axe()
    monkeypatch.setattr("node.gateway.pages.takes", lambda request, coding: False)  # packing takes seconds
    for opened in open_town(adopted, tmp_path, monkeypatch):
        people = {person(name): one for name, one in (PEOPLE | TELLERS).items()}
        fill_directory(opened.gateway, opened.coop, people)
        with listen(opened) as opened.page:
            yield opened


def look(device, name):
    look_at(device, name, sights=ON_A_PHONE)


def ask_guarantor(device, typed, amount):
    device.click("Ask a guarantor")
    device.fill("Member number or phone number", typed)
    device.fill("Amount to guarantee", amount)
    device.click("Continue")


def test_p11_an_applicant_asks_a_guarantor_by_number_who_sees_name_amount_and_term_and_accepts(town, laptop):
    coop = town.coop
    loan = apply_for_loan(coop, TUMAINI)
    coop.do(person(WANG), c("savings.open", person(WANG), 1, 900_00))
    borrower, guarantor = let_in(town, laptop(), TUMAINI), let_in(town, laptop(), WANG)
    borrower.go("loan")
    ask_guarantor(borrower, "99", "600")
    borrower.see("No member has this number.")
    borrower.click("Close")
    ask_guarantor(borrower, "12", "600")
    borrower.sign(f"Ask *小明 (member 12) to guarantee 600.00 KES of loan {loan}.", "They will see your name")
    borrower.see("Member 12 Awaiting an answer")

    told = f"Member 10 asks you to guarantee 600.00 KES of loan {loan}"
    application = ("Tumaini Wambiro (member 10)", "Loan amount 1,000.00", "Repayment term 6 months")
    guarantor.reload()
    guarantor.click(told)
    guarantor.see(*application)
    look(guarantor, "guarantee request")
    guarantor.click("Decline")
    guarantor.sign(f"Decline to guarantee loan {loan}.")
    borrower.see("Member 12 Declined")
    borrower.click("Remove")
    borrower.sign("Cancel the request")

    ask_guarantor(borrower, "M-0012", "600")
    borrower.sign()
    guarantor.click("Accept")
    look(guarantor, "guarantee amount")
    guarantor.click("Continue")
    guarantor.sign(f"Guarantee loan {loan} with 600.00 KES", *application)
    borrower.see("王小明 (member 12) Accepted")
    assert coop.ask("security", "cover", loan) == 600_00
    look(borrower, "guarantors")
    guarantor.click("Withdraw guarantee")
    guarantor.sign()
    assert coop.ask("security", "cover", loan) == 0
    assert "Wambiro" not in guarantor.run(STORED) and "小明" not in borrower.run(STORED)


def test_under_rules_without_requests_a_guarantor_types_the_loan_and_is_warned(tmp_path, monkeypatch, laptop):
    for town in open_town(found(tmp_path / "old", is_staffed=False, form=1), tmp_path, monkeypatch):
        coop, borrower, guarantor = town.coop, person(TUMAINI), person(WANG)
        for saver in (borrower, guarantor):
            coop.do(saver, c("savings.open", saver, 1, 900_00))
        loan = coop.do(borrower, c("lending.apply", borrower, 1, coop.share, 6, 10_000 * coop.share, ""))
        assert "version 3 of security" in town.run(TUMAINI, f"--yes loan ask-guarantor {loan} 12 100").text
        with listen(town) as town.page:
            page = let_in(town, laptop(), WANG)
            page.go("loan")
            page.click("Guarantee a loan")
            page.fill("Loan number", loan)
            page.fill("Amount to guarantee", "100")
            page.click("Continue")
            page.sign(f"Guarantee loan {loan} with 100.00 KES", "do not show whose loan this is")
            page.see("Member 10", "Withdraw guarantee")


def enter_payment(device, payee):
    device.go("home")
    device.go("pay")
    device.fill("Payee", payee)
    device.fill("Amount", "500")
    device.click("Continue")


def test_p12_a_member_pays_by_number_or_phone_and_chooses_a_teller_by_name(town, laptop):
    coop, payer = town.coop, let_in(town, laptop(), WANG)
    before = coop.free(person(TUMAINI))
    for typed in ("LS/0077", "+254 700 000010", "10"):
        enter_payment(payer, typed)
        payer.sign("Pay 500.00 KES to Tumaini W.", "Tumaini W. (member 10)", button="Confirm payment")
    assert coop.free(person(TUMAINI)) == before + 3
    payer.reload()  # Her contact is now "Member 10", of which 1 is a part.
    for typed, said in (
        ("1", "Pay 500.00 KES to Gatoni T."),
        ("0711222333", "more than one member"),
        ("Wambiro", "Enter a member number or phone number"),
    ):
        enter_payment(payer, typed)
        payer.see(said)

    enter_payment(payer, "10")
    look(payer, "payee")
    meddle(payer, "tx_submitAndWait", "throw 0")
    payer.click("Confirm payment")
    payer.see("Awaiting confirmation", "Tumaini W.")
    assert "Pay 500.00" in payer.run(STORED) and "Tumaini" not in payer.run(STORED)
    meddle(payer, "tx_submitAndWait", "return send()")
    payer.click("Check status", "OK", "Withdraw cash", "Eshe T.")
    payer.see("Amani K.")
    payer.fill("Amount", "100")
    payer.click("Continue")
    payer.see("This teller does not have that much cash.")
    coop.do(person("till2"), c("assets.draw", person("till2"), coop.bank, 1, 900_00, b"float"))
    payer.click("Back", "Continue")
    payer.sign("Withdraw 100.00 KES in cash from Eshe T.", title="Pending")


def open_file(town, officer, member):
    """Read a member's record over HTTP: the town's own clients would call the gateway in the wrong thread."""
    proof = sign_proof(key_of(officer), town.chain.genesis_hash, "localhost", person(officer).address)
    body = {"jsonrpc": "2.0", "method": "directory_getRecord", "params": {"member": member}, "id": 1}
    headers = {"authorization": f"Member {proof}", "content-type": "application/json"}
    with closing(HTTPConnection(urlsplit(town.page).netloc)) as connection:
        connection.request("POST", "/rpc", json.dumps(body), headers)
        assert json.load(connection.getresponse())["result"]["state"] == "found"


def test_a_member_sees_their_record_who_opened_it_and_the_names_of_candidates(town, laptop):
    coop, caller = town.coop, person(WANG)
    member = let_in(town, laptop(), TUMAINI)
    member.click("Settings", "My details")
    member.see("Tumaini Wambiro", "0700 000010", "14 Mar 1984", "LS/0077", "Nobody has opened your file")
    open_file(town, "till", 10)
    open_file(town, "till2", 11)
    member.reload()
    member.see("Amani Kiptavo")
    assert "Eshe" not in member.text()
    look(member, "profile")

    call = c("voting.call_election", caller, coop.types["election"], "A seat", DOC, "supervisors", 1, TERM, 1)
    election = coop.do(caller, call)
    for candidate in (caller, person("m2")):
        coop.do(candidate, c("voting.stand", candidate, election))
    member.go(f"decide/{election}")
    member.see("王小明 (member 12)", "Member 8")


def test_p18_p20_a_saver_reads_their_savings_first_and_every_row_of_them(town, laptop):
    coop, saver = town.coop, person(TUMAINI)
    products = {one.kind: one.product for one in coop.ask("savings", "products")}
    loan = coop.do(saver, c("lending.apply", saver, 1, coop.share, 6, 10_000 * coop.share, ""))
    book = coop.do(saver, c("savings.open", saver, products[ProductKind.ON_DEMAND], 777_00))
    coop.do(saver, *[c("savings.deposit", saver, book, n) for n in range(1, 23)])
    rest = coop.ask("assets", "balance", saver.address, 1).posted
    notice = coop.do(saver, c("savings.open", saver, products[ProductKind.WITH_NOTICE], rest))
    page = let_in(town, laptop(), TUMAINI)
    page.see(f"{coop.ask('lending', 'product', 1).name}, no. {loan}")
    assert page.text(".purse .label") == "Savings balance" and "Loan for" not in page.text()
    look(page, "home of a saver")

    page.go(f"savings/{notice}")
    page.see("To withdraw, first give", "Give notice")
    assert "Withdraw" not in page.text()
    page.go(f"savings/{book}")
    page.click("All transactions")
    page.see("+0.22", "+0.03", "Older transactions")
    assert "+0.02" not in page.text()
    page.click("Older transactions")
    page.see("+0.02", "+777.00")
    assert "+0.03" not in page.text() and "Older transactions" not in page.text()
    page.click("Statement", "This year")
    page.see("Tumaini Wambiro", "777.00", "0.22", "Closing balance", "Print statement")
    look(page, "statement")
