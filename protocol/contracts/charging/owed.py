"""Periodic charges that a member owes. They are off the books until they are paid, and bear no interest."""

from typing import Annotated, Final, NamedTuple, TypeAlias

from protocol.contracts.charging.actions import take_charges
from protocol.contracts.charging.records import ID, Item
from protocol.contracts.ledger.accounts import CLOSED, FROZEN_BY_ORDER, FROZEN_OUT, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import compute_spendable
from protocol.money import Rounding, mul_div
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View

OWED_PERIODS_MAX: Final = 12
"""What is unpaid so many periods after it fell due lapses."""


class UnpaidPeriod(Record):
    """What is left to pay of one period of a charge."""

    day: Annotated[Uint32, "on which it fell due"]
    lapses: Annotated[Uint32, "first day on which it is no longer owed"]
    amount: Amount
    tax: Amount


UnpaidPeriods: TypeAlias = Annotated[tuple[UnpaidPeriod, ...], AtMost(OWED_PERIODS_MAX), "oldest first"]


class Unpaid(Record):
    """Periodic charges that have fallen due and are not paid."""

    periods: UnpaidPeriods


UNPAID: Final = Table(
    ID, 4, "unpaid", (data_key("member", 20), uint_key("asset", 32), uint_key("charge", 32)), Unpaid
)


class Owed(NamedTuple):
    """What a member owes of one charge on a day. It has no periods if all have lapsed."""

    member: Address
    asset: int
    charge: int
    periods: tuple[UnpaidPeriod, ...]

    @property
    def total(self) -> int:
        """Return the sum of the periods, tax included."""
        return sum([period.amount + period.tax for period in self.periods])


def list_owed(view: View, member: Address, day: int, asset: int | None = None) -> list[Owed]:
    """List what a member owes on a day, in one currency or in all, oldest charge first."""
    found = []
    for key, row in view.scan(UNPAID.key(member) if asset is None else UNPAID.key(member, asset)):
        view.charge(UNPAID.read_gas)
        _, currency, charge = UNPAID.parts(key)
        periods = tuple([period for period in UNPAID.read(row).periods if day < period.lapses])
        found.append(Owed(member, currency, charge, periods))
    return found


def sum_owed(view: View, member: Address, asset: int, day: int) -> int:
    """Return the periodic charges that a member owes on a day, tax included."""
    return sum([owed.total for owed in list_owed(view, member, day, asset)])


def add_owed(view: View, member: Address, asset: int, charge: int, new: UnpaidPeriod) -> None:
    """Note that a period has fallen due. The charges for several savings accounts of a member add up."""
    key = UNPAID.key(member, asset, charge)
    row = UNPAID.get(view, key) or Unpaid(())
    periods = [period for period in row.periods if new.day < period.lapses]
    if periods and periods[-1].day == new.day:
        same = periods.pop()
        new = replace(new, amount=same.amount + new.amount, tax=same.tax + new.tax)
    UNPAID.put(view, key, Unpaid((*periods, new)))


def reduce_owed(view: View, owed: Owed, at_most: int) -> Item:
    """Take an amount off what is owed, oldest period first; returns how much of it is charge and tax.

    A part of a period is split between the two in proportion.
    """
    amount = tax = 0
    left = []
    for period in owed.periods:
        whole = period.amount + period.tax
        part = min(whole, at_most - amount - tax)
        of_tax = mul_div(period.tax, part, whole, Rounding.HALF_EVEN)
        amount, tax = amount + part - of_tax, tax + of_tax
        if part < whole:
            left.append(replace(period, amount=period.amount - part + of_tax, tax=period.tax - of_tax))
    key = UNPAID.key(owed.member, owed.asset, owed.charge)
    if left:
        UNPAID.put(view, key, Unpaid(tuple(left)))
    else:
        UNPAID.delete(view, key)
    return Item(owed.charge, amount, tax)


def find_free(view: View, member: Address, asset: int) -> int:
    """Return how much of a member's free balance is not frozen, on hold or under a lien."""
    account = account_key(member, Chart.FREE_BALANCE, asset)
    row = get_account(view, account)
    if row is None or row.flags & (FROZEN_OUT | FROZEN_BY_ORDER | CLOSED):
        return 0
    return max(compute_spendable(view, account, row), 0)


def collect_owed(ctx: Context, member: Address, asset: int, at_most: int) -> int:
    """Take owed charges from a member's free balance, as far as it goes; returns the amount taken.

    It asks for no authority, and deletes what has lapsed.

    Args:
        at_most: what the caller has left for charges after due loans.
    """
    view, taken = ctx.view, 0
    debts = list_owed(view, member, ctx.environment.day, asset)
    limit = min(at_most, find_free(view, member, asset)) if debts else 0
    for owed in debts:
        if not owed.periods:
            reduce_owed(view, owed, 0)
        elif taken < limit:
            taken += take_charges(ctx, member, (reduce_owed(view, owed, limit - taken),))
    return taken
