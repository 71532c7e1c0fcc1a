"""Add to postings what their rows lack: a payment's memo, the reversal of a loan payment, a value date."""

from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import lru_cache
from itertools import groupby
from operator import attrgetter
from typing import Final

from node.common.journal.postings import Posting, asset_of, class_of, owner_of
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.codec import Value
from protocol.contracts.assets.payments import Transferred
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.events import Reversed
from protocol.contracts.treasury.value_dates import find_value_day
from protocol.vm.view import View

SHORTENED_RECEIPTS_KEPT: Final = 32


@lru_cache(SHORTENED_RECEIPTS_KEPT)
def shorten_receipt(raw: bytes) -> Receipt:
    """Decode a receipt, and keep only the events that can add to a posting.

    All payees of one transaction ask for the same large receipt, so the last few are remembered.
    """
    receipt = decode_receipt(raw)
    has_memo = any(paid.memo for paid in Transferred.find_all(receipt.events))
    types = (Reversed.TYPE, Transferred.TYPE) if has_memo else (Reversed.TYPE,)
    kept = [(one.contract, one.id) for one in types]
    return replace(
        receipt, events=tuple([one for one in receipt.events if (one.contract, one.event) in kept])
    )


def add_remarks(
    postings: Iterable[Posting], find_receipt: Callable[[int, int], Receipt | None]
) -> Iterator[Posting]:
    """Yield postings with what their receipts say.

    Args:
        postings: in their order, from the first of a transaction on: equal payments differ by place alone.
        find_receipt: by height and index.
    """
    for (height, index), group in groupby(postings, attrgetter("height", "index")):
        together = list(group)
        may_say_more = height and any(
            posting.code in (PostingCode.PAYMENT, PostingCode.LOAN_MOVED) for posting in together
        )
        receipt = find_receipt(height, index) if may_say_more else None
        yield from together if receipt is None else _read_receipt(together, receipt)


def add_value_days(postings: Iterable[Posting], view: View) -> list[Posting]:
    """Return postings with the value dates that a state keeps beside the journal."""
    days = ((one, find_value_day(view, one.account, one.sequence)) for one in postings)
    return [one if day is None else replace(one, value_day=day) for one, day in days]


def _read_receipt(postings: list[Posting], receipt: Receipt) -> Iterator[Posting]:
    memos: dict[tuple[Value, ...], deque[bytes]] = defaultdict(deque)
    reversed_loans = [found.loan for found in Reversed.find_all(receipt.events)]
    for paid in Transferred.find_all(receipt.events):
        memos[paid.from_, paid.to, paid.asset, paid.amount].append(paid.memo or b"")
    for posting in postings:
        waiting = memos[
            owner_of(posting.debit), owner_of(posting.credit), asset_of(posting.account), posting.amount
        ]
        is_transfer = posting.code == PostingCode.PAYMENT and class_of(posting.contra) != Chart.CLEARING
        if is_transfer and waiting and (memo := waiting.popleft()):
            yield replace(posting, memo=memo, receipt_id=receipt.tx_id)
        elif posting.code == PostingCode.LOAN_MOVED and int.from_bytes(posting.ref, "big") in reversed_loans:
            yield replace(posting, is_reversal=True, receipt_id=receipt.tx_id)
        else:
            yield posting
