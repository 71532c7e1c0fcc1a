"""The founding number is that of the identity of the chain, however somebody types it."""

from node.common.fingerprint import compute_founding_number, is_same_number
from protocol.types import Hash32

HASH = Hash32(bytes.fromhex("d594ff65ca997f0be4a898d3cf13bc94aa8e6174d59f54f65499ac1d398fc643"))
NUMBER = "32066 81446 13806 96980 41136 38548 15665 70051"


def test_it_is_eight_groups_of_five_digits() -> None:
    assert compute_founding_number(HASH) == NUMBER
    assert compute_founding_number(Hash32(bytes(31) + b"\x07")) == "00000 " * 7 + "00007"


def test_spaces_and_width_do_not_count_and_every_digit_does() -> None:
    wide = NUMBER.translate({ord("0") + digit: ord("０") + digit for digit in range(10)})
    for typed in (NUMBER, NUMBER.replace(" ", ""), NUMBER.replace(" ", "-"), f" {wide}\n"):
        assert is_same_number(typed, NUMBER)
    for typed in (NUMBER[:-1], NUMBER[:-1] + "2", NUMBER + "1", ""):
        assert not is_same_number(typed, NUMBER)
