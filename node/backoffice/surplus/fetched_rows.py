"""Files of journal rows that a node has from its peers, and their check against the rolling hashes (D22).

A file holds the rows of all accounts with one prefix, from the founding up to a height, by account and
sequence. It is a series of pages as peers send them, each behind its length.
"""

from collections.abc import Iterable, Iterator
from heapq import merge
from itertools import groupby, zip_longest
from operator import itemgetter
from pathlib import Path
from typing import Final, TypeAlias

from node.common.journal.postings import NO_ROWS, read_record, roll
from node.store.account_rows import height_of, load_row, walk_entries
from node.store.environment import Peek
from node.store.history import JOURNAL_ACCOUNT_BYTES, JOURNAL_KEY_BYTES
from protocol import codec
from protocol.codec import Reader, Value
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.errors import Code, Rejected
from protocol.params import JOURNAL_ROW_BYTES_MAX
from protocol.vm.view import StateReader

PAGE_ROWS_MAX: Final = 10_000
"""About 1 MB. Finding the start of a page costs as much as 2,000 rows where the journal has 10 million."""
PAGE_BYTES_MAX: Final = PAGE_ROWS_MAX * (JOURNAL_KEY_BYTES + JOURNAL_ROW_BYTES_MAX + 8)

KeyedRow: TypeAlias = tuple[bytes, bytes]
"""Account and sequence, and the row."""


def rows_path(folder: Path, prefix: bytes, height: int) -> Path:
    """Return the file of the rows of a prefix up to a height."""
    return folder / f"{prefix.hex()}-{height}.rows"


def encode_page(rows: Iterable[KeyedRow]) -> bytes:
    """Encode rows for the wire and for the file."""
    return codec.encode(tuple([key + row for key, row in rows]))


def decode_page(page: bytes) -> tuple[KeyedRow, ...]:
    """Decode the rows of a page.

    Raises:
        Rejected: TOO_LARGE, MALFORMED, NOT_CANONICAL.
    """
    return Reader((codec.decode(page, PAGE_BYTES_MAX),), "journal page", 1).records(PAGE_ROWS_MAX, _read_row)


def _read_row(value: Value) -> KeyedRow:
    if type(value) is not bytes or len(value) <= JOURNAL_KEY_BYTES:
        raise Rejected(Code.MALFORMED, "journal page: a row has a key and content")
    return value[:JOURNAL_KEY_BYTES], value[JOURNAL_KEY_BYTES:]


def frame_page(page: bytes) -> bytes:
    """Return a page as it is appended to a file."""
    return len(page).to_bytes(4, "big") + page


def walk_joined(peek: Peek, folder: Path, prefix: bytes, height: int) -> Iterator[KeyedRow]:
    """Walk the fetched rows of a prefix, joined with the store's own above their height.

    Raises:
        Rejected: the file is damaged.
    """
    entries = (entry for entry in walk_entries(peek, prefix) if height_of(entry) > height)
    own = ((entry[:JOURNAL_KEY_BYTES], load_row(peek, entry)) for entry in entries)
    return merge(_walk_file(rows_path(folder, prefix, height)), own)


def _walk_file(path: Path) -> Iterator[KeyedRow]:
    with path.open("rb") as file:
        while size := int.from_bytes(file.read(4), "big"):
            yield from decode_page(file.read(min(size, PAGE_BYTES_MAX)))


def is_whole_journal(rows: Iterable[KeyedRow], state: StateReader, prefix: bytes) -> bool:
    """Return whether rows are, account by account, those that the state has hashed under a prefix."""
    accounts = ((key[len(ACCOUNT.prefix) :], value) for key, value in state.scan(ACCOUNT.prefix + prefix))
    records = ((account, read_record(account, value)) for account, value in accounts)
    expected = ((account, record.rolled) for account, record in records if record.sequence)
    try:
        return all(one == other for one, other in zip_longest(_roll_accounts(rows), expected))
    except Rejected:
        return False


def _roll_accounts(rows: Iterable[KeyedRow]) -> Iterator[tuple[bytes, bytes]]:
    for account, group in groupby(rows, key=account_of):
        rolled = NO_ROWS
        for raw in map(itemgetter(1), group):
            rolled = roll(rolled, raw)
        yield account, rolled


def account_of(row: KeyedRow) -> bytes:
    """Return the account of a row."""
    return row[0][:JOURNAL_ACCOUNT_BYTES]
