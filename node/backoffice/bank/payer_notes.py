"""What a statement says of its unmatched entries: payer, account and text, and any assigned target.

These never reach the chain. They are attachments in the co-op's own file of the member directory, whose
commitments the batch names after the digests of its files.
"""

from collections.abc import Iterable, Sequence
from itertools import islice
from typing import Final

import msgspec

from node.backoffice.bank.pieces import Piece, refuse_statement
from node.backoffice.bank.posted import find_entry, find_moved_item
from node.backoffice.directory.drafts import Draft, draft_document
from node.backoffice.directory.items import ATTACHMENT_BYTES_MAX, Document
from node.backoffice.directory.reading import Files, find_document
from node.common.i18n.message import _
from protocol.contracts.bank.records import BATCHES, FILES_MAX, STATEMENTS, Item, Target
from protocol.contracts.directory.records import COOP, EntryKind
from protocol.crypto import sha256
from protocol.vm.records import shape_of

TOPIC: Final = "bank statement"
STATEMENT_FILES_MAX: Final = FILES_MAX // 2
"""Digests of statement files that a batch names. The other half is for these attachments."""
FIELD_CHARS_MAX: Final = 300
"""Of a longer name or text, the beginning is kept."""
_BATCHES_SEARCHED: Final = 3
"""For the text of an entry whose own batch has none: the first later statements that reach its day."""


class PayerNote(msgspec.Struct, frozen=True, array_like=True):
    """What a statement says of an entry, or of one of its parts.

    Args:
        receipt: the bank's own reference.
        original: the key of the earlier entry that it seems to reverse.
    """

    key: bytes
    amount: int
    party: str
    party_account: str
    text: str
    assigned: tuple[int, int, int, bytes] | None = None
    receipt: str = ""
    original: bytes = b""

    def read_target(self) -> Target | None:
        """Return the target to which the maker has assigned the entry, if it is a valid one."""
        return (
            Target(*self.assigned) if self.assigned and shape_of(Target).kind.holds(self.assigned) else None
        )


def name_files(digests: Sequence[bytes]) -> tuple[bytes, ...]:
    """Return the digests that a batch names: those of its files, or for many the hash of all, sorted."""
    return tuple(digests) if len(digests) <= STATEMENT_FILES_MAX else (sha256(b"".join(sorted(digests))),)


def make_note(key: bytes, piece: Piece, target: Target | None = None, original: bytes = b"") -> PayerNote:
    """Return the note of an entry, with the target to which the maker assigns it."""
    party, account, text = (one[:FIELD_CHARS_MAX] for one in (piece.party, piece.party_account, piece.text))
    assigned = None if target is None else (int(target.kind), target.number, int(target.sub), target.original)
    return PayerNote(
        key, piece.amount, party, account, text, assigned, piece.receipt[:FIELD_CHARS_MAX], original
    )


def draft_notes(notes: Iterable[PayerNote]) -> Draft:
    """Draft the attachments for some notes.

    Raises:
        RpcFailure: statement.refused: they do not fit into the attachments that a batch can name.
    """
    pages = [bytearray()]
    for note in notes:
        if note.party or note.party_account or note.text or note.assigned or note.receipt:
            line = msgspec.json.encode(note) + b"\n"
            if len(pages[-1]) + len(line) > ATTACHMENT_BYTES_MAX:
                pages.append(bytearray())
            pages[-1] += line
    body = Document(TOPIC, name="payers.jsonl", media_type="application/octet-stream")
    kept = [bytes(page) for page in pages if page]
    if len(kept) > FILES_MAX - STATEMENT_FILES_MAX:
        text = _(
            "The statement has too many unmatched entries to keep their details. Import a shorter period "
            "first, by giving an earlier last day (--until)"
        )
        raise refuse_statement("unmatched", text)
    return sum([draft_document(None, EntryKind.ATTACHMENT, body, page) for page in kept], Draft())


class PayerNotes:
    """Reads the notes of items, and each batch's attachments only once."""

    def __init__(self, files: Files | None) -> None:
        self._files = files
        self._by_batch: dict[int, dict[bytes, list[PayerNote]]] = {}
        self._later: dict[tuple[int, int, int], list[int]] = {}

    def find(self, item: Item) -> list[PayerNote]:
        """Return the notes of an item's entry: one, or one for each unmatched part."""
        if self._files is None or not item.key:
            return []
        files, entry = self._files, find_entry(self._files.view, item.account, item.key)
        if entry and entry.batch and (found := self._load(files, entry.batch).get(item.key)):
            return found
        before = find_moved_item(files.view, item.account, item.key)
        if before is not None and (found := self.find(before)):
            return found
        # What a connector has posted, or officers have reopened, gets its note from a later statement.
        later = self._list_later(files, item) if item.is_open or not (entry and entry.batch) else []
        return next(filter(None, (self._load(files, batch).get(item.key) for batch in later)), [])

    def _list_later(self, files: Files, item: Item) -> list[int]:
        if (name := (item.account, item.day, item.posted)) not in self._later:
            view = files.view
            later = (
                STATEMENTS.parts(key)[0]
                for key, row in STATEMENTS.scan(view)
                if row.statement.last_day >= item.day
            )
            batches = ((n, BATCHES.get(view, BATCHES.key(n))) for n in later)
            since = item.posted if item.is_open else 0
            own = (n for n, row in batches if row and row.subject == item.account and row.day >= since)
            self._later[name] = list(islice(own, _BATCHES_SEARCHED))
        return self._later[name]

    def _load(self, files: Files, batch: int) -> dict[bytes, list[PayerNote]]:
        if batch not in self._by_batch:
            notes = self._by_batch[batch] = {}
            row = STATEMENTS.get(files.view, STATEMENTS.key(batch))
            for digest in () if row is None else row.statement.files:
                for note in read_notes(files, digest):
                    notes.setdefault(note.key, []).append(note)
        return self._by_batch[batch]


def read_notes(files: Files, digest: bytes) -> list[PayerNote]:
    """Return the notes in an attachment; none if the digest names anything else."""
    entry = find_document(files.view, digest)
    item = files.read_item(entry) if entry is not None and entry.account == COOP else None
    body = None if item is None else item.read_body(Document)
    if item is None or body is None or body.topic != TOPIC:
        return []
    try:
        return msgspec.json.Decoder(PayerNote).decode_lines(item.data)
    except (msgspec.DecodeError, UnicodeDecodeError):
        return []
