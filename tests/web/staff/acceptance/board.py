"""Steps 22 to 25 and 28: the board's decisions, and the state of the servers."""

import os
import re
import time

from tests.web.staff.acceptance.counter import SUBIRA
from tests.web.staff.acceptance.directory import TUMAINI, appoint_teller
from tests.web.staff.books import PDF
from tests.web.staff.counter_steps import ask, take_cash
from tests.web.staff.office import LAPTOP
from tests.web.staff.test_approvals import PHONE
from tests.web.staff.test_members import CODE_PATTERN
from tests.web.staff.test_products import CLICK_IN_ROW

NEW_TELLER, LOST_LETTER, DECEASED = 17, 19, 20
NOTICE_SECONDS = 30


def step_22_a_new_loan_rate_is_approved_on_a_phone_and_a_failing_resolution_says_so(people):
    director = people.laptop("director", "products/change/loan/2")
    director.fill("Interest rate", "14 %")
    director.click("Review")
    director.sign("“Normal Loan”", "Interest rate 12 % 14 %", button="Send to the board")
    people.devices["director2"].resize(*PHONE)
    people.approve("director2", "Normal Loan", "12 % 14 %", "The test run succeeded.").resize(*LAPTOP)
    director.go("products")
    director.see("Normal Loan 14 %")

    director.go("products/tills")
    director.click("Appoint a teller")
    director.fill("Teller", "M-0017")
    director.keys("Enter")
    director.see("Eshe Umbareni no. 17 Change")
    director.fill("Till limit (KES)", "9,000,000")
    director.click("Review")
    director.see("That did not work", "cash ceiling")


def step_23_a_new_teller_serves_a_member_and_a_lost_letter_is_replaced(people):
    people.phone(NEW_TELLER)
    appoint_teller(people, "Eshe Umbareni")
    people.pass_days(2.01)
    receipt = take_cash(people.laptop(NEW_TELLER), SUBIRA, "700", "Subira Mutwendo")
    assert "Deposited 700.00 KES" in receipt and "Teller Eshe Umbareni" in receipt

    director = people.laptop("director", f"members/{LOST_LETTER}/details")
    director.click("Replace lost letter")
    director.sign("Gatoni Simwaro (no. 19)", button="File for approval")
    director.click("Print letter")
    code, chain = (
        re.search(CODE_PATTERN, director.printed())[0],
        ask(director, "page_getSetup")["genesisHash"],
    )
    people.letters[LOST_LETTER] = f"{code}/{chain}/{LOST_LETTER}"  # as its QR code has it
    people.approve("director3", "Gatoni Simwaro", "Yours is the last signature needed.")


def step_24_the_board_puts_a_budget_to_the_vote_and_calls_an_election(people):
    director = people.laptop("director", "governance/budgets")
    director.run(CLICK_IN_ROW % ("education", "Allocate surplus"))
    director.fill("Amount (KES)", "6,000")
    director.click("Review")
    director.sign("Allocate 6,000.00 KES of the surplus to “education”.", button="Send to the board")
    people.approve("director2", "Board resolution", "“education”")
    director.see("education courses for members 6,000.00")
    director.click("New budget")
    director.run("document.querySelector('dialog select').onchange({ target: { value: 0 } })")
    director.fill("Line 1: Name", "Training")
    director.fill("Line 1: Amount (KES)", "6,000")
    director.click("Review", "Put to the members instead")
    director.fill("Title (public; name nobody)", "Budget for the office")
    director.click("Review")
    director.sign("for “Training”", "6,000.00 KES", button="Put to the members")
    director.go("governance/votes")
    director.click("Call an election", "Review")
    director.sign("“Election of the board” for the role “Board”. Seats: 3.", button="Sign")
    people.phone(TUMAINI, "decide").see("Budget for the office", "Election of the board")


def step_25_a_death_is_recorded_the_teller_sees_it_and_the_estate_is_opened(people):
    registrar = people.laptop("registrar", f"members/{DECEASED}/details")
    (certificate := people.folder / "certificate.pdf").write_bytes(PDF)
    registrar.click("Record a death")
    registrar.choose("Choose a file", certificate)
    registrar.see("certificate.pdf")
    registrar.click("Continue")
    registrar.sign("Record the death of Subira Oduvari", button="File for approval")
    people.approve("supervisor", "Subira Oduvari")
    people.laptop("teller", f"members/{DECEASED}").see("Deceased", "This member is recorded as deceased.")

    people.pass_days(31)
    people.phone(LOST_LETTER).see("Hello, Me")  # The letter of step 23 has come into force meanwhile.
    open_estate(people)


def open_estate(people):
    director = people.laptop("director", f"members/{DECEASED}/details")
    director.click("Open the estate")
    director.type("M-0005")
    director.keys("Enter")
    director.see("Subira Mutwendo no. 5")
    director.click("Continue")
    director.sign("with Subira Mutwendo (no. 5) as executor", button="File for approval")
    people.approve("director2", "Subira Oduvari", "Subira Mutwendo")
    director.go(f"members/{DECEASED}")
    director.see("The estate is open")


def step_28_system_names_a_stopped_node_and_both_pages_say_that_there_is_no_quorum(people):
    director, member = people.laptop("director", "system"), people.phone(TUMAINI)
    people.stage.stop("east")
    director.see(
        "The server east is not responding.", "Work goes on, but would stop if another server failed."
    )
    people.stage.stop("south")
    stopped = time.monotonic()
    for device in (member, director):
        device.wait("document.body.innerText.includes('Transactions are unavailable at the moment')")
    seconds, busy = time.monotonic() - stopped, max(1, os.getloadavg()[0] / os.cpu_count())
    print(f"Both pages said so after {seconds:.0f} s.")
    assert seconds <= NOTICE_SECONDS * busy  # An overloaded machine does not decide the test.
    director.see("View only", "Nothing can be posted until 2 servers are running.")
    member.see("View only")
