"""Columns line up whatever the script of their cells."""

from node.common.i18n.columns import line_up


def test_wide_characters_count_twice_and_accents_not_at_all() -> None:
    rows = [("阿波", "", "5.00", "种子"), ("Zoe\u0301", "", "1,200.00"), ("maria", "", "25.00", "x")]
    assert line_up(rows, right=[2]).split("\n") == [
        "阿波       5.00  种子",
        "Zoe\u0301    1,200.00",
        "maria     25.00  x",
    ]


def test_no_rows_are_no_text() -> None:
    assert line_up([]) == ""
