"""What the member directory tells a member: a payee's short name, the parties of a loan or an election, and
the entries that they sign themselves. Members cannot search.
"""

from typing import Annotated, Any, Final, Literal, TypeAlias

import msgspec

from node.backoffice.directory.details import read_phone, shorten_name
from node.backoffice.directory.drafts import draft_own_entry
from node.backoffice.directory.reading import find_member_number
from node.backoffice.directory.search import SearchIndex, compare_names, read_member_number
from node.client.json_values import to_hex
from node.client.lists.lines import MEMBERS_ASKED_MAX
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.common.spreadsheets.lists import NAME_CHARS_MAX
from node.gateway.directory_access import UNAVAILABLE, find_names, load_index, open_files
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access
from node.gateway.methods.books import RecordProof
from node.gateway.methods.directory import DirectoryName, SearchText, list_named, read_account
from node.gateway.methods.directory_uploads import DirectoryUpload, find_holders, store_draft
from node.gateway.methods.guarantees import may_name_borrower
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.methods.proofs import prove_reads
from node.gateway.permissions import owners
from node.gateway.permissions.audiences import is_admitted
from node.gateway.permissions.callers import find_signed_in
from node.gateway.permissions.common import ACCOUNT_HOLDERS
from node.gateway.permissions.offices import BOARD, REGISTRAR, TREASURER
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.gateway.state_proofs import would_expose_others
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.lending.records import LOANS
from protocol.contracts.members.records import MemberStatus, find_by_account, find_member, get_member
from protocol.contracts.security.records import GUARANTEE
from protocol.contracts.voting.elections import CANDIDATES
from protocol.types import Address
from protocol.vm.view import View

WRONG_NAMES_MAX: Final = 5
"""A comparison ends with so many, or one wrong file would use up a day's lookups."""

OwnKindName: TypeAlias = Literal["nominees", "destinations", "staff_numbers"]
_OWN_KINDS: Final = {
    "nominees": EntryKind.NOMINEES,
    "destinations": EntryKind.DESTINATIONS,
    "staff_numbers": EntryKind.STAFF_NUMBERS,
}


def _get_member(call: Call, method: str) -> Address:
    """Return the caller, who must have been admitted: anybody can apply, and with any number of accounts."""
    own = find_signed_in(call)
    with call.view() as view:
        if own is None or not is_admitted(view, own):
            raise RpcFailure("rpc.not_yours", method=method)
    return own


# --- payees


class DirectoryPayeeParams(Params):
    """A member number or a phone number."""

    text: SearchText
    prove: bool = False


class DirectoryPayee(DirectoryName):
    """A payee. `proofs` shows that the member has this account, if asked for and proofs are private."""

    proofs: list[RecordProof] | msgspec.UnsetType = msgspec.UNSET


async def find_payee(call: Call, params: DirectoryPayeeParams) -> DirectoryPayee:
    """Return the one member whom a number means, with enough of the name to confirm it."""
    own, text, index = _get_member(call, "directory_findPayee"), params.text.strip(), await load_index(call)
    call.service.directory.lookups.count(own, text, call.now())
    with call.view() as view:
        numbers = {
            account: find_by_account(view, account) for account in _list_meant(call, view, index, text)
        }
    found = [(account, number) for account, number in numbers.items() if number is not None]
    if len(found) != 1:
        raise RpcFailure("directory.ambiguous_payee" if found else "directory.no_payee")
    ((account, number),) = found
    name = find_names(call, (account,)).get(account)
    proofs: list[RecordProof] | msgspec.UnsetType = msgspec.UNSET
    if params.prove and not would_expose_others(call):
        proofs = await prove_reads(call, lambda view: find_by_account(view, account))
    return DirectoryPayee(call.name(account), number, name and shorten_name(name), proofs)


def _list_meant(call: Call, view: View, index: SearchIndex, text: str) -> list[Address]:
    """List whom a text can mean. Plain digits are no old member number, which may be somebody else's now."""
    number, files = read_member_number(text), call.service.directory.open_files(view)
    member = None if number is None else find_member(view, number)
    meant = [member.account] if member and find_by_account(view, member.account) == number else []
    if not text.isdigit():
        meant += index.find_old_number(text)
    if read_phone(text) and files is None:
        raise RpcFailure("directory.not_here")
    return meant if files is None else meant + find_holders(files, index, text)


class NamedPayee(Params):
    """A member number, and the name that a list has beside it."""

    member: Number
    name: Annotated[str, msgspec.Meta(max_length=NAME_CHARS_MAX)]


class NamedPayeesParams(Params):
    """The payees of a list."""

    payees: Annotated[list[NamedPayee], msgspec.Meta(max_length=MEMBERS_ASKED_MAX)]


class PayeeCheck(Form):
    """Whether a name is the member's; null if that cannot be told. If it is not, `name` is the short name."""

    agrees: bool | None
    name: str | None


async def check_payees(call: Call, params: NamedPayeesParams) -> list[PayeeCheck]:
    """Compare names with the directory.

    A name that agrees tells the caller nothing new. A wrong one counts as a lookup, and without lookups left
    nothing is compared, so that nobody can search the directory by guessing.
    """
    own, lookups = _get_member(call, "directory_checkPayees"), call.service.directory.lookups
    names, checks, wrong = (await load_index(call)).names, list[PayeeCheck](), 0
    with call.view() as view:
        members = [find_member(view, one.member) for one in params.payees]
        present = {one.account for one in members if one and find_by_account(view, one.account) is not None}
    if names:
        lookups.check(own, call.now())
    for payee, member in zip(params.payees, members, strict=True):
        known = names.get(member.account, "") if member and member.account in present else ""
        agrees = compare_names(known, payee.name)
        if agrees is False:
            lookups.count(own, f"{payee.member} {payee.name}", call.now())
            wrong += 1
        checks.append(PayeeCheck(agrees, shorten_name(known) if agrees is False else None))
        if wrong == WRONG_NAMES_MAX:
            break
    return checks


# --- the parties of a loan, and candidates


class DirectoryPartiesParams(Params):
    """A loan or an election."""

    loan: Number | None = None
    election: Number | None = None


async def get_parties(call: Call, params: DirectoryPartiesParams) -> list[DirectoryName]:
    """Name an election's candidates to any member; a loan's guarantors to its borrower, and the reverse."""
    own = _get_member(call, "directory_getParties")
    await call.service.directory.refresh()
    with call.view() as view:
        if params.election is not None and params.loan is None:
            numbers = [row.member for _key, row in CANDIDATES.scan(view, params.election)]
        elif params.loan is not None and params.election is None:
            numbers = _list_loan_parties(view, params.loan, find_by_account(view, own))
        else:
            problem = _("give either loan or election")
            raise RpcFailure("rpc.bad_params", detail=problem)
        accounts = [get_member(view, number).account for number in numbers]
    return list_named(call, accounts)


def _list_loan_parties(view: View, number: int, caller: int | None) -> list[int]:
    loan = LOANS.get(view, LOANS.key(number))
    guarantors = [GUARANTEE.parts(key)[1] for key, _row in GUARANTEE.scan(view, number)]
    if (
        loan is None
        or caller is None
        or not (caller == loan.member or may_name_borrower(view, number, caller))
    ):
        raise RpcFailure("rpc.not_yours", method="directory_getParties")
    return [loan.member, *[one for one in guarantors if caller in (loan.member, one)]]


# --- what the member signs


class DirectoryPutOwnParams(Params):
    """An entry of the caller's own file."""

    kind: OwnKindName
    content: str


async def put_own_entry(call: Call, params: DirectoryPutOwnParams) -> DirectoryUpload:
    """Store an entry that the member is about to sign."""
    own, kind = _get_member(call, "directory_putOwnEntry"), _OWN_KINDS[params.kind]
    await call.service.directory.refresh()
    with open_files(call) as files:
        if find_entry(files.view, own, EntryKind.RECORD) is None:
            raise RpcFailure("directory.no_file", rule="directory.record")
        entry = find_entry(files.view, own, kind)
    previous = None if entry is None else entry.commitment
    draft = draft_own_entry(own, kind, previous, params.content.encode(errors="replace"))
    call.service.directory.own_uploads.count(own, to_hex(draft.items[0].compute_commitment()), call.now())
    return await store_draft(call, draft)


class DirectoryOwnParams(Params):
    """Whose entry, and which."""

    account: AddressParam
    kind: OwnKindName


class DirectoryOwnEntry(Form):
    """An entry that a member has signed, and when. `content` is nil while this node lacks it."""

    commitment: str
    content: str | None
    signed: int


async def get_own_entry(call: Call, params: DirectoryOwnParams) -> DirectoryOwnEntry | None:
    """Return an entry that a member has signed. Officers read the nominees only after the member's death."""
    account, kind = read_account(call, params.account), _OWN_KINDS[params.kind]
    await call.service.directory.refresh()
    with open_files(call) as files:
        if kind == EntryKind.NOMINEES and call.caller.is_by_office and not _has_died(files.view, account):
            raise RpcFailure("rpc.not_yours", method="directory_getOwnEntry")
        if (entry := find_entry(files.view, account, kind)) is None:
            return None
        item = files.read_item(entry)
    content = None if item is None else item.data.decode(errors="replace")
    return DirectoryOwnEntry(to_hex(entry.commitment), content, entry.time)


def _has_died(view: View, account: Address) -> bool:
    member = find_member(view, find_member_number(view, account) or 0)
    if member is not None and member.status == MemberStatus.EXITED:
        return member.before == MemberStatus.DECEASED
    return member is not None and member.status == MemberStatus.DECEASED


_TEXTS: Final = {
    "text": "a whole member number or phone number",
    "election": "number of the election",
    "kind": "nominees, destinations or staff_numbers",
    "prove": "also prove that the member has this account",
    "content": "text of at most 8 KB, which is kept as it is",
}
METHODS: tuple[Method[Any], ...] = (
    Method(
        "directory_findPayee",
        DirectoryPayeeParams,
        DirectoryPayee,
        "For a member: the payee whom a member number or a phone number means, with a short name.",
        find_payee,
        (*UNAVAILABLE, "directory.no_payee", "directory.ambiguous_payee", "directory.too_many_lookups"),
        access=ACCOUNT_HOLDERS,
        param_texts=_TEXTS,
    ),
    Method(
        "directory_checkPayees",
        NamedPayeesParams,
        list[PayeeCheck],
        "For a member: whether the names in a list belong to its member numbers. The answer ends with the "
        "fifth that does not.",
        check_payees,
        ("directory.loading", "directory.too_many_lookups"),
        access=ACCOUNT_HOLDERS,
        param_texts={"payees": "each with a `member` number and a `name`"},
    ),
    Method(
        "directory_getParties",
        DirectoryPartiesParams,
        list[DirectoryName],
        "For a member: the names of an election's candidates, or of the other parties of their loan.",
        get_parties,
        access=ACCOUNT_HOLDERS,
        param_texts=_TEXTS,
    ),
    Method(
        "directory_putOwnEntry",
        DirectoryPutOwnParams,
        DirectoryUpload,
        "For a member: store their nominees, pay-out destinations or staff numbers; returns the call to "
        "sign.",
        put_own_entry,
        (
            *UNAVAILABLE,
            "directory.no_file",
            "directory.no_space",
            "directory.too_many_uploads",
            "rpc.too_large",
        ),
        Scope.SUBMIT,
        _TEXTS,
        access=ACCOUNT_HOLDERS,
    ),
    Method(
        "directory_getOwnEntry",
        DirectoryOwnParams,
        DirectoryOwnEntry | None,
        "The nominees, pay-out destinations or staff numbers that a member has signed.",
        get_own_entry,
        UNAVAILABLE,
        access=Access(owner=owners.account_in("account"), offices=(REGISTRAR, TREASURER, BOARD)),
        param_texts=_TEXTS,
    ),
)
