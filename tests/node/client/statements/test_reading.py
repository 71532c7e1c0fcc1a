"""What holds for every format: the samples, recognition by content, damage at any byte, and the limits."""

import gzip
from decimal import Decimal

import pytest

from node.client.statements import camt, checks, reading
from node.client.statements.model import format_decimal, minor_units
from node.client.statements.references import find_references
from node.common.spreadsheets import headings
from tests.node.client.statements import written
from tests.node.client.statements.samples import SAMPLES
from tests.node.client.statements.written import WRITERS, find_problem, list_entries, read, read_one

EXPECTED = {
    "bank-month/march-01-15.xml": "camt.053 EUR 20000.00 2592.00 0.00 22592.00 7",
    "bank-month/march-10-31.sta": "mt940 EUR 22417.00 743.21 1052.40 22107.81 12",
    "payroll/bank-03-30.csv": "table KES 500000.00 15000.00 0.00 515000.00 1",
    "payroll/bank-04-12.csv": "table KES 500000.00 23200.00 0.00 523200.00 2",
    "mobile-money-day/statement.csv": "mpesa KES 50000.00 86740.00 109520.00 27220.00 11",
    "invented/wechat-merchant.csv": "wechat CNY 0.00 700.00 700.00 0.00 5",
    "invented/alipay-merchant.csv": "alipay CNY 88.20 1300.00 1.14 1387.06 3",
    "invented/table-rural-bank.xlsx": "table CNY 86000.00 5391.37 20000.00 71391.37 3",
}


@pytest.mark.parametrize("name", EXPECTED)
def test_a_sample_gives_the_figures_that_it_was_written_from(name):
    found = read((SAMPLES / name).read_bytes(), currency=EXPECTED[name].split()[1]).to_json()
    (one,) = found["statements"]
    figures = [one[key] for key in ("currency", "opening", "credits", "debits", "closing")]
    assert " ".join([found["format"], *figures, str(len(one["entries"]))]) == EXPECTED[name]
    assert (found["problems"], one["balanced"]) == ([], True)


@pytest.mark.parametrize("kind", WRITERS)
def test_every_format_gives_the_same_entries(kind):
    statement = read_one(WRITERS[kind](7))
    expected = [(day, amount, (written.REFERENCE,)) for _, day, amount, _ in written.make_movements(7)]
    assert [(entry.day, entry.amount, entry.references) for entry in statement.entries] == expected
    assert statement.closing == written.compute_closing(7)


@pytest.mark.parametrize("kind", ["camt.053", "mt940", "ofx", "csv", "mpesa"])
@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
def test_a_file_saved_on_windows_reads_the_same(kind, encoding):
    text = WRITERS[kind](3).decode().replace("Member", "Müller").replace("MEMBER", "Müller")
    assert read_one(text.replace("\n", "\r\n").encode(encoding)) == read_one(text)


@pytest.mark.parametrize("kind", ["camt.053", "mt940", "csv", "mpesa"])
def test_a_changed_byte_never_changes_an_amount_between_two_balances_silently(kind):
    data = WRITERS[kind](3)
    middle = read_one(data).entries[1].amount  # The others can pass for a different opening balance.
    for at in range(len(data)):
        found = read(data[:at] + b'7x,"\n'[at % 5 :][:1] + data[at + 1 :])
        if not found.problems:
            amounts = [entry.amount for one in found.statements for entry in one.entries]
            pending = sum(one.skipped for one in found.statements)  # the last row, if it has lost its balance
            assert len(amounts) + pending == 3 and middle in amounts, data[max(at - 30, 0) : at + 1]


@pytest.mark.parametrize("kind", ["camt.053", "mt940", "ofx"])
def test_a_file_cut_at_any_byte_has_a_problem_or_all_its_entries(kind):
    data = WRITERS[kind](2)
    whole = read_one(data).entries
    for size in range(len(data)):
        found = read(data[:size])
        assert found.problems or found.statements[0].entries == whole, data[:size]


@pytest.mark.parametrize(
    ("content", "problem"),
    [
        (b"", "format: : This file is not a statement."),
        (
            b"%PDF-1.7\n\xe2\xe3",
            "format: : A PDF file cannot be read. Download the statement as camt.053, MT940",
        ),
        (b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR" + bytes(range(256)), "format: : This file is not a statement."),
        (gzip.compress(b"Date,Amount"), "format: : This is an archive."),
        (b"<html><table><tr><td>Date", "format: : This is a web page"),
        (b"<Document><CstmrCdtTrfInitn/></Document>", "format: : This file is not a statement."),
        (b"Dear treasurer\nplease find it attached\n", "format: : The file holds no statement"),
        (written.write_xlsx(3)[:-30], "damaged: : The file cannot be read"),
    ],
    ids=range(8),
)
def test_a_file_that_is_no_statement_is_named(content, problem):
    assert find_problem(content).startswith(problem)


def test_references_are_found_however_they_are_typed_and_broken():
    assert find_references("loan rf72 m000", None, "-0014, again RF72M0000014") == ("RF72M0000014",)
    assert find_references("RF42S00?2100001", "ＲＦ２８Ｌ００００００９") == ("RF42S0000001", "RF28L0000009")
    assert find_references("RF72M0000041", "RF18 5390 0754 7034") == ()


def test_amounts_are_never_rounded():
    assert [minor_units(Decimal(text), 2) for text in ("-12.5", "12.500", "12.505")] == [-1250, 1250, None]
    assert [format_decimal(Decimal(text)) for text in ("-0.0", "3", "1.2340")] == ["0.00", "3.00", "1.234"]
    longest = f"{'9' * checks.DIGITS_MAX}.{'9' * checks.DECIMALS_MAX}"
    rows = "Date,Amount\n2027-03-01,{0}\n2027-03-01,{0}\n"
    assert read_one(rows.format(longest)).credits == Decimal(f"1{longest[:-1]}8")
    for text in (f"9{longest}", f"{longest}9"):
        assert "amounts are never rounded" in find_problem(rows.format(text))


def test_a_file_above_the_size_limit_is_refused_without_being_read(tmp_path, monkeypatch):
    data, path = written.write_csv(3), tmp_path / "large.csv"
    with path.open("wb") as file:
        file.truncate(reading.FILE_BYTES_MAX + 1)
    monkeypatch.setattr(type(path), "open", None)
    assert [problem.code for problem in reading.read_statement_file(path).problems] == ["too_large"]
    monkeypatch.setattr(reading, "FILE_BYTES_MAX", len(data))
    assert len(list_entries(data)) == 3
    assert find_problem(data + b"\n").startswith("too_large")


@pytest.mark.parametrize("kind", WRITERS)
def test_too_many_entries_are_refused(kind, monkeypatch):
    monkeypatch.setattr(checks, "ENTRIES_MAX", 4)
    most = 3 if kind in ("csv", "xlsx", "mpesa") else 4  # The headings of a table are a row too.
    assert len(list_entries(WRITERS[kind](most))) == most
    assert find_problem(WRITERS[kind](most + 1)).startswith("too_large")


def test_problems_of_one_code_are_limited():
    unbalanced = ":20:1\n:25:1\n:60F:C270301EUR1,\n:62F:C270301EUR2,\n"
    for count in (checks.PROBLEMS_MAX, checks.PROBLEMS_MAX + 1):
        found = read(unbalanced * count)
        assert (len(found.problems), len(found.statements)) == (checks.PROBLEMS_MAX, count)


def test_the_depth_of_xml_is_limited():
    def nest(depth):
        return written.camt_document("<a>" * depth + "</a>" * depth)

    assert list_entries(nest(camt.PATH_CHARACTERS_MAX // 2)) == []
    assert find_problem(nest(camt.PATH_CHARACTERS_MAX // 2 + 1)).startswith("damaged")


def test_the_headings_must_be_near_the_top():
    table = written.write_csv(1)
    assert list_entries(b"A title\n" * (headings.HEAD_ROWS_MAX - 1) + table) == ["2027-03-13 10.01"]
    assert find_problem(b"A title\n" * headings.HEAD_ROWS_MAX + table).startswith("columns")
