"""Measures count what real deposits, shares, loans and payments leave in the journal."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from node.backoffice.surplus.allocation import compute_list
from node.backoffice.surplus.balances import sum_days, sum_month_ends, sum_month_lows
from node.backoffice.surplus.measures import Measures
from node.backoffice.surplus.stored_journal import OwnJournal
from protocol.contracts.savings.records import CLOSED
from protocol.contracts.surplus.records import Line, Measure, Sample, Source, Terms
from protocol.vm.view import MemoryState
from tests.node.backoffice.surplus.year_chain import (
    ASSET,
    CLERK,
    SHOP,
    YearChain,
    address_of,
    confirm,
    pay,
    vote_for,
    year_from,
)

YEAR = year_from("2040-01-01")
LAST_SECOND = 86_399


@pytest.fixture
def chain(tmp_path: Path) -> Iterator[YearChain]:
    made = YearChain(tmp_path / "store", "2039-06-01")
    yield made
    made.store.close()


def count(chain: YearChain, measure: Measure, **line) -> dict[int, int]:
    terms = Terms(ASSET, YEAR.name, (Line("line", measure, rate_ppm=1_000_000, **line),))
    return {row.member: row.points for row in compute_list(chain.store, terms, YEAR).rows}


def saved(sample: int, product: int = 0) -> Measure:
    return Measure(Source.SAVINGS, product, sample)


@given(
    st.sampled_from(["2040-01-01", "2040-07-01", "2041-03-01"]),
    st.lists(st.tuples(st.integers(-40, 400), st.integers(-1_000, 1_000)), max_size=20),
)
def test_sums_are_those_of_a_walk_through_the_days(first: str, drawn: list[tuple[int, int]]) -> None:
    year = year_from(first)
    changes = [(year.first_day + day, change) for day, change in drawn]
    ends = {
        day: sum(change for when, change in changes if when <= day)
        for day in range(year.first_day, year.last_day + 1)
    }
    starts = [year.first_day, *[day + 1 for day in year.month_ends]]
    assert sum_days(changes, year) == sum(ends.values())
    assert sum_month_ends(changes, year) == sum(ends[day] for day in year.month_ends)
    lows = [min(ends[day] for day in range(starts[month], starts[month + 1])) for month in range(12)]
    assert sum_month_lows(changes, year) == sum(lows)


def test_a_deposit_of_january_earns_twelve_month_ends_and_eleven_lows(chain: YearChain) -> None:
    chain.go_to("2040-01-15")
    chain.own(1, "savings.open", 1, 1_000)
    chain.go_to("2041-01-02")
    assert count(chain, saved(Sample.MONTH_END)) == {1: 12_000}
    assert count(chain, saved(Sample.LOWEST_OF_MONTH)) == {1: 11_000}
    assert count(chain, saved(Sample.DAILY)) == {1: 1_000 * (366 - 14)}


def test_money_that_moves_between_own_accounts_lowers_no_month(chain: YearChain) -> None:
    first = chain.own(1, "savings.open", 1, 1_000)
    chain.go_to("2040-03-15")
    chain.own(1, "savings.close", first)
    chain.own(1, "savings.open", 2, 1_000)
    chain.go_to("2041-01-02")
    assert count(chain, saved(Sample.LOWEST_OF_MONTH)) == {1: 12_000}
    assert count(chain, saved(Sample.LOWEST_OF_MONTH, 1)) == {1: 2_000}
    assert count(chain, saved(Sample.LOWEST_OF_MONTH, 2)) == {1: 9_000}


def test_an_account_that_version_1_closed_is_known_by_its_rows(chain: YearChain) -> None:
    account = chain.own(2, "savings.open", 3, 1_000_000)
    chain.go_to("2040-03-15")
    chain.own(2, "savings.close", account)
    chain.go_to("2041-01-02")
    expected = count(chain, saved(Sample.MONTH_END, 3))
    assert expected[2] >= 2_000_000
    with chain.store.journal_walk() as (peek, state):
        forgetful = MemoryState({key: row for key, row in state.items() if key != CLOSED.key(account)})
        measures = Measures(OwnJournal(peek, state, 0, state.height), forgetful, YEAR, ASSET)
        found = measures.count([saved(Sample.MONTH_END, 3), saved(Sample.MONTH_END, 1)])
    assert list(found.values()) == [expected, {}]


def test_a_year_ends_at_the_midnight_of_the_co_op(chain: YearChain) -> None:
    for day in ("2039-12-31", "2040-12-31"):
        chain.go_to(day, LAST_SECOND - 1)
        chain.transfer(1, SHOP, 100)
        chain.transfer(2, SHOP, 100 + int(day[:4]))
    assert count(chain, Measure(Source.PAID_TO, account=address_of(SHOP))) == {1: 100, 2: 2_139}


def test_a_first_purchase_after_the_year_does_not_count(chain: YearChain) -> None:
    chain.go_to("2041-01-02")
    chain.transfer(1, SHOP, 100)
    assert count(chain, Measure(Source.PAID_TO, account=address_of(SHOP))) == {}


def test_paid_by_counts_deliveries_less_what_went_back(chain: YearChain) -> None:
    chain.go_to("2040-05-05")
    for payer, payee, amount in ((SHOP, 1, 900), (1, SHOP, 200), (2, SHOP, 50), (SHOP, CLERK, 70), (3, 1, 5)):
        chain.transfer(payer, payee, amount)
    chain.go_to("2041-01-01")
    assert count(chain, Measure(Source.PAID_BY, account=address_of(SHOP))) == {1: 700}
    assert count(chain, Measure(Source.PAID_TO, account=address_of(SHOP))) == {2: 50}


def test_payments_in_lists_count_as_single_payments_do(chain: YearChain) -> None:
    chain.transfer(4, SHOP, 2_000)
    chain.pay_list(SHOP, {1: 11})
    chain.go_to("2040-05-05")
    chain.pay_list(SHOP, {1: 900, CLERK: 70, 3: 40})
    chain.pay_list(1, {SHOP: 200, 3: 5})
    chain.pay_list(2, {SHOP: 50})
    chain.go_to("2041-01-01")
    assert count(chain, Measure(Source.PAID_BY, account=address_of(SHOP))) == {1: 700, 3: 40}
    assert count(chain, Measure(Source.PAID_TO, account=address_of(SHOP))) == {2: 50}


def test_classes_of_shares_are_counted_apart(chain: YearChain) -> None:
    chain.own(1, "shares.buy", 1, 500)
    chain.own(1, "shares.buy", 2, 3)
    chain.go_to("2040-07-01")
    chain.own(1, "shares.pay_instalment", 2, 150)
    chain.sell_shares(1, 100)
    chain.go_to("2041-01-01")
    chain.own(1, "shares.buy", 1, 7)
    assert count(chain, Measure(Source.SHARES, 1, Sample.MONTH_END)) == {1: 6 * 500 + 6 * 400}
    assert count(chain, Measure(Source.SHARES, 2, Sample.MONTH_END)) == {1: 6 * 300 + 6 * 400}


def test_interest_counts_for_the_borrower_and_only_when_it_is_paid(chain: YearChain) -> None:
    loan = chain.borrow(1, 1_200_000)
    chain.go_to("2040-02-01")
    chain.own(1, "lending.repay", loan, 3_000)
    chain.own(2, "lending.repay", loan, 400)
    chain.do(CLERK, "lending.waive", loan, True, 50)
    chain.go_to("2041-01-01")
    assert count(chain, Measure(Source.LOAN_INTEREST)) == {1: 3_400}


def test_who_leaves_after_the_last_day_has_stayed(chain: YearChain) -> None:
    chain.go_to("2040-02-01")
    for member in (1, 2, 3):
        chain.transfer(member, SHOP, 100)
    chain.own(1, "members.exit")
    chain.own(2, "members.exit")
    chain.go_to("2040-12-31", LAST_SECOND - 1)
    chain.do(CLERK, "members.leave", 1)
    chain.do(CLERK, "members.leave", 2)
    bought = Measure(Source.PAID_TO, account=address_of(SHOP))
    assert count(chain, bought, stay=True) == {2: 100, 3: 100}
    chain.go_to("2041-02-01")
    chain.do(CLERK, "members.admit", chain.do(1, "members.apply", 1, address_of(1), bytes(32), None))
    assert count(chain, bought) == {1: 100, 2: 100, 3: 100}


def test_who_is_late_with_a_loan_is_paid_like_all(chain: YearChain) -> None:
    chain.borrow(1, 1_200_000)
    chain.go_to("2040-02-01")
    chain.note("hours", 2039, {1: 1, 2: 1})
    chain.close_year(2039, 200)
    number = chain.plan(Terms(ASSET, 2039, (Line("work", Measure(Source.NOTED, name="hours"), pool=200),)))
    file = confirm(chain, chain.home / "lists", number)
    chain.commit_later(vote_for(chain, number) - chain.now)
    before = [chain.free(member) for member in (1, 2)]
    pay(chain, file, number)
    assert [chain.free(member) - 100 for member in (1, 2)] == before
