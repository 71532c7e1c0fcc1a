"""Who decides charges, which terms are refused, and what a price comes to."""

import pytest

from protocol.contracts.charges.contract import CONTRACT
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.records import (
    CHARGE_BANDS_MAX,
    CHARGE_PRODUCTS_MAX,
    CHARGES_MAX,
    Destination,
    Occasion,
    Price,
)
from protocol.contracts.controls.errors import ControlsError
from protocol.errors import Code, Rejected
from protocol.vm.program import literal
from protocol.vm.records import to_value
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import charges
from tests.protocol.contracts.charges.charging import MONTHLY, PAY_OUT_PRICE, PER_CENT, decide, make
from tests.protocol.founded import c, staffed

BANDS = Price(bands=(0, 20_00, 55_00), floors=(0, 100_00, 1_000_00))


@pytest.mark.parametrize(
    ("price", "base", "expected"),
    [
        (PAY_OUT_PRICE, 4_250_00, (42_50, 6_38)),
        (PAY_OUT_PRICE, 100_00, (30_00, 4_50)),
        (Price(rate_ppm=PER_CENT, maximum=99), 4_250_00, (99, 0)),
        (Price(rate_ppm=PER_CENT), 250, (2, 0)),
        (Price(rate_ppm=PER_CENT), 350, (4, 0)),
        (MONTHLY, 0, (50_00, 0)),
        (BANDS, 99_99, (0, 0)),
        (BANDS, 100_00, (20_00, 0)),
        (BANDS, 9_000_00, (55_00, 0)),
    ],
)
def test_a_price_is_flat_by_rate_or_by_bands_and_rounds_half_to_even(price, base, expected):
    assert price.compute(base) == expected


def test_a_charge_takes_a_resolution_of_the_board_or_a_vote_on_products():
    coop = staffed()
    assert coop.send(coop.members[20], make()).code == Code.ROLE
    assert coop.send(coop.directors[0], make()).code == ControlsError.SIGNATURES
    assert coop.resolve(make(name="By the board"))[1] == 0
    coop.decide("products", make(name="By a vote"), days=8)
    assert [one.name for one in coop.ask("charges", "in_force")] == ["By the board", "By a vote"]
    price = [literal(value) for value in to_value(MONTHLY)]
    keep_gas_case(coop, gov(charges.create_charge("New", 1, 1, *price, 4020, 0, literal(()))))
    keep_gas_case(coop, gov(charges.set_price(1, *price)))
    keep_gas_case(coop, gov(charges.end_charge(1)))


@pytest.mark.parametrize(
    ("call", "rule"),
    [
        (make(price=Price()), "charges.amount_rate_or_bands"),
        (make(price=Price(amount=1, rate_ppm=1)), "charges.amount_rate_or_bands"),
        (make(price=Price(amount=1, minimum=1)), "charges.bounds_without_rate"),
        (make(price=Price(rate_ppm=1, minimum=2, maximum=1)), "charges.minimum"),
        (make(price=Price(bands=(1,), floors=(5,))), "charges.bands"),
        (make(price=Price(bands=(1, 2), floors=(0, 0))), "charges.bands"),
        (make(price=Price(bands=(1, 2), floors=(0,))), "charges.bands"),
        (make(products=("Normal Loan",)), "charges.product"),
        (make(Occasion.DISBURSEMENT, products=("Savings Book",)), "charges.product"),
        (make(Occasion.CASH_OUT, products=("Savings Book",)), "charges.product"),
        (make(to=3010), "charges.to"),
        (make(to=Destination.FUND), "charges.to"),
        (make(fund=1), "charges.to"),
    ],
)
def test_terms_that_do_not_fit_are_refused(call, rule):
    coop = staffed()
    receipt = coop.send(coop.directors[0], call)
    assert (receipt.code, receipt.reason.rule) == (ChargesError.TERMS, rule)


def test_bands_and_products_are_limited():
    coop, floors = staffed(), tuple(range(CHARGE_BANDS_MAX + 1))
    names = ("Savings Book",) * (CHARGE_PRODUCTS_MAX + 1)
    decide(coop, price=Price(bands=floors[:-1], floors=floors[:-1]), products=names[:-1])
    for call in (make(price=Price(bands=floors, floors=floors)), make(products=names)):
        with pytest.raises(Rejected):
            coop.send(coop.directors[0], call)


def test_at_most_32_charges_are_in_force_and_their_names_differ():
    coop = staffed()
    director = coop.directors[-1]
    coop.checked(director, *[make(name=f"Charge {n}") for n in range(CHARGES_MAX)])
    assert coop.send(director, make()).code == ChargesError.TOO_MANY
    coop.checked(director, c("charges.end_charge", 1))
    assert coop.send(director, c("charges.end_charge", 1)).code == ChargesError.NO_CHARGE
    assert coop.send(director, make(name="Charge 1")).code == ChargesError.NAME_TAKEN
    assert decide(coop) == CHARGES_MAX + 1
    assert not coop.ask("charges", "charge", 1).is_open


def test_no_charge_is_decided_on_an_action_that_would_not_take_it():
    older = staffed(form=1)
    older.take(CONTRACT)
    for on in (Occasion.CASH_OUT, Occasion.PAY_OUT, Occasion.DISBURSEMENT, Occasion.EXIT):
        assert older.by_founders(make(on)) == ChargesError.NO_SERVICE
    assert older.by_founders(make(Occasion.MONTH)) == 0
