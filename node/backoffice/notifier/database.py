"""What a notifier keeps, in SQLite: sealed addresses, and which matter was told to whom.

It holds no amount and no title: a letter is written from the gateway's list when it is sent. What is deleted
is overwritten. A change is on disk when `with book.db:` ends.
"""

import fcntl
import os
import sqlite3
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from enum import IntEnum, StrEnum
from pathlib import Path
from typing import Any, Final, NamedTuple

from node.common.errors import OperationError, disk_errors
from node.common.files import write_new
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.wallet.subscription import Contact, Holding, generate_key, open_box, seal_box
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.money import SECONDS_PER_DAY

RETRY_SECONDS: Final = (60, 5 * 60, 30 * 60, 2 * 3_600, 12 * 3_600)
KEPT_SECONDS: Final = 30 * SECONDS_PER_DAY
"""A told matter is forgotten once it is so old and no longer listed."""

_SCHEMA: Final = """
PRAGMA secure_delete = ON;
PRAGMA synchronous = EXTRA;
CREATE TABLE IF NOT EXISTS contacts (
    account TEXT PRIMARY KEY, box BLOB, time_ms INTEGER, is_from_registrar INTEGER, key_version INTEGER,
    staleness INTEGER) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS stale ON contacts (staleness) WHERE staleness > 0;
CREATE TABLE IF NOT EXISTS matters (
    account TEXT, name TEXT, state TEXT, rank INTEGER, time INTEGER, tries INTEGER DEFAULT 0,
    why TEXT DEFAULT '', PRIMARY KEY (account, name)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS waiting ON matters (rank, time) WHERE state = 'waiting';
CREATE TABLE IF NOT EXISTS notes (name TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;
"""


class State(StrEnum):
    """How far a matter is told."""

    WAITING = "waiting"
    UNSURE = "unsure"
    """Written down before the letter is handed over; it stays so when the process dies in that moment."""
    TOLD = "told"
    UNDELIVERED = "undelivered"


class Rank(IntEnum):
    """Which letters go first."""

    URGENT = 0
    WARNING = 1
    """A limit is crossed."""
    NOW = 2
    BY_A_DAY = 3


class Staleness(IntEnum):
    """Whose lists are asked for first: a sweep over all members holds up no news."""

    FRESH = 0
    SWEPT = 1
    CHANGED = 2


class Subscriber(NamedTuple):
    """An account that gets letters."""

    account: str
    contact: Contact
    key_version: int


class NoticeBook:
    """The book of one notifier, and the key that opens its addresses."""

    def __init__(self, db: sqlite3.Connection, key: SecretKey) -> None:
        self.db = db
        self.key = key
        db.executescript(_SCHEMA)

    def get_note(self, name: str) -> str:
        """Return what was noted under a name; empty: nothing."""
        row = self.db.execute("SELECT value FROM notes WHERE name = ?", (name,)).fetchone()
        return "" if row is None else str(row[0])

    def put_note(self, name: str, value: str) -> None:
        """Note something; what is noted already costs no write."""
        if self.get_note(name) != value:
            self.db.execute("REPLACE INTO notes VALUES (?, ?)", (name, value))

    def find_subscriber(self, account: str) -> Subscriber | None:
        """Return where the letters of an account go."""
        query = "SELECT box, key_version FROM contacts WHERE account = ? AND box NOT NULL"
        row = self.db.execute(query, (account,)).fetchone()
        if row is None:
            return None
        contact = open_box(row[0], Contact, self.key, account)
        if contact is None:
            raise _damaged(account, _("the key does not decrypt its address"))
        return Subscriber(account, contact, row[1])

    def find_own_word(self, account: str) -> int | None:
        """Return when an account itself last said on or off, in milliseconds."""
        query = "SELECT time_ms FROM contacts WHERE account = ? AND NOT is_from_registrar"
        row = self.db.execute(query, (account,)).fetchone()
        return None if row is None else int(row[0])

    def put_contact(
        self, account: str, contact: Contact | None, time_ms: int, key_version: int, *, by_registrar: bool
    ) -> None:
        """Keep an address; or delete it with all matters, and keep only that the account has said no."""
        box = contact and seal_box(contact, self.key.public_key, account)
        row = (
            account,
            box,
            time_ms,
            by_registrar,
            key_version,
            Staleness.CHANGED if box else Staleness.FRESH,
        )
        self.db.execute("REPLACE INTO contacts VALUES (?, ?, ?, ?, ?, ?)", row)
        self.db.execute(
            "DELETE FROM matters WHERE account = ? AND (? OR state IN (?, ?))",
            (account, contact is None, State.WAITING, State.UNDELIVERED),
        )

    def describe(self, account: str) -> Holding:
        """Return all that is kept about an account."""
        query = "SELECT is_from_registrar, time_ms FROM contacts WHERE account = ?"
        by_registrar, time_ms = self.db.execute(query, (account,)).fetchone() or (False, 0)
        found = self.find_subscriber(account)
        letters = self.db.execute("SELECT name, state, time FROM matters WHERE account = ?", (account,))
        return Holding(found and found.contact, bool(by_registrar), time_ms // 1_000, letters.fetchall())

    def mark_all(self) -> None:
        """Note that every list must be asked for again."""
        self.db.execute(
            "UPDATE contacts SET staleness = ? WHERE staleness = 0 AND box NOT NULL", (Staleness.SWEPT,)
        )

    def mark(self, accounts: Iterable[str], staleness: Staleness) -> None:
        """Note whether the lists of some accounts must be asked for again."""
        query = "UPDATE contacts SET staleness = ? WHERE account = ? AND box NOT NULL"
        self.db.executemany(query, [(staleness, account) for account in accounts])

    def list_stale(self, limit: int) -> list[Subscriber]:
        """List whose lists must be asked for."""
        query = "SELECT account FROM contacts WHERE staleness > 0 ORDER BY staleness DESC LIMIT ?"
        found = [self.find_subscriber(account) for (account,) in self.db.execute(query, (limit,)).fetchall()]
        return [one for one in found if one is not None]

    def record_reminders(self, account: str, ranks: dict[str, Rank], now: int) -> None:
        """Take the matters that an account has now: new ones wait, and those that are gone wait no more."""
        rows = self.db.execute("SELECT name, state, time FROM matters WHERE account = ?", (account,))
        gone = [
            (account, name)
            for name, state, time in rows.fetchall()
            if name not in ranks and (state == State.WAITING or time < now - KEPT_SECONDS)
        ]
        self.db.executemany("DELETE FROM matters WHERE account = ? AND name = ?", gone)
        self.db.executemany(
            "INSERT OR IGNORE INTO matters (account, name, state, rank, time) VALUES (?, ?, ?, ?, ?)",
            [(account, name, State.WAITING, rank, now) for name, rank in ranks.items()],
        )
        self.mark([account], Staleness.FRESH)

    def find_next(self, now: int, last: Rank) -> Subscriber | None:
        """Return who gets the next letter, of those up to a rank."""
        query = "SELECT account FROM matters WHERE state = 'waiting' AND rank = ? AND time <= ? ORDER BY time"
        for rank in range(last + 1):
            if row := self.db.execute(query + " LIMIT 1", (rank, now)).fetchone():
                return self.find_subscriber(row[0])
        return None

    def list_waiting(self, account: str) -> list[str]:
        """List the matters of an account that are not told yet."""
        query = "SELECT name FROM matters WHERE account = ? AND state = ?"
        return [name for (name,) in self.db.execute(query, (account, State.WAITING))]

    def set_state(self, account: str, names: Iterable[str], state: State) -> None:
        """Note how far some matters are told."""
        query = "UPDATE matters SET state = ? WHERE account = ? AND name = ?"
        self.db.executemany(query, [(state, account, name) for name in names])

    def record_failure(self, account: str, names: Iterable[str], why: str, now: int) -> None:
        """Let matters wait for their next try, or give them up; one that went along early loses no try."""
        for name in names:
            where = " WHERE account = ? AND name = ?"
            tries, time = self.db.execute(
                "SELECT tries, time FROM matters" + where, (account, name)
            ).fetchone()
            state = State.UNDELIVERED if time <= now and tries == len(RETRY_SECONDS) else State.WAITING
            if time <= now and state is State.WAITING:
                tries, time = tries + 1, now + RETRY_SECONDS[tries]
            change = "UPDATE matters SET state = ?, tries = ?, time = ?, why = ?" + where
            self.db.execute(change, (state, tries, time, why, account, name))

    def summarise(self) -> dict[str, Any]:
        """Count addresses and matters, and list the matters that may not have arrived."""
        counts = dict(self.db.execute("SELECT state, count(*) FROM matters GROUP BY state"))
        query = "SELECT account, name, state, why FROM matters WHERE state IN (?, ?) ORDER BY time"
        rows = self.db.execute(query, (State.UNDELIVERED, State.UNSURE))
        return {
            "addresses": self.db.execute("SELECT count(box) FROM contacts").fetchone()[0],
            **{state.value: counts.get(state, 0) for state in State},
            "failed": [dict(zip(("account", "matter", "state", "why"), row, strict=True)) for row in rows],
        }


@contextmanager
def open_notice_book(folder: Path, *, is_copy: bool = False) -> Iterator[NoticeBook]:
    """Open the book of a folder for this process alone; or a copy in memory, beside a running notifier.

    Raises:
        OperationError: notify.disk, notify.running, notify.damaged; also for what fails while it is open.
    """
    path, key_path = folder / "book.sqlite", folder / "notifier.key"
    try:
        with ExitStack() as stack:
            with disk_errors("notify.disk", _("open the notifier's directory")):
                if not is_copy:
                    _claim(folder, stack)
                    if not path.exists():
                        with suppress(FileExistsError):
                            write_new(key_path, generate_key().reveal())
                        write_new(path, b"")
                has_book = path.exists()
                key = _load_key(key_path) if has_book else generate_key()
            db = stack.enter_context(closing(sqlite3.connect(":memory:" if is_copy else path)))
            if is_copy and has_book:
                with closing(sqlite3.connect(path)) as kept:
                    kept.backup(db)
            yield NoticeBook(db, key)
    except sqlite3.Error as failure:
        raise _damaged(str(path), str(failure)) from failure


def _claim(folder: Path, stack: ExitStack) -> None:
    folder.mkdir(0o700, exist_ok=True)
    handle = os.open(folder, os.O_RDONLY | os.O_CLOEXEC)
    stack.callback(os.close, handle)
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise OperationError(
            "notify.running",
            _("A notifier is already running."),
            _("another process is using {folder}.", folder=folder),
            _("check its status: coopd notify status"),
        ) from None


def _load_key(path: Path) -> SecretKey:
    try:
        return SecretKey(path.read_bytes())
    except Rejected:
        raise _damaged(str(path), _("it is not a key")) from None


def _damaged(subject: str, why: str) -> OperationError:
    return OperationError(
        "notify.damaged",
        _("The notifier's records cannot be used."),
        SENTENCE_ABOUT(subject=subject, text=why),
        _(
            "check the disk; restore the directory `notify`, or remove it and ask members to register their "
            "addresses again"
        ),
    )
