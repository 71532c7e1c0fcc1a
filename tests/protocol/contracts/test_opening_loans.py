"""A loan that is taken over in the middle of its life goes on like the same loan that was paid out here."""

from random import Random
from typing import Any

import pytest

from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.posting import load_book
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.lending.take_over import take_over_lien
from protocol.contracts.members.errors import MembersError
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.records import LOANS_MAX
from protocol.contracts.security.take_over import OldCollateral, OldGuarantee
from protocol.finance.allocation import FutureRule
from protocol.finance.schedule import Method
from protocol.money import days_from_date
from tests.protocol.calls import auth, lending, members, savings, security
from tests.protocol.contracts.coop_world import HASH
from tests.protocol.contracts.lending_world import COMMITTEE1, OFFICER, Lender, check_lending
from tests.protocol.contracts.opening_world import (
    SENDER,
    Newcomer,
    OldBook,
    balance_with_cash,
    deposit,
    go_to,
    loan,
    member,
)
from tests.protocol.drawn_products import draw_product
from tests.protocol.ledger_world import ALICE, BOB, CAROL, CURRENT

CUT_OVER = days_from_date(2026, 11, 30)
PEOPLE = (member(1, ALICE), member(2, BOB), member(3, CAROL))
ROWS = [(days_from_date(2026 + n // 12, n % 12 + 1, 13), 10_000, 1_500 - 100 * n) for n in range(9, 15)]
"""Of 13 October to 13 March: two are late, by 48 and 17 days."""


def load_loan(
    *more: Any, totals: dict[int, int] | None = None, product: Any = (), versions=CURRENT, **changes: Any
) -> Newcomer:
    world = Newcomer(
        {"rates": (0,)}, CUT_OVER, versions, **{"method": int(Method.EQUAL_PRINCIPAL), **dict(product)}
    )
    old = loan(1, 1, ROWS, **{"start": days_from_date(2026, 3, 13), "receivable": 1_100} | changes)
    world.load(balance_with_cash(*PEOPLE, *more, old, totals={1110: 60_000, 1120: 1_100} | (totals or {})))
    world.ok(world.cash_in(ALICE, 900_000))
    return world


def show(world: Lender) -> tuple[int, int, int]:
    now = world.now(1)
    return now.days_late, now.due, now.payoff


def test_days_late_and_payoff_on_the_cut_over_day_on_the_next_due_day_and_after_a_payment() -> None:
    world = load_loan(penalties=70, totals={1130: 70}, product={"penalty_flat": 50})
    assert show(world) == (48, 21_170, 61_170 + 227), "17 of 30 days of the running row's 400 have arisen"
    world.go_to(ROWS[2][0])
    assert show(world) == (61, 31_570, 61_570)
    assert world.pay(ALICE, 1, 21_170) == 40_400
    assert show(world) == (0, 10_400, 40_400)
    assert world.pay(ALICE, 1, 40_400) == 0 and world.loan(1).status == LoanStatus.CLOSED
    found = world.trial_balance()
    assert (found[4010], found[4030], found[1110], found[1120], found[1130]) == (-400, 0, 0, 0, 0)
    check_lending(world)


def test_interest_that_the_old_books_held_ahead_is_owed_and_is_no_income_again() -> None:
    world = load_loan(receivable=1_500, totals={1120: 1_500})
    assert world.pay(ALICE, 1, 61_500) == 0 and world.trial_balance()[4010] == 0
    check_lending(world)


@pytest.mark.parametrize("is_daily", [False, True])
def test_interest_that_the_old_books_held_beyond_the_next_instalment_is_not_owed_yet(is_daily: bool) -> None:
    """Many books count all the interest of a loan as receivable when they pay it out."""
    every_row, next_row = (
        load_loan(receivable=held, totals={1120: held}, product={"is_daily": is_daily})
        for held in (2_100, 1_500)
    )
    assert show(every_row) == show(next_row) == (48, 21_100, 61_500)
    assert every_row.trial_balance()[4010] == 600, "it is taken out of income until it has been earned"
    for day, _, _ in ROWS[2:]:
        for world in (every_row, next_row):
            world.go_to(day)
        assert show(every_row) == show(next_row)
        check_lending(every_row)


def test_version_2_charges_interest_beyond_the_next_instalment_until_that_is_due() -> None:
    world = load_loan(receivable=2_100, totals={1120: 2_100}, versions={"lending": 2})
    assert show(world)[2] == 62_100
    world.go_to(ROWS[2][0])
    assert show(world)[2] == 61_500


def test_interest_that_the_old_books_did_not_hold_is_income_when_it_is_paid() -> None:
    world = load_loan(receivable=0, totals={1120: 0})
    assert world.trial_balance()[4010] == 0
    world.pay(ALICE, 1, 21_100)
    assert world.trial_balance()[4010] == -1_100
    check_lending(world)


@pytest.mark.parametrize(("version", "income"), [(3, 1_100), (4, 1_233)])
def test_it_is_income_in_full_even_if_it_is_paid_late(version: int, income: int) -> None:
    """Ten days accrue a third of the 400 of the next instalment, which stays receivable."""
    world = load_loan(receivable=0, totals={1120: 0}, versions={**CURRENT, "lending": version})
    world.go_to(CUT_OVER + 10)
    world.pay(ALICE, 1, 21_100)
    assert world.trial_balance()[4010] == -income
    check_lending(world)


def test_a_payment_is_backdated_to_the_cut_over_and_not_before_and_can_be_reversed() -> None:
    world, other = (load_loan(product={"penalty_ppm": 1_000}) for _ in range(2))
    for one in (world, other):
        one.go_to(CUT_OVER + 5)
    world.pay(ALICE, 1, 21_100)
    assert world.code(OFFICER, lending.backdate(1, 1, CUT_OVER - 1)) == LendingError.VALUE_DAY
    world.do(OFFICER, lending.backdate(1, 1, CUT_OVER))
    assert show(world)[:2] == (0, 0)
    world.do(OFFICER, lending.reverse(1, 1))
    assert show(world) == show(other) and show(world)[1] == 21_100 + 5 * 20
    check_lending(world)


def test_a_loan_that_version_3_called_in_reverses_nothing() -> None:
    world = load_loan(versions={**CURRENT, "lending": 3}, collateral=(OldCollateral(HASH, 90_000),))
    world.gov(security.set_kind(0, haircut_bp=0, margin_bp=10_000), auth.grant_role(OFFICER, "valuer"))
    world.do(OFFICER, security.value(1, 1, 10, HASH))
    world.go_to(CUT_OVER + 8)
    world.do(OFFICER, lending.call_in(1))
    world.pay(ALICE, 1, 100)
    assert world.code(OFFICER, lending.reverse(1, 1)) == LendingError.NOT_REVERSIBLE
    world.upgrade("lending")
    assert world.code(OFFICER, lending.reverse(1, 1)) == LendingError.NOT_REVERSIBLE


def test_it_is_rescheduled_and_paid_off() -> None:
    world = load_loan()
    world.do(ALICE, lending.ask_plan(ALICE, 1, rows=12))
    world.do(COMMITTEE1, lending.reschedule(1))
    assert show(world) == (0, 0, 61_327) and sum(row.principal for row in world.rows_of(1)) == 60_000
    world.pay(ALICE, 1, 500)
    world.do(OFFICER, lending.reverse(1, 1))
    assert world.pay(ALICE, 1, 61_327) == 0
    check_lending(world)


def test_guarantors_are_locked_as_far_as_they_save_and_freed_as_the_rest_is_repaid() -> None:
    guarantees = (OldGuarantee(2, 1, 40_000), OldGuarantee(3, None, 0))
    world = load_loan(deposit(1, 2, 30_000), totals={2020: -30_000}, guarantees=guarantees)
    assert world.ask("savings", "account", 1).locked == 30_000
    assert [one.held for one in world.ask("security", "guarantees", 1)] == [30_000, 0]
    world.do(CAROL, members.exit(CAROL))
    assert world.code(CAROL, members.leave(3)) == MembersError.OBLIGED
    world.pay(ALICE, 1, 21_100)
    assert world.ask("savings", "account", 1).locked == 20_000
    world.pay(ALICE, 1, world.now(1).payoff)
    world.do(CAROL, members.leave(3))
    assert world.do(BOB, savings.close(BOB, 1)) == (30_000,)
    assert world.trial_balance()[9010] == 0


@pytest.mark.parametrize(("count", "code"), [(LOANS_MAX, 0), (LOANS_MAX + 1, SecurityError.TOO_MANY)])
def test_a_member_stands_for_a_limited_number_of_loans(count: int, code: int) -> None:
    world = Newcomer(None, CUT_OVER)
    stands = (OldGuarantee(4, None, 0),)
    loans = [loan(n + 1, n % 3 + 1, ROWS[:1], guarantees=stands) for n in range(count)]
    book = OldBook(
        (*PEOPLE, member(4, OFFICER), *loans), totals={1110: count * ROWS[0][1], 3050: -count * ROWS[0][1]}
    )
    world.begin(book)
    assert world.run(world.tx(book.put(0), actors=(SENDER,), gas=2_000_000)).receipts[0].code == code


def test_it_is_collected_from_the_first_night_on() -> None:
    saved = (deposit(1, 1, 1_100), deposit(2, 2, 30_000))
    guarantees = (OldGuarantee(2, 2, 30_000), OldGuarantee(3, None, 0))
    world = load_loan(*saved, totals={2020: -31_100}, guarantees=guarantees, product={"enforce_days": 30})
    world.spend_all(ALICE)
    world.go_to(CUT_OVER + 1)
    assert show(world)[:2] == (0, 0)
    assert [world.ask("savings", "account", n).balance for n in (1, 2)] == [0, 10_000]
    check_lending(world)


def test_one_that_is_later_than_all_its_steps_is_charged_off_though_something_is_paid_first() -> None:
    world = Newcomer(None, CUT_OVER)
    world.load(balance_with_cash(*PEOPLE, loan(1, 1, [(CUT_OVER - 900, 5_000, 0)]), totals={1110: 5_000}))
    world.ok(world.cash_in(ALICE, 10))
    world.pay(ALICE, 1, 10)
    world.go_to(CUT_OVER + 1)
    assert world.ask("lending", "claim", 1).owed == 4_990
    check_lending(world)


def test_one_that_was_charged_off_is_a_claim_beside_the_books() -> None:
    world = load_loan(is_charged_off=True, receivable=0, penalties=9, totals={1110: 0, 1120: 0})
    assert world.ask("lending", "claim", 1).owed == 61_109 and world.trial_balance()[1190] == 0
    assert world.do(ALICE, lending.recover(ALICE, 1, 70_000)) == (61_109,)
    assert world.loan(1).status == LoanStatus.RECOVERED and world.trial_balance()[4040] == -61_109
    check_lending(world)


def test_money_in_advance_pays_the_rows_that_fall_due_before_the_part_runs() -> None:
    world = Newcomer(None, CUT_OVER + 20)
    old = loan(1, 1, ROWS[2:], advance=10_500)
    world.load(balance_with_cash(*PEOPLE, old, totals={1110: 40_000, 2040: -10_500}), days_back=20)
    assert show(world)[:2] == (0, 0) and (world.now(1).advance, world.now(1).principal_out) == (100, 30_000)
    check_lending(world)


def test_money_in_advance_beside_arrears_pays_them_also_after_a_reversal() -> None:
    world = load_loan(advance=59_000, totals={2040: -59_000})
    expected = show(world)
    assert expected[:2] == (0, 0) and world.now(1).principal_out == 40_000
    world.pay(ALICE, 1, 5)
    world.do(OFFICER, lending.reverse(1, 1))
    assert show(world) == expected
    check_lending(world)


# --- against the same loan, paid out here

PAIRS = 40


def take_over_twin(born: Lender, terms: dict[str, Any], days_back: int) -> Newcomer:
    """Found another co-op some days later, whose old books hold the loan as it stands today."""
    with born.open_context() as ctx:
        book, _ = load_book(ctx, 1, born.loan(1))
        rows = [book.row(n) for n in range(book.loan.rows)]
    owed = [(row.due_day, row.principal_owed, row.interest_owed) for row in rows]
    state, due, penalties = book.state, book.count_interest(), book.count_penalty()
    old = loan(1, 1, owed, start=book.loan.start, receivable=due, penalties=penalties, advance=state.advance)
    taken = Newcomer(None, born.day + days_back, **terms)
    totals = {1110: state.principal_out, 1120: due, 1130: penalties, 2040: -state.advance}
    taken.load(balance_with_cash(*PEOPLE, old, totals=totals), days_back)
    taken.ok(taken.cash_in(ALICE, 900_000))
    go_to(born, taken.day)
    return taken


def live_twice(random: Random) -> bool:
    """Let both loans get the same payments; False: the first was over before its cut-over."""
    rule = random.choice([FutureRule.NEXT, FutureRule.REDUCE_TERM])
    terms = draw_product(random, rows_max=12, by_score=False, instalment_unit=1, spreads_fee=False)
    terms["early_rule"] = terms["early_rule"] if terms["method"] == Method.FLAT else int(rule)
    born = Lender(**terms)
    go_to(born, born.day + random.randrange(60))
    due_days = [row.due_day for row in born.rows_of(born.borrow(ALICE))]
    paid = random.randrange(10)
    for day in due_days[:paid]:
        go_to(born, day)
        born.do(ALICE, lending.pay_due(ALICE, 1, 900_000))
    go_to(born, born.day + random.randint(0, due_days[paid] - born.day + random.choice((0, 9, 70))))
    if born.loan(1).status != LoanStatus.ACTIVE:
        return False
    taken = take_over_twin(born, terms, random.choice((0, 0, 31)))
    for _ in range(6):
        assert born.loan(1).status == taken.loan(1).status
        if born.loan(1).status != LoanStatus.ACTIVE:
            break
        assert show(taken) == pytest.approx(show(born), abs=2), "parts of a unit are not in the old books"
        assert taken.now(1).loan_class == born.now(1).loan_class
        due = max(show(born)[1], show(taken)[1])
        amount, day = random.choice((0, due, due // 2, due + 3_000)), born.day + random.randint(1, 45)
        for world in (born, taken):
            if amount:
                world.pay(ALICE, 1, amount)
            go_to(world, day)
        check_lending(taken)
    if taken.loan(1).status == LoanStatus.ACTIVE:
        assert taken.pay(ALICE, 1, show(taken)[2]) == 0 and taken.loan(1).status == LoanStatus.CLOSED
    check_lending(taken)
    return True


def test_a_loan_goes_on_like_its_twin_whatever_a_product_says() -> None:
    assert sum(live_twice(Random(seed)) for seed in range(PAIRS)) > PAIRS // 2


@pytest.mark.parametrize("allows_set_off", [True, False])
def test_the_current_account_pays_at_once_if_the_contract_says_so_and_always_before_savings(allows_set_off):
    world = Newcomer({"rates": (0,)}, CUT_OVER, CURRENT, enforce_days=55)
    calls = [*PEOPLE, deposit(1, 1, 50_000), loan(1, 1, ROWS, start=days_from_date(2026, 3, 13))]
    calls += [take_over_lien.instruction(1)] if allows_set_off else []
    world.load(balance_with_cash(*calls, totals={1110: 60_000, 2020: -50_000}))
    world.ok(world.cash_in(ALICE, 900_000))
    world.go_to(CUT_OVER + 2)
    assert world.now(1).due == (0 if allows_set_off else 21_100)
    world.go_to(CUT_OVER + 7)
    assert (world.now(1).due, world.ask("savings", "account", 1).balance) == (0, 50_000)
