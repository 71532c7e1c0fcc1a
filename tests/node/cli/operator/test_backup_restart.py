"""Backups of a chain that was restarted, and the restore that makes a restart necessary."""

import os
import time
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from node.cli.operator import backup
from node.cli.operator.restart import apply
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import CONSENSUS_KEY, NODE_KEY, load
from node.common.errors import OperationError
from node.daemon.consensus.signer import Signer
from node.store.backup.folder import BackupFolder
from node.store.executor import Executor
from node.store.snapshots import create_snapshot
from node.store.store import Store
from node.wallet.keyring import Keyring
from tests.node.cli.operator.test_restart import restart_at
from tests.node.small_chain import SmallChain

SETTINGS = 'operator = "ann"\n'


@pytest.fixture
def chain(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> SmallChain:
    """The chain of a sole validator, whose data directory is the session's."""
    chain = SmallChain(tmp_path / "node" / "store", int(time.time() * 1_000) - 60_000, operators=1)
    chain.commit(chain.pay("ada", "bo", 1))
    chain.commit()
    (chain.home / "genesis.bin").write_bytes(chain.genesis.encode())
    (chain.home / "coopd.toml").write_text(SETTINGS)
    keys = Keyring(chain.home / "keys")
    keys.save(NODE_KEY, chain.operators[0].node_key, None)
    keys.save(CONSENSUS_KEY, chain.operators[0].consensus_key, None)
    (tmp_path / "secret").write_text("correct horse\n")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(session, "home", chain.home)
    monkeypatch.setattr(session, "terminal", Terminal(yes=True))
    monkeypatch.setattr(os, "nice", lambda more: more)
    return chain


def restart_and_back_up(chain: SmallChain, *, from_snapshot: bool = False) -> str:
    """Apply a restart after block 2, add two blocks and make a backup; return the restart's hash."""
    restart = restart_at(chain, 2)
    record_hash = "0x" + restart.record.compute_hash().hex()
    chain.store.close()
    Signer.create(load(chain.home).guard_path, restart.record.validators[0].consensus_key)
    Path("restart").write_bytes(replace(restart, signatures=()).encode())
    with pytest.raises(OperationError, match="not signed"):
        apply(Path("restart"), accept=record_hash)
    assert load(chain.home).accepted_restarts == ()
    Path("restart").write_bytes(restart.encode())
    apply(Path("restart"), accept=record_hash)
    with closing(Store.open(chain.home / "store")) as chain.store:
        chain.executor = Executor(chain.store)
        chain.commit()
        if from_snapshot:
            create_snapshot(chain.store, BackupFolder(Path("backup")).snapshots, 3)
        chain.commit()
    backup.run(Path("backup"), keys_passphrase=Path("secret"))
    return record_hash


@pytest.mark.parametrize("from_snapshot", [False, True])
def test_a_backup_after_a_restart_verifies_and_restores(
    chain: SmallChain, capsys: pytest.CaptureFixture[str], from_snapshot: bool
) -> None:
    record_hash = restart_and_back_up(chain, from_snapshot=from_snapshot)
    backup.verify(Path("backup"), books=True)
    capsys.readouterr()
    session.home = Path("new")
    backup.verify(Path("backup"))
    assert record_hash in capsys.readouterr().err, "it says what it takes from the backup's settings"
    backup.restore(Path("backup"), keys_passphrase=Path("secret"))
    assert "Restored up to block 4" in capsys.readouterr().out
    assert load(Path("new")).accepted_restarts == (record_hash,)


@pytest.mark.parametrize("from_snapshot", [False, True])
def test_a_restart_that_the_operator_has_not_accepted_is_no_damage(
    chain: SmallChain, from_snapshot: bool
) -> None:
    record_hash = restart_and_back_up(chain, from_snapshot=from_snapshot)
    (chain.home / "coopd.toml").write_text(SETTINGS)  # The backup's settings do not overrule the node's.
    for command in (backup.verify, backup.restore):
        with pytest.raises(OperationError) as refused:
            command(Path("backup"))
        assert refused.value.slug == "restart.not_accepted"
        assert record_hash in refused.value.why and "delete" not in refused.value.do
    with pytest.raises(OperationError) as mistyped:
        backup.verify(Path("backup"), accept_restart=("0x12",))
    assert mistyped.value.slug == "config.bad_value"
    backup.verify(Path("backup"), accept_restart=(record_hash,))
    assert load(chain.home).accepted_restarts == ()
    backup.restore(Path("backup"), accept_restart=(record_hash,))
    assert load(chain.home).accepted_restarts == (record_hash,)


@pytest.mark.parametrize("has_signing_state", [False, True])
def test_a_sole_validator_is_warned_of_lost_blocks(
    chain: SmallChain, capsys: pytest.CaptureFixture[str], has_signing_state: bool
) -> None:
    chain.store.close()
    backup.run(Path("backup"))
    if has_signing_state:
        load(chain.home).guard_path.touch()
    backup.restore(Path("backup"))
    said = capsys.readouterr().out
    assert "after block 2 is lost" in said and "peers" not in said
    propose = f"restart propose restart.bin --engine raft --keep {chain.genesis.epoch.validators[0].operator}"
    assert said.index(propose) < said.index("coopd run")
    assert ("coopd keys adopt --after 2" in said) != has_signing_state
