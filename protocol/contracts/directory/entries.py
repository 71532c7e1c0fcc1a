"""Reading and changing the entries of a file. Nodes follow the chain with the same functions."""

from collections.abc import Iterator
from typing import Annotated, NamedTuple

from protocol.contracts.directory.errors import DirectoryError
from protocol.contracts.directory.records import (
    COOP,
    COUNTER,
    ENTRIES,
    ID,
    RETENTION,
    RETENTION_DAYS,
    AnyKind,
    Entry,
)
from protocol.contracts.directory_files import BY_REVISION, FILES, File
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address, Hash32
from protocol.vm.context import Context, fail
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Hash
from protocol.vm.view import View


@event(ID, 1, zh="{account}档案中的{kind}已更新")
class FileChanged(EventRecord):
    """An entry of the member directory was added, replaced or removed."""

    account: Annotated[Address | None, "nil: it concerns no member"]
    kind: AnyKind
    commitment: Annotated[Hash | None, "nil: it was removed"]


class Named(NamedTuple):
    """An entry with its key."""

    account: Address
    kind: int
    commitment: Hash32
    author: Address
    time: int


def walk_entries(view: View, account: Address, *kind: int) -> Iterator[Named]:
    """Walk the entries of a file, or those of one kind."""
    for key, row in ENTRIES.scan(view, account, *kind):
        _, found, commitment = ENTRIES.parts(key)
        yield Named(account, found, commitment, row.author, row.time)


def find_entry(view: View, account: Address, kind: int) -> Named | None:
    """Return the entry of a kind of which a file has at most one."""
    return next(walk_entries(view, account, kind), None)


def find_file(view: View, account: Address) -> File | None:
    """Return the file of an account, or None if it never had one."""
    return FILES.get(view, FILES.key(account))


def walk_changed(view: View, after: int) -> Iterator[tuple[int, Address]]:
    """Walk the files whose entries changed after a revision, each with its last revision, oldest first."""
    return FILES.scan_index(view, BY_REVISION, after=(after + 1,))


def get_retention_days(view: View) -> int:
    """Return for how long a file is kept after its membership has ended."""
    row = RETENTION.get(view, RETENTION.key())
    return RETENTION_DAYS if row is None else row.days


def compute_keep_until(file: File, retention_days: int) -> int:
    """Compute the last second in which the file of somebody who is no member may not be erased."""
    return file.retained_from + retention_days * SECONDS_PER_DAY


def get_or_open_file(ctx: Context, account: Address) -> File:
    """Return the file of an account, or a new one that is not written yet."""
    return find_file(ctx.view, account) or File(0, ctx.environment.time)


def put_file(view: View, account: Address, file: File) -> None:
    """Write a file whose entries have changed, under the next revision."""
    FILES.put(view, FILES.key(account), replace(file, revision=COUNTER.count_up(view, "revision")))


def put_entry(ctx: Context, account: Address, kind: int, commitment: bytes) -> None:
    """Add an entry in the name of the caller."""
    assert ctx.actor is not None, "the capabilities ask for an actor"
    ENTRIES.put(ctx.view, ENTRIES.key(account, kind, commitment), Entry(ctx.actor, ctx.environment.time))


def replace_entry(
    ctx: Context, account: Address, kind: int, previous: bytes | None, commitment: bytes | None
) -> None:
    """Replace the only entry of a kind; None stands for no entry.

    Raises:
        CallFailed: STALE, unless `previous` is the entry that counts now.
    """
    view, entry = ctx.view, find_entry(ctx.view, account, kind)
    if previous != (None if entry is None else entry.commitment):
        fail(DirectoryError.STALE, "directory.previous")
    if previous is not None:
        ENTRIES.delete(view, ENTRIES.key(account, kind, previous))
    if commitment is not None:
        put_entry(ctx, account, kind, commitment)
    put_file(view, account, get_or_open_file(ctx, account))
    ctx.emit(FileChanged(None if account == COOP else account, kind, commitment))
