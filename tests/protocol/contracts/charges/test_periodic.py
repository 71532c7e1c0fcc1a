"""Periodic charges: their notice, what they may take, what stays owed, and waivers."""

import pytest

from protocol.contracts.charges import daily_job
from protocol.contracts.charges.decisions import NOTICE_DAYS
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.owed import OWED_PERIODS_MAX
from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.deferrals import list_deferred
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Code
from protocol.money import add_months
from protocol.vm.context import fail
from protocol.vm.view import View
from tests.bench.gas_cases import Case, by, keep_gas_case
from tests.protocol.calls import charges
from tests.protocol.contracts.charges.charging import (
    balance,
    change,
    decide,
    make,
    owed,
    set_balance,
    total_of,
    wait_until_due,
)
from tests.protocol.contracts.controls.jobs import lend
from tests.protocol.contracts.dormancy_world import DORMANT_DAY, after_deposits, wait_until
from tests.protocol.founded import DAY, c, staffed
from tests.protocol.ledger_world import NONE

SAVINGS = ("Savings Book", "Notice Savings")


def open_savings(coop, member, name, amount):
    (product,) = [one.product for one in coop.ask("savings", "products") if one.name == name]
    return c("savings.open", member, product, amount)


def on_due_day(call):
    return Case((call,), (), "sched:charges", (NOTICE_DAYS + 1) * DAY)


@pytest.fixture
def coop():
    coop = staffed()
    coop.member = coop.members[20]
    return coop


def test_a_monthly_50_finds_20_and_30_stays_owed_until_money_comes(coop):
    set_balance(coop, coop.member, 20_00)
    charge, income = decide(coop), total_of(coop, Chart.FEE_INCOME)
    assert coop.ask("charges", "charge", charge).next_day == coop.today + NOTICE_DAYS
    keep_gas_case(coop, on_due_day(charges.run_day(actor=NONE)))
    coop.wait((NOTICE_DAYS - 1) * DAY)
    assert total_of(coop, Chart.FEE_INCOME) == income
    coop.wait(2 * DAY)
    assert (balance(coop, coop.member), owed(coop, coop.member)) == (0, 30_00)
    assert total_of(coop, Chart.FEE_INCOME) - income == 29 * 50_00 + 20_00, "what is owed is off the books"
    set_balance(coop, coop.member, 100_00)
    coop.wait(DAY)
    assert (balance(coop, coop.member), owed(coop, coop.member)) == (70_00, 0)


def test_parts_of_a_charge_add_up_to_its_tax(coop):
    set_balance(coop, coop.member, 0)
    wait_until_due(coop, decide(coop, Occasion.YEAR, Price(amount=42_50, tax_bp=1_500)))
    for part in (1, 10_03, 7, 38_77):
        set_balance(coop, coop.member, part)
        coop.wait(DAY)
    assert (balance(coop, coop.member), owed(coop, coop.member)) == (0, 0)
    assert total_of(coop, Chart.TAX_PAYABLE) == 30 * 6_38


def test_a_yearly_charge_falls_due_once_a_year_and_keeps_its_day_when_its_price_changes(coop):
    charge, before = decide(coop, Occasion.YEAR), balance(coop, coop.member)
    first_day = coop.today + NOTICE_DAYS
    coop.wait(DAY)
    change(coop, charge, Price(amount=80_00))
    assert coop.ask("charges", "charge", charge).earlier.amount == 50_00
    wait_until_due(coop, charge)
    assert balance(coop, coop.member) == before - 50_00, "the new price had not had its 30 days"
    assert coop.ask("charges", "charge", charge).next_day == add_months(first_day, 12)
    coop.run(seconds=366 * DAY)
    assert balance(coop, coop.member) == before - 50_00 - 80_00


def test_at_most_12_periods_stay_owed(coop):
    set_balance(coop, coop.member, 0)
    decide(coop)
    coop.run(seconds=500 * DAY)
    coop.wait(60)
    (debt,) = coop.ask("charges", "owed", coop.member.address)
    assert (debt.total, len(debt.periods)) == (OWED_PERIODS_MAX * 50_00, OWED_PERIODS_MAX)
    coop.checked(coop.directors[-1], c("charges.end_charge", 1))
    assert owed(coop, coop.member) == debt.total
    coop.run(seconds=366 * DAY)
    assert owed(coop, coop.member) == 0
    assert coop.ask("sched", "by_owner", coop.running.by_name["charges"].address, None) == ()


def test_a_charge_leaves_what_due_loans_and_a_lien_claim(coop):
    loan = lend(coop, coop.member)
    coop.wait(2 * DAY)
    set_balance(coop, coop.member, 0)
    wait_until_due(coop, decide(coop))
    set_balance(coop, coop.member, 60_00)
    due = coop.ask("lending", "state", loan).due
    assert due > 60_00
    coop.wait(10 * DAY)
    assert owed(coop, coop.member) == 50_00
    set_balance(coop, coop.member, 1_000_00)
    coop.do(coop.member, c("lending.pay_due", coop.member, loan, 1_000_00))
    coop.wait(DAY)
    assert owed(coop, coop.member) == 0


def test_a_charge_for_savings_products_is_for_each_account_and_can_follow_its_balance(coop):
    other = coop.members[21]
    for member, amount in ((coop.member, 500_00), (coop.member, 600_00), (other, 1_000_00)):
        coop.do(member, open_savings(coop, member, "Savings Book", amount))
    before = [balance(coop, one) for one in coop.members[20:23]]
    low_balance = Price(bands=(10_00, 0), floors=(0, 1_000_00))
    wait_until_due(coop, decide(coop, price=low_balance, products=("Savings Book",)))
    assert [balance(coop, one) for one in coop.members[20:23]] == [before[0] - 20_00, *before[1:]]


@pytest.mark.parametrize("products", [(), SAVINGS])
def test_a_run_that_takes_many_blocks_charges_everybody_once(coop, monkeypatch, products):
    for at, member in enumerate(coop.members):
        coop.do(member, open_savings(coop, member, SAVINGS[at % 2], 100_00))
    monkeypatch.setattr(daily_job, "RUN_GAS", 4_000)
    before, charge = [balance(coop, one) for one in coop.members], decide(coop, products=products)
    coop.wait((NOTICE_DAYS - 1) * DAY)
    height = coop.height
    wait_until_due(coop, charge)
    assert coop.height > height + 10
    assert [balance(coop, one) for one in coop.members] == [was - 50_00 for was in before]


def test_a_member_whose_collection_fails_is_deferred_and_the_others_go_on(coop, monkeypatch):
    honest = daily_job.collect_owed

    def collect(ctx, member, *rest):
        return fail(Code.LIMIT, "planted") if member == coop.member.address else honest(ctx, member, *rest)

    monkeypatch.setattr(daily_job, "collect_owed", collect)
    wait_until_due(coop, decide(coop))
    assert [one.number for one in list_deferred(View(coop.state))] == [coop.number[coop.member]]
    assert [one for one in coop.members if owed(coop, one)] == [coop.member]
    monkeypatch.undo()
    coop.wait(DAY)
    assert (owed(coop, coop.member), list(list_deferred(View(coop.state)))) == (0, [])


def test_periodic_charges_stop_for_a_dormant_member_and_resume_afterwards():
    coop = after_deposits()
    poor, rich = coop.members[8:]
    set_balance(coop, poor, 0)
    wait_until(coop, DORMANT_DAY - NOTICE_DAYS - 10)
    assert coop.by_founders(make()) == 0
    wait_until(coop, DORMANT_DAY + 1)
    before = balance(coop, rich)
    assert (owed(coop, poor), list(daily_job.DEBTORS.scan(View(coop.state)))) == (50_00, [])
    wait_until_due(coop, 1)
    assert (balance(coop, rich), owed(coop, poor)) == (before, 50_00)
    coop.do(rich, c("members.stay_active", rich))
    wait_until_due(coop, 1)
    assert balance(coop, rich) == before - 50_00


def test_a_loan_officer_waives_small_amounts_of_others_alone_and_more_with_a_second_officer(coop):
    officer, second = coop.loan_officers
    for one in (coop.member, officer):
        set_balance(coop, one, 0)
    petty = coop.ask("controls", "amounts", 1).petty
    charge = decide(coop, price=Price(amount=2 * petty))
    wait_until_due(coop, charge)

    def waive(member, amount):
        return c("charges.waive", member, charge, amount)

    keep_gas_case(coop, by(officer, charges.waive(coop.member, charge, 1)))
    assert coop.send(coop.members[21], waive(coop.member, 1)).code == Code.ROLE
    assert coop.send(officer, waive(officer, 1)).code == ChargesError.OWN_CHARGE
    assert coop.send(officer, waive(coop.member, 2 * petty + 1)).code == ChargesError.NOT_OWED
    assert coop.do(officer, waive(coop.member, petty)) == petty
    assert coop.send(officer, waive(coop.member, 1)).code == ControlsError.SIGNATURES
    assert coop.file(officer, [second], waive(coop.member, petty))[1] == 0
    assert owed(coop, coop.member) == 0
