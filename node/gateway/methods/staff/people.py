"""RPC methods that name the people in a list, as far as the caller's office may know them."""

from collections.abc import Iterator
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.directory.reading import find_member_number
from node.client.json_values import parse_network_address
from node.gateway.directory_access import find_names
from node.gateway.dispatch import Method
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.methods.directory import DirectoryName
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.methods.staff.approvals import drop_work_parties
from node.gateway.permissions.office_reads import log_names
from node.gateway.permissions.offices import ENGAGED, SEARCHING, caller_holds
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import CASHIERS
from protocol.contracts.audit.records import ENGAGEMENTS, FINDINGS
from protocol.contracts.bank.records import ACCOUNTS
from protocol.contracts.controls.officers import Officers
from protocol.contracts.members.records import BOARD, find_member
from protocol.types import Address
from protocol.vm.view import View

PEOPLE_MAX: Final = 500
"""Accounts, and member numbers, in one call."""
NAMES_MAX: Final = 200


class PeopleParams(Params):
    """People, by account or by member number."""

    accounts: Annotated[list[AddressParam], msgspec.Meta(max_length=PEOPLE_MAX)] = msgspec.field(
        default_factory=list
    )
    members: Annotated[list[Number], msgspec.Meta(max_length=PEOPLE_MAX)] = msgspec.field(
        default_factory=list
    )


class StaffPerson(Form):
    """An account and an office that it holds. `name` is nil without a record, or if it is withheld."""

    address: str
    member: int | None
    name: str | None
    office: str | None
    has_record: bool


class StaffPeople(Form):
    """People; a number that no member has is left out."""

    items: list[StaffPerson]


class DirectoryNamesParams(Params):
    """Accounts and member numbers."""

    accounts: Annotated[list[AddressParam], msgspec.Meta(max_length=NAMES_MAX)] = msgspec.field(
        default_factory=list
    )
    members: Annotated[list[Number], msgspec.Meta(max_length=NAMES_MAX)] = msgspec.field(default_factory=list)


async def get_people(call: Call, params: PeopleParams) -> StaffPeople:
    """Return the numbers, accounts and names of the people in a list."""
    accounts = [parse_network_address(text, call.facts.hrp) for text in params.accounts]
    with call.view() as view:
        numbers = {found.account: number for number in params.members if (found := find_member(view, number))}
    accounts += numbers
    on_file = find_names(call, accounts)
    names = await _disclose(call, "staff_getPeople", on_file)
    with call.view() as view:
        officers = Officers(view)
        # Nobody keeps an account that was linked without a custodian, so it goes by its own name.
        names = names | {
            one.holder: one.terms.name for __, one in ACCOUNTS.scan(view) if one.terms.custodian is None
        }

        def describe(account: Address) -> StaffPerson:
            is_board = account in officers.founders or officers.is_founding(account)
            office = BOARD if is_board else next(iter(officers.roles.get(account, ())), None)
            member = numbers.get(account) or find_member_number(view, account)
            return StaffPerson(call.name(account), member, names.get(account), office, account in on_file)

        return StaffPeople([describe(account) for account in dict.fromkeys(accounts)])


async def get_names(call: Call, params: DirectoryNamesParams) -> list[DirectoryName]:
    """Name some accounts, and those of some member numbers that exist."""
    await call.service.directory.refresh()
    accounts = [parse_network_address(text, call.facts.hrp) for text in params.accounts]
    with call.view() as view:
        accounts += [found.account for number in params.members if (found := find_member(view, number))]
    names = await _disclose(call, "directory_getNames", find_names(call, accounts))
    with call.view() as view:
        return [
            DirectoryName(call.name(one), find_member_number(view, one), names.get(one))
            for one in dict.fromkeys(accounts)
        ]


async def _disclose(call: Call, method: str, names: dict[Address, str]) -> dict[Address, str]:
    """Return those of some names that the caller may know, and count them for the access log.

    An office that cannot search the directory knows its colleagues and the parties to its own work.
    """
    if call.caller.proof is None:
        return names
    officer, withheld = call.caller.proof.address, set[Address]()
    if not caller_holds(call, ENGAGED, *SEARCHING):
        with call.view() as view:
            withheld = names.keys() - _walk_colleagues(view)
    if withheld:
        withheld = await drop_work_parties(call, officer, withheld)
    names = {account: name for account, name in names.items() if account not in withheld}
    with call.view() as view:
        members = [find_member_number(view, account) for account in names]
    await log_names(call, officer, method, filter(None, members))
    return names


def _walk_colleagues(view: View) -> Iterator[Address]:
    """Yield the officers, and the former ones whom tills, engagements and findings still show."""
    officers = Officers(view)
    yield from (*officers.roles, *officers.founders)
    yield from (CASHIERS.parts(key)[0] for key, __ in CASHIERS.scan(view))
    yield from (row.terms.reader for __, row in ENGAGEMENTS.scan(view))
    yield from (row.raised_by for __, row in FINDINGS.scan(view))


_TEXTS: Final = {"accounts": "addresses of accounts", "members": "member numbers"}
METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_getPeople",
        PeopleParams,
        StaffPeople,
        "Member numbers, accounts and names of the people in a list, for officers.",
        get_people,
        access=Access(offices=(ANY_OFFICE,), log=Log.NAMES),
        param_texts=_TEXTS,
    ),
    Method(
        "directory_getNames",
        DirectoryNamesParams,
        list[DirectoryName],
        "For staff: the names and member numbers of accounts.",
        get_names,
        access=Access(offices=(ANY_OFFICE,), log=Log.NAMES),
        param_texts=_TEXTS,
    ),
)
