"""Journal entries against the bank, a till and a teller's shortage, on a founded co-op."""

import pytest

from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.errors import CashEntryError, TreasuryError
from protocol.contracts.treasury.records import PaymentState
from protocol.errors import Code
from tests.protocol.contracts.charges.charging import balance, total_of
from tests.protocol.contracts.test_till_work import (
    FLOAT,
    TILL,
    TILL2,
    assert_issued_is_money,
    count,
    held,
    open_till,
    shortage,
)
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import person

BANK, IN_TILL, SHORTAGE = (1010, 0, person("bank").address), (1020, 0, TILL.address), (1610, 0, TILL.address)
EXPENSES, INCOME, SUSPENSE = (5020, 0, None), (4090, 0, None), (2190, 0, None)


@pytest.fixture
def coop():
    return open_till(staffed())


def entry(debit, credit, amount):
    return c("treasury.book", 1, debit, credit, amount, DOC, 0)


def post(coop, debit, credit, amount, requester=None):
    """Request a small entry, and have one treasurer approve it; returns the receipt of the approval."""
    number = coop.do(requester or coop.treasurers[0], entry(debit, credit, amount))
    return coop.send(coop.treasurers[1], c("treasury.approve_booking", number))


def test_bank_charges_and_interest_move_the_bank_account_and_the_issued_total(coop):
    before, income = total_of(coop, Chart.BANK), total_of(coop, Chart.OTHER_INCOME)
    assert post(coop, EXPENSES, BANK, 12_00).code == post(coop, BANK, INCOME, 30_00).code == 0
    assert total_of(coop, Chart.BANK) == before + 18_00
    assert (total_of(coop, Chart.EXPENSES), total_of(coop, Chart.OTHER_INCOME)) == (12_00, income + 30_00)
    assert_issued_is_money(coop)


def test_a_charge_that_is_posted_after_a_short_statement_lets_the_auditor_resume_deposits(coop):
    auditor, member = coop.members[25:27]
    coop.elect("auditor", [auditor])
    coop.do(
        coop.bank, c("assets.attest", coop.bank, 1, total_of(coop, Chart.BANK) - 12_00, DOC, coop.time - 1)
    )
    deposit = c("assets.cash_in", TILL, member, 1, 1_00, b"d")
    assert post(coop, EXPENSES, BANK, 12_00).code == 0
    assert coop.send(TILL, deposit).code == AssetsError.MINTING_PAUSED
    assert coop.do(auditor, c("assets.confirm_attestation", auditor, coop.bank, 1, DOC)) is True
    coop.do(TILL, deposit)


def test_one_officer_posts_nothing_and_small_entries_add_up(coop):
    first, second, _ = coop.treasurers
    assert (
        coop.send(coop.bank, entry(EXPENSES, BANK, 1)).code
        == coop.send(coop.bank, entry(BANK, INCOME, 1)).code
        == Code.ROLE
    )
    number = coop.do(first, entry(EXPENSES, BANK, 1))
    assert coop.send(first, c("treasury.approve_booking", number)).code == TreasuryError.SECOND_PERSON
    assert post(coop, EXPENSES, BANK, 50_000_00).code == 0
    assert coop.do(second, c("treasury.approve_booking", number)) == PaymentState.REQUESTED
    assert total_of(coop, Chart.EXPENSES) == 50_000_00


def test_an_entry_neither_makes_money_for_a_member_nor_replaces_a_signature(coop):
    treasurer = coop.treasurers[0]
    current, cap = (2010, 0, treasurer.address), coop.ask("assets", "asset", 1).cap
    for debit, credit, amount, code in (
        (BANK, current, 1, CashEntryError.OWN_COMMAND),
        (current, BANK, 1, CashEntryError.OWN_COMMAND),
        (BANK, IN_TILL, 1, CashEntryError.OWN_COMMAND),
        (EXPENSES, (1010, 0, TILL.address), 1, CashEntryError.NOT_HELD),
        (EXPENSES, SHORTAGE, 1, CashEntryError.NOT_HELD),
        (EXPENSES, (1010, 0, None), 1, TreasuryError.CLASS),
        (EXPENSES, BANK, total_of(coop, Chart.BANK) + 1, CashEntryError.TOO_LITTLE),
        (BANK, INCOME, cap, AssetsError.SUPPLY_CAP),
        (IN_TILL, INCOME, 1, Code.POLICY_UNMET),
    ):
        assert coop.send(treasurer, entry(debit, credit, amount)).code == code
    assert coop.send(TILL, entry(IN_TILL, INCOME, 500 * coop.share)).code == AssetsError.FLOAT_LIMIT
    assert post(coop, EXPENSES, IN_TILL, 40_00).code == 0 and held(coop) == FLOAT - 40_00
    assert_issued_is_money(coop)


def test_a_delayed_entry_is_rejected_if_the_bank_no_longer_has_the_money(coop):
    coop.checked(coop.directors[0], c("controls.set_amounts", 1, 0, 25_000_00, 1_00, 250_000_00, 1_00))
    number = coop.do(coop.directors[0], entry(EXPENSES, BANK, 50 * coop.share))
    for director in coop.directors[1:3]:
        coop.do(director, c("treasury.approve_booking", number))
    coop.do(TILL2, c("assets.draw", TILL2, coop.bank, 1, 250 * coop.share, b"d1"))
    coop.do(TILL, c("assets.draw", TILL, coop.bank, 1, total_of(coop, Chart.BANK), b"d2"))
    coop.wait(4 * DAY)
    assert coop.ask("treasury", "booking", number).state == PaymentState.REJECTED


def test_a_shortage_is_repaid_or_found_again_and_only_the_board_writes_it_off(coop):
    coop.do(TILL, count(FLOAT - 20_00), beside=[TILL2])
    coop.do(TILL, count(FLOAT - 17_00, FLOAT - 20_00), beside=[TILL2])
    assert post(coop, SUSPENSE, SHORTAGE, 3_00).code == 0 and total_of(coop, Chart.SUSPENSE) == 0
    assert post(coop, IN_TILL, SHORTAGE, 2_00, requester=TILL).code == 0
    coop.do(coop.members[20], c("assets.transfer", coop.members[20], TILL, 1, 5_00, None))
    assert post(coop, (2010, 0, TILL.address), SHORTAGE, 5_00, requester=TILL).code == 0
    assert (shortage(coop), balance(coop, TILL), held(coop)) == (10_00, 0, FLOAT - 15_00)
    treasurer = coop.treasurers[0]
    assert coop.send(treasurer, entry(EXPENSES, SHORTAGE, 10_01)).code == TreasuryError.NOT_OWED
    assert coop.send(treasurer, entry(SHORTAGE, INCOME, 1)).code == CashEntryError.OWN_COMMAND
    for debit in (EXPENSES, INCOME, (1610, 7, None)):
        assert post(coop, debit, SHORTAGE, 10_00).results == (PaymentState.REQUESTED,)
    assert shortage(coop) == 10_00
    approval = c("treasury.approve_booking", coop.do(treasurer, entry(EXPENSES, SHORTAGE, 10_00)))
    assert coop.file(coop.treasurers[1], coop.directors[:3], approval)[1] == 0
    assert (shortage(coop), total_of(coop, Chart.EXPENSES)) == (0, 10_00)
    assert_issued_is_money(coop)


@pytest.mark.parametrize(
    ("excess", "first_entry"),
    [(0, None), (899_99, None), (0, (EXPENSES, SUSPENSE)), (900_00, (SUSPENSE, INCOME))],
    ids=["empty", "too small", "filled from expenses", "taken as income"],
)
def test_suspense_clears_a_shortage_only_up_to_the_counted_excess(coop, excess, first_entry):
    coop.checked(TILL, count(FLOAT - 900_00))
    coop.checked(TILL, count(FLOAT - 900_00 + excess, FLOAT - 900_00))
    if first_entry:
        assert post(coop, *first_entry, 900_00).results == (PaymentState.PAID,)
    assert post(coop, SUSPENSE, SHORTAGE, 900_00).results == (PaymentState.REQUESTED,)
    assert shortage(coop) == 900_00


def test_a_refusal_tells_no_member_whether_a_teller_has_a_shortage(coop):
    member = coop.members[20]
    own = (2010, 0, member.address)

    def ask():
        probes = (entry(own, SHORTAGE, FLOAT), entry(SHORTAGE, INCOME, 1))
        receipts = [coop.fork().send(member, probe) for probe in probes]
        return [(one.code, one.reason, one.gas) for one in receipts]

    without = ask()
    coop.do(TILL, count(FLOAT - 20_00), beside=[TILL2])
    assert ask() == without and {code for code, _, _ in without} == {Code.ROLE}


def test_earlier_versions_still_refuse_the_bank():
    coop = staffed(form=1)
    assert coop.send(coop.treasurers[0], entry(EXPENSES, BANK, 12_00)).code == TreasuryError.CLASS
