"""The attachments of the member directory in a backup: each is sealed once, and not again every day.

    COMMITMENT.sealed               an attachment that the ledger names
    COMMITMENT.removed-DAY.sealed   one that a backup of that day found removed or erased

A removed one stays as long as the last daily file that named it, for a restore that ends at an earlier block.
"""

import re
import time
from collections.abc import Callable
from contextlib import suppress
from datetime import date
from pathlib import Path
from typing import Final, NamedTuple

from node.common.errors import OperationError
from node.store.backup.sealed_folder import SEALED_DAYS_MAX, read_today
from node.wallet.sealed_file import DirectoryItem, Header, check_intact, read_header, write_sealed
from protocol.money import SECONDS_PER_DAY
from protocol.types import Hash32

_NAME: Final = re.compile(r"([0-9a-f]{64})(?:\.removed-(\d{4}-\d\d-\d\d))?\.sealed", re.ASCII)


class SealedAttachment(NamedTuple):
    """A file, and what its name says."""

    commitment: Hash32
    removed: date | None
    path: Path


class SealedAttachments:
    """The directory `attachments` beside the daily files. What the disk refuses is an `OSError`."""

    def __init__(self, sealed: Path) -> None:
        self.path = sealed / "attachments"

    def list_files(self) -> list[SealedAttachment]:
        """List the files in no particular order."""
        found = []
        for path in self.path.iterdir() if self.path.is_dir() else ():
            if match := _NAME.fullmatch(path.name):
                with suppress(ValueError):  # There is no such day, so the file is not ours.
                    removed = date.fromisoformat(match[2]) if match[2] else None
                    found.append(SealedAttachment(Hash32(bytes.fromhex(match[1])), removed, path))
        return found

    def has(self, commitment: bytes, header: Header) -> bool:
        """Return whether an attachment is here under the present recovery key.

        Each file is also checked for damage on one day in `SEALED_DAYS_MAX`, since it has no second copy.
        """
        path = self._locate(commitment)
        with suppress(OperationError):
            if (int.from_bytes(commitment[:4]) - read_today().toordinal()) % SEALED_DAYS_MAX == 0:
                check_intact(path)
            return read_header(path).recovery_key == header.recovery_key
        return False

    def save(self, commitment: bytes, header: Header, item: DirectoryItem) -> None:
        """Seal an attachment, in the place of an earlier copy."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        write_sealed(self._locate(commitment), header, [item])

    def expire(self, is_named: Callable[[Hash32], bool]) -> None:
        """Mark the files that the ledger no longer names, and delete those whose mark is old enough."""
        today = read_today()
        for commitment, removed, path in self.list_files():
            if is_named(commitment):
                if removed is not None and not self._locate(commitment).exists():
                    path.replace(self._locate(commitment))
                elif removed is not None:
                    path.unlink()
            elif removed is None or removed > today:
                path.replace(self.path / f"{commitment.hex()}.removed-{today}.sealed")
            elif (today - removed).days >= SEALED_DAYS_MAX - 1:
                path.unlink()
        for draft in self.path.glob(".*.sealed.*"):
            with suppress(FileNotFoundError):
                if draft.stat().st_mtime < time.time() - SECONDS_PER_DAY:
                    draft.unlink()

    def _locate(self, commitment: bytes) -> Path:
        return self.path / f"{commitment.hex()}.sealed"
