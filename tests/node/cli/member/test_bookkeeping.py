"""What a treasurer types to book by hand."""

import re

from tests.node.cli.member.member_shell import Village


def test_a_booking_is_asked_for_shown_approved_and_stands_in_the_statement(typed_at_node: Village) -> None:
    village = typed_at_node
    before = village.balance("bo")
    assert "booking 1, state requested" in village.ok("--as dan -y treasury journal 5020.7 bo 5")
    listed = village.ok("--as eve treasury journal list")
    assert (
        "journal entry 1 requested by dan" in listed
        and "class 5020, sub 7" in listed
        and "5.00 CNY" in listed
    )
    assert not re.search(
        "[a-z]", re.sub("dan|bo|CNY", "", village.ok("--lang zh --as eve treasury journal list"))
    )
    assert "journal entry 1 requested by dan" in village.ok("--as eve -y treasury journal approve 1")
    assert village.balance("bo") == before + 5_00
    assert "booked by the treasurer" in village.ok("--as bo statement")
    assert "no journal entries are pending" in village.ok("--as eve treasury journal list")


def test_a_booking_is_taken_back(typed: Village) -> None:
    typed.ok("--as eve -y treasury journal 5020 1510 120")
    assert "state rejected" in typed.ok("--as eve -y treasury journal reject 1")


def test_what_cannot_be_booked_is_refused_in_words(typed: Village) -> None:
    for line, said in (
        ("1110 2110 5", "1410 1510"),
        ("5020.4294967296 2110 5", "1410 1510"),
        ("5020 nobody 5", "nobody"),
        ("5020 2110 0", "0"),
        ("2110 bo 5", "Less than that is owed"),
        ("2110 bo 5", "the limit is 0.00 CNY, here it is 5.00 CNY"),
        ("5020 2110 5 --year 70000", "year"),
        ("5020 2110 5 --year 1999", "booking_year"),
    ):
        code, text = typed(f"--as eve -y treasury journal {line}")
        assert code and said in text and "internal error" not in text, text
