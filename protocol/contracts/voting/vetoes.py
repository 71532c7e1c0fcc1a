"""Vetoes: an office, or enough members, stop a proposal that has passed and has not run.

A type of proposals names one of both. Any holder of the office can veto; for three of five, give it to an
account with that key policy. Members stop a decision when enough of those who were members at the snapshot
object to it, each with one vote, whatever weight the proposal went by: so shareholders decide among
themselves, and not against the co-op.

*Source*: docs/internals/ledger.md#voting.
"""

from typing import Annotated, Final

from protocol.contracts.auth import may_veto
from protocol.contracts.members.records import MemberId, get_by_account
from protocol.contracts.members.status import count_eligible
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ID, Policy, Proposal, ProposalId, ProposalState, find_roll
from protocol.contracts.voting.weights import find_weight_of_one
from protocol.elections.decision import count_least, read_part
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View


class Objection(Record):
    """Who objects to what has passed."""


class ObjectionCount(Record):
    """How many object to what has passed."""

    members: Uint32


OBJECTIONS: Final = Table(ID, 27, "objection", (uint_key("proposal", 32), uint_key("member", 32)), Objection)
OBJECTION_COUNTS: Final = Table(ID, 28, "objections", (uint_key("proposal", 32),), ObjectionCount)


@event(ID, 10, zh="{member}已要求叫停{proposal}，目前共{members}位")
class Objected(EventRecord):
    """A member objects to what has passed."""

    proposal: ProposalId
    member: MemberId
    members: Annotated[Uint32, "who object so far"]


def object_to(ctx: Context, account: Address, number: int, proposal: Proposal, policy: Policy) -> bool:
    """Object to what has passed; returns whether it is stopped by that.

    Raises:
        CallFailed: ROLE (the type has no veto, or that of an office only), STATE, NOT_ELIGIBLE, VOTED.
    """
    view, waited = ctx.view, ctx.environment.waited
    is_in_office = policy.veto_role and may_veto(view, account, policy.veto_role, waited)
    if not is_in_office and not policy.veto_bp:
        fail(Code.ROLE, "voting.veto_role", policy.veto_role, account)
    if proposal.state != ProposalState.PASSED:
        fail(VotingError.STATE, "voting.veto", ProposalState.PASSED, proposal.state)
    if is_in_office:
        return True
    member, _ = get_by_account(view, account)
    find_weight_of_one(view, policy, proposal, member)
    key = OBJECTIONS.key(number, member)
    if OBJECTIONS.get(view, key) is not None:
        fail(VotingError.VOTED, "voting.veto_once", None, member)
    OBJECTIONS.put(view, key, Objection())
    count = count_objections(view, number) + 1
    OBJECTION_COUNTS.put(view, OBJECTION_COUNTS.key(number), ObjectionCount(count))
    ctx.emit(Objected(number, member, members=count))
    return count >= count_needed(view, proposal, policy)


def count_objections(view: View, number: int) -> int:
    """Count the members who object to a proposal."""
    row = OBJECTION_COUNTS.get(view, OBJECTION_COUNTS.key(number))
    return 0 if row is None else row.members


def count_needed(view: View, proposal: Proposal, policy: Policy) -> int:
    """Count how many members it takes to stop a proposal; 0: members do not."""
    roll = find_roll(view, policy, proposal)
    voters = count_eligible(view, proposal.snapshot) if roll is None or roll.left else roll.voters
    return count_least(read_part(policy.veto_bp, is_exact=roll is not None), voters)
