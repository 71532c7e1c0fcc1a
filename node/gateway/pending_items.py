"""In-memory lists of work that waits for officers and has no index in the state."""

from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import islice
from typing import Any, Final, NamedTuple

from node.backoffice.reminders.reminder import SharedReminder
from node.backoffice.reminders.standing import Standing
from node.common.rpc_errors import RpcFailure
from node.wallet.activation import Claim
from protocol.chain.transaction import SignedTransaction
from protocol.contracts.lending.records import LOANS, LoanStatus, get_loan
from protocol.contracts.members.records import MEMBERS, MemberStatus, get_member
from protocol.types import Address
from protocol.vm.tables import Table
from protocol.vm.view import View

CLAIMS_MAX: Final = 100
"""Claims that wait, of accounts that exist."""
NEWCOMERS_MAX: Final = 20
"""Claims of accounts that do not exist. Anybody can make one, so the oldest gives way, and no other."""
NEW_RECORDS_MAX: Final = 2_000
"""Records of a table that one call looks at for the first time; the next call goes on behind them."""


class Offer(NamedTuple):
    """A claim, half-signed for each officer who could complete it."""

    claim: Claim
    by_officer: dict[Address, bytes]
    sequence: int
    valid_until: int
    is_newcomer: bool


@dataclass(slots=True)
class Undecided:
    """The numbered records of a table that wait: each begins so, and never waits again once it is decided."""

    newest: int = 0
    numbers: list[int] = field(default_factory=list)

    def renew(self, view: View, table: Table[Any], waits: Callable[[int], bool]) -> list[int]:
        """Return the numbers of those that wait now, oldest first."""
        for key, _ in islice(table.scan(view, start=table.key(self.newest + 1)), NEW_RECORDS_MAX):
            self.newest = int(table.parts(key)[0])
            self.numbers.append(self.newest)
        self.numbers = list(filter(waits, self.numbers))
        return self.numbers


@dataclass(slots=True)
class LoansByMember:
    """The numbers of all loans of each member. The state's index has only the open ones."""

    newest: int = 0
    numbers: dict[int, list[int]] = field(default_factory=dict)

    def catch_up(self, view: View) -> bool:
        """Read the next loans that are new to this index; returns whether it has read all."""
        rows = list(islice(LOANS.scan(view, start=LOANS.key(self.newest + 1)), NEW_RECORDS_MAX))
        for key, loan in rows:
            self.newest = int(LOANS.parts(key)[0])
            self.numbers.setdefault(loan.member, []).append(self.newest)
        return len(rows) < NEW_RECORDS_MAX


@dataclass(slots=True)
class PendingItems:
    """Activations and counter transactions by account, applicants, loan applications, and reminders."""

    offers: dict[Address, Offer] = field(default_factory=dict)
    for_witnesses: dict[Address, SignedTransaction] = field(default_factory=dict)
    offered_keys: dict[Address, deque[bytes]] = field(default_factory=dict)
    applicants: Undecided = field(default_factory=Undecided)
    loans: Undecided = field(default_factory=Undecided)
    loans_by_member: LoansByMember = field(default_factory=LoansByMember)
    shared: list[SharedReminder] = field(default_factory=list)
    shared_read_at: object = None
    standings: dict[tuple[int, int], Standing] = field(default_factory=dict)
    standings_read_at: object = None

    def list_applicants(self, view: View) -> list[int]:
        """List the member numbers of those who have applied, in the newest state."""
        return self.applicants.renew(
            view, MEMBERS, lambda one: get_member(view, one).status == MemberStatus.APPLICANT
        )

    def list_applications(self, view: View) -> list[int]:
        """List the loans that are applied for, in the newest state."""
        return self.loans.renew(view, LOANS, lambda one: get_loan(view, one).status == LoanStatus.APPLIED)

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
