"""The screen Loans: the appraisal, the arrears list, and corrections of a running loan."""

import pytest

from node.backoffice.risk.indicators import Ratio
from protocol.contracts.lending.records import LoanStatus
from tests.node.loan_book import apply, make_loan_book, repay
from tests.protocol.contracts.controls.office import list_requests, read_shillings
from tests.protocol.founded import DOC, c
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

REASON = "Her shop reopens in May; the employer confirms payroll deductions."
CALL = "(m, method, params) => m.call(method, params)"
FILING = {"button": "File for approval"}


def test_p3_the_committee_sees_every_failed_rule_and_overrides_it_only_with_a_reason_and_arrears_keep_notes(
    office,
):
    coop, who = office.coop, office.who
    make_loan_book(coop)
    coop.do(who("faraji2"), c("savings.open", who("faraji2"), 4, 5_000_00))
    loan, other = (
        apply(coop, "tumaini", 6_000_00, 24),
        apply(coop, "faraji2", 2_000_00, purpose="school fees"),
    )
    coop.do(who("tumaini"), c("security.request_guarantee", who("tumaini"), loan, 5, 1_500_00))
    coop.do(who("faraji2"), c("security.offer_guarantee", who("faraji2"), loan, 1, 2_400_00))
    first = office.laptop("committee", "loans")
    first.see(
        "Tumaini Wambiro (no. 6)",
        "6,000.00 KES",
        "24 months at 12 %",
        "72 days late",
        "Faraji Nakileba",
        "Asked",
    )
    failed = first.run(
        "[...document.querySelectorAll('.appraisal .failed')].map((one) => one.firstChild.data)"
    )
    assert failed == ["Days in arrears", "Security", "Total debt to savings"]
    inspect(first, "loans")
    first.click("Approve with 3 exceptions")
    first.see("Fill this in first.")
    first.fill("Reason required to reject, or to approve an exception", REASON)
    first.click("Approve with 3 exceptions")
    first.see("You override these rules")
    assert "on file" not in first.text("dialog")
    first.sign(REASON, "You override these rules: Days in arrears")
    first.see("Approved by you (1 of 2).")
    second = office.laptop("committee2", f"approvals/loan-{loan}")
    second.see(REASON, "Approved by Zuri Oduvari (1 of 2).")
    second.click("Approve with 3 exceptions")
    second.sign()
    second.see("Approved by Makena Pashiru")
    assert coop.ask("lending", "loan", loan).status == LoanStatus.APPROVED
    office.laptop("supervisor", "audit/overrides").see(REASON, "Zuri Oduvari")
    first.go(f"loans/{other}")
    first.fill("Reason required to reject, or to approve an exception", "No security.")
    first.click("Reject")
    first.sign("No security.")
    first.see("Rejected")
    follow_up_arrears(first)


def format_at_risk(risk):
    """Write the portfolio at risk of an answer of `loan_getRisk`, rounded as the dashboard rounds it."""
    return f"{Ratio(int(risk['atRisk'][1]['principal']), int(risk['principal'])).bp / 100:g} %"


def follow_up_arrears(first):
    """The arrears list agrees with the portfolio at risk, keeps a note, and prints with phone numbers."""
    risk = first.call("rpc", CALL, "loan_getRisk", {})
    first.see(f"{risk['loans']} active", format_at_risk(risk), "3 loans")
    assert first.text("tfoot").endswith(f"{int(risk['atRisk'][0]['principal']) / 100:,.2f}")
    first.click("61–90 days · 1 loan")
    assert first.text("tfoot").startswith("1 loan")
    first.click("Add note")
    first.fill("Note who was reached, and what was agreed", "Promised to pay by Friday")
    first.click("Continue")
    first.sign("Promised to pay by Friday")
    first.see("Promised to pay by Friday")
    first.click("Print call list")
    printed = first.printed()
    assert all(
        text in printed for text in ("Tumaini Wambiro", "0700 000010", "72", "Promised to pay by Friday")
    )
    assert "Rehema" not in printed and "Tumaini" not in first.stored()


def reverse_and_waive(officer):
    """File the reversal of the repayment on the open loan, and waive penalties on loan 1 alone."""
    officer.click("Reverse")
    officer.fill("Reason", "Paid on the wrong loan.")
    officer.click("Continue")
    officer.sign("The 200.00 KES repaid", **FILING)
    officer.see("A reversal is awaiting approval.")
    inspect(officer, "loan-file")
    officer.go("loans/1")
    officer.click("Waive")
    officer.fill("Amount", "5,000")
    officer.fill("Reason", "In hospital.")
    officer.click("Continue")
    officer.see("Enter an amount of up to")
    officer.fill("Amount", "10")
    officer.click("Continue")
    officer.sign("Waive 10.00 KES on loan 1.")
    officer.see("Penalties waived 10.00")


def test_a_loan_is_rescheduled_with_a_preview_a_repayment_is_reversed_and_a_loan_is_written_off(
    office, phone
):
    coop = office.coop
    make_loan_book(coop)
    repay(coop, 3, 200_00)
    committee, officer = office.laptop("committee", "loans/2"), office.laptop("loan_officer", "loans/3")
    committee.click("Reschedule")
    committee.fill("Number of instalments (1 to 48)", 18)
    committee.click("Preview")
    committee.see("Instalments left 12 18", "The borrower must ask first.")
    borrower = office.member_page("rehema", phone())
    borrower.go("loan")
    borrower.click("Ask to reschedule")
    borrower.fill("New number of instalments", 18)
    borrower.click("Continue")
    borrower.sign("18 instalments")
    committee.keys("Escape")
    committee.see("The borrower asks to repay the rest in 18 instalments.")
    committee.click("Reschedule")
    committee.fill("Reason", "Her harvest failed.")
    inspect(committee, "loan-reschedule")
    committee.click("Grant the new schedule")
    committee.sign("Instalments left 12 18", **FILING)
    committee.see("The new schedule is awaiting approval.")
    reverse_and_waive(officer)
    committee.go("loans/1")
    committee.click("Write off")
    committee.fill("Reason", "She has left the district.")
    committee.click("Continue")
    committee.sign("Write off loan 1", **FILING)
    director = office.laptop("director", "approvals")
    for seen in (
        ("Her harvest failed.", "Instalments left 12 18"),
        ("Paid on the wrong loan.",),
        ("left the district",),
    ):
        director.click(director.text(".items b"))
        director.see(*seen, "The test run succeeded.")
        director.click("Approve and sign")
        director.sign()
        assert director.run("!document.querySelector('.approval .main, .items [aria-current]')")
    request = int(director.run("location.hash").rpartition("/")[2])
    assert coop.approve(office.who("director2"), request).code == 0
    committee.see("Written off", "Still owed")
    assert coop.ask("lending", "loan", 2).rows == 18 and coop.ask("lending", "events", 3, 0)[0].is_reversed


def test_without_a_directory_an_officers_loan_goes_to_the_board_by_member_numbers(office_without_names):
    office = office_without_names
    loan = apply(office.coop, "treasurer", 1_000_00)
    office.coop.do(office.who("committee2"), c("lending.give_reason", loan, DOC), c("lending.approve", loan))
    committee = office.laptop("committee", "loans")
    committee.see("Member 11", "No loan is in arrears.")
    committee.fill("Reason required to reject, or to approve an exception", "Known to us.")
    committee.click("Approve with 2 exceptions")
    committee.sign("Copy it into the minutes.", **FILING)
    committee.see("The decision is awaiting further approval.")
    director = office.laptop("director", "approvals")
    director.see("Loan to Member 11", "1,000.00 KES in 12 instalments", "You override these rules: Security")
    inspect(director, "approvals-loan")


def test_a_loan_to_an_officer_is_approved_by_others_and_paid_out(office, phone):
    coop, officer = office.coop, office.who("committee3")
    borrower, loan = office.member_page("committee3", phone()), 1
    borrower.go("loan")
    borrower.click("Normal Loan", "Apply")
    borrower.fill("Loan amount", "2,000")
    borrower.fill("Annual income", "240,000")
    borrower.fill("Purpose (others may see it)", "shop stock")
    borrower.click("Continue")
    borrower.sign("Apply for 2,000.00 KES")
    first = office.laptop("committee", f"loans/{loan}")
    first.fill("Reason required to reject, or to approve an exception", REASON)
    first.click("Approve with 2 exceptions")
    first.sign(REASON)
    second = office.laptop("committee2", f"loans/{loan}")
    second.click("Approve with 2 exceptions")
    second.sign(**FILING)
    (request,) = list_requests(coop)
    for handle in ("director", "director2"):
        assert coop.ask("lending", "loan", loan).status != LoanStatus.APPROVED
        director = office.laptop(handle, f"approvals/{request}")
        director.see("Loan to Lulu Ndolewa", "2,000.00 KES in 12 instalments")
        director.click("Approve and sign")
        director.sign()
    assert (coop.ask("lending", "loan", loan).status, read_shillings(coop, officer)) == (
        LoanStatus.APPROVED,
        5_000,
    )
    borrower.click("View loan offer")
    borrower.sign(f"Accept the terms of loan {loan}")
    assert read_shillings(coop, officer) == 5_000 + 2_000 - 20  # The fee is 1 %.
