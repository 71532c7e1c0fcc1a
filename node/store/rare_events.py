"""The index of rare events: which transactions and jobs hold an event or a call of some kind.

Everything is rare but the payments, deposits and daily runs that make up most of a chain. Calls count like
events, because some acts of officers emit nothing, such as the first approval of a loan.

An entry is `contract u16 | key, 6 bytes | place | code u16`, where the code is the number of the event or
the method. Each event is found under three keys: its kind, its kind with an actor of its transaction, and its
subject, which is its first field. Keys are short and may collide, so a reader looks at the receipt.
"""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import Any, Final, NamedTuple

from node.store.environment import Peek, Txn
from node.store.history import PLACE_BYTES, decode_place, encode_place
from node.store.runs import RunIndex, append_run, find_entries
from node.store.tables import EVENT_RUNS
from protocol import codec
from protocol.chain.receipt import Event, Receipt
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.contracts import sched
from protocol.contracts.assets import cash, deposits, pay_list, payments
from protocol.contracts.charges import daily_job as charges
from protocol.contracts.charging.actions import Charged
from protocol.contracts.controls import requests
from protocol.contracts.controls.counter_records import ServedAtCounter
from protocol.contracts.controls.events import Declined
from protocol.contracts.ledger import holds
from protocol.contracts.lending import events as lending
from protocol.contracts.lending.records import ID as LENDING
from protocol.contracts.savings import interest
from protocol.contracts.savings import methods as savings
from protocol.contracts.savings.records import ID as SAVINGS
from protocol.contracts.teller import debits
from protocol.contracts.teller import deposits as teller
from protocol.errors import Rejected
from protocol.vm.declare import DeclaredMethod
from protocol.vm.events import EventRecord

CALL_BIT: Final = 1 << 15
"""In a code: it is the number of a method."""

_KEY_BYTES: Final = 6
_PREFIX_BYTES: Final = 2 + _KEY_BYTES
_ANYBODY: Final = b"\xff" * 4
EVENT_INDEX: Final = RunIndex(EVENT_RUNS, _PREFIX_BYTES, _PREFIX_BYTES + PLACE_BYTES + 2)


class Kind(NamedTuple):
    """An event or a method of a contract."""

    contract: int
    code: int


class Place(NamedTuple):
    """Where a transaction or a job stands. The jobs of a block sort after its transactions."""

    height: int
    position: int


def list_kinds(*declared: "type[EventRecord] | DeclaredMethod[Any, Any]") -> frozenset[Kind]:
    """Return the kinds of some events and methods."""
    return frozenset(
        Kind(one.contract, one.id | CALL_BIT)
        if isinstance(one, DeclaredMethod)
        else Kind(one.TYPE.contract, one.TYPE.id)
        for one in declared
    )


EVERYDAY: Final = list_kinds(
    *(payments.transfer, payments.transfer_many, payments.Transferred, pay_list.pay_list, pay_list.ListPaid),
    *(deposits.cash_in, deposits.ReceiptIssued, cash.CashedIn, teller.deposit, teller.Allocated),
    *(cash.cash_out, cash.cash_out_with_charges, cash.CashedOut),
    *(debits.issue_receipt, debits.DebitReceiptIssued, savings.deposit, savings.withdraw, savings.Moved),
    *(holds.Held, holds.Resolved, Charged, sched.Ran),
)
"""What is never indexed. A change of what is indexed needs a new `INDEX_VERSION` in `indexing.py`."""

_OF_DAILY_RUNS: Final = list_kinds(interest.Credited, lending.FellDue, charges.FellDue)
_PAYMENTS: Final = {(one.contract, one.id) for one in (payments.transfer, pay_list.pay_list)}
_CASH_WAITS, _CONFIRM_CASH, _SERVED, _DECLINED, _REQUEST = (
    list_kinds(one)
    for one in (cash.CashWaits, cash.confirm_cash, ServedAtCounter, Declined, requests.request)
)


def save_events(
    txn: Txn, height: int, transactions: Sequence[SignedTransaction], receipts: Sequence[Receipt]
) -> None:
    """Index a block. It is certified, so no content may raise here.

    Args:
        receipts: of its transactions and jobs.
    """
    entries: set[bytes] = set()
    for receipt in receipts:
        if receipt.index >= len(transactions):
            skipped = _list_routine(receipt.events) | _OF_DAILY_RUNS
            entries.update(_list_entries(receipt, (), (), skipped))
            continue
        tx: Any = transactions[receipt.index].tx
        if receipt.code or (len(calls := tx.program[1]) == 1 and calls[0][:2] in _PAYMENTS):
            if len(receipt.events) <= 1:
                continue
            calls = ()
        entries.update(_list_entries(receipt, calls, tx.actors, _list_routine(receipt.events)))
    append_run(txn, EVENT_INDEX, height, list(entries))


def _list_routine(events: Sequence[Event]) -> frozenset[Kind]:
    """Add to `EVERYDAY` what a receipt shows to be a withdrawal, or counter work without a witness."""
    skipped, present = EVERYDAY, {(event.contract, event.event) for event in events}

    def holds_event(record: type[EventRecord]) -> bool:
        return (record.TYPE.contract, record.TYPE.id) in present

    if holds_event(cash.CashWaits) and not holds_event(deposits.ReceiptIssued):
        skipped |= _CASH_WAITS
    if holds_event(cash.CashedOut) and not holds_event(cash.CashedIn):
        skipped |= _CONFIRM_CASH
    if holds_event(ServedAtCounter) and not any(one.witnesses for one in ServedAtCounter.find_all(events)):
        skipped |= _SERVED
    return skipped


def _list_entries(
    receipt: Receipt, calls: Sequence[Value], actors: Sequence[bytes], skipped: frozenset[Kind]
) -> Iterator[bytes]:
    place = encode_place(receipt.height, receipt.index)
    events = [(Kind(one.contract, one.event), one.fields) for one in receipt.events]
    for kind, values in (*events, *_walk_calls(calls)):
        if kind not in skipped:
            contract, code = kind.contract.to_bytes(2, "big"), kind.code.to_bytes(2, "big")
            keys = [actor[:4] + code for actor in (_ANYBODY, *actors)]
            keys += filter(None, map(_encode_subject, _select_subjects(kind, values)))
            yield from (contract + key + place + code for key in keys)


def _walk_calls(calls: Sequence[Value]) -> Iterator[tuple[Kind, tuple[Value, ...]]]:
    """Walk some calls with their arguments, and the calls of the requests that they file."""
    for kind, arguments in _read_calls(calls):
        yield kind, arguments
        if kind in _REQUEST and arguments and isinstance(program := arguments[0], bytes):
            with suppress(Rejected):
                match codec.decode(program, len(program)):
                    case (_, tuple(filed)):
                        yield from _read_calls(filed)


def _read_calls(calls: Sequence[Value]) -> Iterator[tuple[Kind, tuple[Value, ...]]]:
    for call in calls:
        match call:
            case (int(contract), int(method), _, tuple(arguments)) if 0 < contract < 1 << 16:
                yield Kind(contract, method % CALL_BIT | CALL_BIT), arguments


def _select_subjects(kind: Kind, values: tuple[Value, ...]) -> tuple[Value, ...]:
    """Return the first field. Loans and savings name their member second, and a refusal names its item."""
    if kind in _DECLINED:
        return values[1:2]
    return values[:2] if kind.contract in (LENDING, SAVINGS) else values[:1]


def _encode_subject(value: Value) -> bytes | None:
    if isinstance(value, int):
        return (value % (1 << 8 * _KEY_BYTES)).to_bytes(_KEY_BYTES, "big")
    return value[:_KEY_BYTES].ljust(_KEY_BYTES) if isinstance(value, bytes) else None


def find_kind(
    peek: Peek, kind: Kind, actor: bytes | None, below: Place, lowest: int, limit: int
) -> list[Place]:
    """Find the newest places of a kind between a height and a place, perhaps only those of one actor."""
    assert kind not in EVERYDAY, "it is not indexed"
    prefix = kind.contract.to_bytes(2, "big") + (actor or _ANYBODY)[:4] + kind.code.to_bytes(2, "big")
    entries = find_entries(peek, EVENT_INDEX, prefix, prefix + encode_place(*below), lowest)
    return [place for place in map(_read_place, islice(entries, limit)) if place.height >= lowest]


def find_subject(
    peek: Peek, contract: int, subject: int | bytes, kinds: Collection[Kind] | None, heights: range
) -> set[Place]:
    """Find the places at which a contract's events and calls name a subject; all of them without `kinds`."""
    key = _encode_subject(subject)
    assert key is not None
    prefix = contract.to_bytes(2, "big") + key
    entries = find_entries(peek, EVENT_INDEX, prefix, prefix + encode_place(heights.stop, 0), heights.start)
    wanted = (one for one in entries if kinds is None or (contract, int.from_bytes(one[-2:], "big")) in kinds)
    return {place for place in map(_read_place, wanted) if place.height in heights}


def _read_place(entry: bytes) -> Place:
    return Place(*decode_place(entry[_PREFIX_BYTES:-2]))
