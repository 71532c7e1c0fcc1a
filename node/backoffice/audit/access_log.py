"""The log of what readers read at this node: a file of JSON lines for each day of the co-op's calendar.

The first line of a file is a salt, so the SHA-256 of the file can go on record (`access_log.py`).
"""

import os
import secrets
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec

from node.common.files import sync
from protocol.types import Address

FOLDER: Final = "readers"
"""In the node's folder."""
KIND: Final = "readers {day}"
"""Of the document by which a day is on record."""
BY_OFFICE: Final = 0
"""In the place of an engagement's number: the reader is an officer."""
TOKEN_HOLDER: Final = Address(bytes(20))
"""In the place of a reader's account: a program that has shown the gateway token."""


class Reading(msgspec.Struct, frozen=True):
    """One call of a reader.

    Args:
        members: whose rows he got; none: they were the co-op's own.
    """

    time: int
    reader: str
    engagement: int
    method: str
    members: tuple[int, ...]


class ReadLog:
    """The log in the folder of a node. Days are ISO dates; what the disk refuses raises `OSError`."""

    def __init__(self, home: Path) -> None:
        self._folder = home / FOLDER
        self._lock = threading.Lock()

    def append(self, day: str, reading: Reading) -> None:
        """Add a line; on disk when it returns."""
        with self._lock:
            self._folder.mkdir(mode=0o700, exist_ok=True)
            handle = os.open(
                self.find_file(day), os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_CLOEXEC, 0o600
            )
            with open(handle, "ab") as file:
                salt = b"" if file.tell() else msgspec.json.encode({"salt": secrets.token_hex(16)})
                # The line end comes first, so a line that a crash has cut does not spoil the next one.
                file.write(salt + b"\n" + msgspec.json.encode(reading))
                file.flush()
                os.fsync(handle)
            if salt:
                sync(self._folder)
                sync(self._folder.parent)

    def list_days(self) -> list[str]:
        """List the days on which something was read, oldest first."""
        return sorted(path.stem for path in self._folder.glob("????-??-??.log"))

    def find_file(self, day: str) -> Path:
        """Return the file of a day."""
        return self._folder / f"{day}.log"

    def walk(self, day: str) -> Iterator[Reading]:
        """Walk the readings of a day in their order; a line that was cut was never answered."""
        with self.find_file(day).open("rb") as file:
            for line in file:
                with suppress(msgspec.DecodeError, UnicodeDecodeError):
                    yield msgspec.json.decode(line, type=Reading)
