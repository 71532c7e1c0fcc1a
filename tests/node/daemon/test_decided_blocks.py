"""When a validator that lags is sent a decided block."""

from pathlib import Path

import pytest
from trio.testing import MockClock

from node.daemon.consensus.driver import FRESH_SECONDS, SERVING_SHARE
from node.store.store import Store
from protocol.consensus.engine import SYNC_LAG_HEIGHTS
from protocol.consensus.messages import Decided
from protocol.types import Height
from tests.node.daemon.consensus.test_driver import make_stage, running


async def test_a_laggard_gets_its_share_of_our_time_and_no_more(
    tmp_path: Path, mock_clock: MockClock, monkeypatch: pytest.MonkeyPatch
) -> None:
    stage = make_stage(tmp_path, 3)
    stage.chain.commit()
    real = Store.served_block

    def slow(store: Store, height: int) -> tuple[bytes, bytes] | None:
        mock_clock.jump(0.125)
        return real(store, height)

    monkeypatch.setattr(Store, "served_block", slow)
    monkeypatch.setattr(stage, "send", lambda *frame: stage.sent.append(frame))

    def ask(validator: int) -> int:
        stage.driver._serve_decided(validator, Height(1))
        return len(stage.sent)

    assert [ask(1), ask(1), ask(2)] == [1, 1, 2]
    mock_clock.jump(SERVING_SHARE * 0.125 - 0.25)
    assert ask(1) == 2
    mock_clock.jump(0.25)
    assert ask(1) == 3


async def test_a_block_that_others_are_writing_too_is_not_sent_yet(
    tmp_path: Path, mock_clock: MockClock
) -> None:
    async with running(tmp_path) as stage:
        block = stage.chain.build(stage.chain.pay("ada", "bo", 3), proposer=1)
        await stage.driver.commit(block, stage.chain.certify(block))
        stage.driver._serve_decided(1, Height(1))
        assert not stage.said(Decided)
        mock_clock.jump(FRESH_SECONDS)
        stage.driver._serve_decided(1, Height(1))
        assert len(stage.said(Decided)) == 1


async def test_a_validator_that_is_far_behind_is_left_to_block_sync(tmp_path: Path) -> None:
    stage = make_stage(tmp_path, 3)
    for _ in range(SYNC_LAG_HEIGHTS + 2):
        stage.chain.commit()
    stage.driver._serve_decided(1, Height(1))
    assert not stage.said(Decided)
    stage.driver._serve_decided(1, Height(2))
    assert len(stage.said(Decided)) == 1
