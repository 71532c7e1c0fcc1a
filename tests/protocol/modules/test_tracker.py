"""Tracker notes: the worked example, which value an order meets, and the limit by the co-op's reserves."""

import random

import pytest

from node.devtools.testkit.kit import Coop, Refused
from node.devtools.testkit.scenarios.feeds import MAIZE, open_feed, read, report
from node.devtools.testkit.scenarios.tracker import (
    FUEL,
    FUND,
    RESERVES,
    TERMS,
    burn,
    mint,
    set_price,
    too_many,
)
from protocol.modules.feeds import first as feeds
from protocol.modules.tracker import first as tracker
from protocol.modules.tracker.first import (
    ORDERS_A_RUN,
    PAID_A_RUN,
    TRACKERS,
    TRACKERS_MAX,
    Burned,
    Dropped,
    Reason,
    Settled,
    State,
)
from protocol.modules.tracker.words import Error
from protocol.params import JOB_GAS_MAX
from protocol.vm.records import replace
from tests.protocol.modules.examples import check_all, examples_of


@pytest.fixture
def coop():
    coop = Coop(feeds.MODULE, tracker.MODULE)
    open_feed(coop, replace(MAIZE, move_bp=0))
    yield coop
    check_all(coop, tracker.MODULE)


def start(coop, reserve=10**6, free=RESERVES, terms=TERMS):
    coop.fund(reserve + free)
    coop.vote(tracker.open_, terms, reserve)


def count_notes(coop, name):
    own = coop.ask(tracker.query_holding, FUEL, coop.member(name))
    return own.record.notes if own else 0


def list_events(coop, kind):
    return [one for receipt in coop.jobs for one in kind.find_all(receipt.events)]


@examples_of("tracker")
def test_worked_example(coop, given, expected):
    start(coop, given["reserve"], terms=replace(TERMS, spread=given["spread_bp"]))
    ana, results = coop.member("ana"), []
    for event in given["events"]:
        ((what, number),), before, was = event.items(), coop.balance(ana), coop.record(TRACKERS, FUEL)
        if was.state == State.SETTLED:
            with coop.refuses(Error.SETTLED):
                burn(coop, "ana", 1)
            results.append("settled")
        elif what == "price":
            set_price(coop, number)
            settled = [{"each": one.each, "left": one.left} for one in list_events(coop, Settled)]
            results.append(settled[0] if settled else State.words()[coop.record(TRACKERS, FUEL).state])
        else:  # An order stands behind its value, so the feed gives that once more.
            try:
                mint(coop, "ana", number, before) if what == "mint" else burn(coop, "ana", number)
            except Refused as refused:
                assert refused.code == Error.SOLD_OUT
            set_price(coop, was.price)
            results.append(abs(coop.balance(ana) - before) or "closed")
    coop.wait(seconds=2)
    done = coop.record(TRACKERS, FUEL)
    assert expected == {
        "results": results,
        "reserve": done.reserve + coop.fund_balance(FUND) - RESERVES,
        "notes": count_notes(coop, "ana"),
        "state": State.words()[done.state],
    }


def test_who_has_seen_a_report_meets_the_value_after_it(coop):
    start(coop)
    set_price(coop, 1_000)
    report(coop, 1_100)
    mint(coop, "ana", 1)
    read(coop, 1_100, 1_100, 1_100)
    coop.wait(seconds=1)
    assert count_notes(coop, "ana") == 0
    set_price(coop, 1_200)
    assert (count_notes(coop, "ana"), coop.gained(coop.member("ana"))) == (1, -1_212)


def test_nobody_pays_more_than_he_allowed(coop):
    start(coop)
    set_price(coop, 1_000)
    mint(coop, "ana", 1, 1_010)
    mint(coop, "bo", 1, 1_009)
    set_price(coop, 1_000)
    assert [coop.gained(who) for who in coop.members("ana", "bo")] == [-1_010, 0]
    assert [one.reason for one in list_events(coop, Dropped)] == [Reason.TOO_DEAR]


def test_all_notes_are_worth_at_most_a_tenth_of_the_free_reserves(coop):
    start(coop, free=100_000 + 10**6)
    other, cy = coop.vote(tracker.open_, TERMS, 10**6), coop.member("cy")
    coop.fund(RESERVES, restricted=True)
    set_price(coop, 1_000)
    coop.call(cy, tracker.mint, cy, other, 4, 10**6)
    set_price(coop, 1_000)
    with coop.refuses(Error.SOLD_OUT):
        mint(coop, "ana", 7)
    mint(coop, "bo", 6)
    mint(coop, "ana", 1)
    set_price(coop, 1_000)
    assert (count_notes(coop, "ana"), count_notes(coop, "bo")) == (0, 6)


def test_the_page_counts_the_notes_that_can_be_bought(coop):
    start(coop, 100_000)
    set_price(coop, 1_000)
    assert coop.ask(tracker.query_tracker, FUEL).for_sale == 204
    mint(coop, "ana", 204)
    set_price(coop, 1_000)
    assert (count_notes(coop, "ana"), coop.ask(tracker.query_tracker, FUEL).for_sale) == (204, 0)


def test_no_crowd_keeps_a_holder_from_leaving_and_all_meet_one_value(coop):
    start(coop)
    set_price(coop, 1_000)
    mint(coop, "ana", 1)
    set_price(coop, 1_000)
    people = order_one_each(coop, PAID_A_RUN + 1)
    burn(coop, "ana", 1)
    set_price(coop, 1_000)
    set_price(coop, 1_100)
    assert ({coop.gained(who) for who in people}, coop.gained(coop.member("ana"))) == ({-1_010}, -20)
    coop.vote(tracker.close, FUEL)
    coop.wait(seconds=2)
    assert [receipt.results[0] for receipt in coop.jobs[-2:]] == [PAID_A_RUN, 1]
    assert ({coop.gained(who) for who in people}, coop.purses(tracker.MODULE)) == ({90}, {})
    assert max(receipt.gas for receipt in coop.jobs) < JOB_GAS_MAX * 3 // 4


@pytest.mark.parametrize("reason", [Reason.STALE, Reason.SETTLED])
def test_more_orders_than_one_run_takes_go_back(coop, reason):
    start(coop)
    set_price(coop, 1_000)
    people = order_one_each(coop, ORDERS_A_RUN + 1)
    if reason == Reason.SETTLED:
        coop.vote(tracker.close, FUEL)
    coop.wait(days=2, seconds=3)
    assert {coop.gained(who) for who in people} == {0}
    assert {one.reason for one in list_events(coop, Dropped)} == {reason}


def test_a_co_op_has_so_many_kinds_of_notes_and_no_more(coop):
    start(coop)
    too_many(coop)
    assert (len(coop.records(TRACKERS)), coop.refusals[Error.TRACKERS]) == (TRACKERS_MAX, 1)


def order_one_each(coop, count):
    people = coop.members(*[f"driver {n}" for n in range(count)])
    coop.block(*[coop.sign(who, tracker.mint.instruction(who, FUEL, 1, 2_000)) for who in people])
    return people


@pytest.mark.parametrize("seed", range(4))
def test_nobody_leaves_with_more_than_his_part(coop, seed):
    draw, price = random.Random(seed), 1_000
    start(coop, 30_000)
    set_price(coop, price)
    while (was := coop.record(TRACKERS, FUEL)).state != State.SETTLED and price < 10**5:
        for name in "abc":
            try:
                draw.choice((mint, mint, burn))(coop, name, draw.randint(1, 20))
            except Refused as refused:
                assert refused.code in (Error.NOTES, Error.SOLD_OUT)
        price, seen = price * draw.randint(90, 125) // 100, len(list_events(coop, Burned))
        set_price(coop, price)
        assert all(
            one.amount * was.sold <= one.notes * was.reserve for one in list_events(coop, Burned)[seen:]
        )
        check_all(coop, tracker.MODULE)
    assert list_events(coop, Burned)
