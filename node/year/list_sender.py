"""Send what a validator has to do with its lists: `surplus.confirm`, and `surplus.pay` part after part.

It keeps nothing on disk. The chain says what is confirmed and paid, and pays no part twice, so a node may be
killed at any moment. Validators share the parts by their place in the epoch; when payment stands still, each
takes those of the others, too.
"""

from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import trio

from node.clock import Clock
from node.log import get_logger
from node.store.store import Store
from node.transactions.executor import Executor
from node.transactions.intake import Intake
from node.transactions.own_transactions import sign_as_node
from node.year.list_file import ListFile, ListMissing
from node.year.plan_states import list_plans, list_unpaid
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.policies import address_of_key
from protocol.contracts.surplus.paying import PART_GAS, pay
from protocol.contracts.surplus.plans import confirm
from protocol.contracts.surplus.records import CONFIRMATIONS, Plan, PlanState
from protocol.crypto import SecretKey
from protocol.params import TX_GAS_MAX
from protocol.vm.view import View

LOOK_SECONDS: Final = 0.5
RESEND_SECONDS: Final = 15.0
"""What no block has taken by then is sent again."""
HELP_SECONDS: Final = 5.0
"""After so long without a paid part, a validator sends those of the others."""
PARTS_UNDER_WAY: Final = 4
"""Of one validator: members' own transactions find room beside them."""
CONFIRM_GAS: Final = 50_000
_CONFIRMATION: Final = -1
"""Stands for a part."""


@dataclass
class _Progress:
    """What this run knows of a plan.

    Args:
        sent: when each part, or the confirmation, was last sent.
        moved_at: when another number of parts was last seen unpaid.
    """

    sent: dict[int, float] = field(default_factory=dict)
    unpaid: int = 0
    moved_at: float = 0.0
    helps: bool = False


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

    async def run(self) -> None:
        """Look what is to be sent, and send it; for ever."""
        while True:
            await trio.sleep(LOOK_SECONDS)
            for call, gas in await trio.to_thread.run_sync(self._list_calls, trio.current_time()):
                now = self._executor.compute_now(self._clock.wall_ms())
                signed = sign_as_node(self._executor.rules, self._key, (call,), gas, now)
                (outcome,) = await self._intake.submit([signed.raw])
                if outcome.refusal is not None:
                    self._log.warning("list.not_sent", why=str(outcome.refusal))

    def _list_calls(self, now: float) -> list[tuple[Value, int]]:
        """List the calls that are due, each with its gas."""
        keys = [one.node_key for one in self._executor.record.validators]
        if self._key.public_key not in keys:
            return []
        calls = []
        with self._store.view() as state:
            view = View(state)
            for number, plan in list_plans(view):
                if plan.state == PlanState.PAID:
                    self._progress.pop(number, None)
                    continue
                progress = self._progress.setdefault(number, _Progress())
                progress.sent = {part: at for part, at in progress.sent.items() if now < at + RESEND_SECONDS}
                try:
                    calls += self._confirm(view, number, plan, now)
                    calls += self._pay(view, number, plan, now, keys.index(self._key.public_key), len(keys))
                except ListMissing:
                    continue
        return calls

    def _confirm(self, view: View, number: int, plan: Plan, now: float) -> list[tuple[Value, int]]:
        public, sent = self._key.public_key, self._progress[number].sent
        if _CONFIRMATION in sent or CONFIRMATIONS.get(view, CONFIRMATIONS.key(number, public)) is not None:
            return []
        summary = ListFile(self._folder, number, plan).load_summary()
        sent[_CONFIRMATION] = now
        return [(confirm.instruction(address_of_key(public), public, number, summary), CONFIRM_GAS)]

    def _pay(
        self, view: View, number: int, plan: Plan, now: float, place: int, count: int
    ) -> list[tuple[Value, int]]:
        progress, file = self._progress[number], ListFile(self._folder, number, plan)
        unpaid = list_unpaid(view, number, plan)
        if plan.summary is None or not unpaid or file.load_summary() != plan.summary:
            return []
        if len(unpaid) != progress.unpaid:
            progress.unpaid, progress.moved_at = len(unpaid), now
        turn = [part for part in unpaid if part % count == place]
        progress.helps |= not turn and now >= progress.moved_at + HELP_SECONDS
        if progress.helps:  # Each begins at another place, so that few parts are sent twice.
            first = len(unpaid) * place // count
            turn = unpaid[first:] + unpaid[:first]
        room = max(PARTS_UNDER_WAY - len(progress.sent.keys() & set(unpaid)), 0)
        due = [part for part in turn if part not in progress.sent][:room]
        try:
            parts = [file.load_part(plan.summary, part) for part in due]
        except ListMissing:
            file.path.unlink(missing_ok=True)  # It is damaged, and is made again.
            raise
        progress.sent |= dict.fromkeys(due, now)
        fee = auth.FEE.get(view, auth.FEE.key())
        gas = TX_GAS_MAX if fee is not None and not fee.price else PART_GAS
        return [(pay.instruction(number, *part), gas) for part in parts]
