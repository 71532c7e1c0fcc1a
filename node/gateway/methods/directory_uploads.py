"""RPC methods that store something in the member directory, and return the calls that make it count.

An upload changes nothing by itself. It is wiped after a day unless a transaction has named it.
"""

import asyncio
import secrets
from base64 import b64decode
from datetime import date
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.directory import drafts
from node.backoffice.directory.details import (
    Contacts,
    Details,
    clean_contacts,
    clean_details,
    is_same_phone,
    refuse_field,
)
from node.backoffice.directory.drafts import Draft
from node.backoffice.directory.items import Original
from node.backoffice.directory.reading import Files, find_member_number
from node.backoffice.directory.search import RESULTS_MAX, SearchIndex
from node.client.json_values import from_hex, to_hex
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.gateway.calls_to_sign import CallToSign, write_call
from node.gateway.directory_access import UNAVAILABLE, load_index, open_files
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.methods.directory import Digest, DirectoryPerson, SearchText, list_persons, read_account
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions.offices import REGISTRAR, caller_holds
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.wallet.kyc_vault import PEPPER_BYTES, plain_number
from protocol.contracts import auth
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.records import COOP, EntryKind
from protocol.contracts.members.records import find_by_account
from protocol.money import compute_day, date_from_days
from protocol.types import Address

RECORDS_AT_ONCE_MAX: Final = 60
"""Their calls fit into one transaction."""
TAGS_AT_ONCE_MAX: Final = 1_000
PART_BYTES_MAX: Final = 512 * 1024
"""Of one part of an attachment, so that it fits the body of a caller without the token."""


class DirectoryUpload(Form):
    """What was stored, on how many nodes, and the calls to sign.

    The calls of `request` go into `controls.request`, after the others and in the same transaction.
    """

    commitment: str | None
    calls: list[CallToSign]
    request: list[CallToSign]
    copies: int


async def store_draft(call: Call, draft: Draft) -> DirectoryUpload:
    """Keep the items of a draft here and on the other directory nodes that answer.

    Raises:
        RpcFailure: `UNAVAILABLE`, directory.no_space, directory.upload_quota.
    """
    with open_files(call) as files:
        vault = files.vault
        if (proof := call.caller.proof) is not None:
            is_registrar = auth.has_role(files.view, proof.address, auth.REGISTRAR)
            call.service.directory.uploads.count(
                proof.address, draft.items, call.now(), is_registrar=is_registrar
            )
    commitments, copied = tuple([item.compute_commitment() for item in draft.items]), 0
    if commitments:
        try:
            vault.check_room(draft.items)
            await asyncio.to_thread(vault.add_uploads, draft.items, call.now())
        except (OSError, OperationError) as failure:
            raise RpcFailure("directory.no_space") from failure
        copied = await call.service.directory.refresh(commitments)
    calls, request = (
        [write_call(call, one.to_instruction()) for one in listed] for listed in (draft.calls, draft.request)
    )
    return DirectoryUpload(to_hex(commitments[0]) if commitments else None, calls, request, 1 + copied)


# --- records


class DirectoryNewRecord(Params):
    """A person's details and contact details."""

    account: AddressParam
    details: Details
    contacts: Contacts = Contacts()


class DirectoryPutRecordParams(DirectoryNewRecord):
    """A whole record, and the commitments that `directory_getRecord` gave for the one that it replaces."""

    previous: Digest | None = None
    previous_contacts: Digest | None = None
    confirms_contacts: bool = False


class DirectoryRecordUpload(DirectoryUpload):
    """An uploaded record. `tag` is for `members.attest_kyc`, and `sharedPhones` are others with its numbers.

    `changesIdentity` says that signing it ends the verification of identity.
    """

    tag: str | None
    shared_phones: list[DirectoryPerson]
    changes_identity: bool


def clean_record(call: Call, record: DirectoryNewRecord) -> tuple[Address, Details, Contacts]:
    """Return the account, details and contact details of a record as they are stored."""
    today = date(*date_from_days(compute_day(call.now(), call.facts.genesis.utc_offset_seconds)))
    return (
        read_account(call, record.account),
        clean_details(record.details, today),
        clean_contacts(record.contacts),
    )


def _find_pepper(files: Files) -> tuple[bytes | None, Draft]:
    """Return the secret of the duplicate check, or draft a first one; it is None while it is missing here."""
    if find_entry(files.view, COOP, EntryKind.PEPPER) is not None:
        return files.read_pepper(), Draft()
    pepper = secrets.token_bytes(PEPPER_BYTES)
    return pepper, drafts.draft_pepper(None, pepper)


def _write_tag(pepper: bytes | None, number: str) -> str | None:
    return to_hex(drafts.compute_tag(pepper, number)) if pepper and plain_number(number) else None


async def put_record(call: Call, params: DirectoryPutRecordParams) -> DirectoryRecordUpload:
    """Store a new or a changed record."""
    (account, details, contacts), index = clean_record(call, params), await load_index(call)
    with open_files(call) as files:
        record, current = files.read_record(account), files.read_contacts(account)
        counting = [None if one is None else to_hex(one.commitment) for one in (record, current)]
        if counting != [params.previous, params.previous_contacts]:
            raise RpcFailure("directory.stale", rule="directory.previous")
        old = None if record is None else record.value
        if old is None or plain_number(old.id_number) != plain_number(details.id_number):
            _check_id_is_free(files, index, account, details.id_number)
        if record is None or current is None:
            draft = drafts.draft_new_record(account, details, contacts)
        else:
            is_requested = ControlsRules.after(files.view).checked_records
            draft = drafts.draft_record(account, record, details, is_requested=is_requested)
        commitment = to_hex(draft.items[0].compute_commitment()) if draft.items else params.previous
        if current is not None:
            draft += drafts.draft_contacts(account, current, contacts, confirms=params.confirms_contacts)
        pepper, first_pepper = _find_pepper(files) if details.id_number else (None, Draft())
        sharing = [
            one for phone in contacts.phones for one in find_holders(files, index, phone) if one != account
        ]
    return DirectoryRecordUpload.of(
        await store_draft(call, draft + first_pepper),
        commitment=commitment,
        tag=_write_tag(pepper, details.id_number),
        shared_phones=list_persons(call, list(dict.fromkeys(sharing))[:RESULTS_MAX]),
        changes_identity=record is not None and drafts.changes_identity(record, details),
    )


def _check_id_is_free(files: Files, index: SearchIndex, account: Address, id_number: str) -> None:
    """Refuse the ID of another member. That of a former member is free, as its tag on the chain is."""
    for other in index.find_id(plain_number(id_number)):
        if other != account and find_by_account(files.view, other) is not None:
            raise RpcFailure("directory.duplicate_id", member=find_member_number(files.view, other))


def find_holders(files: Files, index: SearchIndex, phone: str) -> list[Address]:
    """Return who has exactly this phone number."""
    return [
        account
        for account in index.find_phone(phone)[: RESULTS_MAX + 1]
        if any(is_same_phone(phone, own) for own in files.find_contacts(account).phones)
    ]


class DirectoryPutRecordsParams(Params):
    """The first records of some accounts."""

    records: Annotated[list[DirectoryNewRecord], msgspec.Meta(max_length=RECORDS_AT_ONCE_MAX)]


async def put_records(call: Call, params: DirectoryPutRecordsParams) -> DirectoryUpload:
    """Store the first records of people who are already known, without looking for duplicates."""
    await call.service.directory.refresh()
    return await store_draft(
        call, sum([drafts.draft_new_record(*clean_record(call, one)) for one in params.records], Draft())
    )


# --- the duplicate check


class DirectoryPepperParams(Params):
    """The secret with which a registrar has computed tags so far; nil: the node draws one."""

    secret: Digest | None = None


async def put_pepper(call: Call, params: DirectoryPepperParams) -> DirectoryUpload:
    """Store the secret of the duplicate check. There is nothing to sign if the directory has it already."""
    await call.service.directory.refresh()
    with open_files(call) as files:
        entry, known = find_entry(files.view, COOP, EntryKind.PEPPER), files.read_pepper()
    pepper = from_hex(params.secret) if params.secret else known or secrets.token_bytes(PEPPER_BYTES)
    previous = None if entry is None else entry.commitment
    return await store_draft(call, Draft() if pepper == known else drafts.draft_pepper(previous, pepper))


class DirectoryTagsParams(Params):
    """ID numbers."""

    numbers: Annotated[list[SearchText], msgspec.Meta(max_length=TAGS_AT_ONCE_MAX)]


async def compute_tags(call: Call, params: DirectoryTagsParams) -> list[str | None]:
    """Compute the tag of each ID number; nil for one without digits and letters."""
    await call.service.directory.refresh()
    with open_files(call) as files:
        if (pepper := files.read_pepper()) is None:
            raise RpcFailure("directory.no_pepper")
    return [_write_tag(pepper, number) for number in params.numbers]


# --- notes and attachments


class DirectoryNoteParams(Params):
    """A note, and whom it concerns."""

    text: str
    account: AddressParam | None = None
    topic: str = ""


def _read_subject(call: Call, address: str | None) -> Address | None:
    return None if address is None else read_account(call, address)


async def put_note(call: Call, params: DirectoryNoteParams) -> DirectoryUpload:
    """Store a note."""
    await call.service.directory.refresh()
    return await store_draft(
        call, drafts.draft_note(_read_subject(call, params.account), params.text, params.topic)
    )


class DirectoryAttachmentParams(Params):
    """A part of a JPEG, PNG or PDF file, and whom it concerns."""

    name: str
    size: Annotated[int, msgspec.Meta(ge=0, lt=1 << 53)]
    data: str
    offset: Annotated[int, msgspec.Meta(ge=0, lt=1 << 53)] = 0
    account: AddressParam | None = None
    topic: str = ""
    original: Original | None = None


async def put_attachment(call: Call, params: DirectoryAttachmentParams) -> DirectoryUpload | None:
    """Take a part of a file, which may be sent again, and store the file with its last part."""
    directory, subject = call.service.directory, _read_subject(call, params.account)
    if params.original is not None and not caller_holds(call, REGISTRAR):
        raise refuse_field("original", _("only a registrar may file a KYC record"))
    drafts.check_attachment_size(params.size)
    await directory.refresh()
    with open_files(call):  # A node without the directory takes no part either.
        officer = None if call.caller.proof is None else call.caller.proof.address
    try:
        part = b64decode(params.data, validate=True)
    except ValueError:
        raise refuse_field("data", _("it is not base64")) from None
    if len(part) > PART_BYTES_MAX:
        raise RpcFailure("rpc.too_large", asked=len(part), unit="bytes", limit=PART_BYTES_MAX)
    file = (subject, params.name, params.size)
    begun, received = directory.parts.pop(officer, (file, b""))
    is_next = params.offset == 0 or (begun == file and params.offset <= len(received))
    if not is_next or params.offset + len(part) > params.size:
        problem = _("the parts of the file did not arrive in order")
        raise refuse_field("offset", problem)
    received = received[: params.offset] + part
    if len(received) < params.size:
        directory.parts[officer] = (file, received)
        return None
    return await store_draft(
        call, drafts.draft_attachment(subject, params.name, received, params.topic, params.original)
    )


UPLOAD_ERRORS: Final = (*UNAVAILABLE, "directory.bad_field", "directory.no_space", "directory.upload_quota")
_TEXTS: Final = {
    "details": "name, ID and the other fields of the record",
    "contacts": "phone numbers and email address",
    "previous": "commitment of the record that is replaced; nil for the first",
    "previousContacts": "commitment of the contact details that are replaced; nil for the first",
    "confirmsContacts": "file the contact details for a second officer even if they are unchanged",
    "records": "each with account, details and contacts",
    "secret": "32 bytes; nil: the node keeps the secret that it has, or draws one",
    "numbers": "ID numbers as they are written",
    "text": "at most 2,000 characters",
    "topic": "what it is about, such as loan 3",
    "name": "of the file; it gets the extension of the file's type",
    "size": "of the whole file, in bytes",
    "offset": "of the part, in bytes",
    "original": "for a part of a registrar's KYC record, of any type: its commitment, salt, part and parts",
    "data": "the part, in base64",
}
METHODS: tuple[Method[Any], ...] = (
    Method(
        "directory_putRecord",
        DirectoryPutRecordParams,
        DirectoryRecordUpload,
        "For a registrar: store a person's record, and return the calls to sign.",
        put_record,
        (*UPLOAD_ERRORS, "directory.stale", "directory.duplicate_id"),
        Scope.SUBMIT,
        _TEXTS,
        access=Access(offices=(REGISTRAR,)),
    ),
    Method(
        "directory_putRecords",
        DirectoryPutRecordsParams,
        DirectoryUpload,
        "For a registrar: store the first records of up to 60 accounts, and return the calls to sign.",
        put_records,
        UPLOAD_ERRORS,
        Scope.SUBMIT,
        _TEXTS,
        access=Access(offices=(REGISTRAR,)),
    ),
    Method(
        "directory_putPepper",
        DirectoryPepperParams,
        DirectoryUpload,
        "For a registrar: store the secret of the duplicate check, and return the call to sign.",
        put_pepper,
        (*UNAVAILABLE, "directory.no_space", "directory.upload_quota"),
        Scope.SUBMIT,
        _TEXTS,
        access=Access(offices=(REGISTRAR,)),
    ),
    Method(
        "directory_computeTags",
        DirectoryTagsParams,
        list[str | None],
        "For a registrar: the tags of ID numbers, for the verification of identity.",
        compute_tags,
        (*UNAVAILABLE, "directory.no_pepper"),
        access=Access(offices=(REGISTRAR,)),
        param_texts=_TEXTS,
    ),
    Method(
        "directory_putNote",
        DirectoryNoteParams,
        DirectoryUpload,
        "For an officer: store a note, and return the call to sign.",
        put_note,
        UPLOAD_ERRORS,
        Scope.SUBMIT,
        _TEXTS,
        access=Access(offices=(ANY_OFFICE,), log=Log.NEVER),
    ),
    Method(
        "directory_putAttachment",
        DirectoryAttachmentParams,
        DirectoryUpload | None,
        "For an officer: store a part of a file; the last part returns the call to sign.",
        put_attachment,
        (*UPLOAD_ERRORS, "rpc.too_large"),
        Scope.SUBMIT,
        _TEXTS,
        access=Access(offices=(ANY_OFFICE,), log=Log.NEVER),
    ),
)
