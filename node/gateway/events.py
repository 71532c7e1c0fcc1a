"""Topics of subscriptions: their events block by block, from any cursor, without a gap.

A cursor is `height.index` of the last event that was received; reading goes on behind it, in order. Nothing
is queued: a follower that is slow reads later from the store, so no event is ever dropped. Subscriptions and
polling use the same reading.

Topics: `blocks`, `txs` (jobs too), `account:<address>` (the same for one account, with its entries),
`evidence` (who was convicted, and of what), `migration` (changes of epoch and upgrades of contracts, when
they are decided or called off; and every epoch, at the seal before it). `event_forms.py` has their forms.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from heapq import merge
from itertools import count, groupby
from operator import attrgetter
from typing import Final, NamedTuple, Self, TypeAlias

import msgspec

from node.client.json_values import parse_network_address, to_hex
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.account_rows import Row, walk_rows, write_rows
from node.gateway.event_forms import (
    BlockEvent,
    EpochEvent,
    EvidenceEvent,
    JobEvent,
    MigrationEvent,
    PostingEvent,
    TopicEvent,
    TxEvent,
)
from node.gateway.json_text import write_json
from node.gateway.redaction import find_own_part
from node.gateway.schemas import event_form, find_job, header_form, memo_text, program_form
from node.gateway.service import Call, ChainFacts
from node.store.records import TxPlace
from node.store.store import Store
from protocol.addresses import format_address
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import decode_signed
from protocol.contracts.registry.records import EpochCancelled, EpochDecided, UpgradeCancelled, UpgradeDecided
from protocol.params import JOB_INDEX_FIRST
from protocol.types import Address, Height

RETENTION_BLOCKS: Final = 100_000
EVENTS_MAX: Final = 200
"""Events read at once."""
SUBSCRIPTIONS_MAX: Final = 32
"""Topics that one connection may follow at once."""
ACCOUNT_PAGE: Final = 200
STEPS_MAX: Final = 1_000
"""Blocks or transactions that one reading looks at, about 50 us each."""
STRETCH_BLOCKS: Final = 64
RECEIPTS_PAGE: Final = 128
"""Receipts that a reading holds while it waits for its turn."""
INDEX_MAX: Final = (1 << 32) - 1
"""Behind every transaction and every job of a block."""
MIGRATION_EVENTS: Final = frozenset(
    (event.TYPE.contract, event.TYPE.id)
    for event in (EpochDecided, EpochCancelled, UpgradeDecided, UpgradeCancelled)
)
_CURSOR: Final = re.compile(r"([0-9]{1,15})\.([0-9]{1,10})", re.ASCII)
_CONTRACT_NUMBER: Final = re.compile(r"[0-9]{1,5}", re.ASCII)


class EventFilter(msgspec.Struct, forbid_unknown_fields=True, frozen=True):
    """Narrow a topic.

    Args:
        address: txs: only those that concern this account, which is the same as the topic `account`.
        contract: txs and account: only those that call this contract, or in which it posts to the account.
            It is a name, such as `assets`, or a number.
        ids: blocks: with the ids of their transactions.
    """

    address: str = ""
    contract: str = ""
    ids: bool = False


@dataclass(frozen=True, slots=True, order=True)
class Cursor:
    """A place in the chain: height and index of an event."""

    height: int
    index: int

    def __str__(self) -> str:
        return f"{self.height}.{self.index}"


@dataclass(frozen=True, slots=True)
class Topic:
    """A topic that is known, with its filter.

    Args:
        contracts: the name and the number of the filter's contract, since an event may show either.
    """

    name: str
    address: Address | None
    filter: EventFilter
    contracts: frozenset[str] = frozenset()

    def admits(self, contracts: set[str]) -> bool:
        """Return whether the filter lets an event of some contracts pass."""
        return not self.contracts or not self.contracts.isdisjoint(contracts)


def parse_topic(name: str, wanted: EventFilter | None, facts: ChainFacts) -> Topic:
    """Read the name of a topic.

    Raises:
        RpcFailure: chain.no_topic, rpc.bad_params.
        Rejected: BAD_ADDRESS.
    """
    wanted = wanted or EventFilter()
    address = parse_network_address(wanted.address, facts.hrp) if wanted.address else None
    contracts = _parse_contract(wanted.contract, facts) if wanted.contract else frozenset[str]()
    if name in ("blocks", "txs", "evidence", "migration"):
        return Topic(name, address, wanted, contracts)
    kind, __, text = name.partition(":")
    if kind != "account" or not text:
        raise RpcFailure("chain.no_topic", topic=name[:64])
    account = parse_network_address(text, facts.hrp)
    if address not in (None, account):
        raise RpcFailure("rpc.bad_params", detail=_("the filter names another account than the topic"))
    return Topic("account", account, wanted, contracts)


def _parse_contract(text: str, facts: ChainFacts) -> frozenset[str]:
    """Return the name and number of a contract. A gateway may lack a plugin, so any number is accepted."""
    numbers = {"kernel": 0} | {one.name: one.id for one in (*facts.registry.contracts, *facts.registry.newer)}
    if text not in numbers and not _CONTRACT_NUMBER.fullmatch(text):
        detail = _(
            "the filter names no contract: {name} is not one of {names}",
            name=text[:40],
            names=", ".join(sorted(numbers)),
        )
        raise RpcFailure("rpc.bad_params", detail=detail)
    number = numbers[text] if text in numbers else int(text)
    return frozenset({str(number), *[name for name in numbers if numbers[name] == number]})


def decode_cursor(text: str) -> Cursor:
    """Read the text of a cursor.

    Raises:
        RpcFailure: rpc.bad_params.
    """
    found = _CURSOR.fullmatch(text)
    if not found or int(found[2]) > INDEX_MAX:
        raise RpcFailure(
            "rpc.bad_params",
            detail=_("a cursor must have the form height.index"),
        )
    return Cursor(int(found[1]), int(found[2]))


def parse_cursor(text: str | None, head: Height, base: Height) -> Cursor:
    """Read a cursor; None stands behind everything that is committed now.

    Args:
        base: height of the snapshot that the store began with: events are kept above it.

    Raises:
        RpcFailure: chain.cursor_too_old, chain.cursor_ahead.
    """
    if text is None:
        return Cursor(head, INDEX_MAX)
    cursor = decode_cursor(text)
    oldest = max(0, head - RETENTION_BLOCKS, base + 1 if base else 0)
    if cursor.height > head:
        raise RpcFailure("chain.cursor_ahead", asked=text, height=head)
    if cursor.height < oldest:
        raise RpcFailure("chain.cursor_too_old", asked=text, oldest=f"{oldest}.0")
    return cursor


class Reading:
    """One page of the events behind a cursor up to a height, read in turns.

    Args:
        viewer: who sees only the own part of what concerns others; None for who reads everything.

    Attributes:
        reached: how far it came; it looks at `STEPS_MAX` blocks or transactions at most.
        is_end: whether that is the end for now.
    """

    def __init__(
        self, call: Call, topic: Topic, after: Cursor, viewer: Address | None, limit: int = EVENTS_MAX
    ) -> None:
        if topic.name in ("account", "txs") and topic.address is not None:
            self._steps = _account_events(call, topic, after, viewer)
        else:
            self._steps = _block_events(call.store, call.facts, topic, after, call.height)
        self._work = call.work
        self._events_left, self._steps_left = limit, STEPS_MAX
        self.reached = after
        self.is_end = False

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> tuple[Cursor, msgspec.Raw]:
        while self._events_left and self._steps_left:
            await self._work.turn()
            step = next(self._steps, None)
            if step is None:
                self.is_end = True
                break
            self._steps_left -= 1
            self.reached, event = step
            if event is not None:
                self._events_left -= 1
                written = msgspec.Raw(write_json(event))
                self._work.hold(self._work.held_bytes + len(written))
                return self.reached, written
        raise StopAsyncIteration


_Steps: TypeAlias = Iterator[tuple[Cursor, TopicEvent | None]]
"""Every place that was looked at, with the event that is there, if it is one of the topic."""


def _block_events(store: Store, facts: ChainFacts, topic: Topic, after: Cursor, head: Height) -> _Steps:
    for height in range(after.height, head + 1):
        header = store.header(height)
        if header is None:
            continue  # genesis has none
        if topic.name == "blocks":
            if after < Cursor(height, 0):
                event = BlockEvent(header_form(header))
                if topic.filter.ids:
                    event.ids = [to_hex(tx_id) for tx_id in store.tx_ids(height)]
                    event.jobs = [to_hex(run_id) for run_id in store.run_ids(height)]
                yield Cursor(height, 0), event
            continue
        if topic.name == "evidence":
            yield from _evidence_events(store, after, height)
        elif topic.name == "migration":
            yield from _migration_events(store, facts, after, height)
            if header.is_seal and after < Cursor(height, INDEX_MAX):
                yield Cursor(height, INDEX_MAX), _epoch_event(store, height)
        else:
            yield from _tx_events(store, facts, topic, after, height)
        yield Cursor(height, INDEX_MAX), None


def _evidence_events(store: Store, after: Cursor, height: int) -> _Steps:
    for index, evidence in enumerate(store.evidence(height)):
        if Cursor(height, index) <= after:
            continue
        record = store.epoch(evidence.epoch)
        place = None if record is None else record.index_of(evidence.accused)
        assert record is not None and place is not None, "a block convicts whom nobody knows"
        event = EvidenceEvent(
            record.validators[place].operator,
            to_hex(evidence.accused),
            evidence.kind.name.lower(),
            evidence.epoch,
            evidence.height,
            to_hex(evidence.compute_hash()),
        )
        yield Cursor(height, index), event


def _migration_events(store: Store, facts: ChainFacts, after: Cursor, height: int) -> _Steps:
    for cursor, receipt_bytes in _receipts_behind(store, after, height):
        receipt = decode_receipt(receipt_bytes)
        told = [
            event_form(event, facts)
            for event in receipt.events
            if (event.contract, event.event) in MIGRATION_EVENTS
        ]
        yield cursor, MigrationEvent(to_hex(receipt.tx_id), told) if told else None


def _epoch_event(store: Store, seal_height: int) -> EpochEvent:
    record = store.epoch_at(seal_height + 1)
    operators = [validator.operator for validator in record.validators]
    return EpochEvent(
        record.number, record.engine.name.lower(), record.first_height, operators, to_hex(record.decided_by)
    )


def _receipts_behind(store: Store, after: Cursor, height: int) -> Iterator[tuple[Cursor, bytes]]:
    for first, load in ((0, store.receipts), (JOB_INDEX_FIRST, store.run_receipts)):
        begin = max(0, after.index + 1 - first) if height == after.height else 0
        for at in count(begin, RECEIPTS_PAGE):
            page = load(height)[at : at + RECEIPTS_PAGE]
            for index, receipt_bytes in enumerate(page, first + at):
                yield Cursor(height, index), receipt_bytes
            if len(page) < RECEIPTS_PAGE:
                break


def _tx_events(store: Store, facts: ChainFacts, topic: Topic, after: Cursor, height: int) -> _Steps:
    for cursor, receipt_bytes in _receipts_behind(store, after, height):
        receipt = decode_receipt(receipt_bytes)
        event, contracts = _tx_event(store, facts, receipt, is_job=cursor.index >= JOB_INDEX_FIRST)
        yield cursor, event if topic.admits(contracts) else None


def _account_events(call: Call, topic: Topic, after: Cursor, viewer: Address | None) -> _Steps:
    """Walk the transactions of an account and its entries together, since either can lack the other."""
    assert topic.address is not None
    entries = (
        _Stop(Cursor(height, index), None, rows)
        for height, index, rows in walk_rows(call, topic.address, after.height + (after.index == INDEX_MAX))
        if Cursor(height, index) > after
    )
    cursor_of = attrgetter("cursor")
    stops = merge(_walk_places(call, topic.address, after), entries, key=cursor_of)
    for cursor, group in groupby(stops, cursor_of):
        together = list(group)
        place, rows = together[0].place, together[-1].rows
        # The hundreds of a posting code are the number of its contract, and a plugin posts under its number.
        contracts = {str(number) for row in rows for number in (row.posting.code // 100, row.posting.code)}
        event = None
        if place is not None:
            event, called = _show_own_part(call, place, viewer)
            contracts |= called
        if (event is None and not rows) or not topic.admits(contracts):
            yield cursor, None
        elif event is None:
            yield cursor, _posting_event(call, cursor, rows)
        else:
            event.rows = write_rows(call, rows)
            yield cursor, event


def _posting_event(call: Call, cursor: Cursor, rows: list[Row]) -> PostingEvent:
    is_job = cursor.index >= JOB_INDEX_FIRST
    ids = call.store.run_ids(cursor.height) if is_job else call.store.tx_ids(cursor.height)
    # What a block does by itself has the index 0, also if the block has no transaction.
    posted_by = to_hex(ids[cursor.index % JOB_INDEX_FIRST] if ids else bytes(32))
    return PostingEvent(posted_by, cursor.index, ok=True, code=0, events=[], rows=write_rows(call, rows))


class _Stop(NamedTuple):
    """A transaction of an account, or the entries of one. With neither, it only says how far a walk came."""

    cursor: Cursor
    place: TxPlace | None
    rows: list[Row]


def _walk_places(call: Call, address: Address, after: Cursor) -> Iterator[_Stop]:
    """Walk an account's transactions by stretches of the chain, shorter ones where there are many."""
    head, low, span = call.height, after, STRETCH_BLOCKS
    while low < Cursor(head, INDEX_MAX):
        top = min(head, low.height + span)
        places = _find_between(call.store, address, low, top)
        if places is None:
            span = (top - low.height) // 2
        else:
            yield from (_Stop(Cursor(place.height, place.index), place, []) for place in places)
            low, span = Cursor(top, INDEX_MAX), 2 * span
        yield _Stop(low, None, [])


def _show_own_part(call: Call, place: TxPlace, viewer: Address | None) -> tuple[TxEvent | JobEvent, set[str]]:
    """Return what a viewer sees of a transaction or job, and the contracts that it shows."""
    found = call.store.receipt(place.tx_id)
    assert found is not None, "an indexed transaction has a receipt"
    receipt = decode_receipt(found[2])
    event, contracts = _tx_event(call.store, call.facts, receipt, is_job=place.is_job)
    own = find_own_part(call, viewer, receipt)
    if own is None:
        event.events = [event_form(one, call.facts) for one in receipt.events]
        return event, contracts
    event.events, event.legs = own.events, own.legs
    if isinstance(event, TxEvent):
        event.actors, event.program, event.memo = [], [], ""
    return event, {one.contract for one in own.events}


def _find_between(store: Store, address: Address, low: Cursor, top: int) -> list[TxPlace] | None:
    """List an account's transactions behind a cursor up to a height; the index runs from new to old.

    None when they fill a page, and the stretch can be halved.
    """
    places: list[TxPlace] = []
    before = (top + 1, 0)
    while True:
        page = store.account_transactions(address, before, ACCOUNT_PAGE)
        newer = [place for place in page if Cursor(place.height, place.index) > low]
        places += newer
        if len(newer) < ACCOUNT_PAGE:
            return places[::-1]
        if top > low.height + 1:
            return None
        before = (newer[-1].height, newer[-1].index)


def _tx_event(
    store: Store, facts: ChainFacts, receipt: Receipt, *, is_job: bool
) -> tuple[TxEvent | JobEvent, set[str]]:
    """Return the event of a transaction with the contracts that it calls, or of a job with those it ran."""
    result = (to_hex(receipt.tx_id), receipt.index, receipt.is_ok, receipt.code)
    if is_job:
        job, owner = find_job(receipt)
        events = [event_form(event, facts) for event in receipt.events]
        run = JobEvent(*result, job, None if owner is None else format_address(owner, facts.hrp), events)
        return run, {event.contract for event in events}
    found = store.transaction(receipt.tx_id)
    assert found is not None, "an indexed transaction is in its block"
    tx = decode_signed(found[2], facts.genesis_hash).tx
    actors = [format_address(actor, facts.hrp) for actor in tx.actors]
    program = program_form(tx.program, actors, facts)
    return TxEvent(*result, actors, program, memo_text(tx.memo)), {call.contract for call in program}
