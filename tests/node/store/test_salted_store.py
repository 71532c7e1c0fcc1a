"""A store before, during and after the switch to salted rows: restart, check, snapshot, backup and sync."""

import time

import pytest

from node.common.errors import OperationError
from node.daemon.monitoring.scrubber import Scrubber
from node.store.backup.create import write_backup
from node.store.backup.folder import BackupFolder
from node.store.backup.restore import make_store, open_backup
from node.store.bootstrap import found_store
from node.store.executor import Ahead, Executor
from node.store.integrity import check_store
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot, open_snapshot, restore_store
from node.store.store import Store
from node.store.tables import STATE
from protocol.chain.block import decode_block
from protocol.chain.transaction import decode_signed
from protocol.contracts import privacy
from protocol.merkle.salts import SALTING_KEY, verify_row
from protocol.sync.snapshot import decode_manifest
from tests.node.salted_chain import list_contributions, switch_to_salts
from tests.node.small_chain import SmallChain

STEP = 10


@pytest.fixture
def chain(tmp_path, monkeypatch):
    monkeypatch.setattr(privacy, "ROWS_PER_BLOCK", STEP)
    made = SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000)
    made.commit(made.pay("ada", "bo", 1))
    yield made
    made.store.close()


def switch_while_paying(chain):
    """Yield after each block of the switch; members pay meanwhile."""
    chain.commit(*list_contributions(chain))
    yield
    while not chain.executor.tree.salting.is_complete:
        assert chain.executor.next_due_time() == 0, "an idle chain goes on with the switch"
        chain.commit(chain.pay("ada", "cy", 1))
        yield
    assert chain.executor.next_due_time() != 0


def test_at_each_step_every_row_is_proven_and_the_node_restarts_and_checks(chain):
    steps = 0
    for _ in switch_while_paying(chain):
        steps, tree, root = steps + 1, chain.executor.tree, chain.executor.head.state_root
        assert Executor(chain.store).tree.root == root
        assert check_store(chain.store).is_sound
        list(Scrubber(chain.store, chain.executor, 1).check_all())
        with chain.store.view() as state:
            assert all(verify_row(root, key, value, tree.prove(key, value)) for key, value in state.items())
    assert steps > 3


def test_a_node_joins_from_a_snapshot_of_any_step_and_catches_up_in_one_write(chain, tmp_path):
    list(switch_while_paying(chain))
    head = chain.executor.head
    for height in range(1, head.height + 1):
        folder = SnapshotFolder(tmp_path / f"snapshots{height}")
        manifest = create_snapshot(chain.store, folder, height)
        assert decode_manifest(manifest.encode()) == manifest
        assert bool(manifest.salting.secret) == (height > 1)
        restore_store(open_snapshot(folder, height, chain.genesis), folder, tmp_path / f"node{height}")
        store = Store.open(tmp_path / f"node{height}")
        assert catch_up(store, chain).head == head
        store.close()


def catch_up(store, chain):
    executor, ahead = Executor(store), Ahead()
    for height in range(executor.head.height + 1, chain.executor.head.height + 1):
        raw, _ = chain.store.served_block(height)
        block = decode_block(raw, lambda data: decode_signed(data, chain.genesis_hash))
        ahead.add(executor.check(block, ahead), chain.store.certificate(height))
    if ahead.blocks:
        executor.write(ahead.blocks)
        executor.advance(ahead.blocks[-1][0])
    return executor


def test_the_chain_replays_from_genesis(chain, tmp_path):
    list(switch_while_paying(chain))
    found_store(tmp_path / "again", chain.genesis)
    store = Store.open(tmp_path / "again")
    assert catch_up(store, chain).tree.root == chain.executor.tree.root
    store.close()


def test_a_backup_restores(chain, tmp_path):
    switch_to_salts(chain)
    folder = BackupFolder(tmp_path / "backup")
    write_backup(chain.store, folder)
    chain.commit(chain.pay("bo", "cy", 1))
    write_backup(chain.store, folder)
    make_store(folder, chain.genesis, open_backup(folder, chain.genesis), tmp_path / "restored")
    store = Store.open(tmp_path / "restored")
    assert Executor(store).head == chain.executor.head
    store.close()


def test_a_damaged_secret_is_reported_as_a_damaged_state(chain):
    switch_to_salts(chain)
    chain.store.environment.write(lambda txn: txn.put(STATE, SALTING_KEY, b"\x90"))
    with pytest.raises(OperationError) as caught:
        Executor(chain.store)
    assert caught.value.slug == "store.state_damaged"
