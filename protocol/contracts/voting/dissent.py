"""Exit rights of dissenters: they may leave with their shares during the time lock of a decision.

A type of proposals may have terms for it: most members, and most shares of a class, that may leave while a
proposal of the type waits for its time lock, in basis points of the electorate. A member who voted no or
abstained leaves at the price that everybody gets, ahead of the queue; the membership ends in the usual way.
When more leave than the terms allow, the proposal has failed. The terms are frozen when the proposal is made.

Price and queue are in `shares/queue.py`.

The terms are a record of their own, since most types have none. A member who has left stays out even if the
exits make the proposal fail.

*Source*: docs/internals/ledger.md#shares.
"""

from typing import Annotated, Final, TypeAlias

from protocol import codec
from protocol.contracts.members.records import MemberId, get_by_account
from protocol.contracts.members.status import change, check_step, count_eligible
from protocol.contracts.shares.queue import redeem_all
from protocol.contracts.shares.records import HOLDINGS, count_issued_at
from protocol.contracts.shares.records import ID as SHARES_ID
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import (
    BALLOTS,
    ID,
    BasisPoints,
    Proposal,
    ProposalId,
    ProposalState,
    ProposalType,
    Vote,
    get_counter,
    get_policy,
    get_proposal,
)
from protocol.contracts.voting.secret_records import SecretError, find_secrecy
from protocol.elections.decision import WHOLE_BP
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.program import NO_ACTOR
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint32, Uint63
from protocol.vm.view import View

RetentionLimit: TypeAlias = Annotated[BasisPoints, "most that may leave; 0: nobody leaves over it"]


class Retention(Record):
    """Who may leave over which type."""

    retention_bp: RetentionLimit


class Leaving(Record):
    """The terms of a proposal, as they were when it was made, and how many have left."""

    retention_bp: RetentionLimit
    members: Annotated[Uint32, "who have left over it"]


class LeftShares(Record):
    """Shares that were taken out over a proposal."""

    shares: Uint63


RETENTIONS: Final = Table(ID, 23, "retention", (uint_key("type", 8),), Retention)
LEAVING: Final = Table(ID, 24, "leaving", (uint_key("proposal", 32),), Leaving)
LEFT_SHARES: Final = Table(
    ID, 25, "left_shares", (uint_key("proposal", 32), uint_key("class", 16)), LeftShares
)


@event(ID, 9, zh="{member}已因反对{proposal}而退社，退股{shares}股")
class Left(EventRecord):
    """A member leaves over a decision, with all shares that are free."""

    proposal: ProposalId
    member: MemberId
    shares: Uint63


@method(ID, 20, GOV, gas=40, pause_seconds_max=0, zh="为{type}设定因反对而退社的界限：{retention_bp}")
def set_retention(
    ctx: Context,
    type_: ProposalType,
    retention_bp: Annotated[BasisPoints, "of members and of each class; 0: nobody leaves"],
) -> bool:
    """Set how many members may leave over a decision of a proposal type before it fails.

    Rules: 1. the type has a time lock. 2. a proposal of this very type neither raises nor removes the limit.
    """
    view = ctx.view
    policy = get_policy(view, type_)
    if retention_bp and not policy.timelock:
        fail(VotingError.POLICY, "voting.retention_timelock", 1, 0)
    if retention_bp and find_secrecy(view, type_) is not None:
        fail(SecretError.NOT_FOR_SECRET, "voting.retention_bp", 0, retention_bp)
    key = RETENTIONS.key(type_)
    old, counter = RETENTIONS.get(view, key), get_counter(view)
    is_own = counter.running and get_proposal(view, counter.running).type == type_
    if is_own and old is not None and not 0 < retention_bp <= old.retention_bp:
        fail(VotingError.WEAKENS_ITSELF, "voting.retention_bp", old.retention_bp, retention_bp)
    if retention_bp:
        RETENTIONS.put(view, key, Retention(retention_bp))
    else:
        RETENTIONS.delete(view, key)
    return True


def freeze_terms(view: View, number: int, proposal_type: int) -> None:
    """Keep with a proposal what its type says about leaving, if it says anything."""
    row = RETENTIONS.get(view, RETENTIONS.key(proposal_type))
    if row is not None:
        LEAVING.put(view, LEAVING.key(number), Leaving(row.retention_bp, members=0))


def carry_terms(view: View, number: int, first: int) -> None:
    """Keep with a second reading what its first one says about leaving."""
    row = LEAVING.get(view, LEAVING.key(first))
    if row is not None:
        LEAVING.put(view, LEAVING.key(number), Leaving(row.retention_bp, members=0))


def begin_leaving(ctx: Context, account: Address, number: int) -> tuple[int, bytes]:
    """Let a member leave over a proposal; returns the member, and the program that pays the shares.

    Rules: 1. it has passed and waits for its time lock. 2. the member himself voted no or abstained. 3. all
        shares that are not pledged go.
    """
    view, now = ctx.view, int(ctx.environment.time)
    proposal, row = get_proposal(view, number), LEAVING.get(view, LEAVING.key(number))
    if row is None:
        fail(VotingError.NO_LEAVING, "voting.retention", None, number)
    if proposal.state != ProposalState.PASSED or now >= proposal.ready:
        fail(VotingError.STATE, "voting.leave", ProposalState.PASSED, proposal.state)
    member, record = get_by_account(view, account)
    ballot = BALLOTS.get(view, BALLOTS.key(number, member))
    if ballot is None or ballot.choice == Vote.YES:
        fail(VotingError.NOT_ELIGIBLE, "voting.voted_against", None, member)
    change(ctx, member, record, check_step(record, "exit"))
    shares = 0
    for (_, share_class), holding in HOLDINGS.page_rows(view, member):
        left_key = LEFT_SHARES.key(number, share_class)
        left = LEFT_SHARES.get(view, left_key)
        free = holding.count - holding.pledged  # queued shares leave, too
        LEFT_SHARES.put(view, left_key, LeftShares(free + (0 if left is None else left.shares)))
        shares += free
    LEAVING.put(view, LEAVING.key(number), Leaving(row.retention_bp, members=row.members + 1))
    ctx.emit(Left(number, member, shares))
    if not shares:
        return member, b""
    shares_contract = ctx.registry.by_id[SHARES_ID]
    call = (SHARES_ID, redeem_all.id, NO_ACTOR, (member,))
    return member, codec.encode((((SHARES_ID, shares_contract.version),), (call,)))


def have_too_many_left(view: View, number: int, proposal: Proposal) -> bool:
    """Return whether more members, or shares of a class, have left over a proposal than its terms allow."""
    row = LEAVING.get(view, LEAVING.key(number))
    assert row is not None, "somebody leaves"
    if row.members * WHOLE_BP > row.retention_bp * count_eligible(view, proposal.snapshot):
        return True
    for key, left in LEFT_SHARES.scan(view, number):
        _, share_class = LEFT_SHARES.parts(key)
        if left.shares * WHOLE_BP > row.retention_bp * count_issued_at(view, share_class, proposal.snapshot):
            return True
    return False
