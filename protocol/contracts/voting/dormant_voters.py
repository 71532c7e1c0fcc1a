"""Dormant members in the quorum (version 3): a bylaw may leave them out of it until they vote.

A vote that opens under that bylaw lists the voters who are dormant at that moment, in runs of bounded size.
It walks only the members who have had a notice. Whoever takes part leaves the list: by a ballot, by the
request for a secret ballot's token, or through a delegate. Until the last run the quorum is too large, which
ends no vote early that should go on.

The least yes follows the quorum, or a type that asks for as many yes as its quorum would gain nothing. Vetoes
and the right to leave remain parts of all members.

*Source*: docs/internals/ledger.md#dormancy.
"""

from itertools import islice
from typing import Final

from protocol.contracts.activity import ACTIVITY, NOTICED, is_dormant
from protocol.contracts.members.watching import get_rule
from protocol.contracts.voting.records import (
    DORMANT_LISTS,
    DORMANT_VOTERS,
    ID,
    DormantList,
    DormantVoter,
    Policy,
    Proposal,
    ProposalId,
    find_dormant_list,
)
from protocol.contracts.voting.rules import VotingRules
from protocol.contracts.voting.weights import find_weight, is_eligible
from protocol.vm.context import Context, QueryContext
from protocol.vm.declare import query
from protocol.vm.records import replace
from protocol.vm.values import Uint63
from protocol.vm.view import View

RUN_MEMBERS_MAX: Final = 500
"""Members with a notice at whom one run looks."""
LOOK_GAS: Final = 300
"""For finding out whether one of them is dormant, which counts no gas itself."""


def begin_list(ctx: Context, number: int) -> None:
    """Begin the list of a vote that opens, if the bylaws leave dormant members out and there can be any."""
    view = ctx.view
    if VotingRules.of(ctx).dormant_out_of_quorum and get_rule(view).is_out_of_quorum:
        for _ in islice(ACTIVITY.scan_index(view, NOTICED), 1):
            DORMANT_LISTS.put(view, DORMANT_LISTS.key(number), DormantList(ctx.environment.time))


def is_list_unfinished(view: View, number: int) -> bool:
    """Return whether members wait to be looked at."""
    found = find_dormant_list(view, number)
    return found is not None and not found.is_finished


def continue_list(view: View, number: int, policy: Policy, proposal: Proposal) -> None:
    """Look at the next members who have had a notice, and leave out the dormant voters among them."""
    found = find_dormant_list(view, number)
    assert found is not None, "it is unfinished"
    behind = (found.last_member, b"\xff" * 20)
    rows, weight = list(islice(ACTIVITY.scan_index(view, NOTICED, after=behind), RUN_MEMBERS_MAX)), 0
    for member, account in rows:
        view.charge(LOOK_GAS)
        key = DORMANT_VOTERS.key(number, member)
        is_absent = is_dormant(view, account, found.opened_at) and DORMANT_VOTERS.get(view, key) is None
        if is_absent and is_eligible(view, policy, proposal, member):
            voter = DormantVoter(find_weight(view, policy, proposal, member))
            DORMANT_VOTERS.put(view, key, voter)
            weight += voter.weight
    following = replace(
        found,
        last_member=rows[-1][0] if rows else found.last_member,
        is_finished=len(rows) < RUN_MEMBERS_MAX,
        weight=found.weight + weight,
    )
    DORMANT_LISTS.put(view, DORMANT_LISTS.key(number), following)


def count_in(view: View, number: int, member: int) -> None:
    """Count a member who takes part in the quorum.

    It costs the same for every member, so that a delegate cannot tell from it who is dormant.
    """
    found = find_dormant_list(view, number)
    if found is None:
        return
    key = DORMANT_VOTERS.key(number, member)
    voter = DORMANT_VOTERS.get(view, key)
    weight = found.weight - (0 if voter is None else voter.weight)
    DORMANT_LISTS.put(view, DORMANT_LISTS.key(number), replace(found, weight=weight))
    if found.is_finished:
        DORMANT_VOTERS.delete(view, key)
    else:
        DORMANT_VOTERS.put(view, key, DormantVoter(0))  # so that a later run does not leave the member out


@query(ID)
def query_left_out(ctx: QueryContext, proposal: ProposalId) -> Uint63:
    """Return the weight of the dormant members who have not voted, and do not count in a vote's quorum."""
    found = find_dormant_list(ctx.view, proposal)
    return 0 if found is None else found.weight
