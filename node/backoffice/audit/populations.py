"""Every loan, savings account, share capital or free balance after any block: what samples are drawn from.

Old states are not kept, so an amount is today's less what the journal has moved since. The cut-off of a year
that had ended is added, as in the members' balances.
"""

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterator
from typing import Final, NamedTuple

from node.backoffice.audit.sampling import Population
from node.backoffice.risk.day_balances import Books
from node.common.journal.postings import Posting, class_of, decode_posting, owner_of
from node.store.journal import load_record
from node.store.store import Store
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.product_records import PRODUCTS, ledger_key
from protocol.contracts.members.records import MEMBERS, find_by_account
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares

_ROWS_AT_ONCE: Final = 200


class Holding(NamedTuple):
    """A row of a population; of a loan, `amount` is the principal that is out."""

    row: int
    member: int
    amount: int


class Moment(NamedTuple):
    """The time of a population.

    Args:
        height: of the last block of the day, or an earlier one; not below the store's snapshot.
        posted_before: the cut-off counts as far as it was posted before this day.
    """

    day: int
    height: int
    posted_before: int = lending.DAY_NEVER


class Listed(NamedTuple):
    """The rows of a population, and whether its currency had a cut-off to add."""

    rows: list[Holding]
    has_cut_off: bool


class BroughtInLater(Exception):
    """Loans of old books came in after the block; the journal does not say which."""


def list_population(store: Store, of: Population, asset: int, moment: Moment) -> Listed:
    """List the rows that were above zero at a moment.

    Raises:
        BroughtInLater: of loans.

    *Cost*: a search in the journal of each account; for loans, the rows of class 1110 since the block.
    """
    with store.view() as state:
        past = _Past(Books(store, state), asset, moment)
        walk = {"loans": past.walk_loans, "savings": past.walk_savings, "shares": past.walk_shares}
        rows = sorted(one for one in walk.get(of, past.walk_balances)(asset) if one.amount > 0)
        return Listed(rows, bool(past.cut_off))


class _Past:
    def __init__(self, books: Books, asset: int, moment: Moment) -> None:
        self._store, self._state, self._view = books.store, books.state, books.view
        self._height = moment.height
        self.cut_off = books.list_cut_off(asset, moment.day, moment.posted_before)
        self._added = books.sum_cut_off(asset, moment.day, moment.posted_before)

    def walk_balances(self, asset: int) -> Iterator[Holding]:
        for key, row in MEMBERS.scan(self._view):
            (member,) = MEMBERS.parts(key)
            if find_by_account(self._view, row.account) in (member, None):  # who joined again is there once
                yield Holding(
                    member, member, self._find_balance(account_key(row.account, Chart.FREE_BALANCE, asset))
                )

    def walk_shares(self, asset: int) -> Iterator[Holding]:
        for name, account in self._walk_accounts(shares.ADDRESS_OF, asset, (Chart.SHARE_CAPITAL,)):
            yield Holding(name.sub, name.sub, self._find_balance(account))

    def walk_savings(self, asset: int) -> Iterator[Holding]:
        classes = (Chart.SAVINGS, Chart.TERM_DEPOSITS)
        for name, account in self._walk_accounts(savings.ADDRESS_OF, asset, classes):
            if amount := self._find_balance(account):
                row = savings.ACCOUNTS.get(self._view, savings.ACCOUNTS.key(name.sub))
                yield Holding(name.sub, self._find_saver(account) if row is None else row.member, amount)

    def walk_loans(self, asset: int) -> Iterator[Holding]:
        products = {PRODUCTS.parts(key)[0]: row.terms for key, row in PRODUCTS.scan(self._view)}
        out: Counter[int] = Counter()
        for key, stored in lending.STATES.scan(self._view):
            if products[stored.product].asset == asset:
                out[lending.STATES.parts(key)[0]] = stored.state.principal_out
        for number, product in products.items():
            account = ledger_key(Chart.LOANS, product, number)
            for posting in self._walk_back(account) if product.asset == asset else ():
                if posting.height <= self._height:
                    break
                if posting.code != PostingCode.LOAN_MOVED:
                    raise BroughtInLater
                out[int.from_bytes(posting.ref, "big")] -= posting.signed
        for row in self.cut_off:
            if row.loan and class_of(row.account) == Chart.LOANS:
                out[row.loan] += row.debit
        for loan, amount in out.items():
            if amount:
                yield Holding(loan, lending.get_loan(self._view, loan).member, amount)

    def _walk_accounts(
        self, owner: bytes, asset: int, classes: tuple[int, ...]
    ) -> Iterator[tuple[AccountName, bytes]]:
        for account_class in classes:
            prefix = owner + account_class.to_bytes(2, "big") + asset.to_bytes(4, "big")
            for key, _ in self._state.scan(ACCOUNT.prefix + prefix):
                account = key[len(ACCOUNT.prefix) :]
                yield AccountName.from_key(account), account

    def _find_balance(self, account: bytes) -> int:
        return self._find_posted_balance(account) + self._added[account]

    def _find_posted_balance(self, account: bytes) -> int:
        def find_height(sequence: int) -> int:
            posting = self._load(account, sequence)
            return 0 if posting is None else posting.height  # none: it lies below the snapshot

        record = load_record(self._state, account)
        if not record.sequence or find_height(record.sequence) <= self._height:
            return record.balance
        later = self._load(
            account, 1 + bisect_right(range(1, record.sequence), self._height, key=find_height)
        )
        assert later is not None, "it is above the snapshot"
        return later.balance - later.signed

    def _find_saver(self, account: bytes) -> int:
        """Return whose a savings account was that is closed: it was paid out to a free balance."""
        paid_to = (
            owner_of(one.contra)
            for one in self._walk_back(account)
            if class_of(one.contra) == Chart.FREE_BALANCE
        )
        return next((find_by_account(self._view, owner) or 0 for owner in paid_to), 0)

    def _load(self, account: bytes, sequence: int) -> Posting | None:
        rows = self._store.journal(account, sequence + 1, 1)
        return decode_posting(account, sequence, rows[0].row) if rows else None

    def _walk_back(self, account: bytes) -> Iterator[Posting]:
        before = load_record(self._state, account).sequence + 1
        while rows := self._store.journal(account, before, _ROWS_AT_ONCE):
            yield from (decode_posting(account, row.sequence, row.row) for row in rows)
            before = rows[-1].sequence
