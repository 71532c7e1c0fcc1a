"""Pay-outs in the browser: a member asks on their page, and one without a phone at the counter."""

import pytest

from protocol.contracts.bank.records import AccountKind
from protocol.contracts.charging.records import Occasion, Price
from tests.node.staffed_office import who
from tests.protocol.contracts.bank.banked import link
from tests.protocol.contracts.bank.paying_out import states
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.founded import DAY
from tests.web.looking import look_at, need_axe
from tests.web.staff.counter_steps import CODE, take_cash, witness
from tests.web.staff.inspection import inspect
from tests.web.staff.test_members import NIA, fill_in, onboard, sign_by_letter

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

IBAN = "DE12 0000 0000 0000 0010 14"


def test_a_member_adds_a_destination_asks_for_a_payout_and_cancels_it(office, phone):
    need_axe()
    coop = office.coop
    link(coop)
    decide(coop, Occasion.PAY_OUT, Price(amount=30_00, tax_bp=1_500), name="Transfer fee")
    member = office.member_page("rehema", phone())
    member.go("pay")
    member.click("Send to your bank or wallet", "Add a destination")
    member.fill("IBAN or account number", "DE12 0000 0000 0000 0010 41")
    member.fill("Name of the account holder", "Amina <b>Otieno</b>")
    member.click("Continue")
    member.see("the check digits of the IBAN do not match")
    member.click("Back")
    member.fill("IBAN or account number", IBAN.lower())
    member.click("Continue")
    member.sign(f"Pay-outs can go to {IBAN} · Amina <b>Otieno</b>, after 48 hours.")
    member.see("Works from", "needs a destination")
    coop.wait(2 * DAY)
    member.reload()
    member.click("Sign in", selector="button")
    for amount in ("400", "25.50"):
        member.fill("Amount", amount)
        member.click("Continue")
        member.sign(f"is to be sent to {IBAN}", "Transfer fee", "34.50")
    member.click("Cancel")
    member.sign("RF60P0000002")
    assert states(coop, 1, 2) == ["requested", "cancelled"]
    member.see("Cancelled")
    look_at(member, "payouts")
    member.click("Remove")
    member.sign("have not been sent are cancelled")
    assert (states(coop, 1), coop.ask("bank", "destinations", who("rehema").address)) == (["cancelled"], ())


def test_a_member_is_told_what_mpesa_cannot_pay(office, phone):
    link(office.coop, kind=AccountKind.MPESA)
    member = office.member_page("rehema", phone())
    member.go("pay")
    member.click("Send to your bank or wallet", "Add a destination")
    member.fill("Mobile number", "0712345678")
    member.fill("Name of the account holder", "Amina Otieno")
    member.click("Continue")
    member.sign("after 48 hours")
    office.coop.wait(2 * DAY)
    member.reload()
    member.click("Sign in", selector="button")
    member.fill("Amount", "9")
    member.click("Continue")
    member.see("M-Pesa pays from", "10.00", "250,000.00")
    member.click("Back")
    member.fill("Amount", "10")
    member.click("Continue")
    member.sign("is to be sent to")
    assert states(office.coop, 1) == ["requested"]


def test_a_member_with_only_a_letter_asks_at_the_counter(office):
    coop, code, teller = office.coop, onboard(office), office.laptop("teller")
    link(coop)
    take_cash(teller, NIA, "9000")
    teller.click("Pay and join")
    sign_by_letter(teller, code, "Continue")
    teller.click("Pay-out", "Add a destination")
    fill_in(teller, number="0110 2233", holder="Nia Otieno", bank="68", code=code)
    teller.click("Continue", selector="dialog button")
    witness(teller, office.laptop("teller2"))
    teller.sign("Pay-outs can go to 01102233 · Nia Otieno · 68")
    coop.wait(2 * DAY)
    teller.reload()
    teller.go(f"members/{NIA}")
    teller.click("Pay-out")
    fill_in(teller, payout="1,000")
    teller.fill(CODE, code)
    teller.click("Continue")
    teller.sign("is to be sent to 01102233")
    teller.see("RF87P0000001")
    inspect(teller, "payout-at-counter")
    assert coop.ask("bank", "payout", 1).amount == 1_000_00
