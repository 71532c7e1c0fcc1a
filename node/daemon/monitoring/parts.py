"""The parts of a running node that health checks, metrics and request handlers read."""

from typing import Protocol

from node.common.clock import Clock
from node.common.config import Config
from node.daemon.consensus.agreed_clock import AgreedClock
from node.daemon.consensus.block_builder import Builder
from node.daemon.consensus.chain_restart import ChainRestart
from node.daemon.consensus.driver import Driver
from node.daemon.consensus.signing_permission import SigningPermission
from node.daemon.jobs.directory_keeper import DirectoryKeeper
from node.daemon.jobs.surplus_allocation import ListMaker
from node.daemon.mempool.ballot_box import BallotBox
from node.daemon.mempool.ballot_shares import BallotShares
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.mempool import Mempool
from node.daemon.monitoring.job_backlog import Backlog
from node.daemon.monitoring.readiness_renewer import ReadinessRenewer
from node.daemon.monitoring.scrubber import Scrubber
from node.daemon.monitoring.signatures import Signatures
from node.daemon.monitoring.stalled_work import StalledWork
from node.daemon.monitoring.upcoming_changes import UpcomingChanges
from node.daemon.net.links import Links
from node.daemon.net.partitions import PartitionableTransport
from node.daemon.net.transport import PeerId
from node.daemon.sync.block_sync import BlockSync
from node.daemon.sync.snapshot_sync import SnapshotSync
from node.store.executor import Executor
from node.store.store import Store


class Parts(Protocol):
    """What health checks, metrics and request handlers read of the `Daemon`."""

    config: Config
    clock: Clock
    agreed_clock: AgreedClock
    store: Store
    executor: Executor
    mempool: Mempool
    intake: Intake
    ballots: BallotBox
    ballot_shares: BallotShares
    builder: Builder
    driver: Driver
    sync: BlockSync
    snapshots: SnapshotSync
    links: Links
    network: PartitionableTransport
    lost_peers: set[PeerId]
    permission: SigningPermission
    restart: ChainRestart
    upcoming: UpcomingChanges
    readiness: ReadinessRenewer
    backlog: Backlog
    stalled: StalledWork
    lists: ListMaker
    directory: DirectoryKeeper
    scrubber: Scrubber
    signatures: Signatures

    def stop(self) -> None:
        """Ask for an orderly end."""
        ...

    def reload(self) -> None:
        """Read the settings again."""
        ...
