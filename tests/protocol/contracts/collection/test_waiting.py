"""Collection waits for an estate and for the bank, but not without end."""

import pytest

from protocol.contracts.bank import movements
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.collection import BANK_WAIT_DAYS_MAX
from protocol.contracts.lending.outages import ESTATE_PAUSE_DAYS_MAX
from protocol.contracts.lending.set_off import is_frozen
from protocol.contracts.security.records import PAPER, CollateralState, list_collateral
from protocol.contracts.treasury.value_dates import Reason
from protocol.vm.view import View
from tests.protocol.contracts.bank import banked as bank
from tests.protocol.contracts.bank.banked import total
from tests.protocol.contracts.bank.late_statements import bounce, moved_dates, post
from tests.protocol.contracts.collection.defaults import (
    SHORT,
    guarantee,
    loan_product,
    sacco,
    saved,
    status,
    write_off,
)
from tests.protocol.contracts.loan_coop import day_of, go_to
from tests.protocol.contracts.loan_history.usual_loan import give, save, spend
from tests.protocol.contracts.settlement import leavers
from tests.protocol.contracts.settlement.leavers import balance
from tests.protocol.founded import DOC, c


def report_death(coop, who):
    coop.checked(coop.registrar, c("members.report_death", coop.number[who], DOC))


def test_an_insurer_pays_off_the_loan_of_a_frozen_estate_and_can_take_that_back():
    coop, ada, *_ = sacco()
    loan, pledged = guarantee(coop, 120_000_00, 12, 120_000_00)
    report_death(coop, ada)
    go_to(coop, "2026-07-15")
    row = post(coop, 121_300_00, "LOAN", loan)
    go_to(coop, "2026-07-22")
    assert (status(coop, loan), saved(coop, pledged).locked, balance(coop, ada)) == ("closed", 0, 100_00)
    bounce(coop, row)
    assert (total(coop, 1110), total(coop, 1630), balance(coop, ada)) == (120_000_00, 0, 0)
    assert is_frozen(View(coop.state), account_key(ada.address, Chart.FREE_BALANCE, 1))


def test_a_pension_that_is_recalled_after_a_death_comes_out_of_the_frozen_account():
    coop, ada, *_ = sacco()
    report_death(coop, ada)
    bounce(coop, post(coop, 50_000_00, "MEMBER", coop.number[ada]))
    assert (balance(coop, ada), total(coop, 1630)) == (0, 0)
    assert is_frozen(View(coop.state), account_key(ada.address, Chart.FREE_BALANCE, 1))


@pytest.mark.parametrize(("day", "principal"), [("2026-07-15", 110_000_00), ("2026-07-30", 120_000_00)])
def test_money_that_names_no_loan_pays_it_only_if_it_came_before_the_report_of_death(day, principal):
    coop, ada, *_ = sacco()
    guarantee(coop, 120_000_00, 12, 120_000_00)
    go_to(coop, "2026-07-30")
    report_death(coop, ada)
    go_to(coop, "2026-08-05")
    post(coop, 11_200_00, "MEMBER", coop.number[ada], day)
    assert total(coop, 1110) == principal
    assert is_frozen(View(coop.state), account_key(ada.address, Chart.FREE_BALANCE, 1))


@pytest.mark.parametrize(
    ("has_mandate", "reported", "principal"),
    [
        (False, "2026-08-18", 110_000_00),
        (False, "2026-08-19", 100_000_00),
        (True, "2026-08-14", 110_000_00),
        (True, "2026-08-15", 100_000_00),
    ],
)
def test_late_money_makes_only_the_set_offs_from_before_the_report_of_death(has_mandate, reported, principal):
    coop, ada, *_ = sacco()
    loan, _ = guarantee(coop, 120_000_00, 12, 120_000_00)
    if has_mandate:
        coop.do(ada, c("lending.start_autopay", ada, loan))
    go_to(coop, reported)
    report_death(coop, ada)
    go_to(coop, "2026-09-25")
    post(coop, 40_000_00, "MEMBER", coop.number[ada], "2026-07-15")
    assert total(coop, 1110) == principal


@pytest.mark.parametrize("kind", ["SAVINGS", "SHARES"])
@pytest.mark.parametrize("obstacle", ["death", "lien"])
def test_a_late_deposit_that_stays_in_the_current_account_is_reported(kind, obstacle):
    coop, ada, *_ = sacco()
    number = save(coop, ada, 1_000_00) if kind == "SAVINGS" else coop.number[ada]
    if obstacle == "lien":
        guarantee(coop)
    go_to(coop, "2026-07-20")
    if obstacle == "death":
        report_death(coop, ada)
    post(coop, 5_000_00, kind, number, "2026-07-10")
    assert moved_dates(coop) == [(5_000_00, 10, Reason.REFUSED)]


def test_late_money_that_a_loan_cannot_take_from_a_frozen_account_is_reported():
    coop, ada, *_ = sacco()
    guarantee(coop)
    report_death(coop, ada)
    go_to(coop, "2026-07-20")
    post(coop, 10_300_00, "MEMBER", coop.number[ada], "2026-07-15")
    assert (balance(coop, ada), moved_dates(coop)) == (10_300_00, [(10_300_00, 5, Reason.REFUSED)])


def test_a_late_deposit_whose_allocation_runs_out_of_gas_is_reported(monkeypatch):
    coop, ada, *_ = sacco()
    own = save(coop, ada, 1_000_00)
    monkeypatch.setattr(movements, "ALLOCATION_GAS_MAX", 100)
    post(coop, 5_000_00, "SAVINGS", own, "2026-06-12")
    assert (balance(coop, ada), moved_dates(coop)) == (5_000_00, [(5_000_00, 3, Reason.REFUSED)])


def test_an_estate_that_nobody_opens_pays_after_180_days_and_before_the_guarantor():
    coop, ada, *_ = sacco()
    own = save(coop, ada, 40_000_00)
    loan, pledged = guarantee(coop, 120_000_00, 12, 120_000_00)
    give(coop, ada, 20_000_00)
    report_death(coop, ada)
    go_to(coop, "2026-12-11")
    assert (saved(coop, own).balance, balance(coop, ada)) == (40_000_00, 20_000_00)
    go_to(coop, "2026-12-12")
    assert coop.today == day_of("2026-06-15") + ESTATE_PAUSE_DAYS_MAX
    assert (status(coop, loan), saved(coop, own).balance, balance(coop, ada)) == ("closed", 0, 0)
    assert saved(coop, pledged).balance == 60_000_00 - 5_000_00 - 630_00, (
        "27 days of the sixth month's 700.00"
    )
    assert is_frozen(View(coop.state), account_key(ada.address, Chart.FREE_BALANCE, 1))


def test_what_neither_the_estate_nor_the_guarantor_covers_is_charged_off():
    coop, ada, *_ = sacco()
    loan, _ = guarantee(coop, pledge=10_000_00)
    report_death(coop, ada)
    go_to(coop, "2026-12-12")
    assert (status(coop, loan), coop.ask("lending", "claim", loan).owed) == ("charged off", 20_600_00)


def quick_product(coop):
    return loan_product(
        coop, no_income_after="31 days", enforced_after="30 days", written_off_after="40 days"
    )


def reconcile(coop):
    bank.import_rows(coop, [], last_day=coop.today - 1)


def test_a_charge_off_waits_for_the_statement_for_at_most_35_days_and_a_guarantor_does_not():
    coop, *_ = sacco()
    loan, pledged = guarantee(coop, pledge=100_00, product=quick_product(coop))
    go_to(coop, "2026-08-26")
    assert (status(coop, loan), saved(coop, pledged).balance) == ("active", 0)
    told = coop.fork()
    reconcile(told)
    go_to(told, "2026-08-27")
    assert status(told, loan) == "charged off"
    go_to(coop, "2026-09-27")
    assert status(coop, loan) == "active"
    go_to(coop, "2026-09-28")
    assert coop.today == day_of("2026-07-15") + 40 + BANK_WAIT_DAYS_MAX
    assert status(coop, loan) == "charged off"


def test_a_sale_and_the_boards_write_off_wait_for_the_statement():
    coop, ada, *_ = sacco()
    coop.checked(coop.directors[-1], c("security.set_kind", PAPER, 0, 10_000))
    loan = leavers.apply(coop, ada, SHORT, quick_product(coop), 3)
    piece = coop.do(ada, c("security.pledge_document", ada, loan, DOC))
    coop.checked(coop.valuer, c("security.value", loan, piece, 60_000_00, DOC))
    coop.do(ada, c("lending.decide", loan))
    assert leavers.accept(coop, ada, loan).is_ok
    spend(coop, ada)
    go_to(coop, "2026-08-16")
    assert list_collateral(View(coop.state), loan)[0][1].state == CollateralState.PLEDGED
    refused = coop.request(coop.committee[0], c("lending.write_off", loan, DOC))
    assert refused.reason.rule == "lending.waits_for_bank"
    reconcile(coop)
    go_to(coop, "2026-08-17")
    assert list_collateral(View(coop.state), loan)[0][1].state == CollateralState.FOR_SALE
    write_off(coop, loan)
    assert status(coop, loan) == "charged off"
