"""Screens, reports and accounts agree across a year's end, and a closed year never changes.

Ten loans of 120,000.00 at 12 % are paid out on 15 September. Loans 1 to 7 pay October's instalment only, and
loan 2 is rescheduled on 30 December. Loans 8 and 9 pay on time, and loan 10 is written off.
"""

import csv
import io
from contextlib import closing

import pytest

from node.backoffice.accounting import control_accounts
from node.backoffice.accounting.checklist import list_missing
from node.backoffice.accounting.control_accounts import compare_on
from node.backoffice.accounting.member_lists import sum_balances
from node.backoffice.accounting.source import Options, open_source
from node.backoffice.audit.populations import list_population
from node.backoffice.loans.loan_book import LoanAmounts, read_loan_book
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.past_balances import Moment, PastBalances
from node.backoffice.terms.products import LOAN, SAVINGS
from node.cli.operator.export import write_books
from node.common.failure import Failure
from node.common.journal.model import IN_ENGLISH, Days
from node.gateway.methods import readers
from node.gateway.methods.staff import dashboard, long_reports
from protocol.contracts.bank.records import Target, TargetKind, get_linked
from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.ledger.accounts import get_account
from protocol.contracts.treasury.general import general_key
from protocol.contracts.treasury.taxes import TaxKind
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.protocol.contracts.bank import banked as bank
from tests.protocol.contracts.charges import charging
from tests.protocol.contracts.loan_coop import PLAIN, day_of, go_to
from tests.protocol.contracts.loan_history.usual_loan import year_end
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import DOC, add_officers, c

YEAR_END = "2026-12-31"
COMMITTEE, LOAN_OFFICER = "m4", "m7"


def post(coop, amount, kind, number=0, day=None, sub=0):
    row = bank.row(coop, amount, Target(kind, number, sub), day and day_of(day), coop.height)
    statement, parts = bank.make_statement(coop, [row])
    coop.checked(coop.bookkeeper, bank.import_call(statement))
    bank.post_parts(coop, get_linked(View(coop.state), 1).batch, parts)
    return row


def bounce(coop, row):
    bank.import_rows(coop, [bank.reversal_of(coop, row, n=coop.height)])


def spend(coop, who):
    coop.do(who, c("assets.transfer", who, coop.members[29], 1, leavers.balance(coop, who), None))


@pytest.fixture(scope="module")
def sacco(tmp_path_factory):
    coop = bank.add_bank(add_officers(StoredCoop(tmp_path_factory.mktemp("figures") / "store", members=30)))
    product, saver = leavers.offer(coop, LOAN, **PLAIN), coop.members[27]
    taxed = leavers.offer(coop, SAVINGS, like="book", name="Taxed", rate="6 %", tax="15 %")
    charging.decide(coop, Occasion.DISBURSEMENT, Price(amount=100_00, tax_bp=2_000))
    go_to(coop, "2026-09-15")
    post(coop, 2_000_000_00, TargetKind.GENERAL, 2120)
    coop.borrowers, coop.paid = dict(enumerate(coop.members[16:26], 1)), {}
    for one in coop.borrowers.values():
        leavers.borrow(coop, one, 120_000_00, product, 12, ())
        spend(coop, one)
    for month, first, amount in ((10, 1, 11_200_00), (11, 8, 11_100_00), (12, 8, 11_000_00)):
        go_to(coop, f"2026-{month}-15")
        for loan in range(first, 10):
            coop.paid[loan, month] = post(coop, amount, TargetKind.LOAN, loan)
        if month == 10:
            go_to(coop, "2026-11-01")
            post(coop, 73_000_00, TargetKind.MEMBER, coop.number[saver])
            coop.do(saver, c("savings.open", saver, taxed, 73_000_00))
        elif month == 11:
            go_to(coop, "2026-11-20")
            coop.checked(coop.committee[0], c("lending.write_off", 10, DOC))
    post(coop, 20_000_00, TargetKind.LOAN, 9)
    cheque = post(coop, 7_000_00, TargetKind.MEMBER, coop.number[coop.members[28]])
    spend(coop, coop.members[28])
    bounce(coop, cheque)
    go_to(coop, "2026-12-30")
    coop.do(coop.borrowers[2], c("lending.ask_plan", coop.borrowers[2], 2, 12))
    coop.checked(coop.committee[0], c("lending.grant_plan", 2, 12))
    go_to(coop, "2027-01-05")
    coop.chain.store.close()
    return coop


@pytest.fixture
def town(sacco, tmp_path, monkeypatch):
    monkeypatch.setattr(dashboard, "INDICATORS_WAIT_SECONDS", 600)
    monkeypatch.setattr(long_reports, "REPORT_WAIT_SECONDS", 600)
    yield from open_town(sacco, tmp_path, monkeypatch)


def post_december(coop):
    """Loan 1 has paid two instalments and 240.00 of penalties."""
    post(coop, 22_340_00, TargetKind.LOAN, 1, "2026-12-28")
    post(coop, -1_200_00, TargetKind.GENERAL, 5020, YEAR_END)


def ask(town, method, who="d0", **params):
    return town.sign_in(who).call(method, **params)


def read_totals(town, report, **params):
    table = ask(town, "staff_getReport", report=report, **params)["table"]
    cells = zip(table["columns"], table["foot"], strict=True)
    return {column["key"]: int(cell) for column, cell in cells if column["kind"] == "amount"}


def read_book(town, day):
    with town.chain.store.view() as state:
        return read_loan_book(Books(town.chain.store, state), 1, day_of(day))


def read_annual_report(town):
    sections = ask(town, "report_get", year=2026)["report"]["sections"]
    return {row["label"].rstrip("\xa0†"): row["cells"][0] for one in sections for row in one["rows"]}


def list_differences(town, *days):
    compared = [(day, one) for day in days for one in compare_on(town.chain.store, day_of(day))]
    return [(day, one.account_class, one.difference) for day, one in compared if one.difference]


def test_the_dashboard_the_loans_screen_and_the_command_show_the_same_risk(town):
    post_december(town.coop)
    go_to(town.coop, "2027-01-06")
    # 550,000.00 of 930,000.00 are 59.1398 %. The floor is 35 % of these and of the rescheduled 110,000.00.
    (indicator,) = [one for one in ask(town, "staff_getDashboard")["indicators"] if one["name"] == "A1"]
    assert (indicator["bp"], ask(town, "staff_listArrears")["atRiskBp"]) == (5_914, 5_914)
    printed = town.ok("d0", "loan risk")
    assert "59.14 %" in printed and "231,000.00" in printed
    assert town.json("d0", "loan risk")["atRisk"][1]["partBp"] == 5_913
    assert read_totals(town, "loans")["allowance"] == 231_000_00
    go_to(town.coop, "2027-01-17")  # Loans 1 and 8 are within their grace.
    overdue = ask(town, "staff_getReport", report="late-loans")["table"]
    assert (overdue["total"], ask(town, "staff_listArrears")["total"]) == (5, 5)


def test_the_loan_book_has_each_loan_as_it_stood_on_the_day(town):
    post_december(town.coop)
    post(town.coop, 2_000_00, TargetKind.LOAN, 10)
    rows = {row.loan: row for row in read_book(town, YEAR_END).rows}
    # Interest of 1,100.00, 1,000.00 and 16/30 of 900.00; penalties of 5.00 for 42 and 12 days; 5 % set aside.
    assert rows[3][3:] == (46, False, LoanAmounts(110_000_00, 2_580_00, 270_00, 0, 5_500_00))
    assert rows[1][3:] == (0, False, LoanAmounts(90_000_00, 480_00, 0, 0, 900_00))
    assert (rows[2].days_overdue, rows[2].is_rescheduled, rows[9].amounts.advance) == (0, True, 20_000_00)
    assert rows[10].amounts == LoanAmounts(written_off=122_631_67)
    assert read_book(town, "2027-01-05").totals.written_off == 120_631_67
    october = {row.loan: row for row in read_book(town, "2026-10-30").rows}
    assert october[3].amounts == LoanAmounts(110_000_00, 550_00, 0, 0, 1_100_00)
    assert (october[2].is_rescheduled, october[10].days_overdue, october[10].amounts.written_off) == (
        False,
        15,
        0,
    )


def test_late_entries_change_an_open_year_and_never_a_closed_one(town):
    coop, late = town.coop, "of it over 30 days late"
    assert read_annual_report(town)[late] == "660,000.00"
    post_december(coop)
    report, book = read_annual_report(town), read_book(town, YEAR_END)
    assert (report[late], report["Set aside for bad loans"][:4]) == ("550,000.00", "231,")
    assert "Rescheduled loans" in report and report["Owed by members for reversed payments"] == "7,000.00"
    coop.checked(coop.directors[-1], c("treasury.close_year", 1, 2026))
    bounce(coop, coop.paid[8, 12])
    bounce(coop, coop.paid[8, 11])
    coop.do(coop.borrowers[3], c("lending.ask_plan", coop.borrowers[3], 3, 12))
    coop.checked(coop.committee[0], c("lending.grant_plan", 3, 12))
    coop.checked(coop.directors[-1], c("lending.release_claim", 10, 2_631_67))
    post(coop, 22_400_00, TargetKind.LOAN, 4, YEAR_END)
    go_to(coop, "2027-01-20")
    assert read_book(town, YEAR_END) == book
    assert list_differences(town, YEAR_END, "2027-01-05", "2027-01-20") == []


def test_every_list_adds_up_to_its_account(town):
    post_december(town.coop)
    balances = read_totals(town, "balances", toDay=YEAR_END)
    assert [balances[key] for key in ("loans", "loan_advances", "reversed_payments")] == [
        930_000_00,
        20_000_00,
        7_000_00,
    ]
    # November's interest is 360.00, and December's 373.56. Each of ten charges bore 20.00.
    tax = read_totals(town, "tax", fromDay="2026-01-01", toDay=YEAR_END)
    assert (tax["tax"], tax["tax_on_charges"], tax["total_tax"]) == (54_00, 200_00, 254_00)
    post(town.coop, -200_00, TargetKind.GENERAL, 2090, sub=TaxKind.CHARGES)
    accounts = [general_key(2090, 1, kind) for kind in (TaxKind.INTEREST, TaxKind.CHARGES)]
    assert [get_account(View(town.coop.state), one).credit_balance for one in accounts] == [110_03, 0]
    assert list_differences(town, "2026-11-20", "2026-12-29", YEAR_END, "2027-01-02", "2027-01-05") == []


def read_open_checks(town):
    lists = ask(town, "staff_getChecklists")
    month = {one["kind"]: int(one["left"]) for one in lists["month"]["checks"] if one["left"] != "0"}
    return month, {one["kind"]: one["values"] for one in lists["year"]["missing"]}


def test_both_checklists_and_the_dashboard_show_unexplained_bank_entries(town):
    post_december(town.coop)
    month, year = read_open_checks(town)
    assert year == {} and not month.keys() & {"bank", "suspense", "lists"}
    for amount in (-180_000_00, 180_000_00):
        post(town.coop, amount, TargetKind.SUSPENSE, day=YEAR_END)
    month, year = read_open_checks(town)
    assert (month["bank"], month["suspense"], year.keys()) == (1, 360_000_00, {"unassigned", "suspense"})
    assert ask(town, "staff_getDashboard")["unassigned"] == 2
    assert read_annual_report(town)["Unexplained bank debits"] == "180,000.00"
    assert ask(town, "staff_getExposures")["tables"]["due"][0]["deposits"] == str(73_000_00 + 306_00 + 317_53)


def test_the_checklists_name_the_accounts_that_differ(town, monkeypatch):
    def lose_a_loan(*given):
        book = read_loan_book(*given)
        return book._replace(rows=book.rows[1:])

    post_december(town.coop)
    monkeypatch.setattr(control_accounts, "compute_books_on", lambda *_: bank.books(town.coop) + 500_00)
    monkeypatch.setattr(control_accounts, "read_loan_book", lose_a_loan)
    month, year = read_open_checks(town)
    assert (month["lists"], year["lists"]) == (1, {"numbers": "1010, 1110, 1120, 1190"})


def test_the_years_checklist_names_cash_that_never_reached_the_bank(tmp_path):
    coop = bank.add_bank(add_officers(StoredCoop(tmp_path / "store")))
    go_to(coop, "2026-12-28")
    coop.bring_cash(coop.till, coop.members[20], 40_000_00)
    coop.checked(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 40_000_00, coop.ref()))
    with closing(coop.chain.store) as store:
        for day, expected in (("2027-01-04", []), ("2027-01-05", ["in_transit"])):
            go_to(coop, day)
            bank.import_rows(coop, [], last_day=coop.today - 1)
            with store.view() as state:
                assert [one.kind for one in list_missing(Books(store, state), 1, 2026)] == expected


def test_the_years_checklist_names_a_paper_receipt_that_waits_for_approval(town):
    coop = town.coop
    for slip, day, is_listed in ((b"P1", "2027-01-02", False), (b"P2", YEAR_END, True)):
        call = c(
            "teller.enter_paper_deposit", coop.till, coop.members[26], 1, 30_000_00, slip, (), day_of(day)
        )
        assert coop.file(coop.till, (), call)[1]
        assert ("requests" in read_open_checks(town)[1]) == is_listed


def test_only_the_years_checklist_counts_the_members_with_a_negative_balance(town, monkeypatch):
    def overdraw(*arguments):
        balances = sum_balances(*arguments)
        balances[1][0], balances[2][0] = -1, balances[2][0] + balances[1][0] + 1
        return balances

    monkeypatch.setattr(control_accounts, "sum_balances", overdraw)
    month, year = read_open_checks(town)
    assert year["negative"] == {"n": "1"} and "lists" not in month


def sum_holdings(town, of, before=None):
    total, after = 0, 0
    while after is not None:
        page = ask(town, "audit_listHoldings", of=of, day=YEAR_END, before=before, after=after)
        total += sum(int(one["amount"]) for one in page["items"])
        after, before = page["next"], page["height"] + 1
    return total


def test_the_auditors_populations_add_up_to_the_balance_sheet(town, monkeypatch):
    coop, classes = town.coop, {"loans": 1110, "balances": 2010, "savings": 2020, "shares": 3010}

    def read_sheet():
        return [abs(one) for one in year_end(coop, *classes.values())]

    monkeypatch.setattr(readers, "HOLDINGS_PAGE_ROWS", 3)
    post_december(coop)
    post(coop, 250_000_00, TargetKind.MEMBER, coop.number[coop.members[26]], "2026-12-28")
    post(coop, 5_000_00, TargetKind.SHARES, coop.number[coop.members[27]], "2026-12-28")
    with town.chain.store.view() as state:
        end = Moment(day_of(YEAR_END), Books(town.chain.store, state).find_height(day_of(YEAR_END) + 1) - 1)
    listed = [list_population(town.chain.store, of, 1, end).rows for of in classes]
    assert [sum(one.amount for one in rows) for rows in listed] == (sheet := read_sheet())
    go_to(coop, "2027-01-06")
    assert [sum_holdings(town, of) for of in classes] == sheet
    seed_height = coop.height
    post(coop, 22_340_00, TargetKind.LOAN, 3, "2026-12-28")
    go_to(coop, "2027-01-07")
    assert [sum_holdings(town, of) for of in classes] == read_sheet() != sheet
    assert [sum_holdings(town, of, seed_height) for of in classes] == sheet, "a sample never changes"


def test_the_members_past_balances_are_those_of_each_account_and_of_the_loan_book(town):
    post_december(town.coop)
    go_to(town.coop, "2027-01-06")
    post(town.coop, 500_000_00, TargetKind.LOAN, 3, "2026-12-28")
    for day in map(day_of, ("2026-09-14", "2026-10-20", "2026-12-30", YEAR_END, "2027-01-05", "2027-01-06")):
        with open_source(
            town.chain.store, IN_ENGLISH, lambda _, day=day: Days(None, day), Options()
        ) as source:
            books, classes = source.books, (2010, 2020, 3010)
            past = PastBalances(books, source.peek, 1, Moment(day, books.find_height(day + 1) - 1))
            singly = [(name, source.find_balance(name.key, day)) for name in source.walk_accounts(*classes)]
            assert list(past.walk(classes)) == [one for one in singly if one[1]]
            assert sum_balances(source) == sum_balances(source, read_loan_book(books, 1, day))


def test_a_loans_adjustment_in_the_general_ledger_names_the_loan(town):
    post_december(town.coop)
    rows = csv.DictReader(io.StringIO(write_books(town.chain.store, "csv", YEAR_END, "", "ledger").content))
    assert [
        (one["description"], one["debit"], one["credit"])
        for one in rows
        if one["class"] == "1110" and "adjustment" in one["description"]
    ] == [
        ("loan 1: year-end adjustment", "", "20000.00"),
        ("loan 1: year-end adjustment reversed", "20000.00", ""),
    ]


def test_a_loan_officer_reads_the_loan_book_and_no_other_report(town):
    assert ask(town, "staff_getLoanBook", LOAN_OFFICER)["table"]["total"] >= 10
    assert ask(town, "staff_exportLoanBook", LOAN_OFFICER)["content"]
    for method in ("staff_getLoanBook", "staff_exportLoanBook", "staff_getReport"):
        with pytest.raises(Failure):
            ask(town, method, LOAN_OFFICER, report="balances")


def test_no_write_off_is_offered_while_collection_waits(town):
    coop = town.coop
    post_december(coop)
    assert "write_off" in ask(town, "staff_getLoan", COMMITTEE, loan=3)["actions"]
    coop.checked(coop.registrar, c("members.report_death", coop.number[coop.borrowers[3]], DOC))
    assert "write_off" not in ask(town, "staff_getLoan", COMMITTEE, loan=3)["actions"]
