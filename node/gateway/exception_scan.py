"""Reads the exceptions of a period from its receipts, its journal rows and the acts that the gate counted.

A transaction or job is listed if it holds an officer's act that is not routine, an event that has a heading,
or an event or posting on the account of somebody who has been an officer since the period began. Nothing
limits the length of the list.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple

from node.backoffice.controls import exceptions
from node.backoffice.controls.review import PlacedAct, list_counted_acts
from node.backoffice.controls.trail_search import read_place, sort_as_executed
from node.client.instructions import list_calls
from node.gateway.exception_suspects import IN_CUSTODY, walk_suspects
from node.gateway.redaction import Parties, list_legs
from node.gateway.service import Call
from node.store.rare_events import Place, list_kinds
from protocol.chain.receipt import Event, Receipt
from protocol.chain.transaction import Transaction
from protocol.codec import Value
from protocol.contracts.controls import requests
from protocol.contracts.controls.events import Approved, Executed, Requested
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import list_accounts
from protocol.contracts.controls.records import ID as CONTROLS
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart
from protocol.params import JOB_INDEX_FIRST
from protocol.types import Address, Height, TxId
from protocol.vm.view import View

_OF_FILINGS: Final = list_kinds(Requested, Approved)
_OF_LOANS: Final = (Chart.LOANS, Chart.INTEREST_RECEIVABLE, Chart.PENALTIES_RECEIVABLE)


class OwnPosting(NamedTuple):
    """A posting on an officer's account. A credit is positive."""

    officer: Address
    account_class: int
    asset: int
    amount: int


@dataclass(slots=True)
class Filing:
    """The calls of a request, and its maker and approvers."""

    calls: tuple[Value, ...] = ()
    approves: dict[Address, bool] = field(default_factory=dict)


@dataclass(slots=True)
class Entry:
    """A transaction or job that is listed. It has no `tx_id` if this node lacks its block.

    Args:
        duties: of its acts that are not routine.
        calls: what it did. A request that ran stands for the approval that completed it.
        own_events: those without a heading that concern an officer's own accounts.
    """

    time: int
    counted: list[PlacedAct]
    duties: list[int]
    tx_id: TxId | None = None
    events: tuple[Event, ...] = ()
    signers: tuple[Address, ...] = ()
    approvers: tuple[Address, ...] = ()
    calls: tuple[Value, ...] = ()
    postings: list[OwnPosting] = field(default_factory=list)
    own_events: list[Event] = field(default_factory=list)


class ExceptionScan:
    """One reading of some blocks.

    Cost: the rare events of these blocks, and what they have posted to officers' own accounts.
    """

    def __init__(self, call: Call, heights: range) -> None:
        self._call, self._heights, self._base = call, heights, call.store.base()
        self._index = call.store.index
        self._counted: dict[Place, list[PlacedAct]] = defaultdict(list)
        self._declared = exceptions.index_duties(call.facts.registry)
        with call.view() as view:
            present = Officers(view)
            self._officers = {*present.roles, *present.founders}
            for act in list_counted_acts(view, heights):
                self._counted[Place(act.height, act.row.index)].append(act)

    def walk(self) -> Iterator[Entry | None]:
        """Yield the entries, oldest first, and None wherever else the caller may pause."""
        yield from self._find_former_officers()
        for (height, _), acts in sorted(self._counted.items()):
            if height <= self._base:
                yield Entry(acts[0].row.time, acts, list(dict.fromkeys(act.duty for act in acts)))
        places = {place for place in self._counted if place.height > self._base}
        stored = range(max(self._heights.start, self._base + 1), self._heights.stop)
        for some in walk_suspects(self._call, stored, self._officers, self._declared):
            places.update(some)
            yield None
        for place in sort_as_executed(places):
            found = self._read_place(place)
            yield None if found is None else self._read(*found)
        assert all(height <= self._base for height, _ in self._counted), "each counted act has its receipt"

    def _read_place(self, place: Place) -> tuple[Receipt, Transaction | None] | None:
        return read_place(self._call.store, self._call.facts.genesis_hash, place)

    def _find_former_officers(self) -> Iterator[None]:
        """Add who has left office since the period began, and the other accounts of all officers."""
        since = range(self._heights.start, self._call.height + 1)
        for place in self._index.walk(exceptions.OF_FORMER_OFFICERS, since):
            if found := self._read_place(place):
                with self._call.view() as view:
                    self._officers.update(exceptions.list_former_officers(view, found[0].events))
            yield None
        with self._call.view() as view:
            self._officers.update(list_accounts(view, self._officers))

    def _find_filing(self, request: int) -> Filing:
        """Find who filed and approved a request that has run, the last approval first."""
        filing, heights = Filing(), range(self._heights.stop)
        places = sort_as_executed(self._index.find_about(CONTROLS, request, heights, _OF_FILINGS))
        for receipt, tx in filter(None, map(self._read_place, reversed(places))):
            for approval in reversed(Approved.find_all(receipt.events)):
                if approval.request == request:
                    filing.approves.setdefault(approval.signer, approval.approves)
            for filed in [one for one in Requested.find_all(receipt.events) if one.request == request]:
                filing.approves[filed.maker] = True
                for call, result in zip(list_calls(tx.program), receipt.results, strict=True) if tx else ():
                    match call:
                        case (requests.request.contract, requests.request.id, _, (bytes(program), _)):
                            filing.calls += list_calls(program) if result == request else ()
        return filing

    def _read(self, receipt: Receipt, tx: Transaction | None) -> Entry | None:
        events = receipt.events
        filings = [self._find_filing(one.request) for one in Executed.find_all(events)]
        made = [*(list_calls(tx.program) if tx else ()), *[call for one in filings for call in one.calls]]
        with self._call.view() as view:
            calls = exceptions.list_effective_calls(view, made, events)
            earlier = list(exceptions.list_item_signers(view, events))
            postings = list(self._list_own_postings(view, receipt))
            own = list(self._list_own_events(view, receipt, {one.officer for one in postings}))
        counted = self._counted.pop(Place(receipt.height, receipt.index), [])
        duties = [*[act.duty for act in counted], *exceptions.list_judged_duties(events)]
        duties = duties or exceptions.list_declared_duties(self._declared, calls, events)
        if not (duties or postings or own or any(map(exceptions.classify, events))):
            return None
        time, signers = self._call.time_ms_of(Height(receipt.height)) // 1_000, tx.actors if tx else ()
        earlier += [who for one in filings for who in reversed(one.approves) if one.approves[who]]
        approvers = tuple(who for who in dict.fromkeys(earlier) if who not in signers)
        duties = list(dict.fromkeys(duties))
        # An officer's private transaction may pay other members too, whom the report does not name.
        shown = calls if duties else exceptions.list_witnessed_calls(calls, events)
        return Entry(time, counted, duties, receipt.tx_id, events, signers, approvers, shown, postings, own)

    def _list_own_events(self, view: View, receipt: Receipt, posted_to: set[Address]) -> Iterator[Event]:
        parties = Parties(self._call, view)
        for event in receipt.events if receipt.index < JOB_INDEX_FIRST else ():
            customers = exceptions.list_customers(event, parties.of_event, posted_to)
            if self._officers & customers and exceptions.classify(event) is None:
                yield event

    def _list_own_postings(self, view: View, receipt: Receipt) -> Iterator[OwnPosting]:
        """List the postings on officers' accounts and loans, except a loan's daily accruals."""
        legs = list_legs(self._call.store, receipt.height, receipt.index)
        parties = Parties(self._call, view)
        for leg in legs:
            for sign, account in zip((-1, 1), leg.accounts, strict=True):
                name, owners = AccountName.from_key(account), parties.of_account(account)
                if name.class_ in _OF_LOANS and receipt.index < JOB_INDEX_FIRST:
                    owners = parties.of_posting(replace(leg.row, contra=account))
                for owner in owners & self._officers if name.class_ not in IN_CUSTODY else ():
                    yield OwnPosting(owner, name.class_, name.asset, sign * leg.row.amount)
