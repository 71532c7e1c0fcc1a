"""Who owes what and since when it is late: today, kept up to date block by block, and on past days.

A loan is as many days late as its oldest row that was due and not wholly paid; days of grace do not count
here. A past day is today's principal less what the journal moved since, and the days on which rows were paid.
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
from protocol.contracts.lending.product_records import PRODUCTS, Product, ledger_key
from protocol.contracts.lending.records import (
    ARCHIVE,
    DAY_NEVER,
    HELD_DAYS,
    INSTALMENTS,
    STATES,
    Instalment,
    StoredState,
    get_loan,
)
from protocol.vm.view import View


class Debt(NamedTuple):
    """A loan that is out.

    Args:
        unpaid_day: on which its oldest unpaid row is or was due.
    """

    member: int
    product: int
    principal: int
    unpaid_day: int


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
                yield from ((day - unpaid_day, debt) for debt in debts.values())


def list_products(view: View, asset: int) -> dict[int, Product]:
    """List the loan products of a currency by number."""
    return {PRODUCTS.parts(key)[0]: row.terms for key, row in PRODUCTS.scan(view) if row.terms.asset == asset}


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
            is_out = stored is not None and stored.product in products and stored.state.principal_out
            self._portfolio.put(loan, _read_debt(view, loan, stored) if stored and is_out else None)
        self._height = books.state.height
        return self._portfolio


def _read_debt(view: View, loan: int, stored: StoredState) -> Debt:
    rows = INSTALMENTS.scan(view, loan, start=INSTALMENTS.key(loan, stored.state.unpaid_n))
    unpaid_day = next((row.due_day for _, row in rows if not row.is_paid), DAY_NEVER)
    return Debt(get_loan(view, loan).member, stored.product, stored.state.principal_out, unpaid_day)


class PastLoans:
    """A portfolio that goes back in time.

    Cost: the rows of each loan that was out, once, and the journal of class 1110 since the day.
    """

    def __init__(self, books: Books, asset: int, today: Portfolio) -> None:
        self._books, self._today, self._portfolio = books, today, Portfolio()
        self._products = list_products(books.view, asset)
        accounts = [ledger_key(Chart.LOANS, product, number) for number, product in self._products.items()]
        self._postings = merge(*map(books.walk_back, accounts), key=attrgetter("time"), reverse=True)
        self._next: Posting | None = None
        self._arrears: dict[int, list[tuple[int, int]]] = {}
        self._ends: list[tuple[int, int]] = []  # a heap of (-day on which an arrear ended, loan)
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
            if self._next.code != PostingCode.LOAN_MOVED:
                raise _brought_in(day, self._books.find_day(self._next.height))
            moved[int.from_bytes(self._next.ref, "big")] -= self._next.signed
            self._next = next(self._postings, None)
        while self._ends and -self._ends[0][0] > day:
            moved[heappop(self._ends)[1]] += 0
        for loan, more in moved.items():
            self._books.pulse()
            self._move(loan, more, day)
        return self._portfolio

    def _move(self, loan: int, more: int, day: int) -> None:
        debt = self._portfolio.debts.get(loan)
        if debt is None:
            record = get_loan(self._books.view, loan)
            debt = Debt(record.member, record.product, 0, DAY_NEVER)
        if loan not in self._arrears:
            self._arrears[loan] = list(_walk_arrears(self._books.view, loan, self._products[debt.product]))
            for __, end in self._arrears[loan]:
                if end <= day:
                    heappush(self._ends, (-end, loan))
        unpaid_day = min((due for due, end in self._arrears[loan] if end > day), default=DAY_NEVER)
        self._portfolio.put(loan, debt._replace(principal=debt.principal + more, unpaid_day=unpaid_day))


def _walk_arrears(view: View, loan: int, product: Product) -> Iterator[tuple[int, int]]:
    """Yield the day on which a row was due and the day on which it was paid or replaced, if that is later."""
    record, end, product = get_loan(view, loan), DAY_NEVER, apply_loan_pay_day(view, loan, product)
    rows = INSTALMENTS.scan(view, loan)
    for schedule in range(record.reschedules, -1, -1):
        first: Instalment | None = None
        for __, row in rows:
            first = first or row
            until = min(row.paid_day if row.is_paid else DAY_NEVER, end)
            if until > row.due_day:
                yield row.due_day, until
            if until == DAY_NEVER:
                break  # the rows after it are due later
        if schedule == record.reschedules:
            end = record.restructured - HELD_DAYS
        elif first is not None:  # only the day of the last reschedule is kept; others follow from their rows
            end = bisect_left(range(first.due_day), first.due_day, key=partial(find_due_day, product, row=1))
        rows = ARCHIVE.scan(view, loan, schedule)


def _brought_in(day: int, opening_day: int) -> NoJournal:
    why = _("the loans were imported from the previous system on {day}.", day=format_day(opening_day))
    return NoJournal(day, why, opening_day)
