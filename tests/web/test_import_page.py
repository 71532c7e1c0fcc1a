"""The treasurer brings the old books by clicks, from a dropped folder to the ledger of a real node."""

import os
import shutil
import signal
import tomllib
from contextlib import contextmanager

import pytest

from node.backoffice.importer.submit import Stage, find_state, make_begin
from node.cli.operator.board_signing import send_as_council
from node.cli.operator.import_page.page_state import FINDINGS_SHOWN_MAX
from node.client.board import read_council
from tests.node.backoffice.importer.imported_coop import (
    SACCO,
    SAMPLES,
    SAVINGS_RATE,
    founded_node,
    given_of,
    read_expected,
)
from tests.web.books_command import books_page, page_without_node
from tests.web.looking import SIGHTS, look_at, need_axe

pytestmark = pytest.mark.cluster

(RIGHT,) = (SAMPLES / SACCO).iterdir()
(WRONG,) = (SAMPLES / "07-totals-differ").iterdir()
LANGUAGES = (("zh", "中文", [(1280, "dark")]), ("en", "English", [(390, "light")]))


def look(device, name):
    """Each language in one size and shade; in all of them when pictures are taken."""
    need_axe()
    for language, button, sights in LANGUAGES:
        device.click(button)
        device.call("importer/command", "({ fetchState }) => fetchState()")
        look_at(device, f"import-{name}", [language], SIGHTS if "PAGE_PICTURES" in os.environ else sights)


def read_as_of(device, day="30 November 2026"):
    device.fill("Cut-over date", day)
    device.click("Check the files")


def read_answers(folder):
    answers = tomllib.loads((folder / "books" / "answers.toml").read_text(encoding="utf-8"))
    return {key: value for key, value in answers.items() if " " in key}


@contextmanager
def node_with_products(folder):
    with founded_node(folder) as node:
        for name in given_of().savings_products:
            node.coopd("import", "product", "savings", name, "--rate", SAVINGS_RATE)
        yield node


def answer_for_the_founder(device):
    device.see("wema")
    device.click("Not a member", "Save answers")
    device.see("All totals agree.")


def test_from_a_dropped_folder_to_loaded_books(laptop, tmp_path):
    with node_with_products(tmp_path) as node:
        shutil.rmtree(node.folder)
        with books_page(node.home, node.folder) as link:
            wema = laptop().open(link)
            look(wema, "empty")
            wema.drop(WRONG.parent)
            wema.see(WRONG.name)
            read_as_of(wema, "31 November 2026")
            wema.see("That did not work")
            wema.click("Back")
            read_as_of(wema)
            wema.see(
                "3 problems must be corrected.",
                f"{WRONG.name}, Loan book, I11",
                "Books 1,594,161.15 Difference 150.00",
                "Shares agrees Rows 596,500.00 Books 596,500.00",
            )
            assert "Build opening balances" not in wema.text()
            look(wema, "problems")

            wema.choose(f"Replace: {WRONG.name}", RIGHT)
            wema.see(f"This replaces {WRONG.name}")
            wema.click("Replace")
            wema.see("1 question needs an answer.")
            assert {path.name for path in node.folder.iterdir()} == {RIGHT.name, "answers.toml"}
            answer_for_the_founder(wema)
            wema.click("Accounts and their general ledger accounts", "Skipped (8)")
            wema.see("1001 Cash at bank", "Members, row 43 A total")
            wema.see("What members will pay", "LN2026/001 5,700.00 2026-12-13 2028-01-13 0 5,250.00 12 %")
            look(wema, "ready")

            wema.click("Build opening balances", "Start dry run")
            wema.see("Import these records on behalf of the board?", node.book.compute_root().hex())
            assert find_state(node.chain, node.book).stage is Stage.NOT_BEGUN
            look(wema, "tried")
            wema.click("Confirm import")
            wema.see(
                "The import is complete.", f"coopd import letters {node.folder}", "coopd import reconcile"
            )
            look(wema, "loaded")
            wema.drop(WRONG)
            wema.see("The import has already started.")
            wema.click("Back")
        assert find_state(node.chain, node.book).stage is Stage.FINISHED
        assert len(node.book.members) == read_expected()["members"]
        wema.call("dom", "({ reload }) => reload()")
        wema.see("The command coopd import ui has stopped.")
        origin = link.partition("#")[0]
        asked = [one["request"]["url"] for one in wema.heard("Network.requestWillBeSent")]
        assert [url for url in asked if not url.startswith(origin)] == []


@pytest.mark.slow
def test_the_board_decides_elsewhere_and_the_progress_outlives_page_and_command(laptop, tmp_path):
    with node_with_products(tmp_path) as node:
        (away := tmp_path / "board").mkdir()
        shutil.copy(node.wallet / "account.json", away)
        with books_page(node.home, node.folder, "--board", away) as link:
            wema = laptop().open(link)
            read_as_of(wema)
            answer_for_the_founder(wema)
            wema.click("Build opening balances", "Start dry run")
            wema.see("coop multisig propose board", "Waiting for the decision.")
            look(wema, "waits")
        with books_page(node.home, node.folder, "--board", away) as link:
            wema.open(link)
            chain = node.chain
            send_as_council(
                chain.find_client(), chain.genesis, read_council(node.wallet), make_begin(chain, node.book)
            )
            wema.see("The import has started")
            node.process.send_signal(signal.SIGSTOP)  # Its gateway goes on answering; no part gets in.
            try:
                wema.click("Start import")
                wema.see("Importing", f"parts imported: 0 of {len(node.book.parts)}")
                wema.reload()
                wema.see("Importing", f"parts imported: 0 of {len(node.book.parts)}")
                look(wema, "loading")
            finally:
                node.process.send_signal(signal.SIGCONT)
            wema.see("The import is complete.")
        with books_page(node.home, node.folder) as link:
            wema.open(link).see("The import is complete.")


@pytest.mark.slow
def test_questions_show_their_cells_and_are_asked_once(laptop, tmp_path):
    with page_without_node(tmp_path, "05-double-members") as link:
        device = laptop().open(link)
        device.choose("Choose a folder", SAMPLES / "05-double-members")
        read_as_of(device)
        device.see("members_export.csv, row 9, 10")
        look(device, "questions")
        device.click("Save answers")
        device.see("You have not chosen a new answer.")
        device.click("Back")
        device.click("two", "next", "Save answers")
        device.see("Answered in answers.toml (2)")
        assert read_answers(tmp_path) == {
            "member.same members_export.csv!9,10": "two",
            "member.no_number members_export.csv!11,13": "next",
        }


@pytest.mark.slow
@pytest.mark.parametrize("sample", ["06-dates-unclear", "08-quickbooks-balance"])
def test_an_answer_is_chosen_and_can_be_changed(phone, tmp_path, sample):
    ((question, right),) = read_expected(sample)["answers"].items()
    with page_without_node(tmp_path, sample) as link:
        device = phone().open(link)
        device.drop(*(SAMPLES / sample).iterdir())
        read_as_of(device)
        device.click(wrong := {"dmy": "mdy", "mdy": "dmy", 2190: "2110"}[right])
        look(device, sample)
        device.click("Save answers", "Answered in answers.toml (1)")
        assert read_answers(tmp_path) == {question: wrong}
        device.click(str(right), "Save answers")
        assert read_answers(tmp_path) == {question: str(right)}


@pytest.mark.slow
def test_counted_cash_is_typed_and_can_be_changed(phone, tmp_path):
    with page_without_node(tmp_path, "01-village-group") as link:
        device = phone().open(link)
        device.choose("Choose files", *(SAMPLES / "01-village-group").iterdir())
        read_as_of(device)
        device.see("There is no trial balance. With cash of 261,950.00")
        device.fill("Cash", "lots")
        device.click("Confirm amounts")
        device.see("Enter 0, or an amount")
        look(device, "amounts")
        for cash, minor in (("261,000.5", 26_100_050), ("261950", 26_195_000)):
            device.fill("Cash", cash)
            device.click("Confirm amounts")
            device.see("All totals agree.", "its surplus is")
            assert [*read_answers(tmp_path).values()] == [
                {"cash": minor, "bank": 0, "fund:Social fund": 720_000}
            ]
            device.reload()
            device.click("Answered in answers.toml (1)")
        device.click("Build opening balances")
        device.see("There is no node here.")


@pytest.mark.slow
def test_long_lists_turn_and_what_people_wrote_stays_text(laptop, tmp_path):
    (dropped := tmp_path / "desktop").mkdir()
    (dropped / "2019").mkdir()
    (dropped / "Thumbs.db").write_bytes(b"x")
    name, cell = "<b>社员 & #1?.csv", "<i>12O"

    def write(path, bad):
        rows = [f"{n},Asha {n},{cell if n <= bad else 100}" for n in range(1, 200)]
        path.write_text("\n".join(["Member No,Name,Savings", *rows]))

    write(dropped / name, FINDINGS_SHOWN_MAX + 1)
    with page_without_node(tmp_path, "05-double-members") as link:
        device = laptop().open(link)
        device.drop(dropped)
        device.see("These files were skipped", "2019: this is a subfolder", "Thumbs.db: files with this name")
        read_as_of(device)
        device.see(f"{name}, C2 {cell}", f"1 to {FINDINGS_SHOWN_MAX} of {FINDINGS_SHOWN_MAX + 1}")
        look(device, "many")
        device.click("Next")
        device.see(f"{name}, C{FINDINGS_SHOWN_MAX + 2} ")
        write(tmp_path / "books" / name, FINDINGS_SHOWN_MAX)  # Corrected where it lies.
        device.reload()
        assert "must be corrected" not in device.text()
        device.click("Check the files")
        device.see(f"{name}, C2 ", f"{name}, C{FINDINGS_SHOWN_MAX + 1} ")
        assert "Previous" not in device.text()
        device.click(f"Remove: {name}", "Remove")
        device.see("Add the files first.")
        assert os.listdir(tmp_path / "books") == ["answers.toml"]
        device.open(link[:-1]).see("This link does not give access to the import page.")
