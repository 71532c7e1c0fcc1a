"""The founders choose for how long the member directory keeps a former member's file."""

import pytest

from protocol.contracts.directory.entries import get_retention_days
from protocol.contracts.directory.records import RETENTION_DAYS
from protocol.vm.view import View
from tests.protocol.founded import Founded


@pytest.mark.parametrize(
    ("directory", "days"),
    [
        ({"nodes": ["north"]}, RETENTION_DAYS),
        ({"nodes": ["north"], "retention_days": 2_557}, 2_557),
        ({"retention_days": 0}, 0),
    ],
)
def test_the_founding_file_sets_the_retention_period(directory, days):
    assert get_retention_days(View(Founded(members=5, directory=directory).state)) == days
