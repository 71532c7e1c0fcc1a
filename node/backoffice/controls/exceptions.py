"""Which events belong in the supervisors' monthly exceptions report, and under which heading."""

from collections.abc import Callable, Iterator, Set
from typing import Final

from protocol.chain.receipt import Event
from protocol.contracts import auth, recovery
from protocol.contracts.acts import DutyKind
from protocol.contracts.assets import cash, deposits, freezes, issue, payments, till_work
from protocol.contracts.assets.pay_list import ListPaid
from protocol.contracts.charges import waivers as charges
from protocol.contracts.controls import events as controls
from protocol.contracts.lending import events as lending
from protocol.contracts.lending.records import ID as LENDING
from protocol.contracts.members import roles
from protocol.contracts.members.methods import EstateEvent
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.members.status import Changed
from protocol.contracts.savings.records import ID as SAVINGS
from protocol.contracts.shares.records import ID as SHARES
from protocol.contracts.teller import claims as teller_claims
from protocol.contracts.teller import reversals as teller
from protocol.contracts.treasury import spending
from protocol.contracts.treasury.bookings import BookingTurned
from protocol.contracts.treasury.records import PaymentState
from protocol.types import Address
from protocol.vm.events import EventRecord

OWN_ACCOUNTS: Final = "own_accounts"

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
        deposits.CashRefunded,
        teller.Reversed,
        teller_claims.WrittenOff,
    ),
    "streams": (spending.Streamed,),
    "status": (EstateEvent, freezes.Frozen),
    "keys": (auth.PolicySet, recovery.Begun, recovery.Cancelled, recovery.Finished, controls.Marked),
}
_HEADINGS: Final = {
    (record.TYPE.contract, record.TYPE.id): heading
    for heading, records in _EVENTS.items()
    for record in records
}
_IMPOSED: Final = (MemberStatus.SUSPENDED, MemberStatus.DECEASED, MemberStatus.EXPELLED)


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
    return _HEADINGS.get((event.contract, event.event))


def list_customers(event: Event, list_named: Callable[[Event], Set[Address]]) -> Set[Address]:
    """List on whose own accounts an event has moved money. A teller who serves somebody is not among them.

    Args:
        list_named: returns everybody whom an event names, also by a loan or a savings account, and the payees
            of a list.
    """
    if event.contract in (LENDING, SAVINGS, SHARES) or is_list(event):
        return list_named(event)
    found = [one.member for one in cash.CashedIn.find_all([event])]
    found += [one.member for one in cash.CashedOut.find_all([event])]
    found += [one.payee for one in spending.Requested.find_all([event])]
    return {*found, *[side for one in payments.Transferred.find_all([event]) for side in (one.from_, one.to)]}


def is_list(event: Event) -> bool:
    """Return whether an event is that of a list of payments, whose payees only the journal names."""
    return (event.contract, event.event) == (ListPaid.TYPE.contract, ListPaid.TYPE.id)


def list_former_officers(event: Event) -> Iterator[Address]:
    """List who may have held an office until an event, so that resigning hides nothing from the report."""
    yield from (one.holder for one in roles.RoleTurned.find_all([event]))
    yield from (one.address for one in auth.RoleRevoked.find_all([event]))
    yield from (one.cashier for one in issue.CashierSet.find_all([event]))
    yield from (one.officer for one in controls.Stopped.find_all([event]))
