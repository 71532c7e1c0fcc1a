"""The terms of loan products for due days, top-ups and deposits: who decides them, and what is refused."""

import pytest

from node.backoffice.terms.form import BadTerms
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.product_options import (
    DUE_DAY_MAX,
    FIRST_AFTER_DAYS_MAX,
    LAST_DAY,
    MULTIPLE_OF_MAX,
    NO_OPTIONS,
    PAY_DAY,
    ProductOptions,
)
from protocol.contracts.lending.queries import query_options, query_product
from protocol.contracts.savings.errors import SavingsError
from protocol.vm.program import NO_ACTOR, literal
from protocol.vm.records import replace, to_value
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import lending
from tests.protocol.contracts.loan_coop import make_product_call, offer_product
from tests.protocol.founded import HELD_BACK, c, staffed


def make_call(coop, changes=None, **options):
    product = replace(coop.read(query_product.question(1)).terms, **(changes or {}))
    return c("lending.create_product_with_options", *to_value(product), *to_value(ProductOptions(**options)))


def test_the_keys_of_a_product_file_become_its_options():
    coop = staffed()
    keys = {"due_day": "last", "first_after": "20 days", "rest_days": "next"}
    number = offer_product(coop, **keys, top_up_after="25 %", top_up_fee="2 %")
    assert coop.read(query_options.question(number)) == ProductOptions(LAST_DAY, 20, True, 2_500, 200)
    assert coop.read(query_options.question(offer_product(coop))) == NO_OPTIONS


def test_they_take_the_board_or_the_vote_that_decides_products():
    coop = staffed()
    call, count = make_call(coop, due_day=DUE_DAY_MAX, multiple_of=(1,)), len(coop.ask("lending", "products"))
    assert coop.send(coop.directors[-1], call).code in HELD_BACK
    assert coop.send(coop.loan_officers[0], call).code != 0
    coop.decide("products", call)
    assert coop.ask("lending", "options", count + 1).due_day == DUE_DAY_MAX


def test_a_product_with_options_has_a_gas_case():
    coop = staffed()
    values = [*map(literal, (*to_value(coop.read(query_product.question(1)).terms), *to_value(NO_OPTIONS)))]
    keep_gas_case(coop, gov(lending.create_product_with_options(*values, actor=NO_ACTOR)))
    keep_gas_case(coop, gov(lending.create_product_with_set_off(*values, False, actor=NO_ACTOR)))


@pytest.mark.parametrize(
    ("changes", "options", "code"),
    [
        ({}, {"due_day": DUE_DAY_MAX + 1}, LendingError.TERMS),
        ({}, {"due_day": PAY_DAY + 1}, LendingError.TERMS),
        ({"period_unit": 2}, {"due_day": 1}, LendingError.TERMS),
        ({"savings_multiple_bp": 0}, {"lock_savings": True}, LendingError.TERMS),
        ({}, {"multiple_of": (1,) * MULTIPLE_OF_MAX}, LendingError.TERMS),
        ({}, {"multiple_of": (99,)}, SavingsError.NO_PRODUCT),
    ],
)
def test_options_that_do_not_fit_the_product_are_refused(changes, options, code):
    coop = staffed()
    assert coop.request(coop.directors[-1], make_call(coop, changes, **options)).code == code


@pytest.mark.parametrize(
    "keys", [{"due_day": 29}, {"due_day": "market day"}, {"first_after": f"{FIRST_AFTER_DAYS_MAX + 1} days"}]
)
def test_a_value_that_no_product_can_have_is_refused_in_the_file(keys):
    with pytest.raises(BadTerms, match=next(iter(keys))):
        make_product_call(staffed(), **keys)


def test_a_chain_of_older_rules_gets_the_released_call_or_the_reason():
    coop = staffed()
    assert make_product_call(coop, form=1) == make_product_call(coop)
    with pytest.raises(BadTerms, match="coop upgrades"):
        make_product_call(coop, form=1, due_day=25)
