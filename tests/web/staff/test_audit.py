"""The screen Audit, and what an engaged auditor sees of the others."""

import pytest

from node.common.journal.postings import format_day
from tests.node.busy_books import AUDITOR, post_entry
from tests.protocol.founded import DAY, c
from tests.web.staff.books import enter, lend, select
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

FINDING = "Entry 1 has no <i>voucher</i>."
REASON = "She has repaid three loans on time."
CONTROLS = "[...document.querySelectorAll('main :is(form, button.main)')].map((one) => one.innerText)"


def override_a_rule(office):
    stored = office.town.sign_in("m10").call(
        "directory_putNote", text=REASON, account=office.address("tumaini")
    )
    digest = bytes.fromhex(stored["commitment"][2:])
    office.coop.do(office.who("committee"), c("directory.attach", office.who("tumaini"), 4, digest))
    lend(office.coop, "tumaini", 300_000, digest)


def engage(supervisor, name="Rehema Cherupai", last_day="2026-12-31"):
    supervisor.click("Engage an auditor")
    supervisor.run("document.getElementById('field-form.reader').focus()")
    supervisor.type(name)
    supervisor.keys("Enter")
    supervisor.see(name, "Change")
    select(supervisor, "form.kind", "External")
    for field, value in (("firstDay", "2026-01-01"), ("lastDay", last_day), ("until", "2027-02-28T18:00")):
        enter(supervisor, f"form.{field}", value)
    inspect(supervisor, "audit-engage")
    supervisor.click("Review")
    supervisor.sign(name, "Scope the books, members’ accounts, loans, votes, names", button="Sign")


def raise_and_answer(office, auditor):
    auditor.go("audit")
    auditor.click("Raise the finding")
    auditor.see("Write a few words")
    auditor.fill("What you found", FINDING)
    auditor.click("Raise the finding")
    auditor.sign("Raise a finding for the office Treasurer", FINDING)
    treasurer = office.laptop("treasurer", "dashboard")
    treasurer.see("1 finding must be answered")
    treasurer.go("accounting/findings/1")
    treasurer.see(FINDING)
    treasurer.fill("Your answer", "The lease is now on file.")
    treasurer.click("Send the answer")
    treasurer.sign("Answer finding 1.")
    auditor.click("1")
    auditor.see("The lease is now on file.")
    inspect(auditor, "audit-finding")
    auditor.click("Close the finding")
    auditor.sign("Close finding 1.")
    auditor.see("Closed")


def draw_a_sample(office, auditor):
    auditor.click("Samples")
    select(auditor, "of", "Share capital")
    auditor.fill("Size", "4")
    auditor.click("Record the sample")
    auditor.sign("Record a sample of 4: Share capital")
    office.coop.run()
    auditor.click("Share capital")
    auditor.see("4 drawn out of 19, which total 47,500.00")
    inspect(auditor, "audit-samples")


def read_without_posting(auditor, *screens):
    """Open each route, find its text, and no form or button that posts."""
    assert auditor.menu() == ["members", "loans", "accounting", "reports", "audit"]
    for route, text in screens:
        auditor.go(route)
        auditor.see(text)
        assert auditor.run(CONTROLS) == [], route


def test_step_27_an_auditor_reads_a_file_raises_a_finding_gets_an_answer_and_is_offered_no_posting(office):
    override_a_rule(office)
    post_entry(office.coop, 5020, 2110, 60_000)
    supervisor = office.laptop("supervisor", "audit/engagements")
    engage(supervisor)
    auditor = office.laptop(AUDITOR)
    read_without_posting(
        auditor,
        ("members", "Members"),
        ("members/6", "Tumaini Wambiro"),
        ("members/6/details", "0700 000010"),
        ("loans", "Arrears"),
        ("loans/1", "Tumaini Wambiro"),
        ("accounting/expenses", "600.00"),
        ("accounting/journal", "2110 Accounts payable"),
        ("accounting/bank", "Balance in the books"),
        ("accounting/closing", "2026 year end"),
    )
    raise_and_answer(office, auditor)
    draw_a_sample(office, auditor)
    auditor.click("Overrides")
    auditor.see("Tumaini Wambiro no. 6", "Security", REASON)
    inspect(auditor, "audit-overrides")

    supervisor.go("audit/access")
    supervisor.see("Rehema Cherupai no. 7 Auditor Member’s file Tumaini Wambiro (no. 6)")
    inspect(supervisor, "audit-access")
    supervisor.click("Exceptions")
    supervisor.see("Manual journal entry")
    inspect(supervisor, "audit-exceptions")
    supervisor.click("Engagements")
    supervisor.see("the books, members’ accounts, loans, votes, names")
    inspect(supervisor, "audit-engagements")
    supervisor.click("End")
    supervisor.sign(button="Sign")
    supervisor.see("Ended")
    auditor.see("This account holds no office")
    assert auditor.menu() == []


def test_an_auditor_of_an_earlier_period_gets_the_loan_book_and_statements_of_that_period(office):
    override_a_rule(office)
    last_day = format_day(office.coop.today)
    office.coop.wait(2 * DAY)
    engage(office.laptop("supervisor", "audit/engagements"), last_day=last_day)
    auditor = office.laptop(AUDITOR, "loans")
    auditor.see("Loan book", "Tumaini Wambiro", "3,000.00")
    inspect(auditor, "audit-loan-book")
    auditor.go("members/6")
    auditor.see("Tumaini Wambiro", "Opening balance")
    officer = office.laptop("loan_officer", "loans")
    officer.click("All loans")
    officer.see("Loan book", "Active")
