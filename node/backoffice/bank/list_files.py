"""The lists of batches as a node keeps them, so that it can post their parts. They hold no names or numbers.

    file = the end of each part (8 bytes each) | the parts

A list can be built again from the statement, so what cannot be read counts as not there.
"""

import time
from collections.abc import Sequence
from contextlib import suppress
from itertools import accumulate
from pathlib import Path
from typing import Final, TypeVar

from node.common.files import write_whole
from protocol import codec
from protocol.contracts.bank.lists import PART_ROWS, Part, verify_part
from protocol.contracts.bank.records import Listing
from protocol.errors import Rejected
from protocol.money import SECONDS_PER_DAY
from protocol.params import TX_BYTES_MAX
from protocol.vm.records import Record, from_value, to_value

R = TypeVar("R", bound=Record)

KEPT_DAYS: Final = 30
"""Longer than a request waits for its approval."""
_END_BYTES: Final = 8


class ListFiles:
    """The lists in one folder."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def save(self, listing: Listing, parts: Sequence[Part[R]]) -> None:
        """Write a list, whole or not at all, and delete those that are no longer needed.

        Raises:
            OSError: the disk refuses.
        """
        self._folder.mkdir(mode=0o700, exist_ok=True)
        for path in self._folder.glob("batch-*.list"):
            with suppress(FileNotFoundError):
                if path.stat().st_mtime < time.time() - KEPT_DAYS * SECONDS_PER_DAY:
                    path.unlink()
        raws = [codec.encode((tuple(map(to_value, part.rows)), part.proof)) for part in parts]
        ends = [end.to_bytes(_END_BYTES) for end in accumulate(map(len, raws))]
        write_whole(self._find_path(listing), b"".join([*ends, *raws]))

    def find_part(self, listing: Listing, number: int, row: type[R]) -> Part[R] | None:
        """Return a part of a list, or None if it is not here."""
        try:
            with self._find_path(listing).open("rb") as file:
                file.seek(max(number - 1, 0) * _END_BYTES)
                start = int.from_bytes(file.read(_END_BYTES)) if number else 0
                size = int.from_bytes(file.read(_END_BYTES)) - start
                file.seek(-(-listing.rows // PART_ROWS) * _END_BYTES + start)
                match codec.decode(file.read(max(0, min(size, TX_BYTES_MAX))), TX_BYTES_MAX):
                    case (tuple(rows), tuple(proof)):
                        path = tuple([step for step in proof if isinstance(step, bytes)])
                        part = Part(number, tuple([from_value(row, one) for one in rows]), path)
                        return part if verify_part(listing, part) else None
        except (OSError, Rejected, OverflowError, TypeError, ValueError, AssertionError):
            pass
        return None

    def _find_path(self, listing: Listing) -> Path:
        return self._folder / f"batch-{listing.root.hex()}.list"
