"""What a call that names another member may reveal: nothing about that member's status or obligations.

A caller can read the failure reason of any call, and can simulate one for free. So a method whose outcome
depends on such facts first refuses everybody whom the member's affairs do not concern.
"""

from protocol.contracts import auth
from protocol.contracts.members.records import Member
from protocol.errors import Code
from protocol.vm.context import Context, fail


def check_concerned(ctx: Context, member: Member, *roles: str) -> None:
    """Refuse a caller who is not the member, a vote or a holder of one of the roles.

    Raises:
        CallFailed: ROLE, which names the first role.
    """
    actor = ctx.actor
    if actor is None or actor == member.account:
        return
    if not any(auth.holds_role(ctx.view, actor, role) for role in roles):
        fail(Code.ROLE, "members.concerned", roles[0], actor)
