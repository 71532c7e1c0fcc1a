"""Typing a list of records column by column gives what typing them one by one gives, refusals too."""

from unittest.mock import patch

from hypothesis import example, given
from hypothesis import strategies as st

from protocol.builtins import REGISTRY
from protocol.errors import Rejected
from protocol.params import AMOUNT_MAX
from protocol.vm import program
from tests.protocol.calls import assets

PAYEE = bytes(20)
ODD = st.sampled_from(
    [0, 1, -1, False, True, AMOUNT_MAX + 1, None, "a", b"", PAYEE, bytes(21), (), (3, "height")]
)
GOOD = st.tuples(st.just(0), st.binary(min_size=20, max_size=20), st.sampled_from([1, 7, AMOUNT_MAX]))
SPOILED = st.builds(lambda row, at, odd: (*row[:at], odd, *row[at + 1 :]), GOOD, st.integers(0, 3), ODD)


def parse(rows):
    try:
        (call,) = program.parse_program(((), (assets.transfer_many(PAYEE, 1, (0, *rows)),)), REGISTRY, 1)
    except Rejected as refusal:
        return refusal.code, str(refusal.detail)
    return call.is_fixed, repr(call.arguments)


@given(st.lists(GOOD, max_size=3), st.lists(SPOILED | ODD | GOOD.map(lambda row: row[:2]), max_size=1))
@example([(0, PAYEE, 1)], [(False, PAYEE, 1)])
@example([(0, PAYEE, 1)], [(0, PAYEE, True)])
@example([(0, PAYEE, 1)], [(0, PAYEE, 0)])
@example([(0, PAYEE, 1)], [(0, PAYEE, AMOUNT_MAX + 1)])
@example([(0, PAYEE, 1)], [(0, bytes(21), 1)])
@example([(0, PAYEE, 1)], [(0, bytes(19), 1)])
def test_both_ways_agree(good, spoiled):
    rows = [*good, *spoiled, *good]
    with patch.object(program, "_parse_plain_records", return_value=()):
        expected = parse(rows)
    assert parse(rows) == expected


def test_a_plain_list_is_not_typed_record_by_record():
    with patch.object(program, "_parse_list", wraps=program._parse_list) as one_by_one:
        assert parse([(0, PAYEE, 5)] * 9) == (True, repr((PAYEE, 1, ((PAYEE, 5),) * 9)))
    assert one_by_one.call_count == 1
