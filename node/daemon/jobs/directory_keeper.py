"""The daemon's part of the member directory: it applies the rule of replication, and fetches what is missing.

It touches nothing until the node has caught up with the chain. A node that replays old blocks would otherwise
wipe what later blocks name, and a node that was down would serve what has been erased meanwhile.
"""

import math
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Final

import trio

from node.backoffice.directory.items import Item
from node.backoffice.directory.pending import collect_pending_commitments
from node.backoffice.directory.reading import list_directory_nodes
from node.backoffice.directory.replica import Replica
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.ipc.directory_messages import (
    DIRECTORY_ITEMS_MAX,
    AskDirectory,
    DirectoryNode,
    DirectoryState,
)
from node.common.log import get_logger
from node.daemon.jobs.directory_peers import DirectoryPeers, Relation
from node.daemon.net.transport import PeerId, Transport
from node.daemon.wakeup import Wakeup
from node.store.store import Store
from protocol.contracts import auth
from protocol.contracts.directory.records import DIRECTORY
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address, Hash32, PublicKey
from protocol.vm.view import View

DIRECTORY_VERSION: Final = 4
"""Of the messages between nodes, from which on they know the frames of the directory."""
HAND_OVER_VERSION: Final = 5
HAND_OVER_MS: Final = 30 * SECONDS_PER_DAY * 1_000
"""By the time of blocks, a node that has lost the role waits so long for a successor."""
LOOK_SECONDS: Final = 1.0
ANNOUNCE_SECONDS: Final = 10.0
REMINDER_SECONDS: Final = 300.0
"""Once every fellow has said what it lacks, an unchanged count is announced so much later."""
RETRY_SECONDS_MAX: Final = 300.0
"""Items that no node has are asked for again after twice the time, up to this."""
TIDY_SECONDS: Final = 600
"""On the chain's clock, between two looks for old uploads."""


class DirectoryKeeper:
    """Keeps the vault while this node holds the role `directory`, and then hands it over and wipes it.

    Args:
        version_of: the newest version of the messages that a peer speaks.
        is_caught_up: whether the node knows that it has the newest block.
        now: the time on the chain.
        list_restarts: the hashes of the restarts that the store has crossed.
    """

    def __init__(
        self,
        home: Path,
        store: Store,
        network: Transport,
        node_key: SecretKey,
        *,
        version_of: Callable[[PeerId], int],
        is_caught_up: Callable[[], bool],
        now: Callable[[], int],
        list_restarts: Callable[[], Sequence[Hash32]],
    ) -> None:
        self._store, self._network, self._version_of = store, network, version_of
        self._is_caught_up, self._now, self._list_restarts = is_caught_up, now, list_restarts
        self._account, self._key = address_of_key(node_key.public_key), derive_vault_key(node_key)
        self._vault = DirectoryVault(home, self._key)
        self._replica = Replica(self._vault)
        self.peers = DirectoryPeers(self._vault, network, self._relate, self._keep_uploads, self._hurry)
        self.is_serving = False
        self._has_caught_up = self._has_failed = self._is_handing_over = False
        self._asked: dict[PeerId, set[tuple[Address, Hash32]]] = {}
        """What each node that hands over has been asked for."""
        self._ignored_until: dict[PeerId, float] = {}
        self._height = self._epoch = -1
        self._suspects: set[Address] = set()
        self._round: list[tuple[Address, Hash32]] = []
        self._missing = self._unfetched = self._tidy_at = 0
        self._retry_at = self._announce_at = -math.inf
        self._retry_seconds = LOOK_SECONDS
        self._wakeup, self._log = Wakeup(), get_logger("directory")

    @property
    def warnings(self) -> list[str]:
        """Say what an operator must see to."""
        if self._has_failed:
            return [_("The folder of the member directory cannot be written.")]
        if lost := min(self._unfetched, self._missing):
            text = _(
                "The member directory lacks {count:,} items that no connected node has. Start the other "
                "directory nodes, or restore the backup.",
                count=lost,
            )
            return [text]
        return []

    async def answer(self, request: AskDirectory, operators: Mapping[PeerId, str]) -> DirectoryState:
        """Do what the gateway asks, and return the state.

        Args:
            operators: of the nodes of the roster, this one included.
        """
        copied, is_serving = 0, self.is_serving and self._holds_role(self._account)
        if is_serving and request.verify:
            self._suspects.update(map(Address, request.verify))
            self._wakeup.wake()
        if is_serving and request.copy:
            found = await trio.to_thread.run_sync(lambda: list(map(self._vault.find_upload, request.copy)))
            items = [item for item in found if item is not None]
            copied = await self.peers.copy(items) if len(items) == len(found) else 0
        key = self._key.reveal() if is_serving else b""
        return DirectoryState(
            self._account, key, self._replica.recovered, copied, self._list_nodes(operators)
        )

    def _list_nodes(self, operators: Mapping[PeerId, str]) -> tuple[DirectoryNode, ...]:
        with self._store.view() as state:
            holders = list_directory_nodes(View(state))
        nodes = {account: DirectoryNode(account, "", False, None) for account in holders}
        connected = {self._network.me, *self._network.peers()}
        missing = self.peers.missing | ({self._network.me: self._missing} if self.is_serving else {})
        for peer, operator in operators.items():
            if (account := address_of_key(PublicKey(peer))) in nodes:
                nodes[account] = DirectoryNode(account, operator, peer in connected, missing.get(peer))
        return tuple(nodes.values())

    def _holds_role(self, account: Address) -> bool:
        with self._store.view() as state:
            return auth.holds_role(View(state), account, DIRECTORY)

    def _relate(self, peer: PeerId) -> Relation | None:
        if not (self.is_serving or self._is_handing_over) or peer not in self._network.peers():
            return None
        version, is_holder = self._version_of(peer), self._holds_role(address_of_key(PublicKey(peer)))
        if self.is_serving != self._holds_role(self._account):
            return None
        if self.is_serving and is_holder:
            return Relation.FELLOW if version >= DIRECTORY_VERSION else None
        if version < HAND_OVER_VERSION:
            return None
        return Relation.OUTSIDER if self.is_serving else Relation.SUCCESSOR if is_holder else None

    def _keep_uploads(self, items: Sequence[Item]) -> None:
        self._vault.check_room(items)
        self._vault.add_uploads(items, self._now())

    def _hurry(self) -> None:
        self._retry_at = self._announce_at = -math.inf
        self._retry_seconds = LOOK_SECONDS
        self._wakeup.wake()

    # --- the loop

    async def run(self) -> None:
        """Follow the chain and answer the other directory nodes; for ever."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.peers.serve)
            while True:
                woken = self._wakeup.expect()
                try:
                    has_more, self._has_failed = await self._step(), False
                except (OSError, OperationError) as failure:
                    if not self._has_failed:
                        self._log.error("directory.disk", why=str(failure))
                    has_more, self._has_failed = False, True
                with trio.move_on_after(0 if has_more else LOOK_SECONDS):
                    await woken.wait()

    async def _step(self) -> bool:
        """Do the next piece of work; returns whether more is waiting."""
        head = self._store.head()
        if not self._vault.folder.exists():
            self._epoch = -1
        elif head.epoch != self._epoch:
            await trio.to_thread.run_sync(self._follow_restarts)
            self._epoch = head.epoch
        if not self._has_caught_up:
            if not self._is_caught_up() or head.time_ms < self._vault.load_time_ms():
                return False
            self._has_caught_up = True
        if not (is_holder := self._holds_role(self._account)):
            self.is_serving, self._round, self._missing, self._unfetched = False, [], 0, 0
            self.peers.missing.clear()
            if not self._vault.folder.exists():
                self._is_handing_over, self._replica, self._height = False, Replica(self._vault), -1
                return False
        if head.height != self._height or self._suspects:
            suspects, self._suspects = self._suspects, set()
            if not await trio.to_thread.run_sync(self._follow, head.time_ms, suspects):
                return True
            self._height = head.height
        if is_holder and not self.is_serving:
            await trio.to_thread.run_sync(self._vault.forget_dismissal)
            self.is_serving, self._is_handing_over, self.peers.done_revision = True, False, None
            self._hurry()
        if is_holder:
            self._count_missing()
        if (now := head.time_ms // 1_000) >= self._tidy_at:  # A fast clock must wipe nothing.
            await trio.to_thread.run_sync(self._tidy, now)
            self._tidy_at = now + TIDY_SECONDS
        if is_holder:
            return await self._fetch() or await self._take_over()
        await self._hand_over(head.time_ms)
        return False

    def _follow_restarts(self) -> None:
        self._vault.follow_restarts(self._list_restarts(), self._store.head().time_ms)

    def _tidy(self, now: int) -> None:
        with self._store.view() as state:
            view = View(state)
            # A request may have run since the last step, so its upload is filed first, in the same state.
            if self._replica.follow(view, self._store.head().time_ms):
                self._replica.wipe_old_uploads(now, collect_pending_commitments(view))

    async def _hand_over(self, time_ms: int) -> None:
        """Offer the vault, and wipe it once a successor needs nothing more from it, or none has come."""
        if not self._is_handing_over:
            self._is_handing_over = True
            self._log.warning("directory.handing_over")
        done_revision, self.peers.done_revision = self.peers.done_revision, None
        if await trio.to_thread.run_sync(self._may_wipe, time_ms, done_revision):
            self._is_handing_over = False
            await trio.to_thread.run_sync(self._vault.wipe_all)
            self._log.warning("directory.wiped")
        elif trio.current_time() >= self._announce_at:
            self.peers.offer()
            self._announce_at = trio.current_time() + ANNOUNCE_SECONDS

    def _may_wipe(self, time_ms: int, done_revision: int | None) -> bool:
        if time_ms >= self._vault.note_dismissal(time_ms) + HAND_OVER_MS:
            return True
        if done_revision is None:
            return False
        with self._store.view() as state:
            view = View(state)
            # A successor asks for the upload of an open request only once the request has run.
            return (
                self._replica.follow(view, time_ms)
                and done_revision >= self._replica.revision
                and collect_pending_commitments(view).isdisjoint(self._vault.list_uploads())
            )

    async def _take_over(self) -> bool:
        """Ask a node that has offered its vault for the next missing items, or tell it that none is left."""
        for peer in list(self.peers.offers):
            if trio.current_time() < self._ignored_until.get(peer, -math.inf):
                continue
            asked = self._asked.setdefault(peer, set())
            batch = [one for one in self._replica.list_missing() if one not in asked][:DIRECTORY_ITEMS_MAX]
            if not batch:
                self.peers.report_done(peer, self._replica.revision)
                self.peers.offers.discard(peer)
                del self._asked[peer]
            elif await self._fetch_from(peer, batch):
                asked.update(batch)
            else:  # Any node can make an offer, and a silent one must not hold up this loop.
                self._ignored_until[peer] = trio.current_time() + RETRY_SECONDS_MAX
            return True
        return False

    def _follow(self, time_ms: int, suspects: set[Address]) -> bool:
        with self._store.view() as state:
            view = View(state)
            for account in suspects:
                self._replica.reconcile(view, account, verifies=True)
            return self._replica.follow(view, time_ms)

    def _count_missing(self) -> None:
        if self._replica.take_news():
            self._hurry()
        before, self._missing = self._missing, self._replica.missing_count
        is_known = all(peer in self.peers.missing for peer in self.peers.list_fellows())
        due_at = self._announce_at + (REMINDER_SECONDS if is_known else 0)
        if self._missing != before or trio.current_time() >= due_at:
            self.peers.announce(self._missing)
            self._announce_at = trio.current_time() + ANNOUNCE_SECONDS

    async def _fetch(self) -> bool:
        """Look for the next missing items among the uploads, and then ask each fellow for the rest."""
        if late := self.peers.take_late_items():
            await trio.to_thread.run_sync(self._replica.accept, late, self._now())
        if not self._round:
            if not self._replica.missing or trio.current_time() < self._retry_at:
                return False
            self._round, self._retry_at = self._replica.list_missing(), math.inf
        batch, self._round = self._round[:DIRECTORY_ITEMS_MAX], self._round[DIRECTORY_ITEMS_MAX:]
        try:
            await trio.to_thread.run_sync(self._replica.accept_own, batch)
            for peer in self.peers.list_fellows():
                await self._fetch_from(peer, batch)
        finally:
            if not self._round:
                self._unfetched = self._replica.missing_count
                if self._retry_at == math.inf:  # No news has come during the round.
                    self._retry_at = trio.current_time() + self._retry_seconds
                    self._retry_seconds = min(2 * self._retry_seconds, RETRY_SECONDS_MAX)
        return True

    async def _fetch_from(self, peer: PeerId, batch: Sequence[tuple[Address, Hash32]]) -> bool:
        """Fetch what a peer has of some items; returns whether it has looked for all that are missing."""
        wanted = [one for one in batch if self._replica.lacks(*one)]
        while wanted:
            looked, items = await self.peers.fetch(peer, wanted)
            await trio.to_thread.run_sync(self._replica.accept, items, self._now())
            if not looked:
                return False
            wanted = wanted[looked:]
        return True
