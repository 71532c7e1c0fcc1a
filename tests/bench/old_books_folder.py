"""Write the books of an invented SACCO of any size, as its old system would export them.

python -m tests.bench.old_books_folder FOLDER --members 100000 --loans 25000 [--xlsx]
"""

import argparse
import csv
import random
import zipfile
from datetime import date, timedelta
from pathlib import Path
from xml.sax.saxutils import escape

from node.backoffice.importer.source_data import ImportOptions
from node.common.spreadsheets.dates import add_months
from node.common.spreadsheets.sheets import name_cell

SHARE_PRICE = 500
SYLLABLES = ["ba", "ra", "ka", "mi", "lo", "tu", "ne", "zu", "wa", "di", "sho", "ke", "ru", "pe", "ya", "go"]
XML = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"'
LINKS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"


def make_given(cut_over):
    products = {"savings_products": ("Regular Savings", "Holiday Savings"), "loan_products": ("Normal Loan",)}
    return ImportOptions(cut_over, "KES", 2, SHARE_PRICE * 100, **products)


def make_tables(members, loans, cut_over):
    """Return the rows of each table by its name; every second loan has a schedule, the others their terms."""
    draw = random.Random(members)

    def name():
        return " ".join("".join(draw.choices(SYLLABLES, k=count)).title() for count in (3, 4))

    register, deposits = [], []
    for n in range(1, members + 1):
        number, who, shares = f"M-{n:06}", name(), draw.randint(5, 60)
        joined = cut_over - timedelta(draw.randint(800, 5_000))
        register.append([number, who, joined, shares, shares * SHARE_PRICE, "Active"])
        holiday = draw.randint(1, 9_000) if n % 4 == 0 else "-"
        deposits.append([number, who, draw.randint(500_000, 9_000_000) / 100, holiday])
    book, schedule = [], []
    for n in range(loans):
        at, rows, part = n * members // loans, draw.choice((12, 24, 36)), draw.randint(5, 100) * 100
        age, start = draw.randint(2, rows - 1), cut_over.replace(day=1) - timedelta(draw.randint(3, 15))
        start, paid = add_months(start, 1 - age), age - (3 if n % 10 == 0 and age > 3 else 1)
        left = [(add_months(start, k + 1), part, part * (rows - k) // 100) for k in range(paid, rows)]
        due = sum(interest for day, _, interest in left if day <= cut_over)
        terms = [rows * part, start, rows, 12, "Equal principal", len(left) * part, due]
        book.append([f"LN{n + 1:06}", *register[at][:2], "Normal Loan", *terms, register[at - 1][0], 1_000])
        schedule += [[book[-1][0], *row] for row in left] if n % 2 else []
    headings = ["Member No.", "Full name", "Date joined", "No. of shares", "Share capital", "Status"]
    return {
        "Members": [headings, *register],
        "Deposits": [["M/No", "Name", "Regular Savings", "Holiday Savings"], *deposits],
        "Loan book": [
            ["Loan No", "M/No", "Borrower", "Loan type", "Amount granted", "Date granted", "Period (months)",
             "Interest % p.a.", "Interest method", "Principal balance", "Interest due", "Guarantor",
             "Amount guaranteed"],
            *book,
        ],
        "Instalments": [["Loan No", "Due date", "Principal", "Interest"], *schedule],
        "Trial balance": make_trial_balance(register, deposits, book, cut_over),
    }  # fmt: skip


def make_trial_balance(register, deposits, book, cut_over):
    def add(rows, at):
        return sum(round(row[at] * 100) for row in rows if row[at] != "-")

    balances = {
        "Loans to members": add(book, 9),
        "Interest receivable": add(book, 10),
        "Members deposits": -add(deposits, 2) - add(deposits, 3),
        "Share capital": -add(register, 4),
        "Retained earnings": -add(book, 9),
    }
    balances["Cash at bank"] = -sum(balances.values())
    rows = [
        [1000 + at, name, *(f"{cents // 100}.{cents % 100:02}" if cents > 0 else "" for cents in (one, -one))]
        for at, (name, one) in enumerate(balances.items(), 1)
    ]
    return [[f"Trial balance as at {cut_over}"], ["A/c", "Account name", "Dr", "Cr"], *rows]


def write_folder(folder, members, loans, cut_over, *, xlsx=False):
    """Write the books into a folder; return what is given for them."""
    folder.mkdir(parents=True, exist_ok=True)
    tables = make_tables(members, loans, cut_over)
    if xlsx:
        write_workbook(folder / "books.xlsx", tables)
    for name, rows in () if xlsx else tables.items():
        with (folder / f"{name}.csv").open("w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows(rows)
    return make_given(cut_over)


def write_workbook(path, tables):
    """Write the parts that hold values, with shared strings as Excel does; openpyxl would take minutes."""
    strings = {}

    def write_cell(place, value):
        if isinstance(value, str):
            return f'<c r="{place}" t="s"><v>{strings.setdefault(value, len(strings))}</v></c>'
        if isinstance(value, date):
            return f'<c r="{place}" s="1"><v>{(value - date(1899, 12, 30)).days}</v></c>'
        return f'<c r="{place}"><v>{value}</v></c>'

    def write_links(*parts):
        links = (
            f'<Relationship Id="r{n}" Type="{LINKS}/{kind}" Target="{to}"/>'
            for n, (kind, to) in enumerate(parts)
        )
        return f'<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">{"".join(links)}</Relationships>'

    letters = [name_cell(column) for column in range(13)]
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for at, rows in enumerate(tables.values()):
            lines = (
                f'<row r="{n}">{"".join(map(write_cell, [f"{one}{n}" for one in letters], row))}</row>'
                for n, row in enumerate(rows, 1)
            )
            archive.writestr(
                f"xl/{at}.xml", f"<worksheet {XML}><sheetData>{''.join(lines)}</sheetData></worksheet>"
            )
        sheets = "".join(
            f'<sheet name="{name}" sheetId="{n + 1}" r:id="r{n}"/>' for n, name in enumerate(tables)
        )
        shared = "".join(f"<si><t>{escape(text)}</t></si>" for text in strings)
        parts = [("worksheet", f"{at}.xml") for at in range(len(tables))]
        for name, text in {
            "_rels/.rels": write_links(("officeDocument", "xl/workbook.xml")),
            "xl/_rels/workbook.xml.rels": write_links(
                *parts, ("sharedStrings", "sharedStrings.xml"), ("styles", "styles.xml")
            ),
            "xl/workbook.xml": f'<workbook {XML} xmlns:r="{LINKS}"><sheets>{sheets}</sheets></workbook>',
            "xl/sharedStrings.xml": f"<sst {XML}>{shared}</sst>",
            "xl/styles.xml": f'<styleSheet {XML}><cellXfs><xf/><xf numFmtId="14"/></cellXfs></styleSheet>',
        }.items():
            archive.writestr(name, text)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--members", type=int, default=100_000)
    parser.add_argument("--loans", type=int, default=25_000)
    parser.add_argument("--cut-over", type=date.fromisoformat, default=date.today() - timedelta(1))
    parser.add_argument("--xlsx", action="store_true")
    said = parser.parse_args()
    write_folder(said.folder, said.members, said.loans, said.cut_over, xlsx=said.xlsx)
