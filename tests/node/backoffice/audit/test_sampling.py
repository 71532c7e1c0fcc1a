"""The worked example of a sample, and what holds of every one."""

import json
from collections import Counter
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from node.backoffice.audit import sampling
from node.backoffice.audit.reply_codes import ReplyCode
from node.backoffice.audit.sampling import SAMPLE_ROWS_MAX, Draw
from node.common.errors import OperationError
from protocol.contracts.documents import KIND_BYTES_MAX


def test_the_worked_example():
    case = json.loads(Path(__file__).with_name("12-audit-sample.json").read_text())
    told, secret = case["given"], bytes.fromhex(case["given"]["secret"])
    seed, amounts = (
        sampling.compute_seed(secret, bytes.fromhex(told["block"])),
        dict(enumerate(told["amounts"], 1)),
    )
    step, start, hits = sampling.sample_by_amount(seed, amounts, told["count"])
    assert case["expect"] == {
        "commitment": sampling.compute_commitment(secret).hex(),
        "seed": seed.hex(),
        "by_count": sampling.sample_by_number(seed, amounts, told["count"]),
        "step": step,
        "start": start,
        "by_amount": [list(hit) for hit in hits.items()],
    }


@given(st.binary(min_size=32, max_size=32), st.lists(st.integers(0, 60), max_size=12), st.integers(1, 30))
def test_by_amount_is_a_walk_over_every_unit(seed, amounts, size):
    step, start, hits = sampling.sample_by_amount(seed, dict(enumerate(amounts, 1)), size)
    units = [row for row, amount in enumerate(amounts, 1) for _ in range(amount)]
    assert hits == Counter(units[start::step][:size]) and sum(hits.values()) == min(size, len(units))


def test_the_largest_draw_fits_on_record():
    largest = Draw(999, "balances", SAMPLE_ROWS_MAX, True, "2026-12-31")
    assert len(largest.write()) <= KIND_BYTES_MAX and Draw.read(largest.write()) == largest
    assert Draw.read(largest._replace(size=SAMPLE_ROWS_MAX + 1).write()) is Draw.read("bylaws") is None


def test_a_code_is_of_one_member_and_no_digit_can_slip():
    code = ReplyCode(12, 7, 4_821_773_019)
    text = code.write()
    assert ReplyCode.read(text, 7) == ReplyCode.read(text.replace("-", " "), 7) == code
    slips = [
        text[:at] + str((int(char) + 1) % 10) + text[at + 1 :] for at, char in enumerate(text) if char != "-"
    ]
    for wrong, member in (*[(slip, 7) for slip in slips], (text, 8), ("", 7)):
        with pytest.raises(OperationError, match="not the code"):
            ReplyCode.read(wrong, member)
