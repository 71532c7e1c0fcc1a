"""The groups with which a co-op shares records. Anybody can make a key, so signing in is not enough."""

from contextlib import suppress
from typing import Final

from node.common.rpc_errors import RpcFailure
from node.gateway.method_access import Audience
from node.gateway.permissions.callers import find_signed_in, reads_everything
from node.gateway.service import Call
from protocol.contracts.auth import is_open
from protocol.contracts.controls.officers import Officers
from protocol.contracts.members.records import MemberStatus, find_by_account, get_member
from protocol.types import Address
from protocol.vm.view import View


def is_admitted(view: View, account: Address) -> bool:
    """Anybody can apply. A member who is suspended or leaving must still see where his money is."""
    number = find_by_account(view, account)
    never_admitted = (MemberStatus.APPLICANT, MemberStatus.DECLINED)
    return number is not None and get_member(view, number).status not in never_admitted


def _belongs(view: View, account: Address) -> bool:
    return is_admitted(view, account) or Officers(view).is_officer(account)


def _is_active_or_preparer(view: View, account: Address) -> bool:
    if Officers(view).may_prepare(account):
        return True
    member = find_by_account(view, account)
    return member is not None and get_member(view, member).status == MemberStatus.ACTIVE


def sees_governance(call: Call) -> bool:
    """Return whether the caller of a public method may also be shown who runs the co-op, and its waivers."""
    if reads_everything(call):
        return True
    with suppress(RpcFailure):
        if own := find_signed_in(call):
            with call.view() as view:
                return _belongs(view, own)
    return False


ACCOUNT_HOLDERS: Final = Audience("anyone who has an account", is_open)
MEMBERS: Final = Audience("any member", is_admitted)
MEMBERS_AND_OFFICERS: Final = Audience("any member or officer", _belongs)
ACTIVE_MEMBERS_AND_TREASURERS: Final = Audience(
    "any active member, or officer who prepares payments", _is_active_or_preparer
)
