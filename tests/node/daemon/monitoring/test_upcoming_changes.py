"""What a node will lack is said while there is time: a version that is decided, a key that an epoch names."""

import time
from pathlib import Path
from typing import Any

import pytest

from node.common.config import CONSENSUS_KEY, Config
from node.daemon.consensus.consensus_keys import OwnKeys
from node.daemon.monitoring.upcoming_changes import UpcomingChanges
from node.wallet.keyring import Keyring
from protocol.chain.validators import EngineKind
from protocol.contracts.versions import ContractVersion
from protocol.params import UPGRADE_DELAY_BLOCKS, UPGRADE_RETRIES_MAX, UPGRADE_RETRY_SECONDS
from tests.node.small_chain import SmallChain
from tests.protocol.calls import assets, registry


@pytest.fixture
def chain(tmp_path: Path) -> SmallChain:
    return SmallChain(tmp_path / "store", int(time.time() * 1_000) - 60_000, spare=1)


def upcoming_of(chain: SmallChain, folder: Path, index: int = 0, *, with_key: bool = True) -> UpcomingChanges:
    config, operator = Config(folder), chain.operators[index]
    if with_key:
        Keyring(config.keys_path).save(CONSENSUS_KEY, operator.consensus_key, None)
    keys = OwnKeys(config, lambda: None)
    return UpcomingChanges(chain.executor, keys, lambda: operator.node_key.public_key)


def upgrade(chain: SmallChain, version: int) -> None:
    arguments = (assets.id, version, b"\1" * 32, "coop-assets==9", 0)
    chain.commit(chain.sign_as_board(registry.upgrade(*arguments)))


def test_a_version_that_is_missing_is_named_before_it_begins(
    chain: SmallChain, tmp_path: Path, logged: list[Any]
) -> None:
    upcoming = upcoming_of(chain, tmp_path / "home")
    upcoming.look()
    assert not upcoming.warnings
    upgrade(chain, 9)
    upcoming.look()
    upcoming.look()
    [warning] = upcoming.warnings
    first = chain.executor.head.height + UPGRADE_DELAY_BLOCKS
    assert f"contract {assets.id} runs version 9 (package coop-assets==9) from block {first:,}" in warning
    assert [one["event"] for one in logged] == ["not_ready"]
    chain.commit(chain.sign_as_board(registry.cancel_upgrade(assets.id)))
    upcoming.look()
    assert upcoming.warnings == () and logged[-1]["event"] == "upgrade.cancelled"


def test_an_upgrade_that_lapses_and_one_that_begins_are_logged(
    chain: SmallChain, tmp_path: Path, logged: list[Any]
) -> None:
    upcoming = upcoming_of(chain, tmp_path / "home")
    upgrade(chain, 9)
    upcoming.look()
    upcoming._log_ended({}, (ContractVersion(assets.id, 9),))
    assert logged[-1]["event"] == "upgrade.activated"
    for _ in range(UPGRADE_DELAY_BLOCKS + UPGRADE_RETRIES_MAX + 1):
        later = chain.executor.head.time_ms + UPGRADE_RETRY_SECONDS * 1_000
        block = chain.build(time_ms=later)
        prepared = chain.executor.prepared(block.id)
        assert prepared is not None
        chain.executor.write([(prepared, chain.certify(block))])
        chain.executor.advance(prepared)
        upcoming.look()
    assert upcoming.warnings == () and logged[-1]["event"] == "upgrade.lapsed"


def test_a_key_that_is_not_here_is_missed_in_this_epoch_and_in_the_next(
    chain: SmallChain, tmp_path: Path
) -> None:
    here, away = upcoming_of(chain, tmp_path / "a"), upcoming_of(chain, tmp_path / "b", with_key=False)
    spare = upcoming_of(chain, tmp_path / "c", 3, with_key=False)
    for one in (here, away, spare):
        one.look()
    assert not here.warnings and not spare.warnings
    key = chain.operators[0].consensus_key.public_key.hex()[:16]
    assert f"epoch 0 specifies consensus key {key}" in away.warnings[0]
    chain.commit(*[chain.say_ready(index) for index in range(4)])
    chain.commit(chain.decide(EngineKind.BFT, 0, 1, 2, 3))
    spare.look()
    assert "epoch 1 specifies consensus key" in spare.warnings[0]
