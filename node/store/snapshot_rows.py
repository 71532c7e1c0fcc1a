"""Put the rows of a state into the order of its tree and cut them into chunks, in bounded memory.

This is a radix sort. The rows of a subtree that is too heavy for the memory are spread over 16 temporary
files, one for each child. Such a subtree is no chunk either, so the chunks are those that `cut_rows` would
make of the whole state.
"""

from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing
from itertools import chain
from pathlib import Path
from struct import Struct
from tempfile import TemporaryFile
from typing import IO, Final

from node.common.i18n.message import _
from node.common.progress import report
from protocol.merkle.proof import PAGE_ENTRIES_MAX, nibble_of
from protocol.sync.snapshot import CHUNK_WEIGHT_MAX, ROW_WEIGHT, ChunkEntry, Row, cut_rows

HELD_WEIGHT_MAX: Final = 2 * CHUNK_WEIGHT_MAX
"""The weight of the rows that are sorted in memory, where they take about four times as many bytes."""

_HEAD: Final = Struct(">32s32sII")
"""The two hashes of a row, and the lengths of its key and its value."""
_WRITING: Final = _("records written to the snapshot: {done:,} of {total:,}")


class SortedRows:
    """The rows of one subtree, in memory or in temporary files. Close it after use.

    Args:
        scratch: a folder on a disk. The files there have no names, so a killed process leaves none behind.

    Attributes:
        count: the number of rows.
    """

    def __init__(self, rows: Iterable[Row], scratch: Path, depth: int = 0) -> None:
        self._scratch, self._depth = scratch, depth
        self._held: list[Row] = []
        self._files: list[IO[bytes]] = []
        rest, weight = iter(rows), 0
        for row in rest:
            self._held.append(row)
            weight += ROW_WEIGHT + len(row[1]) + len(row[2])
            if weight > HELD_WEIGHT_MAX and len(self._held) > PAGE_ENTRIES_MAX:
                self.count = self._spill(chain(self._held, rest))
                self._held = []
                return
        self.count = len(self._held)

    def _spill(self, rows: Iterable[Row]) -> int:
        count = 0
        with ExitStack() as opened:
            self._files = [opened.enter_context(TemporaryFile(dir=self._scratch)) for __ in range(16)]
            for key_hash, key, value, value_hash in rows:
                head = _HEAD.pack(key_hash, value_hash, len(key), len(value))
                self._files[nibble_of(key_hash, self._depth)].write(head + key + value)
                count += 1
            opened.pop_all()
        return count

    def cut(self, tree_bits: int) -> Iterator[tuple[ChunkEntry, bytes]]:
        """Yield the chunks in order, each with its bytes. This can be done once."""
        done = 0
        for rows, depth in self._walk():
            yield from cut_rows(rows, tree_bits, depth=depth)
            done += len(rows)
            rows.clear()
            report(_WRITING, done, self.count)

    def _walk(self) -> Iterator[tuple[list[Row], int]]:
        """Yield the sorted rows and the depth of each subtree that fits into the memory."""
        if not self._files:
            self._held.sort()
            yield self._held, self._depth
        for file in self._files:
            with file:
                child = SortedRows(_read_rows(file), self._scratch, self._depth + 1)
            with closing(child):
                yield from child._walk()

    def close(self) -> None:
        """Give back the space of the temporary files."""
        for file in self._files:
            file.close()


def _read_rows(file: IO[bytes]) -> Iterator[Row]:
    file.seek(0)
    while head := file.read(_HEAD.size):
        key_hash, value_hash, key_bytes, value_bytes = _HEAD.unpack(head)
        yield key_hash, file.read(key_bytes), file.read(value_bytes), value_hash
