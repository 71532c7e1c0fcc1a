"""A business year closes with its own months, in order, whenever that is done and however it came in."""

import pytest

from protocol.contracts.savings.records import ProductKind
from protocol.contracts.treasury import closing
from protocol.contracts.treasury.bookings import Entry, Side, book
from protocol.contracts.treasury.closing import CLOSING_WAIT_SECONDS
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.take_over import take_over_account
from protocol.contracts.treasury.taxes import TaxKind
from protocol.finance.day_count import DayCount
from protocol.money import days_from_date
from tests.protocol.calls import auth, ledger, savings, treasury
from tests.protocol.contracts import opening_world, savings_world
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, Coop
from tests.protocol.contracts.lending_world import Lender, check_lending
from tests.protocol.contracts.opening_world import Newcomer, balance_with_cash, go_to
from tests.protocol.contracts.surplus_world import CLERK, Sharing
from tests.protocol.ledger_world import ALICE, BOB, COOP, FIRST_RELEASE

NEW_YEAR = days_from_date(2027, 1, 1)


def close(year: int) -> tuple:
    return treasury.close_year(COOP, year)


def list_amounts(world: Coop, year: int) -> dict[int, int]:
    classes = world.read(closing.query_year.question(COOP, year)).classes
    return {one.class_: one.amount for one in classes if one.amount}


def test_a_year_closed_in_february_has_nothing_of_january() -> None:
    world = Sharing(0)
    world.book(2190, 4020, 20)
    world.go_to(2027, 1, 15)
    world.book(2190, 4020, 10)
    world.book(5020, 2110, 7, year=2026)
    world.go_to(2027, 2)
    assert list_amounts(world, 2026) == {4020: 20, 5020: 7}
    assert world.do(BOARD1, close(2026)) == (13,)
    assert (list_amounts(world, 2026), list_amounts(world, 2027)) == ({4020: 20, 5020: 7}, {4020: 10})
    assert world.ask("ledger", "period", COOP, 4020, 202702).debits == 0
    assert world.ask("treasury", "report", COOP).result == 10
    late = book.instruction(Entry(COOP, Side(5020), Side(2110), 1, HASH, 2026))
    assert world.code(BOARD1, late) == TreasuryError.YEAR_CLOSED


@pytest.mark.parametrize("first_day", [NEW_YEAR, NEW_YEAR + 40])
def test_the_interest_of_31_december_is_in_its_year(first_day: int) -> None:
    world = Lender(day_count=int(DayCount.ACT_365F), rate_ppm=365_000, floor_bp=0, class_bp=(0,) * 6)
    world.gov(savings_world.product(rates=(365_000,)))
    go_to(world, NEW_YEAR - 10)
    world.do(ALICE, savings.open(ALICE, 1, 100_000))
    world.borrow(BOB, 300_000)
    go_to(world, NEW_YEAR - 1)
    go_to(world, first_day)
    assert list_amounts(world, 2026) == {4010: 3_000, 4020: 30, 5010: 1_000}
    go_to(world, NEW_YEAR + 45)
    assert world.do(BOARD1, close(2026)) == (2_030,)
    check_lending(world)


def test_a_year_closes_once_its_last_interest_is_booked() -> None:
    world = Sharing(0)
    assert world.code(BOARD1, close(2026)) == TreasuryError.TOO_EARLY
    world.run(seconds=NEW_YEAR * DAY + CLOSING_WAIT_SECONDS - 1 - world.time)
    assert [world.code(BOARD1, close(2026)) for _ in range(2)] == [TreasuryError.TOO_EARLY, 0]


def test_years_close_in_their_order_and_once() -> None:
    world = Sharing(0)
    world.go_to(2027, 5)
    world.book(2190, 4090, 5)
    world.go_to(2030, 5)
    receipt = world.failed(world.tx(close(2029), actors=(BOARD1,)))
    assert (receipt.code, receipt.reason.limit) == (TreasuryError.YEAR_ORDER, 2027)
    assert world.read(closing.query_years.question(COOP)) == closing.YearsAnswer(1, 2030, None, 2027, 0)
    assert world.do(BOARD1, close(2027), close(2029)) == (5, 0)
    assert {world.code(BOARD1, close(year)) for year in (2020, 2028, 2029)} == {TreasuryError.YEAR_CLOSED}
    assert world.read(closing.query_years.question(COOP)) == closing.YearsAnswer(1, 2030, 2029, None, 5)
    assert world.gov_outcome(closing.set_year_month.instruction(7)).code == TreasuryError.TERMS


@pytest.mark.parametrize("closed_first", [2026, 2025])
def test_what_version_1_has_closed_is_not_closed_again(closed_first: int) -> None:
    world = Sharing(0, FIRST_RELEASE)
    cash, income = (0, CLERK.address, 1020, COOP, 0), (0, CLERK.address, 4020, COOP, 0)
    world.gov(ledger.open(cash, None), ledger.open(income, None), ledger.leg(cash, income, 20, 0, 1, b""))
    world.go_to(2027, 1, 15)
    world.gov(ledger.leg(cash, income, 10, 0, 1, b""))
    assert world.do(BOARD1, close(closed_first)) == (30,)
    world.upgrade()
    if closed_first < 2026:
        assert world.do(BOARD1, close(2026)) == (0,)
    assert (world.close(2027, result=4), world.close(2028, result=3)) == (4, 3)
    assert world.trial_balance()[3050] == -37


def test_budget_lines_are_of_business_years() -> None:
    world = Sharing(1)
    world.gov(closing.set_year_month.instruction(7), treasury.create_fund("House", "", COOP, False))
    world.gov(treasury.allot(1, "Roof", 9, year=2026, carry=False, owner="", deficit=True))
    world.go_to(2026, 6, 30)
    assert (world.code(BOARD1, treasury.request(1, BOB, 1, HASH)), world.code(BOB, treasury.lapse(1))) == (
        0,
        TreasuryError.TOO_EARLY,
    )
    world.go_to(2026, 7, 1)
    assert world.code(BOARD1, treasury.request(1, BOB, 1, HASH)) == TreasuryError.LINE_YEAR
    assert world.do(BOB, treasury.lapse(1)) == (9,)


def test_the_board_appropriates_from_closed_years_alone() -> None:
    world = Sharing(0)
    world.gov(treasury.create_fund("House", "", COOP, False))
    world.book(2190, 4090, 100)
    assert world.code(BOARD1, treasury.appropriate(1, 1, False)) == TreasuryError.NO_SURPLUS
    world.close()
    world.do(BOARD1, treasury.appropriate(1, 70, False), treasury.appropriate(0, 20, False))
    world.do(
        BOARD1, treasury.allot(1, "Roof", 70, 2027, False, "", False), treasury.request(1, BOB, 60, HASH)
    )
    world.gov(treasury.approve(1))
    assert (world.trial_balance()[3050], world.trial_balance()[3020]) == (-70, -20)
    assert world.code(BOARD1, treasury.appropriate(1, 11, False)) == TreasuryError.NO_SURPLUS
    assert (world.close(2027), world.read(closing.query_years.question(COOP)).retained) == (-60, 10)
    world.do(BOARD1, treasury.appropriate(1, 10, False))


def test_the_indivisible_reserve_falls_by_a_vote_and_for_a_loss_alone() -> None:
    world = Sharing(0)
    world.close(result=100)
    world.do(BOARD1, treasury.appropriate(0, 100, False), treasury.create_fund("House", "", COOP, False))
    for call in (treasury.transfer(0, 1, 1), treasury.allot(0, "Roof", 1, 2027, False, "", False)):
        assert world.code(BOARD1, call) == TreasuryError.UNKNOWN_FUND
    world.close(2027, result=-30)
    for credit, amount in ((Side(3050), 31), (Side(2010, holder=BOB.address), 1)):
        entry = Entry(COOP, Side(3020), credit, amount, HASH, 0)
        assert world.code(BOARD1, book.instruction(entry)) == TreasuryError.RESERVE
    world.book(3020, 3050, 30)
    assert (world.trial_balance()[3020], world.trial_balance()[3050]) == (-70, 0)


def test_tax_that_was_kept_back_can_be_paid() -> None:
    world = Sharing(1)
    world.gov(savings_world.product(withholding_bp=1_500), auth.grant_role(ALICE, "treasurer"))
    world.do(world.give(1, 100_000), savings.open(world.people[1], 1, 100_000))
    world.go_to(2027)
    assert world.trial_balance()[2090] == -1_500
    tax, office = Side(2090, TaxKind.INTEREST), Side(2010, holder=BOB.address)
    assert (
        world.code(BOARD1, book.instruction(Entry(COOP, tax, office, 1_501, HASH, 0)))
        == TreasuryError.NOT_OWED
    )
    (booking,) = world.do(BOARD1, book.instruction(Entry(COOP, tax, office, 1_500, HASH, 0)))
    world.do(ALICE, treasury.approve_booking(booking))
    assert (world.trial_balance()[2090], world.free(BOB)) == (0, 1_500)


@pytest.mark.parametrize("saving", [{}, {"kind": ProductKind.FOR_A_TERM, "term_days": 365}])
@pytest.mark.parametrize("loaded", [NEW_YEAR - 10, NEW_YEAR, NEW_YEAR + 15])
def test_old_books_end_their_year_alike_whenever_they_are_loaded(loaded: int, saving: dict) -> None:
    cut_over = NEW_YEAR - 10
    terms = {"day_count": int(DayCount.ACT_365F), "floor_bp": 0, "class_bp": (0,) * 6}
    world = Newcomer({"rates": (365_000,), **saving}, loaded, **terms)
    old = balance_with_cash(
        opening_world.member(1, ALICE),
        opening_world.deposit(1, 1, 100_000, matures=NEW_YEAR + 99 if saving else 0),
        opening_world.loan(1, 1, [(cut_over + 30, 100_000, 3_000)], start=cut_over),
        take_over_account.instruction(4010, 0, -50_000),
        take_over_account.instruction(5020, 0, 20_000),
        totals={1110: 100_000, 2030 if saving else 2020: -100_000, 4010: -50_000, 5020: 20_000},
    )
    world.load(old, days_back=loaded - cut_over)
    world.go_to(NEW_YEAR + 20)
    assert list_amounts(world, 2026) == {4010: 51_000, 5010: 1_000, 5020: 20_000}
    ends = {one.class_: one.closing for one in world.read(closing.query_year.question(COOP, 2026)).classes}
    assert (ends[1020], ends[1110], ends[3990], sum(ends.values())) == (10**7, 100_000, 0, 0)
    assert world.do(BOARD1, close(2026)) == (30_000,)
    assert list_amounts(world, 2027).keys() == {4010, 5010}
    check_lending(world)
