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
from node.client.instructions import list_calls
from node.gateway.redaction import Parties, list_legs
from node.gateway.service import Call
from protocol.chain.receipt import Event, Receipt, decode_receipt
from protocol.chain.transaction import Transaction, decode_signed
from protocol.codec import Value
from protocol.contracts.controls import requests
from protocol.contracts.controls.events import Approved, Executed, Requested
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import list_accounts
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart
from protocol.params import JOB_INDEX_FIRST
from protocol.types import Address, Height, TxId
from protocol.vm.view import View

_IN_CUSTODY: Final = (Chart.BANK, Chart.CASH)
"""A teller's till and a custodian's bank account are the co-op's."""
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

    Cost: their transactions, and the receipts of all later blocks, which show who has left office since.
    """

    def __init__(self, call: Call, heights: range) -> None:
        self._call, self._heights, self._base = call, heights, call.store.base()
        self._filings: dict[int, Filing] = {}
        self._counted: dict[tuple[int, int], list[PlacedAct]] = defaultdict(list)
        self._declared = exceptions.index_duties(call.facts.registry)
        with call.view() as view:
            present = Officers(view)
            self._officers = {*present.roles, *present.founders}
            for act in list_counted_acts(view, heights):
                self._counted[act.height, act.row.index].append(act)

    def walk(self) -> Iterator[Entry | None]:
        """Yield the entries, oldest first, and None wherever else the caller may pause."""
        yield from self._look_back()
        for (height, _), acts in sorted(self._counted.items()):
            if height <= self._base:
                yield Entry(acts[0].row.time, acts, list(dict.fromkeys(act.duty for act in acts)))
        for height in range(max(self._heights.start, self._base + 1), self._heights.stop):
            yield from map(self._read, self._list_receipts(height))
            yield None
        assert all(height <= self._base for height, _ in self._counted), "each counted act has its receipt"

    def _list_receipts(self, height: int) -> list[Receipt]:
        store = self._call.store
        return list(map(decode_receipt, (*store.run_receipts(height), *store.receipts(height))))

    def _find_transaction(self, receipt: Receipt) -> Transaction | None:
        found = None if receipt.index >= JOB_INDEX_FIRST else self._call.store.transaction(receipt.tx_id)
        return None if found is None else decode_signed(found[2], self._call.facts.genesis_hash).tx

    def _look_back(self) -> Iterator[None]:
        """Find who has held an office, and who filed and approved the requests that ran in the period."""
        unfiled: set[int] = set()
        for height in range(self._call.height, self._base, -1):
            if height < self._heights.start and not unfiled:
                break
            with self._call.view() as view:
                for receipt in reversed(self._list_receipts(height)):
                    if height >= self._heights.start:
                        self._officers.update(exceptions.list_former_officers(view, receipt.events))
                    if height in self._heights:
                        unfiled.update(one.request for one in Executed.find_all(receipt.events))
                    self._note_filings(receipt, unfiled)
            yield None
        with self._call.view() as view:
            self._officers.update(list_accounts(view, self._officers))

    def _note_filings(self, receipt: Receipt, unfiled: set[int]) -> None:
        for approval in reversed(Approved.find_all(receipt.events)):
            if approval.request in unfiled:
                filing = self._filings.setdefault(approval.request, Filing())
                filing.approves.setdefault(approval.signer, approval.approves)
        for filed in Requested.find_all(receipt.events):
            if filed.request in unfiled:
                unfiled.remove(filed.request)
                filing, tx = (
                    self._filings.setdefault(filed.request, Filing()),
                    self._find_transaction(receipt),
                )
                filing.approves[filed.maker] = True
                for call, result in zip(list_calls(tx.program), receipt.results, strict=True) if tx else ():
                    match call:
                        case (requests.request.contract, requests.request.id, _, (bytes(program), _)):
                            filing.calls += list_calls(program) if result == filed.request else ()

    def _read(self, receipt: Receipt) -> Entry | None:
        if not receipt.is_ok:
            return None
        events, tx = receipt.events, self._find_transaction(receipt)
        filings = [self._filings.get(one.request, Filing()) for one in Executed.find_all(events)]
        made = [*(list_calls(tx.program) if tx else ()), *[call for one in filings for call in one.calls]]
        with self._call.view() as view:
            calls = exceptions.list_effective_calls(view, made, events)
            earlier = list(exceptions.list_item_signers(view, events))
            postings = list(self._list_own_postings(view, receipt))
            own = list(self._list_own_events(view, receipt, {one.officer for one in postings}))
        counted = self._counted.pop((receipt.height, receipt.index), [])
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
                for owner in owners & self._officers if name.class_ not in _IN_CUSTODY else ():
                    yield OwnPosting(owner, name.class_, name.asset, sign * leg.row.amount)
