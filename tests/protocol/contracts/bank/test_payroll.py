"""Payroll check-off on a founded co-op: lists, schedules, part payments, reversals, and who may do what."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from node.backoffice.bank.targets import find_holder
from protocol.chain.restart import SKIP_MAX
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.lists import make_list
from protocol.contracts.bank.payroll.distribution import carry_share, compute_share, plan_split
from protocol.contracts.bank.payroll_errors import PayrollError
from protocol.contracts.bank.payroll_records import (
    RANKED_ROWS_MAX,
    ROW_GAS_MAX,
    SCHEDULE_ROWS_MAX,
    Deduction,
    Split,
    compute_month,
)
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import INSTALMENTS
from protocol.contracts.mandates import EMPLOYER_NUMBER_MAX, EMPLOYERS_MAX, MANDATE_SAVINGS_MAX
from protocol.errors import Code, Rejected
from protocol.money import add_months, date_from_days, split_by_largest_remainder
from protocol.restart_block import apply_restart
from protocol.vm.program import NO_ACTOR, literal
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.bench.gas_cases import by, by_both, gov, keep_gas_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank.banked import (
    SUSPENSE,
    as_job,
    assign,
    by_two,
    draw_cash,
    import_rows,
    open_items,
    reversal_of,
    row,
    to_member,
    total,
)
from tests.protocol.contracts.bank.payroll_coop import (
    EMPLOYER,
    current,
    employed,
    join,
    make_deduction_list,
    mandate_call,
    owed,
    pay,
    remit,
    run_jobs,
    saved,
    schedule_calls,
)
from tests.protocol.contracts.loan_coop import borrow, go_to, offer_product
from tests.protocol.founded import DAY, DOC, HELD_BACK, c

RECEIPTS, DEBITS = Chart.UNIDENTIFIED_RECEIPTS, Chart.UNEXPLAINED_DEBITS


def with_savers(*amounts):
    """Return a co-op whose staff save these amounts, with this month's list and schedule."""
    coop = employed()
    rows = list(zip(coop.staff, amounts, strict=False))
    for one, amount in rows:
        join(coop, one, amount)
    make_deduction_list(coop)
    remit(coop, rows)
    return coop


def with_borrower(**keys):
    """Return a co-op on 15 June whose first employee owes 120,000 since 28 May, and the loan."""
    coop = employed()
    coop.product, coop.borrower = offer_product(coop, **keys), coop.staff[0]
    go_to(coop, "2026-05-28")
    loan = borrow(coop, 120_000)
    go_to(coop, "2026-06-15")
    return coop, loan


def savings_of(coop, count=3):
    return [saved(coop, one) for one in coop.staff[:count]]


def reverse(coop, entry, amount=None):
    import_rows(coop, [reversal_of(coop, entry, amount)])
    run_jobs(coop)


@given(st.lists(st.integers(0, 9) | st.integers(0, 10**15), min_size=1).filter(any), st.data())
def test_the_shares_of_a_split_are_those_by_largest_remainder(lacks, data):
    amount = data.draw(st.integers(1, sum(lacks)))
    split = plan_split(202703, 1, amount, lacks)
    shares = tuple(compute_share(split, at, lack) for at, lack in enumerate(lacks))
    assert shares == split_by_largest_remainder(amount, tuple(lacks))
    split, carried = Split(202703, 1, amount, sum(lacks), 0, 0), []
    for lack in lacks:
        share, split = carry_share(split, lack)
        assert share <= lack and abs(share * sum(lacks) - amount * lack) < sum(lacks)
        carried.append(share)
    assert sum(carried) == amount


def test_a_schedule_that_is_too_long_to_rank_is_paid_and_reversed_to_the_unit(monkeypatch):
    monkeypatch.setattr("protocol.contracts.bank.payroll.distribution.RANKED_ROWS_MAX", 2)
    monkeypatch.setattr("protocol.contracts.bank.payroll.distribution.RUN_GAS", 3_000)
    coop = with_savers(100, 100, 100)
    first = pay(coop, 100)
    assert (savings_of(coop), owed(coop)) == ([33, 33, 34], 200)
    pay(coop, 200)
    assert (savings_of(coop), owed(coop)) == ([100, 100, 100], 0)
    reverse(coop, first, -100)
    assert (savings_of(coop), owed(coop), open_items(coop)) == ([67, 67, 66], 100, {})


@pytest.mark.parametrize("count", [RANKED_ROWS_MAX + 1, SCHEDULE_ROWS_MAX])
@pytest.mark.slow
def test_the_longest_schedule_needs_one_approval(count):
    coop = employed()
    make_deduction_list(coop)
    ada, bo = coop.staff[:2]
    before = [current(coop, one) for one in (ada, bo)]
    remit(coop, [(ada, 10)] * (count - 1) + [(bo, 10)])
    pay(coop, 7)
    gains = [current(coop, one) - old for one, old in zip((ada, bo), before, strict=True)]
    assert (gains, owed(coop), open_items(coop)) == ([6, 1], count * 10 - 7, {})


def test_a_list_asks_for_loans_less_advances_then_savings_then_shares_up_to_the_maximum():
    coop, loan = with_borrower()
    first, second, third, *_ = coop.staff
    coop.do(first, c("lending.repay", first, loan, 200))
    join(coop, first, 2_000, 500, maximum=13_200)
    join(coop, second, 3_000, 100)
    join(coop, third)
    assert make_deduction_list(coop) == {
        coop.number[first]: [11_000, 2_000, 200],
        coop.number[second]: [3_000, 100],
    }
    made = coop.ask("bank", "deduction_list", 1, 202606)
    assert (made.rows, made.total, made.is_complete) == (2, 16_300, True)
    coop.do(second, c("bank.leave_payroll", second))
    join(coop, first, 2_000, loans=False)
    assert coop.send(coop.bookkeeper, c("bank.make_deduction_list", 1, 202606)).code == PayrollError.LIST_MADE
    coop.wait(DAY)
    assert make_deduction_list(coop) == {coop.number[first]: [2_000]}
    assert coop.ask("bank", "deduction_list", 1, 202606).root != made.root


def test_nobody_is_credited_before_the_money_and_part_payments_follow_what_each_row_lacks():
    coop = with_savers(100, 100, 100)
    assert (savings_of(coop), owed(coop)) == ([0, 0, 0], 300)
    pay(coop, 100)
    assert (savings_of(coop), owed(coop)) == ([34, 33, 33], 200)
    pay(coop, 250)
    assert (savings_of(coop), owed(coop)) == ([100, 100, 100], 0)
    assert list(open_items(coop).values()) == [(RECEIPTS, 50)]


def test_money_waits_for_its_schedule_and_serves_the_oldest_first():
    coop = employed()
    one, months = coop.staff[0], [compute_month(add_months(coop.today, n)) for n in (-1, 0)]
    join(coop, one, 100)
    pay(coop, 30)
    assert total(coop, RECEIPTS) == 30
    for month in reversed(months):
        make_deduction_list(coop, month)
        remit(coop, [(one, 100)], month)
    pay(coop, 120)
    assert [owed(coop, month) for month in months] == [0, 50]
    assert (saved(coop, one), total(coop, RECEIPTS)) == (150, 0)


def test_an_unknown_row_waits_as_an_item_of_its_own_and_is_assigned_by_hand():
    coop = employed()
    one, other = coop.staff[:2]
    join(coop, one, 100)
    make_deduction_list(coop)
    remit(coop, [(one, 100), (None, 40)])
    pay(coop, 140)
    ((item, waiting),) = open_items(coop).items()
    assert (waiting, owed(coop)) == ((RECEIPTS, 40), 0)
    before = current(coop, other)
    assign(coop, item, to_member(coop, other), 40)
    assert current(coop, other) == before + 40


def test_a_payment_without_its_reference_is_assigned_to_the_employer():
    coop = with_savers(100)
    import_rows(coop, [row(coop, 100, SUSPENSE)])
    assign(coop, *open_items(coop), EMPLOYER, 100)
    run_jobs(coop)
    assert (savings_of(coop, 1), open_items(coop)) == ([100], {})


def test_an_item_in_transit_that_is_assigned_to_the_employer_is_paid_out_although_it_has_no_entry():
    coop = with_savers(100)
    draw_cash(coop, 100)
    assign(coop, *open_items(coop), EMPLOYER, 100)
    run_jobs(coop)
    assert (savings_of(coop, 1), owed(coop), open_items(coop)) == ([100], 0, {})


def test_money_ahead_of_the_pay_day_waits_for_the_instalment():
    coop, loan = with_borrower(paid_early="fewer instalments")
    join(coop, coop.borrower, 2_000)
    make_deduction_list(coop)
    remit(coop, [(coop.borrower, 13_200)])
    pay(coop, 13_200)
    go_to(coop, "2026-07-10")
    state = coop.ask("lending", "state", loan)
    assert (state.due, state.principal_out, saved(coop, coop.borrower)) == (0, 110_000, 2_000)


def test_what_a_loan_that_was_paid_off_no_longer_takes_goes_to_savings_and_then_stays_free():
    coop, loan = with_borrower()
    one = coop.borrower
    join(coop, one, 2_000)
    make_deduction_list(coop)
    remit(coop, [(one, 12_000)])
    coop.do(one, c("lending.repay", one, loan, coop.ask("lending", "state", loan).payoff))
    before = current(coop, one)
    pay(coop, 12_000)
    assert (saved(coop, one), current(coop, one) - before) == (2_000, 10_000)


def test_a_reversed_payment_is_taken_back_and_the_employer_owes_it_again():
    coop, loan = with_borrower()
    first, second = coop.staff[:2]
    join(coop, first, 0, coop.share)
    join(coop, second, 3_000)
    make_deduction_list(coop)
    amounts = [(first, 11_200 + coop.share), (second, 3_000), (None, 70)]
    remit(coop, amounts)
    go_to(coop, "2026-06-28")
    entry = pay(coop, whole := sum(amount for _, amount in amounts))
    coop.do(second, c("savings.withdraw", second, coop.savings[second], 3_000 + coop.share))
    coop.do(second, c("assets.transfer", second, coop.staff[4], 1, current(coop, second), b""))
    before, shares = current(coop, first), total(coop, Chart.SHARE_CAPITAL)
    reverse(coop, entry)
    assert (owed(coop), open_items(coop), total(coop, RECEIPTS), total(coop, DEBITS)) == (whole, {}, 0, 0)
    assert coop.ask("lending", "state", loan).due == 11_200
    assert (current(coop, first), total(coop, Chart.OWED_BY_MEMBERS)) == (before, 3_000)
    assert total(coop, Chart.SHARE_CAPITAL) == shares - coop.share
    pay(coop, whole, n=2)
    assert coop.ask("lending", "state", loan).due == 0
    assert (current(coop, first), total(coop, Chart.SHARE_CAPITAL)) == (before, shares)
    assert total(coop, Chart.OWED_BY_MEMBERS) == 0


def test_every_row_bears_its_share_of_a_partial_reversal_and_a_second_one_is_unexplained():
    coop = with_savers(100, 200, 300)
    entry = pay(coop, 650)
    reverse(coop, entry, -350)
    assert (savings_of(coop), owed(coop), open_items(coop)) == ([50, 100, 150], 300, {})
    reverse(coop, entry, -300)
    assert (savings_of(coop), list(open_items(coop).values())) == ([50, 100, 150], [(DEBITS, -300)])


def test_a_payment_and_its_reversal_on_one_statement_credit_nobody():
    coop = with_savers(100)
    entry = row(coop, 100, EMPLOYER)
    import_rows(coop, [entry, reversal_of(coop, entry)])
    run_jobs(coop)
    assert (savings_of(coop, 1), owed(coop), open_items(coop)) == ([0], 100, {})


def test_a_long_schedule_takes_several_blocks_and_a_reversal_may_arrive_in_between():
    coop = employed()
    make_deduction_list(coop)
    remit(coop, [(coop.staff[n % 5], 10) for n in range(600)])
    before, entry = [current(coop, one) for one in coop.staff], row(coop, 6_000, EMPLOYER)
    import_rows(coop, [entry])
    coop.run()
    assert 0 < owed(coop) < 6_000
    reverse(coop, entry, -3_000)
    assert [current(coop, one) - old for one, old in zip(coop.staff, before, strict=True)] == [600] * 5
    assert (owed(coop), open_items(coop)) == (3_000, {})


def test_a_closed_schedule_takes_no_money_and_can_be_replaced_only_if_nothing_was_paid():
    coop = with_savers(100)
    one, close = coop.staff[0], c("bank.close_schedule", 1, compute_month(coop.today))
    again, _ = schedule_calls(coop, [(one, 80)])
    assert by_two(coop, again) == PayrollError.SCHEDULE_TAKEN
    assert by_two(coop, close) == 0
    pay(coop, 30)
    assert saved(coop, one) == 0
    remit(coop, [(one, 80)])
    assert (saved(coop, one), owed(coop)) == (30, 50)
    assert by_two(coop, close) == 0
    assert by_two(coop, again) == PayrollError.SCHEDULE_TAKEN


def test_one_officer_alone_only_makes_lists():
    coop = with_savers(100)
    month = compute_month(add_months(coop.today, 1))
    make_deduction_list(coop, month)
    accept, parts = schedule_calls(coop, [(coop.bookkeeper, 100)], month)
    for officer in (coop.bookkeeper, coop.treasurers[0]):
        assert coop.send(officer, accept).code in HELD_BACK
        assert coop.send(officer, c("bank.close_schedule", 1, compute_month(coop.today))).code in HELD_BACK
        assert coop.send(officer, parts[0]).code == PayrollError.NO_SCHEDULE
        assert coop.send(officer, c("bank.add_employer", "Mine", 1, 1)).code != 0
        assert coop.send(officer, mandate_call(coop, coop.staff[1], 5)).code != 0
        assert coop.send(officer, c("bank.distribute_payroll", 1)).code != 0
    assert coop.send(coop.directors[-1], c("bank.add_employer", "Mine", 1, 1)).code in HELD_BACK
    assert coop.send(coop.staff[0], c("bank.make_deduction_list", 1, month)).code == Code.ROLE


def test_only_the_approved_rows_go_on_record_each_once_and_within_the_total():
    coop = employed()
    one, month = coop.staff[0], compute_month(coop.today)
    accept, (part,) = schedule_calls(coop, [(one, 100)], total=90)
    assert by_two(coop, accept) == PayrollError.NO_LIST
    make_deduction_list(coop)
    too_long = c("bank.accept_schedule", 1, month, 1, DOC, SCHEDULE_ROWS_MAX + 1)
    assert (by_two(coop, too_long), by_two(coop, accept)) == (PayrollError.SCHEDULE_ROWS, 0)
    assert coop.send(one, schedule_calls(coop, [(one, 90)])[1][0]).code == BankError.ROOT
    assert coop.send(one, part).code == PayrollError.SCHEDULE_ROWS
    pay(coop, 90)
    assert (owed(coop), total(coop, RECEIPTS)) == (90, 90)
    assert by_two(coop, c("bank.close_schedule", 1, month)) == 0
    remit(coop, [(one, 100)])
    assert coop.send(one, part).code == BankError.POSTED


def test_a_debit_or_an_unknown_employer_goes_to_suspense():
    coop = with_savers(100)
    import_rows(coop, [row(coop, -5, EMPLOYER), row(coop, 7, Target(TargetKind.EMPLOYER, 1 << 40))])
    assert (list(open_items(coop).values()), owed(coop)) == ([(DEBITS, -5), (RECEIPTS, 7)], 100)


def test_mandates_and_employers_that_make_no_sense_are_refused():
    coop = employed()
    one, other = coop.staff[:2]
    own, others = (coop.savings[one], 5), (coop.savings[other], 5)
    for terms in ((False, (), 1, 0), (True, (others,), 1, 0), (True, (own, own), 1, 0), (True, (), 9, 5)):
        assert coop.send(one, c("bank.join_payroll", one, 1, *terms, 0)).code == PayrollError.MANDATE
    assert coop.send(one, c("bank.leave_payroll", one)).code == PayrollError.NO_MANDATE
    for terms in (("Schools", 1, 1), (" ", 1, 1), ("Mill", 1, 30)):
        call = c("bank.add_employer", *terms)
        assert coop.request(coop.directors[-1], call).code == PayrollError.EMPLOYER_TERMS
    for month in (
        compute_month(add_months(coop.today, 2)),
        compute_month(add_months(coop.today, -3)),
        202613,
    ):
        assert coop.send(coop.bookkeeper, c("bank.make_deduction_list", 1, month)).code == PayrollError.MONTH
    assert coop.resolve(c("bank.end_employer", 1))[1] == 0
    assert coop.send(one, mandate_call(coop, one)).code == PayrollError.NO_EMPLOYER


@pytest.mark.parametrize(("has_mandate", "days"), [(True, [28, 28]), (False, [30, 31])])
def test_a_loan_falls_due_on_the_pay_day_that_its_application_found(has_mandate, days):
    coop = employed()
    coop.product, coop.borrower = offer_product(coop, due_day="pay day"), coop.staff[0]
    if has_mandate:
        join(coop, coop.borrower)
    go_to(coop, "2026-06-03")
    loan = borrow(coop, 120_000)
    assert coop.resolve(c("bank.change_employer", 1, "Schools", 5))[1] == 0
    join(coop, coop.borrower)
    assert [date_from_days(one.due_day)[2] for _, one in INSTALMENTS.scan(View(coop.state), loan)][:2] == days
    go_to(coop, "2026-07-10")
    import_rows(coop, [row(coop, 12_000, Target(TargetKind.LOAN, loan), coop.today - 12)])
    assert coop.ask("lending", "state", loan).penalty_charged == 0, "the history can be done over"


def test_a_row_that_needs_too_much_gas_waits_in_suspense(monkeypatch):
    coop = with_savers(100)
    monkeypatch.setattr("protocol.contracts.bank.payroll.steps.ROW_GAS_MAX", ROW_GAS_MAX // 1_000)
    pay(coop, 100)
    assert (savings_of(coop, 1), owed(coop), list(open_items(coop).values())) == ([0], 0, [(RECEIPTS, 100)])


def test_the_numbers_of_employers_and_of_a_mandates_savings_accounts_are_limited():
    coop = employed()
    one, product = coop.staff[0], coop.ask("savings", "products")[-1].product
    opening = c("savings.open", one, product, coop.share)
    accounts = tuple((coop.do(one, opening), 5) for _ in range(MANDATE_SAVINGS_MAX))
    coop.do(one, c("bank.join_payroll", one, 1, False, accounts, 1, 0, 0))
    with pytest.raises(Rejected):
        coop.do(one, c("bank.join_payroll", one, 1, False, (*accounts, (coop.savings[one], 5)), 1, 0, 0))
    adding = [c("bank.add_employer", f"Mill {n}", 1, 1) for n in range(EMPLOYERS_MAX)]
    for first in range(1, EMPLOYERS_MAX, 50):
        assert coop.resolve(*adding[first : first + 50])[1] == 0
    assert len(coop.ask("bank", "employers")) == EMPLOYERS_MAX
    assert coop.request(coop.directors[-1], adding[0]).code == PayrollError.EMPLOYER_TERMS


def restart_and_add(coop, name, *skips):
    """Return the number of an employer that is added after some restarts."""
    view = View(coop.state)
    for skip in skips:
        apply_restart(view, skip)
    coop.state.apply(view.collect_writes())
    assert coop.resolve(c("bank.add_employer", name, 1, 28))[1] == 0
    return next(one.employer for one in coop.ask("bank", "employers") if one.name == name)


def test_after_a_restart_the_reference_of_a_lost_employer_names_nobody():
    lost, coop = employed(), employed()
    mill, farm = restart_and_add(lost, "Mill"), restart_and_add(coop, "Farm", 51_400)
    assert (mill, farm) == (2, 2 + 51_400 // 25)
    holders = [find_holder(View(coop.state), 1, Target(TargetKind.EMPLOYER, one)) for one in (1, mill, farm)]
    assert holders == [0, None, 0]

    one = coop.staff[0]
    join(coop, one, 400_00, employer=farm)
    make_deduction_list(coop, employer=farm)
    remit(coop, [(one, 400_00)], employer=farm)
    import_rows(coop, [row(coop, 400_00, Target(TargetKind.EMPLOYER, farm))])
    run_jobs(coop)
    assert saved(coop, one) == 400_00
    assert restart_and_add(coop, "Mill", *[SKIP_MAX] * 7) == EMPLOYER_NUMBER_MAX - EMPLOYERS_MAX + 3


def test_each_method_has_a_gas_case():
    coop = employed()
    one, two, month = coop.staff[0], (coop.bookkeeper, coop.treasurers[0]), compute_month(coop.today)
    keep_gas_case(coop, gov(bank.add_employer("Mill", 1, 31)))
    keep_gas_case(coop, gov(bank.change_employer(1, "Schools", 25)))
    keep_gas_case(coop, gov(bank.end_employer(1)))
    keep_gas_case(coop, by(one, bank.join_payroll(one.address, 1, True, literal(()), 1, 5, 0)))
    join(coop, one, 100)
    keep_gas_case(coop, by(one, bank.leave_payroll(one.address)))
    keep_gas_case(coop, by(coop.bookkeeper, bank.make_deduction_list(1, month)))
    coop.do(coop.bookkeeper, c("bank.make_deduction_list", 1, month))
    keep_gas_case(coop, as_job(bank.continue_deduction_list(1, month, actor=NO_ACTOR)))
    run_jobs(coop)
    listing, (part,) = make_list([Deduction(coop.number[one], 10)] * 10)
    keep_gas_case(coop, by_both(*two, bank.accept_schedule(1, month, 100, listing.root, 10)))
    assert by_two(coop, c("bank.accept_schedule", 1, month, 100, listing.root, 10)) == 0
    rows = tuple(map(to_value, part.rows))
    keep_gas_case(coop, by(one, bank.enter_schedule(1, month, 0, literal(rows), literal(part.proof))))
    keep_gas_case(coop, by_both(*two, bank.close_schedule(1, month)))
    coop.do(one, c("bank.enter_schedule", 1, month, 0, rows, part.proof))
    import_rows(coop, [row(coop, 100, EMPLOYER)])
    keep_gas_case(coop, as_job(bank.distribute_payroll(1, actor=NO_ACTOR)))
