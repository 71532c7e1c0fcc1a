"""A loan, account or request that a daily job cannot process is deferred and named, and the others go on."""

import pytest

from protocol.contracts.deferrals import list_deferred
from protocol.contracts.ledger.accounts import FROZEN_IN
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import daily_job
from protocol.contracts.lending import records as loans
from protocol.contracts.lending.events import FellDue
from protocol.contracts.savings import exits, methods
from protocol.contracts.shares import queue
from protocol.errors import Code
from protocol.params import JOB_GAS_MAX
from protocol.vm.context import fail
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.bench.gas_cases import Case, keep_gas_case
from tests.planted_faults import Planted
from tests.protocol.calls import as_vote, ledger, registry, savings, shares
from tests.protocol.contracts.coop_world import DAY, check_books
from tests.protocol.contracts.lending_world import Lender, check_lending
from tests.protocol.contracts.savings_world import Bank
from tests.protocol.contracts.test_lending_daily import multiply
from tests.protocol.contracts.test_shares import PAR
from tests.protocol.contracts.test_shares_rounding import make_holders
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP


def break_invariant(ctx):
    fail(Code.INVARIANT, "planted")


def use_all_gas(ctx):
    ctx.view.charge(JOB_GAS_MAX)


def raise_exception(ctx):
    raise Planted


DEFECTS = [(raise_exception, Code.FAULT), (break_invariant, Code.INVARIANT), (use_all_gas, Code.GAS)]


def plant(monkeypatch, module, name, item, defect):
    """Let a function that takes a context and a number do its work, and then fail for one number."""
    usual = getattr(module, name)

    def planted(ctx, number, *more):
        result = usual(ctx, number, *more)
        if number == item:
            defect(ctx)
        return result

    monkeypatch.setattr(module, name, planted)


def name_deferred(world):
    return [(one.kind.name, one.number, one.record.code) for one in list_deferred(View(world.state))]


def pass_night(world):
    """Let a day pass, and then make blocks without any time passing while jobs continue; returns the runs."""
    runs = list(world.run(seconds=DAY).job_receipts)
    while more := world.run(seconds=0).job_receipts:
        runs += more
    assert [run.code for run in runs] == [0] * len(runs)
    return runs


def lend_until_the_eve(count):
    bank = Lender()
    multiply(bank, bank.borrow(ALICE), count - 1)
    bank.days(bank.rows_of(1)[0].due_day - bank.day - 1)
    return bank


def count_aged(bank, count):
    return sum(bank.stored(number).due_n for number in range(1, count + 1))


@pytest.mark.parametrize(
    ("count", "defect", "code"), [(1_000, *DEFECTS[0]), *[(9, *one) for one in DEFECTS[1:]]]
)
def test_one_loan_is_deferred_and_named_and_the_others_are_aged(monkeypatch, count, defect, code):
    bank = lend_until_the_eve(count)
    plant(monkeypatch, daily_job, "touch", 7, defect)
    pass_night(bank)
    first_day = bank.day
    assert count_aged(bank, count) == count - 1 and name_deferred(bank) == [("loan", 7, code)]
    pass_night(bank)
    assert [(one.group, one.record.since) for one in list_deferred(View(bank.state))] == [(1, first_day)]
    monkeypatch.undo()
    pass_night(bank)
    assert count_aged(bank, count) == count and not name_deferred(bank)
    check_lending(bank)


def test_a_run_of_version_3_takes_more_due_loans_than_an_earlier_version_within_its_gas():
    bank = lend_until_the_eve(2 * daily_job.BATCH_LOANS_MAX)
    first, *others = pass_night(bank)
    assert daily_job.RUN_LOANS_MAX < len(FellDue.find_all(first.events)) <= daily_job.BATCH_LOANS_MAX
    assert others and count_aged(bank, 2 * daily_job.BATCH_LOANS_MAX) == 2 * daily_job.BATCH_LOANS_MAX


@pytest.mark.parametrize(("days_late", "is_charged_off"), [(0, False), (1, True)])
def test_collection_begins_on_the_first_day_on_which_a_loan_is_late(days_late, is_charged_off):
    bank = Lender(suspend_days=1, charge_off_days=1, grace_days=0)
    loan = bank.borrow(ALICE)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day + days_late)
    assert (bank.loan(loan).status != loans.LoanStatus.ACTIVE) == is_charged_off


def overpay_a_row(ctx):
    row = loans.get_instalment(ctx.view, 2, 0)
    loans.put_instalment(ctx.view, 2, 0, replace(row, principal_paid=row.principal + 1))


def test_an_invariant_that_is_checked_after_the_program_defers_only_its_loan(monkeypatch):
    bank = lend_until_the_eve(3)
    plant(monkeypatch, daily_job, "_follow", 2, overpay_a_row)
    pass_night(bank)
    assert count_aged(bank, 3) == 3 and name_deferred(bank) == [("loan", 2, Code.INVARIANT)]
    check_lending(bank)


def test_a_deferred_loan_stays_due_after_a_repayment_and_is_forgotten_once_paid_off(monkeypatch):
    bank = lend_until_the_eve(1)
    plant(monkeypatch, daily_job, "touch", 1, break_invariant)
    pass_night(bank)
    bank.pay(ALICE, 1, bank.now(1).due)
    assert bank.stored(1).next_day == bank.day + 1 and name_deferred(bank)
    bank.pay(ALICE, 1, bank.now(1).payoff)
    assert not name_deferred(bank)


def open_three_accounts():
    bank = Bank(posting_months=1)
    accounts = [bank.open(who, 500_000) for who in (ALICE, BOB, CAROL)]
    bank.days(1)
    return bank, accounts


def as_job(call):
    return Case(as_vote(call), (), "sched:savings")


def pass_until(bank, is_done):
    for _ in range(32):
        runs = pass_night(bank)
        if is_done():
            return runs
    raise AssertionError("not within a month")


@pytest.mark.parametrize(("defect", "code"), DEFECTS)
def test_an_account_is_deferred_and_later_gets_the_same_interest(monkeypatch, defect, code):
    bank, (first, second, third) = open_three_accounts()
    plant(monkeypatch, methods, "settle", second, defect)
    pass_until(bank, lambda: bank.balance(first) > 500_000)
    assert bank.balance(third) == bank.balance(first) and bank.balance(second) == 500_000
    pass_night(bank)
    assert name_deferred(bank) == [("interest", second, code)]
    monkeypatch.undo()
    keep_gas_case(bank, as_job(savings.credit_deferred(product=1, after=0)))
    pass_night(bank)
    assert bank.balance(second) == bank.balance(first) and not name_deferred(bank)
    check_books(bank)


def test_closing_an_account_ends_its_deferral(monkeypatch):
    bank, (_, second, _) = open_three_accounts()
    plant(monkeypatch, methods, "settle", second, break_invariant)
    pass_until(bank, lambda: name_deferred(bank))
    monkeypatch.undo()
    bank.do(BOB, savings.close(BOB, second))
    assert not name_deferred(bank)


def test_interest_is_credited_in_batches_without_a_pause(monkeypatch):
    assert methods.CREDIT_GAS + methods.ACCOUNT_GAS_MAX < JOB_GAS_MAX
    monkeypatch.setattr(methods, "BATCH_ITEMS_MAX", 2)
    bank, accounts = open_three_accounts()
    runs = pass_until(bank, lambda: bank.balance(accounts[0]) > 500_000)
    assert [run.results for run in runs] == [(True,), (2,), (1,)]
    assert len({bank.balance(number) for number in accounts}) == 1


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_a_queued_withdrawal_is_deferred_until_it_is_paid_or_cancelled(monkeypatch, is_cancelled):
    bank, (first, second, _) = open_three_accounts()
    bank.gov(registry.pause(*savings.withdraw.key, DAY))  # Otherwise it would be paid at once.
    for who, account in ((ALICE, first), (BOB, second)):
        bank.do(who, savings.queue_exit(who, account, 100_000))
    plant(monkeypatch, exits, "_pay", first, break_invariant)
    pass_night(bank)
    assert bank.free(BOB) == bank.free(ALICE) + 100_000
    assert name_deferred(bank) == [("withdrawal", first, Code.INVARIANT)]
    monkeypatch.undo()
    if is_cancelled:
        bank.do(ALICE, savings.queue_exit(ALICE, first, 0))
    else:
        pass_night(bank)
        assert bank.free(BOB) == bank.free(ALICE)
    assert not name_deferred(bank)


def test_a_withdrawal_that_waits_for_a_frozen_account_is_not_reported():
    bank, (first, _, _) = open_three_accounts()
    bank.gov(registry.pause(*savings.withdraw.key, DAY))
    bank.do(ALICE, savings.queue_exit(ALICE, first, 100_000))
    bank.gov(ledger.freeze((0, ALICE.address, Chart.FREE_BALANCE, COOP, 0), FROZEN_IN))
    pass_night(bank)
    assert bank.balance(first) >= 500_000 and not name_deferred(bank)


@pytest.mark.parametrize(("defect", "code"), DEFECTS)
@pytest.mark.parametrize("is_cancelled", [False, True])
def test_a_redemption_is_deferred_and_those_behind_it_are_paid(monkeypatch, is_cancelled, defect, code):
    assert queue.DAILY_GAS + queue.REQUEST_GAS_MAX < JOB_GAS_MAX
    coop = make_holders(3, 6)
    coop.do(BOB, shares.request(BOB, class_=1, shares=2))
    plant(monkeypatch, queue, "_pay", 1, defect)
    pass_night(coop)
    assert (coop.free(ALICE), coop.free(BOB)) == (0, 2 * PAR)
    assert name_deferred(coop) == [("redemption", 1, code)]
    monkeypatch.undo()
    if is_cancelled:
        coop.do(ALICE, shares.cancel_request(ALICE, class_=1, request=1))
    else:
        pass_night(coop)
        assert coop.free(ALICE) == 3 * PAR
    assert not name_deferred(coop)
    check_books(coop)


def test_the_yearly_cap_still_stops_the_queue_in_order():
    coop = make_holders(3, 6, cap=1_000)
    coop.do(BOB, shares.request(BOB, class_=1, shares=2))
    pass_night(coop)
    assert (coop.free(ALICE), coop.free(BOB)) == (PAR, 0) and not name_deferred(coop)
