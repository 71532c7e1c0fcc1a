"""The context of RPC methods: the store, constants of the chain, the daemon, notice of new blocks.

A body is answered at one height: `Call.height` is the head when the body arrived, and all reads of a batch
use it. No read transaction is held while anything is awaited; what was committed since is left out by height.
"""

import asyncio
import time
from collections import OrderedDict
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import cached_property, lru_cache, partial
from pathlib import Path
from typing import Any, Final

from node.backoffice.audit.access_log import ReadLog
from node.backoffice.audit.populations import Listed
from node.backoffice.audit.sampling import Population
from node.backoffice.loans.arrears import ArrearsIndex
from node.backoffice.risk.past_balances import Moment
from node.client.json_values import parse_network_address, to_hex
from node.common.commit import find_commit
from node.common.fault_reports import FaultReports
from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.common.ipc.messages import Admin, Answer, Request, Verdict
from node.common.rpc_errors import RpcFailure, failure_of_rejection
from node.common.web_addresses import WebAddresses, read_recorded
from node.gateway.access import Caller
from node.gateway.connector_reports import ConnectorReport
from node.gateway.daemon_client import DaemonClient, DaemonUnreachable
from node.gateway.directory_service import DirectoryService
from node.gateway.notice_relay import Relay
from node.gateway.officer_views import OfficerViews
from node.gateway.page_files import Site
from node.gateway.pending_items import PendingItems
from node.gateway.prompt_relay import PromptRelay
from node.gateway.report_worker import ReportWorker
from node.gateway.request_resources import Work
from node.gateway.statement_uploads import StatementUploads
from node.store.store import Store
from node.store.verified_reads import RowDamaged, VerifiedReader
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import Genesis
from protocol.contracts.members.records import find_by_account
from protocol.errors import Code, Rejected
from protocol.params import PLUGIN_ID_MIN
from protocol.plugin.v2 import Module
from protocol.types import Address, Hash32, Height, Seconds, TimeMs, TxId
from protocol.vm.contract import Contract, Registry
from protocol.vm.view import StateReader, View

SUBMITTED_KEPT_MAX: Final = 20_000
"""Transactions remembered by the gateway through which they came, so that `tx_get` can say `pending`."""
SUBMITTED_KEPT_BYTES_MAX: Final = 8 * 1024 * 1024
_format_recent: Final = lru_cache(4_096)(format_address)
"""Lists name the same officers in every row, and the checksum of an address is slow to compute."""
UNJUDGED_BYTES_MAX: Final = 192 * 1024
"""Transactions that wait for the daemon's verdict, some 800 payments. Beyond, a batch sends one at a time."""
TAKEN: Final = (Code.OK, Code.EXISTS)


@dataclass(frozen=True, slots=True)
class ChainFacts:
    """What never changes on a chain.

    Args:
        hrp: human part of its addresses.
    """

    genesis: Genesis
    genesis_hash: Hash32
    hrp: str
    registry: Registry

    def list_versions(self, contract: int) -> list[Contract]:
        """List all versions of a builtin or module, first to newest: the books hold calls of each."""
        known = [one for one in (*self.registry.contracts, *self.registry.newer) if one.id == contract]
        return [one for one in known if contract < PLUGIN_ID_MIN or isinstance(one, Module)]

    @property
    def chain_id(self) -> str:
        """Return the CAIP-2 identity: namespace and the first 16 bytes of the genesis hash."""
        return f"coop:{self.genesis_hash[:16].hex()}"


def facts_of(genesis: Genesis, registry: Registry) -> ChainFacts:
    """Return the facts that a genesis document fixes."""
    return ChainFacts(genesis, genesis.compute_hash(), choose_hrp(genesis.is_dev), registry)


class BlockNotifier:
    """Wake whoever waits for a block."""

    def __init__(self) -> None:
        self._event = asyncio.Event()

    def announce(self, height: Height) -> None:
        """Wake everybody: something was committed."""
        event, self._event = self._event, asyncio.Event()
        event.set()

    def bell(self) -> asyncio.Event:
        """Return what the next announcement rings."""
        return self._event


class Service:
    """Hold what the methods of one gateway share."""

    def __init__(
        self,
        store: Store,
        facts: ChainFacts,
        daemon: DaemonClient,
        block_notifier: BlockNotifier,
        site: Site,
        lists: Path | None = None,
        *,
        home: Path,
        listen_port: int,
    ) -> None:
        self.lists = lists
        """Folder of the lists of surplus plans."""
        self.store = store
        self.facts = facts
        self.daemon = daemon
        self.block_notifier = block_notifier
        self.site = site
        self.commit = find_commit()
        self.home = home
        self.listen_port = listen_port
        """Port on which other nodes reach this one."""
        self.restart_file: Path | None = None
        """The restart that directors sign here, on a stopped ledger."""
        self.read_log = ReadLog(home)
        self.officer_views = OfficerViews()
        self.faults = FaultReports(home)
        self.populations: dict[tuple[Population, int, Moment], Listed] = {}
        self.waiting = PendingItems()
        self.purposes: OrderedDict[bytes, str] = OrderedDict()
        """The descriptions of the vouchers that were shown last, by their digests."""
        self.reviews: dict[tuple[int, int, str], tuple[Iterator[Any], list[Any]]] = {}
        """The lists of monthly reviews that are being read, by their blocks and language."""
        self.arrears = ArrearsIndex()
        self.report_worker = ReportWorker(store, home)
        self.relay = Relay()
        self.statements = StatementUploads()
        self.prompts = PromptRelay()
        self.connector_reports: dict[int, ConnectorReport] = {}
        self.directory = DirectoryService(store, daemon, home)
        self._submitted: OrderedDict[TxId, bytes] = OrderedDict()
        self._submitted_bytes = 0
        self._faulted: OrderedDict[TxId, None] = OrderedDict()
        self._unjudged_bytes = 0
        self._receipts: dict[TxId, set[asyncio.Future[None]]] = {}
        self._receipts_height = Height(0)
        self._doubted: dict[int, asyncio.Task[None]] = {}

    @cached_property
    def genesis_hex(self) -> str:
        """Return the founding document, which may have megabytes."""
        return to_hex(self.facts.genesis.encode())

    def read_addresses(self) -> WebAddresses:
        """Return the co-op's domain and gateways at the newest block."""
        with self.store.view() as state:
            return read_recorded(View(state)).fall_back(self.site.domain, self.site.origins)

    def open_call(self, caller: Caller, language: str = "en", work: Work | None = None) -> "Call":
        """Fix the height at which a body is answered, and who asked."""
        return Call(self, self.store.head().height, language, caller, work or Work())

    async def query(self, request: Request) -> Answer:
        """Ask the daemon.

        Raises:
            RpcFailure: node.not_ready, or node.unreachable when a submission may have arrived.
            Rejected: the daemon refused.
        """
        try:
            return await self.daemon.query(request)
        except DaemonUnreachable as failure:
            raise failure_of_silence(failure) from None

    async def submit(self, tx_id: TxId, raw: bytes) -> asyncio.Future[Verdict]:
        """Pass a transaction to the daemon, and return its verdict to come."""
        verdict = asyncio.ensure_future(self.daemon.submit(raw))
        verdict.add_done_callback(partial(self._on_verdict, tx_id, raw))
        self._unjudged_bytes += len(raw)
        if self._unjudged_bytes > UNJUDGED_BYTES_MAX:
            await asyncio.wait([verdict])
        return verdict

    def _on_verdict(self, tx_id: TxId, raw: bytes, verdict: asyncio.Future[Verdict]) -> None:
        self._unjudged_bytes -= len(raw)
        if not verdict.cancelled() and verdict.exception() is None and verdict.result().code in TAKEN:
            self.remember(tx_id, raw)

    def doubt(self, height: int) -> None:
        """Let the daemon look at a block that is damaged on disk, once: it fetches it again."""
        if height and height not in self._doubted:
            self._doubted[height] = asyncio.get_running_loop().create_task(self._pass_doubt(height))

    async def _pass_doubt(self, height: int) -> None:
        # A daemon that is down finds it itself: it reads everything again, slowly.
        with suppress(DaemonUnreachable, Rejected):
            await self.daemon.query(Admin("check", (str(height),)))

    def remember(self, tx_id: TxId, raw: bytes) -> None:
        """Remember a submitted transaction until newer ones push it out."""
        self._submitted_bytes += len(raw) - len(self._submitted.get(tx_id, b""))
        self._submitted[tx_id] = raw
        while len(self._submitted) > SUBMITTED_KEPT_MAX or self._submitted_bytes > SUBMITTED_KEPT_BYTES_MAX:
            self._submitted_bytes -= len(self._submitted.popitem(last=False)[1])

    def recall(self, tx_id: TxId) -> bytes | None:
        """Return a transaction that was submitted here."""
        return self._submitted.get(tx_id)

    async def wait_commit(self, tx_id: TxId, until: float) -> None:
        """Wait until a transaction is committed or has faulted, at most until a time of the loop."""
        future: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        if not self._receipts:
            self._receipts_height = self.store.head().height
        self._receipts.setdefault(tx_id, set()).add(future)
        try:
            if tx_id not in self._faulted and self.store.place_of(tx_id) is None:
                await asyncio.wait([future], timeout=until - asyncio.get_running_loop().time())
        finally:
            waiting = self._receipts[tx_id]
            waiting.discard(future)
            if not waiting:
                del self._receipts[tx_id]

    def on_committed(self, height: Height) -> None:
        """Wake those who wait for transactions of new blocks, then tell everybody."""
        if self._receipts:
            for h in range(self._receipts_height + 1, height + 1):
                for tx_id in self.store.tx_ids(h):
                    self._wake(tx_id)
        self._receipts_height = height
        self.block_notifier.announce(height)

    def on_faulted(self, ids: tuple[TxId, ...]) -> None:
        """Wake those who wait for transactions that the daemon has dropped for a fault."""
        for tx_id in ids:
            self._faulted[tx_id] = None
            self._wake(tx_id)
        while len(self._faulted) > SUBMITTED_KEPT_MAX:
            self._faulted.popitem(last=False)

    def find_fault(self, tx_id: TxId) -> RpcFailure | None:
        """Return `tx.fault` if the daemon has dropped a transaction for a fault."""
        return failure_of_rejection(Code.FAULT, "", id=to_hex(tx_id)) if tx_id in self._faulted else None

    def _wake(self, tx_id: TxId) -> None:
        for future in self._receipts.get(tx_id, ()):
            if not future.done():
                future.set_result(None)


def failure_of_silence(failure: DaemonUnreachable) -> RpcFailure:
    """Return node.not_ready, or node.unreachable when the request may have arrived."""
    slug = "node.unreachable" if failure.sent else "node.not_ready"
    return RpcFailure(
        slug,
        detail=_("the daemon is not responding ({failure})", failure=as_message(failure)),
    )


@dataclass(frozen=True, slots=True)
class Call:
    """One body being answered.

    Args:
        height: the head when it arrived.
        work: a method that walks many rows takes turns by it.
    """

    service: Service
    height: Height
    language: str
    caller: Caller
    work: Work

    @property
    def store(self) -> Store:
        """Return the store."""
        return self.service.store

    @property
    def facts(self) -> ChainFacts:
        """Return what never changes."""
        return self.service.facts

    def height_of(self, at: int | str | None) -> Height:
        """Return the height that a parameter `at` means.

        Raises:
            RpcFailure: chain.height_unavailable, rpc.bad_params.
        """
        match at:
            case None | "latest":
                return self.height
            case "earliest":
                return Height(min(1, self.height))
            case int() if 0 <= at <= self.height:
                return Height(at)
            case int():
                raise RpcFailure("chain.height_unavailable", asked=at, height=self.height)
            case _:
                raise RpcFailure(
                    "rpc.bad_params",
                    detail=_("at must be a height, latest or earliest"),
                )

    def state_height_of(self, at: int | str | None) -> Height:
        """Return the height that a parameter `at` means where a state is asked for: `earliest` is the oldest
        that is kept.

        Raises:
            RpcFailure: chain.height_unavailable, rpc.bad_params.
        """
        return self.store.oldest_state() if at == "earliest" else self.height_of(at)

    @contextmanager
    def sound(self) -> Iterator[VerifiedReader]:
        """Open the chain for reads that are held against hashes; nothing may be awaited meanwhile.

        Raises:
            RpcFailure: chain.damaged: in the place of an answer that would be wrong.
        """
        try:
            with self.store.sound() as reader:
                yield reader
        except RowDamaged as damage:
            self.service.doubt(damage.height)
            raise RpcFailure("chain.damaged", height=damage.height, detail=damage.fault) from damage

    @contextmanager
    def state(self, height: Height) -> Iterator[StateReader]:
        """Open the state after a block.

        Raises:
            RpcFailure: chain.pruned.
        """
        with self.store.view_at(height) as state:
            if state is None:
                raise RpcFailure("chain.pruned", asked=height, oldest=self.store.oldest_state())
            yield state

    @contextmanager
    def view(self) -> Iterator[View]:
        """Open the records at the height of the call."""
        with self.state(self.height) as state:
            yield View(state)

    def name(self, address: Address) -> str:
        """Write an address of this chain."""
        return _format_recent(address, self.facts.hrp)

    def now(self) -> Seconds:
        """Return the time on the chain: this machine's, unless clocks of development were moved ahead."""
        return Seconds(max(int(time.time()), self.store.head().time_ms // 1_000))

    def member_of(self, view: View, address: str) -> int:
        """Return the number of the member who has an account.

        Raises:
            RpcFailure: members.unknown_member.
            Rejected: it is no address of this chain.
        """
        member = find_by_account(view, parse_network_address(address, self.facts.hrp))
        if member is None:
            raise RpcFailure("members.unknown_member", rule="members.account", limit="-", actual=address)
        return member

    def time_ms_of(self, height: Height) -> TimeMs:
        """Return the time of a block at or below the head."""
        header = self.store.header(height) if height else None
        assert header is not None or not height, "a height without a header"
        return self.facts.genesis.time_ms if header is None else header.time_ms
