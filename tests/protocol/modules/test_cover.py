"""Cover: the worked example, many members, and which reading counts."""

import pytest

from node.devtools.testkit.kit import Coop
from node.devtools.testkit.scenarios.cover import JUNE, RAIN, join, make_terms, sell_ten_units
from node.devtools.testkit.scenarios.feeds import open_feed, read, report
from protocol.contracts.registry.upgrades import put_in_force
from protocol.modules.cover import first as cover
from protocol.modules.cover.first import AHEAD_SECONDS_MAX, COVERS, PAID_A_RUN, State
from protocol.modules.cover.words import Error
from protocol.modules.feeds import first as feeds
from protocol.vm.contract import RETIRED
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.protocol.modules.examples import check_all, examples_of


@pytest.fixture
def coop():
    coop = Coop(feeds.MODULE, cover.MODULE)
    yield coop
    check_all(coop, cover.MODULE)


@examples_of("cover")
def test_worked_example(coop, given, expected):
    open_feed(coop, RAIN, feeds.REPORTERS_MAX)
    terms = {name: given[name] for name in ("premium", "benefit", "trigger")}
    coop.vote(cover.open_, replace(make_terms(coop), least=1, **terms))
    if given["given"]:
        coop.vote(cover.fill, JUNE, coop.fund(given["given"]), given["given"])
    costs = {name: join(coop, name, units) for name, units in given["units"]}
    coop.wait(days=40)
    read(coop, *given["readings"])
    coop.wait(days=30)
    done = coop.record(COVERS, JUNE)
    paid = {name: coop.gained(coop.member(name)) + cost for name, cost in costs.items()}
    assert {"reading": done.reading, "each": done.each, "paid": paid, "left": done.held} == expected


def test_members_are_paid_200_a_run_and_what_a_frozen_one_is_due_is_not_carried_away(coop):
    open_feed(coop, RAIN)
    coop.vote(cover.open_, make_terms(coop))
    coop.vote(cover.fill, JUNE, coop.fund(10**7), 10**7)
    people = coop.members(*[f"grower {n}" for n in range(PAID_A_RUN + 1)])
    coop.block(*[coop.sign(who, cover.join.instruction(who, JUNE, 1)) for who in people])
    coop.freeze(min(people))
    coop.wait(days=40)
    read(coop, 39, 39, 39)
    coop.wait(days=4)
    assert [receipt.results[0] for receipt in coop.jobs[-2:]] == [PAID_A_RUN - 1, 1]
    assert [who for who in people if coop.gained(who) != 9_000] == [min(people)]
    coop.vote(cover.release, JUNE, coop.fund())
    assert coop.record(COVERS, JUNE).held == 10_000


def test_a_round_that_began_in_the_season_does_not_count(coop):
    open_feed(coop, RAIN)
    coop.vote(cover.open_, replace(make_terms(coop), ends=coop.in_days(40) + 60))
    coop.wait(days=40, seconds=59)
    report(coop, 1)
    coop.wait(seconds=1)
    read(coop, 1, 1, 1)
    coop.wait(days=31)
    assert (coop.record(COVERS, JUNE).state, coop.record(COVERS, JUNE).reading) == (State.SETTLED, None)


@pytest.mark.parametrize(("days", "reading"), [(2, 50), (3, 10)])
def test_a_correction_counts_for_three_days(coop, days, reading):
    sell_ten_units(coop)
    read(coop, 10, 10, 10)
    coop.wait(days=days)
    read(coop, 50, 50, 50)
    coop.wait(days=1)
    assert coop.record(COVERS, JUNE).reading == reading


def test_premiums_go_back_when_the_feeds_are_taken_out(coop):
    sell_ten_units(coop)
    view = View(coop.state)
    put_in_force(view, feeds.ID, RETIRED, bytes(32))
    coop.state.apply(view.collect_writes())
    coop.wait(days=31)
    assert coop.gained(coop.member("ana")) == 0


def test_a_season_ends_within_two_years(coop):
    open_feed(coop, RAIN)
    coop.vote(cover.open_, replace(make_terms(coop), ends=coop.time + AHEAD_SECONDS_MAX))
    with coop.refuses(Error.SEASON):
        coop.vote(cover.open_, replace(make_terms(coop), ends=coop.time + AHEAD_SECONDS_MAX + 1))
