"""Stories of cover."""

from typing import Final

from node.devtools.testkit.kit import CNY, Coop, Scenario, expect, story
from node.devtools.testkit.scenarios.feeds import FEED, MAIZE, REPORTERS, open_feed, read
from protocol.modules.cover import first as cover
from protocol.modules.cover.first import COVERS, HOLDINGS, State, Terms
from protocol.modules.cover.words import Error
from protocol.vm.records import replace

JUNE: Final = 1
RAIN: Final = replace(MAIZE, title="rain", unit="mm", move_bp=0)


def check(coop: Coop) -> None:
    """Check that a cover counts the units that are not paid, and can pay what it has promised for them."""
    for (number,), one in coop.records(COVERS).items():
        expect(
            one.units, sum(held.units for held in coop.records(HOLDINGS, number).values() if not held.is_paid)
        )
        expect(one.units * (one.each if one.state == State.SETTLED else one.terms.least) <= one.held, True)


def make_terms(coop: Coop) -> Terms:
    """Return a season that begins in 10 days: 10.00 a unit pays 50.00 to 100.00 below 40 mm."""
    return Terms("June", CNY, 1_000, 10_000, 5_000, FEED, 40, coop.in_days(10), coop.in_days(40))


def join(coop: Coop, name: str, units: int) -> int:
    """Let a member buy units."""
    who = coop.member(name)
    return coop.call(who, cover.join, who, JUNE, units)


def sell_ten_units(coop: Coop) -> None:
    """The co-op puts 400.00 into a pool and Di 100.00. Ana buys six units, Bo four, and the season passes."""
    open_feed(coop, RAIN)
    coop.call(coop.officer, cover.open_, make_terms(coop))
    coop.vote(cover.fill, JUNE, coop.fund(40_000), 40_000)
    expect((join(coop, "ana", 6), join(coop, "bo", 4)), (6_000, 4_000))
    with coop.refuses(Error.SHORT):
        join(coop, "bo", 1)
    di = coop.member("di")
    coop.call(di, cover.give, di, JUNE, 10_000)
    with coop.refuses(Error.REPORTER):
        join(coop, REPORTERS[0], 1)
    coop.wait(days=10)
    with coop.refuses(Error.BEGUN):
        join(coop, "ana", 1)
    coop.wait(days=30)


def a_dry_june(coop: Coop) -> None:
    """One reporter is gone and one lies. Three days later each unit has its part of the pool; Bo's waits."""
    ana, bo = coop.members("ana", "bo")
    coop.freeze(bo)
    read(coop, 31, 33, 400)
    coop.wait(days=3)
    expect(coop.gained(ana), -6_000)
    coop.wait(seconds=2)
    expect((coop.gained(ana), coop.gained(bo)), (30_000, -4_000))
    coop.freeze(bo, on=False)
    expect(coop.call(ana, cover.claim, JUNE, bo), 24_000)
    with coop.refuses(Error.NOTHING_DUE):
        coop.call(ana, cover.claim, JUNE, bo)


def it_rained_after_all(coop: Coop) -> None:
    """The reporters correct a dry reading within three days. Nobody is paid, and July gets the pool."""
    july = coop.call(coop.officer, cover.open_, make_terms(coop))
    read(coop, 4, 4, 4)
    with coop.refuses(Error.NOT_SETTLED):
        coop.call(coop.officer, cover.carry, JUNE, july)
    read(coop, 40, 40, 40)
    coop.wait(days=3)
    expect(coop.call(coop.officer, cover.carry, JUNE, july), 60_000)
    with coop.refuses(Error.SETTLED):
        coop.call(coop.officer, cover.carry, JUNE, JUNE)


def nobody_reads(coop: Coop) -> None:
    """After 30 days without a value the premiums go back, and a vote gives the rest to a fund."""
    coop.wait(days=30, seconds=2)
    expect([coop.gained(who) for who in coop.members("ana", "bo")], [0, 0])
    with coop.refuses(Error.OTHER_ASSET):
        coop.vote(cover.release, JUNE, coop.fund(asset=coop.currency("EUR")))
    expect((coop.vote(cover.release, JUNE, coop.fund()), coop.purses(cover.MODULE)), (50_000, {}))


@story
def wrong_terms(coop: Coop) -> None:
    """Terms that cannot hold are refused."""
    terms = make_terms(coop)
    for error, wrong in (
        (Error.BENEFIT, replace(terms, least=terms.benefit + 1)),
        (Error.SEASON, replace(terms, begins=coop.time)),
        (Error.NO_FEED, terms),
    ):
        with coop.refuses(error):
            coop.vote(cover.open_, wrong)
    with coop.refuses(Error.NO_COVER):
        join(coop, "ana", 1)


STORIES: Final = (
    Scenario("A dry season is paid.", sell_ten_units, a_dry_june),
    Scenario("A wrong reading is corrected.", sell_ten_units, it_rained_after_all),
    Scenario("No value comes.", sell_ten_units, nobody_reads),
    wrong_terms,
)
