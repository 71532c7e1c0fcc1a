"""The summary that founders read out, for files that people have edited."""

import re
from datetime import datetime

import pytest

from node.backoffice.founding.genesis import make_founding
from node.backoffice.founding.summary import describe_founding
from tests.node.backoffice.founding.folders import LATER_MS, make_folder


def test_capitals_and_numbers_in_quotation_marks_give_the_same_chain_and_summary(tmp_path):
    folder = make_folder(tmp_path / "f")
    plain, file = make_founding(folder, LATER_MS), folder / "founding.toml"
    text = file.read_text().replace('kind = "sacco"', 'kind = "SACCO"')
    file.write_text(re.sub(r"(?m)^(decimals|least|most|threshold) = (\d+) ", r'\1 = "\2" ', text))
    typed = make_founding(folder, LATER_MS)
    assert typed.number == plain.number
    assert describe_founding(typed, "en") == describe_founding(plain, "en")


def test_charges_are_named_and_count_in_the_example_of_a_loan(tmp_path):
    folder = make_folder(tmp_path / "f", charges=[{"like": "insurance", "products": ["Normal Loan"]}])
    lines = describe_founding(make_founding(folder, LATER_MS), "en")
    assert "Loan Insurance, on the disbursement of a loan, for Normal Loan: 1.00 % of the amount." in lines
    assert "200.00 in fees" in next(line for line in lines if line.startswith("Normal Loan"))


@pytest.mark.parametrize(
    ("begins", "zone", "place", "day_ends"),
    [
        ("2026-11-01T00:00:00+03:00", "Africa/Nairobi", "Nairobi", None),
        ("2026-11-01T00:00:00Z", "Africa/Nairobi", "UTC+00:00", "03:00"),
        ("2026-11-01T00:00:00-05:00", "Africa/Nairobi", "UTC-05:00", "08:00"),
        ("2026-07-01T00:00:00-05:00", "America/New_York", "UTC-05:00", None),
        ("2026-11-01T00:00:00+03:00", "Lake Victoria", "UTC+03:00", None),
    ],
)
def test_an_offset_that_is_not_that_of_the_zone_is_shown(tmp_path, begins, zone, place, day_ends):
    folder = make_folder(tmp_path / "f", begins=datetime.fromisoformat(begins), calendar={"zone": zone})
    first, second, *_ = describe_founding(make_founding(folder, LATER_MS), "en")
    assert first.endswith(f"00:00, {place} time")
    assert re.findall(r"will end at (\S+) local time", second) == ([day_ends] if day_ends else [])
