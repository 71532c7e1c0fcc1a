"""A registrar's KYC records in the directory, through a gateway: entries, ID documents and ID hashes.

Each record keeps its bytes and its salt, so the commitment on the chain can still be checked. A document that
is too large for one attachment is kept as several.
"""

import re
from base64 import b64decode, b64encode
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Final

from msgspec import convert, to_builtins

from node.backoffice.directory.details import FIELD_CHARS_MAX, Details
from node.backoffice.directory.items import ATTACHMENT_BYTES_MAX, Original
from node.client.account import Account
from node.client.directory import call_if_there, read_upload
from node.client.json_values import from_hex, to_hex
from node.client.reader import Reader
from node.wallet.kyc_vault import KycRecord, Vault, plain_number, shape_name
from node.wallet.member_register import ENTRY_FILE, Entry
from protocol.codec import Value
from protocol.types import Address

_PART_BYTES: Final = 256 * 1024
_TOPIC: Final = "kyc"
_ID_DOCUMENT: Final = re.compile(r"(?:([^0-9]*)[\s:：]+|([^\x00-\x7f]*))(.*[0-9].*)")
"""The words before the first one that has a digit, and the rest."""


def fit_text(text: str, chars_max: int = FIELD_CHARS_MAX) -> str:
    """Return as much of a text as a field of a record accepts."""
    return shape_name(" ".join(text.split()), 4 * chars_max)[:chars_max].strip()


def make_details(entry: Entry) -> Details:
    """Return the record of an entry: "ID card 2345678" is a type and a number."""
    found = _ID_DOCUMENT.fullmatch(entry.papers)
    kind, number = (found[1] or found[2] or "", found[3]) if found else (entry.papers, "")
    number = fit_text(number)
    return Details(fit_text(entry.name), fit_text(kind), number if plain_number(number) else "")


def make_entry(details: Mapping[str, Any]) -> Entry:
    """Return what a teller checks of a record."""
    return Entry(details["name"], f"{details['idType']} {details['idNumber']}".strip())


def upload_pepper(registrar: Account, vault: Vault) -> list[Value]:
    """Return the calls that give the directory a registrar's ID hashing secret, or a new one if both lack it.

    There are none if it has that secret, or for another officer. If it has another one, they ask the board to
    replace it.
    """
    secret = vault.pepper() if vault.has_pepper() else None
    upload = call_if_there(registrar, "directory_putPepper", secret=secret)
    return [] if upload is None else read_upload(registrar, upload)


def fetch_tags(registrar: Reader, numbers: list[str]) -> list[str | None] | None:
    """Return the ID hashes of some numbers, or None unless this gateway has the directory and its secret."""
    tags: list[str | None] | None = call_if_there(
        registrar, "directory_computeTags", "directory.no_pepper", numbers=numbers
    )
    return tags


def list_parts(record: KycRecord) -> list[Original]:
    """List the parts in which the directory keeps a record."""
    count = max(1, -(-len(record.content) // ATTACHMENT_BYTES_MAX))
    commitment, salt = to_hex(record.compute_commitment()), to_hex(record.salt)
    return [Original(commitment, salt, part, count) for part in range(1, count + 1)]


def upload_document(
    registrar: Account, account: Address, record: KycRecord, parts: Iterable[Original]
) -> list[Value]:
    """Upload some parts of an ID document, and return the calls that put them on file."""
    calls = list[Value]()
    for part in parts:
        data = record.content[(part.part - 1) * ATTACHMENT_BYTES_MAX :][:ATTACHMENT_BYTES_MAX]
        about = {"name": fit_text(record.name) or _TOPIC, "topic": _TOPIC, "original": to_builtins(part)}
        for offset in range(0, max(1, len(data)), _PART_BYTES):
            piece = b64encode(data[offset : offset + _PART_BYTES]).decode()
            upload = registrar.call(
                "directory_putAttachment", account=account, size=len(data), offset=offset, data=piece, **about
            )
        calls += read_upload(registrar, upload)
    return calls


def walk_documents(officer: Reader, account: Address) -> Iterator[dict[str, Any]]:
    """Walk the notes and attachments of an account, newest first, without their data."""
    offset = 0
    while items := officer.call("directory_listDocuments", account=account, offset=offset)["items"]:
        yield from items
        offset += len(items)


def walk_scans(registrar: Reader) -> Iterator[dict[str, Any]]:
    """Walk the parts of all ID documents; there are none without a directory, or for another officer."""
    after: int | None = 0
    while after is not None and (page := call_if_there(registrar, "directory_listScans", after=after)):
        yield from page["items"]
        after = page["next"]


def group_originals(documents: Iterable[dict[str, Any]]) -> dict[bytes, list[dict[str, Any]]]:
    """Return the parts of each KYC record, in order, by the record's commitment."""
    found: dict[bytes, dict[int, dict[str, Any]]] = {}
    for document in documents:
        if document["original"] is not None:
            original = convert(document["original"], Original)
            found.setdefault(from_hex(original.commitment), {})[original.part] = document
    return {commitment: [parts[at] for at in sorted(parts)] for commitment, parts in found.items()}


def fetch_original(officer: Reader, member: int, parts: list[dict[str, Any]]) -> KycRecord | None:
    """Return a KYC record as the registrar had it, or None unless its parts give its commitment."""
    first = parts[0]
    if first["kind"] == "note":
        name, content = ENTRY_FILE, first["text"].encode()
    else:
        fetched = [officer.call("directory_getDocument", commitment=part["commitment"]) for part in parts]
        name, content = first["name"], b"".join([b64decode(one["data"] or "") for one in fetched])
    record = KycRecord(member, name, from_hex(first["original"]["salt"]), content)
    return record if to_hex(record.compute_commitment()) == first["original"]["commitment"] else None
