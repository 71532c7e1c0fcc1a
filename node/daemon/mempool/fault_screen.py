"""Keep transactions that fault out of the mempool.

Admission does not run a transaction, so the leader is the first to find that one faults. It has no receipt,
and would wait in the other mempools until it expires, while their nodes expect a block with it.

Rules:
    1. A node drops a transaction only after its own trial run on the head has faulted. What a block builder
       or a peer says makes it a suspect and no more, so a leader that lies censors nothing.
    2. A node that drops one tells its peers the id and its height. So does one that is offered it again.
    3. Consensus may already expect a block at that height. So the leader makes one, even an empty one.
    4. A transaction that stays first in its payer's queue is a suspect too: a notice can be lost. But not
       while blocks take others that waited as long, since under load every transaction would run twice.
    5. A sender with a recent fault has each transaction tried as it comes in. Once the gas of these faults
       reaches a limit, the sender's new transactions are refused for the rest of the period.

*Source*: docs/internals/fault-containment.md#transactions.
"""

import math
from collections import OrderedDict
from collections.abc import Callable
from dataclasses import dataclass
from itertools import islice
from typing import Final

import trio

from node.common.clock import Clock
from node.common.i18n.daemon_texts import TOO_MANY_FAULTS
from node.daemon.mempool.mempool import Mempool
from node.daemon.net.wire import FAULTED_IDS_MAX, FaultedIds
from node.store.executor import Executor
from protocol.chain.transaction import SignedTransaction
from protocol.errors import Code, Rejected
from protocol.types import Address, Height, TxId

PERIOD_SECONDS: Final = 60.0
PERIOD_FAULT_GAS_MAX: Final = 2_000_000
"""Gas that the faults of one sender may use in a period: about 0.1 s of each node's time."""
FAULT_GAS_MIN: Final = 10_000
"""What a fault counts at least."""

FAULTED_KEPT_MAX: Final = 20_000
SUSPECTS_KEPT_MAX: Final = 4_096
SUSPECT_SECONDS: Final = 10.0
"""How long a notice waits for its transaction to arrive, and for this node to reach its height."""
BLOCKS_OF_A_FAULT_MAX: Final = 4
"""Empty blocks that one faulting transaction can cause, however often peers name it."""

SWEEP_SECONDS: Final = 1.0
SWEPT_PAYERS_MAX: Final = 64
PAUSE_SECONDS: Final = 0.02
"""Least time between two notices, and between two looks at the suspects."""
TRIAL_SHARE: Final = 10
"""Trials in the background take at most one part in so many of this node's time."""


@dataclass(slots=True)
class _Period:
    """The recent faults of one sender."""

    ends: float
    gas: int = 0


class FaultScreen:
    """Try suspect transactions, and drop those that fault.

    Args:
        on_block_expected: is told that a block must follow the one of this height, even an empty one.
    """

    def __init__(
        self, executor: Executor, mempool: Mempool, clock: Clock, on_block_expected: Callable[[Height], None]
    ) -> None:
        self._executor = executor
        self._mempool = mempool
        self._clock = clock
        self._faulted: OrderedDict[TxId, set[Height]] = OrderedDict()
        """Each with the heights after which it has made a block due."""
        self._suspects: OrderedDict[TxId, tuple[Height, float]] = OrderedDict()
        """Each with the height from which on it is said to fault, and when it is forgotten."""
        self._periods: dict[Address, _Period] = {}
        self._untold: dict[TxId, None] = {}
        self._swept: dict[TxId, Height | None] = {}
        self._news = trio.Event()
        self._on_block_expected = on_block_expected

    def has_faulted(self, tx_id: TxId) -> bool:
        """Return whether a transaction was dropped here for a fault."""
        return tx_id in self._faulted

    def check_sender(self, signed: SignedTransaction) -> None:
        """Check that the sender of a new transaction has not used up the gas for faults.

        Raises:
            Rejected: `FULL`, which may be sent again later.
        """
        period = self._find_period(signed)
        if period is not None and period.gas >= PERIOD_FAULT_GAS_MAX:
            seconds = math.ceil(period.ends - trio.current_time())
            raise Rejected(Code.FULL, TOO_MANY_FAULTS(seconds=seconds), retry=True)

    def screen_new(self, signed: SignedTransaction, *, is_shared: bool) -> bool:
        """Try a transaction that has just entered the mempool if it is suspect; True: it was dropped.

        Args:
            is_shared: other nodes have it too.
        """
        if self._find_period(signed) is None:
            return self.screen(signed)
        return self.try_now(signed, is_shared=is_shared)

    def screen(self, signed: SignedTransaction) -> bool:
        """Try a waiting transaction if it is suspect; True: it was dropped."""
        suspect = self._suspects.get(signed.id)
        return suspect is not None and suspect[0] <= self._executor.head.height and self.try_now(signed)

    def try_now(self, signed: SignedTransaction, *, is_shared: bool = True) -> bool:
        """Run a waiting transaction on the head, and drop it if it faults; True: it was dropped."""
        self._suspects.pop(signed.id, None)
        faulted = self._executor.find_fault(signed, self._clock.wall_ms())
        if faulted is None:
            return False
        self._mempool.drop(signed.id)
        self._faulted[signed.id] = set()
        if len(self._faulted) > FAULTED_KEPT_MAX:
            self._faulted.popitem(last=False)
        self._charge(signed, max(faulted.gas, FAULT_GAS_MIN))
        if is_shared:
            self.tell(signed.id)
        return True

    def tell(self, tx_id: TxId) -> None:
        """Let the peers know of a transaction that has faulted here, since they may wait for it."""
        self._untold[tx_id] = None
        self._expect_block(tx_id, self._executor.head.height)
        self._news.set()

    def hear(self, notice: FaultedIds) -> None:
        """Take a peer's word that transactions fault, as a reason to try them."""
        for tx_id in notice.ids:
            if tx_id not in self._faulted:
                self._suspect(tx_id, notice.height)
            elif notice.height <= self._executor.head.height + 1:
                self._expect_block(tx_id, notice.height)

    async def run(self, publish: Callable[[FaultedIds], None]) -> None:
        """Try the suspects and publish what was dropped; for ever."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._publish, publish)
            nursery.start_soon(self._try_suspects)
            while True:
                await trio.sleep(SWEEP_SECONDS)
                self._sweep()

    async def _publish(self, publish: Callable[[FaultedIds], None]) -> None:
        while True:
            while not self._untold:
                await self._wait_for_news()
            ids = tuple(islice(self._untold, FAULTED_IDS_MAX))
            for tx_id in ids:
                del self._untold[tx_id]
            publish(FaultedIds(self._executor.head.height, ids))
            await trio.sleep(PAUSE_SECONDS)

    async def _try_suspects(self) -> None:
        while True:
            while not self._suspects:
                await self._wait_for_news()
            for tx_id, (_, until) in list(self._suspects.items()):
                signed, began = self._mempool.get(tx_id), trio.current_time()
                if signed is not None:
                    self.screen(signed)
                    await trio.sleep((TRIAL_SHARE - 1) * (trio.current_time() - began))
                if began >= until:
                    self._suspects.pop(tx_id, None)
            await trio.sleep(PAUSE_SECONDS)

    async def _wait_for_news(self) -> None:
        if self._news.is_set():
            self._news = trio.Event()
        await self._news.wait()

    def _sweep(self) -> None:
        """Suspect what was first in its payer's queue at the last sweep too, once for each head."""
        before, height = self._swept, self._executor.head.height
        first = [signed.id for signed in islice(self._mempool.next_of_payers(), SWEPT_PAYERS_MAX)]
        self._swept = {tx_id: height if tx_id in before else None for tx_id in first}
        is_moving = any(self._mempool.get(one) is None and not self.has_faulted(one) for one in before)
        for tx_id in first:
            if is_moving:
                self._swept[tx_id] = None
            elif before.get(tx_id, height) != height:
                self._suspect(tx_id, height)
        now = trio.current_time()
        self._periods = {sender: period for sender, period in self._periods.items() if now < period.ends}

    def _suspect(self, tx_id: TxId, height: Height) -> None:
        said, _ = self._suspects.get(tx_id, (height, 0.0))
        self._suspects[tx_id] = min(said, height), trio.current_time() + SUSPECT_SECONDS
        if len(self._suspects) > SUSPECTS_KEPT_MAX:
            self._suspects.popitem(last=False)
        self._news.set()

    def _expect_block(self, tx_id: TxId, height: Height) -> None:
        heights = self._faulted[tx_id]
        if height >= self._executor.head.height and len(heights) < BLOCKS_OF_A_FAULT_MAX:
            heights.add(height)
            self._on_block_expected(height)

    def _find_period(self, signed: SignedTransaction) -> _Period | None:
        period = self._periods.get(signed.tx.nonce_holder) if self._periods else None
        return period if period is not None and trio.current_time() < period.ends else None

    def _charge(self, signed: SignedTransaction, gas: int) -> None:
        """Count a fault against its sender. The first makes suspects of all that the sender has waiting."""
        period, sender = self._find_period(signed), signed.tx.nonce_holder
        if period is None:
            period = self._periods[sender] = _Period(trio.current_time() + PERIOD_SECONDS)
            for waiting in map(self._mempool.get, self._mempool.ids()):
                if waiting is not None and waiting.tx.nonce_holder == sender:
                    self._suspect(waiting.id, self._executor.head.height)
        period.gas += gas
