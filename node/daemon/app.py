"""The composition root: builds every part of a node once, runs them in one nursery, stops them in order.

A broken invariant of our own ends the process and leaves the last inputs in `crash.txt`; so does a disk that
cannot be trusted.
"""

import math
import os
import signal
import sys
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from typing import Any, Final

import trio

from node.common.clock import Clock, SystemClock
from node.common.config import NODE_KEY, Config, is_loopback, load
from node.common.errors import OperationError, first_of
from node.common.fault_reports import FaultReports
from node.common.i18n.message import _
from node.common.i18n.translation import as_message, detail_of
from node.common.log import get_logger, operators
from node.common.plugins.loading import install_plugins
from node.common.process.garbage_collection import calm_collector
from node.common.process.settings_reload import Settings
from node.common.process.systemd import Report, ServiceManager
from node.daemon.consensus.agreed_clock import AgreedClock
from node.daemon.consensus.block_builder import Builder, Pace
from node.daemon.consensus.chain_restart import ChainRestart, find_restart
from node.daemon.consensus.consensus_keys import Keychain, OwnKeys, read_kept_passphrase
from node.daemon.consensus.driver import Driver
from node.daemon.consensus.evidence_pool import EvidencePool
from node.daemon.consensus.signer import Signer
from node.daemon.consensus.signing_permission import SigningPermission
from node.daemon.crash_report import report_crash
from node.daemon.ipc.handlers import NodeHandlers
from node.daemon.ipc.listener import IpcServer
from node.daemon.jobs.access_log import record_days
from node.daemon.jobs.bank_posting import post_statements
from node.daemon.jobs.directory_keeper import DirectoryKeeper
from node.daemon.jobs.peer_journal import PeerJournal
from node.daemon.jobs.surplus_allocation import ListMaker
from node.daemon.jobs.surplus_payout import ListSender
from node.daemon.mempool.ballot_box import BallotBox
from node.daemon.mempool.ballot_shares import SHARES_VERSION, BallotShares
from node.daemon.mempool.fault_screen import FaultScreen
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.mempool import Mempool
from node.daemon.monitoring.after_block import look_after_blocks
from node.daemon.monitoring.health import is_caught_up
from node.daemon.monitoring.job_backlog import Backlog
from node.daemon.monitoring.key_expiry import KeyExpiry
from node.daemon.monitoring.readiness_renewer import ReadinessRenewer
from node.daemon.monitoring.scrubber import Scrubber
from node.daemon.monitoring.secret_contributor import contribute_to_secret
from node.daemon.monitoring.signatures import Signatures
from node.daemon.monitoring.stalled_work import StalledWork
from node.daemon.monitoring.upcoming_changes import UpcomingChanges
from node.daemon.monitoring.version_announcer import announce_versions
from node.daemon.net.connection import Keepalive
from node.daemon.net.links import Links
from node.daemon.net.observers import BatchBroadcast
from node.daemon.net.partitions import PartitionableTransport
from node.daemon.net.peer_scoring import (
    LATE_BYTES_A_POINT,
    OVER_RATE_POINTS,
    POINTS_A_CPU_SECOND,
    WRONG_BYTES_A_POINT,
    WRONG_POINTS,
    PeerScores,
    Rate,
    Repeats,
)
from node.daemon.net.transport import Address, Channel, Frame, PeerDown, PeerEntry, PeerId, PeerUp
from node.daemon.net.wire import (
    BATCH_BYTES_MAX,
    FAULTED_VERSION,
    QUIET_VERSION,
    UNKNOWN_KIND,
    FaultedIds,
    FrameKind,
    decode_batch,
    decode_faulted,
    encode_faulted,
    kind_of,
    split,
)
from node.daemon.sync.block_sync import BlockSync
from node.daemon.sync.snapshot_sync import SnapshotSync
from node.daemon.wakeup import Wakeup
from node.store.bootstrap import open_store
from node.store.executor import Executor, explain_missing
from node.store.previous_database import drop_passed
from node.store.restart import begin_epoch, list_restarts
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import adopt_snapshot
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.chain.block import Block
from protocol.chain.certificate import Certificate
from protocol.chain.transaction import SignedTransaction
from protocol.chain.validators import EpochRecord
from protocol.consensus.engine import Consensus
from protocol.consensus.inputs import HandOverAsked, PaceChanged, Released, Start
from protocol.consensus.safety import SAFETY_VERSION, SafetyRecord, decode_safety, find_version
from protocol.consensus.timeouts import LOCAL, WAN, Timeouts
from protocol.crypto import SecretKey
from protocol.errors import Code, Rejected, VersionsMissing
from protocol.params import BLOCK_INTERVAL_MS_MIN
from protocol.sync.snapshot import Anchor, Manifest
from protocol.transition import Admission, check_admissions
from protocol.types import Height, PublicKey
from protocol.vm.faults import Faulted

SWITCH_SECONDS: Final = 0.0005
"""How long a busy thread keeps the interpreter. The default of 5 ms makes a commit of 1,000 keys in a worker
wait 0.4 s beside a busy loop; with this it waits 5 ms."""

WAN_KEEPALIVE: Final = Keepalive(interval_s=2.0, silence_s=25.0, quiet_s=18.0)
"""Between towns data may be metered. A link that carries a message in every `REST_MS` needs no ping."""

REFUSALS_LOG_SECONDS: Final = 10.0
"""A peer that sends nonsense is logged once in this time, so that it cannot fill the disk."""

TIDY_SECONDS: Final = 60.0
"""How often readers of the database are looked for whose process died; there are slots for 256."""

REPEATED: Final = -1
"""Stands for a kind: that of frames which their peer has sent before."""

REPEAT_BYTES: Final = 1_024
REPEAT_SECONDS: Final = 0.25
"""A repeated frame above this size is read once in this time, unless it answers a request."""

FRAME_RATES: Final = {
    int(FrameKind.CONSENSUS): Rate(1_000, 2_000),
    int(FrameKind.TRANSACTIONS): Rate(400, 3_200),
    int(FrameKind.SYNC): Rate(1_000, 2_000),
    int(FrameKind.OUTLINE): Rate(50, 100),
    int(FrameKind.GET_TXS): Rate(50, 100),
    int(FrameKind.TXS): Rate(50, 100),
    int(FrameKind.STARVE): Rate(20, 50),
    int(FrameKind.EVIDENCE): Rate(100, 400),
    int(FrameKind.SNAPSHOT): Rate(1_000, 2_000),
    int(FrameKind.JOURNAL): Rate(1_000, 2_000),
    int(FrameKind.FAULTED): Rate(60, 400),
    int(FrameKind.DIRECTORY): Rate(1_000, 2_000),
    int(FrameKind.BALLOTS): Rate(1_000, 2_000),
    int(FrameKind.CLOCK): Rate(50, 100),
    UNKNOWN_KIND: Rate(50, 400),
    REPEATED: Rate(200, 500),
}
"""What is read of one peer. A correct one sends some ten blocks a second with a few messages each, a batch
every 5 ms at most, and evidence again every 2 s. What 15 s of a stalled wire held back comes at once."""

_UNASKED: Final = (FrameKind.CONSENSUS, FrameKind.OUTLINE, FrameKind.TRANSACTIONS)

HAND_OVER_SECONDS: Final = 1.0
"""How long a stopping leader waits for another one."""

STUCK_SECONDS: Final = 60.0
"""A driver that spends this long on one input is stuck."""


class Daemon:
    """One node: everything it is made of."""

    def __init__(
        self, config: Config, clock: Clock, node_key: SecretKey, own_keys: OwnKeys, store: Store
    ) -> None:
        self.config, self.settings = config, Settings(config, lambda: load(config.home))
        self.store = store
        self.log = get_logger("daemon")
        self._faults = FaultReports(config.home)
        self.executor = Executor(store, self._faults.write)
        self.mempool, self.new_block = Mempool(), Wakeup()
        peer_set = _peer_set(config, self.executor.record, node_key.public_key)
        self.links = _make_links(config, node_key, peer_set, self._takes)
        self.network = PartitionableTransport(self.links)
        self.broadcast = BatchBroadcast(
            store.genesis().name, self.network, self.links.host, _is_batch, self._on_gossip
        )
        self.broadcast.observe(_has_observers(peer_set))
        self.agreed_clock = agreed = AgreedClock(clock, self.executor, self.network, self._version_of)
        self.screen = FaultScreen(self.executor, self.mempool, agreed, self._expect_block)
        self.intake = self._intake()
        self.evidence = self._evidence()
        self.ballots = BallotBox(config.home / "ballots", self.store, self.executor, node_key)
        pace = Pace(config.batch_window_ms, BLOCK_INTERVAL_MS_MIN, config.block_txs_max)
        self.keys = Keychain.open(own_keys, self.executor.record)
        me = self.signer.public_key
        self.builder = Builder(
            self.executor, self.mempool, self.evidence, agreed, me, pace, self.screen, agreed.may_build
        )
        self.driver = self._driver(me, agreed)
        self.snapshots = SnapshotSync(
            config, store, self.network, lambda: self.executor.head.height, self.stop, self._penalise
        )
        self.scrubber = Scrubber(store, self.executor, config.scrub_share_pct)
        self.signatures = Signatures(store, self.driver.peer_messages.votes)
        self.key_expiry = KeyExpiry(own_keys, store, self.executor)
        self.backlog = Backlog(store, self.executor)
        self.stalled = StalledWork(store)
        self.upcoming = UpcomingChanges(self.executor, own_keys, lambda: PublicKey(self.links.me))
        self.readiness = ReadinessRenewer(self.executor, own_keys, node_key, config.operator)
        self.restart = ChainRestart(config.restarts, self.executor, self.network, self.stop)
        self.sync = self._block_sync()
        self.permission = self._permission()
        self.clock, self._node_key = clock, node_key
        self.peer_journal = PeerJournal(store, self.network, self._version_of)
        self.lists = ListMaker(store, self.executor, self.peer_journal, config, node_key.public_key)
        self._list_sender = ListSender(store, self.executor, self.intake, agreed, node_key, config.lists_path)
        self.directory = self._directory()
        self.ballot_shares = self._ballot_shares()
        self.handlers = NodeHandlers(self)
        self.ipc = IpcServer(config.socket_path, self.handlers)
        self.offences = PeerScores(FRAME_RATES)
        self._repeats = Repeats()
        self.lost_peers: set[PeerId] = set()
        self._logged: dict[PeerId, float] = {}
        self.stopping = trio.Event()

    async def run(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Run until stopped by a signal or an operator's command."""
        self._name_peers()
        restored, manager = self._restored(), ServiceManager()
        self.permission.begin(self.store, restored)
        self.driver.feed(Start(restored, is_held=self.permission.is_holding))
        self.evidence.load()
        async with trio.open_nursery() as nursery:
            await nursery.start(self.links.run)
            await nursery.start(self.ipc.run)
            nursery.start_soon(self.driver.run)
            nursery.start_soon(self.agreed_clock.run, self.driver.on_clock_judged)
            nursery.start_soon(self.intake.run)
            nursery.start_soon(self.screen.run, self._publish_faulted)
            nursery.start_soon(self.sync.run)
            nursery.start_soon(self.scrubber.run)
            nursery.start_soon(self._watch)
            sender = (self.executor, self.intake, self.agreed_clock, self._node_key)
            nursery.start_soon(announce_versions, *sender)
            nursery.start_soon(
                self.readiness.run, self.intake, self.agreed_clock, lambda: self.sync.is_behind
            )
            nursery.start_soon(contribute_to_secret, *sender)
            nursery.start_soon(record_days, self.config.home, *sender, self.new_block)
            nursery.start_soon(self.evidence.run)
            nursery.start_soon(self.peer_journal.serve)
            nursery.start_soon(self.directory.run)
            nursery.start_soon(self.lists.run, self.new_block)
            nursery.start_soon(self._list_sender.run, self.new_block)
            nursery.start_soon(post_statements, self.config.lists_path, self.store, *sender, self.new_block)
            nursery.start_soon(self.ballots.run, self.intake, self.agreed_clock)
            nursery.start_soon(self.ballot_shares.run)
            nursery.start_soon(self.broadcast.run)
            nursery.start_soon(self._tidy_readers)
            nursery.start_soon(self.snapshots.run)
            nursery.start_soon(self.permission.watch)
            nursery.start_soon(self._listen)
            nursery.start_soon(self.intake.accept_waiting, self._refuse)
            nursery.start_soon(manager.report_periodically, self._report)
            if restarted := find_restart(self.store):
                self.log.warning(
                    "chain.was_restarted", height=restarted.first_height - 1, epoch=restarted.number
                )
            self.log.info("node.started", operator=self.config.operator, height=self.executor.head.height)
            task_status.started()
            await self.stopping.wait()
            if self.fetched is None:
                manager.on_stopping()
            else:
                manager.on_rebuilding()
            await self._hand_over()
            nursery.cancel_scope.cancel()
        self.log.info("node.stopped", height=self.executor.head.height)

    @property
    def signer(self) -> Signer:
        """Return who signs for us at the next height."""
        return self.keys.signer(self.executor.record.number)

    @property
    def fetched(self) -> tuple[Manifest, Anchor] | EpochRecord | None:
        """Return the snapshot or restart with which the node begins anew, if any."""
        return self.snapshots.fetched or self.restart.fetched

    def stop(self) -> None:
        """Ask for an orderly end."""
        self.stopping.set()

    def reload(self) -> None:
        """Read the settings again, and connect to the peers that they now list.

        Raises:
            OperationError: they are invalid, and nothing has changed.
        """
        self.settings.reload()
        self.config = self.settings.config
        self.links.host.set_keepalive(_choose_timers(self.config)[1])
        self._report_pace()
        self._meet_peer_set()

    # --- building the parts

    def _intake(self) -> Intake:
        return Intake(
            self.executor.rules.genesis_hash,
            self.mempool,
            self.broadcast,
            self._admit,
            lambda tx_id: self.store.place_of(tx_id) is not None,
            self._on_pending,
            self.screen,
        )

    def _admit(self, transactions: Sequence[SignedTransaction]) -> list[Admission | Rejected]:
        """Check each transaction for itself against the head state, at the time of a block made now."""
        time = self.executor.compute_now(self.agreed_clock.wall_ms())
        with self.store.view() as state:
            admissions = check_admissions(state, self.executor.rules, time, transactions)
        for admission in admissions:
            if isinstance(admission, Faulted):
                self._faults.write(self.executor.head.height + 1, admission.fault)
        return admissions

    def _driver(self, me: PublicKey, clock: Clock) -> Driver:
        return Driver(
            self._machine(me),
            executor=self.executor,
            builder=self.builder,
            intake=self.intake,
            mempool=self.mempool,
            screen=self.screen,
            evidence=self.evidence,
            store=self.store,
            keys=self.keys,
            network=self.network,
            clock=clock,
            listener=self,
        )

    def _machine(self, me: PublicKey) -> Consensus:
        head = self.executor.head
        timeouts = _choose_timers(self.config)[0]
        genesis_hash = self.executor.rules.genesis_hash
        return Consensus(genesis_hash, me, self.executor.record, head.height, head.block_id, timeouts)

    def _directory(self) -> DirectoryKeeper:
        return DirectoryKeeper(
            self.config.home,
            self.store,
            self.network,
            self._node_key,
            version_of=self._version_of,
            is_caught_up=lambda: is_caught_up(self),
            now=lambda: self.executor.compute_now(self.agreed_clock.wall_ms()),
            list_restarts=lambda: list_restarts(self.store),
        )

    def _ballot_shares(self) -> BallotShares:
        def list_holders() -> list[PeerId]:
            keys = {one.node_key for one in self.executor.record.validators}
            peers = [peer for peer in self.network.peers() if PublicKey(peer) in keys]
            return [peer for peer in peers if self.links.hello_of(peer).newest >= SHARES_VERSION]

        return BallotShares(
            self.config.home / "ballots",
            self.store,
            self.ballots,
            self.network,
            self._node_key,
            list_holders=list_holders,
            now=lambda: self.executor.compute_now(self.agreed_clock.wall_ms()),
        )

    def _evidence(self) -> EvidencePool:
        return EvidencePool(
            self.config.evidence_path,
            self.executor.check_accusation,
            self._spread_evidence,
            self._on_pending,
        )

    def _spread_evidence(self, data: bytes) -> None:
        """The pool repeats its evidence until a block has it, so a link that is backed up can wait."""
        for validator in self.executor.record.validators:
            if not self.network.is_backed_up(PeerId(validator.node_key)):
                self.network.send(PeerId(validator.node_key), Channel.BULK, data)

    def _block_sync(self) -> BlockSync:
        return BlockSync(
            self.store,
            self.executor,
            self.driver,
            self.network,
            self.snapshots.holds_blocks,
            self.restart.note,
            self._penalise,
            self._version_of,
        )

    def _permission(self) -> SigningPermission:
        return SigningPermission(
            self.signer,
            self.executor.head.height,
            lambda: self.sync.claimed_height > self.executor.head.height + 1 or self.snapshots.is_fetching,
            lambda: self.driver.feed(Released()),
        )

    def _restored(self) -> SafetyRecord | None:
        data = self.store.load_safety()
        try:
            return None if data is None else decode_safety(data, self.driver.decode_block)
        except Rejected as refusal:
            if data is not None and find_version(data) not in (None, SAFETY_VERSION):
                raise OperationError(
                    "safety.other_version",
                    _(
                        "Node did not start: this validator's consensus state was written by another version "
                        "of coopd."
                    ),
                    _(
                        "the state has format version {data}, but this coopd reads version {version}.",
                        data=find_version(data),
                        version=SAFETY_VERSION,
                    ),
                    _(
                        "run the version that wrote it until its epoch has ended, or give the validator a "
                        "new key."
                    ),
                ) from refusal
            raise OperationError(
                "safety.damaged",
                _("Node did not start: this validator's consensus state cannot be read."),
                _(
                    "{detail}: the block that it has committed to is unknown.",
                    detail=as_message(detail_of(refusal)),
                ),
                _("check the disk; then run the node without validating, and give the validator a new key."),
            ) from refusal

    # --- the driver's `Listener`

    def on_behind(self, peer: PeerId, height: Height) -> None:
        self.sync.on_height_seen(peer, height)

    def on_own_key(self, signer: Signer) -> bool:
        return self.permission.take(signer)

    def on_committed(self, block: Block, certificate: Certificate) -> None:
        self.snapshots.note(block.header)
        record = self.store.epoch_at(block.height)
        self.permission.note(block.header, certificate, record)
        self.signatures.note(block.header, certificate, record)
        self.ipc.publish_committed(block.height)
        self.sync.advance(block)
        self.new_block.wake()
        self.ballots.on_block()
        self._report_lost_peers()
        if block.header.is_seal:
            self._meet_peer_set()

    # --- peers and background tasks

    def _version_of(self, peer: PeerId) -> int:
        return min(self.links.hello_of(peer).newest, self.links.hello.newest)

    def _name_peers(self) -> None:
        """Let the log say who runs a peer."""
        operators.update({peer.node_key.hex(): peer.operator for peer in self.config.peers})
        operators.update({one.node_key.hex(): one.operator for one in self.executor.record.validators})

    def _meet_peer_set(self) -> None:
        self._name_peers()
        peer_set = _peer_set(self.config, self.executor.record, PublicKey(self.links.me))
        self.links.update_peer_set(peer_set)
        self.broadcast.observe(_has_observers(peer_set))

    def _report(self) -> Report:
        """Say how this node is to who started it."""
        status = self.handlers.status()
        place = f"height {status.height:,} of {status.target_height:,}"
        text = "; ".join((place, f"{status.peers} of {status.peers_known} peers", *status.warnings))
        return Report(status.ready, self.driver.busy_seconds < STUCK_SECONDS, text)

    async def _listen(self) -> None:
        """Hand every frame to the part that reads it; a peer that sends nonsense is noted."""
        while True:
            received = await self.network.receive()
            match received:
                case Frame():
                    self._read(received)
                case PeerUp(peer):
                    self.log.info("peer.up", peer=peer.hex())
                    self.lost_peers.discard(peer)
                    self._report_lost_peers()
                    self._report_pace()
                    self.agreed_clock.greet(peer)
                    self.intake.offer_again()
                    self.sync.greet(peer)
                    self.snapshots.greet(peer)
                case PeerDown(peer, reason):
                    self.log.info("peer.down", peer=peer.hex(), why=reason)
                    self.lost_peers.add(peer)
                    self._report_lost_peers()
                    self._report_pace()
                    self.agreed_clock.lose(peer)
                    self.sync.lose(peer)
                    self.snapshots.lose(peer)
                    self.restart.lose(peer)
                    self.directory.peers.lose(peer)

    def _takes(self, peer: PeerId, data: bytes) -> bool:
        """Count a frame when it arrives: what waited for a busy node is read in a burst, not sent in one."""
        now, kind = trio.current_time(), kind_of(data)
        taken_at = self._repeats.find(peer, data) if kind in _UNASKED else None
        if not self.offences.allows(peer, kind, now) or not (
            taken_at is None or self.offences.allows(peer, REPEATED, now)
        ):
            self._penalise(peer, OVER_RATE_POINTS)
            return False
        if taken_at is not None and len(data) > REPEAT_BYTES and now < taken_at + REPEAT_SECONDS:
            return False
        if kind in _UNASKED:
            self._repeats.note(peer, data, now)
        return kind != UNKNOWN_KIND or not self.links.is_newer(peer)

    def _read(self, frame: Frame) -> None:
        """Read a frame, and count what that cost."""
        if self.offences.is_banned(frame.peer, trio.current_time()):
            return
        began = time.thread_time()
        try:
            self._on_frame(frame.peer, frame.data)
        except Rejected as refusal:
            seconds = time.thread_time() - began
            self.links.charge(frame, seconds)
            self._refuse(frame.peer, refusal, _weigh(refusal, len(frame.data), seconds))
        else:
            self.links.charge(frame, time.thread_time() - began)

    def _penalise(self, peer: PeerId, points: int = WRONG_POINTS) -> None:
        """Count an offence of a peer; who has too many is cut off for a while."""
        if self.offences.note(peer, points, trio.current_time()):
            seconds = self.offences.get_ban_seconds(peer)
            self.log.error("peer.banned", peer=peer.hex(), seconds=seconds)
            self.links.ban(peer, seconds, "it floods, or sends what is wrong")
            self.intake.batches.drop(peer)
        self._report_lost_peers()

    def _report_lost_peers(self) -> None:
        self.driver.on_peers_lost(
            frozenset(self.lost_peers | self.offences.list_suspects(trio.current_time()))
        )

    def _report_pace(self) -> None:
        peers = frozenset(self.links.peers())
        older = frozenset(peer for peer in peers if self._version_of(peer) < QUIET_VERSION)
        self.driver.feed(PaceChanged(_choose_timers(self.config)[0], peers - older, older))

    def _refuse(self, peer: PeerId, refusal: Rejected, points: int = WRONG_POINTS) -> None:
        now = trio.current_time()
        if now >= self._logged.get(peer, -math.inf) + REFUSALS_LOG_SECONDS:
            self._logged[peer] = now
            self.log.warning("peer.refused", peer=peer.hex(), why=str(refusal))
        self._penalise(peer, points)

    def _on_frame(self, peer: PeerId, data: bytes) -> None:
        kind, payload = split(data)
        match kind:
            case FrameKind.CONSENSUS:
                self.driver.peer_messages.on_frame(peer, payload)
            case FrameKind.OUTLINE:
                self.driver.peer_messages.on_outline(peer, payload)
            case FrameKind.GET_TXS:
                self.driver.peer_messages.on_get_txs(peer, payload)
            case FrameKind.TXS:
                self.driver.peer_messages.on_txs(peer, payload)
            case FrameKind.STARVE:
                self.driver.peer_messages.on_starve(peer, payload)
            case FrameKind.TRANSACTIONS:
                self.intake.queue(peer, decode_batch(payload))
            case FrameKind.EVIDENCE:
                self.evidence.on_frame(peer, payload)
            case FrameKind.SYNC:
                self.sync.on_frame(peer, payload)
            case FrameKind.SNAPSHOT:
                if not self.restart.on_frame(peer, payload):
                    self.snapshots.on_frame(peer, payload)
            case FrameKind.JOURNAL:
                self.peer_journal.on_frame(peer, payload)
            case FrameKind.DIRECTORY:
                self.directory.peers.on_frame(peer, payload)
            case FrameKind.BALLOTS:
                self.ballot_shares.on_frame(peer, payload)
            case FrameKind.FAULTED:
                self.screen.hear(decode_faulted(payload))
            case FrameKind.CLOCK:
                self.agreed_clock.on_frame(peer, payload)

    def _publish_faulted(self, notice: FaultedIds) -> None:
        """Tell the gateway, and each peer that knows this message, of transactions that have faulted."""
        self.ipc.publish_faulted(notice.ids)
        data = encode_faulted(notice)
        for peer in self.network.peers():
            if self.links.hello_of(peer).newest >= FAULTED_VERSION:
                self.network.send(peer, Channel.VOTE, data)

    def _expect_block(self, after: Height) -> None:
        self.builder.expect_block(after)

    def _on_pending(self) -> None:
        """Notify the block builder and the driver that there is work."""
        self.builder.wake()
        self.driver.on_work()

    def _on_gossip(self, origin: PeerId, data: bytes) -> None:
        try:
            self.intake.queue(None, decode_batch(split(data)[1]))
        except Rejected as refusal:
            # The peer that relayed it has not read it, and anybody can make up an origin that is no peer.
            if origin in self.links.peers():
                self._refuse(origin, refusal)

    async def _watch(self) -> None:
        """Look after each block what it means for this node."""
        looks = (
            self.key_expiry.look,
            self.upcoming.look,
            self.backlog.look,
            self.stalled.look,
            self._drop_former,
        )
        await look_after_blocks(lambda: self.executor.head.height, looks)

    def _drop_former(self) -> None:
        """Remove the database that this node had before, once this one has passed it."""
        height = self.executor.head.height
        if drop_passed(self.config.store_path, height):
            self.log.info("store.former_removed", height=height)

    async def _tidy_readers(self) -> None:
        """Free what gateways that were killed still hold of the database."""
        while True:
            await trio.sleep(TIDY_SECONDS)
            freed = await trio.to_thread.run_sync(self.store.environment.release_dead_readers)
            if freed:
                self.log.info("readers.freed", count=freed)

    async def _hand_over(self) -> None:
        """Let another validator lead before this one goes, which saves an election."""
        self.driver.feed(HandOverAsked())
        with trio.move_on_after(HAND_OVER_SECONDS):
            await self.driver.stops_leading()


async def run_node(
    config: Config,
    clock: Clock | None = None,
    beside: Callable[[], Awaitable[None]] | None = None,
    settings: Settings | None = None,
) -> None:
    """Run one node in this process until SIGTERM or SIGINT, or until its terminal is closed.

    Args:
        beside: runs as long as the node does, and raises nothing.
        settings: how to read them again at SIGHUP; those of the file when None.

    Raises:
        OperationError: it cannot start, or its disk or network failed. `node.crashed` for a bug of ours;
            `crash.txt` then holds the last inputs.
    """
    _require_assertions()
    install_plugins(config.plugins)
    sys.setswitchinterval(SWITCH_SECONDS)
    keyring = Keyring(config.keys_path)
    passphrase = read_kept_passphrase(config)
    node_key, own_keys = keyring.load(NODE_KEY, passphrase), OwnKeys(config, lambda: passphrase)
    settings = settings or Settings(config, lambda: load(config.home))
    if not _has_terminal():
        # Also while a snapshot is put in place, when no daemon listens, a SIGHUP must end nothing.
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
    while (
        fetched := await _run_daemon(settings, clock or SystemClock(), node_key, own_keys, beside)
    ) is not None:
        await trio.to_thread.run_sync(_begin_anew, config, fetched)


async def _run_daemon(
    settings: Settings,
    clock: Clock,
    node_key: SecretKey,
    own_keys: OwnKeys,
    beside: Callable[[], Awaitable[None]] | None,
) -> tuple[Manifest, Anchor] | EpochRecord | None:
    """Run one daemon to its end; return the snapshot or restart with which to begin anew, if any."""
    config = settings.config
    store = open_store(config)
    daemon = Daemon(config, clock, node_key, own_keys, store)
    daemon.settings = settings  # They know the command line's flags and the gateway.
    calm_collector()
    failure: OperationError | None = None
    try:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(_heed_signals, daemon, nursery.cancel_scope)
            if beside is not None:
                nursery.start_soon(beside)
            await daemon.run()
            nursery.cancel_scope.cancel()
    except* OperationError as group:
        failure = first_of(group)
    except* VersionsMissing as group:
        # A thread that only reads met the written block before the executor stopped at it.
        with store.view() as state:
            failure = explain_missing(state, first_of(group).versions)
    except* Exception as group:
        failure = report_crash(config.home, daemon.executor.head.height, group, daemon.driver.trace)
        failure.__cause__ = group
        daemon.log.critical("invariant.broken", why=repr(group)[:500])
    finally:
        store.close()
        daemon.keys.close()
    if failure is not None:
        daemon.log.critical("node.failed", slug=failure.slug, why=failure.why)
        raise failure
    return daemon.fetched


def _begin_anew(config: Config, fetched: tuple[Manifest, Anchor] | EpochRecord) -> None:
    """Put what was fetched into the store; when a part of a snapshot is damaged, it is fetched again."""
    store = open_store(config)
    try:
        if isinstance(fetched, EpochRecord):
            begin_epoch(store, fetched)
        else:
            adopt_snapshot(store, SnapshotFolder(config.snapshots_path), *fetched)
    except OperationError as failure:
        if failure.slug != "snapshot.damaged":
            raise
        get_logger("daemon").error("snapshot.damaged", why=failure.why)
    finally:
        store.close()


async def _heed_signals(daemon: Daemon, scope: trio.CancelScope) -> None:
    """End the node when it is told to; read its settings again at a SIGHUP that no closed terminal sent."""
    # A program started with this signal ignored (nohup) is meant to outlive the terminal.
    ends_with_terminal = _has_terminal() and signal.getsignal(signal.SIGHUP) is not signal.SIG_IGN
    with trio.open_signal_receiver(signal.SIGTERM, signal.SIGINT, signal.SIGHUP) as signals:
        async for number in signals:
            if number == signal.SIGHUP and not (ends_with_terminal and not _has_terminal()):
                with suppress(OperationError):  # It is in the log.
                    daemon.reload()
                continue
            daemon.snapshots.fetched = daemon.restart.fetched = None
            if daemon.stopping.is_set():
                scope.cancel()
            daemon.stop()


def _has_terminal() -> bool:
    """Return whether this process has a terminal that is open."""
    try:
        os.close(os.open("/dev/tty", os.O_RDONLY | os.O_NOCTTY | os.O_CLOEXEC))
    except OSError:
        return False
    return True


def _require_assertions() -> None:
    """Refuse to run under `python -O`: a failed assertion in a job is a fault, which all nodes must meet."""
    if sys.flags.optimize:
        raise OperationError(
            "node.optimized",
            _("Node did not start: Python runs without assertions."),
            _("this node would not notice faults that the other nodes record, so its books would differ."),
            _("start it without the option -O, and remove PYTHONOPTIMIZE from its environment"),
        )


def _weigh(refusal: Rejected, size_bytes: int, cpu_seconds: float) -> int:
    """Return the points of a frame that was refused."""
    if refusal.code == Code.ROLE:
        return 0  # A vote of an epoch that this node has not reached is no offence.
    if refusal.retry:
        return math.ceil(size_bytes / LATE_BYTES_A_POINT)
    return WRONG_POINTS + size_bytes // WRONG_BYTES_A_POINT + int(POINTS_A_CPU_SECOND * cpu_seconds)


def _has_observers(peer_set: Sequence[PeerEntry]) -> bool:
    return not all(entry.validator for entry in peer_set)


def _is_batch(data: bytes) -> bool:
    return 0 < len(data) <= BATCH_BYTES_MAX and data[0] == FrameKind.TRANSACTIONS


def _make_links(
    config: Config, node_key: SecretKey, peer_set: Sequence[PeerEntry], takes: Callable[[PeerId, bytes], bool]
) -> Links:
    listen = (Address(config.listen_host, config.listen_port),)
    return Links(node_key.reveal(), listen, peer_set, keepalive=_choose_timers(config)[1], takes=takes)


def _choose_timers(config: Config) -> tuple[Timeouts, Keepalive]:
    is_spread = not all(is_loopback(peer.host) for peer in config.peers)
    is_wan = config.timers == "wan" or (config.timers == "auto" and is_spread)
    return (WAN, WAN_KEEPALIVE) if is_wan else (LOCAL, Keepalive())


def _peer_set(config: Config, record: EpochRecord, me: PublicKey) -> tuple[PeerEntry, ...]:
    """Join who may certify (chain) with where nodes are (configuration)."""
    validators = {validator.node_key for validator in record.validators}
    places: dict[PublicKey, tuple[Address, ...]] = {
        peer.node_key: (Address(peer.host, peer.port),) for peer in config.peers
    }
    places[me] = ()
    return tuple(
        PeerEntry(PeerId(key), places.get(key, ()), key in validators)
        for key in sorted(validators | places.keys())
    )
