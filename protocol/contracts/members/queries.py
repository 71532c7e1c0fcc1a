"""Queries of members."""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.members import status
from protocol.contracts.members.records import (
    HEARINGS,
    ID,
    MEMBERS,
    OFFICES,
    ROLES,
    RULES,
    TIES,
    DefinedRole,
    Hearing,
    KindOfMember,
    Member,
    MemberId,
    Office,
    RoleName,
    Rules,
    Status,
    find_by_account,
    find_member,
)
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Inline, Record
from protocol.vm.values import BlockHeight, Page, Uint16, Uint32


class MemberAnswer(Record):
    """A membership with its number."""

    member: MemberId
    record: Inline[Member]


class MemberSummary(Record):
    """A membership in a list."""

    member: MemberId
    kind: KindOfMember
    account: Address
    status: Status


class Obligation(Record):
    """How many obligations a member has under a contract."""

    contract: Uint16
    count: Uint32


class OfficeAnswer(Record):
    """An office with its role."""

    role: RoleName
    record: Inline[Office]


@query(ID)
def query_member(ctx: QueryContext, member: MemberId) -> MemberAnswer | None:
    """Return a membership by number."""
    row = find_member(ctx.view, member)
    return None if row is None else MemberAnswer(member, row)


@query(ID)
def query_by_account(ctx: QueryContext, account: Address) -> MemberAnswer | None:
    """Return the open membership of an account."""
    number = find_by_account(ctx.view, account)
    return None if number is None else query_member(ctx, number)


@query(ID)
def query_members(
    ctx: QueryContext,
    after: Annotated[MemberId, "number of the last one of the previous page; 0: from the start"],
) -> Page[MemberSummary]:
    """List memberships by number."""
    page = MEMBERS.page_rows(ctx.view, after=(after,) if after else ())
    return tuple([MemberSummary(number, row.kind, row.account, row.status) for (number,), row in page])


@query(ID)
def query_standing_at(ctx: QueryContext, member: MemberId, height: BlockHeight) -> Status | None:
    """Return a member's status after the block at a given height."""
    return status.find_standing(ctx.view, member, height)


@query(ID)
def query_eligible_at(ctx: QueryContext, height: BlockHeight) -> Uint32:
    """Return the number of active members after the block at a given height."""
    return status.count_eligible(ctx.view, height)


@query(ID)
def query_obligations(
    ctx: QueryContext, member: MemberId, after: Annotated[Uint16 | None, "the last of the previous page"]
) -> Page[Obligation]:
    """List the obligations that prevent a member from leaving."""
    page = TIES.page_rows(ctx.view, member, after=() if after is None else (after,))
    return tuple([Obligation(contract, tie.count) for (_, contract), tie in page])


@query(ID)
def query_rules(ctx: QueryContext) -> Rules | None:
    """Return the admission requirements."""
    return RULES.get(ctx.view, RULES.key())


@query(ID)
def query_hearing(ctx: QueryContext, member: MemberId) -> Hearing | None:
    """Return the announced expulsion of a member."""
    return HEARINGS.get(ctx.view, HEARINGS.key(member))


@query(ID)
def query_role(ctx: QueryContext, role: RoleName) -> DefinedRole | None:
    """Return the terms of a role."""
    return ROLES.get(ctx.view, ROLES.key(role))


@query(ID)
def query_offices(
    ctx: QueryContext, holder: Address, after: Annotated[RoleName | None, "the last of the previous page"]
) -> Page[OfficeAnswer]:
    """List the roles that an account holds or will hold."""
    page = OFFICES.page_rows(ctx.view, holder, after=() if after is None else (after,))
    return tuple([OfficeAnswer(role, office) for (_, role), office in page])


@query(ID)
def query_role_delay(ctx: QueryContext, role: RoleName) -> Uint32:
    """Return how many seconds a program must wait before it can use a role; 0 means no delay."""
    return auth.get_role_delay(ctx.view, role)
