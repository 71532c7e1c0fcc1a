"""Paying out the savings of a member who leaves, for `settlement`, which has checked status and notice."""

from protocol.contracts.members.records import get_member
from protocol.contracts.savings.exits import Waits, claim_liquidity, count_waiting, set_waiting
from protocol.contracts.savings.interest import credit, settle
from protocol.contracts.savings.methods import end_account, pay_out
from protocol.contracts.savings.records import (
    ID,
    find_balance,
    get_product,
    get_savings,
    put_savings,
)
from protocol.vm.context import Context


def prepare(ctx: Context, number: int) -> int:
    """Credit an account's interest and take it out of the withdrawal queue; returns its balance."""
    inside, view = ctx.enter(ID), ctx.view
    account = get_savings(view, number)
    product = get_product(view, account.product)
    account = settle(inside, number, account, product)
    put_savings(view, number, account)
    credit(inside, number, account, product)
    if count_waiting(view, product.asset, number):
        set_waiting(ctx, product.asset, number, 0)
    return find_balance(view, number, product)


def draw(ctx: Context, number: int, at_most: int) -> int:
    """Move what is not locked of a prepared account to the free balance, up to an amount; returns it.

    It asks for no liquidity, so it is for money that pays debts to the co-op.
    """
    view = ctx.view
    account = get_savings(view, number)
    product = get_product(view, account.product)
    amount = min(at_most, find_balance(view, number, product) - account.locked)
    if amount:
        pay_out(ctx.enter(ID), number, account, product, get_member(view, account.member).account, amount)
    return amount


def pay_rest(ctx: Context, number: int) -> tuple[int, int]:
    """Pay out what is not locked of a prepared account, and close it if that leaves nothing.

    If too little is liquid, the amount joins the withdrawal queue instead.

    Returns: what stays locked, and what waits in the queue.
    """
    inside, view = ctx.enter(ID), ctx.view
    account = get_savings(view, number)
    product = get_product(view, account.product)
    free = find_balance(view, number, product) - account.locked
    if free and claim_liquidity(inside, account.member, product, free) is not None:
        set_waiting(ctx, product.asset, number, free)
        inside.emit(Waits(number, free))
        return account.locked, free
    draw(ctx, number, free)
    if not account.locked:
        end_account(inside, number)
    return account.locked, 0
