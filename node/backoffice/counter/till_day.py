"""A till's day by receipts. The journal can have several postings for one receipt or its reversal."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import groupby

from node.backoffice.counter.journal import Books, place_of
from node.client.exports.descriptions import CODES
from node.common.i18n.message import Message, _
from node.common.journal.postings import Posting
from protocol.contracts.assets.receipts import ReceiptState, get_receipt
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.teller.records import get_value_day


def join_reversals(postings: Iterable[Posting]) -> Iterator[Posting]:
    """Join the postings of one reversal: what the member still had, and what the member now owes."""
    for (code, *__), group in groupby(postings, lambda one: (one.code, one.ref, place_of(one))):
        legs = list(group)
        if code == PostingCode.CASH_REVERSED:
            legs = [replace(legs[-1], amount=sum([one.amount for one in legs]))]
        yield from legs


def classify_receipt(books: Books, posting: Posting) -> Message | None:
    """Return the day report's heading for a receipt in its present state; None if the posting's own fits."""
    if posting.code not in (PostingCode.CASH_IN, PostingCode.CASH_PENDING, PostingCode.CASH_OUT):
        return None
    receipt = books.find_receipt(posting) or books.find_debit(posting)
    if receipt is None:
        return None
    row = get_receipt(books.view, receipt)
    if row.state == ReceiptState.PENDING:
        return None
    heading = CODES[PostingCode.CASH_OUT if posting.is_credit else PostingCode.CASH_IN]
    if row.state == ReceiptState.REFUNDED:
        return _("{what}, since refunded", what=heading)
    if row.state == ReceiptState.REVERSED:
        return _("{what}, since reversed", what=heading)
    is_late = get_value_day(books.view, receipt, row) < row.day
    return _("{what} earlier, on paper", what=heading) if is_late else heading
