"""Offices: roles with a delay until they take effect, a term, and a guardian who can cancel a grant.

An office may act with a delay, too (docs/internals/decisions.md#role-delays): what its holder does with it
must have waited, as a pending program that everybody can see (`multisig`), and its guardian can stop that
program.

Authority follows from `auth.ROLES` alone; this file puts a role there when its delay is over and takes it
away when its term is. Some offices are lost with the active standing (`status.py`).
"""

from collections.abc import Callable
from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.advisers import check_may_act
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import (
    DUE_PER_BLOCK_MAX,
    ID,
    OFFICES,
    ROLE_DUE,
    ROLES,
    DefinedRole,
    MemberStatus,
    Office,
    RoleName,
    RoleTerms,
    TermSeconds,
    find_by_account,
    get_member,
)
from protocol.contracts.members.rules import MembersRules
from protocol.errors import Code
from protocol.params import PENDING_DELAY_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Signed
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Integer
from protocol.vm.records import Inline, replace
from protocol.vm.values import Time
from protocol.vm.view import View


@event(ID, 4, zh="已设定职务{role}")
class RoleDefined(EventRecord):
    """An office has other terms."""

    role: RoleName


@event(ID, 5, zh="已任命{holder}担任{role}，{effective_at}生效")
class RoleGranted(EventRecord):
    """An office was given, and takes effect at a time."""

    holder: Address
    role: RoleName
    effective_at: Time


@event(ID, 6, zh="{holder}的{role}职务已变动。现在在任：{holds}")
class RoleTurned(EventRecord):
    """Somebody holds an office from now on, or no more."""

    holder: Address
    role: RoleName
    holds: bool


@event(ID, 23, zh="{holder}连任{role}，任期至{term_end}")
class TermExtended(EventRecord):
    """The members have given an office to its holder again."""

    holder: Address
    role: RoleName
    term_end: Annotated[Time, "0: none"]


@method(ID, 18, GOV, gas=20, zh="设定职务{role}：由{admin}任命，{guardian}可以叫停")
def define_role(ctx: Context, role: RoleName, terms: Inline[RoleTerms]) -> bool:
    """Set the delay, term, admin and guardian of a role."""
    view, key = ctx.view, ROLES.key(role)
    old = ROLES.get(view, key)
    holders = 0 if old is None else old.holders
    ROLES.put(view, key, DefinedRole(terms, holders))
    ctx.emit(RoleDefined(role))
    return True


@method(ID, 23, GOV, gas=20, zh="规定行使{role}的职权前须等待{seconds}")
def delay_role(
    ctx: Context,
    role: RoleName,
    seconds: Annotated[int, Integer("seconds", 0, PENDING_DELAY_SECONDS_MAX), "0: it acts at once"],
) -> bool:
    """Set how long a program must wait to use a role; the role's guardian may cancel it meanwhile."""
    _get_role(ctx.view, role)
    auth.set_role_delay(ctx.view, role, seconds)
    ctx.emit(RoleDefined(role))
    return True


def guards_delayed(view: View, guardian: Address, holder: Address) -> bool:
    """Return whether an account is the guardian of an office that its holder uses with a delay."""
    for name in auth.list_roles(view, holder):
        row = ROLES.get(view, ROLES.key(name)) if auth.get_role_delay(view, name) else None
        if row is not None and row.terms.guardian and auth.may_veto(view, guardian, row.terms.guardian):
            return True
    return False


@method(ID, 19, Signed(), GOV, gas=40, zh="任命{holder}担任{role}")
def grant_role(
    ctx: Context, holder: Address, role: RoleName, term_seconds: Annotated[TermSeconds, "0: no end"]
) -> Time:
    """Grant a role, as its admin; returns the time at which it takes effect.

    *Rule*: a vote that grants a role to its holder extends the term, and never shortens it.
    """
    return give_office(ctx, holder, role, term_seconds, is_old=False)


def give_office(ctx: Context, holder: Address, role: str, term_seconds: int, *, is_old: bool) -> int:
    """Give an office; one of old books needs neither its admin nor a free seat."""
    view, now = ctx.view, int(ctx.environment.time)
    row = _get_role(view, role)
    terms = row.terms
    if not is_old:
        _check_authority(ctx, terms.admin, "members.role_admin")
    check_may_act(view, holder, "members.role_holder")
    if terms.term_seconds_max and not 0 < term_seconds <= terms.term_seconds_max:
        fail(MembersError.ROLE_TERM, "members.role_term", terms.term_seconds_max, term_seconds)
    effective_at = now + terms.delay_seconds
    term_end = effective_at + term_seconds if term_seconds else 0
    if (held := OFFICES.get(view, OFFICES.key(holder, role))) is not None:
        if ctx.environment.system == GOV.name and MembersRules.of(ctx).extends_terms:
            return _extend(ctx, holder, role, held, term_end)
        fail(MembersError.ROLE_HELD, "members.role_held", role, holder)
    if row.holders >= terms.holders_max and not is_old:
        fail(MembersError.ROLE_FULL, "members.role_holders", terms.holders_max, row.holders + 1)
    if terms.members_only and not is_active(view, holder):
        fail(MembersError.NOT_ACTIVE, "members.role_members_only", role, holder)
    if not auth.is_open(view, holder):
        fail(Code.NO_ACCOUNT, "members.role_holder", role, holder)
    office = Office(granted_at=now, effective_at=effective_at, term_end=term_end, in_effect=False)
    OFFICES.put(view, OFFICES.key(holder, role), office)
    ROLES.put(view, ROLES.key(role), replace(row, holders=row.holders + 1))
    ctx.emit(RoleGranted(holder, role, effective_at))
    if not terms.delay_seconds:
        _begin(view, holder, role, office)
        ctx.emit(RoleTurned(holder, role, holds=True))
    return effective_at


def _extend(ctx: Context, holder: Address, role: str, held: Office, term_end: int) -> int:
    """Let an office last until the later of two ends. A refusal would void a whole election."""
    later = max(held.term_end, term_end) if held.term_end and term_end else 0
    OFFICES.put(ctx.view, OFFICES.key(holder, role), replace(held, term_end=later))
    ctx.emit(TermExtended(holder, role, later))
    return held.effective_at


@method(ID, 20, Signed(), GOV, gas=20, pause_seconds_max=0, zh="撤回{holder}还没生效的{role}任命")
def cancel_role(ctx: Context, holder: Address, role: RoleName) -> bool:
    """Cancel a role grant that has not yet taken effect, as the role's guardian."""
    row = _get_role(ctx.view, role)
    _check_authority(ctx, row.terms.guardian, "members.role_guardian", auth.may_veto)
    office = _get_office(ctx.view, holder, role)
    if office.in_effect or office.effective_at <= ctx.environment.time:
        fail(MembersError.ROLE_HELD, "members.role_in_effect", office.effective_at, int(ctx.environment.time))
    _end(ctx.view, holder, role)
    ctx.emit(RoleTurned(holder, role, holds=False))
    return True


@method(ID, 21, Signed(), GOV, gas=20, pause_seconds_max=0, zh="免去{holder}的{role}职务")
def revoke_role(ctx: Context, holder: Address, role: RoleName) -> bool:
    """Revoke a role, as its admin, or resign from it."""
    row = _get_role(ctx.view, role)
    if ctx.actor != holder or ctx.grant:
        _check_authority(ctx, row.terms.admin, "members.role_admin")
    _get_office(ctx.view, holder, role)
    _end(ctx.view, holder, role)
    ctx.emit(RoleTurned(holder, role, holds=False))
    return True


def is_active(view: View, account: Address) -> bool:
    """Return whether an account is that of an active member."""
    number = find_by_account(view, account)
    return number is not None and get_member(view, number).status == MemberStatus.ACTIVE


def strip_roles(view: View, holder: Address) -> None:
    """Take the offices that only active members hold."""
    for _, name in [OFFICES.parts(key) for key, _ in OFFICES.scan(view, holder)]:
        if _get_role(view, name).terms.members_only:
            _end(view, holder, name)


def settle_roles(view: View, time: int) -> list[RoleTurned]:
    """Begin the offices whose delay is over, and end those whose term is; oldest first, at most 100."""
    due: list[tuple[Address, str]] = []
    for at, holder, name in OFFICES.scan_index(view, ROLE_DUE):
        if at > time or len(due) == DUE_PER_BLOCK_MAX:
            break
        due.append((Address(holder), name))
    return [settle_office(view, time, address, name) for address, name in due]


def settle_office(view: View, time: int, holder: Address, role: str) -> RoleTurned:
    """Begin or end an office whose time has come; returns the event."""
    office = _get_office(view, holder, role)
    begins = not office.in_effect and not 0 < office.term_end <= time
    if begins:
        _begin(view, holder, role, office)
    else:
        _end(view, holder, role)
    return RoleTurned(holder=holder, role=role, holds=begins)


def _begin(view: View, holder: Address, role: str, office: Office) -> None:
    OFFICES.put(view, OFFICES.key(holder, role), replace(office, in_effect=True))
    auth.ROLES.put(view, auth.ROLES.key(holder, role), auth.HeldRole(granted_at=office.effective_at))


def _end(view: View, holder: Address, role: str) -> None:
    OFFICES.delete(view, OFFICES.key(holder, role))
    auth.ROLES.delete(view, auth.ROLES.key(holder, role))
    row = _get_role(view, role)
    ROLES.put(view, ROLES.key(role), replace(row, holders=row.holders - 1))


def _get_role(view: View, role: str) -> DefinedRole:
    return ROLES.need(view, ROLES.key(role), MembersError.ROLE_UNKNOWN, "members.role_unknown", role)


def _get_office(view: View, holder: Address, role: str) -> Office:
    row = OFFICES.get(view, OFFICES.key(holder, role))
    if row is None:
        fail(MembersError.ROLE_NOT_HELD, "members.role_not_held", role, holder)
    return row


def _check_authority(
    ctx: Context, role: str, rule: str, may_act: Callable[[View, Address, str, int], bool] = auth.has_role
) -> None:
    """Check that the call is gov's, or made by a holder of a role. An empty role has no holders."""
    if ctx.environment.system == GOV.name:
        return
    actor = ctx.actor
    if not role or actor is None or ctx.grant or not may_act(ctx.view, actor, role, ctx.environment.waited):
        fail(Code.ROLE, rule, role, actor)
