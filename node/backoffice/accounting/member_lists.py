"""Lists with a row for each member: balances and the list of a plan, and the form that all such lists have.

Without names a member has the number of the year, and rows are in the order of those numbers.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from functools import cache, partial
from typing import Final, TypeAlias

from node.backoffice.accounting.source import Source, refuse
from node.backoffice.disclosure import compute_year_numbers, load_year_secret
from node.backoffice.loans.loan_book import LoanBook
from node.backoffice.risk.past_balances import Moment, PastBalances
from node.backoffice.surplus.allocation import compute_list
from node.backoffice.surplus.balances import Year
from node.client.exports.report_table import Cell, Column, Table, make_columns
from node.common.i18n.message import _
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.surplus import records as surplus
from protocol.contracts.surplus.notes import find_changed
from protocol.money import date_from_days
from protocol.types import Address

NOBODY: Final = 0
"""Stands for all who are no members, and for what cannot be traced to one."""

_WHO: Final = make_columns(
    member=_("member", "column of a member list"),
    name=_("name", "column of a member list"),
)
BALANCES: Final = make_columns(
    free_balance=_("free balance", "column of a member list"),
    savings=_("savings", "column of a member list"),
    term_deposits=_("term deposits", "column of a member list"),
    shares=_("shares", "column of a member list"),
    instalments=_("instalments", "column of a member list"),
    loans=_("loans", "column of a member list"),
)
OTHER_BALANCES: Final = make_columns(
    loan_advances=_("paid in advance on loans", "column of a member list"),
    reversed_payments=_("owed for reversed payments", "column of a member list"),
)
BALANCE_CLASSES: Final[tuple[int, ...]] = (
    Chart.FREE_BALANCE,
    Chart.SAVINGS,
    Chart.TERM_DEPOSITS,
    Chart.SHARE_CAPITAL,
    Chart.ESCROW,
    Chart.LOANS,
    Chart.ESCROW,
    Chart.OWED_BY_MEMBERS,
)
"""The general ledger account of each column of the members' balances."""
_LOANS_AT: Final = BALANCE_CLASSES.index(Chart.LOANS)

MemberRow: TypeAlias = tuple[int, Sequence[Cell]]
"""A member, and the cells after the name."""


def tabulate_balances(source: Source) -> Table:
    """Return what each member has and owes at the end of the last day; the sums are those of the classes."""
    columns = (*BALANCES, *OTHER_BALANCES)
    return tabulate_sums(source, source.place.tr("Balances of members"), columns, sum_balances(source))


def sum_balances(source: Source, loans: LoanBook | None = None) -> dict[int, Counter[int]]:
    """Return each member's amounts at the end of the last day, by their places in `BALANCE_CLASSES`.

    Args:
        loans: the loan book of that day, if its amounts are the ones to be added up.
    """
    books, day, saver_of = source.books, source.last_day, make_saver_finder(source)
    books.check_journal(day)
    balances = PastBalances(books, source.peek, source.asset, Moment(day, books.find_height(day + 1) - 1))
    held: dict[int, Counter[int]] = defaultdict(Counter)
    for name, balance in balances.walk(BALANCE_CLASSES):
        is_own = name.class_ in (Chart.FREE_BALANCE, Chart.OWED_BY_MEMBERS)
        if is_own or name.owner in (savings.ADDRESS_OF, shares.ADDRESS_OF):
            if is_own:
                member = source.member_of.get(name.owner, NOBODY)
            else:
                member = saver_of(name.key) if name.owner == savings.ADDRESS_OF else name.sub
            held[member][BALANCE_CLASSES.index(name.class_)] += balance
    if loans is None:
        owed = [(one.member, one.principal, one.advance) for one in balances.walk_loans()]
    else:
        owed = [(row.member, row.amounts.principal, row.amounts.advance) for row in loans.rows]
    for member, principal, advance in owed:
        if principal or advance:
            held[member].update({_LOANS_AT: principal, _LOANS_AT + 1: advance})
    return held


def tabulate_plan(source: Source) -> Table:
    """Return the list of a plan, computed from this node's journal and held against its root.

    Raises:
        OperationError: export.plan, export.differs, books.no_journal.
    """
    books, (number, plan) = source.books, _find_plan(source)
    books.check_journal(plan.first_day - 1)
    year = Year(plan.first_day, books.genesis.utc_offset_seconds, surplus.is_dated(books.view, number))
    payout = compute_list(books.store, plan.terms, year)
    if plan.summary not in (None, payout.summary):
        raise refuse(
            "export.differs",
            _(
                "the allocation that this node computes differs from the one confirmed for distribution plan "
                "{plan}.",
                plan=number,
            ),
            _("check this node: coopd db check --books"),
        )
    lines = plan.terms.lines
    rows: Iterable[MemberRow] = (
        (r.member, (lines[r.line - 1].name, r.points, *map(source.figure, (r.gross, r.tax, r.kept, r.paid))))
        for r in payout.rows
    )
    columns = make_columns(
        line=_("line", "column of a member list"),
        points=_("points", "column of a member list"),
        gross=_("gross", "column of a member list"),
        tax=_("tax", "column of a member list"),
        kept=_("kept", "column of a member list"),
        paid=_("paid", "column of a member list"),
    )
    title = source.place.tr("Plan {plan}", plan=number)
    return tabulate_members(source, title, columns, rows, plan.last_day)


def _find_plan(source: Source) -> tuple[int, surplus.Plan]:
    """Return the plan that was named, else the declared or else the newest one of the newest year."""
    view, wanted = source.books.view, source.options.plan
    plans = [(surplus.PLANS.parts(key)[0], plan) for key, plan in surplus.PLANS.scan(view)]
    plans = [
        (n, plan)
        for n, plan in plans
        if plan.terms.asset == source.asset and find_changed(view, n, plan) is None
    ]
    fitting = [(n, plan) for n, plan in plans if wanted in (0, n)]
    if not fitting:
        raise refuse(
            "export.plan",
            _(
                "there is no such distribution plan in this currency, or its patronage has since been "
                "recorded again."
            ),
            _(
                "specify one of these with --plan: {numbers}",
                numbers=", ".join(str(number) for number, _ in plans[-20:]) or "-",
            ),
        )
    return max(fitting, key=lambda one: (one[1].terms.year, one[1].declared_day, one[0]))


def make_saver_finder(source: Source) -> Callable[[bytes], int]:
    """Return what finds the member of a savings account in the ledger."""
    return cache(partial(_find_saver, source))


def _find_saver(source: Source, account: bytes) -> int:
    """Return whose a savings account is or was; one that version 1 closed has paid into a free balance."""
    view, number = source.books.view, AccountName.from_key(account).sub
    row = savings.ACCOUNTS.get(view, savings.ACCOUNTS.key(number)) or savings.CLOSED.get(
        view, savings.CLOSED.key(number)
    )
    if row is not None:
        return row.member
    contras = (AccountName.from_key(posting.contra) for posting in source.books.walk_back(account))
    owner = next((contra.owner for contra in contras if contra.class_ == Chart.FREE_BALANCE), Address(b""))
    return source.member_of.get(owner, NOBODY)


def tabulate_sums(
    source: Source, title: str, columns: Sequence[Column], sums: dict[int, Counter[int]]
) -> Table:
    """Return amounts by member and column, with a last row of totals."""
    places = range(len(columns))
    rows = [(member, [source.figure(amounts[at]) for at in places]) for member, amounts in sums.items()]
    table = tabulate_members(source, title, columns, rows, source.last_day)
    totals = [source.figure(sum(amounts[at] for amounts in sums.values())) for at in places]
    return Table(title, table.columns, [*table.rows, (None, source.place.tr("total"), *totals)])


def tabulate_members(
    source: Source, title: str, columns: Sequence[Column], rows: Iterable[MemberRow], day: int
) -> Table:
    """Put number and name before each row; the numbers are those of the calendar year of a day."""
    members, find_name = source.members, source.options.find_name
    numbers: dict[int, int] | dict[int, str] = {member: member for member in members}
    if find_name is None:
        numbers = compute_year_numbers(load_year_secret(source.options.home, date_from_days(day)[0]), members)
    listed: list[tuple[Cell, ...]] = []
    for member, cells in sorted(rows, key=lambda row: (row[0] == NOBODY, numbers.get(row[0], 0))):
        if member == NOBODY:
            listed.append((None, source.place.tr("others"), *cells))
        else:
            listed.append((numbers[member], find_name(members[member]) if find_name else None, *cells))
    return Table(title, (*_WHO, *columns), listed)
