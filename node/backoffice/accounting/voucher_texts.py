"""What an entry of the co-op's own accounts was for: its voucher's description, or the bank's text.

These texts can name people, so they come from the member directory and never from the chain.
"""

from collections import defaultdict
from dataclasses import replace
from functools import cached_property
from typing import Final

from node.backoffice.accounting.source import Source
from node.backoffice.bank.payer_notes import PayerNotes
from node.backoffice.directory.items import FINDING_TOPIC, Document
from node.backoffice.directory.reading import Files, find_document
from node.common.journal.postings import Posting, class_of, format_day, owner_of
from protocol.contracts.bank_links import ITEMS
from protocol.contracts.directory.records import COOP
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.treasury.bookings import BOOKINGS, find_day
from protocol.contracts.treasury.general import GENERAL_CLASSES
from protocol.contracts.treasury.records import PAYMENTS, Payment, PaymentState

_BANK_CODES: Final = (PostingCode.BANK_RECEIPT, PostingCode.BANK_DEBIT, PostingCode.BANK_REVERSED)


class VoucherTexts:
    """Finds the texts for one report, and reads each statement's notes only once."""

    def __init__(self, source: Source) -> None:
        self._source, self._view, vault = source, source.books.view, source.options.vault
        self._files = None if vault is None else Files(self._view, vault)
        self._notes = PayerNotes(self._files)

    def add_memo(self, posting: Posting) -> Posting:
        """Return a posting with its text as the memo, followed by its date if it was posted later."""
        text, day = self._find(posting)
        is_late = 0 < day < self._source.books.day_of(posting.time)
        dated = self._source.place.tr("dated {day}", day=format_day(day)) if is_late else ""
        memo = " · ".join(filter(None, (text, dated)))
        return replace(posting, memo=memo.encode()) if memo else posting

    def _find(self, posting: Posting) -> tuple[str, int]:
        view, ref = self._view, posting.ref
        if posting.code == PostingCode.COOP_PAID and self._files:
            return self._describe_payment(posting), 0
        if posting.code != PostingCode.BOOKED and posting.code not in _BANK_CODES:
            return "", 0
        is_general = any(class_of(one) in GENERAL_CLASSES for one in (posting.account, posting.contra))
        if is_general and posting.code == PostingCode.BOOKED:
            number = int.from_bytes(ref[-6:], "big")
            if booking := BOOKINGS.get(view, BOOKINGS.key(number)):
                return self._read(booking.entry.document), find_day(view, number)
        elif is_general and ref[1:].isdigit() and (item := ITEMS.get(view, ITEMS.key(int(ref[1:])))):
            notes = self._notes.find(item)
            own = notes if len(notes) == 1 else [note for note in notes if note.amount == item.amount]
            return own[0].text if len(own) == 1 else "", item.day
        return "", 0

    def _describe_payment(self, posting: Posting) -> str:
        """The posting does not name its payment, so this takes the equal one that fell due last before it."""
        key = (AccountName.from_key(posting.debit).sub, owner_of(posting.credit), posting.amount)
        earlier = [one for one in self._payments.get(key, ()) if one.due <= posting.time]
        due = max((one.due for one in earlier), default=0)
        documents = {one.document for one in earlier if one.due == due}
        return self._read(documents.pop()) if len(documents) == 1 else ""

    @cached_property
    def _payments(self) -> dict[tuple[int, bytes, int], list[Payment]]:
        found: dict[tuple[int, bytes, int], list[Payment]] = defaultdict(list)
        for __, payment in PAYMENTS.scan(self._view):
            if payment.state == PaymentState.PAID:
                found[payment.line, payment.payee, payment.amount].append(payment)
        return found

    def _read(self, digest: bytes) -> str:
        """An entry can name any digest, so a member's documents and audit findings are left out."""
        entry = find_document(self._view, digest)
        item = self._files.read_item(entry) if self._files and entry and entry.account == COOP else None
        document = None if item is None else item.read_body(Document)
        return "" if document is None or document.topic == FINDING_TOPIC else document.text or document.topic
