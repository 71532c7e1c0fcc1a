"""Move a registrar's register, or the people of an import, into the directory.

The gateway returns only what is still to be signed, so a transfer can be interrupted and repeated.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from msgspec import convert, to_builtins

from node.backoffice.directory import papers
from node.backoffice.directory.items import NOTE_CHARS_MAX, Original
from node.client.account import Account
from node.client.directory import read_upload
from node.client.json_values import to_hex
from node.client.sender import Sender
from node.common.failure import Failure
from node.common.i18n.message import _
from node.wallet.kyc_vault import SALT_BYTES, KycRecord, Vault
from node.wallet.member_register import ENTRY_FILE, read_entry
from protocol.contracts.directory.records import ATTACHMENTS_MAX
from protocol.types import Hash32

CALLS_AT_ONCE: Final = 60
"""In one transaction. A person takes one call, and one more for the entry of the register."""


@dataclass(slots=True)
class Transferred:
    """What became of a register.

    Args:
        uploaded: how many records this run has put into the directory.
        filed: the records that were there already, complete and readable.
        left: the member number of each record that the directory cannot take; 0 if it has none.
        pepper_waits: the directory has another ID hashing secret, and the board is asked to replace it.
    """

    uploaded: int = 0
    filed: list[Hash32] = field(default_factory=list)
    left: list[int] = field(default_factory=list)
    pepper_waits: bool = False


def send_people(
    sender: Sender, people: Sequence[dict[str, Any]], on_progress: Callable[[int], None] = lambda done: None
) -> Iterator[dict[str, Any]]:
    """Enter people as `directory_putRegister` takes them, and yield what each one's file held before."""
    step = CALLS_AT_ONCE // 2 if any("entry" in person for person in people) else CALLS_AT_ONCE
    for first in range(0, len(people), step):
        upload = sender.account.call("directory_putRegister", people=people[first : first + step])
        if calls := read_upload(sender.account, upload):
            sender.send(*calls)
        yield from upload["files"]
        on_progress(min(first + step, len(people)))


def send_pepper(sender: Sender, vault: Vault) -> bool:
    """Give the directory a registrar's ID hashing secret; returns whether the board must approve that."""
    has_other = papers.fetch_tags(sender.account, []) is not None
    if calls := papers.upload_pepper(sender.account, vault):
        sender.send(*calls)
    return bool(calls) and has_other


def transfer_register(sender: Sender, vault: Vault) -> Transferred:
    """Upload the ID hashing secret and every record of a vault, which stays as it is."""
    done = Transferred(pepper_waits=send_pepper(sender, vault))
    people = dict[Hash32, dict[str, Any]]()
    for commitment in vault.commitments():
        if (record := vault.open(commitment)).member:
            people[commitment] = _describe(record)
        else:  # Its application was never confirmed.
            done.left.append(0)
    ordered = sorted(people, key=lambda one: people[one]["member"])
    for commitment, file in zip(ordered, send_people(sender, [people[one] for one in ordered]), strict=True):
        record, held = vault.open(commitment), convert(file["originals"], list[Original])
        lacking = [part for part in papers.list_parts(record) if part not in held]
        if not lacking:
            done.filed.append(commitment)
        elif file["account"] and (
            "entry" in people[commitment] or _send_document(sender, file, record, lacking)
        ):
            done.uploaded += 1
        else:
            done.left.append(record.member)
    return done


def _describe(record: KycRecord) -> dict[str, Any]:
    """Describe an entry as a record and a note. Anything else is uploaded as a document."""
    person, text = dict[str, Any](member=record.member), record.content.decode(errors="replace")
    if record.name == ENTRY_FILE and (details := papers.make_details(read_entry(record.content))).name:
        person["details"] = to_builtins(details)
    is_note = (
        len(text) <= NOTE_CHARS_MAX and text.encode() == record.content and len(record.salt) == SALT_BYTES
    )
    if record.name == ENTRY_FILE and is_note:
        person["entry"] = {"salt": to_hex(record.salt), "text": text}
    return person


def _send_document(sender: Sender, file: dict[str, Any], record: KycRecord, parts: list[Original]) -> bool:
    """Put a document on file; returns False if the file has no room for it."""
    registrar = sender.account
    account = registrar.context.profile.find_address(file["account"])
    row = registrar.query("directory_file", account=account)
    if (row["attachments"] if row else 0) + len(parts) > ATTACHMENTS_MAX:
        return False
    sender.send(*papers.upload_document(registrar, account, record, parts))
    return True


def erase_transferred(registrar: Account, vault: Vault, done: Transferred) -> None:
    """Destroy the local copies of the records that the directory had before a transfer.

    Raises:
        Failure: directory.one_copy.
    """
    status = registrar.call("directory_getStatus")
    if status["missing"] or status["copies"] < len(status["nodes"]):
        raise Failure(
            _("Nothing was erased on this machine."),
            _("not every directory node has a complete copy yet."),
            _("see which one lacks something: coop directory"),
            "directory.one_copy",
        )
    for commitment in done.filed:
        vault.erase(commitment)
