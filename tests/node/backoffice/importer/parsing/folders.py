"""Folders of old books for tests: the samples, and files written from text."""

import csv
import io
import json
import shutil
import zipfile
from dataclasses import replace
from datetime import date
from pathlib import Path

import openpyxl

from node.backoffice.importer.parsing.answers_file import read_answer, save_answers
from node.backoffice.importer.parsing.context import load_known
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.source_data import ImportOptions
from node.backoffice.terms.toml_writer import format_value

SAMPLES = Path(__file__).parent.parent / "samples"
CASES = sorted(path.name for path in SAMPLES.iterdir() if path.is_dir() and path.name[0].isdigit())
GIVEN = ImportOptions(date(2026, 11, 30), "KES", 2, 10_000, ("Savings",), ("Normal Loan",))
MEMBERS = """
Member No,Name,Joined,Shares,Savings
M1,Ada Karimbu,2019-03-14,10,5000.00
M2,Bo Talusi,2020-06-19,5,2000.00
M3,Cy Oduvari,2021-01-25,1,300.50
"""


class Sample:
    """A copy of a sample, with its expected result."""

    def __init__(self, case, scratch):
        file = next(SAMPLES.glob(f"{case}*.expected.json"))
        self.expected, known = json.loads(file.read_text(encoding="utf-8")), load_known(file)
        products = known.savings_products, known.loan_products, known.funds
        self.given = ImportOptions(known.cut_over, known.asset, known.decimals, known.share_par, *products)
        self.only, self.file = known.only, file
        self.folder = shutil.copytree(SAMPLES / self.expected["case"], scratch / self.expected["case"])

    def read(self):
        return read_books(self.folder, self.given, only=self.only)

    def write_answers(self):
        """Write the sample's answers as a person would."""
        lines = [
            f"{format_value(key)} = {format_value(one)}\n" for key, one in self.expected["answers"].items()
        ]
        (self.folder / "answers.toml").write_text("".join(lines), encoding="utf-8")

    def read_answered(self):
        """Give each question the sample's answer of that code, wherever its cells are now."""
        answers = [(key.split()[0], one) for key, one in self.expected.get("answers", {}).items()]
        for question in self.read().questions:
            if found := next((one for one in answers if one[0] == question.code), None):
                answers.remove(found)
                save_answer(self.folder, question, found[1])
        return self.read()

    def take_tables(self):
        """Remove the files, and return the rows of all their sheets by name."""
        tables = {}
        for path in sorted(self.folder.iterdir()):
            if path.suffix == ".xlsx":
                for sheet in openpyxl.load_workbook(path, data_only=True):
                    tables[sheet.title] = [list(row) for row in sheet.iter_rows(values_only=True)]
            else:
                text = path.read_bytes().decode(self.expected.get("encoding", "utf-8-sig"))
                tables[path.stem] = list(
                    csv.reader(io.StringIO(text), delimiter=self.expected.get("separator", ","))
                )
            path.unlink()
        return tables


def write_csv(path, rows, encoding="utf-8", **dialect):
    with path.open("w", encoding=encoding, newline="") as file:
        csv.writer(file, **dialect).writerows(rows)


def write_xlsx(path, tables, change=None):
    book = openpyxl.Workbook()
    book.remove(book.active)
    for name, rows in tables.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append([None if cell == "" else cell for cell in row])
    if change:
        change(book)
    book.save(path)


def rewrite(path, change, rename=str):
    """Change the parts of a workbook, and their names."""
    with zipfile.ZipFile(path) as archive:
        parts = {name: archive.read(name) for name in archive.namelist()}
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, data in parts.items():
            archive.writestr(rename(name), change(name, data))


class Folder:
    """A folder that a test fills with text files, by their names without `.csv`."""

    def __init__(self, path):
        self.path, self.given, self.only = path, GIVEN, None

    def read(self, only=None, **files):
        for name, text in files.items():
            (self.path / f"{name}.csv").write_text(text.lstrip("\n"), encoding="utf-8")
        self.only = only or self.only
        return read_books(self.path, self.given, only=self.only)

    def give(self, **changes):
        self.given = replace(self.given, **changes)
        return self

    def answer(self, *answers):
        """Answer the open questions in their order, and read again."""
        for question, answer in zip(self.read().questions, answers, strict=True):
            save_answer(self.path, question, answer)
        return self.read()


def found(findings):
    """Return findings as their code with their cells or rows, such as `cell.date D5`."""
    return [f"{one.code} {','.join(map(str, one.place.cells or one.place.rows))}".strip() for one in findings]


def is_open(reading):
    """Return all that keeps a reading from being ready."""
    return found(reading.problems + reading.questions)


def save_answer(folder, question, answer):
    """Check one answer and put it into answers.toml."""
    save_answers(folder, [(question, read_answer(question, answer))], None)
