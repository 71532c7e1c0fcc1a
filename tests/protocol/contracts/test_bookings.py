"""Bookings by hand: who asks, who approves, and which accounts they reach."""

import pytest

from protocol.codec import Value
from protocol.contracts.treasury.bookings import BookingLapsed, Entry, Side, book
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import PaymentState
from protocol.contracts.treasury.take_over import take_over_account
from protocol.errors import Code
from protocol.money import days_from_date
from tests.protocol.calls import auth, treasury
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, check_books
from tests.protocol.contracts.opening_world import Newcomer, balance_with_cash
from tests.protocol.ledger_world import ALICE, BOB, COOP, CURRENT, STRANGER, Person, person

T1, T2, T3, T4 = TREASURERS = tuple(person(f"treasurer {n}") for n in range(4))
FIRST, SECOND = 100, 1_000
PAYABLE, CLAIM, COST, EQUIPMENT = Side(2110, 7), Side(1610), Side(5020), Side(1510)


@pytest.fixture
def world() -> Newcomer:
    return make_world()


def make_world(versions=CURRENT) -> Newcomer:
    world = Newcomer(None, days_from_date(2027, 1, 10), versions)
    world.gov(*[call for who in TREASURERS for call in (auth.open(who), auth.grant_role(who, "treasurer"))])
    world.gov(treasury.set_tiers(COOP, FIRST, SECOND, delay_seconds=DAY))
    old = (take_over_account.instruction(2110, 7, -5_000), take_over_account.instruction(1610, 0, 30))
    world.load(balance_with_cash(*old, totals={2110: -5_000, 1610: 30}))
    return world


def free(who: Person) -> Side:
    return Side(2010, holder=who.address)


def ask(debit: Side, credit: Side, amount: int, year: int = 0) -> Value:
    return book.instruction(Entry(COOP, debit, credit, amount, HASH, year))


@pytest.mark.parametrize(("amount", "approvers"), [(FIRST, 1), (FIRST + 1, 2), (SECOND, 2), (SECOND + 1, 3)])
def test_a_payable_is_paid_with_the_approvals_of_a_payment(
    world: Newcomer, amount: int, approvers: int
) -> None:
    assert world.do(T1, ask(PAYABLE, free(BOB), amount)) == (1,)
    for who in TREASURERS[1 : 1 + approvers]:
        assert world.free(BOB) == 0 and [row.booking for row in world.ask("treasury", "bookings")] == [1]
        world.do(who, treasury.approve_booking(1))
    if amount > SECOND:
        assert world.code(BOB, treasury.post_booking(1)) == TreasuryError.TOO_EARLY
        world.run(seconds=DAY)
    world.do(BOB, treasury.post_booking(1))
    assert (world.free(BOB), world.trial_balance()[2110]) == (amount, amount - 5_000)
    assert world.ask("treasury", "booking", 1).state == PaymentState.PAID and not world.ask(
        "treasury", "bookings"
    )
    assert world.code(T4, treasury.approve_booking(1)) == TreasuryError.STATE
    check_books(world)


def test_nobody_approves_who_asked_is_paid_or_has_approved(world: Newcomer) -> None:
    world.do(T1, ask(PAYABLE, free(T2), 500))
    world.do(T3, treasury.approve_booking(1))
    for who in (T1, T2, T3):
        assert world.code(who, treasury.approve_booking(1)) == TreasuryError.SECOND_PERSON
    assert world.code(BOARD1, treasury.approve_booking(1)) == Code.ROLE
    assert world.code(T4, treasury.approve_booking(2)) == TreasuryError.UNKNOWN_BOOKING


def test_a_booking_is_rejected_until_its_delay_is_over(world: Newcomer) -> None:
    world.do(T1, ask(PAYABLE, free(BOB), 5_000))
    assert world.gov(treasury.approve_booking(1)) == (PaymentState.APPROVED,)
    assert world.code(ALICE, treasury.reject_booking(1)) == Code.ROLE
    world.do(T1, treasury.reject_booking(1))
    world.run(seconds=2 * DAY)
    assert world.free(BOB) == 0 and world.code(T1, treasury.reject_booking(1)) == TreasuryError.STATE


@pytest.mark.parametrize(
    ("debit", "credit", "code"),
    [
        (Side(1110), PAYABLE, TreasuryError.CLASS),
        (COST, Side(1020), TreasuryError.CLASS),
        (COST, Side(3990), TreasuryError.CLASS),
        (COST, Side(2010), TreasuryError.CLASS),
        (COST, Side(2020, holder=BOB.address), TreasuryError.CLASS),
        (COST, COST, TreasuryError.CLASS),
        (free(T1), free(BOB), TreasuryError.CLASS),
        (free(BOB), CLAIM, Code.POLICY_UNMET),
        (COST, free(STRANGER), Code.NO_ACCOUNT),
        (Side(2110), free(BOB), TreasuryError.NOT_OWED),
        (Side(2090), free(BOB), TreasuryError.NOT_OWED),
    ],
)
def test_only_general_accounts_and_free_balances_are_reached(
    world: Newcomer, debit: Side, credit: Side, code: int
) -> None:
    assert world.code(T1, ask(debit, credit, 1)) == code


def test_a_member_pays_a_claim_from_the_own_balance_and_never_more_than_is_owed(world: Newcomer) -> None:
    world.ok(world.cash_in(BOB, 100))
    assert world.code(BOB, ask(COST, free(BOB), 1)) == Code.ROLE
    assert world.code(BOB, ask(free(BOB), CLAIM, 31)) == TreasuryError.NOT_OWED
    world.do(BOB, ask(free(BOB), CLAIM, 30), ask(free(BOB), CLAIM, 30), ask(free(BOB), Side(2120), 71))
    world.do(T1, treasury.approve_booking(1))
    assert world.code(T1, treasury.approve_booking(2)) == TreasuryError.NOT_OWED
    assert world.code(T1, treasury.approve_booking(3)) == Code.FUNDS
    assert (world.free(BOB), world.trial_balance()[1610]) == (70, 0)


def test_equity_is_debited_by_a_vote_alone(world: Newcomer) -> None:
    world.do(T1, ask(Side(3050), Side(3020), 50))
    assert world.code(T2, treasury.approve_booking(1)) == Code.ROLE
    world.gov(treasury.approve_booking(1))
    assert world.trial_balance()[3020] == -50


def test_last_year_is_booked_to_until_it_is_closed(world: Newcomer) -> None:
    for year in (2025, 2027):
        assert world.code(T1, ask(COST, EQUIPMENT, 9, year)) == TreasuryError.TERMS
    world.do(T1, ask(COST, EQUIPMENT, 9, 2026), ask(COST, EQUIPMENT, 4, 2026))
    world.do(T2, treasury.approve_booking(1))
    assert world.do(BOARD1, treasury.close_year(COOP, 2026)) == (-9,)
    assert world.code(T2, treasury.approve_booking(2)) == TreasuryError.YEAR_CLOSED


@pytest.mark.parametrize("version", [2, CURRENT["treasury"]])
def test_a_booking_whose_year_is_closed_while_it_waits_is_rejected(version) -> None:
    world = make_world({"treasury": version})
    world.do(T1, ask(COST, EQUIPMENT, SECOND + 1, 2026), ask(COST, EQUIPMENT, SECOND + 1))
    world.gov(treasury.approve_booking(1), treasury.approve_booking(2))
    world.do(BOARD1, treasury.close_year(COOP, 2026))
    late, honest = world.run(seconds=DAY).job_receipts
    states = [world.ask("treasury", "booking", number).state for number in (1, 2)]
    assert honest.is_ok and states[1] == PaymentState.PAID
    if version == 2:
        assert (late.code, states[0]) == (TreasuryError.YEAR_CLOSED, PaymentState.APPROVED)
    else:
        assert list(BookingLapsed.find_all(late.events)) == [BookingLapsed(1, TreasuryError.YEAR_CLOSED)]
        assert states[0] == PaymentState.REJECTED and not world.ask("treasury", "bookings")
    check_books(world)
