"""Invoices: the worked example to the last unit, and what the stories leave out."""

import pytest

from node.plugins.kit import CNY, Coop
from node.plugins.stories.invoices import MILK, TERMS, ana_advances, make_bill, offer, register
from protocol.contracts import grants
from protocol.contracts.assets.payments import transfer
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.errors import RegistryError
from protocol.modules.invoices import first as invoices
from protocol.modules.invoices.first import DUE_DAYS_MAX, INVOICES, State, Terms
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


@examples_of("invoices")
def test_worked_example(coop, given, expected):
    farm, shop, ana = coop.members("farm", "shop", "ana")
    bill = replace(make_bill(coop), amount=given["amount"], due=coop.day + given["due_day"])
    terms = Terms(given["advance_bp"], given["rate_ppm"])
    coop.call(shop, invoices.accept, shop, register(coop, bill), False)
    coop.call(farm, invoices.offer, farm, MILK, terms, True)
    coop.wait(days=given["funded_day"])
    price = coop.call(ana, invoices.buy, ana, MILK, terms)
    advance, now = coop.record(invoices.CONDUCT, shop, CNY).advanced, coop.gained(farm)
    leave(coop, farm, given["seller_has"])
    coop.wait(days=given["paid_day"] - given["funded_day"])
    coop.call(shop, invoices.pay, shop, MILK)
    assert given["recourse_days"] == invoices.RECOURSE_DAYS
    assert expected == {
        "advance": advance,
        "discount": advance - price,
        "seller_now": now,
        "late": coop.gained(ana) + price - advance,
        "seller_later": coop.balance(farm) - given["seller_has"],
        "funders": coop.gained(ana) + price,
        "still_owed": coop.record(INVOICES, MILK).debt,
    }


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
    assert (shown.of_buyer.paid_late, shown.of_buyer.recourses, shown.of_seller.recourses) == (1, 1, 1)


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
    assert coop.ask(invoices.query_invoice, number).offer is None
    assert coop.ask(invoices.query_own, number, bo) is None
    assert coop.ask(invoices.query_own, number, ana).record.funder == ana


def test_the_latest_day(coop):
    bill = replace(make_bill(coop), due=coop.day + DUE_DAYS_MAX)
    with coop.refuses(Error.DUE):
        register(coop, replace(bill, due=bill.due + 1))
    register(coop, bill)
