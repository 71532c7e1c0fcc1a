"""What the member directory knows for the screen Loans. Without a directory, all of it is empty."""

from typing import NamedTuple

from node.backoffice.directory.items import Document
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.directory.entries import walk_entries
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.lending.records import get_loan
from protocol.contracts.members.records import get_member
from protocol.vm.view import View


class LoanNote(Form):
    """A follow-up on a loan, or the reason for a decision about it."""

    author: str
    time: int
    text: str
    is_reason: bool


class Contact(NamedTuple):
    """A borrower's name and main phone number."""

    name: str | None = None
    phone: str | None = None


def find_contact(call: Call, view: View, member: int) -> Contact:
    """Return how a borrower is called and reached."""
    if (files := call.service.directory.open_files(view)) is None:
        return Contact()
    account = get_member(view, member).account
    details, phones = files.find_details(account), files.find_contacts(account).phones
    return Contact(None if details is None else details.name, phones[0] if phones else None)


def list_loan_notes(call: Call, view: View, loan: int) -> list[LoanNote]:
    """List the borrower's notes under the topics `loan 3` and `loan 3 reason`, newest first."""
    if (files := call.service.directory.open_files(view)) is None:
        return []
    notes, topics = [], (f"loan {loan}", f"loan {loan} reason")
    for entry in walk_entries(view, get_member(view, get_loan(view, loan).member).account, EntryKind.NOTE):
        item = files.read_item(entry)
        body = None if item is None else item.read_body(Document)
        if body is not None and body.topic in topics:
            notes.append(LoanNote(call.name(entry.author), entry.time, body.text, body.topic == topics[1]))
    return sorted(notes, key=lambda note: -note.time)


def find_follow_up(call: Call, view: View, loan: int) -> LoanNote | None:
    """Return the newest follow-up on a loan."""
    return next((note for note in list_loan_notes(call, view, loan) if not note.is_reason), None)
