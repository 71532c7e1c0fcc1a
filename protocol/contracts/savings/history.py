"""What a correction of interest must know of the past (version 4), since a contract cannot read the journal.

A past balance is today's, less the movements since. Credited interest is a movement only with tiers and
regular savings, where a correction depends on the whole balance. Crediting other products writes nothing.
"""

from typing import Annotated, Final

from protocol.contracts.savings.records import ID, Exact, Product, ProductKind
from protocol.contracts.savings.rules import SavingsRules
from protocol.contracts.treasury.value_dates import VALUE_DAYS_MAX
from protocol.money import check_amount
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Balance, Uint32
from protocol.vm.view import View

KEPT_DAYS: Final = 2 * VALUE_DAYS_MAX + 366
"""Covers a deposit that is posted late and reversed late, and the longest interest period before it."""


class DayMovement(Record):
    """The net movement of a savings account on each value date."""

    amount: Balance = 0
    put_in: Annotated[Balance, "of it, what counts as the member's contribution"] = 0
    posted: Annotated[Uint32, "on which money was last backdated to this day; 0: never"] = 0

    def add(self, other: "DayMovement") -> "DayMovement":
        """Return the sum of two movements."""
        amount, put_in = self.amount + other.amount, self.put_in + other.put_in
        check_amount(max(abs(amount), abs(put_in)))
        return DayMovement(amount, put_in, max(self.posted, other.posted))


class YearFraction(Record):
    """The part of a minor unit that a product had earned at a year's end, beyond what the books show."""

    earned: Exact = 0


DAYS: Final = Table(ID, 110, "day_movement", (uint_key("account", 32), uint_key("day", 32)), DayMovement)
YEAR_FRACTIONS: Final = Table(
    ID, 111, "year_fraction", (uint_key("product", 16), uint_key("year", 16)), YearFraction
)


def note_movement(ctx: Context, number: int, product: Product, day: int, movement: DayMovement) -> None:
    """Add a movement to a day of an account. A new day replaces one that is no longer needed."""
    if product.kind == ProductKind.FOR_A_TERM or not SavingsRules.of(ctx).value_dates:
        return
    view, key = ctx.view, DAYS.key(number, day)
    known = DAYS.get(view, key)
    DAYS.put(view, key, movement if known is None else known.add(movement))
    if known is None and (first := find_first_day(view, number, day)) < ctx.environment.day - KEPT_DAYS:
        DAYS.delete(view, DAYS.key(number, first))


def find_first_day(view: View, number: int, default: int) -> int:
    """Return the day of an account's oldest movement on record."""
    return next((DAYS.parts(key)[1] for key, _ in DAYS.scan(view, number)), default)


def read_movements(view: View, number: int, first_day: int) -> dict[int, DayMovement]:
    """Return the movements of an account from a day on, by day."""
    return {
        DAYS.parts(key)[1]: row for key, row in DAYS.scan(view, number, start=DAYS.key(number, first_day))
    }
