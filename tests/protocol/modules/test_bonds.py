"""Bonds: the worked examples to the last unit, and what the stories leave out."""

import pytest

from node.devtools.testkit.kit import CNY, Coop
from node.devtools.testkit.scenarios.bonds import (
    ROOF,
    ask,
    dairy,
    make_terms,
    propose,
    the_roof_opens,
    two_take_all_units,
)
from protocol.contracts import grants
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.treasury.general import GeneralClass
from protocol.modules.bonds import first as bonds
from protocol.modules.bonds.first import (
    ASKED_MAX,
    BONDS,
    CLOSES_DAYS_MAX,
    HOLDERS_MAX,
    HOLDINGS,
    OF_AN_ISSUER_MAX,
    OFFERS_SHOWN,
    TOTAL_MAX,
    YEARS_MAX,
    State,
)
from protocol.modules.bonds.words import Error
from protocol.params import JOB_GAS_MAX
from protocol.plugin.v2 import PPM, SECONDS_PER_DAY, add_months, replace
from protocol.vm.view import View
from tests.protocol.modules.all_modules import tell_stories
from tests.protocol.modules.examples import check_all, examples_of


@pytest.fixture
def coop():
    made = Coop(bonds.MODULE)
    yield made
    check_all(made, bonds.MODULE)


def issue(coop, terms, asked):
    coop.call(coop.officer, bonds.approve, propose(coop, terms))
    for name, units in asked:
        ask(coop, name, units)
    coop.wait(days=10)


@examples_of("bonds.issue")
def test_worked_example_of_an_issue(coop, given, expected):
    terms = replace(make_terms(coop), nominal=given["price"], least=given["least"], most=given["most"])
    issue(coop, terms, given["asked"])
    held = {member: one.units for (_, member), one in coop.records(HOLDINGS).items()}
    assert expected == {
        "state": State.words()[coop.record(BONDS, ROOF).state],
        "units": {name: held.get(coop.member(name), 0) for name, _ in given["asked"]},
        "back": {
            name: units * given["price"] + coop.gained(coop.member(name)) for name, units in given["asked"]
        },
        "issuer": coop.gained(dairy(coop)),
    }


@examples_of("bonds.coupon")
def test_worked_example_of_a_coupon(coop, given, expected):
    record_day = coop.day + 10 + given["days"] - 1
    terms = replace(make_terms(coop), nominal=given["nominal"], rate=given["rate_ppm"], months=12)
    issue(coop, replace(terms, least=1, most=10**6, matures=record_day + 1), given["holders"])
    names = [*dict(given["holders"]), *[to for _, _, to, _ in given["transfers"]], "dairy"]
    before = {name: coop.balance(coop.member(name)) for name in names}
    for day, giver, taker, units in sorted(given["transfers"], key=lambda one: one[0]):
        coop.wait(until=(record_day + day - given["record_day"]) * SECONDS_PER_DAY)
        coop.call(coop.member(giver), bonds.send, coop.member(giver), ROOF, coop.member(taker), units)
    coop.wait(until=(record_day + 1) * SECONDS_PER_DAY - 1)
    got = {name: coop.balance(coop.member(name)) - had for name, had in before.items()}
    assert {"total": -got.pop("dairy"), "paid": {name: n for name, n in got.items() if n}} == expected


def test_a_mandate_is_tried_again_each_day_and_ends_with_the_bond(coop):
    the_roof_opens(coop), two_take_all_units(coop)
    coop.freeze(dairy(coop))
    coop.wait(days=190)
    assert coop.ask(bonds.query_bond, ROOF).issuer_owes == 3_000_000 + 40_911
    assert coop.ask(bonds.query_holding, ROOF, coop.member("bo")).due == 13_637
    coop.freeze(dairy(coop), on=False)
    coop.wait(days=1)
    assert coop.record(BONDS, ROOF).state == State.ISSUED
    coop.wait(days=200)
    assert coop.ask(grants.query_by_grantor, dairy(coop), None) == ()


def test_what_an_issuer_owes_after_the_end_keeps_the_module_on(coop):
    the_roof_opens(coop), two_take_all_units(coop)
    coop.call(dairy(coop), grants.revoke, dairy(coop), coop.record(BONDS, ROOF).mandate)
    coop.wait(days=500)
    assert (coop.purses(bonds.MODULE), coop.record(BONDS, ROOF).owed) == ({}, 3_082_500)
    with coop.refuses(RegistryError.STILL_HOLDS):
        coop.vote(adopt, bonds.ID, 0, bytes(32), 0)
    coop.call(dairy(coop), bonds.fund, dairy(coop), ROOF)
    coop.wait(seconds=1)
    assert [coop.gained(who) for who in coop.members("ana", "bo")] == [55_000, 27_500]
    assert coop.vote(adopt, bonds.ID, 0, bytes(32), 0)


def test_the_coops_bond_is_a_borrowing_and_its_coupons_are_a_cost(coop):
    def books():
        balances = list_balances(View(coop.state), CNY)
        return [find_balance(balances, one) for one in (GeneralClass.BORROWINGS, GeneralClass.INTEREST_COST)]

    coop.vote(bonds.open_for_coop, make_terms(coop))
    two_take_all_units(coop)
    assert books() == [3_000_000, 0]
    coop.wait(days=366)
    assert [abs(balance) for balance in books()] == [0, 82_500]
    assert coop.record(bonds.MODULE.kept.allowances, CNY).left == 0
    assert coop.vote(adopt, bonds.ID, 0, bytes(32), 0)


def test_a_member_may_ask_for_more_than_there_is_up_to_a_million_units(coop):
    issue(coop, replace(make_terms(coop), nominal=1, closes=coop.in_days(11)), [("ana", ASKED_MAX)])
    with coop.refuses(Error.UNITS):
        ask(coop, "ana", 1)
    ask(coop, "bo", ASKED_MAX // 2)
    coop.wait(days=1)
    assert [coop.gained(who) for who in coop.members("ana", "bo")] == [-200, -100]


def test_the_page_shows_the_cheapest_offers(coop):
    names = [f"holder {n}" for n in range(OFFERS_SHOWN + 1)]
    issue(coop, make_terms(coop), [(name, 20) for name in names])
    for at, who in enumerate(coop.members(*names)):
        coop.call(who, bonds.offer, who, ROOF, 1, 100 - at)
    assert [one.record.price for one in coop.ask(bonds.query_bond, ROOF).offers] == [*range(90, 100)]


@pytest.mark.slow
@pytest.mark.parametrize("least", [1, 3 * HOLDERS_MAX], ids=["repaid", "failed"])
def test_a_thousand_holders_with_offers_fit_into_every_job(coop, least):
    terms = replace(make_terms(coop), least=least, most=max(least, HOLDERS_MAX), matures=coop.day + 14)
    coop.call(coop.officer, bonds.approve, propose(coop, terms))
    holders = coop.members(*[f"holder {n}" for n in range(HOLDERS_MAX)])
    coop.block(*[coop.sign(who, bonds.ask.instruction(who, ROOF, 2)) for who in holders])
    coop.wait(days=11)
    coop.block(*[coop.sign(who, bonds.offer.instruction(who, ROOF, 1, 1)) for who in holders])
    coop.wait(days=4)
    assert (coop.purses(bonds.MODULE), coop.record(BONDS, ROOF).holders) == ({}, 0)
    assert max(receipt.gas for receipt in coop.jobs) < JOB_GAS_MAX * 3 // 4


def test_limits(coop):
    terms, latest = make_terms(coop, years=2), coop.in_days(CLOSES_DAYS_MAX)
    last_day, largest = add_months(coop.day, 12 * YEARS_MAX), replace(terms, least=1, most=1, rate=PPM)
    for error, at, above in (
        (Error.DATES, replace(terms, closes=latest), replace(terms, closes=latest + 1)),
        (Error.DATES, replace(terms, matures=last_day), replace(terms, matures=last_day + 1)),
        (
            Error.SIZE,
            replace(largest, nominal=TOTAL_MAX, matures=last_day),
            replace(largest, nominal=TOTAL_MAX + 1),
        ),
    ):
        propose(coop, at)
        with coop.refuses(error):
            propose(coop, above)
    (full,) = [told for told in tell_stories("bonds") if told.refusals[Error.HOLDERS]]
    (many,) = [told for told in tell_stories("bonds") if told.refusals[Error.BONDS]]
    assert (full.record(BONDS, ROOF).places, len(many.records(BONDS))) == (HOLDERS_MAX, OF_AN_ISSUER_MAX)
