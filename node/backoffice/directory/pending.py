"""Changes of records that wait for a second officer.

The request names the new version, which stays among the uploads of the directory nodes until it is decided.
"""

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from msgspec.structs import asdict

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.drafts import list_differences
from node.backoffice.directory.items import Change, Version
from node.backoffice.directory.reading import Files
from node.client.instructions import list_calls, name_call
from protocol.contracts.controls.records import BY_SUBJECT, NEEDS, PROGRAMS, REQUESTS
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.stored import load_program
from protocol.types import Address
from protocol.vm.view import View

_KINDS: Final = {
    "directory.set_record": EntryKind.RECORD,
    "directory.set_identity": EntryKind.RECORD,
    "directory.set_contacts": EntryKind.CONTACTS,
}


class PendingVersion(NamedTuple):
    """A version of a record or of contact details that a request would put into effect."""

    request: int
    account: Address
    kind: int
    commitment: bytes


def list_pending(view: View, account: Address) -> list[PendingVersion]:
    """List the pending versions of one file, oldest first."""
    numbers = dict.fromkeys(number for _, number, _ in NEEDS.scan_index(view, BY_SUBJECT, account))
    return [one for number in numbers for one in _read_request(view, number) if one.account == account]


def collect_pending_commitments(view: View) -> set[bytes]:
    """Return the commitments of all pending versions."""
    numbers = [REQUESTS.parts(key)[0] for key, _ in REQUESTS.scan(view)]
    return {one.commitment for number in numbers for one in _read_request(view, number)}


def _read_request(view: View, number: int) -> Iterator[PendingVersion]:
    for call in filter(None, map(name_call, list_calls(load_program(view, PROGRAMS, number)))):
        match call.arguments:
            case {"account": bytes(account), "commitment": bytes(commitment)} if call.name in _KINDS:
                yield PendingVersion(number, Address(account), _KINDS[call.name], commitment)


def compare(files: Files, pending: PendingVersion) -> list[Change] | None:
    """Compare a pending version with what is on file; None if this node lacks it.

    The history inside the version is not used, because whoever uploaded it could have left a field out.
    Unchanged contact details are listed too, since payments are matched by all that two officers have signed.
    """
    account, is_record = pending.account, pending.kind == EntryKind.RECORD
    item = files.vault.find(account, pending.commitment)
    if item is None or not item.is_for(account, pending.kind):
        return None
    shape: type[Version[Any]] = Version[Details] if is_record else Version[Contacts]
    version = item.read_body(shape)
    present = (files.find_details(account) or Details("")) if is_record else files.find_contacts(account)
    if version is None:
        return None
    return list_differences(asdict(present), asdict(version.value), with_unchanged=not is_record)
