"""lending: products, applications, decisions, disbursement, and repayments in every order."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as l
from protocol.contracts.lending.decisions import find_referral, find_refusal
from protocol.contracts.lending.errors import LendingError, PrivacyError
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.queries import query_decision
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.members.errors import MembersError
from protocol.errors import Code
from protocol.finance.allocation import FutureRule
from protocol.finance.day_count import DayCount
from protocol.finance.schedule import Method
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.protocol.calls import auth, lending, members, savings
from tests.protocol.contracts.coop_world import BOARD1, HASH, REGISTRAR
from tests.protocol.contracts.lending_world import COMMITTEE1, COMMITTEE2, OFFICER, Lender, check_lending
from tests.protocol.ledger_world import ALICE, BOB, CAROL, Person

# --- borrowing


def test_a_loan_is_asked_for_decided_accepted_and_paid_out_in_one_block() -> None:
    bank = Lender(fee_flat=500, fee_bp=100)
    loan = bank.ask_for(ALICE)
    before = bank.free(ALICE)
    assert bank.do(ALICE, lending.decide(loan)) == (LoanStatus.APPROVED,)
    assert bank.accept(ALICE, loan) == 120_000 - 500 - 1_200
    assert bank.free(ALICE) == before + 120_000 - 1_700
    assert bank.balance(Chart.LOANS) == 120_000 and bank.balance(Chart.FEE_INCOME) == -1_700
    assert bank.balance(Chart.LOSS_ALLOWANCE) == -1_200 == -bank.balance(Chart.PROVISIONS)
    rows = bank.rows_of(loan)
    assert [row.principal + row.interest for row in rows[:-1]] == [10_662] * 11
    assert sum(row.principal for row in rows) == 120_000
    check_lending(bank)


def test_a_quote_says_what_it_costs() -> None:
    bank = Lender(fee_flat=1_000)
    quote = bank.ask("lending", "quote", 1, 120_000, 12, bank.day)
    assert type(quote.interest) is int and type(quote.rate_ppm) is int
    assert (quote.fee, len(quote.rows)) == (1_000, 12) and quote.service == 120_000 + quote.interest
    assert 120_000 < quote.rate_ppm < 160_000


def test_a_decision_can_be_made_again_from_its_record() -> None:
    bank = Lender(dsr_bp=3_000)
    loan = bank.borrow(ALICE)
    record = bank.read(query_decision.question(loan))
    assert record.is_automatic is True
    found = record.findings
    kept = get_product(View(bank.state), 1)
    assert find_refusal(kept, found) is None and find_referral(kept, 120_000, found) is None
    assert found.debt == 120_000 and found.income == 1_000_000 and found.loans == 0


def test_debt_is_what_is_out_of_other_loans_and_the_new_one() -> None:
    bank = Lender(auto_max=199_999)
    bank.borrow(ALICE, 100_000)
    assert bank.code(ALICE, lending.decide(bank.ask_for(ALICE, 100_000))) == LendingError.COMMITTEE
    loan = bank.ask_for(ALICE, 99_999)
    assert bank.do(ALICE, lending.decide(loan)) == (LoanStatus.APPROVED,)
    assert bank.ask("lending", "decision", loan).debt == 199_999


@pytest.mark.parametrize(
    ("changes", "rule", "limit"),
    [
        ({"months_min": 1}, "lending.months", 1),
        ({"shares_min": 1}, "lending.shares", 1),
        ({"dsr_bp": 1_279}, "lending.dsr_bp", 1_279),
        ({"exposure_bp": 239}, "lending.exposure_bp", 239),
    ],
)
def test_who_is_not_eligible_hears_why(changes: dict[str, Any], rule: str, limit: int) -> None:
    bank = Lender(**changes)
    asked = bank.tx(
        lending.apply(ALICE, product=1, principal=120_000, rows=12, income=1_000_000, purpose=""),
        actors=(ALICE,),
    )
    receipt = bank.failed(asked)
    assert receipt.code == LendingError.NOT_ELIGIBLE
    assert receipt.reason is not None and (receipt.reason.rule, receipt.reason.limit) == (rule, limit)


def test_eligible_at_the_limit() -> None:
    bank = Lender(dsr_bp=1_280, exposure_bp=240)
    bank.borrow(ALICE)


def test_as_many_loans_as_the_product_lets_and_one_more() -> None:
    bank = Lender(loans_max=1)
    bank.borrow(ALICE)
    refused = lending.apply(ALICE, product=1, principal=120_000, rows=12, income=1_000_000, purpose="")
    assert bank.code(ALICE, refused) == LendingError.NOT_ELIGIBLE


def test_who_is_suspended_gets_no_new_loan() -> None:
    bank = Lender()
    loan = bank.ask_for(ALICE)
    bank.do(BOARD1, members.suspend(bank.numbers[ALICE], HASH))
    assert (
        bank.code(ALICE, lending.apply(ALICE, product=1, principal=2_000, rows=12, income=2_000, purpose=""))
        == LendingError.NOT_ELIGIBLE
    )
    assert bank.code(ALICE, lending.decide(loan)) == LendingError.NOT_ELIGIBLE


def test_who_owes_cannot_leave() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    bank.do(ALICE, members.exit(ALICE))
    assert bank.code(REGISTRAR, members.leave(bank.numbers[ALICE])) == MembersError.OBLIGED
    bank.pay(BOB, loan, 130_000)
    bank.do(REGISTRAR, members.leave(bank.numbers[ALICE]))


def test_beyond_the_policy_a_committee_decides_without_the_borrower() -> None:
    bank = Lender(auto_max=119_999)
    loan = bank.ask_for(ALICE)
    assert bank.code(ALICE, lending.decide(loan)) == LendingError.COMMITTEE
    assert bank.code(BOB, lending.approve(loan)) == PrivacyError.NOT_CONCERNED
    assert bank.code(OFFICER, lending.approve(loan)) == LendingError.COMMITTEE
    assert bank.do(COMMITTEE1, lending.approve(loan)) == (LoanStatus.APPLIED,)
    assert bank.code(COMMITTEE1, lending.approve(loan)) == LendingError.COMMITTEE
    assert bank.do(COMMITTEE2, lending.approve(loan)) == (LoanStatus.APPROVED,)
    bank.accept(ALICE, loan)
    assert bank.ask("lending", "decision", loan).is_automatic is False


def test_an_insider_is_decided_on_by_others() -> None:
    bank = Lender(approvals=1)
    bank.gov(auth.grant_role(ALICE, "credit"))
    loan = bank.ask_for(ALICE)
    assert bank.code(ALICE, lending.decide(loan)) == LendingError.COMMITTEE
    assert bank.code(ALICE, lending.approve(loan)) == LendingError.COMMITTEE
    assert bank.do(COMMITTEE1, lending.approve(loan)) == (LoanStatus.APPROVED,)


def test_own_savings_carry_what_the_policy_decides() -> None:
    bank = Lender(savings_multiple_bp=30_000)
    loan = bank.ask_for(ALICE, 3_000)
    assert bank.code(ALICE, lending.decide(loan)) == LendingError.COMMITTEE
    from tests.protocol.contracts.savings_world import product as savings_product

    bank.gov(savings_product())
    bank.do(ALICE, savings.open(ALICE, product=1, amount=999))
    assert bank.code(ALICE, lending.decide(loan)) == LendingError.COMMITTEE
    bank.do(ALICE, savings.deposit(ALICE, account=1, amount=1))
    assert bank.do(ALICE, lending.decide(loan)) == (LoanStatus.APPROVED,)


def test_rejected_and_taken_back() -> None:
    bank = Lender()
    loan = bank.ask_for(ALICE)
    assert bank.code(BOB, lending.reject(loan)) == PrivacyError.NOT_CONCERNED
    assert bank.code(OFFICER, lending.reject(loan)) == LendingError.COMMITTEE
    assert bank.do(COMMITTEE1, lending.reject(loan)) == (LoanStatus.REJECTED,)
    assert bank.code(ALICE, lending.withdraw(ALICE, loan)) == LendingError.STATUS
    other = bank.ask_for(ALICE)
    assert bank.code(BOB, lending.withdraw(BOB, other)) == PrivacyError.NOT_CONCERNED
    assert bank.code(OFFICER, lending.withdraw(OFFICER, other)) == LendingError.NO_LOAN
    assert bank.do(ALICE, lending.withdraw(ALICE, other)) == (LoanStatus.WITHDRAWN,)


def test_only_the_exact_terms_of_the_day_are_accepted() -> None:
    bank = Lender()
    loan = bank.ask_for(ALICE)
    bank.do(ALICE, lending.decide(loan))
    terms = bank.terms(loan)
    assert bank.code(ALICE, lending.accept(ALICE, loan, HASH, annual_ppm=1)) == LendingError.TERMS_CHANGED
    bank.days(1)
    assert bank.code(ALICE, lending.accept(ALICE, loan, *terms)) == LendingError.TERMS_CHANGED
    bank.days(l.OFFER_DAYS, 10)
    terms = bank.terms(loan)
    assert bank.code(ALICE, lending.accept(ALICE, loan, *terms)) == LendingError.STATUS


def test_no_more_is_lent_than_is_liquid() -> None:
    bank = Lender(principal_max=10_000_000, auto_max=10_000_000)
    loan = bank.ask_for(ALICE, 5_000_031)
    bank.do(ALICE, lending.decide(loan))
    terms = bank.terms(loan)
    assert bank.code(ALICE, lending.accept(ALICE, loan, *terms)) == LendingError.NO_FUNDS
    bank.borrow(BOB, 5_000_030)


def test_a_closed_product_and_what_a_product_does_not_lend() -> None:
    bank = Lender(cap_bp=100)
    for principal, rows in ((1_999, 12), (1_000_001, 12), (2_000, 61), (120_000, 12)):
        assert (
            bank.code(
                ALICE, lending.apply(ALICE, product=1, principal=principal, rows=rows, income=0, purpose="")
            )
            == LendingError.TERMS
        )
    bank.gov(lending.close_product(product=1))
    assert (
        bank.code(ALICE, lending.apply(ALICE, product=1, principal=2_000, rows=1, income=0, purpose=""))
        == LendingError.NO_PRODUCT
    )
    assert bank.code(ALICE, lending.decide(loan=1)) == LendingError.NO_LOAN


# --- paying


def test_every_instalment_on_its_day_closes_the_loan() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    for row in bank.rows_of(loan):
        bank.days(row.due_day - bank.day)
        assert bank.now(loan).due == row.principal + row.interest
        bank.pay(ALICE, loan, row.principal + row.interest)
        check_lending(bank)
    assert bank.loan(loan).status == LoanStatus.CLOSED
    assert -bank.balance(Chart.INTEREST_INCOME) == bank.loan(loan).interest
    assert all(not bank.balance(c) for c in (Chart.LOANS, Chart.INTEREST_RECEIVABLE, Chart.LOSS_ALLOWANCE))
    assert bank.code(ALICE, lending.repay(ALICE, loan, amount=1)) == LendingError.STATUS


def test_interest_is_income_every_day() -> None:
    bank = Lender(day_count=int(DayCount.ACT_360), rate_ppm=360_000)
    bank.borrow(ALICE, 100_000, 1)
    bank.days(10)
    assert bank.balance(Chart.INTEREST_RECEIVABLE) in (900, 1_000)
    check_lending(bank)


@pytest.mark.parametrize("rule", list(FutureRule))
def test_too_much_pays_it_off_and_the_rest_goes_back(rule: FutureRule) -> None:
    bank = Lender(early_rule=int(rule))
    loan = bank.borrow(ALICE)
    bank.days(40)
    payoff = bank.now(loan).payoff
    assert bank.pay(BOB, loan, payoff + 77) == 0
    assert bank.loan(loan).status == LoanStatus.CLOSED and bank.balance(Chart.ESCROW) == -77
    check_lending(bank)
    before = bank.free(ALICE)
    assert bank.do(ALICE, lending.refund(ALICE, loan)) == (77,)
    assert bank.free(ALICE) == before + 77
    assert bank.code(ALICE, lending.refund(ALICE, loan)) == LendingError.NOTHING
    check_lending(bank)


def test_what_is_paid_early_waits_for_the_next_row() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    rows = bank.rows_of(loan)
    bank.pay(ALICE, loan, 11_000)
    assert bank.balance(Chart.ESCROW) == -11_000
    bank.days(rows[0].due_day - bank.day)
    assert bank.now(loan).due == 0 and bank.balance(Chart.ESCROW) == -(
        11_000 - rows[0].principal - rows[0].interest
    )
    check_lending(bank)


def test_early_money_makes_instalments_smaller_or_fewer() -> None:
    found = {}
    for rule in (FutureRule.REDUCE_INSTALMENT, FutureRule.REDUCE_TERM):
        bank = Lender(early_rule=int(rule))
        loan = bank.borrow(ALICE)
        bank.days(bank.rows_of(loan)[0].due_day - bank.day)
        bank.pay_early(ALICE, loan, bank.rows_of(loan)[0].principal + bank.rows_of(loan)[0].interest + 50_000)
        check_lending(bank)
        found[rule] = [row.principal + row.interest for row in bank.rows_of(loan)[1:]]
        for n, row in enumerate(bank.rows_of(loan)):
            if n and bank.loan(loan).status == LoanStatus.ACTIVE:
                bank.days(row.due_day - bank.day, 5)
                bank.pay(ALICE, loan, max(bank.now(loan).due, 1))
        assert bank.loan(loan).status == LoanStatus.CLOSED
        check_lending(bank)
    smaller, fewer = found[FutureRule.REDUCE_INSTALMENT], found[FutureRule.REDUCE_TERM]
    assert max(smaller) < 6_000 and min(smaller) > 5_000
    assert fewer[0] == 10_662 and fewer[-1] == 0


def test_what_is_due_is_paid_as_far_as_there_is_money_and_no_more() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    row = bank.rows_of(loan)[0]
    assert bank.do(ALICE, lending.pay_due(ALICE, loan, at_most=50_000)) == (0,)
    bank.days(row.due_day - bank.day)
    assert bank.do(ALICE, lending.pay_due(ALICE, loan, at_most=1_000)) == (1_000,)
    assert bank.do(ALICE, lending.pay_due(ALICE, loan, at_most=50_000)) == (
        row.principal + row.interest - 1_000,
    )
    assert bank.do(ALICE, lending.pay_due(ALICE, loan, at_most=50_000)) == (0,)
    check_lending(bank)


# --- late


def test_classes_follow_the_days_and_what_is_set_aside_follows_the_classes() -> None:
    bank = Lender(floor_bp=0)
    loan = bank.borrow(ALICE)
    first = bank.rows_of(loan)[0].due_day
    bank.days(first - bank.day + 30)
    assert (bank.stored(loan).loan_class, bank.balance(Chart.LOSS_ALLOWANCE)) == (0, -1_200)
    for late, bp in ((31, 500), (61, 2_500), (91, 5_000), (181, 7_500)):
        bank.days(first + late - bank.day)
        assert bank.balance(Chart.LOSS_ALLOWANCE) == -120_000 * bp // 10_000
        check_lending(bank)
    assert bank.now(loan).days_late == 181


def test_the_floor_sets_more_aside_than_the_classes_do() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day + 31)
    assert bank.balance(Chart.LOSS_ALLOWANCE) == -42_000
    bank.pay(ALICE, loan, bank.now(loan).due)
    bank.days(1)
    assert bank.balance(Chart.LOSS_ALLOWANCE) > -1_200
    check_lending(bank)


def test_interest_is_no_income_from_substandard_on_until_it_is_paid() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day + 61)
    earned = bank.balance(Chart.INTEREST_INCOME)
    bank.days(100)
    assert bank.balance(Chart.INTEREST_INCOME) == earned
    bank.pay(ALICE, loan, bank.now(loan).due)
    assert bank.balance(Chart.INTEREST_INCOME) < earned
    now = bank.balance(Chart.INTEREST_INCOME)
    bank.days(5)
    assert bank.balance(Chart.INTEREST_INCOME) < now
    check_lending(bank)


def test_penalties_arise_after_grace_and_stop_at_the_cap() -> None:
    bank = Lender(grace_days=5, penalty_flat=100, penalty_ppm=1_000, cap_bp=1_000)
    loan = bank.borrow(ALICE)
    first = bank.rows_of(loan)[0]
    bank.days(first.due_day - bank.day + 5)
    assert bank.now(loan).due == first.principal + first.interest
    bank.days(1)
    assert bank.now(loan).due == first.principal + first.interest + 100
    bank.days(3)
    charged = 100 + (3 * first.principal * 1_000 + 500_000) // 1_000_000
    assert bank.now(loan).due == first.principal + first.interest + charged
    check_lending(bank)
    bank.days(300, 3)
    assert bank.loan(loan).interest + bank.stored(loan).penalty_charged <= 12_000
    bank.days(30, 3)
    assert bank.loan(loan).interest + bank.stored(loan).penalty_charged == 12_000
    check_lending(bank)


def test_penalties_are_forgiven_within_a_limit() -> None:
    bank = Lender(penalty_flat=1_500)
    loan = bank.borrow(ALICE)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day + 2)
    assert bank.code(ALICE, lending.waive(loan, of_interest=False, amount=1)) == Code.ROLE
    assert bank.code(OFFICER, lending.waive(loan, of_interest=False, amount=1_001)) == LendingError.TOO_MUCH
    assert bank.do(OFFICER, lending.waive(loan, of_interest=False, amount=1_000)) == (500,)
    assert bank.code(OFFICER, lending.waive(loan, of_interest=False, amount=501)) == LendingError.TOO_MUCH
    assert bank.balance(Chart.PENALTY_INCOME) == -500
    check_lending(bank)


def test_a_day_without_due_rows_asks_for_no_loan() -> None:
    bank = Lender()
    for who in (ALICE, BOB, CAROL):
        bank.borrow(who)
    before = {n: bank.stored(n).as_of for n in (1, 2, 3)}
    bank.days(10)
    assert {n: bank.stored(n).as_of for n in (1, 2, 3)} == before
    check_lending(bank)


def test_a_product_without_loans_runs_no_job() -> None:
    bank = Lender()
    assert bank.ask("lending", "total", 1).job == 0
    loan = bank.borrow(ALICE)
    assert bank.ask("lending", "total", 1).job
    bank.pay(ALICE, loan, 125_000)
    bank.days(2)
    assert bank.ask("lending", "total", 1).job == 0
    bank.do(OFFICER, lending.reverse(loan, event=1))
    assert bank.ask("lending", "total", 1).job
    check_lending(bank)


# --- reversal


def test_a_reversal_gives_the_history_without_the_payment() -> None:
    bank, other = (Lender(penalty_flat=50, penalty_ppm=500, grace_days=3) for _ in range(2))
    loan = bank.borrow(ALICE)
    assert other.borrow(ALICE) == loan
    for world in (bank, other):
        world.days(35)
    bank.pay(BOB, loan, 10_662)
    other.run()
    for world in (bank, other):
        world.days(30)
        world.pay(ALICE, loan, 12_000)
        world.days(40)
        world.pay(ALICE, loan, 5_000)
    before = bank.free(BOB)
    bank.do(OFFICER, lending.reverse(loan, event=1))
    assert bank.free(BOB) == before + 10_662
    other.run()
    assert bank.code(OFFICER, lending.reverse(loan, event=1)) == LendingError.NO_EVENT
    assert bank.code(OFFICER, lending.reverse(loan, event=9)) == LendingError.NO_EVENT
    assert replace(bank.stored(loan), events=0, next_day=0, notices=0) == replace(
        other.stored(loan), events=0, next_day=0, notices=0
    )
    assert bank.rows_of(loan) == other.rows_of(loan)
    for world in (bank, other):
        world.days(1)
        world.pay(ALICE, loan, 1)  # books the penalty in both, since the night visits only the replayed loan
    assert bank.books() == other.books()
    check_lending(bank)


def test_the_payment_that_closed_a_loan_is_reversed() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    bank.pay(BOB, loan, 125_000)
    assert bank.loan(loan).status == LoanStatus.CLOSED
    bank.do(ALICE, lending.refund(ALICE, loan))
    assert bank.code(OFFICER, lending.reverse(loan, event=1)) == LendingError.NOT_REVERSIBLE
    other = bank.borrow(BOB)
    bank.pay(BOB, other, 125_000)
    bank.do(OFFICER, lending.reverse(other, event=1))
    assert bank.loan(other).status == LoanStatus.ACTIVE and bank.now(other).payoff == 120_000
    check_lending(bank)


# --- properties

amounts = st.lists(st.tuples(st.integers(0, 45), st.integers(1, 40_000)), min_size=1, max_size=6)
kinds = st.sampled_from(list(FutureRule))


@settings(max_examples=12, deadline=None)
@given(amounts, kinds, st.sampled_from(list(DayCount)), st.sampled_from((ALICE, BOB)))
def test_two_payments_on_a_day_are_one(
    steps: list[tuple[int, int]], rule: FutureRule, convention: DayCount, payer: Person
) -> None:
    changes: dict[str, Any] = {
        "early_rule": int(rule),
        "day_count": int(convention),
        "penalty_flat": 30,
        "penalty_ppm": 700,
        "grace_days": 2,
    }
    whole, split = Lender(**changes), Lender(**changes)
    loan = whole.borrow(ALICE)
    assert split.borrow(ALICE) == loan
    for days, amount in steps:
        for world in (whole, split):
            world.days(days, 9)
        if whole.loan(loan).status == LoanStatus.CLOSED:
            break
        whole.pay_early(payer, loan, amount)
        whole.run()
        split.pay_early(payer, loan, amount - amount // 3)
        if amount // 3 and split.loan(loan).status == LoanStatus.ACTIVE:
            split.pay_early(payer, loan, amount // 3)
        else:
            split.run()
            if amount // 3:
                return  # the rest has nothing to pay any more
        assert replace(whole.stored(loan), events=0) == replace(split.stored(loan), events=0)
        assert whole.rows_of(loan) == split.rows_of(loan)
        assert whole.books() == split.books()
    check_lending(whole)


@settings(max_examples=15, deadline=None)
@given(
    st.lists(
        st.tuples(
            st.sampled_from((ALICE, BOB, CAROL)), st.integers(0, 70), st.integers(0, 60_000), st.booleans()
        ),
        max_size=9,
    ),
    kinds,
    st.sampled_from([Method.EQUAL_INSTALMENT, Method.EQUAL_PRINCIPAL, Method.BULLET]),
    st.sampled_from(list(DayCount)),
)
def test_sums_are_those_of_all_loans_whatever_happens(
    steps: list[tuple[Person, int, int, bool]], rule: FutureRule, method: Method, convention: DayCount
) -> None:
    bank = Lender(
        early_rule=int(rule),
        method=int(method),
        day_count=int(convention),
        penalty_flat=30,
        penalty_ppm=700,
        grace_days=2,
        grace_principal=1,
        grace_interest=1,
        interest_free=1,
    )
    loans = {who: bank.borrow(who, 60_000 + 7 * n, 6) for n, who in enumerate((ALICE, BOB, CAROL))}
    for who, days, amount, is_reversed in steps:
        bank.days(days, 7)
        if amount:
            pay = lending.repay if who is CAROL or rule == FutureRule.NEXT else lending.prepay
            bank.code(who, pay(who, loans[who], amount))
        if is_reversed:
            bank.code(OFFICER, lending.reverse(loans[who], event=1))
        check_lending(bank)
