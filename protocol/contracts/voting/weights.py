"""Eligibility and weight of voters at the snapshot, and delegation.

A weight is one for a member, or his shares up to a cap. A delegate carries the weight of at most so many
members on one type of proposals, directly and never on; a member who votes takes that weight back.
"""

from protocol.contracts.members.records import MemberId, MemberStatus, find_member, get_by_account
from protocol.contracts.members.status import count_eligible, find_standing
from protocol.contracts.shares.records import count_held_at, count_issued_at
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import (
    DELEGATIONS,
    DELEGATORS_MAX,
    HEIGHT_LAST,
    ID,
    SLOTS,
    Delegation,
    Policy,
    Proposal,
    ProposalType,
    Slot,
    Weight,
    find_roll,
    get_policy,
)
from protocol.contracts.voting.rules import VotingRules
from protocol.elections.decision import read_part
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.view import View


def compute_electorate(view: View, policy: Policy, snapshot: int) -> int:
    """Compute the active members, or all shares, after the block of a height. One seek."""
    if policy.weight == Weight.A_MEMBER_ONE_VOTE:
        return count_eligible(view, snapshot)
    return count_issued_at(view, policy.share_class, snapshot)


def find_weight(view: View, policy: Policy, proposal: Proposal, number: int) -> int:
    """Return with what a member votes.

    Raises:
        CallFailed: NOT_ELIGIBLE, with the rule that says why.
    """
    find_weight_of_one(view, policy, proposal, number)
    if policy.weight == Weight.A_MEMBER_ONE_VOTE:
        return 1
    held = count_held_at(view, number, policy.share_class, proposal.snapshot)
    if not held:
        fail(VotingError.NOT_ELIGIBLE, "voting.shares_at_snapshot", 1, 0)
    return min(held, compute_cap(view, policy, proposal))


def compute_cap(view: View, policy: Policy, proposal: Proposal) -> int:
    """Compute the most shares that one member votes with: a part of all that there were at the snapshot."""
    has_roll = find_roll(view, policy, proposal) is not None
    issued = compute_electorate(view, policy, proposal.snapshot) if has_roll else proposal.electorate
    numerator, denominator = read_part(policy.cap_bp, is_exact=has_roll)
    return max(1, issued * numerator // denominator)


def find_weight_of_one(view: View, policy: Policy, proposal: Proposal, number: int) -> int:
    """Return the one vote that a member has as a member, whatever he holds.

    Raises:
        CallFailed: NOT_ELIGIBLE, with the rule that says why.
    """
    if find_standing(view, number, proposal.snapshot) != MemberStatus.ACTIVE:
        fail(VotingError.NOT_ELIGIBLE, "voting.active_at_snapshot", proposal.snapshot, number)
    member = find_member(view, number)
    assert member is not None, "who has a standing is a member"
    since = member.joined_day + policy.member_days
    if since > proposal.created_day:
        fail(
            VotingError.NOT_ELIGIBLE,
            "voting.member_days",
            policy.member_days,
            proposal.created_day - member.joined_day,
        )
    return 1


def is_voter(view: View, policy: Policy, proposal: Proposal, number: int) -> bool:
    """Return whether a member was active at the snapshot, and for long enough."""
    member = find_member(view, number)
    if member is None or find_standing(view, number, proposal.snapshot) != MemberStatus.ACTIVE:
        return False
    return member.joined_day + policy.member_days <= proposal.created_day


def is_eligible(view: View, policy: Policy, proposal: Proposal, number: int) -> bool:
    """Return whether a member may vote on a proposal."""
    if not is_voter(view, policy, proposal, number):
        return False
    return policy.weight == Weight.A_MEMBER_ONE_VOTE or bool(
        count_held_at(view, number, policy.share_class, proposal.snapshot)
    )


# --- delegation


@method(ID, 11, Owner("account"), gas=40, zh="委托{to}代投今后的{type}")
def delegate(ctx: Context, account: Address, type_: ProposalType, to: Address) -> MemberId:
    """Delegate one's vote on future proposals of a type to another member; returns the delegate."""
    view = ctx.view
    get_policy(view, type_)
    member, _ = get_by_account(view, account)
    other, record = get_by_account(view, to)
    if other == member or record.status != MemberStatus.ACTIVE:
        shown = None if VotingRules.of(ctx).private_status else record.status
        fail(VotingError.NOT_ELIGIBLE, "voting.delegate", MemberStatus.ACTIVE, shown)
    if find_delegate(view, member, type_, HEIGHT_LAST) is not None:
        _leave(ctx, member, type_)
    for slot in range(1, DELEGATORS_MAX + 1):
        if _find_in_slot(view, other, type_, slot, HEIGHT_LAST) is None:
            _put(ctx, member, type_, other, slot)
            return other
    fail(VotingError.DELEGATES_FULL, "voting.delegators", DELEGATORS_MAX, DELEGATORS_MAX + 1)


@method(ID, 12, Owner("account"), gas=40, pause_seconds_max=0, zh="收回对{type}的代投委托")
def undelegate(ctx: Context, account: Address, type_: ProposalType) -> bool:
    """End a delegation, so as to vote in person on future proposals."""
    member, _ = get_by_account(ctx.view, account)
    if find_delegate(ctx.view, member, type_, HEIGHT_LAST) is None:
        fail(VotingError.NOT_DELEGATED, "voting.delegation", None, type_)
    _leave(ctx, member, type_)
    return True


def find_delegate(view: View, member: int, proposal_type: int, height: int) -> int | None:
    """Return who votes for a member on a type, after the block of a height. One seek."""
    start = DELEGATIONS.key(member, proposal_type, HEIGHT_LAST - height)
    for _, row in DELEGATIONS.scan(view, member, proposal_type, start=start):
        return row.delegate if row.slot else None
    return None


def list_delegators(view: View, member: int, proposal_type: int, height: int) -> list[int]:
    """List for whom a member votes on a type, after the block of a height. One seek for each slot."""
    found = [
        _find_in_slot(view, member, proposal_type, slot, height) for slot in range(1, DELEGATORS_MAX + 1)
    ]
    return [number for number in found if number is not None]


def _find_in_slot(view: View, member: int, proposal_type: int, slot: int, height: int) -> int | None:
    start = SLOTS.key(member, proposal_type, slot, HEIGHT_LAST - height)
    for _, row in SLOTS.scan(view, member, proposal_type, slot, start=start):
        return row.member if row.is_taken else None
    return None


def _leave(ctx: Context, member: int, proposal_type: int) -> None:
    for _, row in DELEGATIONS.scan(ctx.view, member, proposal_type):
        _put(ctx, member, proposal_type, row.delegate, row.slot, is_taken=False)
        return


def _put(ctx: Context, member: int, proposal_type: int, other: int, slot: int, is_taken: bool = True) -> None:
    at = HEIGHT_LAST - int(ctx.environment.height)
    row = Delegation(delegate=other, slot=slot if is_taken else 0)
    DELEGATIONS.put(ctx.view, DELEGATIONS.key(member, proposal_type, at), row)
    SLOTS.put(ctx.view, SLOTS.key(other, proposal_type, slot, at), Slot(member, is_taken))
