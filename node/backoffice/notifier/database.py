"""What a notifier keeps, in SQLite: sealed addresses, and which matter was told to whom.

A notification is written from the gateway's list when it is sent. Only one that must go to a particular
address, such as a warning to an address that is being replaced, is kept whole, and sealed. What is deleted
is overwritten. A change is on disk when `with book.db:` ends.
"""

import hmac
import secrets
import sqlite3
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from enum import IntEnum, StrEnum
from pathlib import Path
from typing import Any, Final, NamedTuple, TypeAlias

from node.backoffice.notifier.templates import Notification
from node.common.errors import OperationError, disk_errors
from node.common.files import lock_folder, write_new
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.outages import compute_retry_delay
from node.wallet.notice_links import LINK_NAME_BYTES
from node.wallet.subscription import CONFIRMATION, Consent, Contact, Holding, generate_key, open_box, seal_box
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.money import SECONDS_PER_DAY

ADDRESSED_SECONDS: Final = 14 * SECONDS_PER_DAY
"""For so long a notification to a particular address is tried."""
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
_TO_VERSION_1: Final = f"""
BEGIN;
ALTER TABLE contacts ADD consent TEXT DEFAULT 'given';
ALTER TABLE contacts ADD refusal TEXT DEFAULT '';
ALTER TABLE contacts ADD link BLOB;
UPDATE contacts SET link = randomblob({LINK_NAME_BYTES}) WHERE box NOT NULL;
CREATE INDEX links ON contacts (link);
ALTER TABLE matters ADD channel TEXT DEFAULT '';
ALTER TABLE matters ADD box BLOB;
ALTER TABLE matters ADD expires INTEGER;
CREATE INDEX addressed ON matters (expires) WHERE expires NOT NULL;
DELETE FROM matters WHERE state IN ('waiting', 'undelivered');
PRAGMA user_version = 1;
COMMIT;
"""
"""What has been added since release 0.2.0. The deleted matters wait again if they are still open."""
_TO_VERSION_2: Final = """
BEGIN;
ALTER TABLE matters ADD since INTEGER;
UPDATE matters SET since = time;
UPDATE matters SET state = 'waiting' WHERE rank = 0 AND state IN ('undelivered', 'unsure');
UPDATE contacts SET refusal = '', staleness = 2
    WHERE box NOT NULL AND (refusal GLOB 'SMTP 55[013]' OR refusal GLOB 'SMTP 5?? 5.1.0');
CREATE INDEX untried ON matters (rank, time) WHERE state = 'waiting' AND tries = 0;
PRAGMA user_version = 2;
COMMIT;
"""
"""Warnings that were given up wait again, and addresses that an unclear reply suspended are tried again."""


class State(StrEnum):
    """How far a matter is told. An urgent one waits until it is told."""

    WAITING = "waiting"
    UNSURE = "unsure"
    """Written down before the letter is handed over; it stays so when no answer comes or the process dies."""
    TOLD = "told"
    UNDELIVERED = "undelivered"
    """Refused for good."""


class Source(IntEnum):
    """Who has given an address."""

    OWNER = 0
    REGISTRAR = 1
    DIRECTORY = 2


class Rank(IntEnum):
    """Which letters go first."""

    URGENT = 0
    WARNING = 1
    """A limit is crossed."""
    NOW = 2
    BY_A_DAY = 3


ListPaused: TypeAlias = Callable[[Rank, bool], Collection[str]]
"""Lists the channels that take no letter of a rank now, and is told whether that letter is still untried."""


class Staleness(IntEnum):
    """Whose lists are asked for first: a sweep over all members holds up no news."""

    FRESH = 0
    SWEPT = 1
    CHANGED = 2


class Subscriber(NamedTuple):
    """An account that gets letters.

    Args:
        refusal: the reply for which the address is suspended; empty if it is not.
        link: the random name of the address in the links of its mails.
        time_ms: when the address was given.
    """

    account: str
    contact: Contact
    key_version: int
    consent: Consent = "given"
    refusal: str = ""
    link: bytes = b""
    time_ms: int = 0

    def wants(self, item: dict[str, Any]) -> bool:
        """Return whether an item of the account's list is to be told; a security warning always is."""
        return bool(item["stage"]) and (item["isUrgent"] or (self.consent == "given" and not self.refusal))


class Waiting(NamedTuple):
    """A matter whose time has come; `letter` is there if it goes to a particular address."""

    account: str
    name: str
    letter: Notification | None


class NoticeBook:
    """The book of one notifier, and the key that opens its addresses."""

    def __init__(self, db: sqlite3.Connection, key: SecretKey) -> None:
        self.db = db
        self.key = key
        self.link_key = hmac.digest(key.reveal(), b"links", "sha256")
        db.executescript(_SCHEMA)
        (version,) = db.execute("PRAGMA user_version").fetchone()
        for migration in (_TO_VERSION_1, _TO_VERSION_2)[version:]:
            db.executescript(migration)

    def get_note(self, name: str) -> str:
        """Return what was noted under a name; empty: nothing."""
        row = self.db.execute("SELECT value FROM notes WHERE name = ?", (name,)).fetchone()
        return "" if row is None else str(row[0])

    def put_note(self, name: str, value: str) -> None:
        """Note something; what is noted already costs no write."""
        if self.get_note(name) != value:
            self.db.execute("REPLACE INTO notes VALUES (?, ?)", (name, value))

    def get_sms_count(self) -> tuple[int, int]:
        """Return the last day on which text messages were handed over, and how many."""
        day, count = map(int, (self.get_note("sms") or "0 0").split())
        return day, count

    def count_sms(self, today: int) -> None:
        """Note that a text message is handed over."""
        day, count = self.get_sms_count()
        self.put_note("sms", f"{today} {count + 1 if day == today else 1}")

    def find_subscriber(self, account: str) -> Subscriber | None:
        """Return where the letters of an account go."""
        query = (
            "SELECT box, key_version, consent, refusal, link, time_ms FROM contacts "
            "WHERE account = ? AND box NOT NULL"
        )
        row = self.db.execute(query, (account,)).fetchone()
        if row is None:
            return None
        contact = open_box(row[0], Contact, self.key, account)
        if contact is None:
            raise _damaged(account, _("the key does not decrypt its address"))
        return Subscriber(account, contact, *row[1:])

    def find_own_word(self, account: str) -> int | None:
        """Return when an account itself last said on or off, in milliseconds."""
        query = "SELECT time_ms FROM contacts WHERE account = ? AND NOT is_from_registrar"
        row = self.db.execute(query, (account,)).fetchone()
        return None if row is None else int(row[0])

    def find_source(self, account: str) -> Source | None:
        """Return who last gave or withdrew the address of an account."""
        row = self.db.execute(
            "SELECT is_from_registrar FROM contacts WHERE account = ?", (account,)
        ).fetchone()
        return None if row is None else Source(row[0])

    def is_turned_off(self, account: str) -> bool:
        """Return whether an account has itself turned all notifications off."""
        return self.find_source(account) is Source.OWNER and self.find_subscriber(account) is None

    def is_unsubscribed(self, account: str) -> bool:
        """Return whether an account has unsubscribed by a link, also if that address is no longer kept."""
        query = "SELECT 1 FROM contacts WHERE account = ? AND consent = 'withdrawn'"
        return self.db.execute(query, (account,)).fetchone() is not None

    def forget(self, account: str) -> None:
        """Delete everything about an account."""
        self.db.execute("DELETE FROM contacts WHERE account = ?", (account,))
        self.db.execute("DELETE FROM matters WHERE account = ?", (account,))

    def put_contact(
        self,
        account: str,
        contact: Contact | None,
        time_ms: int,
        key_version: int,
        source: Source,
        consent: Consent = "given",
    ) -> None:
        """Keep an address; or delete it with its matters, and keep only that the account has said no."""
        box, old = contact and seal_box(contact, self.key.public_key, account), self.find_subscriber(account)
        link = box and secrets.token_bytes(LINK_NAME_BYTES)
        if old and contact and old.contact.address == contact.address:
            link = old.link
        staleness = Staleness.CHANGED if box else Staleness.FRESH
        row = (account, box, time_ms, source, key_version, staleness, consent, link)
        self.db.execute("REPLACE INTO contacts VALUES (?, ?, ?, ?, ?, ?, ?, '', ?)", row)
        self.db.execute("DELETE FROM matters WHERE account = ? AND name = ?", (account, CONFIRMATION))
        self.db.execute(
            "DELETE FROM matters WHERE account = ? AND box IS NULL AND (? OR state IN (?, ?))",
            (account, contact is None, State.WAITING, State.UNDELIVERED),
        )

    def set_consent(self, link: bytes, consent: Consent) -> bool:
        """Note what the owner of an address has clicked; returns whether the address is still kept."""
        query = "UPDATE contacts SET consent = ?, staleness = ? WHERE link = ?"
        return self.db.execute(query, (consent, Staleness.CHANGED, link)).rowcount > 0

    def suspend(self, account: str, to: Contact, why: str) -> None:
        """Send only warnings to an address that does not exist, if it is the account's present one."""
        found = self.find_subscriber(account)
        if found and found.contact.address == to.address:
            self.db.execute("UPDATE contacts SET refusal = ? WHERE account = ?", (why, account))

    def list_suspended(self) -> list[tuple[str, str]]:
        """List the accounts whose addresses are suspended, each with the server's reply."""
        return self.db.execute("SELECT account, refusal FROM contacts WHERE refusal != ''").fetchall()

    def describe(self, account: str) -> Holding:
        """Return all that is kept about an account."""
        query = "SELECT is_from_registrar, time_ms FROM contacts WHERE account = ?"
        source, time_ms = self.db.execute(query, (account,)).fetchone() or (Source.OWNER, 0)
        found = self.find_subscriber(account)
        letters = self.db.execute("SELECT name, state, time FROM matters WHERE account = ?", (account,))
        holding = Holding(found and found.contact, bool(source), time_ms // 1_000, letters.fetchall())
        if found:
            holding.consent, holding.refusal = found.consent, found.refusal
        return holding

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

    def record_reminders(self, subscriber: Subscriber, ranks: dict[str, Rank], now: int) -> None:
        """Take the matters that an account has now: new ones wait, and those that are gone wait no more."""
        account, channel = subscriber.account, subscriber.contact.channel
        query = "SELECT name, state, time FROM matters WHERE account = ? AND box IS NULL"
        gone = [
            (account, name)
            for name, state, time in self.db.execute(query, (account,)).fetchall()
            if name not in ranks and (state == State.WAITING or time < now - KEPT_SECONDS)
        ]
        self.db.executemany("DELETE FROM matters WHERE account = ? AND name = ?", gone)
        self.db.executemany(
            "INSERT OR IGNORE INTO matters (account, name, state, rank, time, channel, since) "
            "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?5)",
            [(account, name, State.WAITING, rank, now, channel) for name, rank in ranks.items()],
        )
        self.mark([account], Staleness.FRESH)

    def add_addressed(self, account: str, name: str, letter: Notification, rank: Rank, now: int) -> None:
        """Keep a whole notification until it has reached its address, which the account may give up; once."""
        box, expires = seal_box(letter, self.key.public_key, account), now + ADDRESSED_SECONDS
        self.db.execute(
            "INSERT OR IGNORE INTO matters (account, name, state, rank, time, channel, box, expires, since) "
            "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?5)",
            (account, name, State.WAITING, rank, now, letter.to.channel, box, expires),
        )

    def forget_addressed(self, now: int) -> None:
        """Delete the whole notifications that have expired."""
        self.db.execute("DELETE FROM matters WHERE expires <= ?", (now,))

    def find_next(
        self, now: int, last: Rank, list_paused: ListPaused, doubted: Collection[str]
    ) -> Waiting | None:
        """Return the matter that is next, of those up to a rank on a channel that is not paused for them.

        Args:
            doubted: the channels on which fewer tries count for more than the rank.
        """
        firsts = [self._find_first(now, rank, list_paused) for rank in map(Rank, range(last + 1))]
        rows = [row for row in firsts if row is not None]
        if not rows:
            return None
        account, name, box, *__ = min(rows, key=lambda row: row[4] if row[3] in doubted else 0)
        letter = box and open_box(box, Notification, self.key, account)
        if box and letter is None:
            raise _damaged(account, _("the key does not decrypt its address"))
        return Waiting(account, name, letter)

    def _find_first(self, now: int, rank: Rank, list_paused: ListPaused) -> Any:
        """Return the least tried matter of a rank that is due. The first query needs no sorting."""
        for is_untried, order in ((True, "AND tries = 0 ORDER BY time"), (False, "ORDER BY tries, time")):
            paused = list_paused(rank, is_untried)
            query = (
                "SELECT account, name, box, channel, tries FROM matters WHERE state = 'waiting' AND rank = ? "
                f"AND time <= ? AND channel NOT IN ({', '.join('?' * len(paused))}) {order} LIMIT 1"
            )
            if row := self.db.execute(query, (rank, now, *paused)).fetchone():
                return row
        return None

    def list_waiting(self, account: str) -> list[str]:
        """List the matters of an account's list that are not told yet."""
        query = "SELECT name FROM matters WHERE account = ? AND state = ? AND box IS NULL"
        return [name for (name,) in self.db.execute(query, (account, State.WAITING))]

    def has_outstanding(self, channel: str) -> bool:
        """Return whether something on a channel has not arrived."""
        query = "SELECT 1 FROM matters WHERE channel = ? AND state != ? LIMIT 1"
        return self.db.execute(query, (channel, State.TOLD)).fetchone() is not None

    def set_state(self, account: str, names: Iterable[str], state: State, why: str = "") -> None:
        """Note how far some matters are told. A whole notification that has arrived loses its content."""
        query = (
            "UPDATE matters SET state = ?, why = ?, box = iif(? AND box NOT NULL, X'', box) "
            "WHERE account = ? AND name = ?"
        )
        self.db.executemany(query, [(state, why, state is State.TOLD, account, name) for name in names])

    def note_failure(self, account: str, names: Iterable[str], state: State, why: str = "") -> None:
        """Note that some matters have not certainly arrived. The urgent ones go on waiting."""
        query = "UPDATE matters SET state = iif(rank = ?, state, ?), why = ? WHERE account = ? AND name = ?"
        self.db.executemany(query, [(Rank.URGENT, state, why, account, name) for name in names])

    def find_oldest_warning(self) -> int:
        """Return since when the oldest urgent matter has waited; 0 if none does."""
        query = "SELECT min(since) FROM matters WHERE state = 'waiting' AND rank = ?"
        return int(self.db.execute(query, (Rank.URGENT,)).fetchone()[0] or 0)

    def postpone(self, account: str, names: Iterable[str], now: int) -> None:
        """Set the time of the next attempt; a matter that went along before its own time keeps that time."""
        where = " WHERE account = ? AND name = ? AND time <= ?"
        for name in names:
            if row := self.db.execute("SELECT tries FROM matters" + where, (account, name, now)).fetchone():
                change = "UPDATE matters SET tries = tries + 1, time = ?" + where
                self.db.execute(change, (now + compute_retry_delay(row[0]), account, name, now))

    def retry(self, now: int, *, unsure: bool, suspended: bool) -> int:
        """Let what has failed be tried at once; returns how many matters that is.

        Args:
            unsure: also what may have arrived.
            suspended: also lift the suspension of addresses.
        """
        if suspended:
            query = "UPDATE contacts SET refusal = '', staleness = ? WHERE refusal != ''"
            self.db.execute(query, (Staleness.CHANGED,))
        return self.db.execute(
            "UPDATE matters SET state = 'waiting', tries = 0, time = min(time, ?) "
            "WHERE (state IN ('waiting', 'undelivered') OR state = 'unsure' AND ?) "
            "AND (rank = 0 OR account NOT IN (SELECT account FROM contacts WHERE refusal != ''))",
            (now, unsure),
        ).rowcount

    def summarise(self) -> dict[str, Any]:
        """Count addresses and matters, and list the matters that may not have arrived."""
        counts = dict(self.db.execute("SELECT state, count(*) FROM matters GROUP BY state"))
        query = (
            "SELECT account, name, state, why FROM matters WHERE state IN (?, ?) OR why != '' ORDER BY time"
        )
        rows = self.db.execute(query, (State.UNDELIVERED, State.UNSURE))
        return {
            "addresses": self.db.execute("SELECT count(box) FROM contacts").fetchone()[0],
            **{state.value: counts.get(state, 0) for state in State},
            "failed": [dict(zip(("account", "matter", "state", "why"), row, strict=True)) for row in rows],
            "suspended": [{"account": account, "why": why} for account, why in self.list_suspended()],
        }


@contextmanager
def open_notice_book(folder: Path, *, is_copy: bool = False, is_shared: bool = False) -> Iterator[NoticeBook]:
    """Open the book of a folder for this process alone.

    Args:
        is_copy: open a copy in memory, beside a running notifier.
        is_shared: open the book itself beside a running notifier, for a short change.

    Raises:
        OperationError: notify.disk, notify.running, notify.damaged; also for what fails while it is open.
    """
    path, key_path = folder / "book.sqlite", folder / "notifier.key"
    try:
        with ExitStack() as stack:
            with disk_errors("notify.disk", _("open the notifier's directory")):
                if not (is_copy or is_shared):
                    folder.mkdir(0o700, exist_ok=True)
                    stack.enter_context(lock_folder(folder, _already_running(folder)))
                    if not path.exists():
                        with suppress(FileExistsError):
                            write_new(key_path, generate_key().reveal())
                        write_new(path, b"")
                has_book = path.exists()
                key = _load_key(key_path) if has_book else generate_key()
            db = stack.enter_context(
                closing(sqlite3.connect(path if has_book and not is_copy else ":memory:"))
            )
            if is_copy and has_book:
                with closing(sqlite3.connect(path)) as kept:
                    kept.backup(db)
            yield NoticeBook(db, key)
    except sqlite3.Error as failure:
        raise _damaged(str(path), str(failure)) from failure


def _already_running(folder: Path) -> OperationError:
    return OperationError(
        "notify.running",
        _("A notifier is already running."),
        _("another process is using {folder}.", folder=folder),
        _("check its status: coopd notify status"),
    )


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
