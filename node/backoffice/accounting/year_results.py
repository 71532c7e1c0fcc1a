"""Results and balance sheet, beside the same days of last year and the budget.

Unlike the journal they count what was booked late in the year that it belongs to, and no
closing changes them.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from typing import Final

from node.backoffice.accounting.source import Source, refuse
from node.backoffice.risk.budget import load_budget, read_planned_income
from node.backoffice.risk.day_balances import NoJournal, find_month_end
from node.client.exports.class_names import name_class
from node.client.exports.report_table import Cell, Figure, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.account_names import list_names
from protocol.contracts.treasury.general import general_key
from protocol.contracts.treasury.records import ADDRESS_OF, CLOSING_SUB, FUNDS, LINES, Line
from protocol.contracts.treasury.years import get_calendar, is_income_or_cost
from protocol.money import Rounding, add_months, mul_div

_BESIDE_LAST_YEAR: Final = make_columns(
    class_=_("class", "column of a financial statement"),
    name=_("name", "column of a financial statement"),
    amount=_("amount", "column of a financial statement"),
    last_year=_("last year", "column of a financial statement"),
    difference=_("difference", "column of a financial statement"),
    per_cent=_("per cent", "column of a financial statement"),
)
_BESIDE_BUDGET: Final = make_columns(
    budget=_("budget", "column of a financial statement"),
    budget_difference=_("budget difference", "column of a financial statement"),
    budget_per_cent=_("budget per cent", "column of a financial statement"),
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
    lines, named = _list_lines(source, year), _compare_named(source, first)
    planned = _load_planned_income(source, year)
    if lines:
        planned[Chart.EXPENSES] = sum(line.amount for line in lines.values())
    rows: list[tuple[Cell, ...]] = []
    totals: list[tuple[int, int, int | None]] = []
    for leading, words in ((4, tr("income")), (5, tr("cost"))):
        classes = sorted(one for one in {*now, *before, *planned, *named} if one // 1_000 == leading)
        for one in classes:
            rows.append(_compare(source, one, name_class(one, tr), now[one], before[one], planned.get(one)))
            rows += named.get(one, [])
            rows += _walk_lines(source, lines if one == Chart.EXPENSES else {}, first)
        budget = [planned[one] for one in classes if one in planned]
        totals.append(
            (sum(now[c] for c in classes), sum(before[c] for c in classes), sum(budget) if budget else None)
        )
        rows.append(_compare(source, None, words, *totals[-1]))
    (income, old_income, planned_income), (cost, old_cost, planned_cost) = totals
    planned_result = None if planned_income is None else planned_income - (planned_cost or 0)
    rows.append(_compare(source, None, tr("result"), income - cost, old_income - old_cost, planned_result))
    return Table(tr("Results"), (*_BESIDE_LAST_YEAR, *_BESIDE_BUDGET), rows)


def tabulate_balance_sheet(source: Source) -> Table:
    """Return what the co-op owns and owes at the end of the last day.

    Raises:
        OperationError: books.no_journal.
    """
    tr, rows = source.place.tr, list[tuple[Cell, ...]]()
    (now, result), (before, old_result) = (
        _load_sheet(source, d) for d in (source.last_day, _year_before(source.last_day))
    )

    def add(class_: int | None, words: str, amount: int, last_year: int) -> None:
        rows.append(_compare(source, class_, words, amount, last_year, None)[: len(_BESIDE_LAST_YEAR)])

    sums = (tr("assets"), tr("liabilities"), tr("equity"))
    for leading, words in enumerate(sums, 1):
        classes = sorted(
            one for one in {*now, *before} if one // 1_000 == leading and (now[one] or before[one])
        )
        for one in classes:
            add(one, name_class(one, tr), now[one], before[one])
        more, old_more = (result, old_result) if leading == 3 else (0, 0)
        if leading == 3:
            add(None, tr("result of the year"), result, old_result)
        add(
            None,
            words,
            sum(now[one] for one in classes) + more,
            sum(before[one] for one in classes) + old_more,
        )
    return Table(tr("Balance sheet"), _BESIDE_LAST_YEAR, rows)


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
    return sum({4: 1, 5: -1}.get(one // 1_000, 0) * balance for one, balance in balances.items())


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


def _compare_named(source: Source, first: int) -> dict[int, list[tuple[Cell, ...]]]:
    """Return by class the rows of the named accounts that have an amount in either year."""
    now, earlier = sum_named(source, first - 1, source.last_day), _year_before(first - 1)
    try:
        before = sum_named(source, earlier, _year_before(source.last_day))
    except NoJournal:
        before = None
    rows = defaultdict(list)
    for account, name in list_names(source.books.view, source.asset).items():
        last_year = None if before is None else before[account]
        if now[account] or last_year:
            words = source.place.tr("of it: {name}", name=name)
            rows[account[0]].append(_compare(source, None, words, now[account], last_year, None))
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


def _walk_lines(source: Source, lines: Mapping[int, Line], first: int) -> Iterator[tuple[Cell, ...]]:
    for number, line in lines.items():
        account = account_key(ADDRESS_OF, Chart.EXPENSES, source.asset, number)
        spent = source.find_balance(account, source.last_day) - source.find_balance(account, first - 1)
        words = source.place.tr("of it: {name}", name=line.name)
        yield _compare(source, None, words, spent, None, line.amount)


def _compare(
    source: Source, class_: int | None, words: str, amount: int, last_year: int | None, budget: int | None
) -> tuple[Cell, ...]:
    cells: list[Cell] = [class_, words, source.figure(amount)]
    for other in (last_year, budget):
        if other is None:
            cells += [None] * 3
            continue
        more = amount - other
        bp = mul_div(abs(more), 10_000, abs(other), Rounding.HALF_EVEN) if other else None
        cells += [
            source.figure(other),
            source.figure(more),
            None if bp is None else Figure(bp if more > 0 else -bp, 2),
        ]
    return tuple(cells)
