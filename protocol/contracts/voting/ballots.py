"""Casting votes: open ones, sealed ones, changed ones, and those that delegates carry.

Every weight is in the tally the moment it is cast. A sealed ballot takes part at once, as an abstention, and
counts as what it says when it is opened; one that is never opened stays an abstention.
"""

from typing import Annotated

from protocol import codec, crypto
from protocol.contracts.members.records import get_by_account
from protocol.contracts.voting.deadlines import call_later, find_end
from protocol.contracts.voting.dormant_voters import count_in
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.proposals import close
from protocol.contracts.voting.records import (
    BALLOTS,
    ID,
    SALT_BYTES_MIN,
    SEALED_BALLOTS,
    Ballot,
    Policy,
    Proposal,
    ProposalId,
    ProposalKind,
    ProposalState,
    SealedBallot,
    Vote,
    VoteChoice,
    get_frozen,
    get_proposal,
    get_tally,
    get_threshold,
    put_proposal,
)
from protocol.contracts.voting.tallies import Cast, add_to_tally, closing_time, find_open
from protocol.contracts.voting.weights import find_delegate, find_weight, is_eligible, list_delegators
from protocol.elections.decision import Outcome, Tally, decide, foresee
from protocol.types import Address, Hash32
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Data
from protocol.vm.records import replace
from protocol.vm.values import Hash, Time, Uint63


@event(ID, 3, zh="{proposal}已延长到{ends}截止")
class Extended(EventRecord):
    """The result turned close to the end, so the vote takes longer."""

    proposal: ProposalId
    ends: Time


def compute_commitment(genesis_hash: Hash32, proposal: int, member: int, choice: int, salt: bytes) -> Hash32:
    """Compute what a sealed ballot shows: bound to chain, proposal and member, so it cannot be copied."""
    return crypto.sha256(codec.encode(("ballot", genesis_hash, proposal, member, choice, salt)))


@method(ID, 5, Owner("account"), gas=300, pause_seconds_max=0, zh="对{proposal}投{choice}票")
def vote(ctx: Context, account: Address, proposal: ProposalId, choice: VoteChoice) -> Uint63:
    """Cast a vote; returns its weight, including delegated votes."""
    row, policy = find_open(ctx, proposal)
    if row.kind != ProposalKind.PROGRAM:
        fail(VotingError.NOT_ALLOWED, "voting.kind", ProposalKind.PROGRAM, row.kind)
    if policy.sealed:
        fail(VotingError.SEALED, "voting.sealed", None, proposal)
    member, _ = get_by_account(ctx.view, account)
    before = get_tally(ctx.view, proposal).total
    weight = _cast(ctx, proposal, row, policy, member, choice)
    _watch_end(ctx, proposal, row, policy, before)
    return weight


@method(ID, 6, Owner("account"), gas=300, pause_seconds_max=0, zh="对{proposal}投密封票")
def commit(
    ctx: Context,
    account: Address,
    proposal: ProposalId,
    commitment: Annotated[Hash, "of chain, proposal, member, choice and salt"],
) -> Uint63:
    """Cast a sealed ballot; returns its weight, including delegated votes."""
    row, policy = find_open(ctx, proposal)
    if not policy.sealed:
        fail(VotingError.NOT_SEALED, "voting.sealed", None, proposal)
    member, _ = get_by_account(ctx.view, account)
    weight = _cast(ctx, proposal, row, policy, member, Vote.ABSTAIN)
    SEALED_BALLOTS.put(ctx.view, SEALED_BALLOTS.key(proposal, member), SealedBallot(commitment))
    return weight


@method(ID, 8, Owner("account"), gas=60, pause_seconds_max=0, zh="公开对{proposal}投的{choice}票")
def reveal(
    ctx: Context,
    account: Address,
    proposal: ProposalId,
    choice: VoteChoice,
    salt: Annotated[bytes, Data("salt", SALT_BYTES_MIN, 64)],
) -> Uint63:
    """Reveal a sealed ballot after the vote; returns the weight that is counted."""
    view, now = ctx.view, int(ctx.environment.time)
    row, policy = get_proposal(view, proposal), get_frozen(view, proposal)
    if row.state != ProposalState.OPEN or now >= closing_time(row, policy):
        fail(VotingError.STATE, "voting.opening", ProposalState.OPEN, row.state)
    if now < row.ends:
        fail(VotingError.TOO_EARLY, "voting.ends", row.ends, now)
    member, _ = get_by_account(view, account)
    key = SEALED_BALLOTS.key(proposal, member)
    sealed, genesis_hash = SEALED_BALLOTS.get(view, key), ctx.environment.genesis_hash
    assert genesis_hash is not None, "ballots are opened in a block"
    if sealed is None or sealed.commitment != compute_commitment(
        genesis_hash, proposal, member, choice, salt
    ):
        fail(VotingError.OTHER_BALLOT, "voting.commitment", None if sealed is None else sealed.commitment)
    SEALED_BALLOTS.delete(view, key)
    return _cast(ctx, proposal, row, replace(policy, replace=True), member, choice)


def _cast(ctx: Context, number: int, proposal: Proposal, policy: Policy, member: int, choice: int) -> int:
    """Count a vote in place of an older one, and give back what a delegate carried for this member."""
    view, key = ctx.view, BALLOTS.key(number, member)
    old = BALLOTS.get(view, key)
    if old is not None:
        if not policy.replace:
            fail(VotingError.VOTED, "voting.replace", None, member)
        own, carried = old.own, old.carried
        add_to_tally(ctx, number, old.choice, -own, -carried)
    else:
        own = find_weight(view, policy, proposal, member)
        _take_back(ctx, number, proposal, member, own)
        count_in(view, number, member)
        carried = 0
        for other in list_delegators(view, member, proposal.type, proposal.snapshot):
            has_voted = BALLOTS.get(view, BALLOTS.key(number, other)) is not None
            if not has_voted and is_eligible(view, policy, proposal, other):
                carried += find_weight(view, policy, proposal, other)
                count_in(view, number, other)
    BALLOTS.put(view, key, Ballot(choice, own, carried))
    add_to_tally(ctx, number, choice, own, carried)
    ctx.emit(Cast(number, member, choice, weight=own + carried))
    return own + carried


def _take_back(ctx: Context, number: int, proposal: Proposal, member: int, weight: int) -> None:
    """Take what a member votes himself from the delegate who has voted for him."""
    view = ctx.view
    delegate = find_delegate(view, member, proposal.type, proposal.snapshot)
    key = None if delegate is None else BALLOTS.key(number, delegate)
    ballot = None if key is None else BALLOTS.get(view, key)
    if key is not None and ballot is not None:
        BALLOTS.put(view, key, replace(ballot, carried=ballot.carried - weight))
        add_to_tally(ctx, number, ballot.choice, own=0, carried=-weight)


def _watch_end(ctx: Context, number: int, proposal: Proposal, policy: Policy, earlier: Tally) -> None:
    """End a vote that is decided for good; give it more time, once, when it turns close to its end."""
    view, now = ctx.view, int(ctx.environment.time)
    row = get_tally(view, number)
    tally, threshold = row.total, get_threshold(view, number, policy, proposal)
    if policy.early:
        certain = row.own
        undecided = proposal.electorate - certain.cast
        if foresee(certain, proposal.electorate, threshold, undecided) is not None:
            put_proposal(view, number, replace(proposal, ends=now))
            call_later(ctx, close.instruction(number), now + 1)
            return
    is_late = now + policy.quiet >= proposal.ends and proposal.ends == proposal.first_end
    if not policy.quiet or not is_late:
        return
    before = decide(earlier, proposal.electorate, threshold)
    after = decide(tally, proposal.electorate, threshold)
    if (before is Outcome.PASSED) != (after is Outcome.PASSED) or (
        before is Outcome.NO_QUORUM and after is not Outcome.NO_QUORUM
    ):
        ends = find_end(ctx, proposal.ends + policy.quiet)
        put_proposal(view, number, replace(proposal, ends=ends))
        ctx.emit(Extended(number, ends))
