"""CPU time of a compared day and of letters, by the number of members: python -m ... 2000 20000."""

import sys
import time
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

from node.backoffice.importer.activation_codes import open_codes
from node.backoffice.importer.activation_letters import (
    LETTERS_A_FILE_MAX,
    Sender,
    list_letters,
    write_letters,
)
from node.backoffice.importer.parsing.result import ParseResult
from node.backoffice.importer.reconcile.comparison import Remarks, compare_day
from node.wallet.paper_key import generate_paper_key
from tests.node.backoffice.importer.generated_records import CUT_OVER, GIVEN, invent_books
from tests.node.backoffice.importer.imported_coop import local_chain


def measure(folder: Path, count: int) -> None:
    books = invent_books(count)
    with local_chain(folder, GIVEN) as chain:
        chain.move_in(folder / "books", books)
        chain.pass_days(1)
        given = replace(GIVEN, cut_over=CUT_OVER + timedelta(1))
        reading = ParseResult(given, members=books.members, loans=books.loans, accounts=books.accounts)
        began = time.process_time()
        report = compare_day(chain.store, chain.folder, chain.book, reading, Remarks(), folder)
        print(f"{count:,} members: compare {time.process_time() - began:.2f} s, {len(report.lines):,} lines")
        codes = open_codes(chain.folder, chain.genesis, chain.registrar.vault)
        began = time.process_time()
        sender = Sender(chain.genesis, "Lakeside", "https://pay.example/", "Salma")
        letters = list_letters(chain.book, codes, sender, by_village=True)
        listed = time.process_time()
        (file,) = write_letters(letters[:LETTERS_A_FILE_MAX], folder / "print", generate_paper_key(), "en")
        print(
            f"  letters: all listed in {listed - began:.2f} s; "
            f"one file in {time.process_time() - listed:.2f} s, {file.stat().st_size:,} bytes"
        )


if __name__ == "__main__":
    for members in map(int, sys.argv[1:] or (500, 5_000)):
        with TemporaryDirectory() as scratch:
            measure(Path(scratch), members)
