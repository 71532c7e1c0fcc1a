"""Tallies: when a proposal takes votes, and how they are added up. For ballots, papers and credits alike."""

from typing import Annotated

from protocol.contracts.members.records import MemberId
from protocol.contracts.voting.dormant_voters import count_in
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import (
    ID,
    TALLIES,
    Policy,
    Proposal,
    ProposalId,
    ProposalState,
    Vote,
    VoteChoice,
    get_frozen,
    get_proposal,
    get_tally,
)
from protocol.contracts.voting.secret_records import SecretError, find_poll
from protocol.contracts.voting.weights import find_weight
from protocol.vm.context import Context, fail
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Uint63


@event(ID, 2, zh="{member}已对{proposal}投{choice}票，计{weight}票")
class Cast(EventRecord):
    """A member voted, or changed his vote."""

    proposal: ProposalId
    member: MemberId
    choice: Annotated[VoteChoice, "3 for a sealed ballot"]
    weight: Annotated[Uint63, "with what it carries"]


def find_open(ctx: Context, number: int) -> tuple[Proposal, Policy]:
    """Return a proposal that is put to the vote now, and its policy.

    Raises:
        CallFailed: NO_PROPOSAL, STATE, TOO_EARLY; SECRET: no ballot of it names its voter.
    """
    proposal = get_proposal(ctx.view, number)
    check_open(proposal, ctx.environment.time)
    if find_poll(ctx.view, number) is not None:
        fail(SecretError.SECRET, "voting.secret", None, number)
    return proposal, get_frozen(ctx.view, number)


def check_open(proposal: Proposal, now: int) -> None:
    """Check that a proposal is put to the vote at a time: STATE, TOO_EARLY."""
    if proposal.state != ProposalState.OPEN or now >= proposal.ends:
        fail(VotingError.STATE, "voting.open", ProposalState.OPEN, proposal.state)
    if now < proposal.starts:
        fail(VotingError.TOO_EARLY, "voting.starts", proposal.starts, now)


def closing_time(proposal: Proposal, policy: Policy) -> int:
    """Return when a vote is decided at the latest: its end, and the time to open sealed ballots."""
    return proposal.ends + (policy.quiet if policy.sealed else 0)


def take_part(
    ctx: Context, number: int, proposal: Proposal, policy: Policy, member: int, *, is_first: bool
) -> None:
    """Let a member cast a paper that is not yes or no, or another one in its place; it counts for the quorum.

    Raises:
        CallFailed: NOT_ELIGIBLE, VOTED.
    """
    find_weight(ctx.view, policy, proposal, member)
    if is_first:
        count_in(ctx.view, number, member)
        add_to_tally(ctx, number, Vote.YES, own=1, carried=0)
    elif not policy.replace:
        fail(VotingError.VOTED, "voting.replace", None, member)
    ctx.emit(Cast(number, member, Vote.YES, weight=1))


def add_to_tally(ctx: Context, number: int, choice: int, own: int, carried: int) -> None:
    """Add weight for a choice; a negative weight is taken back."""
    TALLIES.put(ctx.view, TALLIES.key(number), get_tally(ctx.view, number).add(choice, own, carried))
