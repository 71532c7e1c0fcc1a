"""Collection and security: each corrected rule beside what version 1 makes of the same history."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest

from protocol.contracts.credit.records import STOOD
from protocol.contracts.lending.book import NOTICE_DAYS
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.events import Notice
from protocol.contracts.lending.records import LOAN_OFFICER, LoanStatus
from protocol.contracts.security import records as r
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.queries import query_cover
from protocol.errors import CallFailed, Code
from protocol.params import AMOUNT_MAX, UINT32_MAX
from protocol.types import Seconds
from protocol.vm.context import QueryContext
from protocol.vm.view import View
from tests.protocol.calls import auth, ledger, lending, security
from tests.protocol.contracts.coop_world import BOARD2, DAY, HASH
from tests.protocol.contracts.lending_world import COMMITTEE1, OFFICER, check_lending
from tests.protocol.contracts.surplus_world import free_balance
from tests.protocol.contracts.test_lending_2 import NEWEST, by_version
from tests.protocol.contracts.test_lending_enforcement import Strict
from tests.protocol.contracts.test_security import GOLD, LOAN, VALUER1, Vault, offer, worth
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, FIRST_RELEASE

PENALTIES_LAST = (3, 2, 1, 0, 7, 6, 5, 4, 8, 9, 10, 11)


def choose_versions(version: int) -> dict[str, int]:
    return FIRST_RELEASE if version == 1 else CURRENT


def open_bank(version: int, **changes: Any) -> Strict:
    return Strict(versions=choose_versions(version), **changes)


@contextmanager
def without_money(bank: Strict) -> Iterator[None]:
    """Empty Alice's current account, so that collection gets as far as her savings and security."""
    money = bank.free(ALICE)
    bank.gov(ledger.leg(free_balance(ALICE), free_balance(CAROL), money, 0, 1, b""))
    yield
    bank.gov(ledger.leg(free_balance(CAROL), free_balance(ALICE), money, 0, 1, b""))


def leap(bank: Strict, days: int) -> None:
    """Leap to noon of the day on which the first row of loan 1 is so late."""
    bank.run(seconds=(bank.rows_of(1)[0].due_day + days) * DAY + DAY // 2 - bank.time)


def go_late(bank: Strict, days: int) -> None:
    with without_money(bank):
        leap(bank, days)


@pytest.mark.parametrize("version", [1, NEWEST])
def test_a_penalty_alone_is_charged_off_and_recovered(version: int) -> None:
    bank = open_bank(version, enforce_days=120, penalty_flat=500, order=PENALTIES_LAST)
    bank.borrow(ALICE, 4_900, 1)
    go_late(bank, 120)
    assert (bank.loan(1).status, bank.lost(1)) == (LoanStatus.CHARGED_OFF, 4_949 + 500 - 5_000)
    assert bank.do(ALICE, lending.recover(ALICE, loan=1, amount=1_000)) == (449,)
    assert bank.loan(1).status == LoanStatus.RECOVERED
    check_lending(bank)


@pytest.mark.parametrize("days", [30, 120])
@by_version((LoanStatus.ACTIVE, 5_000), (LoanStatus.CLOSED, 2_980))
def test_a_set_off_can_clear_the_loan(version: int, expected: tuple[int, int], days: int) -> None:
    bank = open_bank(version)
    bank.borrow(ALICE, 2_000, 1)
    go_late(bank, days)
    assert (bank.loan(1).status, bank.saved(ALICE)) == expected
    check_lending(bank)


@pytest.mark.parametrize(("days", "status"), [(30, LoanStatus.ACTIVE), (120, LoanStatus.CLOSED)])
@by_version(False, True)
def test_pledged_money_pays_ahead_of_guarantors(version: int, expected: bool, days: int, status: int) -> None:
    bank = open_bank(version)
    bank.gov(security.set_kind(COOP, haircut_bp=0, margin_bp=0))
    bank.borrow_with((BOB, 60_000))
    bank.do(ALICE, security.pledge(ALICE, loan=1, asset=COOP, amount=150_000))
    go_late(bank, days)
    assert ((bank.saved(BOB), bank.now(1).due, bank.loan(1).status) == (200_000, 0, status)) == expected
    check_lending(bank)


def borrow_on_paper(version: int, **changes: Any) -> Strict:
    bank = open_bank(version, **changes)
    bank.ask_for(ALICE)
    bank.do(ALICE, security.pledge_document(ALICE, loan=1, document=HASH))
    bank.do(BOARD2, worth(1, 1, 100_000))
    bank.do(ALICE, lending.decide(loan=1))
    bank.accept(ALICE, 1)
    return bank


@pytest.mark.parametrize("cure", ["payment", "waiver", "new schedule"])
@by_version(Code.OK, SecurityError.STATE)
def test_an_auction_ends_with_the_arrears(version: int, expected: int, cure: str) -> None:
    bank = borrow_on_paper(version, penalty_flat=500, order=PENALTIES_LAST)
    go_late(bank, 35)
    bank.pay(ALICE, 1, bank.now(1).due - 500)
    assert r.get_collateral(View(bank.state), 1, 1).state == r.CollateralState.FOR_SALE
    if cure == "payment":
        bank.pay(ALICE, 1, 500)
    elif cure == "waiver":
        bank.do(OFFICER, lending.waive(loan=1, of_interest=False, amount=500))
    else:
        bank.do(ALICE, lending.ask_plan(ALICE, loan=1, rows=12))
        bank.do(COMMITTEE1, lending.reschedule(loan=1))
    assert bank.code(BOB, security.bid(BOB, loan=1, piece=1, price_most=200_000)) == expected


@by_version(16_324, 324)
def test_a_sale_keeps_only_what_is_still_due(version: int, expected: int) -> None:
    bank = borrow_on_paper(version)
    go_late(bank, 35)
    bank.pay(ALICE, 1, 16_000)
    bank.do(BOB, security.bid(BOB, loan=1, piece=1, price_most=200_000))
    assert bank.do(ALICE, lending.collect(loan=1)) == (expected,)


@by_version(0, 16_324)
def test_a_replaced_guarantor_gets_back_what_he_paid(version: int, expected: int) -> None:
    bank = open_bank(version)
    bank.borrow_with((BOB, 60_000))
    with without_money(bank):  # Once Bob has paid, the lien would hold whatever came back to Alice.
        leap(bank, 35)
        bank.do(CAROL, offer(CAROL, bank.savings[CAROL], 60_000, 1))
        bank.do(BOB, security.substitute(BOB, loan=1, by=bank.numbers[CAROL]))
        leap(bank, 200)
    assert bank.saved(BOB) == 200_000 - 16_324
    assert [STOOD.parts(key) for key, _ in STOOD.scan(View(bank.state), bank.numbers[BOB])] == []
    free = bank.free(BOB)
    bank.do(ALICE, lending.recover(ALICE, loan=1, amount=200_000))
    assert (bank.free(BOB) - free, bank.loan(1).status) == (expected, LoanStatus.RECOVERED)
    assert r.list_guarantees(View(bank.state), 1) == ()
    check_lending(bank)


@by_version(Code.OK, LendingError.COMMITTEE)
def test_an_officer_does_not_handle_his_own_loan(version: int, expected: int) -> None:
    bank = borrow_on_paper(version, penalty_flat=500, forgive_max=500)
    bank.gov(auth.grant_role(ALICE, LOAN_OFFICER), auth.grant_role(ALICE, "credit"))
    bank.pay(ALICE, 1, 100)
    bank.do(BOARD2, worth(1, 1, 20_000))
    go_late(bank, 2)
    calls = [lending.waive(loan=1, of_interest=flag, amount=500) for flag in (False, True)]
    calls += [lending.reverse(loan=1, event=1), lending.call_in(loan=1)]
    assert [bank.code(ALICE, call) for call in calls] == [expected] * 4
    bank.do(ALICE, lending.ask_plan(ALICE, loan=1, rows=12))
    assert bank.code(ALICE, lending.reschedule(loan=1)) == LendingError.COMMITTEE
    if expected:
        bank.do(OFFICER, *calls)


# --- what collateral counts for


def pledge_gold(version: int, *values: int) -> Vault:
    """Return a vault with a piece of 100 units of gold for each value; 80 % of it count."""
    vault = Vault(choose_versions(version))
    for piece, value in enumerate(values, 1):
        vault.do(ALICE, security.pledge(ALICE, LOAN, GOLD, 100))
        vault.do(VALUER1, worth(LOAN, piece, value))
    return vault


@by_version(80, 152)
def test_a_piece_that_shrinks_and_grows_keeps_its_value(version: int, expected: int) -> None:
    vault = pledge_gold(version, 190)
    vault.do(ALICE, security.take_back(ALICE, LOAN, 1, 99), security.top_up(ALICE, LOAN, 1, 99))
    assert vault.read(query_cover.question(LOAN)) == expected
    vault.do(VALUER1, worth(LOAN, 1, 500))
    vault.do(ALICE, security.top_up(ALICE, LOAN, 1, 100))
    assert vault.read(query_cover.question(LOAN)) == 800
    vault.do(ALICE, security.take_back(ALICE, LOAN, 1, 200))
    assert not list(r.BASES.scan(View(vault.state)))


@by_version(238, 240)
def test_the_cover_is_rounded_once(version: int, expected: int) -> None:
    vault = pledge_gold(version, 101, 101, 98)
    assert vault.read(query_cover.question(LOAN)) == vault.cover() == expected


def test_a_valuation_ends_by_the_calendar_of_the_co_op() -> None:
    vault = pledge_gold(NEWEST, 100)
    evening = Seconds((vault.time // DAY + r.VALUATION_DAYS + 1) * DAY - 1)
    asked = [QueryContext(View(vault.state), evening, utc_offset_seconds=zone) for zone in (0, 8 * 3_600)]
    assert [query_cover(ctx, LOAN) for ctx in asked] == [80, 0]


def test_the_fourth_notice_is_the_last() -> None:
    assert Notice.words() == {1: "first", 2: "second", 3: "third", len(NOTICE_DAYS): "the last"}


# --- numbers at their bounds


@by_version(Code.OVERFLOW, Code.OK)
def test_valuations_beyond_any_amount_stop_no_node(version: int, expected: int) -> None:
    bank = open_bank(version)
    bank.ask_for(ALICE)
    for piece in (1, 2, 3):
        bank.do(ALICE, security.pledge_document(ALICE, loan=1, document=HASH))
        bank.do(BOARD2, worth(1, piece, AMOUNT_MAX))
    bank.do(ALICE, lending.decide(loan=1))
    assert bank.read(query_cover.question(1)) == AMOUNT_MAX
    assert bank.code(ALICE, lending.accept(ALICE, 1, *bank.terms(1))) == expected


@pytest.mark.parametrize("version", [1, NEWEST])
def test_a_debt_beyond_any_amount_stops_no_node(version: int) -> None:
    bank = borrow_on_paper(version, penalty_flat=AMOUNT_MAX)
    bank.do(BOARD2, worth(1, 1, 1))
    bank.pay(ALICE, 1, 5)
    go_late(bank, 1)
    calls = [lending.reverse(loan=1, event=1), lending.call_in(loan=1)]
    if version > 1:
        calls.append(lending.backdate(loan=1, event=2, day=bank.day))
        bank.do(ALICE, lending.pay_due(ALICE, loan=1, at_most=5))
    assert bank.code(ALICE, lending.repay(ALICE, loan=1, amount=5)) == Code.OVERFLOW
    assert {bank.code(OFFICER, call) for call in calls} == {Code.OVERFLOW}
    with pytest.raises(CallFailed):
        bank.now(1)


def test_a_quote_beyond_the_last_day_is_refused() -> None:
    with pytest.raises(CallFailed):
        open_bank(NEWEST).ask("lending", "quote", 1, 5_000, 12, UINT32_MAX)
