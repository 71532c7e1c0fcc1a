"""The cash count, the hand-over between tills and a cancelled withdrawal, on a founded co-op."""

import pytest

from node.backoffice.controls.exceptions import classify
from protocol.contracts.assets.contract import VERSION_3
from protocol.contracts.assets.errors import AssetsError, TillError
from protocol.contracts.assets.till_work import shortage_key
from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.ledger.accounts import get_account
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Code
from protocol.vm.view import View
from tests.bench.gas_cases import by, by_both, keep_gas_case
from tests.protocol.calls import assets
from tests.protocol.contracts.charges.charging import decide, total_of
from tests.protocol.contracts.controls.jobs import deposit
from tests.protocol.founded import DAY, c, staffed
from tests.protocol.ledger_world import person

TILL, TILL2, FLOAT = person("till"), person("till2"), 10_000_00
SIGNATURES = ControlsError.SIGNATURES


def open_till(coop):
    coop.do(TILL, c("assets.draw", TILL, coop.bank, 1, FLOAT, b"float"))
    return coop


@pytest.fixture
def coop():
    return open_till(staffed())


def held(coop, teller=TILL):
    return coop.ask("assets", "cashier", teller.address, 1).float


def shortage(coop, teller=TILL):
    account = get_account(View(coop.state), shortage_key(teller.address, 1))
    return 0 if account is None else account.debit_balance


def assert_issued_is_money(coop):
    assert coop.ask("assets", "asset", 1).issued == total_of(coop, Chart.BANK) + total_of(coop, Chart.CASH)


def count(counted, books=FLOAT, teller=TILL):
    return c("assets.count_cash", teller, 1, counted, books)


def hand_over(amount, giver=TILL, receiver=TILL2):
    return c("assets.hand_over", giver, receiver, 1, amount)


@pytest.mark.parametrize(
    ("counted", "owed", "suspense"),
    [(FLOAT, 0, 0), (FLOAT - 20_00, 20_00, 0), (FLOAT + 5_00, 0, 5_00), (0, FLOAT, 0)],
)
def test_a_confirmed_count_makes_the_books_agree_with_the_cash(coop, counted, owed, suspense):
    assert coop.send(TILL, count(counted), beside=coop.members[23:26]).code == SIGNATURES
    assert coop.file(TILL, [coop.treasurers[0]], count(counted))[1] == 0
    assert (held(coop), shortage(coop), total_of(coop, Chart.SUSPENSE)) == (counted, owed, suspense)
    assert_issued_is_money(coop)


@pytest.mark.parametrize(("counted", "is_reported"), [(FLOAT, False), (FLOAT - 1, True), (FLOAT + 1, True)])
def test_the_supervisors_report_lists_a_count_with_a_difference(coop, counted, is_reported):
    events = coop.send(TILL, count(counted), beside=[TILL2]).events
    assert ("journal_entries" in map(classify, events)) == is_reported


def test_the_gas_cases_of_a_till(coop):
    keep_gas_case(coop, by_both(TILL, TILL2, assets.count_cash(TILL, 1, FLOAT - 1, FLOAT)))
    keep_gas_case(coop, by_both(TILL, TILL2, assets.hand_over(TILL, TILL2, 1, FLOAT)))
    hold = coop.do(coop.members[20], c("assets.cash_out", coop.members[20], TILL, 1, 1, b"w"))
    keep_gas_case(coop, by(TILL, assets.cancel_cash(hold)))


def test_a_count_is_void_once_the_till_has_moved_so_no_difference_is_posted_twice(coop):
    first, second = (coop.file(TILL, [], count(FLOAT - 20_00))[0] for _ in range(2))
    assert coop.approve(TILL2, first).results[0] == 0
    coop.approve(TILL2, second)
    assert coop.ask("controls", "request", second).code == TillError.TILL_MOVED
    assert (held(coop), shortage(coop)) == (FLOAT - 20_00, 20_00)


def test_two_other_officers_count_the_till_of_an_absent_teller(coop):
    treasurer, missing = coop.treasurers[0], count(0)
    assert coop.send(treasurer, missing, beside=[TILL]).code == SIGNATURES
    for outsider in (coop.members[20], TILL2):
        assert coop.send(outsider, missing).code == Code.ROLE
    assert coop.send(treasurer, count(0, 0, coop.bank)).code == TillError.NO_TILL
    coop.checked(coop.directors[-1], c("assets.set_cashier", TILL, 1, 0, 0, 0))
    coop.do(treasurer, missing, beside=[TILL2])
    assert (held(coop), shortage(coop)) == (0, FLOAT)


def test_a_count_below_the_requested_withdrawals_waits_until_they_are_cancelled(coop):
    member = coop.members[20]
    hold = coop.do(member, c("assets.cash_out", member, TILL, 1, 100_00, b"w"))
    assert coop.send(TILL, count(99_99), beside=[TILL2]).code == TillError.RESERVED
    coop.do(TILL, c("assets.cancel_cash", hold), count(99_99), beside=[TILL2])


def test_only_the_receiver_completes_a_hand_over(coop):
    assert coop.send(TILL, hand_over(3_000_00), beside=coop.members[23:26]).code == SIGNATURES
    assert coop.send(TILL, hand_over(3_000_00), beside=[*coop.directors, *coop.treasurers]).code == SIGNATURES
    number, _ = coop.file(TILL, [], hand_over(3_000_00))
    assert coop.ask("controls", "needs", number)[0].eligible == (TILL2.address,)
    assert coop.approve(TILL2, number).results[0] == 0
    assert (held(coop), held(coop, TILL2)) == (7_000_00, 3_000_00)
    assert_issued_is_money(coop)


def test_a_receiver_and_a_second_officer_empty_the_till_of_a_teller_who_has_left(coop):
    coop.checked(coop.directors[-1], c("assets.set_cashier", TILL, 1, 0, 0, 0))
    assert coop.send(TILL2, hand_over(FLOAT), beside=coop.members[23:26]).code == SIGNATURES
    coop.do(TILL2, hand_over(FLOAT), beside=[coop.treasurers[0]])
    assert (held(coop), held(coop, TILL2)) == (0, FLOAT)
    assert coop.send(TILL2, hand_over(1, TILL2, TILL), beside=[TILL]).code == Code.ROLE


def test_a_hand_over_that_cannot_be_is_refused_with_the_reason(coop):
    limits = coop.ask("assets", "cashier", TILL2.address, 1)
    for maker, call, code in (
        (TILL, hand_over(FLOAT + 1), TillError.TOO_LITTLE),
        (TILL, hand_over(1, receiver=TILL), TillError.SAME_TILL),
        (TILL, hand_over(1, receiver=coop.bank), TillError.NO_TILL),
        (TILL, hand_over(limits.float_limit + 1), AssetsError.FLOAT_LIMIT),
        (coop.registrar, hand_over(1), Code.ROLE),
        (coop.members[20], hand_over(FLOAT + 1, receiver=coop.members[20]), TillError.NO_TILL),
    ):
        assert coop.send(maker, call).code == code
    assert held(coop) == FLOAT


def test_without_internal_control_the_receiver_still_signs_and_no_other_teller_counts():
    coop = open_till(staffed(form=1))
    coop.take(VERSION_3)
    assert coop.send(TILL, hand_over(1_00)).code == TillError.RECEIVER_SIGNS
    assert coop.send(TILL2, count(0)).code == Code.ROLE
    coop.do(TILL, count(FLOAT))
    coop.do(TILL2, hand_over(1_00))
    assert held(coop, TILL2) == 1_00


@pytest.mark.parametrize("counted", [0, FLOAT + 1])
def test_without_internal_control_a_teller_posts_no_difference_alone(counted):
    """A teller who could count the till empty would take the till limit again and again."""
    coop = open_till(staffed(form=1))
    coop.take(VERSION_3)
    assert coop.send(TILL, count(counted), beside=coop.members[23:26]).code == TillError.SECOND_COUNT
    assert coop.do(coop.treasurers[0], count(counted)) == counted - FLOAT


@pytest.mark.parametrize("by_teller", [False, True])
def test_a_cancelled_withdrawal_frees_its_amount_and_its_charge(coop, by_teller):
    member = coop.members[20]
    decide(coop, Occasion.CASH_OUT, Price(amount=30_00))
    before = coop.ask("assets", "balance", member.address, 1)
    hold = coop.do(member, c("assets.cash_out_with_charges", member, TILL, 1, 100_00, b"w", 30_00))
    cancel, canceller = c("assets.cancel_cash", hold), TILL if by_teller else member
    for other in (TILL2, coop.members[21], coop.directors[0]):
        assert coop.send(other, cancel).code == TillError.NO_WITHDRAWAL
    assert coop.do(canceller, cancel) == 100_00
    assert coop.ask("assets", "balance", member.address, 1) == before
    assert coop.send(canceller, cancel).code == TillError.NO_WITHDRAWAL
    assert coop.send(TILL, c("assets.confirm_cash", hold)).code != 0 and held(coop) == FLOAT


def test_only_a_pending_withdrawal_can_be_cancelled(coop):
    member, other = coop.members[20:22]
    paid = coop.do(member, c("assets.cash_out", member, TILL, 1, 100_00, b"w"))
    coop.do(TILL, c("assets.confirm_cash", paid))
    escrow = coop.do(member, c("assets.escrow", member, other, 1, 1_00, TILL, coop.time + DAY, bytes(32)))
    for hold in (paid, escrow, coop.do(TILL, deposit(coop, member, 60)), 999):
        assert coop.send(member, c("assets.cancel_cash", hold)).code == TillError.NO_WITHDRAWAL
