"""The key figures of a co-op, from the totals that the state keeps. Nothing here reads a member's records."""

from typing import Final, NamedTuple

from node.backoffice.risk.day_balances import Books, Sums, find_month_end
from node.backoffice.risk.portfolio import list_products
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.months import find_closing
from protocol.contracts.lending.records import TOTALS
from protocol.contracts.members.status import count_eligible
from protocol.money import add_months, date_from_days
from protocol.vm.view import View

MONTHS_SHOWN: Final = 12
_SAVINGS: Final = (Chart.SAVINGS, Chart.TERM_DEPOSITS)


class Month(NamedTuple):
    """Balances at the end of the month that ends on a day; for the running month, as they are now."""

    last_day: int
    savings: int
    loans: int


class KeyFigures(NamedTuple):
    """How large a co-op is.

    Args:
        members_before: at the end of last month; None if this node does not know them.
        months: oldest first, none of them before the founding.
    """

    members: int
    members_before: int | None
    loans: int
    months: list[Month]


def read_key_figures(books: Books, asset: int) -> KeyFigures:
    """Read the key figures. Cost: a few rows for each month and each loan product."""
    view, today = books.view, books.last_day
    first_of_month = today - date_from_days(today)[2] + 1
    is_known = books.first_day < first_of_month
    before = count_eligible(view, books.find_height(first_of_month) - 1) if is_known else None
    totals = (TOTALS.get(view, TOTALS.key(product)) for product in list_products(view, asset))
    ends = (find_month_end(add_months(today, -back)) for back in reversed(range(MONTHS_SHOWN)))
    months = [
        Month(day, _sum_at(view, asset, day, *_SAVINGS), _sum_at(view, asset, day, Chart.LOANS))
        for day in ends
        if day >= books.find_day(0)
    ]
    loans = sum(one.loans for one in totals if one is not None)
    return KeyFigures(count_eligible(view, books.state.height), before, loans, months)


def _sum_at(view: View, asset: int, month_end: int, *classes: int) -> int:
    year, month, _ = date_from_days(month_end)
    closings = ((one, find_closing(view, asset, one, year * 100 + month)) for one in classes)
    return sum(Sums(closing.debits, closing.credits).compute_balance(one) for one, closing in closings)
