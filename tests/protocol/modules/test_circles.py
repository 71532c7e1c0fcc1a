"""Saving circles: the worked examples, the largest circle, a year on mandates, and drawn behaviour."""

import random

import pytest

from node.devtools.testkit.kit import CNY, Coop, Refused
from node.devtools.testkit.scenarios.circles import MONDAYS, TERMS, gather, play_round
from protocol.contracts import grants
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.errors import RegistryError
from protocol.errors import Code
from protocol.modules.circles import first as circles
from protocol.modules.circles.first import (
    BID_MAX_BP,
    CIRCLES,
    SEATS,
    SEATS_MAX,
    Joined,
    Order,
    PotGiven,
    State,
)
from protocol.modules.circles.words import Error
from protocol.params import JOB_GAS_MAX, QUOTA_GAS_PER_DAY
from protocol.plugin.v2.values import compute_seal
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.protocol.modules.examples import check_all, examples_of


@pytest.fixture
def coop():
    coop = Coop(circles.MODULE)
    yield coop
    check_all(coop, circles.MODULE)


def fill(coop, terms, mandate=lambda seat: False):
    people = coop.members(*[f"seat {n}" for n in range(1, terms.seats + 1)])
    coop.call(people[0], circles.open_, people[0], terms)
    for seat, who in enumerate(people, 1):
        assert coop.call(who, circles.join, who, MONDAYS, mandate(seat), None) == seat
    return people


def list_pots(coop):
    return [pot for receipt in coop.jobs for pot in PotGiven.find_all(receipt.events)]


@examples_of("circles")
def test_worked_example(coop, given, expected):
    seats, order = given["seats"], Order.BID if "bids" in given else Order.SEAT
    deposits = given.get("deposits", 0)
    people = fill(coop, replace(TERMS, payment=given["payment"], seats=seats, deposits=deposits, order=order))
    for number, bids in enumerate(given.get("bids", [{}] * seats), 1):
        for seat, amount in bids.items():
            coop.call(people[int(seat) - 1], circles.bid, people[int(seat) - 1], MONDAYS, amount)
        missing = [seat for missed, seat in given.get("missed", []) if missed == number]
        left = {seat: one.deposit for (_, seat), one in coop.records(SEATS).items()}
        play_round(coop, *[who for seat, who in enumerate(people, 1) if seat not in missing])
    pots = [
        {"round": one.round, "seat": people.index(one.member) + 1, "pot": one.pot}
        | ({"share": one.share} if order == Order.BID else {})
        for one in list_pots(coop)
    ]
    back = {str(seat): max(0, left[seat] - given["payment"] * (seat in missing)) for seat in left}
    net = {str(seat): coop.gained(who) for seat, who in enumerate(people, 1)}
    assert {"pots": pots, "deposits_back": back, "net": net} == expected


def test_fifty_seats_through_fifty_rounds_while_half_of_them_never_pay(coop):
    people = fill(
        coop, replace(TERMS, seats=SEATS_MAX, deposits=1, order=Order.BID), lambda seat: seat % 2 == 1
    )
    coop.call(people[-1], circles.bid, people[-1], MONDAYS, SEATS_MAX * TERMS.payment * BID_MAX_BP // 10_000)
    coop.wait(days=7 * SEATS_MAX)
    assert sorted(pot.member for pot in list_pots(coop)) == sorted(people)
    assert (sum(map(coop.gained, people)), coop.purses(circles.MODULE)) == (0, {})
    assert max(receipt.gas for receipt in coop.jobs) < JOB_GAS_MAX // 2
    with coop.refuses(Code.TYPE):
        coop.call(people[0], circles.open_, people[0], replace(TERMS, seats=SEATS_MAX + 1))


def test_a_year_on_mandates_needs_no_command_and_leaves_no_grant(coop):
    people = fill(coop, replace(TERMS, seats=12, days=30), lambda seat: True)
    coop.wait(days=365)
    assert [(pot.member, pot.pot) for pot in list_pots(coop)] == [(who, 24_000) for who in people]
    assert [coop.gained(who) for who in people] == [0] * 12
    assert (coop.record(CIRCLES, MONDAYS).state, [*grants.GRANTS.scan(View(coop.state))]) == (State.ENDED, [])


def test_a_mandate_that_is_taken_back_collects_nothing(coop):
    ana, bo, _ = gather(coop, TERMS, mandate=True)
    coop.call(bo, grants.revoke, bo, coop.record(SEATS, MONDAYS, 2).mandate)
    coop.wait(days=7)
    assert (coop.gained(ana), coop.gained(bo), coop.record(SEATS, MONDAYS, 2).owes) == (2_000, 0, 2_000)


def test_the_order_of_lots_follows_from_every_secret():
    def draw(last):
        coop = Coop(circles.MODULE)
        secrets = dict(zip(coop.members(*"abcdefgh"), [*"1234567", last], strict=True))
        coop.call(min(secrets), circles.open_, min(secrets), replace(TERMS, seats=8, order=Order.LOT))
        for who, secret in secrets.items():
            coop.call(who, circles.join, who, MONDAYS, True, compute_seal(who, secret))
        assert [coop.call(who, circles.reveal, who, MONDAYS, one) for who, one in secrets.items()][-1]
        turns = {seat.turn: seat.member for seat in coop.records(SEATS).values()}
        coop.wait(days=56)
        assert [pot.member for pot in list_pots(coop)] == [turns[turn] for turn in range(1, 9)]
        return turns

    assert draw("plum") == draw("plum") != draw("pear")


@pytest.mark.parametrize(
    ("deposits", "risks"), [(0, [0, 6_000, 6_000, 6_000]), (1, [0, 2_000, 6_000, 6_000]), (4, [0, 0, 0, 0])]
)
def test_a_seat_loses_just_what_it_was_shown_when_all_others_pay_nothing(coop, deposits, risks):
    for circle, risk in enumerate(risks, 1):
        people, shown = coop.members(*[f"{name} {circle}" for name in "abcd"]), []
        honest = people[circle - 1]
        coop.call(honest, circles.open_, honest, replace(TERMS, seats=4, deposits=deposits))
        for who in people:
            shown.append(coop.ask(circles.query_circle, circle).at_risk)
            receipt = coop.run(who, circles.join.instruction(who, circle, who == honest, None))
            assert [one.at_risk for one in Joined.find_all(receipt.events)] == shown[-1:]
        coop.wait(days=28)
        assert (shown, -coop.gained(honest)) == (risks, risk)


@pytest.mark.parametrize("seed", range(6))
def test_who_pays_loses_no_more_than_he_was_shown_whatever_the_others_do(coop, seed):
    draw = random.Random(seed)
    terms = replace(TERMS, seats=5, deposits=seed % 3)
    honest = terms.deposits + 1
    people = fill(coop, terms, lambda seat: seat == honest)
    for _ in people:
        play_round(coop, *[who for who in people if draw.random() < 0.3])
    assert -coop.gained(people[honest - 1]) <= terms.deposits * terms.payment


def test_who_takes_a_seat_over_is_shown_what_he_pays_too_much_and_allows_only_the_rounds_left(coop):
    _, _, cy = gather(coop, replace(TERMS, deposits=3), mandate=True)
    di = coop.member("di")
    coop.wait(days=7)
    coop.call(cy, circles.hand_over, cy, MONDAYS, di, 8_500)
    receipt = coop.run(di, circles.take_over.instruction(di, MONDAYS, cy, 8_500, True))
    (grant,) = coop.ask(grants.query_by_grantor, di, None)
    assert coop.ask(grants.query_grant, grant).record.terms.caps == (grants.Cap(CNY, 2_000, 4_000),)
    coop.wait(days=14)
    assert [one.at_risk for one in Joined.find_all(receipt.events)] == [-coop.gained(di)] == [500]


@pytest.mark.slow
def test_the_dearest_round_fits_a_job_and_making_it_good_the_free_gas_of_a_member(coop):
    people = coop.members(*[f"seat {n}" for n in range(SEATS_MAX)], money=0)
    coop.call(people[0], circles.open_, people[0], replace(TERMS, seats=SEATS_MAX, members=tuple(people)))
    coop.block(*[coop.sign(who, circles.join.instruction(who, MONDAYS, True, None)) for who in people])
    coop.wait(days=7 * (SEATS_MAX - 1))
    first, *_, last = [seat.member for seat in coop.records(SEATS).values()]
    for who in set(people) - {first, last}:
        coop.give(who, TERMS.payment)
    coop.wait(days=7)
    coop.give(first, 49 * TERMS.payment)
    receipt = coop.run(first, circles.make_good.instruction(first, MONDAYS, 49 * TERMS.payment))
    assert max(one.gas for one in coop.jobs) < JOB_GAS_MAX // 2
    assert (receipt.results, receipt.gas < QUOTA_GAS_PER_DAY) == ((0,), True)


def test_the_module_stays_on_while_somebody_owes(coop):
    ana, bo, cy = gather(coop, TERMS)
    for payers in ((ana, bo, cy), (ana, bo, cy), (bo, cy)):
        play_round(coop, *payers)
    with coop.refuses(RegistryError.STILL_HOLDS):
        coop.vote(adopt, circles.ID, 0, bytes(32), 0)
    coop.call(ana, circles.make_good, ana, MONDAYS, 2_000)
    assert coop.vote(adopt, circles.ID, 0, bytes(32), 0)


def test_only_who_has_a_seat_sees_the_seats(coop):
    ana, *_ = gather(coop, TERMS)
    assert [one.seat for one in coop.ask(circles.query_seats, MONDAYS, ana)] == [1, 2, 3]
    assert coop.ask(circles.query_seats, MONDAYS, coop.member("di")) == ()
    assert coop.ask(circles.query_seat, MONDAYS, ana).seat == 1


@pytest.mark.parametrize("seed", range(8))
def test_whatever_members_do_nobody_has_lost_once_all_debts_are_made_good(coop, seed):
    draw = random.Random(seed)
    terms = replace(TERMS, seats=draw.randint(2, 7), deposits=draw.randint(0, 2), order=Order.BID)
    people = fill(coop, terms, lambda seat: draw.random() < 0.2)
    for _ in people:
        for who in people:
            try:
                coop.call(who, circles.bid, who, MONDAYS, draw.randint(0, 600 * terms.seats))
            except Refused as refused:
                assert refused.code == Error.NO_BIDDING
        play_round(coop, *[who for who in people if draw.random() < 0.4])
        check_all(coop, circles.MODULE)
    for seat in coop.records(SEATS).values():
        if seat.owes:
            coop.call(seat.member, circles.make_good, seat.member, MONDAYS, seat.owes)
    shares = {pot.member: pot.share for pot in list_pots(coop)}
    assert {who: coop.gained(who, CNY) for who in people} == {
        who: sum(shares.values()) - shares[who] * terms.seats for who in people
    }
