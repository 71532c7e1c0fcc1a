"""Feeds, version 1: named reporters read something outside, and the median of a round is its value.

Rounds follow each other from the moment a feed opens; one in which nobody reports leaves no trace. A value
that jumps is doubtful, and counts only when the next one is near it. A feed holds no money.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.feeds.words import WORDS, Error
from protocol.plugin.v2 import (
    BOARD,
    CHAIN,
    MEMBERS,
    PUBLIC,
    SECONDS_PER_DAY,
    VOTE,
    WHOLE_BP,
    Address,
    After,
    AtMost,
    BasisPoints,
    Choice,
    ContractId,
    Ctx,
    EventRecord,
    Inline,
    Integer,
    JobId,
    Lookup,
    Number,
    Object,
    Owner,
    Page,
    QueryCtx,
    Record,
    Role,
    Table,
    Text,
    Time,
    Title,
    Uint8,
    Uint32,
    Uint48,
    address_key,
    event,
    method,
    module,
    query,
    replace,
    require,
    uint_key,
)

ID: Final = ContractId(1_040)
REPORTERS_MIN: Final = 3
REPORTERS_MAX: Final = 9
PAGE: Final = 50
VALUES_PAGE: Final = 100
"""More than three days have at one round an hour."""

FeedId: TypeAlias = Annotated[int, Number("feed")]
Reporters: TypeAlias = Annotated[tuple[Address, ...], AtMost(REPORTERS_MAX, REPORTERS_MIN)]


class State(Choice):
    """Whether the value of a feed can be relied on."""

    NONE: Final = 1
    GOOD: Final = 2
    DOUBTFUL: Final = 3
    STALE: Final = 4


class Outcome(Choice):
    """How a round has ended."""

    VALUE: Final = 1
    FEW: Final = 2
    JUMP: Final = 3


class Terms(Record):
    """What is fixed when a feed opens."""

    title: Title
    unit: Annotated[str, Text("unit", 24)]
    least: Annotated[int, Integer("reports", REPORTERS_MIN, REPORTERS_MAX), "that make a value"]
    every: Annotated[int, Integer("seconds", 3_600, 7 * SECONDS_PER_DAY), "length of a round"]
    age: Annotated[int, Integer("seconds", 3_600, 366 * SECONDS_PER_DAY), "after which a value is stale"]
    move_bp: Annotated[BasisPoints, "further from the last value is a jump; 0: it may jump, as rain does"]


class Value(Record):
    """Values that were in force."""

    since: Annotated[Time, "of the first report of its round"]
    value: Uint48
    time: Annotated[Time, "at which its round ended"]


class Feed(Record):
    """Feeds."""

    terms: Inline[Terms]
    reporters: Reporters
    coming: Annotated[Reporters, "who report from the next round on"]
    opened: Time
    round: Annotated[Uint32, "the newest one that has a report"] = 0
    since: Annotated[Time, "of its first report"] = 0
    next: Annotated[Time, "at which it ends; 0: it has"] = 0
    last: Value | None = None
    doubtful: Annotated[Uint48 | None, "a jump that waits for the next value"] = None
    job: JobId = 0


class Report(Record):
    """What reporters have read."""

    value: Uint48


KEY: Final = uint_key("feed", 32)
NEWEST: Final = Lookup(2, "newest", newest=True)
FEEDS: Final = Table(ID, 1, "feed", (KEY,), Feed, lookups=(NEWEST,))
REPORTS: Final = Table(ID, 3, "report", (KEY, uint_key("round", 32), address_key("reporter")), Report)
VALUES: Final = Table(ID, 4, "value", (KEY, uint_key("since", 48)), Value)


@event(ID, 1)
class Reported(EventRecord):
    """A reporter has read a value."""

    feed: FeedId
    reporter: Address
    value: Uint48


@event(ID, 2)
class RoundEnded(EventRecord):
    """A round has ended."""

    feed: FeedId
    round: Uint32
    outcome: Annotated[Uint8, Outcome]
    median: Uint48


@method(ID, 1, Role(BOARD), VOTE, gas=200)
def open_(ctx: Ctx, terms: Inline[Terms], reporters: Reporters) -> FeedId:
    """Open a feed; returns its number."""
    _check_reporters(terms, reporters)
    return ctx.add(FEEDS, Feed(terms, reporters, reporters, ctx.time))


@method(ID, 2, VOTE, gas=200)
def appoint(ctx: Ctx, feed: FeedId, reporters: Reporters) -> Uint8:
    """Appoint the reporters from the next round onwards; returns how many there are."""
    known = ctx.need(FEEDS, Error.NO_FEED, feed)
    _check_reporters(known.terms, reporters)
    ctx.change(FEEDS, feed, coming=reporters, reporters=known.reporters if known.next else reporters)
    return len(reporters)


def _check_reporters(terms: Terms, reporters: tuple[Address, ...]) -> None:
    is_once = all(reporters.count(one) == 1 for one in reporters)
    require(is_once and len(reporters) >= terms.least, Error.REPORTERS, terms.least)


@method(ID, 3, Owner("reporter"), gas=200, pause=0)
def report(ctx: Ctx, reporter: Address, feed: FeedId, value: Uint48) -> Time:
    """Report your reading; returns the end of the round, until which you can correct it."""
    known = ctx.need(FEEDS, Error.NO_FEED, feed)
    if 0 < known.next <= ctx.time:  # The job is late: the round is over all the same.
        ctx.cancel(known.job)
        end(ctx, feed)
        known = ctx.need(FEEDS, Error.NO_FEED, feed)
    require(reporter in known.reporters, Error.NOT_REPORTER)
    if known.next == 0:
        number, ends = _find_round(known, ctx.time)
        known = ctx.change(FEEDS, feed, round=number, since=ctx.time, next=ends, job=ctx.at(ends, end, feed))
    ctx.save(REPORTS, (feed, known.round, reporter), Report(value))
    ctx.emit(Reported(feed, reporter, value))
    return known.next


def _find_round(known: Feed, time: int) -> tuple[int, int]:
    """Return the number of the round in which a time lies, and its end."""
    number = (time - known.opened) // known.terms.every + 1
    return number, known.opened + number * known.terms.every


@method(ID, 4, CHAIN, gas=200, pause=0)
def end(ctx: Ctx, feed: FeedId) -> Annotated[Uint8, Outcome]:
    """End a round; returns whether it produced a value."""
    known = ctx.need(FEEDS, Error.NO_FEED, feed)
    values = sorted([one.value for _, one in ctx.list(REPORTS, feed, known.round)])
    median = (values[(len(values) - 1) // 2] + values[len(values) // 2]) // 2
    if len(values) < known.terms.least:
        outcome = Outcome.FEW
    elif _is_jump(known, median):
        outcome, known = Outcome.JUMP, replace(known, doubtful=median)
    else:
        last = ctx.save(VALUES, (feed, known.since), Value(known.since, median, known.next))
        outcome, known = Outcome.VALUE, replace(known, last=last, doubtful=None)
    ctx.save(FEEDS, feed, replace(known, reporters=known.coming, next=0, job=0))
    ctx.emit(RoundEnded(feed, known.round, outcome, median))
    return outcome


def _is_jump(known: Feed, median: int) -> bool:
    if known.last is None or known.terms.move_bp == 0:
        return False
    earlier = [known.last.value] if known.doubtful is None else [known.last.value, known.doubtful]
    return all(abs(median - one) * WHOLE_BP > one * known.terms.move_bp for one in earlier)


class Reading(Record):
    """A report with its reporter."""

    reporter: Address
    value: Uint48


class FeedAnswer(Record):
    """A feed with its number."""

    feed: FeedId
    terms: Inline[Terms]
    reporters: Reporters
    coming: Annotated[Reporters | None, "who report from the next round on; none: the same"]
    state: Annotated[Uint8, State]
    value: Annotated[Uint48 | None, "in force; none when it is stale"]
    time: Annotated[Time, "from which the last value was in force; 0: none yet"]
    doubtful: Annotated[Uint48 | None, "a jump that waits for the next value"]
    round: Annotated[Uint32, "the newest one that has a report"]
    readings: Annotated[tuple[Reading, ...], AtMost(REPORTERS_MAX), "of that round"]
    ends: Annotated[Time, "of the round that runs now"]


def is_reporter(feed: FeedAnswer, member: Address) -> bool:
    """Return whether somebody reports now, or will from the next round on."""
    return member in (*feed.reporters, *(feed.coming or ()))


def _answer(ctx: QueryCtx, feed: int, known: Feed) -> FeedAnswer:
    state, value = _find_state(known, ctx.time)
    return FeedAnswer(
        feed,
        known.terms,
        known.reporters,
        None if known.coming == known.reporters else known.coming,
        state,
        value,
        0 if known.last is None else known.last.time,
        known.doubtful,
        known.round,
        _list_readings(ctx, feed, known.round),
        _find_round(known, ctx.time)[1],
    )


def _find_state(known: Feed, time: int) -> tuple[int, int | None]:
    if known.last is None:
        return State.NONE, None
    if time - known.last.time > known.terms.age:
        return State.STALE, None
    return State.GOOD if known.doubtful is None else State.DOUBTFUL, known.last.value


def _list_readings(ctx: QueryCtx, feed: int, number: int) -> tuple[Reading, ...]:
    found = ctx.list(REPORTS, feed, number, limit=REPORTERS_MAX)
    return tuple([Reading(reporter, one.value) for (_, _, reporter), one in found])


@query(ID, reads=PUBLIC)
def query_feed(ctx: QueryCtx, feed: FeedId) -> FeedAnswer | None:
    """Return a feed with its value, or the fact that it is stale, and the latest readings."""
    known = ctx.get(FEEDS, feed)
    return None if known is None else _answer(ctx, feed, known)


@query(ID, reads=PUBLIC, pages=PAGE)
def query_feeds(ctx: QueryCtx, after: After[FeedId]) -> Page[FeedAnswer]:
    """List the feeds, newest first."""
    return tuple([_answer(ctx, feed, known) for (feed,), known in ctx.found(FEEDS, NEWEST, after=after)])


@query(ID, reads=PUBLIC, pages=VALUES_PAGE)
def query_values(ctx: QueryCtx, feed: FeedId, after: After[Time]) -> Page[Value]:
    """List the values whose reports were all made after a given time, oldest first."""
    return tuple([value for _, value in ctx.list(VALUES, feed, after=after)])


@query(ID, reads=MEMBERS)
def query_reports(
    ctx: QueryCtx, feed: FeedId, round: Annotated[Uint32 | None, "none: the newest one"]
) -> Page[Reading]:
    """List each reporter's reading in a round."""
    known = ctx.get(FEEDS, feed)
    return () if known is None else _list_readings(ctx, feed, round or known.round)


ACTIONS: Final = (
    (State.NONE, (report,)),
    (State.GOOD, (report,)),
    (State.DOUBTFUL, (report,)),
    (State.STALE, (report,)),
)

MODULE: Final = module(
    ID,
    "feeds",
    1,
    WORDS,
    tables=(FEEDS, REPORTS, VALUES),
    methods=(open_, appoint, report, end),
    queries=(query_feed, query_feeds, query_values, query_reports),
    events=(Reported, RoundEnded),
    errors=Error,
    objects=(Object("feed", query_feed, query_feeds, None, ACTIONS, asset=""),),
)
