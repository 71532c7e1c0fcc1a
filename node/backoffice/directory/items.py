"""Items, which are what an entry of the chain commits to.

    item       = salt (32) | account (20) | kind (1) | body in JSON | line feed | data
    commitment = SHA-256 of the item

An item says whose it is and of what kind, so an entry in another file that names its commitment finds
nothing.
"""

import re
import secrets
from dataclasses import dataclass
from typing import Annotated, Final, Generic, TypeVar

import msgspec

from node.backoffice.directory.details import FIELD_CHARS_MAX, Contacts, Details
from node.wallet.kyc_vault import SALT_BYTES
from protocol import crypto
from protocol.contracts.directory.records import ATTACHMENTS_MAX, EntryKind
from protocol.types import Address, Hash32

B = TypeVar("B")
V = TypeVar("V", Details, Contacts)

RECORD_BYTES_MAX: Final = 8 * 1024
"""Of a record, of contact details, and of an entry that the member signs."""
CHANGES_MAX: Final = 20
STAFF_NUMBER_CHARS_MAX: Final = 32
NOTE_CHARS_MAX: Final = 2_000
ATTACHMENT_BYTES_MAX: Final = 2 * 1024 * 1024
ITEM_BYTES_MAX: Final = ATTACHMENT_BYTES_MAX + RECORD_BYTES_MAX
FINDING_TOPIC: Final = "finding"
"""Of the notes in the member directory that hold the texts of findings raised in the back office."""

_KIND_AT: Final = SALT_BYTES + 20
_BODY_AT: Final = _KIND_AT + 1


class Change(msgspec.Struct, frozen=True, array_like=True):
    """The change of one field.

    Author and time are empty in the version that made the change. The chain has them for that version, and
    the next version copies them from there, so they always name who signed.
    """

    field: str
    old: str
    new: str
    author: bytes = b""
    time: int = 0


class Version(msgspec.Struct, Generic[V], frozen=True):
    """The body of a record or of contact details, with the last changes, newest first."""

    value: V
    changes: tuple[Change, ...] = ()


class Original(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The KYC record of which a document is a part. The salt and all parts hash to the commitment."""

    commitment: Annotated[str, msgspec.Meta(pattern="^0x[0-9a-f]{64}$")]
    salt: Annotated[str, msgspec.Meta(pattern="^0x([0-9a-f]{2}){0,32}$")]
    part: Annotated[int, msgspec.Meta(ge=1, le=ATTACHMENTS_MAX)] = 1
    parts: Annotated[int, msgspec.Meta(ge=1, le=ATTACHMENTS_MAX)] = 1


_EXTENSIONS: Final = {"image/jpeg": (".jpg", ".jpeg"), "image/png": (".png",), "application/pdf": (".pdf",)}
_ANY_EXTENSION: Final = re.compile(r"\.[A-Za-z][A-Za-z0-9]{0,4}$")


def fit_extension(name: str, media_type: str) -> str:
    """Return a file's name with the extension of its type, by which a computer decides how to open it.

    A file of an unknown type keeps its whole name, followed by `.bin`.
    """
    if (extensions := _EXTENSIONS.get(media_type)) is None:
        return f"{name}.bin"
    if name.lower().endswith(extensions):
        return name
    return _ANY_EXTENSION.sub("", name)[: FIELD_CHARS_MAX - len(extensions[0])] + extensions[0]


class Document(msgspec.Struct, frozen=True, omit_defaults=True):
    """The body of a note, which has a text, or of an attachment, whose file is the item's data."""

    topic: str = ""
    text: str = ""
    name: str = ""
    media_type: str = ""
    original: Original | None = None

    @property
    def file_name(self) -> str:
        """Return the name under which an attachment is safe to save; a note has none."""
        return self.name and fit_extension(self.name, self.media_type)


@dataclass(frozen=True, slots=True)
class Item:
    """The bytes of an item, which may have come from anybody."""

    raw: bytes

    @property
    def account(self) -> Address:
        """Return whose file it belongs to."""
        return Address(self.raw[SALT_BYTES:_KIND_AT])

    @property
    def kind(self) -> int:
        """Return its `EntryKind`."""
        return self.raw[_KIND_AT]

    @property
    def data(self) -> bytes:
        """Return what follows the body."""
        return self.raw[self.raw.find(b"\n", _BODY_AT) + 1 :]

    def compute_commitment(self) -> Hash32:
        """Compute what the chain has of it."""
        return crypto.sha256(self.raw)

    def is_well_formed(self) -> bool:
        """Return whether it has the size and the parts of an item."""
        return len(self.raw) <= ITEM_BYTES_MAX and self.raw.find(b"\n", _BODY_AT) >= 0

    def is_for(self, account: Address, kind: int) -> bool:
        """Return whether an entry of a kind in an account's file can name it."""
        own_kind = EntryKind.CONTACTS if kind == EntryKind.PROPOSED_CONTACTS else kind
        return (self.account, self.kind) == (account, own_kind)

    def read_body(self, shape: type[B]) -> B | None:
        """Return the body, or None if it has another shape."""
        try:
            return msgspec.json.decode(self.raw[_BODY_AT : self.raw.find(b"\n", _BODY_AT)], type=shape)
        except (msgspec.DecodeError, UnicodeDecodeError):
            return None


def make_item(account: Address, kind: int, body: object, data: bytes = b"") -> Item:
    """Make an item with a fresh salt."""
    head = secrets.token_bytes(SALT_BYTES) + account + bytes((kind,))
    return Item(head + msgspec.json.encode(body) + b"\n" + data)
