"""The roll of a vote (version 2): the electorate is the weight that can be cast, and no more.

Left out are members who are too new, shares of those who are not active, and shares above the cap. That takes
a walk over the members, in runs of bounded size. All it reads is fixed at the snapshot, so it does not matter
when a run comes. Until the last one the electorate is too large, which ends no vote early that should go on.
"""

from dataclasses import replace
from typing import Final

from protocol.contracts.members.records import COUNTER as MEMBER_COUNTER
from protocol.contracts.shares.records import count_held_at
from protocol.contracts.voting.records import BY_MEMBER, ROLLS, Policy, Proposal, find_roll, roll_key
from protocol.contracts.voting.weights import compute_cap, is_voter
from protocol.vm.tables import SCHEMA
from protocol.vm.view import View

FIRST_RUN_MEMBERS: Final = 200
"""Counted at once, with the gas of whoever opens the vote."""
RUN_MEMBERS: Final = 1_000
"""Counted by each later run."""


def begin_roll(view: View, policy: Policy, proposal: Proposal) -> Proposal:
    """Begin the roll of a vote that opens; returns the proposal, as `count_roll` does."""
    if policy.weight == BY_MEMBER and not policy.member_days:
        row = (SCHEMA, 0, proposal.electorate, proposal.electorate)
    else:
        _, members = MEMBER_COUNTER.get(view, MEMBER_COUNTER.key()) or (SCHEMA, 0)
        row = (SCHEMA, members, 0, 0)
    if find_roll(view, policy, proposal) is None:
        ROLLS.put(view, roll_key(policy, proposal), row)
    return count_roll(view, policy, proposal, FIRST_RUN_MEMBERS)


def count_roll(view: View, policy: Policy, proposal: Proposal, members: int) -> Proposal:
    """Count so many more members; returns the proposal, with its true electorate once all are counted."""
    row = find_roll(view, policy, proposal)
    if row is None:
        return proposal
    _, left, voters, weight = row
    if left:
        rest = max(left - members, 0)
        found = [number for number in range(left, rest, -1) if is_voter(view, policy, proposal, number)]
        left, weight = rest, weight + _sum_weights(view, policy, proposal, found)
        ROLLS.put(view, roll_key(policy, proposal), (SCHEMA, left, voters + len(found), weight))
    return proposal if left else replace(proposal, electorate=weight)


def is_roll_unfinished(view: View, policy: Policy, proposal: Proposal) -> bool:
    """Return whether members wait to be counted."""
    row = find_roll(view, policy, proposal)
    return row is not None and row[1] > 0


def _sum_weights(view: View, policy: Policy, proposal: Proposal, voters: list[int]) -> int:
    if policy.weight == BY_MEMBER:
        return len(voters)
    cap = compute_cap(view, policy, proposal)
    return sum([min(count_held_at(view, one, policy.share_class, proposal.snapshot), cap) for one in voters])
