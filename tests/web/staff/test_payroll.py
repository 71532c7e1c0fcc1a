"""The worked example of payroll check-off in the browser: a member, a bookkeeper and a treasurer."""

import pytest

from tests.node.cli.member.bank_town import CLERK, TREASURER, go_to, name_of
from tests.node.cli.member.payroll_town import (  # noqa: F401
    CASE,
    PAYROLL,
    SCHEDULE,
    check_allocation,
    check_end,
    payroll_coop,
    read_allocations,
    sign_mandate,
    town,
)
from tests.protocol.contracts.bank.payroll_coop import run_jobs
from tests.web.staff import bank_steps as steps
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

# ruff: noqa: F811

LIST, REMIT, FIRST, SECOND, NEXT_LIST = CASE["steps"]


def sign_mandate_on_the_page(device):
    device.go("payroll")
    device.fill("Staff number", "T-0101")
    device.fill("Savings account 1", "2,000")
    device.fill("Towards shares", "500")
    inspect(device, "member-payroll-form")
    device.click("Continue")
    device.sign("Authorise Schools Board", "T-0101", "2,000.00")
    device.see("End the mandate", "T-0101", "500.00")
    inspect(device, "member-payroll")


def make_list(office, clerk, month):
    """Make the list of this month, and return its CSV file."""
    clerk.go("bank/payroll")
    clerk.click("Make the deduction list")
    clerk.sign(f"Make the deduction list of Schools Board for {month}")
    run_jobs(office.coop)
    clerk.see(f"Deduction list for {month}", "Download as CSV")
    return clerk.download("Download as CSV", f"deductions-1-{month}.csv").read_text()


def pass_time(office, day, *laptops):
    """Close the pages first, since one whose sign-in expires loads itself again."""
    for laptop in laptops:
        laptop.send("Page.navigate", url="about:blank")
    go_to(office.coop, day)
    for laptop in laptops:
        laptop.open(f"{office.page}staff")
        laptop.sign_in()


@pytest.mark.slow
def test_the_worked_example_needs_no_terminal(town, browser, phone):
    for number in (22, 23, 24, 25):
        sign_mandate(town, number)
    with open_office(town, browser) as office:
        coop = office.coop
        sign_mandate_on_the_page(office.member_page(name_of(21), phone()))
        clerk, treasurer = office.laptop(CLERK), office.laptop(TREASURER)
        assert (
            make_list(office, clerk, "2027-03").split()
            == (PAYROLL / "deduction-list.csv").read_text().split()
        )
        inspect(clerk, "payroll-list")

        pass_time(office, REMIT["day"], clerk, treasurer)
        before = read_allocations(coop)
        clerk.go("bank/payroll")
        clerk.choose("Choose a file", SCHEDULE)
        clerk.see("Nobody is credited until", "Member 24")
        findings = [row for row in steps.read_rows(clerk) if "T-0" in row]
        assert [(row.split()[0], *row.split()[-2:]) for row in findings] == [
            ("Unknown", "0.00", "1,000.00"),
            ("Absent", "4,360.00", "0.00"),
            ("Short", "5,480.00", "4,000.00"),
            ("Excess", "1,700.00", "2,000.00"),
        ]
        inspect(clerk, "payroll-schedule")
        clerk.click("Send for approval")
        clerk.sign("with a total of 23,200.00", button="File for approval")
        clerk.see("waiting for a second officer")

        treasurer.go("approvals")
        treasurer.see("Check against your own copy")
        inspect(treasurer, "payroll-approvals")
        treasurer.click("Check against your own copy")
        treasurer.choose("Choose a file", SCHEDULE)
        treasurer.see("Your copy agrees with the schedule.")
        treasurer.click("Approve the schedule")
        treasurer.sign("Approve the schedule of Schools Board for 2027-03")
        treasurer.click("Record the next rows")  # a gateway in the test's process has no daemon that does
        treasurer.sign("Record the next rows")
        treasurer.see("The employer owes 23,200.00.")
        assert read_allocations(coop) == before

        for step, said in ((FIRST, "The employer owes 8,200.00."), (SECOND, "has paid all that it deducted")):
            pass_time(office, step["day"], clerk, treasurer)
            before = read_allocations(coop)
            steps.import_statement(clerk, PAYROLL / step["file"])
            steps.approve_statement(treasurer, PAYROLL / step["file"])
            run_jobs(coop)
            check_allocation(coop, before, step)
            clerk.go("bank/payroll")
            clerk.see(said)

        pass_time(office, NEXT_LIST["day"], clerk, treasurer)
        rows = [line.split(",") for line in make_list(office, clerk, "2027-04").splitlines()[1:]]
        assert {row[1].removeprefix("Member "): row[-1] for row in rows} == NEXT_LIST["expect"]["rows"]
        inspect(clerk, "payroll-months")
        check_end(coop)


@pytest.mark.slow
def test_an_officer_names_the_columns_of_a_schedule(town, browser, tmp_path):
    sign_mandate(town, 21)
    (path := tmp_path / "own.csv").write_text("Namba,Jina,Mkopo,Akiba\nT-0101,Member 21,13000.00,700.00\n")
    with open_office(town, browser) as office:
        clerk = office.laptop(CLERK)
        make_list(office, clerk, "2027-03")
        clerk.click("Options for reading the files")
        clerk.fill(
            "Columns from left to right, if the headings are not recognised", "staff,name,amount,amount"
        )
        inspect(clerk, "payroll-columns")
        clerk.choose("Choose a file", path)
        clerk.click("Send for approval")
        clerk.sign("with a total of 13,700.00", button="File for approval")
