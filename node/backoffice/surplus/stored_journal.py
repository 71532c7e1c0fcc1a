"""The journal of a year as a node has it: in its store, or joined from peers' files and its store."""

from bisect import bisect_left
from collections.abc import Iterable, Iterator
from itertools import dropwhile, groupby, islice, takewhile
from operator import itemgetter
from pathlib import Path

from node.backoffice.surplus.fetched_rows import account_of, walk_joined
from node.backoffice.surplus.measures import Row
from node.common.journal.postings import read_record
from node.store.account_rows import height_of, load_row, walk_entries
from node.store.environment import Peek
from node.store.history import JOURNAL_ACCOUNT_BYTES, JOURNAL_KEY_BYTES
from node.store.store import Store
from protocol.contracts.ledger.accounts import ACCOUNT, Side, compute_balance
from protocol.vm.view import StateReader


def find_height_before(store: Store, time: int) -> int | None:
    """Return the height of the last block before a time.

    It is -1 for a time up to the founding, and None when that block lies below the store's snapshot.
    """

    def time_of(height: int) -> int:
        header = store.header(height)
        return (store.genesis().time_ms if header is None else header.time_ms) // 1_000

    base = store.base()
    earlier = bisect_left(range(base, store.head().height + 1), time, key=time_of)
    return None if base and not earlier else base + earlier - 1


def _read_sequence(key: bytes) -> int:
    return int.from_bytes(key[JOURNAL_ACCOUNT_BYTES:JOURNAL_KEY_BYTES], "big")


class OwnJournal:
    """The rows of a store that has all blocks of a year; it loads no others.

    Args:
        before: height of the last block before the year.
        last: height of the last block that can have a row of the year.
    """

    def __init__(self, peek: Peek, state: StateReader, before: int, last: int) -> None:
        self._peek, self._state, self._before, self._last = peek, state, before, last

    def walk(self, prefix: bytes) -> Iterator[tuple[bytes, Iterable[Row]]]:
        """Walk the accounts under a prefix, each with a row for its opening balance, then the year."""
        groups = self._group(prefix)
        account, entries = next(groups, (b"", iter(())))
        for key, value in self._state.scan(ACCOUNT.prefix + prefix):
            if key != ACCOUNT.prefix + account:
                yield key[len(ACCOUNT.prefix) :], self._load_year(key[len(ACCOUNT.prefix) :], value, iter(()))
                continue
            yield account, self._load_year(account, value, entries)
            account, entries = next(groups, (b"", iter(())))

    def walk_all(self, prefix: bytes) -> Iterator[tuple[bytes, Iterable[Row]]]:
        """Walk them with all rows that the store has."""
        return ((account, map(self._load, entries)) for account, entries in self._group(prefix))

    def _group(self, prefix: bytes) -> Iterator[tuple[bytes, Iterator[bytes]]]:
        return groupby(walk_entries(self._peek, prefix), key=itemgetter(slice(JOURNAL_ACCOUNT_BYTES)))

    def _load_year(self, account: bytes, record: bytes, entries: Iterator[bytes]) -> Iterator[Row]:
        """The opening balance follows from the next row, or from the state: older rows may be lacking."""
        later = dropwhile(lambda entry: height_of(entry) <= self._before, entries)
        first = [self._load(entry) for entry in islice(later, 1)]
        if first:
            opening = first[0].balance - compute_balance(account, 0, first[0].credited)
        else:
            opening = read_record(account, record).balance
        if self._before >= 0:
            yield Row(0, self._before, 0, b"", Side.CREDIT, 0, 0, b"", opening)
        yield from first
        yield from map(self._load, takewhile(lambda entry: height_of(entry) <= self._last, later))

    def _load(self, entry: bytes) -> Row:
        return Row.decode(load_row(self._peek, entry), _read_sequence(entry))


class JoinedJournal:
    """The rows of checked files up to a height, and the store's own above it."""

    def __init__(self, peek: Peek, folder: Path, height: int) -> None:
        self._peek, self._folder, self._height = peek, folder, height

    def walk(self, prefix: bytes) -> Iterator[tuple[bytes, Iterable[Row]]]:
        """Walk the accounts under a prefix, with all their rows."""
        joined = walk_joined(self._peek, self._folder, prefix, self._height)
        for account, rows in groupby(joined, key=account_of):
            yield account, (Row.decode(raw, _read_sequence(key)) for key, raw in rows)

    walk_all = walk
