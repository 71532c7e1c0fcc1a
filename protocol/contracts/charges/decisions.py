"""Creating a charge, changing its price and ending it. They are decided as products are."""

from itertools import pairwise
from typing import Final

from protocol.contracts.assets.records import get_asset
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.charges.daily_job import ROUNDS, begin_rounds, list_savings_products
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.records import (
    CHARGES,
    CHARGES_MAX,
    ID,
    IN_FORCE,
    MONTHS_OF,
    Charge,
    ChargeId,
    Destination,
    InForce,
    Listed,
    Occasion,
    Price,
    StoredCharge,
    get_charge,
    list_in_force,
)
from protocol.contracts.lending import product_records as loans
from protocol.contracts.lending.products import create_product
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.treasury.general import general_key, open_general
from protocol.contracts.treasury.records import get_fund, reserve_key
from protocol.contracts.treasury.taxes import TaxKind, open_tax_account
from protocol.vm.context import Context, fail
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View

NOTICE_DAYS: Final = 30
"""A periodic charge, or a new price of one, applies so many days after its decision."""


class Counter(Record):
    """Number of the newest charge."""

    charges: Uint32


COUNTER: Final = Table(ID, 5, "counter", (), Counter)


@event(ID, 2, zh="已确定{charge}的收费标准，自{first_day}起适用")
class PriceSet(EventRecord):
    """A charge is new, or has a new price."""

    charge: ChargeId
    first_day: Uint32


@event(ID, 3, zh="已停收{charge}")
class Ended(EventRecord):
    """A charge has ended."""

    charge: ChargeId


@method(ID, 1, *DECIDERS, gas=300, voted_like=create_product, zh="设立收费{name}")
def create_charge(ctx: Context, terms: Inline[Charge]) -> ChargeId:
    """Create a charge; returns its number.

    Raises:
        CallFailed: TERMS, TOO_MANY, NAME_TAKEN, NO_SERVICE.
    """
    view, in_force = ctx.view, list_in_force(ctx.view)
    if len(in_force) == CHARGES_MAX:
        fail(ChargesError.TOO_MANY, "charges.in_force", CHARGES_MAX, CHARGES_MAX + 1)
    if any(get_charge(view, one.charge).terms.name == terms.name for one in in_force):
        fail(ChargesError.NAME_TAKEN, "charges.name", None, terms.name)
    get_asset(view, terms.asset)
    _check_service(ctx, terms.on)
    _check_price(terms.price)
    _check_products(view, terms)
    tax_account = open_tax_account(ctx, TaxKind.CHARGES, terms.asset)
    first_day = _find_first_day(ctx, terms.on)
    stored = StoredCharge(
        terms, ctx.environment.time, first_day, Price(), _open_destination(view, terms), tax_account
    )
    number = COUNTER.count_up(view, "charges")
    CHARGES.put(view, CHARGES.key(number), stored)
    IN_FORCE.put(view, IN_FORCE.prefix, InForce((*in_force, Listed(number, terms.asset, terms.on))))
    if terms.on in MONTHS_OF:
        begin_rounds(ctx, number, terms.on, first_day)
    ctx.emit(PriceSet(number, first_day))
    return number


@method(ID, 2, *DECIDERS, gas=100, voted_like=create_product, zh="修改{charge}的收费标准")
def set_price(ctx: Context, charge: ChargeId, price: Inline[Price]) -> bool:
    """Change the price of a charge. A periodic one keeps its due days, and its old price for 30 days."""
    stored = _get_in_force(ctx.view, charge)
    _check_price(price)
    due = ROUNDS.get(ctx.view, ROUNDS.key(charge))
    changed = replace(
        stored,
        terms=replace(stored.terms, price=price),
        decided=ctx.environment.time,
        price_from=_find_first_day(ctx, stored.terms.on),
        earlier=Price() if due is None else stored.get_price(due.due_day),
    )
    CHARGES.put(ctx.view, CHARGES.key(charge), changed)
    ctx.emit(PriceSet(charge, changed.price_from))
    return True


@method(ID, 3, *DECIDERS, gas=40, voted_like=create_product, zh="停收{charge}")
def end_charge(ctx: Context, charge: ChargeId) -> bool:
    """End a charge at once. What members owe of it stays owed."""
    view = ctx.view
    _get_in_force(view, charge)
    others = tuple([one for one in list_in_force(view) if one.charge != charge])
    IN_FORCE.put(view, IN_FORCE.prefix, InForce(others))
    ROUNDS.delete(view, ROUNDS.key(charge))
    ctx.emit(Ended(charge))
    return True


def _get_in_force(view: View, number: int) -> StoredCharge:
    if all(one.charge != number for one in list_in_force(view)):
        fail(ChargesError.NO_CHARGE, "charges.charge", None, number)
    return get_charge(view, number)


def _find_first_day(ctx: Context, on: int) -> int:
    return ctx.environment.day + (NOTICE_DAYS if on in MONTHS_OF else 0)


def _check_service(ctx: Context, on: int) -> None:
    """Refuse a charge on an action that this chain does not have, or would carry out without the charge."""
    if on in MONTHS_OF:
        return
    takes_charges: dict[int, bool] = {
        Occasion.CASH_OUT: AssetsRules.of(ctx).withdrawal_charges,
        Occasion.PAY_OUT: "bank" in ctx.registry.by_name,
        Occasion.DISBURSEMENT: LendingRules.of(ctx).disbursement_charges,
        Occasion.EXIT: "settlement" in ctx.registry.by_name,
    }
    if not takes_charges.get(on):
        fail(ChargesError.NO_SERVICE, "charges.on", None, Occasion.words()[on])


def _check_price(price: Price) -> None:
    ways = len([way for way in (price.amount, price.rate_ppm, price.bands) if way])
    if ways != 1:
        fail(ChargesError.TERMS, "charges.amount_rate_or_bands", 1, ways)
    if not price.rate_ppm and (price.minimum or price.maximum):
        fail(ChargesError.TERMS, "charges.bounds_without_rate")
    if price.maximum and price.minimum > price.maximum:
        fail(ChargesError.TERMS, "charges.minimum", price.maximum, price.minimum)
    is_ascending = all(low < high for low, high in pairwise(price.floors))
    if len(price.floors) != len(price.bands) or any(price.floors[:1]) or not is_ascending:
        fail(ChargesError.TERMS, "charges.bands")


def _check_products(view: View, terms: Charge) -> None:
    known: list[str] = []
    if terms.on in MONTHS_OF:
        known = [product.name for _, product in list_savings_products(view, terms)]
    elif terms.on == Occasion.DISBURSEMENT:
        known = [row.terms.name for _, row in loans.PRODUCTS.scan(view) if row.terms.asset == terms.asset]
    for name in terms.products:
        if name not in known:
            fail(ChargesError.TERMS, "charges.product", None, name)


def _open_destination(view: View, terms: Charge) -> bytes:
    """Return the account that a charge is credited to; a journal entry can pay out of a general one."""
    if terms.to not in Destination.words() or (terms.to == Destination.FUND) != bool(terms.fund):
        fail(ChargesError.TERMS, "charges.to", None, terms.to)
    if terms.fund:
        asset = get_fund(view, terms.fund).asset
        if asset != terms.asset:
            fail(ChargesError.TERMS, "charges.fund_asset", terms.asset, asset)
        return reserve_key(terms.fund, asset)
    account = general_key(terms.to, terms.asset)
    open_general(view, account)
    return account
