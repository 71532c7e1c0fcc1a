"""An answer follows what it was about into the next export, and is never used for something else silently."""

from datetime import date

import pytest

from node.backoffice.importer.parsing.answers_file import load_answers, read_answer
from node.backoffice.importer.parsing.context import find_cut_over
from node.common.errors import OperationError
from tests.node.backoffice.importer.parsing.folders import MEMBERS, found, is_open, save_answer

HEAD = "Account,Debit,Credit\n"
ONE, OTHER = "Clearing,5,\n", "Suspense,,5\n"


def list_classes(reading):
    return {one.name: one.ledger_class for one in reading.accounts}


def test_answers_follow_rows_that_move_and_files_that_get_another_name(folder):
    folder.read("accounts", nov30=HEAD + ONE + OTHER)
    folder.answer(1610, 2190)
    (folder.path / "nov30.csv").unlink()
    reading = folder.read(dec01=(HEAD + OTHER + ONE).replace("5", "7"))
    assert (is_open(reading), list_classes(reading)) == ([], {"Clearing": 1610, "Suspense": 2190})


def test_another_account_in_the_same_cell_is_asked_for_and_the_first_keeps_its_answer(folder):
    folder.read("accounts", b=HEAD + ONE + "Surplus,,5\n")
    folder.answer(1610)
    assert is_open(folder.read(b=HEAD + OTHER + ONE)) == ["account.class A2"]
    assert list_classes(folder.answer(2190)) == {"Clearing": 1610, "Suspense": 2190}


def test_an_answer_about_a_member_holds_for_another_amount_and_that_is_told(folder):
    folder.read("members", m=MEMBERS.replace("300.50", "-3"))
    assert not folder.answer("owed").notes
    assert found(folder.read(m=MEMBERS.replace("300.50", "-4")).notes) == ["answer.carried E4"]
    assert is_open(folder.read(m=MEMBERS.replace("300.50", "-3").replace("M3", "M4"))) == ["balance.sign E4"]


def test_answers_written_by_hand_are_told_and_a_wrong_one_leaves_the_question_open(folder):
    (folder.path / "answers.toml").write_text(
        '"account.class b.csv!A2" = 1610\n"account.class b.csv!A3" = 7\n'
    )
    reading = folder.read("accounts", b=HEAD + ONE + OTHER)
    assert (is_open(reading), found(reading.notes)) == (
        ["account.class A3"],
        ["answer.by_place A2", "answer.unusable A3"],
    )


def test_people_can_change_the_file_and_add_to_its_end(folder):
    name = 'a "quoted" \\ 名'
    first, second = folder.read("accounts", **{name: HEAD + ONE + OTHER}).questions
    save_answer(folder.path, first, 1610)
    file = folder.path / "answers.toml"
    file.write_text(
        "# Asked the auditor\n" + file.read_text().replace('"1610"', "1410") + f"'{second.id}' = 2190\n"
    )
    assert list_classes(folder.read()) == {"Clearing": 1410, "Suspense": 2190}
    save_answer(folder.path, first, 1510)
    assert "# Asked the auditor" in file.read_text() and load_answers(folder.path).by_id[second.id] == 2190


def test_amounts_as_an_answer(folder):
    (question,) = folder.read(m=MEMBERS).questions
    assert read_answer(question, "cash=1,250.50; bank=0", 2) == {"cash": 125050, "bank": 0}
    for wrong in ("gold=5", {"cash": -1}, {"cash": True}, "cash=five", 5):
        with pytest.raises(OperationError):
            read_answer(question, wrong, 2)


def test_the_cut_over_day_is_the_one_of_the_files_and_is_remembered(folder):
    def find(**titles):
        folder.read(**{name: title + MEMBERS for name, title in titles.items()})
        return find_cut_over(folder.path, date(2026, 12, 1))[0]

    with pytest.raises(OperationError, match="contain no date"):
        find(a="Register")
    assert find(a="Period: 1 Jan 2026 - 3 Nov 2026", b="as at 03/11/2026") == date(2026, 11, 3)
    with pytest.raises(OperationError, match="2026-11-03, 2026-11-13"):
        find(b="截至2026年11月13日")
    (folder.path / "answers.toml").write_text("cut_over = 2026-11-13")
    assert find() == date(2026, 11, 13)
    assert find(a="as of Nov 20, 2026", b="") == date(2026, 11, 20)
