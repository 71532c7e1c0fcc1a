"""The rule of replication on one vault: it holds exactly what the chain names."""

import pytest

from node.backoffice.directory.details import Details
from node.backoffice.directory.drafts import draft_note, draft_record
from node.backoffice.directory.items import Item
from node.backoffice.directory.reading import is_named
from node.backoffice.directory.replica import UPLOAD_SECONDS, Replica, collect_items
from node.backoffice.directory.vault import SYNCED_SINGLY_MAX, DirectoryVault
from protocol.contracts.directory.entries import find_entry, put_file
from protocol.contracts.directory.records import ENTRIES, Entry, EntryKind
from protocol.contracts.directory_files import File
from protocol.crypto import SecretKey
from tests.node.backoffice.directory.shelf import NOW, Shelf, account_of, name_items

ADA, BO = account_of(1), account_of(2)


@pytest.fixture
def shelf(tmp_path):
    return Shelf(tmp_path)


def follow(shelf, replica=None):
    replica = replica or Replica(shelf.vault)
    while not replica.follow(shelf.view, NOW * 1_000):
        pass
    return replica


def digests(items):
    return {item.compute_commitment() for item in items}


def test_a_named_upload_is_kept_and_the_version_that_it_replaces_is_wiped(shelf):
    first, contacts = shelf.add(1, Details("Ada"))
    replica = follow(shelf)
    (second,) = draft_record(ADA, shelf.files.read_record(ADA), Details("Ada Obi")).items
    shelf.vault.add_uploads([second], NOW)
    name_items(shelf.view, ADA, [second, contacts])
    follow(shelf, replica).wipe_old_uploads(NOW + 2 * UPLOAD_SECONDS)
    assert shelf.vault.list_filed(ADA) == digests(shelf.files.walk_items()) == digests([second, contacts])
    assert [is_named(shelf.view, item) for item in (first, second)] == [False, True]


@pytest.mark.parametrize("count", [SYNCED_SINGLY_MAX, SYNCED_SINGLY_MAX + 1])
def test_an_upload_that_no_transaction_names_is_wiped_after_a_day(shelf, count):
    items = [draft_note(ADA, "Never signed").items[0] for _ in range(count)]
    shelf.vault.add_uploads(items, NOW)
    replica = follow(shelf)
    replica.wipe_old_uploads(NOW + UPLOAD_SECONDS - 1)
    assert set(shelf.vault.list_uploads()) == digests(items)
    replica.wipe_old_uploads(NOW + UPLOAD_SECONDS)
    assert [path for path in shelf.vault.folder.rglob("*") if path.is_file()] == []


def test_only_what_is_missing_and_has_the_right_hash_is_accepted(shelf):
    record, contacts = shelf.add(1, Details("Ada"), uploads=False)
    replica = follow(shelf)
    forged = Item(record.raw.replace(b"Ada", b"Eve"))
    replica.accept([forged, contacts, *draft_note(ADA, "Not asked for").items], NOW)
    assert (replica.list_missing(), replica.missing_count) == ([(ADA, record.compute_commitment())], 1)
    assert (shelf.vault.list_filed(ADA), shelf.vault.list_uploads()) == (digests([contacts]), {})
    shelf.vault.add_uploads([record], NOW)
    replica.accept_own(replica.list_missing())
    assert (replica.missing, shelf.files.find_details(ADA)) == ({}, Details("Ada"))


def test_an_entry_that_names_somebody_elses_item_neither_shows_it_nor_saves_it_from_erasure(shelf):
    record, _ = shelf.add(1, Details("Ada"))
    ENTRIES.put(shelf.view, ENTRIES.key(BO, EntryKind.NOMINEES, record.compute_commitment()), Entry(BO, NOW))
    put_file(shelf.view, BO, File(0, NOW))
    replica = follow(shelf)
    replica.accept([record], NOW)
    assert shelf.files.read_item(find_entry(shelf.view, BO, EntryKind.NOMINEES)) is None
    assert replica.missing_count == 0, "no member can raise a warning"
    name_items(shelf.view, ADA, (), erased=NOW)
    follow(shelf, replica)
    assert list(shelf.vault.folder.rglob("*.key")) == []


def test_a_member_cannot_read_a_note_by_naming_it_as_their_own_entry(shelf):
    (note,) = draft_note(ADA, "In confidence").items
    shelf.vault.add_uploads([note], NOW)
    name_items(shelf.view, ADA, [note])
    ENTRIES.put(shelf.view, ENTRIES.key(ADA, EntryKind.NOMINEES, note.compute_commitment()), Entry(ADA, NOW))
    follow(shelf)
    assert shelf.files.read_item(find_entry(shelf.view, ADA, EntryKind.NOMINEES)) is None
    assert shelf.files.read_item(find_entry(shelf.view, ADA, EntryKind.NOTE)) == note


def test_a_file_that_the_chain_never_had_is_wiped_at_the_start(shelf):
    shelf.vault.store(draft_note(BO, "Of another chain").items)
    follow(shelf)
    assert shelf.vault.list_accounts() == []


def test_another_nodes_key_opens_nothing(shelf, tmp_path):
    record, _ = shelf.add(1, Details("Ada"))
    stolen = DirectoryVault(tmp_path, SecretKey(bytes(31) + b"\x01"))
    assert (
        stolen.find(ADA, record.compute_commitment()),
        shelf.vault.find(ADA, record.compute_commitment()),
    ) == (None, record)


def test_an_answer_ends_once_it_is_large_and_says_how_far_it_has_looked(shelf):
    items = shelf.add(1, Details("Ada"))
    wanted = [(BO, bytes(32)), *[(ADA, item.compute_commitment()) for item in items]]
    assert collect_items(shelf.vault, wanted, 1) == (items[:1], 2)
    assert collect_items(shelf.vault, wanted, 1 << 20) == (items, 3)
