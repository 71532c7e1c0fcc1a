"""Products and staff: a director changes a product, appoints a teller, and puts a rule to the members."""

import datetime
import re

import pytest

from node.gateway.page_files import FOLDER
from protocol.contracts.acts import DutyKind
from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.records import get_linked
from protocol.contracts.controls.duties import DUTIES, IMPREST_DUTIES, MERGED
from protocol.vm.view import View
from tests.node.staffed_office import PEOPLE
from tests.protocol.founded import DAY
from tests.web.staff.books import enter, select
from tests.web.staff.counter_steps import ask, set_value, take_cash
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

CLICK_IN_ROW = """[...document.querySelectorAll('tr button')]
  .find((one) => one.closest('tr').innerText.includes('%s') && one.innerText === '%s').click()"""
CHOOSE_MINUTES = """document.querySelector('dialog [type=file]')
  .onchange({ target: { files: [new File(['%PDF-1.4 minutes'], 'Minutes.pdf')] } })"""


def approve_newest(office, handle="director2"):
    items = ask(office.laptop("director"), "approvals_list", address=office.address("director"))["items"]
    office.coop.approve(office.who(handle), max(one["number"] for one in items))


def test_step_22_a_director_proposes_a_new_loan_rate_with_old_and_new_values(office):
    director = office.laptop("director", "products")
    inspect(director, "products")
    director.go("products/change/loan/2")
    inspect(director, "products-terms")
    director.click("Review")
    director.see("Nothing has changed.")
    director.fill("Interest rate", "14")
    director.click("Review")
    director.see('Expected: "14 %"')
    director.fill("Interest rate", "14 %")
    director.fill("Largest loan (KES)", "750,000")
    director.click("Review")
    director.see(
        "Ask the board to approve: Change the loan product “Normal Loan”. Existing loans keep their terms."
    )
    director.see(
        "Interest rate 12 % 14 %", "750,000.00 KES", "It needs 1 more signature, from:", "Bakari Oduvari"
    )
    inspect(director, "products-review")
    director.click("Add a reason or minutes")
    director.fill("Reason", "Covers the higher rate on savings.")
    director.run(CHOOSE_MINUTES)
    director.click("Review")
    director.see("“Covers the higher rate on savings.”", "Minutes.pdf", "Put the attachment on file.")
    director.sign("The test run succeeded.", button="Send to the board", receipt="not yet in effect")

    director.go("governance")
    director.see("Change Normal Loan: largest loan, interest rate", "1 of 2 signed")
    inspect(director, "governance")
    approve_newest(office)
    director.go("products")
    director.see("Normal Loan 14 %")

    director.go("products/new/charge/withdrawal")
    director.fill("Name", "Counter fee")
    director.click("Review")
    director.sign("Introduce the charge “Counter fee”.", button="Send to the board")
    approve_newest(office)
    director.go("products/charges")
    director.see("Counter fee Cash withdrawal")
    inspect(director, "products-charges")


def test_step_23_the_board_appoints_a_teller_who_serves_a_member(office):
    director = office.laptop("director", "products/tills")
    inspect(director, "products-tills")
    director.click("Appoint a teller")
    director.fill("Teller", "subira")
    director.keys("Enter")
    director.see("Subira Mutwendo no. 5 Change")
    director.fill("Till limit (KES)", "9,000,000")
    inspect(director, "products-appoint")
    director.click("Review")
    director.see("That did not work", "cash ceiling")  # A resolution that would fail says so first.
    director.click("Back")
    director.fill("Till limit (KES)", "100,000")
    director.click("Review")
    appointed = "Appoint Subira Mutwendo (no. 5) to the role “Member service”."
    director.sign(
        "a till that may hold 100,000.00 KES", appointed, "then waits 2 days", button="Send to the board"
    )
    approve_newest(office)
    office.coop.wait(2 * DAY + 60)
    director.see("Sign in to the back office")  # A sign-in lasts 12 hours.
    director.sign_in()
    director.go("products/tills")
    director.see("Subira Mutwendo no. 5 0.00 100,000.00")
    assert "desk" in office.coop.offices(office.who("subira"))
    assert "Subira Mutwendo" in take_cash(office.laptop("subira"), 6, "700", "Tumaini Wambiro")


def test_limits_and_a_recall_are_put_to_the_members(office):
    director = office.laptop("director")
    for tab in ("officers", "votes", "limits"):
        director.go(f"products/{tab}")
        inspect(director, f"products-{tab}")
    director.click("Change", near="Cash ceiling for tellers", selector="button")
    director.fill("Cash in the till (KES)", "2,000,000")
    director.click("Review")
    director.see("Put to the members", "Limit every till to 2,000,000.00 KES", "Quorum")
    director.click("Review")
    director.sign("Cash in the till 1,250,000.00 KES 2,000,000.00 KES", "Bylaw", button="Put to the members")

    director.run(CLICK_IN_ROW % ("Admission", "Change"))
    director.fill("Limit for one officer, if there is one (optional)", "25")
    director.click("Review", "Review")
    director.sign("Limit for one officer 10 25", button="Put to the members")

    director.go("products/votes")
    director.click("Days of rest", "Public holidays: Add")
    set_value(director, "form.holidays.0", "2026-10-20")
    director.click("Review")
    director.see("Set the days on which no vote ends.")
    director.click("Close")

    director.go("products/officers")
    director.run(CLICK_IN_ROW % ("Chiku Talusi", "Remove"))
    director.see("The officers cannot decide this.", "Remove Chiku Talusi (no. 3) from the role “Board”.")
    assert "Chiku" not in director.run("document.getElementById('field-proposal.title').value")
    now = office.coop.time_ms // 1_000 + office.town.chain.genesis.utc_offset_seconds
    hearing = datetime.datetime.fromtimestamp(now + 5 * DAY // 2, datetime.UTC)
    set_value(director, "proposal.hearing", f"{hearing:%Y-%m-%dT%H:%M}")
    set_value(director, "proposal.document", "0x" + "ab" * 32)
    director.click("Review")
    director.sign("with a hearing on", "Recall", button="Put to the members")


def test_the_limits_leave_out_exactly_the_duties_that_have_none():
    fixed = [kind for kind, duty in DUTIES.items() if not duty.is_adjustable]
    bylaw = [kind for kind, duty in IMPREST_DUTIES.items() if duty.is_adjustable]
    source = (FOLDER / "staff/products/rules.js").read_text(encoding="utf-8")
    for name, kinds in (("FIXED", fixed), ("BYLAW", bylaw), ("MERGED", MERGED)):
        (listed,) = re.findall(rf"const {name}_DUTIES = \[([^]]*)\];", source)
        named = [getattr(DutyKind, one.removeprefix("Duty.")) for one in listed.replace(",", " ").split()]
        assert sorted(named) == sorted(kinds)


def test_a_director_links_a_bank_account_with_its_number_and_a_rule(office):
    director = office.laptop("director", "bank")
    director.click("Link an account")
    director.fill("Name", "collections")
    director.fill("Account numbers", "0112 3456 7890")
    director.fill("Rules", "debit up to 500 to 5020: LEDGER FEE")
    select(director, "terms.custodian", PEOPLE["custodian"].name)
    enter(
        director,
        "terms.start_day",
        str(datetime.date(1970, 1, 1) + datetime.timedelta(office.coop.today - 1)),
    )
    inspect(director, "products-account")
    director.click("Review")
    director.see("collections")
    inspect(director, "products-account-review")
    director.sign("The test run succeeded.", button="Send to the board", receipt="not yet in effect")
    approve_newest(office)
    terms = get_linked(View(office.coop.state), 1).terms
    assert (terms.custodian, terms.numbers) == (office.coop.bank.address, (digest_number("011234567890"),))
    assert [(rule.text, rule.maximum) for rule in terms.rules] == [("LEDGER FEE", 500_00)]
    director.go("bank")
    director.click("Change")
    director.see("Change “collections”")
