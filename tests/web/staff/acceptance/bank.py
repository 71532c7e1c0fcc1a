"""Step 20: an employer's schedule, and the bank statement that has its payment."""

from datetime import datetime, timedelta

from protocol.contracts.bank.references import format_reference
from protocol.contracts.mandates import Mandate
from tests.cluster.manual.lakeside import FOUNDED
from tests.web.staff import bank_steps as steps
from tests.web.staff.acceptance.counter import SUBIRA
from tests.web.staff.acceptance.crowd import make_staff_number
from tests.web.staff.books import enter
from tests.web.staff.counter_steps import ask

EMPLOYER = "Schools Board"
MANDATE = Mandate(employer=1, loans=True, savings=(), share_class=1, shares=500_00, maximum=0)
UNKNOWN = ("T-99999", "S. Mutwendo", 750)
"""Her employer deducts for her, though she has given the co-op no staff number."""
TOTAL = "200,250.00"


def decide(people, director, name):
    director.click("Review")
    director.sign(name, button="Send to the board")
    people.approve("director2", name)


def link_account_and_add_employer(people, today):
    director = people.laptop("director", "bank")
    director.click("Link an account")
    director.fill("Name", "collections")
    director.fill("Account numbers", "0112 3456 7890")
    enter(director, "terms.start_day", str(today - timedelta(1)))
    decide(people, director, "collections")
    director.go("bank/payroll")
    director.click("Add an employer")
    director.fill("Name", EMPLOYER)
    director.fill("Pay day of the month", "28")
    decide(people, director, EMPLOYER)


def write_files(people, today):
    """Write the employer's schedule and the bank's statement."""
    rows = [(make_staff_number(one), people.names[one - 1], 500) for one in people.crowd.members] + [UNKNOWN]
    assert len(rows) == 400
    schedule, statement = people.folder / "schedule.csv", people.folder / "statement.csv"
    schedule.write_text("Staff No,Name,Amount\n" + "".join(",".join(map(str, row)) + "\n" for row in rows))
    payment = f'{today},SCHOOLS BOARD {format_reference("E", 1)},"{TOTAL}","{TOTAL}"'
    statement.write_text(f"Date,Description,Amount,Balance\n{payment}\n")
    return schedule, statement


def enter_schedule(maker, checker, schedule):
    maker.go("bank/payroll")
    maker.click("Make the deduction list")
    maker.sign(f"Make the deduction list of {EMPLOYER}")
    maker.see("Download as CSV", "199,500.00")
    maker.choose("Choose a file", schedule)
    maker.see(TOTAL, "Unknown T-99999")
    maker.click("Send for approval")
    maker.sign(f"with a total of {TOTAL}", "Amani Cherupai", button="File for approval")
    checker.go("bank/payroll")
    checker.see("Use the copy that you have received from the employer")
    checker.choose("Choose a file", schedule)
    checker.click("Approve the schedule")
    checker.sign(f"Approve the schedule of {EMPLOYER}")
    checker.see(f"The employer owes {TOTAL}.")


def post_statement_once(maker, checker, statement, today):
    steps.import_statement(maker, statement, until=today)
    steps.choose_statement(checker, statement)
    checker.click("Approve and post")
    checker.sign("Approve the statement of")
    checker.go("bank/payroll")
    checker.see("The employer has paid all that it deducted.")
    steps.choose_statement(maker, statement, until=today)
    assert steps.read_counts(maker) == {"new": 0, "known": 1}


def count_shares(device, members):
    return [ask(device, "shares_holdings", member=one)[0]["count"] for one in members]


def step_20_a_statement_and_a_schedule_of_400_rows_are_posted_once_and_an_unknown_row_is_assigned(people):
    today = datetime.fromtimestamp(people.stage.now, FOUNDED.tzinfo).date()
    link_account_and_add_employer(people, today)
    people.put_away()
    people.crowd.join_payroll(MANDATE)
    schedule, statement = write_files(people, today)
    maker, checker = people.laptop("treasurer"), people.laptop("treasurer2")
    enter_schedule(maker, checker, schedule)
    sample = people.crowd.members[::50]
    before = count_shares(maker, sample)
    post_statement_once(maker, checker, statement, today)
    assert count_shares(maker, sample) == [count + 1 for count in before]

    steps.assign(maker, EMPLOYER, format_reference("M", SUBIRA))
    people.approve("treasurer2", "750.00", "Subira Mutwendo")
    maker.go("bank/items")
    maker.see("There are no open items.")
    people.laptop("teller", f"members/{SUBIRA}").see("+750.00")
