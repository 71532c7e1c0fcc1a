"""Numbers and days as people write them, each decided for a whole column."""

from datetime import date, datetime

import pytest
from openpyxl.utils.datetime import CALENDAR_MAC_1904

from protocol.params import AMOUNT_MAX
from tests.node.backoffice.importer.parsing.folders import found, is_open, write_xlsx


def read_column(folder, heading, cells):
    rows = "".join(f"M{n}|Name {n}|{cell}\n" for n, cell in enumerate(cells, 1))
    return folder.read("members", members=f"Member No|Name|{heading}\n{rows}")


def list_savings(reading):
    return [sum(one.balance for one in member.deposits) - member.owed for member in reading.members]


@pytest.mark.parametrize(
    ("cells", "amounts"),
    [
        (["1,234.50", "1,000", "-"], [123450, 100000, 0]),
        (["1.234,50", "1.000", "7,5"], [123450, 100000, 750]),
        (["1 234,50", "1\u202f000"], [123450, 100000]),
        (["1'234.50", "１２３", "1,23,456.00"], [123450, 12300, 12345600]),
        (["1,000/=", "KSh 20", "Ksh.30/-", "KES 5.10", "nil"], [100000, 2000, 3000, 510, 0]),
        (["1.200", "1,300", "1,000,000"], [120, 130000, 100000000]),
        (["1.200", "15.000"], [120000, 1500000]),
        (["10.500000", ".5", '="0012"'], [1050, 50, 1200]),
    ],
)
def test_amounts(folder, cells, amounts):
    reading = read_column(folder, "Savings", cells)
    assert (is_open(reading), list_savings(reading)) == ([], amounts)


@pytest.mark.parametrize("cell", ["(150.00)", "150.00-", "-150", "−150.00", "-KES 150", "KES (150)"])
def test_savings_below_zero_are_owed_or_wrong(folder, cell):
    assert is_open(read_column(folder, "Savings", [cell, "1"])) == ["balance.sign C2"]
    assert folder.answer("owed").members[0].owed == 15000
    (folder.path / "answers.toml").unlink()
    assert found(folder.answer("wrong").problems) == ["balance.sign C2"]


@pytest.mark.parametrize(
    ("cell", "code"),
    [
        *[
            (cell, "cell.number")
            for cell in ("12O.00", "5k", "1,2,3", "12 34", "(5", "--5", "$5", "USD 5", "2²")
        ],
        *[(cell, "cell.damaged") for cell in ("#REF!", "#N/A", "#####", "9.9E+17", "=A1+1")],
        ("10.005", "number.decimals"),
        ("7,50", "number.mixed"),
        ("9" * 5_000, "cell.number"),
    ],
    ids=lambda text: text[:12],
)
def test_what_is_no_amount_is_one_problem_at_its_cell(folder, cell, code):
    assert is_open(read_column(folder, "Savings", ["1.50", cell, "2"])) == [f"{code} C3"]


def test_the_largest_amount_and_one_above(folder):
    folder.give(decimals=0)
    assert list_savings(read_column(folder, "Savings", [AMOUNT_MAX])) == [AMOUNT_MAX]
    assert is_open(read_column(folder, "Savings", [AMOUNT_MAX + 1])) == ["cell.number C2"]
    assert is_open(read_column(folder, "Savings", [AMOUNT_MAX, 1])) == ["books.size"]


def test_three_digits_behind_a_mark_are_asked_for_where_the_currency_has_thousandths(folder):
    folder.give(asset="JOD", decimals=3)
    assert list_savings(read_column(folder, "Savings", ["1.250", "0.500"])) == [1250, 500]
    assert is_open(read_column(folder, "Savings", ["1.250", "12"])) == ["number.mark C2"]
    assert list_savings(folder.answer(",")) == [1_250_000, 12_000]


def test_a_currency_without_decimals(folder):
    folder.give(asset="UGX", decimals=0)
    assert list_savings(read_column(folder, "Savings", ["1,250", "30.00"])) == [1250, 30]
    assert is_open(read_column(folder, "Savings", ["1,250", "30.50"])) == ["number.decimals C3"]


def test_units_in_title_heading_row_and_cell(folder):
    folder.give(asset="CNY")
    head = "社员编号,姓名,互助金,股金（元）\n"
    reading = folder.read("members", m=f"台账,,单位：万元\n{head}1,田一,1.5,200\n")
    assert (list_savings(reading), reading.members[0].shares) == ([1_500_000], 2)
    assert list_savings(folder.read(m=f"{head},,万元,\n1,田一,1.5,200\n")) == [1_500_000]
    assert list_savings(folder.read(m=f"{head}1,田一,1.235万,200\n2,田二,3元,100\n")) == [1_235_000, 300]


@pytest.mark.parametrize(
    "cell",
    [
        "2019-03-25", "25/3/2019", "3/25/19", "25.03.19", "20190325", "2019年3月25日", "25 March 2019",
        "25-Mar-19", "March 25th, 2019", "Mon, 25 Mar 2019", "25 mars 2019", "25. März 2019", "25MAR2019",
        "43549", "2019-03-25T10:00:00Z", "3/25/2019 12:00:00 AM", "2019.3.25",
    ],
)  # fmt: skip
def test_days(folder, cell):
    reading = read_column(folder, "Joined", [cell])
    assert (is_open(reading), reading.members[0].joined) == ([], date(2019, 3, 25))


def test_two_digits_of_a_year_go_80_years_back(folder):
    reading = read_column(folder, "Joined", ["13/01/46", "13/01/45"])
    assert reading.members[0].joined == date(1946, 1, 13)
    assert is_open(reading) == ["cell.date C3"]  # 2045 lies ahead.


def test_the_order_of_day_and_month_is_decided_for_the_column(folder):
    assert read_column(folder, "Joined", ["03/04/2019", "04/13/2019"]).members[0].joined == date(2019, 3, 4)
    assert is_open(read_column(folder, "Joined", ["07/07/2019", "2019-03-04"])) == []
    assert is_open(read_column(folder, "Joined", ["13/04/2019", "04/13/2019", "04/14/2019"])) == [
        "date.mixed C3"
    ]
    assert is_open(read_column(folder, "Joined", ["07/07/2019", "03/04/2019", "2019", "soon"])) == [
        "cell.date C4",
        "cell.date C5",
        "date.order C3",
    ]


def test_days_counted_from_1904(folder):
    rows = [["No", "Name", "Joined"], [1, "Ada", datetime(2019, 3, 25)], [2, "Bo", 42087]]
    write_xlsx(folder.path / "m.xlsx", {"M": rows}, lambda book: setattr(book, "epoch", CALENDAR_MAC_1904))
    assert [one.joined for one in folder.read("members").members] == [date(2019, 3, 25)] * 2


def test_days_that_a_spreadsheet_took_for_months(folder):
    days = [datetime(2019, 3, 4), datetime(2020, 5, 1), datetime(2021, 11, 2), "25/03/2019"]
    write_xlsx(folder.path / "m.xlsx", {"M": [["No", "Joined"], *enumerate(days, 1)]})
    assert is_open(folder.read("members")) == ["date.swapped B2"]
    assert folder.answer("swapped").members[0].joined == date(2019, 4, 3)


def test_numbers_of_a_workbook_have_15_digits_and_a_formula_needs_its_value(folder):
    rows = [["No", "Name", "National ID", "Savings"], [1, "Ada", 9.9e17, 0.1 + 0.2], [2, "Bo", None, "=1+1"]]

    def pad(book):
        book["M"]["A2"].number_format = "0000"

    write_xlsx(folder.path / "m.xlsx", {"M": rows}, pad)
    reading = folder.read("members")
    assert (list_savings(reading), is_open(reading)) == ([30, 0], ["cell.damaged D3"])
    assert [one.number for one in reading.members] == ["0001", "0002"]
    assert "cell.damaged C2" in found(reading.notes)
