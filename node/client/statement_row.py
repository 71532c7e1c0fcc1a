"""An entry of a current account, as `Account.follow` yields it."""

from dataclasses import dataclass
from typing import Self

from node.common.journal.memo_text import format_memo
from node.common.journal.postings import Posting, class_of, owner_of
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.types import Address


@dataclass(frozen=True, slots=True)
class StatementRow:
    """A verified entry of a current account. It has the same form whichever method has posted it.

    Attributes:
        sequence: Its number in the account, which counts from 1 without a gap. Pass it as `after` to resume.
        time: When it was posted, in Unix seconds.
        height: The height of its block.
        amount: In minor units. It is positive for money that came in, and negative for money that went out.
        balance: The balance after it.
        code: Its posting code, which is 1606 for a payment from one account to another, and 3422 for the
            reversal of a transfer that was made at the counter.
        counterparty: The other account of a payment or of its reversal. It is None for any other entry, and
            for the payer's own entry of a list or of `Account.pay`.
        reference: The reference of `Account.pay`, of a list or of a slip, or empty.
        memo: The memo of a transfer, or empty. A private one is 0x-hex. It is also empty if its transaction
            concerns other members, whose receipt would be needed to verify it. A gateway can withhold a memo,
            but cannot change or invent one.
    """

    sequence: int
    time: int
    height: int
    amount: int
    balance: int
    code: int
    counterparty: Address | None
    reference: str
    memo: str

    @classmethod
    def _of(cls, posting: Posting) -> Self:
        is_named = (posting.code == PostingCode.PAYMENT and not posting.is_list_total) or (
            posting.code == PostingCode.TRANSFER_REVERSED and class_of(posting.contra) == Chart.FREE_BALANCE
        )
        return cls(
            posting.sequence,
            posting.time,
            posting.height,
            posting.signed,
            posting.balance,
            posting.code,
            owner_of(posting.contra) if is_named else None,
            _format_reference(posting.ref),
            format_memo(posting.memo, "0x" + posting.memo.hex()),
        )


def _format_reference(ref: bytes) -> str:
    """Return exactly the text that was given to `Account.pay`, and 0x-hex for bytes that are no such text."""
    text = ref.decode("utf-8", "surrogateescape")
    return text if text.isprintable() else "0x" + ref.hex()
