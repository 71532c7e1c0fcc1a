"""Monitor scheduled jobs: late ones, failed runs, and jobs in quarantine.

A job never stops a block, so one that always fails, or a budget that no longer suffices, would go unnoticed.
Its owner finds it in the events of his account; the operators, and through them the auditors, are told here:
by the log, `coopd status` and /metrics.

*Source*: docs/developers/transactions.md#jobs.
"""

from typing import Final

from node.common.i18n.daemon_texts import JOBS_LATE
from node.common.log import get_logger
from node.store.executor import Executor
from node.store.store import Store
from protocol.chain.receipt import peek_receipt_outcome
from protocol.contracts import sched
from protocol.contracts.sched import Quarantined
from protocol.errors import Code
from protocol.params import JOBS_PER_BLOCK_MAX
from protocol.types import Seconds
from protocol.vm.view import View

LOOK_BLOCKS_MAX: Final = 1_000
"""Blocks whose runs one look reads; what lies further back was seen by others."""
LATE_SECONDS: Final = 60
"""From when on jobs that wait are worth a warning: a burst is over by then."""


class Backlog:
    """Watch the jobs of one node's chain.

    Attributes:
        late: jobs whose time has come and that no block has run yet; at most `JOBS_PER_BLOCK_MAX`.
        runs, failed, quarantined: since this process began.
    """

    __slots__ = (
        "_executor",
        "_log",
        "_looked_at",
        "_store",
        "failed",
        "late",
        "quarantined",
        "runs",
        "warnings",
    )

    def __init__(self, store: Store, executor: Executor) -> None:
        self._store = store
        self._executor = executor
        self._looked_at = int(executor.head.height)
        self._log = get_logger("backlog")
        self.late = 0
        self.runs = 0
        self.failed = 0
        self.quarantined = 0
        self.warnings: tuple[str, ...] = ()

    def look(self) -> None:
        """See what is late now, and what ran since the last look."""
        head = self._executor.head
        now = Seconds(head.time_ms // 1_000)
        with self._store.view() as state:
            view = View(state)
            self.late, oldest = len(sched.list_due(view, now)), sched.next_due(view)
        for height in range(max(self._looked_at, head.height - LOOK_BLOCKS_MAX) + 1, head.height + 1):
            self._count_runs(height)
        self._looked_at = head.height
        behind = now - oldest if self.late and oldest is not None else 0
        self.warnings = (_late(self.late, behind),) if behind >= LATE_SECONDS else ()

    def _count_runs(self, height: int) -> None:
        for raw in self._store.run_receipts(height):
            code, events = peek_receipt_outcome(raw)
            self.runs += 1
            self.failed += code != Code.OK
            for event in Quarantined.find_all(events):
                self.quarantined += 1
                self._log.warning("job.quarantined", job=event.job, code=code, height=height)


def _late(count: int, seconds: int) -> str:
    shown = f"{count:,}" if count < JOBS_PER_BLOCK_MAX else f"{count:,} or more"
    return JOBS_LATE(shown=shown, seconds=seconds)
