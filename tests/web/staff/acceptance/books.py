"""Steps 21, 26 and 27: accounting, the end of the year, and the audit."""

import re

from tests.web.staff.acceptance.directory import TUMAINI
from tests.web.staff.counter_steps import ask
from tests.web.staff.test_accounting import open_each_line, pay_rent, post_bank_interest
from tests.web.staff.test_audit import engage, raise_and_answer, read_without_posting

AUDITOR = 25


def step_21_rent_a_journal_entry_and_the_trial_balance(people):
    treasurer = people.laptop("treasurer", "accounting")
    pay_rent(people, treasurer, people.folder)
    treasurer.click("Bank accounts")
    post_bank_interest(people, treasurer)
    treasurer.click("General ledger")
    treasurer.see("4090 Other income")
    open_each_line(treasurer)


def close_year(people):
    director = people.laptop("director", "accounting/closing")
    director.see("2026 year end", "Ended, not closed")
    director.click("Close 2026")
    director.sign("2026", button="Send to the board")
    people.approve("director2", "Board resolution", "2026")
    director.click("Distribute the surplus")
    return director


def propose_plan(people, director):
    director.fill("Rate (%)", "1")
    director.fill("Withholding tax (%)", "5")
    director.click("Preview")
    director.see("Net result")
    director.click("Submit the plan")
    director.sign("2026", button="Send to the board")
    people.approve("director2", "Board resolution", "2026")
    director.click("Put to the members", "Review")
    director.sign("Surplus of 2026", button="Put to the members")
    director.see("The plan is before the members.")
    return ask(director, "staff_getChecklists", asset=1)["year"]["plan"]["proposal"]


def step_26_the_year_is_closed_and_its_surplus_planned_voted_and_paid(people):
    proposal = propose_plan(people, close_year(people))
    people.pass_days(1.01)
    member = people.phone(TUMAINI, f"decide/{proposal}")
    member.click("Yes")
    member.sign("Surplus of 2026")
    people.crowd.vote_yes(proposal)
    people.pass_days(7)
    people.pass_days(2.01)
    director = people.laptop("director", "accounting/surplus")
    director.see("The surplus has been paid.")
    director.click("Surplus allocation")
    director.see("Tumaini Wambiro no. 6 Dividend")
    people.laptop("teller", f"members/{TUMAINI}").see("Surplus paid")

    director.click("Annual report")
    director.see("Annual report 2026", "Elect a board.")
    director.click("Print")
    printed = director.printed()
    assert printed.startswith("Lakeside SACCO Annual report 2026") and "Draft" not in printed
    assert "Who got it?" in printed and not re.search(r"\bcoop [a-z]", printed)


def step_27_an_auditor_reads_raises_a_finding_and_is_offered_no_posting(people):
    people.phone(AUDITOR)
    engage(people.laptop("supervisor", "audit/engagements"), "Wema Lokorim", last_day="2027-02-28")
    auditor = people.laptop(AUDITOR)
    read_without_posting(
        auditor,
        (f"members/{TUMAINI}", "Tumaini Wambiro"),
        (f"members/{TUMAINI}/details", "0700 000010"),
        ("loans", "Arrears"),
        ("loans/3", "Tumaini Wambiro"),
        ("accounting/expenses", "900.00"),
        ("accounting/journal", "4090 Other income"),
    )
    raise_and_answer(people, auditor)
