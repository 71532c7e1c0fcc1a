"""lending, what it tells credit: fresh money counts nothing, a loss counts until it is paid, and after."""

import pytest

from protocol.contracts.credit import records as c
from protocol.contracts.credit.api import collect_facts
from protocol.contracts.credit.parts import Facts
from protocol.contracts.lending import records as l
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.records import LoanStatus
from protocol.vm.view import View
from tests.protocol.calls import lending, security
from tests.protocol.contracts.coop_world import DAY, HASH
from tests.protocol.contracts.lending_world import OFFICER, Lender, check_lending
from tests.protocol.contracts.test_lending_enforcement import Strict
from tests.protocol.ledger_world import ALICE, BOB


def facts(bank: Lender) -> Facts:
    return collect_facts(View(bank.state), bank.numbers[ALICE], bank.day)


def marks(bank: Lender) -> list[object]:
    return list(c.MARKS.scan(View(bank.state), bank.numbers[ALICE]))


@pytest.mark.parametrize(
    ("days", "principal", "counts"),
    [(0, 12_000, False), (l.FRESH_DAYS, 12_000, False), (l.FRESH_DAYS + 1, 12_000, True), (0, 9_461, True)],
)
def test_what_is_paid_with_another_loan_counts_nothing(days: int, principal: int, counts: bool) -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    row = bank.rows_of(loan)[0]
    assert row.principal == 9_462
    bank.days(row.due_day - bank.day - days)
    bank.borrow(ALICE, principal)
    bank.days(days)
    bank.pay(ALICE, loan, row.principal + row.interest)
    assert len(marks(bank)) == counts
    assert bank.rows_of(loan)[0].is_fresh is not counts
    bank.do(OFFICER, lending.reverse(loan, event=1))
    assert not marks(bank)
    check_lending(bank)


def test_a_row_that_an_advance_pays_counts_though_nobody_looked_that_day() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    row = bank.rows_of(loan)[0]
    bank.pay(ALICE, loan, row.principal + row.interest)
    bank.run(seconds=(row.due_day - bank.day + 3) * DAY)
    bank.run(seconds=DAY)
    assert bank.rows_of(loan)[0].paid_day == row.due_day and len(facts(bank).marks) == 1


def test_a_loss_counts_until_it_is_paid_and_as_late_as_it_was() -> None:
    bank = Strict(enforce_days=0)
    loan = bank.borrow_with()
    bank.lose_everything(ALICE)
    before = bank.score(ALICE)
    bank.wait_late(loan, 121)
    assert bank.loan(loan).status == LoanStatus.CHARGED_OFF
    lost = facts(bank)
    assert lost.in_use == 1_000 and len(lost.marks) == 1
    low = bank.score(ALICE)
    assert low < before
    bank.ok(bank.cash_in(ALICE, 900_000))
    bank.do(ALICE, lending.recover(ALICE, loan, amount=500_000))
    paid = facts(bank)
    assert paid.in_use == 0 and paid.marks == lost.marks
    check_lending(bank)


def test_a_loan_that_was_closed_with_security_is_not_opened_again() -> None:
    bank = Strict()
    loan = bank.borrow_with((BOB, 6_000))
    bank.pay(BOB, loan, 130_000)
    assert bank.loan(loan).status == LoanStatus.CLOSED
    assert bank.code(OFFICER, lending.reverse(loan, event=1)) == LendingError.NOT_REVERSIBLE
    other = bank.ask_for(ALICE)
    bank.do(ALICE, security.pledge_document(ALICE, other, HASH))
    bank.do(ALICE, lending.decide(other))
    bank.accept(ALICE, other)
    bank.pay(BOB, other, 130_000)
    bank.do(OFFICER, lending.reverse(other, event=1))
    assert bank.loan(other).status == LoanStatus.ACTIVE
    check_lending(bank)
