"""Elections to an office: candidates and papers.

Members stand for an office while the election is discussed. A paper ranks candidates (by a single
transferable vote) or names them (by approval); equal papers are kept as one with a count, so counting costs
what members said, not how many they are. The result is a program that gives the office to the elected, run
like any other that has passed. A seat that falls vacant is filled by a countback of the same papers.

Delegation does not apply to elections. The lot for ties comes from the papers
themselves, so no proposer of a block can grind it. How they are counted is `counting.py`.

*Source*: docs/internals/ledger.md#voting, #d18.
"""

from typing import Annotated, Final, TypeAlias

from protocol import codec, crypto
from protocol.contracts.members.records import (
    ROLE_TERM_SECONDS_MAX,
    MemberId,
    MemberStatus,
    RoleName,
    get_by_account,
)
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ID, ProposalId, ProposalState, get_proposal
from protocol.contracts.voting.tallies import find_open, take_part
from protocol.elections.stv import CANDIDATES_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import AtMost, Inline, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Time, Uint8, Uint63
from protocol.vm.view import View


class CountMethod(Choice):
    """How the papers of an election are counted."""

    SINGLE_TRANSFERABLE_VOTE: Final = 1
    APPROVAL: Final = 2


SEATS_MAX: Final = 32
PREFERENCES_MAX: Final = 32
"""Candidates that one paper names."""

CandidateId: TypeAlias = Annotated[int, Integer("candidate", 0, CANDIDATES_MAX - 1)]
Ranking: TypeAlias = Annotated[tuple[CandidateId, ...], AtMost(PREFERENCES_MAX, 1)]
Seats: TypeAlias = Annotated[tuple[CandidateId, ...], AtMost(SEATS_MAX)]


class ElectionTerms(Record):
    """The office to fill, and how the papers are counted."""

    role: RoleName
    seats: Annotated[int, Integer("seats", 1, SEATS_MAX)]
    term: Annotated[int, Integer("seconds", 1, ROLE_TERM_SECONDS_MAX), "of the office"]
    method: Annotated[
        int, Integer("method", CountMethod.SINGLE_TRANSFERABLE_VOTE, CountMethod.APPROVAL), CountMethod
    ]


class Election(Record):
    """Which office an election fills."""

    terms: Inline[ElectionTerms]
    candidates: Uint8 = 0
    elected: Annotated[Seats, "in the order of election; none: not counted yet"] = ()
    term_end: Annotated[Time, "0: not counted yet"] = 0


class Candidate(Record):
    """Who stands for election."""

    member: MemberId
    has_left: Annotated[bool, "stood down, or left the office"]


class CastPaper(Record):
    """Who ranked whom."""

    ranking: Ranking


class Bundle(Record):
    """Papers that say the same."""

    count: Uint63
    ranking: Ranking


ELECTIONS: Final = Table(ID, 16, "election", (uint_key("proposal", 32),), Election)
CANDIDATES: Final = Table(
    ID, 17, "candidate", (uint_key("proposal", 32), uint_key("candidate", 8)), Candidate
)
PAPERS: Final = Table(ID, 18, "paper", (uint_key("proposal", 32), uint_key("member", 32)), CastPaper)
BUNDLES: Final = Table(ID, 19, "bundle", (uint_key("proposal", 32), data_key("digest", 32)), Bundle)


@event(ID, 7, zh="{member}已参选{proposal}")
class Stood(EventRecord):
    """A member stands for election."""

    proposal: ProposalId
    candidate: CandidateId
    member: MemberId


@event(ID, 8, zh="{proposal}已选出：{members}")
class Elected(EventRecord):
    """Who is elected, in the order of election."""

    proposal: ProposalId
    members: Annotated[tuple[MemberId, ...], AtMost(SEATS_MAX)]


# --- standing and voting


def open_election(view: View, number: int, terms: ElectionTerms) -> None:
    """Make a proposal an election."""
    ELECTIONS.put(view, ELECTIONS.key(number), Election(terms))


@method(ID, 14, Owner("account"), gas=60, zh="参选{proposal}")
def stand(ctx: Context, account: Address, proposal: ProposalId) -> CandidateId:
    """Stand in an election before voting starts; returns the candidate number."""
    view = ctx.view
    row, election = get_proposal(view, proposal), get_election(view, proposal)
    if row.state != ProposalState.OPEN or ctx.environment.time >= row.starts:
        fail(VotingError.STATE, "voting.candidacy", ProposalState.OPEN, row.state)
    member, record = get_by_account(view, account)
    if record.status != MemberStatus.ACTIVE:
        fail(VotingError.NOT_ELIGIBLE, "voting.candidate", MemberStatus.ACTIVE, record.status)
    if _find_candidate(view, proposal, member) is not None:
        fail(VotingError.CANDIDACY, "voting.candidate_once", None, member)
    if election.candidates >= CANDIDATES_MAX:
        fail(VotingError.CANDIDACY, "voting.candidates", CANDIDATES_MAX, election.candidates + 1)
    CANDIDATES.put(view, CANDIDATES.key(proposal, election.candidates), Candidate(member, has_left=False))
    ELECTIONS.put(view, ELECTIONS.key(proposal), replace(election, candidates=election.candidates + 1))
    ctx.emit(Stood(proposal, candidate=election.candidates, member=member))
    return election.candidates


@method(ID, 15, Owner("account"), gas=40, pause_seconds_max=0, zh="放弃参选{proposal}")
def stand_down(ctx: Context, account: Address, proposal: ProposalId) -> bool:
    """Withdraw as a candidate from an election."""
    view = ctx.view
    row = get_proposal(view, proposal)
    if row.state != ProposalState.OPEN or ctx.environment.time >= row.ends:
        fail(VotingError.STATE, "voting.candidacy", ProposalState.OPEN, row.state)
    member, _ = get_by_account(view, account)
    candidate = _find_candidate(view, proposal, member)
    if candidate is None:
        fail(VotingError.CANDIDACY, "voting.candidate", None, member)
    CANDIDATES.put(view, CANDIDATES.key(proposal, candidate), Candidate(member, has_left=True))
    return True


@method(ID, 16, Owner("account"), gas=60, pause_seconds_max=0, zh="在{proposal}中依次选：{ranking}")
def rank(
    ctx: Context,
    account: Address,
    proposal: ProposalId,
    ranking: Annotated[Ranking, "candidates, the best first"],
) -> Uint63:
    """Cast a ranked ballot in an election; returns how many ballots have the same ranking."""
    view = ctx.view
    row, policy = find_open(ctx, proposal)
    ranking = read_paper(get_election(view, proposal), ranking)
    member, _ = get_by_account(view, account)
    key = PAPERS.key(proposal, member)
    old = PAPERS.get(view, key)
    take_part(ctx, proposal, row, policy, member, is_first=old is None)
    if old is not None:
        add_papers(view, proposal, old.ranking, -1)
    PAPERS.put(view, key, CastPaper(ranking))
    return add_papers(view, proposal, ranking, 1)


def read_paper(election: Election, ranking: tuple[int, ...]) -> tuple[int, ...]:
    """Return a paper as it is counted: under approval its order says nothing.

    Raises:
        CallFailed: RANKING.
    """
    if len(set(ranking)) != len(ranking) or max(ranking) >= election.candidates:
        fail(VotingError.RANKING, "voting.ranking", election.candidates, max(ranking))
    return tuple(sorted(ranking)) if election.terms.method == CountMethod.APPROVAL else ranking


def add_papers(view: View, number: int, ranking: tuple[int, ...], step: int) -> int:
    """Add equal papers to their bundle, or take some back; returns how many it has."""
    key = BUNDLES.key(number, crypto.sha256(codec.encode(ranking)))
    row = BUNDLES.get(view, key)
    count = step if row is None else row.count + step
    if count:
        BUNDLES.put(view, key, Bundle(count, ranking))
    else:
        BUNDLES.delete(view, key)
    return count


def find_election(view: View, number: int) -> Election | None:
    """Return the election that a proposal is, or None."""
    return ELECTIONS.get(view, ELECTIONS.key(number))


def get_election(view: View, number: int) -> Election:
    """Return an election.

    Raises:
        CallFailed: NO_ELECTION.
    """
    row = find_election(view, number)
    if row is None:
        fail(VotingError.NO_ELECTION, "voting.election", None, number)
    return row


def _find_candidate(view: View, number: int, member: int) -> int | None:
    for key, row in CANDIDATES.scan(view, number):
        if row.member == member:
            _, candidate = CANDIDATES.parts(key)
            return int(candidate)
    return None
