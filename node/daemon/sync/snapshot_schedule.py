"""Make a snapshot at a fixed interval of blocks and once a day, in a separate process.

The time of the blocks decides, and no node's clock. All nodes therefore take the same heights, and a new node
can fetch one snapshot from several peers.

Walking a large state takes seconds of computing: beside the daemon's loop it would cost votes their time, in
a process of its own, which takes what time others leave, it costs one old reader of the database. A height
that was passed while one was being made is left out, unless it is the newest.
"""

import sys
from typing import Final

import trio

from node.common.config import Config
from node.common.log import get_logger
from node.store.snapshot_files import SnapshotFolder
from node.store.store import Store
from protocol.chain.block import Header
from protocol.money import compute_day

WHY_CHARS_MAX: Final = 400
DAILY_AT_SECONDS: Final = 3 * 3_600
"""The time of the daily snapshot in the co-op's time zone, after the nightly jobs and before business."""
DAILY_FROM_HEIGHT: Final = 1_000
"""A shorter chain is replayed in seconds, and needs no daily snapshot."""


class SnapshotMaker:
    """Wait for heights that are due, and let the command line make their snapshots."""

    def __init__(self, config: Config, store: Store, folder: SnapshotFolder) -> None:
        self._config = config
        self._folder = folder
        self._offset_seconds = store.genesis().utc_offset_seconds
        self._day = self._compute_day(store.head().time_ms)
        self._wanted: int | None = None
        self._due = trio.Event()
        self._log = get_logger("snapshot")

    def note(self, header: Header) -> None:
        """Take note of a block that was committed."""
        every, height = self._config.snapshot_every_blocks, header.height
        before, self._day = self._day, self._compute_day(header.time_ms)
        if every and (height % every == 0 or (self._day > before and height > DAILY_FROM_HEIGHT)):
            self._wanted = height
            self._due.set()

    def _compute_day(self, time_ms: int) -> int:
        return compute_day(time_ms // 1_000 - DAILY_AT_SECONDS, self._offset_seconds)

    async def run(self) -> None:
        """Make what is due; for ever."""
        self._folder.clear_drafts()
        while True:
            await self._due.wait()
            self._due = trio.Event()
            height, self._wanted = self._wanted, None
            if height is not None:
                await self._make(height)

    async def _make(self, height: int) -> None:
        began = trio.current_time()
        command = ["snapshot", "create", "--height", str(height), "--home", str(self._config.home), "--json"]
        try:
            done = await trio.run_process(
                ["nice", "-n", "19", sys.executable, "-m", "node", *command],
                check=False,
                capture_stdout=True,
                capture_stderr=True,
            )
        except OSError as failure:
            self._log.error("snapshot.failed", height=height, why=str(failure))
            return
        seconds = round(trio.current_time() - began, 3)
        if done.returncode:
            why = (done.stdout + done.stderr).decode(errors="replace")[:WHY_CHARS_MAX]
            self._log.error("snapshot.failed", height=height, why=why)
        else:
            self._log.info("snapshot.made", height=height, seconds=seconds)
