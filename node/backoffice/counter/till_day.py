"""A till's day by receipts. The journal can have several postings for one receipt or its reversal."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import groupby
from typing import NamedTuple

from node.backoffice.counter.journal import Books, Place, place_of, search_from_newest
from node.client.exports.descriptions import CODES
from node.common.i18n.message import Message, _
from node.common.journal.postings import Posting
from protocol.contracts.assets.receipts import RECEIPTS, ReceiptId, ReceiptState, count_receipts, get_receipt
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.teller.records import DEBITS, Debit, get_value_day
from protocol.types import Address
from protocol.vm.view import View


class Transfer(NamedTuple):
    """A transfer that has a receipt of a till, but moves no cash."""

    receipt: ReceiptId
    debit: Debit


class DayPage(NamedTuple):
    """Some of a till's entries of a day, newest first.

    Args:
        total: the day's postings and transfers, by which pages are counted.
        older: how many of them come after this page.
    """

    entries: list[Posting | Transfer]
    total: int
    older: int


def load_page(books: Books, teller: Address, asset: int, day: int, skip: int, limit: int) -> DayPage:
    """Load a page of a day. A reversal is on the page of its newest posting, with all of its amount.

    Cost: the postings up to the end of the page, and a record for each withdrawal or transfer of the day.
    """
    till, transfers = account_key(teller, Chart.CASH, asset), _list_transfers(books, teller, asset, day)
    first, end = books.find_day(till, day), books.find_day(till, day + 1)
    postings = books.load(till, max(first, end - skip - limit), end - 1)
    merged: list[Posting | Transfer] = [*postings, *transfers]
    page, total = sorted(merged, key=_find_place)[::-1][skip : skip + limit], end - first + len(transfers)
    whole: dict[int, Posting] = {}
    for one in page:
        if isinstance(one, Posting):
            is_reversal = one.code == PostingCode.CASH_REVERSED
            legs = books.load_at(till, place_of(one)) if is_reversal else [one]
            whole |= {joined.sequence: joined for joined in join_reversals(legs)}
    entries = [whole.get(one.sequence) if isinstance(one, Posting) else one for one in page]
    return DayPage([one for one in entries if one is not None], total, max(0, total - skip - limit))


def _find_place(entry: Posting | Transfer) -> Place:
    return place_of(entry) if isinstance(entry, Posting) else (entry.debit.height, entry.debit.index)


def _list_transfers(books: Books, teller: Address, asset: int, day: int) -> list[Transfer]:
    numbers, base, found = find_receipts(books.view, teller, asset, day), books.store.base(), []
    for key, debit in DEBITS.scan(books.view, teller, asset, start=DEBITS.key(teller, asset, numbers.start)):
        if (number := DEBITS.parts(key)[2]) not in numbers:
            break
        if not debit.is_withdrawal and debit.height > base:
            found.append(Transfer(ReceiptId(teller, asset, number), debit))
    return found


def find_receipts(view: View, teller: Address, asset: int, day: int) -> range:
    """Return the numbers of the receipts that a till issued on a day, without reading them all."""
    end = count_receipts(view, teller, asset) + 1

    def find_next(number: int) -> tuple[int, int]:
        """Return the day and the number of the first receipt from a number on."""
        later = RECEIPTS.scan(view, teller, asset, start=RECEIPTS.key(teller, asset, number))
        return next(((row.day, RECEIPTS.parts(key)[2]) for key, row in later), (day + 1, end))

    def find_first(wanted: int) -> int:
        return find_next(search_from_newest(end - 1, lambda number: find_next(number)[0] >= wanted))[1]

    return range(find_first(day), find_first(day + 1))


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
