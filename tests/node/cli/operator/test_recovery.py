"""A restart needs only the board and the data: it takes new keys, stands on a seal, and reuses no number."""

import json
import os
import shutil
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import msgspec
import pytest

from node.backoffice.relay import Side
from node.client.restart_file import read_restart, sign_restart
from node.client.verify.epochs import EpochChain
from node.common.config import CONSENSUS_KEY, NODE_KEY, load
from node.common.failure import Failure
from node.daemon.consensus.consensus_keys import OwnKeys
from node.daemon.consensus.signer import Signer, SignKind, SignPosition
from node.daemon.sync.snapshot_sync import SnapshotServer
from node.devtools.localnet.cluster import write_board
from node.devtools.localnet.demo_genesis import BOARD, demo_key
from node.store.backup.folder import BackupFolder
from node.store.executor import Executor
from node.store.integrity import check_store
from node.store.restart import list_restarts
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.chain.block import decode_block
from protocol.chain.restart import SKIP_MAX
from protocol.chain.transaction import decode_signed
from protocol.chain.validators import EngineKind
from protocol.sync.planner import BlocksArrived, EpochClaimed, PeerIsBad, PeerStatus, SyncPlanner
from protocol.sync.snapshot_messages import GetEpochs
from tests.node.backoffice.notifier.conftest import type_coopd
from tests.node.client.verify.test_epochs import newest, seals
from tests.node.daemon.consensus.test_chain_restart import PEER, Newcomer
from tests.node.small_chain import SmallChain

FOUNDED_MS = 1_790_000_000_000
KEYS = "--keys-passphrase secret"


class Operator:
    """The stopped node of a sole validator, and a spare operator who has none here."""

    def __init__(self, home):
        self.home = home
        self.chain = SmallChain(home / "store", FOUNDED_MS, operators=1, spare=1)
        own = self.chain.operators[0]
        self.name = own.name
        self.chain.commit(self.chain.pay("ada", "bo", 1))
        self.chain.store.close()
        (home / "genesis.bin").write_bytes(self.chain.genesis.encode())
        (home / "coopd.toml").write_text(f'operator = "{own.name}"\n')
        Keyring(home / "keys").save(NODE_KEY, own.node_key, None)
        Keyring(home / "keys").save(CONSENSUS_KEY, own.consensus_key, None)
        write_board(Path("board"))
        Signer.create(home / "sign_state", own.consensus_key.public_key)

    def run(self, line, home=None):
        return type_coopd(home or self.home, "--yes", *line.split())

    def ok(self, line, home=None):
        code, text = self.run(line, home)
        assert code == 0, text
        return text

    @contextmanager
    def running(self, *other_homes):
        """Yield the chain, which from now on signs only with the keys on these nodes' disks."""
        chain = self.chain
        rings = [OwnKeys(load(home), lambda: None) for home in (self.home, *other_homes)]
        chain._by_key = {
            one.public_key: keys.load(one) for keys in rings for one in keys.list() if one.may_sign
        }
        with closing(Store.open(self.home / "store")) as chain.store:
            chain.executor = Executor(chain.store)
            yield chain

    def propose(self, options=""):
        """Have a restart proposed and ratified; returns its hash."""
        self.ok(
            f"consensus restart propose restart.bin --engine raft --keep {self.name} --board board {options}"
        )
        signed = sign_restart(read_restart(Path("restart.bin")), map(demo_key, BOARD))
        Path("restart.bin").write_bytes(signed.encode())
        return "0x" + signed.record.compute_hash().hex()

    def restart(self, options=""):
        record_hash = self.propose(options)
        self.ok(f"consensus restart apply restart.bin --accept {record_hash}")
        return record_hash


@pytest.fixture
def north(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(os, "nice", lambda more: more)
    monkeypatch.setattr("time.time", lambda: FOUNDED_MS / 1_000 + 60)
    monkeypatch.setattr("time.time_ns", lambda: (FOUNDED_MS + 60_000) * 1_000_000)
    Path("secret").write_text("correct horse\n")
    north = Operator(tmp_path / "north")
    return north


def follow(chain, epochs):
    epochs.follow(seals(chain))
    return epochs.see_newest(*newest(chain))


def test_a_ledger_that_stopped_at_a_seal_is_restarted_and_everybody_follows(north, tmp_path):
    with north.running() as chain:
        chain.cross(EngineKind.RAFT, 0, 1)  # The spare has failed, so the new epoch has no quorum.
        member, seal = EpochChain(chain.genesis), chain.executor.head.height
        follow(chain, member)
        create_snapshot(chain.store, BackupFolder(Path("from-seal")).snapshots, seal)
        chain.store.save_safety(b"of the epoch that is replaced")
    spare = chain.operators[1].name
    assert "nor this node" in north.run(f"consensus restart propose x --engine raft --keep {spare}").text
    record_hash = north.restart()
    north.ok(f"consensus restart apply restart.bin --accept {record_hash}")
    with north.running() as chain:
        assert chain.store.load_safety() is None and check_store(chain.store).is_sound
        paid = chain.commit(chain.pay("ada", "bo", 2))
        assert (paid.height, paid.header.epoch) == (seal + 1, 1) and check_store(chain.store).is_sound
        with pytest.raises(Failure) as refused:
            follow(chain, member)
        assert refused.value.label == "member.restart"
        assert record_hash[2:] not in refused.value.why + refused.value.do, "it must come from the board"
        member.accept_restart(record_hash)
        assert follow(chain, member).header == paid.header
        follow_as_a_node(chain, seal, tmp_path / "late")
    for folder in ("backup", "from-seal"):
        north.ok(f"backup run {folder}")
        assert f"to {seal + 1} of" in north.ok(f"backup verify --books {folder}")


def test_a_running_relay_forgets_an_epoch_that_a_restart_has_replaced(north):
    def get_epochs(method, first, limit=30):
        return {"seals": msgspec.to_builtins(seals(north.chain)[first - 1 :][:limit]), "next": None}

    side = Side(SimpleNamespace(call=get_epochs), north.chain.genesis, demo_key("relay"))
    with north.running() as chain:
        chain.cross(EngineKind.RAFT, 0, 1)
        side.read_epochs()
    record_hash = north.restart()
    with north.running():
        side.read_epochs()
    assert [one.compute_hash().hex() for one in side.records[1:]] == [record_hash[2:]]


def follow_as_a_node(chain, seal, path):
    """A node that has the seal, and so the record that was replaced, crosses by block sync."""

    chain.blocks = [
        decode_block(chain.store.block_bytes(height), lambda raw: decode_signed(raw, chain.genesis_hash))
        for height in range(1, seal + 2)
    ]
    node, record = Newcomer(chain, path, seal), chain.executor.record
    planner = SyncPlanner(chain.genesis_hash, node.executor.record, seal, chain.blocks[-2].id)
    [asked, *_] = planner.step(PeerStatus(PEER, seal + 1))
    arrived = BlocksArrived(asked.request, ((chain.blocks[-1], chain.store.certificate(seal + 1)),))
    effects = planner.step(arrived)
    assert EpochClaimed(PEER, seal + 1, record.compute_hash()) in effects
    assert not any(isinstance(effect, PeerIsBad) for effect in effects)
    crossing = node.crossing(record.compute_hash())
    crossing.note(PEER, seal + 1, record.compute_hash())
    assert node.sent == [GetEpochs(1)]
    crossing.on_frame(
        PEER, SnapshotServer(chain.store, SnapshotFolder(path / "none")).answer(PEER, *node.sent)
    )
    assert crossing.fetched == record


def test_no_key_signs_in_two_epochs_of_the_same_number(north):
    with north.running() as chain:
        chain.cross(EngineKind.RAFT, 0, 1)
        height, old = chain.executor.head.height + 1, chain.operators[0].consensus_key
    before_the_vote = north.propose()
    assert read_restart(Path("restart.bin")).record.validators[0].consensus_key == old.public_key
    signer = Signer.open(north.home / "sign_state", old)
    signer.sign_at(SignPosition(SignKind.VOTE_REQUEST, 1, height, 1), b"\1" * 32)
    signer.close()
    refused = north.run(f"consensus restart apply restart.bin --accept {before_the_vote}")
    assert refused.code and "has signed in an epoch that is replaced" in refused.text
    north.restart()
    with north.running() as chain:
        assert chain.executor.record.validators[0].consensus_key != old.public_key
        chain.commit()


@pytest.mark.parametrize("keys", [KEYS, "--new-keys"])
def test_a_backup_without_the_consensus_key_brings_the_coop_back(north, keys):
    with north.running() as chain:
        chain.cross(EngineKind.RAFT, 1)  # No backup has the key that signs from now on.
        key = chain.operators[1].consensus_key
        chain._by_key[key.public_key] = key
        chain.commit()
    north.ok(f"backup run backup {KEYS}")
    shutil.rmtree(north.home)
    north.ok(f"backup restore backup {keys}")
    record_hash = north.restart()
    with north.running() as chain:
        chain.commit(chain.pay("ada", "bo", 2))
    findings = json.loads(north.run("--json check").text)["findings"]
    assert [one["level"] for one in findings if one["about"] == "record"] == ["fine"]
    assert "refused" not in [one["level"] for one in findings if one["about"] in ("keys", "chain")]

    north.ok("backup run backup")
    shutil.rmtree(north.home)
    for _ in range(2):  # Whoever can write to the backup could have added this restart.
        assert "restart.not_accepted" in north.run(f"backup restore backup {KEYS}").text
    north.ok(f"backup restore backup {KEYS} --accept-restart {record_hash}")


def test_a_newcomer_is_named_by_card_and_notices_other_keys_under_its_name(north, tmp_path):
    south, impostor = tmp_path / "south", tmp_path / "impostor"
    for home in (impostor, south):
        north.ok("init --name south", home)
        north.ok("consensus restart card --host south.example", home)
        record_hash = north.propose("--add south.operator.toml")
        if home == impostor:
            forged = Path("restart.bin").rename("forged.bin")
    assert "keys that this node does not have" in north.ok(f"consensus restart show {forged}", south)
    assert "not to sign" not in north.ok("consensus restart show restart.bin", south)
    north.ok(f"consensus restart apply restart.bin --accept {record_hash}")
    with north.running(south) as chain:
        assert len(chain.certify(chain.commit()).signatures) == 2


def test_a_scheduled_change_does_not_hand_the_ledger_to_lost_keys(north):
    with north.running() as chain:
        chain.commit(chain.say_ready(1))
        chain.commit(chain.decide(EngineKind.RAFT, 1))
    north.restart()
    with north.running() as chain:
        assert not any(chain.commit().header.is_seal for _ in range(5))


def test_a_restart_that_could_not_work_is_not_proposed(north):
    for options, said in (
        ("--engine raft", "needs at least 1 validators"),
        (f"--engine bft --keep {north.name}", "needs at least 4 validators"),
        (f"--engine raft --keep {north.name} --skip {SKIP_MAX + 1}", "0 to 250,000"),
        (f"--engine raft --keep {north.name} --skip -1", "0 to 250,000"),
        (f"--engine raft --keep {north.name} --add {north.name}.operator.toml", "restart.refused"),
    ):
        north.ok("consensus restart card --host north.example")
        code, text = north.run(f"consensus restart propose restart.bin {options}")
        assert code and said in text and not Path("restart.bin").exists(), text
    assert "will be handed out again" in north.ok(
        f"consensus restart propose restart.bin --engine raft --keep {north.name} --skip 5"
    )
    restart = read_restart(Path("restart.bin"))
    Path("restart.bin").write_bytes(replace(restart, header=replace(restart.header, time_ms=1)).encode())
    assert "restart.unreadable" in north.run("consensus restart show restart.bin").text


def test_a_ledger_whose_date_went_wrong_is_restored_up_to_the_block_before(north):
    with north.running() as chain:
        good = chain.commit(chain.pay("ada", "bo", 2))
        chain.commit_later(365 * 86_400)
        chain.commit()
        create_snapshot(chain.store, SnapshotFolder(north.home / "snapshots"), 4)
    north.ok("backup run backup")
    for until in (0, 5):
        code, text = north.run(f"backup restore backup --until {until}")
        assert code and "backup.height" in text and "from 1 to 4" in text
    # An interrupted restore has come further.
    shutil.copytree(north.home / "store", north.home / "store.restored")
    assert "Restored up to block 2" in north.ok("backup restore backup --until 2")
    assert SnapshotFolder(north.home / "snapshots").heights() == ()
    north.restart()
    with north.running() as chain:
        assert chain.commit().header.time_ms == good.header.time_ms + 1_000
        assert list_restarts(chain.store) == [chain.executor.record.compute_hash()]
    assert "backup.other" in north.run("backup run backup").text, "it holds the blocks that were given up"
    north.ok("backup run another")
