"""Voting policies: setting one, its validation, and the rule that no vote weakens its own policy."""

from typing import Annotated, Final

from protocol.contracts.members.records import RoleName
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.authority import take_over
from protocol.contracts.registry.contract import CANCELLED_BY, RETURN_METHODS
from protocol.contracts.registry.records import ADOPTIONS
from protocol.contracts.registry.records import ID as REGISTRY_ID
from protocol.contracts.registry.upgrades import upgrade
from protocol.contracts.shares.records import CLASS
from protocol.contracts.voting.deadlines import set_calendar
from protocol.contracts.voting.dissent import RETENTIONS, set_retention
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import (
    ID,
    POLICIES,
    AllowedMethod,
    Policy,
    PolicyTerms,
    ProposalType,
    Weight,
    find_policy,
    get_counter,
    get_frozen,
    get_policy,
    get_proposal,
)
from protocol.contracts.voting.rules import VotingRules
from protocol.contracts.voting.secret_records import (
    SECRECIES,
    BallotKind,
    Secrecy,
    SecretError,
    check_fits_secrecy,
    find_secrecy,
)
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Method
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Integer
from protocol.vm.records import Inline, from_value, to_value
from protocol.vm.values import Uint32
from protocol.vm.view import View


@event(ID, 1, zh="已设定{type}的表决规则（第{version}版）")
class PolicySet(EventRecord):
    """A type of proposals is decided by other rules from now on; open proposals keep theirs."""

    type: ProposalType
    version: Uint32


@method(ID, 1, GOV, gas=100, pause_seconds_max=0, zh="设定{type}的表决规则，名称为{name}")
def set_policy(ctx: Context, type_: ProposalType, terms: Inline[PolicyTerms]) -> Uint32:
    """Set the voting policy of a proposal type; returns the policy's version.

    Rules: 1. methods of voting itself may be called by no program, but those that set its rules. 2. who
        votes by shares decides on a class of shares and nothing else. 3. a sealed vote does not end early;
        what can be stopped waits before it runs. 4. what leads back to Raft takes the majority of a bylaw,
        and is no matter of the council any more; who may cancel a decision of the registry may make it. 5. a
        hearing lies in the discussion. 6. a proposal of this very type never lowers its own quorum, majority,
        least yes, waiting times or sponsors, nor makes it harder to stop, nor widens what it may call. 7. nor
        does it give the setting of policies to a type that is easier to pass: what binds it cannot be walked
        around.
    """
    view = ctx.view
    _check(ctx, terms)
    if find_secrecy(view, type_) is not None:
        check_fits_secrecy(terms)
    old = find_policy(view, type_)
    running = get_counter(view).running
    if running:
        _check_locked(ctx, running, type_, old, terms)
    version = 1 if old is None else old.version + 1
    POLICIES.put(view, POLICIES.key(type_), from_value(Policy, (*to_value(terms), version)))
    for allowed in _RETURNS:
        if allowed in terms.methods:
            take_over(ctx.enter(REGISTRY_ID), allowed.method)
    ctx.emit(PolicySet(type_, version))
    return version


@method(ID, 24, GOV, gas=40, pause_seconds_max=0, zh="把{type}定为{ballot}投票，由{clerks}监票")
def set_ballot(
    ctx: Context,
    type_: ProposalType,
    ballot: Annotated[int, Integer("ballot", BallotKind.NAMED, BallotKind.SECRET), BallotKind],
    clerks: Annotated[RoleName, "the office whose holders may be clerks of secret ballots"],
) -> bool:
    """Set whether the ballots of a proposal type are secret, for future proposals."""
    view, key = ctx.view, SECRECIES.key(type_)
    policy = get_policy(view, type_)
    if ballot == BallotKind.NAMED:
        SECRECIES.delete(view, key)
        return True
    check_fits_secrecy(policy)
    if retention := RETENTIONS.get(view, RETENTIONS.key(type_)):
        fail(SecretError.NOT_FOR_SECRET, "voting.retention_bp", 0, retention.retention_bp)
    if not clerks:
        fail(SecretError.CLERK, "voting.clerk_office")
    SECRECIES.put(view, key, Secrecy(clerks))
    return True


_OPEN_TO_VOTES: Final = (set_policy.id, set_retention.id, set_calendar.id, set_ballot.id)
"""What of voting itself a program may call."""


BYLAW: Final = {"quorum_bp": 3_000, "approval_bp": 6_670, "least_yes_bp": 2_500}
"""What a bylaw takes at least, and with it the way back to Raft, in every co-op."""
EXACT_BYLAW: Final = BYLAW | {"approval_bp": 6_666}
"""The same from version 2 on, which can say: at least two thirds."""
_RETURNS: Final = tuple([AllowedMethod(REGISTRY_ID, number) for number in RETURN_METHODS])
_CANCELS: Final = {
    AllowedMethod(REGISTRY_ID, cancel): AllowedMethod(REGISTRY_ID, decide)
    for decide, cancel in CANCELLED_BY.items()
}


def may_call(view: View, proposal_type: int, policy: PolicyTerms, contract: int, called: Method) -> bool:
    """Return whether a type of proposals may call a method; it counts no gas.

    Rules: 1. what its policy lists. 2. who may upgrade any contract may decide a module. 3. what a module has
        for votes, when its adoption names the type and each member has one vote. 4. a method that is voted
        like one which the policy lists.
    """
    if AllowedMethod(contract, called.id) in policy.methods:
        return True
    if called.voted_like is not None:
        return AllowedMethod(*called.voted_like) in policy.methods
    if called is adopt:
        return AllowedMethod(REGISTRY_ID, upgrade.id) in policy.methods
    adoption = ADOPTIONS.peek(view, ADOPTIONS.key(contract))
    is_named = adoption is not None and adoption.type == proposal_type
    return is_named and GOV in called.capabilities and policy.weight != Weight.SHARES


def _check(ctx: Context, policy: PolicyTerms) -> None:
    if len(set(policy.methods)) != len(policy.methods):
        fail(VotingError.POLICY, "voting.method_once")
    for allowed in policy.methods:
        _, found = ctx.registry.methods.get((allowed.contract, allowed.method), (None, None))
        if found is None or (allowed.contract == ID and allowed.method not in _OPEN_TO_VOTES):
            fail(VotingError.POLICY, "voting.method", allowed.contract, allowed.method)
        if policy.weight == Weight.SHARES and all(field.kind is not CLASS for field in found.arguments):
            fail(VotingError.POLICY, "voting.share_class", allowed.contract, allowed.method)
    _check_consensus(policy, EXACT_BYLAW if VotingRules.of(ctx).two_thirds_bylaws else BYLAW)
    if policy.notice > policy.discussion:
        fail(VotingError.POLICY, "voting.notice", policy.discussion, policy.notice)
    if policy.notice and policy.sponsors:
        fail(VotingError.POLICY, "voting.notice_or_sponsors", 0, policy.sponsors)
    if policy.veto_bp and policy.veto_role:
        fail(VotingError.POLICY, "voting.veto_once", 0, policy.veto_bp)
    if (policy.veto_bp or policy.veto_role) and not policy.timelock:
        fail(VotingError.POLICY, "voting.veto_timelock", 1, 0)
    if policy.sealed and policy.early:
        fail(VotingError.POLICY, "voting.sealed_or_early")
    if policy.early and policy.replace:
        fail(VotingError.POLICY, "voting.early_or_replace")
    if policy.quiet > policy.voting:
        fail(VotingError.POLICY, "voting.quiet", policy.voting, policy.quiet)


def _check_consensus(policy: PolicyTerms, bylaw: dict[str, int]) -> None:
    """Check that members lower what protects the chain by no less than a bylaw, and cancel as they decide."""
    for allowed in policy.methods:
        for name, least in bylaw.items() if allowed in _RETURNS else ():
            if getattr(policy, name) < least:
                fail(VotingError.POLICY, f"voting.{name}", least, getattr(policy, name))
        decides = _CANCELS.get(allowed)
        if decides is not None and decides not in policy.methods:
            fail(VotingError.POLICY, "voting.cancels", decides.contract, decides.method)


def _check_locked(
    ctx: Context, running: int, proposal_type: int, old: Policy | None, new: PolicyTerms
) -> None:
    """Check that the proposal which runs loosens nothing that binds it, here or by way of another type."""
    if get_proposal(ctx.view, running).type == proposal_type:
        assert old is not None, "a proposal has a type"
        _check_not_weaker(old, new)
        for allowed in new.methods:
            if allowed not in old.methods:
                fail(VotingError.WEAKENS_ITSELF, "voting.method", allowed.contract, allowed.method)
    elif any(allowed.contract == ID for allowed in new.methods):
        _check_not_weaker(get_frozen(ctx.view, running), new)


def _check_not_weaker(old: Policy, new: PolicyTerms) -> None:
    names = (
        *("quorum_bp", "approval_bp", "least_yes_bp", "member_days", "sponsors", "notice"),
        *("discussion", "voting", "timelock", "cooldown"),
    )
    for name in names:
        least, asked = getattr(old, name), getattr(new, name)
        if asked < least:
            fail(VotingError.WEAKENS_ITSELF, f"voting.{name}", least, asked)
    if (old.weight, old.share_class) != (new.weight, new.share_class) or old.cap_bp < new.cap_bp:
        fail(VotingError.WEAKENS_ITSELF, "voting.weight", old.weight, new.weight)
    if (old.two_readings and not new.two_readings) or (new.early and not old.early):
        fail(VotingError.WEAKENS_ITSELF, "voting.two_readings")
    if old.veto_role and old.veto_role != new.veto_role:
        fail(VotingError.WEAKENS_ITSELF, "voting.veto_role", old.veto_role, new.veto_role)
    if old.veto_bp and not 0 < new.veto_bp <= old.veto_bp:
        fail(VotingError.WEAKENS_ITSELF, "voting.veto_bp", old.veto_bp, new.veto_bp)
