"""Stories of feeds."""

from typing import Final

from node.devtools.testkit.kit import Coop, Scenario, expect, story
from protocol.modules.feeds import first as feeds
from protocol.modules.feeds.first import FEEDS, VALUES, State, Terms
from protocol.modules.feeds.words import Error
from protocol.money import SECONDS_PER_DAY

FEED: Final = 1
MAIZE: Final = Terms("maize", "fen", least=3, every=SECONDS_PER_DAY, age=2 * SECONDS_PER_DAY, move_bp=1_000)
REPORTERS: Final = tuple([f"reporter {number}" for number in range(1, feeds.REPORTERS_MAX + 1)])


def check(coop: Coop) -> None:
    """Check that the value of each feed is the newest one that was kept."""
    for (number,), feed in coop.records(FEEDS).items():
        expect(feed.last, [None, *coop.records(VALUES, number).values()][-1])


def open_feed(coop: Coop, terms: Terms, reporters: int = 4) -> int:
    """Let the board open a feed."""
    return coop.call(coop.officer, feeds.open_, terms, tuple(coop.members(*REPORTERS[:reporters])))


def report(coop: Coop, *values: int, feed: int = FEED) -> int:
    """Let the first reporters report one value each; returns the end of the round."""
    pairs = zip(coop.members(*REPORTERS[: len(values)]), values, strict=True)
    return max([coop.call(who, feeds.report, who, feed, value) for who, value in pairs])


def read(coop: Coop, *values: int, feed: int = FEED) -> None:
    """Let the first reporters report, and the round end."""
    coop.wait(until=report(coop, *values, feed=feed))


def look(coop: Coop) -> tuple[int, int | None] | None:
    """Return the state and the value of the feed."""
    found = coop.ask(feeds.query_feed, FEED)
    return None if found is None else (found.state, found.value)


@story
def median(coop: Coop) -> None:
    """One reporter lies and one corrects a slip: the middle reading counts, until it is too old."""
    open_feed(coop, MAIZE)
    expect(look(coop), (State.NONE, None))
    report(coop, 25, 2_510, 9_000)
    read(coop, 2_500)
    expect(look(coop), (State.GOOD, 2_510))
    expect(sorted(one.value for one in coop.ask(feeds.query_reports, FEED, None)), [2_500, 2_510, 9_000])
    read(coop, 2_600, 2_600)
    coop.wait(days=1, seconds=1)
    expect(look(coop), (State.STALE, None))


@story
def jump(coop: Coop) -> None:
    """A price that jumps counts only when the next round confirms it."""
    open_feed(coop, MAIZE)
    read(coop, 2_500, 2_500, 2_500)
    read(coop, 5_000, 5_000, 5_000)
    expect(look(coop), (State.DOUBTFUL, 2_500))
    read(coop, 5_100, 5_100, 5_100)
    expect(look(coop), (State.GOOD, 5_100))


@story
def other_reporters(coop: Coop) -> None:
    """A vote replaces a reporter, from the next round on."""
    with coop.refuses(Error.NO_FEED):
        report(coop, 1)
    open_feed(coop, MAIZE, reporters=3)
    first, second, third, fourth = coop.members(*REPORTERS[:4])
    with coop.refuses(Error.REPORTERS):
        coop.vote(feeds.appoint, FEED, (second, third, third))
    report(coop, 1)
    coop.vote(feeds.appoint, FEED, (second, third, fourth))
    with coop.refuses(Error.NOT_REPORTER):
        coop.call(fourth, feeds.report, fourth, FEED, 1)
    read(coop, 1, 1, 1)
    coop.call(fourth, feeds.report, fourth, FEED, 1)
    with coop.refuses(Error.NOT_REPORTER):
        coop.call(first, feeds.report, first, FEED, 1)


STORIES: Final[tuple[Scenario, ...]] = (median, jump, other_reporters)
