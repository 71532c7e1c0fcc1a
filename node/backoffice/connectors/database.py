"""What a connector keeps on disk, in SQLite. It holds receipts and amounts, but no names or phone numbers.

It records what the provider has said, and never what the ledger has done with that.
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

import msgspec

from node.backoffice.connectors.interface import Announcement, Entry, Outcome, Payout, Purpose, Status
from node.backoffice.connectors.payout_ids import NEW_CLAIM_BYTES, compute_former_prefix
from node.common.errors import OperationError, disk_errors
from node.common.files import lock_folder
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.outages import Outage
from protocol.money import SECONDS_PER_DAY

KEPT_SECONDS: Final = 30 * SECONDS_PER_DAY
"""For so long posted entries, unconfirmed announcements and secret paths are remembered."""
ANNOUNCEMENTS_MAX: Final = 1_000
"""Unconfirmed announcements of one account; the oldest make room."""

_SCHEMA: Final = """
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
"""As release 0.2.0 wrote it. A new file begins so too, and is migrated like an old one."""
_TO_VERSION_1: Final = """
ALTER TABLE entries RENAME TO old_entries;
CREATE TABLE entries (
    number INTEGER PRIMARY KEY AUTOINCREMENT, account TEXT, receipt TEXT, day TEXT, amount TEXT,
    reference TEXT, suggestion INTEGER, payout_id TEXT, time INTEGER, why TEXT DEFAULT '',
    UNIQUE (account, receipt, amount));
INSERT INTO entries SELECT rowid, account, receipt, day, amount, reference, suggestion,
    iif(amount LIKE '-%' AND reference LIKE 'RF__P%',
        '{prefix}' || CAST(substr(reference, 6) AS INTEGER), ''),
    time, why FROM old_entries;
DROP TABLE old_entries;
ALTER TABLE payouts RENAME TO old_payouts;
CREATE TABLE payouts (
    account TEXT, id TEXT, claim BLOB, stage TEXT, code TEXT DEFAULT '', ask_at INTEGER DEFAULT 0,
    questions INTEGER DEFAULT 0, PRIMARY KEY (account, id)) WITHOUT ROWID;
INSERT INTO payouts SELECT account, '{prefix}' || number, claim, stage, code, ask_at, questions
    FROM old_payouts;
DROP TABLE old_payouts;
ALTER TABLE paths ADD payout_id TEXT;
ALTER TABLE paths ADD requested INTEGER DEFAULT 0;
ALTER TABLE paths ADD phone_ending TEXT DEFAULT '';
UPDATE paths SET payout_id = '{prefix}' || number;
PRAGMA user_version = 1;
"""
"""Entries lose their mark of being done, and pay-outs keep the IDs under which they were sent."""


class Service(StrEnum):
    """The requests to a provider that fail, and are paused, together."""

    POLL = "poll"
    PAYOUTS = "payouts"
    STATUS = "status"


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

    def is_changed_by(self, status: Status) -> bool:
        """Return whether an answer says more than is known."""
        return self.stage in _REPLACES[status] and self.stage.value != status.value


class KeptEntry(NamedTuple):
    """An entry with its place in the order of arrival, and why the ledger last refused it."""

    number: int
    entry: Entry
    why: str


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

    # --- outages

    def find_outage(self, service: Service) -> Outage | None:
        """Return how a service has failed since its last success."""
        note = self.get_note(f"outage {service}")
        return msgspec.json.decode(note, type=Outage) if note else None

    def put_outage(self, service: Service, outage: Outage | None) -> None:
        """Note an outage, or its end."""
        self.put_note(f"outage {service}", "" if outage is None else msgspec.json.encode(outage).decode())

    def list_outages(self) -> dict[Service, Outage]:
        """Return the outages by service."""
        return {service: outage for service in Service if (outage := self.find_outage(service))}

    def is_paused(self, service: Service, now: int) -> bool:
        """Return whether a service gets no request now."""
        outage = self.find_outage(service)
        return outage is not None and now < outage.paused_until

    # --- entries

    def save_poll(self, entries: Iterable[Entry], cursor: str, now: int) -> None:
        """Keep the new entries of a poll together with its cursor; forget old announcements and paths."""
        with self._transaction() as db:
            for entry in entries:
                self._add_entry(db, entry, now)
            db.execute("REPLACE INTO notes VALUES (?, 'cursor', ?)", (self._account, cursor))
            db.execute("DELETE FROM announcements WHERE time < ?", (now - KEPT_SECONDS,))
            db.execute("DELETE FROM paths WHERE time < ?", (now - KEPT_SECONDS,))

    def _add_entry(self, db: sqlite3.Connection, entry: Entry, now: int) -> None:
        receipt = entry.receipt.upper()
        db.execute(
            "INSERT OR IGNORE INTO entries (account, receipt, day, amount, reference, suggestion, payout_id, "
            "time) VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
            (self._account, receipt, str(entry.day), str(entry.amount), *entry[3:], now),
        )
        db.execute("DELETE FROM announcements WHERE account = ? AND receipt = ?", (self._account, receipt))

    def list_entries(self, after: int = 0) -> list[KeptEntry]:
        """List the entries that have arrived after one, oldest first."""
        with self._transaction() as db:
            rows = db.execute(
                "SELECT number, why, receipt, day, amount, reference, suggestion, payout_id FROM entries "
                "WHERE +account = ? AND number > ? ORDER BY number",
                (self._account, after),
            ).fetchall()
        return [
            KeptEntry(number, Entry(receipt, date.fromisoformat(day), Decimal(amount), *rest), why)
            for number, why, receipt, day, amount, *rest in rows
        ]

    def note_refusal(self, entry: Entry, why: str) -> None:
        """Note why the ledger has refused an entry; empty: it has not."""
        with self._transaction() as db:
            query = "UPDATE entries SET why = ?1 WHERE (account, receipt, amount) = (?, ?, ?) AND why != ?1"
            db.execute(query, (why, self._account, entry.receipt, str(entry.amount)))

    def forget_old(self, settled: Iterable[Entry], now: int) -> None:
        """Forget those of some entries that are old. The ledger has just said that it needs none of them."""
        rows = [(self._account, one.receipt, str(one.amount), now - KEPT_SECONDS) for one in settled]
        with self._transaction() as db:
            db.executemany(
                "DELETE FROM entries WHERE account = ? AND receipt = ? AND amount = ? AND time < ?", rows
            )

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

    def find_progress(self, payout_id: str) -> Progress | None:
        """Return what is known of a pay-out."""
        with self._transaction() as db:
            query = "SELECT claim, stage, code, ask_at, questions FROM payouts WHERE account = ? AND id = ?"
            row = db.execute(query, (self._account, payout_id)).fetchone()
        return None if row is None else Progress(row[0], Stage(row[1]), *row[2:])

    def open_payout(self, payout_id: str, stage: Stage) -> Progress:
        """Return what is known of a pay-out, which begins at a stage with a random claim if nothing is."""
        with self._transaction() as db:
            db.execute(
                "INSERT OR IGNORE INTO payouts (account, id, claim, stage) VALUES (?, ?, ?, ?)",
                (self._account, payout_id, secrets.token_bytes(NEW_CLAIM_BYTES), stage),
            )
        progress = self.find_progress(payout_id)
        assert progress is not None, "only this thread deletes pay-outs"
        return progress

    def move_payout(self, payout_id: str, old: Stage, new: Stage, ask_at: int) -> bool:
        """Change the stage of a pay-out; returns False if an answer has changed it meanwhile."""
        with self._transaction() as db:
            query = "UPDATE payouts SET stage = ?, ask_at = ? WHERE account = ? AND id = ? AND stage = ?"
            return bool(db.execute(query, (new, ask_at, self._account, payout_id, old)).rowcount)

    def note_question(self, payout_id: str, ask_at: int) -> None:
        """Count a question about a pay-out, and set the time of the next."""
        with self._transaction() as db:
            query = "UPDATE payouts SET ask_at = ?, questions = questions + 1 WHERE account = ? AND id = ?"
            db.execute(query, (ask_at, self._account, payout_id))

    def save_outcome(self, payout_id: str, outcome: Outcome, now: int) -> None:
        """Keep what the provider has said about a pay-out, and its debit if it was paid."""
        with self._transaction() as db:
            for stage in _REPLACES[outcome.status]:
                db.execute(
                    "UPDATE payouts SET stage = ?, code = ? WHERE account = ? AND id = ? AND stage = ?",
                    (outcome.status, outcome.code, self._account, payout_id, stage),
                )
            if outcome.entry is not None:
                self._add_entry(db, outcome.entry, now)

    def has_debit(self, payout_id: str) -> bool:
        """Return whether the provider has paid a pay-out, which a restored ledger may have forgotten."""
        with self._transaction() as db:
            query = "SELECT 1 FROM entries WHERE account = ? AND payout_id = ?"
            return db.execute(query, (self._account, payout_id)).fetchone() is not None

    def has_requested(self, payout_id: str) -> bool:
        """Return whether a request to pay a pay-out may have left."""
        with self._transaction() as db:
            query = "SELECT 1 FROM paths WHERE account = ? AND payout_id = ? AND purpose = ?"
            return db.execute(query, (self._account, payout_id, Purpose.SEND)).fetchone() is not None

    def awaits_answer(self, now: int) -> bool:
        """Return whether the last question about a pay-out may still be answered."""
        return now < int(self.get_note("answer awaited until") or 0)

    def await_answer(self, until: int) -> None:
        """Note until when an answer to a question is awaited; 0: none is."""
        self.put_note("answer awaited until", str(until))

    def keep_payouts(self, ids: Collection[str]) -> None:
        """Forget all pay-outs but some. The secret paths stay, since a result may still come."""
        with self._transaction() as db:
            kept = db.execute("SELECT id FROM payouts WHERE account = ?", (self._account,)).fetchall()
            gone = [(self._account, payout_id) for (payout_id,) in kept if payout_id not in ids]
            db.executemany("DELETE FROM payouts WHERE account = ? AND id = ?", gone)

    def make_path(self, purpose: Purpose, payout: Payout, now: int) -> str:
        """Save and return a fresh secret path for the result of one request."""
        path = secrets.token_hex(16)
        with self._transaction() as db:
            row = (path, self._account, purpose, payout.number, payout.reference, str(payout.amount), now)
            checks = (payout.id, payout.requested, payout.phone_ending)
            db.execute("INSERT INTO paths VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", (*row, *checks))
        return path

    def find_path(self, path: str) -> tuple[Purpose, Payout] | None:
        """Return what a secret path was made for."""
        with self._transaction() as db:
            query = (
                "SELECT purpose, payout_id, number, reference, amount, requested, phone_ending FROM paths "
                "WHERE path = ? AND account = ?"
            )
            row = db.execute(query, (path, self._account)).fetchone()
        if row is None:
            return None
        purpose, payout_id, number, reference, amount, *checks = row
        return Purpose(purpose), Payout(payout_id, number, reference, Decimal(amount), *checks)


@contextmanager
def open_books(
    folder: Path, chain: bytes, accounts: Iterable[str], *, is_shared: bool = False
) -> Iterator[dict[str, ConnectorBook]]:
    """Open the state of some accounts of a chain.

    Args:
        is_shared: a connector may be running.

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
            db.execute("PRAGMA synchronous = EXTRA")
            if db.execute("PRAGMA user_version").fetchone() == (0,):
                _migrate(db, chain)
            yield {account: ConnectorBook(db, lock, account) for account in accounts}
    except sqlite3.Error as failure:
        raise OperationError(
            "connector.damaged",
            _("The connector's records cannot be used."),
            SENTENCE_ABOUT(subject=str(path), text=str(failure)),
            _("check the disk, and remove the file if it is damaged; nothing is paid or credited twice"),
        ) from failure


def _migrate(db: sqlite3.Connection, chain: bytes) -> None:
    """Bring a file to version 1 in one transaction, unless another process has just done so."""
    with db:
        db.execute("BEGIN IMMEDIATE")
        if db.execute("PRAGMA user_version").fetchone() == (0,):
            for statement in (_SCHEMA + _TO_VERSION_1.format(prefix=compute_former_prefix(chain))).split(";"):
                db.execute(statement)


def _already_running(folder: Path) -> OperationError:
    return OperationError(
        "connector.running",
        _("A connector is already running."),
        _("another process is using {folder}.", folder=folder),
        _("check its status: coopd bank status"),
    )
