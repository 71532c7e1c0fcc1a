"""Transaction intake: decode, verify the signatures once, admit to the mempool, forward to validators.

Members' transactions come through the gateway, other nodes' in batches. Both take the same checks and end
in the mempool. What a member gave to this node is sent to every validator in one hop and never relayed
further; what is still waiting after a while is sent again, ever more rarely, so a cut link only delays it.

It reads the head state through `admit`, which the daemon binds to `transition.check_admissions`.
"""

from collections import OrderedDict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Final, Protocol

import trio

from node.common.i18n.daemon_texts import ALREADY_RECEIVED, BAD_SIGNATURE, BAD_SIGNATURE_IN_BLOCK
from node.daemon.mempool.backpressure import Backpressure
from node.daemon.mempool.fault_screen import FaultScreen
from node.daemon.mempool.mempool import Mempool
from node.daemon.mempool.signature_queue import SignatureQueue
from node.daemon.net.transport import Channel, PeerId
from node.daemon.net.wire import BATCH_FLUSH_BYTES, BATCH_TXS_MAX, encode_batch
from protocol import crypto
from protocol.chain.transaction import SignedTransaction, decode_signed
from protocol.errors import Code, Rejected
from protocol.transition import Admission
from protocol.types import Hash32, TxId

VERIFY_CHUNK: Final = 32
"""Signatures checked in one go, about 1.7 ms, before other tasks may run."""

TURN_TXS_MAX: Final = 128
"""Transactions decoded or admitted in one go. Submissions take turns, so however many there are, consensus
waits for one alone."""

TURN_BYTES: Final = 32 * 1024
"""A turn also ends with the transaction that fills so many bytes."""

FLUSH_SECONDS: Final = 0.005
"""Least time between two batches on the wire; a lone transaction leaves at once."""

REPEAT_SECONDS: Final = 2.0
"""What still waits is sent again after this time, then after twice as long, and so on."""

REPEAT_SECONDS_MAX: Final = 8.0

VERIFIED_TXS_MAX: Final = 20_000
"""Verified transactions kept in decoded form, so that a proposal full of them costs one look-up each."""

VERIFIED_BYTES_MAX: Final = 32 << 20
"""Signed bytes of these together: what the mempool holds at most."""

_KNOWN: Final = Rejected(Code.EXISTS, ALREADY_RECEIVED())
"""The commonest answer, made once: it is handed back, never raised."""

_FORGED: Final = Rejected(Code.BAD_SIG, BAD_SIGNATURE())
_FAULTED: Final = Rejected(Code.FAULT)


class Broadcast(Protocol):
    """What the intake asks of the network."""

    def broadcast(self, channel: Channel, data: bytes) -> int:
        """Queue one frame for every validator; return how many took it."""
        ...

    def repeat(self, batches: Sequence[bytes]) -> None:
        """Queue frames again for the validators whose links have drained."""
        ...


@dataclass(slots=True)
class _Own:
    """What a member gave to this node: since when it waits, when it is sent again, and the last pause."""

    raw: bytes
    since: float
    due: float
    pause: float = REPEAT_SECONDS


@dataclass(slots=True)
class Outcome:
    """Say what became of one submitted transaction.

    Args:
        tx_id: None when the bytes could not be decoded.
        refusal: None when it waits in the mempool now.
    """

    tx_id: TxId | None
    refusal: Rejected | None


class Intake:
    """Admit transactions to the mempool of this node.

    Args:
        admit: checks transactions against the head state, each for itself, and says who pays.
        is_committed: whether an id is on the chain; asked only when its nonce is used already.
        on_pending: called after transactions were added, to wake the block builder.
    """

    def __init__(
        self,
        genesis_hash: Hash32,
        mempool: Mempool,
        network: Broadcast,
        admit: Callable[[Sequence[SignedTransaction]], list[Admission | Rejected]],
        is_committed: Callable[[TxId], bool],
        on_pending: Callable[[], None],
        screen: FaultScreen,
    ) -> None:
        self._genesis_hash = genesis_hash
        self._mempool = mempool
        self._network = network
        self._admit = admit
        self._is_committed = is_committed
        self._on_pending = on_pending
        self._screen = screen
        self._outbox: list[bytes] = []
        self._outbox_filled = trio.Event()
        self._own: dict[TxId, _Own] = {}
        # Taking the oldest entry out of a plain dict walks over the gaps of all that went before.
        self._verified: OrderedDict[bytes, SignedTransaction] = OrderedDict()
        self._verified_bytes = 0
        self._by_leaf: dict[Hash32, SignedTransaction] = {}
        self._turn = trio.Lock()
        self._backpressure = Backpressure(self._own.__len__)
        self.batches = SignatureQueue()
        self.signatures_checked = 0
        self.phase_seconds = {"decode": 0.0, "verify": 0.0, "admit": 0.0}

    def decode(self, raw: bytes) -> SignedTransaction:
        """Decode a transaction of this chain; one that was verified here is answered from memory.

        Raises:
            Rejected: `TOO_LARGE`, `MALFORMED`, `NOT_CANONICAL`.
        """
        return self._verified.get(raw) or decode_signed(raw, self._genesis_hash)

    def find(self, leaf: Hash32) -> SignedTransaction | None:
        """Return a transaction that this node has, by the digest under which blocks name it.

        One that came from another node may still wait for its signatures to be checked.
        """
        found = self._by_leaf.get(leaf)
        if found is not None:
            return found
        raw = self.batches.find(leaf)
        if raw is None:
            return None
        try:
            return self.decode(raw)
        except Rejected:
            return None

    async def check_signatures(self, transactions: Sequence[SignedTransaction]) -> None:
        """Check the signatures of a block's transactions, each once in the life of this process.

        Raises:
            Rejected: `BAD_SIG`.
        """
        fresh = [signed for signed in transactions if signed.raw not in self._verified]
        if fresh and not all(await self.verify(fresh)):
            raise Rejected(Code.BAD_SIG, BAD_SIGNATURE_IN_BLOCK())
        for signed in fresh:
            self._remember(signed)

    async def submit(self, raws: Sequence[bytes]) -> list[Outcome]:
        """Admit what members gave to this node and send it to the validators."""
        outcomes: list[Outcome] = []
        async with self._backpressure.enter(len(raws)):
            for part in _split(raws):
                async with self._turn:
                    taken = await self._take(part, is_shared=False)
                now = trio.current_time()
                for raw, outcome in zip(part, taken, strict=True):
                    if outcome.refusal is None and outcome.tx_id is not None:
                        self._own[outcome.tx_id] = _Own(raw, now, now + REPEAT_SECONDS)
                        self._outbox.append(raw)
                        self._outbox_filled.set()
                outcomes += taken
        return outcomes

    def queue(self, sender: PeerId | None, raws: Sequence[bytes]) -> None:
        """Let a batch of another node wait, in parts of one turn each."""
        for part in _split(raws):
            self.batches.put(sender, tuple(part))

    async def accept(self, raws: Sequence[bytes], sender: PeerId | None = None) -> list[Rejected]:
        """Admit a part of what another node sent; return the refusals of what no node can have admitted."""
        outcomes = zip(raws, await self._take(raws, is_shared=True), strict=True)
        refused = [(raw, one.tx_id, one.refusal) for raw, one in outcomes if one.refusal]
        if refused:
            self.batches.charge(sender, sum([len(raw) for raw, _, _ in refused if raw not in self._verified]))
            await trio.lowlevel.checkpoint()
        return [refusal for _, tx_id, refusal in refused if tx_id is None or refusal is _FORGED]

    async def accept_waiting(self, on_wrong: Callable[[PeerId, Rejected], None] = lambda *_: None) -> None:
        """Admit what other nodes sent, batch by batch in turn; for ever.

        Args:
            on_wrong: is told who sent a transaction that does not decode, or is forged.
        """
        while True:
            sender, raws = await self.batches.take()
            faults = await self.accept([raw for raw in raws if raw in self.batches], sender)
            self.batches.release(raws)
            if sender is not None:
                for fault in faults:
                    on_wrong(sender, fault)

    def offer_again(self) -> None:
        """Send what waits within a second: a peer has come that may never have had it."""
        for own in self._own.values():
            own.due, own.pause = own.since, REPEAT_SECONDS / 2

    def oldest_ms(self) -> int:
        """Return how long the oldest transaction that was given to this node has waited, in milliseconds."""
        first = next(iter(self._own.values()), None)
        return 0 if first is None else round((trio.current_time() - first.since) * 1_000)

    async def run(self) -> None:
        """Send what members gave to this node; for ever."""
        look_at = trio.current_time()
        while True:
            with trio.move_on_after(REPEAT_SECONDS / 2):
                await self._outbox_filled.wait()
            self._outbox_filled = trio.Event()
            if trio.current_time() >= look_at:
                self._repeat_waiting()
                look_at = trio.current_time() + REPEAT_SECONDS / 2
            if self._outbox:
                self._flush()
                await trio.sleep(FLUSH_SECONDS)

    async def verify(self, transactions: Sequence[SignedTransaction]) -> list[bool]:
        """Return for each transaction whether all its signatures hold."""
        verdicts: list[bool] = []
        chunk: list[tuple[bytes, bytes, bytes]] = []
        owners: list[int] = []
        for index, signed in enumerate(transactions):
            verdicts.append(True)
            for check in signed.signature_checks():
                chunk.append(check)
                owners.append(index)
            if len(chunk) >= VERIFY_CHUNK or index == len(transactions) - 1:
                self.signatures_checked += len(chunk)
                began = trio.current_time()
                for owner, holds in zip(owners, crypto.verify_many(chunk), strict=True):
                    verdicts[owner] = verdicts[owner] and holds
                self._spent("verify", began)
                chunk.clear()
                owners.clear()
                await trio.lowlevel.checkpoint()
        return verdicts

    async def _take(self, raws: Sequence[bytes], *, is_shared: bool) -> list[Outcome]:
        outcomes: list[Outcome | None] = []
        fresh: list[tuple[int, SignedTransaction]] = []
        began = trio.current_time()
        for place, raw in enumerate(raws):
            try:
                signed = self.decode(raw)
            except Rejected as refusal:
                outcomes.append(Outcome(None, refusal))
                continue
            if self._screen.has_faulted(signed.id) and not self._is_committed(signed.id):
                outcomes.append(Outcome(signed.id, _FAULTED))
                if is_shared:
                    self._screen.tell(signed.id)
            elif self._mempool.known(signed.id):
                outcomes.append(Outcome(signed.id, _KNOWN))
            else:
                outcomes.append(None)
                fresh.append((place, signed))
        self._spent("decode", began)
        unchecked = [signed for _, signed in fresh if signed.raw not in self._verified]
        false = {
            one.raw for one, holds in zip(unchecked, await self.verify(unchecked), strict=True) if not holds
        }
        began = trio.current_time()
        # Between this look at the head state and the last `add` nothing awaits.
        admissions = self._admit([signed for _, signed in fresh]) if fresh else []
        for (place, signed), admission in zip(fresh, admissions, strict=True):
            why_not = self._add(signed, signed.raw not in false, admission)
            if why_not is None and self._screen.screen_new(signed, is_shared=is_shared):
                why_not = _FAULTED
            outcomes[place] = Outcome(signed.id, why_not)
        self._spent("admit", began)
        if fresh:
            self._on_pending()
        return [outcome for outcome in outcomes if outcome is not None]

    def _spent(self, phase: str, began: float) -> None:
        self.phase_seconds[phase] += trio.current_time() - began

    def forget(self, transactions: Sequence[SignedTransaction]) -> None:
        """Let go of transactions that are committed."""
        self.batches.release([signed.raw for signed in transactions])
        for signed in transactions:
            self._own.pop(signed.id, None)
            if self._verified.pop(signed.raw, None) is not None:
                self._verified_bytes -= len(signed.raw)
                del self._by_leaf[signed.leaf]
        self._backpressure.release()

    def _remember(self, signed: SignedTransaction) -> None:
        if signed.raw in self._verified:
            return
        self._verified[signed.raw] = self._by_leaf[signed.leaf] = signed
        self._verified_bytes += len(signed.raw)
        while len(self._verified) > VERIFIED_TXS_MAX or self._verified_bytes > VERIFIED_BYTES_MAX:
            raw, oldest = self._verified.popitem(last=False)
            self._verified_bytes -= len(raw)
            del self._by_leaf[oldest.leaf]

    def _add(
        self, signed: SignedTransaction, holds: bool, admission: Admission | Rejected
    ) -> Rejected | None:
        if not holds:
            return _FORGED
        if isinstance(admission, Rejected):
            is_repeated = admission.code == Code.NONCE_USED and self._is_committed(signed.id)
            return _KNOWN if is_repeated else admission
        try:
            self._screen.check_sender(signed)
            self._mempool.add(signed, admission.payer, admission.gas)
        except Rejected as refusal:
            return refusal
        self._remember(signed)
        return None

    def _repeat_waiting(self) -> None:
        """Send again what members gave here and no block has taken yet."""
        now, again = trio.current_time(), []
        for tx_id, own in list(self._own.items()):
            if self._mempool.get(tx_id) is None:
                del self._own[tx_id]
            elif now >= own.due:
                own.pause = min(2 * own.pause, REPEAT_SECONDS_MAX)
                own.due = now + own.pause
                again.append(own.raw)
        if again:
            self._network.repeat(list(_encode_batches(again)))

    def _flush(self) -> None:
        for data in _encode_batches(self._outbox):
            self._network.broadcast(Channel.BULK, data)
        self._outbox.clear()


def _encode_batches(raws: Sequence[bytes]) -> Iterator[bytes]:
    batch: list[bytes] = []
    size = 0
    for raw in raws:
        batch.append(raw)
        size += len(raw)
        if size >= BATCH_FLUSH_BYTES or len(batch) >= BATCH_TXS_MAX:
            yield encode_batch(batch)
            batch, size = [], 0
    if batch:
        yield encode_batch(batch)


def _split(raws: Sequence[bytes]) -> Iterator[Sequence[bytes]]:
    first = size_bytes = 0
    for end, raw in enumerate(raws, 1):
        size_bytes += len(raw)
        if end - first == TURN_TXS_MAX or size_bytes >= TURN_BYTES or end == len(raws):
            yield raws[first:end]
            first, size_bytes = end, 0
