"""One table as people and their programs save it: in each format, and with other habits."""

import csv
import io
import re
import zipfile
from datetime import date

KINDS = ("csv", "xlsx", "xls")
FORMULA = "=1+1"
"""Is saved as a formula that nothing has calculated."""


def _type(text):
    if re.fullmatch(r"-?[0-9]+\.[0-9]{2}|[1-9][0-9]{0,5}", text):
        return float(text)
    return date.fromisoformat(text) if re.fullmatch(r"[0-9]{4}-[0-9]{2}-[0-9]{2}", text) else text or None


def save(text, kind, hidden=()):
    """Return a CSV text in a format, with numbers and dates as such. Hidden rows count from 1."""
    if kind == "csv":
        return text.encode()
    rows, file = [list(map(_type, row)) for row in csv.reader(io.StringIO(text))], io.BytesIO()
    if kind == "xlsx":
        import openpyxl

        book = openpyxl.Workbook()
        for row in rows:
            book.active.append(row)
        for number in hidden:
            book.active.row_dimensions[number].hidden = True
    else:
        import xlwt

        book, day = xlwt.Workbook(), xlwt.easyxf(num_format_str="yyyy-mm-dd")
        sheet = book.add_sheet("Sheet1")
        for number, row in enumerate(rows):
            for column, cell in enumerate(row):
                value = xlwt.Formula(cell[1:]) if cell == FORMULA else cell
                sheet.write(number, column, value, *([day] if isinstance(cell, date) else []))
        for number in hidden:
            sheet.row(number - 1).hidden = True
    book.save(file)
    return file.getvalue()


def pack(files, compression=zipfile.ZIP_DEFLATED):
    """Return a zip archive of some contents by their names."""
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w", compression) as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name), content, compression)
    return file.getvalue()


def _write(rows, separator=",", **options):
    file = io.StringIO()
    csv.writer(file, delimiter=separator, **options).writerows(rows)
    return file.getvalue()


def list_variants(text):
    """Return files that all say what a CSV text with ISO dates says, by what is different about them."""
    rows = list(csv.reader(io.StringIO(text)))

    def change(pattern, new):
        return [[re.sub(f"^{pattern}$", new, cell) for cell in row] for row in rows]

    day, amount = r"(\d{4})-(\d\d)-(\d\d)", r"(-?\d+)\.(\d\d)"
    texts = {
        "semicolons and decimal commas": _write(change(amount, r"\1,\2"), ";"),
        "tabs": _write(rows, "\t"),
        "bars": _write(rows, "|"),
        "a line for Excel": "sep=;\n" + _write(rows, ";"),
        "all quoted": _write(rows, quoting=csv.QUOTE_ALL),
        "old line ends": _write(rows, lineterminator="\r"),
        "thousands": _write(change(amount, lambda found: f"{int(found[1]):,}.{found[2]}")),
        "day first": _write(change(day, r"\3.\2.\1")),
        "month first": _write(change(day, r"\2/\3/\1")),
        "title rows": _write([["Example Co-op"], [], ["Printed for the office", ""], *rows]),
        "empty rows": _write([one for row in rows for one in (row, [], [""] * len(row))]),
        "empty columns": _write([["", *row, ""] for row in rows]),
        "spaces": _write([[f" {cell} " for cell in row] for row in rows]),
        "capitals": _write([[cell.upper() for cell in rows[0]], *rows[1:]]),
    }
    return {
        **{name: one.encode() for name, one in texts.items()},
        **{encoding: text.encode(encoding) for encoding in ("utf-8-sig", "utf-16", "cp1252")},
        **{kind: save(text, kind) for kind in KINDS},
    }
