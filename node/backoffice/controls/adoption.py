"""What a co-op should review when it adopts internal control, which does not undo anything done before.

The state records neither who appointed an officer nor why an account's keys changed, so this reads the events
of all stored blocks.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.store.store import Store
from protocol import codec
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import Transaction, decode_signed
from protocol.codec import Value
from protocol.contracts import auth, opening, recovery
from protocol.contracts.members.methods import EstateEvent
from protocol.contracts.members.records import OFFICES, get_member
from protocol.contracts.members.roles import RoleGranted, grant_role
from protocol.contracts.multisig.methods import Closed
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.restrictions import MARKS
from protocol.contracts.voting.proposals import Changed
from protocol.contracts.voting.records import ProposalState
from protocol.types import Address
from protocol.vm.view import View

_EVENT_PREFIXES: Final = [
    codec.encode((event.TYPE.contract, event.TYPE.id, ()))[:-1]
    for event in (RoleGranted, recovery.Finished, EstateEvent)
]
"""A receipt whose bytes hold none of these has none of the events, and need not be decoded."""


class Appointment(NamedTuple):
    """A role that is still held, and that neither a vote nor the board's account gave.

    Args:
        by: the director who gave it; None if a stored program did.
    """

    holder: Address
    role: str
    by: Address | None
    height: int


class Recovered(NamedTuple):
    """An account whose keys a recovery or an estate replaced, and that is not marked yet."""

    account: Address
    height: int


class Review(NamedTuple):
    """The findings, oldest first.

    Args:
        first_height: the oldest block that was read; above 1 if the node began with a snapshot.
    """

    appointments: list[Appointment]
    recovered: list[Recovered]
    first_height: int


def review_history(store: Store) -> Review:
    """Find the appointments that one director made alone, and the accounts that were recovered."""
    appointments, recovered, first = list[Appointment](), dict[Address, int](), store.base() + 1
    last = store.head().height
    with store.view() as state:
        view = View(state)
        for height in range(first, last + 1):
            for receipt, tx in _list_candidates(store, height):
                appointments += _list_appointments(view, receipt, tx, height)
                recovered |= dict.fromkeys(_list_recovered(view, receipt), height)
        unmarked = [
            Recovered(*one) for one in recovered.items() if MARKS.get(view, MARKS.key(one[0])) is None
        ]
    return Review(appointments, unmarked, first)


def _list_candidates(store: Store, height: int) -> Iterator[tuple[Receipt, Transaction | None]]:
    """Yield the receipts of a block that may matter, each with its transaction, or None for a job."""
    for raw in store.run_receipts(height):
        if any(prefix in raw for prefix in _EVENT_PREFIXES):
            yield decode_receipt(raw), None
    for index, raw in enumerate(store.receipts(height)):
        if any(prefix in raw for prefix in _EVENT_PREFIXES):
            found = store.transaction(store.tx_ids(height)[index])
            assert found is not None, "a receipt has its transaction"
            yield decode_receipt(raw), decode_signed(found[2], store.genesis().compute_hash()).tx


def _list_appointments(
    view: View, receipt: Receipt, tx: Transaction | None, height: int
) -> list[Appointment]:
    by = None if tx is None else _find_appointer(tx)
    if _is_by_a_body(view, receipt, tx) if by is None else auth.holds_role(view, by, COUNCIL):
        return []
    return [
        Appointment(granted.holder, granted.role, by, height)
        for granted in RoleGranted.find_all(receipt.events)
        if (held := OFFICES.get(view, OFFICES.key(granted.holder, granted.role)))
        and held.effective_at == granted.effective_at
    ]


def _list_calls(tx: Transaction) -> tuple[Value, ...]:
    match tx.program:
        case (_, tuple(calls)):
            return calls
    return ()


def _find_appointer(tx: Transaction) -> Address | None:
    """Return the actor of a transaction's own call of `members.grant_role`, if it has one."""
    for call in _list_calls(tx):
        match call:
            case (grant_role.contract, grant_role.id, int(actor), _) if 0 <= actor < len(tx.actors):
                return tx.actors[actor]
    return None


def _is_by_a_body(view: View, receipt: Receipt, tx: Transaction | None) -> bool:
    """Return whether a vote, the board's account or an import ran the stored program of a receipt."""
    events, calls = receipt.events, () if tx is None else _list_calls(tx)
    return (
        any(changed.state == ProposalState.EXECUTED for changed in Changed.find_all(events))
        or any(auth.holds_role(view, closed.account, COUNCIL) for closed in Closed.find_all(events))
        or any(isinstance(call, tuple) and call[0] == opening.CONTRACT.id for call in calls)
    )


def _list_recovered(view: View, receipt: Receipt) -> list[Address]:
    finished = [one.account for one in recovery.Finished.find_all(receipt.events) if one.recovered]
    return finished + [get_member(view, one.member).account for one in EstateEvent.find_all(receipt.events)]
