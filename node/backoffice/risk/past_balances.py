"""What all members had and owed after an earlier block, for the list of balances and for audit samples.

Old states are not kept. An account's balance is the one before its first later journal row, or else today's.
One pass over the journal's index finds those rows for all accounts.
"""

from collections import Counter
from collections.abc import Container, Iterator
from functools import cached_property
from itertools import takewhile
from typing import Final, NamedTuple

from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.portfolio import list_products, refuse_before_import
from node.store.account_rows import find_first_entries, load_row
from node.store.environment import Peek
from protocol import codec
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName, Side, compute_balance
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.product_records import ledger_key
from protocol.contracts.lending.records import DAY_NEVER, STATES, get_loan

_CLASS: Final = slice(20, 22)
_ASSET: Final = slice(22, 26)


class Moment(NamedTuple):
    """The time of some balances.

    Args:
        height: of the last block of the day, or an earlier one; not below the store's snapshot.
        posted_before: the cut-off counts as far as it was posted before this day.
    """

    day: int
    height: int
    posted_before: int = DAY_NEVER


class LoanBalance(NamedTuple):
    """A loan's principal, and what has been paid on it in advance."""

    loan: int
    member: int
    principal: int
    advance: int


class PastBalances:
    """The balances of one currency at a moment, with the cut-off of the last year's end.

    Args:
        peek: was opened with the books, or after them.
    """

    def __init__(self, books: Books, peek: Peek, asset: int, moment: Moment) -> None:
        self._books, self._peek, self._asset, self._moment = books, peek, asset, moment
        self._cut_off = books.sum_cut_off(asset, moment.day, moment.posted_before)

    def find(self, account: bytes) -> int:
        """Return the balance of one account."""
        record = self._books.state.get(ACCOUNT.prefix + account)
        return 0 if record is None else self._compute(account, record)

    def walk(self, classes: Container[int], owner: bytes = b"") -> Iterator[tuple[AccountName, int]]:
        """Walk the accounts of some classes that had a balance: those of one owner, or of all."""
        asset = self._asset.to_bytes(4, "big")
        for key, record in self._books.state.scan(ACCOUNT.prefix + owner):
            account = key[len(ACCOUNT.prefix) :]
            if account[_ASSET] == asset and int.from_bytes(account[_CLASS], "big") in classes:
                self._books.pulse()
                if balance := self._compute(account, record):
                    yield AccountName.from_key(account), balance

    def walk_loans(self) -> Iterator[LoanBalance]:
        """Walk the loans that had a balance. They share their product's accounts, whose rows name them.

        Raises:
            NoJournal: loans were imported afterwards.
        """
        view, products = self._books.view, list_products(self._books.view, self._asset)
        principal, advance = (
            self._sum_later([ledger_key(class_, terms, number) for number, terms in products.items()])
            for class_ in (Chart.LOANS, Chart.ESCROW)
        )
        for key, stored in STATES.scan(view):
            self._books.pulse()
            (loan,), state = STATES.parts(key), stored.state
            amounts = (state.principal_out - principal[loan], state.advance - advance[loan])
            if stored.product in products and any(amounts):
                yield LoanBalance(loan, get_loan(view, loan).member, *amounts)

    def _sum_later(self, accounts: list[bytes]) -> Counter[int]:
        """Add up by loan what was posted to some accounts after the moment, less the cut-off."""
        books, (day, height, posted_before), later = self._books, self._moment, Counter[int]()
        for account in accounts:
            for posting in takewhile(lambda one: one.height > height, books.walk_back(account)):
                if posting.code == PostingCode.BROUGHT_IN:
                    raise refuse_before_import(day, books.find_day(posting.height))
                later[int.from_bytes(posting.ref, "big")] += posting.signed
        for row in books.list_cut_off(self._asset, day, posted_before):
            if row.account in accounts:
                later[row.loan] -= compute_balance(row.account, row.debit, 0)
        return later

    @cached_property
    def _first_later(self) -> dict[bytes, bytes]:
        height = self._moment.height
        return find_first_entries(self._peek, height + 1) if height < self._books.state.height else {}

    def _compute(self, account: bytes, record: bytes) -> int:
        if (entry := self._first_later.get(account)) is None:
            now = ACCOUNT.read(codec.decode_own(record))  # type: ignore[arg-type]
            return compute_balance(account, now.debits_posted, now.credits_posted) + self._cut_off[account]
        row: tuple[int, int, int, bytes, int] = codec.decode_own(load_row(self._peek, entry))[4:]  # type: ignore[assignment,index]
        side, amount, _code, _ref, after = row
        moved = compute_balance(account, amount if side == Side.DEBIT else -amount, 0)
        return after - moved + self._cut_off[account]
