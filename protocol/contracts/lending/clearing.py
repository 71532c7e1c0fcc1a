"""The clearing period (version 4), in which money from outside may still bounce and so frees no security.

*Source*: docs/internals/loan-history.md#clearing.
"""

from typing import Annotated, Final

from protocol.contracts.lending.errors import ClearingError
from protocol.contracts.lending.records import ID, ProductId
from protocol.contracts.lending.rules import LendingRules
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View

CLEARING_DAYS: Final = 7
"""Money from outside clears this many days after its value date."""


class UnclearedDeposit(Record):
    """The money of one value date."""

    clears: Annotated[Uint32, "day"]
    amount: Amount


class UnclearedDeposits(Record):
    """The money that a member has lately received from outside."""

    deposits: Annotated[tuple[UnclearedDeposit, ...], AtMost(CLEARING_DAYS)] = ()


class UnclearedPayment(Record):
    """Loan payments that free no security yet."""

    product: ProductId
    clears: Annotated[Uint32, "day"]
    amount: Amount
    principal: Annotated[Amount, "that was outstanding before the payment"]


BY_CLEARING_DAY: Final = Index(
    82,
    "by_clearing_day",
    (uint_key("product", 16), uint_key("day", 32)),
    lambda _, row: (row.product, row.clears),
)
UNCLEARED_PAYMENTS: Final = Table(
    ID,
    81,
    "uncleared_payment",
    (uint_key("loan", 32), uint_key("event", 32)),
    UnclearedPayment,
    (BY_CLEARING_DAY,),
)
UNCLEARED_DEPOSITS: Final = Table(
    ID, 83, "uncleared_deposits", (data_key("owner", 20), uint_key("asset", 32)), UnclearedDeposits
)


def _list_deposits(view: View, owner: Address, asset: int, today: int) -> list[UnclearedDeposit]:
    """List what has not cleared. It counts no gas, so callers of earlier versions cost what they did."""
    row = UNCLEARED_DEPOSITS.peek(view, UNCLEARED_DEPOSITS.key(owner, asset)) or UnclearedDeposits()
    return [one for one in row.deposits if one.clears > today]


def note_deposit(ctx: Context, owner: Address, asset: int, amount: int, value_day: int) -> None:
    """Record money from outside. A negative amount has been reversed, or has gone on to a loan."""
    today = ctx.environment.day
    clears = min(value_day, today) + CLEARING_DAYS
    if not amount or clears <= today or not LendingRules.of(ctx).clearing_period:
        return
    amounts = {one.clears: one.amount for one in _list_deposits(ctx.view, owner, asset, today)}
    amounts[clears] = min(amounts.get(clears, 0) + amount, AMOUNT_MAX)
    deposits = tuple([UnclearedDeposit(day, amounts[day]) for day in sorted(amounts) if amounts[day] > 0])
    UNCLEARED_DEPOSITS.put(ctx.view, UNCLEARED_DEPOSITS.key(owner, asset), UnclearedDeposits(deposits))


def count_uncleared(view: View, owner: Address, asset: int, today: int) -> int:
    """Return how much of a member's money may still bounce."""
    return min(sum([one.amount for one in _list_deposits(view, owner, asset, today)]), AMOUNT_MAX)


def find_clearing_day(view: View, owner: Address, asset: int, today: int) -> int:
    """Return the day on which all of a member's money will have cleared, or 0 if it has."""
    return max([one.clears for one in _list_deposits(view, owner, asset, today)], default=0)


def note_payment(ctx: Context, number: int, event: int, payment: UnclearedPayment) -> None:
    """Record a payment, unless it has cleared."""
    if payment.amount and payment.clears > ctx.environment.day:
        UNCLEARED_PAYMENTS.put(ctx.view, UNCLEARED_PAYMENTS.key(number, event), payment)


def limit_payment(view: View, number: int, event: int, amount: int) -> None:
    """Lower the uncleared part of a payment to the amount that is left of the payment."""
    key = UNCLEARED_PAYMENTS.key(number, event)
    row = UNCLEARED_PAYMENTS.get(view, key)
    if row is not None and not amount:
        UNCLEARED_PAYMENTS.delete(view, key)
    elif row is not None and amount < row.amount:
        UNCLEARED_PAYMENTS.put(view, key, replace(row, amount=amount))


def list_uncleared(view: View, number: int, today: int) -> list[UnclearedPayment]:
    """List the payments on a loan that may still bounce."""
    return [row for _, row in UNCLEARED_PAYMENTS.scan(view, number) if row.clears > today]


def count_secured(principal: int, uncleared: list[UnclearedPayment]) -> int:
    """Return the principal that security must cover. A payment never raises it."""
    before = max([row.principal for row in uncleared], default=0)
    return max(min(principal + sum([row.amount for row in uncleared]), before), principal)


def check_cleared(ctx: Context, number: int) -> None:
    """Check that no payment on a loan can still bounce: NOT_CLEARED."""
    today = ctx.environment.day
    if uncleared := list_uncleared(ctx.view, number, today):
        fail(
            ClearingError.NOT_CLEARED,
            "lending.clearing_days",
            max([row.clears for row in uncleared]) - today,
            number,
        )


def check_deposits_cleared(ctx: Context, number: int, owner: Address, asset: int, spare: int) -> None:
    """Check that what stays in a current account covers the money that can still bounce: NOT_CLEARED."""
    view, today = ctx.view, ctx.environment.day
    if count_uncleared(view, owner, asset, today) > spare:
        days = find_clearing_day(view, owner, asset, today) - today
        fail(ClearingError.NOT_CLEARED, "lending.clearing_days", days, number)
