"""Postings of single accounts as of one state, and the cash receipts that they belong to."""

from bisect import bisect_left
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final, TypeAlias

from node.client.exports.remarks import add_remarks, shorten_receipt
from node.common.journal.postings import Posting, asset_of, class_of, decode_posting, owner_of
from node.store.journal import read_receipt
from node.store.store import Store
from protocol.chain.receipt import Event, decode_receipt
from protocol.contracts.assets import receipts
from protocol.contracts.assets.cash import CashedIn
from protocol.contracts.assets.deposits import compute_ref
from protocol.contracts.assets.receipts import ReceiptId
from protocol.contracts.ledger.accounts import get_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.teller.records import find_debit_at
from protocol.contracts.teller.reversals import Reversed
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.view import View

ROWS_A_READ: Final = 100
DEPOSIT_CODES: Final = (
    PostingCode.CASH_IN,
    PostingCode.CASH_PENDING,
    PostingCode.CASH_REFUNDED,
    PostingCode.CASH_REVERSED,
)
"""The postings whose reference is that of a till's receipt."""

Place: TypeAlias = tuple[int, int]
"""The height of a block, and the index of a transaction or job in it."""


def place_of(posting: Posting) -> Place:
    """Return where a posting was made."""
    return posting.height, posting.index


def search_from_newest(newest: int, is_reached: Callable[[int], bool]) -> int:
    """Return the first of the numbers from 1 to the newest that has reached a point, or else the next one.

    It steps back ever further before it bisects, so a recent point costs the same behind any history.
    """
    reached, step = newest + 1, 1
    while reached > step and is_reached(reached - step):
        reached, step = reached - step, 4 * step
    first = max(1, reached - step + 1)
    return first + bisect_left(range(first, reached), True, key=is_reached)


@dataclass(frozen=True, slots=True)
class Books:
    """A state with the journal that leads up to it. Rows from before a node's snapshot are not there."""

    store: Store
    view: View
    utc_offset_seconds: int

    def begin_of(self, day: int) -> int:
        """Return the first second of a day of the co-op's calendar."""
        return day * SECONDS_PER_DAY - self.utc_offset_seconds

    def count_rows(self, account: bytes) -> int:
        """Return the sequence of an account's newest posting, or 0."""
        row = get_account(self.view, account)
        return 0 if row is None else row.sequence

    def load(self, account: bytes, first: int, last: int) -> list[Posting]:
        """Load the postings from one sequence to another, oldest first."""
        rows = self.store.journal(account, last + 1, last - first + 1) if 1 <= last >= first else []
        return [decode_posting(account, one.sequence, one.row) for one in rows[::-1] if one.sequence >= first]

    def load_newest(self, account: bytes, count: int) -> list[Posting]:
        """Load the newest postings of an account, oldest first."""
        last = self.count_rows(account)
        return self.load(account, max(1, last - count + 1), last)

    def find_first(self, account: bytes, is_reached: Callable[[Posting], bool]) -> int:
        """Return the sequence of the first posting that has reached a point, or else the next sequence."""

        def test(sequence: int) -> bool:
            return any(map(is_reached, self.load(account, sequence, sequence)))

        return search_from_newest(self.count_rows(account), test)

    def find_day(self, account: bytes, day: int) -> int:
        """Return the sequence with which a day begins."""
        return self.find_first(account, lambda one: one.time >= self.begin_of(day))

    def walk_from_day(self, account: bytes, day: int) -> Iterator[Posting]:
        """Walk the postings of an account from the beginning of a day on."""
        first, last = self.find_day(account, day), self.count_rows(account)
        for begin in range(first, last + 1, ROWS_A_READ):
            yield from self.load(account, begin, min(last, begin + ROWS_A_READ - 1))

    def load_at(self, account: bytes, place: Place) -> list[Posting]:
        """Load what one transaction has posted to an account."""
        first = self.find_first(account, lambda one: place_of(one) >= place)
        return self.load(account, first, self.find_first(account, lambda one: place_of(one) > place) - 1)

    def add_remarks(self, postings: list[Posting]) -> list[Posting]:
        """Add the memos of payments, and mark the reversals of loan payments."""
        with self.store.peek() as peek:
            return list(add_remarks(postings, lambda *place: shorten_receipt(read_receipt(peek, *place))))

    def read_events(self, place: Place) -> tuple[Event, ...]:
        """Read the events of a transaction or a job. The founding has none."""
        if not place[0]:
            return ()
        with self.store.peek() as peek:
            return decode_receipt(read_receipt(peek, *place)).events

    def find_receipt(self, posting: Posting) -> ReceiptId | None:
        """Return the receipt of the deposit that a posting makes or undoes. Early deposits have none."""
        return self._find_by_ref(posting) if posting.code in DEPOSIT_CODES else None

    def find_debit(self, posting: Posting) -> ReceiptId | None:
        """Return the receipt of the withdrawal or transfer that a posting makes or undoes."""
        if posting.code in (PostingCode.WITHDRAWAL_REVERSED, PostingCode.TRANSFER_REVERSED):
            return self._find_by_ref(posting)
        owners = [
            owner_of(key) for key in (posting.debit, posting.credit) if class_of(key) == Chart.FREE_BALANCE
        ]
        is_payee = len(owners) > 1 and posting.is_credit
        found = find_debit_at(self.view, owners[0], *place_of(posting)) if owners and not is_payee else None
        return found if found and found.asset == asset_of(posting.account) else None

    def _find_by_ref(self, posting: Posting) -> ReceiptId | None:
        asset, slip = asset_of(posting.account), receipts.fold_slip(posting.ref)
        for teller in self._list_tellers(posting):
            found = list(receipts.list_indexed(self.view, receipts.BY_SLIP, slip, teller, asset))
            number = int(posting.ref[1:]) if posting.ref[:1] == b"#" and posting.ref[1:].isdigit() else 0
            if receipts.has_receipt(self.view, ReceiptId(teller, asset, number)):
                found.append(ReceiptId(teller, asset, number))
            for one in found:
                row = receipts.get_receipt(self.view, one)
                if compute_ref(one, row) == posting.ref and row.amount >= posting.amount:
                    return one
        return None

    def _list_tellers(self, posting: Posting) -> list[Address]:
        """A deposit that was pending reaches the member from class 2180, so only its event names the till."""
        if posting.code == PostingCode.TRANSFER_REVERSED:
            return [one.teller for one in Reversed.find_all(self.read_events(place_of(posting)))]
        tills = [owner_of(key) for key in (posting.account, posting.contra) if class_of(key) == Chart.CASH]
        return tills or [
            one.cashier
            for one in CashedIn.find_all(self.read_events(place_of(posting)))
            if (one.member, one.amount) == (owner_of(posting.account), posting.amount)
        ]
