"""lending: another schedule for what is still owed, with the borrower's word and the committee's."""

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as l
from protocol.contracts.lending.errors import DecisionError, LendingError, PrivacyError
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.answers import pick
from tests.protocol.calls import lending
from tests.protocol.contracts.lending_world import COMMITTEE1, OFFICER, Lender, check_lending
from tests.protocol.ledger_world import ALICE, BOB


def test_what_is_owed_gets_another_schedule_and_keeps_its_class() -> None:
    bank = Lender(floor_bp=0)
    loan = bank.borrow(ALICE)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day + 65, 5)
    assert bank.code(COMMITTEE1, lending.reschedule(loan)) == LendingError.NOTHING
    assert bank.code(BOB, lending.ask_plan(BOB, loan, rows=24)) == PrivacyError.NOT_CONCERNED
    assert bank.code(OFFICER, lending.ask_plan(OFFICER, loan, rows=24)) == LendingError.NO_LOAN
    assert bank.code(ALICE, lending.ask_plan(ALICE, loan, rows=61)) == LendingError.TERMS
    bank.do(ALICE, lending.ask_plan(ALICE, loan, rows=24))
    assert bank.code(ALICE, lending.reschedule(loan)) == LendingError.COMMITTEE
    owed, income = bank.now(loan).payoff, bank.balance(Chart.INTEREST_INCOME)
    assert bank.do(COMMITTEE1, lending.reschedule(loan)) == (24,)
    assert (
        pick(bank.now(loan), "days_late", "due", "payoff") == (0, 0, owed)
        and bank.balance(Chart.INTEREST_INCOME) == income
    )
    assert bank.stored(loan).loan_class == 2 and bank.stored(loan).is_suspended
    rows = bank.rows_of(loan)
    assert len(rows) == 24 and sum(row.principal for row in rows) == 120_000
    assert len(list(l.ARCHIVE.scan(View(bank.state), loan))) == 12
    check_lending(bank)
    for n, row in enumerate(rows[:4]):
        bank.days(row.due_day - bank.day, 5)
        bank.pay(ALICE, loan, row.principal + row.interest)
        state = bank.stored(loan)
        is_held = state.as_of < bank.loan(loan).restructured
        assert is_held == (n < 2) == (state.loan_class == 2) == state.is_suspended
        check_lending(bank)
    bank.do(OFFICER, lending.reverse(loan, event=4))
    assert bank.now(loan).due == rows[3].principal + rows[3].interest
    check_lending(bank)


def test_as_many_schedules_as_a_loan_may_have_and_one_more() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    bank.pay(ALICE, loan, 100)
    for n in range(l.RESCHEDULES_MAX):
        bank.do(ALICE, lending.ask_plan(ALICE, loan, rows=20 + n))
        bank.do(COMMITTEE1, lending.reschedule(loan))
    assert bank.code(ALICE, lending.ask_plan(ALICE, loan, rows=20)) == LendingError.TOO_MUCH
    assert bank.code(OFFICER, lending.reverse(loan, event=1)) == LendingError.NOT_REVERSIBLE
    check_lending(bank)


def test_the_class_is_held_for_so_many_days_and_not_one_more() -> None:
    bank = Lender(floor_bp=0, period_unit=1, every=120, rows_max=3)
    loan = bank.borrow(ALICE, rows=3)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day + 61, 5)
    bank.do(ALICE, lending.ask_plan(ALICE, loan, rows=3))
    bank.do(COMMITTEE1, lending.reschedule(loan))
    first = bank.day
    bank.days(l.HELD_DAYS - 1)
    bank.pay(BOB, loan, 1)
    assert bank.day == first + l.HELD_DAYS - 1
    assert bank.stored(loan).loan_class == 2 and bank.stored(loan).is_suspended
    bank.days(1)
    assert bank.stored(loan).loan_class == 0 and not bank.stored(loan).is_suspended
    check_lending(bank)


def test_the_committee_grants_a_named_number_of_instalments() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    bank.do(ALICE, lending.ask_plan(ALICE, loan, rows=24))
    assert bank.code(ALICE, lending.grant_plan(loan, 24)) == LendingError.COMMITTEE
    assert bank.code(COMMITTEE1, lending.grant_plan(loan, 23)) == DecisionError.OTHER_PLAN
    keep_gas_case(bank, by(COMMITTEE1, lending.grant_plan(loan, 24)))
    assert bank.do(COMMITTEE1, lending.grant_plan(loan, 24)) == (24,)
