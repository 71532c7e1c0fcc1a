"""Drafts: the items that a node stores, and the calls that somebody must then sign for them to count.

All functions raise `RpcFailure` with the slug directory.bad_field for what cannot be stored.
"""

import hashlib
import hmac
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from msgspec.structs import asdict

from node.backoffice.directory.details import (
    FIELD_CHARS_MAX,
    LONG_FIELD_CHARS_MAX,
    Contacts,
    Details,
    check_filled,
    clean_text,
    is_same_identity,
    refuse_field,
)
from node.backoffice.directory.items import (
    ATTACHMENT_BYTES_MAX,
    CHANGES_MAX,
    NOTE_CHARS_MAX,
    RECORD_BYTES_MAX,
    Change,
    Document,
    Item,
    Original,
    V,
    Version,
    fit_extension,
    make_item,
)
from node.backoffice.directory.reading import Current
from node.client.json_values import camel
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from node.wallet.kyc_vault import plain_number
from protocol.codec import Value
from protocol.contracts.directory import methods
from protocol.contracts.directory.records import COOP, EntryKind
from protocol.types import Address, Hash32
from protocol.vm.declare import DeclaredMethod

_MEDIA_TYPES: Final = {
    b"\xff\xd8\xff": "image/jpeg",
    b"\x89PNG\r\n\x1a\n": "image/png",
    b"%PDF-": "application/pdf",
}
"""By the first bytes of a file. Its name says nothing."""


class DraftCall(NamedTuple):
    """A call of the contract `directory`."""

    method: DeclaredMethod[Any, Any]
    arguments: tuple[Any, ...]

    def to_instruction(self) -> tuple[Value, ...]:
        """Return it as the instruction of a program's first actor."""
        return self.method.instruction(*self.arguments)


@dataclass(slots=True)
class Draft:
    """Items with the calls that name them.

    Args:
        request: calls that go into `controls.request`, after the others and in the same transaction.
    """

    items: list[Item] = field(default_factory=list)
    calls: list[DraftCall] = field(default_factory=list)
    request: list[DraftCall] = field(default_factory=list)

    def __add__(self, other: "Draft") -> "Draft":
        """Join two drafts."""
        return Draft(self.items + other.items, self.calls + other.calls, self.request + other.request)


def draft_new_record(account: Address, details: Details, contacts: Contacts) -> Draft:
    """Draft the first record of an account, from details and contacts that have been cleaned."""
    items = [
        _make_version(account, EntryKind.RECORD, details, None),
        _make_version(account, EntryKind.CONTACTS, contacts, None),
    ]
    commitments = [item.compute_commitment() for item in items]
    return Draft(items, [DraftCall(methods.add_record, (account, *commitments))])


def changes_identity(current: Current[Details], details: Details) -> bool:
    """Return whether new details end the verification of identity. They do if the old ones are lost."""
    return current.value is None or not is_same_identity(current.value, details)


def draft_record(
    account: Address, current: Current[Details], details: Details, *, is_requested: bool = False
) -> Draft:
    """Draft the change of a record, or its request; the draft is empty if nothing changes."""
    if details == current.value:
        return Draft()
    item = _make_version(account, EntryKind.RECORD, details, current)
    method = methods.set_identity if changes_identity(current, details) else methods.set_record
    calls = [DraftCall(method, (account, current.commitment, item.compute_commitment()))]
    return Draft([item], request=calls) if is_requested else Draft([item], calls)


def draft_contacts(
    account: Address, current: Current[Contacts], contacts: Contacts, *, confirms: bool = False
) -> Draft:
    """Draft the change of contact details. Unchanged ones are drafted only to have them confirmed."""
    if contacts == current.value and not confirms:
        return Draft()
    item = _make_version(account, EntryKind.CONTACTS, contacts, current)
    commitment = item.compute_commitment()
    return Draft(
        [item],
        [DraftCall(methods.propose_contacts, (account, commitment))],
        [DraftCall(methods.set_contacts, (account, current.commitment, commitment))],
    )


def _make_version(account: Address, kind: int, value: V, current: Current[V] | None) -> Item:
    """Make a version with its last changes, leaving out the oldest of them while it is too large."""
    changes = () if current is None else _list_changes(current, asdict(value))
    while len((item := make_item(account, kind, Version(value, changes))).raw) > RECORD_BYTES_MAX:
        assert changes, "the limits of the fields keep a record without changes small enough"
        changes = changes[:-1]
    return item


def _list_changes(current: Current[Any], after: dict[str, Any]) -> tuple[Change, ...]:
    before = after if current.value is None else asdict(current.value)
    return (*list_differences(before, after), *current.changes)[:CHANGES_MAX]


def list_differences(
    before: dict[str, Any], after: dict[str, Any], *, with_unchanged: bool = False
) -> list[Change]:
    """List the fields in which two versions differ, and if asked the others that are filled in."""

    def write(value: str | tuple[str, ...]) -> str:
        return value if isinstance(value, str) else ", ".join(value)

    return [
        Change(camel(name), write(before[name]), write(value))
        for name, value in after.items()
        if value != before[name] or (with_unchanged and value)
    ]


def draft_note(account: Address | None, text: str, topic: str = "") -> Draft:
    """Draft a note about a member, or about nobody."""
    text = clean_text("text", text, NOTE_CHARS_MAX, keeps_lines=True)
    check_filled("text", text)
    body = Document(clean_text("topic", topic, FIELD_CHARS_MAX), text)
    return draft_document(account, EntryKind.NOTE, body, b"")


def check_attachment_size(size: int) -> None:
    """Refuse a file that is too large: rpc.too_large."""
    if size > ATTACHMENT_BYTES_MAX:
        raise RpcFailure("rpc.too_large", asked=size, unit="bytes", limit=ATTACHMENT_BYTES_MAX)


def draft_attachment(
    account: Address | None, name: str, data: bytes, topic: str = "", original: Original | None = None
) -> Draft:
    """Draft an attachment about a member, or about nobody. A KYC record keeps any name and type."""
    check_attachment_size(len(data))
    media_type = next((found for start, found in _MEDIA_TYPES.items() if data.startswith(start)), None)
    if original is not None and (media_type is None or original.parts > 1):
        media_type = "application/octet-stream"
    if media_type is None:
        raise refuse_field("data", _("the file must be a JPEG, a PNG or a PDF"))
    name = clean_text("name", name, FIELD_CHARS_MAX)
    check_filled("name", name)
    if original is None:
        name = fit_extension(name, media_type)
    body = Document(
        clean_text("topic", topic, LONG_FIELD_CHARS_MAX), name=name, media_type=media_type, original=original
    )
    return draft_document(account, EntryKind.ATTACHMENT, body, data)


def draft_document(account: Address | None, kind: int, body: Document, data: bytes) -> Draft:
    """Draft a note or an attachment whose body has been checked."""
    item = make_item(account or COOP, kind, body, data)
    return Draft([item], [DraftCall(methods.attach, (account, kind, item.compute_commitment()))])


def draft_own_entry(account: Address, kind: int, previous: Hash32 | None, content: bytes) -> Draft:
    """Draft an entry that the member signs. Its content is kept byte for byte."""
    item = make_item(account, kind, None, content)
    if len(item.raw) > RECORD_BYTES_MAX:
        raise RpcFailure("rpc.too_large", asked=len(item.raw), unit="bytes", limit=RECORD_BYTES_MAX)
    arguments = (account, kind, previous, item.compute_commitment())
    return Draft([item], [DraftCall(methods.set_own_entry, arguments)])


def draft_pepper(previous: Hash32 | None, pepper: bytes) -> Draft:
    """Draft the secret of the duplicate check. Replacing one takes a resolution."""
    item = make_item(COOP, EntryKind.PEPPER, None, pepper)
    calls = [DraftCall(methods.set_pepper, (previous, item.compute_commitment()))]
    return Draft([item], calls) if previous is None else Draft([item], request=calls)


def compute_tag(pepper: bytes, id_number: str) -> Hash32:
    """Compute the tag of an ID number, as a registrar's own vault does with the same secret."""
    return Hash32(hmac.digest(pepper, plain_number(id_number).encode(), hashlib.sha256))
