"""Filters of finished runs: they let a lookup skip the runs that hold nothing for its account or id.

A filter lists the CRC-32 of every account or id in its run, ascending and each once, followed by a digest. It
serves as a Bloom filter would, but the standard library builds and searches it without a loop in Python.

Cost: building, about 0.4 us an entry and at most 4 bytes; asking, about 1 us a run.
"""

from array import array
from bisect import bisect_left
from itertools import starmap
from struct import iter_unpack
from typing import Final
from zlib import crc32

from protocol import crypto

DIGEST_BYTES: Final = 8


def build_filter(key: bytes, run: bytes, prefix_bytes: int, entry_bytes: int) -> bytes:
    """Build the filter of the run that is stored under a key."""
    prefixes = iter_unpack(f"{prefix_bytes}s{entry_bytes - prefix_bytes}x", run)
    marks = array("I", sorted(set(starmap(crc32, prefixes)))).tobytes()
    return marks + _digest(key, marks)


def may_contain(row: memoryview, mark: int) -> bool:
    """Return whether a run may have entries with the prefix whose CRC-32 is `mark`."""
    marks = row[:-DIGEST_BYTES].cast("I")
    at = bisect_left(marks, mark)
    return at < len(marks) and marks[at] == mark


def is_filter_sound(key: bytes, row: bytes) -> bool:
    """Return whether a filter and its key are what was written."""
    return _digest(key, row[:-DIGEST_BYTES]) == row[-DIGEST_BYTES:]


def _digest(key: bytes, marks: bytes) -> bytes:
    return crypto.sha256(key + marks)[:DIGEST_BYTES]
