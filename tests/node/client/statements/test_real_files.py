"""The tables and archives that banks and M-Pesa really give, in each format that they can have."""

import zipfile
from datetime import date

import pytest

from tests.node.client.statements import written
from tests.node.client.statements.written import find_problem, list_entries, read, read_one
from tests.node.common.saved_tables import FORMULA, KINDS, list_variants, pack, save

every_kind = pytest.mark.parametrize("kind", KINDS)

BOTH = ["2046-03-16 100.00", "2046-03-17 -5.00"]
SIDES = "Date,Details,Amount,{},Balance\n2046-03-16,Ann,100.00,{},100.00\n2046-03-17,Fee,5.00,{},95.00\n"
TABLE = "Date,Details,Credit,Debit,Balance\n2046-03-16,Ann,100.00,,100.00\n2046-03-17,Fee,,5.00,95.00\n"
TITLES = (
    "Account Holder:,Working Women\nShort Code:,600000\nAccount:,Utility Account\n"
    "Time Period:,From,{} 00:00:00,To,{} 23:59:59\n"
)
HEAD = "Receipt No.,Completion Time,Details,Transaction Status,Paid In,Withdrawn,Balance,Reason Type\n"
PORTAL = (
    TITLES.format("16-03-2046", "17-03-2046")
    + HEAD
    + "XCH2,17-03-2046 10:00:00,Payment to 25470****001 - ADA CHARGE,Completed,,-90.00,900.00,Pay Utility\n"
    + "XCG1,16-03-2046 09:00:00,Pay Bill Charge,Completed,,-10.00,990.00,Pay Utility\n"
    + "XCG1,16-03-2046 09:00:00,Pay Bill from ADA Acc. charge,Completed,1000.00,,1000.00,Pay Utility\n"
)


@every_kind
@pytest.mark.parametrize("words", [("D/K", "K", "D"), ("借贷 Dc Flg", "贷 Cr", "借 Dr"), ("Dr/Cr", "K", "D")])
def test_sides_in_other_words(words, kind):
    assert list_entries(save(SIDES.format(*words), kind)) == BOTH


@every_kind
@pytest.mark.parametrize("step", [1, -1])
def test_the_running_balance_decides_sides_that_no_word_tells(kind, step):
    head, *rows = (SIDES.format("Art", "H", "S") + "2046-03-18,Bo,5.00,H,100.00\n").splitlines(keepends=True)
    assert list_entries(save("".join([head, *rows[::step]]), kind)) == [*BOTH, "2046-03-18 5.00"]


@every_kind
def test_headings_in_two_rows_may_be_repeated_on_each_page(kind):
    head = "Date,Currency,Amount,,Balance\n,,Credit,Debit,\n"
    table = f"{head}2046-03-16,EUR,100.00,,100.00\n{head}2046-03-17,EUR,,5.00,95.00\n"
    assert list_entries(save(table, kind)) == BOTH


def test_a_side_that_the_running_balance_leaves_open_is_not_guessed():
    assert "does not show whether 'Fee' means" in find_problem(SIDES.format("Type", "Fee", "Debit"))
    one_day = "Date,Amount,Dr/Cr,Balance\n2046-03-16,5.00,X,10.00\n2046-03-16,5.00,X,15.00\n"
    assert "does not show whether 'X' means" in find_problem(one_day)


@every_kind
@pytest.mark.parametrize(
    "table",
    [
        "交易日期,摘要,记账金额(收入),记账金额(支出),余额\n"
        + TABLE.partition("\n")[2]
        + "人民币合计,,100.00,5.00,\n",
        TABLE + ",Umsatz,100.00,5.00,95.00\n",
        TABLE + "Kontostand,,95.00,,\nEnd of statement\n",
        "Date,Details,Amount\n2046-03-16,Ann,100.00\n2046-03-17,Fee,-5.00\nKäive,,95.00\n",
        SIDES.format("D/K", "K", "D") + ",Käive,100.00,K,\n,Käive,5.00,D,\n",
    ],
    ids=range(5),
)
def test_the_sums_decide_what_a_last_row_with_an_unknown_label_is(table, kind):
    assert list_entries(save(table, kind)) == BOTH


@pytest.mark.parametrize(
    "table",
    [
        TABLE + "Umsatz,,100.00,6.00,\n",
        TABLE + ",Bo,100.00,,195.00\n",
        "Date,Details,Amount\n2046-03-16,Ann,50.00\n2046-03-16,Cy,50.00\n,Bo,100.00\n",
    ],
    ids=["a wrong total", "it continues the balance", "it happens to equal the sum"],
)
def test_a_last_row_that_may_be_an_entry_is_a_problem(table):
    assert find_problem(table).startswith("damaged: row 4: This row has an amount but no date")


@pytest.mark.parametrize(("kind", "amount"), [*((kind, "") for kind in KINDS), ("xls", FORMULA)])
@pytest.mark.parametrize("balance", ["", "0.00"])
def test_a_dated_row_without_an_amount_is_counted(kind, amount, balance):
    table = TABLE.replace("\n", f"\n2046-03-15,Bo,{amount},,{balance}\n", 1)
    statement = read_one(save(table, kind))
    assert (len(statement.entries), statement.skipped) == (2, 1)


@every_kind
def test_a_charge_of_mpesa_is_known_by_its_details_but_not_by_what_somebody_has_typed(kind):
    entries = read_one(save(PORTAL, kind)).entries
    assert [(entry.amount, entry.charge) for entry in entries] == [(1000, False), (-10, True), (-90, False)]


def test_the_details_of_mpesa_may_stand_in_any_column():
    row = "my charge,XCG1,16-03-2046 09:00:00,{},Completed,,-10.00,990.00,Pay Utility\n"
    for details, is_charge in (("Pay Bill Charge", True), ("Payment to 2547", False)):
        assert read_one(f"A/C No.,{HEAD}{row.format(details)}").entries[0].charge is is_charge


@every_kind
def test_the_period_of_mpesa_in_four_cells_shows_swapped_dates(kind):
    row = "XCG1,03-01-2046 09:00:00,Pay Bill from ADA,Completed,1000.00,,1000.00,Pay Utility\n"
    table = TITLES.format("01-03-2046", "02-03-2046") + HEAD + row
    assert find_problem(save(table, kind)).startswith("dates: row 6: 2046-01-03 is outside the period")


@every_kind
def test_an_export_of_all_accounts_of_a_short_code_is_named(kind):
    rows = (
        'XCG3,16/03/2046 18:00:00,Transfer from MMF Account,Completed,"2,000.00",0.00,"3,000.00"\n'
        'XCG3,16/03/2046 18:00:00,Transfer from MMF Account,Completed,0.00,"-2,000.00","3,000.00"\n',
        'XCG2,16/03/2046 12:00:00,Deposit into MMF Control Account,Completed,"5,000.00",0.00,"5,000.00"\n'
        'XCG1,16/03/2046 09:00:00,Pay Bill from ADA,Completed,"1,000.00",0.00,"1,000.00"\n',
    )
    assert "lists several accounts of the short code" in find_problem(save(HEAD + "".join(rows), kind))
    assert "export the statement of one account" in find_problem(save(HEAD + rows[1], kind))


@every_kind
@pytest.mark.parametrize(
    ("name", "number"),
    [("Working", "600000 Working"), ("MMF", "600000 Working"), ("Charges Paid", "600000 Charges Paid")],
)
def test_the_accounts_of_a_short_code_have_numbers_of_their_own(kind, name, number):
    assert read_one(save(PORTAL, kind)).account == "600000"
    assert read_one(save(PORTAL.replace("Utility Account", f"{name} Account"), kind)).account == number


@pytest.mark.parametrize(
    ("title", "days"),
    [
        ("Statement period:,01/03/2046 - 31/03/2046", (1, 31)),
        ("From,2046-03-10\nPrinted,2046-04-02\nTo,2046-03-20", (10, 20)),
        ("#起始日期：[2046年03月16日 00:00:00]   终止日期：[2046年03月19日 00:00:00]", (16, 18)),
        ("Period,2046-03-17,2046-03-20", None),
        ("Opened,2046-03-01\nPrinted,2046-03-31", None),
    ],
    ids=range(5),
)
def test_a_table_has_the_period_that_it_states_if_its_entries_lie_inside(title, days):
    statement = read_one(f"{title}\n{TABLE}")
    expected = [date(2046, 3, day) for day in days] if days else [None, None]
    assert [statement.first_day, statement.last_day] == expected


@pytest.mark.parametrize("kind", written.WRITERS)
def test_an_archive_gives_the_statements_of_its_files(kind):
    one, other = written.WRITERS[kind](2), written.WRITERS[kind](3)
    found = read(
        pack({"march/": "", "march/2": other, "march/1": one, "__MACOSX/._1": "\0", ".DS_Store": ""})
    )
    assert (found.problems, found.format) == ((), read(one).format)
    assert found.statements == (read_one(one), read_one(other))


def test_a_problem_in_an_archive_names_its_file():
    good = written.write_camt(1)
    assert find_problem(pack({"a": good, "b.pdf": "%PDF-1.7"})).startswith("format: b.pdf: A PDF file")
    assert find_problem(pack({"b.csv": TABLE.replace("5.00", "x", 1)})).startswith("damaged: b.csv, row 3")
    assert find_problem(pack({"in.zip": pack({"a": good})})).startswith("format: in.zip: This is an archive")
    assert "is empty" in find_problem(pack({}))
    assert "is damaged" in find_problem(pack({"a": good})[:-30])
    assert "unusual compression" in find_problem(pack({"a": good}, zipfile.ZIP_BZIP2))
    locked = bytearray(pack({"a": good}))
    locked[locked.index(b"PK\x01\x02") + 8] |= 1
    assert "has a password" in find_problem(bytes(locked))


@pytest.mark.parametrize(
    "table",
    [
        TABLE.replace("Ann", "Müller").replace("100.00", "1100.00").replace("95", "1095")
        + "Umsatz,,1100.00,5.00,\n",
        SIDES.format("D/K", "K", "D"),
    ],
    ids=["an unknown total", "unknown sides"],
)
def test_a_table_that_is_saved_in_another_way_gives_the_same_statement(table):
    for name, content in list_variants(table).items():
        assert read(content).statements == (read_one(table),), name
