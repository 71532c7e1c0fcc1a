"""RPC methods by which a registrar's register, or an import, enters the member directory, and is listed.

An upload returns only the calls that are still needed, so a transfer can be interrupted and repeated.
"""

from itertools import islice
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.directory import drafts
from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.drafts import Draft
from node.backoffice.directory.items import NOTE_CHARS_MAX, Document, Original
from node.backoffice.directory.reading import Files, find_member_number
from node.client.json_values import from_hex, to_hex
from node.gateway.directory_access import UNAVAILABLE, open_files
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access
from node.gateway.methods.directory import Digest
from node.gateway.methods.directory_uploads import (
    RECORDS_AT_ONCE_MAX,
    UPLOAD_ERRORS,
    DirectoryNewRecord,
    DirectoryUpload,
    clean_record,
    store_draft,
)
from node.gateway.methods.param_types import Number, Params
from node.gateway.permissions.offices import REGISTRAR
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.wallet.kyc_vault import compute_commitment
from protocol.contracts import auth
from protocol.contracts.directory.entries import find_entry, find_file, walk_changed, walk_entries
from protocol.contracts.directory.records import DOCUMENT_KINDS, EntryKind
from protocol.contracts.members.records import find_member
from protocol.types import Address
from protocol.vm.view import View

_TOPIC: Final = "register"
_FILES_AT_ONCE: Final = 1_000
_ATTACHMENTS_AT_ONCE: Final = 20


class RegisterEntry(Params):
    """The text of an entry of the register, and the salt of its commitment."""

    salt: Digest
    text: Annotated[str, msgspec.Meta(max_length=NOTE_CHARS_MAX)]


class RegisterPerson(Params):
    """A member, their first record, and the entry that is kept as a note."""

    member: Number
    details: Details | None = None
    contacts: Contacts = Contacts()
    entry: RegisterEntry | None = None


class RegisterParams(Params):
    """Members."""

    people: Annotated[list[RegisterPerson], msgspec.Meta(max_length=RECORDS_AT_ONCE_MAX)]


class RegisterFile(Form):
    """What a member's file held before this upload. `account` is nil if it is closed, or was erased."""

    member: int
    account: str | None
    has_record: bool
    originals: list[Original]


class RegisterUpload(DirectoryUpload):
    """An upload, and the file of each member."""

    files: list[RegisterFile]


def _find_account(view: View, number: int) -> Address | None:
    if (member := find_member(view, number)) is None or not auth.is_open(view, member.account):
        return None
    file = find_file(view, member.account)
    is_erased = file and file.erased and find_entry(view, member.account, EntryKind.RECORD) is None
    return None if is_erased else member.account


def _list_originals(files: Files, account: Address) -> list[Original]:
    entries = [entry for kind in DOCUMENT_KINDS for entry in walk_entries(files.view, account, kind)]
    documents = [item.read_body(Document) for item in map(files.read_item, entries) if item is not None]
    return [one.original for one in documents if one is not None and one.original is not None]


def _draft_person(call: Call, person: RegisterPerson, account: Address, file: RegisterFile) -> Draft:
    draft = Draft()
    if person.details is not None and not file.has_record:
        record = DirectoryNewRecord(call.name(account), person.details, person.contacts)
        draft += drafts.draft_new_record(*clean_record(call, record))
    if (entry := person.entry) is not None:
        commitment = compute_commitment(from_hex(entry.salt), entry.text.encode(errors="replace"))
        if (original := Original(to_hex(commitment), entry.salt)) not in file.originals:
            body = Document(_TOPIC, entry.text, original=original)
            draft += drafts.draft_document(account, EntryKind.NOTE, body, b"")
    return draft


async def put_register(call: Call, params: RegisterParams) -> RegisterUpload:
    """Store the records and entries that the directory lacks. An existing record is never changed."""
    await call.service.directory.refresh()
    draft, listed, entered = Draft(), list[RegisterFile](), set[Address]()
    for person in params.people:
        with open_files(call) as files:
            if (account := _find_account(files.view, person.member)) is None:
                listed.append(RegisterFile(person.member, None, False, []))
                continue
            has_record = account in entered or find_entry(files.view, account, EntryKind.RECORD) is not None
            listed.append(
                RegisterFile(person.member, call.name(account), has_record, _list_originals(files, account))
            )
        draft += _draft_person(call, person, account, listed[-1])
        entered.update([account] if person.details else ())
        await call.work.turn()
    return RegisterUpload.of(await store_draft(call, draft), files=listed)


class ScansParams(Params):
    """Where the list goes on."""

    after: Annotated[int, msgspec.Meta(ge=0, lt=1 << 48)] = 0


class Scan(Form):
    """A part of an ID document that a registrar has stored, and whose it is."""

    member: int | None
    name: str
    size: int
    original: Original


class Scans(Form):
    """The ID documents of some files, and the value of `after` for the next ones; nil at the end."""

    items: list[Scan]
    next: int | None


async def list_scans(call: Call, params: ScansParams) -> Scans:
    """List ID documents without their content. A page ends once it has opened some attachments."""
    await call.service.directory.refresh()
    scans, opened, last = list[Scan](), 0, None
    with open_files(call) as files:
        for revision, account in islice(walk_changed(files.view, params.after), _FILES_AT_ONCE):
            last = revision
            for entry in walk_entries(files.view, account, EntryKind.ATTACHMENT):
                item, opened = files.read_item(entry), opened + 1
                if item is not None and (body := item.read_body(Document)) and body.original:
                    member = find_member_number(files.view, account)
                    scans.append(Scan(member, body.name, len(item.data), body.original))
            if opened >= _ATTACHMENTS_AT_ONCE:
                break
    return Scans(scans, last)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "directory_putRegister",
        RegisterParams,
        RegisterUpload,
        "For a registrar: store what the directory lacks of some members, and return the calls to sign.",
        put_register,
        UPLOAD_ERRORS,
        Scope.SUBMIT,
        {"people": "each with member, and optionally details, contacts and the entry of the register"},
        access=Access(offices=(REGISTRAR,)),
    ),
    Method(
        "directory_listScans",
        ScansParams,
        Scans,
        "For a registrar: the ID documents that were stored with a commitment, without their content.",
        list_scans,
        UNAVAILABLE,
        access=Access(offices=(REGISTRAR,)),
        param_texts={"after": "`next` of the last answer"},
    ),
)
