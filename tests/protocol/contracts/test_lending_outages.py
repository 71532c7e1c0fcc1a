"""lending 3: after days without a daily run, penalties and collection wait, and the board can waive them."""

import pytest

from protocol.contracts.lending.errors import OutageError
from protocol.contracts.lending.events import ChargedOff, Enforced, Noticed, OutageEnded
from protocol.contracts.lending.outages import HELD_PENALTIES, MISSED_DAYS_MIN, WAITING_DAYS
from protocol.contracts.lending.records import LoanStatus
from protocol.vm.view import View
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import assets, lending, registry, savings
from tests.protocol.contracts.controls.jobs import make_overdue
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.lending_world import OFFICER, Lender, check_lending
from tests.protocol.contracts.savings_world import product as savings_product
from tests.protocol.contracts.test_deferrals import pass_night
from tests.protocol.contracts.test_lending_daily import multiply
from tests.protocol.founded import HELD_BACK, c, staffed
from tests.protocol.ledger_world import ALICE, BOB, COOP

FLAT, PPM = 500, 1_000


def lend(**terms):
    """Return a co-op five days before the first instalment of Alice's loan, which is loan 1."""
    bank = Lender(**{"penalty_flat": FLAT, "penalty_ppm": PPM, **terms})
    bank.borrow(ALICE)
    bank.days(bank.rows_of(1)[0].due_day - bank.day - 5)
    return bank


def stop_for(bank, days):
    """Make the next block so many days later; returns the events of its jobs."""
    bank.has_outages = True
    return [event for run in bank.run(seconds=days * DAY).job_receipts for event in run.events]


def serve(bank, days):
    return [event for _ in range(days) for run in pass_night(bank) for event in run.events]


def list_periods(bank):
    return [(one.first_day, one.last_day, one.is_waived) for one in bank.ask("lending", "outages")]


def waive(bank):
    periods = list_periods(bank)
    return bank.gov(lending.waive_outage(periods[0][0], periods[-1][1]))


def penalty(bank):
    return bank.now(1).penalty_charged


def for_days(bank, days):
    return round(bank.rows_of(1)[0].principal * PPM * days / 1_000_000)


def test_version_2_charges_and_notifies_in_the_first_block():
    bank = lend(versions={"lending": 2})
    assert Noticed.find_all(stop_for(bank, 25)) and penalty(bank) == FLAT + for_days(bank, 19)


def test_penalties_and_notices_wait_and_then_are_as_without_the_outage():
    bank, running = lend(), lend()
    stopped_on = bank.day
    told = stop_for(bank, 25)
    assert OutageEnded.find_all(told) == [OutageEnded(1, stopped_on, bank.day + WAITING_DAYS - 1)]
    told += serve(bank, WAITING_DAYS - 1)
    assert not Noticed.find_all(told) and penalty(bank) == 0 and bank.now(1).days_late == 26
    assert Noticed.find_all(serve(bank, 1)) and not list_periods(bank)
    serve(running, 25 + WAITING_DAYS)
    assert bank.now(1) == running.now(1) and penalty(bank) == FLAT + for_days(bank, 26)
    assert bank.stored(1).penalty_charged == penalty(bank)
    check_lending(bank)


@pytest.mark.parametrize("is_waived", [False, True])
def test_a_borrower_who_catches_up_owes_the_penalty_only_if_it_is_not_waived(is_waived):
    bank = lend()
    stop_for(bank, 25)
    row = bank.rows_of(1)[0]
    assert bank.now(1).due == row.owed
    bank.pay(ALICE, 1, row.owed)
    if is_waived:
        keep_gas_case(bank, gov(lending.waive_outage(0, bank.day + WAITING_DAYS)))
        waive(bank)
    serve(bank, WAITING_DAYS)
    assert bank.stored(1).penalty_charged == (0 if is_waived else FLAT + for_days(bank, 19))
    assert not list(HELD_PENALTIES.scan(View(bank.state)))
    check_lending(bank)


def test_a_waiver_covers_neither_earlier_nor_later_days():
    bank = lend()
    serve(bank, 8)
    before = penalty(bank)
    assert before == FLAT + for_days(bank, 2)
    stop_for(bank, 10)
    waive(bank)
    serve(bank, WAITING_DAYS)
    assert penalty(bank) == before
    serve(bank, 3)
    assert penalty(bank) == FLAT + for_days(bank, 5)


def test_set_off_and_charge_off_wait_and_then_take_place():
    bank = lend(enforce_days=30, charge_off_days=90, suspend_days=61)
    bank.gov(savings_product())
    bank.do(ALICE, savings.open(ALICE, 1, 1_000))
    bank.do(
        ALICE,
        assets.transfer(ALICE, BOB, COOP, bank.ask("assets", "balance", ALICE.address, COOP).posted, None),
    )
    told = stop_for(bank, 100) + serve(bank, WAITING_DAYS - 1)
    assert not Enforced.find_all(told) and bank.loan(1).status == LoanStatus.ACTIVE
    assert bank.stored(1).allowance > 0, "provisions do not wait"
    told = serve(bank, 1)
    assert Enforced.find_all(told) and ChargedOff.find_all(told)
    check_lending(bank)


@pytest.mark.parametrize("missed", [MISSED_DAYS_MIN - 1, MISSED_DAYS_MIN])
def test_a_weekend_is_no_outage(missed):
    bank = lend()
    serve(bank, 4)
    stop_for(bank, missed + 1)
    assert bool(list_periods(bank)) == (penalty(bank) == 0) == (missed == MISSED_DAYS_MIN)


def test_a_loan_that_is_paid_off_in_the_waiting_days_stays_paid_off():
    bank = lend()
    stop_for(bank, 25)
    assert bank.pay(ALICE, 1, bank.now(1).payoff) == 0
    serve(bank, WAITING_DAYS + 1)
    assert bank.loan(1).status == LoanStatus.CLOSED and bank.now(1).due == 0
    assert not list(HELD_PENALTIES.scan(View(bank.state)))


def test_money_paid_in_advance_pays_the_penalty_when_it_is_charged():
    bank = lend()
    stop_for(bank, 25)
    bank.pay(ALICE, 1, bank.now(1).due + 2_000)
    serve(bank, WAITING_DAYS)
    assert bank.now(1).due == 0 and bank.now(1).advance == 2_000 - penalty(bank) < 2_000
    check_lending(bank)


@pytest.mark.parametrize("is_waived", [False, True])
@pytest.mark.parametrize("days", [2, WAITING_DAYS + 2])
def test_a_reversal_gives_the_history_without_that_payment(days, is_waived):
    bank, twin = lend(), lend()
    for one in (bank, twin):
        stop_for(one, 25)
        if is_waived:
            waive(one)
    bank.pay(ALICE, 1, 5_000)
    serve(bank, days)
    bank.do(OFFICER, lending.reverse(1, 1))
    serve(bank, 20 - days)
    serve(twin, 20)
    assert (
        bank.now(1).payoff == twin.now(1).payoff
        and penalty(bank) == penalty(twin)
        and bank.books() == twin.books()
    )


@pytest.mark.parametrize("is_waived", [False, True])
def test_in_version_3_a_second_outage_extends_the_waiting_days_but_not_a_waiver(is_waived):
    bank = lend(versions={"lending": 3})
    stop_for(bank, 10)
    ((first, last, _),) = list_periods(bank)
    if is_waived:
        waive(bank)
    serve(bank, 1)
    assert not Noticed.find_all(stop_for(bank, 10)) and penalty(bank) == 0
    assert list_periods(bank) == [(last + 1 if is_waived else first, bank.day + WAITING_DAYS - 1, False)]
    serve(bank, WAITING_DAYS)
    assert penalty(bank) == (for_days(bank, 11) if is_waived else FLAT + for_days(bank, 22))


def test_a_second_outage_moves_no_end_and_spares_only_a_borrower_who_had_no_day_to_pay():
    for first_stop, is_collected in ((4, False), (10, True)):
        bank = lend(enforce_days=30)
        stop_for(bank, first_stop)
        ((_, last, _),) = list_periods(bank)
        stop_for(bank, 40)
        assert list_periods(bank) == [(last + 1, bank.day + WAITING_DAYS - 1, False)]
        assert penalty(bank) > FLAT and (bank.now(1).days_late == 0) == is_collected


def test_the_same_decision_serves_after_a_paused_daily_run():
    bank = lend()
    bank.has_outages = True
    bank.gov(registry.pause(*lending.run_day.key, 7 * DAY))
    for _ in range(6):
        bank.run(seconds=DAY)
    assert bank.now(1).days_late == 1 and penalty(bank) == 0, "it is held back before the run resumes"
    bank.pay(ALICE, 1, 1_000)
    bank.run(seconds=2 * DAY)
    waive(bank)
    serve(bank, WAITING_DAYS)
    assert penalty(bank) == 0


def test_only_an_outage_within_the_named_days_is_waived_and_only_once_and_in_time():
    bank = lend()

    def code(first_day, last_day):
        return bank.gov_outcome(lending.waive_outage(first_day, last_day)).code

    assert code(0, 1 << 30) == OutageError.NO_OUTAGE
    stop_for(bank, 25)
    ((first, last, _),) = list_periods(bank)
    assert code(first + 1, last) == code(first, last - 1) == OutageError.NO_OUTAGE
    assert (code(first, last), code(first, last)) == (0, OutageError.NO_OUTAGE)
    stop_for(bank, 25)
    serve(bank, WAITING_DAYS)
    assert code(0, 1 << 30) == OutageError.NO_OUTAGE


def test_the_decision_writes_as_much_for_210_loans_as_for_one():
    sizes = []
    for count in (1, 210):
        bank = Lender(penalty_flat=FLAT)
        multiply(bank, bank.borrow(ALICE), count - 1)
        stop_for(bank, 40)
        pass_night(bank)
        before = bank.state.items()
        waive(bank)
        sizes.append(len(bank.state.items().items() - before.items()))
        serve(bank, WAITING_DAYS)
        assert bank.stored(count).penalty_charged == 0
    assert sizes[0] == sizes[1]


def test_the_waiver_takes_a_resolution_of_the_board():
    coop = staffed()
    make_overdue(coop, coop.members[20])
    coop.run(seconds=25 * DAY)
    waiver = c("lending.waive_outage", *list_periods(coop)[0][:2])
    assert coop.send(coop.directors[0], waiver, beside=coop.loan_officers).code in HELD_BACK
    assert coop.send(coop.loan_officers[0], waiver).code != 0
    assert coop.resolve(waiver)[1] == 0 and list_periods(coop)[0][2]
