"""Loans on payroll check-off: each instalment is deducted once, in time, and counts from the pay day.

Ada has 120,000.00 at 12 % in twelve equal parts, so her instalments are 11,200.00, 11,100.00 and so on. An
overdue one costs 5.00 a day after three days of grace. Bo guarantees the loan, and pay day is the 28th.
"""

from functools import cache

import pytest

from node.backoffice.payroll.status import list_months
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.lending.deductions import list_deductions
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import by_two, import_rows, link, reversal_of, row, to_member
from tests.protocol.contracts.bank.payroll_coop import (
    current,
    employed,
    join,
    make_deduction_list,
    pay,
    remit,
    run_jobs,
    saved,
)
from tests.protocol.contracts.loan_coop import day_of, go_to, offer_product
from tests.protocol.contracts.settlement.leavers import borrow
from tests.protocol.founded import c, staffed

LOAN, PRINCIPAL = 1, 120_000_00


@cache
def _lend(due_day, start, **terms):
    coop = employed()
    coop.ada, coop.bo, shop = coop.staff[:3]
    product = offer_product(coop, due_day=due_day, **terms)
    join(coop, coop.ada)
    import_rows(coop, [row(coop, PRINCIPAL, Target(TargetKind.SAVINGS, coop.savings[coop.bo]))])
    go_to(coop, start)
    borrow(coop, coop.ada, PRINCIPAL, product, 12, [(coop.bo, coop.savings[coop.bo], PRINCIPAL)])
    coop.do(coop.ada, c("assets.transfer", coop.ada, shop, 1, current(coop, coop.ada), None))
    return coop


def lend(due_day="pay day", start="2026-06-28", **terms):
    return _lend(due_day, start, **terms).fork()


def ask(coop, month):
    go_to(coop, f"2026-{month:02}-15")
    return sum(make_deduction_list(coop).get(coop.number[coop.ada], []))


def deduct(coop, month, amount=None):
    """Make a month's list, and approve its schedule on the pay day; returns what the list has asked."""
    asked = ask(coop, month)
    go_to(coop, f"2026-{month:02}-28")
    remit(coop, [(coop.ada, amount or asked)])
    return asked


def close(coop, month):
    assert by_two(coop, c("bank.close_schedule", 1, month)) == 0
    run_jobs(coop)


def reverse(coop, entry, amount=None):
    import_rows(coop, [reversal_of(coop, entry, amount)])
    run_jobs(coop)


def standing(coop):
    state = coop.ask("lending", "state", LOAN)
    return state.principal_out, state.penalty_charged


def year_end(coop, *accounts):
    closing = {one.class_: one.closing for one in coop.ask("treasury", "year", 1, 2026).classes}
    return [closing.get(account, 0) for account in accounts]


def test_a_list_asks_for_what_falls_due_before_the_next_pay_day():
    coop = lend("last", "2026-06-30")
    for month, instalment in ((7, 11_200_00), (8, 11_100_00), (9, 11_000_00)):
        assert deduct(coop, month) == instalment
        pay(coop, instalment)
    go_to(coop, "2026-10-10")
    assert standing(coop) == (90_000_00, 0)


@pytest.mark.parametrize("terms", [{}, {"penalty": "100", "daily_interest": True}])
def test_a_late_employer_costs_the_borrower_and_her_guarantor_nothing(terms):
    coop = lend(**terms)
    import_rows(coop, [row(coop, 20_000_00, to_member(coop, coop.ada))])
    assert [deduct(coop, month) for month in (7, 8, 9, 10)] == [11_200_00, 11_100_00, 11_000_00, 10_900_00]
    go_to(coop, "2026-11-10")
    import_rows(coop, [row(coop, 5_000_00, to_member(coop, coop.ada))])
    assert (standing(coop), saved(coop, coop.bo)) == ((PRINCIPAL, 0), PRINCIPAL)
    coop.do(coop.ada, c("assets.transfer", coop.ada, coop.bo, 1, 25_000_00, None))
    pay(coop, 44_200_00)
    assert (standing(coop), current(coop, coop.ada)) == ((80_000_00, 0), 0)
    assert not list_deductions(View(coop.state), LOAN)


def test_money_in_the_current_account_prevents_the_penalty_on_the_instalment_after_a_deducted_one():
    """Paying the older instalment uncovers the daily interest that the delay has added to the newer one."""
    coop = lend(penalty="100", daily_interest=True)
    deduct(coop, 7)
    import_rows(coop, [row(coop, 1_000_00, Target(TargetKind.LOAN, LOAN))])
    import_rows(coop, [row(coop, 20_000_00, to_member(coop, coop.ada))])
    go_to(coop, "2026-09-05")
    assert standing(coop)[1] == 0


@pytest.mark.parametrize(("start", "penalty"), [("2026-06-25", 0), ("2026-06-24", 100_00)])
@pytest.mark.parametrize("paid", ["2026-07-28", "2026-08-10"])
def test_the_flat_penalty_goes_by_the_pay_day_whenever_the_employer_pays(start, penalty, paid):
    coop = lend("disbursement", start, penalty="100")
    deduct(coop, 7)
    go_to(coop, paid)
    pay(coop, 11_200_00)
    assert standing(coop)[1] // 100_00 * 100_00 == penalty  # besides some days' penalty interest


def test_a_schedule_that_is_approved_after_the_grace_cancels_the_penalty():
    coop = lend()
    ask(coop, 7)
    go_to(coop, "2026-08-13")
    assert standing(coop) == (PRINCIPAL, 60_00)
    remit(coop, [(coop.ada, 11_200_00)], 202607)
    assert (standing(coop), ask(coop, 8)) == ((PRINCIPAL, 0), 11_100_00)


def test_a_schedule_that_is_approved_before_its_pay_day_is_left_out_of_the_next_list():
    coop = lend()
    remit(coop, [(coop.ada, ask(coop, 7))])
    assert make_deduction_list(coop, 202608) == {coop.number[coop.ada]: [11_100_00]}


def test_the_bookkeeper_is_warned_of_a_list_that_was_made_before_the_previous_schedule():
    coop = lend()

    def is_warned():
        return list_months(View(coop.state), 1, {})[0].may_repeat

    assert (ask(coop, 7), is_warned()) == (11_200_00, False)
    assert (ask(coop, 8), is_warned()) == (22_370_00, True)
    go_to(coop, "2026-08-16")
    remit(coop, [(coop.ada, 11_200_00)], 202607)
    assert is_warned()
    assert (make_deduction_list(coop), is_warned()) == ({coop.number[coop.ada]: [11_100_00]}, False)


def test_a_schedule_from_before_the_upgrade_is_left_out_of_the_next_list():
    coop = staffed(form=2)
    coop.ada, coop.bookkeeper = coop.members[20], coop.treasurers[1]
    link(coop)
    coop.checked(coop.directors[-1], c("bank.add_employer", "Schools", 1, 28))
    product = offer_product(coop, form=2)
    join(coop, coop.ada)
    go_to(coop, "2026-06-28")
    borrow(coop, coop.ada, PRINCIPAL, product, 12)
    deduct(coop, 7)
    go_to(coop, "2026-08-05")
    before = current(coop, coop.ada)
    coop.adopt_newest()
    assert (ask(coop, 8), standing(coop), current(coop, coop.ada)) == (11_100_00, (PRINCIPAL, 0), before)
    pay(coop, 11_200_00)
    assert (standing(coop), current(coop, coop.ada)) == ((110_000_00, 0), before)


def test_only_what_was_not_deducted_bears_a_penalty_and_is_asked_for_again():
    coop = lend()
    deduct(coop, 7, 7_200_00)
    assert ask(coop, 8) == 4_000_00 + 14 * 2_00 + 11_100_00
    for part, principal in ((3_200_00, 118_000_00), (4_000_00, 114_000_00)):
        pay(coop, part)
        assert standing(coop) == (principal, 14 * 2_00)


def test_penalties_and_collection_begin_when_the_schedule_is_closed_as_unpaid():
    coop = lend()
    deduct(coop, 7)
    go_to(coop, "2026-08-10")
    close(coop, 202607)
    assert ask(coop, 8) == 11_200_00 + 5 * 5_00 + 11_100_00
    go_to(coop, "2026-11-01")
    assert saved(coop, coop.bo) < PRINCIPAL


def test_a_corrected_schedule_takes_the_place_of_the_wrong_one():
    coop = lend()
    deduct(coop, 7)
    go_to(coop, "2026-08-11")
    close(coop, 202607)
    remit(coop, [(coop.ada, 7_200_00)], 202607)
    assert standing(coop) == (PRINCIPAL, 10 * 2_00)


@pytest.mark.parametrize(("returned", "principal"), [(11_200_00, PRINCIPAL), (4_000_00, 114_000_00)])
def test_after_a_reversal_the_employer_owes_the_instalment_and_the_borrower_does_not(returned, principal):
    coop = lend()
    entry = pay(coop, deduct(coop, 7))
    go_to(coop, "2026-08-12")
    reverse(coop, entry, -returned)
    assert (ask(coop, 8), standing(coop)) == (11_100_00, (principal, 0))


def test_an_employer_who_pays_after_more_than_180_days_causes_no_penalty():
    coop = lend()
    for month in range(7, 13):
        deduct(coop, month)
    go_to(coop, "2027-01-28")
    make_deduction_list(coop)
    remit(coop, [(coop.ada, 10_600_00)])
    go_to(coop, "2027-02-20")
    pay(coop, 11_200_00)
    assert standing(coop) == (110_000_00, 0)


def test_decembers_deduction_that_is_paid_in_january_is_a_claim_on_the_employer_at_the_years_end():
    coop, accounts = lend(start="2026-10-28"), (1010, 1110, 1130, 1610, 1620, 2010, 2020, 2180)
    join(coop, coop.ada, 2_000_00)
    assert [deduct(coop, month) for month in (11, 12)] == [13_200_00, 13_100_00]
    go_to(coop, "2027-01-12")
    before = year_end(coop, *accounts)
    entry = pay(coop, 26_300_00, day=day_of("2027-01-06"))
    changes = [new - old for new, old in zip(year_end(coop, *accounts), before, strict=True)]
    assert changes == [0, -20_000_00, 0, 22_300_00, 0, 0, 0, 0]
    assert (standing(coop), saved(coop, coop.ada)) == ((100_000_00, 0), 4_000_00)
    reverse(coop, entry)
    assert year_end(coop, *accounts) == before


def test_a_payment_of_december_that_is_reversed_in_january_leaves_the_loan_unpaid_at_the_years_end():
    coop, accounts = lend(start="2026-10-28"), (1110, 1130, 1610, 2010, 2020)
    join(coop, coop.ada, 2_000_00)
    deduct(coop, 11), deduct(coop, 12)
    go_to(coop, "2027-01-12")
    before = year_end(coop, *accounts)
    reverse(coop, pay(coop, 26_300_00, day=day_of("2026-12-30")))
    assert year_end(coop, *accounts) == before
    assert year_end(coop, 1620, 2180) == [0, -26_300_00]  # The bank had the money on that day.
