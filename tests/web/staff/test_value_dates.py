"""The screen Bank shows both days of a date that cannot be honoured, and moves an entry."""

from pathlib import Path

from tests.node.cli.member.bank_town import CLERK, TREASURER, bank_coop, day_of, town  # noqa: F401
from tests.node.cli.member.test_bank import write_table
from tests.node.cli.member.test_value_dates import MOVED, open_late_account
from tests.web.staff import bank_steps as steps
from tests.web.staff.books import enter
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

# ruff: noqa: F811


def test_an_officer_sees_both_days_before_signing(town, browser):
    reference = open_late_account(town.coop)
    path = Path(write_table("march.csv", (4, "70.00", "unknown"), (5, "500.00", reference))).resolve()
    with open_office(town, browser) as office:
        clerk, treasurer = office.laptop(CLERK), office.laptop(TREASURER)
        steps.choose_statement(clerk, path)
        clerk.see(f"500.00 {MOVED}")
        clerk.click("Send for approval")
        clerk.sign("Post the statement of", button="File for approval")
        steps.approve_statement(treasurer, path)
        steps.open_item(clerk, "unknown")
        clerk.see(f"500.00 {MOVED}")
        clerk.click("The bank has changed this entry", selector="summary")
        enter(clerk, "bookingDay", "2027-03-05")
        inspect(clerk, "bank-entry-correction")
        clerk.click("Move the entry")
        clerk.sign("Move the whole bank entry", button="Send for approval")
        steps.approve_next(treasurer, "Move the whole bank entry")
        steps.open_item(clerk, "70.00")
        clerk.click("Reference", selector="fieldset label")
        clerk.fill("Payment reference, or the code of an account", reference)
        clerk.click("Assign", selector="form button")
        clerk.sign(f"70.00 {MOVED}", button="File for approval")
