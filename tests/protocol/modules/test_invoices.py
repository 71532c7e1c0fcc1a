"""Invoices: the worked example to the last unit, and what the stories leave out."""

import pytest

from node.devtools.testkit.kit import CNY, Coop, Refused
from node.devtools.testkit.scenarios.invoices import MILK, TERMS, ana_advances, make_bill, offer, register
from protocol.contracts import grants, retirement
from protocol.contracts.assets.payments import transfer
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.errors import RegistryError
from protocol.modules.invoices import first as invoices
from protocol.modules.invoices.first import DUE_DAYS_MAX, INVOICES, Conduct, State, Terms
from protocol.modules.invoices.words import Error
from protocol.plugin.v2 import replace
from tests.protocol.modules.examples import check_all, examples_of


@pytest.fixture
def coop():
    made = Coop(invoices.MODULE)
    yield made
    check_all(made, invoices.MODULE)


def leave(coop, who, amount):
    coop.call(who, transfer, who, coop.officer, CNY, coop.balance(who) - amount, None)


def run_example(coop, given):
    farm, shop, ana = coop.members("farm", "shop", "ana")
    bill = replace(make_bill(coop), amount=given["amount"], due=coop.day + given["due_day"])
    terms = Terms(given["advance_bp"], given["rate_ppm"])
    coop.call(shop, invoices.accept, shop, register(coop, bill), False)
    coop.call(farm, invoices.offer, farm, MILK, terms, True)
    coop.wait(days=given["funded_day"])
    price = coop.call(ana, invoices.buy, ana, MILK, terms)
    advance, now = coop.record(invoices.CONDUCT, shop, CNY).advanced, coop.gained(farm)
    leave(coop, farm, given["seller_has"])
    assert given["recourse_days"] == invoices.RECOURSE_DAYS
    if given["paid_day"] is None:
        coop.wait(days=given["due_day"] + given["recourse_days"] - given["funded_day"])
    else:
        coop.wait(days=given["paid_day"] - given["funded_day"])
        coop.call(shop, invoices.pay, shop, MILK)
    owed = coop.record(INVOICES, MILK).debt
    return {
        "advance": advance,
        "discount": advance - price,
        "seller_now": now,
        "late": coop.gained(ana) + price + owed - advance,
        "seller_later": coop.balance(farm) - given["seller_has"],
        "funders": coop.gained(ana) + price,
        "still_owed": owed,
    }


@examples_of("invoices")
def test_worked_example(coop, given, expected):
    assert run_example(coop, given) == expected


@pytest.mark.parametrize(
    ("changes", "late", "seller_later", "still_owed"),
    [
        ({"paid_day": 5}, 0, 14_600, 0),
        ({"paid_day": 40}, 0, 14_600, 0),
        ({"paid_day": 41}, 2, 14_598, 0),
        ({"paid_day": 43}, 8, 14_592, 0),
        ({"paid_day": 43, "advance_bp": 10_000}, 0, 0, 0),
        ({"seller_has": 100_000}, 112, -58_512, 0),
        ({"seller_has": 500}, 112, -500, 58_012),
    ],
    ids=["early", "on the day", "2.5 is 2", "7.5 is 8", "no rest", "recourse", "debt"],
)
def test_corners_of_the_late_days(coop, changes, late, seller_later, still_owed):
    given = {"amount": 73_000, "advance_bp": 8_000, "rate_ppm": 15_625, "funded_day": 3, "due_day": 40}
    found = run_example(coop, given | {"paid_day": None, "recourse_days": 45, "seller_has": 0} | changes)
    assert (found["late"], found["seller_later"], found["still_owed"]) == (late, seller_later, still_owed)


def test_a_seller_strikes_out_what_is_accepted_with_its_job_and_its_mandate(coop):
    farm, shop = coop.members("farm", "shop")
    coop.call(shop, invoices.accept, shop, register(coop, make_bill(coop)), True)
    with coop.refuses(Error.NOT_YOURS):
        coop.call(shop, invoices.withdraw, shop, MILK)
    coop.call(farm, invoices.withdraw, farm, MILK)
    assert coop.ask(grants.query_by_grantor, shop, None) == ()
    assert coop.vote(adopt, invoices.ID, 0, bytes(32), 0)


def test_an_offer_ends_on_its_day_and_the_buyer_is_still_collected_from(coop):
    farm, shop = coop.members("farm", "shop")
    offer(coop, make_bill(coop), mandate=True)
    leave(coop, shop, 0)
    coop.wait(days=46)
    assert [one.invoice for one in coop.ask(invoices.query_offers, None)] == [MILK]
    coop.wait(days=1)
    assert coop.ask(invoices.query_offers, None) == coop.ask(grants.query_by_grantor, farm, None) == ()
    coop.give(shop, 1_000_000)
    coop.wait(days=1)
    assert coop.gained(farm) == 1_000_000


def test_the_module_is_taken_out_with_more_purses_than_are_looked_at(coop, monkeypatch):
    monkeypatch.setattr(retirement, "RETIREMENT_ACCOUNTS_MAX", 2)
    farm, shop = coop.members("farm", "shop")
    for number in "1234":
        invoice = register(coop, make_bill(coop, number))
        coop.call(shop, invoices.accept, shop, invoice, False)
        coop.freeze(farm, on=number == "4")
        coop.call(shop, invoices.pay, shop, invoice)
    with pytest.raises(Refused, match="retired_balance"):
        coop.vote(adopt, invoices.ID, 0, bytes(32), 0)
    coop.freeze(farm, on=False)
    coop.call(shop, invoices.pass_on, invoice)
    assert coop.vote(adopt, invoices.ID, 0, bytes(32), 0)


def test_a_buyer_who_pays_after_the_recourse_pays_the_debt_first(coop):
    ana_advances(coop)
    farm, shop, ana = coop.members("farm", "shop", "ana")
    leave(coop, farm, 100)
    coop.wait(days=47 + 44)
    assert coop.record(INVOICES, MILK).state == State.FINANCED
    coop.wait(days=30)
    with coop.refuses(RegistryError.STILL_HOLDS):
        coop.vote(adopt, invoices.ID, 0, bytes(32), 0)
    assert coop.call(shop, invoices.pay, shop, MILK) == 1_000_000 - (865_195 - 100)
    assert coop.gained(ana) == 865_195 - 834_129, "late days end with the recourse"
    assert coop.ask(grants.query_by_grantee, invoices.MODULE.address, None) == ()
    shown = coop.ask(invoices.query_invoice, offer(coop, make_bill(coop, "2"))).offer
    assert shown.of_buyer == Conduct(paid=1, amount_late=1_000_000, recourses=1)
    assert shown.of_seller == Conduct(recourses=1)
    assert [(one.seller_late, one.buyer_late) for one in coop.ask(invoices.query_offers, None)] == [(1, 1)]


def test_a_mandate_is_tried_each_day_until_the_buyer_has_the_money(coop):
    shop, ana = coop.members("shop", "ana")
    coop.call(ana, invoices.buy, ana, offer(coop, make_bill(coop), mandate=True), TERMS)
    leave(coop, shop, 999_999)
    coop.wait(days=52)
    coop.give(shop, 1)
    coop.wait(days=1)
    assert (coop.balance(shop), coop.gained(ana)) == (0, 17_897)


def test_an_offer_on_the_eve_does_not_put_the_collection_off(coop):
    farm, shop = coop.members("farm", "shop")
    coop.call(shop, invoices.accept, shop, register(coop, make_bill(coop)), True)
    coop.wait(days=46)
    coop.call(farm, invoices.offer, farm, MILK, TERMS, False)
    coop.wait(days=1)
    assert coop.gained(farm) == 1_000_000


def test_others_see_parties_and_amount_only_while_it_is_offered(coop):
    ana, bo, farm = coop.members("ana", "bo", "farm")
    register(coop, make_bill(coop, "quiet"))
    number = offer(coop, make_bill(coop))
    assert [one.offer.price for one in coop.ask(invoices.query_invoices, bo, None)] == [834_129]
    assert [one.invoice for one in coop.ask(invoices.query_invoices, farm, None)] == [2, 1]
    coop.call(ana, invoices.buy, ana, number, TERMS)
    assert coop.ask(invoices.query_invoices, bo, None) == ()
    seen = coop.ask(invoices.query_invoice, number)
    assert (seen.offer, seen.amount) == (None, 0)
    assert coop.ask(invoices.query_own, number, bo) is None
    assert coop.ask(invoices.query_own, number, ana).record.funder == ana


def test_the_latest_day(coop):
    bill = replace(make_bill(coop), due=coop.day + DUE_DAYS_MAX)
    with coop.refuses(Error.DUE):
        register(coop, replace(bill, due=bill.due + 1))
    register(coop, bill)
