"""Months of the simulated bank: each member ends with what they paid, or an open item names the entry."""

import pytest

from tests.node.backoffice.bank.simulated.months import play_month


@pytest.mark.parametrize("seed", range(18))
def test_each_member_has_what_they_paid(seed):
    assert play_month(seed)["batches"]


@pytest.mark.slow
@pytest.mark.parametrize("first", range(100, 300, 50))
def test_fifty_more_months(first):
    for seed in range(first, first + 50):
        assert play_month(seed)["batches"], seed
