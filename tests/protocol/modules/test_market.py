"""The market: the worked example, and drawn books against a search of all prices."""

import random
from itertools import permutations

import pytest

from node.devtools.testkit.kit import Coop
from node.devtools.testkit.scenarios.market import (
    EVERY,
    HOURS,
    LOT,
    PAIR,
    a_full_book,
    list_gains,
    open_the_market,
    place,
)
from protocol.modules import MODULES
from protocol.modules.market import first as market
from protocol.modules.market.first import (
    MEMBER_ORDERS_MAX,
    PAIR_ORDERS_MAX,
    STANDING_SECONDS_MAX,
    Cleared,
    Order,
    Side,
    find_fills,
    find_price,
)
from protocol.modules.market.words import Error
from protocol.params import JOB_GAS_MAX
from tests.protocol.modules.examples import check_all, examples_of


@pytest.fixture
def coop():
    coop = Coop(market.MODULE)
    open_the_market(coop)
    yield coop
    check_all(coop, market.MODULE)


@examples_of("market")
def test_worked_example(coop, given, expected):
    if given["last"]:
        place(coop, "first buyer", Side.BUY, given["last"], 1)
        place(coop, "first seller", Side.SELL, given["last"], 1)
        coop.wait(seconds=EVERY)
    for one in given["orders"]:
        place(coop, str(one["order"]), getattr(Side, one["side"].upper()), one["limit"], one["lots"])
    coop.wait(seconds=EVERY)
    (cleared,) = Cleared.find_all(coop.jobs[-1].events)
    names = [str(one["order"]) for one in given["orders"]]
    gains = dict(zip(names, list_gains(coop, *coop.members(*names)), strict=True))
    assert all(money == -lots * cleared.price for lots, money in gains.values())
    assert expected == {
        "price": cleared.price,
        "lots": cleared.lots,
        "filled": {name: abs(lots) for name, (lots, _) in gains.items() if lots},
        "money": sum(money for _, money in gains.values() if money > 0),
    }


def search(orders, last):
    """Try every price."""

    def rank(price):
        demand = sum(one.lots for one in orders if one.side == Side.BUY and one.limit >= price)
        supply = sum(one.lots for one in orders if one.side == Side.SELL and one.limit <= price)
        return -min(demand, supply), abs(demand - supply), abs(price - last), price

    lots, _, _, price = min(map(rank, range(1, 60)))
    return price, -lots


def check_book(seed):
    draw = random.Random(seed)
    highest, most, last = draw.choice((3, 12, 40)), draw.choice((2, 100)), draw.randint(0, 50)
    orders = [
        Order(
            PAIR,
            draw.randbytes(20),
            draw.randint(1, 2),
            draw.randint(1, highest),
            draw.randint(1, most),
            0,
            1,
        )
        for _ in range(draw.randint(0, 14))
    ]
    price, lots = find_price(orders, last)
    assert (price, lots) == search(orders, last) or lots == search(orders, last)[1] == 0, seed
    fills = list(zip(orders, find_fills(orders, lots), strict=True))
    for side, sign in ((Side.BUY, 1), (Side.SELL, -1)):
        own = [(sign * one.limit, one.lots, got) for one, got in fills if one.side == side]
        assert sum(got for _, _, got in own) == lots, seed
        worst = min([limit for limit, _, got in own if got], default=60)
        assert worst >= sign * price or not lots, seed
        assert all(got == asked for limit, asked, got in own if limit > worst), seed
        level = [(asked, got) for limit, asked, got in own if limit == worst]
        wanted, given = sum(asked for asked, _ in level), sum(got for _, got in level)
        assert all(abs(got * wanted - asked * given) < wanted for asked, got in level), seed


@pytest.mark.parametrize("books", [500, pytest.param(10_000, marks=pytest.mark.slow)])
def test_drawn_books_clear_as_a_search_of_all_prices_says(books):
    for seed in range(books):
        check_book(seed)


def test_the_price_may_lie_between_two_limits():
    orders = [Order(PAIR, b"", Side.BUY, 110, 1, 0, 1), Order(PAIR, b"", Side.SELL, 90, 1, 0, 1)]
    assert [find_price(orders, last)[0] for last in (0, 97, 200)] == [90, 97, 110]


def test_the_order_within_a_block_means_nothing_and_an_earlier_block_wins_a_tie():
    def find_winner(buyers):
        orders = [Order(PAIR, name, Side.BUY, 5, 1, 0, height) for name, height in buyers]
        return orders[find_fills(orders, 1).index(1)].member

    assert {find_winner(one) for one in permutations([(b"b", 1), (b"a", 1), (b"c", 1)])} == {b"a"}
    assert find_winner([(b"a", 2), (b"c", 1)]) == b"c"


def test_a_full_book_fits_into_its_jobs(coop):
    a_full_book(coop)
    assert (MEMBER_ORDERS_MAX, PAIR_ORDERS_MAX) == (20, 500)
    assert max(receipt.gas for receipt in coop.jobs) < JOB_GAS_MAX * 3 // 4


@pytest.mark.slow
def test_500_members_fit_into_the_jobs_when_every_order_trades_in_part_and_ends(coop):
    people = coop.members(*[f"trader {n}" for n in range(PAIR_ORDERS_MAX - 1)])
    place(coop, "seller", Side.SELL, 1, PAIR_ORDERS_MAX)
    orders = [market.place.instruction(who, PAIR, Side.BUY, 9, 2, coop.time + EVERY) for who in people]
    coop.block(*map(coop.sign, people, orders))
    coop.wait(seconds=EVERY + 4)
    assert (coop.jobs[0].results[0], coop.purses(market.MODULE)) == (PAIR_ORDERS_MAX, {})
    assert max(receipt.gas for receipt in coop.jobs) < JOB_GAS_MAX * 3 // 4


def test_an_order_stands_90_days_at_most_and_then_goes_back(coop):
    with coop.refuses(Error.UNTIL):
        place(coop, "ana", Side.BUY, 1, 1, STANDING_SECONDS_MAX + 1)
    order, ana = place(coop, "ana", Side.BUY, 1, 1, STANDING_SECONDS_MAX), coop.member("ana")
    assert [one.order for one in coop.ask(market.query_orders, PAIR, ana)] == [order]
    coop.call(ana, market.cancel, ana, order)
    place(coop, "bo", Side.SELL, 1, 1, 3 * EVERY - 1)
    coop.wait(seconds=2 * EVERY - 1)
    assert coop.purses(market.MODULE) == {(HOURS, PAIR): LOT}
    coop.wait(days=1)
    assert (coop.purses(market.MODULE), len(coop.jobs)) == ({}, 2)


def test_no_module_stands_above_the_market_to_read_its_price():
    assert max(module.layer for module in MODULES) == market.MODULE.layer
