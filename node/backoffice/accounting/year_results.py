"""Results and balance sheet, beside the same days of last year and the budget.

Unlike the journal they count what was booked late in the year that it belongs to, and no
closing changes them.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Final

from node.backoffice.accounting.source import Source, refuse
from node.backoffice.accounting.statement_rows import (
    BESIDE_BUDGET,
    BESIDE_LAST_YEAR,
    Amounts,
    Section,
    StatementRows,
)
from node.backoffice.risk.budget import load_budget, read_planned_income
from node.backoffice.risk.day_balances import NoJournal, find_month_end
from node.client.exports.class_names import name_class
from node.client.exports.report_table import Table
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.account_names import list_names
from protocol.contracts.treasury.general import general_key
from protocol.contracts.treasury.records import ADDRESS_OF, CLOSING_SUB, FUNDS, LINES, Line
from protocol.contracts.treasury.years import get_calendar, is_income_or_cost
from protocol.money import add_months

_RESULTS: Final = (
    Section(4, _("Income", "heading"), _("Total income"), _("income")),
    Section(5, _("Expenses", "heading"), _("Total expenses"), _("cost")),
)
_EQUITY: Final = Section(3, _("Equity", "heading"), _("Total equity"), _("equity"))
_BALANCE_SHEET: Final = (
    Section(1, _("Assets", "heading"), _("Total assets"), _("assets")),
    Section(2, _("Liabilities", "heading"), _("Total liabilities"), _("liabilities")),
    _EQUITY,
)


def tabulate_results(source: Source) -> Table:
    """Return income and cost of some days of a business year; without a first day, from its beginning.

    Raises:
        OperationError: export.period; those of the budget; books.no_journal.
    """
    tr, calendar, last = source.place.tr, get_calendar(source.books.view), source.last_day
    year = calendar.compute_year(last)
    first = calendar.compute_first_day(year) if source.days.first is None else source.days.first
    if calendar.compute_year(first) != year:
        raise refuse(
            "export.period",
            _("an income statement must cover a period within one financial year."),
            _(
                "omit --from-day, or specify a day from {first} to {last}",
                first=format_day(calendar.compute_first_day(year)),
                last=format_day(last),
            ),
        )
    now = sum_results(source, first - 1, last)
    before = sum_results(source, _year_before(first - 1), _year_before(last))
    lines, planned = _list_lines(source, year), _load_planned_income(source, year)
    parts = _list_named(source, first)
    if lines:
        planned[Chart.EXPENSES] = sum(line.amount for line in lines.values())
        parts[Chart.EXPENSES] += _walk_lines(source, lines, first)
    rows, budgets = StatementRows(source, (*BESIDE_LAST_YEAR, *BESIDE_BUDGET)), []
    for section in _RESULTS:
        rows.add_heading(section.heading)
        classes = sorted(one for one in {*now, *before, *planned, *parts} if one // 1_000 == section.digit)
        for one in classes:
            rows.add("account", one, name_class(one, tr), Amounts(now[one], before[one], planned.get(one)))
            for name, amounts in parts[one]:
                rows.add_part(name, amounts)
            rest = now[one] - sum(amounts.amount for __, amounts in parts[one])
            if rows.has_headings and parts[one] and rest:
                rows.add_part(tr("not in a named account"), Amounts(rest))
        budget = [planned[one] for one in classes if one in planned]
        budgets.append(sum(budget) if budget else None)
        total = Amounts(_add_up(now, section.digit), _add_up(before, section.digit), budgets[-1])
        rows.add_total(section.total, section.plain_total, total)
    planned_income, planned_cost = budgets
    planned_result = None if planned_income is None else planned_income - (planned_cost or 0)
    result = Amounts(_compute_result(now), _compute_result(before), planned_result)
    rows.add_total(_("Net surplus or loss"), _("result"), result)
    return rows.tabulate(tr("Results"))


def tabulate_balance_sheet(source: Source) -> Table:
    """Return what the co-op owns and owes at the end of the last day.

    Raises:
        OperationError: books.no_journal.
    """
    tr, rows = source.place.tr, StatementRows(source, BESIDE_LAST_YEAR)
    (now, result), (before, old_result) = (
        _load_sheet(source, d) for d in (source.last_day, _year_before(source.last_day))
    )
    for section in _BALANCE_SHEET:
        rows.add_heading(section.heading)
        for one in sorted({*now, *before}):
            if one // 1_000 == section.digit and (now[one] or before[one]):
                rows.add("account", one, name_class(one, tr), Amounts(now[one], before[one]))
        if section is _EQUITY:
            rows.add("account", None, tr("result of the year"), Amounts(result, old_result))
            now[Chart.SURPLUS] += result
            before[Chart.SURPLUS] += old_result
        total = Amounts(_add_up(now, section.digit), _add_up(before, section.digit))
        rows.add_total(section.total, section.plain_total, total)
    if rows.has_headings:
        total = Amounts(_add_up(now, 2, 3), _add_up(before, 2, 3))
        rows.add("total", None, tr("Total liabilities and equity"), total)
    return rows.tabulate(tr("Balance sheet"))


def _add_up(balances: Mapping[int, int], *digits: int) -> int:
    return sum(balance for one, balance in balances.items() if one // 1_000 in digits)


def _load_planned_income(source: Source, year: int) -> dict[int, int]:
    view, asset, options = source.books.view, source.asset, source.options
    budget = load_budget(view, options.home, asset, year, options.budget)
    offset = source.books.genesis.utc_offset_seconds
    return read_planned_income(view, budget, asset, year, offset).amounts if budget else {}


def _load_sheet(source: Source, day: int) -> tuple[Counter[int], int]:
    """Return the balances of a day, with all earlier results in the surplus, and the result of its year."""
    calendar, balances = get_calendar(source.books.view), _load_balances(source, day)
    result = _compute_result(
        sum_results(source, calendar.compute_first_day(calendar.compute_year(day)) - 1, day)
    )
    balances[Chart.SURPLUS] += _compute_result(balances) - result
    return balances, result


def _compute_result(balances: Mapping[int, int]) -> int:
    return _add_up(balances, 4) - _add_up(balances, 5)


def _load_balances(source: Source, day: int) -> Counter[int]:
    """Return the balances at the end of a day, with what was booked afterwards for a year that had ended."""
    return Counter(source.books.list_balances(source.asset, day))


def sum_named(source: Source, before: int, last: int) -> Counter[tuple[int, int]]:
    """Return the income or expense of each named account after one day up to another, by class and number."""
    sums = Counter[tuple[int, int]]()
    for class_, sub in list_names(source.books.view, source.asset):
        account = general_key(class_, source.asset, sub)
        sums[class_, sub] = source.find_balance(account, last) - source.find_balance(account, before)
    return sums


def _list_named(source: Source, first: int) -> defaultdict[int, list[tuple[str, Amounts]]]:
    """Return by class the named accounts that have an amount in either year.

    A node that began with a snapshot has the classes of earlier months, but not their accounts.
    """
    now, before = Counter[tuple[int, int]](), None
    with suppress(NoJournal):
        now = sum_named(source, first - 1, source.last_day)
        before = sum_named(source, _year_before(first - 1), _year_before(source.last_day))
    rows = defaultdict(list)
    for account, name in list_names(source.books.view, source.asset).items():
        last_year = None if before is None else before[account]
        if now[account] or last_year:
            rows[account[0]].append((name, Amounts(now[account], last_year)))
    return rows


def sum_results(source: Source, before: int, last: int) -> Counter[int]:
    """Return income and cost by class after one day up to another, without closings of version 1."""
    old, found = _load_balances(source, before), Counter[int]()
    for class_, balance in _load_balances(source, last).items():
        if is_income_or_cost(class_):
            closed = source.books.walk_back(account_key(ADDRESS_OF, class_, source.asset, CLOSING_SUB))
            swept = sum(one.signed for one in closed if before < source.books.day_of(one.time) <= last)
            found[class_] = balance - old[class_] - swept
    return Counter({class_: amount for class_, amount in found.items() if amount})


def _year_before(day: int) -> int:
    """Return the same day of the year before; that of a month's end is a month's end."""
    earlier = add_months(day, -12)
    return find_month_end(earlier) if day == find_month_end(day) else earlier


def _list_lines(source: Source, year: int) -> dict[int, Line]:
    view = source.books.view
    funds = {FUNDS.parts(key)[0] for key, fund in FUNDS.scan(view) if fund.asset == source.asset}
    return {
        LINES.parts(key)[0]: line
        for key, line in LINES.scan(view)
        if line.year == year and line.fund in funds
    }


def _walk_lines(source: Source, lines: Mapping[int, Line], first: int) -> Iterator[tuple[str, Amounts]]:
    for number, line in lines.items():
        account = account_key(ADDRESS_OF, Chart.EXPENSES, source.asset, number)
        spent = source.find_balance(account, source.last_day) - source.find_balance(account, first - 1)
        yield line.name, Amounts(spent, budget=line.amount)
