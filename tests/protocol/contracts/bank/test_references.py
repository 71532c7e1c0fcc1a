"""Payment references are written and found by ISO 11649, and keys tell entries apart."""

import pytest

from protocol.contracts.bank.keys import digest_number, key_by_position, key_by_receipt
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.bank.references import (
    NUMBER_MAX,
    Reference,
    find_references,
    format_reference,
    parse_reference,
)


@pytest.mark.parametrize(
    "text", ["RF72M0000014", "RF50L0000001", "RF02M0000013", "RF87P0000001", "RF06B0000001"]
)
def test_known_references(text):
    assert format_reference(text[4], int(text[5:])) == text == str(parse_reference(text.lower()))


def test_a_number_has_seven_digits():
    assert parse_reference(format_reference("M", NUMBER_MAX)) == Reference("M", NUMBER_MAX)
    for letter, number in (("M", NUMBER_MAX + 1), ("M", -1), ("X", 1), ("MC", 1)):
        with pytest.raises(ValueError, match="no reference"):
            format_reference(letter, number)


def test_every_mistyped_digit_is_noticed():
    right = "RF72M0000014"
    typed = {right[:at] + digit + right[at + 1 :] for at in range(12) for digit in "0123456789"}
    assert [text for text in typed if parse_reference(text)] == [right]
    assert [parse_reference(text) for text in ("", "RF", right + "1", "RF18539007547034")] == [None] * 4


@pytest.mark.parametrize(
    "texts",
    [
        ("Loan rf50 l000-0001, thanks",),
        ("?20SVWZ+RF50L00?2100001?32Name",),
        ("RF50L00?\r\n2100001",),
        ("RF50L0", "000001 2027"),
        ("还款ＲＦ５０Ｌ０００００01",),
        ("RFRF50L0000001", "RF50L0000001", "RF51L0000001"),
    ],
)
def test_a_reference_is_found_however_a_bank_breaks_it(texts):
    (found,) = find_references(*texts)
    assert found.target == Target(TargetKind.LOAN, 1)


def test_keys_tell_equal_entries_apart_and_ignore_the_case_of_a_receipt():
    assert len({key_by_position(*one) for one in ((1, 5, 1), (1, 5, 2), (1, -5, 1), (2, 5, 1))}) == 4
    assert key_by_receipt("xca1 ", 5) == key_by_receipt("XCA1", 7)
    assert len({key_by_receipt("XCA1", amount) for amount in (5, -5, -7)}) == 3
    assert digest_number("de02 1000") == digest_number("DE021000") != digest_number("DE021001")
