"""What waits for officers: offers that only this gateway holds, and its findings in the newest state."""

from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from node.backoffice.controls.trail import Record
from node.backoffice.controls.worklist import Worklist
from node.backoffice.reminders.reminder import SharedReminder, StateAtTime
from node.backoffice.reminders.standing import Standing
from node.common.rpc_errors import RpcFailure
from node.store.store import Store
from node.wallet.activation import Claim
from protocol.chain.transaction import SignedTransaction
from protocol.contracts.lending.records import LOANS, LoanStatus
from protocol.contracts.members.records import MEMBERS, MemberStatus
from protocol.types import Address
from protocol.vm.view import StateReader, View

CLAIMS_MAX: Final = 100
"""Claims that wait, of accounts that exist."""
NEWCOMERS_MAX: Final = 20
"""Claims of accounts that do not exist. Anybody can make one, so the oldest gives way, and no other."""


class Offer(NamedTuple):
    """A claim, half-signed for each officer who could complete it."""

    claim: Claim
    by_officer: dict[Address, bytes]
    sequence: int
    valid_until: int
    is_newcomer: bool


class ReopenedState:
    """The state of one height, read in several transactions. A view of it keeps its rows between them."""

    reader: StateReader
    """Of the transaction that is open now."""

    def get(self, key: bytes) -> bytes | None:
        """Return the value of a key."""
        return self.reader.get(key)

    def scan(self, prefix: bytes, start: bytes | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Walk the rows whose key has a prefix, ascending."""
        return self.reader.scan(prefix, start)


@dataclass(slots=True)
class Findings:
    """What calls have found in one state during a few seconds, and is the same for every caller.

    Args:
        standings: the results of test runs.
        records: the trails of the items that wait, by name.
        moment: a view of `state`, with the officers and rows that it has read.
    """

    read_at: tuple[int, int]
    worklist: Worklist
    standings: dict[tuple[int, int], Standing] = field(default_factory=dict)
    records: dict[str, Record] = field(default_factory=dict)
    state: ReopenedState = field(default_factory=ReopenedState)
    moment: StateAtTime | None = None


@dataclass(slots=True)
class PendingItems:
    """Activations and counter transactions by account, reminders, and the worklist."""

    offers: dict[Address, Offer] = field(default_factory=dict)
    for_witnesses: dict[Address, SignedTransaction] = field(default_factory=dict)
    offered_keys: dict[Address, deque[bytes]] = field(default_factory=dict)
    shared: list[SharedReminder] = field(default_factory=list)
    shared_read_at: object = None
    findings: Findings | None = None

    def add(self, offer: Offer) -> None:
        """Take an offer, in the place of an earlier one of its account.

        Raises:
            RpcFailure: claim.full.
        """
        account = offer.claim.account
        alike = [
            key for key, one in self.offers.items() if key != account and one.is_newcomer == offer.is_newcomer
        ]
        if offer.is_newcomer and len(alike) >= NEWCOMERS_MAX:
            del self.offers[alike[0]]
        elif len(alike) >= CLAIMS_MAX:
            raise RpcFailure("claim.full", limit=CLAIMS_MAX)
        self.offers[account] = offer


def list_applicants(store: Store, view: View) -> list[int]:
    """List the member numbers of those who have applied, oldest first. The index may be ahead of the view."""
    rows = [(one, MEMBERS.peek(view, MEMBERS.key(one))) for one in store.index.list_applicants()]
    return [number for number, row in rows if row and row.status == MemberStatus.APPLICANT]


def list_applications(store: Store, view: View) -> list[int]:
    """List the loans that are applied for, oldest first. The index may be ahead of the view."""
    rows = [(one, LOANS.peek(view, LOANS.key(one))) for one in store.index.list_applications()]
    return [number for number, row in rows if row and row.status == LoanStatus.APPLIED]
