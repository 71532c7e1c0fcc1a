"""Cover, tracker notes, a market and bonds on the demo cluster, from the vote on, by commands alone."""

import re

import pytest

from tests.cluster.real_cluster import assert_same_chain, assert_sound
from tests.cluster.village_people import People, run_people

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

REPORTERS = ("mei", "nils", "oya", "pia")
GAUGE = "ays on a measured index, not on your actual loss"


@pytest.fixture
def people(tmp_path):
    with run_people(tmp_path / "ln") as people:
        yield people
        assert_same_chain(people.net, {})
        people.net.stop()
        assert_sound(people.net)


def report(people: People, feed, *values):
    for who, value in zip(REPORTERS, values, strict=False):
        people.do(who, f"feeds report {feed} {value}", zh=who == "mei")


def test_a_dry_season_a_price_that_doubles_overnight_and_an_auction(people):
    people.decide(
        "propose module on cover",
        "propose module on market",
        "propose ordinary Hours 'assets.create HRS Hours 0 1 1000000'",
    )
    people.do("dan", f"feeds open rain mm 3 1d 30d 0 {','.join(REPORTERS)}")
    people.do("dan", "cover open maize 10 100 40 rain 40 +30d +60d", zh=True)
    people.do("bo", "call treasury contribute 1 9000")
    people.decide(
        "cover fill maize running 200",
        "propose module on tracker",
        "propose ordinary Desk 'assets.set_cashier till HRS 99 99 99'",
    )
    a_dry_season(people)
    a_price_doubles(people)
    an_auction(people)


def a_dry_season(people):
    people.do("ada", "cover give maize 50", "now holds 250.00 CNY")
    page = people.read("ivo", "cover show maize", "below 40 mm it pays", "coop cover join 1 UNITS")
    assert page.index(GAUGE) < page.index('"maize"')
    people.do("ivo", "cover join maize 3", "for 30.00 CNY")
    people.do("jun", "cover join maize 2", zh=True)
    people.refused("kai", "cover join maize 4", "cover.short")
    people.refused("mei", "cover join maize 1", "cover.reporter")
    people.advance("45d")
    people.refused("kai", "cover join maize 1", "cover.begun")
    report(people, "rain", 31, 400, 33)  # Pia is gone, and Nils lies.
    people.read("ivo", "feeds show rain", "nils, value 400", "mei, value 31")
    with people.gaining(ivo=18_000, jun=12_000):
        people.advance("5d")
    people.read("ivo", "cover show maize", "settled", "180.00 CNY")
    people.read("ivo", "statement --limit 1", "cover 1: paid out")
    people.refused("ivo", "cover claim maize", "cover.nothing_due")
    people.do("dan", "cover open beans 10 100 40 rain 40 +300d +330d")
    people.do("dan", "cover carry maize beans", '"beans" received 0.00 CNY')
    people.read("ada", "cover release maize running --dry-run", '"running"')
    people.read("ada", "feeds appoint rain mei,oya,qiu --dry-run", "qiu")


def a_price_doubles(people):
    people.do("dan", f"feeds open diesel fen 3 1d 3d 20% {','.join(REPORTERS)}")
    people.decide("tracker open fuel diesel 1% running 200", "market open hours HRS CNY 1 1d")
    report(people, "diesel", 800, 800, 800)
    people.advance("1d")
    people.read("ivo", "tracker show fuel", "A note is worth 8.00 CNY", "for sale  51")
    people.read("ada", "tracker close fuel --dry-run", 'Settle tracker 1 "fuel"')
    people.refused("ivo", "tracker mint fuel 52 500", "tracker.sold_out")
    with people.gaining(ivo=-24_240, jun=-16_160):
        people.do("ivo", "tracker mint fuel 30 250", "will be executed at the next value")
        people.do("jun", "tracker mint fuel 20 170", zh=True)
        people.read("jun", "tracker show fuel", "buying  20")
        people.advance("1m")  # Orders meet the value whose reports come in a later second.
        report(people, "diesel", 800, 800, 800)
        people.advance("1d")
    # 604.00 stand behind 50 notes. Ivo asks first, and gets for a note what Jun gets.
    with people.gaining(ivo=30 * 1_208, jun=20 * 1_208):
        people.do("ivo", "tracker burn fuel 30", zh=True)
        report(people, "diesel", 1_600, 1_600, 1_600)
        people.advance("1d")
        people.read("jun", "feeds show diesel", "doubtful")
        people.refused("jun", "tracker burn fuel 20", "tracker.no_value")
        report(people, "diesel", 1_600, 1_600, 1_600)
        people.advance("1d")
    people.read("jun", "tracker show fuel", "settled", "12.08 CNY")
    people.refused("jun", "tracker claim fuel", "tracker.not_paid")


def an_auction(people):
    people.do("till", "call assets cash_in cy HRS 20 hours-1")
    people.refused("ivo", "market place hours buy 30 3 --until +91d", "market.until")
    with people.gaining(ivo=-6_000, jun=-4_000, cy=10_000, kai=0):
        people.do("ivo", "market place hours buy 30 3")
        people.do("jun", "market place hours 买入 20 4", zh=True)
        people.do("cy", "market place hours sell 20 5")
        people.refused("cy", "market place hours buy 20 1", "market.both_sides")
        people.do("kai", "market place hours buy 10 1 --until +30d")
        people.advance("1d")
        page = people.read("kai", "market show hours", "20.00 CNY", "coop market cancel ORDER")
        people.do("kai", "market cancel " + re.search(r"order +(\d+)", page)[1], "is cancelled")
    people.refused("kai", "market claim 4", "market.no_order")
    people.read("ivo", "me", "3 HRS")
    people.read("ivo", "market", '"hours"')


def test_five_years_of_coupons_one_of_them_missed_and_made_good(people, tmp_path):
    (paper := tmp_path / "prospectus.txt").write_text("A solar roof, and the balance sheet of the dairy.")
    people.do("ren", "call auth open nia")
    people.do("nia", "apply --kind organisation")
    people.do("ren", "attest nia", typed="DAIRY-1\n")
    people.do("till", "cash in nia 1000 R-1")
    people.do("nia", "join")
    people.decide("propose module on bonds")
    terms = f"100 200 300 2.75% 6 2047-01-10 2052-01-10 @{paper}"
    people.refused("ada", f"bonds open mine {terms}", "bonds.issuer")
    people.do("nia", f"bonds open roof {terms} --mandate", zh=True)
    people.refused("ada", "bonds ask roof 1", "bonds.state")
    people.read("dan", "bonds show roof", "coop bonds approve 1")
    people.do("dan", "bonds approve roof")
    people.decide(f"bonds open-for-coop hall 100 1 10 2% 12 2047-01-10 2048-01-10 @{paper}")
    with people.gaining(ada=-2_000_000, bo=-1_000_000, nia=3_000_000, kai=-100_000):
        people.do("ada", "bonds ask roof 300")
        people.do("bo", "bonds ask roof 150", zh=True)
        people.do("kai", "bonds ask hall 10")
        people.advance("2047-01-11")
    people.read("kai", "bonds show hall", "free reserves")
    with people.gaining(ada=27_274, bo=13_637, nia=-40_911):
        people.advance("2047-07-10")

    people.do("bo", "bonds offer roof 40 101", zh=True)
    page = people.read("cy", "bonds show roof", "coop bonds buy 1 SELLER UNITS PRICE")
    seller, price = re.search(r"seller (\w+), units 40, price ([\d.]+)", page).groups()
    with people.gaining(bo=404_000, cy=-404_000):
        people.do("cy", f"bonds buy roof {seller} 40 {price}")
    people.refused("cy", "bonds send roof otto 1", "bonds.taker")

    people.do("nia", "pay eve 30000")
    with people.gaining(ada=0, kai=102_000):
        people.advance("2048-01-12")
    people.read("ada", "bonds show roof", "Overdue since", "415.89 CNY", "30,415.89 CNY")
    people.refused("ada", "bonds claim roof", "bonds.nothing_due")
    people.refused("nia", f"bonds open second 1 1 1 1% 6 +9d +99d @{paper}", "bonds.issuer_late")
    people.do("ada", "bonds send roof cy 200", zh=True)
    people.advance("2048-03-01")
    people.do("eve", "pay nia 30000")
    people.do("bo", "pay nia 5000")
    with people.gaining(ada=27_726, bo=8_318, cy=5_545):
        people.do("nia", "bonds fund roof", zh=True)
        people.advance("1m")
    people.do("nia", "bonds fund roof", "411.37 CNY")

    with people.gaining(ada=0, bo=600_000 + 66_045, cy=2_400_000 + 264_181):
        people.advance("2052-01-11")
    people.read("cy", "bonds", "repaid")
    assert people.read("cy", "statement --limit 20").count("bond 1: coupon") == 9
    people.do("dan", "treasury report", "The books balance.")
