"""RPC methods by which staff read the member directory, and a member reads their own record."""

from base64 import b64encode
from collections.abc import Iterable
from dataclasses import replace
from typing import Annotated, Any, Final, Literal, TypeAlias

import msgspec

from node.backoffice.directory.details import FIELD_CHARS_MAX, Contacts, Details
from node.backoffice.directory.items import CHANGES_MAX, FINDING_TOPIC, Document, Original
from node.backoffice.directory.pending import compare, list_pending
from node.backoffice.directory.reading import Files, find_document, find_member_number
from node.backoffice.directory.search import read_member_number
from node.client.json_values import from_hex, parse_network_address, to_hex
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.directory_access import UNAVAILABLE, find_names, load_index, open_files
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.methods.param_types import AddressParam, Number, Params
from node.gateway.permissions import engagements, owners
from node.gateway.permissions.common import DOCUMENT_READERS
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import BOOKKEEPER, SEARCHING, STAFF, caller_holds
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.directory.entries import (
    Named,
    compute_keep_until,
    find_entry,
    find_file,
    get_retention_days,
    walk_entries,
)
from protocol.contracts.directory.records import COOP, DOCUMENT_KINDS, EntryKind
from protocol.contracts.members.records import find_by_account, find_member
from protocol.types import Address
from protocol.vm.view import View

DOCUMENTS_PAGE_ROWS: Final = 50

Digest: TypeAlias = Annotated[str, msgspec.Meta(pattern="^0x[0-9a-f]{64}$")]
SearchText: TypeAlias = Annotated[str, msgspec.Meta(max_length=FIELD_CHARS_MAX)]


def read_account(call: Call, address: str | None) -> Address:
    """Return the account of a file; nil stands for the co-op's own."""
    return COOP if address is None else parse_network_address(address, call.facts.hrp)


# --- names and search


class DirectoryName(Form):
    """An account with its member number and its name, each nil if it has none here."""

    account: str
    member: int | None
    name: str | None


class DirectoryPerson(DirectoryName):
    """A person, with what tells two of one name apart."""

    phone: str | None
    born_year: int | None


def list_named(call: Call, accounts: Iterable[Address]) -> list[DirectoryName]:
    """Return each of some accounts with its number and name."""
    names = find_names(call, listed := list(dict.fromkeys(accounts)))
    with call.view() as view:
        return [
            DirectoryName(call.name(one), find_member_number(view, one), names.get(one)) for one in listed
        ]


def list_persons(call: Call, accounts: Iterable[Address]) -> list[DirectoryPerson]:
    """Return each of some accounts as a search lists it."""
    persons = []
    with call.view() as view:
        files = call.service.directory.open_files(view)
        for account in accounts:
            details = None if files is None else files.find_details(account)
            phones = () if files is None else files.find_contacts(account).phones
            person = DirectoryPerson(
                call.name(account),
                find_member_number(view, account),
                None if details is None else details.name,
                phones[0] if phones else None,
                int(details.born[:4]) if details is not None and details.born else None,
            )
            persons.append(person)
    return persons


class DirectorySearchParams(Params):
    """What was typed."""

    text: SearchText


class DirectoryMatches(Form):
    """The first 20 matches, and how many there are."""

    items: list[DirectoryPerson]
    total: int


async def search(call: Call, params: DirectorySearchParams) -> DirectoryMatches:
    """Find people. A member number is found without a directory too."""
    index, number = await load_index(call), read_member_number(params.text)
    with call.view() as view:
        member = None if number is None else find_member(view, number)
    accounts, total = index.search(params.text, () if member is None else (member.account,))
    persons = list_persons(call, accounts)
    if member is not None and persons[0].member is None:
        persons[0].member = number  # The membership ended before the account had a file.
    return DirectoryMatches(persons, total)


# --- a record


class DirectoryRecordParams(Params):
    """An account or a member number. A member names their own account."""

    account: AddressParam | None = None
    member: Number | None = None


class DirectoryChange(Form):
    """The change of one field, and who signed it."""

    time: int
    author: str
    author_name: str | None
    field: str
    old: str
    new: str


class DirectoryDifference(Form):
    """A field with its present and its proposed value."""

    field: str
    old: str
    new: str


class DirectoryPending(Form):
    """A version that a request would put into effect. `changes` is nil if this node lacks that version."""

    request: int
    commitment: str
    changes: list[DirectoryDifference] | None


class DirectoryRecord(Form):
    """A person's record with its last changes, newest first.

    `state` is `missing` while this node lacks a part of it, and `unavailable` on a node without the
    directory. `keepUntil` is the last second in which it may not be erased, or nil during a membership.
    """

    account: str
    member: int | None
    state: Literal["found", "none", "missing", "erased", "unavailable"] = "none"
    commitment: str | None = None
    contacts_commitment: str | None = None
    details: Details | None = None
    contacts: Contacts | None = None
    proposed_contacts: Contacts | None = None
    changes: list[DirectoryChange] = msgspec.field(default_factory=list)
    notes: int = 0
    attachments: int = 0
    keep_until: int | None = None
    pending: list[DirectoryPending] = msgspec.field(default_factory=list)


async def get_record(call: Call, params: DirectoryRecordParams) -> DirectoryRecord:
    """Return a record, or say why there is none; the member can be served by number all the same."""
    await call.service.directory.refresh()
    with call.view() as view:
        account = _find_account(call, view, params)
        record = DirectoryRecord(call.name(account), params.member or find_member_number(view, account))
        file, files = find_file(view, account), call.service.directory.open_files(view)
        has_record = find_entry(view, account, EntryKind.RECORD) is not None
        if file is not None:
            record.notes, record.attachments = file.notes, file.attachments
            if find_by_account(view, account) is None and any(walk_entries(view, account)):
                record.keep_until = compute_keep_until(file, get_retention_days(view))
        if file is not None and file.erased and not has_record:
            record.state = "erased"
        elif files is None:
            record.state = "unavailable"
        elif has_record:
            _fill(call, files, account, record)
    return record


def _find_account(call: Call, view: View, params: DirectoryRecordParams) -> Address:
    if (params.account is None) == (params.member is None):
        raise RpcFailure("rpc.bad_params", detail=_("give either account or member"))
    if params.member is None:
        return read_account(call, params.account)
    if (member := find_member(view, params.member)) is None:
        raise RpcFailure("members.unknown_member", rule="members.unknown", limit="-", actual=params.member)
    return member.account


def _fill(call: Call, files: Files, account: Address, record: DirectoryRecord) -> None:
    details, contacts = files.read_record(account), files.read_contacts(account)
    assert details is not None and contacts is not None, "a record is added with its contact details"
    proposed = files.read_contacts(account, EntryKind.PROPOSED_CONTACTS)
    record.state = "missing" if details.value is None or contacts.value is None else "found"
    record.commitment, record.details = to_hex(details.commitment), details.value
    record.contacts_commitment, record.contacts = to_hex(contacts.commitment), contacts.value
    record.proposed_contacts = None if proposed is None else proposed.value
    for version in list_pending(files.view, account):
        differences = compare(files, version)
        shown = None if differences is None else list(map(DirectoryDifference.of, differences))
        record.pending.append(DirectoryPending(version.request, to_hex(version.commitment), shown))
    changes = sorted((*details.changes, *contacts.changes), key=lambda one: -one.time)[:CHANGES_MAX]
    authors = {author: files.find_details(Address(author)) for author in {one.author for one in changes}}
    for change in changes:
        author = authors[change.author]
        name = None if author is None else author.name
        record.changes.append(
            DirectoryChange.of(change, author=call.name(Address(change.author)), author_name=name)
        )


# --- notes and attachments


class DirectoryDocument(Form):
    """A note, which has a text, or an attachment, which has a name. `isMissing`: this node lacks it.

    Save an attachment as `fileName`, whose extension is that of its type.
    """

    commitment: str
    account: str | None
    kind: Literal["note", "attachment"]
    author: str
    author_name: str | None
    time: int
    is_missing: bool
    topic: str
    text: str
    name: str
    file_name: str
    media_type: str
    size: int
    original: Original | None
    data: str | None = None


def _read_document(call: Call, entry: Named, *, with_data: bool = False) -> DirectoryDocument:
    with open_files(call) as files:
        item, author = files.read_item(entry), files.find_details(entry.author)
    body = None if item is None else item.read_body(Document)
    data = b"" if item is None or body is None else item.data
    return DirectoryDocument.of(
        body or Document(),
        commitment=entry.commitment,
        account=None if entry.account == COOP else call.name(entry.account),
        kind="note" if entry.kind == EntryKind.NOTE else "attachment",
        author=call.name(entry.author),
        author_name=None if author is None else author.name,
        time=entry.time,
        is_missing=body is None,
        size=len(data),
        data=b64encode(data).decode() if with_data and data else None,
    )


class DirectoryDocumentsParams(Params):
    """Whose notes and attachments."""

    account: AddressParam
    topic: SearchText | None = None
    offset: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)] = 0


class DirectoryDocuments(Form):
    """Fifty notes and attachments, newest first and without their data, and how many there are."""

    items: list[DirectoryDocument]
    total: int


async def list_documents(call: Call, params: DirectoryDocumentsParams) -> DirectoryDocuments:
    """List a page of a person's notes and attachments."""
    await call.service.directory.refresh()
    if (account := read_account(call, params.account)) == COOP:
        return DirectoryDocuments([], 0)  # The co-op's own are read by the digests that actions name.
    with open_files(call) as files:
        entries = [entry for kind in DOCUMENT_KINDS for entry in walk_entries(files.view, account, kind)]
    entries.sort(key=lambda entry: -entry.time)
    page, rows = slice(params.offset, params.offset + DOCUMENTS_PAGE_ROWS), []
    for entry in entries[page] if params.topic is None else entries:
        rows.append(_read_document(call, entry))
        await call.work.turn()
    if params.topic is None:
        return DirectoryDocuments(rows, len(entries))
    rows = [row for row in rows if row.topic == params.topic]
    return DirectoryDocuments(rows[page], len(rows))


class DirectoryDocumentParams(Params):
    """The digest of a note or an attachment."""

    commitment: Digest


async def get_document(call: Call, params: DirectoryDocumentParams) -> DirectoryDocument:
    """Return a note, or an attachment with its data in base64."""
    await call.service.directory.refresh()
    with call.view() as view:
        if (entry := find_document(view, from_hex(params.commitment))) is None:
            raise RpcFailure("directory.no_document", rule="directory.document")
        member = find_member_number(view, entry.account)
    if call.caller.is_by_office and entry.account != COOP and not caller_holds(call, *STAFF):
        raise RpcFailure("rpc.not_yours", method="directory_getDocument")  # A bookkeeper reads vouchers only.
    await log_reading(call, "directory_getDocument", () if member is None else (member,), is_repeated=True)
    document = _read_document(call, entry, with_data=True)
    if document.topic == FINDING_TOPIC:  # `staff_listFindings` gives these to their readers alone.
        raise RpcFailure("rpc.not_yours", method="directory_getDocument")
    return document


# --- the state of the directory


class DirectoryHolder(Form):
    """A node that holds the directory. `missing` counts the items that it lacks; nil: it has not said."""

    account: str
    operator: str
    is_self: bool
    is_connected: bool
    missing: int | None


class DirectoryStatus(Form):
    """The directory as this node sees it.

    `copies` counts the connected directory nodes that lack no item which another one has. A node without the
    directory knows only which are connected, and counts those.
    """

    is_adopted: bool
    is_here: bool
    is_serving: bool
    copies: int
    missing: int
    nodes: list[DirectoryHolder]


async def get_status(call: Call, params: NoParams) -> DirectoryStatus:
    """Report the state of the directory."""
    directory = call.service.directory
    await directory.refresh()
    if (state := directory.state) is None:
        raise RpcFailure("directory.loading")
    nodes = [
        DirectoryHolder.of(
            node, account=call.name(Address(node.account)), is_self=node.account == state.account
        )
        for node in state.nodes
    ]
    own = next((node for node in nodes if node.is_self), None)
    counts = [node.missing for node in nodes if node.is_connected and node.missing is not None]
    copies = counts.count(min(counts, default=0)) if own else sum(node.is_connected for node in nodes)
    missing = 0 if own is None else own.missing or 0
    return DirectoryStatus(bool(nodes), own is not None, bool(state.key), copies, missing, nodes)


_TEXTS: Final = {
    "text": "part of a name, or a whole member number, phone number or ID number",
    "topic": "only those that were filed under this topic",
    "offset": "so many of the newest are left out",
    "commitment": "digest of the note or attachment",
}
METHODS: tuple[Method[Any], ...] = (
    Method(
        "directory_search",
        DirectorySearchParams,
        DirectoryMatches,
        "For staff: find people by name, member number, phone number or ID.",
        search,
        ("directory.loading",),
        access=Access(offices=SEARCHING, log=Log.ALWAYS, auditor=engagements.DIRECTORY),
        param_texts=_TEXTS,
    ),
    Method(
        "directory_getRecord",
        DirectoryRecordParams,
        DirectoryRecord,
        "A person's record in the member directory, with its last changes.",
        get_record,
        ("members.unknown_member",),
        access=Access(owner=owners.account_in("account"), offices=STAFF, auditor=engagements.DIRECTORY),
    ),
    Method(
        "directory_listDocuments",
        DirectoryDocumentsParams,
        DirectoryDocuments,
        "For staff: the notes and attachments about a person.",
        list_documents,
        UNAVAILABLE,
        access=Access(offices=STAFF, auditor=engagements.DIRECTORY),
        param_texts=_TEXTS,
    ),
    Method(
        "directory_getDocument",
        DirectoryDocumentParams,
        DirectoryDocument,
        "For staff: a note or an attachment, by its digest.",
        get_document,
        (*UNAVAILABLE, "directory.no_document", "reader.no_log"),
        access=replace(DOCUMENT_READERS, offices=(BOOKKEEPER, *STAFF)),
        param_texts=_TEXTS,
    ),
    Method(
        "directory_getStatus",
        NoParams,
        DirectoryStatus,
        "Which nodes hold the member directory, and how many complete copies there are.",
        get_status,
        ("directory.loading",),
        access=Access(offices=(ANY_OFFICE,), log=Log.NEVER),
    ),
)
