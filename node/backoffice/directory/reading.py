"""Reading the directory: an item is returned only while the chain names it, and only if its hash matches."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final, Generic

from msgspec.structs import replace

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.items import Change, Item, V, Version
from node.backoffice.directory.vault import DirectoryVault
from node.client.destinations import Destination, read_destinations
from protocol.contracts import auth
from protocol.contracts.directory.entries import Named, find_entry, find_file, walk_changed, walk_entries
from protocol.contracts.directory.records import COOP, DIRECTORY, DOCUMENTS, ENTRIES, EntryKind
from protocol.contracts.members.records import find_by_account
from protocol.types import Address, Hash32
from protocol.vm.view import View

_RECORD: Final = Version[Details]
_CONTACTS: Final = Version[Contacts]


@dataclass(frozen=True, slots=True)
class Current(Generic[V]):
    """The version of a record or of contact details that counts.

    Args:
        value: None if this node lacks it.
        changes: newest first, each with its author and time.
    """

    commitment: Hash32
    value: V | None
    changes: tuple[Change, ...] = ()


class Files:
    """The files as one state of the chain names them.

    Args:
        on_missing: is told of each account of which an item is missing or damaged.
    """

    def __init__(
        self, view: View, vault: DirectoryVault, on_missing: Callable[[Address], None] = lambda _: None
    ) -> None:
        self.view, self.vault, self._on_missing = view, vault, on_missing

    def read_item(self, entry: Named) -> Item | None:
        """Return the item of an entry, or None if this node lacks it."""
        item = self.vault.find(entry.account, entry.commitment)
        if item is None or not item.is_for(entry.account, entry.kind):
            self._on_missing(entry.account)
            return None
        return item

    def read_record(self, account: Address) -> Current[Details] | None:
        """Return the record of an account, or None if it has none."""
        return self._read_version(account, EntryKind.RECORD, _RECORD)

    def read_contacts(self, account: Address, kind: int = EntryKind.CONTACTS) -> Current[Contacts] | None:
        """Return the contact details of an account, or the proposed ones; None if it has none."""
        return self._read_version(account, kind, _CONTACTS)

    def find_details(self, account: Address) -> Details | None:
        """Return a person's details, or None if there are none here."""
        record = self.read_record(account)
        return None if record is None else record.value

    def find_contacts(self, account: Address) -> Contacts:
        """Return a person's contact details, which are empty if there are none here."""
        current = self.read_contacts(account)
        return Contacts() if current is None or current.value is None else current.value

    def list_destinations(self, account: Address) -> list[Destination]:
        """List the outside accounts that a member has named as their own; none if this node lacks them."""
        entry = find_entry(self.view, account, EntryKind.DESTINATIONS)
        item = None if entry is None else self.read_item(entry)
        return [] if item is None else read_destinations(item.data)

    def read_pepper(self) -> bytes | None:
        """Return the secret of the duplicate check, or None if it is not set or this node lacks it."""
        entry = find_entry(self.view, COOP, EntryKind.PEPPER)
        item = None if entry is None else self.read_item(entry)
        return None if item is None else item.data

    def walk_items(self) -> Iterator[Item]:
        """Walk all items that the chain names and this node has."""
        for _, account in walk_changed(self.view, 0):
            for entry in walk_entries(self.view, account):
                if (item := self.read_item(entry)) is not None:
                    yield item

    def _read_version(self, account: Address, kind: int, shape: type[Version[V]]) -> Current[V] | None:
        if (entry := find_entry(self.view, account, kind)) is None:
            return None
        item = self.read_item(entry)
        version = None if item is None else item.read_body(shape)
        if version is None:
            return Current(entry.commitment, None)
        changes = [
            change if change.author else replace(change, author=entry.author, time=entry.time)
            for change in version.changes
        ]
        return Current(entry.commitment, version.value, tuple(changes))


def find_document(view: View, commitment: bytes) -> Named | None:
    """Return the entry of a note or an attachment, or None if none is on file under this digest."""
    if len(commitment) != 32 or (document := DOCUMENTS.get(view, DOCUMENTS.key(commitment))) is None:
        return None
    row = ENTRIES.get(view, ENTRIES.key(document.account, document.kind, commitment))
    assert row is not None, "each document has its entry"
    return Named(document.account, document.kind, Hash32(commitment), row.author, row.time)


def is_named(view: View, item: Item) -> bool:
    """Return whether the chain names an item."""
    kinds = (item.kind, EntryKind.PROPOSED_CONTACTS) if item.kind == EntryKind.CONTACTS else (item.kind,)
    commitment = item.compute_commitment()
    return any(ENTRIES.get(view, ENTRIES.key(item.account, kind, commitment)) for kind in kinds)


def find_member_number(view: View, account: Address) -> int | None:
    """Return the number of an account's membership, also of one that has ended while it had a file."""
    if (number := find_by_account(view, account)) is not None:
        return number
    file = find_file(view, account)
    return (file.former_member or None) if file else None


def list_directory_nodes(view: View) -> list[Address]:
    """List the accounts of the nodes that hold the directory."""
    held = [auth.ROLES.parts(key) for key, _ in auth.ROLES.scan(view)]
    return [account for account, role in held if role == DIRECTORY]
