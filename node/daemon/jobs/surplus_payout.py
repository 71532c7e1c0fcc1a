"""Send what a validator has to do with its lists: `surplus.confirm`, and `surplus.pay` part after part.

It keeps nothing on disk. The chain says what is confirmed and paid, and pays no part twice, so a node may be
killed at any moment. Validators share the parts by their place in the epoch; when payment stands still, each
takes those of the others, too.
"""

import math
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import trio

from node.backoffice.surplus.allocation_file import ListFile, ListMissing
from node.backoffice.surplus.plan_states import list_plans
from node.common.clock import Clock
from node.common.log import get_logger
from node.daemon.mempool.intake import Intake
from node.daemon.mempool.own_transactions import sign_as_node
from node.daemon.wakeup import Wakeup
from node.store.executor import Executor
from node.store.store import Store
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.policies import address_of_key
from protocol.contracts.surplus.paying import PART_GAS, pay
from protocol.contracts.surplus.plans import confirm
from protocol.contracts.surplus.records import CONFIRMATIONS, PAID_PARTS, PlanState, Summary
from protocol.crypto import SecretKey
from protocol.params import TX_GAS_MAX
from protocol.vm.view import View

PAUSE_SECONDS: Final = 0.5
"""Between two looks, however fast blocks come; but while its parts are under way, a validator follows each
block.
"""
RESEND_SECONDS: Final = 15.0
"""What no block has taken by then is sent again."""
HELP_SECONDS: Final = 5.0
"""After so long without a paid part, a validator sends those of the others."""
PARTS_UNDER_WAY: Final = 32
"""Of all validators together: about two blocks. The mempool serves payers in turn, so members find room."""
CONFIRM_GAS: Final = 50_000
_CONFIRMATION: Final = -1
"""Stands for a part."""


@dataclass
class _Progress:
    """What this run knows of a plan.

    Args:
        sent: when each part, or the confirmation, was last sent.
        ahead: the parts that this validator has taken on and not seen paid, the next one last.
        tried: the parts that were ever sent.
        has_resent: a part had to be sent again, perhaps for lack of gas.
        moved_at: when another number of parts was last seen paid.
    """

    sent: dict[int, float] = field(default_factory=dict)
    ahead: list[int] | None = None
    tried: set[int] = field(default_factory=set)
    has_resent: bool = False
    parts_paid: int = -1
    moved_at: float = 0.0

    def share_out(self, parts_paid: int, parts: int, place: int, validators: int, now: float) -> None:
        """Take on the parts of a validator's place; once they are paid and payment stands still, all."""
        if parts_paid != self.parts_paid:
            self.parts_paid, self.moved_at = parts_paid, now
        if self.ahead is None:
            self.ahead = list(range(place, parts, validators))[::-1]
        elif not self.ahead and now >= self.moved_at + HELP_SECONDS:
            first = parts * place // validators  # Each begins elsewhere, so that few parts are sent twice.
            self.ahead = [*range(first, parts), *range(first)][::-1]

    def take_due(self, view: View, plan: int, now: float, count: int) -> list[int]:
        """Return the parts to send now. Cost: a look-up for each that is under way, or was paid since."""
        ahead, unpaid = self.ahead or [], list[int]()
        while ahead and len(unpaid) < count:
            part = ahead.pop()
            if PAID_PARTS.get(view, PAID_PARTS.key(plan, part)) is None:
                unpaid.append(part)
        ahead += reversed(unpaid)
        due = [part for part in unpaid if part not in self.sent]
        self.sent |= dict.fromkeys(due, now)
        self.has_resent |= not self.tried.isdisjoint(due)
        self.tried.update(due)
        return due


class ListSender:
    """Confirm and pay with the node's key."""

    def __init__(
        self,
        store: Store,
        executor: Executor,
        intake: Intake,
        clock: Clock,
        node_key: SecretKey,
        folder: Path,
    ) -> None:
        self._store, self._executor, self._intake, self._clock = store, executor, intake, clock
        self._key, self._folder = node_key, folder
        self._progress: dict[int, _Progress] = {}
        self._log = get_logger("surplus")

    async def run(self, wakeup: Wakeup) -> None:
        """Send what is due; for ever. It looks by the clock only while a plan waits for it.

        Args:
            wakeup: tells of a block or a new list, and is told of a damaged one.
        """
        while True:
            woken = wakeup.expect()
            calls = await trio.to_thread.run_sync(self._list_calls, wakeup, trio.current_time())
            for call, gas in calls:
                now = self._executor.compute_now(self._clock.wall_ms())
                signed = sign_as_node(self._executor.rules, self._key, (call,), gas, now)
                (outcome,) = await self._intake.submit([signed.raw])
                if outcome.refusal is not None:
                    self._log.warning("list.not_sent", why=str(outcome.refusal))
            if not any(one.ahead and one.sent for one in self._progress.values()):
                await trio.sleep(PAUSE_SECONDS)
            is_waiting = any(one.sent or one.ahead is not None for one in self._progress.values())
            with trio.move_on_after(HELP_SECONDS if is_waiting else math.inf):
                await woken.wait()

    def _list_calls(self, wakeup: Wakeup, now: float) -> list[tuple[Value, int]]:
        """List the calls that are due, each with its gas."""
        keys = [one.node_key for one in self._executor.record.validators]
        known, self._progress = self._progress, {}
        if self._key.public_key not in keys:
            return []
        calls, place = [], keys.index(self._key.public_key)
        with self._store.view() as state:
            view = View(state)
            for number, plan in list_plans(view):
                if plan.state == PlanState.PAID:
                    continue
                progress = self._progress[number] = known.get(number, _Progress())
                progress.sent = {part: at for part, at in progress.sent.items() if now < at + RESEND_SECONDS}
                file = ListFile(self._folder, number, plan)
                try:
                    summary = file.load_summary()
                except ListMissing:
                    continue
                calls += self._confirm(view, number, summary, now)
                if plan.state == PlanState.DECLARED and summary == plan.summary:
                    progress.share_out(plan.parts_paid, summary.parts, place, len(keys), now)
                    due = progress.take_due(view, number, now, -(-PARTS_UNDER_WAY // len(keys)))
                    try:
                        calls += _pay(view, number, file, summary, due, may_be_heavy=progress.has_resent)
                    except ListMissing:
                        file.path.unlink(missing_ok=True)  # It is damaged, and is made again.
                        trio.from_thread.run_sync(wakeup.wake)
        return calls

    def _confirm(self, view: View, number: int, summary: Summary, now: float) -> list[tuple[Value, int]]:
        public, sent = self._key.public_key, self._progress[number].sent
        if _CONFIRMATION in sent or CONFIRMATIONS.get(view, CONFIRMATIONS.key(number, public)) is not None:
            return []
        sent[_CONFIRMATION] = now
        return [(confirm.instruction(address_of_key(public), public, number, summary), CONFIRM_GAS)]


def _pay(
    view: View, number: int, file: ListFile, summary: Summary, parts: list[int], *, may_be_heavy: bool
) -> list[tuple[Value, int]]:
    """List the calls that pay parts. A high gas limit lets a block take fewer, so it is the second try."""
    fee = auth.FEE.get(view, auth.FEE.key())
    gas = TX_GAS_MAX if may_be_heavy and fee is not None and not fee.price else PART_GAS
    return [(pay.instruction(number, *file.load_part(summary, part)), gas) for part in parts]
