"""The receipts of the tills (version 3): one for each cash deposit, numbered in sequence.

Only a restart of the chain leaves a gap in the numbers.

Every deposit is posted to its till when the cash is received, also one that waits for a second count. So the
journal of the till's account (class 1020) has all cash of a day, and `list_receipts` says whose it was.
The contract `teller` numbers withdrawals and transfers in the same series, and marks them in its `DEBITS`.
"""

from bisect import bisect_left
from collections.abc import Iterator
from itertools import takewhile
from typing import Annotated, Any, Final, TypeAlias

from protocol.contracts.assets.records import ID
from protocol.types import Address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.records import Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import AssetId, Positive, Uint8, Uint32, Uint48
from protocol.vm.view import View

SLIP_BYTES: Final = 16

ReceiptNumber: TypeAlias = Annotated[int, Integer("receipt", 1, (1 << 32) - 1)]
Slip: TypeAlias = Annotated[bytes, Data("cash ref", 0, SLIP_BYTES)]


class ReceiptState(Choice):
    """What has become of the cash of a receipt."""

    PENDING: Final = 1
    CREDITED: Final = 2
    REFUNDED: Final = 3
    REVERSED: Final = 4


class ReceiptId(Record):
    """A till, and the number of one of its receipts."""

    teller: Address
    asset: AssetId
    receipt: ReceiptNumber

    @property
    def key(self) -> bytes:
        """Return the state key of the receipt."""
        return self.key_in(RECEIPTS)

    def key_in(self, table: Table[Any]) -> bytes:
        """Return the receipt's key in any table that has `RECEIPT_KEY`."""
        return table.key(self.teller, self.asset, self.receipt)


class Receipt(Record):
    """Cash deposits, by till and number."""

    member: Address
    amount: Positive
    slip: Annotated[Slip, "as it was typed; empty: there is no paper slip"]
    day: Annotated[Uint32, "on which the cash was received"]
    state: Annotated[Uint8, ReceiptState]
    changed: Annotated[Uint32, "day on which it came into this state"]
    hold: Annotated[Uint48, "that waited for the second count; 0: none was needed"] = 0
    is_split: Annotated[bool, "the teller named loans, savings or shares for it"] = False
    is_by_grant: Annotated[bool, "somebody else posted it with the teller's authority"] = False


class ReceiptCounter(Record):
    """The number of the newest receipt of each till."""

    receipts: Uint32


def fold_slip(slip: bytes) -> bytes:
    """Return the form in which slip numbers are compared. Only printable text has a case to ignore."""
    is_text = slip.isascii() and slip.decode().isprintable()
    return (slip.upper() if is_text else slip).ljust(SLIP_BYTES, b"\0")


BY_SLIP: Final = Index(
    21,
    "by_slip",
    (data_key("slip", SLIP_BYTES),),
    lambda _, row: (fold_slip(row.slip),) if row.slip else None,
)
PENDING: Final = Index(
    22,
    "pending",
    (uint_key("hold", 48),),
    lambda _, row: (row.hold,) if row.state == ReceiptState.PENDING else None,
)
UNDONE: Final = Index(
    23,
    "undone",
    (data_key("member", 20), uint_key("changed", 32)),
    lambda _, row: (row.member, row.changed) if row.state >= ReceiptState.REFUNDED else None,
)
_TILL_KEY: Final = (data_key("teller", 20), uint_key("asset", 32))
RECEIPT_KEY: Final = (*_TILL_KEY, uint_key("receipt", 32))
RECEIPTS: Final = Table(ID, 20, "receipt", RECEIPT_KEY, Receipt, (BY_SLIP, PENDING, UNDONE))
RECEIPT_COUNTERS: Final = Table(ID, 24, "receipt_counter", _TILL_KEY, ReceiptCounter)
_UNUSED_TILL: Final = RECEIPT_COUNTERS.key(bytes(20), 0)
"""The counter with which a till begins. Only a restart writes it, and reading it counts no gas."""


def count_receipts(view: View, teller: Address, asset: int) -> int:
    """Return the number of a till's newest receipt, or 0. After a restart, it is the last one skipped."""
    row = RECEIPT_COUNTERS.get(view, RECEIPT_COUNTERS.key(teller, asset))
    return count_skipped(view) if row is None else row.receipts


def count_skipped(view: View) -> int:
    """Return how many numbers all restarts of the chain have skipped together."""
    row = RECEIPT_COUNTERS.peek(view, _UNUSED_TILL)
    return 0 if row is None else row.receipts


def skip_numbers(view: View, skip: int) -> None:
    """Advance the series of every till, including those that have no receipt yet."""
    for key, row in {_UNUSED_TILL: ReceiptCounter(0), **dict(RECEIPT_COUNTERS.scan(view))}.items():
        RECEIPT_COUNTERS.put(view, key, ReceiptCounter(row.receipts + skip))


def take_number(view: View, teller: Address, asset: int) -> ReceiptId:
    """Use the next number of a till. The caller stores its receipt."""
    receipt = ReceiptId(teller, asset, count_receipts(view, teller, asset) + 1)
    RECEIPT_COUNTERS.put(view, RECEIPT_COUNTERS.key(teller, asset), ReceiptCounter(receipt.receipt))
    return receipt


def has_receipt(view: View, receipt: ReceiptId) -> bool:
    """Return whether a till has issued a number."""
    is_reached = 0 < receipt.receipt <= count_receipts(view, receipt.teller, receipt.asset)
    return is_reached and RECEIPTS.get(view, receipt.key) is not None


def get_receipt(view: View, receipt: ReceiptId) -> Receipt:
    """Return a receipt that is known to exist."""
    row = RECEIPTS.get(view, receipt.key)
    assert row is not None, "receipts are never deleted"
    return row


def find_pending(view: View, hold: int) -> ReceiptId | None:
    """Return the receipt whose cash waits for its second count under a hold, or None."""
    return next(list_indexed(view, PENDING, hold), None)


def list_indexed(view: View, index: Index, *parts: bytes | int) -> Iterator[ReceiptId]:
    """Walk the receipts that an index has under the first parts of its key."""
    for *_, teller, asset, number in RECEIPTS.scan_index(view, index, *parts):
        yield ReceiptId(teller, asset, number)


def list_receipts(view: View, teller: Address, asset: int, day: int) -> list[int]:
    """Return the numbers of the receipts that a till issued on a day."""

    def walk_from(number: int) -> Iterator[tuple[bytes, Receipt]]:
        return RECEIPTS.scan(view, teller, asset, start=RECEIPTS.key(teller, asset, number))

    def find_day(number: int) -> int:
        return next((row.day for _, row in walk_from(number)), day)

    first = bisect_left(range(count_receipts(view, teller, asset) + 1), day, key=find_day)
    rows = takewhile(lambda found: found[1].day <= day, walk_from(first))
    return [int(RECEIPTS.parts(key)[2]) for key, _ in rows]
