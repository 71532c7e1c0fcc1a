"""The screen Approvals: every kind of item is read, tried and signed by the people whom it waits for."""

import base64

import pytest

from node.client.directory_calls import read_calls
from node.client.json_values import from_hex
from node.wallet.activation import letter_policy
from protocol.contracts.assets.receipts import count_receipts
from protocol.vm.view import View
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person
from tests.web.staff.counter_steps import post, set_value, write_portrait
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.essential]

INVOICE = b"%PDF-1.4 rent for the month"
PHONE = (390, 844)


def buttons(device):
    return device.run("[...document.querySelectorAll('.decide button')].map((one) => one.textContent)")


def test_a_large_deposit_waits_for_its_second_count_and_a_teller_cannot_approve_their_own_reversal(office):
    coop, till = office.coop, office.who("teller")
    hold = coop.do(till, c("teller.deposit", till, office.who("subira"), 1, 30_000_00, b"", ()))
    coop.wait(3 * DAY)
    title = "Count the cash deposit of Subira Mutwendo (no. 5)"
    teller, second, manager = (
        office.laptop(one, f"approvals/count-{hold}") for one in ("teller", "teller2", "manager")
    )
    for device, offered in (
        (teller, ["Ask another officer to count"]),
        (second, ["Confirm the count"]),
        (manager, ["Confirm the count"]),
    ):
        device.see(title, "30,000.00 KES", "received by Gatoni Tolobe")
        assert buttons(device) == offered
    assert second.text(".menu .count") == "1"
    second.click("Confirm the count")
    second.sign(title)
    teller.see("Approved by Eshe Tolobe")

    before = coop.free(office.who("rehema"))
    coop.do(till, c("teller.deposit", till, office.who("rehema"), 1, 5_000_00, b"", ()))
    receipt = count_receipts(View(coop.state), till.address, 1)
    request, _ = coop.file(till, (), c("teller.reverse", till, 1, receipt, "wrong member"))
    teller.go(f"approvals/{request}")
    teller.see("wrong member", "You have signed. It is waiting for others.")
    assert buttons(teller) == ["Withdraw the request"]
    treasurer = office.laptop("treasurer", "approvals")
    treasurer.see(
        "Teller reversal", "Rehema Cherupai (no. 7)", "5,000.00 KES", "Yours is the last signature needed."
    )
    treasurer.click("Approve and sign")
    treasurer.sign("wrong member")
    assert coop.free(office.who("rehema")) == before


def test_p14_a_payment_shows_its_invoice_and_a_journal_entry_says_who_was_faster(office):
    coop, maker = office.coop, office.who("treasurer")
    data = base64.b64encode(INVOICE).decode()
    upload = office.town.sign_in("m7").call(
        "directory_putAttachment", name="Rent.pdf", topic="June rent", size=len(INVOICE), data=data
    )
    coop.do(maker, *read_calls(upload["calls"], office.town.gateway.service.facts.hrp))
    payment = coop.do(
        maker, c("treasury.request", 1, office.who("faraji"), 400_00, from_hex(upload["commitment"]))
    )
    first, second = (
        coop.do(maker, c("treasury.book", 1, (5020, 0, None), (2110, 0, None), amount, DOC, 0))
        for amount in (300_00, 80_00)
    )
    treasurer = office.laptop("treasurer2", f"approvals/payment-{payment}")
    treasurer.see(
        "requested by Wema Zubasha (no. 11)", "June rent, to Faraji Nakileba (no. 8)", "Waiting for me 3"
    )
    assert treasurer.download("Rent.pdf", "Rent.pdf").read_bytes() == INVOICE
    inspect(treasurer, "approvals-payment")
    treasurer.click("Approve and sign")
    treasurer.sign()
    treasurer.go(f"approvals/journal-{first}")
    inspect(treasurer, "approvals-journal")
    treasurer.click("Approve and sign")
    treasurer.sign("300.00 KES")
    treasurer.go(f"approvals/journal-{second}")
    coop.do(office.who("treasurer3"), c("treasury.reject_booking", second))
    treasurer.see("Declined by Jabari Ndolewa (no. 13)", "Nothing is waiting for you.")
    assert buttons(treasurer) == []
    treasurer.click("History")
    treasurer.see(f"Payment {payment}", f"Journal entry {first}")
    inspect(treasurer, "approvals-history")
    set_value(treasurer, "until", "2020-01-01")
    treasurer.see("There is nothing to show.")
    set_value(treasurer, "until", "2099-01-01")
    treasurer.see(f"Payment {payment}", f"Journal entry {first}")


def test_p13_a_director_follows_a_link_to_old_and_new_values_on_a_phone_and_a_failing_resolution_says_so(
    office,
):
    coop = office.coop
    office.town.file("d2", 'approvals request --change "loan Normal Loan" --rate "14 %" --most "750,000"')
    allotting = c("treasury.allot", 1, "roof", 15_000_00, 2026, True, "", False)
    failing, _ = coop.file(office.who("director3"), (), allotting)
    assert coop.resolve(allotting)[1] == 0
    coop.do(
        office.who("director2"),
        c("recovery.attest", office.who("tumaini"), letter_policy(person("new").key), DOC),
    )
    director = office.laptop("director", f"approvals/{failing - 1}")
    director.see("proposed by Chiku Talusi (no. 3)", "12 % 14 %", "Amani Cherupai no. 1 (you) Not signed")
    inspect(director, "approvals")
    director.go(f"approvals/{failing}")
    director.see("This would fail.")
    assert buttons(director) == ["Approve anyway", "Vote against"]
    inspect(director, "approvals-failing", ("en",))

    director.resize(*PHONE)
    director.open(office.page)
    director.click("Sign in")
    director.click(f"Request {failing - 1} is awaiting your approval")
    director.wait("location.pathname === '/staff'")
    director.sign_in()
    director.see("12 % 14 %", "The test run succeeded.")
    inspect(director, "approvals-phone")
    director.click("Approve and sign")
    director.sign("12 % 14 %")
    assert coop.ask("lending", "products")[-1].rate_ppm == 140_000
    director.click("All approvals")
    inspect(director, "approvals-phone-list", ("en",))
    director.click("Replace the activation letter or key of Tumaini Wambiro (no. 6)")
    director.click("Approve and sign")
    director.sign("Tumaini Wambiro (no. 6)")
    assert coop.ask("recovery", "recovery", office.who("tumaini").address).confirmed


def test_a_second_officer_compares_a_changed_name_photo_and_phone_number(office, tmp_path):
    registrar = office.laptop("registrar", "members/6/edit")
    set_value(registrar, "phones", "0722 000111")
    set_value(registrar, "name", "Tumaini Otieno")
    registrar.choose("Choose a photo", write_portrait(tmp_path / "new.png"))
    registrar.click("Review changes")
    post(registrar, "awaits a second officer")
    supervisor = office.laptop("supervisor", "approvals")
    compared = "0700 000010 → 0722 000111"
    supervisor.see("Tumaini Wambiro (no. 6)", compared, "Tumaini Wambiro → Tumaini Otieno")
    assert supervisor.run("document.querySelector('.approval canvas.photo').width") == 120
    inspect(supervisor, "approvals-contacts", ["en"])
    supervisor.click("Approve and sign")
    supervisor.sign(compared)
    registrar.see("Phone numbers 0700 000010 0722 000111 Salma Kiptavo")
