"""The trial balance of a period as the financial statements see it.

It differs from the sums of the journal in three ways. Income and expenses begin each business year at zero,
and the results of earlier years stand in the surplus. An entry that was posted late counts in the year to
which it belongs. Closing entries are left out, unless the post-closing trial balance is asked for.
"""

from collections import Counter
from collections.abc import Iterator
from typing import TypeAlias

from node.backoffice.accounting.class_sums import ClassRow, sum_adjusted, sum_journal
from node.backoffice.accounting.source import Source, refuse
from node.backoffice.accounting.year_results import sum_results
from node.common.i18n.message import _
from node.common.journal.postings import class_of
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.treasury.records import YEARS, surplus_key
from protocol.contracts.treasury.years import get_calendar

_Adjustment: TypeAlias = tuple[int, int, int]
"""A class, and what is added to its debits and to its credits."""


def load_trial_balance(source: Source) -> list[ClassRow]:
    """Load the trial balance; without a first day it is the sum of the general ledger since the founding.

    Raises:
        OperationError: export.period for the post-closing trial balance of an open year; as `sum_journal`.
    """
    if source.days.first is None:
        return sum_adjusted(source)
    posted = sum_journal(source)
    first = min(source.first_day, source.last_day + 1)
    opening = _restart_results(source, Counter({row.class_: row.opening for row in posted}), first)
    debits = Counter({row.class_: row.debits for row in posted})
    credits = Counter({row.class_: row.credits for row in posted})
    for class_, debit, credit in _list_adjustments(source, first):
        debits[class_] += debit
        credits[class_] += credit
    rows = [ClassRow(one, opening[one], debits[one], credits[one]) for one in sorted({*opening, *debits})]
    rows = _close(source, rows) if source.options.post_closing else rows
    return [row for row in rows if row.opening or row.debits or row.credits]


def _is_nominal(class_: int) -> bool:
    return class_ // 1_000 in (4, 5)


def _restart_results(source: Source, posted: Counter[int], first: int) -> Counter[int]:
    """Return the opening balances, in which income and expenses are those of the running year alone."""
    calendar, opening = get_calendar(source.books.view), posted.copy()
    opening.update(source.books.sum_late(source.asset, first - 1))
    this_year = sum_results(source, calendar.compute_first_day(calendar.compute_year(first)) - 1, first - 1)
    for class_ in filter(_is_nominal, sorted({*opening, *this_year})):
        balance = this_year[class_] if class_ // 1_000 == 5 else -this_year[class_]
        opening[Chart.SURPLUS] += opening[class_] - balance
        opening[class_] = balance
    return opening


def list_late_adjustments(source: Source) -> Iterator[_Adjustment]:
    """Add the entries that were posted later for the period, and take out those of earlier years."""
    for day, sign in ((source.last_day, 1), (min(source.first_day - 1, source.last_day), -1)):
        for class_, balance in _sum_late(source, day).items():
            yield class_, sign * max(balance, 0), sign * max(-balance, 0)


def _list_adjustments(source: Source, first: int) -> Iterator[_Adjustment]:
    """Move the late entries into their years, and take out all closing entries."""
    yield from list_late_adjustments(source)
    for posting in source.walk_days(surplus_key(source.asset), first, source.last_day):
        if posting.code == PostingCode.YEAR_CLOSED:
            yield class_of(posting.debit), -posting.amount, 0
            yield class_of(posting.credit), 0, -posting.amount


def _sum_late(source: Source, day: int) -> Counter[int]:
    """Add up the late entries by class. A late closing entry cancels against its other side, the surplus."""
    sums = Counter[int]()
    for class_, balance in source.books.sum_late(source.asset, day).items():
        sums[Chart.SURPLUS if class_ in (Chart.INCOME_CLOSED, Chart.COST_CLOSED) else class_] += balance
    return sums


def _close(source: Source, rows: list[ClassRow]) -> list[ClassRow]:
    """Add the entries that move income and expenses into the surplus."""
    year = source.options.year
    if YEARS.get(source.books.view, YEARS.key(source.asset, year)) is None:
        raise refuse(
            "export.period",
            _("the year {year} is not closed.", year=year),
            _("omit --post-closing, or close the year first"),
        )
    by_class = {Chart.SURPLUS: ClassRow(Chart.SURPLUS, 0, 0, 0)} | {row.class_: row for row in rows}
    for row in rows:
        if _is_nominal(row.class_):
            by_class[row.class_] = _post(row, -row.closing)
            by_class[Chart.SURPLUS] = _post(by_class[Chart.SURPLUS], row.closing)
    return sorted(by_class.values())


def _post(row: ClassRow, debit: int) -> ClassRow:
    """Return a row with one more debit, or with a credit if the amount is negative."""
    return row._replace(debits=row.debits + max(debit, 0), credits=row.credits + max(-debit, 0))
