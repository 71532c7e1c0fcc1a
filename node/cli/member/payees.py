"""Whom a member means: a contact, an address, or an exact member number, old number or phone number."""

import re
from typing import Final, NamedTuple

from node.cli.member.member_session import session, tr
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.parsing import fold_name
from protocol.types import Address

_NUMBER: Final = re.compile(r"[0-9 +().-]*[0-9]|.*([-/][0-9]|[0-9]{3}).*")
"""Such as 6, +254 700 000010 or M-0006, but not a mistyped contact such as m6."""


class Payee(NamedTuple):
    """An account, and what it is called in a confirmation.

    If it was looked up, `member` is known, and `caveat` says how much of the answer is verified.
    """

    address: Address
    name: str
    member: int | None = None
    caveat: str = ""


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
    from node.client.proven.payees import has_private_proofs, verify_payee  # Contacts do without these.

    context = session.connect().context
    is_provable = has_private_proofs(context)
    try:
        found = context.rpc.call("directory_findPayee", text=who, prove=is_provable)
    except Failure as refused:
        is_name = slug_of(refused) == "directory.no_payee" and who[:1].isalpha()
        raise (no_contact if is_name else refused) from None
    address = session.home.find_address(found["account"])
    if is_provable:
        verify_payee(context, found["member"], address, found.get("proofs", []))
    caveat = _say_caveat(who, found["member"], is_proven=is_provable)
    return Payee(address, name_member(found["member"], found["name"]), found["member"], caveat)


def _say_caveat(who: str, member: int, *, is_proven: bool) -> str:
    from node.backoffice.directory.details import read_phone
    from node.backoffice.directory.search import read_member_number
    from node.client.proven.records import refuse_answer

    is_own_number = read_member_number(who) == member
    if not is_own_number and who.strip().isdigit() and not read_phone(who):
        raise refuse_answer(_("it named another member than the one whose number you gave."))
    if not is_proven:
        return tr(
            "Only the gateway says that this is the payee's account. It can be verified once the co-op has "
            "switched to private proofs."
        )
    if is_own_number:
        return tr("The account of member {n} is verified. A name is only the gateway's word.", n=member)
    return tr(
        "Only the gateway says that {typed} and the name belong to member {n}. Check that member number "
        "with the payee.",
        typed=format_line(who),
        n=member,
    )
