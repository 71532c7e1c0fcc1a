"""Which accounts and loans a member's statement covers, and the day on which it can begin."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Final

from node.backoffice.counter.accounts import (
    SAVINGS,
    Holder,
    MemberLoan,
    list_accounts,
    list_loans,
    read_loan,
)
from node.backoffice.counter.journal import Books, place_of
from node.backoffice.counter.transactions import name_account
from node.common.journal.postings import Posting
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.lending.records import LOANS
from protocol.contracts.member_claims import claim_key
from protocol.contracts.opening import BOOKS
from protocol.contracts.shares.records import capital_key
from protocol.contracts.treasury.value_dates import find_value_day
from protocol.money import compute_day
from protocol.vm.view import View

STATEMENT_ROWS_MAX: Final = 2_000
"""Postings in one statement, of all accounts together."""


@dataclass(slots=True)
class Coverage:
    """The savings accounts and loans of a statement.

    The state lists only a member's open ones. Those that were closed since the period began are known from
    the current account, through which their last money passed.
    """

    holder: Holder
    savings: set[bytes] = field(default_factory=set)
    loans: set[int] = field(default_factory=set)

    def add_open(self, view: View, today: int) -> None:
        """Add what the member has today."""
        self.savings |= {one.key for one in list_accounts(view, self.holder, today) if one.kind == SAVINGS}
        self.loans |= {one.loan for one in list_loans(view, self.holder, today) if one.start_day}

    def add_touched(self, view: View, postings: Iterable[Posting]) -> None:
        """Add what postings of the current account have paid into or drawn on."""
        for one in postings:
            if one.code in (PostingCode.SAVINGS_IN, PostingCode.SAVINGS_OUT, PostingCode.SAVINGS_OUT_QUEUED):
                self.savings.add(one.contra)
            elif one.code == PostingCode.LOAN_MOVED:
                number = int.from_bytes(one.ref, "big")
                loan = LOANS.get(view, LOANS.key(number))
                if loan is not None and loan.member == self.holder.member:
                    self.loans.add(number)

    def list_keys(self, view: View) -> list[bytes]:
        """List the ledger accounts in the order in which they are printed."""
        holder = self.holder
        savings = sorted(self.savings, key=lambda key: name_account(view, key).number)
        others = capital_key(holder.member, holder.asset), claim_key(holder.account, holder.asset)
        return [holder.current_key, *savings, *others]

    def list_loans(self, view: View, days: range, today: int) -> list[MemberLoan]:
        """List the loans that were paid out by the end of some days."""
        loans = [read_loan(view, number, today) for number in sorted(self.loans)]
        return [loan for loan in loans if loan.start_day < days.stop]

    def find_cut_over(self, books: Books) -> int:
        """Return the day as of which the member was imported, or 0 for one who had business here before."""
        firsts = [one for key in self.list_keys(books.view) for one in books.load(key, 1, 1)]
        first = min(firsts, key=place_of, default=None)
        if first is None or first.code != PostingCode.BROUGHT_IN:
            return 0
        posted = compute_day(first.time, books.utc_offset_seconds)
        days = [book.day for _, book in BOOKS.scan(books.view) if book.done and book.day <= posted]
        return find_value_day(books.view, first.account, first.sequence) or max(days, default=posted)


def list_imported(books: Books, key: bytes) -> list[Posting]:
    """List the postings with which an import has opened an account."""
    return list(takewhile(lambda one: one.code == PostingCode.BROUGHT_IN, books.walk_from_day(key, 0)))
