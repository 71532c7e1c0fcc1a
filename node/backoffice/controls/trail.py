"""Who filed, signed and decided each item of the worklist, and when.

The state forgets a request once it has run, and keeps no time of a signature. So the trail is read from the
transactions and jobs that concern an item, which `trail_search.py` finds.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from node.backoffice.controls.queue import (
    JOURNAL,
    LOAN,
    PAYMENT,
    PROGRAM,
    REQUEST,
    SOURCE_NAMES,
    Stake,
    name_item,
)
from node.backoffice.controls.worklist import APPROVING_CALLS, COUNT, RECOVERY
from node.backoffice.reminders.standing import encode_call
from node.client.instructions import NamedCall, list_calls, name_call
from protocol.chain.receipt import Receipt
from protocol.chain.transaction import Transaction
from protocol.codec import Value
from protocol.contracts import recovery, sched
from protocol.contracts.acts import DutyKind, Step
from protocol.contracts.assets.cash import CashWaits
from protocol.contracts.assets.deposits import ReceiptIssued
from protocol.contracts.controls import events as controls
from protocol.contracts.controls.treasury_items import read_approval
from protocol.contracts.directory.entries import FileChanged
from protocol.contracts.lending import events as lending
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.treasury import bookings, spending
from protocol.contracts.treasury.records import PaymentState
from protocol.types import Address
from protocol.vm.contract import compute_contract_address

DONE: Final = "done"
REJECTED: Final = "rejected"
EXPIRED: Final = "expired"

_RECOVERY_ADDRESS: Final = compute_contract_address("recovery")
_FILING_CALLS: Final = {
    "controls.request": REQUEST,
    "multisig.propose": PROGRAM,
    "treasury.request": PAYMENT,
    "treasury.book": JOURNAL,
    "treasury.book_dated": JOURNAL,
}
_WITHDRAWING_CALLS: Final = {
    "controls.withdraw": (REQUEST, "request"),
    "multisig.revoke": (PROGRAM, "pending"),
}
_OF_PAYMENTS: Final = {PaymentState.PAID: DONE, PaymentState.REJECTED: REJECTED}
_OF_LOANS: Final = {LoanStatus.APPROVED: DONE, LoanStatus.REJECTED: REJECTED}
_OF_PROGRAMS: Final = {PendingState.EXECUTED: DONE, PendingState.CANCELLED: REJECTED}


class Decision(NamedTuple):
    """How an item ended. `by` is None if the chain ended it, after a waiting period or at its expiry."""

    outcome: str
    by: Address | None
    time: int


class Decline(NamedTuple):
    """An officer's refusal of an item, or their vote against a resolution."""

    item: str
    event: controls.Declined
    time: int


@dataclass(slots=True)
class Record:
    """What a trail knows of an item. It lacks the maker and the program if it has not seen the filing.

    Args:
        memo: of the transaction that filed it.
        documents: the digests of the notes and attachments that were put on file in that transaction.
        stakes: of a pending deposit, whose call names neither its member nor its amount.
        against: the reason of each officer who has declined it.
        serves: of a request that only collects the signatures of a payment or a journal entry, the name of
            that item; empty if its transaction leaves open which one.
    """

    source: str
    number: int
    maker: Address | None = None
    filed: int = 0
    program: bytes = b""
    signed: dict[Address, int] = field(default_factory=dict)
    decision: Decision | None = None
    is_resolution: bool = False
    memo: bytes = b""
    documents: tuple[bytes, ...] = ()
    stakes: tuple[Stake, ...] = ()
    against: dict[Address, str] = field(default_factory=dict)
    serves: str | None = None

    @property
    def name(self) -> str:
        """Return the name of its item."""
        return name_item(self.source, self.number)

    def involves(self, account: Address) -> bool:
        """Return whether an account has filed, signed or decided it."""
        return account in (self.maker, *self.signed, *self.against, self.decision and self.decision.by)


@dataclass(slots=True)
class Trail:
    """The records that some transactions and jobs have made, by name."""

    records: dict[str, Record] = field(default_factory=dict)
    recoveries: dict[bytes, int] = field(default_factory=dict)

    def note(self, receipt: Receipt, tx: Transaction | None, time: int) -> None:
        """Note the next transaction or job, which has succeeded."""
        by = None if tx is None else self._note_calls(tx, receipt, time)
        self._note_waiting(receipt, time)
        self._note_votes(receipt, time)
        for source, number, outcome in _list_outcomes(receipt):
            self._open(source, number).decision = Decision(outcome, by, time)
        steps = [one.step for one in controls.Countersigned.find_all(receipt.events)]
        for one in controls.Executed.find_all(receipt.events):
            for record in (self._open(REQUEST, one.request), self._open_served(one.request)):
                record.is_resolution |= Step.BOARD in steps
            self._note_carried(self._open(REQUEST, one.request))
        for ended in recovery.Finished.find_all(receipt.events):
            if (job := self.recoveries.pop(ended.account, 0)) and not ended.recovered:
                self._open(RECOVERY, job).decision = Decision(EXPIRED, None, time)

    def _note_calls(self, tx: Transaction, receipt: Receipt, time: int) -> Address | None:
        """Note the filings and signatures of a transaction; returns who made its last call."""
        actor, touched = None, list[str]()
        for instruction, result in zip(list_calls(tx.program), receipt.results, strict=True):
            match instruction, name_call(instruction):
                case (_, _, int(at), _), NamedCall() as call if 0 <= at < len(tx.actors):
                    actor = tx.actors[at]
                    if record := self._note_filing(instruction, call, result, actor, time):
                        changes = FileChanged.find_all(receipt.events)
                        record.memo = tx.memo
                        record.documents = tuple([one.commitment for one in changes if one.commitment])
                    self._note_signature(call, actor, time)
                    touched += _name_spending(call, result)
        if touched:
            self._note_serving(receipt, list(dict.fromkeys(touched)))
        return actor

    def _note_serving(self, receipt: Receipt, items: list[str]) -> None:
        """Note the requests that calls of `treasury` have filed for their items, in the same order."""
        filed = [self._open(REQUEST, one.request) for one in controls.Requested.find_all(receipt.events)]
        unnamed = [record for record in filed if not record.program]
        for at, record in enumerate(unnamed):
            record.serves = items[at] if len(items) == len(unnamed) else ""

    def _note_votes(self, receipt: Receipt, time: int) -> None:
        """Note who has signed or declined a request, under the name of the item that it serves."""
        for filed in controls.Requested.find_all(receipt.events):
            self._open_served(filed.request).signed.setdefault(filed.maker, time)
        for one in controls.Approved.find_all(receipt.events):
            record = self._open_served(one.request)
            if one.approves:
                record.signed[one.signer] = time
                record.against.pop(one.signer, None)
            else:
                record.signed.pop(one.signer, None)
        for event in controls.Declined.find_all(receipt.events):
            source = SOURCE_NAMES[event.source]
            record = (
                self._open_served(event.number) if source == REQUEST else self._open(source, event.number)
            )
            record.against[event.by] = event.reason
            record.is_resolution |= not event.has_ended

    def _open_served(self, request: int) -> Record:
        record = self._open(REQUEST, request)
        return self.records.get(record.serves or "", record)

    def _note_filing(
        self, instruction: Value, call: NamedCall, result: Value, by: Address, time: int
    ) -> Record | None:
        number = result[0] if isinstance(result, tuple) and result else result
        if call.name not in _FILING_CALLS or not isinstance(number, int):
            return None
        record, program = self._open(_FILING_CALLS[call.name], number), call.arguments.get("program")
        record.maker, record.filed = by, time
        record.is_resolution = call.arguments.get("as_founding_board") is True
        record.program = program if isinstance(program, bytes) else encode_call(instruction)
        if record.source == REQUEST and not record.is_resolution and (item := read_approval(record.program)):
            record.serves = name_item(SOURCE_NAMES[item.source], item.number)
            self._open(SOURCE_NAMES[item.source], item.number)
        if record.source in (REQUEST, PROGRAM):
            record.signed[by] = time
        return record

    def _note_signature(self, call: NamedCall, by: Address, time: int) -> None:
        account = call.arguments.get("account")
        if call.name == "recovery.confirm" and isinstance(account, bytes) and account in self.recoveries:
            record = self._open(RECOVERY, self.recoveries[account])
            record.signed[by], record.decision = time, Decision(DONE, by, time)
        elif call.name == "assets.refund_cash" and (counted := self._find_count(call)):
            counted.decision = Decision(REJECTED, by, time)
        elif APPROVING_CALLS.get(call.name, ("",))[0] == COUNT:
            if counted := self._find_count(call):
                counted.signed[by], counted.decision = time, Decision(DONE, by, time)
        elif found := APPROVING_CALLS.get(call.name) or _WITHDRAWING_CALLS.get(call.name):
            source, number = found[0], call.arguments[found[1]]
            if isinstance(number, int) and call.name in APPROVING_CALLS:
                self._open(source, number).signed[by] = time
            elif isinstance(number, int):
                self._open(source, number).signed.pop(by, None)

    def _find_count(self, call: NamedCall) -> Record | None:
        """Return the pending deposit that a call names. The same methods also serve withdrawals."""
        hold = call.arguments["hold"]
        return self.records.get(name_item(COUNT, hold)) if isinstance(hold, int) else None

    def _note_waiting(self, receipt: Receipt, time: int) -> None:
        """Note the deposits and recoveries that have begun to wait for a second person."""
        events = receipt.events
        for cash in CashWaits.find_all(events) if ReceiptIssued.find_all(events) else ():
            record = self._open(COUNT, cash.hold)
            record.maker, record.filed, record.signed = cash.cashier, time, {cash.cashier: time}
            record.stakes = (Stake(DutyKind.CASH_IN, (cash.member,), cash.asset, cash.amount),)
        jobs = [one.job for one in sched.Scheduled.find_all(events) if one.owner == _RECOVERY_ADDRESS]
        for begun, job in zip(recovery.Begun.find_all(events), jobs, strict=False):
            record, self.recoveries[begun.account] = self._open(RECOVERY, job), job
            record.maker, record.filed, record.signed = begun.begun_by, time, {begun.begun_by: time}
            record.program = encode_call(recovery.confirm.instruction(begun.account))

    def _note_carried(self, request: Record) -> None:
        """Credit the signers of a request that has run with the approvals that it carried."""
        for call in filter(None, map(name_call, list_calls(request.program) if request.program else ())):
            for signer, signed_at in request.signed.items():
                self._note_signature(call, signer, signed_at)

    def _open(self, source: str, number: int) -> Record:
        return self.records.setdefault(name_item(source, number), Record(source, number))


def _name_spending(call: NamedCall, result: Value) -> list[str]:
    """Name the payment or journal entry that a call asks for or approves, if any."""
    source, argument = APPROVING_CALLS.get(call.name) or (_FILING_CALLS.get(call.name, ""), "")
    number = call.arguments.get(argument, result)
    return [name_item(source, number)] if source in (PAYMENT, JOURNAL) and isinstance(number, int) else []


def _list_outcomes(receipt: Receipt) -> Iterator[tuple[str, int, str]]:
    events = receipt.events
    yield from ((REQUEST, one.request, DONE) for one in controls.Executed.find_all(events))
    yield from ((REQUEST, one.request, REJECTED) for one in controls.Rejected.find_all(events))
    yield from ((REQUEST, one.request, EXPIRED) for one in controls.Expired.find_all(events))
    for closed in multisig.Closed.find_all(events):
        yield PROGRAM, closed.pending, _OF_PROGRAMS.get(closed.state, EXPIRED)
    for payment in spending.Decided.find_all(events):
        if payment.state in _OF_PAYMENTS:
            yield PAYMENT, payment.payment, _OF_PAYMENTS[payment.state]
    for entry in bookings.BookingTurned.find_all(events):
        if entry.state in _OF_PAYMENTS:
            yield JOURNAL, entry.booking, _OF_PAYMENTS[entry.state]
    at_once = {one.loan for one in lending.Asked.find_all(events)}  # The policy decided, so it never waited.
    for loan in lending.Decided.find_all(events):
        if loan.status in _OF_LOANS and loan.loan not in at_once:
            yield LOAN, loan.loan, _OF_LOANS[loan.status]
