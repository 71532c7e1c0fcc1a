"""Loans in the middle of their life: their rows from a schedule, a next due day, or their terms."""

from datetime import date

import pytest

from node.backoffice.importer.parsing.json_form import to_json
from node.backoffice.importer.source_data import OldRow, ProductTerms, RepaymentMethod
from protocol.finance.schedule import ROWS_MAX
from tests.node.backoffice.importer.parsing.folders import MEMBERS, found, is_open, write_xlsx

TERMS = "Loan No,M/No,Amount granted,Date granted,Period,Interest rate,Interest method"
LOAN = "L1,M1,1200,2026-05-15,12,12"


def read_loan(folder, headings, cells, **files):
    return folder.read("loans", members=MEMBERS, loans=f"{headings}\n{cells}\n", **files)


def describe(reading, *keys, loan="L1"):
    assert is_open(reading) == []
    return [to_json(reading)["loans"][loan][key] for key in keys]


def test_rows_from_the_next_due_day_and_the_instalment(folder):
    headings = "Loan No,M/No,Loan amount,Date issued,Rate,Balance,Instalment,Next due,Interest due"
    reading = read_loan(folder, headings, "L1,M1,1200,2026-01-31,12,250,100,2026-10-31,2.00")
    assert is_open(reading) == ["loan.instalment G2"]
    (loan,) = folder.answer("principal").loans
    assert loan.rows == (
        OldRow(date(2026, 10, 31), 10000, 250, 0, 200),
        OldRow(date(2026, 11, 30), 10000, 150),
        OldRow(date(2026, 12, 31), 5000, 50),
    )


@pytest.mark.parametrize(
    ("method", "first"),
    [
        ("Flat", (10000, 1200)),
        ("Equal principal", (10000, 1200)),
        ("Annuity", (9462, 1200)),
        ("Interest only", (0, 1200)),
    ],
)
def test_rows_from_terms_sum_to_what_was_granted(folder, method, first):
    (loan,) = read_loan(folder, TERMS, f"L1,M1,1200,2026-11-15,12,12,{method}").loans
    assert (loan.rows[0][1:3], loan.principal, len(loan.rows)) == (first, 120000, 12)
    assert loan.rows[-1].interest == {"Equal principal": 100, "Annuity": 106}.get(method, 1200)


def test_what_was_repaid_goes_to_the_oldest_rows_and_there_to_interest_first(folder):
    reading = read_loan(folder, f"{TERMS},Amount repaid", f"{LOAN},Flat,468")
    assert reading.loans[0].rows[0] == OldRow(date(2026, 10, 15), 10000, 1200, 800, 1200)
    assert describe(reading, "principal", "overdue", "interest_due", "days_late") == [79200, 19200, 1200, 46]


def test_a_loan_is_as_late_as_the_file_says(folder):
    headings = f"{TERMS},Balance,Days late,Interest due"
    assert describe(read_loan(folder, headings, f"{LOAN},Flat,700,15,0"), "days_late", "overdue") == [
        15,
        10000,
    ]
    assert describe(read_loan(folder, headings, f"{LOAN},Flat,700,0,0"), "days_late", "principal") == [
        0,
        70000,
    ]
    assert "loan.spread 2" in found(folder.read().notes)


def test_rounding_of_the_old_system_makes_no_loan_late(folder):
    reading = read_loan(folder, f"{TERMS},Balance", "L1,M1,250000,2026-05-15,36,12,Equal principal,208336")
    assert describe(reading, "days_late", "principal", "open_rows") == [0, 20833600, 30]


@pytest.mark.parametrize(
    ("answer", "principal", "overdue"), [("balance", 65000, 10000), ("terms", 70000, 10000)]
)
def test_terms_that_give_another_balance(folder, answer, principal, overdue):
    assert is_open(read_loan(folder, f"{TERMS},Amount repaid,Balance", f"{LOAN},Flat,560,650")) == [
        "loan.balance I2"
    ]
    assert describe(folder.answer(answer), "principal", "overdue") == [principal, overdue]


@pytest.mark.parametrize(("headings", "cells", "principal"), [
    ("Amount repaid,Balance", "672,672", 60000), ("Balance", "672", 60000), ("Balance", "1232", 110000),
])  # fmt: skip
def test_a_balance_that_counts_down_from_the_total_repayable(folder, headings, cells, principal):
    assert [
        one.code for one in read_loan(folder, f"{TERMS},{headings}", f"{LOAN},Flat,{cells}").questions
    ] == ["loan.balance"]
    assert describe(folder.answer("with interest"), "principal") == [principal]


def test_the_product_gives_rate_and_method_where_the_file_does_not(folder):
    headings, cells = "Loan No,M/No,Loan amount,Date issued,Period,Balance", "L1,M1,1200,2026-05-15,12,600"
    assert "loan.no_rate 2" in found(read_loan(folder, headings, cells).notes)
    folder.give(loan_terms=(ProductTerms("Normal Loan", 240_000, RepaymentMethod.FLAT),))
    (loan,) = folder.read().loans
    assert (loan.rate_ppm, loan.rows[0]) == (None, OldRow(date(2026, 12, 15), 10000, 2400))


@pytest.mark.parametrize(
    ("heading", "cell", "ppm"),
    [
        ("Rate", "7,5", 75000),
        ("Interest % p.m.", "1.5", 180000),
        ("Rate", "2% per month", 240000),
        ("月利率(‰)", "6", 72000),
    ],
)
def test_rates(folder, heading, cell, ppm):
    assert describe(read_loan(folder, f"Loan No|M/No|Balance|{heading}", f"L1|M1|5|{cell}"), "rate_ppm") == [
        ppm
    ]


def test_a_rate_that_may_be_a_fraction(folder):
    assert is_open(read_loan(folder, "Loan No,M/No,Balance,Rate", "L1,M1,5,0.12")) == ["rate.unit D2"]
    assert describe(folder.answer("fraction"), "rate_ppm") == [120000]
    (folder.path / "loans.csv").unlink()
    rows = [["Loan No", "M/No", "Balance", "Rate"], ["L1", "M1", 5, 0.07]]
    write_xlsx(
        folder.path / "l.xlsx", {"L": rows}, lambda book: setattr(book["L"]["D2"], "number_format", "0%")
    )
    assert describe(folder.read(), "rate_ppm") == [70000]


def test_weekly_instalments_and_a_term_in_years(folder):
    headings = "Loan No,M/No,Loan amount,Date issued,"
    reading = read_loan(folder, f"{headings}Period (weeks)", "L1,M1,400,2026-11-27,4")
    assert describe(reading, "next_due", "open_rows") == ["2026-12-04", 4]
    assert describe(read_loan(folder, f"{headings}Term", "L1,M1,400,2026-11-27,2 years"), "open_rows") == [24]


def test_instalments_at_their_limit_and_one_above(folder):
    assert describe(read_loan(folder, TERMS, f"L1,M1,9600,2026-11-15,{ROWS_MAX},6,Annuity"), "open_rows") == [
        ROWS_MAX
    ]
    assert is_open(read_loan(folder, TERMS, f"L1,M1,9600,2026-11-15,{ROWS_MAX + 1},6,Annuity")) == [
        "loan.terms E2"
    ]


def test_all_problems_of_a_loan_book_come_in_one_run(folder):
    loans = """
L1,M9,100,50,2026-01-13,2027-01-13,,
L2,M1,100,150,2026-01-13,2027-01-13,,
L3,M1,100,50,2026-01-13,2025-12-13,,
L4,M1,100,50,2026-01-13,2027-01-13,M1,10
L5,M1,900,500,2026-01-13,2027-01-13,M3,200
L6,M2,900,500,2026-01-13,2027-01-13,M3,200
L6,M1,100,50,2026-01-13,2027-01-13,,
L7,M1,100,50,2026-01-13,2027-01-13,M8,5"""
    folder.give(loan_terms=(ProductTerms("Normal Loan", 0, RepaymentMethod.BULLET),))
    headings = "Loan No,M/No,Loan amount,Balance,Date issued,Last instalment,Guarantor,Guaranteed"
    assert sorted(is_open(read_loan(folder, headings + loans, ""))) == [
        "guarantee.over H7", "guarantee.self G5", "loan.over D3", "loan.terms F4", "loan.twice A8",
        "member.unknown B2", "member.unknown G9",
    ]  # fmt: skip


SCHEDULE = "Loan No,Due date,Principal,Interest\nL1,2026-10-15,100,3\n,2026-11-15,100,2\n,2026-12-15,100,1\n"


def test_a_schedule_must_give_balance_and_interest(folder):
    headings = "Loan No,M/No,Loan amount,Balance,Interest due"
    assert describe(read_loan(folder, headings, "L1,M1,400,300,5", s=SCHEDULE), "open_rows", "days_late") == [
        3,
        46,
    ]
    assert is_open(read_loan(folder, headings, "L1,M1,400,299.99,5")) == ["loan.rows D2"]
    assert is_open(read_loan(folder, headings, "L2,M1,400,300,5")) == ["loan.unknown A2"]
    assert is_open(read_loan(folder, headings, "L1,M1,400,300,5.01")) == ["loan.interest E2"]
    assert describe(folder.answer("book"), "interest_due") == [501]


def test_a_schedule_with_rows_that_are_paid(folder):
    reading = read_loan(folder, "Loan No,M/No,Loan amount,Balance", "L1,M1,300,150", s=SCHEDULE)
    assert describe(reading, "open_rows", "overdue") == [2, 5000]


def test_interest_that_is_owed_and_not_due_makes_no_loan_late(folder):
    (loan,) = read_loan(folder, "Loan No,M/No,Balance,Loan due,Interest due", "L1,M1,400,2026-12-18,20").loans
    assert (loan.rows, loan.interest_not_due) == ((OldRow(date(2026, 12, 18), 40000, 2000),), 2000)


def test_guarantors_and_collateral_beside_the_loan_below_it_and_in_tables(folder):
    headings = "Loan No,M/No,Balance,Guarantor 1,Amount guaranteed 1,Guarantor 2,Amount guaranteed 2"
    reading = read_loan(
        folder,
        headings,
        "L1,M1,900,M2,10,Cy Oduvari,20\n,,,M2,30",
        g="Loan No,Guarantor,Amount\nL1,M3,40\n",
        c="Loan No,Security,Value\nL1,Two cows,800\n",
    )
    assert is_open(reading) == []
    assert sorted(reading.loans[0].guarantees) == [("M2", 4000), ("M3", 6000)]
    assert reading.loans[0].collateral == (("Two cows", 80000),)


def test_an_export_of_frappe_lending(folder):
    loans = """
ID,Applicant,Applicant Name,Loan Product,Loan Amount,Rate of Interest (%) / Year,Repayment Method,\
Repayment Periods,Disbursement Date,Repayment Start Date,Total Principal Paid,Status
AL-1,M1,Ada Karimbu,Normal Loan,1200,12,Repay Over Number of Periods,12,15-09-2026,15-10-2026,190.19,Disbursed
AL-2,M2,Bo Talusi,Normal Loan,500,12,Repay Over Number of Periods,6,,,0,Sanctioned
AL-3,M3,Cy Oduvari,Normal Loan,500,12,Repay Over Number of Periods,6,15-01-2025,15-02-2025,500,Closed
"""
    reading = folder.read("loans", members=MEMBERS, loans=loans)
    assert describe(reading, "principal", "open_rows", "days_late", loan="AL-1") == [100981, 10, 0]
    assert found(reading.skipped) == ["not paid out 3", "repaid 4"]


def test_the_export_of_a_credit_union_without_a_register(folder):
    folder.give(
        asset="USD",
        share_par=500,
        savings_products=("Regular Shares", "Holiday Club"),
        loan_products=("Auto",),
    )
    shares = """
ACCT|SFX|SHORT NAME|TYPE|DESCRIPTION|OPEN DT|BALANCE|DIV ACCRUED
0001001|00|KARIMBU, ADA|S0|MEMBERSHIP|20050317|5.00|.00
0001001|01|KARIMBU, ADA|S1|REGULAR SHARES|20060317|1200.00|1.25
0001002|05|TALUSI, BO|S5|HOLIDAY CLUB|20190521|300.00|.40
0001003|01|GONE, CY|S1|REGULAR SHARES|20100521|.00|.00
"""
    loans = """
ACCT|LOAN ID|DESCRIPTION|OPEN DT|ORIG AMT|BALANCE|RATE|TERM MONTHS|PMT PRIN|NEXT DUE|INT DUE|DAYS DELQ
0001001|01|AUTO|20260115|1200.00|200.00|6.250|12|100.00|20261215|.00|0
0001002|01|AUTO|20260115|1200.00|300.00|6.250|12|100.00|20261115|1.56|15
"""
    ledger = """
GL ACCT|DESCRIPTION|BALANCE
701000|LOANS TO MEMBERS|500.00
719000|ALLOWANCE FOR LOAN LOSSES|10.00-
730000|CASH ON HAND|1200.00
781000|ACCRUED INTEREST ON LOANS|1.56
820000|DIVIDENDS PAYABLE|1.65-
900000|MEMBER SHARES|5.00-
901000|REGULAR SHARES|1200.00-
902000|HOLIDAY CLUB|300.00-
940000|UNDIVIDED EARNINGS|184.91-
"""
    assert is_open(folder.read(shares=shares, loans=loans, ledger=ledger)) == ["product.which E2"]
    reading = folder.answer("share capital")
    assert describe(reading, "days_late", "open_rows", "rate_ppm", loan="0001002-01") == [15, 3, 62500]
    assert [(one.name, one.joined.year, one.shares) for one in reading.books.members] == [
        ("ADA KARIMBU", 2005, 1),
        ("BO TALUSI", 2019, 0),
    ]


def test_the_total_repayable_counts_where_the_rate_is_one_for_the_whole_term(folder):
    headings = "Loan ID,Member ID,Date issued,Principal,Rate,Term (months),Total repayable,Repaid,Balance"
    assert is_open(read_loan(folder, headings, "L1,M1,2026-09-15,600,10%,6,660,220,440")) == [
        "loan.balance I2"
    ]
    assert folder.answer("with interest").loans[0].rows[0] == OldRow(date(2026, 12, 15), 10000, 1000)


def test_loans_alone_name_their_members(folder):
    reading = folder.read("loans", loans="Loan No,M/No,Balance,Guarantor,Guaranteed\nL1,M1,5,M2,3\n")
    assert (is_open(reading), [one.number for one in reading.members]) == ([], ["M1", "M2"])


def test_a_principal_makes_a_loan_book_and_repeated_loans_a_schedule(folder):
    schedule = "Loan No,Name,Due date,Principal,Interest,Total,Balance\n"
    schedule += "L1,Ada,15/12/2026,100,2,102,100\nL1,Ada,15/01/2027,100,1,101,0\n"
    reading = read_loan(
        folder, "ID,Member,Principal,Balance,Due date", "L1,M1,300,200,15/12/2026", s=schedule
    )
    assert describe(reading, "granted", "open_rows") == [30000, 2]


def test_a_damaged_number_or_guarantor_is_a_problem_and_a_damaged_name_beside_a_number_is_none(folder):
    reading = read_loan(
        folder, "Loan No,M/No,Borrower,Balance,Guarantor", "#REF!,M1,Ada,5,M2\nL2,M1,#N/A,5,#N/A"
    )
    assert is_open(reading) == ["cell.damaged A2", "cell.damaged E3"]
