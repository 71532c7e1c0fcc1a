"""A registrar's KYC records: storing, retention, erasure, and who may receive a copy.

The chain has only commitments and retention dates. The documents are in the member directory if
the registrar's gateway has it. Otherwise they stay in the registrar's vault (`node/wallet/kyc_vault.py`), and
leave it only encrypted for a recipient or decrypted into a private file.
"""

import base64
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from node.backoffice.audit.engagements import list_current_engagements
from node.backoffice.directory import papers
from node.backoffice.directory.transfer import send_pepper
from node.backoffice.register import Register
from node.client.approvals import make_request
from node.client.directory import fetch_record, is_served
from node.client.json_values import from_hex, to_hex
from node.client.queries import run_query
from node.client.reader import Reader
from node.client.sender import Sender
from node.client.transactions import read_clock
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_new
from node.common.i18n.message import _
from node.common.i18n.shared_messages import KEEP_THE_PAPERS, NAME_A_NEW_FILE, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.wallet.envelopes import seal_envelope
from node.wallet.kyc_vault import KycRecord, Vault, check_size, compute_tombstone, plain_number, shape_name
from node.wallet.member_register import ENTRY_FILE, seal_copy
from protocol.codec import Value
from protocol.contracts import documents
from protocol.contracts.audit import records as audit
from protocol.contracts.directory.erasure import erase
from protocol.contracts.directory.methods import detach
from protocol.params import PROGRAM_INSTRUCTIONS_MAX
from protocol.types import Address, Hash32, PublicKey
from protocol.vm.program import TAG_RESULT

KIND: Final = "papers"
"""The kind of document under which the ledger records ID documents."""
VERIFICATION_SECONDS: Final = 3 * 366 * 86_400
"""How long the verification of an identity is valid by default."""


class RetainedRecord(NamedTuple):
    """A KYC record, its size in bytes, and its retention date in Unix seconds, or 0 if there is none."""

    member: int
    name: str
    size: int
    keep_until: int


def store_documents(
    sender: Sender, register: Register, member: int, file: Path, salt: bytes, keep_until: int
) -> None:
    """Check ID documents against the member's application, encrypt them, and record their retention date.

    Raises:
        Failure: papers.file, papers.other.
    """
    expected = _fetch_commitment(sender.account, member)
    try:
        record = KycRecord(member, shape_name(file.name), salt, file.read_bytes())
    except OSError as error:
        raise Failure(
            _("The ID documents were not stored."),
            SENTENCE_ABOUT(subject=file, text=as_message(error.strerror)),
            _("check the path"),
            "papers.file",
        ) from None
    commitment = record.compute_commitment()
    if commitment != expected:
        raise Failure(
            _("These are not the ID documents that the member applied with."),
            _(
                "the salt and the file give 0x{commitment}..., but the chain has {kyc_commit}...",
                commitment=commitment.hex()[:16],
                kyc_commit=to_hex(expected)[:18],
            ),
            _("ask for the original file, and for the salt of that application"),
            "papers.other",
        )
    registrar, filing = sender.account, list[Value]()
    if not sender.dry_run and is_served(registrar):
        check_size(record)
        filing = papers.upload_document(
            registrar, _fetch_account(registrar, member), record, papers.list_parts(record)
        )
    elif not sender.dry_run:
        register.open_vault().keep(record)
    sender.send(documents.register.instruction(registrar.address, commitment, KIND, keep_until), *filing)


def compute_id_hash(sender: Sender, register: Register, number: str) -> str:
    """Compute the hash of an ID number with the directory's secret, or else with the registrar's own.

    A directory that has no secret yet gets the registrar's, or a new one, by a transaction.
    """
    tags = papers.fetch_tags(sender.account, [number])
    if tags is None and plain_number(number) and not sender.dry_run and is_served(sender.account):
        send_pepper(sender, register.open_vault())
        tags = papers.fetch_tags(sender.account, [number])
    return (tags and tags[0]) or to_hex(register.open_vault().compute_tag(number))


def _fetch_originals(reader: Reader, member: int) -> dict[bytes, list[dict[str, Any]]]:
    """Return the parts of a member's KYC records in the directory; none if this gateway does not have it."""
    if not is_served(reader):
        return {}
    return papers.group_originals(papers.walk_documents(reader, _fetch_account(reader, member)))


def decrypt_documents(reader: Reader, register: Register, member: int, file: Path) -> KycRecord:
    """Write a member's latest ID documents to a new file that only its owner can read."""
    commitment = _fetch_commitment(reader, member)
    parts = _fetch_originals(reader, member).get(commitment)
    record = (parts and papers.fetch_original(reader, member, parts)) or register.open_vault().open(
        commitment
    )
    try:
        with open(os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as target:
            target.write(record.content)
    except OSError as error:
        raise Failure(
            _("The ID documents were not written."),
            SENTENCE_ABOUT(subject=file, text=as_message(error.strerror)),
            NAME_A_NEW_FILE,
            "papers.file",
        ) from None
    return record


def list_records(reader: Reader, register: Register) -> Iterator[RetainedRecord]:
    """List the records of the vault and the directory's ID documents, with the ledger's retention dates."""
    vault = register.open_vault()
    found: dict[Hash32, tuple[int, str, int]] = {}
    for scan in papers.walk_scans(reader):
        commitment = Hash32(from_hex(scan["original"]["commitment"]))
        size = found.get(commitment, (0, "", 0))[2] + scan["size"]
        found[commitment] = scan["member"] or 0, scan["name"], size
    for commitment in vault.commitments():
        record = vault.open(commitment)
        found[commitment] = record.member, record.name, len(record.content)
    for commitment in sorted(found):
        document = _find_document(reader, commitment)
        yield RetainedRecord(*found[commitment], 0 if document is None else int(document["keepUntil"]))


def erase_documents(sender: Sender, register: Register, member: int) -> int:
    """Destroy all records of a member, and return how many there were.

    The erasure is recorded first, because the ledger refuses it until the retention date has passed. That of
    a record without a retention date is recorded too, so that no restore brings the record back.

    If the member's file in the directory may be erased too, it is. Otherwise the removal of the documents
    from that file is filed for a second officer.

    Raises:
        Failure: papers.none, docs.retained.
    """
    account, vault = sender.account, register.open_vault()
    if is_served(account) and _may_erase_file(account, record := fetch_record(account, member)):
        return erase_file(sender, register, record)
    filed = _fetch_originals(account, member)
    commitments = sorted({*_list_own(account, vault, member), *map(Hash32, filed)})
    removals = [
        detach.instruction(from_hex(part["commitment"])) for parts in filed.values() for part in parts
    ]
    if not commitments:
        raise Failure(
            _("There are no ID documents for this member here."),
            _("the vault has none, or they have already been erased."),
            _("see: coop kyc list"),
            "papers.none",
        )
    _record_erasures(sender, commitments, *([make_request(account, removals)] if removals else []))
    if not sender.dry_run:
        for commitment in commitments:
            vault.erase(commitment)
    return len(commitments)


def _may_erase_file(registrar: Reader, record: dict[str, Any]) -> bool:
    now = read_clock(registrar.context.rpc, registrar.context.genesis)
    return record["keepUntil"] is not None and now > record["keepUntil"]


def _list_own(reader: Reader, vault: Vault, member: int) -> list[Hash32]:
    latest = _fetch_commitment(reader, member)
    return [one for one in vault.commitments() if vault.open(one).member == member or one == latest]


def erase_file(sender: Sender, register: Register, record: dict[str, Any]) -> int:
    """Erase a person's file in the directory, with any copies in the vault; return how many items it had.

    Args:
        record: As `directory_getRecord` returns it.

    Raises:
        Failure: directory.in_use, directory.retained; docs.retained, if a document must be kept for longer.
    """
    registrar, vault = sender.account, register.open_vault()
    account = registrar.context.profile.find_address(record["account"])
    erasure = erase.instruction(account)
    registrar.simulate(erasure)
    own = _list_own(registrar, vault, record["member"]) if record["member"] else []
    filed = papers.group_originals(papers.walk_documents(registrar, account))
    _record_erasures(sender, sorted({*own, *map(Hash32, filed)}), erasure)
    for commitment in () if sender.dry_run else own:
        vault.erase(commitment)
    return int(bool(record["commitment"]) + record["notes"] + record["attachments"])


def share_register(reader: Reader, register: Register, officer: str, file: Path) -> int:
    """Encrypt the names and ID details, but no scans, for an officer; return the number of entries.

    Args:
        officer: A contact or an address.

    Raises:
        Failure: papers.no_view_key, papers.no_names.
    """
    key = _fetch_view_key(reader, officer)
    _check_may_know_names(reader, officer)
    vault = register.open_vault()
    records = [record for record in map(vault.open, vault.commitments()) if record.name == ENTRY_FILE]
    with disk_errors("papers.file", KEEP_THE_PAPERS):
        write_new(file, seal_copy(register.owner, records, key))
    return len(records)


def export_records(reader: Reader, register: Register, member: str, file: Path) -> int:
    """Encrypt all records of a member for that member; return their number.

    Args:
        member: A contact or an address.

    Raises:
        Failure: papers.no_view_key.
    """
    profile = reader.context.profile
    address, vault = profile.find_address(member), register.open_vault()
    key = _fetch_view_key(reader, member)
    number = reader.call("member_getPayee", address=address)["member"]
    registered = reader.query_all("docs_byOwner", "document", after=0, owner=register.owner)
    retention = {row["commitment"]: row["keepUntil"] for row in registered}
    held = {one: record for one in vault.commitments() if (record := vault.open(one)).member == number}
    for commitment, parts in _fetch_originals(reader, number).items() if number else ():
        if record_there := papers.fetch_original(reader, number, parts):
            held[Hash32(commitment)] = record_there
    records = [
        {
            "name": record.name,
            "keepUntil": retention.get(to_hex(record.compute_commitment()), 0),
            "base64": base64.b64encode(record.content).decode(),
        }
        for record in held.values()
    ]
    export = {"registrar": profile.format_address(register.owner), "papers": records}
    with disk_errors("papers.file", KEEP_THE_PAPERS):
        write_new(file, seal_envelope(msgspec.json.encode(export), key))
    return len(records)


def _record_erasures(sender: Sender, commitments: list[Hash32], *last: Value) -> None:
    """Mark records as erased on the ledger, first those whose retention date may forbid it.

    Args:
        last: Calls that end the last transaction.
    """
    account, unrecorded = sender.account, list[Hash32]()
    own, calls = account.context.profile.format_address(account.address), list[Value]()
    for commitment in commitments:
        document = _find_document(account, commitment)
        if document is not None and document["owner"] != own:
            _check_retention(account, int(document["keepUntil"]))
            tombstone = compute_tombstone(commitment)
            unrecorded += [] if _find_document(account, tombstone) else [tombstone]
        elif document is None:
            unrecorded.append(commitment)
        elif not document["erased"]:
            calls.append(documents.erase.instruction(account.address, int(document["document"])))
    for commitment in unrecorded:
        if len(calls) + 2 + len(last) > PROGRAM_INSTRUCTIONS_MAX:
            sender.send(*calls)
            calls = []
        number = (TAG_RESULT, len(calls))
        calls.append(documents.register.instruction(account.address, commitment, KIND, 0))
        calls.append((documents.erase.contract, documents.erase.id, 0, (account.address, number)))
    if calls or last:
        sender.send(*calls, *last)


def _check_retention(reader: Reader, keep_until: int) -> None:
    """Respect the retention date of a former registrar, which the ledger enforces only against that one."""
    if read_clock(reader.context.rpc, reader.context.genesis) <= keep_until:
        raise Failure(
            _("The document's retention period has not ended."),
            _("another registrar has recorded a later date."),
            _("see: coop kyc list"),
            "E5103 docs.retained",
        )


def _fetch_view_key(reader: Reader, who: str) -> PublicKey:
    key = reader.query("docs_viewKey", owner=reader.context.profile.find_address(who))
    if key is None:
        raise Failure(
            _("The ID documents were not written."),
            _("{who} has not published a view key.", who=who),
            _("ask them to run: coop memo publish"),
            "papers.no_view_key",
        )
    return PublicKey(from_hex(key))


def _check_may_know_names(reader: Reader, who: str) -> None:
    """Refuse an auditor if none of the auditor's current engagements has the scope `names`."""
    if all(int(row["contract"]) != audit.ID for row in reader.query("registry_versions")):
        return
    engagements = list_current_engagements(reader, reader.context.profile.find_address(who))
    if engagements and not any(row["terms"]["scope"] & audit.Scope.NAMES for row in engagements):
        raise Failure(
            _("The ID documents were not written."),
            _("{who} is an auditor whose engagement does not include the scope `names`.", who=who),
            _("ask a supervisor: coop audit engage"),
            "papers.no_names",
        )


def _fetch_commitment(reader: Reader, member: int) -> bytes:
    """Return the commitment to the ID documents with which a member has applied."""
    return from_hex(run_query(reader.context.rpc, "members_member", member=member)["kycCommit"])


def _fetch_account(reader: Reader, member: int) -> Address:
    return reader.context.profile.find_address(
        run_query(reader.context.rpc, "members_member", member=member)["account"]
    )


def _find_document(reader: Reader, commitment: Hash32) -> dict[str, Any] | None:
    document: dict[str, Any] | None = reader.query("docs_find", commitment=commitment)
    return document
