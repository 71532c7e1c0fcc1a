"""The entries of somebody's current accounts, by the transaction or job that has posted them."""

from bisect import bisect_left
from collections.abc import Iterator
from heapq import merge
from itertools import groupby, takewhile
from typing import Final, NamedTuple

from node.client.exports.descriptions import describe_memo
from node.client.exports.remarks import add_remarks, shorten_receipt
from node.client.json_values import to_hex
from node.common.journal.model import ExportContext, format_ref
from node.common.journal.postings import Posting, asset_of, decode_posting
from node.gateway.event_forms import AccountRow
from node.gateway.service import Call
from node.store.journal import read_receipt
from node.store.store import Store
from protocol.contracts.ledger.accounts import ACCOUNT, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.types import Address

_ROWS_A_READ: Final = 64


class Row(NamedTuple):
    """A journal row with its bytes."""

    posting: Posting
    raw: bytes


def walk_rows(call: Call, owner: Address, first_height: int) -> Iterator[tuple[int, int, list[Row]]]:
    """Yield the height, the index and the rows of each transaction or job, in the order of cursors."""
    with call.view() as view:
        assets = [ACCOUNT.parts(key)[2] for key, __ in ACCOUNT.scan(view, owner, Chart.FREE_BALANCE)]
    accounts = {account_key(owner, Chart.FREE_BALANCE, asset) for asset in assets}
    walks = [_walk_account(call.store, account, first_height) for account in sorted(accounts)]
    rows = takewhile(lambda row: _height_of(row) <= call.height, merge(*walks, key=_height_of))
    for height, of_block in groupby(rows, _height_of):
        # Jobs run before the transactions of their block, but their cursors come after.
        for index, together in groupby(sorted(of_block, key=_index_of), _index_of):
            yield height, index, list(together)


def write_rows(call: Call, rows: list[Row]) -> list[AccountRow]:
    """Write the rows of one transaction or job, with their memos."""
    place = ExportContext(call.facts.genesis.name, call.facts.hrp, 0, {}, call.height, 0)
    with call.store.peek() as peek:
        postings = [row.posting for row in rows]
        postings = list(add_remarks(postings, lambda *at: shorten_receipt(read_receipt(peek, *at))))
    return [
        AccountRow.of(
            posting,
            asset=asset_of(posting.account),
            contra=place.account(posting.contra),
            side="credit" if posting.is_credit else "debit",
            reference=format_ref(posting.ref),
            memo=describe_memo(posting, place),
            raw=to_hex(row.raw),
        )
        for posting, row in zip(postings, rows, strict=True)
    ]


def _walk_account(store: Store, account: bytes, first_height: int) -> Iterator[Row]:
    def load(first: int, count: int) -> list[Row]:
        found = [row for row in store.journal(account, first + count, count) if row.sequence >= first]
        return [Row(decode_posting(account, row.sequence, row.row), row.row) for row in reversed(found)]

    def is_wanted(sequence: int) -> bool:
        rows = load(sequence, 1)  # There is none below a snapshot.
        return bool(rows) and _height_of(rows[0]) >= max(1, first_height)  # The genesis file is no event.

    sequences = range(1, 1 + sum(row.sequence for row in store.journal(account, None, 1)))
    if sequences and is_wanted(sequences[-1]):  # Most readings find nothing new.
        for first in sequences[bisect_left(sequences, True, key=is_wanted) :: _ROWS_A_READ]:
            yield from load(first, _ROWS_A_READ)


def _height_of(row: Row) -> int:
    return row.posting.height


def _index_of(row: Row) -> int:
    return row.posting.index
