"""Certificates: a registrar says that a member has finished a course. A loan product can ask for one."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import ID, OPEN_STATUSES, REGISTRAR, MemberId, get_member
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, Role
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Hash, Time
from protocol.vm.view import View

Course: TypeAlias = Annotated[Hash, "digest of the paper that describes the course"]


class Certificate(Record):
    """Courses that members have finished."""

    until: Time


CERTIFICATES: Final = Table(
    ID, 20, "certificate", (uint_key("member", 32), data_key("course", 32)), Certificate
)


@event(ID, 20, zh="已登记{member}学完课程{course}，有效至{until}")
class Certified(EventRecord):
    """A member's certificate of a course counts until a time."""

    member: MemberId
    course: Hash
    until: Time


@method(ID, 40, Role(REGISTRAR), GOV, gas=40, zh="登记{member}已学完课程{course}，有效至{until}")
def certify(
    ctx: Context,
    member: MemberId,
    course: Course,
    until: Annotated[Time, "last second in which it counts; one that has passed takes it back"],
) -> bool:
    """Certify that a member has completed a course."""
    row = get_member(ctx.view, member)
    if row.status not in OPEN_STATUSES:
        fail(MembersError.STANDING, "members.attest_kyc", None, row.status)
    if ctx.actor == row.account:
        fail(MembersError.SECOND_PERSON, "members.attest_oneself", None, row.account)
    CERTIFICATES.put(ctx.view, CERTIFICATES.key(member, course), Certificate(until))
    ctx.emit(Certified(member, course, until))
    return True


@query(ID)
def query_certificate(ctx: QueryContext, member: MemberId, course: Course) -> Certificate | None:
    """Return the expiry of a member's course certificate."""
    return CERTIFICATES.get(ctx.view, CERTIFICATES.key(member, course))


def has_certificate(view: View, member: int, course: bytes, time: int) -> bool:
    """Return whether a member's certificate of a course counts at a time."""
    found = CERTIFICATES.get(view, CERTIFICATES.key(member, course))
    return found is not None and time <= found.until
