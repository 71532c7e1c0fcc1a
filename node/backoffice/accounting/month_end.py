"""The checks with which a treasurer ends a month, as far as the books can tell."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from node.backoffice.accounting.checklist import (
    check_bank,
    sum_suspense,
)
from node.backoffice.accounting.tills import Till
from node.backoffice.risk.day_balances import Books, find_month_end
from protocol.contracts.controls.imprest import get_last_review
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.treasury.bookings import BOOKINGS, OPEN_BOOKINGS
from protocol.contracts.treasury.records import OPEN_PAYMENTS, PAYMENTS, get_fund, get_line
from protocol.money import date_from_days
from protocol.vm.view import View

CLOSING_DAYS: Final = 10
"""For so many days of a month, the checks are those of the month before."""


class Check(NamedTuple):
    """A check, and what is left to do for it: a number of items, or an amount. 0 means that it is done."""

    kind: str
    left: int


class MonthEnd(NamedTuple):
    """The checks of the month that ends on a day."""

    last_day: int
    checks: list[Check]


def check_month(books: Books, asset: int, tills: Sequence[Till]) -> MonthEnd:
    """Check the month that is being closed. Cost: what is open, and a row for each class."""
    view, today = books.view, books.last_day
    day_of_month = date_from_days(today)[2]
    has_ended = day_of_month <= CLOSING_DAYS and today - day_of_month >= books.find_day(0)
    last_day = today - day_of_month if has_ended else find_month_end(today)
    # A month that has ended needs the statement of its last day. Until then, any of its days will do.
    statement_day = last_day if has_ended else today - day_of_month + 1
    sums = books.sum_until(asset, today)
    checks = [
        Check("trial_balance", abs(sum(one.debits - one.credits for one in sums.values()))),
        Check("bank", len(check_bank(books, asset, statement_day, last_day))),
        Check("tills", sum(one.state != "closed" for one in tills)),
        Check("entries", _count_entries(view, asset)),
        Check("payments", _count_payments(view, asset)),
        Check("suspense", sum_suspense(books, asset, today)),
    ]
    if ControlsRules.after(view).imprest_limits:
        # A review in a month's closing days belongs to the month before.
        review_day = last_day if has_ended else min(today, statement_day + CLOSING_DAYS)
        checks.append(Check("review", int(get_last_review(view).time < books.find_midnight(review_day))))
    return MonthEnd(last_day, checks)


def _count_entries(view: View, asset: int) -> int:
    rows = (
        BOOKINGS.get(view, BOOKINGS.key(number)) for (number,) in BOOKINGS.scan_index(view, OPEN_BOOKINGS)
    )
    return sum(row is not None and row.entry.asset == asset for row in rows)


def _count_payments(view: View, asset: int) -> int:
    rows = (
        PAYMENTS.get(view, PAYMENTS.key(number)) for _, number in PAYMENTS.scan_index(view, OPEN_PAYMENTS)
    )
    return sum(
        row is not None and get_fund(view, get_line(view, row.line).fund).asset == asset for row in rows
    )
