"""Steps 21, 26 and 27: accounting, the end of the year, and the audit."""

import re

from tests.web.staff import bank_steps
from tests.web.staff.acceptance.directory import TUMAINI
from tests.web.staff.acceptance.year_result import DECEMBER_AT_THE_BANK, RESULT
from tests.web.staff.books import select
from tests.web.staff.counter_steps import ask
from tests.web.staff.test_accounting import open_each_line, pay_rent, post_bank_interest
from tests.web.staff.test_audit import engage, raise_and_answer, read_without_posting
from tests.web.staff.test_bank_approvals import open_line

AUDITOR = 25
DECEMBER = (
    (14, "POS TEA AND SUGAR", -800, "5020 Expenses"),
    (14, "AIRTIME PURCHASE", -600, "5020 Expenses"),
    (15, "POWER COMPANY BILL NOV", -3_400, "5020 Expenses"),
    (16, "LEDGER FEE", -350, "5020 Expenses"),
    (16, "EXCISE DUTY", -70, "5020 Expenses"),
    (18, "SALARIES DEC", -180_000, "5020.5000 Salaries"),
    (31, "CREDIT INTEREST", 6_120, "4090 Other income"),
)
"""The rest of December at the bank, after the employer's 200,250."""


def step_21_rent_a_journal_entry_and_the_trial_balance(people):
    treasurer = people.laptop("treasurer", "accounting")
    pay_rent(people, treasurer, people.folder, "5020 Office rent")
    treasurer.click("Bank accounts")
    post_bank_interest(people, treasurer)
    treasurer.click("General ledger")
    treasurer.see("4090 Other income")
    open_each_line(treasurer)


def read_year(people):
    return ask(people.laptop("director"), "staff_getChecklists", asset=1)["year"]


def post_december(people):
    """Post December's statement in January, with every line assigned in the preview."""
    statement, balance = people.folder / "december.csv", 200_250
    lines = (people.folder / "statement.csv").read_text().splitlines()  # Its day had not ended then.
    for day, text, amount, _ in DECEMBER:
        balance += amount
        lines.append(f"2026-12-{day},{text},{amount}.00,{balance}.00")
    statement.write_text("\n".join(lines))
    maker, checker = people.laptop("treasurer"), people.laptop("treasurer2")
    bank_steps.choose_statement(maker, statement)
    for _, text, _, account in DECEMBER:
        open_line(maker, text)
        maker.click("Account", selector="fieldset label")
        select(maker, "accountTarget", account)
        maker.click("Assign", selector="form button")
    maker.click("Send for approval")
    maker.sign("Post the statement of", button="File for approval")
    bank_steps.choose_statement(checker, statement)
    checker.click("Approve and post")
    checker.sign("Approve the statement of")
    checker.go("bank/reconciliation")
    checker.see("21,150.00")


def close_year(people):
    assert int(read_year(people)["result"]) == RESULT - DECEMBER_AT_THE_BANK
    shown = f"{RESULT // 100:,}.{RESULT % 100:02}"
    post_december(people)
    director = people.laptop("director", "reports/results/2026-01-01/2026-12-31")
    # The old books have salaries of 96,000 and rent of 33,000.
    director.see("Of it: Salaries 276,000.00", "Of it: Office rent 68,000.00", f"Net surplus or loss {shown}")
    director.go("accounting/closing")
    director.see("2026 year end", "Ended, not closed", shown)
    director.click("Close 2026")
    director.sign("2026", button="Send to the board")
    people.approve("director2", "Board resolution", "2026", shown)
    assert int(read_year(people)["result"]) == RESULT
    director.click("Distribute the surplus")
    return director


def propose_plan(people, director):
    director.fill("Rate (%)", "5")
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
    # Her imported shares of 24,000 earn 5 % for the whole year, less 5 % of tax.
    director.see("1,200.00 60.00 0.00 1,140.00")
    people.laptop("teller", f"members/{TUMAINI}").see("Surplus paid", "+1,140.00")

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
        ("accounting/expenses", "35,000.00"),
        ("accounting/journal", "4090 Other income"),
    )
    raise_and_answer(people, auditor)
