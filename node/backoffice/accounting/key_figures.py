"""The key figures of a co-op, from the totals that the state keeps. Nothing here reads a member's records."""

from typing import Final, NamedTuple

from node.backoffice.risk.day_balances import Books, find_month_end
from node.backoffice.risk.indicators import sum_classes
from node.backoffice.risk.portfolio import sum_totals
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.status import count_eligible
from protocol.money import add_months, date_from_days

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
    """Read the key figures. Cost: a row for each class and month, and for each loan product."""
    view, today = books.view, books.last_day
    first_of_month = today - date_from_days(today)[2] + 1
    is_known = books.first_day < first_of_month
    before = count_eligible(view, books.find_height(first_of_month) - 1) if is_known else None
    ends = (find_month_end(add_months(today, -back)) for back in reversed(range(MONTHS_SHOWN)))
    months = [_read_month(books, asset, day) for day in ends if day >= books.find_day(0)]
    loans = sum_totals(view, asset).loans
    return KeyFigures(count_eligible(view, books.state.height), before, loans, months)


def _read_month(books: Books, asset: int, month_end: int) -> Month:
    balances = books.list_balances(asset, month_end)
    return Month(month_end, sum_classes(balances, *_SAVINGS), sum_classes(balances, Chart.LOANS))
