"""Find the trail of an item, and the items that were decided, in the index of rare events."""

from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import Final

from node.backoffice.controls.queue import JOURNAL, LOAN, PAYMENT, PROGRAM, REQUEST, SOURCE_NAMES, name_item
from node.backoffice.controls.trail import Decline, Record, Trail
from node.backoffice.controls.worklist import COUNT, RECOVERY, list_approved
from node.client.instructions import list_calls, name_call
from node.store.rare_events import Kind, Place, list_kinds
from node.store.store import Store
from protocol.chain.receipt import Event, Receipt, decode_receipt
from protocol.chain.transaction import Transaction, decode_signed
from protocol.codec import Value
from protocol.contracts import recovery, sched
from protocol.contracts.assets import cash, deposits
from protocol.contracts.controls import events as controls
from protocol.contracts.lending import decisions
from protocol.contracts.lending import events as lending
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.teller import deposits as teller
from protocol.contracts.treasury import bookings, spending
from protocol.params import JOB_INDEX_FIRST
from protocol.types import Address, Hash32

_ENDING: Final = {
    REQUEST: list_kinds(controls.Executed, controls.Rejected, controls.Expired),
    PROGRAM: list_kinds(multisig.Closed),
    PAYMENT: list_kinds(spending.Decided),
    JOURNAL: list_kinds(bookings.BookingTurned),
    LOAN: list_kinds(lending.Decided),
    COUNT: list_kinds(teller.confirm, deposits.confirm_cash, deposits.refund_cash),
    RECOVERY: list_kinds(recovery.confirm, recovery.Finished),
}
"""What can decide an item of each source."""
_PRECEDING: Final = {
    REQUEST: list_kinds(controls.Requested, controls.Approved, controls.Declined),
    PROGRAM: list_kinds(multisig.Proposed, multisig.Approved, multisig.Revoked),
    PAYMENT: list_kinds(spending.Requested, spending.approve, controls.Declined),
    JOURNAL: list_kinds(bookings.approve_booking, controls.Declined),
    LOAN: list_kinds(decisions.approve),
    COUNT: list_kinds(cash.CashWaits),
    RECOVERY: list_kinds(recovery.Begun),
}
"""What else belongs to its trail."""
_DECLINED: Final = list_kinds(controls.Declined)
_SCHEDULED: Final = list_kinds(sched.Scheduled)
_PLACES_KEPT: Final = 256


def read_place(store: Store, chain: Hash32, place: Place) -> tuple[Receipt, Transaction | None] | None:
    """Return the receipt at a place with its transaction, which a job lacks; None unless it has succeeded."""
    raw = store.receipt_at(*place)
    if raw is None or not (receipt := decode_receipt(raw)).is_ok:
        return None
    signed = store.transaction_at(*place)
    return receipt, None if signed is None else decode_signed(signed, chain).tx


def sort_as_executed(places: Iterable[Place]) -> list[Place]:
    """Sort places in the order in which they ran. A block runs its jobs first."""
    return sorted(places, key=lambda one: (one.height, one.position < JOB_INDEX_FIRST, one.position))


class TrailSearch:
    """Reads the blocks up to a height. A node that began with a snapshot knows only those after it."""

    def __init__(self, store: Store, chain: Hash32, height: int) -> None:
        self._store, self._index, self._heights = store, store.index, range(height + 1)
        self._read = lru_cache(_PLACES_KEPT)(lambda place: read_place(store, chain, place))

    def find(self, name: str) -> Record | None:
        """Return the record of an item, open or decided. Cost: the transactions that concern it."""
        source, __, digits = name.rpartition("-")
        source = source or REQUEST
        if source not in _ENDING or not (digits.isascii() and digits.isdigit()):
            return None
        places = self._find_recovery(int(digits)) if source == RECOVERY else self._find(source, int(digits))
        # A request may collect the signatures of the item, or carry an approval of it.
        events = [] if source == REQUEST else [event for place in places for event in self._events(place)]
        for filed in controls.Requested.find_all(events):
            places |= self._find(REQUEST, filed.request)
        return self._replay(places).records.get(name)

    def walk_decided(self, below: int, signer: Address | None) -> Iterator[Record | None]:
        """Walk the decided items back from a height, and yield None wherever else the caller may pause.

        Args:
            signer: only the items in whose transactions this account had a part, by the newest of those.
        """
        tables = (_ENDING,) if signer is None else (_ENDING, _PRECEDING)
        kinds = {kind for table in tables for some in table.values() for kind in some}
        seen: set[str] = set()
        for place in self._index.walk(kinds, self._heights[:below], signer):
            for name in self._walk_names(place):
                if name not in seen:
                    seen.add(name)
                    record = self.find(name)
                    yield record if record and record.decision else None
            yield None

    def list_declines(self, since: int) -> list[Decline]:
        """List the refusals and the votes against after a time, oldest first."""
        found: list[Decline] = []
        for place in self._index.walk(_DECLINED, self._heights):
            if (time := self._get_time(place)) <= since:
                break
            for event in reversed(controls.Declined.find_all(self._events(place))):
                name = name_item(SOURCE_NAMES[event.source], event.number)
                record = self.find(name)
                found.append(Decline((record and record.serves) or name, event, time))
        return found[::-1]

    def _walk_names(self, place: Place) -> Iterator[str]:
        """Name the items that a transaction or a job concerns, also through a request."""
        if (found := self._read(place)) is None:
            return
        (receipt, tx), records = found, self._replay([place]).records
        yield from reversed(records)
        for name in [name for name, one in records.items() if one.source == REQUEST]:
            if (request := self.find(name)) and request.program:
                yield from list_approved(request.program)
                yield from _walk_refunds(request.program)
            if request and request.serves:
                yield request.serves
        accounts = [one.account for one in recovery.Finished.find_all(receipt.events)]
        if tx is not None:
            yield from (*list_approved(tx.program), *_walk_refunds(tx.program))
            calls = filter(None, map(name_call, list_calls(tx.program)))
            confirmed = [call.arguments["account"] for call in calls if call.name == "recovery.confirm"]
            accounts += [Address(one) for one in confirmed if isinstance(one, bytes)]
        for account in accounts:
            begun = self._replay(one for one in self._find(RECOVERY, account) if one.height <= place.height)
            yield from [name for name, one in begun.records.items() if one.source == RECOVERY][-1:]

    def _find(self, source: str, subject: int | bytes) -> set[Place]:
        return self._find_kinds(_ENDING[source] | _PRECEDING[source], subject)

    def _find_kinds(self, kinds: frozenset[Kind], subject: int | bytes) -> set[Place]:
        contracts = {kind.contract for kind in kinds}
        return {at for one in contracts for at in self._index.find_about(one, subject, self._heights, kinds)}

    def _find_recovery(self, job: int) -> set[Place]:
        """A recovery is numbered by its job, and its events name only the account."""
        events = [event for place in self._find_kinds(_SCHEDULED, job) for event in self._events(place)]
        return {at for begun in recovery.Begun.find_all(events) for at in self._find(RECOVERY, begun.account)}

    def _events(self, place: Place) -> tuple[Event, ...]:
        found = self._read(place)
        return () if found is None else found[0].events

    def _get_time(self, place: Place) -> int:
        header = self._store.header(place.height)
        assert header is not None, "the index names only blocks that are here"
        return header.time_ms // 1_000

    def _replay(self, places: Iterable[Place]) -> Trail:
        trail = Trail()
        for place in sort_as_executed(places):
            if found := self._read(place):
                trail.note(*found, self._get_time(place))
        return trail


def _walk_refunds(program: Value) -> Iterator[str]:
    for call in filter(None, map(name_call, list_calls(program))):
        if call.name == "assets.refund_cash" and isinstance(hold := call.arguments["hold"], int):
            yield name_item(COUNT, hold)
