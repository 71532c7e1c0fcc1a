"""A mistaken deposit is reversed once, by two people, and what the member has spent of it stays owed."""

import pytest

from protocol.contracts.allocation import Target
from protocol.contracts.assets.errors import DepositError
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.reversal_holds import ReversalError
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.teller import reversals
from protocol.contracts.teller.errors import TellerError
from protocol.contracts.teller.records import REASON_BYTES_MAX, REVERSAL_DAYS_MAX
from protocol.errors import Code
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import teller
from tests.protocol.contracts.controls.jobs import lend
from tests.protocol.contracts.teller.counter import (
    LARGE,
    LOAN,
    SAVINGS,
    SHARES,
    TILL2,
    assert_refused,
    book_of,
    by_two,
    current,
    deposit,
    newest,
    open_savings,
    owed,
    reversal,
    reverse,
    saved,
    spend,
    take,
    till,
    total,
)
from tests.protocol.founded import DAY, DOC, c, staffed


@pytest.fixture
def coop():
    return staffed()


@pytest.fixture
def member(coop):
    """Return a member who has nothing in the current account."""
    spend(coop, coop.members[20])
    return coop.members[20]


def test_the_worked_example_of_5000_typed_for_500(coop, member):
    coop.do(coop.till, c("assets.draw", coop.till, coop.bank, 1, 10_000_00, b"opening"))
    number, _ = take(coop, member, 5_000_00)
    spend(coop, member, 700_00)
    keep_gas_case(
        coop, by_two(coop.till, coop.treasurers[0], teller.reverse(coop.till.address, 1, number, "typo"))
    )
    reverse(coop, number)
    assert (current(coop, member), owed(coop, member), till(coop)) == (0, 700_00, 10_000_00)
    assert take(coop, member, 500_00)[1] == [(Target.CLAIM, 0, 500_00)]
    assert (current(coop, member), owed(coop, member), till(coop)) == (0, 200_00, 10_500_00)
    assert total(coop, Chart.OWED_BY_MEMBERS) == 200_00


def test_m6_a_plain_cash_in_is_reversed_too_and_the_next_one_repays_the_claim(coop, member):
    issued = coop.ask("assets", "asset", 1).issued
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, 5_000_00, b"R-9"))
    spend(coop, member, 100_00)
    coop.wait(DAY)
    reverse(coop, newest(coop))
    assert (owed(coop, member), till(coop), coop.ask("assets", "asset", 1).issued) == (100_00, 0, issued)
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, 500_00, b"R-10"))
    assert (current(coop, member), owed(coop, member)) == (400_00, 0)


def test_p2_a_deposit_for_the_wrong_member_ends_with_the_right_one(coop, member):
    stranger = coop.members[21]
    before, (number, _) = current(coop, stranger), take(coop, stranger, 800_00)
    coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 800_00, b"B-1"))
    assert_refused(coop, coop.till, reversal(coop, number), DepositError.TILL_SHORT)
    take(coop, member, 800_00)
    reverse(coop, number)
    assert (current(coop, stranger), current(coop, member), till(coop)) == (before, 800_00, 0)


def test_a_reversal_undoes_loan_payments_savings_and_shares(coop):
    member = coop.members[21]
    account, loan = open_savings(coop, member, 5_000_00), lend(coop, member)
    spend(coop, member)
    coop.wait(40 * DAY)
    due, held = book_of(coop, loan).count_due(), saved(coop, account)
    number, moves = take(coop, member, 2_000_00, (SAVINGS, account, 300_00), (SHARES, 1, 500_00))
    assert (LOAN, loan, due) in moves
    interest = saved(coop, account) - held - 300_00
    reverse(coop, number)
    assert (book_of(coop, loan).count_due(), saved(coop, account)) == (due, held + interest)
    assert (current(coop, member), owed(coop, member), till(coop)) == (0, 0, 0)


def test_a_loan_payment_that_was_already_reversed_is_not_reversed_again(coop):
    member = coop.members[21]
    loan = lend(coop, member)
    before, payoff = current(coop, member), book_of(coop, loan).count_payoff()
    number, _ = take(coop, member, 100_00, (LOAN, loan, 100_00))
    coop.checked(coop.loan_officers[0], c("lending.reverse", loan, book_of(coop, loan).state.events))
    reverse(coop, number)
    assert (current(coop, member), owed(coop, member), book_of(coop, loan).count_payoff()) == (
        before,
        0,
        payoff,
    )


def test_under_lending_3_a_loan_that_the_member_has_since_paid_off_stays_closed():
    """Reopening it would turn the payoff into an advance, which the member could have refunded."""
    coop = staffed(form=2)
    member = coop.members[21]
    loan = lend(coop, member)
    number, _ = take(coop, member, 100_00, (LOAN, loan, 100_00))
    coop.do(member, c("lending.repay", member, loan, book_of(coop, loan).count_payoff()))
    before = current(coop, member)
    reverse(coop, number)
    book = book_of(coop, loan)
    assert (book.loan.status, book.state.advance) == (LoanStatus.CLOSED, 0)
    assert (current(coop, member), owed(coop, member)) == (before - 100_00, 0)


@pytest.mark.parametrize("is_leaving", [False, True])
def test_a_loan_that_the_deposit_paid_off_is_reopened_even_if_the_member_is_leaving(coop, is_leaving):
    member = coop.members[21]
    loan = lend(coop, member)
    spend(coop, member)
    payoff = book_of(coop, loan).count_payoff()
    number, _ = take(coop, member, payoff, (LOAN, loan, 1), (LOAN, loan, payoff - 1))
    if is_leaving:
        coop.do(member, c("members.exit", member))
    reverse(coop, number)
    debts = book_of(coop, loan).count_payoff(), owed(coop, member)
    assert debts == (payoff, 0)


def test_savings_are_taken_back_only_as_far_as_they_are_not_locked(coop):
    member, borrower = coop.members[21:23]
    account = open_savings(coop, member, 1_000_00)
    spend(coop, member)
    number, _ = take(coop, member, 600_00, (SAVINGS, account, 600_00))
    loan = coop.do(borrower, c("lending.apply", borrower, 1, 2_500_00, 12, 1_000_000_00, ""))
    coop.do(member, c("security.offer_guarantee", member, loan, account, 1_400_00))
    reverse(coop, number)
    assert (saved(coop, account), owed(coop, member)) == (1_400_00, 400_00)


def test_a_death_does_not_stop_a_reversal(coop, member):
    number, _ = take(coop, member, 100_00)
    coop.checked(coop.registrar, c("members.report_death", coop.number[member], DOC))
    reverse(coop, number)
    assert (current(coop, member), owed(coop, member), till(coop)) == (0, 0, 0)


def test_a_frozen_account_owes_all_of_a_reversal(coop, member):
    coop.elect("compliance", [coop.members[25]])
    number, _ = take(coop, member, 100_00)
    coop.do(coop.members[25], c("assets.freeze", member, 1, DOC, coop.time + DAY))
    reverse(coop, number)
    assert (current(coop, member), owed(coop, member), till(coop)) == (100_00, 100_00, 0)


def test_a_reversal_gives_the_teller_the_days_limit_back(coop, member):
    reverse(coop, take(coop, member, 5_000_00)[0])
    assert coop.ask("assets", "cashier", coop.till.address, 1).cashed_in == 0


def test_a_second_an_unknown_or_an_unexplained_reversal_is_refused_and_changes_nothing(coop, member):
    number, _ = take(coop, member, 100_00)
    take(coop, member, 900_00)
    assert_refused(coop, coop.till, reversal(coop, number, " "), TellerError.NO_REASON)
    assert_refused(coop, coop.till, reversal(coop, number + 2), TellerError.NO_RECEIPT)
    first, _ = coop.file(coop.till, [], reversal(coop, number))
    assert_refused(coop, coop.till, reversal(coop, number), ReversalError.REVERSAL_FILED)
    assert coop.approve(coop.treasurers[0], first).results == (0,)
    assert_refused(coop, coop.till, reversal(coop, number), TellerError.UNDONE)
    assert current(coop, member) == till(coop) == 900_00
    coop.do(coop.till, deposit(coop, member, LARGE))
    assert_refused(coop, coop.till, reversal(coop, newest(coop)), TellerError.STILL_PENDING)
    (kind,) = [field.kind for field in reversals.reverse.arguments if field.name == "reason"]
    assert kind.holds("x" * REASON_BYTES_MAX) and not kind.holds("x" * (REASON_BYTES_MAX + 1))


def test_a_deposit_is_reversed_for_seven_days(coop, member):
    first, second = (take(coop, member, 100_00)[0] for _ in range(2))
    coop.wait(REVERSAL_DAYS_MAX * DAY)
    reverse(coop, first)
    coop.wait(DAY)
    assert_refused(coop, coop.till, reversal(coop, second), TellerError.TOO_OLD)


def test_nobody_reverses_alone_and_neither_the_teller_nor_the_member_approves(coop):
    member, treasurer, both = coop.treasurers
    coop.checked(coop.directors[-1], c("assets.set_cashier", both, 1, LARGE, LARGE, 25_000_00))
    coop.do(both, deposit(coop, member, 100_00, teller=both))
    call = c("teller.reverse", both, 1, 1, "typing error")
    for alone in (both, coop.till, member, treasurer):
        assert_refused(coop, alone, call, ControlsError.SIGNATURES)
    for outsider in (coop.members[25], coop.loan_officers[0]):
        assert_refused(coop, outsider, call, Code.ROLE)
        assert_refused(coop, outsider, c("teller.reverse", both, 1, 2, "no such receipt"), Code.ROLE)
    request, _ = coop.file(coop.till, [], call)
    for approver in (both, member, TILL2):
        assert coop.approve(approver, request).code == ControlsError.NOT_APPROVER
    assert coop.approve(treasurer, request).results == (0,)


def test_the_board_writes_off_a_claim(coop, member):
    number, _ = take(coop, member, 700_00)
    spend(coop, member)
    reverse(coop, number)
    expenses, write_off = total(coop, Chart.EXPENSES), c("teller.write_off", member, 1, 500_00)
    keep_gas_case(coop, gov(teller.write_off(member.address, 1, 1)))
    assert_refused(coop, coop.treasurers[0], write_off, Code.ROLE)
    assert_refused(coop, coop.directors[0], write_off, ControlsError.SIGNATURES)
    assert coop.resolve(write_off)[1] == 0
    assert (owed(coop, member), total(coop, Chart.EXPENSES)) == (200_00, expenses + 500_00)
    assert_refused(coop, coop.directors[0], write_off, TellerError.NOT_OWED)
