"""`coopd import archive` and `extract`, with the workbook of a SACCO."""

import hashlib
from pathlib import Path

import pytest

from node.backoffice.importer.parsing.reader import read_books
from node.wallet.paper_key import generate_paper_key
from tests.node.backoffice.importer.founder_machine import Office
from tests.node.backoffice.importer.imported_coop import SAMPLES, copy_sample, given_of, local_chain

SEAL = "seal books --as wema"


@pytest.fixture
def office(tmp_path, monkeypatch):
    with local_chain(tmp_path, given_of()) as chain, monkeypatch.context() as patch:
        made, folder = Office(chain, tmp_path, patch), copy_sample(tmp_path / "books")
        chain.move_in(folder, read_books(folder, given_of()).books)
        yield made


def test_what_was_loaded_is_sealed_erased_and_proven_ten_years_later(office):
    (workbook,) = Path("books").glob("*.xlsx")
    content = workbook.read_bytes()
    workbook.write_bytes(next((SAMPLES / "07-totals-differ").iterdir()).read_bytes())
    assert office.books(SEAL) == "archive.other_files"
    workbook.write_bytes(content)
    sealed = office.books(SEAL)
    archive, key = Path(sealed["archive"]), sealed["key"]
    assert sealed["digest"] == "0x" + hashlib.sha256(archive.read_bytes()).hexdigest()
    assert workbook.exists(), "--yes erases nothing: nobody has shown that the key is on paper"

    assert office.books("seal books --erase", key[:-1]) == "archive.typing"
    assert office.books("seal books --erase", generate_paper_key()) == "archive.key"
    Path("books/later.csv").write_text("1")
    assert office.books("seal books --erase", key) == {"erased": [workbook.name], "kept": ["later.csv"]}
    assert "docs.retained" in office(f"--as wema -y call docs erase {sealed['document']}").text

    office.advance(3_650 * 86_400)
    opened = office.books(f"unseal {archive} --out audit", key)
    assert opened["record"]["kind"] == "old books" and Path("audit", workbook.name).read_bytes() == content
    assert {Path(name).name for name in opened["files"]} >= {"opening.book", "report.txt", "report.json"}
    assert "于 2026-12-01 09:" in office.coopd(f"--lang zh import extract {archive}").text
    assert sealed["digest"] in office.coopd(f"import extract {archive} --offline").text
    archive.write_bytes(archive.read_bytes() + b"\n")
    assert office.books(f"unseal {archive}") == "archive.not_on_record"
