"""Whom a member means: a contact, an address, or an exact member number, old number or phone number."""

import re
from typing import Final, NamedTuple

from node.cli.member.member_session import session, tr
from node.common.failure import Failure, slug_of
from node.common.journal.memo_text import format_line
from node.common.parsing import fold_name
from protocol.types import Address

_NUMBER: Final = re.compile(r"[0-9 +().-]*[0-9]|.*([-/][0-9]|[0-9]{3}).*")
"""Such as 6, +254 700 000010 or M-0006, but not a mistyped contact such as m6."""


class Payee(NamedTuple):
    """An account, and what it is called in a confirmation. `member` is known only if it was looked up."""

    address: Address
    name: str
    member: int | None = None


def name_member(member: int, name: str | None) -> str:
    """Write a member's name, where it is known, with their number."""
    if name is None:
        return tr("member {member}", member=member)
    return tr("{name}, member {member}", name=format_line(name), member=member)


def find_payee(who: str) -> Payee:
    """Return the account that a text means. A contact of that name comes before a number.

    Raises:
        Failure: it means nobody, or several members.
    """
    try:
        address = session.home.find_address(who)
    except Failure as unknown:
        if unknown.label != "member.no_contact" or not _NUMBER.fullmatch(fold_name(who)):
            raise
        return _look_up(who, unknown)
    return Payee(address, session.home.name_of(address))


def _look_up(who: str, no_contact: Failure) -> Payee:
    try:
        found = session.client().call("directory_findPayee", text=who)
    except Failure as refused:
        is_name = slug_of(refused) == "directory.no_payee" and who[:1].isalpha()
        raise (no_contact if is_name else refused) from None
    address = session.home.find_address(found["account"])
    return Payee(address, name_member(found["member"], found["name"]), found["member"])
