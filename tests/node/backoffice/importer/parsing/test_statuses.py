"""Flags, closing dates and status words; lists of transactions; and shares that are given as money."""

import pytest

from tests.node.backoffice.importer.parsing.folders import found, is_open
from tests.node.common.saved_tables import KINDS, save

LOANS = """
Loan No,Member No,Name,Loan Amount,Date Granted,Term,Interest Rate,Balance,Chg Off
L1,M1,Ada Karimbu,12000.00,2026-07-15,12,12,8000.00,
L2,M2,Bo Talusi,6000.00,2024-02-10,12,12,4500.00,Y
"""
SAVINGS = """
Member No,Name,Product,Open Date,Balance,Close Date
M1,Ada Karimbu,Savings,2019-03-14,5000.00,
M2,Bo Talusi,Savings,2020-06-19,0.00,2025-01-31
"""
BALANCE = "Account,Debit,Credit\nCash at bank,2000,\nLoans,8000,\nSavings,,5000\nRetained earnings,,5000\n"
BARE_LOAN = "Loan No,Member No,Balance,{heading}\nL1,M1,80,\nL2,M2,45,{cell}\n"
PEOPLE = "Member No,Name\nM1,Ada Karimbu\nM2,Bo Talusi\n"
ENTRIES = """
member_no,amount,type,description,period,date_paid
M1,1500,deposit,Monthly saving,202609,25/09/2026
M2,2000,deposit,Monthly saving,202609,25/09/2026
M1,500,withdrawal,Cash,202609,28/09/2026
"""
SHARES = "Member No,Name,Shares\nM1,Ada Karimbu,1000\nM2,Bo Talusi,500\n"


def read_loan(folder, heading, cell):
    return folder.read("loans", loans=BARE_LOAN.format(heading=heading, cell=cell))


def test_a_charged_off_loan_is_a_claim_and_a_closed_account_is_skipped(folder):
    reading = folder.read(loans=LOANS, savings=SAVINGS, balance=BALANCE)
    assert (is_open(reading), found(reading.skipped)) == ([], ["closed 3"])
    claim = reading.loans[1]
    assert claim.is_charged_off and sum(row.principal - row.principal_paid for row in claim.rows) == 450_000


@pytest.mark.parametrize(
    ("cell", "is_set"),
    [
        *((cell, True) for cell in ("Y", "yes", "TRUE", "1", "是", "2026-11-30", "03/04/2025", "20250403")),
        *((cell, False) for cell in ("", "N", "0", "-", "0000-00-00", "1900-01-01", "2026-12-01")),
    ],
)
def test_a_flag_is_a_word_or_a_date(folder, cell, is_set):
    reading = read_loan(folder, "Written off", cell)
    assert (is_open(reading), [loan.is_charged_off for loan in reading.loans]) == ([], [False, is_set])


@pytest.mark.parametrize(
    ("heading", "cell", "question", "answer"),
    [
        ("Written off", "P", "status.flag D3", "yes"),
        ("Written off", "01/12/2026", "status.flag D3", "yes"),
        ("Status", "Bad debt", "loan.status D3", "charged_off"),
        ("Status", "Closed", "loan.closed 3", "charged_off"),
        ("Close Date", "2025-01-31", "loan.closed 3", "charged_off"),
        ("Lost", "Y", "column.meaning D1", "loan.charged_off"),
        ("Sent for writing off", "2025-01-31", "column.meaning D1", "loan.charged_off"),
    ],
)
def test_a_status_that_is_not_understood_is_asked_about(folder, heading, cell, question, answer):
    assert is_open(read_loan(folder, heading, cell)) == [question]
    reading = folder.answer(answer)
    assert (is_open(reading), [loan.is_charged_off for loan in reading.loans]) == ([], [False, True])


def test_an_amount_that_was_written_off_is_no_flag(folder):
    assert is_open(read_loan(folder, "Written off", "45.00")) == ["column.meaning D1"]


@pytest.mark.parametrize(("answer", "left"), [("open", []), ("wrong", ["savings.closed 3"])])
def test_a_closed_account_with_a_balance_is_asked_about(folder, answer, left):
    assert is_open(folder.read("members", s=SAVINGS.replace(",0.00", ",7.00"))) == ["savings.closed 3"]
    assert is_open(folder.answer(answer)) == left


@pytest.mark.parametrize(
    ("heading", "cell", "standing"),
    [("Exit date", "2025-01-31", "closed"), ("Dormant", "Y", "dormant"), ("Deceased", "1", "deceased")],
)
def test_flags_of_the_register(folder, heading, cell, standing):
    members = f"Member No,Name,Joined,{heading}\nM1,Ada,2020-01-31,\nM2,Bo,2020-01-31,{cell}\n"
    assert [one.standing for one in folder.read("members", m=members).members] == ["active", standing]


def test_a_closing_date_can_be_a_spreadsheets_serial_number(folder):
    reading = folder.read("members", s=SAVINGS.replace("2025-01-31", "45688"))
    assert (is_open(reading), found(reading.skipped)[0]) == ([], "closed 3")


def test_transactions_in_unknown_words_are_no_loan_book(folder):
    entries = ENTRIES.replace("deposit", "weka").replace("withdrawal", "toa")
    assert is_open(folder.read("members", m=PEOPLE, t=entries)) == ["entry.kind C2", "entry.kind C4"]
    assert folder.answer("in", "out").totals["savings"] == 300_000


def test_a_deposit_that_cannot_be_read_gives_no_further_question(folder):
    assert is_open(folder.read("members", m=PEOPLE, t=ENTRIES.replace("1500", "15OO"))) == ["cell.number B2"]


def test_a_list_of_transactions_is_known_by_its_cells(folder):
    reading = folder.read(m=PEOPLE, t=ENTRIES, b="Account,Debit,Credit\nCash,3000,\nSavings,,3000\n")
    assert (is_open(reading), [one.deposits[0].balance for one in reading.members]) == (
        [],
        [100_000, 200_000],
    )


@pytest.mark.parametrize(("answer", "savings"), [("in", 301_000), ("out", 299_000), ("skip", 300_000)])
def test_an_unknown_type_of_transaction_is_asked_about(folder, answer, savings):
    reading = folder.read("members", m=PEOPLE, t=ENTRIES + "M2,10,transfer,,202609,29/09/2026\n")
    assert is_open(reading) == ["entry.kind C5"]
    assert folder.answer(answer).totals["savings"] == savings


@pytest.mark.parametrize(("answer", "left"), [("amount", []), ("count", ["control.differs"])])
def test_shares_that_agree_with_the_trial_balance_as_money_are_asked_about(folder, answer, left):
    reading = folder.read(m=SHARES, b="Account,Debit,Credit\nCash,1500,\nShare capital,,1500\n")
    assert is_open(reading) == ["shares.unit C1"]
    reading = folder.answer(answer)
    assert (is_open(reading), reading.members[0].shares) == (left, 1_000 if left else 10)


def test_round_numbers_of_shares_are_asked_about_only_without_a_trial_balance(folder):
    assert "shares.unit C1" in is_open(folder.read(m=SHARES))
    assert is_open(folder.read(b="Account,Debit,Credit\nCash,150000,\nShare capital,,150000\n")) == []


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("heading", ["Open Date", "Open Dt", "Date Opened"])
@pytest.mark.parametrize("order", [1, -1])
def test_a_closed_account_that_is_skipped_does_not_change_the_day_of_joining(folder, kind, heading, order):
    rows = ["M1,Ada Karimbu,Savings,2011-05-20,0.00,2015-01-31", "M1,Ada Karimbu,Savings,2019-03-14,50.00,"]
    text = "\n".join([f"Member No,Name,Product,{heading},Balance,Close Date", *rows[::order]])
    (folder.path / f"accounts.{kind}").write_bytes(save(text, kind))
    reading = folder.read("members")
    assert (is_open(reading), found(reading.skipped)[0].split()[0]) == ([], "closed")
    assert [str(one.joined) for one in reading.members] == ["2019-03-14"]
