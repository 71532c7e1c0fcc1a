"""Member deposits, and the borrower's own savings as security for a loan."""

import pytest

from node.backoffice.terms.products import SAVINGS
from protocol.contracts.allocation import Target
from protocol.contracts.lending.errors import LendingError, PrivacyError
from protocol.contracts.lending.queries import query_decision
from protocol.contracts.savings.contract import VERSION_3
from protocol.contracts.savings.deposits import compute_arrears
from protocol.contracts.savings.errors import DepositsError, SavingsError
from protocol.contracts.savings.records import ProductKind, get_product, get_savings
from protocol.vm.records import replace, to_value
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import lending
from tests.protocol.contracts.loan_coop import go_to
from tests.protocol.contracts.settlement.leavers import (
    BOOK,
    DEPOSITS,
    EMERGENCY,
    NORMAL,
    PLAIN_DEPOSITS,
    accept,
    apply,
    balance,
    borrow,
    locked,
    offer,
    offer_loan,
    open_sacco,
    pay_off,
    save,
    set_balance,
)
from tests.protocol.contracts.teller import counter
from tests.protocol.founded import DAY, Founded, c


def test_deposits_take_money_at_any_time_and_give_none_back():
    coop, ada, *_ = open_sacco()
    account = save(coop, ada, 1_000_00, DEPOSITS)
    set_balance(coop, ada, 7)
    assert coop.do(ada, c("savings.deposit", ada, account, 7)) == 1_000_07
    calls = [c(f"savings.{name}", ada, account, 1) for name in ("withdraw", "give_notice", "queue_exit")]
    calls.append(c("savings.close", ada, account))
    assert {coop.send(ada, call).code for call in calls} == {DepositsError.ONLY_ON_EXIT}
    coop.do(ada, c("members.exit", ada))
    coop.wait(61 * DAY)
    assert {coop.send(ada, call).code for call in calls} == {DepositsError.ONLY_ON_EXIT}


def test_arrears_count_whole_months_of_own_contributions_and_cost_nothing():
    coop, ada, *_ = open_sacco()
    go_to(coop, "2026-10-20")
    account = save(coop, ada, 700_00, DEPOSITS)

    def count_on(day):
        go_to(coop, day)
        view = View(coop.state)
        return compute_arrears(get_savings(view, account), get_product(view, DEPOSITS), coop.today)

    assert [count_on(day) for day in ("2026-11-30", "2026-12-01", "2027-01-02")] == [0, 300_00, 800_00]
    assert coop.ask("savings", "account", account).balance == 707_00  # 73 days at 5 %
    set_balance(coop, ada, 800_00)
    coop.do(ada, c("savings.deposit", ada, account, 800_00))
    assert count_on("2027-01-31") == 0
    receipt, _ = counter.take(coop, ada, 5_000_00, (Target.SAVINGS, account, 5_000_00))
    assert count_on("2027-02-01") == 0
    counter.reverse(coop, receipt)
    assert count_on("2027-02-02") == 500_00


def test_deposits_earn_on_the_daily_balance_only():
    coop, *_ = open_sacco()
    with pytest.raises(AssertionError, match=r"savings\.basis"):
        offer(coop, SAVINGS, like="deposits", basis="lowest")


def test_a_chain_that_could_not_pay_deposits_out_refuses_the_product():
    coop = Founded(members=6, form=1)
    product = replace(get_product(View(coop.state), 1), kind=ProductKind.DEPOSITS)
    call = c("savings.create_product", (0,), *to_value(product))
    coop.take(VERSION_3)
    assert coop.by_founders(call) == DepositsError.NO_SETTLEMENT


def test_the_savings_that_qualified_a_loan_cannot_be_withdrawn():
    coop, ada, *_ = open_sacco()
    account = save(coop, ada, 4_000_00, BOOK)
    loan = borrow(coop, ada, 3_000_00, EMERGENCY, rows=3)
    assert coop.send(ada, c("savings.close", ada, account)).code == SavingsError.NOT_FREE
    assert coop.send(ada, c("savings.withdraw", ada, account, 1_000_01)).code == SavingsError.NOT_FREE
    coop.do(ada, c("savings.withdraw", ada, account, 1_000_00))
    pay_off(coop, ada, loan)
    assert coop.do(ada, c("savings.close", ada, account)) == 3_000_00


def test_a_product_without_the_lock_keeps_its_terms():
    coop, ada, *_ = open_sacco()
    account = save(coop, ada, 1_000_00, BOOK)
    borrow(coop, ada, 3_000_00, offer_loan(coop, multiple_of=[], lock_savings=False))
    assert coop.do(ada, c("savings.close", ada, account)) == 1_000_00


def test_the_sacco_templates_lend_against_deposits_and_lock_them():
    coop, *_ = open_sacco()
    options = [coop.ask("lending", "options", product) for product in (NORMAL, EMERGENCY)]
    assert [(one.multiple_of, one.lock_savings) for one in options] == [
        ((DEPOSITS,), True),
        ((DEPOSITS, BOOK), True),
    ]
    assert coop.ask("savings", "product", DEPOSITS).notice_days == 60


def test_deposits_allow_their_multiple_and_other_savings_do_not_count():
    coop, ada, *_ = open_sacco()
    save(coop, ada, 100_000_00)
    save(coop, ada, 1_000_00, BOOK)
    refused = coop.send(ada, c("lending.decide", apply(coop, ada, 300_000_01)))
    assert (refused.code, refused.reason.rule) == (LendingError.COMMITTEE, "lending.savings_multiple_bp")
    coop.do(ada, c("lending.decide", apply(coop, ada, 300_000_00)))


def test_the_lock_is_the_principal_divided_by_the_multiple_and_rounded_up():
    coop, ada, *_ = open_sacco()
    account, product = save(coop, ada, 5_000_00), offer_loan(coop, rate="0 %")
    loan = borrow(coop, ada, 10_000_00, product, rows=2)
    assert locked(coop, account) == coop.ask("lending", "own_savings", loan).parts[0].amount == 3_333_34
    coop.wait(32 * DAY)
    coop.do(ada, c("lending.repay", ada, loan, 5_000_00))
    assert locked(coop, account) == 1_666_67
    coop.checked(coop.loan_officers[0], c("lending.reverse", loan, 1))
    assert locked(coop, account) == 3_333_34
    coop.do(ada, c("lending.repay", ada, loan, 10_000_00))
    assert locked(coop, account) == 0


def test_savings_that_guarantee_a_loan_do_not_carry_another():
    coop, ada, bo, _ = open_sacco()
    account = save(coop, ada, 3_000_00)
    save(coop, bo, 1_000_00)
    borrow(coop, bo, 3_000_00, guarantees=[(ada, account, 2_000_00)])
    assert coop.send(ada, c("lending.decide", apply(coop, ada, 3_000_01))).code == LendingError.COMMITTEE
    borrow(coop, ada, 3_000_00)
    assert locked(coop, account) == 3_000_00


def test_what_is_locked_counts_as_cover_and_the_borrower_can_pledge_more():
    coop, ada, bo, _ = open_sacco()
    account, product = save(coop, ada, 10_000_00), offer_loan(coop, covered="100 %", rate="0 %")
    loan = apply(coop, ada, 9_000_00, product, rows=2)
    reason = coop.send(ada, c("lending.decide", loan)).reason
    assert (reason.rule, reason.limit, reason.actual) == ("lending.coverage_bp", 9_000_00, 3_000_00)
    assert coop.send(bo, c("lending.pledge_savings", bo, loan, 1)).code == PrivacyError.NOT_CONCERNED
    assert coop.send(ada, c("lending.pledge_savings", ada, loan, 9_000_01)).code == LendingError.TERMS
    keep_gas_case(coop, by(ada, lending.pledge_savings(ada, loan, amount=9_000_00)))
    coop.do(ada, c("lending.pledge_savings", ada, loan, 9_000_00), c("lending.decide", loan))
    assert coop.read(query_decision.question(loan)).findings.cover == 9_000_00
    assert (locked(coop, account), accept(coop, ada, loan).code, locked(coop, account)) == (0, 0, 9_000_00)
    assert coop.send(ada, c("lending.pledge_savings", ada, loan, 0)).code == LendingError.STATUS
    coop.wait(32 * DAY)
    coop.do(ada, c("lending.repay", ada, loan, 4_500_00))
    assert locked(coop, account) == 4_500_00


def test_savings_that_left_after_the_approval_stop_the_disbursement():
    coop, ada, *_ = open_sacco()
    account, loan = save(coop, ada, 3_000_00, BOOK), apply(coop, ada, 3_000_00, EMERGENCY)
    coop.do(ada, c("lending.decide", loan), c("savings.withdraw", ada, account, 1))
    assert accept(coop, ada, loan).code == LendingError.COMMITTEE


def test_set_off_takes_what_is_locked_before_any_guarantee():
    coop, ada, bo, _ = open_sacco()
    own, other = save(coop, ada, 2_000_00), save(coop, bo, 5_000_00, PLAIN_DEPOSITS)
    product = offer_loan(coop, rate="0 %", penalty_rate="0 %", enforced_after="40 days")
    borrow(coop, ada, 6_000_00, product, guarantees=[(bo, other, 4_000_00)])
    set_balance(coop, ada, 0)
    coop.wait(80 * DAY)
    accounts = [coop.ask("savings", "account", number) for number in (own, other)]
    assert [(one.balance, one.locked) for one in accounts] == [(0, 0), (1_000_00, 0)]
    assert balance(coop, ada) == 0
