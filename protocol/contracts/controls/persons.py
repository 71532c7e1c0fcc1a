"""Staff who work with one account and are members with another. Both accounts count as one person."""

from collections.abc import Iterable
from typing import Annotated

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import MembershipLinked
from protocol.contracts.controls.records import BY_MEMBERSHIP, ID, MEMBERSHIPS, Membership
from protocol.contracts.members.records import BOARD, MemberId, find_by_account, get_member
from protocol.contracts.members.roles import grant_role
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role
from protocol.vm.declare import method
from protocol.vm.view import View


def find_person(view: View, account: Address) -> Address:
    """Return the member's account of a staff account, or else the account itself. It costs no gas."""
    row = MEMBERSHIPS.peek(view, MEMBERSHIPS.prefix + account)
    return account if row is None else row.account


def list_accounts(view: View, accounts: Iterable[Address]) -> tuple[Address, ...]:
    """List some accounts, followed by the other accounts of the same people."""
    found = dict.fromkeys(accounts)
    for person in [find_person(view, account) for account in found]:
        staff = [officer for _, officer in MEMBERSHIPS.scan_index(view, BY_MEMBERSHIP, person)]
        found |= dict.fromkeys([person, *staff])
    return tuple(found)


def drop_repeated_persons(view: View, accounts: Iterable[Address]) -> list[Address]:
    """List the first of each person's accounts."""
    first: dict[Address, Address] = {}
    for account in accounts:
        first.setdefault(find_person(view, account), account)
    return list(first.values())


@method(
    ID,
    17,
    Role(BOARD),
    GOV,
    gas=60,
    pause_seconds_max=0,
    voted_like=grant_role,
    control=Control(DutyKind.RESOLUTION, lambda *_: Act(DutyKind.RESOLUTION)),
    zh="登记职员{officer}就是{member}",
)
def link_membership(ctx: Context, officer: Address, member: Annotated[MemberId, "0: none"]) -> bool:
    """Record the member number of an officer who works with another account, so that both are one party."""
    view = ctx.view
    if not member:
        MEMBERSHIPS.delete(view, MEMBERSHIPS.key(officer))
    elif find_by_account(view, officer) is not None:
        fail(ControlsError.TERMS, "controls.own_membership", None, officer)
    else:
        MEMBERSHIPS.put(view, MEMBERSHIPS.key(officer), Membership(member, get_member(view, member).account))
    ctx.emit(MembershipLinked(officer, member))
    return True
