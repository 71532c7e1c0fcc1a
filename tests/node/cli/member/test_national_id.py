"""A national ID number that is not echoed is typed twice, and its check digit is verified."""

import pytest

from tests.node.cli.member.member_shell import Village

NUMBER = "11010519491231002X"
"""The example of GB 11643."""


def test_a_wrong_or_swapped_digit_makes_no_tag(typed: Village) -> None:
    tag = typed.ok("--as ada kyc hash", NUMBER.encode())
    assert typed.ok("--as ada kyc hash", "１１０105 19491231 002x".encode()) == tag
    for wrong in ("110105194912310021", "11010519491213002X", "11010619491231002X"):
        code, text = typed("--as ada -y kyc verify bo", wrong.encode())
        assert code == 2 and "last digit" in text and wrong not in text
    for other in ("WEAVERS-7", "931101051949123100"):
        typed.ok("--as ada kyc hash", other.encode())


def test_a_terminal_asks_twice(typed: Village, monkeypatch: pytest.MonkeyPatch) -> None:
    answers = iter(["370282-1990", "370282-1909", "370282-1990", "3702821990"])
    monkeypatch.setattr("getpass.getpass", lambda prompt: next(answers))
    assert "the two numbers differ" in typed("--as ada -y kyc verify bo", is_terminal=True).text
    assert typed("--as ada kyc hash", is_terminal=True).code == 0
