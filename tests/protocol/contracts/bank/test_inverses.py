"""A reversal gives back what a payment did to shares, charges, a claim or the budget."""

import pytest

from protocol.contracts.charging.owed import sum_owed
from protocol.contracts.charging.records import Price
from protocol.contracts.members.records import get_member
from protocol.contracts.shares.records import get_holding
from protocol.contracts.treasury.value_dates import Reason
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import (
    banked,
    by_two,
    items_of,
    total,
)
from tests.protocol.contracts.bank.late_statements import (
    bounce,
    december,
    moved_dates,
    post,
    year_end,
)
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.contracts.loan_coop import go_to
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import c


@pytest.fixture
def coop():
    return december()


def holding(coop):
    view, member = View(coop.state), coop.number[coop.ada]
    found = get_holding(view, member, 1)
    return found.count, found.instalment, get_member(view, member).shares_paid


@pytest.mark.parametrize(
    ("amount", "left"), [(10_200_00, (5, 0, 2_500_00)), (300_00, (24, 400_00, 12_000_00))]
)
def test_a_reversal_cancels_the_shares_that_the_payment_bought(coop, amount, left):
    bounce(coop, post(coop, 10_200_00, "SHARES", coop.number[coop.ada]), -amount)
    assert (holding(coop), total(coop, 1630), leavers.balance(coop, coop.ada)) == (left, 0, 0)


def test_pledged_shares_stay_and_are_owed(coop):
    entry = post(coop, 10_000_00, "SHARES", coop.number[coop.ada])
    coop.do(coop.ada, c("shares.pledge", coop.ada, 1, 9, coop.bo))
    bounce(coop, entry)
    assert (holding(coop), total(coop, 1630)) == ((9, 0, 4_500_00), 2_000_00)


@pytest.mark.parametrize("amount", [90_00, 60_00])
def test_charges_are_owed_again_and_leave_the_income_with_their_tax(coop, amount):
    decide(coop, price=Price(amount=50_00, tax_bp=2_000))
    go_to(coop, "2027-02-03")
    entry = post(coop, 90_00, "MEMBER", coop.number[coop.ada])
    income, tax = total(coop, 4020), total(coop, 2090)
    bounce(coop, entry, -amount)
    assert sum_owed(View(coop.state), coop.ada.address, 1, coop.today) == 30_00 + amount
    assert (income - total(coop, 4020), tax - total(coop, 2090)) == (amount * 5 // 6, amount // 6)
    assert total(coop, 1630) == 0


def test_a_repaid_claim_is_owed_again_with_its_age_and_its_allowance():
    coop = banked()
    ada = coop.members[20]
    go_to(coop, "2026-11-20")
    first = post(coop, 30_000_00, "MEMBER", coop.number[ada])
    leavers.set_balance(coop, ada, 0)
    bounce(coop, first)
    go_to(coop, "2027-01-05")
    before = year_end(coop)
    second = post(coop, 40_000_00, "MEMBER", coop.number[ada], "2026-12-20")
    assert not {1190, 1630, 5030} & year_end(coop).keys()
    bounce(coop, second, day="2026-12-23")
    go_to(coop, "2027-01-06")
    assert (year_end(coop), total(coop, 1630), total(coop, 5030)) == (before, 30_000_00, 10_500_00)


def owe(coop, who, amount, day, bounced=None, posted=None):
    """Let somebody spend a cheque on the day on which it is credited, and let it bounce."""
    go_to(coop, day)
    cheque = post(coop, amount, "MEMBER", coop.number[who])
    leavers.set_balance(coop, who, 0)
    go_to(coop, posted or day)
    bounce(coop, cheque, day=bounced)


def test_a_claim_ages_from_the_day_on_which_the_bank_took_the_money_back():
    coop = december()
    owe(coop, coop.ada, 100_000_00, "2026-12-01", "2026-12-01", "2027-01-05")
    go_to(coop, "2027-01-06")
    assert (total(coop, 5030), year_end(coop).get(5030)) == (35_000_00, None)  # 36 and 30 days
    coop = banked()
    owe(coop, coop.members[20], 100_000_00, "2026-11-17", "2026-11-20", "2027-01-05")
    go_to(coop, "2027-01-06")
    assert (total(coop, 5030), year_end(coop)[5030]) == (35_000_00, 35_000_00)


def test_late_money_repays_a_claim_that_arose_after_its_value_date_only_in_the_night():
    coop = december()
    owe(coop, coop.bo, 50_000_00, "2026-12-20")
    owe(coop, coop.ada, 20_000_00, "2027-01-02")
    post(coop, 20_000_00, "MEMBER", coop.number[coop.ada], "2026-12-28")
    go_to(coop, "2027-01-03")
    assert (year_end(coop)[1630], total(coop, 1630)) == (50_000_00, 50_000_00)


def test_money_of_the_old_year_that_repays_more_than_that_year_was_owed_is_reported():
    coop = december()
    owe(coop, coop.ada, 10_000_00, "2026-12-20")
    go_to(coop, "2027-01-02")
    cheque = post(coop, 30_000_00, "MEMBER", coop.number[coop.ada])
    leavers.set_balance(coop, coop.ada, 0)
    bounce(coop, cheque)
    post(coop, 40_000_00, "MEMBER", coop.number[coop.ada], "2026-12-28")
    assert (year_end(coop)[1630], total(coop, 1630)) == (10_000_00, 0)
    assert moved_dates(coop) == [(30_000_00, 5, Reason.LATER_CLAIM)]


@pytest.mark.parametrize("is_returned", [True, False])
def test_a_payment_from_the_budget_comes_back_to_its_line(coop, is_returned):
    before = coop.ask("treasury", "line", 1), total(coop, 3030)
    entry = post(coop, -4_000_00, "BUDGET_LINE", 1)
    if is_returned:
        bounce(coop, entry)
    else:
        assert by_two(coop, c("bank.reopen", *items_of(coop, entry))) == 0
    assert (coop.ask("treasury", "line", 1), total(coop, 3030)) == before
    assert [total(coop, one) for one in (5020, 2180, 1620)] == [0, 0, 0 if is_returned else 4_000_00]
