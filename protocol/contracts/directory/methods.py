"""Methods that change a file: the record, the contact details, the member's own entries, and documents."""

from typing import Annotated

from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.audit.readers import list_holding
from protocol.contracts.auth import REGISTRAR
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.directory.entries import (
    FileChanged,
    find_entry,
    get_or_open_file,
    put_entry,
    put_file,
    replace_entry,
)
from protocol.contracts.directory.errors import DirectoryError
from protocol.contracts.directory.records import (
    ATTACHMENTS_MAX,
    COOP,
    DOCUMENTS,
    ENTRIES,
    ID,
    NOTES_MAX,
    Commitment,
    Document,
    DocumentKind,
    EntryKind,
    OwnKind,
    Previous,
)
from protocol.contracts.directory_files import File
from protocol.contracts.members.records import find_by_account, get_member, put_member
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner, Role, Signed
from protocol.vm.declare import method
from protocol.vm.records import replace
from protocol.vm.values import Hash


def _describe_routine(*_: object) -> Act:
    return Act(DutyKind.ROUTINE)


def _describe_edit(ctx: Context, account: Address, *_: Value) -> Act:
    """Judge it as a change of contact details. Before that rule, a registrar edited others' records alone."""
    if ControlsRules.of(ctx).checked_records:
        return _describe_contacts(ctx, account)
    return Act(DutyKind.ROUTINE, (account,), checkers=(REGISTRAR,))


def _check_open(ctx: Context, account: Address) -> None:
    if account == COOP or not auth.is_open(ctx.view, account):
        fail(Code.NO_ACCOUNT, "directory.account", None, account)


def _check_has_record(ctx: Context, account: Address) -> None:
    if find_entry(ctx.view, account, EntryKind.RECORD) is None:
        fail(DirectoryError.NO_FILE, "directory.record")


# --- the record


@method(ID, 1, Role(REGISTRAR), gas=60, zh="在社员名录中为{account}建档")
def add_record(ctx: Context, account: Address, commitment: Commitment, contacts: Commitment) -> bool:
    """Enter a person into the member directory, with their contact details.

    *Rule*: the contact details are committed even if they are empty, so adding one later is a change.
    """
    _check_open(ctx, account)
    view, file = ctx.view, get_or_open_file(ctx, account)
    if find_entry(view, account, EntryKind.RECORD) is not None:
        fail(DirectoryError.STALE, "directory.previous")
    put_entry(ctx, account, EntryKind.RECORD, commitment)
    put_entry(ctx, account, EntryKind.CONTACTS, contacts)
    put_file(view, account, replace(file, retained_from=ctx.environment.time))
    ctx.emit(FileChanged(account, EntryKind.RECORD, commitment))
    return True


@method(
    ID,
    2,
    Role(REGISTRAR),
    gas=40,
    control=Control(DutyKind.ROUTINE, _describe_edit),
    zh="修改{account}的档案",
)
def set_record(ctx: Context, account: Address, previous: Previous, commitment: Commitment) -> bool:
    """Change a person's details in the member directory; their verification of identity stays valid."""
    replace_entry(ctx, account, EntryKind.RECORD, previous, commitment)
    return True


@method(
    ID,
    3,
    Role(REGISTRAR),
    gas=60,
    control=Control(DutyKind.ROUTINE, _describe_edit),
    zh="修改{account}的姓名或证件，其身份须重新核对",
)
def set_identity(ctx: Context, account: Address, previous: Previous, commitment: Commitment) -> bool:
    """Change a person's name or ID in the member directory; their identity must be verified again."""
    view = ctx.view
    replace_entry(ctx, account, EntryKind.RECORD, previous, commitment)
    if (number := find_by_account(view, account)) is not None:
        put_member(view, number, replace(get_member(view, number), kyc_level=0, kyc_until=0))
    return True


# --- contact details


@method(ID, 4, Role(REGISTRAR), gas=40, zh="为{account}提出新的电话、电子邮箱或银行账号")
def propose_contacts(ctx: Context, account: Address, commitment: Commitment) -> bool:
    """Propose new contact details, which the directory keeps while the change waits."""
    _check_has_record(ctx, account)
    earlier = find_entry(ctx.view, account, EntryKind.PROPOSED_CONTACTS)
    previous = None if earlier is None else earlier.commitment
    replace_entry(ctx, account, EntryKind.PROPOSED_CONTACTS, previous, commitment)
    return True


def _describe_contacts(_ctx: Context, account: Address, *_: Value) -> Act:
    return Act(DutyKind.CONTACT_CHANGE, (account,), may_object=True)


@method(
    ID,
    5,
    Role(REGISTRAR),
    gas=60,
    control=Control(DutyKind.CONTACT_CHANGE, _describe_contacts),
    zh="更改{account}的电话、电子邮箱或银行账号",
)
def set_contacts(ctx: Context, account: Address, previous: Previous, commitment: Commitment) -> bool:
    """Change a person's phone numbers, email address or bank accounts to those that were proposed."""
    replace_entry(ctx, account, EntryKind.CONTACTS, previous, commitment)
    key = ENTRIES.key(account, EntryKind.PROPOSED_CONTACTS, commitment)
    if ENTRIES.get(ctx.view, key) is None:
        fail(DirectoryError.NOT_PROPOSED, "directory.proposed")
    ENTRIES.delete(ctx.view, key)
    return True


# --- what the member signs


@method(ID, 6, Owner("account"), gas=40, zh="更新本人档案中的{kind}")
def set_own_entry(
    ctx: Context,
    account: Address,
    kind: OwnKind,
    previous: Annotated[Hash | None, "the commitment that is replaced; nil: there is none"],
    commitment: Annotated[Hash | None, "nil: the entry is removed"],
) -> bool:
    """Keep one's own nominees, pay-out destinations or staff numbers in the member directory."""
    if ctx.grant:
        fail(Code.ROLE, "directory.own_signature")
    _check_has_record(ctx, account)
    replace_entry(ctx, account, kind, previous, commitment)
    return True


# --- notes and attachments


def _count(file: File, kind: int, step: int) -> File:
    if kind == EntryKind.NOTE:
        return replace(file, notes=file.notes + step)
    return replace(file, attachments=file.attachments + step)


def _check_officer(ctx: Context, account: Address | None) -> None:
    """An engaged auditor files the texts of findings, which go into no member's file."""
    officers, actor = Officers(ctx.view), ctx.actor
    if actor in officers.list_persons() or officers.is_founding(actor):
        return
    if (
        account is not None
        or actor is None
        or not list_holding(ctx.registry, ctx.view, actor, ctx.environment.time)
    ):
        fail(Code.ROLE, "directory.officer", None, actor)


@method(ID, 7, Signed(), gas=400, control=Control(DutyKind.ROUTINE, _describe_routine), zh="把一份{kind}归档")
def attach(
    ctx: Context,
    account: Annotated[Address | None, "whom it concerns; nil: no member"],
    kind: DocumentKind,
    commitment: Commitment,
) -> bool:
    """Put a note or an attachment on file, as an officer."""
    _check_officer(ctx, account)
    view, subject = ctx.view, account or COOP
    file = _count(get_or_open_file(ctx, subject), kind, 1)
    if account is not None:
        _check_open(ctx, account)
        if file.notes > NOTES_MAX:
            fail(DirectoryError.FULL, "directory.notes", NOTES_MAX, file.notes)
        if file.attachments > ATTACHMENTS_MAX:
            fail(DirectoryError.FULL, "directory.attachments", ATTACHMENTS_MAX, file.attachments)
    if DOCUMENTS.get(view, DOCUMENTS.key(commitment)) is not None:
        fail(DirectoryError.ATTACHED, "directory.attached")
    DOCUMENTS.put(view, DOCUMENTS.key(commitment), Document(subject, kind))
    put_entry(ctx, subject, kind, commitment)
    put_file(view, subject, file)
    ctx.emit(FileChanged(account, kind, commitment))
    return True


def _describe_removal(ctx: Context, commitment: bytes) -> Act:
    """Ask for two officers, because a note or an attachment may be evidence."""
    document = DOCUMENTS.get(ctx.view, DOCUMENTS.key(commitment))
    parties = () if document is None or document.account == COOP else (document.account,)
    return Act(DutyKind.REVIEW, parties, checkers=(REGISTRAR,))


@method(
    ID,
    8,
    Role(REGISTRAR),
    gas=60,
    control=Control(DutyKind.REVIEW, _describe_removal),
    zh="从社员名录中删除一条备注或一份附件",
)
def detach(ctx: Context, commitment: Commitment) -> bool:
    """Remove a note or an attachment from the member directory.

    *Rule*: the co-op's own notes stay, because they include the texts of audit findings and their answers.
    """
    view, key = ctx.view, DOCUMENTS.key(commitment)
    document = DOCUMENTS.need(view, key, DirectoryError.NO_DOCUMENT, "directory.document", commitment)
    account, kind = document.account, document.kind
    if account == COOP and kind == EntryKind.NOTE:
        fail(DirectoryError.PERMANENT, "directory.permanent")
    DOCUMENTS.delete(view, key)
    ENTRIES.delete(view, ENTRIES.key(account, kind, commitment))
    put_file(view, account, _count(get_or_open_file(ctx, account), kind, -1))
    ctx.emit(FileChanged(None if account == COOP else account, kind, None))
    return True


# --- the secret of the duplicate check


def _describe_pepper(_ctx: Context, previous: bytes | None, _commitment: bytes) -> Act:
    """Ask for a resolution to replace the secret, since earlier ID hashes then no longer match."""
    return Act(DutyKind.ROUTINE) if previous is None else Act(DutyKind.RESOLUTION)


@method(
    ID,
    9,
    Role(REGISTRAR),
    gas=40,
    control=Control(DutyKind.ROUTINE, _describe_pepper),
    zh="设定用于证件查重的密钥",
)
def set_pepper(
    ctx: Context,
    previous: Annotated[Hash | None, "the commitment that is replaced; nil: there is none"],
    commitment: Commitment,
) -> bool:
    """Set the secret with which the directory nodes recognise an ID that is used twice."""
    replace_entry(ctx, COOP, EntryKind.PEPPER, previous, commitment)
    return True
