"""An ordinary year of a SACCO gives the figures that a separate model has calculated."""

import json
from pathlib import Path

import pytest

from tests.reference_year.compare import compare
from tests.reference_year.folder import read_folder
from tests.reference_year.player import play

YEAR = Path(__file__).with_name("year")


@pytest.mark.essential
def test_every_figure_is_right():
    figures, problems = play(read_folder(YEAR))
    differences, count = compare(json.loads((YEAR / "expected.json").read_text()), figures)
    assert not problems + differences, "\n".join(problems + differences)
    assert count == 392
