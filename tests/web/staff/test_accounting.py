"""The screens Accounting and Reports: expenses, entries, payment lists, the ledger, and the end of a year."""

import io

import pytest
from openpyxl import load_workbook

from node.common.journal.postings import format_day
from tests.node.busy_books import confirm_plan, go_to, pay_plan, post_entry, save
from tests.protocol.founded import DAY, DOC, c
from tests.web.staff.books import PDF, approve_request, attach, enter, select
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

RENT = "<b>December</b> rent =1+1"
LINES = """[...document.querySelectorAll('tbody tr')]
  .map((row) => [row.querySelector('a').hash, row.lastChild.innerText])"""


def approve_entry(office, number, *shown):
    checker = office.laptop("treasurer2", f"approvals/journal-{number}")
    checker.see(*shown)
    checker.click("Approve and sign")
    checker.sign()


def pay_rent(office, treasurer, folder, account="5020 Other expenses"):
    (invoice := folder / "invoice.pdf").write_bytes(PDF)
    treasurer.click("Request payment")
    treasurer.see("Enter an amount above zero")
    treasurer.fill("Description", RENT)
    treasurer.fill("Amount", "35,000")
    select(treasurer, "account", account)
    attach(treasurer, "voucher", invoice)
    treasurer.click("Request payment")
    treasurer.sign(f"35,000.00 KES: debit {account}, credit 1010 Bank · Juma Zubasha", RENT, "invoice.pdf")
    treasurer.see(RENT, "Awaiting approval")
    approve_entry(office, 1, "35,000.00", "invoice.pdf")
    treasurer.see("Posted")
    assert treasurer.download("invoice.pdf", "invoice.pdf").read_bytes() == PDF


def pay_from_budget(treasurer):
    select(treasurer, "source", "Budget line office")
    treasurer.fill("Description", "Cleaning")
    treasurer.fill("Amount", "250")
    treasurer.click("Request payment")
    treasurer.see("Choose a member")
    treasurer.fill("Payee", "wambiro")
    treasurer.keys("Enter")
    treasurer.see("Tumaini Wambiro")
    treasurer.click("Request payment")
    treasurer.sign("Request 250.00 KES for Tumaini Wambiro (no. 6) from the budget line office.")
    treasurer.see("Budget line office · Tumaini Wambiro no. 6")


def post_bank_interest(office, treasurer):
    treasurer.click("Post bank interest")
    treasurer.fill("Description", "Interest for the quarter")
    treasurer.fill("Amount", "120.50")
    treasurer.click("Request entry")
    treasurer.sign("120.50 KES: debit 1010 Bank · Juma Zubasha", ", credit 4090 Other income.")
    approve_entry(office, 2, "Interest for the quarter")
    treasurer.wait("!document.querySelector('tbody').innerText.includes('Awaiting')")


def open_each_line(treasurer):
    """Follow each line of the trial balance to its entries, which end in the same balance."""
    lines = treasurer.run(LINES)
    assert len(lines) >= 7
    for route, closing in lines:
        treasurer.go(route[1:])
        treasurer.see("Opening balance")
        assert treasurer.text("tfoot td:last-child") == closing, route


def test_step_21_rent_is_paid_an_entry_is_approved_and_each_trial_balance_line_opens_its_entries(
    office, tmp_path
):
    treasurer = office.laptop("treasurer", "accounting")
    pay_rent(office, treasurer, tmp_path)
    pay_from_budget(treasurer)
    inspect(treasurer, "accounting-expenses")

    treasurer.click("Bank accounts")
    treasurer.see("No statement has been recorded.")
    inspect(treasurer, "accounting-bank")
    post_bank_interest(office, treasurer)
    inspect(treasurer, "accounting-journal")

    treasurer.click("General ledger")
    treasurer.see("5020 Other expenses 0.00 35,000.00 0.00 35,000.00")
    inspect(treasurer, "accounting-trial-balance")
    open_each_line(treasurer)
    treasurer.see(f"Journal entry no. 1: {RENT} 5020 Other expenses 1010 Bank · Juma Zubasha 35,000.00")
    inspect(treasurer, "accounting-entries")


def test_a_named_account_takes_a_dated_bill_and_appears_in_the_income_statement(office):
    treasurer = office.laptop("treasurer", "accounting/accounts")
    treasurer.fill("Name", "Salaries")
    treasurer.click("Request the name")
    treasurer.sign("Salaries", button="Send to the board")
    (request,) = office.coop.ask("controls", "requests", None)
    for director in office.coop.directors[: len(office.coop.directors) // 2 + 1]:
        assert office.coop.approve(director, request.request).is_ok
    treasurer.see("5020.1 Salaries Other expenses")
    inspect(treasurer, "accounting-accounts")

    treasurer.go("accounting/expenses")
    select(treasurer, "account", "5020 Salaries")
    select(treasurer, "source", "Not paid yet")
    enter(treasurer, "day", format_day(office.coop.today - 1))
    for label, text in (("Description", "Wages"), ("Amount", "180,000"), ("Payee", "Staff")):
        treasurer.fill(label, text)
    treasurer.click("Request payment")
    treasurer.sign("debit 5020 Salaries", "It is dated", "Wages · Staff")
    approve_entry(office, 1, "5020.1 Salaries", "Voucher date")
    treasurer.go("reports/results")
    treasurer.see("Of it: Salaries 180,000.00", "Total expenses", "count on the day of posting")
    inspect(treasurer, "reports-named-accounts")


def test_a_payment_list_shows_its_bad_rows_and_is_paid_once(office, tmp_path):
    treasurer, before = (
        office.laptop("treasurer", "accounting/batch"),
        office.coop.free(office.who("tumaini")),
    )
    for name, rows in (("bad.csv", "6,500\n99,10\n"), ("wages.csv", "6,500\n5,250.50\n")):
        (tmp_path / name).write_text(f"member no,amount\n{rows}")
        attach(treasurer, "file", tmp_path / name)
        treasurer.fill("Reference", "Wages")
        treasurer.click("Check the list")
        treasurer.see("there is no member 99" if name == "bad.csv" else "Tumaini Wambiro no. 6")
    treasurer.see("Rows that are paid by member number alone: 2")
    inspect(treasurer, "accounting-batch")
    treasurer.click("Pay 2 members")
    treasurer.sign("Make 2 payments of 750.50 KES in all")
    treasurer.see("The list has been paid in full.")
    assert office.coop.free(office.who("tumaini")) == before + 1


def close_year(office, director):
    director.see("2026 year end", "Ended, not closed", "1 bank account has no statement")
    inspect(director, "accounting-closing")
    custodian = office.laptop("custodian", "accounting")
    custodian.click("Record a statement")
    custodian.fill("Amount (KES)", "241,500")
    enter(custodian, "form.statement", f"0x{DOC.hex()}")
    enter(custodian, "form.asOf", "2027-01-04T18:00")
    custodian.click("Review")
    custodian.sign("241,500.00", button="Sign")
    custodian.see("The statement agrees with the books.")
    director.wait("!document.body.innerText.includes('has no statement')")
    director.click("Close 2026")
    director.sign("2026", button="Send to the board")
    director.see("is awaiting the board’s approval")
    second = office.laptop("director2", "approvals")
    second.see("Closing cannot be undone. The net result is", "Lists agree with the trial balance")
    inspect(second, "approvals-closing")
    approve_request(office.coop, "director2")
    director.click("Post-closing trial balance")
    director.see("4090 Other income 0.00 4,000.00 4,000.00 0.00")
    director.go("accounting/closing")
    director.click("Distribute the surplus")


def submit_plan(office, director):
    director.fill("Rate (%)", "90")
    director.click("Preview")
    director.see("Change line 1.")
    director.fill("Rate (%)", "5")
    director.fill("Withholding tax (%)", "5")
    director.fill("Kept as shares (%)", "10")
    director.fill("Indivisible reserve", "500")
    director.click("Preview")
    director.see("Net result 4,000.00", "To funds 500.00")
    inspect(director, "accounting-plan")
    director.click("Submit the plan")
    director.sign("2026", button="Send to the board")
    approve_request(office.coop, "director2")
    director.see("The servers are calculating")


def test_step_26_the_year_is_closed_the_surplus_planned_voted_and_paid_and_the_report_prints(
    office, tmp_path
):
    coop, tumaini = office.coop, office.who("tumaini")
    post_entry(coop, 1010, 4090, 400_000)
    go_to(coop, 2027, 1, 5)
    director, before = office.laptop("director", "accounting/closing"), coop.free(tumaini)
    close_year(office, director)
    submit_plan(office, director)
    confirm_plan(coop, tmp_path / "lists", 1)
    director.fill("Days until the kept shares can be redeemed", "1826")
    director.click("Put to the members")
    director.click("Review")
    director.sign("Surplus of 2026", button="Put to the members")
    director.see("The plan is before the members.")
    inspect(director, "accounting-vote")

    (proposal,) = coop.ask("voting", "by_state", 2, 0)
    coop.wait(DAY + 5)
    for one in coop.members:
        coop.do(one, c("voting.vote", one, proposal.proposal, 1))
    coop.wait(12 * DAY)
    pay_plan(coop, tmp_path / "lists", 1)
    director.reload()
    director.go("accounting/surplus")
    director.see("The surplus has been paid.")
    assert coop.free(tumaini) > before
    director.click("Surplus allocation")
    director.see("Tumaini Wambiro no. 6 Dividend")

    director.click("Annual report")
    director.see("Annual report 2026")
    inspect(director, "reports-annual")
    director.click("Print")
    printed = director.printed()
    assert (
        printed.startswith("Lakeside SACCO Annual report 2026")
        and "Draft" not in printed
        and "4,000" in printed
    )


def test_every_report_is_shown_and_a_list_of_members_is_sorted_printed_exported_and_logged(office):
    save(office.coop, "tumaini", "subira")
    post_entry(office.coop, 1010, 4090, 400_000)
    manager, day = office.laptop("manager", "reports"), format_day(office.coop.today)
    inspect(manager, "reports-balance-sheet")
    for name in (
        "Income statement",
        "Trial balance",
        "Journal",
        "General ledger",
        "Overdue loans",
        "Dormant members",
        "Tax withheld",
    ):
        manager.click(name)
        assert manager.text(".report h2") == name
        if name in ("Income statement", "Journal"):
            inspect(manager, f"reports-{name.lower().split()[0]}", ["en"])
    manager.click("Surplus allocation")
    manager.see("The books cannot give this report.")
    manager.click("Account statement")
    manager.fill("Member", "wambiro")
    manager.keys("Enter")
    manager.see("Tumaini Wambiro")
    manager.click("Show")
    manager.see("Tumaini Wambiro (no. 6) ·", "To savings account 1")

    manager.click("Member balances", "Savings", "Savings")
    assert manager.text("tbody tr").startswith("Subira Mutwendo")
    inspect(manager, "reports-balances")
    manager.click("Print")
    printed = manager.printed()
    assert printed.index("Subira Mutwendo") < printed.index("Tumaini Wambiro") < printed.index("王秀英")
    sheet = load_workbook(io.BytesIO(manager.download("Export", f"balances-{day}.xlsx").read_bytes())).active
    assert [cell.value for cell in sheet[7]][:4] == [6, "Tumaini Wambiro", 9_000, 1_000]
    log = office.town.gateway.service.read_log
    assert tuple(range(1, 20)) in [one.members for one in log.walk(day) if one.method == "staff_exportReport"]
    manager.go("accounting")
    manager.see("New expense")
