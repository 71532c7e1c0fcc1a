"""The reversal of a deposit into savings."""

from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.savings import methods
from protocol.contracts.savings.back_value import correct_interest, has_value_dates
from protocol.contracts.savings.exits import count_waiting
from protocol.contracts.savings.history import DayMovement
from protocol.contracts.savings.records import ACCOUNTS, find_balance, get_product, get_savings
from protocol.contracts.treasury import cut_off
from protocol.vm.context import Context
from protocol.vm.view import View


def count_free_savings(view: View, number: int) -> int:
    """Return the balance of a savings account, less what is locked or waits to be withdrawn."""
    account = get_savings(view, number)
    product = get_product(view, account.product)
    bound = account.locked + count_waiting(view, product.asset, number)
    return find_balance(view, number, product) - bound


def reverse_deposit(ctx: Context, number: int, amount: int, day: int, current: bytes) -> None:
    """Move a deposit back to the current account as far as it is free. All of it loses its interest."""
    is_closed = has_value_dates(ctx) and ACCOUNTS.get(ctx.view, ACCOUNTS.key(number)) is None
    taken = 0 if is_closed else max(min(amount, count_free_savings(ctx.view, number)), 0)
    if taken:
        methods.lock(ctx, number, taken)
        with cut_off.dated(ctx, day, PostingCode.SAVINGS_REVERSED):
            methods.seize(ctx, number, taken, current, PostingCode.SAVINGS_REVERSED)
    correct_interest(ctx, number, DayMovement(-amount, -taken), day)
