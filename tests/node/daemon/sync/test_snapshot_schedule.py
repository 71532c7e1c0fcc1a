"""When a snapshot is due, and how one that could not be made is logged."""

from pathlib import Path
from subprocess import CompletedProcess
from types import SimpleNamespace
from typing import Any

import pytest
import trio

from node.common.config import Config
from node.daemon.sync.snapshot_schedule import (
    DAILY_AT_SECONDS,
    DAILY_FROM_HEIGHT,
    WHY_CHARS_MAX,
    SnapshotMaker,
)
from node.store.snapshot_files import SnapshotFolder

DAY, OFFSET = 86_400, 3 * 3_600
NIGHT = 20_000 * DAY - OFFSET + DAILY_AT_SECONDS


def start_maker(home, time=0, **settings):
    """Return the maker of a node in Nairobi whose newest block has this time."""
    store = SimpleNamespace(
        genesis=lambda: SimpleNamespace(utc_offset_seconds=OFFSET),
        head=lambda: SimpleNamespace(time_ms=time * 1_000),
    )
    return SnapshotMaker(Config(home, **settings), store, SnapshotFolder(home))


def list_due(home, times, restarts=(), **settings):
    """List the heights that are due at a node which starts again after some of them."""
    due, maker = [], start_maker(home, min(times.values()), **settings)
    for height, time in times.items():
        maker.note(SimpleNamespace(height=height, time_ms=time * 1_000))
        due += [height] if maker._wanted == height else []
        if height in restarts:
            maker = start_maker(home, time, **settings)
    return due


def test_all_nodes_take_the_first_block_of_each_night_whenever_they_started(tmp_path):
    after = (-9, -1, 0, 5, DAY - 1, DAY + 300, DAY + 600, 4 * DAY + 7, 4 * DAY + 8)
    times = {height: NIGHT + seconds for height, seconds in enumerate(after, 1_996)}
    assert (
        list_due(tmp_path, times) == list_due(tmp_path, times, restarts=times) == [1_998, 2_000, 2_001, 2_003]
    )
    assert list_due(tmp_path, times, snapshot_every_blocks=0) == []
    young = {DAILY_FROM_HEIGHT - 2 + days: NIGHT + days * DAY for days in range(4)}
    assert list_due(tmp_path, young, snapshot_every_blocks=5_000) == [DAILY_FROM_HEIGHT + 1]


@pytest.mark.parametrize("said", [WHY_CHARS_MAX, WHY_CHARS_MAX + 1])
async def test_why_it_failed_is_told_in_so_many_characters(
    said: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, logged: list[Any]
) -> None:
    async def fail(command: list[str], **_: object) -> CompletedProcess[bytes]:
        return CompletedProcess(command, 1, b"o", b"e" * (said - 1))

    monkeypatch.setattr(trio, "run_process", fail)
    await start_maker(tmp_path)._make(7)
    [event] = logged
    assert event["event"] == "snapshot.failed" and event["height"] == 7
    assert event["why"] == ("o" + "e" * (said - 1))[:WHY_CHARS_MAX]
