"""Hands batches of tests to workers in the order of collection, and sleeping tests to extra workers."""

from collections.abc import Callable

import pytest
from xdist.remote import Producer
from xdist.scheduler import LoadScopeScheduling
from xdist.workermanage import WorkerController

from tests.tiers.units import is_sleeping


class Scheduler(LoadScopeScheduling):
    """An extra worker takes one sleeping test, if there is one, and then ends: nothing queues behind it."""

    def __init__(
        self, config: pytest.Config, log: Producer, name_batch: Callable[[str], str], extra_workers: int
    ) -> None:
        super().__init__(config, log)
        config.option.loadscopereorder = False  # xdist would start the batches with the most tests first
        self.name_batch = name_batch
        self.extra_workers = extra_workers

    def _split_scope(self, nodeid: str) -> str:
        return self.name_batch(nodeid)

    def _assign_work_unit(self, node: WorkerController) -> None:
        is_needed = sum(not worker.shutting_down for worker in self.nodes) == 1
        if not self.extra_workers or is_needed:
            super()._assign_work_unit(node)
            return
        self.extra_workers -= 1
        if is_sleeping(next(iter(self.workqueue))):
            super()._assign_work_unit(node)
        node.shutdown()
