"""A restore from a backup's snapshot opens the counter early, and the history comes back beside the node."""

import json
import shutil
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from node.backoffice.accounting.invariants import find_money_faults
from node.cli.operator.export import write_books
from node.store.backup import create
from node.store.backup import folder as layout
from node.store.backup.folder import BackupFolder
from node.store.environment import locked
from node.store.executor import Executor
from node.store.integrity import check_store
from node.store.snapshot_rows import SortedRows
from node.store.store import Store
from protocol.chain.validators import EngineKind
from protocol.merkle.salted_tree import SaltedTree
from protocol.merkle.salts import UNSALTED
from protocol.sync.snapshot import Anchor, make_row
from tests.node.cli.operator.test_recovery import FOUNDED_MS, north  # noqa: F401
from tests.node.small_chain import SmallChain

INTERVAL = 10
BACKUP = BackupFolder(Path("backup"))


@pytest.fixture
def executed(monkeypatch):
    """The heights of the blocks that commands have executed."""
    heights, check = [], Executor.check
    monkeypatch.setattr(create, "BLOCKS_AFTER_SNAPSHOT_MAX", INTERVAL)
    monkeypatch.setattr(layout, "FILE_BYTES_MAX", 2_000)

    def count(self, block, *more):
        heights.append(block.height)
        return check(self, block, *more)

    monkeypatch.setattr(Executor, "check", count)
    return heights


@pytest.fixture
def node(north, executed):  # noqa: F811
    """A sole validator whose backup has 14 blocks, and a snapshot of block 11."""
    for blocks, snapshots in ((INTERVAL - 1, ()), (1, (11,)), (3, (11,))):
        pay(north, blocks)
        north.ok("backup run backup")
        assert BACKUP.recent.heights() == snapshots
    with open_store(north.home) as store:
        north.books, north.block = write_books(store, "csv"), store.header(11).compute_id().hex()
    return north


def pay(node, blocks):
    with node.running() as chain:
        for _ in range(blocks):
            chain.commit(chain.pay("ada", "bo", chain.executor.head.height))


def open_store(home):
    return closing(Store.open(home / "store"))


def restore(node, options=""):
    shutil.rmtree(node.home / "store")
    return node.ok(f"backup restore backup --from-snapshot --block {node.block} {options}")


def add_history(node, folder="backup"):
    return json.loads(node.ok(f"--json backup restore-history {folder}").splitlines()[-1])["state"]


def test_the_counter_opens_after_a_few_blocks_and_the_history_comes_back_whole(node, executed):
    said = restore(node)
    assert executed == [12, 13, 14] and "Restored up to block 14" in said
    assert "Still missing: the statements, receipts and reports up to block 11." in said
    pay(node, 2)
    executed.clear()
    with locked(node.home / "store"):  # The node is running.
        assert add_history(node) == "ready" and executed == [*range(1, 17)]
    pay(node, 1)
    with open_store(node.home) as store:
        assert store.base() == 11
        store.save_safety(b"promised")
        head = store.head()
    node.ok("backup run backup")
    executed.clear()
    assert add_history(node) == "restored" and executed == [17], "the node is stopped only for so long"
    with open_store(node.home) as store:
        assert (store.base(), store.head(), store.load_safety()) == (0, head, b"promised")
        assert check_store(store, find_money_faults, books=True).is_sound
        books = write_books(store, "csv")
    assert add_history(node) == "present"
    node.ok("backup restore backup")
    with open_store(node.home) as store:
        assert books == write_books(store, "csv") and books[1] > node.books[1]


def test_a_restore_without_the_option_has_all_history_at_once(node, executed):
    shutil.rmtree(node.home / "store")
    said = node.ok("backup restore backup")
    assert "add --from-snapshot" in said and "Still missing: the statements" not in said
    with open_store(node.home) as store:
        assert executed == [*range(1, 15)] and write_books(store, "csv") == node.books
    assert "no recent snapshot" in restore(node, "--until 10")


@pytest.mark.parametrize("blocks", [0, 2])
def test_the_history_follows_a_restart_that_gave_up_blocks_of_the_backup(node, blocks):
    shutil.copytree(node.home / "store", node.home / "store.restored")  # An interrupted restore has them.
    restore(node, "--until 11")
    node.restart()
    pay(node, blocks)
    with open_store(node.home) as store:
        before = store.head(), store.epoch_at(12)
    assert add_history(node) == "restored" and before[1].number == 1
    with open_store(node.home) as store:
        assert (store.base(), store.head(), store.epoch_at(12)) == (0, *before)
    pay(node, 1)


def test_a_backup_that_does_not_lead_to_the_node_changes_nothing(node, executed):
    shutil.copytree("backup", "whole")
    restore(node)
    executed.clear()
    stretch = next(one for one in BACKUP.stretches() if one.first == 11)
    BACKUP.save(11, [next(BACKUP.walk(9))])
    assert "backup.other" in node.run("backup restore-history backup").text and stretch.last == 11
    assert "lacks the block of its snapshot" in node.run("backup restore backup --from-snapshot").text
    min(BACKUP.path.glob("blocks-*")).unlink()
    assert "it lacks blocks 1 to" in node.run("backup restore-history backup").text
    assert executed == [] and add_history(node, "whole") == "restored"


def test_a_damaged_snapshot_is_found_and_is_not_needed(node):
    chunk = min(BACKUP.recent.place(11).glob("*.chunk"))
    chunk.write_bytes(chunk.read_bytes()[:-1] + b"\xfe")
    for command in ("verify backup", f"restore backup --block {node.block}"):
        assert "snapshot.damaged" in node.run(f"backup {command}").text
    assert "Restored up to block 14" in node.ok("backup restore backup")


def forge(chain, signers):
    """Give a backup another last block and its snapshot, in which one record differs."""
    head, store = chain.executor.head, chain.store
    with store.view() as state:
        rows = dict(state.items())
    rows[max(rows)] += b"\0"
    header = replace(
        store.header(head.height), state_root=SaltedTree(chain.genesis.tree_bits, rows.items()).root
    )
    certificate = chain.certify_by(head.height, header.compute_id(), signers)
    seals = BACKUP.recent.load_anchor(head.height).seals
    with closing(SortedRows((make_row(*row) for row in rows.items()), Path())) as cut:
        BACKUP.recent.save(
            Anchor(seals, header, certificate), cut.count, cut.cut(chain.genesis.tree_bits), UNSALTED
        )
    last = BACKUP.stretches()[-1]
    *blocks, real = BACKUP.read(last)
    block = real.block.replace(store.header_bytes(head.height), header.encode())
    BACKUP.save(last.first, [*blocks, real._replace(block=block, certificate=certificate.encode())])


@pytest.mark.parametrize(
    ("founders", "signers", "refusal"),
    [
        (3, None, ""),
        (3, [0], "snapshot.damaged"),
        (1, [0], "backup.one_signer"),
        (1, None, "backup.one_signer"),
    ],
)
def test_no_operator_alone_can_change_the_books_through_a_snapshot(
    north,  # noqa: F811
    executed,
    tmp_path,
    founders,
    signers,
    refusal,
):
    chain = SmallChain(tmp_path / "old" / "store", FOUNDED_MS, operators=founders, spare=3 - founders)
    if founders == 1 and not signers:  # The first validator can still sign other epochs than this one.
        chain.cross(EngineKind.RAFT, 0, 1, 2)
    for amount in range(1, 12):
        real = chain.commit(chain.pay("ada", "bo", amount))
    create.write_backup(chain.store, BACKUP)
    create.save_recent_snapshot(chain.store, BACKUP)
    if signers:
        forge(chain, signers)
    chain.store.close()
    command, home = "backup restore backup --new-keys", tmp_path / "new"
    code, text = north.run(f"{command} --from-snapshot", home)
    assert refusal in text and bool(code) == bool(refusal) != (home / "store").exists(), text
    assert executed == []
    code, text = north.run(f"{command} --block 0x{real.id.hex()}", home)
    assert bool(code) == bool(signers), text
