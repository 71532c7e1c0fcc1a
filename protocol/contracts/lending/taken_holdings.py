"""Savings and advances that were taken for a debt, and their return if the money was at the bank (version 4).

Collection uses the current account first. Late money that the debts no longer need therefore goes back to
what was taken in its place. Savings that paid a running loan come back by its replay (`restitution.py`).

*Source*: docs/internals/loan-history.md#replay.
"""

from typing import Final, NamedTuple

from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.debts import find_current_account
from protocol.contracts.lending.history import pay_as_of
from protocol.contracts.lending.payments import Source, list_seized
from protocol.contracts.lending.records import ID
from protocol.contracts.savings.back_value import back_value
from protocol.contracts.savings.methods import take_in
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.value_dates import VALUE_DAYS_MAX
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount


class Holding(NamedTuple):
    """A savings account or a loan's advance, on the day on which collection took from it."""

    member: int
    asset: int
    day: int
    is_advance: int
    number: int


class TakenHolding(Record):
    """What collection took from savings or from a loan's advance, and has not given back."""

    amount: Amount


TAKEN_HOLDINGS: Final = Table(
    ID,
    158,
    "taken_holding",
    (
        uint_key("member", 32),
        uint_key("asset", 32),
        uint_key("day", 32),
        uint_key("is_advance", 8),
        uint_key("number", 32),
    ),
    TakenHolding,
)


def note_savings_taken(ctx: Context, member: int, asset: int, amount: int) -> None:
    """Record an amount that has just been set off from savings against a claim."""
    for part in list_seized(ctx.view, amount):
        note_taken(ctx, Holding(member, asset, ctx.environment.day, False, part.account), part.amount)


def note_taken(ctx: Context, holding: Holding, amount: int) -> None:
    """Add a signed amount to a record, and delete the member's oldest one if no value date reaches it."""
    view, key = ctx.view, TAKEN_HOLDINGS.key(*map(int, holding))
    old = TAKEN_HOLDINGS.get(view, key)
    if total := amount + (old.amount if old else 0):
        TAKEN_HOLDINGS.put(view, key, TakenHolding(total))
    else:
        TAKEN_HOLDINGS.delete(view, key)
    oldest, _ = next(iter(TAKEN_HOLDINGS.scan(view, holding.member, holding.asset)), (key, None))
    if Holding(*TAKEN_HOLDINGS.parts(oldest)).day < ctx.environment.day - VALUE_DAYS_MAX:
        TAKEN_HOLDINGS.delete(view, oldest)


def list_taken(ctx: Context, member: int, asset: int, value_day: int) -> list[tuple[Holding, int]]:
    """List what was taken after a value date, in the order in which that money would have spared it."""
    first = max(value_day + 1, ctx.environment.day - VALUE_DAYS_MAX)
    rows = TAKEN_HOLDINGS.scan(ctx.view, member, asset, start=TAKEN_HOLDINGS.key(member, asset, first))
    return [(Holding(*TAKEN_HOLDINGS.parts(key)), row.amount) for key, row in rows]


def return_holding(ctx: Context, holding: Holding, amount: int) -> None:
    """Pay an amount from the current account back to where it was taken, as of that day."""
    member, asset, day, is_advance, number = holding
    current = find_current_account(ctx.view, member, asset)

    def pay(target: bytes) -> None:
        with cut_off.dated(ctx, day, PostingCode.SAVINGS_IN):
            post(ctx.view, ctx.environment, current, target, amount, PostingCode.SAVINGS_IN)

    note_taken(ctx, holding, -amount)
    if is_advance:
        pay_as_of(ctx, number, amount, day, Book.count_payoff, Source.TRANSFER)
    else:
        take_in(ctx, member, number, amount, pay)
        back_value(ctx, number, amount, day)
