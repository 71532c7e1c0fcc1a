"""The parts of a running node that health checks, metrics and request handlers read."""

from typing import Protocol

from node.clock import Clock
from node.config import Config
from node.consensus.block_builder import Builder
from node.consensus.chain_restart import ChainRestart
from node.consensus.driver import Driver
from node.consensus.signing_permission import SigningPermission
from node.monitoring.job_backlog import Backlog
from node.monitoring.scrubber import Scrubber
from node.monitoring.signatures import Signatures
from node.monitoring.upcoming_changes import UpcomingChanges
from node.net.links import Links
from node.net.partitions import CuttableTransport
from node.store.store import Store
from node.sync.block_sync import BlockSync
from node.sync.snapshot_sync import SnapshotSync
from node.transactions.ballot_box import BallotBox
from node.transactions.executor import Executor
from node.transactions.intake import Intake
from node.transactions.mempool import Mempool
from node.year.list_maker import ListMaker


class Parts(Protocol):
    """What health checks, metrics and request handlers read of the `Daemon`."""

    config: Config
    clock: Clock
    store: Store
    executor: Executor
    mempool: Mempool
    intake: Intake
    ballots: BallotBox
    builder: Builder
    driver: Driver
    sync: BlockSync
    snapshots: SnapshotSync
    links: Links
    network: CuttableTransport
    permission: SigningPermission
    restart: ChainRestart
    upcoming: UpcomingChanges
    backlog: Backlog
    lists: ListMaker
    scrubber: Scrubber
    signatures: Signatures

    def stop(self) -> None:
        """Ask for an orderly end."""
        ...
