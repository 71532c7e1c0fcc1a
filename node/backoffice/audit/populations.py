"""Every loan, savings account, share capital or free balance after any block: what samples are drawn from.

The amounts are those of the members' balances, with the cut-off of a year that had ended.
"""

from collections.abc import Iterator
from typing import NamedTuple

from node.backoffice.audit.sampling import Population
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.past_balances import Moment, PastBalances
from node.common.journal.postings import class_of, owner_of
from node.store.store import Store
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MEMBERS, find_by_account
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares


class Holding(NamedTuple):
    """A row of a population; of a loan, `amount` is the principal that is out."""

    row: int
    member: int
    amount: int


class Listed(NamedTuple):
    """The rows of a population, and whether its currency had a cut-off to add."""

    rows: list[Holding]
    has_cut_off: bool


def list_population(store: Store, of: Population, asset: int, moment: Moment) -> Listed:
    """List the rows that were above zero at a moment.

    Raises:
        NoJournal: loans of old books came in afterwards; the journal does not say which.

    *Cost*: the journal's index since the block, and a row for each account; for loans, their rows since.
    """
    with store.journal_walk() as (peek, state):
        books = Books(store, state)
        holdings = _walk(books, PastBalances(books, peek, asset, moment), of, asset)
        rows = sorted(one for one in holdings if one.amount > 0)
        return Listed(rows, bool(books.list_cut_off(asset, moment.day, moment.posted_before)))


def _walk(books: Books, past: PastBalances, of: Population, asset: int) -> Iterator[Holding]:
    view = books.view
    if of == "loans":
        yield from (Holding(one.loan, one.member, one.principal) for one in past.walk_loans())
    elif of == "shares":
        for name, amount in past.walk((Chart.SHARE_CAPITAL,), shares.ADDRESS_OF):
            yield Holding(name.sub, name.sub, amount)
    elif of == "savings":
        for name, amount in past.walk((Chart.SAVINGS, Chart.TERM_DEPOSITS), savings.ADDRESS_OF):
            row = savings.ACCOUNTS.get(view, savings.ACCOUNTS.key(name.sub))
            yield Holding(name.sub, _find_saver(books, name.key) if row is None else row.member, amount)
    else:
        for key, member in MEMBERS.scan(view):
            (number,) = MEMBERS.parts(key)
            if find_by_account(view, member.account) in (number, None):  # who joined again is there once
                yield Holding(
                    number, number, past.find(account_key(member.account, Chart.FREE_BALANCE, asset))
                )


def _find_saver(books: Books, account: bytes) -> int:
    """Return whose a savings account was that is closed: it was paid out to a free balance."""
    paid_to = (
        owner_of(one.contra) for one in books.walk_back(account) if class_of(one.contra) == Chart.FREE_BALANCE
    )
    return next((find_by_account(books.view, owner) or 0 for owner in paid_to), 0)
