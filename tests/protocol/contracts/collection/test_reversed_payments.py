"""What a member owes in account 1630 is a debt like the others."""

from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.lending.debtors_job import DEBTORS_JOB
from protocol.vm.view import View
from tests.bench.gas_cases import Case, keep_gas_case
from tests.protocol.calls import lending
from tests.protocol.contracts.bank.banked import total
from tests.protocol.contracts.bank.late_statements import bounce, post
from tests.protocol.contracts.charges import charging
from tests.protocol.contracts.collection.defaults import (
    SHORT,
    borrow,
    defaulted,
    find_referral,
    loan_product,
    sacco,
    saved,
    state,
)
from tests.protocol.contracts.loan_coop import day_of, go_to
from tests.protocol.contracts.loan_history.usual_loan import give, save, spend
from tests.protocol.contracts.settlement.leavers import balance
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import NONE


def as_job(call):
    return Case((call,), system="sched:lending")


def owe(coop, amount=30_000_00):
    row = post(coop, amount, "MEMBER", coop.number[coop.ada])
    spend(coop, coop.ada)
    bounce(coop, row)


def test_a_claim_refers_an_application_and_reaches_savings_after_30_days():
    coop, ada, *_ = sacco()
    account = save(coop, ada, 40_000_00)
    owe(coop)
    keep_gas_case(coop, as_job(lending.collect_debts(actor=NONE)))
    assert find_referral(coop, ada) == "lending.reversed_payments"
    go_to(coop, "2026-07-14")
    assert saved(coop, account).balance == 40_000_00
    go_to(coop, "2026-07-15")
    assert (total(coop, 1630), total(coop, 1190), saved(coop, account).balance) == (0, 0, 10_000_00)
    assert not list(DEBTORS_JOB.scan(View(coop.state)))


def test_savings_that_repaid_a_claim_go_back_as_far_as_late_money_had_repaid_it():
    coop, ada, *_ = sacco()
    account = save(coop, ada, 40_000_00)
    owe(coop)
    go_to(coop, "2026-07-20")
    post(coop, 12_000_00, "MEMBER", coop.number[ada], "2026-07-10")
    post(coop, 20_000_00, "MEMBER", coop.number[ada], "2026-07-11")
    assert (saved(coop, account).balance, balance(coop, ada), total(coop, 1630)) == (40_000_00, 2_000_00, 0)


def test_the_allowance_follows_the_age_and_the_amount_of_a_claim():
    coop, ada, *_ = sacco()
    owe(coop)
    for day, allowance in (("07-15", 0), ("07-16", 10_500_00)):
        go_to(coop, f"2026-{day}")
        assert total(coop, 5030) == -total(coop, 1190) == allowance
    post(coop, 10_000_00, "MEMBER", coop.number[ada])
    coop.run(seconds=(day_of("2027-06-15") - coop.today) * DAY)
    assert total(coop, 1190) == -7_000_00
    go_to(coop, "2027-06-16")
    assert total(coop, 1190) == -20_000_00
    give(coop, ada, 20_000_00)
    go_to(coop, "2027-06-17")
    assert [total(coop, one) for one in (1630, 1190, 5030)] == [0, 0, 0]


def test_a_reversed_payment_ranks_before_arrears():
    coop, ada, *_ = sacco()
    loan = borrow(coop, ada, SHORT, 3)
    owe(coop, 5_000_00)
    go_to(coop, "2026-07-18")
    give(coop, ada, 8_000_00)
    go_to(coop, "2026-07-19")
    assert (total(coop, 1630), state(coop, loan).due) == (0, 7_300_00)


def test_a_reversed_savings_deposit_leaves_nothing_under_the_lien_of_a_loan_without_set_off():
    coop, ada, *_ = sacco()
    book = save(coop, ada, 1_000_00)
    borrow(coop, ada, product=loan_product(coop, set_off=False))
    go_to(coop, "2026-07-25")
    bounce(coop, post(coop, 500_00, "SAVINGS", book))
    give(coop, ada, 500_00)
    spend(coop, ada)


def test_charges_rank_after_guarantors():
    coop, ada, bo = defaulted()
    charging.decide(coop, Occasion.MONTH, Price(200_00))
    go_to(coop, "2026-12-02")
    post(coop, 31_550_00, "MEMBER", coop.number[ada])
    go_to(coop, "2026-12-09")
    assert (balance(coop, bo), balance(coop, ada)) == (31_500_00 - 200_00, 0), "Bo pays his own charge"
