"""The contract voting: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts.voting import (
    ballots,
    counting,
    deadlines,
    deposits,
    dissent,
    dormant_voters,
    elections,
    hearings,
    issued_tokens,
    policies,
    priorities,
    proposals,
    queries,
    repeat_proposals,
    secret_ballots,
    secret_records,
    tallies,
    vetoes,
    weights,
)
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import (
    BALLOTS,
    COUNTER,
    DELEGATIONS,
    DEPOSITS,
    DORMANT_LISTS,
    DORMANT_VOTERS,
    EXACT_VERSION,
    FROZEN,
    ID,
    POLICIES,
    PROGRAMS,
    PROPOSALS,
    ROLLS,
    SEALED_BALLOTS,
    SLOTS,
    SPONSORS,
    TALLIES,
    CastWeights,
)
from protocol.vm.contract import Change, Contract, Invariant
from protocol.vm.events import event_types


def _is_tally_whole(changes: list[Change[CastWeights]]) -> bool:
    for _, _, cast in changes:
        if cast is None:
            return False
        own = cast.own
        if min(own.yes, own.no, own.abstain, cast.carried_yes, cast.carried_no, cast.carried_abstain) < 0:
            return False
    return True


CONTRACT: Final = Contract(
    ID,
    "voting",
    layer=2,
    version=1,
    doc="Proposals, votes, delegation, and running what was decided.",
    tables=(
        POLICIES,
        FROZEN,
        PROPOSALS,
        PROGRAMS,
        TALLIES,
        BALLOTS,
        SEALED_BALLOTS,
        SPONSORS,
        DELEGATIONS,
        SLOTS,
        COUNTER,
        DEPOSITS,
        elections.ELECTIONS,
        elections.CANDIDATES,
        elections.PAPERS,
        elections.BUNDLES,
        priorities.PRIORITIES,
        priorities.OPTIONS,
        priorities.SPREADS,
        dissent.RETENTIONS,
        dissent.LEAVING,
        dissent.LEFT_SHARES,
        deadlines.CALENDAR,
        repeat_proposals.CALLS,
        repeat_proposals.REFUSED,
        vetoes.OBJECTIONS,
        vetoes.OBJECTION_COUNTS,
        counting.COUNTS,
        counting.STAGES,
        counting.PAGES,
        hearings.HEARINGS,
    ),
    methods=(
        policies.set_policy,
        proposals.propose,
        proposals.sponsor,
        proposals.withdraw,
        ballots.vote,
        ballots.commit,
        proposals.close,
        ballots.reveal,
        proposals.execute,
        proposals.veto,
        weights.delegate,
        weights.undelegate,
        proposals.call_election,
        elections.stand,
        elections.stand_down,
        elections.rank,
        proposals.countback,
        proposals.call_priorities,
        priorities.spread,
        dissent.set_retention,
        proposals.leave,
        deadlines.set_calendar,
        proposals.call_hearing,
    ),
    queries=(
        queries.query_policy,
        queries.query_policies,
        queries.query_proposal,
        queries.query_by_state,
        queries.query_leaving,
        queries.query_objections,
        queries.query_program,
        queries.query_hearing,
        queries.query_tally,
        queries.query_ballot,
        queries.query_may_vote,
        queries.query_delegate,
        queries.query_delegators,
        queries.query_election,
        queries.query_candidates,
        queries.query_ranking,
        queries.query_count,
    ),
    events=event_types(
        policies.PolicySet,
        tallies.Cast,
        ballots.Extended,
        proposals.Proposed,
        proposals.Changed,
        proposals.RunFailed,
        elections.Stood,
        elections.Elected,
        dissent.Left,
        vetoes.Objected,
        hearings.HearingEvent,
    ),
    errors=VotingError.types(),
    invariants=(
        Invariant(
            "voting.tally",
            TALLIES,
            _is_tally_whole,
            "What delegates carry is a part of what was cast, and nothing is negative.",
        ),
    ),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=EXACT_VERSION,
    oldest_pin=1,
    doc="The electorate is the weight that can be cast; basis points next to a fraction such as 2/3 are that "
    "fraction; yes is at least its majority of the quorum. A vote keeps the version under which it opened. "
    "Ballots can be secret.",
    tables=(
        *CONTRACT.tables,
        ROLLS,
        secret_records.SECRECIES,
        secret_records.POLLS,
        secret_records.ASKERS,
        secret_records.UNSIGNED,
        secret_records.SIGNATURES,
        secret_records.COUNTED,
    ),
    methods=(
        *CONTRACT.methods,
        policies.set_ballot,
        secret_ballots.be_clerk,
        secret_ballots.ask_token,
        secret_ballots.sign_tokens,
        secret_ballots.cast_secret,
    ),
    queries=(
        *CONTRACT.queries,
        secret_ballots.query_secrecy,
        secret_ballots.query_poll,
        secret_ballots.query_unsigned,
        secret_ballots.query_token,
        secret_ballots.query_secret_ballots,
    ),
    events=(*CONTRACT.events, *event_types(secret_ballots.TokenAsked)),
    errors=(*CONTRACT.errors, *secret_records.SecretError.types()),
)

VERSION_3: Final = replace(
    VERSION_2,
    version=issued_tokens.ISSUED_VERSION,
    doc="A secret vote needs at least two clerks, and fails unless every requested token was signed by all "
    "of them at least 6 hours before its end. A deposit that cannot be returned waits as a claim. A long "
    "count continues in the next block, and a passed proposal that meets a pause uses up no try. A bylaw can "
    "leave dormant members out of the quorum until they vote.",
    tables=(*VERSION_2.tables, issued_tokens.ISSUED, deposits.DEPOSIT_CLAIMS, DORMANT_LISTS, DORMANT_VOTERS),
    methods=(*VERSION_2.methods, deposits.claim_deposit),
    queries=(*VERSION_2.queries, dormant_voters.query_left_out, deadlines.query_calendar),
    events=(*VERSION_2.events, deposits.DepositWaits.TYPE),
    errors=(*VERSION_2.errors, *issued_tokens.IssueError.types(), *deposits.DepositError.types()),
)
