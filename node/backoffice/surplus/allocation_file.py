"""The list of a plan as a node keeps it: a SQLite file with its parts, their proofs, and who stands in which.

It can be made again at any time, so it is in no backup, and what cannot be read counts as not there.
"""

import os
import sqlite3
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any, Final, TypeVar

from node.common.files import sync, write_part
from protocol import codec, crypto
from protocol.contracts.surplus.records import Plan, Row, Summary
from protocol.contracts.surplus.rows import Part, Payout, verify_part
from protocol.errors import Rejected
from protocol.vm.records import from_value, to_value

T = TypeVar("T")

DRAFT_SUFFIX: Final = ".part"
_TABLES: Final = """
PRAGMA journal_mode = OFF;
CREATE TABLE summary (value BLOB NOT NULL);
CREATE TABLE part (number INTEGER PRIMARY KEY, value BLOB NOT NULL);
CREATE TABLE holder (address BLOB, member INT, part INT, PRIMARY KEY (address, member, part)) WITHOUT ROWID;
"""


class ListMissing(Exception):
    """The list is not computed yet, or its file is damaged."""


class ListFile:
    """The file of one plan in a folder. Reading raises `ListMissing`."""

    def __init__(self, folder: Path, number: int, plan: Plan) -> None:
        # A chain that was restarted by hand may give the number to another plan.
        digest = crypto.sha256(codec.encode((to_value(plan.terms), plan.first_day)))
        self.path = folder / f"plan-{number}-{digest[:8].hex()}.list"

    def save(self, payout: Payout, address_of: Callable[[int], bytes]) -> None:
        """Write the list, whole or not at all.

        Raises:
            OSError, sqlite3.Error: the disk refuses.
        """
        draft = self.path.with_suffix(f".{os.getpid()}{DRAFT_SUFFIX}")
        write_part(draft, b"")
        parts = (
            (part.number, codec.encode((tuple(map(to_value, part.rows)), part.proof)))
            for part in payout.parts
        )
        places = {(row.member, part.number) for part in payout.parts for row in part.rows}
        with closing(sqlite3.connect(draft)) as db:
            db.executescript(_TABLES)
            db.execute("INSERT INTO summary VALUES (?)", (codec.encode(to_value(payout.summary)),))
            db.executemany("INSERT INTO part VALUES (?, ?)", parts)
            db.executemany(
                "INSERT INTO holder VALUES (?, ?, ?)", ((address_of(m), m, part) for m, part in places)
            )
            db.commit()
        sync(draft)
        draft.replace(self.path)

    def load_summary(self) -> Summary:
        """Read root and sums."""
        return self._read(
            "SELECT value FROM summary", (), lambda found: from_value(Summary, _decode(found[0][0]))
        )

    def load_part(self, summary: Summary, number: int) -> Part:
        """Read a part, which must stand under the root of a summary."""

        def decode(found: list[Any]) -> Part:
            rows, proof = _decode(found[0][0])
            return Part(number, tuple(from_value(Row, row) for row in rows), proof)

        part = self._read("SELECT value FROM part WHERE number = ?", (number,), decode)
        if not verify_part(summary, part):
            raise ListMissing(self.path.name)
        return part

    def find_places(self, address: bytes) -> list[tuple[int, int]]:
        """List member and part of the rows of an address; who left and came back has two numbers."""
        return self._read("SELECT member, part FROM holder WHERE address = ?", (address,), list)

    def _read(self, query: str, arguments: tuple[Any, ...], decode: Callable[[list[Any]], T]) -> T:
        try:
            with closing(
                sqlite3.connect(f"{self.path.absolute().as_uri()}?immutable=1&mode=ro", uri=True)
            ) as db:
                return decode(db.execute(query, arguments).fetchall())
        except (sqlite3.Error, Rejected, LookupError, TypeError, ValueError, AssertionError) as damage:
            raise ListMissing(self.path.name) from damage


def _decode(raw: bytes) -> Any:
    return codec.decode(raw, len(raw))
