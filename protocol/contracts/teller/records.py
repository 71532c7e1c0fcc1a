"""Records of teller: what each receipt has moved, the days of paper receipts, and reversals."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.allocation import Moves, Parts
from protocol.contracts.assets.receipts import RECEIPT_KEY, Receipt, ReceiptId
from protocol.contracts.ledger.accounts import ACCOUNT_BYTES, REF_BYTES_MAX
from protocol.contracts.ledger.chart import PostingCode
from protocol.types import Address, ContractId
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Data, Text
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Uint16, Uint32, Uint48
from protocol.vm.view import View

ID: Final = ContractId(34)

REVERSAL_DAYS_MAX: Final = 7
"""Days after it was posted on which a receipt can still be reversed."""
PAPER_DAYS_MAX: Final = 31
"""Days after the day of its slip on which a paper receipt can still be entered."""
DEBIT_LEGS_MAX: Final = 32
"""Postings to the current account under the receipt of one withdrawal or transfer."""
REASON_BYTES_MAX: Final = 128

Reason: TypeAlias = Annotated[str, Text("reason", REASON_BYTES_MAX)]


class Split(Record):
    """Where the cash of a receipt was to go and went. Without a record, it is in the current account."""

    parts: Parts
    moves: Annotated[Moves, "none while the cash is pending"]


class Reversal(Record):
    """Deposits that were reversed."""

    by: Annotated[Address, "the officer who asked for it"]
    reason: Reason
    owed: Annotated[Amount, "what the member had spent of it, and has owed since"]


class Leg(Record):
    """A posting of a member's current account."""

    code: Uint16
    contra: Annotated[bytes, Data("account", ACCOUNT_BYTES, ACCOUNT_BYTES)]
    amount: Amount
    ref: Annotated[bytes, Data("ref", 0, REF_BYTES_MAX)]


class Debit(Record):
    """The receipts that are for a withdrawal or a transfer. All others are for deposits."""

    member: Address
    height: Uint48
    index: Annotated[Uint32, "of the transaction in its block"]
    legs: Annotated[tuple[Leg, ...], AtMost(DEBIT_LEGS_MAX)]

    def list_legs(self, *codes: int) -> list[Leg]:
        """List the legs with some posting codes."""
        return [leg for leg in self.legs if leg.code in codes]

    @property
    def is_withdrawal(self) -> bool:
        """Return whether cash has left the till."""
        return bool(self.list_legs(PostingCode.CASH_OUT))

    @property
    def payee(self) -> Address | None:
        """Return whom a transfer has paid, unless the money stayed among the member's own accounts."""
        return next((Address(leg.contra[:20]) for leg in self.list_legs(PostingCode.PAYMENT)), None)


class PaperReceipt(Record):
    """The receipts that were written on paper and entered later."""

    member: Address
    day: Annotated[Uint32, "of the slip"]


DEBITS_BY_PLACE: Final = Index(
    121,
    "debit_by_place",
    (data_key("member", 20), uint_key("height", 48), uint_key("index", 32)),
    lambda _, row: (row.member, row.height, row.index),
)
DEBITS: Final = Table(ID, 120, "debit", RECEIPT_KEY, Debit, (DEBITS_BY_PLACE,))
PAPER_BY_MEMBER: Final = Index(
    123, "paper_by_member", (data_key("member", 20),), lambda _, row: (row.member,)
)
PAPER_RECEIPTS: Final = Table(ID, 122, "paper_receipt", RECEIPT_KEY, PaperReceipt, (PAPER_BY_MEMBER,))
SPLITS: Final = Table(ID, 1, "split", RECEIPT_KEY, Split)
REVERSALS: Final = Table(ID, 2, "reversal", RECEIPT_KEY, Reversal)


def find_debit(view: View, receipt: ReceiptId) -> Debit | None:
    """Return the withdrawal or transfer of a receipt, or None for a deposit. It counts no gas."""
    return DEBITS.peek(view, receipt.key_in(DEBITS))


def find_debit_at(view: View, member: Address, height: int, index: int) -> ReceiptId | None:
    """Return the receipt of a member's withdrawal or transfer in a transaction, if it has one."""
    found = DEBITS.scan_index(view, DEBITS_BY_PLACE, member, height, index)
    return next((ReceiptId(teller, asset, number) for *_, teller, asset, number in found), None)


def get_moves(view: View, receipt: ReceiptId) -> Moves:
    """Return where the money of a receipt went from the current account."""
    split = SPLITS.get(view, receipt.key_in(SPLITS))
    return () if split is None else split.moves


def get_value_day(view: View, receipt: ReceiptId, row: Receipt) -> int:
    """Return the day from which a receipt counts. It counts no gas."""
    return (PAPER_RECEIPTS.peek(view, receipt.key_in(PAPER_RECEIPTS)) or row).day
