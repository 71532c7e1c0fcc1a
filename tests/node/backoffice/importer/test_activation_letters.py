"""Who gets a letter, what it says, and the files in which letters wait for the printer."""

import base64
import gzip
import re
from datetime import date

import pytest

from node.backoffice.importer import activation_letters
from node.backoffice.importer.activation_codes import Addressee
from node.backoffice.importer.activation_letters import (
    Sender,
    erase_letters,
    find_last_file,
    list_letters,
    write_letters,
)
from node.backoffice.importer.opening_balances import MovedDeposit, MovedLoan, MovedMember, OpeningBook
from node.backoffice.importer.source_data import OldStanding
from node.devtools.localnet.demo_genesis import make_genesis
from node.wallet.activation import generate_code, parse_code
from node.wallet.paper_key import generate_paper_key, unseal
from tests.node.operators import make_operators

SENDER = Sender(
    make_genesis(make_operators(1), 2_208_988_800_000),
    "Lakeside Harvest SACCO",
    "https://pay.example/",
    "Salma, 0700 123 456",
)
PEOPLE = (("Nia <b>", "Ziwani"), ("王秀英", "amani"), ("Omari", "Amani"), ("Wema", ""), ("Juma", ""))


def make_book(people=PEOPLE):
    members = [
        MovedMember(
            f"M-{number:04}", number, bytes(20), OldStanding("deceased" if name == "Juma" else "active"),
            "wema" * (name == "Wema"), 5, 0, 0, 0, (MovedDeposit(number, "Regular <i>", 1_240_000, 310),),
        )
        for number, (name, _) in enumerate(people, 1)
    ]  # fmt: skip
    loans = (MovedLoan("LN2025/003", 1, 1, "Normal", 7_500_000, 41_095, 0, False),)
    addressees = {
        one.old_number: Addressee(*person, "" if one.card else generate_code(), b"")
        for one, person in zip(members, people, strict=True)
    }
    return OpeningBook(date(2040, 1, 31), 1, "KES", 2, 50_000, (), tuple(members), loans, ()), addressees


def open_file(path, key):
    """Return the document in a file, as its script does."""
    sealed = re.search('id="sealed">(.*?)<', path.read_text())[1]
    return gzip.decompress(unseal(key, base64.b64decode(sealed))).decode()


def test_letters_go_by_village_or_number_and_not_to_the_dead_or_holders_of_cards():
    book, addressees = make_book()
    for by_village, order in ((True, [2, 3, 1]), (False, [1, 2, 3])):
        letters = list_letters(book, addressees, SENDER, by_village=by_village)
        assert [one.member for one in letters] == order
    assert parse_code(SENDER.genesis.name, letters[0].code) == addressees["M-0001"].code
    assert letters[0].opening.rows == [
        ("Shares: 5", "2,500.00 KES"),
        ("Regular <i>", "12,400.00 KES"),
        ("Regular <i>: interest not yet credited", "3.10 KES"),
        ("Loan LN2025/003: outstanding principal", "75,000.00 KES"),
        ("Loan LN2025/003: interest due", "410.95 KES"),
    ]


@pytest.mark.parametrize(("most", "sheets"), [(3, [3]), (2, [2, 1])])
def test_files_are_sealed_hold_so_many_and_are_erased_alone(tmp_path, monkeypatch, most, sheets):
    monkeypatch.setattr(activation_letters, "LETTERS_A_FILE_MAX", most)
    (book, addressees), key = make_book(), generate_paper_key()
    letters = list_letters(book, addressees, SENDER, by_village=False)
    for name in ("letters-007.html", "letters-to-the-bank.html"):
        (tmp_path / name).write_text("older")
    files = list(write_letters(letters, tmp_path, key, "zh"))
    assert [open_file(one, key).count("<section>") for one in files] == sheets
    assert find_last_file(book, tmp_path) == files[-1] and not (tmp_path / "letters-007.html").exists()
    at_rest, opened = files[0].read_text(), open_file(files[0], key)
    for text in (
        "Nia &lt;b&gt;",
        "Regular &lt;i&gt;",
        letters[0].code,
        "截至 2040-01-31",
        "Salma, 0700",
        "原编号 M-0001",
    ):
        assert text in opened and text not in at_rest
    erase_letters(tmp_path)
    assert [one.name for one in tmp_path.iterdir()] == ["letters-to-the-bank.html"]
