"""A member who accepts a restart forgets the blocks that it gave up, and is told of their receipts."""

from collections.abc import Iterator
from functools import cache
from pathlib import Path

import msgspec
import pytest

from node.client.verify.epochs import EpochChain
from node.store.executor import Executor
from protocol.chain.validators import EngineKind
from tests.node import small_chain
from tests.node.cli.member import member_shell
from tests.node.cli.member.member_shell import FOUNDED_MS, Village, open_village
from tests.node.cli.operator.test_restart import restart_at
from tests.node.client.verify.test_epochs import newest, seals
from tests.node.small_chain import SmallChain

PAY = "--as ada --yes pay bo 1"


@pytest.fixture(autouse=True)
def same_operators(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give all chains of a test the same genesis."""
    monkeypatch.setattr(small_chain, "make_operators", cache(small_chain.make_operators))


@pytest.fixture
def village(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Village]:
    monkeypatch.setattr(member_shell, "SmallChain", lambda path, time_ms, **_: SmallChain(path, time_ms))
    yield from open_village(tmp_path, monkeypatch, is_private=False)


def restart(chain: SmallChain) -> str:
    record = restart_at(chain, chain.executor.head.height).record
    chain.store.restart(record)
    chain.executor = Executor(chain.store)
    return "0x" + record.compute_hash().hex()


@pytest.mark.parametrize("handovers", [0, 2])
def test_a_payment_after_accepting_a_restart_is_verified(
    village: Village, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, handovers: int
) -> None:
    """Both nodes have the same first block; the member has seen more on the one that is lost."""
    for _ in range(handovers):
        village.chain.cross(EngineKind.RAFT, 0, 1, 2)
    village.ok(PAY)
    village.ok("verify chain")
    [lost] = village.home.list_receipts()
    (tmp_path / "restored").mkdir()
    monkeypatch.setattr(member_shell, "SmallChain", restarted_twin)
    for restored in open_village(tmp_path / "restored", monkeypatch, is_private=False):
        monkeypatch.setenv("COOP_HOME", str(village.home.path))
        record_hash = "0x" + restored.chain.executor.record.compute_hash().hex()
        assert restored("verify chain").code
        assert str(lost) in restored.ok(f"verify chain --accept-restart {record_hash}")
        restored.ok("--as ada --yes pay bo 2")
        assert "The receipt is valid" in restored.ok("verify receipt")
        assert restored.json(f"verify chain --accept-restart {record_hash}")["lostReceipts"] == [str(lost)]
        refused = restored(f"verify receipt {lost}")
        assert refused.code and "member.lost_block" in refused.text and "this node shows" not in refused.text


def restarted_twin(path: Path, time_ms: int, **_: bool) -> SmallChain:
    chain = SmallChain(path, time_ms)
    chain.commit()
    restart(chain)
    return chain


def test_lost_blocks_that_an_earlier_release_saved_are_forgotten(tmp_path: Path) -> None:
    lost, kept = SmallChain(tmp_path / "lost", FOUNDED_MS), restarted_twin(tmp_path / "kept", FOUNDED_MS)
    epochs = EpochChain(lost.genesis)
    for _ in range(2):
        lost.commit()
        epochs.see_newest(*newest(lost))
    before = epochs.remember()
    accepted = ["0x" + kept.executor.record.compute_hash().hex()]
    saved = msgspec.structs.replace(before, seals=seals(kept), accepted_restarts=accepted)
    after = EpochChain.restore(kept.genesis, saved).remember()
    assert (after.newest, after.headers) == (None, before.headers[:1])
