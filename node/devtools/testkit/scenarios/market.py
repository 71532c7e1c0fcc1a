"""Stories of the market."""

from typing import Final

from node.devtools.testkit.kit import CNY, Coop, Scenario, expect, story
from protocol.modules.market import first as market
from protocol.modules.market.first import ORDERS, PAIRS, Side, Terms
from protocol.modules.market.words import Error
from protocol.types import Address

PAIR: Final = 1
HOURS: Final = 2
"""The asset: hours of work, which are traded by the hour for money."""
LOT: Final = 100
EVERY: Final = 3_600


def check(coop: Coop) -> None:
    """Check that a pair counts its open orders, and holds what they have staked and are due."""
    for (number,), pair in coop.records(PAIRS).items():
        orders = [one for one in coop.records(ORDERS).values() if one.pair == number]
        base = sum(one.base_due + one.lots * pair.terms.lot * (one.side == Side.SELL) for one in orders)
        quote = sum(one.quote_due + one.lots * one.limit * (one.side == Side.BUY) for one in orders)
        expect((pair.base_held, pair.quote_held), (base, quote))
        expect(pair.orders, sum(one.lots > 0 for one in orders))


def open_the_market(coop: Coop) -> None:
    """A vote opens a market for hours of work, with an auction every hour."""
    expect(coop.vote(market.open_, Terms("hours", coop.currency("HOUR"), CNY, LOT, EVERY)), PAIR)


def place(coop: Coop, name: str, side: int, limit: int, lots: int, seconds: int = EVERY) -> int:
    """Let a member place an order; who sells has just earned the hours."""
    who = coop.member(name)
    if side == Side.SELL:
        coop.give(who, lots * LOT, HOURS)
    return coop.call(who, market.place, who, PAIR, side, limit, lots, coop.time + seconds)


def list_gains(coop: Coop, *people: Address) -> list[tuple[int, int]]:
    """List by how many hours and how much money people are richer."""
    return [(coop.gained(who, HOURS) // LOT, coop.gained(who)) for who in people]


def one_price_for_all(coop: Coop) -> None:
    """Ana would pay 30.00 an hour and Bo 20.00; Cy sells five from 20.00. Both pay 20.00, Ana first."""
    place(coop, "ana", Side.BUY, 3_000, 3)
    place(coop, "bo", Side.BUY, 2_000, 4)
    place(coop, "cy", Side.SELL, 2_000, 5)
    coop.wait(seconds=EVERY)
    expect(list_gains(coop, *coop.members("ana", "bo", "cy")), [(3, -6_000), (2, -4_000), (-5, 10_000)])
    expect((coop.purses(market.MODULE), coop.record(PAIRS, PAIR).last), ({}, 2_000))


def a_fixed_rate(coop: Coop) -> None:
    """Ana leaves two orders standing, which cannot meet. She cancels one, but not in the last minutes."""
    ana, bo = coop.members("ana", "bo")
    order = place(coop, "ana", Side.BUY, 1_900, 10, 3 * EVERY)
    with coop.refuses(Error.BOTH_SIDES):
        place(coop, "ana", Side.SELL, 1_900, 10)
    place(coop, "ana", Side.SELL, 2_100, 10, 3 * EVERY)
    place(coop, "bo", Side.SELL, 1_900, 4)
    coop.wait(seconds=EVERY - market.CLOSED_SECONDS)
    with coop.refuses(Error.CLOSED):
        coop.call(ana, market.cancel, ana, order)
    coop.wait(seconds=market.CLOSED_SECONDS)
    with coop.refuses(Error.NO_ORDER):
        coop.call(bo, market.cancel, bo, order)
    expect(coop.call(ana, market.cancel, ana, order), 6)
    coop.wait(seconds=2 * EVERY)
    expect(list_gains(coop, ana, bo), [(4, -7_600), (-4, 7_600)])


def a_frozen_seller(coop: Coop) -> None:
    """Bo's account takes no money at the auction. Ana has her hours at once, and he his money later."""
    ana, bo = coop.members("ana", "bo")
    place(coop, "ana", Side.BUY, 2_000, 1)
    order = place(coop, "bo", Side.SELL, 2_000, 1)
    coop.freeze(bo)
    coop.wait(seconds=EVERY)
    with coop.refuses(Error.NOT_PAID):
        coop.call(ana, market.claim, order)
    coop.freeze(bo, on=False)
    coop.call(ana, market.claim, order)
    expect(list_gains(coop, ana, bo), [(1, -2_000), (-1, 2_000)])


def a_full_book(coop: Coop) -> None:
    """A member has at most 20 orders and a pair 500. All of them trade, and are paid in five runs."""
    names = [f"trader {n}" for n in range(market.PAIR_ORDERS_MAX // market.MEMBER_ORDERS_MAX)]
    for at, who in enumerate(coop.members(*names)):
        side, limit, lots = (Side.BUY, 3_000, 12) if at % 2 == 0 else (Side.SELL, 1_000, 13)
        if side == Side.SELL:
            coop.give(who, market.MEMBER_ORDERS_MAX * lots * LOT, HOURS)
        limits = range(limit + 20 * at, limit + 20 * at + market.MEMBER_ORDERS_MAX)
        coop.run(
            who, *[market.place.instruction(who, PAIR, side, one, lots, coop.in_days(1)) for one in limits]
        )
    with coop.refuses(Error.MEMBER_ORDERS):
        place(coop, names[0], Side.BUY, 1, 1)
    with coop.refuses(Error.PAIR_ORDERS):
        place(coop, "ana", Side.BUY, 1, 1)
    coop.wait(seconds=EVERY + 4)
    expect(
        ([receipt.results[0] for receipt in coop.jobs], coop.purses(market.MODULE)), ([3_120, *[100] * 4], {})
    )


@story
def wrong_terms(coop: Coop) -> None:
    """A pair has two currencies, and an order lasts until an auction."""
    with coop.refuses(Error.SAME_ASSET):
        coop.vote(market.open_, Terms("money", CNY, CNY, LOT, EVERY))
    with coop.refuses(Error.NO_PAIR):
        place(coop, "ana", Side.BUY, 1, 1)
    open_the_market(coop)
    with coop.refuses(Error.UNTIL):
        place(coop, "ana", Side.BUY, 1, 1, EVERY - 1)


STORIES: Final = (
    Scenario("All orders meet at one price.", open_the_market, one_price_for_all),
    Scenario("A member offers a fixed rate.", open_the_market, a_fixed_rate),
    Scenario("A frozen account holds up nobody.", open_the_market, a_frozen_seller),
    Scenario("The book is full.", open_the_market, a_full_book),
    wrong_terms,
)
