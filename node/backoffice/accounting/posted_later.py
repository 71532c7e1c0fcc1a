"""What is dated up to a day and was posted after it. Months have no cut-off, so this ties them to the bank.

Cost: every journal row that has a value date is read.
"""

from collections import Counter
from dataclasses import replace
from typing import Final

from node.backoffice.accounting.business_years import load_trial_balance
from node.backoffice.accounting.source import Source
from node.backoffice.risk.day_balances import find_month_end
from node.client.exports.class_names import name_class
from node.client.exports.report_table import Cell, Figure, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.model import Days
from node.common.journal.postings import asset_of, class_of
from protocol.contracts.treasury.value_dates import DATED_ROWS
from protocol.contracts.treasury.years import get_calendar

_COLUMNS: Final = make_columns(
    class_=_("class", "column of a trial balance"),
    name=_("name", "column of a trial balance"),
    by_posting_day=_("by day of posting"),
    posted_later=_("posted later"),
    by_value_date=_("by value date"),
)


def sum_posted_later(source: Source) -> dict[int, int]:
    """Return by class the debits less credits that the reports of the last day leave out."""
    books, day, sums = source.books, source.last_day, Counter[int]()
    year_end = get_calendar(books.view).compute_last_day(books.find_ended_year(day))
    for key, row in DATED_ROWS.scan(books.view) if day < books.last_day else ():
        books.pulse()
        is_cut_off = row.value_day <= year_end and not row.is_year_closed
        if row.value_day <= day < row.posted and not is_cut_off:
            account = DATED_ROWS.parts(key)[0]
            if asset_of(account) == source.asset:
                sums[class_of(account)] += row.debit
    return {class_: debit for class_, debit in sorted(sums.items()) if debit}


def tabulate_posted_later(source: Source) -> Table:
    """Return each affected account's balance in the trial balance, without and with those entries."""
    tr, calendar = source.place.tr, get_calendar(source.books.view)
    year = Days(calendar.compute_first_day(calendar.compute_year(source.last_day)), source.last_day)
    closing = {row.class_: row.closing for row in load_trial_balance(replace(source, days=year))}
    rows: list[tuple[Cell, ...]] = []
    sums = sum_posted_later(source)
    for class_, later in sums.items():
        posted = closing.get(class_, 0)
        rows.append((class_, name_class(class_, tr), *map(source.figure, (posted, later, posted + later))))
    rows.append((None, tr("total"), None, source.figure(sum(sums.values())), None))
    return Table(tr("Posted later"), _COLUMNS, rows)


def list_remarks(source: Source) -> list[tuple[str, Figure | None]]:
    """List what stands under a statement: that it goes by the day of posting, and what a month leaves out."""
    tr, books, day = source.place.tr, source.books, source.last_day
    if books.find_ended_year(day) != books.find_ended_year(day - 1):
        return []
    remarks: list[tuple[str, Figure | None]] = [
        (tr("Within a financial year, entries count on the day of posting."), None)
    ]
    later = sum_posted_later(source) if day == find_month_end(day) else {}
    if later:
        remarks.append((tr("Dated up to the last day and posted later (debits less credits):"), None))
    remarks += [(f"{one} {name_class(one, tr)}", source.figure(debit)) for one, debit in later.items()]
    return remarks
