"""The screen Bank: lines assigned in the preview, a third officer, and the balance of a token account."""

from node.common.journal.postings import format_day
from protocol.contracts.bank.references import format_reference
from tests.node.cli.member.bank_town import member
from tests.node.cli.member.december import (  # noqa: F401
    BOOKKEEPER,
    MANAGER,
    PAYER_ACCOUNT,
    STATEMENT,
    TREASURER,
    check_posted,
    count_gain,
    december,
    december_coop,
    write_credit,
)
from tests.protocol.contracts.bank.test_tokens import describe
from tests.protocol.founded import c
from tests.web.staff import bank_steps as steps
from tests.web.staff.books import enter, select
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

# ruff: noqa: F811


def open_line(laptop, text):
    laptop.click("Assign", selector=f"tbody button[aria-label*='{text}']")
    laptop.see("Assign this line")


def test_a_statement_takes_two_signatures_with_all_lines_assigned(december, browser):
    accounts = dict.fromkeys(
        ("POS TEA", "AIRTIME", "POWER", "LEDGER FEE", "EXCISE", "SALARIES"), "5020 Expenses"
    )
    accounts |= {"FIXED DEPOSIT": "1410 Investments", "CREDIT INTEREST": "4090 Other income"}
    with open_office(december, browser) as office:
        clerk, manager = office.laptop(BOOKKEEPER), office.laptop(MANAGER)
        steps.choose_statement(clerk, STATEMENT)
        open_line(clerk, "FIXED DEPOSIT")
        clerk.click("Assign", selector="form button")
        clerk.click("Undo")
        for text, account in accounts.items():
            open_line(clerk, text)
            clerk.click("Account", selector="fieldset label")
            select(clerk, "accountTarget", account)
            clerk.click("Assign", selector="form button")
        for text, name in (("REHEMA", "Rehema"), ("CHEQUE DEPOSIT", "Juma")):
            open_line(clerk, text)
            clerk.fill("Member", name)
            clerk.keys("Enter")
            clerk.see("Instalments that are due")
            clerk.click("Assign", selector="form button")
        for text in ("LANDLORD", "PENDO", "UNPAID"):
            open_line(clerk, text)
            if text == "UNPAID":
                inspect(clerk, "bank-line")
            clerk.click("Use")
        clerk.click("Send for approval")
        clerk.sign("Post the statement of", button="File for approval")
        steps.choose_statement(manager, STATEMENT)
        manager.see("Assigned by hand", "Rehema Talusi")
        manager.click("Approve and post")
        manager.sign("Approve the statement of")
        steps.post_parts(manager)
    check_posted(december.coop, BOOKKEEPER, MANAGER)


def test_a_director_is_the_third_officer_and_two_confirm_a_token_balance(december, browser):
    coop, path = december.coop, write_credit(december.folder, 600_000, format_reference("M", 11))
    coop.decide("ordinary", c("bank.link_token_account", *describe()))
    with open_office(december, browser) as office:
        manager, treasurer, director = map(office.laptop, (MANAGER, TREASURER, "d1"))
        steps.import_statement(manager, path)
        steps.choose_statement(treasurer, path)
        treasurer.click("Approve and post")
        treasurer.sign("Approve the statement of")
        treasurer.see("Approved by", "Signatures still needed")
        steps.approve_statement(director, path)
        assert count_gain(coop, member(11)) == 600_000_00

        director.go("bank/reconciliation")
        director.click("Confirm the balance")
        enter(director, "day", format_day(coop.today - 1))
        director.fill("Closing balance", "0")
        director.click("Continue")
        director.sign("token account", button="File for approval")
        steps.approve_next(manager, "token account")
    found = coop.ask("bank", "reconciliation", 2)
    assert (found.day, len(found.signers)) == (coop.today - 1, 2)


def test_two_officers_confirm_a_bank_account_so_that_it_identifies_a_payer(december, browser):
    with open_office(december, browser) as office:
        registrar, manager = office.laptop("reg", "members/13/edit"), office.laptop(MANAGER)
        registrar.click("Confirm contact details")
        registrar.see("Review and confirm", "Juma Wekesa")
        registrar.click("Confirm")
        registrar.wait("location.hash.endsWith('/details')")
        steps.approve_next(manager, PAYER_ACCOUNT)
        steps.choose_statement(manager, write_credit(december.folder, 9_000, "transfer", PAYER_ACCOUNT))
        manager.see("Juma Wekesa", "By the payer's account")
