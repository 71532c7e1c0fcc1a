"""What `scripts/reference-year` does with other folders, wrong events and badly saved files."""

import csv
import io
import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.reference_year.folder import BadFolder, read_folder

YEAR, SCRIPT = Path(__file__).with_name("year"), Path(__file__).parents[2] / "scripts/reference-year"
HEADINGS = "id,entered,date,kind,member,account,amount,refers to,text\n"


@pytest.fixture
def folder(tmp_path):
    return shutil.copytree(YEAR, tmp_path / "year", ignore=shutil.ignore_patterns("expected.json"))


def test_a_file_that_a_spreadsheet_has_saved_gives_the_same_events(folder):
    day_first = re.sub(r"(\d{4})-(\d\d)-(\d\d)", r"\3/\2/\1", (YEAR / "events.csv").read_text())
    rows, text = list(csv.reader(day_first.splitlines())), io.StringIO()
    saved = [[cell.replace(".", ",") for cell in reversed(row)] for row in rows]
    csv.writer(text, delimiter=";").writerows([["Events of 2026"], [], *saved, [""] * 9])
    (folder / "events.csv").write_bytes(text.getvalue().encode("utf-8-sig"))
    assert read_folder(folder) == read_folder(YEAR)


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("2,03/04/2026,2026-04-03,cash_to_bank,,,100.00,,", "not a clear date"),
        ("2,2026-04-03,2026-04-03,cash_to_bank,,,1.500,,", "not a clear amount"),
        ("2,2026-04-03,2026-04-03,cash_to_bank,,,1,500.00,,A text", "more cells"),
        ("2,2026-04-03,2026-04-03,cash_to_bank,,,,,", "amount is empty"),
        ("2,2026-04-02,2026-04-02,cash_to_bank,,,100.00,,", "entered before"),
        ("2,2026-04-03,2026-04-03,gift,,,100.00,,", "not one of the kinds"),
        ("1,2026-04-03,2026-04-03,cash_to_bank,,,100.00,,", "id 1 is repeated"),
    ],
)
def test_an_unclear_event_is_refused_with_its_line(folder, line, message):
    (folder / "events.csv").write_text(f"{HEADINGS}1,2026-04-03,2026-04-03,cash_to_bank,,,5.00,,\n{line}\n")
    with pytest.raises(BadFolder, match=f"events.csv, line 3: .*{message}"):
        read_folder(folder)


def test_the_script_reports_each_refused_event_and_goes_on(folder):
    events = [
        "cash_withdrawal,4,current,100.00,",
        "counter_reversal,4,current,100.00,1",
        "cash_deposit,99,current,100.00,",
        "payroll_list,,,1.00,2026-04",
        "statement,,,1.00,",
        "close_year,,,,",
        "dividend,,,,",
        "cash_expense,,Stationery,0.00,",
        "cash_deposit,4,current,700.00,",
        "bank_receipt,4,current,50.00,",
        "statement,,,3268385.80,",
    ]
    lines = [f"{n},2026-04-03,2026-04-03,{event},\n" for n, event in enumerate(events, 1)]
    (folder / "events.csv").write_text(HEADINGS + "".join(lines))
    done = subprocess.run([SCRIPT, folder], capture_output=True, text=True, check=False)
    assert [line.split(" (")[0] for line in done.stderr.splitlines()] == [
        f"Event {n}" for n in range(1, 9)
    ], done.stderr
    assert (done.returncode, json.loads(done.stdout)["members"]["4"]["current"]) == (1, "750.00")
