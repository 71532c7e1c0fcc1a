"""The screen Bank: statements, open items and reconciliations, by a bookkeeper and a treasurer."""

import pytest

from protocol.contracts.bank.references import format_reference
from tests.node.cli.member.bank_town import (  # noqa: F401
    CLERK,
    MONTH,
    TREASURER,
    bank_cash,
    bank_coop,
    go_to,
    member,
    name_of,
    total,
    town,
)
from tests.node.cli.member.test_bank import write_table
from tests.node.common.saved_tables import pack
from tests.web.staff import bank_steps as steps
from tests.web.staff.books import select
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

pytestmark = pytest.mark.essential

# ruff: noqa: F811

FIRST = MONTH / "march-01-15.xml"
M12 = format_reference("M", 12)


@pytest.fixture
def office(town, browser):
    go_to(town.coop, "2027-03-08")
    bank_cash(town.coop, 2_000_00)
    go_to(town.coop, "2027-03-16")
    with open_office(town, browser) as opened:
        yield opened


def free(office, number):
    return office.coop.ask("assets", "balance", member(number).address, 1).posted


def test_a_statement_is_dropped_approved_with_a_second_copy_and_its_open_item_assigned(office, phone):
    clerk = office.laptop(CLERK, "bank/statements")
    inspect(clerk, "bank-drop")
    clerk.drop(FIRST)
    clerk.see("With these entries, the books agree with the statement.", "22,592.00")
    rows = steps.read_rows(clerk)
    assert len(rows) == 7 and "75.00" in rows[0] and "Not matched" in rows[0]
    inspect(clerk, "bank-preview")
    clerk.click("Send for approval")
    clerk.sign("closing balance of 22,592.00", button="File for approval")
    clerk.see("A second officer now downloads the same statement")
    assert "Drop the statement files" not in clerk.text() and total(office.coop, 1010) == 20_000_00

    treasurer = office.laptop(TREASURER, "approvals")
    inspect(treasurer, "bank-approvals")
    assert "Approve" not in treasurer.text(".decide").split()
    treasurer.click("Check against your own copy")
    treasurer.see("Do not use your colleague's file.")
    inspect(treasurer, "bank-pending")
    steps.approve_statement(treasurer, FIRST)
    assert total(office.coop, 1010) == 22_592_00

    steps.open_item(clerk, "75.00")
    clerk.see("Suggestions", "Member Thirteen")
    inspect(clerk, "bank-item")
    clerk.click("Use", near="Member Thirteen")
    clerk.sign("Assign 75.00", "to Member Thirteen", button="File for approval")
    clerk.see("Awaits approval")
    assert free(office, 13) == 0
    steps.approve_next(treasurer, "Assign 75.00 EUR of item 8 to Member Thirteen")
    treasurer.go("accounting/bank")
    treasurer.see("This account is linked.")
    assert "bank charge" not in treasurer.text().lower()
    clerk.see("There are no open items.")
    assert free(office, 13) == 75_00
    clerk.go("bank/reconciliation")
    clerk.see("The books agreed with the statement on 15 Mar 2027.")
    inspect(clerk, "bank-reconciliation")

    device = office.member_page(name_of(11), phone())
    device.go("loan")
    device.see(f"Reference for transfers {format_reference('L', 1)}")
    device.go("bank")
    device.see(format_reference("L", 1), format_reference("M", 11), "The books agreed")
    inspect(device, "member-bank")
    device.click("Verify on this device")
    device.see("Reconciliation of main on 15 Mar 2027", "22,592.00")
    assert device.run("document.querySelectorAll('ol.proof li:not(.wrong)').length") == 3


def test_a_copy_that_differs_cannot_approve_and_a_gap_must_be_typed_by_both(office):
    clerk, treasurer = office.laptop(CLERK), office.laptop(TREASURER)
    short = write_table("short.csv", (3, "30.00", M12), opening="19990.00")
    steps.choose_statement(clerk, office.town.folder / short)
    clerk.see("The statement differs from the books by −10.00.")
    assert "Send for approval" not in clerk.text()
    clerk.click("Accept the difference")
    inspect(clerk, "bank-gap")
    clerk.fill("Difference, with its sign", "10")
    clerk.click("Continue")
    clerk.see("That is not the difference shown above.")
    clerk.fill("Difference, with its sign", "-10")
    clerk.click("Continue", "Send for approval")
    clerk.sign("differs from the books by −10.00", button="File for approval")

    other = write_table("other.csv", (3, "30.00", format_reference("M", 13)), opening="19990.00")
    steps.choose_statement(treasurer, office.town.folder / other)
    treasurer.see("Your copy of the statement does not agree with the batch.")
    assert "Approve and post" not in treasurer.text()
    treasurer.click("Choose other files")
    steps.choose_statement(treasurer, office.town.folder / short)
    treasurer.see("Your colleague has accepted a difference of −10.00.", "Accept the difference")
    assert "Approve and post" not in treasurer.text()


def test_an_unreadable_file_names_its_cause_and_a_wrong_posting_is_corrected(office, tmp_path):
    clerk, treasurer = office.laptop(CLERK), office.laptop(TREASURER)
    path = tmp_path / "export.csv"
    path.write_text(f"When,What,How much\n03/03/2027,{M12} <b>rent</b>,30.00\n04/03/2027,=1+1,-5.00\n")
    options = {"Columns from left to right, if the headings are not recognised": "day,text,amount"}
    options["Closing balance, if the file has none"] = "20,025.00"
    for laptop, button in [(clerk, "Send for approval"), (treasurer, "Approve and post")]:
        steps.choose_statement(laptop, path)
        laptop.see("The statement was not imported.")
        inspect(laptop, "bank-refused")
        for label, value in options.items():
            laptop.fill(label, value)
        select(laptop, "dates", "Day first")
        laptop.click("Read the files again")
        laptop.see("<b>rent</b>", "=1+1")
        laptop.click(button)
        laptop.sign("20,025.00", button="File for approval" if laptop is clerk else "Confirm")
    steps.post_parts(treasurer)
    assert (free(office, 12), total(office.coop, 1620)) == (330_00, 5_00)

    steps.open_item(clerk, "=1+1")
    clerk.fill("Amount, if only a part of it", "2")
    clerk.click("Assign", selector="form button")
    clerk.sign("Assign 2.00", "5020", "3.00", "stays open", button="File for approval")
    steps.approve_next(treasurer, "to Account 5020 Expenses")
    assert total(office.coop, 1620) == 3_00

    clerk.go("bank/items")
    clerk.fill("Member", "Twelve")
    clerk.keys("Enter")
    clerk.click("3 Mar 2027", selector="ul.lines a")
    clerk.see("Posted to")
    clerk.fill("Member", "Thirteen")
    clerk.keys("Enter")
    clerk.see("Instalments that are due")
    inspect(clerk, "bank-correction")
    clerk.click("Assign", selector="form button")
    clerk.sign("This is a correction.", "Member Thirteen", button="File for approval")
    steps.approve_next(treasurer, "back from where it was posted", "to Member Thirteen")
    assert (free(office, 12), free(office, 13)) == (300_00, 30_00)


def test_options_are_stored_with_the_account_and_an_archive_is_approved_with_its_files(office, tmp_path):
    clerk, treasurer, before = office.laptop(CLERK), office.laptop(TREASURER), free(office, 12)
    row = "Tag,Text,Betrag,Saldo\n{:02}/03/2027,{},1.00,{}.00\n"
    files = {f"{day}.csv": row.format(day, M12, 20_000 + day) for day in range(1, 10)}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "march.zip").write_bytes(pack(files))
    steps.choose_statement(clerk, tmp_path / "march.zip")
    clerk.see("The statement was not imported.")
    clerk.fill("Columns from left to right, if the headings are not recognised", "day,text,amount,balance")
    select(clerk, "dates", "Day first")
    clerk.click("Read the files again")
    clerk.see("With these entries, the books agree with the statement.")
    clerk.click("Store these options with the account")
    clerk.sign("day,text,amount,balance", button="Send for approval")
    steps.approve_next(treasurer, "day,text,amount,balance")
    clerk.click("Choose other files")
    steps.import_statement(clerk, tmp_path / "march.zip")
    steps.choose_statement(treasurer, *(tmp_path / name for name in files))
    treasurer.see("Tables are read with the account’s options: Day first · day,text,amount,balance")
    inspect(treasurer, "bank-stored-options")
    treasurer.click("Approve and post")
    treasurer.sign("20,009.00", button="Confirm")
    steps.post_parts(treasurer)
    assert free(office, 12) - before == 9_00
