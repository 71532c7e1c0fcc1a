"""The report `dormant`: the balances of inactive members by years, for the return on unclaimed assets."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from node.backoffice.accounting.dormant import find_last_activity
from node.backoffice.accounting.member_lists import (
    BALANCE_CLASSES,
    BALANCES,
    NOBODY,
    OTHER_BALANCES,
    sum_balances,
    tabulate_members,
)
from node.backoffice.accounting.source import Source, date_of, refuse
from node.client.exports.report_table import Cell, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from protocol.contracts.activity import find_activity
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.members.records import Member
from protocol.contracts.surplus.records import CLAIMS
from protocol.money import add_months, date_from_days

_INACTIVITY: Final = make_columns(
    years_inactive=_("years inactive", "column of a member list"),
    last_activity=_("last activity", "column of a member list"),
    dormant_since=_("dormant since", "column of a member list"),
)
_AMOUNTS: Final = (
    *BALANCES,
    *make_columns(unclaimed_surplus=_("unclaimed surplus", "column of a member list")),
    *OTHER_BALANCES,
)
_SURPLUS_AT: Final = len(BALANCE_CLASSES)
_PLACES: Final = (*range(len(BALANCES)), _SURPLUS_AT, *range(len(BALANCES), _SURPLUS_AT))
"""Where the amounts of a member have each column."""


class _Inactive(NamedTuple):
    """An inactive member.

    Args:
        years: full ones since the day of the last activity.
        dormant_day: None if the member is not dormant.
        amounts: by their `_PLACES`.
    """

    member: int
    years: int
    last_day: int
    dormant_day: int | None
    amounts: Counter[int]


def tabulate_dormant(source: Source) -> Table:
    """Return the members with a balance who are dormant or have been inactive for a year, the longest first.

    Each number of years has its total. Days come only with the names, since they would identify a member.

    Raises:
        OperationError: export.period, since the chain keeps only the last activity of each member.
    """
    today, tr = source.books.last_day, source.place.tr
    if source.last_day < today:
        why = _("dormant members can be listed only as of today, {day}.", day=format_day(today))
        raise refuse("export.period", why, _("leave out --to-day"))
    found, title = _list_inactive(source), tr("Dormant members")
    cells = [(one.member, _list_cells(source, one)) for one in found]
    table = tabulate_members(source, title, (*_INACTIVITY, *_AMOUNTS), cells, today)
    by_years = defaultdict[Cell, list[Sequence[Cell]]](list)
    for row in table.rows:
        by_years[row[2]].append(row)
    rows: list[Sequence[Cell]] = []
    for years in sorted({one.years for one in found}, reverse=True):
        sums = _sum_figures(source, [one for one in found if one.years == years])
        rows += [*by_years[years], (None, tr("subtotal"), years, None, None, *sums)]
    total = (None, tr("total"), None, None, None, *_sum_figures(source, found))
    return Table(title, table.columns, [*rows, total])


def _list_inactive(source: Source) -> list[_Inactive]:
    books, held, found = source.books, sum_balances(source), []
    for key, claim in CLAIMS.scan(books.view):
        account, asset, __ = CLAIMS.parts(key)
        if asset == source.asset:
            held.setdefault(source.member_of.get(account, NOBODY), Counter())[_SURPLUS_AT] += claim.amount
    held.pop(NOBODY, None)
    for number, amounts in held.items():
        member = source.members[number]
        activity = find_activity(books.view, member.account)
        is_dormant = activity is not None and activity.is_dormant(books.time)
        dormant_day = books.day_of(activity.dormant_from) if activity and is_dormant else None
        last_day = books.day_of(find_last_activity(books.view, member.account))
        if activity is None or not activity.is_imported_dormant:
            last_day = max(last_day, books.find_day(member.joined_height))  # of the admission or the import
        if is_dormant or _count_years(last_day, books.last_day):
            last_day = _find_later_deposit(source, member, last_day, dormant_day)
        years = _count_years(last_day, books.last_day)
        if is_dormant or years:
            found.append(_Inactive(number, years, last_day, dormant_day, amounts))
    return found


def _find_later_deposit(source: Source, member: Member, last_day: int, dormant_day: int | None) -> int:
    """Return the day of a later cash deposit, which only the journal has if no dormancy rule was in force.

    As under the rule, a deposit into an account that is dormant already does not count.
    """
    for posting in source.books.walk_back(account_key(member.account, Chart.FREE_BALANCE, source.asset)):
        day = source.books.day_of(posting.time)
        if day <= last_day:
            break
        if posting.code == PostingCode.CASH_IN and (dormant_day is None or day < dormant_day):
            return day
    return last_day


def _count_years(first_day: int, last_day: int) -> int:
    """Count the full years from one day to another."""
    years = date_from_days(last_day)[0] - date_from_days(first_day)[0]
    return years if add_months(first_day, 12 * years) <= last_day else years - 1


def _list_cells(source: Source, one: _Inactive) -> list[Cell]:
    days = [
        date_of(day) if day is not None and source.options.find_name else None
        for day in (one.last_day, one.dormant_day)
    ]
    return [one.years, *days, *_sum_figures(source, (one,))]


def _sum_figures(source: Source, members: Iterable[_Inactive]) -> list[Cell]:
    sums = Counter[int]()
    for one in members:
        sums.update(one.amounts)
    return [source.figure(sums[place]) for place in _PLACES]
