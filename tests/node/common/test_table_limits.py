"""No table and no archive takes more memory than its limits allow."""

import io
import zipfile

import pytest

from node.client.statements import checks, reading
from node.client.statements.model import Options
from node.common.spreadsheets import archives, sheets, text_files, workbooks
from node.common.spreadsheets.lists import NAME_CHARS_MAX, read_name
from tests.node.client.statements.written import find_problem, read, read_one
from tests.node.common.saved_tables import KINDS, pack, save

TABLE = "Date,Details,Amount\n2046-03-16,Ann,100.00\n2046-03-17,Ann,-5.00\n"
EUR = Options("EUR")


def list_codes(*files):
    return [problem.code for one in reading.read_download(files, EUR) for problem in one.problems]


def change_sheet(old, new):
    with zipfile.ZipFile(io.BytesIO(save(TABLE, "xlsx"))) as book:
        return pack({name: book.read(name).replace(old, new) for name in book.namelist()})


@pytest.mark.parametrize("kind", KINDS)
def test_the_cells_of_all_files_together_are_limited(kind, monkeypatch):
    data = save(TABLE, kind)
    monkeypatch.setattr(sheets, "CELLS_MAX", 18)
    assert list_codes(data, data) == []
    monkeypatch.setattr(sheets, "CELLS_MAX", 17)
    assert list_codes(data, data) == list_codes(pack({"a": data, "b": data})) == ["too_large"]


@pytest.mark.parametrize("kind", ["xlsx", "xls"])
def test_a_text_that_a_workbook_stores_once_counts_wherever_it_is_used(kind, monkeypatch):
    monkeypatch.setattr(sheets, "CHARACTERS_MAX", len("DateDetailsAmountAnnAnn"))
    assert list_codes(save(TABLE, kind)) == []
    assert list_codes(save(TABLE.replace("Details", "Details."), kind)) == ["too_large"]


@pytest.mark.parametrize(("module", "limit", "count"), [(sheets, "CELLS_MAX", 9), (workbooks, "ROWS_MAX", 3)])
def test_a_workbook_with_too_many_cells_or_rows_is_refused_before_parsing(monkeypatch, module, limit, count):
    data = change_sheet(b"</sheetData>", b'<row><c s="0"/></row></sheetData>')
    monkeypatch.setattr(workbooks, "_CHUNK_BYTES", 3)  # No tag is read in one piece.
    monkeypatch.setattr(module, limit, count)
    assert list_codes(data) == []
    monkeypatch.setattr(module, limit, count - 1)
    monkeypatch.setattr(workbooks, "_Cells", None)
    assert list_codes(data) == ["too_large"]


def test_texts_tags_and_nesting_in_a_sheet_are_limited():
    def nest(depth):
        return change_sheet(b"</worksheet>", b"<a>" * depth + b"</a>" * depth + b"</worksheet>")

    assert list_codes(nest(workbooks.DEPTH_MAX - 1)) == [] and list_codes(nest(workbooks.DEPTH_MAX)) == [
        "damaged"
    ]
    for form in (b"<a>%s</a></worksheet>", b'<a b="%s"/></worksheet>'):
        assert (
            list_codes(change_sheet(b"</worksheet>", form % (b"x" * (workbooks.TOKEN_BYTES_MAX // 3)))) == []
        )
        long = form % (b"x" * 2 * workbooks.TOKEN_BYTES_MAX)
        assert list_codes(change_sheet(b"</worksheet>", long)) == ["damaged"]


def test_the_separators_of_a_row_are_limited_over_all_its_lines(monkeypatch):
    monkeypatch.setattr(text_files, "SEPARATORS_MAX", 4)
    assert list_codes(f'{TABLE}Note,,"a\nb",,\n'.encode()) == []
    assert list_codes(f'{TABLE}Note,,"a\nb",,,\n'.encode()) == ["too_large"]


def test_the_bytes_of_a_download_count_as_they_are_unpacked(monkeypatch):
    data = TABLE.encode()
    monkeypatch.setattr(reading, "DOWNLOAD_BYTES_MAX", 3 * len(data))
    assert list_codes(data, pack({"a": data, "b": data})) == []
    assert list_codes(data, data, data + b"\n") == ["too_large"]
    monkeypatch.undo()
    large = pack({"a": data, "b": bytes(reading.DOWNLOAD_BYTES_MAX - len(data) + 1)})
    monkeypatch.setattr(zipfile.ZipFile, "open", None)
    assert "unpacks to more than 64,000,000 bytes" in find_problem(large)


def test_an_archive_that_understates_its_size_gives_no_more():
    lying = bytearray(pack({"a": TABLE * 1_000}))
    at = lying.index(b"PK\x01\x02") + 24
    lying[at : at + 4] = len(TABLE).to_bytes(4, "little")
    assert "is damaged" in find_problem(bytes(lying))


def test_the_files_and_the_entries_of_an_archive_are_limited(monkeypatch):
    two, three = (pack(dict.fromkeys(names, TABLE)) for names in ("ab", "abc"))
    with monkeypatch.context() as patch:
        patch.setattr(archives, "ARCHIVE_FILES_MAX", 2)
        assert len(read(two).statements) == 2 and list_codes(three) == ["too_large"]
    monkeypatch.setattr(checks, "ENTRIES_MAX", 4)
    assert read(two).statements == (read_one(TABLE),) * 2 and list_codes(three) == ["too_large"]


def test_of_a_long_name_the_beginning_counts():
    assert read_name(["x" * (NAME_CHARS_MAX + 1)], [0]) == "x" * NAME_CHARS_MAX
