"""What makes a transaction an exception, and under which heading it is reported.

Officers' acts are known from what the gate recorded and from the duties that methods declare, so a new method
is reported without a change here. The events with a heading are also reported when a vote or a member causes
them.
"""

from collections.abc import Callable, Iterator, Sequence, Set
from typing import Final

from node.store.rare_events import list_kinds
from protocol.chain.receipt import Event
from protocol.codec import Value
from protocol.contracts import auth, recovery, sched
from protocol.contracts.acts import DutyKind
from protocol.contracts.assets import cash, deposits, freezes, issue, payments, till_work
from protocol.contracts.assets.pay_list import ListPaid
from protocol.contracts.bank import statements
from protocol.contracts.charges import waivers as charges
from protocol.contracts.controls import events as controls
from protocol.contracts.controls import requests
from protocol.contracts.controls.counter_records import LetterRestored, LetterStopped, ServedAtCounter
from protocol.contracts.controls.guard import find_control
from protocol.contracts.controls.key_records import KeysUnconfirmed
from protocol.contracts.lending import events as lending
from protocol.contracts.lending.cancellation import DisbursementCancelled
from protocol.contracts.lending.claim_release import ClaimReleased
from protocol.contracts.lending.records import ID as LENDING
from protocol.contracts.members import roles
from protocol.contracts.members.methods import EstateEvent
from protocol.contracts.members.records import MemberStatus, get_member
from protocol.contracts.members.status import Changed
from protocol.contracts.restrictions import KeysRestored
from protocol.contracts.savings.records import ID as SAVINGS
from protocol.contracts.shares.records import ID as SHARES
from protocol.contracts.teller import claims as teller_claims
from protocol.contracts.teller import reversals as teller
from protocol.contracts.teller.paper import PaperReceiptEntered
from protocol.contracts.treasury import bookings, spending
from protocol.contracts.treasury.bookings import BookingTurned
from protocol.contracts.treasury.records import PaymentState
from protocol.contracts.treasury.value_dates import DateMoved
from protocol.contracts.voting.records import ID as VOTING
from protocol.types import Address
from protocol.vm.contract import Registry
from protocol.vm.events import EventRecord
from protocol.vm.view import View

OWN_ACCOUNTS: Final = "own_accounts"
ACTS: Final = "acts"
"""The heading of an officer's act that has no other."""

_EVENTS: Final[dict[str, tuple[type[EventRecord], ...]]] = {
    "waivers": (controls.Waived, lending.Forgave, charges.Waived),
    "stops": (controls.Stopped, controls.StopEnded),
    "appointments": (
        roles.RoleGranted,
        roles.RoleTurned,
        auth.RoleGranted,
        auth.RoleRevoked,
        issue.CashierSet,
    ),
    "reversals": (
        lending.Reversed,
        lending.Backdated,
        lending.Rescheduled,
        lending.ChargedOff,
        DisbursementCancelled,
        ClaimReleased,
        deposits.CashRefunded,
        teller.Reversed,
        PaperReceiptEntered,
        teller_claims.WrittenOff,
    ),
    "value_dates": (DateMoved,),
    "streams": (spending.Streamed,),
    "status": (EstateEvent, freezes.Frozen),
    "keys": (
        auth.PolicySet,
        recovery.Begun,
        recovery.Cancelled,
        recovery.Finished,
        controls.Marked,
        KeysUnconfirmed,
        KeysRestored,
        LetterStopped,
        LetterRestored,
    ),
}
_HEADINGS: Final = {
    (record.TYPE.contract, record.TYPE.id): heading
    for heading, records in _EVENTS.items()
    for record in records
}
_IMPOSED: Final = (MemberStatus.SUSPENDED, MemberStatus.DECEASED, MemberStatus.EXPELLED)
_PASSED: Final = (PaymentState.APPROVED, PaymentState.PAID)
_DAILY_WORK: Final = (DutyKind.ROUTINE, DutyKind.CASH_IN)
"""Reported only if the gate has asked for a second officer."""
_ONCE_UNJUDGED: Final = {
    "bank.post_confirmed": DutyKind.BANK_CREDIT,
    "directory.set_record": DutyKind.CONTACT_CHANGE,
}
"""Acts that the first version of `controls` lets pass without a trace."""
_OF_THE_QUEUE: Final = (
    requests.request,
    requests.approve,
    requests.execute,
    statements.post,
    spending.request,
    spending.approve,
    bookings.book,
    bookings.book_dated,
    bookings.approve_booking,
)
REPORTED: Final = list_kinds(
    *[record for records in _EVENTS.values() for record in records],
    *(BookingTurned, till_work.CashCounted, Changed, ServedAtCounter),
    *(controls.Countersigned, controls.Executed, spending.Requested, spending.Decided),
)
"""The events that can make a transaction an exception, whoever has signed it."""
OF_FORMER_OFFICERS: Final = list_kinds(
    roles.RoleTurned, auth.RoleRevoked, issue.CashierSet, controls.Stopped, controls.MembershipLinked
)
"""The events that `list_former_officers` reads."""


def classify(event: Event) -> str | None:
    """Return the heading of an event that is reported whomever it concerns; None for any other."""
    if any(one.state == PaymentState.PAID for one in BookingTurned.find_all([event])):
        return "journal_entries"
    if any(one.shortage or one.excess for one in till_work.CashCounted.find_all([event])):
        return "journal_entries"
    if any(one.duty == DutyKind.STREAM for one in controls.Countersigned.find_all([event])):
        return "streams"  # `treasury` emits nothing when a stream is opened.
    if any(one.from_ in _IMPOSED or one.to in _IMPOSED for one in Changed.find_all([event])):
        return "status"
    if any(one.witnesses for one in ServedAtCounter.find_all([event])):
        return "counter"
    return _HEADINGS.get((event.contract, event.event))


def list_customers(
    event: Event, list_named: Callable[[Event], Set[Address]], posted_to: Set[Address]
) -> Set[Address]:
    """List whose own accounts an event concerns, even if it posts nothing, as a loan application does.

    Args:
        list_named: returns everybody whom an event names, also by a loan or a savings account.
        posted_to: stands for the payees of a list, whom only the journal names.
    """
    if event.contract in (LENDING, SAVINGS, SHARES):
        return list_named(event)
    if (event.contract, event.event) == (ListPaid.TYPE.contract, ListPaid.TYPE.id):
        return {*list_named(event), *posted_to}
    found = [one.member for one in cash.CashedIn.find_all([event])]
    found += [one.member for one in cash.CashedOut.find_all([event])]
    found += [one.payee for one in spending.Requested.find_all([event])]
    return {*found, *[side for one in payments.Transferred.find_all([event]) for side in (one.from_, one.to)]}


def list_judged_duties(events: Sequence[Event]) -> list[int]:
    """List the duties of the acts that the gate did not let one officer pass as a matter of course."""
    signed, waived = controls.Countersigned.find_all(events), controls.Waived.find_all(events)
    return [*[one.duty for one in signed], *[one.duty for one in waived]]


def index_duties(registry: Registry) -> dict[Value, int]:
    """Return the duty of each method that is not daily work, by the numbers of its contract and itself."""
    found: dict[Value, int] = {}
    for contract in (*registry.contracts, *registry.newer):
        for method in contract.methods:
            control = find_control(contract, method)
            duty = _ONCE_UNJUDGED.get(f"{contract.name}.{method.name}", control.duty if control else None)
            if duty is not None and duty not in _DAILY_WORK:
                found[contract.id, method.id] = duty
    return found


def list_declared_duties(
    duties: dict[Value, int], calls: Sequence[Value], events: Sequence[Event]
) -> list[int]:
    """List the duties of what one officer has done alone, given the result of `index_duties`."""
    found = [duties[call[:2]] for call in calls if isinstance(call, tuple) and call[:2] in duties]
    found += [DutyKind.PAYMENT for _ in _list_payments(events)]
    return found + [DutyKind.JOURNAL_ENTRY for _ in _list_entries(events)]


def list_effective_calls(view: View, calls: Sequence[Value], events: Sequence[Event]) -> tuple[Value, ...]:
    """Leave out the calls that only file or approve, and add the payments and entries that have passed."""
    plumbing = [(method.contract, method.id) for method in _OF_THE_QUEUE]
    found: list[Value] = [
        call for call in calls if isinstance(call, tuple) and call[0] and call[:2] not in plumbing
    ]
    for row in [spending.get_payment(view, number) for number in _list_payments(events)]:
        found.append(spending.request.instruction(row.line, row.payee, row.amount, row.document))
    found += [bookings.read_request(view, number) for number in _list_entries(events)]
    return tuple(found)


def list_item_signers(view: View, events: Sequence[Event]) -> Iterator[Address]:
    """List who requested and approved those payments and entries, which a job may post days later."""
    for payment in [spending.get_payment(view, number) for number in _list_payments(events)]:
        yield from (payment.requester, *payment.approvals)
    for entry in [bookings.get_booking(view, number) for number in _list_entries(events)]:
        yield from (entry.requester, *entry.approvals)


def list_witnessed_calls(calls: Sequence[Value], events: Sequence[Event]) -> tuple[Value, ...]:
    """List what a member did at the counter before a witness, except how they voted."""
    served = [one for one in ServedAtCounter.find_all(events) if one.witnesses and one.contract != VOTING]
    methods = [(one.contract, one.method) for one in served]
    return tuple(call for call in calls if isinstance(call, tuple) and call[:2] in methods)


def _list_payments(events: Sequence[Event]) -> list[int]:
    return sorted({one.payment for one in spending.Decided.find_all(events) if one.state in _PASSED})


def _list_entries(events: Sequence[Event]) -> list[int]:
    return sorted({one.booking for one in BookingTurned.find_all(events) if one.state in _PASSED})


def list_effects(events: Sequence[Event]) -> list[Event]:
    """Leave out the events of the gate, the queue and the scheduler, since the others say what was done."""
    records = (
        controls.Countersigned,
        controls.Requested,
        controls.Approved,
        controls.Pending,
        controls.Executed,
    )
    of_approvals = [(record.TYPE.contract, record.TYPE.id) for record in records]
    return [
        one for one in events if one.contract != sched.ID and (one.contract, one.event) not in of_approvals
    ]


def list_former_officers(view: View, events: Sequence[Event]) -> Iterator[Address]:
    """List who may have held an office until some events, so that resigning hides nothing from the report."""
    yield from (one.holder for one in roles.RoleTurned.find_all(events))
    yield from (one.address for one in auth.RoleRevoked.find_all(events))
    yield from (one.cashier for one in issue.CashierSet.find_all(events))
    yield from (one.officer for one in controls.Stopped.find_all(events))
    linked = controls.MembershipLinked.find_all(events)
    yield from (get_member(view, one.member).account for one in linked if one.member)
