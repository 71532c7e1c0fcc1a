"""Closings: what the class totals were at the end of each month, so that a period is one difference.

The first leg of a month copies the totals of its asset aside, so a leg of any other day costs one look, and
no month needs a job. Months are written 202611; a month in which nothing moved has the closing before it.

*Source*: docs/internals/ledger.md#books.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import ID, TOTAL, TURNS, Total, Turns
from protocol.money import date_from_days, days_from_date
from protocol.params import AMOUNT_MAX
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View

MONTH_LAST: Final = 999_912
MONTH: Final = Integer("month", 197_001, MONTH_LAST)

Month: TypeAlias = Annotated[int, MONTH]
Balances: TypeAlias = tuple[tuple[int, int], ...]
"""(class, balance) of each class in use."""


class OpenMonth(Record):
    """The month that is open."""

    month: Annotated[Uint32, "of the newest leg, as 202611"]
    last_day: Annotated[Uint32, "of that month"]


class Closing(Record):
    """Posted sums of a class at the end of each month in which the asset moved, newest first."""

    debits_posted: Amount = 0
    credits_posted: Amount = 0
    debits_turns: Uint32 = 0
    credits_turns: Uint32 = 0

    @classmethod
    def of(cls, total: Total, turns: Turns) -> "Closing":
        """Return the closing that a class would have now."""
        return cls(total.debits_posted, total.credits_posted, turns.debits, turns.credits)

    @property
    def debits(self) -> int:
        """Return all that was ever debited."""
        return self.debits_posted + self.debits_turns * (AMOUNT_MAX + 1)

    @property
    def credits(self) -> int:
        """Return all that was ever credited."""
        return self.credits_posted + self.credits_turns * (AMOUNT_MAX + 1)

    @property
    def debit_balance(self) -> int:
        """Return debits less credits."""
        return self.debits - self.credits

    def compute_balance(self, account_class: int) -> int:
        """Compute debits less credits for 1xxx, 5xxx and 9xxx, else the reverse."""
        return self.debit_balance if account_class // 1_000 in (1, 5, 9) else -self.debit_balance


BOOK: Final = Table(ID, 8, "book", (uint_key("asset", 32),), OpenMonth)
CLOSINGS: Final = Table(
    ID, 9, "closing", (uint_key("asset", 32), uint_key("class", 16), uint_key("month_from_last", 32)), Closing
)


def open_month(view: View, asset: bytes, day: int) -> None:
    """Keep the closings of the month before, when a leg is the first of another one."""
    book = BOOK.peek(view, BOOK.prefix + asset)
    if book is not None:
        if day <= book.last_day:
            return
        _close(view, int.from_bytes(asset, "big"), book.month)
    year, month, _ = date_from_days(day)
    last_day = days_from_date(year + month // 12, month % 12 + 1, 1) - 1
    view.put(BOOK.prefix + asset, BOOK.write(OpenMonth(month=year * 100 + month, last_day=last_day)))


def _close(view: View, asset: int, month: int) -> None:
    for key, row in list(view.scan(TOTAL.key(asset))):
        _, account_class = TOTAL.parts(key)
        closing = Closing.of(TOTAL.read(row), TURNS.peek(view, TURNS.key(asset, account_class)) or Turns())
        view.put(CLOSINGS.key(asset, account_class, MONTH_LAST - month), CLOSINGS.write(closing))


def find_closing(view: View, asset: int, account_class: int, month: int) -> Closing:
    """Return all that was ever debited and credited to a class up to the end of a month. One seek."""
    book = BOOK.get(view, BOOK.key(asset))
    if book is None:
        return Closing()
    if month >= book.month:
        total = TOTAL.get(view, TOTAL.key(asset, account_class)) or Total()
        return Closing.of(total, TURNS.get(view, TURNS.key(asset, account_class)) or Turns())
    start = CLOSINGS.key(asset, account_class, MONTH_LAST - month)
    for _, closing in CLOSINGS.scan(view, asset, account_class, start=start):
        return closing
    return Closing()


def list_changes(view: View, asset: int, before: int, until: int) -> Balances:
    """Return (class, credits less debits) of what moved after a month, up to the end of another."""
    found: list[tuple[int, int]] = []
    for key, _ in TOTAL.scan(view, asset):
        _, account_class = TOTAL.parts(key)
        first, last = (find_closing(view, asset, account_class, month) for month in (before, until))
        found.append((account_class, first.debit_balance - last.debit_balance))
    return tuple(found)


def month_before(month: int) -> int:
    """Return the month before one."""
    return month - 1 if month % 100 > 1 else month - 89
