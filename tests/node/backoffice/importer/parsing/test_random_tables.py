"""Whatever stands under whatever heading: no traceback, and loans that are ready have sound rows."""

import random

import pytest

from node.backoffice.importer.parsing.answers_file import read_answer, save_answers
from node.backoffice.importer.parsing.json_form import to_json
from node.backoffice.importer.parsing.result_summary import describe_reading
from node.backoffice.importer.parsing.synonyms import HEADINGS_FILE, load_packaged
from tests.node.backoffice.importer.parsing.folders import MEMBERS, Folder, write_csv

HEADINGS = load_packaged(HEADINGS_FILE)["headings"]
ODD = [
    "",
    "-",
    "0",
    "-5",
    "1.005",
    "7,5",
    "x",
    "#REF!",
    "Total",
    "9" * 16,
    "31/02/2020",
    "03/04/2026",
    "Ada",
    "M9",
]
DAYS = ["2026-01-31", "2026-05-15", "2026-11-30", "2026-12-15", "2027-05-15", "1900-01-01", "2199-12-31"]
CELLS = {
    "member.number": ["M1", "M2", "M3"],
    "guarantor": ["M2", "M3", "Cy Oduvari"],
    "member.name": ["Ada Karimbu", "Bo Talusi"],
    "loan.number": ["L1", "L2", "L3", "L4"],
    "loan.method": ["Flat", "Bullet", "Annuity", "Interest only", "Equal principal"],
    "loan.every": ["weekly", "3 months", "999 years", "daily"],
    "loan.status": ["Active", "Closed", "Written off"],
    "account.name": ["Cash", " Bank", "Savings", "Shares", "Clearing"],
    **dict.fromkeys(("loan.rows", "loan.rate", "loan.late"), ("1", "6", "12", "480")),
    **dict.fromkeys(("loan.start", "loan.first", "loan.due", "loan.end", "row.due", "member.joined"), DAYS),
}
AMOUNTS = ["0", "0.01", "100", "560", "672", "700", "1200", "1344"]


def draw_table(draw):
    group = draw.choice(["loan.", "loan.", "loan.", "row.", "account.", "s", "guarantor", ""])
    keys = {"account.": ["account.name"], "row.": ["loan.number"]}.get(group, ["member.number"])
    others = [field for field in HEADINGS if field.startswith(group)]
    fields = [*keys, *(field for field in others if draw.random() < 6 / len(others))]
    odds = draw.choice([0, 0, 0.1])
    rows = [
        [draw.choice(ODD if draw.random() < odds else CELLS.get(field, AMOUNTS)) for field in fields]
        for _ in range(draw.randint(1, 4))
    ]
    return [[draw.choice(HEADINGS[field][:3]) for field in fields], *rows]


def check_folder(seed, path):
    draw, folder = random.Random(seed), Folder(path)
    for name in range(draw.randint(1, 2)):
        write_csv(path / f"{name}.csv", draw_table(draw))
    reading = folder.read(draw.choice([None, "loans"]), members=MEMBERS)
    for _ in range(2):
        chosen = [(one, draw.choice(one.choices).value) for one in reading.questions if one.choices]
        if chosen:
            save_answers(path, [(one, read_answer(one, value)) for one, value in chosen])
            reading = folder.read()
    assert to_json(reading) and describe_reading(reading, "zh")
    if reading.outcome != "ready":
        return 0
    assert (
        sum(loan.principal for loan in reading.loans if not loan.is_charged_off)
        == reading.totals["loans.principal"]
    )
    for loan in reading.loans:
        days = [row.due for row in loan.rows]
        assert days == sorted(set(days)) and loan.start <= days[0] and loan.principal <= loan.granted
        assert all(
            0 <= row.principal_paid <= row.principal and 0 <= row.interest_paid <= row.interest
            for row in loan.rows
        )
    return len(reading.loans)


def check_folders(seeds, tmp_path):
    loans = 0
    for seed in seeds:
        (tmp_path / str(seed)).mkdir()
        try:
            loans += check_folder(seed, tmp_path / str(seed))
        except Exception as failure:
            failure.add_note(f"seed {seed}")
            raise
    assert loans > len(seeds) // 10


def test_some_random_folders(tmp_path):
    check_folders(range(100), tmp_path)


@pytest.mark.slow
def test_many_random_folders(tmp_path):
    check_folders(range(100, 1_500), tmp_path)
