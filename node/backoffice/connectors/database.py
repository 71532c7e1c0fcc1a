"""What a connector keeps on disk, in SQLite. It holds receipts and amounts, but no names or phone numbers.

Each method is one transaction, and is durable when it returns. The listener's threads use it too.
"""

import secrets
import sqlite3
import threading
from collections.abc import Collection, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from datetime import date
from decimal import Decimal
from enum import StrEnum
from pathlib import Path
from typing import Final, NamedTuple

from node.backoffice.connectors.interface import Announcement, Entry, Outcome, Payout, Purpose, Status
from node.common.errors import OperationError, disk_errors
from node.common.files import lock_folder
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from protocol.contracts.bank.connector_records import CLAIM_BYTES
from protocol.money import SECONDS_PER_DAY

KEPT_SECONDS: Final = 30 * SECONDS_PER_DAY
"""For so long posted entries, unconfirmed announcements and secret paths are remembered."""
ANNOUNCEMENTS_MAX: Final = 1_000
"""Unconfirmed announcements of one account; the oldest make room."""

_SCHEMA: Final = """
PRAGMA synchronous = EXTRA;
CREATE TABLE IF NOT EXISTS notes (
    account TEXT, name TEXT, value TEXT, PRIMARY KEY (account, name)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS entries (
    account TEXT, receipt TEXT, day TEXT, amount TEXT, reference TEXT, suggestion INTEGER, time INTEGER,
    is_done INTEGER DEFAULT 0, why TEXT DEFAULT '', retry_at INTEGER DEFAULT 0,
    UNIQUE (account, receipt, amount));
CREATE INDEX IF NOT EXISTS waiting ON entries (account, retry_at) WHERE NOT is_done;
CREATE INDEX IF NOT EXISTS done ON entries (time) WHERE is_done;
CREATE TABLE IF NOT EXISTS announcements (
    account TEXT, receipt TEXT, amount TEXT, time INTEGER, UNIQUE (account, receipt));
CREATE TABLE IF NOT EXISTS payouts (
    account TEXT, number INTEGER, claim BLOB, stage TEXT, code TEXT DEFAULT '', ask_at INTEGER DEFAULT 0,
    questions INTEGER DEFAULT 0, PRIMARY KEY (account, number)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS paths (
    path TEXT PRIMARY KEY, account TEXT, purpose TEXT, number INTEGER, reference TEXT, amount TEXT,
    time INTEGER) WITHOUT ROWID;
"""


class Stage(StrEnum):
    """How far this connector has come with a pay-out."""

    CLAIMED = "claimed"
    """Its claim is saved, and no request has left."""
    SENDING = "sending"
    """Saved before the request leaves. A pay-out that is found so after a restart is never sent again."""
    ACCEPTED = Status.ACCEPTED
    UNKNOWN = Status.UNKNOWN
    REFUSED = Status.REFUSED
    PAID = Status.PAID


_REPLACES: Final = {
    Status.ACCEPTED: (Stage.SENDING,),
    Status.UNKNOWN: (Stage.SENDING, Stage.ACCEPTED),
    Status.REFUSED: (Stage.CLAIMED, Stage.SENDING, Stage.ACCEPTED, Stage.UNKNOWN),
    Status.PAID: tuple(Stage),
}
"""The stages that each answer ends. Answers come in any order, and a weaker one never undoes a stronger."""


class Progress(NamedTuple):
    """What is known here of a pay-out; `ask_at` is when the provider is next asked about it."""

    claim: bytes
    stage: Stage
    code: str
    ask_at: int
    questions: int


class ConnectorBook:
    """The state of the connector of one linked account."""

    def __init__(self, db: sqlite3.Connection, lock: threading.Lock, account: str) -> None:
        self._db, self._lock, self._account = db, lock, account

    @contextmanager
    def _transaction(self) -> Iterator[sqlite3.Connection]:
        with self._lock, self._db:
            yield self._db

    def get_note(self, name: str) -> str:
        """Return what was noted under a name, or an empty text."""
        with self._transaction() as db:
            query = "SELECT value FROM notes WHERE account = ? AND name = ?"
            row = db.execute(query, (self._account, name)).fetchone()
        return "" if row is None else str(row[0])

    def put_note(self, name: str, value: str) -> None:
        """Note something; what is noted already costs no write."""
        if self.get_note(name) != value:
            with self._transaction() as db:
                db.execute("REPLACE INTO notes VALUES (?, ?, ?)", (self._account, name, value))

    # --- entries

    def save_poll(self, entries: Iterable[Entry], cursor: str, now: int) -> None:
        """Keep the new entries of a poll together with its cursor, and forget what is too old."""
        with self._transaction() as db:
            for entry in entries:
                self._add_entry(db, entry, now)
            db.execute("REPLACE INTO notes VALUES (?, 'cursor', ?)", (self._account, cursor))
            db.execute("DELETE FROM entries WHERE is_done AND time < ?", (now - KEPT_SECONDS,))
            db.execute("DELETE FROM announcements WHERE time < ?", (now - KEPT_SECONDS,))
            db.execute("DELETE FROM paths WHERE time < ?", (now - KEPT_SECONDS,))

    def _add_entry(self, db: sqlite3.Connection, entry: Entry, now: int) -> None:
        receipt = entry.receipt.upper()
        db.execute(
            "INSERT OR IGNORE INTO entries (account, receipt, day, amount, reference, suggestion, time) "
            "VALUES (?, ?, ?, ?, ?, ?, ?)",
            (
                self._account,
                receipt,
                str(entry.day),
                str(entry.amount),
                entry.reference,
                entry.suggestion,
                now,
            ),
        )
        db.execute("DELETE FROM announcements WHERE account = ? AND receipt = ?", (self._account, receipt))

    def list_waiting(self, due: int | None = None, limit: int = -1) -> list[tuple[Entry, str]]:
        """List the entries that are not on the chain, oldest first, each with its last refusal.

        Args:
            due: only those that are to be tried at this time.
        """
        with self._transaction() as db:
            rows = db.execute(
                "SELECT receipt, day, amount, reference, suggestion, why FROM entries "
                "WHERE account = ?1 AND NOT is_done AND (?2 IS NULL OR retry_at <= ?2) "
                "ORDER BY rowid LIMIT ?3",
                (self._account, due, limit),
            ).fetchall()
        return [
            (Entry(row[0], date.fromisoformat(row[1]), Decimal(row[2]), *row[3:5]), row[5]) for row in rows
        ]

    def finish_entry(self, entry: Entry) -> None:
        """Note that an entry needs nothing more from the connector."""
        self._change_entry(entry, "is_done = 1, suggestion = 0, why = ''")

    def put_off_entry(self, entry: Entry, why: str, retry_at: int) -> None:
        """Note that the chain has refused an entry for now."""
        self._change_entry(entry, "why = ?, retry_at = ?", why, retry_at)

    def _change_entry(self, entry: Entry, change: str, *values: object) -> None:
        with self._transaction() as db:
            query = f"UPDATE entries SET {change} WHERE account = ? AND receipt = ? AND amount = ?"
            db.execute(query, (*values, self._account, entry.receipt, str(entry.amount)))

    # --- announcements

    def announce(self, announcement: Announcement, now: int) -> None:
        """Keep an announcement, unless a poll has listed its receipt."""
        names = (self._account, announcement.receipt.upper())
        with self._transaction() as db:
            if db.execute("SELECT 1 FROM entries WHERE account = ? AND receipt = ?", names).fetchone():
                return
            db.execute(
                "INSERT OR IGNORE INTO announcements VALUES (?, ?, ?, ?)",
                (*names, str(announcement.amount), now),
            )
            db.execute(
                "DELETE FROM announcements WHERE rowid IN "
                "(SELECT rowid FROM announcements WHERE account = ? ORDER BY rowid DESC LIMIT -1 OFFSET ?)",
                (self._account, ANNOUNCEMENTS_MAX),
            )

    def list_unconfirmed(self) -> list[tuple[Announcement, int]]:
        """List the announcements that no poll has listed, each with the time of its arrival."""
        with self._transaction() as db:
            query = "SELECT receipt, amount, time FROM announcements WHERE account = ? ORDER BY rowid"
            rows = db.execute(query, (self._account,)).fetchall()
        return [(Announcement(receipt, Decimal(amount)), time) for receipt, amount, time in rows]

    # --- pay-outs

    def find_progress(self, number: int) -> Progress | None:
        """Return what is known of a pay-out."""
        with self._transaction() as db:
            query = (
                "SELECT claim, stage, code, ask_at, questions FROM payouts WHERE account = ? AND number = ?"
            )
            row = db.execute(query, (self._account, number)).fetchone()
        return None if row is None else Progress(row[0], Stage(row[1]), *row[2:])

    def open_payout(self, number: int, stage: Stage) -> Progress:
        """Return what is known of a pay-out, which begins at a stage with a random claim if nothing is."""
        with self._transaction() as db:
            db.execute(
                "INSERT OR IGNORE INTO payouts (account, number, claim, stage) VALUES (?, ?, ?, ?)",
                (self._account, number, secrets.token_bytes(CLAIM_BYTES), stage),
            )
        progress = self.find_progress(number)
        assert progress is not None, "only this thread deletes pay-outs"
        return progress

    def move_payout(self, number: int, old: Stage, new: Stage, ask_at: int) -> bool:
        """Change the stage of a pay-out; returns False if an answer has changed it meanwhile."""
        with self._transaction() as db:
            query = "UPDATE payouts SET stage = ?, ask_at = ? WHERE account = ? AND number = ? AND stage = ?"
            return bool(db.execute(query, (new, ask_at, self._account, number, old)).rowcount)

    def note_question(self, number: int, ask_at: int) -> None:
        """Count a question about a pay-out, and set the time of the next."""
        with self._transaction() as db:
            query = (
                "UPDATE payouts SET ask_at = ?, questions = questions + 1 WHERE account = ? AND number = ?"
            )
            db.execute(query, (ask_at, self._account, number))

    def save_outcome(self, number: int, outcome: Outcome, now: int) -> None:
        """Keep what the provider has said about a pay-out, and its debit if it was paid."""
        with self._transaction() as db:
            for stage in _REPLACES[outcome.status]:
                db.execute(
                    "UPDATE payouts SET stage = ?, code = ? WHERE account = ? AND number = ? AND stage = ?",
                    (outcome.status, outcome.code, self._account, number, stage),
                )
            if outcome.entry is not None:
                self._add_entry(db, outcome.entry, now)

    def keep_payouts(self, numbers: Collection[int]) -> None:
        """Forget all pay-outs but some. The secret paths stay, since a result may still come."""
        with self._transaction() as db:
            kept = db.execute("SELECT number FROM payouts WHERE account = ?", (self._account,)).fetchall()
            gone = [(self._account, number) for (number,) in kept if number not in numbers]
            db.executemany("DELETE FROM payouts WHERE account = ? AND number = ?", gone)

    def make_path(self, purpose: Purpose, payout: Payout, now: int) -> str:
        """Save and return a fresh secret path for the result of one request."""
        path = secrets.token_hex(16)
        with self._transaction() as db:
            row = (path, self._account, purpose, payout.number, payout.reference, str(payout.amount), now)
            db.execute("INSERT INTO paths VALUES (?, ?, ?, ?, ?, ?, ?)", row)
        return path

    def find_path(self, path: str) -> tuple[Purpose, Payout] | None:
        """Return what a secret path was made for."""
        with self._transaction() as db:
            query = "SELECT purpose, number, reference, amount FROM paths WHERE path = ? AND account = ?"
            row = db.execute(query, (path, self._account)).fetchone()
        return None if row is None else (Purpose(row[0]), Payout(row[1], row[2], Decimal(row[3])))


@contextmanager
def open_books(
    folder: Path, chain: bytes, accounts: Iterable[str], *, is_shared: bool = False
) -> Iterator[dict[str, ConnectorBook]]:
    """Open the state of some accounts of a chain.

    Args:
        is_shared: only to look at it, so a connector may be running.

    Raises:
        OperationError: connector.running, connector.disk, connector.damaged.
    """
    path, lock = folder / f"{chain[:8].hex()}.sqlite", threading.Lock()
    try:
        with ExitStack() as stack:
            with disk_errors("connector.disk", _("open the connector's directory")):
                folder.mkdir(0o700, exist_ok=True)
                if not is_shared:
                    stack.enter_context(lock_folder(folder, _already_running(folder)))
            db = stack.enter_context(closing(sqlite3.connect(path, check_same_thread=False)))
            db.executescript(_SCHEMA)
            yield {account: ConnectorBook(db, lock, account) for account in accounts}
    except sqlite3.Error as failure:
        raise OperationError(
            "connector.damaged",
            _("The connector's records cannot be used."),
            SENTENCE_ABOUT(subject=str(path), text=str(failure)),
            _("check the disk, and remove the file if it is damaged; nothing is paid or credited twice"),
        ) from failure


def _already_running(folder: Path) -> OperationError:
    return OperationError(
        "connector.running",
        _("A connector is already running."),
        _("another process is using {folder}.", folder=folder),
        _("check its status: coopd bank status"),
    )
