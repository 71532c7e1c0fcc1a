"""Workbooks as other programs write them: formulas, formats, odd parts, templates, and the old xls format."""

import re
import zipfile
from datetime import date

import pytest
import xlwt

from node.backoffice.importer.parsing.workbook_checks import BLANK_FORMULAS_MIN
from node.common.spreadsheets import workbooks
from node.common.spreadsheets.cell_formats import (
    _INDENT_MAX,
    convert_number,
    convert_text,
    read_style,
)
from node.common.spreadsheets.workbook_files import open_workbook
from tests.bench.old_books_folder import write_workbook
from tests.node.backoffice.importer.parsing.folders import (
    MEMBERS,
    Sample,
    found,
    is_open,
    rewrite,
    write_xlsx,
)

ROWS = [line.split(",") for line in MEMBERS.split("\n") if line]


def write_xls(path, tables):
    """Write sheets of cells; a cell can be a pair of its value and its number format."""
    book = xlwt.Workbook()
    for name, rows in tables.items():
        sheet = book.add_sheet(name)
        for number, row in enumerate(rows):
            for column, cell in enumerate(row):
                plain = "yyyy-mm-dd" if isinstance(cell, date) else "General"
                value, code = cell if isinstance(cell, tuple) else (cell, plain)
                sheet.write(number, column, value, xlwt.easyxf(num_format_str=code))
    book.save(path)


def write_formulas(path, calculation, results, heading="Savings"):
    """Write two members whose savings are formulas with stored results."""
    write_xlsx(path, {"M": [["No", "Name", heading], ["M1", "Ada", "=5*1"], ["M2", "Bo", "=7*1"]]})
    values = iter(results)

    def change(name, data):
        data = re.sub(rb"<calcPr[^>]*>", f"<calcPr {calculation}/>".encode(), data)
        return re.sub(rb"<v ?/>|<v></v>", lambda _: b"<v>%d</v>" % next(values), data)

    rewrite(path, change)


@pytest.mark.parametrize(
    ("calculation", "cells"), [('fullCalcOnLoad="1"', ["C2"]), ('calcMode="manual"', ["C2", "C3"])]
)
def test_results_are_not_trusted_where_the_workbook_asks_for_a_recalculation(folder, calculation, cells):
    write_formulas(folder.path / "m.xlsx", calculation, (0, 7))
    reading = folder.read("members")
    assert is_open(reading) == [f"cell.damaged {cell}" for cell in cells]
    assert "recalculate" in next(one.text for one in reading.notes if one.code == "formula.uncalculated")


def test_an_unknown_column_of_uncalculated_formulas_is_asked_about(folder):
    write_formulas(folder.path / "m.xlsx", 'fullCalcOnLoad="1"', (0, 0), "Akiba")
    assert is_open(folder.read("members")) == ["column.meaning C1"]


def test_calculated_formulas_are_read(folder):
    write_formulas(folder.path / "m.xlsx", 'calcId="1"', (0, 7))
    reading = folder.read("members")
    assert (is_open(reading), reading.totals["savings"]) == ([], 700)


@pytest.mark.parametrize(("answer", "left"), [("right", []), ("wrong", ["formula.results"])])
def test_formulas_that_are_all_zero_are_asked_about(folder, answer, left):
    write_formulas(folder.path / "m.xlsx", 'calcId="1"', (0, 0))
    assert is_open(folder.read("members")) == ["formula.results"]
    assert is_open(folder.answer(answer)) == left


@pytest.mark.parametrize(
    ("count", "left"), [(BLANK_FORMULAS_MIN - 1, []), (BLANK_FORMULAS_MIN, ["formula.results"])]
)
def test_uncalculated_formulas_of_an_xls_workbook_are_asked_about(folder, count, left):
    rows = [[f"M{at}", "Ada", xlwt.Formula("5*1")] for at in range(count)]
    write_xls(folder.path / "m.xls", {"M": [["No", "Name", "Savings"], *rows]})
    assert is_open(folder.read("members")) == left


@pytest.mark.parametrize(
    ("code", "number", "shown"),
    [
        ('""0.00" Dr"', 5.0, "5.00 Dr"),
        ('""0.00" Cr"', 1.125, "1.1250 Cr"),
        ('""0.00" Cr"', -5.0, "5.00 Dr"),
        ('""0.00" Cr"', 0.0, 0),
        (r"#,##0.00\ \D\r;#,##0.00\ \C\r", -5.5, "5.50 Cr"),
        ('0.00 "CR";[Red]0.00 "DR";-', -5.0, "5.00 Dr"),
        ('[<0]0.00" Cr";0.00" Dr"', 5.0, "5.00 Dr"),
        ('0.00;0.00"贷"', -5.0, "5.00 Cr"),
        ('0.00;0.00" Cr"', 5.0, 5),
        ('0.00" Crowns"', 5.0, 5),
        ("[$CRC] 0.00", 5.0, 5),
    ],
)
def test_the_side_is_read_from_the_number_format(code, number, shown):
    assert convert_number(number, read_style(code), False) == shown


@pytest.mark.parametrize(
    "rows",
    [
        [["Account", "Balance"], ["Cash", 8900.5], ["Shares", 1600], ["Savings", 7300.5]],
        [["Account", "Debit", "Credit"], ["Cash", 8900.5], ["Shares", "", 1600], ["Savings", "", 7300.5]],
        [
            ["Account", "Dr/Cr", "Balance"],
            ["Cash", "D", 8900.5],
            ["Shares", "C", 1600],
            ["Savings", "C", 7300.5],
        ],
    ],
)
def test_a_trial_balance_whose_sides_are_number_formats(folder, rows):
    def mark(book):
        for number, side in enumerate(("Dr", "Cr", "Cr"), 2):
            for cell in book["T"][number][1:]:
                cell.number_format = f'""0.00" {side}"'

    write_xlsx(folder.path / "t.xlsx", {"T": rows}, mark)
    reading = folder.read(members=MEMBERS)
    assert (is_open(reading), [one.balance for one in reading.accounts]) == ([], [890050, -160000, -730050])


@pytest.mark.parametrize("more", [0, 1])
def test_an_indent_at_its_limit_and_one_above(more):
    style = read_style("General").indented(_INDENT_MAX + more)
    assert convert_text("Cash", style) == " " * _INDENT_MAX + "Cash"


def test_the_case_of_a_parts_name_does_not_count(folder):
    write_workbook(folder.path / "m.xlsx", {"M": ROWS})
    rewrite(folder.path / "m.xlsx", lambda name, data: data, str.upper)
    assert folder.read("members").totals["savings"] == 730050


def test_shared_strings_that_are_absent_are_empty(folder):
    def inline(name, data):
        return re.sub(rb'<c ([^>]*)t="s"([^>]*)><v>(\d+)</v>', replace, data)

    def replace(cell):
        return b'<c %st="inlineStr"%s><is><t>%s</t></is>' % (cell[1], cell[2], texts[int(cell[3])])

    write_workbook(folder.path / "m.xlsx", {"M": ROWS})
    with zipfile.ZipFile(folder.path / "m.xlsx") as archive:
        texts = re.findall(rb"<t[^>]*>([^<]*)</t>", archive.read("xl/sharedStrings.xml"))
    rewrite(folder.path / "m.xlsx", inline, lambda name: name.replace("sharedStrings", "unused"))
    assert folder.read("members").totals["savings"] == 730050


def test_a_stray_cell_far_to_the_right_is_named(folder):
    write_xlsx(folder.path / "m.xlsx", {"Members": ROWS}, lambda book: book["Members"].cell(3, 16_384, "x"))
    (problem,) = folder.read("members").problems
    assert problem.code == "file.size" and "Members!XFD3" in problem.text


@pytest.mark.parametrize("part", ["xl/workbook.xml", "xl/styles.xml", "_rels/.rels"])
@pytest.mark.parametrize("more", [0, 1])
def test_a_part_without_cells_at_its_limit_and_one_byte_above(folder, part, more):
    write_xlsx(folder.path / "m.xlsx", {"M": ROWS})
    size = workbooks.INDEX_BYTES_MAX + more
    rewrite(folder.path / "m.xlsx", lambda name, data: data.ljust(size) if name == part else data)
    assert is_open(folder.read("members")) == ["file.size"] * more


LOOKUPS = {
    "Groups": [["Office Names", "Group Names", "Group ID"], ["Kazi Hill", "Maize growers", 4]],
    "Staff": [["Office Name", "Staff List", "Staff ID"], ["Kazi Hill", "Wema Simwaro", 2]],
    "Products": [["ID", "Name", "Fund", "Principal", "Min Principal"], [1, "Farm Input Loan", "", 600, 100]],
    "Extras": [["Fund ID", "Name", "Payment Type ID", "Payment Type Name"], [1, "Own", 1, "Cash"]],
}


@pytest.mark.parametrize(("name", "write"), [("all.xlsx", write_xlsx), ("all.xls", write_xls)])
def test_the_lookup_sheets_of_a_template_are_skipped_with_one_note(tmp_path, name, write):
    sample = Sample("03", tmp_path)
    before = sample.read()
    write(sample.folder / name, sample.take_tables() | LOOKUPS)
    reading = sample.read()
    assert (is_open(reading), reading.members, reading.loans) == ([], before.members, before.loans)
    assert [one.facts["sheets"] for one in reading.notes if one.code == "sheet.lookup"] == [list(LOOKUPS)]


def test_a_sheet_with_such_a_name_is_read_in_any_other_workbook(folder):
    write_xlsx(folder.path / "m.xlsx", {"Clients": ROWS})
    assert folder.read("members").totals["savings"] == 730050


def test_a_sample_saved_as_xls_gives_the_same_books(tmp_path):
    sample = Sample("02", tmp_path)
    before = sample.read()
    write_xls(sample.folder / "books.xls", sample.take_tables())
    assert sample.read().books == before.books


def test_the_formats_of_an_xls_workbook_count(tmp_path):
    row = [(7, "0000"), (0.125, "0.0%"), (5, '""0.00" Cr"'), date(2026, 11, 30), True, "田 ", 2.5, ""]
    write_xls(tmp_path / "m.xls", {"M": [[], row]})
    (sheet,) = open_workbook("m.xls", (tmp_path / "m.xls").read_bytes())
    assert sheet.rows == [["0007", "12.5%", "5.00 Cr", date(2026, 11, 30), "TRUE", "田", 2.5]]
    assert sheet.numbers == [2]


def test_an_xls_workbook_that_is_cut_anywhere_gives_no_traceback(folder, capsys):
    write_xls(folder.path / "m.xls", {"M": ROWS})
    data = (folder.path / "m.xls").read_bytes()
    for at in range(0, len(data), 211):
        (folder.path / "m.xls").write_bytes(data[:at])
        reading = folder.read("members")
        assert is_open(reading) == ["file.kind"] or reading.totals["savings"] == 730050
    assert capsys.readouterr() == ("", "")


def test_text_under_the_name_of_an_xls_workbook_is_read_and_a_web_page_is_not(folder):
    (folder.path / "m.xls").write_text(MEMBERS.replace(",", "\t"))
    assert folder.read("members").totals["savings"] == 730050
    (folder.path / "m.xls").write_text("\ufeff<html>\n\t<table></table></html>", encoding="utf-8")
    assert found(folder.read().problems) == ["file.kind"]
