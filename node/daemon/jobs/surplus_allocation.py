"""Keep the list of every plan on this node: fetch the rows that it lacks, and let a worker compute it.

A node whose list is not the one that most validators have confirmed has another journal. It says so, and
computes the list again from its peers' rows, so that it can show and pay it all the same.
"""

import math
import sys
from contextlib import suppress
from typing import Final

import trio

from node.backoffice.surplus.allocation import list_needed
from node.backoffice.surplus.allocation_file import DRAFT_SUFFIX, ListFile, ListMissing
from node.backoffice.surplus.balances import Year
from node.backoffice.surplus.fetched_rows import rows_path
from node.backoffice.surplus.plan_states import find_said, list_plans
from node.backoffice.surplus.stored_journal import find_height_before
from node.backoffice.surplus.worker import EXIT_ROWS_MISSING
from node.common.config import Config
from node.common.i18n.daemon_texts import LIST_DIFFERS, LIST_FAILED
from node.common.i18n.message import Message
from node.common.log import get_logger
from node.daemon.jobs.peer_journal import NotFetched, PeerJournal
from node.daemon.wakeup import Wakeup
from node.store.executor import Executor
from node.store.store import Store
from protocol.contracts.surplus.records import CONFIRMATIONS, Plan, PlanState
from protocol.errors import Rejected
from protocol.vm.view import View

PAUSE_SECONDS: Final = 0.5
"""Between two looks, however fast blocks come."""
RETRY_SECONDS: Final = 2.0
RETRY_SECONDS_MAX: Final = 600.0
"""The wait after a failure doubles up to this."""


class _Failed(Exception):
    """A list was not made; it is tried again."""


class ListMaker:
    """Make the lists that are missing, one at a time, the newest first.

    Args:
        me: the public key of this node.
    """

    def __init__(
        self, store: Store, executor: Executor, peers: PeerJournal, config: Config, me: bytes
    ) -> None:
        self._store, self._executor, self._peers = store, executor, peers
        self._store_path, self._folder, self._me = config.store_path, config.lists_path, me
        self._failures: dict[int, tuple[int, float]] = {}
        """By plan: how often it failed, and when to try again."""
        self._log = get_logger("surplus")
        self._differing: list[Message] = []

    @property
    def warnings(self) -> list[str]:
        """Return which lists could not be made, and who has computed another one."""
        return [*[LIST_FAILED(plan=number) for number in self._failures], *self._differing]

    async def run(self, wakeup: Wakeup) -> None:
        """Make the lists that are missing; for ever.

        Args:
            wakeup: tells of a block or a damaged list, and is told of a new one.
        """
        for draft in self._folder.glob(f"*{DRAFT_SUFFIX}"):
            draft.unlink(missing_ok=True)
        while True:
            woken, wanted = wakeup.expect(), await trio.to_thread.run_sync(self._list_wanted)
            self._failures = {one[0]: self._failures[one[0]] for one in wanted if one[0] in self._failures}
            for number, plan, height in wanted:
                tries, not_before = self._failures.get(number, (0, 0.0))
                if trio.current_time() >= not_before:
                    await self._try(number, plan, height, tries)
                    wakeup.wake()
                    break
            await trio.sleep(PAUSE_SECONDS)
            with trio.move_on_at(min((at for _, at in self._failures.values()), default=math.inf)):
                await woken.wait()

    def _list_wanted(self) -> list[tuple[int, Plan, int]]:
        """List the plans whose list is missing or wrong, with the height up to which peers' rows count."""
        wanted, differing, validators = [], [], self._executor.record.validators
        with self._store.view() as state:
            view = View(state)
            for number, plan in list_plans(view):
                if plan.state != PlanState.PAID:
                    names = find_said(view, number, plan, validators).differing
                    differing += [LIST_DIFFERS(name=name, plan=number) for name in names]
                try:
                    summary = ListFile(self._folder, number, plan).load_summary()
                except ListMissing:
                    has_year = find_height_before(self._store, self._find_year(plan).times.start) is not None
                    wanted.append((number, plan, 0 if has_year else int(self._store.base())))
                    continue
                if plan.summary not in (None, summary) and self._is_heard(view, number, plan):
                    wanted.append((number, plan, int(state.height)))
        self._differing = differing
        return wanted

    def _find_year(self, plan: Plan) -> Year:
        return Year(plan.first_day, self._store.genesis().utc_offset_seconds)

    def _is_heard(self, view: View, number: int, plan: Plan) -> bool:
        """Return whether this node has nothing more to say of its own list."""
        return (
            plan.state == PlanState.PAID
            or all(one.node_key != self._me for one in self._executor.record.validators)
            or CONFIRMATIONS.get(view, CONFIRMATIONS.key(number, self._me)) is not None
        )

    async def _try(self, number: int, plan: Plan, height: int, tries: int) -> None:
        try:
            self._folder.mkdir(mode=0o700, exist_ok=True)
            await self._compute(number, height, await self._fetch(plan, height, tries) if height else None)
            if (
                height > self._store.base()
                and ListFile(self._folder, number, plan).load_summary() != plan.summary
            ):
                raise _Failed("the rows of its peers give another one, too")
        except (_Failed, NotFetched, Rejected, ListMissing, OSError) as failure:
            wait = min(RETRY_SECONDS * 2 ** min(tries, 16), RETRY_SECONDS_MAX)
            self._failures[number] = (tries + 1, trio.current_time() + wait)
            self._log.warning("list.not_made", plan=number, why=str(failure))
        else:
            self._failures.pop(number, None)
            self._log.info("list.made", plan=number, rows_of_peers_until=height)
        finally:
            for path in self._folder.glob("*.rows"):  # Those below a snapshot serve the next plan, too.
                if not path.stem.endswith(f"-{self._store.base()}"):
                    with suppress(OSError):
                        path.unlink()

    async def _fetch(self, plan: Plan, height: int, tries: int) -> int | None:
        """Fetch what is lacking, at each try from another peer; returns the year's last height."""
        end = self._find_year(plan).times.stop
        lacks_end = (
            any(line.stay for line in plan.terms.lines) and find_height_before(self._store, end) is None
        )
        with self._store.view() as state:
            prefixes = list_needed(plan.terms, state)
        paths = {prefix: rows_path(self._folder, prefix, height) for prefix in prefixes}
        missing = {prefix: path for prefix, path in paths.items() if not path.exists()}
        if not missing and not lacks_end:
            return None
        peers = self._peers.list_peers()
        if not peers:
            raise NotFetched("no peer is there to ask for the rows below its snapshot")
        peer = peers[tries % len(peers)]
        for prefix, path in missing.items():
            await self._peers.fetch_rows(peer, prefix, height, path)
        return await self._peers.fetch_height_before(peer, end) if lacks_end else None

    async def _compute(self, number: int, height: int, last_height: int | None) -> None:
        given = (self._store_path, self._folder, number, height, "" if last_height is None else last_height)
        command = [sys.executable, "-m", "node.backoffice.surplus.worker", *map(str, given)]
        done = await trio.run_process(command, capture_stdout=True, check=False, start_new_session=True)
        said = done.stdout.decode(errors="replace")
        if done.returncode == EXIT_ROWS_MISSING:
            rows_path(self._folder, bytes.fromhex(said), height).unlink(missing_ok=True)
            raise NotFetched("the rows of a peer are not those that the state has hashed")
        if done.returncode:
            raise _Failed(said or f"its process ended with {done.returncode}")
