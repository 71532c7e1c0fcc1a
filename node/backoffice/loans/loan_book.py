"""The loan book: a row for each loan at the end of a day, with the amounts that the ledger has booked for it.

Principal and days overdue are those of the portfolio, from which every figure of risk is summed. The other
amounts of a past day are today's, less what the journal has posted for the loan since, plus the cut-off.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import takewhile
from typing import Final, NamedTuple

from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.portfolio import list_products, list_year_positions, read_portfolio
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.claim_release import count_released
from protocol.contracts.lending.product_records import ledger_key
from protocol.contracts.lending.records import CLAIMS, STATES, TOTALS, State, Total, get_loan
from protocol.contracts.lending.replay import recall
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.year_positions import compute_accrued

_CLASSES: Final = (
    Chart.INTEREST_RECEIVABLE,
    Chart.PENALTIES_RECEIVABLE,
    Chart.ESCROW,
    Chart.LOSS_ALLOWANCE,
    Chart.RECOVERIES,
    Chart.PROVISIONS,
)


class LoanAmounts(NamedTuple):
    """A part of accounts 1110, 1120, 1130, 2040 and 1190, and a written-off debt that is still owed."""

    principal: int = 0
    interest: int = 0
    penalties: int = 0
    advance: int = 0
    allowance: int = 0
    written_off: int = 0


class LoanRow(NamedTuple):
    """A loan with any balance."""

    loan: int
    member: int
    product: int
    days_overdue: int
    is_rescheduled: bool
    amounts: LoanAmounts


class LoanBook(NamedTuple):
    """The loans of a currency at the end of a day.

    Args:
        general_allowance: by product, what its floor requires beyond the allowances of its loans.
        unallocated_interest: the rest of account 1120, which accrues for whole products. Today and at a
            year's end it is only rounding.
    """

    rows: list[LoanRow]
    general_allowance: dict[int, int]
    unallocated_interest: int

    @property
    def totals(self) -> LoanAmounts:
        """Return the sums, which are the balances of the accounts."""
        shared = LoanAmounts(
            interest=self.unallocated_interest, allowance=sum(self.general_allowance.values())
        )
        return LoanAmounts(*map(sum, zip(shared, *[row.amounts for row in self.rows], strict=True)))


def read_loan_book(books: Books, asset: int, day: int) -> LoanBook:
    """Read the loan book of a day. Cost: all loans, and their journal since that day.

    Raises:
        NoJournal: the day lies before what this node has, or before the loans were imported.
    """
    return _Reader(books, asset, min(day, books.last_day)).read()


class _Reader:
    def __init__(self, books: Books, asset: int, day: int) -> None:
        view = books.view
        self._books, self._asset, self._day = books, asset, day
        self._products, self._rules = list_products(view, asset), LendingRules.after(view)
        self._totals = {one: TOTALS.get(view, TOTALS.key(one)) or Total() for one in self._products}
        self._debts = read_portfolio(books, asset, day).debts
        self._positions = list_year_positions(books, day)
        self._is_year_end = books.is_year_end(day)
        self._is_interest_exact = day == books.last_day or (
            self._is_year_end and self._rules.year_end_figures
        )
        # Debits less credits since the day, by product, loan and class. The general allowance has loan 0.
        self._later = defaultdict[tuple[int, int], Counter[int]](Counter)
        self._interest_paid, self._interest_cut_off = Counter[int](), Counter[int]()
        if day < books.last_day:
            self._read_journal()

    def read(self) -> LoanBook:
        rows = list(self._walk_rows())
        floors = {
            product: amount
            for product, total in self._totals.items()
            if (amount := total.floor_allowance + self._later[product, 0][Chart.LOSS_ALLOWANCE])
        }
        booked = self._books.list_balances(self._asset, self._day).get(Chart.INTEREST_RECEIVABLE, 0)
        rest = booked - sum(row.amounts.interest for row in rows)
        # More than a minor unit for each loan is no rounding, and must show as a difference.
        is_wrong = self._is_interest_exact and abs(rest) > len(rows)
        return LoanBook([row for row in rows if any(row.amounts)], floors, 0 if is_wrong else rest)

    def _read_journal(self) -> None:
        books, end = self._books, self._books.find_midnight(self._day + 1)
        accounts = {
            ledger_key(one, terms, product): (product, one)
            for product, terms in self._products.items()
            for one in _CLASSES
        }
        for account, (product, account_class) in accounts.items():
            for posting in takewhile(lambda one: one.time >= end, books.walk_back(account)):
                loan = int.from_bytes(posting.ref, "big")
                debit = -posting.amount if posting.is_credit else posting.amount
                self._later[product, loan][account_class] += debit
                if (account_class, posting.code) == (Chart.INTEREST_RECEIVABLE, PostingCode.LOAN_MOVED):
                    self._interest_paid[loan] -= debit
        for row in books.list_cut_off(self._asset, self._day):
            if row.account in accounts:
                product, account_class = accounts[row.account]
                self._later[product, row.loan][account_class] -= row.debit
                if account_class == Chart.INTEREST_RECEIVABLE:
                    self._interest_cut_off[row.loan] += row.debit

    def _walk_rows(self) -> Iterator[LoanRow]:
        view = self._books.view
        for key, stored in STATES.scan(view):
            self._books.pulse()
            (number,), state, product = STATES.parts(key), stored.state, stored.product
            if product not in self._products or (loan := get_loan(view, number)).start > self._day:
                continue
            debt, later = self._debts.get(number), self._later[product, number]
            amounts = LoanAmounts(
                debt.principal if debt else 0,
                self._find_interest(number, product, state),
                state.penalty_booked - later[Chart.PENALTIES_RECEIVABLE],
                state.advance + later[Chart.ESCROW],
                state.allowance + later[Chart.LOSS_ALLOWANCE],
                self._find_claim(number, state, later),
            )
            days = debt.count_days_overdue(self._day) if debt else 0
            yield LoanRow(number, loan.member, product, days, bool(debt and debt.is_rescheduled), amounts)

    def _find_interest(self, number: int, product: int, state: State) -> int:
        """A day's interest is booked in the next night, which counts for the day only at a year's end."""
        if number in self._positions:
            return self._positions[number].interest + self._interest_cut_off[number]
        terms, until = (
            self._products[product],
            min(self._totals[product].as_of, self._day + self._is_year_end),
        )
        if state.as_of <= self._day:
            return compute_accrued(terms, state, until)
        self._is_interest_exact = False
        book = recall(self._books.view, self._rules, number, self._day, self._books.last_day)
        if book is None:
            return 0
        # The replay goes by value dates, so it includes payments that had not been posted yet.
        unposted = book.state.interest_paid - (state.interest_paid - self._interest_paid[number])
        return max(compute_accrued(terms, book.state, until) + unposted, 0)

    def _find_claim(self, number: int, state: State, later: Counter[int]) -> int:
        """The state of a written-off loan is that of the day of its write-off."""
        claim = CLAIMS.get(self._books.view, CLAIMS.key(number))
        if claim is None or state.as_of > self._day:
            return 0
        released = count_released(self._books.view, number, self._day)
        return claim.left + released - later[Chart.RECOVERIES] - later[Chart.PROVISIONS]
