"""A backup holds every block, is proved from the founding document on, and makes the same books again."""

import shutil
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

import pytest

from node.backoffice.accounting.invariants import find_money_faults
from node.cli.operator.export import write_books
from node.common.errors import OperationError
from node.common.progress import reporting
from node.store.backup import folder as module
from node.store.backup.create import find_gaps, write_backup
from node.store.backup.folder import BackupFolder, BlockRange
from node.store.backup.restore import BLOCKS_A_WRITE_MAX, make_store, open_backup, walk_blocks
from node.store.integrity import check_store
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot, open_snapshot, restore_store
from node.store.store import Store
from tests.released.stored_books import ARCHIVES, unpack_books

MADE_ABOVE = 150


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A village that moved from Raft to BFT: two epochs."""
    archive = next(one for one in ARCHIVES if one.name.startswith("bft"))
    return Path(unpack_books(archive, tmp_path_factory.mktemp("books") / "ln", 27_400).state.nodes[0].home)


@pytest.fixture
def store(home: Path) -> Iterator[Store]:
    found = Store.open(home / "store", readonly=True)
    yield found
    found.close()


@pytest.fixture
def backup(store: Store, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> BackupFolder:
    """In several files."""
    monkeypatch.setattr(module, "FILE_BYTES_MAX", 40_000)
    made = BackupFolder(tmp_path / "backup")
    write_backup(store, made)
    return made


def slug_of(work: object) -> str:
    with pytest.raises(OperationError) as caught:
        work()
    return caught.value.slug


def last_of(backup: BackupFolder, store: Store) -> int:
    start = open_backup(backup, store.genesis())
    return max([proved.block.height for proved in walk_blocks(backup, start)], default=start.height)


def test_what_is_restored_is_what_was_there(store: Store, backup: BackupFolder, tmp_path: Path) -> None:
    genesis = store.genesis()
    make_store(backup, genesis, open_backup(backup, genesis), tmp_path / "store")
    made = Store.open(tmp_path / "store")
    assert made.head() == store.head() and made.head().epoch == 1
    assert write_books(made, "csv") == write_books(store, "csv")
    assert check_store(made, find_money_faults, books=True).is_sound
    made.close()


def test_a_restore_that_was_stopped_goes_on(store: Store, backup: BackupFolder, tmp_path: Path) -> None:
    genesis, seen = store.genesis(), list[int]()
    start = open_backup(backup, genesis)

    def stop(*report: object) -> None:
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt), reporting(stop):
        make_store(backup, genesis, start, tmp_path / "store")
    with reporting(lambda step, done, total: seen.append(done)):
        assert make_store(backup, genesis, start, tmp_path / "store") == store.head().height
    assert seen[-1] == store.head().height - BLOCKS_A_WRITE_MAX
    steps = [after - before for before, after in pairwise(seen)]
    assert max(steps) == BLOCKS_A_WRITE_MAX


def test_only_what_is_missing_is_written(store: Store, backup: BackupFolder) -> None:
    files = sorted(backup.path.glob("blocks-*"))
    assert len(files) > 3
    kept = {file: file.stat().st_mtime_ns for file in files}
    whole = files[1].read_bytes()
    files[1].unlink()
    missing = backup.stretches()[0].last
    assert last_of(backup, store) == missing
    assert write_backup(store, backup).added == int(files[1].name[20:32]) - missing
    assert files[1].read_bytes() == whole
    assert all(file.stat().st_mtime_ns == kept[file] for file in files if file != files[1])
    assert write_backup(store, backup).added == 0 and last_of(backup, store) == store.head().height


def test_a_changed_byte_is_found(store: Store, backup: BackupFolder) -> None:
    file = sorted(backup.path.glob("blocks-*"))[1]
    data = bytearray(file.read_bytes())
    data[len(data) // 2] ^= 1
    file.write_bytes(data)
    assert slug_of(lambda: last_of(backup, store)) == "backup.damaged"
    file.write_bytes(data[:-1])
    assert slug_of(lambda: last_of(backup, store)) == "backup.damaged"


def test_blocks_of_nobody_are_found(store: Store, backup: BackupFolder) -> None:
    """A file that is whole, but whose blocks no quorum signed."""
    second = backup.stretches()[1]
    blocks = list(backup.read(second))
    blocks[1] = blocks[1]._replace(certificate=blocks[0].certificate)
    backup.save(second.first, blocks)
    assert slug_of(lambda: last_of(backup, store)) == "backup.damaged"


def test_a_part_that_is_too_long_is_refused(backup: BackupFolder, monkeypatch: pytest.MonkeyPatch) -> None:
    stretch = backup.stretches()[0]
    longest = [max(len(part) for part in parts) for parts in zip(*backup.read(stretch), strict=True)]
    monkeypatch.setattr(module, "_PARTS_BYTES_MAX", tuple(longest))
    assert len(list(backup.read(stretch))) == stretch.last
    monkeypatch.setattr(module, "_PARTS_BYTES_MAX", (longest[0] - 1, *longest[1:]))
    assert slug_of(lambda: list(backup.read(stretch))) == "backup.damaged"


def test_a_folder_keeps_one_chain(store: Store, tmp_path: Path) -> None:
    other = next(one for one in ARCHIVES if one.name.startswith("raft"))
    home = Path(unpack_books(other, tmp_path / "other", 27_400).state.nodes[0].home)
    backup, another = BackupFolder(tmp_path / "backup"), Store.open(home / "store", readonly=True)
    write_backup(another, backup)
    another.close()
    assert slug_of(lambda: write_backup(store, backup)) == "backup.other"
    shutil.rmtree(tmp_path / "backup")
    backup.path.mkdir()
    assert slug_of(lambda: last_of(backup, store)) == "backup.missing"


def test_a_node_that_began_with_a_snapshot_has_a_backup_too(
    store: Store, backup: BackupFolder, tmp_path: Path
) -> None:
    genesis, snapshots = store.genesis(), SnapshotFolder(tmp_path / "snapshots")
    create_snapshot(store, snapshots, MADE_ABOVE)
    restore_store(open_snapshot(snapshots, MADE_ABOVE, genesis), snapshots, tmp_path / "young")
    make_store(backup, genesis, open_backup(backup, genesis), tmp_path / "young")
    young, own = Store.open(tmp_path / "young"), BackupFolder(tmp_path / "own")
    assert young.base() == MADE_ABOVE
    written = write_backup(young, own)
    assert written.first > MADE_ABOVE and written.last == store.head().height
    assert make_store(own, genesis, open_backup(own, genesis), tmp_path / "again") == store.head().height
    again = Store.open(tmp_path / "again")
    assert again.head() == store.head() and again.base() == written.first - 1
    again.close()

    for file in sorted(backup.path.glob("blocks-*"))[1:]:
        file.unlink()
    assert slug_of(lambda: write_backup(young, backup)) == "backup.gap"
    young.close()


@pytest.mark.parametrize(
    ("there", "missing"),
    [
        ([], [(1, 9)]),
        ([(1, 9)], []),
        ([(1, 3), (6, 7)], [(4, 5), (8, 9)]),
        ([(2, 4), (3, 20)], [(1, 1)]),
        ([(12, 20)], [(1, 9)]),
    ],
)
def test_gaps(there: list[tuple[int, int]], missing: list[tuple[int, int]]) -> None:
    assert find_gaps([BlockRange(*one) for one in there], 1, 9) == missing
