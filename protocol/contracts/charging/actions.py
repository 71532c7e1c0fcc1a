"""Charges on an action: quoting them, and posting them together with the action.

The contract of the action makes sure that the member has signed for the quote.
"""

from typing import Annotated, Final

from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.records import (
    ID,
    ChargeId,
    Item,
    Items,
    get_charge,
    list_in_force,
    sum_items,
)
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.money import check_amount
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, HoldId
from protocol.vm.view import View


class Reserved(Record):
    """The charges of actions that wait for a confirmation, by the hold of the action."""

    hold: Annotated[HoldId, "that reserves the charges"]
    items: Items


RESERVED: Final = Table(ID, 3, "reserved", (uint_key("hold", 48),), Reserved)


@event(ID, 1, zh="{member}已付{charge} {amount}，另加税{tax}")
class Charged(EventRecord):
    """A member paid a charge, or a part of it."""

    member: Address
    charge: ChargeId
    asset: AssetId
    amount: Amount
    tax: Amount


def quote_charges(
    view: View, on: int, asset: int, base: int, product: str = "", *, signed_at: int | None = None
) -> tuple[Item, ...]:
    """List the charges on an action; `sum_items` gives their total.

    Args:
        on: the `Occasion`.
        base: the amount of the action, to which rates and bands apply.
        product: the name of the loan product, for a disbursement.
        signed_at: for an action that runs after it was signed, the time of the block that took the
            signature. A price that was decided since then is left out.

    Raises:
        CallFailed: OVERFLOW when the total is more than an amount can be.
    """
    items = []
    for listed in list_in_force(view):
        if (listed.on, listed.asset) != (on, asset):
            continue
        stored = get_charge(view, listed.charge)
        amount, tax = stored.terms.price.compute(base)
        if amount and stored.terms.is_for(product) and (signed_at is None or stored.decided < signed_at):
            items.append(Item(listed.charge, amount, tax))
    check_amount(sum_items(tuple(items)))
    return tuple(items)


def check_accepted(items: tuple[Item, ...], accepted: int) -> None:
    """Check that the charges come to exactly what the member has signed for: NOT_ACCEPTED."""
    if sum_items(items) != accepted:
        fail(ChargesError.NOT_ACCEPTED, "charges.accepted", accepted, sum_items(items))


def take_charges(ctx: Context, member: Address, items: tuple[Item, ...]) -> int:
    """Post charges in full from a member's free balance; returns their total.

    It asks for no authority and passes a lien: the caller has made sure that the money is there for them.

    Raises:
        CallFailed: FUNDS, FROZEN, or whatever else the ledger refuses.
    """
    view = ctx.view
    for item in items:
        stored, ref = get_charge(view, item.charge), item.charge.to_bytes(4, "big")
        free = account_key(member, Chart.FREE_BALANCE, stored.terms.asset)
        for account, amount, code in (
            (stored.account, item.amount, PostingCode.CHARGE),
            (stored.tax_account, item.tax, PostingCode.CHARGE_TAX),
        ):
            if amount:
                post(view, ctx.environment, free, account, amount, code, ref, past_lien=True)
        ctx.emit(Charged(member, item.charge, stored.terms.asset, item.amount, item.tax))
    return sum_items(items)


def reserve_charges(ctx: Context, action: int, items: tuple[Item, ...]) -> None:
    """Put the charges of a pending action on a hold of their own, which expires together with the action's.

    Args:
        action: the hold of the action, which debits the member's free balance.

    Raises:
        CallFailed: FUNDS, GRANT_EXCEEDED, or whatever else the ledger refuses.
    """
    if not items:
        return
    view, pending = ctx.view, holds.get_hold(ctx.view, action)
    assert pending is not None, "the caller has just placed it"
    credit = get_charge(view, items[0].charge).account
    number = holds.hold(
        ctx, pending.debit, credit, sum_items(items), pending.expires, PostingCode.CHARGE, pending.ref
    )
    RESERVED.put(view, RESERVED.key(action), Reserved(number, items))


def release_charges(ctx: Context, action: int) -> tuple[Item, ...]:
    """Release the charges that were reserved with the hold of an action, and return them.

    The contract that reserved them calls this when it cancels or confirms the action. For a confirmation it
    passes the result to `take_charges`, so the member pays the prices of the moment of signing.
    """
    key = RESERVED.key(action)
    reserved = RESERVED.peek(ctx.view, key)
    if reserved is None:
        return ()
    holds.release(ctx, reserved.hold)
    RESERVED.delete(ctx.view, key)
    return reserved.items
