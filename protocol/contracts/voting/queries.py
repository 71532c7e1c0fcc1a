"""Queries of voting. They read what blocks have counted, and count nothing again."""

from typing import Annotated

from protocol.contracts.members.records import MemberId
from protocol.contracts.stored import ProgramBytes, load_program
from protocol.contracts.voting import counting, dissent, elections, hearings, priorities, vetoes, weights
from protocol.contracts.voting.counting import StoredStage
from protocol.contracts.voting.dissent import Leaving
from protocol.contracts.voting.elections import Candidate, CandidateId, Election, Seats
from protocol.contracts.voting.priorities import Option, OptionId
from protocol.contracts.voting.records import (
    BALLOTS,
    BY_STATE,
    DELEGATORS_MAX,
    HEIGHT_LAST,
    ID,
    POLICIES,
    PROGRAMS,
    PROPOSALS,
    TYPES_MAX,
    Ballot,
    CastWeights,
    Policy,
    PolicyName,
    Proposal,
    ProposalId,
    ProposalType,
    State,
    Title,
    get_frozen,
    get_tally,
    get_threshold,
)
from protocol.elections.decision import count_missing_yes
from protocol.elections.stv import CANDIDATES_MAX, UNIT, compute_quota
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import Page, Time, Uint32, Uint63


class PolicySummary(Record):
    """A type of proposals in a list."""

    type: ProposalType
    name: PolicyName


class ProposalAnswer(Record):
    """A proposal with its number."""

    proposal: ProposalId
    record: Inline[Proposal]


class ProposalSummary(Record):
    """A proposal in a list."""

    proposal: ProposalId
    title: Title
    ends: Uint63


class ObjectionsAnswer(Record):
    """How many members object, and how many it takes."""

    members: Uint32
    needed: Annotated[Uint32, "to stop it; 0: members do not"]


class TallyAnswer(Record):
    """What was cast, and what is missing."""

    record: Inline[CastWeights]
    electorate: Uint63
    missing_yes: Annotated[Uint63 | None, "to pass; nil: it cannot pass any more"]


class CandidateAnswer(Record):
    """A candidate with the number that papers name."""

    candidate: CandidateId
    record: Inline[Candidate]


class OptionAnswer(Record):
    """An option with its number."""

    option: OptionId
    record: Inline[Option]


class CountAnswer(Record):
    """A count as far as it has come."""

    quota: Uint63
    elected: Seats
    stages: Annotated[tuple[StoredStage, ...], AtMost(CANDIDATES_MAX)]


@query(ID)
def query_policy(ctx: QueryContext, type_: ProposalType) -> Policy | None:
    """Return a policy."""
    return POLICIES.get(ctx.view, POLICIES.key(type_))


@query(ID)
def query_policies(ctx: QueryContext) -> Annotated[tuple[PolicySummary, ...], AtMost(TYPES_MAX)]:
    """List the proposal types."""
    return tuple([PolicySummary(type_, row.name) for (type_,), row in POLICIES.page_rows(ctx.view)])


@query(ID)
def query_proposal(ctx: QueryContext, proposal: ProposalId) -> ProposalAnswer | None:
    """Return a proposal."""
    row = PROPOSALS.get(ctx.view, PROPOSALS.key(proposal))
    return None if row is None else ProposalAnswer(proposal, row)


@query(ID)
def query_by_state(
    ctx: QueryContext,
    state: State,
    after: Annotated[Uint32, "number of the last one seen; 0: from the first"],
) -> Page[ProposalSummary]:
    """List the proposals in a given state."""
    page = PROPOSALS.page(ctx.view, BY_STATE, state, after=(after,) if after else ())
    return tuple(ProposalSummary(number, row.title, row.ends) for (number,), row in page)


@query(ID)
def query_program(ctx: QueryContext, proposal: ProposalId) -> ProgramBytes | None:
    """Return the program that a proposal would run."""
    return load_program(ctx.view, PROGRAMS, proposal) or None


@query(ID)
def query_tally(ctx: QueryContext, proposal: ProposalId) -> TallyAnswer | None:
    """Return the votes cast, and how many more yes votes are needed."""
    row = PROPOSALS.get(ctx.view, PROPOSALS.key(proposal))
    if row is None:
        return None
    tally = get_tally(ctx.view, proposal)
    threshold = get_threshold(ctx.view, proposal, get_frozen(ctx.view, proposal), row)
    missing = count_missing_yes(tally.total, row.electorate, threshold)
    return TallyAnswer(tally, row.electorate, missing_yes=missing)


@query(ID)
def query_ballot(ctx: QueryContext, proposal: ProposalId, member: MemberId) -> Ballot | None:
    """Return a ballot."""
    return BALLOTS.get(ctx.view, BALLOTS.key(proposal, member))


@query(ID)
def query_may_vote(ctx: QueryContext, proposal: ProposalId, member: MemberId) -> bool:
    """Return whether a member may vote on a proposal."""
    row = PROPOSALS.get(ctx.view, PROPOSALS.key(proposal))
    if row is None:
        return False
    return weights.is_eligible(ctx.view, get_frozen(ctx.view, proposal), row, member)


@query(ID)
def query_delegate(ctx: QueryContext, member: MemberId, type_: ProposalType) -> MemberId | None:
    """Return the delegate who votes for a member."""
    return weights.find_delegate(ctx.view, member, type_, HEIGHT_LAST)


@query(ID)
def query_delegators(
    ctx: QueryContext, member: MemberId, type_: ProposalType
) -> Annotated[tuple[MemberId, ...], AtMost(DELEGATORS_MAX)]:
    """List the members who have delegated their vote to a member."""
    return tuple(weights.list_delegators(ctx.view, member, type_, HEIGHT_LAST))


@query(ID)
def query_election(ctx: QueryContext, proposal: ProposalId) -> Election | None:
    """Return the role that an election fills."""
    return elections.find_election(ctx.view, proposal)


@query(ID)
def query_candidates(
    ctx: QueryContext, proposal: ProposalId
) -> Annotated[tuple[CandidateAnswer, ...], AtMost(CANDIDATES_MAX)]:
    """List the candidates in an election."""
    page = elections.CANDIDATES.page_rows(ctx.view, proposal)
    return tuple([CandidateAnswer(candidate, row) for (_, candidate), row in page])


@query(ID)
def query_count(ctx: QueryContext, proposal: ProposalId) -> CountAnswer | None:
    """Return an election's latest count so far, stage by stage; nil if no count has begun."""
    row = counting.COUNTS.get(ctx.view, counting.COUNTS.key(proposal))
    if row is None:
        return None
    stages, quota = counting.get_stages(ctx.view, proposal), 0
    if stages:
        seats = elections.get_election(ctx.view, proposal).terms.seats
        quota = compute_quota(sum(stages[0].votes) // UNIT, seats)
    return CountAnswer(quota, row.elected, stages)


@query(ID)
def query_leaving(ctx: QueryContext, proposal: ProposalId) -> Leaving | None:
    """Return how many members may leave over a proposal, and how many have left."""
    return dissent.LEAVING.get(ctx.view, dissent.LEAVING.key(proposal))


@query(ID)
def query_hearing(ctx: QueryContext, proposal: ProposalId) -> Time | None:
    """Return the time of a proposal's hearing."""
    return hearings.find_hearing(ctx.view, proposal)


@query(ID)
def query_objections(ctx: QueryContext, proposal: ProposalId) -> ObjectionsAnswer:
    """Return how many members object to a passed proposal."""
    view, row = ctx.view, PROPOSALS.get(ctx.view, PROPOSALS.key(proposal))
    if row is None:
        return ObjectionsAnswer(members=0, needed=0)
    needed = vetoes.count_needed(view, row, get_frozen(view, proposal))
    return ObjectionsAnswer(members=vetoes.count_objections(view, proposal), needed=needed)


@query(ID)
def query_ranking(
    ctx: QueryContext, proposal: ProposalId
) -> Annotated[tuple[OptionAnswer, ...], AtMost(priorities.OPTIONS_MAX)]:
    """List the options, most popular first."""
    found = [
        OptionAnswer(option, row) for (_, option), row in priorities.OPTIONS.page_rows(ctx.view, proposal)
    ]
    return tuple(sorted(found, key=lambda one: (-one.record.votes, one.option)))
