"""A payment list is read as people and spreadsheets write it, and never guessed."""

from pathlib import Path

import pytest
from openpyxl import Workbook

from node.backoffice.directory.search import compare_names
from node.client import Failure
from node.client.lists import list_file
from node.client.profile import Connection, Profile
from node.client.transactions import Asset
from node.common.parsing import BadInput
from node.common.spreadsheets.headings import HEAD_ROWS_MAX
from node.devtools.localnet.demo_genesis import demo_address, make_genesis
from tests.node.common.saved_tables import list_variants
from tests.node.operators import make_operators

KES, BO, CY = Asset(1, "KES", 2), demo_address("bo"), demo_address("cy")


@pytest.fixture(scope="module")
def profile(tmp_path_factory):
    home = Profile(tmp_path_factory.mktemp("profile"))
    home.pin(Connection("http://localhost:1"), make_genesis(make_operators(1), 1_800_000_000_000))
    home.save_contacts({"bo": home.format_address(BO), "小陈": home.format_address(CY)})
    return home


@pytest.fixture
def read(profile, tmp_path):
    def run(text: str | Path, encoding: str = "utf-8"):
        path = text if isinstance(text, Path) else tmp_path / "list.csv"
        if isinstance(text, str):
            path.write_bytes(text.replace("@", profile.format_address(CY)).encode(encoding))
        lines, problems, __ = list_file.read_list(path, KES, profile, lambda _: {2: BO, 3: CY}, lambda _: [])
        return [line[1:] for line in lines], {row: str(why) for row, why in problems}

    return run


@pytest.mark.parametrize(
    ("text", "encoding"),
    [
        ("payee,amount\nbo,1250.50\n@,3000", "utf-8"),
        ('Wages, March\r\n\r\nNo, Payee ,Amount (KES)\r\n1, BO ,"1,250.50"\r\n2,@,"3,000"\r\n', "utf-8-sig"),
        ("Name;Account;Amount\nB;bo;1.250,50\nC;@;3.000\n;Total;4.250,50", "cp1252"),
        ("amount\tto\tcurrency\nKSh 1 250.50\tbo\tkes\namount\tto\tcurrency\n3000/=\t@\t", "utf-16"),
        ("No,Member,,Amount\n,Name,Number,\n1,B,2,1250.50\n2,C,3,3000", "utf-8"),
        ("收款人,金额\nbo,１２５０.５\n小陈,0.3万\n合计,4250.5", "gb18030"),
    ],
)
def test_the_same_list_in_many_forms(read, text, encoding):
    assert read(text, encoding) == ([(BO, 125_050), (CY, 300_000)], {})


def test_a_list_of_addresses_and_amounts_needs_no_headings(read):
    assert read("@,1\nbo,2") == ([(CY, 100), (BO, 200)], {})


@pytest.mark.parametrize(
    ("text", "row", "cause"),
    [
        ("payee,amount\nbo,1,250.50", 2, "more cells"),
        ("payee;amount\nbo;1.250", 2, "decimal mark"),
        ("payee;amount\nbo;1,250", 2, "decimal mark"),
        ("payee;amount\nbo;1,5\nbo;2,5\n@;1.5", 4, "decimal mark"),
        ("payee,amount\nbo,1.5\nbo,1.255", 3, "more than the 2 decimals"),
        ("payee,amount\nbo,(5)", 2, "above zero"),
        ("payee,amount\nbo,99999999999999999999", 2, "fit the books"),
        ("payee,amount\nbo,#REF!", 2, "an error"),
        ("payee,amount\nbo,USD 5", 2, "not in KES"),
        ("payee,amount,currency\nbo,5,dollars", 2, "not in KES"),
        ("payee,amount\nbo,5\nTotal,6", 3, "5.00 KES"),
        ("payee,amount\nbo,5\n,5\nbo,1", 3, "payee is missing"),
        ("payee,amount\nbob,5", 2, "closest matches: bo"),
        ("@,5\npayee,amount\nbo,5", 1, "above the headings"),
    ],
)
def test_a_doubtful_row_is_named_with_its_cause(read, text, row, cause):
    problems = read(text)[1]
    assert list(problems) == [row] and cause in problems[row]


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("", "row of headings"),
        ("who,what\nbo,5", "row of headings"),
        ("title\n" * HEAD_ROWS_MAX + "payee,amount\nbo,5", "row of headings"),
        ("payee,amount,net pay\nbo,5,4", "mean the same"),
        ("payee,amount (USD)\nbo,5", "must be in KES"),
        ("payee,Amount USD\nbo,5", "must be in KES"),
        ("payee,amount (thousands)\nbo,5", "must be in KES"),
        ('payee,amount\n"bo,5\nbo,6\n', "quotation mark"),
    ],
)
def test_a_file_that_is_no_list_is_refused_as_a_whole(read, text, cause):
    with pytest.raises(Failure) as refused:
        read(text)
    assert refused.value.label == "list.bad_file" and cause in refused.value.why


def test_a_workbook_has_one_sheet_of_payments_whose_formulas_have_results(read, tmp_path, monkeypatch):
    book, path = Workbook(), tmp_path / "list.xlsx"
    for row in (("Payee", "Amount"), ("bo", 0.1 + 0.2), ("小陈", 7), ("bo", "=B2*2")):
        book.active.append(row)
    book.create_sheet("Notes").append(("Checked by", "Ada"))
    book.save(path)
    lines, problems = read(path)
    assert lines == [(BO, 30), (CY, 700)] and "formula" in problems[4]
    book.copy_worksheet(book.active)
    book.save(path)
    with pytest.raises(Failure) as refused:
        read(path)
    assert "several sheets" in refused.value.why
    monkeypatch.setattr(list_file, "LIST_BYTES_MAX", path.stat().st_size - 1)
    with pytest.raises(BadInput):
        read(path)


def test_a_payee_can_be_a_member_number_but_not_a_number_of_another_kind(read):
    assert read("Name,Member No.,Amount\nB,2,1\nC,3.0,2") == ([(BO, 100), (CY, 200)], {})
    lines, problems = read("payee,amount\n2,1\n4,1\n0003,1\nM-0003,1")
    assert (lines, list(problems), problems[3]) == ([(BO, 100)], [3, 4, 5], "there is no member 4")
    assert read("account,amount\n2,1")[0] == []


def test_a_last_row_with_the_count_and_the_total_pays_no_member(read):
    lines, problems = read("payee,amount\nbo,1\n3,2\n2,3")
    assert len(lines) == 2 and "count and total" in problems[4]


def test_a_list_that_is_saved_in_another_way_pays_the_same(read, tmp_path):
    text = "Member No,Name,Amount KES\n2,Bo Müller,1250.50\n3,Cy,3000.00\nTotal,,4250.50\n"
    for name, content in list_variants(text).items():
        (tmp_path / "list").write_bytes(content)
        assert read(tmp_path / "list") == ([(BO, 125_050), (CY, 300_000)], {}), name


@pytest.mark.parametrize(
    ("known", "written", "agrees"),
    [
        ("Bo Varesco", "VARESCO, Bo", True),
        ("Bo Kim Müller", "Mr. B. Muller", True),
        ("王小明", "王 小明", True),
        ("Kai Varesco", "Bo Varesco", False),
        ("Kai Varesco", "B. Varesco", False),
        ("Kai Varesco", "Bo", False),
        ("王小明", "王小红", False),
        ("Kai Varesco", "Varesco", None),
        ("Kai Varesco", "K. V.", None),
        ("", "Kai Varesco", None),
    ],
)
def test_a_name_agrees_only_if_it_cannot_be_a_relatives(known, written, agrees):
    assert compare_names(known, written) is agrees
