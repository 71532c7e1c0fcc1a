"""Savings of old books earn like those that were opened here, on whichever day their part runs."""

from typing import Any

import pytest

from protocol.contracts.savings.records import OWN_RATES, Basis, ProductKind, get_total
from protocol.money import days_from_date
from protocol.vm.program import literal
from protocol.vm.view import View
from tests.protocol.calls import savings
from tests.protocol.contracts.coop_world import check_books
from tests.protocol.contracts.opening_world import Newcomer, balance_with_cash, deposit, go_to, member
from tests.protocol.contracts.savings_world import Bank
from tests.protocol.ledger_world import ALICE, BOB

CUT_OVER = days_from_date(2026, 6, 20)
TERM = {"kind": ProductKind.FOR_A_TERM, "term_days": 90}
PRODUCTS = {
    "daily": {},
    "taxed bands": {"rates": (50_000, 90_000), "floors": (0, 300_000), "withholding_bp": 1_500},
    "lowest balance": {"basis": Basis.MINIMUM},
    "regular": {"kind": ProductKind.REGULAR, "monthly": 1_000},
    "term": TERM,
}


@pytest.mark.parametrize("days_back", [0, 3, 31])
@pytest.mark.parametrize("terms", PRODUCTS.values(), ids=PRODUCTS)
def test_an_account_earns_like_one_opened_on_the_cut_over_day(terms: dict[str, Any], days_back: int) -> None:
    """The chain is founded on the day of loading, which may be after a day on which interest is credited."""
    terms = {"posting_months": 1, **terms}
    born = Bank(**terms)
    go_to(born, CUT_OVER)
    born.open(ALICE, 800_000)
    taken = Newcomer(terms, CUT_OVER + days_back)
    old = deposit(1, 1, 800_000, matures=born.account(1).matures)
    taken.load(
        balance_with_cash(member(1, ALICE), old, totals={2030 if "term_days" in terms else 2020: -800_000}),
        days_back,
    )
    for day in (35, 50, 100, 130):
        found = []
        for world in (born, taken):
            go_to(world, CUT_OVER + day)
            if day == 35:
                world.gov(savings.set_rates(1, literal((20_000,) * len(terms.get("floors", "1")))))
            if day == 50 and "term_days" not in terms:
                world.do(ALICE, savings.withdraw(ALICE, 1, 600_000))
            answer, total = world.ask("savings", "account", 1), get_total(View(world.state), 1)
            found.append((answer.balance, answer.interest, total.earned, total.booked, total.bands))
        assert found[0] == found[1], day
    check_books(taken)


def test_interest_of_the_old_books_is_credited_and_is_no_cost_again() -> None:
    world = Newcomer({"rates": (0,), "posting_months": 1}, CUT_OVER)
    old = deposit(1, 1, 1_000, interest=77)
    world.load(balance_with_cash(member(1, ALICE), old, totals={2020: -1_000, 2060: -77}))
    world.go_to(CUT_OVER + 15)
    found = world.trial_balance()
    assert (found[2020], found[2060], found[5010]) == (-1_077, 0, 0)


def test_term_deposits_keep_their_own_rates_until_they_mature() -> None:
    world = Newcomer({"rates": (36_500,), **TERM}, CUT_OVER + 1)
    world.go_to(CUT_OVER + 4)
    deposits = (
        deposit(1, 1, 1_000_000, interest=500, matures=CUT_OVER + 30, rate_ppm=73_000),
        deposit(2, 2, 1_000_000, matures=CUT_OVER + 2, rate_ppm=146_000),
        deposit(3, 2, 1_000_000, matures=CUT_OVER - 9, rate_ppm=146_000),
    )
    book = balance_with_cash(
        member(1, ALICE), member(2, BOB), *deposits, totals={2030: -3_000_000, 2060: -500}
    )
    world.begin(book, days_back=4)
    world.gov(savings.set_rates(1, literal((3_650,))))
    world.put(book, 0)
    world.finish()
    world.go_to(CUT_OVER + 40)
    earned = (500 + 30 * 200 + 10 * 10, 2 * 400 + 2 * 100 + 36 * 10, 4 * 100 + 36 * 10)
    assert world.trial_balance()[2060] == -sum(earned)
    for number, who in enumerate((ALICE, BOB, BOB), 1):
        assert world.do(who, savings.end_term(who, number)) == (1_000_000 + earned[number - 1],)
    assert get_total(View(world.state), 1).earned == 0 == world.trial_balance()[2060]
    assert not list(OWN_RATES.scan(View(world.state)))


@pytest.mark.parametrize("days_back", [0, 1, 31])
@pytest.mark.parametrize("name", [name for name in PRODUCTS if name != "term"])
def test_a_month_that_the_old_system_has_credited_earns_no_more(name: str, days_back: int) -> None:
    terms, first = {"posting_months": 1, **PRODUCTS[name]}, days_from_date(2026, 7, 1)
    found = []
    for cut_over in (first - 1, first):
        today = max(first - 1 + days_back, cut_over)
        world = Newcomer(terms, today)
        old = balance_with_cash(member(1, ALICE), deposit(1, 1, 800_000), totals={2020: -800_000})
        world.load(old, today - cut_over)
        go_to(world, first + 40)
        check_books(world)
        found.append(world.ask("savings", "account", 1).balance)
    # No deposit of July was made, unless the cut-over lies in July.
    assert found[0] == (800_000 if name == "regular" else found[1]) and found[1] > 800_000
