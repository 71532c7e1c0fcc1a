"""Post the parts of approved batches whose lists this node has, so that nobody has to sign each part.

It keeps nothing. The chain says which part is next and posts none twice, so a node may be killed at any
moment. While somebody else is posting a batch, it waits.
"""

import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final

import trio

from node.backoffice.bank.list_files import ListFiles
from node.backoffice.bank.progress import find_unfinished, make_next_post
from node.backoffice.payroll.progress import walk_unfinished
from node.common.clock import Clock
from node.common.log import get_logger
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.own_transactions import sign_as_node
from node.daemon.wakeup import Wakeup
from node.store.executor import Executor
from node.store.store import Store
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.bank.records import ACCOUNTS, Batch
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.params import TX_GAS_MAX
from protocol.vm.view import View

HELP_SECONDS: Final = 1.5
"""A node posts a batch that has stood still for so long."""
RESEND_SECONDS: Final = 15.0
PAUSE_SECONDS: Final = 0.5
"""Between two looks while no batch is unfinished, however fast blocks come."""


@dataclass
class _Progress:
    done: int
    due: float
    is_mine: bool = False


@dataclass
class PartSchedule:
    """Decides when this node sends the next part of each unfinished batch."""

    lists: ListFiles
    batches: dict[int, _Progress] = field(default_factory=dict)

    def take_due(self, view: View, now: float) -> list[Value]:
        """Return the calls to send now."""
        known, self.batches, calls = self.batches, {}, list[Value]()
        for number, batch, make_call in self._walk_unfinished(view):
            progress = known.get(number)
            if progress is None or progress.done != batch.done:
                is_mine = progress is not None and progress.is_mine
                progress = _Progress(batch.done, now if is_mine else now + HELP_SECONDS)
            self.batches[number] = progress
            if now >= progress.due:
                call = make_call()
                progress.due, progress.is_mine = now + RESEND_SECONDS, call is not None
                calls += [] if call is None else [call]
        return calls

    def _walk_unfinished(self, view: View) -> Iterator[tuple[int, Batch, Callable[[], "Value | None"]]]:
        """Walk the batches of statements and of payroll schedules, each with the maker of its next call."""
        for _, linked in list(ACCOUNTS.scan(view)):
            if (batch := find_unfinished(view, linked)) is not None:
                yield linked.batch, batch, partial(make_next_post, self.lists, linked.batch, batch)
        for schedule in walk_unfinished(view):
            yield schedule.number, schedule.batch, partial(schedule.make_next_call, self.lists)


async def post_statements(
    folder: Path,
    store: Store,
    executor: Executor,
    intake: Intake,
    clock: Clock,
    key: SecretKey,
    wakeup: Wakeup,
) -> None:
    """Send the parts that are due, with the node's key; for ever."""
    schedule, address = PartSchedule(ListFiles(folder)), address_of_key(key.public_key)

    def look(now: float, time: int) -> list[tuple[Value, int]]:
        """A part stops when its gas runs low and is refunded, so it gets a share of all that is free."""
        with store.view() as state:
            view = View(state)
            calls = schedule.take_due(view, now)
            row = auth.ACCOUNT.get(view, auth.ACCOUNT.key(address)) if calls else None
            free = 0 if row is None else auth.available_gas(view, address, row, max(row.debt_time, time))
        return [(call, min(TX_GAS_MAX, free // (len(calls) + 1))) for call in calls]

    while True:
        woken = wakeup.expect()
        time = executor.compute_now(clock.wall_ms())
        for call, gas in await trio.to_thread.run_sync(look, trio.current_time(), time):
            signed = sign_as_node(executor.rules, key, (call,), gas, time)
            (outcome,) = await intake.submit([signed.raw])
            if outcome.refusal is not None:
                get_logger("bank").warning("bank.part_not_sent", why=str(outcome.refusal))
        if not schedule.batches:
            await trio.sleep(PAUSE_SECONDS)
        with trio.move_on_at(min((one.due for one in schedule.batches.values()), default=math.inf)):
            await woken.wait()
