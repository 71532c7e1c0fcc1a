"""Whose money can be paid out: that of people whom the co-op has identified."""

from itertools import islice
from typing import Annotated, Final

from protocol.contracts import auth
from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.records import ID
from protocol.contracts.controls.persons import find_person
from protocol.contracts.directory_files import FILES
from protocol.contracts.members.records import MEMBERS, Member, MemberStatus, find_by_account, get_member
from protocol.contracts.treasury.records import TREASURER
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.declare import method
from protocol.vm.keys import data_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Hash
from protocol.vm.view import View

_MEMBERSHIPS_SEARCHED: Final = 2_000
"""No index finds a former member who has no file in the directory. Beyond these, officers approve them."""


class Payee(Record):
    """People other than members whose identity two officers have checked, such as heirs and suppliers."""

    document: Hash


PAYEES: Final = Table(ID, 70, "payee", (data_key("account", 20),), Payee)


def is_identified(view: View, owner: Address) -> bool:
    """Return whether an account is a present or former member's, a verified applicant's or a payee's."""
    person = find_person(view, owner)
    number = find_by_account(view, person)
    if number is not None and _is_known(get_member(view, number)):
        return True
    if PAYEES.get(view, PAYEES.key(owner)) is not None:
        return True
    file = FILES.get(view, FILES.key(person))
    if file is not None and file.former_member:
        return _is_known(get_member(view, file.former_member))
    memberships = islice(MEMBERS.scan(view), _MEMBERSHIPS_SEARCHED)
    return any(member.account == person and _is_known(member) for _, member in memberships)


def _is_known(member: Member) -> bool:
    return bool(member.tag) or member.status not in (MemberStatus.APPLICANT, MemberStatus.DECLINED)


def _describe_approval(_ctx: Context, payee: Address, _document: bytes) -> Act:
    return Act(DutyKind.REVIEW, (payee,), checkers=(TREASURER,))


@method(
    ID,
    66,
    *PREPARERS,
    gas=60,
    control=Control(DutyKind.REVIEW, _describe_approval),
    zh="确认已核实{payee}的身份，准许其申请对外付款",
)
def approve_payee(
    ctx: Context, payee: Address, document: Annotated[Hash, "the evidence of their identity"]
) -> bool:
    """Let somebody who is no member request pay-outs, after checking their identity with a second officer."""
    check_preparer(ctx)
    if not auth.is_open(ctx.view, payee):
        fail(Code.NO_ACCOUNT, "bank.payee", None, payee)
    PAYEES.put(ctx.view, PAYEES.key(payee), Payee(document))
    return True
