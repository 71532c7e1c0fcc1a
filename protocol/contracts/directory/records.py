"""Records of directory: the entries of each file, the count of revisions, and the retention period."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.directory_files import DIRECTORY_ID
from protocol.types import Address
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Hash, Time, Uint48

ID: Final = DIRECTORY_ID

DIRECTORY: Final = "directory"
"""The role of the nodes that hold the directory."""
COOP: Final = Address(bytes(20))
"""Stands for an account in the file of what concerns no member, such as invoices and minutes."""

ATTACHMENTS_MAX: Final = 20
NOTES_MAX: Final = 1_000
"""Of one member, so that one transaction can erase a file."""
RETENTION_DAYS: Final = 1_827
"""Five years, unless the members decide on another period."""
RETENTION_DAYS_MAX: Final = 10_958


class EntryKind(Choice):
    """What an entry commits to. A file has many notes and attachments, and one entry of each other kind."""

    RECORD: Final = 1
    CONTACTS: Final = 2
    PROPOSED_CONTACTS: Final = 3
    NOTE: Final = 4
    ATTACHMENT: Final = 5
    PEPPER: Final = 6
    NOMINEES: Final = 7
    DESTINATIONS: Final = 8
    STAFF_NUMBERS: Final = 9


DOCUMENT_KINDS: Final = (EntryKind.NOTE, EntryKind.ATTACHMENT)
OWN_KINDS: Final = (EntryKind.NOMINEES, EntryKind.DESTINATIONS, EntryKind.STAFF_NUMBERS)
"""The entries that only the member signs."""

AnyKind: TypeAlias = Annotated[int, Integer("entry kind", EntryKind.RECORD, OWN_KINDS[-1]), EntryKind]
DocumentKind: TypeAlias = Annotated[int, Integer("entry kind", *DOCUMENT_KINDS), EntryKind]
OwnKind: TypeAlias = Annotated[int, Integer("entry kind", OWN_KINDS[0], OWN_KINDS[-1]), EntryKind]
Commitment: TypeAlias = Annotated[Hash, "sha256 of salt and content"]
Previous: TypeAlias = Annotated[Hash, "the commitment that is replaced"]
RetentionDays: TypeAlias = Annotated[int, Integer("days", 0, RETENTION_DAYS_MAX)]


class Entry(Record):
    """The commitments that count, by file and kind."""

    author: Address
    time: Time


class Document(Record):
    """The file of each note and attachment, since an action names only its digest."""

    account: Address
    kind: DocumentKind


class Counter(Record):
    """Number of changes to all files, by which a node finds those that it has not seen."""

    revision: Uint48


class Retention(Record):
    """How long a file is kept after its membership has ended."""

    days: RetentionDays


ENTRIES: Final = Table(
    ID, 3, "entry", (data_key("account", 20), uint_key("kind", 8), data_key("commitment", 32)), Entry
)
DOCUMENTS: Final = Table(ID, 4, "document", (data_key("commitment", 32),), Document)
COUNTER: Final = Table(ID, 5, "counter", (), Counter)
RETENTION: Final = Table(ID, 6, "retention", (), Retention)
