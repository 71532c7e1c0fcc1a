"""Stories of bonds."""

from typing import Final

from node.devtools.testkit.kit import CNY, MONEY, Coop, Scenario, expect, story
from protocol.contracts.assets.payments import transfer
from protocol.modules.bonds import first as bonds
from protocol.modules.bonds.first import BONDS, DUES, HOLDINGS, OFFERS, State, Terms
from protocol.modules.bonds.words import Error
from protocol.money import add_months
from protocol.plugin.v2 import BOARD, Address, MemberKind, replace

ROOF: Final = 1
PAPER: Final = bytes(range(32))


def check(coop: Coop) -> None:
    """Check that holdings sum to the units, dues to what is held and owed, and offers are covered."""
    for (number,), bond in coop.records(BONDS).items():
        holdings, dues = coop.records(HOLDINGS, number), coop.records(DUES, number)
        expect((bond.units, bond.holders), (sum(one.units for one in holdings.values()), len(holdings)))
        expect(bond.owed, sum(due.amount for key, due in dues.items() if key[1] > bond.funded))
        funded = sum(due.amount for key, due in dues.items() if key[1] <= bond.funded)
        expect(bond.held, funded + bond.ahead if bond.issued else bond.units * bond.terms.nominal)
        expect(bond.state == State.LATE, bond.owed > 0)
        for key, offer in coop.records(OFFERS, number).items():
            expect(offer.units <= holdings[key].units, True)


def make_terms(coop: Coop, years: int = 1) -> Terms:
    """Return the terms of a solar roof: 200 to 300 units of 100.00 at 2.75 %, paid twice a year."""
    matures = add_months(coop.day + 10, 12 * years)
    return Terms("roof", CNY, 10_000, 200, 300, 27_500, 6, coop.in_days(10), matures, PAPER)


def dairy(coop: Coop) -> Address:
    """Return the issuer."""
    return coop.member("dairy", kind=MemberKind.ORGANISATION)


def propose(coop: Coop, terms: Terms, *, mandate: bool = True) -> int:
    """Let the dairy propose a bond."""
    return coop.call(dairy(coop), bonds.open_, dairy(coop), terms, mandate)


def ask(coop: Coop, name: str, units: int) -> None:
    """Let a member ask for units of the roof."""
    coop.call(coop.member(name), bonds.ask, coop.member(name), ROOF, units)


def the_roof_opens(coop: Coop) -> None:
    """The dairy proposes a bond for a year, with a mandate, and the board approves it."""
    coop.call(coop.officer, bonds.approve, propose(coop, make_terms(coop)))


def two_take_all_units(coop: Coop) -> None:
    """Ana asks for 300 units and Bo for 150: they get 200 and 100, and the rest of their money."""
    ask(coop, "ana", 300)
    ask(coop, "bo", 150)
    coop.wait(days=10)
    expect([coop.gained(who) for who in coop.members("ana", "bo")], [-2_000_000, -1_000_000])


def a_year_passes(coop: Coop) -> None:
    """Two coupons and the principal are collected and paid without a command."""
    coop.wait(days=366)
    expect([coop.gained(who) for who in coop.members("ana", "bo", "dairy")], [55_000, 27_500, -82_500])
    expect(coop.record(BONDS, ROOF).state, State.REPAID)


def a_coupon_is_missed_and_made_good(coop: Coop) -> None:
    """The dairy has no money on the record day. Ana sells afterwards, and still gets her coupon."""
    ana, cy, issuer = coop.member("ana"), coop.member("cy"), dairy(coop)
    coop.call(issuer, transfer, issuer, cy, CNY, coop.balance(issuer), None)
    coop.wait(days=185)
    bond = coop.record(BONDS, ROOF)
    expect((bond.state, bond.owed, bond.late_since), (State.LATE, 40_911, bond.issued + 180))
    with coop.refuses(Error.ISSUER_LATE):
        propose(coop, make_terms(coop))
    with coop.refuses(Error.NOTHING_DUE):
        coop.call(ana, bonds.claim, ROOF, ana)
    coop.call(ana, bonds.send, ana, ROOF, cy, 200)
    coop.give(issuer, MONEY)
    expect(coop.call(issuer, bonds.fund, issuer, ROOF), 40_911)
    coop.wait(seconds=1)
    expect((coop.gained(ana), coop.record(BONDS, ROOF).state), (-2_000_000 + 27_274, State.ISSUED))


def bo_sells(coop: Coop) -> None:
    """Bo offers 40 units at 101.00, and Cy buys 30 of them."""
    bo, cy = coop.members("bo", "cy")
    with coop.refuses(Error.NO_OFFER):
        coop.call(cy, bonds.buy, cy, ROOF, bo, 30, 10_100)
    coop.call(bo, bonds.offer, bo, ROOF, 40, 10_100)
    with coop.refuses(Error.PRICE):
        coop.call(cy, bonds.buy, cy, ROOF, bo, 30, 10_000)
    with coop.refuses(Error.UNITS):
        coop.call(cy, bonds.buy, cy, ROOF, bo, 41, 10_100)
    expect(coop.call(cy, bonds.buy, cy, ROOF, bo, 30, 10_100), 303_000)
    with coop.refuses(Error.TAKER):
        coop.call(bo, bonds.send, bo, ROOF, coop.stranger("zed"), 1)
    expect(coop.call(bo, bonds.send, bo, ROOF, cy, 65), 5)
    expect(coop.record(OFFERS, ROOF, bo).units, 5)
    expect((coop.gained(bo), coop.gained(cy)), (-697_000, -303_000))


@story
def paid_ahead(coop: Coop) -> None:
    """The dairy gives no mandate and pays each time ahead, so it is never late."""
    issuer, ana = dairy(coop), coop.member("ana")
    coop.call(coop.officer, bonds.approve, propose(coop, make_terms(coop), mandate=False))
    two_take_all_units(coop)
    for amount in (40_911, 41_589 + 3_000_000):
        with coop.refuses(Error.NOT_OWED):
            coop.call(ana, bonds.fund, ana, ROOF)
        expect(coop.call(issuer, bonds.fund, issuer, ROOF), amount)
        with coop.refuses(Error.NOT_OWED):
            coop.call(issuer, bonds.fund, issuer, ROOF)
        coop.wait(days=183)
    expect((coop.gained(ana), coop.record(BONDS, ROOF).state), (55_000, State.REPAID))


@story
def too_few(coop: Coop) -> None:
    """Too few units are asked for, so all money goes back: to a frozen account later, by hand."""
    the_roof_opens(coop)
    ask(coop, "ana", 100)
    ask(coop, "bo", 99)
    ana, bo = coop.members("ana", "bo")
    coop.freeze(bo)
    coop.wait(days=10)
    expect((coop.gained(ana), coop.gained(bo), coop.record(BONDS, ROOF).state), (0, -990_000, State.FAILED))
    coop.freeze(bo, on=False)
    expect(coop.call(ana, bonds.claim, ROOF, bo), 990_000)


@story
def the_coop_borrows(coop: Coop) -> None:
    """The co-op borrows for five years by a vote, and pays ten coupons."""
    coop.vote(bonds.open_for_coop, make_terms(coop, years=5))
    two_take_all_units(coop)
    coop.wait(days=5 * 366)
    expect([coop.gained(who) for who in coop.members("ana", "bo")], [275_151, 137_575])
    expect((coop.record(BONDS, ROOF).state, coop.purses(bonds.MODULE)), (State.REPAID, {}))


@story
def wrong_terms(coop: Coop) -> None:
    """Terms that cannot hold are refused, and nobody asks for units before the board has approved."""
    ana, terms = coop.member("ana"), make_terms(coop)
    with coop.refuses(Error.NO_BOND):
        ask(coop, "ana", 1)
    with coop.refuses(Error.ISSUER):
        coop.call(ana, bonds.open_, ana, terms, False)
    for error, wrong in (
        (Error.DOCUMENT, replace(terms, document=bytes(32))),
        (Error.SIZE, replace(terms, least=301)),
        (Error.DATES, replace(terms, matures=coop.day + 11)),
    ):
        with coop.refuses(error):
            propose(coop, wrong)
    for _ in range(bonds.OF_AN_ISSUER_MAX):
        propose(coop, terms, mandate=False)
    with coop.refuses(Error.BONDS):
        propose(coop, terms)
    with coop.refuses(Error.STATE):
        ask(coop, "ana", 1)
    coop.appoint(dairy(coop), BOARD)
    with coop.refuses(Error.OWN_BOND):
        coop.call(dairy(coop), bonds.approve, ROOF)


def a_thousand_hold_units(coop: Coop) -> None:
    """A bond takes 1,000 holders and no more. No units move until their coupon is written."""
    terms = replace(make_terms(coop), most=bonds.HOLDERS_MAX, matures=coop.day + 13)
    coop.call(coop.officer, bonds.approve, propose(coop, terms))
    holders = coop.members(*[f"holder {n}" for n in range(bonds.HOLDERS_MAX)])
    coop.block(*[coop.sign(who, bonds.ask.instruction(who, ROOF, 2)) for who in holders])
    with coop.refuses(Error.HOLDERS):
        ask(coop, "ana", 1)
    coop.wait(days=10)
    coop.time = coop.record(BONDS, ROOF).next  # the chain stood still, with refunds left to pay
    with coop.refuses(Error.RECORD_DAY):
        coop.call(holders[0], bonds.send, holders[0], ROOF, holders[1], 1)
    coop.wait(days=2)
    expect(sorted({coop.gained(who) for who in holders}), [2, 3])


STORIES: Final = (
    Scenario("A bond runs its course.", the_roof_opens, two_take_all_units, a_year_passes),
    Scenario("An issuer is late.", the_roof_opens, two_take_all_units, a_coupon_is_missed_and_made_good),
    Scenario("Units change hands.", the_roof_opens, two_take_all_units, bo_sells),
    Scenario("The whole village lends.", a_thousand_hold_units),
    paid_ahead,
    too_few,
    the_coop_borrows,
    wrong_terms,
)
