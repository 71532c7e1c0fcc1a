"""`coopd found new` fills up a short founding file, and loses nothing that somebody has written."""

import re
import tomllib
from pathlib import Path

import pytest

from node.cli.operator.found_questions import Said
from node.cli.operator.found_several import begin, make_document
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.failure import Failure
from tests.node.backoffice.founding.folders import BEGINS, BOARD_MEMBERS, OPERATORS, make_folder, write_folder

NOTHING_SAID = Said(*[None] * len(Said._fields))
SHORT = """\
kind = "sacco"
shares = { price = "500.00", least = 4, entry_fee = "200.00" }
[currency]
symbol = "KES"
decimals = 2
[[loans]]
name = "Normal Loan"
rate = "11 %"
"""


def test_a_short_file_is_filled_up_and_kept_beside(tmp_path: Path) -> None:
    file = tmp_path / "founding.toml"
    file.write_text(SHORT)
    begin(tmp_path, NOTHING_SAID, (), 0, (), ())
    table = tomllib.loads(file.read_text())
    assert (table["shares"]["least"], table["shares"]["most"]) == (4, 2_000)
    assert table["admission"]["entry_fee"] == "200.00"
    assert [(loan["name"], loan["rate"], loan["approvals"]) for loan in table["loans"]] == [
        ("Normal Loan", "11 %", 2)
    ]
    assert (tmp_path / "founding.before.toml").read_text() == SHORT
    full = file.read_text()
    begin(tmp_path, NOTHING_SAID, (), 0, (), ())
    assert file.read_text() == full


def test_a_key_that_is_not_known_is_named_and_nothing_is_written(tmp_path: Path) -> None:
    file = tmp_path / "founding.toml"
    file.write_text(f"motto = 'one for all'\n{SHORT}")
    with pytest.raises(Failure) as refused:
        begin(tmp_path, NOTHING_SAID, (), 0, (), ())
    assert "motto" in refused.value.why and file.read_text().startswith("motto")


def test_a_kind_in_capitals_is_filled_up_and_an_unknown_one_is_refused(tmp_path: Path) -> None:
    file = tmp_path / "founding.toml"
    file.write_text(SHORT.replace("sacco", "SACCO").replace("decimals = 2", 'decimals = "2"'))
    begin(tmp_path, NOTHING_SAID, (), 0, (), ())
    assert tomllib.loads(file.read_text())["shares"]["most"] == 2_000
    file.write_text(SHORT.replace("sacco", "bank"))
    with pytest.raises(Failure) as refused:
        begin(tmp_path, NOTHING_SAID, (), 0, (), ())
    assert "credit-union" in refused.value.why


def test_the_names_come_from_the_cards_and_a_majority_decides(tmp_path: Path, capsys) -> None:
    answers = {"name": "Lakeside", "kind": "sacco", "currency": "KES", "zone": "Africa/Nairobi"}
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(session, "terminal", Terminal(yes=True))
        begin(tmp_path / "empty", NOTHING_SAID._replace(**answers), (), 0, (), ())
    with pytest.raises(Failure) as refused:
        make_document(tmp_path / "empty", dry_run=False)
    assert "no director is named, and cards/ has no director's key card" in refused.value.why
    text = (tmp_path / "empty/founding.toml").read_text() + "# A remark of the board.\n"
    text = re.sub(r"(?m)^begins = \d+", "begins = 2020", text)
    file = write_folder(tmp_path / "full", text) / "founding.toml"
    make_document(file.parent, dry_run=True)
    assert file.read_text() == text and "any 2 of whom" in capsys.readouterr().out
    make_document(file.parent, dry_run=False)
    table, summary = tomllib.loads(file.read_text()), capsys.readouterr().out
    assert table["board"] == {"threshold": 2, "members": sorted(BOARD_MEMBERS)}
    assert table["operators"]["validators"] == sorted(OPERATORS) and "A remark" in file.read_text()
    assert "nobody is named as: registrar, cashier, custodian" in summary and "not a majority" not in summary
    assert "does not use these key cards: salma.officer.toml, till.officer.toml" in summary


@pytest.mark.parametrize("threshold", [1, 2])
def test_only_a_minority_that_decides_is_warned_of(threshold: int, tmp_path: Path, capsys) -> None:
    board = {"threshold": threshold, "members": list(BOARD_MEMBERS)}
    make_document(make_folder(tmp_path, board=board, begins=BEGINS.replace(year=2020)), dry_run=True)
    warnings = [line.strip() for line in capsys.readouterr().out.splitlines() if "Warning" in line]
    assert [line[:43] for line in warnings] == ["Warning: 1 of 3 directors is not a majority"] * (
        threshold == 1
    )
