"""Lists with a row for each member: balances, late loans, tax kept back, and the list of a plan.

Without names a member has the number of the year, and rows are in the order of those numbers.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, partial
from itertools import pairwise
from typing import Final, TypeAlias

from node.backoffice.accounting.source import Source, date_of, refuse
from node.backoffice.disclosure import compute_year_numbers, load_year_secret
from node.backoffice.risk.portfolio import CurrentLoans, PastLoans, Portfolio, list_products
from node.backoffice.surplus.allocation import compute_list
from node.backoffice.surplus.balances import Year
from node.client.exports.report_table import Cell, Column, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.postings import owner_of
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.surplus import records as surplus
from protocol.contracts.surplus.notes import find_changed
from protocol.contracts.treasury.general import GeneralClass, general_key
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
_HELD: Final = (
    (savings.ADDRESS_OF, Chart.SAVINGS),
    (savings.ADDRESS_OF, Chart.TERM_DEPOSITS),
    (shares.ADDRESS_OF, Chart.SHARE_CAPITAL),
    (shares.ADDRESS_OF, Chart.ESCROW),
)
"""Owner and class of the columns after the free balance."""

_Row: TypeAlias = tuple[int, Sequence[Cell]]
"""A member, and the cells after the name."""


def tabulate_balances(source: Source) -> Table:
    """Return what each member has and owes at the end of the last day; the sums are those of the classes."""
    return _tabulate_sums(source, source.place.tr("Balances of members"), BALANCES, sum_balances(source))


def sum_balances(source: Source) -> dict[int, Counter[int]]:
    """Return each member's amounts at the end of the last day, by their places in `BALANCES`."""
    day, saver_of = source.last_day, _make_saver_finder(source)
    held: dict[int, Counter[int]] = defaultdict(Counter)
    for key, __ in source.books.state.scan(ACCOUNT.prefix):
        name = AccountName.from_key(key[len(ACCOUNT.prefix) :])
        is_free = name.class_ == Chart.FREE_BALANCE
        if name.asset != source.asset or not (is_free or (name.owner, name.class_) in _HELD):
            continue
        if balance := source.find_balance(name.key, day):
            if is_free:
                held[source.member_of.get(name.owner, NOBODY)][0] += balance
            else:
                member = saver_of(name.key) if name.owner == savings.ADDRESS_OF else name.sub
                held[member][1 + _HELD.index((name.owner, name.class_))] += balance
    for member, owed in (+_load_portfolio(source).owed).items():
        held[member][1 + len(_HELD)] += owed
    return held


def tabulate_late_loans(source: Source) -> Table:
    """Return the loans that were late at the end of the last day; their numbers come with the names."""
    day, products = source.last_day, list_products(source.books.view, source.asset)
    rows: list[_Row] = []
    for loan, debt in sorted(_load_portfolio(source).debts.items()):
        if debt.unpaid_day < day:
            late = (date_of(debt.unpaid_day), day - debt.unpaid_day, source.figure(debt.principal))
            number = loan if source.options.find_name else None
            rows.append((debt.member, (number, products[debt.product].name, *late)))
    columns = make_columns(
        loan=_("loan", "column of a member list"),
        product=_("product", "column of a member list"),
        due_since=_("due since", "column of a member list"),
        days_late=_("days late", "column of a member list"),
        principal=_("principal", "column of a member list"),
    )
    return tabulate_members(source, source.place.tr("Late loans"), columns, rows, day)


def tabulate_tax(source: Source) -> Table:
    """Return the tax that was kept back from each member in the days, and the interest that it was on."""
    kept: dict[int, Counter[int]] = defaultdict(Counter)
    for member, gross, tax in _walk_interest(source):
        kept[member].update({0: gross, 1: tax, 3: tax})
    for posting in source.walk_days(
        general_key(GeneralClass.TAX, source.asset), source.first_day, source.last_day
    ):
        if posting.code == PostingCode.SURPLUS_TAX and owner_of(posting.contra) == surplus.ADDRESS_OF:
            kept[surplus.read_member(posting.ref)].update({2: posting.amount, 3: posting.amount})
    columns = make_columns(
        interest=_("interest", "column of a member list"),
        tax_on_interest=_("tax on interest", "column of a member list"),
        tax_on_surplus=_("tax on surplus", "column of a member list"),
        tax=_("tax", "column of the tax list"),
    )
    return _tabulate_sums(source, source.place.tr("Tax kept back"), columns, kept)


def _walk_interest(source: Source) -> Iterator[tuple[int, int, int]]:
    """Yield member, interest and tax of each crediting with tax: the leg after the tax names the account."""
    saver_of = _make_saver_finder(source)
    for key, __ in savings.PRODUCTS.scan(source.books.view):
        owed = account_key(
            savings.ADDRESS_OF, Chart.INTEREST_PAYABLE, source.asset, *savings.PRODUCTS.parts(key)
        )
        for after, tax in pairwise([None, *source.walk_days(owed, source.first_day, source.last_day)]):
            if tax is not None and tax.code == PostingCode.SAVINGS_TAX:
                if (
                    after is not None
                    and after.code == PostingCode.SAVINGS_INTEREST
                    and after.height == tax.height
                ):
                    yield saver_of(after.contra), after.amount + tax.amount, tax.amount
                else:
                    yield NOBODY, tax.amount, tax.amount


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
    rows: Iterable[_Row] = (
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


def _load_portfolio(source: Source) -> Portfolio:
    today = CurrentLoans(source.asset).catch_up(source.books)
    return PastLoans(source.books, source.asset, today).go_back(source.last_day)


def _make_saver_finder(source: Source) -> Callable[[bytes], int]:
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


def _tabulate_sums(
    source: Source, title: str, columns: Sequence[Column], sums: dict[int, Counter[int]]
) -> Table:
    """Return amounts by member and column, with a last row of totals."""
    places = range(len(columns))
    rows = [(member, [source.figure(amounts[at]) for at in places]) for member, amounts in sums.items()]
    table = tabulate_members(source, title, columns, rows, source.last_day)
    totals = [source.figure(sum(amounts[at] for amounts in sums.values())) for at in places]
    return Table(title, table.columns, [*table.rows, (None, source.place.tr("total"), *totals)])


def tabulate_members(
    source: Source, title: str, columns: Sequence[Column], rows: Iterable[_Row], day: int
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
