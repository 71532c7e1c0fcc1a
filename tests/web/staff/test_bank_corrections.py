"""A bookkeeper and a treasurer correct what the bank has changed, and a director compares a period."""

from pathlib import Path

from tests.node.cli.member.bank_town import CLERK, TREASURER, bank_coop, go_to, total, town  # noqa: F401
from tests.node.cli.member.test_bank import M12, M13, free, open_items, post, write_table
from tests.web.staff import bank_steps as steps
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

# ruff: noqa: F811


def table(name, *entries):
    return Path(write_table(name, *entries)).resolve()


def test_a_moved_entry_and_a_bounced_cheque_are_corrected(town, browser):
    go_to(town.coop, "2027-04-01")
    before, cheque = (free(town, 12), free(town, 13)), (16, "900.00", f"CHEQUE 41 {M12}")
    post(town, table("first.csv", cheque, (17, "500.00", M13)))
    changed = (cheque, (17, "500.00", M12), (18, "500.00", M13), (19, "-900.00", "UNPAID CHEQUE 41"))
    second, own = table("second.csv", *changed), table("own.csv", *changed, (22, "5.00", M13))
    with open_office(town, browser) as office:
        clerk, treasurer = office.laptop(CLERK), office.laptop(TREASURER)
        steps.choose_statement(clerk, second)
        clerk.see("1 posted entry must be corrected first.", "Another day", "18 Mar 2027")
        assert "Send for approval" not in clerk.text()
        inspect(clerk, "bank-discrepancies")
        clerk.click("Correct these entries")
        clerk.sign("Move the whole bank entry", button="Send for approval")

        treasurer.go("accounting/review")
        treasurer.choose("Choose files", own)
        treasurer.see("The books do not agree", "Another day", "UNPAID CHEQUE 41", "Do not sign until")
        inspect(treasurer, "review-comparison")
        steps.approve_next(treasurer, "Move the whole bank entry")

        steps.import_statement(clerk, second)
        steps.approve_statement(treasurer, own)
        steps.open_item(clerk, "UNPAID CHEQUE 41")
        clerk.see("An earlier entry has the opposite amount")
        clerk.click("Use")
        clerk.sign("reversal of a payment of member 12", button="File for approval")
        steps.approve_next(treasurer, "the reversal of an earlier entry")

        treasurer.go("bank/comparison")
        treasurer.choose("Choose files", second)
        treasurer.see("The books agree with your download.")
    assert (free(town, 12) - before[0], free(town, 13) - before[1]) == (500_00, 500_00)
    assert (open_items(town), total(town.coop, 1010)) == ([], 21_000_00)
