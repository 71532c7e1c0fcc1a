"""The gateway's part of the member directory: the vault's key, the search index, and the quotas.

The gateway never has the node's key. The daemon gives it the key of the vault, and only while the node may
serve the directory.
"""

import asyncio
from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Final

from node.backoffice.directory.items import Item
from node.backoffice.directory.reading import Files, list_directory_nodes
from node.backoffice.directory.saved_index import encode_index, load_saved_index
from node.backoffice.directory.search import SearchIndex
from node.backoffice.directory.vault import DirectoryVault
from node.common.ipc.directory_messages import DIRECTORY_ITEMS_MAX, AskDirectory, DirectoryState
from node.common.log import get_logger
from node.common.rpc_errors import RpcFailure
from node.gateway.daemon_client import DaemonClient, DaemonUnreachable
from node.store.store import Store
from node.wallet.memo import derive_view_key
from protocol.contracts import auth
from protocol.contracts.directory.records import DIRECTORY
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.view import View

PAYEE_LOOKUPS_MAX: Final = 20
"""Different numbers that one member may look up within a day."""
OWN_UPLOADS_MAX: Final = 20
"""Entries that one member may upload within a day."""
OFFICER_UPLOAD_BYTES_MAX: Final = 256 << 20
"""What one officer may upload within a day."""
REGISTRAR_UPLOAD_BYTES_MAX: Final = 4 << 30
"""The same for a registrar, who also uploads a whole register with its ID documents."""
ITEM_BYTES_MIN: Final = 4_096
"""A smaller item counts as so many bytes, since it takes a block of the disk."""
REFRESH_SECONDS: Final = 1.0
PAUSE_SECONDS: Final = 0.002
"""Between two steps of loading the index in the background."""
UNSAVED_FILES_MAX: Final = 500
"""When the index has read more files since it was saved, it is saved again."""


class DailyQuota:
    """Limits how many different things each member does within a day at this gateway."""

    def __init__(self, limit: int, slug: str) -> None:
        self._limit, self._slug = limit, slug
        self._done: dict[Address, dict[str, int]] = {}

    def count(self, member: Address, thing: str, now: int) -> None:
        """Count something, unless it is counted already.

        Raises:
            RpcFailure: the quota's slug.
        """
        if thing not in (recent := self._list_recent(member, now)):
            self.check(member, now)
        self._done[member] = {thing: now} | recent

    def check(self, member: Address, now: int) -> None:
        """Check that something more could be counted.

        Raises:
            RpcFailure: the quota's slug.
        """
        if len(self._list_recent(member, now)) >= self._limit:
            raise RpcFailure(self._slug, limit=self._limit)

    def _list_recent(self, member: Address, now: int) -> dict[str, int]:
        return {
            done: time for done, time in self._done.get(member, {}).items() if now < time + SECONDS_PER_DAY
        }


class UploadQuota:
    """Limits how much each account uploads at this gateway, in a day that begins with its first upload."""

    def __init__(self) -> None:
        self._used: dict[Address, tuple[int, int]] = {}

    def count(self, account: Address, items: Iterable[Item], now: int, *, is_registrar: bool) -> None:
        """Count some items.

        Raises:
            RpcFailure: directory.upload_quota.
        """
        limit = REGISTRAR_UPLOAD_BYTES_MAX if is_registrar else OFFICER_UPLOAD_BYTES_MAX
        since, used = self._used.get(account, (now, 0))
        if now >= since + SECONDS_PER_DAY:
            since, used = now, 0
        used += sum(max(len(item.raw), ITEM_BYTES_MIN) for item in items)
        if used > limit:
            raise RpcFailure("directory.upload_quota", limit=limit >> 20)
        self._used[account] = (since, used)


class DirectoryService:
    """What the methods of one gateway share of the directory.

    Attributes:
        state: as the daemon last told it; None before its first answer.
        parts: which file each officer is uploading, and what has arrived of it.
    """

    def __init__(self, store: Store, daemon: DaemonClient, home: Path) -> None:
        self.state: DirectoryState | None = None
        self.index = SearchIndex()
        self.parts: dict[Address | None, tuple[object, bytes]] = {}
        self.lookups = DailyQuota(PAYEE_LOOKUPS_MAX, "directory.too_many_lookups")
        self.own_uploads = DailyQuota(OWN_UPLOADS_MAX, "directory.too_many_uploads")
        self.uploads = UploadQuota()
        self._store, self._daemon, self._home = store, daemon, home
        self._vault: DirectoryVault | None = None
        self._suspects: set[Address] = set()
        self._unsaved_revision: int | None = None
        """The revision at which the disk last refused the index."""

    async def refresh(self, copy: tuple[bytes, ...] = ()) -> int:
        """Ask the daemon for the state; without an answer the last one stays.

        Args:
            copy: uploads that it first copies. It is returned how many other nodes have them then.
        """
        verify = tuple(islice(self._suspects, DIRECTORY_ITEMS_MAX))
        self._suspects.difference_update(verify)
        with suppress(DaemonUnreachable, Rejected):
            state = await self._daemon.query(AskDirectory(copy, verify))
            assert isinstance(state, DirectoryState), "the daemon answers what it is asked"
            self.adopt(state)
            return state.copied
        return 0

    def adopt(self, state: DirectoryState) -> None:
        """Take the daemon's state."""
        if self.state is None or (state.key, state.stored) != (self.state.key, self.state.stored):
            self._vault = DirectoryVault(self._home, SecretKey(state.key)) if state.key else None
            if self._vault is not None and not self.index.revision:
                self.index = load_saved_index(self._vault, self._store)
            self.index.retry_incomplete()
        if not any(node.account == state.account for node in state.nodes):
            self.index = SearchIndex()
            self.parts.clear()
        self.state = state

    def is_starting(self, view: View) -> bool:
        """Return whether this node does not serve the directory yet, although a state may give it the role.

        Until the daemon has answered, the gateway cannot tell whether its node is one of the holders.
        """
        if self.state is None:
            return bool(list_directory_nodes(view))
        return self._vault is None and auth.holds_role(view, Address(self.state.account), DIRECTORY)

    def find_vault(self, view: View) -> DirectoryVault | None:
        """Return the vault, or None unless this node serves the directory and holds its role in a state."""
        if self.state is None or self._vault is None:
            return None
        return self._vault if auth.holds_role(view, Address(self.state.account), DIRECTORY) else None

    def find_view_key(self, view: View) -> SecretKey | None:
        """Return the key that opens what is sealed for this node, or None as `find_vault` does."""
        if self.state is None or self.find_vault(view) is None:
            return None
        return derive_view_key(SecretKey(self.state.key))

    def open_files(self, view: View) -> Files | None:
        """Return the files that a state names, or None as `find_vault` does."""
        vault = self.find_vault(view)
        return None if vault is None else Files(view, vault, self._suspects.add)

    def follow(self) -> bool:
        """Bring the index one step nearer to the newest block; returns whether there was a step to take."""
        with self._store.view() as state:
            files = self.open_files(View(state))
            if files is None or not self.index.count_behind(files.view):
                return False
            self.index.follow(files)
        return True

    async def save_index(self) -> None:
        """Save an index that is up to date, if the saved one is far behind or the daemon has wiped it."""
        index = self.index
        with self._store.view() as state:
            vault, head = self.find_vault(View(state)), state.head
            if vault is None or index.count_behind(View(state)) or not index.names:
                return
        if index.revision == self._unsaved_revision:
            return
        try:
            if index.unsaved > UNSAVED_FILES_MAX or not vault.list_indexes():
                content, index.unsaved = encode_index(index, head), 0
                await asyncio.to_thread(vault.save_index, index.revision, content)
        except OSError as failure:  # The next start is slower, and nothing else depends on the file.
            self._unsaved_revision = index.revision
            get_logger("directory").warning("directory.index_not_saved", why=str(failure))

    async def run(self, next_block: Callable[[], Awaitable[object]]) -> None:
        """Keep the key and the index up to date, so that no search has to wait for them; for ever."""
        while True:
            with self._store.view() as state:
                is_adopted = bool(list_directory_nodes(View(state)))
            if is_adopted or self._vault is not None:
                await self.refresh()
                while self.follow():  # noqa: ASYNC110
                    await asyncio.sleep(PAUSE_SECONDS)
                await self.save_index()
            else:
                await next_block()
            await asyncio.sleep(REFRESH_SECONDS)
