"""`coopd import check` and `coopd import resolve` as a treasurer types them."""

import json
import os
import pty
import subprocess
import sys
from datetime import date
from pathlib import Path

import pytest

from node.backoffice.importer.parsing.reader import read_books
from tests.bench.bench_reading import measure
from tests.bench.old_books_folder import write_folder
from tests.node.backoffice.importer.parsing.folders import MEMBERS, Sample

COOPD = Path(sys.executable).with_name("coopd")


@pytest.fixture
def coopd(tmp_path):
    def run(*words, stdin=subprocess.DEVNULL):
        command = [COOPD, "--home", tmp_path / "node", *words]
        environment = os.environ | {"COOP_LANG": "en", "COOP_HOME": str(tmp_path / "wallet")}
        return subprocess.run(command, stdin=stdin, capture_output=True, text=True, env=environment)

    return run


def test_questions_are_answered_by_options_and_never_asked_again(coopd, tmp_path):
    sample = Sample("05", tmp_path)
    given = (sample.folder, "--given", sample.file)
    asked = coopd("--json", "import", "check", *given)
    assert (asked.returncode, len(json.loads(asked.stdout)["questions"])) == (6, 3)
    assert not (sample.folder / "answers.toml").exists()
    wrong = coopd("import", "resolve", *given, "--set", "member.same=three")
    assert wrong.returncode == 2 and "one, two" in wrong.stderr
    settings = ["member.same members_export.csv!8,12=one", "member.same=two", "member.no_number=next"]
    done = coopd("--lang", "zh", "import", "resolve", *given, *(f"--set={one}" for one in settings))
    assert done.returncode == 0 and "已全部读取" in done.stdout
    assert len(sample.read().members) == 11


def test_the_preview_shows_a_loan_that_is_named(coopd, tmp_path):
    sample = Sample("02", tmp_path)
    done = coopd("import", "check", sample.folder, "--given", sample.file, "--loan", "LN2026/001")
    text = " ".join(done.stdout.split())
    assert "LN2026/001 5,700.00 2026-12-13 2028-01-13 0 5,250.00 12 %" in text
    assert done.returncode == 0 and "LN2026/002" not in text


def test_questions_are_asked_at_a_terminal(coopd, tmp_path):
    sample = Sample("01", tmp_path)
    given = ("--currency", "KES", "--share-price", "500", "--funds", "Social fund")
    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"yes\nconfirm\nno\n")
    done = coopd("import", "resolve", sample.folder, *given, stdin=terminal)
    os.close(keyboard)
    os.close(terminal)
    assert done.returncode == 0 and "All totals agree" in done.stdout
    for said in (
        "cut-over day is 2026-11-30, according to the files",
        "surplus is 19,375.00",
        "'yes' is not one of",
        "loan contracts allow",
    ):
        assert said in done.stderr
    assert "cut_over = 2026-11-30" in (sample.folder / "answers.toml").read_text()


def test_problems_end_with_1_and_private_output_shows_cells(coopd, tmp_path):
    sample = Sample("09", tmp_path)
    done = coopd("import", "check", sample.folder, "--given", sample.file, "--private")
    assert done.returncode == 1 and "E6" in done.stdout and "five" not in done.stdout


def test_the_founded_co_op_says_what_is_given(coopd, tmp_path):
    folder = tmp_path / "books"
    folder.mkdir()
    (folder / "members.csv").write_text(MEMBERS)
    unfounded = coopd("import", "check", folder)
    assert unfounded.returncode == 2 and "--currency" in unfounded.stderr
    founding = ["--name", "Lakeside", "--kind", "sacco", "--currency", "UGX", "--zone", "Africa/Kampala"]
    founded = coopd("--yes", "found", *founding, "--share-price", "5000", "--who", "ada", "--plain")
    assert founded.returncode == 0, founded.stderr
    found = json.loads(coopd("--json", "import", "check", folder, "--cut-over", "2026-11-30").stdout)
    assert [found["given"][key] for key in ("asset", "decimals", "share_par")] == ["UGX", 0, 5000]
    assert found["given"]["products"]["savings"] and found["given"]["products"]["loans"]
    assert "member.card ada" in [one["id"] for one in found["questions"]]


@pytest.mark.parametrize("xlsx", [False, True])
def test_invented_books_are_ready(tmp_path, xlsx):
    books = read_books(tmp_path, write_folder(tmp_path, 200, 50, date(2028, 2, 29), xlsx=xlsx)).books
    assert (len(books.members), len(books.loans)) == (200, 50)


@pytest.mark.slow
@pytest.mark.parametrize("xlsx", [False, True])
def test_100_000_members_are_read_within_a_gigabyte(tmp_path, xlsx):
    code, _, megabytes = measure(tmp_path, xlsx=xlsx)
    assert code == 0 and megabytes < 1_000
