"""The nine samples give their expected results, also saved again as people do; no changed unit slips by."""

import csv
import re
from datetime import datetime
from decimal import Decimal

import pytest

from node.backoffice.importer.parsing.json_form import to_json
from node.backoffice.importer.parsing.result import Outcome
from node.backoffice.importer.parsing.result_summary import describe_reading
from node.common.spreadsheets.sheets import name_cell
from tests.node.backoffice.importer.parsing.folders import CASES, Sample, write_csv, write_xlsx

PLACES = ("code", "why", "file", "sheet", "sheets", "cell", "cells", "row", "rows", "loan", "of", "id")
NOT_COMPARED = ("case", "given", "answers", "after", "rows_good")
AMOUNT = re.compile(r"[¥$(]?\d[\d,\xa0]*\.\d\d\)?")


def cut_to(expected, found):
    """Return of what was found only what the expected result names."""
    if isinstance(expected, dict) and isinstance(found, dict):
        return {key: cut_to(value, found.get(key)) for key, value in expected.items()}
    return found


def check_result(expected, found):
    for key, value in expected.items():
        if key in ("questions", "problems"):
            places = [
                [{name: one[name] for name in PLACES if name in one} for one in side]
                for side in (value, found[key])
            ]
            assert sorted(places[1], key=str) == sorted(places[0], key=str)
        if key in ("questions", "problems", "notes", "skipped", "tables"):
            for one in value:
                assert one in [cut_to(one, other) for other in found[key]]
        elif key not in NOT_COMPARED:
            assert cut_to(value, found[key]) == value


@pytest.mark.parametrize("case", CASES)
def test_a_sample_gives_its_expected_result_before_and_after_the_answers(case, tmp_path):
    sample = Sample(case, tmp_path)
    reading = sample.read()
    check_result(sample.expected, to_json(reading))
    assert (reading.books is not None) == (sample.expected["outcome"] == "ready")
    if "answers" in sample.expected:
        sample.write_answers()
        assert not sample.read().questions
        check_result(sample.expected.get("after", {}), to_json(sample.read()))


@pytest.mark.parametrize("case", CASES)
def test_private_output_has_no_name(case, tmp_path):
    reading = Sample(case, tmp_path).read()
    words = {word for member in reading.members for word in member.name.split() if len(word) > 2}
    assert words & set(re.findall(r"\w+", str(to_json(reading))))
    private = str(to_json(reading, private=True)) + describe_reading(reading, private=True)
    assert not words & set(re.findall(r"\w+", private))


@pytest.mark.parametrize("case", CASES)
def test_the_chinese_summary_has_no_english_sentence(case, tmp_path):
    text = describe_reading(Sample(case, tmp_path).read(), "zh", private=True)
    assert not re.findall(r"[a-z]+ [a-z]+ [a-z]+", re.sub(r"coopd import \w+|members old laptop", "", text))


# --- saved again


def convert(tables, *, day="%Y-%m-%d", number=lambda text: text):
    def write(cell):
        if isinstance(cell, datetime):
            return cell.strftime(day)
        text = "" if cell is None else f"{cell:.15g}" if isinstance(cell, float) else str(cell)
        return number(text) if isinstance(cell, float) or AMOUNT.fullmatch(text) else text

    return {name: [[write(cell) for cell in row] for row in rows] for name, rows in tables.items()}


def save_as_text(suffix="csv", encoding="utf-8", change=convert, **dialect):
    def save(folder, tables):
        for name, rows in change(tables).items():
            write_csv(folder / f"{name}.{suffix}", rows, encoding, **dialect)

    return save


def change_rows(change):
    return lambda tables: {name: change(rows) for name, rows in convert(tables).items()}


def widen(text):
    return text.translate({code: code + 0xFEE0 for code in range(0x21, 0x7F)})


SAVED_AGAIN = {
    "utf-8 with a mark": save_as_text(encoding="utf-8-sig", quoting=csv.QUOTE_ALL),
    "unicode text of Excel": save_as_text("txt", "utf-16", delimiter="\t"),
    "utf-16 without a mark": save_as_text("tsv", "utf-16-le", delimiter="\t", lineterminator="\r"),
    "bars": save_as_text("txt", delimiter="|", lineterminator="\n"),
    "german Excel": save_as_text(
        delimiter=";",
        change=lambda tables: convert(
            tables, day="%d.%m.%Y", number=lambda text: text.translate(str.maketrans(".,", ",."))
        ),
    ),
    "us dates": save_as_text(change=lambda tables: convert(tables, day="%m/%d/%y")),
    "names of months": save_as_text(change=lambda tables: convert(tables, day="%d-%b-%Y 00:00")),
    "chinese keyboard": save_as_text(change=lambda tables: convert(tables, day="%Y年%m月%d日", number=widen)),
    "title rows": save_as_text(
        change=change_rows(lambda rows: [["Our co-op"], ["Printed 02/12/2026", "", "Page 1"], [], *rows])
    ),
    "empty rows and a footer": save_as_text(
        change=change_rows(
            lambda rows: [*(one for row in rows for one in (row, ["", ""])), ["End of report"]]
        )
    ),
    "an empty first column": save_as_text(change=change_rows(lambda rows: [["", *row] for row in rows])),
    "one workbook": lambda folder, tables: write_xlsx(folder / "all.xlsx", tables),
}


def describe(reading):
    codes = sorted(one.code for one in reading.problems + reading.questions)
    return codes, reading.members, reading.loans, reading.accounts, reading.totals


@pytest.mark.parametrize("case", CASES)
def test_a_sample_saved_again_gives_the_same_books(case, tmp_path):
    expected = describe(Sample(case, tmp_path / "as it is").read_answered())
    tables = Sample(case, tmp_path / "source").take_tables()
    for way, save in SAVED_AGAIN.items():
        sample = Sample(case, tmp_path / way)
        for path in list(sample.folder.iterdir()):
            path.unlink()
        save(sample.folder, tables)
        assert describe(sample.read_answered()) == expected, way


# --- one unit


BALANCES = {
    "01": {"Cycle 4": "CDGI"},
    "02": {"Members": "DE", "Deposits": "CD", "Loan book": "IJ", "Instalments": "C", "TB": "CD"},
    "03": {"SavingsTransactions": "G", "SharedAccounts": "G", "Loans": ["AD"], "TrialBalance": "DE"},
    "04": {"社员台账": "FG", "借款台账": "IJ", "科目余额表": "GH"},
    "08": {"Trial Balance": "BC", "member balances": "DE"},
}
COUNTS = {("Cycle 4", "C"), ("Members", "D"), ("SharedAccounts", "G"), ("member balances", "D")}


def list_balances(case, tables):
    for name, letters in BALANCES[case].items():
        for at, row in enumerate(tables[name]):
            for index, cell in enumerate(row):
                if name_cell(index) in list(letters) and re.fullmatch(r"[¥$]?\d[\d,.]*", cell):
                    yield name, at, index


def check_changed_units(case, tmp_path, step):
    sample = Sample(case, tmp_path)
    tables = convert(sample.take_tables())
    save_as_text()(sample.folder, tables)
    assert sample.read_answered().outcome is Outcome.READY
    places = list(list_balances(case, tables))
    assert len(places) > 30
    for count, (name, at, index) in enumerate(places[::step]):
        rows = [list(row) for row in tables[name]]
        value = Decimal(re.sub("[¥$,]", "", rows[at][index]))
        unit = 1 if (name, name_cell(index)) in COUNTS else Decimal("0.01")
        rows[at][index] = str(value - unit if count % 2 and value else value + unit)
        if name == "Loans" and at == 4:
            rows[at][index] = str(value - unit)  # Too much paid on a loan that is over is no balance.
        write_csv(sample.folder / f"{name}.csv", rows)
        reading = sample.read()
        named = [
            one
            for one in reading.problems + reading.questions
            if one.place.file == f"{name}.csv" or "of" in one.facts or "loan" in one.facts
        ]
        assert reading.books is None and named, (name, name_cell(index, at + 1))
        write_csv(sample.folder / f"{name}.csv", tables[name])


@pytest.mark.parametrize("case", BALANCES)
def test_some_balances_changed_by_one_unit_are_found_and_named(case, tmp_path):
    check_changed_units(case, tmp_path, 11)


@pytest.mark.slow
@pytest.mark.parametrize("case", BALANCES)
def test_every_balance_changed_by_one_unit_is_found_and_named(case, tmp_path):
    check_changed_units(case, tmp_path, 1)
