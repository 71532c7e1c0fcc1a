"""Steps 16 to 19: an application, its appraisal, the arrears, and corrections of running loans."""

from tests.web.staff.acceptance.counter import YUSRA
from tests.web.staff.acceptance.directory import TUMAINI
from tests.web.staff.counter_steps import ask, take_cash
from tests.web.staff.test_loans import FILING, REASON, format_at_risk
from tests.web.test_by_name import ask_guarantor

REHEMA = 8
"""Her imported loan is in arrears."""
ARREARS_LOAN, APPLICATION = 4, 12
FAILED_RULES = "[...document.querySelectorAll('.appraisal .failed')].map((one) => one.firstChild.data)"


def step_16_an_applicant_asks_a_guarantor_by_member_number(people):
    applicant = people.phone(REHEMA, "loan")
    applicant.click("Normal Loan", "Apply")
    for label, text in (
        ("Loan amount", "6,000"),
        ("Annual income", "240,000"),
        ("Purpose (others may see it)", "school fees"),
    ):
        applicant.fill(label, text)
    applicant.click("Continue")
    applicant.sign("Apply for 6,000.00 KES")
    ask_guarantor(applicant, YUSRA, "1,500")
    applicant.sign(f"Ask Yusra P. (member 15) to guarantee 1,500.00 KES of loan {APPLICATION}.")
    guarantor = people.phone(YUSRA)
    guarantor.click(f"Member 8 asks you to guarantee 1,500.00 KES of loan {APPLICATION}")
    told = ("Rehema Talusi (member 8)", "Loan amount 6,000.00", "Repayment term 12 months")
    guarantor.see(*told)
    guarantor.click("Accept", "Continue")
    guarantor.sign(f"Guarantee loan {APPLICATION} with 1,500.00 KES", *told)
    applicant.see("Yusra Pashiru (member 15) Accepted")


def step_17_an_appraisal_lists_the_failed_rules_and_approval_needs_a_reason(people):
    first = people.laptop("committee", f"loans/{APPLICATION}")
    first.see("Rehema Talusi (no. 8)", "6,000.00 KES", "51 days late")
    failed = first.run(FAILED_RULES)
    assert failed == ["Days in arrears", "Security"], failed
    approve = f"Approve with {len(failed)} exceptions"
    first.click(approve)
    first.see("Fill this in first.")
    first.fill("Reason required to reject, or to approve an exception", REASON)
    first.click(approve)
    first.sign(REASON, "You override these rules: Days in arrears")
    second = people.laptop("committee2", f"approvals/loan-{APPLICATION}")
    second.see(REASON, "Approved by Zuri Oduvari (1 of 2).")
    second.click(approve)
    second.sign()
    people.laptop("supervisor", "audit/overrides").see(
        "Rehema Talusi", "Days in arrears", REASON, "Zuri Oduvari"
    )


def step_18_the_arrears_list_agrees_prints_and_keeps_a_note(people):
    officer = people.laptop("loan_officer", "loans")
    risk = ask(officer, "loan_getRisk")
    officer.see(f"{risk['loans']} active", format_at_risk(risk))
    assert officer.text("tfoot").endswith(f"{int(risk['atRisk'][0]['principal']) / 100:,.2f}")
    officer.click("31–60 days · 1 loan")
    assert officer.text("tfoot").startswith("1 loan")
    officer.click("Add note")
    officer.fill("Note who was reached, and what was agreed", "Promised to pay by Friday")
    officer.click("Continue")
    officer.sign("Promised to pay by Friday")
    colleague = people.laptop("committee", "loans")
    colleague.see("Promised to pay by Friday")
    colleague.click("Print call list")
    printed = colleague.printed()
    assert all(text in printed for text in ("Rehema Talusi", "0700 000012", "Promised to pay by Friday"))


def file_correction(officer, loan, button, reason, said):
    officer.go(f"loans/{loan}")
    officer.click(button)
    officer.fill("Reason", reason)
    officer.click("Continue")
    officer.sign(said, **FILING)


def reschedule(people):
    borrower = people.phone(TUMAINI, "loan")
    borrower.click("Ask to reschedule")
    borrower.fill("New number of instalments", 24)
    borrower.click("Continue")
    borrower.sign("24 instalments")
    committee = people.laptop("committee", "loans/3")
    committee.click("Reschedule")
    committee.see("Instalments left 16 24")
    committee.fill("Reason", "Her harvest failed.")
    committee.click("Grant the new schedule")
    committee.sign("Instalments left 16 24", **FILING)
    people.approve(
        "director", "Loan correction", "Tumaini Wambiro", "Her harvest failed.", "Instalments left 16 24"
    )
    committee.see("Rescheduled once", "Next instalment 6,296.80")


def reverse_a_repayment(people):
    take_cash(people.laptop("teller"), REHEMA, "200", f"Emergency Loan {ARREARS_LOAN} 200.00")
    officer = people.laptop("loan_officer")
    file_correction(officer, ARREARS_LOAN, "Reverse", "Paid on the wrong loan.", "The 200.00 KES repaid")
    people.approve("director", "loan 4", "Rehema Talusi", "Paid on the wrong loan.")
    officer.see("Reversed")


def write_off(people, loan, borrower):
    committee = people.laptop("committee")
    file_correction(committee, loan, "Write off", "She has left the district.", f"Write off loan {loan}")
    for director in ("director", "director2"):
        people.approve(director, f"loan {loan}", borrower, "She has left the district.")
    return committee


def step_19_a_loan_is_rescheduled_a_repayment_reversed_and_a_loan_written_off(people):
    reschedule(people)
    reverse_a_repayment(people)
    # Savings cover every loan of the sample that is late enough, so the write-off leaves no loss.
    # Of the 20,655.00 owed, the reversed 200.00 come from her current account first.
    write_off(people, ARREARS_LOAN, "Rehema Talusi").see(
        "Taken from security 20,455.00", "Taken from security 200.00"
    )


def write_off_a_loss(people):
    """Complete step 19 in late January, when a loan that its security does not cover is late enough."""
    for _ in range(4):  # Without January's statement, it must be over 35 days late.
        people.pass_days(2.7)  # Three days at once would be an outage, after which collection waits.
    write_off(people, 10, "Wema Nakileba").see("Written off", "Still owed")
