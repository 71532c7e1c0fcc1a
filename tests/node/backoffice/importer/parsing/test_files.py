"""Which files are read, how their text is decoded, and which are refused."""

import os
import zipfile

import pytest

from node.backoffice.importer.parsing import input_files, reader
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.parsing.result_summary import describe_reading
from node.common.errors import OperationError
from node.common.spreadsheets import sheets, workbooks
from tests.bench.old_books_folder import write_workbook
from tests.node.backoffice.importer.parsing.folders import GIVEN, MEMBERS, found, is_open, rewrite, write_xlsx

ROWS = [line.split(",") for line in MEMBERS.split("\n") if line]


@pytest.mark.parametrize(
    ("name", "data", "cause"),
    [
        ("old.xls", b"x", "save it as"),
        ("open.ods", b"PK", "save it as"),
        ("scan.pdf", b"%PDF", "save it as"),
        ("scan.csv", b"%PDF-1.7", "save it as"),
        ("locked.xlsx", b"\xd0\xcf\x11\xe0", "password"),
        ("empty.xlsx", b"", "damaged"),
        ("binary.csv", b"No,Name\n1,Ada\0 and some more text that is long\n", "not a text"),
        ("quote.csv", b'No,Name\n1,"Ada\n2,Bo\n', "row 2 has an unclosed quotation mark"),
        ("fixed.txt", b"1 Ada 10.00\n2 Bo 5.00\n3 Cy 1.00\n4 Di 2.00\n", "no columns"),
    ],
)
def test_a_file_that_cannot_be_read_is_one_problem_with_its_cause(folder, name, data, cause):
    (folder.path / name).write_bytes(data)
    reading = folder.read(members=MEMBERS)
    assert is_open(reading) == ["file.kind"]
    assert reading.problems[0].place.file == name and cause in reading.problems[0].text


def test_our_own_files_and_litter_are_no_input(folder):
    ours = [
        "answers.toml",
        "opening.book",
        "opening.codes",
        "parallel.csv",
        "books.sealed",
        "letters.printed",
    ]
    for name in (*ours, "~$books.xlsx", ".~lock.books.xlsx#", ".DS_Store", "Thumbs.db"):
        (folder.path / name).write_bytes(b"#\x01" if name != "answers.toml" else b"")
    (folder.path / "old").mkdir()
    (folder.path / "readme.txt").write_text("These are our books, as promised.\n")
    reading = folder.read("members", members=MEMBERS)
    assert (is_open(reading), found(reading.skipped)) == ([], ["folder", "no table"])


def test_a_pipe_is_not_waited_for(folder):
    os.mkfifo(folder.path / "pipe.csv")
    assert is_open(folder.read()) == ["file.kind"]


def test_no_folder_and_an_empty_one(folder):
    assert is_open(folder.read()) == ["books.empty"]
    with pytest.raises(OperationError) as refused:
        read_books(folder.path / "missing", GIVEN)
    assert refused.value.slug == "books.folder"


@pytest.mark.parametrize("part", ["workbook.xml", "0.xml", "sharedStrings.xml", "styles.xml"])
def test_xml_with_entities_is_refused(folder, part):
    write_workbook(folder.path / "m.xlsx", {"M": ROWS})
    doctype = b'<!DOCTYPE x [<!ENTITY a "aaaa"><!ENTITY b "&a;&a;">]>'
    rewrite(folder.path / "m.xlsx", lambda name, data: doctype + data if name.endswith(part) else data)
    (problem,) = folder.read().problems
    assert problem.code == "file.kind" and "entities" in problem.text


def test_a_workbook_cut_or_changed_anywhere_gives_no_traceback(folder):
    write_xlsx(folder.path / "m.xlsx", {"M": ROWS})
    data = (folder.path / "m.xlsx").read_bytes()
    for at in range(0, len(data), 97):
        for broken in (data[:at], data[:at] + bytes([data[at] ^ 0x55]) + data[at + 1 :]):
            (folder.path / "m.xlsx").write_bytes(broken)
            reading = folder.read("members")
            assert is_open(reading) in (["file.kind"], ["file.size"]) or reading.totals["savings"] == 730050


def test_the_sizes_are_those_of_the_manual():
    assert (input_files.FILE_BYTES_MAX, workbooks.UNPACKED_BYTES_MAX) == (64_000_000, 400_000_000)
    assert (sheets.ROWS_MAX, reader.MEMBERS_MAX, reader.LOANS_MAX) == (300_000, 100_000, 100_000)


@pytest.mark.parametrize(
    ("module", "limit", "size", "code"),
    [
        (input_files, "FILE_BYTES_MAX", len(MEMBERS) - 1, "file.size"),
        (sheets, "ROWS_MAX", 4, "file.size"),
        (reader, "MEMBERS_MAX", 3, "books.size"),
        (reader, "LOANS_MAX", 1, "books.size"),
    ],
)
def test_each_size_at_its_limit_and_one_above(folder, monkeypatch, module, limit, size, code):
    monkeypatch.setattr(module, limit, size)
    assert is_open(folder.read("loans", members=MEMBERS, loans="Loan No,M/No,Balance\nL1,M1,5\n")) == []
    monkeypatch.setattr(module, limit, size - 1)
    assert is_open(folder.read()) == [code]


def test_an_archive_at_its_limit_and_one_byte_above(folder, monkeypatch):
    write_xlsx(folder.path / "m.xlsx", {"M": ROWS})
    with zipfile.ZipFile(folder.path / "m.xlsx") as archive:
        monkeypatch.setattr(workbooks, "UNPACKED_BYTES_MAX", sum(one.file_size for one in archive.infolist()))
    assert is_open(folder.read("members")) == []
    rewrite(folder.path / "m.xlsx", lambda name, data: data + b" " * name.endswith("app.xml"))
    assert is_open(folder.read()) == ["file.size"]


@pytest.mark.parametrize("more", [0, 1])
def test_columns_at_their_limit_and_one_above(folder, more):
    rows = [[*ROWS[0], *[""] * (sheets.COLUMNS_MAX - 6 + more), "Remarks"], *ROWS[1:]]
    write_xlsx(folder.path / "m.xlsx", {"M": rows})
    assert is_open(folder.read("members")) == ["file.size"] * more
    (folder.path / "m.xlsx").unlink()
    assert is_open(folder.read(m="\n".join(map(",".join, rows)))) == ["file.size"] * more


@pytest.mark.parametrize(
    ("encoding", "name"),
    [
        ("cp1252", "Jörg Müller"),
        ("cp1252", "Émile Lefèvre"),
        ("gb18030", "田禾生"),
        ("utf-32", "Иван Петров"),
    ],
)
def test_an_encoding_is_known_by_its_words(folder, encoding, name):
    (folder.path / "m.csv").write_bytes(f"No,Name,Shares\n1,{name},2\n".encode(encoding))
    assert [one.name for one in folder.read("members").members] == [name]


def test_an_encoding_that_is_not_clear_is_asked_for(folder):
    (folder.path / "m.csv").write_bytes("No,Name,Shares\n1,Иванов Пётр Ильич,2\n".encode("cp1251"))
    (question,) = folder.read("members").questions
    assert question.code == "text.encoding" and ("cp1251", "", "Иванов Пётр Ильич") in question.choices
    assert folder.answer("cp1251").members[0].name == "Иванов Пётр Ильич"


def test_separators_with_rows_that_end_early_and_a_line_for_excel(folder):
    for head in ("", "sep=;\n"):
        reading = folder.read(
            "members", m=f"{head}No;Name;Savings;Remarks;Phone\n1;Ada;1,50\n2;Bo;2,50;x\n3;Cy;3,50;x;1\n"
        )
        assert (is_open(reading), reading.totals["savings"]) == ([], 750)


def test_a_separator_too_many_is_named(folder):
    assert is_open(folder.read("members", m=MEMBERS.replace("2000.00", "2,000.00"))) == ["row.fields 3"]


def test_text_of_a_file_cannot_steer_the_terminal(folder):
    reading = folder.read(
        "members", **{"m\x1b[2J": MEMBERS.replace("300.50", "\x1b[31mred").replace("M2", "M\x1b2")}
    )
    assert "[31mred" in describe_reading(reading) and "\x1b" not in describe_reading(reading)
