"""Iterate over the journal of all or some blocks, account by account, and verify it against the state.

The index is merged as it is read, so nothing but the walk's place is in memory. It is for exports and the
check of a store; statements of one account are `history.find_journal`.

Cost: about 10 us a row.
"""

from collections import defaultdict
from collections.abc import Iterator
from heapq import merge
from itertools import groupby
from operator import attrgetter
from struct import iter_unpack
from typing import Final

from node.common.i18n.message import _
from node.common.journal.postings import (
    NO_ROWS,
    AccountRecord,
    Posting,
    decode_posting,
    format_day,
    read_record,
    roll,
)
from node.common.progress import track
from node.store.account_rows import height_of, load_row
from node.store.environment import Peek
from node.store.history import JOURNAL_ACCOUNT_BYTES, JOURNAL_ENTRY_BYTES, JOURNAL_KEY_BYTES, load_receipt
from node.store.records import TxPlace
from node.store.runs import find_runs
from node.store.store import Store
from node.store.tables import JOURNAL_RUNS
from protocol.contracts.ledger.accounts import ACCOUNT, NO_HISTORY, TOTAL
from protocol.errors import Rejected
from protocol.money import compute_day
from protocol.params import AMOUNT_MAX
from protocol.types import Height, TxId
from protocol.vm.view import StateReader, View

ALL_HEIGHTS: Final = range(1 << 48)
_ENTRY: Final = f"{JOURNAL_ENTRY_BYTES}s"
_READING: Final = _("journal entries read: {done:,} of at most {total:,}")


def walk_postings(peek: Peek, heights: range = ALL_HEIGHTS) -> Iterator[tuple[Posting, bytes]]:
    """Walk the postings of some blocks with their rows, by account and sequence.

    Raises:
        Rejected: a row is damaged.
    """
    runs = find_runs(peek, JOURNAL_RUNS, heights)
    entries = [
        (entry for (entry,) in iter_unpack(_ENTRY, run) if height_of(entry) in heights) for run in runs
    ]
    for entry in track(_READING, merge(*entries), sum(map(len, runs)) // JOURNAL_ENTRY_BYTES):
        account, sequence = entry[:JOURNAL_ACCOUNT_BYTES], entry[JOURNAL_ACCOUNT_BYTES:JOURNAL_KEY_BYTES]
        raw = load_row(peek, entry)
        yield decode_posting(account, int.from_bytes(sequence, "big"), raw), raw


def find_first_whole_day(store: Store) -> str:
    """Return the first day of which a store that began with a snapshot has all postings; empty when it has
    every day."""
    header = store.header(store.base())
    if header is None:
        return ""
    return format_day(compute_day(header.time_ms // 1_000, store.genesis().utc_offset_seconds) + 1)


def walk_moves(peek: Peek, state: StateReader, heights: range = ALL_HEIGHTS) -> Iterator[Posting]:
    """Walk each movement of some blocks once, by account: the debited account's posting, or the other one's
    where that account keeps no journal."""
    for posting, __ in walk_postings(peek, heights):
        if not posting.is_credit or load_record(state, posting.contra).flags & NO_HISTORY:
            yield posting


def read_receipt(peek: Peek, height: int, index: int) -> bytes:
    """Read the receipt of the transaction, or of the run of a job, that a row names."""
    return load_receipt(peek, TxPlace(Height(height), index, TxId(b"")))


def load_record(state: StateReader, account: bytes) -> AccountRecord:
    """Read what a state says of an account."""
    return read_record(account, state.get(ACCOUNT.prefix + account))


def find_journal_faults(peek: Peek, state: StateReader, *, is_whole: bool) -> Iterator[str]:
    """Yield one sentence for everything in the journal that is not what the state says, at most so much that
    one account speaks once.

    Rules: 1. each account's rows are those of its rolling hash, as many as its sequence. 2. balances follow
        from row to row, up to that of the state. 3. for each asset and class, what was debited and credited
        by the rows is the trial balance, where all its accounts keep journals.

    Args:
        is_whole: the journal begins with the founding of the chain, and not above a snapshot; else the rows
            are verified against balances only.
    """
    sums: dict[tuple[int, int], list[int]] = defaultdict(lambda: [0, 0])
    seen: set[bytes] = set()
    try:
        for account, group in groupby(walk_postings(peek), key=lambda pair: pair[0].account):
            seen.add(account)
            fault = _find_account_fault(load_record(state, account), group, sums, is_whole)
            if fault is not None:
                yield f"journal of account {account.hex()}: {fault}"
    except Rejected as rejected:
        yield f"journal: a row cannot be read: {rejected.detail}"
        return
    if is_whole:
        yield from _find_total_faults(state, seen, sums)


def _find_account_fault(
    record: AccountRecord,
    group: Iterator[tuple[Posting, bytes]],
    sums: dict[tuple[int, int], list[int]],
    is_whole: bool,
) -> str | None:
    rolled, last, fault = NO_ROWS, None, None
    for posting, raw in group:
        rolled = roll(rolled, raw)
        side = sums[_asset_and_class(posting.account)]
        side[posting.is_credit] += posting.amount
        before = last.balance if last is not None else 0 if is_whole else posting.balance - posting.signed
        is_next = last is None or posting.sequence == last.sequence + 1
        if posting.balance != before + posting.signed or not is_next:
            fault = fault or f"row {posting.sequence} does not follow"
        last = posting
    assert last is not None
    if (last.sequence, last.balance) != (record.sequence, record.balance):
        return fault or f"ends with row {last.sequence}, the state with {record.sequence}"
    return fault or (
        f"rows are not those of its hash, {rolled.hex()}" if is_whole and rolled != record.rolled else None
    )


def _find_total_faults(
    state: StateReader, seen: set[bytes], sums: dict[tuple[int, int], list[int]]
) -> Iterator[str]:
    view, prefix = View(state), ACCOUNT.prefix
    silent: set[tuple[int, int]] = set()
    for key, value in state.scan(prefix):
        account = key[len(prefix) :]
        record = read_record(account, value)
        if record.flags & NO_HISTORY:
            silent.add(_asset_and_class(account))
        elif account not in seen and record.sequence:
            yield f"journal of account {account.hex()}: has no rows, the state names {record.sequence}"
    for key, row in TOTAL.scan(view):
        asset, account_class = TOTAL.parts(key)
        assert isinstance(asset, int) and isinstance(account_class, int)
        debits, credits = sums.get((asset, account_class), [0, 0])
        turn, posted = AMOUNT_MAX + 1, (row.debits_posted, row.credits_posted)
        if (asset, account_class) not in silent and (debits % turn, credits % turn) != posted:
            yield (
                f"asset {asset}, class {account_class}: the journal sums up to {debits} and {credits}, "
                f"the trial balance says {row.debits_posted} and {row.credits_posted}"
            )


def _asset_and_class(account: bytes) -> tuple[int, int]:
    return int.from_bytes(account[22:26], "big"), int.from_bytes(account[20:22], "big")


by_place = attrgetter("height", "index", "sequence")
"""The order in which postings were made."""
