"""Set-off from the current account, and automatic repayment.

The short loan has instalments of 10,300.00, 10,200.00 and 10,100.00 from 15 July. Each costs a penalty of
5.00 a day from the 20th on.
"""

import pytest

from protocol.contracts.deferrals import list_deferred
from protocol.contracts.lending import arrears, daily_job, debtors
from protocol.errors import Code
from protocol.vm.context import fail
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import lending
from tests.protocol.contracts.bank import payroll_coop
from tests.protocol.contracts.bank.late_statements import bounce, post
from tests.protocol.contracts.collection.defaults import (
    SHORT,
    borrow,
    loan_product,
    measure_night,
    sacco,
    saved,
    state,
    status,
)
from tests.protocol.contracts.loan_coop import day_of, go_to
from tests.protocol.contracts.loan_history.usual_loan import give, save, spend
from tests.protocol.contracts.settlement.leavers import balance
from tests.protocol.founded import DAY, c


@pytest.mark.parametrize("way", ["a day early at the bank", "twelve days early", "from a member"])
def test_money_that_came_early_pays_each_instalment_without_a_penalty(way):
    coop, ada, *_ = sacco()
    loan = borrow(coop, ada, SHORT, 3, loan_product(coop, penalty="100"))
    for row in coop.ask("lending", "rows", loan):
        go_to(coop, row.due_day - (12 if way == "twelve days early" else 1))
        if way == "from a member":
            give(coop, ada, row.principal + row.interest)
        else:
            post(coop, row.principal + row.interest, "MEMBER", coop.number[ada])
    go_to(coop, "2026-09-19")
    assert (status(coop, loan), state(coop, loan).penalty_charged) == ("closed", 0)


def test_nothing_is_taken_within_the_grace_and_later_money_pays_for_its_own_day():
    coop, ada, *_ = sacco()
    loan = borrow(coop, ada, SHORT, 3)
    give(coop, ada, 4_300_00)
    go_to(coop, "2026-07-18")
    assert balance(coop, ada) == 4_300_00
    go_to(coop, "2026-07-19")
    assert (balance(coop, ada), state(coop, loan).due, state(coop, loan).notices) == (0, 6_000_00, 1)
    go_to(coop, "2026-07-24")
    give(coop, ada, 50_000_00)
    go_to(coop, "2026-07-25")
    assert (balance(coop, ada), state(coop, loan).due) == (50_000_00 - 6_000_00 - 5 * 3_00, 0)


def test_a_product_without_set_off_holds_nothing_but_is_enforced_from_the_current_account_first():
    coop, ada, bo, _ = sacco()
    product, own, pledged = (
        loan_product(coop, set_off=False),
        save(coop, ada, 5_000_00),
        save(coop, bo, SHORT),
    )
    loan = borrow(coop, ada, SHORT, 3, product, [(bo, pledged, SHORT)])
    assert [coop.ask("lending", "set_off", one) for one in (coop.plain, product)] == [True, False]
    give(coop, ada, 9_000_00)
    go_to(coop, "2026-07-25")
    assert balance(coop, ada) == 9_000_00
    spend(coop, ada)
    give(coop, ada, 50_000_00)
    go_to(coop, "2026-10-17")
    assert balance(coop, ada) == 50_000_00
    go_to(coop, "2026-10-18")
    assert (status(coop, loan), balance(coop, ada)) == (
        "closed",
        50_000_00 - 30_600_00 - (90 + 59 + 28) * 5_00,
    )
    assert (saved(coop, own).balance, saved(coop, pledged).balance) == (5_000_00, SHORT)


def test_without_set_off_only_the_withdrawn_savings_that_the_lien_holds_are_applied():
    coop, ada, *_ = sacco()
    own = save(coop, ada, 5_000_00)
    loan = borrow(coop, ada, SHORT, 3, loan_product(coop, set_off=False))
    go_to(coop, "2026-07-19")
    give(coop, ada, 9_000_00)
    coop.do(ada, c("savings.withdraw", ada, own, 2_300_00))
    go_to(coop, "2026-07-22")
    assert (balance(coop, ada), state(coop, loan).principal_out) == (9_000_00, 28_000_00)
    spend(coop, ada)


def test_automatic_repayment_pays_from_the_due_day_on_until_the_borrower_cancels_it():
    coop, ada, bo, _ = sacco()
    loan = borrow(coop, ada, SHORT, 3, loan_product(coop, set_off=False))
    for other in (bo, coop.loan_officers[0]):
        assert not coop.send(other, c("lending.start_autopay", other, loan)).is_ok
    keep_gas_case(coop, by(ada, lending.start_autopay(ada, loan)))
    coop.do(ada, c("lending.start_autopay", ada, loan))
    give(coop, ada, 4_300_00)
    go_to(coop, "2026-07-14")
    assert balance(coop, ada) == 4_300_00
    go_to(coop, "2026-07-15")
    assert (balance(coop, ada), state(coop, loan).due) == (0, 6_000_00)
    give(coop, ada, 20_000_00)
    go_to(coop, "2026-07-16")
    assert (balance(coop, ada), state(coop, loan).due) == (14_000_00, 0)
    keep_gas_case(coop, by(ada, lending.cancel_autopay(ada, loan)))
    coop.do(ada, c("lending.cancel_autopay", ada, loan))
    go_to(coop, "2026-08-21")
    assert balance(coop, ada) == 14_000_00
    coop.do(ada, c("lending.start_autopay", ada, loan))
    go_to(coop, "2026-08-22")
    assert balance(coop, ada) == 14_000_00 - 10_200_00 - 2 * 5_00


def test_what_an_employer_has_deducted_is_not_taken_again():
    coop, ada, *_ = sacco()
    coop.checked(coop.directors[-1], c("bank.add_employer", "Schools", 1, 15))
    payroll_coop.join(coop, ada)
    loan = borrow(coop, ada, SHORT, 3)
    coop.do(ada, c("lending.start_autopay", ada, loan))
    go_to(coop, "2026-07-15")
    payroll_coop.make_deduction_list(coop)
    payroll_coop.remit(coop, [(ada, 8_000_00)])
    give(coop, ada, 20_000_00)
    go_to(coop, "2026-07-25")
    assert balance(coop, ada) == 20_000_00 - 2_300_00


def test_a_failed_set_off_is_reported_and_tried_again(monkeypatch):
    coop, ada, *_ = sacco()
    loan = borrow(coop, ada, SHORT, 3)
    give(coop, ada, 20_000_00)
    with monkeypatch.context() as patch:
        patch.setattr(arrears, "pay_as_of", lambda *_: fail(Code.LIMIT, "test"))
        go_to(coop, "2026-07-20")
    assert [one.number for one in list_deferred(View(coop.state))] == [loan]
    go_to(coop, "2026-07-21")
    assert (state(coop, loan).due, list(list_deferred(View(coop.state)))) == (0, [])


def test_set_offs_for_which_the_gas_is_not_enough_follow_in_the_next_nights(monkeypatch):
    coop, ada, *_ = sacco()
    for _ in range(2):
        borrow(coop, ada, SHORT, 3)
    give(coop, ada, 30_000_00)
    monkeypatch.setattr(daily_job, "SET_OFF_GAS_MAX", daily_job.SET_OFF_GAS_MAX // 100)
    monkeypatch.setattr(debtors, "DEBTOR_GAS_MAX", debtors.DEBTOR_GAS_MAX - 115_000)
    for day, left in ((19, 30_000_00), (20, 19_700_00), (21, 9_400_00 - 5_00)):
        go_to(coop, f"2026-07-{day}")
        assert balance(coop, ada) == left


def test_a_quiet_night_costs_the_same_however_many_owe():
    nights = []
    for count in (1, 5):
        coop, *_ = sacco()
        for one in coop.members[24 : 24 + count]:
            loan, row = borrow(coop, one, SHORT, 3), post(coop, 1_000_00, "MEMBER", coop.number[one])
            coop.do(one, c("lending.start_autopay", one, loan))
            spend(coop, one)
            bounce(coop, row)
        go_to(coop, "2026-07-22")
        nights.append(measure_night(coop))
    assert nights[0] == nights[1]


def test_a_node_that_runs_once_a_week_reminds_charges_and_collects():
    coop, ada, bo, _ = sacco()
    own, loan, funded = save(coop, ada, 40_000_00), borrow(coop, ada, SHORT, 3), borrow(coop, bo, SHORT, 3)
    give(coop, bo, 30_600_00)

    def meet_until(day):
        while coop.today < day_of(day):
            coop.run(seconds=7 * DAY)
            coop.wait(60)

    meet_until("2026-07-20")
    assert (state(coop, loan).notices, state(coop, loan).penalty_charged) == (1, 5_00)
    meet_until("2026-10-19")
    assert (status(coop, loan), saved(coop, own).balance) == ("closed", 9_400_00 - (92 + 61 + 30) * 5_00)
    assert (status(coop, funded), state(coop, funded).penalty_charged) == ("closed", 0)
