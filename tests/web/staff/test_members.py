"""A membership in the back office: onboarding, edits, phones, withdrawals, leaving, death and erasure."""

import json
import re

import pytest

from node.client.directory_calls import read_calls
from node.common.journal.postings import format_day
from node.wallet.activation import derive_letter_key, letter_policy, parse_code
from tests.node.counter_scene import SAVINGS_BOOK
from tests.node.staffed_office import MEMBERS, who
from tests.protocol.founded import DAY, c
from tests.web.staff.counter_steps import (
    CODE,
    activate,
    approve_request,
    ask,
    post,
    set_value,
    take_cash,
    witness,
    write_portrait,
)
from tests.web.staff.inspection import inspect, take_printout

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

NIA, NAME = MEMBERS + 1, "Nia <b>Otieno</b>"
CODE_PATTERN = r"(?:\w{4}-){5}\w{4}"


def fill_in(device, **fields):
    for name, value in fields.items():
        set_value(device, name, value)


def onboard(office, portrait=None, number=NIA):
    """Register Nia and verify her identity; returns her activation code."""
    if number == NIA:
        office.coop.review()  # The first members have used up what one registrar may admit.
    registrar = office.laptop("registrar", "members")
    registrar.click("New member")
    fill_in(
        registrar, name=NAME, idType="ID card", idNumber="2345678", phones="0711 222333", born="1990-05-17"
    )
    if portrait:
        registrar.choose("Choose a photo", portrait)
        registrar.wait("document.querySelector('canvas.photo') !== null")
        inspect(registrar, "onboarding")
    registrar.click("Register application")
    post(registrar, f"Register a membership application for {NAME}.", "ID card 2345678")
    take_printout(registrar, "letter")
    letter = registrar.printed()
    assert f"{NAME} Member {number}" in letter
    registrar.click("Verify identity")
    registrar.sign(f"Confirm the identity of {NAME}")
    registrar.see("KYC verified")
    return re.search(CODE_PATTERN, letter)[0]


def sign_by_letter(teller, code, button, *said, label="Confirm"):
    teller.fill(CODE, code)
    teller.click(button)
    post(teller, *said, button=label)
    return teller.printed()


def check_duplicates(registrar, number=NIA):
    registrar.go("members/new")
    fill_in(registrar, name="Nia Again", idNumber="2345-678", phones="none")
    registrar.click("Register application")
    assert "digits" in registrar.text("div:has(> label > #field-phones) .wrong")
    fill_in(registrar, phones="+254 711 222333")
    registrar.click("Register application")
    registrar.see(f"This ID already belongs to {NAME} (no. {number}).")
    fill_in(registrar, idNumber="999")
    registrar.click("Register application")
    registrar.see("Review and confirm", f"This phone number is also on file for: {NAME}")
    registrar.click("Close")


def edit_at_the_same_time(office, registrar):
    registrar.go(f"members/{NIA}/edit")
    fill_in(registrar, address="Lake Road 1")
    record = ask(registrar, "directory_getRecord", member=NIA)
    other = {"details": record["details"] | {"address": "Hill Road 2"}, "contacts": record["contacts"]}
    versions = {"previous": record["commitment"], "previousContacts": record["contactsCommitment"]}
    upload = ask(registrar, "directory_putRecord", account=record["account"], **other, **versions)
    office.coop.file(
        who("registrar"),
        [who("teller")],
        *read_calls(upload["request"], office.town.gateway.service.facts.hrp),
    )
    registrar.click("Review changes")
    registrar.see("Somebody else has changed these details", "Address: – → Hill Road 2, by Salma Kiptavo")
    assert not registrar.run("document.querySelector('dialog').open")
    registrar.click("Start from the new details")
    assert registrar.run("document.getElementById('field-address').value") == "Hill Road 2"


def test_the_registrar_onboards_and_edits_a_person_whose_phone_a_teller_activates(office, phone, tmp_path):
    """Steps 2 to 5; P8 and P9."""
    code, registrar = onboard(office, write_portrait(tmp_path / "nia.png")), office.laptop("registrar")
    inspect(registrar, "applicant")
    check_duplicates(registrar)
    edit_at_the_same_time(office, registrar)
    fill_in(registrar, phones="0722 000111")
    registrar.click("Review changes")
    post(registrar, "0711 222333 → 0722 000111", "awaits a second officer")
    registrar.see("This change awaits a second officer. Phone numbers 0711 222333 → 0722 000111")
    approve_request(office, "supervisor")
    registrar.see("Phone numbers 0711 222333 0722 000111 Salma Kiptavo", "KYC verified")
    registrar.click("Add a note")
    registrar.type("<img src=x> =1+1")
    registrar.click("Continue")
    registrar.sign("<img src=x> =1+1")
    registrar.see("<img src=x> =1+1", "photo.jpg")
    inspect(registrar, "details")

    nia = phone().open(f"{office.page}#claim/{code}")
    nia.fill("Your name (stored only on this device)", "Me")
    nia.click("Use this device")
    nia.see("Show this at the counter")
    teller, check = office.laptop("teller", "members"), nia.text(".big")
    teller.see(f"{NAME} no. {NIA} Activate phone")
    teller.find_member("nia", NIA)
    teller.find_member("0722000111", NIA)
    activate(teller, NIA, check, code, office.laptop("teller2"))
    teller.see(f"Activate phone {check} for {NAME}", "ID card 2345678", "Born 17 May 1990")
    assert teller.run("document.querySelector('dialog canvas.photo').width") == 120
    inspect(teller, "activation")
    teller.sign()
    nia.click("Sign in")
    nia.see("Hello, Me")
    assert "Otieno" not in registrar.stored() + teller.stored() and code not in registrar.stored()


def test_a_member_with_a_phone_and_one_with_only_a_letter_withdraw_from_savings(office, phone):
    """Step 13."""
    coop, code, teller = office.coop, onboard(office), office.laptop("teller")
    assert f"Name {NAME}" in take_cash(teller, NIA, "9000")
    teller.click("Pay and join")
    assert "To Shares 2,500.00" in sign_by_letter(teller, code, "Continue", "pay the entry fee")
    teller.see("Active")
    teller.click("Transfer")
    fill_in(teller, sum="5,000", target=f"product-{SAVINGS_BOOK}")
    inspect(teller, "transfer")
    receipt = sign_by_letter(
        teller, code, "Review transfer", "New account: Savings Book", label="Post transfer"
    )
    assert "New balances Savings Book 5,000.00 Current account 1,500.00" in receipt

    teller.click("Withdraw")
    fill_in(teller, source="savings-1", sum="5,000.01", code=code[:-1])
    teller.click("Review withdrawal")
    teller.see("Only 5,000.00 KES is available in this account.", "This code has a typing error.")
    fill_in(teller, sum="3,000")
    inspect(teller, "withdrawal")
    receipt = sign_by_letter(teller, code, "Review withdrawal", "from Savings Book", label="Post withdrawal")
    assert "Paid out 3,000.00 KES From Savings Book 3,000.00 New balances Savings Book 2,000.00" in receipt
    teller.see("Cash withdrawal from Savings Book")
    teller.go("members/7")
    teller.click("Withdraw")
    fill_in(teller, sum="10", code=code)
    teller.click("Review withdrawal")
    teller.see("This code does not belong to this member.")
    teller.click("Back")

    coop.do(who("rehema"), c("savings.open", who("rehema"), SAVINGS_BOOK, 10_000_00))
    rehema = office.member_page("rehema", phone())
    rehema.go("savings")
    rehema.click("Withdraw")
    rehema.fill("Amount", "800")
    rehema.click("Continue")
    rehema.sign()
    rehema.go("pay")
    rehema.click("Withdraw cash")
    rehema.call("controls", "(m, teller) => m.write('cashier', teller)", office.address("teller"))
    rehema.fill("Amount", "800")
    rehema.click("Continue")
    rehema.sign(title="Pending")
    teller.click("Pay out")
    post(teller, "Pay 800.00 KES in cash to Rehema Cherupai (no. 7).", "20000011")
    assert "Paid out 800.00 KES" in teller.printed()
    assert coop.ask("assets", "cashier", who("teller").address, 1).float == 5_200_00
    rehema.go("statement")
    rehema.see("Rehema Cherupai", "Savings Book, account 2", "Closing balance 800.00 10,000.00 9,200.00")
    correct_receipts(office, teller)


def correct_receipts(office, teller):
    """Reverse Rehema's withdrawal, and enter her paper receipts of an outage."""
    teller.go("till")
    teller.see("Transfer of 5,000.00, without cash")
    teller.click("Reverse")
    teller.fill("Reason", "mistyped")
    teller.click("Continue")
    teller.sign("the withdrawal of 800.00 KES", "Current account 0.00 → 800.00", button="File for approval")
    approve_request(office, "treasurer")
    yesterday = format_day(office.coop.today - 1)
    teller.go("members/7")
    teller.click("Enter a paper receipt")
    fill_in(teller, cash="2,000", slip="P-1", slipDay=yesterday)
    inspect(teller, "paper-deposit")
    teller.click("Review deposit")
    teller.sign("Enter paper receipt P-1", "Current account 2,000.00", button="File for approval")
    approve_request(office, "treasurer")
    teller.click("Withdraw", "Enter a paper receipt")
    fill_in(teller, sum="300", slip="P-2", slipDay=yesterday)
    teller.click("Review withdrawal")
    teller.sign("300.00 KES paid to Rehema Cherupai (no. 7) from Current account", button="File for approval")
    approve_request(office, "treasurer")
    teller.go("till")
    teller.see("Cash paid in earlier, on paper (1) 2,000.00", "Closing balance 7,700.00")


def test_a_death_is_recorded_the_teller_sees_it_and_the_estate_is_opened(office, tmp_path):
    """Step 25, and the warning of P10. The director also replaces a lost letter and files a document."""
    coop, registrar = office.coop, office.laptop("registrar", "members/7/details")
    (certificate := tmp_path / "certificate.pdf").write_bytes(b"%PDF-1.4 " + bytes(500_000))
    registrar.click("Record a death")
    registrar.choose("Choose a file", certificate)
    registrar.see("certificate.pdf")
    registrar.click("Continue")
    registrar.sign("Record the death of Rehema Cherupai", button="File for approval")
    assert registrar.download("certificate.pdf", "certificate.pdf").read_bytes() == certificate.read_bytes()
    approve_request(office, "supervisor")
    teller = office.laptop("teller", "members/7")
    teller.see("Deceased", "This member is recorded as deceased.")
    teller.type("100")
    teller.keys("Enter")
    teller.see("Review and confirm", "This member is recorded as deceased.")
    inspect(teller, "deposit-confirmation")

    coop.wait(31 * DAY)
    director = office.laptop("director", "members/7/details")
    director.click("Open the estate")
    director.type("subira")
    director.keys("Enter")
    director.see("Subira Mutwendo no. 5")
    director.click("Continue")
    director.sign("with Subira Mutwendo (no. 5) as executor", button="File for approval")
    (filed,) = coop.ask("controls", "requests", None)
    while coop.ask("members", "member", 7).until:
        waiting = coop.ask("controls", "request", filed.request)
        if waiting.ready_at:
            coop.wait(waiting.ready_at - coop.time + 2)
        else:
            assert coop.approve(who("director2"), filed.request).code == 0
    director.reload()
    director.go("members/7")
    director.see("The estate is open")

    director.go("members/9/details")
    director.click("Replace lost letter")
    director.sign("Replace the activation letter of Faraji Nakileba (no. 9).")
    director.click("Print letter")
    code = re.search(CODE_PATTERN, director.printed())[0]
    policy = letter_policy(derive_letter_key("test-1", parse_code("test-1", code)).public_key)
    assert coop.ask("recovery", "recovery", who("faraji2").address).policy == policy
    director.click("The member has the letter", "Attach a document")
    director.choose("Choose a file", certificate)
    director.see("certificate.pdf")
    director.click("Continue")
    director.sign("Put “certificate.pdf” into the file of Faraji Nakileba (no. 9).")
    assert "Print letter" not in director.text()


def test_a_member_with_a_letter_leaves_and_the_registrar_exports_and_erases_the_file(office):
    coop, code, teller = office.coop, onboard(office), office.laptop("teller")
    registrar = office.laptop("registrar", f"members/{NIA}/details")
    take_cash(teller, NIA, "2500")
    teller.click("Pay and join")
    sign_by_letter(teller, code, "Continue")
    exported = json.loads(registrar.download("Export the member’s data", f"member-{NIA}.json").read_text())
    assert exported["record"]["contacts"]["phones"] == ["0711 222333"]
    assert [row["amount"] for row in exported["statements"][0]["accounts"][0]["rows"]] == [
        "250000",
        "-250000",
    ]
    assert "Erase personal data" not in registrar.text()

    teller.click("Details", "Resign")
    teller.fill(CODE, code)
    teller.click("Continue")
    witness(teller, office.laptop("teller2"))
    teller.sign("resigns from the co-op")
    teller.see("This member is leaving the co-op.")
    coop.wait(max(0, coop.ask("settlement", "plan", NIA).from_day - coop.today) * DAY)
    teller.reload()
    teller.go(f"members/{NIA}/details")
    teller.click("Settle the exit")
    teller.fill(CODE, code)
    teller.click("Continue")
    office.laptop("teller2").reload()
    witness(teller, office.laptop("teller2"))
    teller.sign("redeem the shares")
    while coop.ask("shares", "holdings", NIA, None):
        coop.wait(31 * DAY)
    registrar.reload()
    registrar.go(f"members/{NIA}/details")
    registrar.click("End membership")
    registrar.sign(f"End the membership of {NAME}")
    registrar.see("This member has left the co-op.", "The details must be kept until")
    coop.run(seconds=1_830 * DAY)
    registrar.reload()
    registrar.go(f"members/{NIA}/details")
    registrar.click("Erase personal data")
    registrar.sign("This cannot be undone.")
    registrar.see("The details have been erased.", f"Member {NIA}")
    assert "Otieno" not in registrar.text()
