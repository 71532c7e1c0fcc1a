"""Files of the member directory, and the rule that their counts agree with their entries."""

from collections import Counter

from protocol.contracts.directory.records import DOCUMENT_KINDS, DOCUMENTS, ENTRIES, EntryKind
from protocol.contracts.directory_files import FILES
from tests.histories.declare import Moves

moves = Moves("directory", weight=0.2)
moves.add_drawn("add_record", "attach", "set_pepper", "set_retention")


@moves.invariant
def check_each_file_has_the_entries_that_it_counts(world):
    entries = world.rows(ENTRIES)
    counts = Counter((account, kind) for account, kind, _ in entries)
    assert all(count == 1 for (_, kind), count in counts.items() if kind not in DOCUMENT_KINDS)
    for (account,), file in world.rows(FILES).items():
        assert (file.notes, file.attachments) == tuple(counts[account, kind] for kind in DOCUMENT_KINDS)
        assert counts[account, EntryKind.RECORD] == counts[account, EntryKind.CONTACTS]
    documents = {(row.account, row.kind, digest) for (digest,), row in world.rows(DOCUMENTS).items()}
    assert documents == {key for key in entries if key[1] in DOCUMENT_KINDS}


@moves.add(
    "set_record", "set_identity", "propose_contacts", "set_contacts", "set_own_entry", "detach", "erase"
)
def keep_a_file(history):
    account = history.member()
    record, contacts, edited, renamed, proposed, note = (history.random.randbytes(32) for _ in range(6))
    history.call("directory.add_record", account=account, commitment=record, contacts=contacts)
    history.call("directory.set_record", account=account, previous=record, commitment=edited)
    history.call("directory.propose_contacts", account=account, commitment=proposed)
    history.call("directory.set_contacts", account=account, previous=contacts, commitment=proposed)
    history.call("directory.set_own_entry", account=account, previous=None)
    history.call("directory.attach", account=account, commitment=note)
    if history.pick(False, False, True):
        history.call("directory.set_identity", account=account, previous=edited, commitment=renamed)
        history.call("directory.detach", commitment=note)
    left = history.pick_row(FILES, where=lambda file: file.former_member)
    history.call("directory.erase", account=left[0] if left else account)
