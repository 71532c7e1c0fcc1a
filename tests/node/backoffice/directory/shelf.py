"""A state with entries of the directory, written without transactions, beside a real vault."""

from node.backoffice.directory.details import Contacts
from node.backoffice.directory.drafts import draft_new_record
from node.backoffice.directory.reading import Files
from node.backoffice.directory.vault import DirectoryVault
from protocol import crypto
from protocol.contracts.directory.entries import find_file, put_file, walk_entries
from protocol.contracts.directory.records import ENTRIES, Entry
from protocol.contracts.directory_files import File
from protocol.crypto import SecretKey
from protocol.vm.records import replace
from protocol.vm.view import MemoryState, View

AUTHOR, NOW = bytes([7]) * 20, 1_800_000_000


def account_of(number):
    return crypto.sha256(b"%d" % number)[:20]


def name_items(view, account, items, erased=0):
    """Let a file name exactly these items."""
    for entry in list(walk_entries(view, account)):
        ENTRIES.delete(view, ENTRIES.key(account, entry.kind, entry.commitment))
    for item in items:
        ENTRIES.put(view, ENTRIES.key(account, item.kind, item.compute_commitment()), Entry(AUTHOR, NOW))
    put_file(view, account, replace(find_file(view, account) or File(0, NOW), erased=erased))


class Shelf:
    def __init__(self, home):
        self.view = View(MemoryState())
        self.vault = DirectoryVault(home, SecretKey(crypto.sha256(str(home).encode())))
        self.files = Files(self.view, self.vault)

    def add(self, number, details, contacts=Contacts(), *, uploads=True):  # noqa: B008
        """Name a person's first record; returns its two items."""
        items = draft_new_record(account_of(number), details, contacts).items
        if uploads:
            self.vault.add_uploads(items, NOW)
        name_items(self.view, account_of(number), items)
        return items
