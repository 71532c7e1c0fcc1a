"""A reversal that cannot take its deposit back counts like a shortage."""

import pytest

from protocol.contracts.assets.receipts import count_receipts
from protocol.vm.view import View
from tests.protocol.contracts.controls.office import open_office, read_shillings
from tests.protocol.founded import DAY, FORM, c


def deposit_and_reverse(coop, member, friend=None):
    """Have a teller and a treasurer credit a full till and reverse that; returns as `Founded.file`."""
    coop.wait(DAY)
    hold = coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, 250_000_00, coop.ref()))
    coop.do(coop.till, c("assets.confirm_cash", hold), beside=coop.treasurers[:1])
    if friend:
        coop.do(member, c("assets.transfer", member, friend, 1, 260_000_00, None))
    receipt = count_receipts(View(coop.state), coop.till.address, 1)
    return coop.file(coop.till, coop.treasurers[:1], c("teller.reverse", coop.till, 1, receipt, "A mistake"))


@pytest.mark.parametrize("form", [2, FORM])
def test_spent_deposits_take_a_third_officer_beyond_the_review_limit(form):
    coop = open_office(form)
    friend, *members = coop.members[20:24]
    (_, first), (_, second), (request, third) = [deposit_and_reverse(coop, one, friend) for one in members]
    assert (first, second, bool(third)) == (0, 0, form == FORM)
    if third:
        assert coop.ask("assets", "cashier", coop.till.address, 1).float == 250_000_00
        assert coop.approve(coop.supervisor, request).results == (0,)
    assert coop.ask("assets", "cashier", coop.till.address, 1).float == 0


def test_two_officers_correct_any_deposit_that_is_still_there():
    coop = open_office()
    member = coop.members[20]
    assert [deposit_and_reverse(coop, member)[1] for _ in range(3)] == [0, 0, 0]
    assert read_shillings(coop, member) == 10_000
