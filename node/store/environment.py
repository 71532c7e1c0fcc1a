"""The LMDB environment, opened so that it survives power cuts; the only importer of lmdb.

Every transaction is synchronous (data and meta page), never through a writable map: there is no other mode
(docs/internals/network-and-storage.md#storage). What lmdb may raise becomes one of two families: what an
owner can cure while the node goes on reading (`OperationError`: disk low), and `StorageBroken`, after which
the process must end, because an environment that met an I/O error can no longer be trusted; a restart opens
it afresh.

Rules for threads:
    1. `write` may run in any thread; one runs at a time, a second waits. It takes milliseconds (fsync), so it
       belongs into a worker thread, never into the loop.
    2. A read transaction is used by one thread at a time, ends in the block that began it, and sees one
       moment: it neither waits for the writer nor stops it. Old readers keep old pages alive, so the maximum
       age of a reader is its owner's affair.

LMDB may move its map only while no transaction of the process is active (lmdb.h, mdb_env_set_mapsize), in
every process that has it open. So each process reserves the database's size limit from the start, and no map
ever moves. That takes address space, but neither disk nor memory.
"""

import errno
import fcntl
import os
import shutil
import stat
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import Final, NoReturn, TypeVar

import lmdb

from node.common.config import DATABASE_LIMIT_GIB_DEFAULT
from node.common.errors import OperationError
from node.common.files import sync
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.store.tables import META, Schema

MAP_BYTES: Final = DATABASE_LIMIT_GIB_DEFAULT << 30
"""The least that a process reserves when it is given no limit. A small 64-bit machine has room for three."""

DISK_FREE_BYTES_MIN: Final = 256 << 20
"""Below this much free disk every write is refused, while reads and an orderly stop still work."""

DISK_FREE_BYTES_WARNED: Final = 2 << 30
"""Below this much free disk the operator is warned: a busy co-op fills it in about a year."""

READERS_MAX: Final = 256

DATA_FILE: Final = "data.mdb"
LOCK_FILE: Final = "lock.mdb"
"""What LMDB calls its two files; the lock holds nothing that outlives its processes."""

_SCHEMA_KEY: Final = b"schema"
_T = TypeVar("_T")
_V = TypeVar("_V", bytes, memoryview)
_View = TypeVar("_View", bound="Txn | Peek")


class StorageBroken(OperationError):
    """The storage can no longer be trusted by this process: record it and end the process."""


def free_disk_bytes(path: Path) -> int:
    """Return the free bytes of the disk that holds a path."""
    return shutil.disk_usage(path).free


class Txn:
    """Read (and, when it came from `write`, change) the tables at one moment; of no use after that."""

    __slots__ = ("_handles", "_raw")

    def __init__(self, raw: "lmdb.Transaction[bytes]", handles: "dict[str, lmdb._Database]") -> None:
        self._raw = raw
        self._handles = handles

    def get(self, table: str, key: bytes) -> bytes | None:
        """Return the value of a key."""
        return self._raw.get(key, None, self._handles[table])

    def getter(self, table: str) -> Callable[[bytes], bytes | None]:
        """Return `get` of one table, for loops over many keys."""
        handle = self._handles[table]
        return lambda key: self._raw.get(key, None, handle)

    def release(self) -> None:
        """Let go of the transaction, which keeps a reader's slot as long as anything refers to it.

        An error that was raised while reading refers to all that was in reach, and may live long.
        """
        del self._raw

    def count(self, table: str) -> int:
        """Return the number of rows."""
        return self._raw.stat(self._handles[table])["entries"]

    def has(self, table: str) -> bool:
        """Return whether the database has an optional table."""
        return table in self._handles

    def ascend(self, table: str, start: bytes = b"") -> Iterator[tuple[bytes, bytes]]:
        """Walk the rows from the first key >= start."""
        with self._raw.cursor(self._handles[table]) as cursor:
            if cursor.set_range(start) if start else cursor.first():
                yield from cursor.iternext(keys=True, values=True)

    def ascend_keys(self, table: str) -> Iterator[bytes]:
        """Walk the keys from the first up, without touching their values."""
        with self._raw.cursor(self._handles[table]) as cursor:
            if cursor.first():
                yield from cursor.iternext(keys=True, values=False)

    def descend(self, table: str) -> Iterator[tuple[bytes, bytes]]:
        """Walk the rows from the last key down."""
        with self._raw.cursor(self._handles[table]) as cursor:
            if cursor.last():
                yield from cursor.iterprev(keys=True, values=True)

    def descend_below(self, table: str, end: bytes) -> Iterator[tuple[bytes, bytes]]:
        """Walk the rows from the last key < end down."""
        with self._raw.cursor(self._handles[table]) as cursor:
            if cursor.prev() if cursor.set_range(end) else cursor.last():
                yield from cursor.iterprev(keys=True, values=True)

    def descend_keys(self, table: str) -> Iterator[bytes]:
        """Walk the keys from the last down, without touching their values."""
        with self._raw.cursor(self._handles[table]) as cursor:
            if cursor.last():
                yield from cursor.iterprev(keys=True, values=False)

    def put(self, table: str, key: bytes, value: bytes) -> None:
        """Write a row over whatever was there."""
        self._raw.put(key, value, db=self._handles[table])

    def append(self, table: str, key: bytes, value: bytes) -> None:
        """Write a row behind all others of its table; half the cost of `put`.

        Raises:
            AssertionError: the key is not above all others.
        """
        appended = self._raw.put(key, value, append=True, db=self._handles[table])
        assert appended, f"{table}: append out of order"

    def put_many(self, table: str, rows: Iterable[tuple[bytes, bytes]]) -> None:
        """Write rows; ascending keys make neighbours share their pages."""
        with self._raw.cursor(self._handles[table]) as cursor:
            cursor.putmulti(rows)

    def clear(self, table: str) -> None:
        """Delete all rows of a table."""
        self._raw.drop(self._handles[table], delete=False)

    def delete(self, table: str, key: bytes) -> bool:
        """Delete a row; return whether there was one."""
        return self._raw.delete(key, db=self._handles[table])


class Peek:
    """Read large rows in place, from the last key down; nothing it yields may outlive its step."""

    __slots__ = ("_handles", "_raw")

    def __init__(self, raw: "lmdb.Transaction[memoryview]", handles: "dict[str, lmdb._Database]") -> None:
        self._raw = raw
        self._handles = handles

    def release(self) -> None:
        """Let go of the transaction, as `Txn.release`."""
        del self._raw

    def has(self, table: str) -> bool:
        """Return whether the database has an optional table."""
        return table in self._handles

    def descend(self, table: str) -> Iterator[tuple[memoryview, memoryview]]:
        """Walk the rows from the last key down."""
        with self._raw.cursor(self._handles[table]) as cursor:
            if cursor.last():
                yield from cursor.iterprev(keys=True, values=True)

    def get(self, table: str, key: bytes) -> memoryview | None:
        """Return the value of a key, in place."""
        return self._raw.get(key, None, self._handles[table])


class Environment:
    """Own one data folder: made by `create`, used through `read` and `write`."""

    __slots__ = ("_disk_free", "_handles", "_lmdb", "_lock", "_path", "_writing")

    def __init__(
        self,
        path: Path,
        raw: lmdb.Environment,
        handles: "dict[str, lmdb._Database]",
        lock: "int | None",
        disk_free: Callable[[Path], int],
    ) -> None:
        self._path = path
        self._lmdb = raw
        self._handles = handles
        self._lock = lock
        self._disk_free = disk_free
        self._writing = threading.Lock()

    @classmethod
    def create(cls, path: Path, schema: Schema, fill: Callable[[Txn], None]) -> None:
        """Make a data folder whole or not at all: fill it beside its place, sync it, rename it.

        A power cut while LMDB first writes its file leaves a file that cannot be opened; this way such a file
        is never in its place. A left-over of an interrupted creation is replaced.

        Raises:
            OperationError: `store.exists`, `store.locked`, `store.disk_low`.
        """
        path.parent.mkdir(parents=True, exist_ok=True)
        lock = _take_lock(path)
        try:
            if path.exists():
                raise OperationError(
                    "store.exists",
                    _("There is already a database in {path}.", path=path),
                    _("creating a new one would overwrite the chain."),
                    _("use the existing database, or choose another directory."),
                )
            draft = path.with_name(path.name + ".draft")
            shutil.rmtree(draft, ignore_errors=True)
            draft.mkdir(mode=0o700)  # LMDB would give the folder the mode of its files.
            raw = _open_lmdb(draft, readonly=False)
            try:
                with _translated(path):
                    handles = {
                        name: raw.open_db(name.encode()) for name in (*schema.tables, *schema.optional)
                    }
                    with raw.begin(write=True) as txn:
                        txn.put(_SCHEMA_KEY, schema.version.to_bytes(4, "big"), db=handles[META])
                        fill(Txn(txn, handles))
            finally:
                raw.close()
            (draft / LOCK_FILE).unlink()
            sync(draft / DATA_FILE)
            sync(draft)
            draft.rename(path)
            sync(path.parent)
        finally:
            os.close(lock)

    @classmethod
    def open(
        cls,
        path: Path,
        schema: Schema,
        *,
        readonly: bool = False,
        limit_bytes: int | None = None,
        disk_free: Callable[[Path], int] = free_disk_bytes,
    ) -> "Environment":
        """Open a data folder; at most one process may open it for writing.

        Args:
            readonly: for another process beside the writer; sees each block as soon as it is committed.
            limit_bytes: size at which the database is full. None, for a command that soon ends, leaves room
                for twice the present size.

        Raises:
            OperationError: `store.missing`, `store.locked`, `store.newer`, `store.older`,
                `store.address_space`.
            StorageBroken: the file cannot be read as a database.
        """
        _open_folder(path)
        if not (path / DATA_FILE).is_file():
            raise OperationError(
                "store.missing",
                _("There is no database in {path}.", path=path),
                _("this node has not been set up, or it uses a different data directory."),
                _("set up the node first, or specify its data directory."),
            )
        lock = None if readonly else _take_lock(path)
        try:
            raw = _open_lmdb(path, readonly=readonly, limit_bytes=limit_bytes)
            try:
                with _translated(path):
                    _check_schema(raw, schema, path)
                    handles = {name: raw.open_db(name.encode(), create=False) for name in schema.tables}
                    for name in schema.optional:
                        with suppress(lmdb.NotFoundError):
                            handles[name] = raw.open_db(name.encode(), create=not readonly)
                    raw.reader_check()
            except BaseException:
                raw.close()
                raise
        except BaseException:
            if lock is not None:
                os.close(lock)
            raise
        return cls(path, raw, handles, lock, disk_free)

    @classmethod
    def read_version(cls, path: Path) -> int:
        """Return the version of the schema with which a database was written.

        Raises:
            StorageBroken: the file cannot be read as a database of this program.
        """
        _open_folder(path)
        raw = _open_lmdb(path, readonly=True)
        try:
            with _translated(path):
                return _read_version(raw, path)
        finally:
            raw.close()

    @classmethod
    def convert(cls, path: Path, schema: Schema, work: Callable[["Environment"], None]) -> None:
        """Change a database that no other process has open into one of another schema; half done it is of no
        use.

        Args:
            work: changes the rows; old and new tables are there.
        """
        lock = _take_lock(path)
        raw = _open_lmdb(path, readonly=False)
        try:
            with _translated(path):
                with raw.begin() as txn, txn.cursor() as cursor:
                    old = [name.decode() for name in cursor.iternext(keys=True, values=False)]
                handles = {name: raw.open_db(name.encode()) for name in (*old, *schema.tables)}
                work(cls(path, raw, handles, lock, free_disk_bytes))
                with raw.begin(write=True) as txn:
                    for name in set(old) - {*schema.tables, *schema.optional}:
                        txn.drop(handles[name])
                    txn.put(_SCHEMA_KEY, schema.version.to_bytes(4, "big"), db=handles[META])
        finally:
            raw.close()
            os.close(lock)

    def find_optional(self, tables: Iterable[str]) -> None:
        """Open those of some optional tables that the writer has created since this reader opened."""
        for name in [one for one in tables if one not in self._handles]:
            with _translated(self._path), suppress(lmdb.NotFoundError):
                # A new dictionary, since the transactions that are open cannot use the table.
                self._handles = {**self._handles, name: self._lmdb.open_db(name.encode(), create=False)}

    def close(self) -> None:
        """Close the environment and give the lock back; all transactions must have ended."""
        self._lmdb.close()
        if self._lock is not None:
            os.close(self._lock)
            self._lock = None

    def read(self) -> AbstractContextManager[Txn]:
        """Begin a read transaction at the newest commit. Cost: about 4 us."""
        return self._reading(Txn, lambda: self._lmdb.begin())

    def peek(self) -> AbstractContextManager[Peek]:
        """Begin a read transaction whose values are not copied."""
        return self._reading(Peek, lambda: self._lmdb.begin(buffers=True))

    @contextmanager
    def _reading(
        self,
        make: "Callable[[lmdb.Transaction[_V], dict[str, lmdb._Database]], _View]",
        begin: "Callable[[], lmdb.Transaction[_V]]",
    ) -> Iterator[_View]:
        with _translated(self._path):
            raw = begin()
            view = make(raw, self._handles)
            try:
                yield view
            finally:
                raw.abort()
                view.release()
                del raw

    def write(self, work: Callable[[Txn], _T]) -> _T:
        """Run one write transaction; durable when it returns.

        Args:
            work: an exception in it undoes everything.

        Raises:
            OperationError: `store.disk_low`, before anything was written.
            StorageBroken: nothing is certain but the last commit; end the process.
        """
        assert self._lock is not None, "opened for reading"
        with self._writing:
            self._check_disk()
            with _translated(self._path), self._lmdb.begin(write=True) as raw:
                return work(Txn(raw, self._handles))

    def map_bytes(self) -> int:
        """Return the address space reserved, the largest size of the database."""
        return self._lmdb.info()["map_size"]

    def used_bytes(self) -> int:
        """Return the size of the database, including pages that wait to be reused."""
        return (self._lmdb.info()["last_pgno"] + 1) * self._lmdb.stat()["psize"]

    def release_dead_readers(self) -> int:
        """Free the slots of readers whose process died, which keep old pages alive; return their number."""
        with _translated(self._path):
            return self._lmdb.reader_check()

    def _check_disk(self) -> None:
        free = self._disk_free(self._path)
        if free < DISK_FREE_BYTES_MIN:
            raise _disk_low(self._path, free)


def _open_folder(path: Path) -> None:
    """Let the owner of a folder into it: older versions made it with mode 600, which only root can enter."""
    with suppress(OSError):
        if not path.stat().st_mode & stat.S_IXUSR:
            path.chmod(0o700)


def _open_lmdb(path: Path, *, readonly: bool, limit_bytes: int | None = None) -> lmdb.Environment:
    if limit_bytes is None:
        file = path / DATA_FILE
        limit_bytes = max(MAP_BYTES, 2 * file.stat().st_size if file.exists() else 0)
    with _translated(path):
        try:
            return lmdb.Environment(
                str(path),
                map_size=limit_bytes,
                readonly=readonly,
                create=not readonly,
                mode=0o600,
                sync=True,
                metasync=True,
                writemap=False,
                readahead=False,
                max_readers=READERS_MAX,
                max_dbs=32,
                max_spare_txns=8,
            )
        except lmdb.MemoryError as failure:
            raise OperationError(
                "store.address_space",
                _("The database in {path} could not be opened.", path=path),
                _(
                    "this process cannot reserve {limit:,} GiB of address space for it.",
                    limit=limit_bytes >> 30,
                ),
                _(
                    "lower database_limit_gib in coopd.toml, or remove the limit on virtual memory (ulimit "
                    "-v)."
                ),
            ) from failure


def _read_version(raw: lmdb.Environment, path: Path) -> int:
    try:
        handle = raw.open_db(META.encode(), create=False)
        with raw.begin() as txn:
            row = txn.get(_SCHEMA_KEY, db=handle)
    except lmdb.NotFoundError:
        row = None
    if row is None:
        raise StorageBroken(
            "store.foreign",
            _("{path} is not a coopd database.", path=path),
            _("it does not record which version wrote it."),
            _("specify the correct data directory."),
        )
    return int.from_bytes(row, "big")


def _check_schema(raw: lmdb.Environment, schema: Schema, path: Path) -> None:
    found = _read_version(raw, path)
    if found > schema.version:
        raise OperationError(
            "store.newer",
            _("The database in {path} was written by a newer version of coopd.", path=path),
            _(
                "it has schema {found}, but this version only supports schemas up to {version}.",
                found=found,
                version=schema.version,
            ),
            _("run the newer version again, or restore a backup made by the older version."),
        )
    if found < schema.version:
        raise OperationError(
            "store.older",
            _("The database in {path} was written by an older version of coopd.", path=path),
            _(
                "it has schema {found}, but this version needs {version}.",
                found=found,
                version=schema.version,
            ),
            _(
                "start the node, which will convert the database. If it cannot, run the older version, make "
                "a backup with it, and restore that backup: coopd backup restore"
            ),
        )


@contextmanager
def locked(path: Path) -> Iterator[None]:
    """Keep every process from writing to a data folder, which may be missing.

    Raises:
        OperationError: `store.locked`.
    """
    lock = _take_lock(path)
    try:
        yield
    finally:
        os.close(lock)


def _take_lock(path: Path) -> int:
    """Take the lock beside a data folder; it falls back when the process ends, however it ends."""
    handle = os.open(path.with_name(path.name + ".lock"), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        os.close(handle)
        raise OperationError(
            "store.locked",
            _("Another process is using the database in {path}.", path=path),
            _("two writers would corrupt it."),
            _("stop the other node, or give this one its own data directory."),
        ) from None
    return handle


@contextmanager
def _translated(path: Path) -> Iterator[None]:
    """Turn what lmdb raises into what the node knows."""
    try:
        yield
    except lmdb.Error as failure:
        _refuse(failure, path)


def _refuse(failure: lmdb.Error, path: Path) -> NoReturn:
    if failure.code == errno.ENOSPC or isinstance(failure, lmdb.DiskError):
        raise _disk_low(path, free_disk_bytes(path)) from failure
    if isinstance(failure, lmdb.MapFullError | lmdb.MapResizedError):
        raise StorageBroken(
            "store.map_full",
            _("The database in {path} has reached its size limit.", path=path),
            _("the setting database_limit_gib allows no more; no data has been lost."),
            _(
                "double database_limit_gib in coopd.toml, make sure that the disk has room, and restart the "
                "node and its gateway. Tell the other operators, whose databases are about as large."
            ),
        ) from failure
    if isinstance(failure, lmdb.LockError):
        raise OperationError(
            "store.same_pid",
            _("The database in {path} cannot be read from this container.", path=path),
            _(
                "its readers are told apart by their process IDs, and a process in another container has the "
                "ID {pid} too. The database and the disk are sound.",
                pid=os.getpid(),
            ),
            _("run the command in the node's own container, with docker exec"),
        ) from failure
    if isinstance(failure, lmdb.ReadersFullError):
        raise OperationError(
            "store.readers_full",
            _("The database has no free slot for another read transaction."),
            _("{readers_max} read transactions are already open.", readers_max=READERS_MAX),
            _("try again; if the problem persists, restart the node."),
        ) from failure
    raise StorageBroken(
        "store.broken",
        _("The database in {path} failed.", path=path),
        SENTENCE_ABOUT(subject=type(failure).__name__, text=as_message(failure)),
        _("check the disk, then restart the node; it will check the database first."),
    ) from failure


def _disk_low(path: Path, free_bytes: int) -> OperationError:
    return OperationError(
        "store.disk_low",
        _("The node stopped writing: the disk is almost full."),
        _(
            "{free_bytes} MiB are free for {path}, but {least} MiB are needed.",
            free_bytes=free_bytes >> 20,
            path=path,
            least=DISK_FREE_BYTES_MIN >> 20,
        ),
        _("free some space; the node will resume automatically."),
    )
