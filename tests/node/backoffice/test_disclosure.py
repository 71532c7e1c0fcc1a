"""Numbers of members that change each year, and the rule of five."""

import hmac

import pytest

from node.backoffice.disclosure import (
    GROUP_MEMBERS_MIN,
    compute_year_numbers,
    find_year_secret,
    is_few,
    list_hidden,
    load_year_secret,
)
from node.common.errors import OperationError

SECRET = bytes(range(32))


def test_numbers_are_six_digits_of_a_keyed_hash_and_the_next_free_when_taken():
    taken, expected, moved = set(), {}, 0
    for member in range(1, 6_001):
        number = int(hmac.digest(SECRET, member.to_bytes(4, "big"), "sha256").hex(), 16) % 10**6
        while number in taken:
            number, moved = (number + 1) % 10**6, moved + 1
        taken.add(number)
        expected[member] = f"{number:06}"
    assert moved and compute_year_numbers(SECRET, reversed(expected)) == expected


def test_each_year_has_its_own_secret_which_stays(tmp_path):
    this, last = load_year_secret(tmp_path, 2026), load_year_secret(tmp_path, 2025)
    assert this == load_year_secret(tmp_path, 2026) != last
    find_year_secret(tmp_path, 2025).write_bytes(b"")
    with pytest.raises(OperationError, match="destroyed or damaged"):
        load_year_secret(tmp_path, 2025)


def test_four_are_few_and_five_are_not():
    assert [is_few(n) for n in (0, 1, GROUP_MEMBERS_MIN - 1, GROUP_MEMBERS_MIN)] == [False, True, True, False]


def test_a_second_row_is_hidden_where_the_difference_would_tell():
    assert list_hidden({"a": 5, "b": 9, "c": 0}) == set()
    assert list_hidden({"a": 4, "b": 9, "c": 0, "d": 6}) == {"a", "d"}
    assert list_hidden({"a": 4, "c": 0}) == {"a"}
