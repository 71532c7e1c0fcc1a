"""Stories of tracker notes."""

from typing import Final

from node.devtools.testkit.kit import CNY, Coop, Scenario, expect
from node.devtools.testkit.scenarios.feeds import FEED, MAIZE, REPORTERS, open_feed, read
from protocol.modules.tracker import first as tracker
from protocol.modules.tracker.first import HOLDINGS, ORDERS, TRACKERS, State, Terms
from protocol.modules.tracker.words import Error
from protocol.vm.records import replace

FUEL: Final = 1
FUND: Final = 1
RESERVES: Final = 10**9
TERMS: Final = Terms("fuel", FEED, CNY, spread=100, fund=FUND)


def check(coop: Coop) -> None:
    """Check that the purse holds reserve, orders and dues, and that the reserve covers the notes."""
    for (number,), one in coop.records(TRACKERS).items():
        orders, holdings = coop.records(ORDERS, number).values(), coop.records(HOLDINGS, number).values()
        notes, kept = sum(own.notes for own in holdings), sum(own.due for own in holdings)
        kept += sum(order.most for order in orders)
        expect(one.orders, len(orders))
        if one.state == State.SETTLED:
            expect(one.held, kept + notes * one.price)
        else:
            expect((one.held, one.sold), (kept + one.reserve, notes))
            expect(one.reserve >= notes * one.price, True)


def set_price(coop: Coop, price: int) -> None:
    """Let a round of the feed give a value, and the tracker follow it."""
    coop.wait(seconds=1)
    read(coop, price, price, price)
    coop.wait(seconds=1)


def mint(coop: Coop, name: str, notes: int, most: int = 10**7) -> None:
    """Let a member order notes."""
    who = coop.member(name)
    coop.call(who, tracker.mint, who, FUEL, notes, most)


def burn(coop: Coop, name: str, notes: int) -> None:
    """Let a member order to give notes back."""
    who = coop.member(name)
    coop.call(who, tracker.burn, who, FUEL, notes)


def open_notes(coop: Coop) -> None:
    """A vote puts 1,000.00 aside for notes on fuel, which costs 10.00."""
    open_feed(coop, replace(MAIZE, title="fuel", move_bp=5_000))
    coop.fund(RESERVES)
    with coop.refuses(Error.NO_TRACKER):
        mint(coop, "ana", 1)
    coop.vote(tracker.open_, TERMS, 100_000)
    set_price(coop, 1_000)


def two_buy(coop: Coop) -> None:
    """Ana buys 100 notes and Bo 50. The reserve does not bear the 100 of Cy, who has his money back."""
    for name, notes in (("ana", 100), ("bo", 50), ("cy", 100)):
        mint(coop, name, notes)
    with coop.refuses(Error.WAITING):
        mint(coop, "ana", 1)
    with coop.refuses(Error.SOLD_OUT):
        mint(coop, "di", 205)
    with coop.refuses(Error.REPORTER):
        mint(coop, REPORTERS[0], 1)
    set_price(coop, 1_000)
    expect([coop.gained(who) for who in coop.members("ana", "bo", "cy")], [-101_000, -50_500, 0])


def fuel_gets_dearer(coop: Coop) -> None:
    """Ana gives her notes back at 12.00. A vote settles the rest; Bo's frozen account is paid by hand."""
    ana, bo = coop.members("ana", "bo")
    with coop.refuses(Error.NOTES):
        burn(coop, "ana", 101)
    burn(coop, "ana", 100)
    set_price(coop, 1_200)
    coop.freeze(bo)
    expect(coop.vote(tracker.close, FUEL), 1_200)
    coop.wait(seconds=1)
    with coop.refuses(Error.NOT_PAID):
        coop.call(ana, tracker.claim, FUEL, bo)
    coop.freeze(bo, on=False)
    expect(coop.call(ana, tracker.claim, FUEL, bo), 60_000)
    expect((coop.gained(ana), coop.purses(tracker.MODULE)), (17_800, {}))


def the_price_doubles(coop: Coop) -> None:
    """Overnight fuel costs twice as much. Ana, who asked first, gets for a note what Bo gets: its part."""
    ana, bo = coop.members("ana", "bo")
    burn(coop, "ana", 100)
    set_price(coop, 2_000)
    with coop.refuses(Error.NO_VALUE):
        burn(coop, "bo", 50)
    set_price(coop, 2_000)
    coop.wait(seconds=2)
    expect((coop.gained(ana) + 101_000, coop.gained(bo) + 50_500), (100 * 1_676, 50 * 1_676))
    with coop.refuses(Error.SETTLED):
        mint(coop, "cy", 1)


def nobody_reports(coop: Coop) -> None:
    """When the feed is stale Cy's order goes back; after 30 days all notes are paid at the last value."""
    ana, cy = coop.members("ana", "cy")
    mint(coop, "cy", 1)
    coop.wait(days=3)
    expect(coop.gained(cy), 0)
    coop.wait(days=28)
    expect((coop.gained(ana), coop.purses(tracker.MODULE)), (-1_000, {}))


def too_many(coop: Coop) -> None:
    """A co-op has at most 20 kinds of notes, each in the currency of its fund."""
    with coop.refuses(Error.OTHER_ASSET):
        coop.vote(tracker.open_, replace(TERMS, asset=coop.currency("EUR")), 1)
    coop.decide(*[tracker.open_.instruction(TERMS, 1) for _ in range(tracker.TRACKERS_MAX - 1)])
    with coop.refuses(Error.TRACKERS):
        coop.vote(tracker.open_, TERMS, 1)


STORIES: Final = (
    Scenario("Notes keep their worth.", open_notes, two_buy, fuel_gets_dearer),
    Scenario("The reserve runs short.", open_notes, two_buy, the_price_doubles),
    Scenario("The feed falls silent.", open_notes, two_buy, nobody_reports),
    Scenario("There are limits.", open_notes, too_many),
)
