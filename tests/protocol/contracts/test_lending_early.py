"""Paying early is never punished: money waits for its instalment, unless a prepayment is asked for."""

import pytest

from protocol.contracts.lending.errors import LendingError, PrivacyError, RepaymentError
from protocol.contracts.lending.records import LoanStatus
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import lending
from tests.protocol.contracts.lending_world import check_sums
from tests.protocol.contracts.loan_coop import borrow, go_to, open_lender
from tests.protocol.founded import c


def lend(**keys):
    """Return a co-op on the day before the first instalment, 1,000.00 + 120.00, of a loan falls due."""
    coop = open_lender("2026-06-10", **keys)
    loan = borrow(coop, 12_000_00)
    go_to(coop, "2026-07-09")
    return coop, loan


def pay(coop, loan, amount, method="lending.repay", who=None):
    who = who or coop.borrower
    return coop.send(who, c(method, who, loan, amount)).code


def show(coop, loan):
    state = coop.ask("lending", "state", loan)
    return state.principal_out, state.advance, state.due, state.days_late


@pytest.mark.parametrize("rule", ["fewer instalments", "smaller instalments", "next instalments"])
@pytest.mark.parametrize("payer", [20, 21])
def test_an_instalment_paid_a_day_early_leaves_no_arrears(rule, payer):
    coop, loan = lend(paid_early=rule)
    assert pay(coop, loan, 1_120_00, who=coop.members[payer]) == 0
    assert show(coop, loan) == (12_000_00, 1_120_00, 0, 0)
    go_to(coop, "2026-07-20")
    assert show(coop, loan) == (11_000_00, 0, 0, 0)
    assert coop.ask("lending", "state", loan).penalty_charged == 0


def test_a_prepayment_repays_principal_and_leaves_the_waiting_instalment_alone():
    coop, loan = lend()
    pay(coop, loan, 1_120_00)
    keep_gas_case(coop, by(coop.borrower, lending.prepay(coop.borrower, loan, amount=3_000_00)))
    assert pay(coop, loan, 3_000_00, "lending.prepay") == 0
    assert show(coop, loan) == (9_000_00, 1_120_00, 0, 0)
    go_to(coop, "2026-07-20")
    assert show(coop, loan)[1:] == (0, 0, 0)
    assert coop.ask("lending", "rows", loan)[-1].principal == 0


def test_money_that_pays_the_loan_off_does_not_wait():
    coop, loan = lend()
    pay(coop, loan, coop.ask("lending", "state", loan).payoff)
    assert coop.ask("lending", "loan", loan).status == LoanStatus.CLOSED


@pytest.mark.parametrize("rule", ["fewer instalments", "smaller instalments", "next instalments"])
@pytest.mark.parametrize("is_daily", [False, True])
def test_money_that_all_but_pays_the_loan_off_leaves_no_arrears(rule, is_daily):
    coop, loan = lend(paid_early=rule, daily_interest=is_daily)
    pay(coop, loan, 12_000_00)  # as much as eleven instalments
    go_to(coop, "2027-05-20")
    state = coop.ask("lending", "state", loan)
    assert (state.due, state.penalty_charged, state.payoff) == (0, 0, 116_00)
    go_to(coop, "2027-06-10")
    assert show(coop, loan) == (0, 0, 116_00, 0)
    check_sums(coop, coop.product)


def test_a_reversal_replays_each_payment_as_it_was_meant():
    coop, loan = lend()
    pay(coop, loan, 5_00)
    pay(coop, loan, 1_120_00)
    pay(coop, loan, 3_000_00, "lending.prepay")
    coop.checked(coop.loan_officers[0], c("lending.reverse", loan, 1))
    assert show(coop, loan) == (9_000_00, 1_120_00, 0, 0)


def test_only_the_borrower_prepays_and_only_where_the_product_has_prepayments():
    coop, loan = lend(paid_early="next instalments")
    assert pay(coop, loan, 100, "lending.prepay") == RepaymentError.NO_PREPAYMENT
    assert pay(coop, loan, 100, "lending.prepay", coop.members[21]) == PrivacyError.NOT_CONCERNED
    assert pay(coop, loan, 100, "lending.prepay", coop.loan_officers[0]) == LendingError.NO_LOAN
    assert show(coop, loan) == (12_000_00, 0, 0, 0)


@pytest.mark.parametrize(
    ("day", "penalties"), [("2026-07-20", 2), ("2026-08-10", 1)], ids=["each late", "one skipped"]
)
def test_the_flat_penalty_is_owed_for_each_instalment_that_was_not_paid_in_its_time(day, penalties):
    coop, loan = lend(penalty="5.00", penalty_rate="0 %")
    go_to(coop, day)
    pay(coop, loan, 1_120_00)
    go_to(coop, "2026-08-19")
    assert coop.ask("lending", "state", loan).penalty_charged == penalties * 5_00
