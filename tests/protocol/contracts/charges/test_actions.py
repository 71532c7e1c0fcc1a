"""A charge on an action is posted with it, for exactly what the member signed, or neither happens."""

import pytest

from protocol.contracts.charges.contract import CONTRACT
from protocol.contracts.charging.actions import quote_charges
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.records import Destination, Occasion, Price
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.errors import LendingError
from protocol.errors import Code
from protocol.params import CASH_CONFIRM_SECONDS
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import assets
from tests.protocol.contracts.charges.charging import (
    PAY_OUT_PRICE,
    PER_CENT,
    balance,
    change,
    decide,
    set_balance,
    total_of,
)
from tests.protocol.contracts.controls.jobs import accept, apply_for_loan, deposit, give_reason
from tests.protocol.founded import c, staffed

AMOUNT, CHARGES = 4_250_00, 48_88
INSURANCE = Price(rate_ppm=2 * PER_CENT, tax_bp=1_000)


@pytest.fixture
def coop():
    """Return a co-op that charges for withdrawals, with cash in its till."""
    coop = staffed()
    coop.member = coop.members[20]
    coop.do(coop.till, deposit(coop, coop.members[21], 20))
    decide(coop, Occasion.CASH_OUT, PAY_OUT_PRICE)
    return coop


def withdraw(coop, charges=CHARGES):
    return c("assets.cash_out_with_charges", coop.member, coop.till, 1, AMOUNT, b"out", charges)


def test_withdrawing_4250_debits_4298_88(coop):
    quote = coop.ask("charges", "quote", Occasion.CASH_OUT, 1, AMOUNT, None)
    assert (quote.total, quote.items[0].amount, quote.items[0].tax) == (CHARGES, 42_50, 6_38)
    keep_gas_case(
        coop, by(coop.member, assets.cash_out_with_charges(coop.member, coop.till, 1, AMOUNT, b"x", CHARGES))
    )
    before, income = balance(coop, coop.member), total_of(coop, Chart.FEE_INCOME)
    hold = coop.do(coop.member, withdraw(coop))
    assert coop.ask("assets", "balance", coop.member.address, 1).available == before - 4_298_88
    coop.do(coop.till, c("assets.confirm_cash", hold))
    assert coop.send(coop.till, c("assets.confirm_cash", hold)).code == Code.HOLD_STATE
    assert coop.ask("assets", "balance", coop.member.address, 1).available == before - 4_298_88
    assert balance(coop, coop.member) == before - 4_298_88
    assert (total_of(coop, Chart.FEE_INCOME) - income, total_of(coop, Chart.TAX_PAYABLE)) == (42_50, 6_38)


def test_the_released_method_is_no_way_around_a_charge(coop):
    plain = c("assets.cash_out", coop.member, coop.till, 1, AMOUNT, b"out")
    assert coop.send(coop.member, plain).code == ChargesError.NOT_ACCEPTED
    coop.checked(coop.directors[-1], c("charges.end_charge", 1))
    assert coop.send(coop.member, plain).code == 0


def test_a_pause_of_withdrawals_also_stops_those_with_charges(coop):
    coop.checked(coop.directors[-1], c("registry.pause", *assets.cash_out.key, 600))
    assert coop.send(coop.member, withdraw(coop)).code == Code.PAUSED


def test_a_withdrawal_that_cannot_pay_its_charge_does_not_happen(coop):
    set_balance(coop, coop.member, AMOUNT + CHARGES - 1)
    assert coop.send(coop.member, withdraw(coop)).code == Code.FUNDS
    assert coop.ask("assets", "balance", coop.member.address, 1).outgoing == 0


def test_an_expired_withdrawal_costs_nothing(coop):
    before = coop.ask("assets", "balance", coop.member.address, 1)
    hold = coop.do(coop.member, withdraw(coop))
    assert coop.send(coop.till, c("assets.confirm_cash", hold + 1)).code == Code.HOLD_STATE
    coop.wait(CASH_CONFIRM_SECONDS + 1)
    assert coop.ask("assets", "balance", coop.member.address, 1) == before


def test_a_member_never_pays_a_charge_that_was_decided_after_the_signature(coop):
    before, signed_at = balance(coop, coop.member), coop.time
    hold = coop.do(coop.member, withdraw(coop))
    change(coop, 1, Price(amount=99_00))
    decide(coop, Occasion.CASH_OUT, name="Another")
    assert coop.send(coop.member, withdraw(coop)).code == ChargesError.NOT_ACCEPTED
    coop.do(coop.till, c("assets.confirm_cash", hold))
    assert balance(coop, coop.member) == before - AMOUNT - CHARGES
    assert quote_charges(View(coop.state), Occasion.CASH_OUT, 1, AMOUNT, signed_at=signed_at) == ()
    assert len(quote_charges(View(coop.state), Occasion.CASH_OUT, 1, AMOUNT, signed_at=coop.time)) == 2


def approve_loan(coop, borrower):
    loan = apply_for_loan(coop, borrower)
    give_reason(coop, coop.committee[0], loan)
    for approver in coop.committee[:2]:
        coop.do(approver, c("lending.approve", loan))
    return loan


def test_a_charge_at_disbursement_is_in_the_offer_and_in_the_annual_rate():
    coop = staffed()
    borrower = coop.members[20]
    loan, before = approve_loan(coop, borrower), balance(coop, borrower)
    plain = coop.ask("lending", "offer", loan, coop.today)
    own, other = [one.name for one in coop.ask("lending", "products")]
    decide(coop, Occasion.DISBURSEMENT, INSURANCE, to=Destination.PAYABLES, products=(own,))
    decide(coop, Occasion.DISBURSEMENT, name="Other product", products=(other,))
    decide(coop, Occasion.DISBURSEMENT, Price(amount=7_00), name="Education", to=Destination.FUND, fund=2)
    offer, funds = coop.ask("lending", "offer", loan, coop.today), total_of(coop, Chart.FUNDS)
    assert (plain.fee, offer.fee) == (25_00, 25_00 + 50_00 + 5_00 + 7_00)
    assert offer.annual_ppm > plain.annual_ppm + PER_CENT
    quote = coop.ask("lending", "quote", 1, 2_500_00, len(offer.rows), coop.today)
    assert (quote.fee, quote.rate_ppm) == (offer.fee, offer.annual_ppm)
    for terms_hash, code in (
        (plain.terms_hash, LendingError.TERMS_CHANGED),
        (offer.terms_hash, LendingError.TERMS),
    ):
        receipt = coop.send(borrower, c("lending.accept", borrower, loan, terms_hash, plain.annual_ppm))
        assert receipt.code == code
    assert accept(coop, borrower, loan).results == (2_500_00 - offer.fee,)
    assert balance(coop, borrower) == before + 2_500_00 - offer.fee
    assert (total_of(coop, Chart.PAYABLES), total_of(coop, Chart.TAX_PAYABLE)) == (50_00, 5_00)
    assert total_of(coop, Chart.FUNDS) == funds + 7_00


def test_charges_cannot_take_a_whole_loan():
    coop = staffed()
    borrower = coop.members[20]
    loan = approve_loan(coop, borrower)
    offer = coop.ask("lending", "offer", loan, coop.today)
    decide(coop, Occasion.DISBURSEMENT, Price(amount=2_475_00))
    receipt = coop.send(borrower, c("lending.accept", borrower, loan, offer.terms_hash, offer.annual_ppm))
    assert (receipt.code, receipt.reason.rule) == (LendingError.TERMS, "lending.charges")


def test_the_released_versions_cost_the_same_gas_beside_periodic_charges():
    def measure(coop):
        member, loan = coop.members[20], approve_loan(coop, coop.members[20])
        coop.do(coop.till, deposit(coop, member, 1))
        request = coop.send(member, c("assets.cash_out", member, coop.till, 1, 100, b"out"))
        confirmation = coop.send(coop.till, c("assets.confirm_cash", request.results[0]))
        return [(one.code, one.gas) for one in (request, confirmation, accept(coop, member, loan))]

    charging = staffed(form=1)
    charging.take(CONTRACT)
    assert (
        charging.by_founders(c("charges.create_charge", "Fee", 1, 1, 1, 0, 0, 0, (), (), 0, 4020, 0, ())) == 0
    )
    assert measure(charging) == measure(staffed(form=1))
