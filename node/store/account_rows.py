"""Walk the journal rows of all accounts whose keys begin alike, such as those of one class of one contract.

Cost: a bisection of each run of the index, then about 1 us an entry and 2 us a row that is loaded.
"""

from bisect import bisect_left
from collections.abc import Iterator
from heapq import merge
from itertools import takewhile
from operator import itemgetter
from struct import iter_unpack
from typing import Final

from node.store.environment import Peek
from node.store.history import JOURNAL_ACCOUNT_BYTES, JOURNAL_ENTRY_BYTES, JOURNAL_KEY_BYTES
from node.store.packing import unpack_item
from node.store.runs import find_runs
from node.store.tables import JOURNAL, JOURNAL_RUNS

_HEIGHT: Final = slice(JOURNAL_KEY_BYTES, JOURNAL_KEY_BYTES + 6)


def walk_entries(peek: Peek, prefix: bytes, start: bytes = b"") -> Iterator[bytes]:
    """Walk the entries of the journal's index with a prefix, by account and sequence.

    Args:
        start: account and sequence at which to begin.
    """
    low, high = max(prefix, start), prefix + b"\xff" * (JOURNAL_ENTRY_BYTES + 1)
    runs = [run[_find(run, low) :] for _, run in peek.descend(JOURNAL_RUNS)]
    entries = merge(*[iter_unpack(f"{JOURNAL_ENTRY_BYTES}s", run) for run in runs if run])
    return takewhile(high.__gt__, map(itemgetter(0), entries))


def find_first_entries(peek: Peek, height: int) -> dict[bytes, bytes]:
    """Find for each account its first entry from a block on. Cost: about 0.2 us for each entry since."""
    first: dict[bytes, bytes] = {}
    lowest = height.to_bytes(6, "big")
    for run in find_runs(peek, JOURNAL_RUNS, range(height, 1 << 48)):  # the older ones overwrite the newer
        entries = [
            entry for (entry,) in iter_unpack(f"{JOURNAL_ENTRY_BYTES}s", run) if entry[_HEIGHT] >= lowest
        ]
        first.update({entry[:JOURNAL_ACCOUNT_BYTES]: entry for entry in reversed(entries)})
    return first


def height_of(entry: bytes) -> int:
    """Return the height of the block that posted the row of an entry."""
    return int.from_bytes(entry[_HEIGHT], "big")


def load_row(peek: Peek, entry: bytes) -> bytes:
    """Read the row of an entry."""
    packed = peek.get(JOURNAL, b"\0\0" + entry[_HEIGHT])
    assert packed is not None, "an index entry without its row"
    return unpack_item(packed, int.from_bytes(entry[_HEIGHT.stop :], "big"))


def _find(run: memoryview, key: bytes) -> int:
    """Return the offset of the first entry of a run that is not below a key."""
    size = JOURNAL_ENTRY_BYTES
    return size * bisect_left(range(0, len(run), size), key, key=lambda at: bytes(run[at : at + size]))
