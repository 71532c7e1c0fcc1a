"""The principal and the days overdue of each loan, from which every screen and report sums its risk figures.

A loan is overdue by the days since its oldest unpaid instalment fell due, once the grace has ended. The
principal of a past day is today's, less what the journal has moved since, plus the year's cut-off.
"""

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import partial
from heapq import heappop, heappush, merge
from operator import attrgetter
from typing import NamedTuple

from node.backoffice.risk.day_balances import Books, NoJournal
from node.common.i18n.message import _
from node.common.journal.postings import Posting, format_day
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.due_days import find_due_day
from protocol.contracts.lending.pay_days import apply_loan_pay_day
from protocol.contracts.lending.product_records import PRODUCTS, Product, ledger_key, options_of
from protocol.contracts.lending.records import (
    ARCHIVE,
    DAY_NEVER,
    HELD_DAYS,
    INSTALMENTS,
    STATES,
    TOTALS,
    Instalment,
    StoredState,
    get_loan,
    get_state,
)
from protocol.contracts.lending.rest_days import RestDays
from protocol.contracts.lending.year_positions import YEAR_POSITIONS, YearPosition
from protocol.finance.provisioning import count_days_past_due
from protocol.vm.view import View


class Debt(NamedTuple):
    """A loan that is out.

    Args:
        unpaid_day: on which its oldest unpaid row is or was due.
        grace_days: of that row, with days of rest.
    """

    member: int
    product: int
    principal: int
    unpaid_day: int
    grace_days: int = 0
    is_rescheduled: bool = False

    def count_days_overdue(self, day: int) -> int:
        """Count its days overdue on a day; 0 within the grace."""
        return count_days_past_due(self.unpaid_day, day, self.grace_days)


class LoanTotals(NamedTuple):
    """The running loans of a currency, their principal, and their allowance with the products' floors."""

    loans: int
    principal: int
    allowance: int


class Portfolio:
    """The loans that are out in one currency, with what each member owes."""

    def __init__(self) -> None:
        self.debts: dict[int, Debt] = {}
        self.owed: Counter[int] = Counter()
        self._by_unpaid_day: defaultdict[int, dict[int, Debt]] = defaultdict(dict)

    def put(self, loan: int, debt: Debt | None) -> None:
        """Note how a loan stands; one without principal leaves."""
        if old := self.debts.pop(loan, None):
            self.owed[old.member] -= old.principal
            del self._by_unpaid_day[old.unpaid_day][loan]
        if debt and debt.principal:
            self.owed[debt.member] += debt.principal
            self.debts[loan] = self._by_unpaid_day[debt.unpaid_day][loan] = debt

    def walk_late(self, day: int, least_days: int) -> Iterator[tuple[int, Debt]]:
        """Walk the loans that are at least so many days late, with those days; it looks at no others."""
        for unpaid_day, debts in self._by_unpaid_day.items():
            if day - unpaid_day >= least_days:
                overdue = ((debt.count_days_overdue(day), debt) for debt in debts.values())
                yield from (one for one in overdue if one[0] >= least_days)

    def sum_at_risk(self, day: int, least_days: int) -> tuple[int, int]:
        """Return the number and the principal of the loans that are at least so many days overdue."""
        principals = [debt.principal for _, debt in self.walk_late(day, least_days)]
        return len(principals), sum(principals)


def list_products(view: View, asset: int) -> dict[int, Product]:
    """List the loan products of a currency by number."""
    return {PRODUCTS.parts(key)[0]: row.terms for key, row in PRODUCTS.scan(view) if row.terms.asset == asset}


def sum_totals(view: View, asset: int) -> LoanTotals:
    """Add up the sums that the ledger keeps for each product."""
    totals = [row for one in list_products(view, asset) if (row := TOTALS.get(view, TOTALS.key(one)))]
    allowance = sum(sum(one.class_allowance) + one.floor_allowance for one in totals)
    return LoanTotals(sum(one.loans for one in totals), sum(one.principal for one in totals), allowance)


def list_year_positions(books: Books, day: int) -> dict[int, YearPosition]:
    """List by loan what the ledger has recorded of a day, if that is the last of a year."""
    rows = YEAR_POSITIONS.scan(books.view, books.find_ended_year(day)) if books.is_year_end(day) else ()
    return {YEAR_POSITIONS.parts(key)[1]: row for key, row in rows}


def read_portfolio(books: Books, asset: int, day: int) -> Portfolio:
    """Read the portfolio at the end of one day.

    Raises:
        NoJournal: the day lies before what this node has.
    """
    return PastLoans(books, asset, CurrentLoans(asset).catch_up(books)).go_back(day)


class CurrentLoans:
    """The portfolio of the newest block. After one walk of all loans it reads only those that changed."""

    def __init__(self, asset: int) -> None:
        self._asset, self._portfolio = asset, Portfolio()
        self._height: int | None = None

    def catch_up(self, books: Books) -> Portfolio:
        """Return the portfolio of these books, which are not older than those of the last call."""
        view, height, self._height = books.view, self._height, None
        if height is not None and height >= books.state.oldest():
            undone = (books.state.undo(later) or {} for later in range(height + 1, books.state.height + 1))
            keys = {key for changed in undone for key in changed if key.startswith(STATES.prefix)}
            states = ((key, STATES.get(view, key)) for key in keys)
        else:
            self._portfolio, states = Portfolio(), ((key, row) for key, row in STATES.scan(view))
        products = list_products(view, self._asset)
        for key, stored in states:
            books.pulse()
            (loan,) = STATES.parts(key)
            self._portfolio.put(loan, read_debt(view, loan, stored, products))
        self._height = books.state.height
        return self._portfolio


def read_debt(view: View, loan: int, stored: StoredState | None, products: dict[int, Product]) -> Debt | None:
    """Return a loan of one of some products as it stands now, if it has principal outstanding."""
    if stored is None or stored.product not in products or not stored.state.principal_out:
        return None
    state, record, unpaid_day = stored.state, get_loan(view, loan), DAY_NEVER
    advance = state.advance  # It pays the next instalments on their days, even if the daily job comes later.
    for __, row in INSTALMENTS.scan(view, loan, start=INSTALMENTS.key(loan, state.unpaid_n)):
        advance -= row.owed
        if advance < 0:
            unpaid_day = row.due_day
            break
    grace = _find_grace(view, loan, products[stored.product], unpaid_day)
    return Debt(record.member, stored.product, state.principal_out, unpaid_day, grace, record.reschedules > 0)


def _find_grace(view: View, loan: int, product: Product, due_day: int) -> int:
    if due_day == DAY_NEVER or not options_of(product).skips_rest_days:
        return product.grace_days
    rest_days = RestDays(view, loan, product.grace_days, get_state(view, loan).as_of)
    return rest_days.find(due_day).last_day - due_day


class _History(NamedTuple):
    """From when until when each late instalment of a loan was unpaid, and its first rescheduling."""

    arrears: list[tuple[int, int]]
    rescheduled_day: int


class PastLoans:
    """A portfolio that goes back in time.

    Cost: the rows of each loan that was out, once, and the journal of class 1110 since the day.
    """

    def __init__(self, books: Books, asset: int, today: Portfolio) -> None:
        self._books, self._today, self._portfolio = books, today, Portfolio()
        self._products = list_products(books.view, asset)
        accounts = [ledger_key(Chart.LOANS, product, number) for number, product in self._products.items()]
        self._asset, self._accounts = asset, accounts
        self._postings = merge(*map(books.walk_back, accounts), key=attrgetter("time"), reverse=True)
        self._next: Posting | None = None
        self._histories: dict[int, _History] = {}
        self._cut_off = Counter[int]()
        self._ends: list[tuple[int, int]] = []  # a heap of (-day on which its standing changed, loan)
        self._is_begun = False

    def go_back(self, day: int) -> Portfolio:
        """Return the portfolio at the end of a day that is not after that of the last call.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        if day >= self._books.last_day:
            return self._today
        self._books.check_journal(day)
        moved: Counter[int] = Counter()
        if not self._is_begun:
            moved.update({loan: debt.principal for loan, debt in self._today.debts.items()})
            self._next, self._is_begun = next(self._postings, None), True
        while self._next is not None and self._next.time >= self._books.find_midnight(day + 1):
            if self._next.code == PostingCode.BROUGHT_IN:
                raise refuse_before_import(day, self._books.find_day(self._next.height))
            moved[int.from_bytes(self._next.ref, "big")] -= self._next.signed
            self._next = next(self._postings, None)
        while self._ends and -self._ends[0][0] > day:
            moved[heappop(self._ends)[1]] += 0
        positions = list_year_positions(self._books, day)
        moved.subtract(self._cut_off)
        self._cut_off = Counter(dict.fromkeys(positions, 0))  # so that the next call reads these loans again
        for row in self._books.list_cut_off(self._asset, day):
            if row.account in self._accounts:
                self._cut_off[row.loan] += row.debit
        moved.update(self._cut_off)
        for loan, more in moved.items():
            self._books.pulse()
            self._move(loan, more, day, positions.get(loan))
        return self._portfolio

    def _move(self, loan: int, more: int, day: int, position: YearPosition | None) -> None:
        view, debt = self._books.view, self._portfolio.debts.get(loan)
        if debt is None and not more:
            return
        record, principal = debt or get_loan(view, loan), more + (debt.principal if debt else 0)
        product = self._products[record.product]
        if position is not None:
            unpaid_day = day - position.days_overdue if position.days_overdue else DAY_NEVER
            standing = (unpaid_day, 0, position.is_rescheduled)
        else:
            arrears, rescheduled_day = self._load_history(loan, product, day)
            unpaid_day = min((due for due, end in arrears if end > day), default=DAY_NEVER)
            standing = (unpaid_day, _find_grace(view, loan, product, unpaid_day), rescheduled_day <= day)
        self._portfolio.put(loan, Debt(record.member, record.product, principal, *standing))

    def _load_history(self, loan: int, product: Product, day: int) -> _History:
        if loan not in self._histories:
            history = self._histories[loan] = _read_history(self._books.view, loan, product)
            for end in (history.rescheduled_day, *[until for _, until in history.arrears]):
                if end <= day:
                    heappush(self._ends, (-end, loan))
        return self._histories[loan]


def _read_history(view: View, loan: int, product: Product) -> _History:
    record, end, product = get_loan(view, loan), DAY_NEVER, apply_loan_pay_day(view, loan, product)
    rows, arrears = INSTALMENTS.scan(view, loan), []
    for schedule in range(record.reschedules, -1, -1):
        first: Instalment | None = None
        for __, row in rows:
            first = first or row
            until = min(row.paid_day if row.is_paid else DAY_NEVER, end)
            if until > row.due_day:
                arrears.append((row.due_day, until))
            if until == DAY_NEVER:
                break  # the rows after it are due later
        if not schedule:
            break
        if schedule == record.reschedules:
            end = record.restructured - HELD_DAYS
        elif first is not None:  # only the day of the last reschedule is kept; others follow from their rows
            end = bisect_left(range(first.due_day), first.due_day, key=partial(find_due_day, product, row=1))
        rows = ARCHIVE.scan(view, loan, schedule)
    return _History(arrears, end)


def refuse_before_import(day: int, opening_day: int) -> NoJournal:
    """Return the error for a day before the loans of the previous system came in."""
    why = _("the loans were imported from the previous system on {day}.", day=format_day(opening_day))
    return NoJournal(day, why, opening_day)
