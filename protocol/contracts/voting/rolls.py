"""The roll of a vote (version 2): the electorate is the weight that can be cast, and no more.

Left out are members who are too new, shares of those who are not active, and shares above the cap. That takes
a walk over the members, in runs of bounded size. All it reads is fixed at the snapshot, so it does not matter
when a run comes. Until the last one the electorate is too large, which ends no vote early that should go on.
"""

from typing import Final

from protocol.contracts.members.records import COUNTER as MEMBER_COUNTER
from protocol.contracts.shares.records import count_held_at
from protocol.contracts.voting.records import ROLLS, Policy, Proposal, Roll, Weight, find_roll, roll_key
from protocol.contracts.voting.weights import compute_cap, is_voter
from protocol.vm.records import replace
from protocol.vm.view import View

FIRST_RUN_MEMBERS: Final = 200
"""Counted at once, with the gas of the call that opens the vote."""
RUN_MEMBERS: Final = 1_000
"""Counted by each later run."""


def begin_roll(view: View, policy: Policy, proposal: Proposal) -> Proposal:
    """Begin the roll of a vote that opens; returns the proposal, as `count_roll` does."""
    if policy.weight == Weight.A_MEMBER_ONE_VOTE and not policy.member_days:
        roll = Roll(left=0, voters=proposal.electorate, weight=proposal.electorate)
    else:
        counter = MEMBER_COUNTER.get(view, MEMBER_COUNTER.key())
        roll = Roll(left=0 if counter is None else counter.members, voters=0, weight=0)
    if find_roll(view, policy, proposal) is None:
        ROLLS.put(view, roll_key(policy, proposal), roll)
    return count_roll(view, policy, proposal, FIRST_RUN_MEMBERS)


def count_roll(view: View, policy: Policy, proposal: Proposal, members: int) -> Proposal:
    """Count so many more members; returns the proposal, with its true electorate once all are counted."""
    roll = find_roll(view, policy, proposal)
    if roll is None:
        return proposal
    if roll.left:
        left = max(roll.left - members, 0)
        found = [number for number in range(roll.left, left, -1) if is_voter(view, policy, proposal, number)]
        weight = roll.weight + _sum_weights(view, policy, proposal, found)
        roll = Roll(left, roll.voters + len(found), weight)
        ROLLS.put(view, roll_key(policy, proposal), roll)
    return proposal if roll.left else replace(proposal, electorate=roll.weight)


def is_roll_unfinished(view: View, policy: Policy, proposal: Proposal) -> bool:
    """Return whether members wait to be counted."""
    roll = find_roll(view, policy, proposal)
    return roll is not None and roll.left > 0


def _sum_weights(view: View, policy: Policy, proposal: Proposal, voters: list[int]) -> int:
    if policy.weight == Weight.A_MEMBER_ONE_VOTE:
        return len(voters)
    cap = compute_cap(view, policy, proposal)
    return sum([min(count_held_at(view, one, policy.share_class, proposal.snapshot), cap) for one in voters])
