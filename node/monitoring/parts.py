"""The parts of a running node that its operator, its gateway and its watchers ask about."""

from collections.abc import Callable
from dataclasses import dataclass

from node.clock import Clock
from node.config import Config
from node.consensus.block_builder import Builder
from node.consensus.chain_restart import Crossing
from node.consensus.driver import Driver
from node.consensus.signing_permission import Vigil
from node.monitoring.job_backlog import Backlog
from node.monitoring.scrubber import Scrubber
from node.monitoring.signatures import Signatures
from node.monitoring.upcoming_changes import Foresight
from node.net.links import Links
from node.net.partitions import CuttableTransport
from node.store.store import Store
from node.sync.block_sync import BlockSync
from node.sync.snapshot_sync import Joining
from node.transactions.executor import Executor
from node.transactions.intake import Intake
from node.transactions.mempool import Mempool


@dataclass(frozen=True, slots=True)
class Parts:
    """The parts of one node, as `daemon.py` built them."""

    config: Config
    clock: Clock
    store: Store
    executor: Executor
    mempool: Mempool
    intake: Intake
    builder: Builder
    driver: Driver
    sync: BlockSync
    snapshots: Joining
    links: Links
    network: CuttableTransport
    stop: Callable[[], None]
    vigil: Vigil
    crossing: Crossing
    foresight: Foresight
    backlog: Backlog
    scrubber: Scrubber
    signatures: Signatures
