"""Queries of charges, and their answers."""

from typing import Annotated

from protocol.contracts.charges.daily_job import ROUNDS
from protocol.contracts.charging.actions import quote_charges
from protocol.contracts.charging.owed import UnpaidPeriods, list_owed
from protocol.contracts.charging.records import (
    CHARGES,
    CHARGES_MAX,
    ID,
    Charge,
    ChargeId,
    Name,
    On,
    Price,
    get_charge,
    list_in_force,
    sum_items,
)
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import Amount, AssetId, Page, Uint32


class ChargeAnswer(Record):
    """A charge with its number and its latest price."""

    charge: ChargeId
    terms: Inline[Charge]
    is_open: Annotated[bool, "it has not ended"]
    price_from: Annotated[Uint32, "first day of the price"]
    earlier: Annotated[Price | None, "the price until then, while it still applies"]
    next_day: Annotated[Uint32 | None, "on which a periodic charge falls due next"]


class QuotedItem(Record):
    """What one charge on an action comes to."""

    charge: ChargeId
    name: Name
    amount: Amount
    tax: Amount


class Quote(Record):
    """The charges on an action."""

    total: Annotated[Amount, "tax included"]
    items: Annotated[tuple[QuotedItem, ...], AtMost(CHARGES_MAX)]


class OwedAnswer(Record):
    """What a member owes of one periodic charge."""

    charge: ChargeId
    name: Name
    asset: AssetId
    total: Annotated[Amount, "tax included"]
    periods: UnpaidPeriods


def _describe(ctx: QueryContext, number: int) -> ChargeAnswer:
    stored, due = get_charge(ctx.view, number), ROUNDS.get(ctx.view, ROUNDS.key(number))
    has_earlier = ctx.day < stored.price_from and stored.earlier != Price()
    return ChargeAnswer(
        number,
        stored.terms,
        is_open=any(one.charge == number for one in list_in_force(ctx.view)),
        price_from=stored.price_from,
        earlier=stored.earlier if has_earlier else None,
        next_day=None if due is None else due.due_day,
    )


@query(ID)
def query_charge(ctx: QueryContext, charge: ChargeId) -> ChargeAnswer | None:
    """Return a charge, which may have ended."""
    return None if CHARGES.get(ctx.view, CHARGES.key(charge)) is None else _describe(ctx, charge)


@query(ID)
def query_in_force(ctx: QueryContext) -> Annotated[tuple[ChargeAnswer, ...], AtMost(CHARGES_MAX)]:
    """List the charges in force."""
    return tuple([_describe(ctx, one.charge) for one in list_in_force(ctx.view)])


@query(ID)
def query_quote(
    ctx: QueryContext,
    on: On,
    asset: AssetId,
    amount: Amount,
    product: Annotated[Name | None, "the name of the loan product, for a disbursement"],
) -> Quote:
    """Return the charges on an action of an amount."""
    items = quote_charges(ctx.view, on, asset, amount, product or "")
    named = [
        QuotedItem(item.charge, get_charge(ctx.view, item.charge).terms.name, item.amount, item.tax)
        for item in items
    ]
    return Quote(sum_items(items), tuple(named))


@query(ID)
def query_owed(ctx: QueryContext, address: Address) -> Page[OwedAnswer]:
    """List the periodic charges that a member owes."""
    debts = [owed for owed in list_owed(ctx.view, address, ctx.day) if owed.periods][:QUERY_ITEMS_MAX]
    return tuple(
        [
            OwedAnswer(
                one.charge, get_charge(ctx.view, one.charge).terms.name, one.asset, one.total, one.periods
            )
            for one in debts
        ]
    )
