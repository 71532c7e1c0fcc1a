"""Statements as CSV files and workbooks, from banks and from M-Pesa, WeChat Pay and Alipay."""

from datetime import date

import pytest

from tests.node.backoffice.importer.parsing.test_workbooks import write_xls
from tests.node.client.statements.samples import SAMPLES
from tests.node.client.statements.written import find_problem, list_entries, read, read_one, write_workbook

BOTH = ["2027-03-04 1200.50", "2027-03-15 -30.00"]
HEAD = "Date,Details,Debit,Credit,Balance\n"
FIRST, SECOND = "2027-03-04,Ann,,1200.50,1300.50\n", "2027-03-15,Rent,30.00,,1270.50\n"
TABLE = HEAD + FIRST + SECOND
MPESA = (SAMPLES / "mobile-money-day/statement.csv").read_text(encoding="utf-8")
WECHAT = (SAMPLES / "invented/wechat-merchant.csv").read_text(encoding="utf-8-sig")
ALIPAY = (SAMPLES / "invented/alipay-merchant.csv").read_text(encoding="gb18030")

SAME = {
    "newest first": HEAD + SECOND + FIRST,
    "decimal commas": "Date;Details;Amount\n04.03.2027;Ann;1.200,50\n15.03.2027;Rent;-30,00\n",
    "month first": "Posting Date\tAmount\n3/4/27\t1,200.50\n3/15/27\t(30.00)\n",
    "negative debits": "Date,Money Out,Money In\n4 Mar 2027,-,1200.5\n15 Mar 2027,-30,0.00\n",
    "marked amounts": "Date,Amount\n2027-03-04,1200.50 CR\n2027-03-15,30.00 Dr\n",
    "column of sides": "交易日期,借贷标志,发生额\n20270304,贷,1200.50\n20270315,借,30.00\n",
    "sides under any heading": "Date,Kind,Amount\n2027-03-04,Credit,1200.50\n2027-03-15,DEBIT,30.00\n",
    "booking day before value date": "Value Date,Booking Date,Amount\n,2027-03-04,1200.50\n,2027-03-15,-30\n",
    "a time is no day": "记账时间,交易日期,金额\n10:00:00,2027/3/4,1200.50\n09:00:00,2027/3/15,-30\n",
    "pages": f"Bank\n\n{HEAD}{FIRST},C/F,,,1300.50\nPage 2\n{HEAD}{SECOND}Total,,30,1200.50,\n",
    "stated balances": f"Opening balance:,100.00\n{TABLE}2027-03-31,Closing balance,30.00,1200.50,1270.50\n",
    "pending": "Date,Amount,Status\n2027-03-04,1200.50,Posted\n2027-03-15,-30,\n,-9,Pending\n",
    "no last line end": TABLE.rstrip(),
    "a payee named Total": TABLE.replace("Rent", "Total"),
}


@pytest.mark.parametrize("name", SAME)
def test_tables_that_say_the_same(name):
    assert list_entries(SAME[name]) == BOTH


PROBLEMS = {
    "dates: row 2: This date can be 2027-03-04 or 2027-04-03": "Date,Amount\n04/03/2027,5\n",
    "dates: row 3: This date does not have": "Date,Amount\n15/03/2027,5\n03/16/2027,5\n",
    "damaged: row 3: '2027-02-30' is not a date": TABLE.replace("03-15", "02-30"),
    "damaged: row 3: This row has an amount but no date": TABLE.replace("2027-03-15", ""),
    "damaged: row 3: '3O.00' is not an amount": TABLE.replace("30.00", "3O.00"),
    "damaged: row 3: '####' is an error": TABLE.replace("30.00", "####"),
    "damaged: row 2: '1.200' has a mark for thousands or": "Date;Amount\n2027-03-04;1.200\n",
    "damaged: row 3: '2,50' has another decimal mark": "Date;Amount\n2027-03-04;1.50\n2027-03-04;2,50\n",
    "damaged: row 2: This row has 3 fields": "Date,Amount\n2027-03-04,1,200.50\n",
    "damaged: row 2: This row has both": HEAD + "2027-03-04,Ann,1,200.50,\n",
    "damaged: row 2: This row has 4 fields": "Date,Kind,Text,Amount,Balance\n2027-03-04,Ann,5.00,15.00\n",
    "damaged: row 3: This row looks like an entry": HEAD + FIRST + SECOND.replace(",", ";"),
    "damaged: row 3: The file is cut off": HEAD + FIRST + "2027-03-15,Rent,3",
    "damaged: row 4: The file is cut off": "Date,Amount\n2027-03-04,1.50\n2027-03-04,2.50\n2027-03-15,12",
    "damaged: line 3: The file contains a NUL": TABLE.replace("Rent", "Rent\0"),
    "damaged: row 1: This entry is above": FIRST + HEAD + SECOND,
    "damaged: row 3: It is not clear": "Date,Debit,Credit\n2027-03-04,5,\n2027-03-05,-5,\n",
    "damaged: row 2: It is not clear": "Date,Amount\n2027-03-04,5.00\n2027-03-05,5.00 CR\n",
    "unbalanced: row 3: The balance is 1270.50, but the entries lead to 1269.50": TABLE.replace(
        "30.00", "31"
    ),
    "unbalanced: row 4: The total is 40.00": TABLE + "Total,,40.00,1200.50,\n",
    "unbalanced: row 1: The balance is 1270.50": f"Closing Balance,1270.50\n{HEAD}{FIRST}",
    "columns: row 1: A statement needs": "Date,Outgoing,Credit\n2027-03-04,5,\n",
    "columns: row 1: Two columns are headed": "Date,Amount,Amount\n2027-03-04,5,6\n",
    "columns: row 1: The amounts are in units of": "日期,金额(万元)\n2027-03-04,5\n",
    "columns: row 4: A second table": TABLE + "Date,Details,Credit,Debit,Balance\n",
    "columns: row 2: It is not known whether": "Date,Amount,Status\n2027-03-04,5,On hold\n",
    "currency: statement 1: The statement mixes": "Date,Amount,Ccy\n2027-03-04,5,EUR\n2027-03-04,5,USD\n",
    "currency: : The statement is in '$'": "Date,Amount\n2027-03-04,$5.00\n",
    "format: : The table has entries of": "Account Number,Date,Amount\n1,2027-03-04,5\n2,2027-03-04,5\n",
    "personal_bill": "微信支付账单明细\n交易时间,交易类型,交易对方,收/支,金额(元),当前状态\n",
}


@pytest.mark.parametrize("problem", PROBLEMS)
def test_a_problem_names_its_row_and_cause(problem):
    assert find_problem(PROBLEMS[problem]).startswith(problem)


def test_options_say_what_a_file_does_not():
    bare, columns = (
        "03/04/2027,7,Ann,,5.00\n03/05/2027,8,Rent,2.00,\n",
        ("day", "skip", "text", "debit", "credit"),
    )
    assert find_problem(bare).startswith("columns: row 1")
    assert list_entries(bare, columns=columns, dates="mdy") == ["2027-03-04 5.00", "2027-03-05 -2.00"]
    headed = f"Tag,Nr,Text,Soll,Haben\n{bare}"
    assert list_entries(headed, columns=columns, dates="dmy") == ["2027-04-03 5.00", "2027-05-03 -2.00"]
    assert "cannot have 'sum'" in find_problem(bare, columns=("day", "sum"))
    assert "--currency" in find_problem(TABLE, currency=None)


@pytest.mark.parametrize(
    "table",
    [
        "Date,Amount (KES)\n2027-03-04,5\n",
        "Date,Amount KES\n2027-03-04,5\n",
        "Currency: Ksh\nDate,Amount\n2027-03-04,5\n",
        "Date,Amount\n2027-03-04,KES 5.00\n",
    ],
)
def test_the_currency_is_found_wherever_it_stands(table):
    assert read_one(table, currency=None).currency == "KES"


def test_an_overdrawn_balance_and_a_correction_in_the_column_of_debits():
    statement = read_one(f"{HEAD}2027-03-04,Fee,30.00,,20.00 DR\n2027-03-05,Fee corrected,-25.00,,5.00 CR\n")
    assert (statement.opening, [entry.amount for entry in statement.entries]) == (10, [-30, 25])


def test_the_running_balance_decides_the_order_within_a_day():
    rows = "Date,Amount,Balance\n2027-03-04,2,13\n2027-03-04,1,11\n"
    assert [entry.balance for entry in read_one(rows).entries] == [11, 13]
    assert [entry.balance for entry in read_one(rows + "2027-03-05,4,17\n").entries] == [11, 13, 17]
    there_and_back = "Date,Time,Amount,Balance\n2027-03-04,1:00 PM,-5,0\n2027-03-04,9:00 AM,5,5\n"
    assert read_one(there_and_back).closing == 0


@pytest.mark.parametrize("step", [1, -1])
def test_rows_after_the_last_running_balance_are_pending_unless_a_closing_balance_covers_them(step):
    rows = ["2027-03-16,Transfer,100.00,", "2027-03-16,Transfer,50.00,150.00", "2027-03-17,Cheque,900.00,"]
    table = "\n".join(["Date,Description,Amount,Balance", *rows[::step], ""])
    pending, covered = read_one(table), read_one(table + ",Closing balance,,1050.00\n")
    assert ([one.amount for one in pending.entries], pending.closing, pending.skipped) == ([100, 50], 150, 1)
    assert (len(covered.entries), covered.closing, covered.skipped) == (3, 1050, 0)


def test_text_continues_in_the_next_row():
    statement = read_one(f"Account Number,0042\n{HEAD}{FIRST},for RF72M0\n,000014\n{SECOND}Thank you\n")
    found = [(entry.text, entry.references) for entry in statement.entries]
    assert (statement.account, found) == (
        "0042",
        [("Ann for RF72M0 000014", ("RF72M0000014",)), ("Rent", ())],
    )


def test_each_sheet_of_a_workbook_is_a_statement_and_none_is_passed_over():
    rows = [("Date", "Amount"), (date(2027, 3, 4), 0.1 + 0.2)]
    found = read(write_workbook(Notes=[("Printed by the bank",)], March=rows, April=rows))
    assert (found.problems, [str(one.credits) for one in found.statements]) == ((), ["0.3", "0.3"])
    assert find_problem(write_workbook(March=rows, More=rows[1:])).startswith("columns: sheet 'More', row 1")


def test_a_workbook_in_the_old_xls_format_gives_the_same_entries(tmp_path):
    rows = [
        ["Statement of account"],
        HEAD.strip().split(","),
        [date(2027, 3, 4), "Ann", None, 1200.5, 1300.5],
        [date(2027, 3, 15), "Rent", 30, None, 1270.5],
    ]
    write_xls(tmp_path / "statement", {"March": rows})
    content = (tmp_path / "statement").read_bytes()
    assert (list_entries(content), read_one(content).balanced) == (BOTH, True)


def test_dates_that_a_spreadsheet_has_converted_in_part_are_refused():
    rows = [("Date", "Amount"), (date(2027, 4, 3), 5), ("15/03/2027", 5)]
    assert "swapped" in find_problem(write_workbook(Sheet=rows))


def test_mpesa_gives_receipts_charges_reversals_and_payers():
    failed = "XCA0000010,10-03-2027 18:00:00,,Payment,Failed,,-5.00,,,,,,\nXCA0000009"
    statement = read_one(MPESA.replace("XCA0000009", failed), currency=None)
    first = statement.entries[0]
    assert (statement.account, statement.skipped, first.day) == ("600000", 1, date(2027, 3, 10))
    assert (first.bank_ref, first.party, first.party_account) == ("XCA0000001", "MEMBER 31", "2547*****031")
    charges = [(entry.bank_ref, entry.amount) for entry in statement.entries if entry.charge]
    assert charges == [("XCA0000005", -9), ("XCA0000006", -11)]
    assert [entry.linked_ref for entry in statement.entries if entry.reversal] == ["XCA0000004"]


def test_the_newest_mpesa_entry_is_not_left_out_for_an_odd_status():
    assert len(list_entries(MPESA.replace("Completed", "Ｃompleted.", 1), currency=None)) == 11
    assert "the status 'Compleet'" in find_problem(MPESA.replace("Completed", "Compleet", 1), currency=None)


def test_mpesa_dates_must_lie_in_the_period_of_the_statement():
    swapped = MPESA.replace(",10-03-2027", ",2027-10-03")
    assert find_problem(swapped, currency=None).startswith("dates: row 7: 2027-10-03 is outside the period")


@pytest.mark.parametrize(("bill", "charges"), [(WECHAT, ["-3.00", "-1.20"]), (ALIPAY, ["-1.14"])], ids=[1, 2])
def test_a_fund_bill_needs_its_totals_and_its_receipt_numbers(bill, charges):
    statement = read_one(bill.encode("gb18030"), currency=None)
    assert [str(entry.amount) for entry in statement.entries if entry.charge] == charges
    lines = bill.splitlines(keepends=True)
    last = next(line for line in lines if statement.entries[-1].bank_ref in line)
    assert "The total is" in find_problem(bill.replace(last, ""), currency=None)
    assert "cut off" in find_problem(bill.partition(last)[0], currency=None)
    shortened = bill.replace(statement.entries[-1].bank_ref, "3E+17")
    assert "shortens long numbers" in find_problem(shortened, currency=None)
