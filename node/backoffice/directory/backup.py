"""The directory in a backup: a sealed file for each day, from which only what the chain names is restored.

Nothing needs merging, because the chain says which items count. So a restore reads the files from the newest
to the oldest until nothing is missing, and an erased item never reaches the disk. Attachments
make up nearly all of its size, so they are not in the daily files, and each is sealed only once.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Final, NamedTuple

from node.backoffice.directory.items import Item
from node.backoffice.directory.reading import find_document, is_named
from node.backoffice.directory.vault import DirectoryVault, list_stored
from node.common.errors import OperationError, disk_errors
from node.common.i18n.message import _
from node.common.progress import report, track
from node.store.backup.folder import BackupFolder
from node.store.backup.last_backup import LastBackup
from node.store.backup.sealed_attachments import SealedAttachments
from node.store.store import Store
from node.wallet.sealed_file import DirectoryItem, Header, read_sealed, unreadable, write_sealed
from protocol.contracts.directory.entries import Named, walk_changed, walk_entries
from protocol.contracts.directory.records import COUNTER, OWN_KINDS, EntryKind
from protocol.crypto import SecretKey
from protocol.types import Hash32
from protocol.vm.view import View

_FILES_AT_ONCE: Final = 500
"""Read in one transaction, which must be short beside a running node."""
_ITEMS_AT_ONCE: Final = 2_000
_BYTES_AT_ONCE: Final = 64 << 20
_WALKING: Final = _("changes of the member directory read: {done:,} of {total:,}")
_OPENING: Final = _("attachments restored: {done:,} of {total:,}")


class Saved(NamedTuple):
    """How many items a backup has written, and how many the node lacks.

    Args:
        never_received: the items that members have named, but that no backup of this node has had.
    """

    items: int = 0
    missing: int = 0
    never_received: frozenset[bytes] = frozenset()


class Restored(NamedTuple):
    """What a restore has done.

    Args:
        left_out: the items that the chain no longer names, because they were erased or replaced.
        missing: the items that neither this node nor the backup has.
    """

    restored: int
    left_out: int
    missing: int


def _walk_named(store: Store) -> Iterator[Named]:
    """Walk the entries of all files. A file that changes meanwhile comes again at the end."""
    revision = 0
    while True:
        with store.view() as state:
            view = View(state)
            changed = list(islice(walk_changed(view, revision), _FILES_AT_ONCE))
            entries = [entry for __, account in changed for entry in walk_entries(view, account)]
            newest = COUNTER.get_count(view, "revision")
        report(_WALKING, revision if changed else newest, newest)
        if not changed:
            return
        yield from entries
        revision = changed[-1][0]


def count_missing(store: Store, home: Path, *, of_members: bool = False) -> int:
    """Count the items that a data directory lacks, of those that officers or else members have named."""
    named = {one.commitment for one in _walk_named(store) if (one.kind in OWN_KINDS) == of_members}
    return len(named - list_stored(home))


def _is_lost(entry: Named, last: LastBackup | None) -> bool:
    """Return whether an absent item makes a file incomplete.

    A member can name an item that never existed, and must not delay every erasure that way. So a member's
    item counts only if an earlier backup can have it.
    """
    if entry.kind not in OWN_KINDS:
        return True
    return (
        last is not None
        and entry.time * 1_000 <= last.made_ms
        and entry.commitment not in last.never_received
    )


def save_directory(
    store: Store, vault: DirectoryVault, backup: BackupFolder, header: Header, last: LastBackup | None
) -> Saved:
    """Write today's file and the new attachments, and delete the expired files that it supersedes.

    Raises:
        OperationError: backup.disk.
    """
    count, missing, never_received, height = 0, set[bytes](), set[bytes](), store.head().height
    # A node that is behind its backup cannot tell which items the later blocks name.
    behind = {b"blocks after %d" % height for stretch in backup.stretches() if stretch.last > height}

    attachments = SealedAttachments(backup.sealed.path)

    def walk_items() -> Iterator[DirectoryItem]:
        nonlocal count
        for entry in _walk_named(store):
            is_attachment = entry.kind == EntryKind.ATTACHMENT
            if is_attachment and attachments.has(entry.commitment, header):
                continue
            if (item := vault.find(entry.account, entry.commitment)) is None:
                (missing if _is_lost(entry, last) else never_received).add(entry.commitment)
                continue
            count += 1
            if is_attachment:
                attachments.save(entry.commitment, header, DirectoryItem(item.raw))
            else:
                yield DirectoryItem(item.raw)

    with disk_errors("backup.disk", _("write the backup")):
        draft = backup.sealed.locate_draft("directory", header.owner)
        write_sealed(draft, header, walk_items())
        backup.sealed.publish(draft, missing | behind)
    return Saved(count, len(missing), frozenset(never_received))


def expire_attachments(store: Store, backup: BackupFolder) -> None:
    """Let the attachments expire that the ledger no longer names. A node behind its backup cannot tell.

    Raises:
        OperationError: backup.disk.
    """

    def is_on_file(commitment: Hash32) -> bool:
        with store.view() as state:
            return find_document(View(state), commitment) is not None

    if store.head().height >= backup.last_height():
        with disk_errors("backup.disk", _("write the backup")):
            SealedAttachments(backup.sealed.path).expire(is_on_file)


def list_directory_files(backup: BackupFolder) -> list[Path]:
    """List the files of all directory nodes in a backup, newest first."""
    return [file.path for file in reversed(backup.sealed.list_files()) if file.kind == "directory"]


def restore_directory(
    store: Store, vault: DirectoryVault, files: Sequence[Path], secret: SecretKey
) -> Restored:
    """Put the items that the vault lacks among its uploads, where the running node finds and files them.

    Raises:
        OperationError: backup.disk; or that of the first file if none can be read.
    """
    lacking = {
        entry.commitment: entry.kind
        for entry in _walk_named(store)
        if vault.find(entry.account, entry.commitment) is None
    }
    before, left_out, failures = len(lacking), set[Hash32](), list[OperationError]()
    genesis_hash = store.genesis().compute_hash()

    def keep(found: Iterable[Item]) -> None:
        for items in _make_batches(found):
            with store.view() as state:
                left_out.update(one for one, item in items.items() if not is_named(View(state), item))
            wanted = {one: item for one, item in items.items() if one in lacking and one not in left_out}
            with disk_errors("backup.disk", _("restore the files")):
                vault.add_uploads(list(wanted.values()), store.head().time_ms // 1_000)
            for commitment in wanted:
                del lacking[commitment]

    for sealed in dict.fromkeys(path.parent for path in files):
        paths = [one.path for one in SealedAttachments(sealed).list_files() if one.commitment in lacking]
        keep(_read_attachments(paths, genesis_hash, secret))
    for path in files:
        try:
            keep(_read_items(path, genesis_hash, secret))
        except OperationError as failure:
            if failure.slug not in ("backup.sealed", "backup.wrong_key"):
                raise
            failures.append(failure)
            continue
        if not lacking:
            break
    if failures and len(failures) == len(files):
        raise failures[0]
    return Restored(
        before - len(lacking), len(left_out), sum(one not in OWN_KINDS for one in lacking.values())
    )


def _read_attachments(paths: Sequence[Path], genesis_hash: Hash32, secret: SecretKey) -> Iterator[Item]:
    """Read those that can be opened. The others stay missing, which the restore reports."""
    for path in track(_OPENING, paths, len(paths)):
        with suppress(OperationError):
            yield from _read_items(path, genesis_hash, secret)


def _read_items(path: Path, genesis_hash: Hash32, secret: SecretKey) -> Iterator[Item]:
    for entry in read_sealed(path, genesis_hash, secret):
        if not isinstance(entry, DirectoryItem) or not (item := Item(entry.raw)).is_well_formed():
            raise unreadable(path, _("it is not a file of the member directory"))
        yield item


def _make_batches(items: Iterable[Item]) -> Iterator[dict[Hash32, Item]]:
    batch, size = dict[Hash32, Item](), 0
    for item in items:
        batch[item.compute_commitment()] = item
        size += len(item.raw)
        if len(batch) == _ITEMS_AT_ONCE or size >= _BYTES_AT_ONCE:
            yield batch
            batch, size = {}, 0
    yield batch
