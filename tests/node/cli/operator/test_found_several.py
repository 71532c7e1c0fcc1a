"""`coopd found new` fills up a short founding file, and loses nothing that somebody has written."""

import tomllib
from pathlib import Path

import pytest

from node.cli.operator.found_questions import Said
from node.cli.operator.found_several import begin
from node.common.failure import Failure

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
    begin(tmp_path, NOTHING_SAID, (), 0, ())
    table = tomllib.loads(file.read_text())
    assert (table["shares"]["least"], table["shares"]["most"]) == (4, 2_000)
    assert table["admission"]["entry_fee"] == "200.00"
    assert [(loan["name"], loan["rate"], loan["approvals"]) for loan in table["loans"]] == [
        ("Normal Loan", "11 %", 2)
    ]
    assert (tmp_path / "founding.before.toml").read_text() == SHORT
    full = file.read_text()
    begin(tmp_path, NOTHING_SAID, (), 0, ())
    assert file.read_text() == full


def test_a_key_that_is_not_known_is_named_and_nothing_is_written(tmp_path: Path) -> None:
    file = tmp_path / "founding.toml"
    file.write_text(f"motto = 'one for all'\n{SHORT}")
    with pytest.raises(Failure) as refused:
        begin(tmp_path, NOTHING_SAID, (), 0, ())
    assert "motto" in refused.value.why and file.read_text().startswith("motto")


def test_a_kind_in_capitals_is_filled_up_and_an_unknown_one_is_refused(tmp_path: Path) -> None:
    file = tmp_path / "founding.toml"
    file.write_text(SHORT.replace("sacco", "SACCO").replace("decimals = 2", 'decimals = "2"'))
    begin(tmp_path, NOTHING_SAID, (), 0, ())
    assert tomllib.loads(file.read_text())["shares"]["most"] == 2_000
    file.write_text(SHORT.replace("sacco", "bank"))
    with pytest.raises(Failure) as refused:
        begin(tmp_path, NOTHING_SAID, (), 0, ())
    assert "credit-union" in refused.value.why
