"""Feeds: the worked example, and the edges of a round."""

import pytest

from node.devtools.testkit.kit import Coop
from node.devtools.testkit.scenarios.feeds import FEED, MAIZE, look, open_feed, read, report
from protocol.errors import Code
from protocol.modules.feeds import first as feeds
from protocol.modules.feeds.first import REPORTERS_MAX, REPORTERS_MIN, Outcome, RoundEnded, State
from protocol.modules.feeds.words import Error
from protocol.vm.records import replace
from tests.protocol.modules.examples import check_all, examples_of

HOUR = 3_600


@pytest.fixture
def coop():
    coop = Coop(feeds.MODULE)
    yield coop
    check_all(coop, feeds.MODULE)


@examples_of("feeds")
def test_worked_example(coop, given, expected):
    terms = replace(MAIZE, every=HOUR, least=given["least"], age=given["age"], move_bp=given["move_bp"])
    open_feed(coop, terms, REPORTERS_MAX)
    zero, answers = coop.time + HOUR, {}
    # The time of a round is its end, so its reports come a second earlier.
    steps = [(one["time"] - 1, one["reports"]) for one in given["rounds"]]
    for time, reports in sorted([*steps, *[(time, []) for time in given["asked"]]]):
        coop.wait(until=zero + time)
        if reports:
            assert report(coop, *reports) == zero + time + 1
        else:
            state, value = look(coop)
            answers[time] = State.words()[state] if value is None else value
    coop.wait(seconds=1)
    ended = [one for receipt in coop.jobs for one in RoundEnded.find_all(receipt.events)]
    rounds = [one.median if one.outcome == Outcome.VALUE else Outcome.words()[one.outcome] for one in ended]
    assert {"rounds": rounds, "answers": [answers[time] for time in given["asked"]]} == expected


def test_three_to_nine_reporters_and_enough_for_a_value(coop):
    people = tuple(coop.members(*"abcdefghij"))
    for count in (REPORTERS_MIN - 1, REPORTERS_MAX + 1):
        with coop.refuses(Code.TYPE):
            coop.call(coop.officer, feeds.open_, MAIZE, people[:count])
    with coop.refuses(Error.REPORTERS):
        coop.vote(feeds.open_, replace(MAIZE, least=4), people[:3])
    assert [coop.vote(feeds.open_, MAIZE, people[:n]) for n in (REPORTERS_MIN, REPORTERS_MAX)] == [1, 2]


def test_only_a_vote_changes_reporters(coop):
    open_feed(coop, MAIZE)
    with coop.refuses(Code.ROLE):
        coop.call(coop.officer, feeds.appoint, FEED, tuple(coop.members(*"abc")))


def test_a_report_after_the_end_is_of_the_next_round_though_the_job_has_not_run(coop):
    open_feed(coop, MAIZE)
    coop.time = report(coop, 100, 100, 100)
    first = coop.member("reporter 1")
    coop.call(first, feeds.report, first, FEED, 9_000)
    assert look(coop) == (State.GOOD, 100)
    coop.wait(days=1)
    assert [one.value for one in coop.ask(feeds.query_values, FEED, None)] == [100]


def test_a_round_with_too_few_reports_neither_confirms_a_jump_nor_ends_the_doubt(coop):
    open_feed(coop, replace(MAIZE, age=9 * MAIZE.every))
    for values in ((100, 100, 100), (111, 111, 111), (111, 111)):
        read(coop, *values)
    assert look(coop) == (State.DOUBTFUL, 100)
