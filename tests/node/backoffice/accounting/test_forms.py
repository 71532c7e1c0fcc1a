"""Programs that others wrote accept each form, and read the same figures from it."""

import csv
import datetime
import io
import re
import subprocess
import xml.etree.ElementTree as ET
from dataclasses import replace
from decimal import Decimal
from pathlib import Path

import openpyxl
import pytest
from beancount import loader

from node.backoffice.accounting import saft
from node.backoffice.accounting.class_sums import sum_journal
from node.backoffice.accounting.formats import REPORTS
from node.backoffice.accounting.source import Options, open_source
from node.client.exports import xlsx
from node.client.exports.report_table import Figure, Table, make_columns, safe_text
from node.common.errors import OperationError
from node.common.i18n.message import Message
from node.common.journal.model import ALL_DAYS, IN_ENGLISH, Asset, ExportContext
from protocol.addresses import HRP_TEST, format_address
from tests.node.backoffice.surplus.year_chain import address_of
from tests.system_tools import find_tool

SCHEMA = Path(__file__).parents[3] / "vectors" / "saft" / "Norwegian_SAF-T_Financial_Schema_v_1.30.xsd"
NAMESPACE = {"": "urn:StandardAuditFile-Taxation-Financial:NO"}
SECOND = format_address(address_of(2), HRP_TEST)
PLACE = ExportContext("test", HRP_TEST, 0, {}, 1, 0)
DAYS = [("", ""), ("2026-01-01", "2026-12-31"), ("2026-08-01", "2026-08-02"), ("", "2020-01-01")]


def read_sheets(data):
    return list(openpyxl.load_workbook(io.BytesIO(data)))


def as_text(cell):
    if isinstance(cell.value, datetime.datetime):
        return cell.value.date().isoformat()
    return (
        f"{cell.value:.2f}"
        if cell.number_format == "#,##0.00"
        else ""
        if cell.value is None
        else str(cell.value)
    )


@pytest.mark.parametrize("report", REPORTS)
def test_a_workbook_has_the_cells_of_the_csv_and_no_formula(chain, terminal, report):
    terminal.language = "zh"
    options = {"account": SECOND} if report == "statement" else {}
    _, *expected = csv.reader(io.StringIO(chain.export("csv", report, **options)))
    sheet, _ = read_sheets(chain.export("xlsx", report, **options))
    headings, *rows = sheet.iter_rows()
    # Only CSV needs an apostrophe before a text that looks like a formula.
    cells = [
        [safe_text(as_text(one)) if one.data_type == "s" else as_text(one) for one in row] for row in rows
    ]
    assert cells == expected
    assert bool(expected) != (report == "guarantor-claims"), "this co-op has no guarantors"
    assert not any(re.search("[a-z]", cell.value) for cell in headings)
    assert not [
        c
        for row in rows
        for c in row
        if c.data_type == "f" or (c.data_type == "s" and c.value[:1] in "=+-@" and not c.quotePrefix)
    ]


def test_a_workbook_keeps_long_numbers_and_odd_texts_as_text_and_goes_on_in_sheets(monkeypatch):
    monkeypatch.setattr(xlsx, "SHEET_ROWS_MAX", 5)
    most = 10**xlsx.DIGITS_MAX - 1
    cells = [Figure(most, 2), Figure(most + 1, 2), Figure(-most - 1, 0), "#N/A", "@a\x00", "=1+1"]
    first, second, _ = read_sheets(
        xlsx.write_table(Table("T", make_columns(a=Message("a")), zip(cells)), PLACE)
    )
    assert [(row[0].data_type, row[0].value) for row in first.iter_rows(2)] == [
        ("n", 9_999_999_999_999.99),
        ("s", "10000000000000.00"),
        ("s", "-1000000000000000"),
        ("s", "#N/A"),
        ("s", "@a\N{REPLACEMENT CHARACTER}"),
    ]
    assert [(row[0].data_type, row[0].value) for row in second] == [("s", "a"), ("s", "=1+1")]


@pytest.mark.parametrize("days", DAYS)
@pytest.mark.parametrize("report", ["ledger", "trial-balance"])
def test_beancount_finds_every_balance_right(chain, report, days):
    text = chain.export("beancount", report, *days)
    assert loader.load_string(text)[1] == []
    if days == DAYS[1]:
        income = {"ledger": "-1800.0", "trial-balance": "-1000.0"}[report]
        wrong = text.replace(f"  {income}0 ~", f"  {income}1 ~")
        assert len(loader.load_string(wrong)[1]) == 1


def validate(text):
    command = [find_tool("xmllint", "libxml2-utils"), "--noout", "--nonet", "--schema", SCHEMA, "-"]
    return subprocess.run(command, input=text.encode(), capture_output=True, check=False).stderr.decode()


@pytest.mark.parametrize("days", DAYS)
def test_saft_validates_and_its_entries_lead_from_opening_to_closing(chain, days):
    text = chain.export("SAF-T", "", *days)
    assert validate(text) == validate(chain.export("saf-t", "trial-balance", *days)) == "- validates\n"
    root, rest = ET.fromstring(text), {}

    def read(parent, path):
        return Decimal(parent.findtext(path.format("Debit"), "0", NAMESPACE)) - Decimal(
            parent.findtext(path.format("Credit"), "0", NAMESPACE)
        )

    for account in root.iterfind(".//Account", NAMESPACE):
        moved = read(account, "Closing{}Balance") - read(account, "Opening{}Balance")
        rest[account.findtext("AccountID", None, NAMESPACE)] = moved
    for line in root.iterfind(".//Line", NAMESPACE):
        rest[line.findtext("AccountID", None, NAMESPACE)] -= read(line, "{}Amount/Amount")
    assert not any(rest.values()) and bool(rest) == (days != DAYS[-1])
    ids = [one.text for one in root.iterfind(".//TransactionID", NAMESPACE)]
    assert len(ids) == len(set(ids)) == int(root.findtext(".//NumberOfEntries", "0", NAMESPACE))


def test_saft_takes_the_company_and_the_table_of_a_coop(chain, tmp_path):
    path = tmp_path / "saft.toml"
    path.write_text('[company]\nname = "Berg & <Dal>"\n[accounts]\n4090 = ["salgsinntekt", "3200"]\n')
    text = chain.export("saft", "", settings=path)
    assert validate(text) == "- validates\n" and "Berg &amp; &lt;Dal&gt;" in text and ">3200<" in text
    assert validate(text.replace("<AccountType>GL", "<AccountType>XY")) != "- validates\n"
    for wrong, said in (
        ('[company]\ncountry = "PT"\n', "general ledger account 1020 is not mapped to a standard account"),
        ('[company]\ncountry = "Norway"\n', "line 2"),
        ('[accounts]\n4090 = "3200"\n', "line 2"),
        ("company = 1\n", "line 1"),
    ):
        path.write_text(wrong)
        with pytest.raises(OperationError) as raised:
            chain.export("saft", "", settings=path)
        assert raised.value.slug == "export.settings" and said in raised.value.why


def test_saft_refuses_what_it_has_no_digits_for(chain, monkeypatch):
    with open_source(chain.store, IN_ENGLISH, lambda _: ALL_DAYS, Options()) as source:
        finer = replace(source.place, assets={1: Asset("KWD", saft.DECIMALS_MAX + 1)})
        with pytest.raises(OperationError, match="has more"):
            saft.format_saft(replace(source, place=finer), sum_journal(source))
        monkeypatch.setattr(saft, "DIGITS_MAX", 12)
        saft.format_saft(source, sum_journal(source))
        monkeypatch.setattr(saft, "DIGITS_MAX", 11)
        with pytest.raises(OperationError, match="has more"):
            saft.format_saft(source, sum_journal(source))


def test_the_library_of_gnucash_reads_a_statement(chain, tmp_path):
    (tmp_path / "s.ofx").write_text(
        chain.export("ofx", "statement", "2026-06-01", "2026-07-01", account=SECOND)
    )
    done = subprocess.run([find_tool("ofxdump", "ofx"), tmp_path / "s.ofx"], capture_output=True, check=False)
    dump = done.stdout.decode()
    assert done.returncode == 0, done.stderr
    assert re.findall(r"Total money amount: (\S+)", dump) == ["-1000.00", "12.34", "1027.00"]
    assert re.findall(r"Ledger balance: (\S+)", dump) == ["1000000039.34"]
