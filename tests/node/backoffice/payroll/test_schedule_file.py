"""An employer's schedule as people save it gives the same deductions, or names its bad rows."""

import io

import openpyxl
import pytest

from node.backoffice.directory.items import STAFF_NUMBER_CHARS_MAX
from node.backoffice.payroll import schedule_file
from node.backoffice.payroll.schedule_file import read_schedule
from node.backoffice.payroll.staff_numbers import fold_staff_number, read_entry
from node.client.transactions import Asset
from node.common.spreadsheets.sheets import Unreadable
from tests.node.common.saved_tables import FORMULA, KINDS, list_variants, save

KES = Asset(1, "KES", 2)
HEAD = "Payroll No,Employee Name,Amount\n"
ROWS = "T-0101,Amina,13700.00\nT-0102,Bo,4000.50\n"
DEDUCTED = [("T0101", 1_370_000), ("T0102", 400_050)]


def read(content, *columns):
    deductions, problems = read_schedule(
        "schedule", content.encode() if isinstance(content, str) else content, KES, *columns
    )
    found = [(fold_staff_number(one.staff_number), one.amount) for one in deductions]
    return found, {row: str(why) for row, why in problems}


def save_workbook(*sheets):
    book, data = openpyxl.Workbook(write_only=True), io.BytesIO()
    for rows in sheets:
        sheet = book.create_sheet()
        for row in rows:
            sheet.append(row)
    book.save(data)
    return data.getvalue()


@pytest.mark.parametrize(
    "content",
    [
        HEAD + ROWS,
        "Schools Board\nMarch 2027,,\n\n" + HEAD + "\n" + ROWS + "TOTAL,,17700.50\nPrepared by,J. Otieno 2\n",
        HEAD + ROWS + ",,17700.50\n",
        HEAD + ROWS + ",Grand total:,17700.50\nChecked,by,Finance\n",
        HEAD + "T-0101,Amina,13700\nSub-total,,13700\n" + HEAD + "T-0102,Bo,4000.5\nSubtotal,,4000.5\n",
        HEAD + ROWS + "T-0103,On leave,0.00\nT-0104,Retired,-\n",
        HEAD + "Schools of zone 1 east\n" + ROWS,
        'sep=;\r\nStaff No.;Name;Amount (KES)\r\nt 0101;Amina;"13.700,00"\r\nT/0102;Bo;4.000,50\r\n',
        'No,PF Number,Amount\n1,T-0101,"KSh 13,700.00"\n2,T-0102,"4,000.50"\n3,TOTAL,"17,700.50"\n',
        (HEAD + ROWS).replace(",", "\t").encode("utf-16"),
        "工号,姓名,代扣金额\nＴ－0101,张三,13700\nT-0102,李四,4000.50\n合计,,17700.50\n".encode("gb18030"),
        "staff_number,name,loans,savings,shares,total\nT-0101,A,1,2,3,13700\nT-0102,B,0,0,0,4000.50\n",
        "staff_number,total,deducted\nT-0101,20000,13700\nT-0102,4000.50,4000.50\n",
        save_workbook([["Notes"]], [["Staff number", "Amount"], ["T-0101", 13700], ["T-0102", 4000.5]]),
    ],
    ids=lambda content: repr(content)[-40:] if isinstance(content, str) else "bytes",
)
def test_a_schedule_as_people_save_it_gives_the_same_deductions(content):
    assert read(content) == (DEDUCTED, {})


@pytest.mark.parametrize(
    ("row", "why"),
    [
        ("t0101,Amina,5.00", "the staff number 't0101' is also in row 2"),
        ("TOTAL,,17700.00", "17,700.00 is not the total of the rows above, which is 17,700.50"),
        (",,5.00", "it has no staff number, and 5.00 is not the total"),
        (",Chege,5.00", "the staff number is missing"),
        ("T-0103,Che", "the amount is missing"),
        ("T-0103,Chege,none", "is not an amount"),
        ("T-0103,Chege,-5.00", "must be above zero"),
        ("T-0103,Chege,5.0011", "more than the 2 decimals"),
        ("T-0103,Chege,USD 5.00", "is not in KES"),
        ("T-0103,Chege,#REF!", "is an error"),
        ("T-0103,Chege,1,500.00", "more cells than the headings"),
        ("2.01E+11,Chege,5.00", "is not a staff number"),
        (f"{'1' * (STAFF_NUMBER_CHARS_MAX + 1)},Chege,5.00", "is not a staff number"),
    ],
)
def test_a_bad_row_is_named_with_its_cause(row, why):
    found, problems = read(HEAD + ROWS + row + "\n")
    assert found == DEDUCTED
    assert list(problems) == [4]
    assert why in problems[4]


@pytest.mark.parametrize(
    ("content", "why"),
    [
        ("Name,Amount\nAmina,5\n", "it needs a row of headings"),
        (HEAD, "no deductions"),
        ("Staff No,Amount (USD)\n1,5\n", "must be in KES"),
        ("Staff No,Amount,Total\n1,5,60\n", "mean the same"),
        (save_workbook(*[[["Staff No", "Amount"], [1, 5]]] * 2), "several sheets"),
        (b"%PDF-1.7\n\x00\x01" + bytes(range(256)), "not a text file"),
    ],
    ids=lambda one: one[:20] if isinstance(one, str) else "bytes",
)
def test_a_file_that_is_no_schedule_is_refused(content, why):
    with pytest.raises(Unreadable, match=why):
        read(content)


def test_a_spreadsheet_that_makes_a_number_of_a_staff_number_changes_nothing():
    assert read(save_workbook([["Staff No", "Amount"], [123, 5]]))[0] == [(fold_staff_number("00123"), 500)]
    assert read('Staff No,Amount\n123.0,5\n"=""0124""",5\n')[0] == [("123", 500), ("124", 500)]


@pytest.mark.parametrize("content", [b"", b"\xff", b"[]", b'{"1": 5}', b'{"x": "T"}', b'{"1": "T\\n1"}'])
def test_an_entry_of_another_form_has_no_staff_numbers(content):
    assert read_entry(content) == {}


CODES = "No,Staff No,Name,Code,Amount\n1,T-0101,Amina,LOAN,13000.00\n2,T-0101,Amina,SAVINGS,700.00\n"
BO = "3,T-0102,Bo Müller,LOAN,4000.50\n"
PARTS = (
    "Staff No,Name,ID No,Loan,Savings,Shares\n"
    "T-0101,Amina,77,13000.00,500.00,200.00\nT-0102,Bo,78,,4000.50,\n"
)


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize(
    "text",
    [
        CODES + BO,
        CODES + ",T-0101,Amina,Total,13700.00\n" + BO + ",T-0102 Total,,,4000.50\n,,,Total,17700.50\n",
        PARTS + "Total,,,13000.00,4500.50,200.00\n",
        HEAD.replace("Amount", "Amount KES") + ROWS,
        HEAD + "T-0100,On leave,\n" + ROWS,
        HEAD + ROWS + "Jumla,,17700.50\n",
        "Staff No,Name,ID No,Deductions\n,,,Loan,Savings,Shares\n" + PARTS.partition("\n")[2],
        "Payroll,March\nNo,Staff No,Name,Code,Amount\n" + CODES.partition("\n")[2] + BO,
    ],
    ids=["codes", "subtotals", "parts", "currency", "empty amount", "unknown total", "two rows", "title"],
)
def test_the_schedules_that_employers_really_send(text, kind):
    assert read(save(text, kind)) == (DEDUCTED, {})


@pytest.mark.parametrize(
    ("row", "why"),
    [
        ("3,T-0101,Amina,loan,500.00", "no column tells the two apart"),
        ("3,T-0101,Chege,SHARES,500.00", "with another name"),
        (",T-0101,Amina,Total,13000.00", "not the total of this employee's rows"),
        (",T-0101,Amina,Total for Amina,13000.00", "not the total of this employee's rows"),
        (",T-0101,Amina,,13700.00", "may be the total of this employee's rows"),
    ],
)
def test_rows_are_added_up_only_if_they_are_different_deductions_of_one_person(row, why):
    found, problems = read(f"{CODES}{row}\n")
    assert (found, list(problems)) == (DEDUCTED[:1], [4]) and why in problems[4]


@pytest.mark.parametrize("label", ["Total deductions", "Employee total", "个人小计"])
def test_the_total_of_an_employee_is_no_further_deduction(label):
    rows = f"T1,Loan,100\nT1,Shares,100\nT1,Savings,200\nT1,{label},400\nT2,Loan,70\nT2,{label},70\n"
    assert read(f"Staff No,Code,Amount\n{rows}") == ([("T1", 400_00), ("T2", 70_00)], {})


@pytest.mark.parametrize("first", ["Loan", "Benevolent"])
def test_a_second_row_of_headings_may_name_a_deduction_that_is_not_known(first):
    with pytest.raises(Unreadable, match="may be a deduction too"):
        read(save(f"Staff No,Deductions\n,{first},Welfare\nT1,100,50\n", "xlsx"))


def test_reading_ends_with_the_first_deduction_beyond_the_limit(monkeypatch):
    monkeypatch.setattr(schedule_file, "SCHEDULE_ROWS_MAX", 2)
    assert read(f"{CODES}{BO}4,T-0103,On leave,LOAN,0\n") == (DEDUCTED, {})
    with pytest.raises(Unreadable, match="at most 2 rows"):
        read(f"{CODES}{BO}4,T-0103,Chege,LOAN,5\n")


def test_a_column_headed_deduction_may_hold_the_kinds_of_deduction():
    assert read("Staff No,Deduction,Amount\nT1,Loan,100\nT1,Savings,50\n") == ([("T1", 150_00)], {})
    with pytest.raises(Unreadable, match="mean the same"):
        read("Staff No,Deduction,Amount\nT1,100,9000\n")


@pytest.mark.parametrize("heading", ["Burial Aid", "Loan repaid", "Welfare per month"])
def test_no_column_of_money_is_left_out_for_the_last_letters_of_its_heading(heading):
    with pytest.raises(Unreadable, match="may be a deduction too"):
        read(f"Staff No,Savings,{heading}\nT1,100,50\n")


@pytest.mark.parametrize("kind", KINDS)
def test_an_officer_names_the_columns_that_the_headings_leave_open(kind):
    with pytest.raises(Unreadable, match="'Welfare' may be a deduction too"):
        read(save(PARTS.replace("Shares", "Welfare"), kind))
    columns, rows = ("staff", "name", "skip", "amount", "amount", "amount"), PARTS.partition("\n")[2]
    for top in ("", "Schools Board\n", "Namba,Jina,ID,Mar 2027,Akiba,Hisa\n"):
        assert read(save(top + rows, kind), columns) == (DEDUCTED, {})
    for wrong, why in ((("staff", "staff", "amount"), "cannot have 'staff'"), (("staff",), "it needs")):
        with pytest.raises(Unreadable, match=why):
            read(save(PARTS, kind), wrong)


@pytest.mark.parametrize("kind", ["xlsx", "xls"])
def test_a_hidden_row_and_a_formula_without_a_result_are_problems(kind):
    assert "hidden" in read(save(HEAD + ROWS, kind, hidden=(3,)))[1][3]
    assert "formula without a result" in read(save(f"{HEAD}{ROWS}T-0103,Chege,{FORMULA}\n", kind))[1][4]


@pytest.mark.parametrize("text", [CODES + BO, PARTS], ids=["codes", "parts"])
def test_a_schedule_that_is_saved_in_another_way_gives_the_same_deductions(text):
    for name, content in list_variants(text).items():
        assert read(content) == (DEDUCTED, {}), name
