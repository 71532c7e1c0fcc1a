"""Months of a paybill with a connector: each member ends with what they paid or were paid."""

import pytest

from tests.node.backoffice.bank.simulated.mpesa_months import play_mpesa_month
from tests.node.backoffice.connectors.conftest import paybill_coop  # noqa: F401


@pytest.mark.parametrize("seed", [1, 2])
def test_each_member_ends_with_exactly_their_money(paybill_coop, seed):  # noqa: F811
    assert play_mpesa_month(paybill_coop, seed)["paid"]


@pytest.mark.slow
def test_thirty_more_months(paybill_coop):  # noqa: F811
    assert all(play_mpesa_month(paybill_coop, seed)["pay_in"] for seed in range(3, 33))
